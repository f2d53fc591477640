//! What changes when Postern stands in for ingress-nginx.

use postern_config::TlsVersion;
use postern_translate::Referred;
use postern_translate::kinds::Kind;
use postern_translate::snapshot::{Annotations, ClassSettings, Infrastructure};

use super::*;

const OFFICE: (&str, &str) = ("whitelist-source-range", "192.0.2.0/24");

fn settings(snapshot: &mut Snapshot) -> &mut Annotations {
    snapshot.settings.annotations.as_mut().expect("they are on")
}

/// Returns a cluster whose class `nginx` is still that of ingress-nginx, with `data` in its ConfigMap.
pub(super) fn replaced(data: &Value, objects: &[Value]) -> Snapshot {
    let mut snapshot = cluster(objects);
    let class = json!({ "apiVersion": "networking.k8s.io/v1", "kind": "IngressClass", "metadata": { "name": "nginx" },
        "spec": { "controller": "k8s.io/ingress-nginx" } });
    put(&mut snapshot, &class);
    put(&mut snapshot, &config_map("nginx/settings", data));
    let common = class_settings("infra/web", "nginx/settings");
    *settings(&mut snapshot) = Annotations { is_drop_in: true, common, ..Annotations::default() };
    snapshot
}

fn class_settings(gateway: &str, config_map: &str) -> ClassSettings {
    ClassSettings {
        gateway: Some(key(gateway)),
        config_map: Some(key(config_map)),
        ..ClassSettings::default()
    }
}

/// Returns the answers to requests for paths of `shop.test`.
fn answers<const N: usize>(snapshot: &Snapshot, paths: [&str; N]) -> [String; N] {
    let translation = translate(snapshot);
    paths.map(|path| answer(&translation, 80, &format!("shop.test{path}")))
}

fn edit_gateway(snapshot: &mut Snapshot, name: &str, edit: impl FnOnce(&mut Value)) {
    let mut spec = json!(snapshot.objects.gateways[&key("infra/web")].spec);
    edit(&mut spec);
    put(snapshot, &named("gateway.networking.k8s.io/v1", "Gateway", name, json!({ "spec": spec })));
}

fn trust(snapshot: &Snapshot) -> Value {
    json!(translate(snapshot).plans[&key("infra/web")].client_trust)
}

#[test]
fn ingresses_share_hosts_and_services_and_routes_do_not() {
    let login = [("auth-url", "http://next.a.svc.cluster.local/")];
    let objects = [
        ingress("a/shop", "shop.test/", "web", &[]),
        younger(ingress("b/team", "shop.test/team", "web", &login)),
        route("a/blog", "blog.test", "a/web"),
        younger(ingress("b/blog", "blog.test/team", "web", &[])),
        route("a/reach", "reach.test", "b/web"),
    ];
    let translation = translate(&replaced(&json!({}), &objects));
    let urls = ["shop.test/", "shop.test/team", "blog.test/team", "reach.test/"];
    assert_eq!(urls.map(|url| answer(&translation, 80, url)), ["a/web", "guarded b/web", "a/web", "500"]);
    assert_eq!(["b/team", "b/blog"].map(|name| problems(&translation, name)), [vec![], vec!["PathConflict"]]);
}

#[test]
fn namespace_that_no_listener_admits_changes_no_host() {
    let objects = [
        younger(ingress("a/shop", "shop.test/", "web", &[])),
        younger(ingress("a/admin", "shop.test/admin", "web", &[OFFICE])),
        ingress("b/admin", "shop.test/admin", "web", &[]),
        ingress("b/canary", "shop.test/", "next", &[("canary", "true"), ("canary-weight", "100")]),
    ];
    let mut snapshot = replaced(&json!({}), &objects);
    let only =
        json!({ "from": "Selector", "selector": { "matchLabels": { "kubernetes.io/metadata.name": "a" } } });
    edit_gateway(&mut snapshot, "infra/web", |spec| {
        (0..2).for_each(|place| spec["listeners"][place]["allowedRoutes"]["namespaces"] = only.clone());
    });
    assert_eq!(answers(&snapshot, ["/", "/admin"]), ["a/web", "guarded a/web"]);
}

#[test]
fn secrets_follow_the_config_map_of_their_own_class() {
    let open = json!({ "allow-cross-namespace-resources": "true" });
    let objects = [
        ingress("a/shop", "shop.test/", "web", &[("auth-type", "basic"), ("auth-secret", "b/users")]),
        named("v1", "Secret", "b/users", json!({ "stringData": { "auth": PASSWORDS } })),
        config_map("nginx/inner", &open),
    ];
    let is_served = |snapshot: &Snapshot| problems(&translate(snapshot), "a/shop").is_empty();
    let (mut closed, opened) = (replaced(&json!({}), &objects), replaced(&open, &objects));
    assert_eq!([&closed, &opened].map(is_served), [false, true]);
    let mut referred = Referred::new(&closed.settings);
    let are_watched = [&closed, &opened, &closed].map(|snapshot| {
        referred.refresh(&snapshot.objects);
        referred.referrers(&(Kind::Secret, key("b/users"))).count()
    });
    assert_eq!(are_watched, [0, 1, 0]);
    settings(&mut closed).classes.insert("inner".into(), class_settings("infra/inner", "nginx/inner"));
    assert_eq!(answers(&closed, ["/"]), ["500"]);
    put(&mut closed, &grant("networking.k8s.io", "Ingress"));
    assert!(is_served(&closed));
}

#[test]
fn class_with_other_settings_needs_a_gateway_of_its_own() {
    let mut inner = ingress("b/wiki", "wiki.test/", "web", &[]);
    inner["spec"]["ingressClassName"] = "inner".into();
    let objects = [
        ingress("a/shop", "shop.test/", "web", &[]),
        inner,
        config_map("nginx/inner", &json!({})),
        certificate("b/all"),
    ];
    let mut snapshot = replaced(&json!({ OFFICE.0: OFFICE.1 }), &objects);
    edit_gateway(&mut snapshot, "infra/inner", |spec| spec["listeners"][1]["tls"] = Value::Null);
    let own = ClassSettings {
        default_certificate: Some(key("b/all")),
        ..class_settings("infra/inner", "nginx/inner")
    };
    settings(&mut snapshot).classes.insert("inner".into(), own);
    let translation = translate(&snapshot);
    assert_eq!(
        ["shop.test/", "wiki.test/"].map(|url| answer(&translation, 80, url)),
        ["guarded a/web", "404"]
    );
    assert!(has_address(&translation, "b/wiki"));
    assert_eq!(translation.plans[&key("infra/inner")].config.certificates.len(), 1);

    settings(&mut snapshot).classes.insert("inner".into(), class_settings("infra/web", "nginx/inner"));
    assert_eq!(problems(&translate(&snapshot), "a/shop"), ["InvalidParameters"]);
    assert_eq!(answers(&snapshot, ["/"]), ["404"]);
}

#[test]
fn config_map_sets_the_parameters_that_the_gateway_does_not() {
    let data = json!({ "use-forwarded-headers": "true", "use-proxy-protocol": "true", "forwarded-for-header": "CF-Connecting-IP" });
    let mut snapshot = replaced(&data, &[]);
    let fields = |snapshot: &Snapshot| {
        let all = trust(snapshot);
        json!([all["trustedProxies"], all["clientAddress"]["header"], all["proxyProtocol"]["ports"]])
    };
    assert_eq!(fields(&snapshot), json!([["0.0.0.0/0"], "CF-Connecting-IP", [80, 443]]));
    let reference =
        json!({ "parametersRef": { "group": "postern.dev", "kind": "PosternParameters", "name": "own" } });
    edit_gateway(&mut snapshot, "infra/web", |spec| spec["infrastructure"] = reference);
    for expected in [json!([["10.0.0.0/8"], "CF-Connecting-IP", [80, 443]]), json!([[], null, null])] {
        let own = json!({ "spec": { "dataPlane": { "trustedProxies": expected[0] } } });
        put(&mut snapshot, &named("postern.dev/v1alpha1", "PosternParameters", "infra/own", own));
        assert_eq!(fields(&snapshot), expected);
    }
}

#[test]
fn mistake_about_proxies_trusts_nobody_and_closes_address_lists() {
    let objects = [
        ingress("a/shop", "shop.test/", "web", &[]),
        ingress("a/admin", "shop.test/admin", "web", &[OFFICE]),
    ];
    for (name, value) in [
        ("enable-real-ip", "yes"),
        ("forwarded-for-header", "A, B"),
        ("forwarded-for-headers", "CF-Connecting-IP"),
        ("proxy-real-ip-cidr", ""),
        ("proxy-real-ip-cidr", "10.0.0.0/33"),
        ("proxy-real-ip-cidrs", "10.0.0.0/8"),
        ("use-proxy-protocl", "true"),
    ] {
        let snapshot = replaced(&json!({ "use-forwarded-headers": "true", name: value }), &objects);
        assert_eq!(trust(&snapshot)["trustedProxies"], Value::Null, "{name}: {value}");
        assert_eq!(answers(&snapshot, ["/", "/admin"]), ["a/web", "500"], "{name}: {value}");
    }
}

#[test]
fn missing_config_map_closes_ingresses_and_replaces_no_pod() {
    let mut snapshot = replaced(&json!({}), &[ingress("a/shop", "shop.test/", "web", &[])]);
    snapshot.settings.infrastructure = Some(Infrastructure::default());
    let has_workload = |snapshot: &Snapshot| translate(snapshot).plans[&key("infra/web")].workload.is_some();
    assert!(has_workload(&snapshot));
    snapshot.objects.remove(Kind::ConfigMap, &key("nginx/settings"));
    assert!(!has_workload(&snapshot));
    assert_eq!(answers(&snapshot, ["/"]), ["500"]);
}

#[test]
fn tls_versions_hold_for_every_host_unless_the_listener_has_its_own() {
    let versions = |snapshot: &Snapshot| {
        let translation = translate(snapshot);
        let secure = config(&translation).listeners.values().filter(|listener| listener.port == 443.into());
        let mut all = Vec::from_iter(
            secure.flat_map(|listener| listener.tls.usable_suites()).map(|suite| suite.version()),
        );
        all.dedup();
        all
    };
    let objects = [with_tls(ingress("a/shop", "x.test/", "web", &[]), "tls"), certificate("a/tls")];
    let with = |list: &str| replaced(&json!({ "ssl-protocols": list }), &objects);
    assert_eq!(versions(&with("TLSv1.3")), [TlsVersion::Tls13]);
    assert_eq!(versions(&with("TLS1.3")), [TlsVersion::Tls13]);
    let mut older = with("TLSv1.1 TLSv1.2");
    assert_eq!(versions(&older), [TlsVersion::Tls12]);
    edit_gateway(&mut older, "infra/web", |spec| {
        spec["listeners"][1]["tls"]["options"] = json!({ "postern.dev/tls-min-version": "1.3" })
    });
    assert_eq!(versions(&older), [TlsVersion::Tls13]);
}

#[test]
fn forbidden_or_broken_ingress_affects_only_what_it_may_have_guarded() {
    let words =
        json!({ "allow-snippet-annotations": "true", "annotation-value-word-blocklist": "lua, secret," });
    let risk = json!({ "annotations-risk-level": "High" });
    let (header, guard) =
        (("server-snippet", "add_header A secret;"), ("server-snippet", "deny all; # secret"));
    for (data, annotations, expected) in [
        (&words, vec![("upstream-vhost", "public.test")], ["a/web", "b/web"]),
        (&words, vec![header], ["a/web", "a/web"]),
        (&words, vec![header, OFFICE], ["a/web", "404"]),
        (&words, vec![guard], ["500", "404"]),
        (&words, vec![("server-snippet", "add_header A b")], ["a/web", "500"]),
        (&words, vec![("server-snippet", "add_header A b\nadd_header C d;")], ["a/web", "500"]),
        (&words, vec![("server-snippet", "add_header A b\nadd_header C d\ndeny all;")], ["500", "500"]),
        (&words, vec![("server-snippet", "sub_filter a b;")], ["a/web", "b/web"]),
        (&words, vec![("server-snippet", "sub_filter a $uri;")], ["a/web", "500"]),
        (&words, vec![("server-snippet", "add_header A b\nauth_jwt on")], ["500", "500"]),
        (&risk, vec![header], ["a/web", "a/web"]),
        (&risk, vec![OFFICE], ["a/web", "guarded b/web"]),
        (&json!({}), vec![header], ["a/web", "b/web"]),
        (&json!({}), vec![("configuration-snippet", "proxy_set_header A b;")], ["a/web", "b/web"]),
        (&json!({}), vec![("configuration-snippet", "deny all;")], ["a/web", "500"]),
        (&json!({}), vec![guard], ["500", "500"]),
    ] {
        let objects = [
            ingress("a/shop", "shop.test/", "web", &[]),
            younger(ingress("b/team", "shop.test/team", "web", &annotations)),
        ];
        assert_eq!(answers(&replaced(data, &objects), ["/", "/team"]), expected, "{data} {annotations:?}");
    }
}

#[test]
fn waiver_opens_only_what_it_names() {
    let firewall = [("enable-modsecurity", "true"), ("modsecurity-snippet", "SecRuleEngine On")];
    let objects = [
        ingress("a/shop", "shop.test/", "web", &[]),
        ingress("a/admin", "shop.test/admin", "web", &firewall),
    ];
    let mut snapshot =
        replaced(&json!({ "plugins": "crowdsec", "allow-snippet-annotations": "true" }), &objects);
    assert_eq!(answers(&snapshot, ["/", "/admin"]), ["500", "500"]);
    settings(&mut snapshot).waived.extend(["plugins", firewall[0].0, firewall[1].0].map(String::from));
    assert_eq!(answers(&snapshot, ["/", "/admin"]), ["a/web", "500"]);
    assert!(translate(&snapshot).notes.iter().any(|note| note.message.contains("waived")));
    settings(&mut snapshot)
        .waived
        .extend(firewall.map(|(name, _)| format!("nginx.ingress.kubernetes.io/{name}")));
    assert_eq!(answers(&snapshot, ["/admin"]), ["a/web"]);
}

#[test]
fn invalid_expression_takes_requests_from_other_ingresses_only_for_a_guard() {
    let all = [("use-regex", "true"), OFFICE];
    for (annotations, expected) in [(&all[..1], "a/web"), (&all[..], "500")] {
        let objects = [
            ingress("a/shop", "shop.test/", "web", &[]),
            ingress("b/team", "shop.test/(a|b", "web", annotations),
        ];
        let snapshot = replaced(&json!({}), &objects);
        assert_eq!(answers(&snapshot, ["/", "/a"]), [expected; 2]);
        assert_eq!(problems(&translate(&snapshot), "b/team"), ["UnsupportedValue"]);
    }
}

#[test]
fn condition_of_a_snippet_keeps_the_redirect_of_forwarded_cleartext() {
    let data = json!({ "use-forwarded-headers": "true", "allow-snippet-annotations": "true", "annotations-risk-level": "Critical" });
    for condition in ["$http_x_forwarded_proto", "$http_x_forwarded_proto = http", "$http_other"] {
        let snippet = format!("if ({condition}) {{ add_header A b; }}");
        let annotations = [("force-ssl-redirect", "true"), ("configuration-snippet", snippet.as_str())];
        let translation =
            translate(&replaced(&data, &[ingress("a/shop", "shop.test/", "web", &annotations)]));
        let table = RouteTable::build(config(&translation), |_, _, rule| action(rule));
        for (port, scheme, expected) in [
            (80, "http", "redirect"),
            (80, "https", "a/web"),
            (443, "http", "redirect"),
            (443, "https", "a/web"),
        ] {
            let (host, mut headers) = ("shop.test", http::HeaderMap::new());
            headers.insert("x-forwarded-proto", http::HeaderValue::from_static(scheme));
            let listener = table.port(port).and_then(|port| port.listener(host)).expect("a listener");
            let request =
                Request { host, path: "/", query: None, method: &http::Method::GET, headers: &headers };
            let rule = listener.select(&request).expect("a short path").expect("a rule");
            assert_eq!(rule.action, expected, "{condition}: {scheme} on {port}");
        }
    }
}

#[test]
fn passthrough_bypasses_guards_only_if_the_class_says_that_it_is_on() {
    let shop = ingress("a/shop", "shop.test/", "web", &[("ssl-passthrough", "true"), OFFICE]);
    let mut snapshot = replaced(&json!({}), &[shop]);
    for (setting, routes) in [(None, 0), (Some(false), 0), (Some(true), 1)] {
        settings(&mut snapshot).common.has_passthrough = setting;
        let translation = translate(&snapshot);
        assert_eq!(config(&translation).layer4_routes.len(), routes, "{setting:?}");
        assert_eq!(problems(&translation, "a/shop").is_empty(), setting.is_some(), "{setting:?}");
    }
}

#[test]
fn unknown_backend_protocol_is_http_unless_it_may_mean_tls() {
    for (values, expected) in
        [("TCP ws h2c", "a/web"), ("HTPS 'HTTPS' gprcs tls wss ${PROTOCOL} FCGI", "500")]
    {
        for value in values.split(' ') {
            let objects = [ingress("a/shop", "shop.test/", "web", &[("backend-protocol", value)])];
            let translation = translate(&replaced(&json!({}), &objects));
            assert_eq!(answer(&translation, 80, "shop.test/"), expected, "{value}");
            assert!(config(&translation).backends.values().all(|backend| backend.tls.is_none()), "{value}");
            assert_eq!(answers(&cluster(&objects), ["/"]), ["500"], "{value}");
        }
    }
}

#[test]
fn header_of_any_client_that_overrides_the_proxy_protocol_is_reported() {
    for is_forwarded in [false, true] {
        let data = json!({ "use-proxy-protocol": "true", "use-forwarded-headers": is_forwarded.to_string() });
        let translation = translate(&replaced(&data, &[]));
        assert_eq!(
            translation.notes.iter().any(|note| note.message.contains("choose its address")),
            is_forwarded
        );
    }
}

#[test]
fn header_overrides_the_proxy_protocol_only_in_the_versions_in_which_it_does_in_ingress_nginx() {
    let data = json!({ "use-proxy-protocol": "true", "use-forwarded-headers": "true", "forwarded-for-header": "X-Client" });
    for (version, header) in [("1.12", Value::Null), ("1.13", json!("X-Client"))] {
        let mut snapshot = replaced(&data, &[]);
        settings(&mut snapshot).common.version = version.parse().ok();
        let trust = trust(&snapshot);
        assert_eq!(trust["clientAddress"]["header"], header, "{trust}");
        assert_eq!(trust["proxyProtocol"]["ports"], json!([80, 443]));
        let is_reported =
            translate(&snapshot).notes.iter().any(|note| note.message.contains("choose its address"));
        assert_eq!(is_reported, !header.is_null());
    }
}

#[test]
fn networks_beside_the_proxy_protocol_cover_ipv6_or_have_a_verdict_about_the_scheme() {
    for (networks, trusted) in
        [("0.0.0.0/0", json!(["0.0.0.0/0", "::/0"])), ("10.0.0.0/8", json!(["10.0.0.0/8"]))]
    {
        let data = json!({ "use-proxy-protocol": "true", "use-forwarded-headers": "true", "proxy-real-ip-cidr": networks });
        let mut snapshot = replaced(&data, &[]);
        settings(&mut snapshot).common.version = "1.12".parse().ok();
        assert_eq!(trust(&snapshot)["trustedProxies"], trusted);
        let is_reported =
            translate(&snapshot).notes.iter().any(|note| note.message.contains("name the scheme"));
        assert_eq!(is_reported, networks != "0.0.0.0/0");
    }
}

#[test]
fn class_without_a_version_hides_none_of_another_class_of_its_gateway() {
    let data = json!({ "use-proxy-protocol": "true", "use-forwarded-headers": "true" });
    for (other, version) in [("internal", "1.11"), ("public", "1.11"), ("public", "1.12")] {
        let mut snapshot = replaced(&data, &[ingress("a/shop", "shop.test/", "web", &[])]);
        let earlier = class_settings("infra/web", "nginx/settings");
        let later = ClassSettings { version: version.parse().ok(), ..earlier.clone() };
        settings(&mut snapshot).classes = [("nginx".into(), earlier), (other.into(), later)].into();
        assert_eq!(trust(&snapshot)["clientAddress"], Value::Null, "{other}");
        assert_eq!(answers(&snapshot, ["/"]), ["a/web"], "{other}");
    }
}

#[test]
fn host_narrows_the_ciphers_of_its_gateway_and_a_wildcard_that_cannot_is_closed() {
    for (data, annotation) in [
        (json!({ "server-snippet": "ssl_ciphers aRSA;" }), ("ssl-ciphers", "AES256")),
        (
            json!({ "allow-snippet-annotations": "true", "ssl-ciphers": "aRSA" }),
            ("server-snippet", "ssl_ciphers AES256;"),
        ),
    ] {
        let objects = [
            ingress("a/shop", "shop.test/", "web", &[annotation]),
            ingress("a/strict", "*.strict.test/", "web", &[annotation]),
            ingress("a/plain", "*.plain.test/", "web", &[]),
            ingress("a/wide", "*.wide.test/", "web", &[("ssl-ciphers", "HIGH:!aNULL")]),
        ];
        let translation = translate(&replaced(&data, &objects));
        let listener = config(&translation).listeners.get("https:shop.test").expect("the host has one");
        let older = listener.tls.usable_suites().filter(|suite| suite.version() == TlsVersion::Tls12);
        assert_eq!(Vec::from_iter(older), [postern_config::CipherSuite::RsaAes256]);
        let urls = ["a.strict.test/", "a.plain.test/", "a.wide.test/"];
        assert_eq!(urls.map(|url| answer(&translation, 443, url)), ["500", "a/web", "a/web"]);
    }
}

#[test]
fn host_cannot_have_a_curve_that_its_listener_forbids() {
    let tls = json!({ "certificateRefs": [{ "name": "default" }], "options": { "postern.dev/tls-groups": "X25519" } });
    let listener = json!({ "name": "https", "port": 443, "protocol": "HTTPS", "tls": tls,
        "allowedRoutes": { "namespaces": { "from": "All" } } });
    let spec = json!({ "spec": { "gatewayClassName": "postern", "listeners": [listener] } });
    let gateway = named("gateway.networking.k8s.io/v1", "Gateway", "infra/web", spec);
    for (snippet, expected) in
        [("ssl_ecdh_curve secp384r1;", "500"), ("ssl_ecdh_curve secp384r1:X25519;", "a/web")]
    {
        let shop = ingress("a/shop", "shop.test/", "web", &[("server-snippet", snippet)]);
        let translation = translated(&[gateway.clone(), shop]);
        assert_eq!(answer(&translation, 443, "shop.test/"), expected);
        let listener = config(&translation).listeners.get("https:shop.test").expect("the host has one");
        assert_eq!(listener.tls.groups, [postern_config::KeyExchangeGroup::X25519]);
    }
}

#[test]
fn only_the_headers_for_error_pages_need_the_switch() {
    let data = json!({ "use-gzip": "true", "gzip-disable": "msie6" });
    let annotations = [
        ("auth-tls-secret", "a/ca"),
        ("ssl-ciphers", "AES256"),
        ("auth-url", "http://next.a.svc/"),
        ("auth-cache-key", "$http_x_key"),
        ("custom-http-errors", "404"),
        ("default-backend", "next"),
    ];
    let shop = ingress("a/shop", "shop.test/", "web", &annotations);
    let mut snapshot = cluster(&[shop, certificate("a/ca"), config_map("nginx/settings", &data)]);
    settings(&mut snapshot).common.config_map = Some(key("nginx/settings"));
    for is_drop_in in [false, true] {
        settings(&mut snapshot).is_drop_in = is_drop_in;
        let sent = serde_json::to_string(config(&translate(&snapshot))).expect("it is JSON");
        for field in
            ["withoutGzip", "verifyDepth", "cipherSuites", "lifetimes", "tls.client.", "errorResponses"]
        {
            assert!(sent.contains(field), "{field}: {sent}");
        }
        assert_eq!(sent.contains("transparent"), is_drop_in, "{sent}");
    }
}
