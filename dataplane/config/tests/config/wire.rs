//! Messages: large configurations are split into parts, and incomplete or hostile messages are rejected.

use std::net::Ipv4Addr;
use std::sync::Arc;

use postern_config::wire::{self, ClientState, HeldResources, IncomingUpdate, Update};
use postern_config::{
    Backend, BackendKey, Config, Digest, Inventory, ObjectKey, ResourceKey, VersionedConfig,
};
use prost::Message;

/// Returns a configuration with this many backends, and this many endpoints in each.
fn large(backends: usize, endpoints: u8) -> VersionedConfig {
    let mut config = Config::default();
    for n in 0..backends {
        let endpoints = (0..endpoints).map(|host| ([10, 0, 0, host], 8080).into()).collect();
        let key = BackendKey::of_service(ObjectKey::new("shop", format!("s{n}")), 80);
        config.backends.insert(key, Arc::new(Backend { endpoints, ..Backend::default() }));
    }
    VersionedConfig::new(&config)
}

#[test]
fn large_update_is_split_and_complete_with_its_last_part() {
    let sent = large(1000, 100);
    let parts = wire::update(&Inventory::default(), &sent);
    assert!(parts.len() > 4, "{} parts", parts.len());
    let mut updates = IncomingUpdate::default();
    let (last, first) = parts.split_last().expect("parts");
    for part in first {
        assert_eq!(updates.add(part.clone()), Ok(None));
    }
    let received = updates.add(last.clone()).expect("in order").expect("the last part");
    let mut config = Config::default();
    config.apply(received.delta);
    assert_eq!((&config, &received.digests), (&*sent.config, &sent.inventory));
    assert_eq!(received.version.as_ref(), Some(&sent.version));
}

#[test]
fn large_inventory_is_split_and_complete_with_its_last_part() {
    let config = large(20_000, 1);
    let state = ClientState { version: Some(config.version.clone()), ..ClientState::default() };
    let parts = wire::hello(&state, &config.inventory);
    assert!(parts.len() > 1, "{} parts", parts.len());
    let mut held = HeldResources::default();
    let whole: Vec<_> = parts.iter().filter_map(|part| held.add(part).expect("in order")).collect();
    assert_eq!(whole, [Inventory::clone(&config.inventory)]);
    assert_eq!(wire::client_state(parts.last().expect("parts")), state);
}

#[test]
fn parts_of_small_resources_stay_below_8_kb() {
    let config = large(2000, 2);
    let updates = wire::update(&Inventory::default(), &config).into_iter().map(|part| part.encoded_len());
    let reports = wire::hello(&ClientState::default(), &config.inventory);
    let largest = updates.chain(reports.iter().map(Message::encoded_len)).max();
    assert!(largest < Some(8000), "{largest:?} bytes");
}

#[test]
fn update_that_begins_within_another_is_malformed() {
    let mut updates = IncomingUpdate::default();
    let part = |version: &str| Update { version: version.into(), more: true, ..Update::default() };
    assert_eq!(updates.add(part("a")), Ok(None));
    assert!(updates.add(part("b")).is_err());
}

#[test]
fn texts_of_data_planes_are_truncated_and_sanitized() {
    let hostile = "\u{1b}[31mred\n".repeat(1000);
    let state = ClientState { failed: [(80.into(), hostile)].into(), ..ClientState::default() };
    let read = wire::client_state(&wire::report(&state));
    assert!(read.failed[&80.into()].len() <= 500 && !read.failed[&80.into()].contains(char::is_control));
}

#[test]
fn resource_that_is_too_large_fails_instead() {
    let mut config = Config::default();
    let endpoints =
        (0..200_000_u32).map(|host| ((host + 0x0a00_0000).into(), 8080)).map(|it: (Ipv4Addr, _)| it.into());
    let key = BackendKey::of_service(ObjectKey::new("shop", "huge"), 80);
    config
        .backends
        .insert(key.clone(), Arc::new(Backend { endpoints: endpoints.collect(), ..Backend::default() }));
    let desired = VersionedConfig::new(&config);
    assert_eq!(desired.too_large, [ResourceKey::Backend(key.clone())].into());
    assert_eq!(*desired.config.backends[&key], Backend::default());
    assert_eq!(wire::update(&Inventory::default(), &desired)[0].set.len(), 1);
    let smaller = desired.updated(&large(1, 1).config);
    assert!(smaller.too_large.is_empty());
}

#[test]
fn unknown_kind_is_refused_alone_and_can_be_removed() {
    let mut parts = wire::update(&Inventory::default(), &large(2, 1));
    parts[0].set[0].key = "policy/shop/later".into();
    let received = IncomingUpdate::default().add(parts.remove(0)).expect("valid").expect("complete");
    let unknown = ResourceKey::Unknown("policy/shop/later".into());
    assert_eq!(received.refused.keys().collect::<Vec<_>>(), [&unknown]);
    assert_eq!(received.delta.set.len(), 1);
    let removal = wire::update(&[(unknown, Digest::REFUSED)].into(), &VersionedConfig::default());
    assert_eq!(removal[0].removed, ["policy/shop/later"]);
}
