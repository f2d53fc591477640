//! Tells the objects, labels and annotations on which a Gateway can depend from the rest of a repository.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use postern_config::ObjectKey;
use postern_convert::json::{items, text};
use postern_explain::gaps::Gap;
use postern_explain::gaps::words::{self, Words};
use postern_translate::Referred;
use postern_translate::api::OWN_GROUP;
use postern_translate::kinds::KindInfo;
use postern_translate::manifest::Loaded;
use postern_translate::snapshot::Settings;
use serde_json::{Value, json};

use crate::input::options::Options;
use crate::input::repository::location;

/// The kinds that most repositories have for other purposes.
const SHARED: [&str; 5] = ["ConfigMap", "EndpointSlice", "Namespace", "Secret", "Service"];
/// Kustomize leaves out an object with this annotation.
pub(super) const LOCAL: &str = "config.kubernetes.io/local-config";

/// An object by kind and name.
pub(super) type Name = (&'static str, ObjectKey);

/// What the routing objects refer to.
#[derive(Default)]
pub(super) struct Used {
    /// The names that may be those of Services.
    backends: Words,
    /// Secrets, ConfigMaps and EndpointSlices, by kind and name.
    data: BTreeSet<(&'static str, String)>,
    /// The labels that selectors read.
    labels: Words,
    /// All loaded objects by their files.
    pub files: BTreeMap<PathBuf, Vec<Name>>,
}

impl Used {
    pub fn new(loaded: &Loaded, options: &Options) -> Self {
        let mut used = Self::default();
        for (name @ (kind, key), origin) in &loaded.origins {
            used.files.entry(location(Path::new(&origin.source))).or_default().push(name.clone());
            if is_routing(kind) {
                used.add(kind, &json!(loaded.objects.get(kind, key)));
            }
        }
        let (mut settings, mut objects) = (Settings::default(), loaded.objects.clone());
        let mut ingresses = options.ingresses.clone();
        ingresses.follow(loaded);
        ingresses.apply(&mut settings, &mut objects);
        for (kind, key) in Referred::new(&settings).refresh(&objects) {
            // The ConfigMaps of ingress-nginx name the Services of TCP and UDP ports.
            if kind == "ConfigMap" {
                used.backends.extend(words::all(&json!(objects.get(kind, &key))["data"]));
            }
            used.data.insert((kind, key.name.clone()));
        }
        for (key, slice) in &objects.endpoint_slices {
            if slice.metadata.labels.iter().flatten().any(|(_, owner)| used.backends.contains(owner)) {
                used.data.insert(("EndpointSlice", key.name.clone()));
            }
        }
        used
    }

    fn add(&mut self, kind: &str, object: &Value) {
        let spec = &object["spec"];
        self.backends.extend(references(object));
        if kind == "Ingress" {
            // A URL has the name of a Service as its first label.
            let words = words::all(&object["metadata"]["annotations"]);
            self.backends.extend(words.iter().filter_map(|word| word.split('.').next()).map(String::from));
        }
        let labels = words::fields(spec, "matchLabels").into_iter().filter_map(Value::as_object).flatten();
        self.labels.extend(labels.map(|(label, _)| label.clone()));
        let expressions = words::fields(spec, "matchExpressions").into_iter().flat_map(items);
        self.labels.extend(expressions.map(|expression| text(&expression["key"]).to_owned()));
    }

    /// Returns whether a Gateway can depend on an object of a kind that we read.
    pub fn has(&self, kind: &'static str, name: &str) -> bool {
        match kind {
            "Service" => self.backends.contains(name),
            "Namespace" => !self.labels.is_empty(),
            _ => is_routing(kind) || self.data.contains(&(kind, name.to_owned())),
        }
    }

    /// Returns whether a Gateway can depend on a field of such an object.
    pub fn reads(&self, kind: &str, path: &[String]) -> bool {
        match Vec::from_iter(path.iter().map(String::as_str))[..] {
            ["metadata", _, key, ..] if key.contains(OWN_GROUP) || key.starts_with('$') || key == LOCAL => {
                true
            }
            ["metadata", "labels", key, ..] => self.labels.contains(key) || key.ends_with("/service-name"),
            ["metadata", "annotations", key, ..] => kind.starts_with("Ingress") && key.contains("ingress"),
            _ => true,
        }
    }
}

/// Returns whether we read a kind, and its objects have no other purpose.
pub(super) fn is_routing(kind: &str) -> bool {
    KindInfo::find(kind).is_some() && !SHARED.contains(&kind)
}

/// Returns the names that an object refers to, except for its parents, which it shares with unrelated routes.
fn references(object: &Value) -> Words {
    let fields = object["spec"].as_object().into_iter().flatten();
    let referring = fields.filter(|(name, _)| !["parentRefs", "ports"].contains(&name.as_str()));
    referring.flat_map(|(_, field)| words::names(field)).collect()
}

/// Records that a gap changes an object.
pub(super) fn add_to(gap: &mut Gap, (kind, key): &Name, object: &Value) {
    if *kind == "Namespace" {
        gap.objects.insert(words::of_namespace(&key.name));
        return;
    }
    gap.objects.insert(key.name.clone());
    gap.objects.extend(words::names(&object["spec"]["targetRefs"]));
    gap.words.extend(references(object).into_iter().chain(words::hosts(object)));
    gap.is_wide |= words::is_wide(kind, object);
}
