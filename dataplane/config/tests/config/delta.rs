//! Laws of the difference between two configurations.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::sync::Arc;

use postern_config::{
    Backend, BackendKey, Certificate, Config, Delta, Inventory, Listener, ObjectKey, PrivateKey, Protocol,
    Resource, ResourceKey, Route, RouteKind, RouteName, SharedMap, VersionedConfig,
};
use proptest::collection::vec;
use proptest::prelude::*;

/// A few names and a few contents, so that configurations have much in common.
fn config() -> impl Strategy<Value = Config> {
    vec((0..4_u8, 0..5_u16, 0..3_u16), 0..16).prop_map(|resources| {
        let mut config = Config::default();
        let set = resources.into_iter().map(|(kind, name, content)| resource(kind, name, content));
        for resource in set {
            config.apply(Delta { set: vec![resource], removed: Vec::new() });
        }
        config
    })
}

fn resource(kind: u8, name: u16, content: u16) -> Resource {
    let key = ObjectKey::new("shop", format!("n{name}"));
    match kind {
        0 => {
            let listener = Listener::new(80 + content, Protocol::Http, None);
            Resource::Listener(format!("l{name}"), Arc::new(listener))
        }
        1 => {
            let route = Route { created: content.into(), attachments: Vec::new(), rules: Vec::new() };
            Resource::Route(RouteName { key, kind: RouteKind::Http }, Arc::new(route))
        }
        2 => {
            let endpoints = (0..content).map(|n| ([10, 0, 0, 1], 8000 + n).into()).collect();
            Resource::Backend(
                BackendKey::of_service(key, 80),
                Arc::new(Backend { endpoints, ..Backend::default() }),
            )
        }
        _ => {
            let certificate = Certificate { chain: format!("chain {content}"), key: PrivateKey::new("key") };
            Resource::Certificate(key, Arc::new(certificate))
        }
    }
}

proptest! {
    #[test]
    fn delta_leads_from_one_config_to_the_other_in_any_order(old in config(), new in config(), turn in 0..16_usize) {
        let mut delta = old.diff(&new);
        let (set, removed) = (delta.set.len(), delta.removed.len());
        delta.set.rotate_left(turn % set.max(1));
        delta.removed.rotate_left(turn % removed.max(1));
        let mut there = old.clone();
        there.apply(delta.clone());
        prop_assert_eq!(&there, &new);
        // Twice is once.
        there.apply(delta);
        prop_assert_eq!(&there, &new);
        prop_assert!(new.diff(&there).is_empty());
    }

    #[test]
    fn delta_contains_only_what_differs(old in config(), new in config()) {
        let delta = VersionedConfig::new(&new).delta_from(&VersionedConfig::new(&old).inventory);
        for resource in &delta.set {
            prop_assert_ne!(old.resource(&resource.key()), Some(resource.clone()));
        }
        let keys = delta.set.iter().map(Resource::key).chain(delta.removed.iter().cloned());
        prop_assert_eq!(keys.collect::<BTreeSet<_>>().len(), delta.set.len() + delta.removed.len());
        prop_assert_eq!(delta, old.diff(&new));
    }

    #[test]
    fn version_follows_from_the_content_alone(old in config(), new in config()) {
        let (direct, updated) = (VersionedConfig::new(&new), VersionedConfig::new(&old).updated(&new));
        prop_assert_eq!(&direct, &updated);
        prop_assert_eq!(old == new, VersionedConfig::new(&old).version == direct.version);
        let all = VersionedConfig::new(&new).delta_from(&Inventory::default());
        prop_assert_eq!(all.set.len(), direct.inventory.len());
    }

    #[test]
    fn resource_survives_serialization(kind in 0..4_u8, name in 0..5_u16, content in 0..3_u16) {
        let resource = resource(kind, name, content);
        let key: ResourceKey = resource.key().to_string().into();
        prop_assert_eq!(Resource::parse(&key, resource.body().as_bytes()), Ok(resource));
    }
}

#[test]
fn a_change_of_endpoints_is_a_change_of_one_backend() {
    let mut old = Config::default();
    let all = (0..3).flat_map(|kind| (0..5).map(move |name| resource(kind, name, 1)));
    old.apply(Delta { set: all.collect(), removed: Vec::new() });
    let mut new = old.clone();
    new.apply(Delta { set: vec![resource(2, 3, 2)], removed: Vec::new() });
    let delta = old.diff(&new);
    assert_eq!(delta, Delta { set: vec![resource(2, 3, 2)], removed: Vec::new() });
}

proptest! {
    /// An overlooked change would leave a data plane with an old route. Other tests have too few entries for a second node.
    #[test]
    fn changes_are_those_that_a_look_at_every_entry_finds(
        size in 0..3000_u16,
        rounds in vec(vec((0..3000_u16, 1..40_u16, any::<Option<bool>>()), 0..4), 8),
    ) {
        let mut model: BTreeMap<u16, bool> = (0..size).map(|key| (key, false)).collect();
        let mut map: SharedMap<u16, bool> = model.clone().into_iter().collect();
        for edits in rounds {
            let (old_map, old_model) = (map.clone(), model.clone());
            for (first, count, value) in edits {
                for key in first..first + count {
                    map.set(&key, value);
                    model.remove(&key);
                    model.extend(value.map(|value| (key, value)));
                }
            }
            let all = (0..3040).map(|key| (key, old_model.get(&key), model.get(&key)));
            let expected: Vec<_> = all.filter(|(_, old, new)| old != new).collect();
            let found: Vec<_> = old_map.changes(&map).map(|it| (*it.key, it.old, it.new)).collect();
            prop_assert_eq!(old_map == map, expected.is_empty());
            prop_assert_eq!(found, expected);
        }
    }
}
