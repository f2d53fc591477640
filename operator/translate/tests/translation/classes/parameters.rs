//! What a team cannot get with parameters, also with invalid ones or a missing class: other client addresses, or an older TLS.

use postern_config::TlsVersion;
use postern_translate::snapshot::Observed;

use super::{ACCESS, LIMITS, LOGIN, OF_CLASS, OF_RED, OFFICE, World, assert_has, web};

const PROXIES: &str = "dataPlane: {trustedProxies: [203.0.113.0/24], clientAddress: {from: TrustedProxies}}";
const INVALID: &str = "dataPlane: {maxHeadBytes: 1}";

/// Returns whether the guards of a team's listener `http` treat the addresses of clients as unknown.
fn hides_clients(world: &World, team: &str) -> bool {
    let config = world.config(team);
    config.hidden_clients.values().any(|it| it.affect(&config.listeners["http"]))
}

fn trusts_proxies(world: &World, team: &str) -> bool {
    let data_plane = world.now.plans[&web(team)].parameters.data_plane.as_ref();
    data_plane.is_some_and(|it| it.trusted_proxies.is_some() && it.client_address.is_some())
}

#[test]
fn own_sources_of_addresses_are_ignored_under_an_enforced_guard_of_addresses() {
    let by_client = "ON_CLASS, limits: [{name: each, key: [client.address], concurrent: 9}]";
    let service = "ON_CLASS, external: {backendRef: {name: firewall, port: 80}, http: {}}";
    for (policy, spec, reads_addresses) in
        [(ACCESS, OFFICE, true), (ACCESS, service, true), (LIMITS, by_client, true), (ACCESS, LOGIN, false)]
    {
        let mut world = World::new();
        world.add_team("platform");
        world.put("Service platform/firewall", "ports: [{port: 80}]");
        world.put(OF_RED, PROXIES);
        world.put("PosternParameters platform/own", PROXIES);
        for (mode, verb) in [("Audit", "would be"), ("Enforce", "is"), ("Audit", "would be")] {
            world.put(policy, &format!("{spec}, mode: {mode}"));
            let (is_ignored, status) = (reads_addresses && mode == "Enforce", world.status(policy));
            assert_eq!(
                ["red", "platform"].map(|it| trusts_proxies(&world, it)),
                [!is_ignored, true],
                "{spec} {mode}"
            );
            assert_eq!(status.contains(&format!("`red/web` {verb} ignored")), reads_addresses, "{status}");
            assert_eq!(world.gateway_status("red").contains("the values of the class apply"), is_ignored);
        }
    }
}

#[test]
fn own_header_for_request_ids_is_ignored_only_under_a_guard_that_reads_headers() {
    let by_header = "ON_CLASS, limits: [{name: each, key: [http.request.header.x-client], concurrent: 9}]";
    for (policy, spec, is_kept) in
        [(LIMITS, by_header, false), (ACCESS, "ON_CLASS, csrf: {}", false), (ACCESS, LOGIN, true)]
    {
        let mut world = World::new();
        world.put(OF_RED, "dataPlane: {requestId: {header: x-client}}");
        world.put(policy, spec);
        let data_plane = world.now.plans[&web("red")].parameters.data_plane.clone().expect("settings");
        assert_eq!(data_plane.request_id.expect("IDs stay on").header.is_some(), is_kept, "{spec}");
    }
}

#[test]
fn missing_class_lifts_no_guard_without_a_record_and_adds_none_with_one() {
    let mut world = World::new();
    world.put("GatewayClass /public", "OURS");
    world.listen("blue", "public", "WEB");
    world.put(ACCESS, LOGIN);
    world.deploy();
    let Observed::Known(running) = &mut world.snapshot.observed else { panic!("the Gateways run") };
    running.get_mut(&web("red")).expect("it runs").record = None;
    world.listen("red", "missing", "WEB");
    world.listen("blue", "missing", "WEB");
    assert_eq!([world.guards("red"), world.guards("blue")], ["platform/p", ""]);
}

#[test]
fn sources_of_addresses_come_from_the_class() {
    let mut world = World::new();
    world.put(ACCESS, OFFICE);
    world.put(OF_CLASS, PROXIES);
    world.put(OF_RED, "dataPlane: {trustedProxies: [0.0.0.0/0], proxyProtocol: {}, ingressHeaders: {}}");
    let [red, blue] = ["red", "blue"].map(|team| &world.now.plans[&web(team)]);
    assert!(trusts_proxies(&world, "red"));
    assert_eq!(red.parameters.data_plane, blue.parameters.data_plane);
}

#[test]
fn service_that_hides_clients_closes_only_its_gateway() {
    let mut world = World::new();
    world.put(OF_RED, "service: {externalTrafficPolicy: Cluster}");
    for (mode, is_closed) in [("Audit", false), ("Enforce", true)] {
        world.put(ACCESS, &format!("{OFFICE}, mode: {mode}"));
        assert_eq!(["red", "blue"].map(|team| hides_clients(&world, team)), [is_closed, false], "{mode}");
    }
    assert_has(&world.status(ACCESS), &["`red/web`", "the traffic that the policy covers there is refused"]);
}

#[test]
fn running_gateway_keeps_its_guards_if_it_names_a_missing_class() {
    let mut world = World::new();
    world.put(ACCESS, LOGIN);
    world.deploy();
    world.listen("red", "missing", "WEB");
    assert_eq!(world.guards("red"), "platform/p");
    world.put("AccessPolicy platform/second", "ON_CLASS, csrf: {}");
    world.put("AccessPolicy red/stray", "ON_CLASS, csrf: {}");
    world.remove("GatewayClass /internal");
    assert_eq!([world.guards("red"), world.guards("blue")], ["platform/p platform/second"; 2]);
}

#[test]
fn invalid_parameters_neither_reveal_nor_hide_clients() {
    let own = "ON_WEB, addresses: {allow: [10.0.0.0/8]}";
    let local = "service: {externalTrafficPolicy: Local}";
    for (of_class, of_red, (policy, spec), is_hidden) in [
        (local, "service: {externalTrafficPolicy: Cluster}", (ACCESS, OFFICE), true),
        (local, "", (ACCESS, OFFICE), false),
        ("service: {type: NodePort}", "", ("AccessPolicy red/own", own), true),
        (local, "", ("AccessPolicy red/own", own), false),
    ] {
        let mut world = World::new();
        world.put(OF_CLASS, of_class);
        world.put(OF_RED, of_red);
        world.put(policy, spec);
        world.deploy();
        assert_eq!(hides_clients(&world, "red"), is_hidden, "{of_class}, {of_red}, {spec}");
        world.put(OF_RED, INVALID);
        assert_has(&world.gateway_status("red"), &["Accepted=False/InvalidParameters"]);
        assert_eq!(hides_clients(&world, "red"), is_hidden, "{of_class}, {of_red}, {spec}");
    }
}

#[test]
fn new_guard_trusts_no_address_of_pods_that_invalid_parameters_hold_back() {
    let mut world = World::new();
    world.put(OF_RED, PROXIES);
    world.deploy();
    world.put(OF_RED, INVALID);
    assert!(!hides_clients(&world, "red"));
    world.put(ACCESS, OFFICE);
    assert_eq!(["red", "blue"].map(|team| hides_clients(&world, team)), [true, false]);
}

#[test]
fn tls_floor_covers_all_listeners_that_terminate_and_can_be_locked() {
    const TLS: &str = "tls: {certificateRefs: [{name: tls}], options: {postern.dev/tls-min-version: '1.2'}}";
    let (floor, lowered) = ("tls: {minVersion: '1.3'}", "tls: {minVersion: '1.2'}");
    let mut world = World::new();
    world.add_certificate("red/tls");
    let passthrough = "{name: through, port: 445, protocol: TLS, tls: {mode: Passthrough}}";
    world.listen(
        "red",
        "internal",
        &format!("WEB, {{name: https, port: 443, protocol: HTTPS, {TLS}}}, {passthrough}"),
    );
    let added =
        format!("parentRef: {{name: web}}, listeners: [{{name: added, port: 444, protocol: TLS, {TLS}}}]");
    world.put("ListenerSet red/more", &added);
    let raised = |world: &World| {
        let listeners = world.config("red").listeners.values();
        let raised = listeners.filter(|it| it.tls.min_version == Some(TlsVersion::Tls13));
        let mut ports = Vec::from_iter(raised.map(|it| it.port.number));
        ports.sort_unstable();
        ports
    };
    assert!(raised(&world).is_empty());
    world.put(OF_CLASS, floor);
    assert_eq!(raised(&world), [443, 444]);
    world.put(OF_RED, lowered);
    assert!(raised(&world).is_empty());
    world.deploy();
    world.put(OF_CLASS, &format!("{floor}, locked: [tls]"));
    assert_has(&world.gateway_status("red"), &["locked"]);
    assert_eq!(raised(&world), [443, 444]);
    // The record holds the floor while not even the class's parameters can be read.
    world.put(OF_RED, "");
    world.deploy();
    world.remove(OF_CLASS);
    assert_eq!(raised(&world), [443, 444]);
}
