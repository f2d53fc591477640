//! Translates a sample as an operator would, and finds the parts that an edit changes. It shares no code with `diff`.

use std::collections::BTreeSet;
use std::slice;

use postern_config::{ObjectKey, SharedMap};
use postern_translate::manifest::{self, Loaded, Placed, Placement, Source};
use postern_translate::snapshot::{Annotations, Claim, ClassSettings, Infrastructure, Snapshot};
use postern_translate::{Plan, Translator, workload};
use serde_json::{Value, json};

use super::program::text;
use super::samples::Sample;

/// The plan of each Gateway.
#[derive(PartialEq)]
pub struct Plans(pub SharedMap<ObjectKey, Plan>);

/// A sample without an edit.
pub struct Original {
    snapshot: Snapshot,
    translator: Translator,
    pub plans: Plans,
}

impl Original {
    pub fn new(sample: &Sample) -> Self {
        let mut snapshot = Snapshot { objects: load(&sample.objects).objects, ..Snapshot::default() };
        let settings = &mut snapshot.settings;
        settings.claim = Claim::OurAndMissingClasses;
        settings.infrastructure = Some(Infrastructure::default());
        if sample.has("Ingress") {
            let config_map = Some(ObjectKey::new("edge", "controller"));
            let common = ClassSettings { config_map, ..ClassSettings::default() };
            settings.hosts.ingresses = true;
            settings.annotations = Some(Annotations { is_drop_in: true, common, ..Annotations::default() });
        }
        let mut translator = Translator::default();
        let plans = translate(&mut translator, snapshot.clone());
        Self { snapshot, translator, plans }
    }

    /// Returns the plans with one object replaced or removed. `None` if the new one is invalid.
    pub fn with(&mut self, old: &Value, new: Option<&Value>) -> Option<Plans> {
        if new.is_some_and(|new| !manifest::validate(new).is_empty()) {
            return None;
        }
        let new =
            Some(load(new.map(slice::from_ref).unwrap_or_default())).filter(|it| it.errors.is_empty())?;
        let mut snapshot = self.snapshot.clone();
        for (kind, key) in load(slice::from_ref(old)).objects.names() {
            snapshot.objects.remove(kind, &key);
        }
        for (kind, key) in new.objects.names() {
            snapshot.objects.copy_from(&new.objects, kind, &key);
        }
        Some(translate(&mut self.translator, snapshot))
    }
}

fn load(objects: &[Value]) -> Loaded {
    let source = Source { name: "sample.yaml".into(), text: text(objects) };
    manifest::load(&[Placed {
        source: source.into(),
        placement: Placement { reads_ingresses: true, ..Placement::default() },
    }])
}

fn translate(translator: &mut Translator, mut snapshot: Snapshot) -> Plans {
    workload::add_pod_selectors(&snapshot.settings, &mut snapshot.objects);
    let mut plans = translator.translate(&snapshot).plans;
    // Only a cluster keeps a refused Gateway running.
    plans.retain(|_, plan| plan.workload.is_some());
    Plans(plans)
}

impl Plans {
    /// Returns the paths of the parts that differ, as in `config.backends.shop/app:80.endpoints`.
    pub fn changes(&self, newer: &Self) -> Vec<String> {
        let mut changes = Vec::new();
        for gateway in self.0.changed_keys(&newer.0) {
            let [old, new] = [self, newer].map(|plans| plans.0.get(gateway).cloned().unwrap_or_default());
            if old.config != new.config {
                let [before, after] = [&old, &new].map(|plan| json!(*plan.config));
                // Secrets are redacted in JSON.
                changes.extend((before == after).then(|| "secret".into()));
                add_changes("config", &before, &after, &mut changes);
            }
            changes.extend((old.pod_variables != new.pod_variables).then(|| "variables".into()));
            changes.extend((old.workload != new.workload).then(|| "workload".into()));
        }
        changes
    }
}

fn add_changes(path: &str, old: &Value, new: &Value, all: &mut Vec<String>) {
    match (old, new) {
        _ if old == new => {}
        (Value::Object(before), Value::Object(after)) => {
            for name in BTreeSet::from_iter(before.keys().chain(after.keys())) {
                add_changes(&format!("{path}.{name}"), &old[name], &new[name], all);
            }
        }
        (Value::Array(before), Value::Array(after)) if before.len() == after.len() => {
            before.iter().zip(after).for_each(|(old, new)| add_changes(path, old, new, all));
        }
        _ => all.push(path.into()),
    }
}
