//! A setting that protects nothing refuses no request, and a difference from ingress-nginx has a verdict.

use postern_config::AppProtocol;
use postern_convert::Verdict;
use postern_convert::ingress_nginx::{GatewaySettings, Options, unapplied_keys};
use postern_translate::ingress::verdicts;
use postern_translate::kinds::Kind;
use postern_translate::snapshot::{Annotations, ClassSettings, Infrastructure};

use super::drop_in::replaced;
use super::*;

const LOGIN: (&str, &str) = ("auth-url", "http://next.a.svc/check");

type Pairs<'a> = &'a [(&'a str, &'a str)];

/// Returns a replaced installation that allows snippets, with the Ingress `a/shop` for `shop.test/`.
fn shop(annotations: Pairs<'_>, keys: Pairs<'_>, objects: &[Value]) -> Snapshot {
    let data = Value::from_iter(keys.iter().copied().chain([("allow-snippet-annotations", "true")]));
    replaced(&data, &[&[ingress("a/shop", "shop.test/", "web", annotations)], objects].concat())
}

fn settings(snapshot: &mut Snapshot) -> &mut Annotations {
    snapshot.settings.annotations.as_mut().expect("they are on")
}

fn without_switch(mut snapshot: Snapshot) -> Snapshot {
    settings(&mut snapshot).is_drop_in = false;
    snapshot
}

/// Returns the subjects and messages of all verdicts that are changed, and of those that are not supported.
fn differences(snapshot: &Snapshot) -> [String; 2] {
    let [mut changed, mut unsupported] = [String::new(), String::new()];
    for finding in verdicts(snapshot, &translate(snapshot)).into_values().flatten() {
        match finding.verdict {
            Verdict::Changed(what) => changed += &format!("{}: {what}\n", finding.subject),
            Verdict::Unsupported(fix) => unsupported += &format!("{}: {fix}\n", finding.subject),
            Verdict::Kept | Verdict::Unneeded(_) => {}
        }
    }
    [changed, unsupported]
}

/// Asserts that `shop.test/` reaches a backend, and that a change has a text, or that there is none if the text is empty.
#[track_caller]
fn assert_served(snapshot: &Snapshot, text: &str) {
    let ([changed, unsupported], answer) =
        (differences(snapshot), answer(&translate(snapshot), 443, "shop.test/"));
    assert!(answer.contains("a/") && unsupported.is_empty(), "{answer}: {unsupported}");
    assert!(changed.contains(text) && changed.is_empty() == text.is_empty(), "`{text}`: {changed}");
}

#[track_caller]
fn assert_closed(snapshot: &Snapshot) {
    assert_ne!(differences(snapshot)[1], "");
    assert!(answer(&translate(snapshot), 443, "shop.test/").ends_with("500"));
}

/// Returns all that data planes get for `shop.test`, as JSON.
fn served(snapshot: &Snapshot) -> String {
    let translation = translate(snapshot);
    let config = config(&translation);
    let policies = Vec::from_iter(config.access_policies.values());
    json!([Vec::from_iter(config.routes.values()), policies]).to_string()
}

fn endpoints(snapshot: &Snapshot) -> Vec<String> {
    let translation = translate(snapshot);
    let all = config(&translation).backends.values().flat_map(|backend| &backend.endpoints);
    all.map(ToString::to_string).collect()
}

fn web(spec: &Value) -> Value {
    named("v1", "Service", "a/web", json!({ "spec": spec }))
}

fn slice(service: &str, ports: &Value, endpoints: &Value) -> Value {
    let fields = json!({ "addressType": "IPv4", "ports": ports, "endpoints": endpoints });
    let mut slice = named("discovery.k8s.io/v1", "EndpointSlice", service, fields);
    slice["metadata"]["labels"] = json!({ "kubernetes.io/service-name": key(service).name });
    slice
}

#[test]
fn missing_headers_close_paths_only_if_they_are_for_backends() {
    assert_served(&shop(&[], &[("add-headers", "nginx/missing")], &[]), "ConfigMap nginx/missing");
    assert_closed(&shop(&[], &[("proxy-set-headers", "nginx/missing")], &[]));
}

#[test]
fn missing_default_backend_leaves_the_built_in_one() {
    for (service, expected) in [("b/web", "b/web"), ("b/gone", "404")] {
        let blog = ingress("a/blog", "blog.test/posts", "web", &[]);
        let mut snapshot = shop(&[], &[("custom-http-errors", "503")], &[blog]);
        settings(&mut snapshot).common.default_backend = Some((key(service), 80));
        let translation = translate(&snapshot);
        assert_eq!(["other.test/", "blog.test/"].map(|url| answer(&translation, 80, url)), [expected; 2]);
        assert_served(&snapshot, "custom-http-errors");
        let is_noted = translation.notes.iter().any(|note| note.message.contains(service));
        assert_eq!(is_noted, expected == "404");
    }
}

#[test]
fn endpoints_need_not_have_the_name_of_the_port() {
    let nas = json!([{ "addresses": ["192.0.2.1"] }]);
    for (mut port, of_slice, expected, is_standard) in [
        (json!({ "name": "http", "targetPort": 81 }), json!([{ "port": 82 }]), Some(81), false),
        (json!({ "name": "http" }), json!([]), Some(80), false),
        (json!({ "targetPort": 81 }), json!([{ "name": "http", "port": 82 }]), Some(82), false),
        (
            json!({ "targetPort": 81 }),
            json!([{ "name": "a", "port": 22 }, { "name": "b", "port": 81 }]),
            Some(81),
            false,
        ),
        (
            json!({ "name": "http", "targetPort": 81 }),
            json!([{ "name": "http", "port": 82 }]),
            Some(82),
            true,
        ),
        (json!({ "name": "http", "targetPort": "web" }), json!([{ "port": 82 }]), None, true),
        (json!({ "name": "http" }), json!([{ "port": 82, "protocol": "UDP" }]), None, true),
    ] {
        port["port"] = 80.into();
        let snapshot = shop(&[], &[], &[web(&json!({ "ports": [port] })), slice("a/web", &of_slice, &nas)]);
        let expected = Vec::from_iter(expected.map(|port| format!("192.0.2.1:{port}")));
        assert_eq!(endpoints(&snapshot), expected, "{port} {of_slice}");
        assert_eq!(endpoints(&without_switch(snapshot)) == expected, is_standard, "{port} {of_slice}");
    }
}

#[test]
fn unusable_default_certificate_is_replaced_and_reported() {
    let empty = named("v1", "Secret", "infra/default", json!({}));
    for (is_in_cluster, is_missing) in [(false, false), (false, true), (true, false), (true, true)] {
        let mut snapshot = shop(&[], &[], std::slice::from_ref(&empty));
        if is_missing {
            snapshot.objects.remove(Kind::Secret, &key("infra/default"));
        }
        snapshot.settings.infrastructure = is_in_cluster.then(Infrastructure::default);
        let certificates = |snapshot: &Snapshot| config(&translate(snapshot)).certificates.len();
        assert_eq!(certificates(&snapshot), 0, "it is not the default certificate");
        settings(&mut snapshot).common.default_certificate = Some(key("infra/default"));
        assert_eq!([&snapshot, &without_switch(snapshot.clone())].map(certificates), [1, 0]);
        let translation = translate(&snapshot);
        let conditions = &translation.statuses.gateways[&key("infra/web")].listeners[1].conditions;
        assert!(conditions.iter().any(|it| it.message.contains("self-signed")), "{conditions:?}");
        let is_unresolved = conditions.iter().any(|it| it.reason == "InvalidCertificateRef");
        assert_eq!(is_unresolved, is_in_cluster || !is_missing);
    }
}

#[test]
fn header_with_a_variable_that_only_informs_is_left_out_wherever_it_is_set() {
    let headers = [config_map("a/headers", &json!({ "X-Start": "t=${msec}" }))];
    let cases: [(Pairs<'_>, Pairs<'_>); 6] = [
        (&[], &[("proxy-set-headers", "a/headers")]),
        (&[], &[("add-headers", "a/headers")]),
        (&[LOGIN, ("auth-proxy-set-headers", "headers")], &[]),
        (&[LOGIN, ("auth-snippet", "proxy_set_header X-Start $msec;")], &[]),
        (&[("configuration-snippet", "proxy_set_header X-Start $msec;")], &[]),
        (&[("configuration-snippet", "more_set_input_headers 'X-Start: $msec';")], &[]),
    ];
    for (annotations, keys) in cases {
        assert_served(&shop(annotations, keys, &headers), "`X-Start` is not set");
    }
    let removal = served(&shop(&[], cases[0].1, &headers)).to_ascii_lowercase();
    assert!(removal.contains("x-start"), "a client's header is removed: {removal}");
    assert_served(&shop(&[("rewrite-target", "/a"), ("x-forwarded-prefix", "/$1")], &[], &[]), "is not set");
}

#[test]
fn unknown_variable_closes_paths_only_where_it_may_decide() {
    let snippet = |text| shop(&[("configuration-snippet", text)], &[], &[]);
    assert_served(&snippet("add_header X-Tier $of_a_map;"), "`X-Tier` is not set");
    assert_closed(&snippet("more_set_headers 'Access-Control-Allow-Origin: $of_a_map';"));
    assert_closed(&snippet("proxy_set_header X-Target $uri$is_args$args;"));
    assert_closed(&shop(&[LOGIN, ("auth-snippet", "proxy_set_header X-Tier '$msec $of_a_map';")], &[], &[]));
    let place = [config_map("a/headers", &json!({ "X-Country": "$geoip2_country_code" }))];
    assert_closed(&shop(&[], &[("proxy-set-headers", "a/headers")], &place));
    assert_closed(&snippet("proxy_set_header X-Tier $of_a_map;"));
    assert_closed(&shop(&[LOGIN, ("auth-snippet", "proxy_set_header X-Place $geoip2_city;")], &[], &[]));
}

#[test]
fn sign_in_page_does_without_unknown_variables() {
    for (url, change, expected) in [
        ("https://sso.test/?rd=$uri$is_args$args", "", Some("https://sso.test/?rd=%{url.target}")),
        ("https://sso.test/?rd=$uri$is_args", "$is_args", Some("https://sso.test/?rd=%{url.path}?")),
        ("https://sso.test/?rd=$host&n=$auth_resp_failcount", "$auth_resp_failcount", Some("address}&n=\"")),
        ("https://$sso_host/login", "401", None),
    ] {
        let snapshot = shop(&[LOGIN, ("auth-signin", url)], &[], &[]);
        assert_served(&snapshot, change);
        assert_eq!(answer(&translate(&snapshot), 80, "shop.test/"), "guarded a/web");
        let all = served(&snapshot);
        assert!(expected.map_or(!all.contains("/login"), |url| all.contains(url)), "{all}");
    }
}

#[test]
fn command_for_openssl_closes_paths_only_if_it_may_keep_clients_out() {
    let global = |text| shop(&[], &[("server-snippet", text)], &[]);
    assert_served(&global("ssl_conf_command CipherSuites TLS_AES_256_GCM_SHA384;"), "ssl_conf_command");
    assert_served(&global("ssl_conf_command Options KTLS; ssl_dhparam /a.pem;"), "ssl_conf_command");
    assert_closed(&global("ssl_conf_command VerifyMode Require;"));
    assert_closed(&global("ssl_conf_command Options KTLS deny all;"));
}

#[test]
fn guard_of_another_controller_is_not_needed_beside_its_counterpart() {
    const MIDDLEWARES: &str = "traefik.ingress.kubernetes.io/router.middlewares";
    const OFFICE: (&str, &str) = ("whitelist-source-range", "192.0.2.0/24");
    let with = |own: Pairs<'_>, foreign: &str| {
        let mut both = ingress("a/shop", "shop.test/", "web", own);
        both["metadata"]["annotations"][foreign] = "a".into();
        shop(&[], &[], &[both])
    };
    assert_served(&with(&[LOGIN], MIDDLEWARES), MIDDLEWARES);
    assert_served(&with(&[OFFICE], "ingress.kubernetes.io/whitelist-source-range"), "another");
    assert_closed(&with(&[], MIDDLEWARES));
    assert_closed(&with(&[OFFICE], MIDDLEWARES));
    assert_closed(&with(&[LOGIN], "haproxy.org/allow-list"));
    assert_closed(&with(&[LOGIN], "nginx.ingress.kubernetes/auth-type"));
    assert_closed(&without_switch(with(&[LOGIN], MIDDLEWARES)));
}

fn alias(host: &str) -> Value {
    web(&json!({ "type": "ExternalName", "externalName": host }))
}

#[test]
fn external_name_can_be_a_pod_of_a_stateful_set() {
    let pods = json!([
        { "addresses": ["192.0.2.1"], "hostname": "db-0" },
        { "addresses": ["192.0.2.2"], "hostname": "db-1" },
        { "addresses": ["192.0.2.3"], "hostname": "db-2", "conditions": { "ready": false } },
    ]);
    let with = |host| shop(&[], &[], &[alias(host), slice("b/next", &json!([]), &pods)]);
    for host in ["db-1.next.b.svc.cluster.local", "db-1.next.b.svc"] {
        assert_served(&with(host), "");
        assert_eq!(endpoints(&with(host)), ["192.0.2.2:80"]);
        assert_eq!(endpoints(&without_switch(with(host))), [""; 0]);
    }
    assert_eq!(endpoints(&with("db-2.next.b.svc")), [""; 0]);
}

#[test]
fn external_name_can_have_one_label() {
    assert_served(&shop(&[], &[], &[alias("nas")]), "search domains");
    assert_closed(&shop(&[], &[], &[alias("localhost")]));
    assert_closed(&shop(&[("auth-url", "http://login/")], &[], &[]));
}

#[test]
fn misspelled_name_of_a_snippet_closes_its_ingress_only_if_the_text_may_refuse() {
    let upgrade = "location / { proxy_set_header Upgrade $http_upgrade; proxy_http_version 1.1; }";
    for (name, text) in [("server-snippets", upgrade), ("configuration-snipet", "add_header A b;")] {
        let snapshot = shop(&[(name, text)], &[], &[]);
        assert_served(&snapshot, "ignores this name");
        assert_closed(&without_switch(snapshot));
    }
    for text in [
        "deny all;",
        "location /a { deny all; }",
        "location / { if ($http_a) { return 403; } }",
        "location /a {",
    ] {
        assert_closed(&shop(&[("server-snippets", text)], &[], &[]));
    }
    assert_closed(&shop(&[("auth-ulr", "add_header A b;")], &[], &[]));
}

#[test]
fn networks_of_only_a_cdn_have_a_verdict_and_count_as_applied() {
    const KEY: &str = "proxy-real-ip-cidr";
    for (switch, networks, is_changed) in [
        ("use-forwarded-headers", "198.51.100.0/24,2001:db8::/32", true),
        ("use-forwarded-headers", "198.51.100.0/24,10.1.0.0/16", false),
        ("use-forwarded-headers", "0.0.0.0/0", false),
        ("enable-real-ip", "198.51.100.0/24", false),
    ] {
        let data = [(switch.to_owned(), "true".to_owned()), (KEY.to_owned(), networks.to_owned())].into();
        let options: Options = settings(&mut shop(&[], &[], &[])).options(&ClassSettings::default(), data);
        assert_eq!(
            !GatewaySettings::new(&options).verdicts[KEY].is_same(),
            is_changed,
            "{switch} {networks}"
        );
        assert_eq!(unapplied_keys(&options).count(), 0);
    }
}

#[test]
fn hosts_that_disagree_about_a_service_are_changed() {
    let blog = ingress("a/blog", "blog.test/", "web", &[("proxy-connect-timeout", "7")]);
    let snapshot = shop(&[("proxy-connect-timeout", "9")], &[], &[blog]);
    assert_served(&snapshot, "`connection`");
    assert_eq!(["a/shop", "a/blog"].map(|name| problems(&translate(&snapshot), name).len()), [0, 0]);
}

#[test]
fn expression_for_a_header_that_nginx_lets_be_longer_has_a_verdict() {
    const LARGE: Pairs<'_> = &[("large-client-header-buffers", "4 16k")];
    let canary =
        [ingress("a/canary", "shop.test/", "next", &[("canary", "true"), ("canary-by-cookie", "beta")])];
    assert_served(&shop(&[], LARGE, &canary), "431");
    assert_served(
        &shop(&[("configuration-snippet", "if ($cookie_a) { add_header A b; }")], LARGE, &[]),
        "431",
    );
    assert_served(&shop(&[], &[("large-client-header-buffers", "8 8k")], &canary), "");
    assert_served(&shop(&[], LARGE, &[]), "");
}

#[test]
fn only_the_annotation_chooses_the_protocol() {
    let with = |name: &str, annotations: Pairs<'_>| {
        shop(annotations, &[], &[web(&json!({ "ports": [{ "port": 80, "appProtocol": name }] }))])
    };
    let has_http2 = |snapshot: &Snapshot| {
        let translation = translate(snapshot);
        let mut rules = config(&translation).routes.values().flat_map(|route| &route.rules);
        rules.any(|rule| match &rule.action {
            RuleAction::Forward { backends, .. } => backends.iter().any(|it| it.protocol == AppProtocol::H2c),
            _ => false,
        })
    };
    for name in ["grpc", "https", "kubernetes.io/h2c", "kubernetes.io/wss", "example.com/own"] {
        assert_served(&with(name, &[]), "");
        assert!(!has_http2(&with(name, &[])), "{name}");
        assert!(has_http2(&with(name, &[("backend-protocol", "GRPC")])), "{name}");
    }
    let annotated = without_switch(with("grpc", &[]));
    assert!(has_http2(&annotated));
    assert_served(&annotated, "appProtocol");
    assert_closed(&with("postern.dev/proxy-v3", &[]));
    assert_closed(&without_switch(with("kubernetes.io/wss", &[])));
    assert_closed(&without_switch(with("https", &[])));
    assert_served(&without_switch(with("https", &[("backend-protocol", "HTTPS")])), "");
}

#[test]
fn plain_passwords_are_hashed() {
    for (kind, entries) in [
        ("auth-file", json!({ "auth": "ann:{PLAIN}test:note\r\n" })),
        ("auth-map", json!({ "ann": "{PLAIN}test" })),
    ] {
        let users = named("v1", "Secret", "a/users", json!({ "stringData": entries }));
        let login = [("auth-type", "basic"), ("auth-secret", "users"), ("auth-secret-type", kind)];
        let snapshot = shop(&login, &[], &[users]);
        assert_eq!(differences(&snapshot)[1], "");
        let all = postern_config::with_secrets_exposed(|| served(&snapshot)).0;
        assert!(all.contains("{SHA}qUqP5cyxm6YcTAhz05Hph5gvu9M=") && !all.contains("PLAIN"), "{all}");
        assert_ne!(differences(&without_switch(snapshot))[1], "");
    }
}

#[test]
fn empty_login_asks_for_nothing_unless_it_has_settings() {
    for name in ["auth-url", "auth-type"] {
        assert_served(&shop(&[(name, ""), ("auth-signin", "")], &[], &[]), "it is empty");
        assert_closed(&shop(&[(name, ""), ("auth-realm", "Staff")], &[], &[]));
        assert_closed(&without_switch(shop(&[(name, "")], &[], &[])));
    }
    let global = shop(&[("auth-url", "")], &[("global-auth-url", LOGIN.1)], &[]);
    assert_eq!(answer(&translate(&global), 80, "shop.test/"), "guarded a/web");
}

#[test]
fn braces_that_repeat_nothing_are_text() {
    for annotation in [("use-regex", "true"), ("rewrite-target", "/$1")] {
        let users = ingress("a/users", "shop.test/users/{id}/([0-9]{2,3})", "next", &[annotation]);
        let snapshot = shop(&[], &[], &[users]);
        assert_served(&snapshot, "");
        let urls = ["%7Bid%7D/12", "{id}/12", "7/12", "{id}/1"].map(|end| format!("shop.test/users/{end}"));
        let answers = urls.map(|url| answer(&translate(&snapshot), 80, &url));
        assert_eq!(answers, ["a/next", "a/next", "a/web", "a/web"]);
    }
}

#[test]
fn header_of_the_login_that_clients_may_send_has_a_verdict() {
    let copying = |list, objects| shop(&[LOGIN, ("auth-response-headers", list)], &[], objects);
    assert_served(&copying("X-User, X-Api-Key", &[]), "`X-Api-Key`");
    assert_served(&copying("Authorization, X-User, X-Auth-Request-Access-Token, X-authentik-jwt", &[]), "");
    let canary =
        [ingress("a/canary", "shop.test/", "next", &[("canary", "true"), ("canary-by-header", "X-User")])];
    assert_served(&copying("x-user", &canary), "canary-by-header");
    assert!(!served(&copying("x-user", &canary)).contains("always"));
    assert!(served(&copying("x-group", &canary)).contains("always"));
}

#[test]
fn annotation_that_is_not_about_access_to_the_paths_closes_nothing() {
    assert_served(&shop(&[("stream-snippet", "server { listen 8000; }")], &[], &[]), "TCPRoute");
    assert_served(&shop(&[("fastcgi-index", "index.php")], &[], &[]), "");
    assert_closed(&shop(&[("fastcgi-index", "index.php"), ("backend-protocol", "FCGI")], &[], &[]));
    assert_served(
        &shop(&[("limit-rps", "5"), ("limit-allowlist", "office")], &[], &[]),
        "no client is exempt",
    );
    let canary =
        ingress("a/canary", "shop.test/", "next", &[("canary", "true"), ("canary-by-cookie", "a.b")]);
    assert_served(&shop(&[], &[], &[canary]), "the canary gets no requests");
}
