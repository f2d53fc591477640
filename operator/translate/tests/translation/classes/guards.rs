//! The listeners on which a guard of the class cannot run, and the Secrets that a team must not get.

use postern_config::{Protocol, with_secrets_exposed};
use serde_json::json;

use super::{ACCESS, LIMIT, LIMITS, LOGIN, OFFICE, World, assert_has};

const TCP: &str = "protocol: TCP";
const FILTERED: &str = "protocol: HTTP, filters: {requests: [{type: ExternalAuth, externalAuth: \
    {protocol: HTTP, backendRef: {name: judge, port: 80}, http: {}}}]}";

/// Returns whether traffic to a port of `red` can reach a route. A refused HTTP or TLS listener stays, to keep its hostname.
fn serves(world: &World, port: u16) -> bool {
    let config = world.config("red");
    let has_route =
        |name: &String| config.routes.values().flat_map(|it| &it.attachments).any(|it| it.listener == *name);
    config.listeners.iter().filter(|(_, it)| it.port.number == port).any(|(name, it)| {
        has_route(name) || matches!(it.protocol, Protocol::Tcp | Protocol::Udp | Protocol::TlsPassthrough)
    })
}

#[test]
fn listener_is_refused_if_an_enforced_guard_cannot_run_on_it() {
    for (policy, spec, listener, refusal) in [
        (ACCESS, LOGIN, TCP, Some("UnsupportedProtocol")),
        (ACCESS, LOGIN, "protocol: UDP", Some("UnsupportedProtocol")),
        (ACCESS, LOGIN, "protocol: TLS, tls: {mode: Passthrough}", Some("UnsupportedProtocol")),
        (ACCESS, LOGIN, FILTERED, Some("UnsupportedValue")),
        (ACCESS, LOGIN, "protocol: HTTP", None),
        (ACCESS, OFFICE, TCP, None),
        (ACCESS, OFFICE, FILTERED, Some("UnsupportedValue")),
        (LIMITS, LIMIT, TCP, Some("UnsupportedProtocol")),
        (LIMITS, LIMIT, FILTERED, Some("UnsupportedValue")),
    ] {
        let mut world = World::new();
        world.put("Service red/judge", "ports: [{port: 80}]");
        world.listen("red", "internal", &format!("WEB, {{name: own, port: 81, {listener}}}"));
        let added = format!("parentRef: {{name: web}}, listeners: [{{name: added, port: 82, {listener}}}]");
        world.put("ListenerSet red/more", &added);
        world.put(
            "HTTPRoute red/app",
            "parentRefs: [{name: web}, {kind: ListenerSet, name: more}], rules: [{}]",
        );
        for (mode, verb) in [("Audit", "would be"), ("Enforce", "is"), ("Audit", "would be")] {
            world.put(policy, &format!("{spec}, mode: {mode}"));
            let (is_served, status) = (mode == "Audit" || refusal.is_none(), world.status(policy));
            let context = format!("{spec}, {listener}, {mode}: {status}");
            assert_eq!(
                [80, 81, 82].map(|port| serves(&world, port)),
                [true, is_served, is_served],
                "{context}"
            );
            assert_has(&status, &["Accepted=True"]);
            for name in ["own", "added"] {
                let warning = format!("listener `{name}` of Gateway `red/web` {verb} refused");
                assert_eq!(status.contains(&warning), refusal.is_some(), "{context}");
            }
            if let Some(reason) = refusal.filter(|_| !is_served) {
                let refused =
                    format!("Accepted=False/{reason}: {}", policy.replace(" platform/p", " `platform/p`"));
                assert_has(&world.gateway_status("red"), &[&refused]);
            }
        }
    }
}

#[test]
fn guard_of_addresses_covers_tcp_and_settings_refuse_no_listener() {
    let mut world = World::new();
    world.listen("red", "internal", "WEB, {name: raw, port: 81, protocol: TCP}");
    world.put("TrafficPolicy platform/p", "ON_CLASS, compression: {}");
    world.put(ACCESS, OFFICE);
    assert!(serves(&world, 81));
    assert_eq!(world.config("red").listeners["raw"].guards.levels, [["platform/p"]]);
    assert_has(&world.status("TrafficPolicy platform/p"), &["Accepted=True"]);
}

#[test]
fn secret_reaches_only_the_gateways_that_a_grant_names() {
    // The SHA-256 of `abc`, which data planes get in place of that API key.
    const DIGEST: &str = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
    const OIDC: &str = "authentication: {anyOf: [{oidc: \
        {issuer: 'https://login.test', clientID: all, clientSecretRef: {name: login, key: value}}}]}";
    const EXTERNAL: &str =
        "external: {backendRef: {group: gateway.networking.x-k8s.io, kind: XBackend, name: judge}, http: {}}";
    for (check, secret, trace) in [
        ("authentication: {anyOf: [{apiKey: {secretRefs: [{name: keys}]}}]}", "keys", DIGEST),
        (OIDC, "login", "MARKED"),
        (EXTERNAL, "client", "PRIVATE KEY"),
    ] {
        let mut world = World::new();
        world.add_team("platform");
        world.put_fields("Secret platform/keys", "stringData: {ada: abc}");
        world.put_fields("Secret platform/login", "stringData: {value: MARKED}");
        world.add_certificate("platform/client");
        world.put(
            "XBackend platform/judge",
            "type: ExternalHostname, externalHostname: {hostname: judge.test}, port: {number: 443}, tls: {mode: ClientAndServer, \
             clientCertificateRef: {name: client}, validation: {hostname: judge.test, wellKnownCACertificates: System}}",
        );
        world.put(ACCESS, &format!("ON_CLASS, {check}"));
        let grant = |world: &mut World, kind: &str, name: &str| {
            let from = format!("{{group: gateway.networking.k8s.io, kind: {kind}, namespace: red}}");
            let spec = format!("from: [{from}], to: [{{group: '', kind: Secret, name: {name}}}]");
            world.put("ReferenceGrant platform/red", &spec);
        };
        let assert_reaches = |world: &World, of_red: bool| {
            for (team, is_granted) in [("platform", true), ("red", of_red), ("blue", false)] {
                let config = world.config(team);
                let (sent, _) = with_secrets_exposed(|| json!(config).to_string());
                assert_eq!(sent.contains(trace), is_granted, "{team}: {sent}");
                assert_eq!(
                    config.access_policies["platform/p"].fault.is_none(),
                    is_granted,
                    "{team}: {sent}"
                );
                assert_eq!(world.guards(team), "platform/p");
            }
            let status = world.status(ACCESS);
            assert_has(
                &status,
                &["Accepted=False/NotAllowed", "`blue/web`", &format!("Secret `platform/{secret}`")],
            );
            assert_eq!(status.contains("`red/web`"), !of_red, "{status}");
        };
        assert_reaches(&world, false);
        for (kind, name, is_granted) in
            [("HTTPRoute", secret, false), ("Gateway", "other", false), ("Gateway", secret, true)]
        {
            grant(&mut world, kind, name);
            assert_reaches(&world, is_granted);
        }
        world.remove("ReferenceGrant platform/red");
        assert_reaches(&world, false);
    }
}
