//! Who gets a host, and what its listeners have.

use postern_config::Protocol;
use postern_translate::Translator;

use super::*;

const OFFICE: (&str, &str) = ("whitelist-source-range", "192.0.2.0/24");

/// Returns the first certificate of a host, and whether its clients are validated.
fn tls(translation: &Translation, host: &str) -> (String, bool) {
    let listener = &config(translation).listeners[&format!("https:{host}")];
    let Protocol::Https { certificates, client_validation, .. } = &listener.protocol else {
        panic!("no HTTPS")
    };
    (certificates[0].to_string(), client_validation.is_some())
}

#[test]
fn converted_objects_are_served_and_get_no_status() {
    let translation = translated(&[ingress("a/shop", "shop.test/", "web", &[OFFICE, ("limit-rps", "5")])]);
    assert_eq!(answer(&translation, 80, "shop.test/cart"), "guarded a/web");
    let config = config(&translation);
    assert_eq!((config.access_policies.len(), config.rate_limit_policies.len()), (1, 1));
    assert!(translation.statuses.routes.is_empty() && translation.statuses.descendants.is_empty());
    assert_eq!((problems(&translation, "a/shop"), has_address(&translation, "a/shop")), (vec![], true));
}

#[test]
fn ingress_that_loses_its_host_changes_nothing_for_the_owner() {
    let owner = [
        with_tls(ingress("a/shop", "shop.test/cart", "web", &[]), "tls"),
        certificate("a/tls"),
        certificate("b/tls"),
    ];
    let alone = translated(&owner);
    let attempts: [&[(&str, &str)]; 6] = [
        &[("canary", "true"), ("canary-weight", "50")],
        &[("use-regex", "true"), ("app-root", "/theirs")],
        &[("server-snippet", "return 403;")],
        &[("server-snippet", "lua_need_request_body on;")],
        &[("auth-tls-secret", "b/tls")],
        &[("ssl-passthrough", "true"), ("backend-protocol", "HTTPS")],
    ];
    for annotations in attempts {
        let stranger = younger(with_tls(ingress("b/shop", "shop.test/cart", "web", annotations), "tls"));
        let both = translated(&[&owner[..], &[stranger]].concat());
        assert_eq!(config(&both), config(&alone), "{annotations:?}");
        assert!(!has_address(&both, "b/shop"), "{annotations:?}");
    }
    let alias = younger(ingress("b/shop", "other.test/", "web", &[("server-alias", "shop.test")]));
    let both = translated(&[&owner[..], &[alias]].concat());
    assert_eq!([answer(&both, 443, "shop.test/cart"), answer(&both, 443, "shop.test/")], ["a/web", "404"]);
    assert_eq!(problems(&both, "b/shop"), ["PathConflict"]);
}

#[test]
fn alias_or_redirect_yields_a_host_that_anything_names() {
    const WWW: &str = "www.old.test";
    let rivals = [ingress("b/www", "www.old.test/", "web", &[]), route("b/www", WWW, "b/web")];
    for rival in rivals.map(younger) {
        for annotation in
            [("server-alias", WWW), ("from-to-www-redirect", "true"), ("server-alias", "*.old.test")]
        {
            let both = translated(&[ingress("a/old", "old.test/", "web", &[annotation]), rival.clone()]);
            let answers = [(80, "www.old.test/"), (443, "www.old.test/"), (80, "old.test/")];
            assert_eq!(
                answers.map(|(port, url)| answer(&both, port, url)),
                ["b/web", "b/web", "a/web"],
                "{annotation:?}"
            );
            let expected = if annotation.1.starts_with('*') { vec![] } else { vec!["PathConflict"] };
            assert_eq!(problems(&both, "a/old"), expected, "{annotation:?}");
        }
    }
    let old = ingress("a/old", "old.test/", "web", &[("server-alias", WWW)]);
    let own_route = translated(&[old.clone(), younger(route("a/www", WWW, "a/next"))]);
    assert_eq!(answer(&own_route, 80, "www.old.test/"), "a/next");
    // A wildcard does not name the host.
    let wildcard = translated(&[old, younger(ingress("b/all", "*.old.test/", "web", &[]))]);
    assert_eq!(answer(&wildcard, 80, "www.old.test/"), "a/web");
}

#[test]
fn ingress_does_not_change_the_protocol_of_another_host_with_the_same_service() {
    let secure = younger(ingress("a/secure", "secure.test/", "web", &[("backend-protocol", "GRPCS")]));
    let both = translated(&[ingress("a/plain", "plain.test/", "web", &[]), secure]);
    assert_eq!(["plain", "secure"].map(|name| cleartext::has_tls(&both, name)), [false, true]);
    assert_eq!([answer(&both, 80, "plain.test/"), answer(&both, 80, "secure.test/")], ["a/web", "a/web"]);
    assert_eq!([problems(&both, "a/plain"), problems(&both, "a/secure")].concat(), [""; 0]);
}

#[test]
fn host_is_closed_while_its_ca_is_missing_even_if_clients_need_no_certificate() {
    for mode in ["optional", "off"] {
        let with = |secret: &str| {
            let annotations = [("auth-tls-secret", secret), ("auth-tls-verify-client", mode)];
            translated(&[
                with_tls(ingress("a/shop", "shop.test/", "web", &annotations), "tls"),
                younger(ingress("a/cart", "shop.test/cart", "next", &[("ssl-redirect", "false")])),
                certificate("a/tls"),
                certificate("b/tls"),
            ])
        };
        let answers = |it: &Translation| {
            [(443, "shop.test/"), (443, "shop.test/cart"), (80, "shop.test/cart")]
                .map(|(port, url)| answer(it, port, url))
        };
        let usable = with("a/tls");
        assert_eq!(answers(&usable), ["a/web", "a/next", "a/next"], "{mode}");
        assert_eq!(tls(&usable, "shop.test").1, mode == "optional");
        for (secret, reason) in [("a/missing", "InvalidCACertificateRef"), ("b/tls", "RefNotPermitted")] {
            let unusable = with(secret);
            assert_eq!(answers(&unusable), ["500"; 3], "{mode} {secret}");
            assert_eq!(problems(&unusable, "a/cart"), [reason], "{mode} {secret}");
        }
    }
}

#[test]
fn refused_ingress_does_not_change_how_the_owner_reaches_their_service() {
    let secure = younger(ingress("a/shop", "shop.test/", "web", &[("backend-protocol", "HTTPS")]));
    let uses_tls = |it: &Translation| config(it).backends.values().any(|backend| backend.tls.is_some());
    assert!(uses_tls(&translated(std::slice::from_ref(&secure))));
    let owner = route("a/shop", "shop.test", "a/web");
    assert_eq!(config(&translated(&[owner.clone(), secure])), config(&translated(&[owner])));
}

#[test]
fn canary_gets_its_share_and_the_address_of_its_host() {
    let canary =
        younger(ingress("a/canary", "shop.test/", "next", &[("canary", "true"), ("canary-weight", "10")]));
    let translation = translated(&[ingress("a/shop", "shop.test/", "web", &[]), canary]);
    assert_eq!(answer(&translation, 80, "shop.test/"), "a/next a/web");
    assert_eq!((problems(&translation, "a/canary"), has_address(&translation, "a/canary")), (vec![], true));
}

#[test]
fn repeated_path_belongs_to_the_older_ingress() {
    let second = younger(ingress("a/second", "shop.test/", "next", &[]));
    let translation = translated(&[ingress("a/first", "shop.test/", "web", &[]), second]);
    assert_eq!(answer(&translation, 80, "shop.test/"), "a/web");
    assert_eq!(
        [problems(&translation, "a/first"), problems(&translation, "a/second")],
        [vec![], vec!["PathConflict"]]
    );
}

#[test]
fn warning_about_a_repeated_path_goes_to_the_ingress_that_does_not_serve_it() {
    // As text, `a/shop` is the later name, and as a key the earlier one.
    let all = [ingress("a/shop", "shop.test/", "web", &[]), ingress("a-next/shop", "shop.test/", "web", &[])];
    let mut snapshot = cluster(&[&all[..], &[service("a-next/web")]].concat());
    snapshot.settings.hosts.cross_namespace_paths = true;
    let translation = translate(&snapshot);
    assert_eq!(answer(&translation, 80, "shop.test/"), "a/web");
    assert_eq!(
        [problems(&translation, "a/shop"), problems(&translation, "a-next/shop")],
        [vec![], vec!["PathConflict"]]
    );
}

#[test]
fn host_below_a_wildcard_with_the_default_certificate_is_redirected_to_https() {
    let wildcard = with_tls(ingress("a/all", "*.shop.test/", "web", &[]), "");
    let translation = translated(&[wildcard, ingress("a/www", "www.shop.test/", "next", &[])]);
    assert_eq!([80, 443].map(|port| answer(&translation, port, "www.shop.test/")), ["redirect", "a/next"]);
}

#[test]
fn solvers_follow_their_host_to_a_listener_set_of_their_namespace() {
    const TOKEN: &str = "shop.test/.well-known/acme-challenge/token";
    const API: &str = "gateway.networking.k8s.io/v1";
    let all = json!({ "namespaces": { "from": "All" } });
    let http = json!({ "name": "http", "port": 80, "protocol": "HTTP", "allowedRoutes": all });
    let spec = json!({ "gatewayClassName": "postern", "allowedListeners": all, "listeners": [http] });
    let gateway = named(API, "Gateway", "infra/web", json!({ "spec": spec }));
    let listeners = ["shop.test", "other.test"]
        .map(|host| json!({ "name": host, "hostname": host, "port": 80, "protocol": "HTTP", "allowedRoutes": all }));
    let spec = json!({ "parentRef": { "namespace": "infra", "name": "web" }, "listeners": listeners });
    let set = named(API, "ListenerSet", "a/web", json!({ "spec": spec }));
    let mut converted = route("a/shop", "shop.test", "a/web");
    converted["spec"]["parentRefs"] = json!([{ "kind": "ListenerSet", "name": "web" }]);
    for (name, backend, expected) in
        [("a/solver", "a/next", vec![]), ("b/solver", "a/web", vec!["NotAllowedByListeners"])]
    {
        let mut solver = younger(ingress(name, TOKEN, "next", &[]));
        solver["metadata"]["labels"] = json!({ "acme.cert-manager.io/http01-solver": "true" });
        solver["spec"]["rules"][0]["http"]["paths"][0]["pathType"] = "Exact".into();
        let mut snapshot = cluster(&[gateway.clone(), converted.clone(), solver]);
        let mut translator = Translator::default();
        translator.translate(&snapshot);
        put(&mut snapshot, &set);
        let translation = translator.translate(&snapshot);
        assert_eq!(answer(&translation, 80, TOKEN), backend, "{name}");
        assert_eq!(answer(&translation, 80, "shop.test/"), "a/web", "{name}");
        assert_eq!(problems(&translation, name), expected, "{name}");
    }
}

#[test]
fn aliases_and_redirecting_hosts_get_the_certificate_of_their_host() {
    let annotations = [("server-alias", "store.test"), ("from-to-www-redirect", "true")];
    let mut shop = with_tls(ingress("a/shop", "shop.test/", "web", &annotations), "tls");
    shop["spec"]["tls"][0]["hosts"] = json!(["shop.test", "www.shop.test"]);
    let translation = translated(&[shop, certificate("a/tls")]);
    for host in ["shop.test", "store.test", "www.shop.test"] {
        assert_eq!(tls(&translation, host), ("a/tls".into(), false), "{host}");
    }
    assert_eq!(
        [answer(&translation, 443, "store.test/"), answer(&translation, 443, "www.shop.test/")],
        ["a/web", "redirect"]
    );
}

#[test]
fn client_certificates_are_required_on_all_paths_and_aliases_of_a_host() {
    let annotations = [("auth-tls-secret", "a/tls"), ("server-alias", "store.test")];
    let objects = [
        with_tls(ingress("a/shop", "shop.test/", "web", &annotations), "tls"),
        younger(ingress("a/cart", "shop.test/cart", "next", &[])),
        with_tls(ingress("a/open", "open.test/", "web", &[]), "tls"),
        certificate("a/tls"),
    ];
    let translation = translated(&objects);
    assert_eq!(
        ["shop.test", "store.test", "open.test"].map(|host| tls(&translation, host).1),
        [true, true, false]
    );
    assert_eq!(answer(&translation, 443, "shop.test/cart"), "guarded a/next");
    assert_eq!(config(&translation).authorities.len(), 1);

    let missing =
        with_tls(ingress("a/shop", "shop.test/", "web", &[("auth-tls-secret", "a/missing")]), "tls");
    let translation = translated(&[missing, certificate("a/tls")]);
    assert_eq!(answer(&translation, 443, "shop.test/"), "guarded a/web");
    assert_eq!(problems(&translation, "a/shop"), ["InvalidCACertificateRef"]);
}

#[test]
fn rule_without_paths_does_not_turn_off_the_client_certificates_of_its_host() {
    let mut older = ingress(
        "a/old",
        "shop.test/",
        "web",
        &[("auth-tls-secret", "a/tls"), ("auth-tls-verify-client", "off")],
    );
    older["spec"]["rules"] = json!([{ "host": "shop.test" }]);
    let admin =
        with_tls(ingress("a/admin", "shop.test/admin", "next", &[("auth-tls-secret", "a/tls")]), "tls");
    let translation = translated(&[older, younger(admin), certificate("a/tls")]);
    assert_eq!(answer(&translation, 443, "shop.test/admin"), "guarded a/next");
    assert!(tls(&translation, "shop.test").1);
}

#[test]
fn default_backend_gets_unknown_hosts_and_unmatched_paths_without_a_grant() {
    let mut snapshot =
        cluster(&[ingress("a/shop", "shop.test/cart", "web", &[]), route("a/own", "own.test", "b/next")]);
    snapshot.settings.annotations.as_mut().expect("they are on").common.default_backend =
        Some((key("b/next"), 80));
    let translation = translate(&snapshot);
    let answers = ["shop.test/cart", "shop.test/", "unknown.test/", "own.test/"]
        .map(|url| answer(&translation, 80, url));
    assert_eq!(answers, ["a/web", "b/next", "b/next", "500"]);
}

#[test]
fn default_backend_of_unknown_hosts_has_no_guards_of_the_config_map() {
    let settings = config_map("a/controller", &json!({ "whitelist-source-range": OFFICE.1 }));
    let mut snapshot = cluster(&[ingress("a/shop", "shop.test/", "web", &[]), settings]);
    let annotations = snapshot.settings.annotations.as_mut().expect("they are on");
    (annotations.common.default_backend, annotations.common.config_map) =
        (Some((key("b/next"), 80)), Some(key("a/controller")));
    let translation = translate(&snapshot);
    assert_eq!(
        ["shop.test/", "unknown.test/"].map(|url| answer(&translation, 80, url)),
        ["guarded a/web", "b/next"]
    );
}

#[test]
fn resource_backend_is_served_with_the_annotations() {
    let spec = json!({ "type": "ExternalHostname", "externalHostname": { "hostname": "store.example" }, "port": { "number": 80 } });
    let backend =
        named("gateway.networking.x-k8s.io/v1alpha1", "XBackend", "a/store", json!({ "spec": spec }));
    let mut shop = ingress("a/shop", "shop.test/", "web", &[OFFICE]);
    let resource = json!({ "apiGroup": "gateway.networking.x-k8s.io", "kind": "XBackend", "name": "store" });
    shop["spec"]["rules"][0]["http"]["paths"][0]["backend"] = json!({ "resource": resource });
    let translation = translated(&[shop, backend]);
    assert_eq!(answer(&translation, 80, "shop.test/"), "guarded a/store");
    assert_eq!(problems(&translation, "a/shop"), [""; 0]);
}

#[test]
fn guard_of_another_controller_closes_its_ingress_with_and_without_annotations() {
    let mut shop = ingress("a/shop", "shop.test/", "web", &[]);
    shop["metadata"]["annotations"]["haproxy.org/allow-list"] = "192.0.2.0/24".into();
    let mut snapshot = cluster(&[shop]);
    for annotations in [snapshot.settings.annotations.clone(), None] {
        snapshot.settings.annotations = annotations;
        let translation = translate(&snapshot);
        assert_eq!(answer(&translation, 80, "shop.test/"), "500");
        let warnings = &translation.statuses.ingresses[&key("a/shop")].warnings;
        assert!(warnings.iter().any(|it| it.message.contains("haproxy.org/allow-list")), "{warnings:?}");
    }
}

#[test]
fn protection_under_an_unknown_prefix_is_reported_and_closes_its_paths_only_with_the_switch() {
    for (name, value, served) in
        [("whitelist-source-range", "192.0.2.0/24", "guarded a/web"), ("backend-protocol", "HTTPS", "a/web")]
    {
        for (usual, is_drop_in, expected) in [
            (vec![], false, "a/web"),
            (vec![], true, "500"),
            (vec![(name, value)], false, served),
            (vec![(name, value)], true, served),
        ] {
            let mut shop = ingress("a/shop", "shop.test/", "web", &usual);
            shop["metadata"]["annotations"][format!("example.com/{name}")] = value.into();
            let mut snapshot = cluster(&[shop]);
            snapshot.settings.annotations.as_mut().expect("they are on").is_drop_in = is_drop_in;
            let translation = translate(&snapshot);
            assert_eq!(answer(&translation, 80, "shop.test/"), expected, "{name}");
            let warnings = &translation.statuses.ingresses[&key("a/shop")].warnings;
            let is_reported = warnings.iter().any(|warning| warning.message.contains("example.com/"));
            assert_eq!(is_reported, usual.is_empty(), "{warnings:?}");
        }
    }
}

#[test]
fn unknown_prefix_is_only_a_warning_where_annotations_are_off() {
    let mut shop = ingress("a/shop", "shop.test/", "web", &[]);
    shop["metadata"]["annotations"]["example.com/auth-url"] = "http://next.a.svc/".into();
    let mut snapshot = cluster(&[shop]);
    snapshot.settings.annotations = None;
    let translation = translate(&snapshot);
    assert_eq!(answer(&translation, 80, "shop.test/"), "a/web");
    assert_eq!(problems(&translation, "a/shop"), [""; 0]);
    assert!(
        translation.statuses.ingresses[&key("a/shop")]
            .warnings
            .iter()
            .any(|warning| warning.message.contains("example.com/auth-url"))
    );
}
