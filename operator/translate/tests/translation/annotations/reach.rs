//! Annotations give a tenant no reach that routes and policies would not give it.

use postern_translate::Referred;
use postern_translate::kinds::Kind;
use postern_translate::snapshot::Absence;

use super::*;

/// The group and the kind in the `from` of a ReferenceGrant.
type Referrer = (&'static str, &'static str);

const INGRESSES: Referrer = ("networking.k8s.io", "Ingress");

/// Returns Ingresses that each refer to something in namespace `b`, with the objects there and the kind that refers after conversion.
fn crossing() -> ([(Value, Option<Referrer>); 3], [Value; 2]) {
    let shop = |annotations: &[(&str, &str)]| ingress("a/shop", "shop.test/", "web", annotations);
    let policies = Some(("postern.dev", "AccessPolicy"));
    let ingresses = [
        (shop(&[("auth-url", "http://web.b.svc.cluster.local/check")]), policies),
        (shop(&[("auth-type", "basic"), ("auth-secret", "b/users")]), policies),
        (
            shop(&[
                ("auth-url", "http://next.a.svc.cluster.local/"),
                ("auth-proxy-set-headers", "b/headers"),
            ]),
            None,
        ),
    ];
    let users = named("v1", "Secret", "b/users", json!({ "stringData": { "auth": PASSWORDS } }));
    (ingresses, [users, config_map("b/headers", &json!({ "X-Token": "confidential" }))])
}

#[test]
fn references_into_another_namespace_need_a_grant_for_ingresses_or_for_the_converted_kind() {
    let (ingresses, targets) = crossing();
    for (shop, converted) in ingresses {
        let with =
            |grants: &[Value]| translated(&[&targets[..], std::slice::from_ref(&shop), grants].concat());
        for refused in [with(&[]), with(&[grant("gateway.networking.k8s.io", "TCPRoute")])] {
            let warnings = &refused.statuses.ingresses[&key("a/shop")].warnings;
            assert!(
                warnings.iter().any(|it| it.message.contains("allows Ingresses in namespace `a`")),
                "{warnings:?}"
            );
            assert_ne!(answer(&refused, 80, "shop.test/"), "a/web");
            let dump = format!("{:?}", config(&refused));
            assert!(
                !dump.contains("confidential")
                    && !config(&refused).backends.keys().any(|it| it.object.namespace == "b")
            );
        }
        for (group, kind) in [INGRESSES].into_iter().chain(converted) {
            let granted = with(&[grant(group, kind)]);
            assert_eq!(problems(&granted, "a/shop"), [""; 0], "{kind}: {shop}");
            assert_eq!(answer(&granted, 80, "shop.test/"), "guarded a/web");
        }
    }
}

#[test]
fn grant_for_ingresses_permits_nothing_to_routes() {
    let shop = ingress("a/shop", "shop.test/", "web", &[("auth-url", "http://web.b.svc.cluster.local/")]);
    let translation =
        translated(&[shop, route("a/own", "own.test", "b/web"), grant(INGRESSES.0, INGRESSES.1)]);
    assert_eq!(answer(&translation, 80, "own.test/"), "500");
}

#[test]
fn operator_keeps_only_what_annotations_may_refer_to() {
    let kept = |snapshot: &Snapshot| {
        let all = Referred::new(&snapshot.settings).refresh(&snapshot.objects).into_iter();
        Vec::from_iter(
            all.filter(|(_, key)| key.namespace != "infra").map(|(kind, key)| format!("{kind} {key}")),
        )
    };
    let annotations =
        [("auth-secret", "users"), ("auth-tls-secret", "b/ca"), ("custom-headers", "b/headers")];
    let settings = config_map("nginx/settings", &json!({ "add-headers": "b/all" }));
    let mut snapshot = cluster(&[ingress("a/shop", "shop.test/", "web", &annotations), settings]);
    assert_eq!(kept(&snapshot), ["Secret a/users"]);
    put(&mut snapshot, &grant(INGRESSES.0, INGRESSES.1));
    snapshot.settings.annotations.as_mut().expect("they are on").common.config_map =
        Some(key("nginx/settings"));
    let all = [
        "ConfigMap b/all",
        "ConfigMap b/headers",
        "ConfigMap nginx/settings",
        "Secret a/users",
        "Secret b/ca",
    ];
    assert_eq!(kept(&snapshot), all);
    snapshot.settings.annotations = None;
    assert_eq!(kept(&snapshot), [""; 0]);
}

#[test]
fn urls_obey_the_restrictions_of_x_backends_and_need_no_crd() {
    let hostnames = |url: &str| {
        let mut snapshot = cluster(&[ingress("a/shop", "shop.test/", "web", &[("auth-url", url)])]);
        snapshot
            .absent_kinds
            .extend([Kind::XBackend, Kind::AccessPolicy].map(|kind| (kind, Absence::NotInstalled)));
        snapshot.settings.crds = Some([(Kind::XBackend, "v1.6.0".to_owned())].into());
        let translation = translate(&snapshot);
        assert_ne!(answer(&translation, 80, "shop.test/"), "a/web", "{url}");
        let external = config(&translation).backends.values().filter(|it| it.external_hostname.is_some());
        (external.count(), problems(&translation, "a/shop").is_empty())
    };
    assert_eq!(hostnames("https://login.example/check"), (1, true));
    for url in ["http://127.0.0.1:8080/", "http://[::1]/", "http://localhost/", "http://db.cluster.local/"] {
        assert_eq!(hostnames(url), (0, false), "{url}");
    }
}

#[test]
fn converted_routes_count_against_the_quotas() {
    let aliases =
        younger(ingress("a/many", "many.test/", "web", &[("server-alias", "one.test,two.test,three.test")]));
    let mut snapshot = cluster(&[
        ingress("a/shop", "shop.test/", "web", &[]),
        aliases,
        ingress("b/shop", "b.test/", "web", &[]),
    ]);
    snapshot.settings.quotas.routes = 3;
    let translation = translate(&snapshot);
    assert_eq!(config(&translation).routes.keys().filter(|name| name.key.namespace == "a").count(), 3);
    assert_eq!(
        [answer(&translation, 80, "shop.test/"), answer(&translation, 80, "b.test/")],
        ["a/web", "b/web"]
    );
    assert_eq!(
        [problems(&translation, "a/shop"), problems(&translation, "a/many")],
        [vec![], vec!["QuotaExceeded"]]
    );
}

#[test]
fn quota_serves_all_of_a_host_or_nothing() {
    let office = [("whitelist-source-range", "192.0.2.0/24")];
    let admin = ingress("a/admin", "shop.test/admin", "next", &office);
    // With a certificate, the host has more routes than Ingresses, so that it exceeds some quotas only when it is converted.
    for admin in [admin.clone(), with_tls(admin, "tls")] {
        let mut snapshot = cluster(&[
            ingress("a/shop", "shop.test/", "web", &[]),
            ingress("a/wiki", "wiki.test/", "web", &[]),
            younger(admin),
            certificate("a/tls"),
        ]);
        let answers = (1..8).map(|routes| {
            snapshot.settings.quotas.routes = routes;
            let translation = translate(&snapshot);
            ["shop.test/", "shop.test/admin", "wiki.test/"].map(|url| answer(&translation, 443, url))
        });
        // The other paths of a host that is not served get 404 or 500.
        let mut answers =
            Vec::from_iter(answers.map(|[root, admin, wiki]| [root.replace("500", "404"), admin, wiki]));
        answers.dedup();
        assert_eq!(
            answers,
            [["404", "500", "404"], ["a/web", "guarded a/next", "404"], ["a/web", "guarded a/next", "a/web"]]
        );
    }
}

#[test]
fn snippets_need_the_permission_of_the_settings_where_there_are_any() {
    let shop = ingress("a/shop", "shop.test/", "web", &[("configuration-snippet", "return 418;")]);
    let mut snapshot = cluster(&[shop]);
    assert_eq!(answer(&translate(&snapshot), 80, "shop.test/"), "418");
    snapshot.settings.annotations.as_mut().expect("they are on").common.config_map =
        Some(key("nginx/settings"));
    let allowing = json!({ "allow-snippet-annotations": "true", "annotations-risk-level": "Critical" });
    for (data, expected) in [(json!({}), "500"), (allowing, "418")] {
        put(&mut snapshot, &config_map("nginx/settings", &data));
        assert_eq!(answer(&translate(&snapshot), 80, "shop.test/"), expected, "{data}");
    }
}

#[test]
fn nothing_is_served_while_the_settings_are_missing() {
    let mut snapshot = cluster(&[ingress("a/shop", "shop.test/", "web", &[])]);
    snapshot.settings.annotations.as_mut().expect("they are on").common.config_map =
        Some(key("nginx/settings"));
    let translation = translate(&snapshot);
    assert_eq!(
        (answer(&translation, 80, "shop.test/").as_str(), problems(&translation, "a/shop")),
        ("500", vec!["InvalidParameters"])
    );
    put(&mut snapshot, &config_map("nginx/settings", &json!({ "whitelist-source-range": "192.0.2.0/24" })));
    assert_eq!(answer(&translate(&snapshot), 80, "shop.test/"), "guarded a/web");
}

#[test]
fn only_the_named_port_of_the_default_backend_needs_no_grant() {
    let ports = json!([{ "name": "http", "port": 80 }, { "name": "admin", "port": 9090 }]);
    let pages = named("v1", "Service", "b/pages", json!({ "spec": { "ports": ports } }));
    let reached = |port: u16| {
        let url = format!("http://pages.b.svc:{port}/reload");
        let mut snapshot =
            cluster(&[ingress("a/shop", "shop.test/", "web", &[("auth-url", &url)]), pages.clone()]);
        snapshot.settings.annotations.as_mut().expect("they are on").common.default_backend =
            Some((key("b/pages"), 80));
        let translation = translate(&snapshot);
        let has_port = config(&translation).backends.keys().any(|it| it.port.number == port);
        (has_port, problems(&translation, "a/shop").is_empty())
    };
    assert_eq!([80, 9090].map(reached), [(true, true), (false, false)]);
}

#[test]
fn backend_filter_cannot_multiply_the_limits_of_another_namespace() {
    let own = |kind, name, spec: Value| named("postern.dev/v1alpha1", kind, name, json!({ "spec": spec }));
    let filter =
        own("HTTPFilter", "a/mesh", json!({ "type": "Backend", "backend": { "useClusterIP": true } }));
    for (service, is_refused) in [("a/web", false), ("b/web", true)] {
        let targets = json!([{ "group": "", "kind": "Service", "name": "web" }]);
        let limits =
            own("BackendPolicy", service, json!({ "targetRefs": targets, "limits": { "connections": 1 } }));
        let mut shop = route("a/shop", "shop.test", service);
        let reference = json!({ "group": "postern.dev", "kind": "HTTPFilter", "name": "mesh" });
        shop["spec"]["rules"][0]["backendRefs"][0]["filters"] =
            json!([{ "type": "ExtensionRef", "extensionRef": reference }]);
        let translation =
            translated(&[shop, filter.clone(), limits, grant("gateway.networking.k8s.io", "HTTPRoute")]);
        let faults = config(&translation).backends.values().map(|backend| backend.fault.is_some());
        assert_eq!(Vec::from_iter(faults), [is_refused]);
    }
}
