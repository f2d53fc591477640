//! Inputs in which a guard could get lost in the conversion. Each either keeps the guard or stops serving.

use postern_convert::Verdict;
use postern_convert::ingress_nginx::Conversion;
use serde_json::{Value, json};

use super::converted;

/// Returns an Ingress of `shop.example` whose Service has its name.
pub(super) fn ingress(name: &str, path: &str, annotations: &[(&str, &str)]) -> String {
    let annotations =
        annotations.iter().map(|(name, value)| (format!("nginx.ingress.kubernetes.io/{name}"), json!(value)));
    let backend = json!({ "service": { "name": name, "port": { "number": 80 } } });
    let paths = json!([{ "path": path, "pathType": "ImplementationSpecific", "backend": backend }]);
    let ingress = json!({
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": { "name": name, "namespace": "shop", "annotations": Value::from_iter(annotations) },
        "spec": { "rules": [{ "host": "shop.example", "http": { "paths": paths } }] },
    });
    format!("---\n{ingress}\n")
}

pub(super) fn config_map(data: &Value) -> String {
    let map = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "c", "namespace": "edge" }, "data": data });
    format!("# options: {{\"config-map\": \"edge/c\", \"default-backend\": \"edge/pages\"}}\n---\n{map}\n")
}

fn specs<'a>(conversion: &'a Conversion, kind: &'a str) -> impl Iterator<Item = &'a Value> {
    conversion.objects.iter().filter(move |it| it.value["kind"] == kind).map(|it| &it.value["spec"])
}

/// Returns whether a route sends requests to a Service.
pub(super) fn reaches(conversion: &Conversion, kind: &str, service: &str) -> bool {
    let mut rules = specs(conversion, kind).flat_map(|spec| spec["rules"].as_array().into_iter().flatten());
    rules.any(|rule| rule["backendRefs"][0]["name"] == service)
}

const OFFICE: (&str, &str) = ("allowlist-source-range", "192.0.2.0/24");

#[test]
fn backend_is_not_served_when_its_guard_is_uncertain() {
    let web = |annotations: &[(&str, &str)]| ingress("web", "/", annotations);
    let snippet = |text: &str| web(&[("server-snippet", text)]);
    let cases = [
        ("an empty list", web(&[("allowlist-source-range", "")])),
        ("a blank list under the old name", web(&[("whitelist-source-range", " \n")])),
        ("a list of one comma", web(&[("denylist-source-range", ",")])),
        ("a forgotten semicolon", web(&[("configuration-snippet", "proxy_buffering off\ndeny all;")])),
        ("a match that is too long", snippet(&format!("location ~ /{} {{ deny all; }}", "a".repeat(1020)))),
        ("the same path without timestamps", web(&[]) + &ingress("admin", "/", &[OFFICE])),
        (
            "two snippets without timestamps",
            snippet("add_header A b;") + &ingress("admin", "/admin", &[("server-snippet", "deny all;")]),
        ),
        ("a snippet that is not allowed", config_map(&json!({})) + &snippet("allow all;")),
        ("a list behind a proxy", config_map(&json!({ "use-forwarded-headers": "true" })) + &web(&[OFFICE])),
    ];
    for (case, input) in cases {
        let conversion = converted(input);
        assert!(!reaches(&conversion, "HTTPRoute", "web"), "{case}");
        assert!(conversion.findings.iter().any(|it| matches!(it.verdict, Verdict::Unsupported(_))), "{case}");
    }
    let confirmed = config_map(&json!({ "use-forwarded-headers": "true", "postern-trusts-proxies": "true" }));
    assert!(reaches(&converted(confirmed + &web(&[OFFICE])), "HTTPRoute", "web"));
}

#[test]
fn expression_for_encoded_characters_takes_all_paths_to_500() {
    let conversion =
        converted(ingress("web", "/", &[("server-snippet", r#"location ~ "^/my file" { deny all; }"#)]));
    let mut rules =
        specs(&conversion, "HTTPRoute").flat_map(|spec| spec["rules"].as_array().into_iter().flatten());
    assert!(
        rules.any(|rule| *rule
            == json!({ "matches": [{ "path": { "type": "RegularExpression", "value": "/.*" } }] }))
    );
}

#[test]
fn connections_are_not_passed_through_to_a_host_with_a_guard() {
    let web = ingress("web", "/", &[("ssl-passthrough", "true")]);
    assert!(reaches(&converted(web.clone()), "TLSRoute", "web"));
    assert!(!reaches(&converted(web + &ingress("admin", "/admin", &[OFFICE])), "TLSRoute", "web"));
}

#[test]
fn service_behind_the_own_host_is_asked_directly_only_if_that_is_the_same() {
    let asked = |url: &str, path: &str, annotations: &[(&str, &str)]| {
        let input = [
            ingress("web", "/", &[]),
            ingress("admin", "/admin", &[("auth-url", url)]),
            ingress("login", path, annotations),
        ];
        let conversion = converted(input.concat());
        let mut backends = specs(&conversion, "AccessPolicy").map(|spec| &spec["external"]["backendRef"]);
        let backend = backends.find(|it| it.is_object()).expect("a policy").clone();
        backend.get("kind").unwrap_or(&backend["name"]).clone()
    };
    assert_eq!(asked("http://$host/oauth2/auth", "/oauth2", &[]), "login");
    assert_eq!(asked("http://$host/oauth2/auth", "/oauth2/.*", &[("use-regex", "true")]), "XBackend");
    assert_eq!(asked("http://$host/oauth2/auth", "/oauth2", &[OFFICE]), "XBackend");
    assert_eq!(asked("http://$host:4180/oauth2/auth", "/oauth2", &[]), "XBackend");
}

#[test]
fn default_backend_has_the_global_guards_and_no_snippet_of_another_host() {
    let settings = json!({ "block-cidrs": "192.0.2.0/24", "allow-snippet-annotations": "true" });
    let conversion =
        converted(config_map(&settings) + &ingress("web", "/", &[("server-snippet", "return 403;")]));
    let route =
        specs(&conversion, "HTTPRoute").find(|spec| spec.get("hostnames").is_none()).expect("a route");
    assert_eq!(route["rules"][0]["backendRefs"][0]["name"], "pages");
    assert_eq!(route["rules"][0]["filters"][0]["extensionRef"]["kind"], "AccessPolicy");
}

#[test]
fn aliases_beyond_the_limit_are_reported_and_not_served() {
    let routes = |count: usize| {
        let aliases = Vec::from_iter((0..count).map(|number| format!("{number}.example"))).join(",");
        let conversion = converted(ingress("web", "/", &[("server-alias", &aliases)]));
        (specs(&conversion, "HTTPRoute").count(), change(&conversion, "web", "server-alias").is_none())
    };
    assert_eq!([routes(64), routes(65)], [(65, true), (1, false)]);
}

/// Returns the text of the verdict `Changed` about an annotation of an Ingress.
fn change<'a>(conversion: &'a Conversion, ingress: &str, annotation: &str) -> Option<&'a str> {
    let mut all = conversion.findings.iter().filter(|it| it.ingress.name == ingress);
    match &all.find(|it| it.subject.ends_with(annotation))?.verdict {
        Verdict::Changed(what) => Some(what),
        _ => None,
    }
}

#[test]
fn redirect_that_ignores_a_step_of_the_server_is_reported() {
    let is_changed = |annotation, snippet| {
        let annotations = [("app-root", "/app/"), ("server-snippet", snippet)];
        change(&converted(ingress("web", "/app/", &annotations)), "web", annotation).is_some()
    };
    assert!(is_changed("app-root", "return 403;"));
    assert!(is_changed("app-root", "rewrite ^/(.*) https://new.example/$1;"));
    assert!(!is_changed("app-root", "rewrite ^/old /new permanent;"));
    assert!(is_changed("server-snippet", "rewrite ^/old$ /app?from=old last;"));
    assert!(!is_changed("server-snippet", "rewrite ^/old$ /app last;"));
}

#[test]
fn exemption_that_needs_the_added_slash_is_reported() {
    for key in ["no-auth-locations", "no-tls-redirect-locations"] {
        let is_reported = |entry: &str, path| {
            let conversion = converted(config_map(&json!({ key: entry })) + &ingress("web", path, &[]));
            let mut verdicts = conversion.findings.iter().map(|finding| &finding.verdict);
            verdicts.any(|verdict| matches!(verdict, Verdict::Changed(what) if what.contains(key)))
        };
        assert!(is_reported("/open/", "/open"));
        assert!(!is_reported("/open/", "/open/"));
        assert!(!is_reported("/open", "/open"));
    }
}

#[test]
fn empty_list_under_the_old_name_is_ignored_and_an_empty_entry_is_reported() {
    let web = |list| converted(ingress("web", "/", &[("whitelist-source-range", list)]));
    assert!(reaches(&web(""), "HTTPRoute", "web"));
    let with_comma = web("192.0.2.0/24,");
    assert_eq!(specs(&with_comma, "AccessPolicy").count(), 1);
    assert!(
        change(&with_comma, "web", "whitelist-source-range").is_some_and(|it| it.contains("empty entry"))
    );
}

#[test]
fn client_ca_that_loses_to_another_ingress_is_reported() {
    let older =
        ingress("web", "/", &[("auth-tls-secret", "shop/ca"), ("auth-tls-verify-client", "optional")])
            .replace(r#""metadata":{"#, r#""metadata":{"creationTimestamp":"2020-01-01T00:00:00Z","#);
    let with = |annotations: &[(&str, &str)]| {
        let younger = ingress("admin", "/admin", annotations)
            .replace(r#""metadata":{"#, r#""metadata":{"creationTimestamp":"2024-01-01T00:00:00Z","#);
        converted(older.clone() + &younger)
    };
    for secret in ["shop/ca", "shop/other"] {
        let conversion = with(&[("auth-tls-secret", secret)]);
        assert!(change(&conversion, "admin", "auth-tls-secret").is_some_and(|it| it.contains("shop/web")));
    }
    let same = with(&[("auth-tls-secret", "shop/ca"), ("auth-tls-verify-client", "optional")]);
    assert_eq!(change(&same, "admin", "auth-tls-secret"), None);
}

#[test]
fn blocked_agents_and_referers_become_rules_on_headers() {
    let settings =
        json!({ "block-user-agents": "~*bot, \"Old Agent/1.0\"", "block-referers": r"~spam\.test$" });
    let conversion = converted(config_map(&settings) + &ingress("web", "/", &[]));
    let rule = |name: &str, all: &[&str]| json!({ "headers": [{ "name": name, "type": "RegularExpression", "anyOf": all }] });
    let rules = json!([
        rule("User-Agent", &[".*(?i:bot).*", r"(?i)Old Agent/1\.0"]),
        rule("Referer", &[r".*(?:spam\.test$).*"])
    ]);
    let policy = specs(&conversion, "AccessPolicy").next().expect("a policy");
    assert_eq!(policy["authorization"]["deny"], rules);
    assert_eq!(policy["additive"], true, "it must not replace a login of the Gateway");
    // The route of the Ingress, and that of the default backend.
    assert_eq!(policy["targetRefs"].as_array().map(Vec::len), Some(2));
}
