//! Compares the settings that are in force, whichever policies or fields they come from.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_compare::{ListenerPair, Undecided};
use postern_config::{BackendKey, Config, ModelRouting, TrafficField};
use serde_json::json;

use super::reach::{self, Both};
use super::view::SettingChange;
use crate::describe;
use crate::describe::policy::{BACKEND_SETTINGS, Described, Policies, Setting};

/// The values of the settings that have an effect, by name.
type Values = BTreeMap<&'static str, Arc<Described>>;

/// The changes found so far. The key is what changes, so that one edit of a policy is one change however many rules it reaches.
#[derive(Default)]
struct Changes(BTreeMap<String, SettingChange>);

/// Returns whether either version has TrafficPolicies. If so, the rules' own `timeouts` and `retry` are compared here too,
/// because a value can move between a rule and a policy.
pub fn has_traffic_policies(versions: &Both<Policies<'_>>) -> bool {
    versions.iter().any(|it| !it.config.traffic_policies.is_empty())
}

/// Returns the settings that change, and the hosts that could not be compared. `listeners` pairs the old and new listeners that
/// get the same requests.
pub fn compare(
    versions: &Both<Policies<'_>>,
    listeners: &[ListenerPair<'_>],
) -> (Vec<SettingChange>, Vec<Undecided>) {
    let (mut changes, mut undecided) = (Changes::default(), Vec::new());
    if has_traffic_policies(versions) {
        undecided = reach::compare(
            versions,
            listeners,
            |config, listener| config.listener_policies.get(listener),
            Policies::of_rule,
            |settings| values(&settings),
            |settings, note| changes.add(settings, |change| note(&mut change.reach)),
        );
    }
    changes.of_backends(versions);
    (changes.0.into_values().collect(), undecided)
}

impl SettingChange {
    /// Returns whether a limit on request bodies is removed or raised, or `modelRouting` loses a path.
    pub fn may_weaken(&self) -> bool {
        let settings = [self.old.as_slice(), self.new.as_slice()];
        lost_body_limit(settings).is_some() || !lost_model_paths(settings).is_empty()
    }
}

/// Returns the old limit on request bodies, if the new settings remove or raise it.
pub(super) fn lost_body_limit(settings: Both<&[Setting]>) -> Option<u64> {
    let [old, new] = settings.map(|all| {
        let setting = all.iter().find(|setting| setting.name == TrafficField::RequestBody.as_str())?;
        setting.described.value["max"].as_u64().filter(|max| *max > 0)
    });
    old.filter(|old| new.is_none_or(|new| new > *old))
}

/// Returns the old paths of `modelRouting` that the new settings do not cover. A backend may there serve another model than the
/// one whose rule has checked the request.
pub(super) fn lost_model_paths(settings: Both<&[Setting]>) -> Vec<String> {
    let [old, new] = settings.map(|all| {
        let setting = all.iter().find(|setting| setting.name == TrafficField::ModelRouting.as_str())?;
        serde_json::from_value::<ModelRouting>(setting.described.value.clone()).ok()
    });
    let paths = old.into_iter().flat_map(|old| old.paths);
    paths.filter(|path| !new.as_ref().is_some_and(|new| new.covers(path))).collect()
}

fn values(settings: &[Setting]) -> Values {
    let effective = settings.iter().filter(|it| !it.described.is_neutral);
    effective.map(|it| (it.name, Arc::clone(&it.described))).collect()
}

/// Returns the rules, and the routes without rules, that send to each backend.
fn users(config: &Config) -> BTreeMap<&BackendKey, Vec<String>> {
    let mut users: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (name, route) in &config.routes {
        for rule in &route.rules {
            describe::with_indirect(config, rule.backends())
                .for_each(|key| users.entry(key).or_default().push(describe::rule(name, rule.index)));
        }
    }
    for (name, route) in &config.layer4_routes {
        describe::with_indirect(config, route.backends())
            .for_each(|key| users.entry(key).or_default().push(name.to_string()));
    }
    users
}

impl Changes {
    /// Adds what changes for the backends that both versions have.
    fn of_backends(&mut self, versions: &Both<Policies<'_>>) {
        let [old, new] = versions.each_ref().map(|it| it.config);
        let keys = old.backend_settings.changed_keys(&new.backend_settings);
        let users = LazyCell::new(|| users(new));
        for key in keys.filter(|it| old.backends.contains_key(*it) && new.backends.contains_key(*it)) {
            // Skip `tls` and `fallback`: changes of those are already reported with each rule that uses the backend.
            let settings = versions.each_ref().map(|it| {
                Vec::from_iter(
                    it.of_backend(key)
                        .into_iter()
                        .filter(|setting| !["tls", "fallback"].contains(&setting.name)),
                )
            });
            self.add(&settings, |change| {
                change.backends.insert(key.clone());
                change.reach.rules.extend(users.get(key).into_iter().flatten().cloned());
            });
        }
    }

    /// Calls `note` with the change of each setting whose value differs.
    fn add(&mut self, settings: &Both<Vec<Setting>>, note: impl Fn(&mut SettingChange)) {
        let [old, new] = settings.each_ref().map(|it| values(it));
        let names =
            TrafficField::ALL.map(TrafficField::as_str).into_iter().chain(BACKEND_SETTINGS).enumerate();
        for (position, name) in names.filter(|(_, name)| old.get(name) != new.get(name)) {
            let [old, new] = settings.each_ref().map(|all| {
                let setting = all.iter().find(|it| it.name == name)?;
                Some(Setting { overrides: BTreeSet::new(), ..setting.clone() })
            });
            let identity = format!("{position:02} {}", json!([old, new]));
            note(self.0.entry(identity).or_insert(SettingChange { name, old, new, ..Default::default() }));
        }
    }
}
