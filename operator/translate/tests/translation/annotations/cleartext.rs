//! A backend for which an Ingress asks for TLS gets TLS, or no requests.

use super::*;

const HTTPS: (&str, &str) = ("backend-protocol", "HTTPS");

/// Returns the backends that data planes would connect to without TLS.
fn in_cleartext(translation: &Translation) -> Vec<String> {
    let backends = config(translation).backends.iter();
    let plain = backends.filter(|(_, backend)| backend.tls.is_none() && backend.fault.is_none());
    plain.map(|(key, _)| key.object.to_string()).collect()
}

/// Returns whether the backends of an Ingress's HTTPRoutes have TLS. It has to have some, and they have to agree.
pub(super) fn has_tls(translation: &Translation, ingress: &str) -> bool {
    let config = config(translation);
    let routes =
        config.routes.iter().filter(|(name, _)| name.key.name.starts_with(&format!("ingress:{ingress}:")));
    let keys = routes.flat_map(|(_, route)| &route.rules).flat_map(|rule| rule.backends());
    let all = Vec::from_iter(keys.map(|key| config.backends.get(key).expect("it is served").tls.is_some()));
    assert!(!all.is_empty() && all.iter().all(|has_tls| *has_tls == all[0]), "{ingress}: {all:?}");
    all[0]
}

#[test]
fn external_name_gets_tls_wherever_it_leads() {
    for annotation in [HTTPS, ("backend-protocol", "grpcs"), ("ssl-passthrough", "true")] {
        for host in [
            "web.a.svc",
            "web",
            "api.example",
            "192.0.2.10",
            "2001:db8::1",
            "web.b.svc.cluster.local",
            "web.b",
        ] {
            let alias = named(
                "v1",
                "Service",
                "a/alias",
                json!({ "spec": { "type": "ExternalName", "externalName": host } }),
            );
            let shop = ingress("a/shop", "shop.test/", "alias", &[annotation]);
            let translation = translated(&[alias, shop, grant("networking.k8s.io", "Ingress")]);
            assert!(has_tls(&translation, "shop"), "{host} with {annotation:?}");
            // Connections that are passed through have the TLS of their clients.
            assert!(annotation.0 == "ssl-passthrough" || in_cleartext(&translation).is_empty(), "{host}");
        }
    }
}

#[test]
fn canary_that_asks_for_tls_gets_it_or_no_requests() {
    let canary =
        ingress("a/canary", "shop.test/", "next", &[("canary", "true"), ("canary-weight", "50"), HTTPS]);
    let beside =
        |annotations| translated(&[ingress("a/shop", "shop.test/", "web", annotations), canary.clone()]);
    assert_eq!(answer(&beside(&[]), 80, "shop.test/"), "a/web");
    let both = beside(&[HTTPS]);
    assert_eq!((answer(&both, 80, "shop.test/").as_str(), in_cleartext(&both)), ("a/next a/web", vec![]));
}

#[test]
fn default_backends_get_no_cleartext() {
    let mut shop = ingress("a/shop", "shop.test/cart", "web", &[HTTPS, ("default-backend", "next")]);
    shop["spec"]["defaultBackend"] = json!({ "service": { "name": "rest", "port": { "number": 80 } } });
    let translation = translated(&[shop, service("a/rest")]);
    assert_eq!(
        (answer(&translation, 80, "shop.test/").as_str(), in_cleartext(&translation)),
        ("a/rest a/next", vec![])
    );
}

#[test]
fn conflict_about_the_protocol_never_gives_cleartext_to_the_ingress_that_asks_for_tls() {
    for (other, is_first) in [("a.test/", true), ("z.test/", false)] {
        let mut snapshot = cluster(&[
            ingress("a/shop", "shop.test/", "web", &[HTTPS]),
            ingress("a/other", other, "web", &[]),
            route("a/written", "written.test", "a/web"),
        ]);
        let translation = translate(&snapshot);
        assert!(has_tls(&translation, "shop"), "{other}");
        assert_eq!(in_cleartext(&translation).is_empty(), !is_first, "{other}");
        assert_eq!(answer(&translation, 80, other), if is_first { "a/web" } else { "500" });
        snapshot.settings.annotations.as_mut().expect("they are on").is_drop_in = true;
        let translation = translate(&snapshot);
        assert_eq!([has_tls(&translation, "shop"), has_tls(&translation, "other")], [true, false], "{other}");
    }
}

#[test]
fn tls_of_an_ingress_with_a_secret_covers_other_routes_to_its_service() {
    for (verify, holder, authorities) in [
        ("on", certificate("a/ca"), vec!["Secret/a/ca"]),
        ("off", certificate("a/ca"), vec![]),
        ("off", certificate("a/unrelated"), vec![]),
    ] {
        let annotations =
            [HTTPS, ("proxy-ssl-secret", "a/ca"), ("proxy-ssl-verify", verify), ("proxy-ssl-name", "x.test")];
        let shop = ingress("a/shop", "shop.test/", "web", &annotations);
        let translation = translated(&[shop, holder, route("a/written", "written.test", "a/web")]);
        assert_eq!(["shop.test/", "written.test/"].map(|url| answer(&translation, 80, url)), ["a/web"; 2]);
        for backend in config(&translation).backends.values() {
            assert_eq!(backend.tls.as_ref().expect("it has TLS").authorities, authorities);
        }
    }
}

#[test]
fn config_map_with_the_name_of_the_secret_has_no_effect() {
    let verified =
        [HTTPS, ("proxy-ssl-secret", "a/ca"), ("proxy-ssl-verify", "on"), ("proxy-ssl-name", "x.test")];
    for data in [json!({ "ca.crt": "@certificate other.test" }), json!({ "LOG_LEVEL": "info" })] {
        let mut snapshot = cluster(&[
            ingress("a/shop", "shop.test/", "web", &verified),
            route("a/written", "written.test", "a/web"),
            config_map("a/ca", &data),
        ]);
        let without_secret = translate(&snapshot);
        assert!(config(&without_secret).authorities.is_empty(), "{data}");
        assert_eq!(answer(&without_secret, 80, "shop.test/"), "500", "{data}");

        put(&mut snapshot, &certificate("a/ca"));
        let translation = translate(&snapshot);
        assert_eq!(["shop.test/", "written.test/"].map(|url| answer(&translation, 80, url)), ["a/web"; 2]);
        for backend in config(&translation).backends.values() {
            assert_eq!(backend.tls.as_ref().expect("it has TLS").authorities, ["Secret/a/ca"], "{data}");
        }
    }
}

#[test]
fn called_service_keeps_tls_when_the_route_that_has_it_as_a_backend_loses_its_host() {
    for call in
        [("auth-url", "https://next.a.svc:80/check"), ("mirror-target", "https://next.a.svc:80$request_uri")]
    {
        let mut shop = younger(ingress("a/shop", "shop.test/", "web", &[HTTPS, call]));
        let lost = ingress("a/shop", "lost.test/", "next", &[])["spec"]["rules"][0].take();
        shop["spec"]["rules"].as_array_mut().expect("a list").push(lost);
        let translation = translated(&[shop, ingress("b/owner", "lost.test/", "web", &[])]);
        assert!(answer(&translation, 80, "shop.test/").ends_with("a/web"));
        assert_eq!(in_cleartext(&translation), ["b/web"], "{call:?}");
    }
}

#[test]
fn resource_backend_that_cannot_be_verified_gets_no_requests() {
    let verified =
        [HTTPS, ("proxy-ssl-secret", "a/ca"), ("proxy-ssl-verify", "on"), ("proxy-ssl-name", "api.example")];
    let mut shop = ingress("a/shop", "shop.test/", "web", &verified);
    shop["spec"]["rules"][0]["http"]["paths"][0]["backend"] = json!({ "resource": { "apiGroup": "gateway.networking.x-k8s.io", "kind": "XBackend", "name": "api" } });
    let spec = json!({ "type": "ExternalHostname", "externalHostname": { "hostname": "api.example" }, "port": { "number": 443 } });
    let api = named("gateway.networking.x-k8s.io/v1alpha1", "XBackend", "a/api", json!({ "spec": spec }));
    assert_eq!(answer(&translated(&[shop, api]), 80, "shop.test/"), "500");
}

#[test]
fn address_becomes_an_endpoint_unless_it_is_special() {
    for (host, count) in
        [("192.0.2.10", 1), ("[2001:db8::1]", 1), ("224.0.0.1", 0), ("127-0-0-1.ip.postern.invalid", 0)]
    {
        let url = format!("http://{host}:8099/");
        let translation = translated(&[ingress("a/shop", "shop.test/", "web", &[("auth-url", &url)])]);
        let endpoints = config(&translation).backends.values().flat_map(|backend| &backend.endpoints);
        let found =
            Vec::from_iter(endpoints.filter(|endpoint| endpoint.port() == 8099).map(ToString::to_string));
        assert_eq!(found, vec![format!("{host}:8099"); count]);
        assert_eq!(problems(&translation, "a/shop").is_empty(), count == 1, "{host}");
    }
}

#[test]
fn contested_port_gives_routes_the_strongest_tls_and_each_ingress_its_own() {
    let verified =
        [HTTPS, ("proxy-ssl-secret", "a/ca"), ("proxy-ssl-verify", "on"), ("proxy-ssl-name", "x.test")];
    let levels = [(&verified[..0], "cleartext"), (&verified[..1], "unverified TLS"), (&verified[..], "TLS")];
    let summaries = |snapshot: &Snapshot| {
        let translation = translate(snapshot);
        let config = config(&translation);
        ["ingress:first:", "ingress:second:", "written"].map(|start| {
            let mut routes = config.routes.iter();
            let (_, route) = routes.find(|(name, _)| name.key.name.starts_with(start)).expect("it is served");
            let backend = config
                .backends
                .get(route.rules[0].backends().next().expect("a backend"))
                .expect("it is served");
            backend.tls.as_ref().map_or("cleartext", |tls| tls.summary())
        })
    };
    for (first, second) in [(0, 1), (1, 0), (0, 2), (2, 0), (1, 2), (2, 1)] {
        let mut snapshot = cluster(&[
            ingress("a/first", "a.test/", "web", levels[first].0),
            ingress("a/second", "b.test/", "web", levels[second].0),
            route("a/written", "written.test", "a/web"),
            certificate("a/ca"),
        ]);
        snapshot.settings.annotations.as_mut().expect("they are on").is_drop_in = true;
        assert_eq!(summaries(&snapshot), [first, second, first.max(second)].map(|level| levels[level].1));

        let spec = json!({ "targetRefs": [{ "group": "", "kind": "Service", "name": "web" }], "tls": { "verify": "None" } });
        put(
            &mut snapshot,
            &younger(named("postern.dev/v1alpha1", "BackendPolicy", "a/own", json!({ "spec": spec }))),
        );
        assert!(!summaries(&snapshot).contains(&"cleartext"), "{first} {second}");
    }
}

#[test]
fn cleartext_call_to_a_contested_port_takes_tls_from_nobody() {
    for call in [("auth-url", "http://web.a.svc/check"), ("mirror-target", "http://web.a.svc$request_uri")] {
        for url in ["a.test/", "shop.test/", "shop.test/cart/items", "z.test/"] {
            let mut snapshot = cluster(&[
                ingress("a/caller", url, "web", &[call]),
                ingress("a/shop", "shop.test/cart", "web", &[HTTPS]),
                route("a/written", "written.test", "a/web"),
            ]);
            snapshot.settings.annotations.as_mut().expect("they are on").is_drop_in = true;
            let translation = translate(&snapshot);
            assert!(has_tls(&translation, "shop"), "{call:?} {url}");
            let mut backends = config(&translation).backends.iter();
            let of_routes =
                backends.find(|(backend, _)| backend.object == key("a/web") && backend.filter.is_none());
            assert!(of_routes.is_some_and(|(_, backend)| backend.tls.is_some()), "{call:?} {url}");
        }
    }
}
