//! The commands that compare, check and test manifests, as users see them.

use std::fs;

use postern_support::run::changed;
use postern_support::transcript::{run, transcript};

/// Runs a command line and compares it with a snapshot.
fn check(name: &str, line: &str, input: &str) {
    insta::assert_snapshot!(name, transcript(line, &run(line, input)));
}

#[test]
fn diff_shows_requests_whose_answer_changes() {
    let new = changed(
        "shop.yaml",
        &[
            ("weight: 90", "weight: 50"),
            ("weight: 10", "weight: 50"),
            ("{type: PathPrefix, value: /v1}", "{type: PathPrefix, value: /v2}"),
            ("{name: x-version, value: v2}", "{name: x-version, value: v3}"),
        ],
    );
    check("diff", "diff shop.yaml -", &new);
    check("diff-json", "diff shop.yaml - -o json", &new);
    check("diff-markdown", "diff shop.yaml - --markdown", &new);
}

#[test]
fn markdown_has_lost_protection_first_and_gained_protection_with_the_rest() {
    let version = |guarded: &str, raised: u32, lowered: u32| {
        let gateway = |name: &str, requests: u32| {
            format!("
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {{name: {name}}}
spec: {{gatewayClassName: postern, listeners: [{{name: http, port: 80, protocol: HTTP, hostname: {name}.test}}]}}
---
apiVersion: postern.dev/v1alpha1
kind: RateLimitPolicy
metadata: {{name: {name}}}
spec:
  targetRefs: [{{group: gateway.networking.k8s.io, kind: Gateway, name: {name}}}]
  limits: [{{name: all, requests: {requests}, per: 1m}}]
---")
        };
        gateway("a", lowered)
            + &gateway("b", raised)
            + &format!(
                "
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {{name: app}}
spec:
  parentRefs: [{{name: a}}, {{name: b}}]
  rules: [{{matches: [{{headers: [{{name: x, value: '``` <b>'}}]}}], backendRefs: [{{name: app, port: 80}}]}}]
---
{{apiVersion: v1, kind: Service, metadata: {{name: app}}, spec: {{ports: [{{port: 80}}]}}}}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {{name: office}}
spec:
  targetRefs: [{{group: gateway.networking.k8s.io, kind: Gateway, name: {guarded}}}]
  addresses: {{allow: [192.0.2.0/24]}}
"
            )
    };
    let folder =
        postern_support::folder::Folder::with("markdown", &[("shop.yaml", version("b", 10, 10).as_str())]);
    let output = run(&format!("diff {} - --markdown", folder.file().display()), &version("a", 20, 5));
    insta::assert_snapshot!("diff-markdown-protection", transcript("diff old.yaml - --markdown", &output));
}

#[test]
fn markdown_has_the_names_of_variables_instead_of_their_values() {
    let manifests = "
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: web},
  spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: app},
  spec: {parentRefs: [{name: web}], rules: [{backendRefs: [{name: app, port: 80}], RULE}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: app}, spec: {ports: [{port: 80}]}}
";
    let header = "{name: authorization, value: 'Bearer ${TOKEN}'}";
    let rules = [
        format!("filters: [{{type: RequestHeaderModifier, requestHeaderModifier: {{set: [{header}]}}}}]"),
        // Only a request that is handled differently is shown, so the match alone would not print its value.
        format!("matches: [{{headers: [{header}]}}], timeouts: {{request: 5s}}"),
    ];
    for value in ["canary", "Canary-with-a-\"quote's\"-and-\\"] {
        let (old, values) = (manifests.replace(", RULE", ""), format!("TOKEN={value}\nPORT=80\n"));
        let folder = postern_support::folder::Folder::with(
            "markdown-variables",
            &[("shop.yaml", old.as_str()), ("values", values.as_str())],
        );
        let line = format!(
            "diff {} - --markdown --var-file {}",
            folder.file().display(),
            folder.0.join("values").display()
        );
        for rule in &rules {
            let seen = transcript("diff", &run(&line, &manifests.replace("RULE", rule)));
            assert!(
                seen.contains("Bearer ${TOKEN}") && seen.contains("app:80") && !seen.contains("anary"),
                "{seen}"
            );
        }
    }
}

#[test]
fn markdown_has_a_removed_redirect_to_https_as_lost_protection() {
    let manifests = "
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: web},
  spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: app}, spec: {parentRefs: [{name: web}], rules: [{RULE}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: app}, spec: {ports: [{port: 80}]}}
";
    let redirect = "filters: [{type: RequestRedirect, requestRedirect: {scheme: https}}]";
    let forward = "backendRefs: [{name: app, port: 80}]";
    let permanent = redirect.replace("https", "https, statusCode: 301");
    for (old, new, heading) in [
        (redirect, forward, "## Protection may be lost (1)"),
        (forward, redirect, "## Changes (1)"),
        (redirect, permanent.as_str(), "## Changes (1)"),
    ] {
        let [old, new] = [old, new].map(|rule| manifests.replace("RULE", rule));
        let folder = postern_support::folder::Folder::with("markdown-https", &[("shop.yaml", old.as_str())]);
        let output = run(&format!("diff {} - --markdown", folder.file().display()), &new);
        assert!(output.stdout.starts_with(heading.as_bytes()), "{}", transcript("diff", &output));
    }
}

#[test]
fn check_warns_of_a_gateway_that_overrides_an_annotation_of_a_locked_service() {
    let manifests = "
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: internal}
spec:
  controllerName: postern.dev/gateway-controller
  parametersRef: {group: postern.dev, kind: PosternParameters, name: internal, namespace: infra}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {name: internal, namespace: infra}
spec: {service: {annotations: {example.com/scheme: internal}}, locked: [service]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: internal
  infrastructure: {annotations: {example.com/scheme: public}}
  listeners: [{name: http, port: 80, protocol: HTTP}]
";
    check("check-locked-service", "check -f -", manifests);
}

#[test]
fn disabled_timeout_differs_from_none_in_diff_route_and_table() {
    let rules = "  hostnames: [\"app.shop.test\"]\n  rules:\n  - ";
    let timeouts = "timeouts: {request: 0s, backendRequest: 10m}\n    ";
    let new = changed("shop.yaml", &[]).replacen(rules, &format!("{rules}{timeouts}"), 1);
    for line in [
        "diff shop.yaml -",
        "route -f - GET http://app.shop.test/api/health",
        "table -f -",
        "table -f - -o json",
    ] {
        let text = transcript(line, &run(line, &new));
        assert!(
            text.contains("no request timeout (0s)") && text.contains("backend request timeout 600s"),
            "{text}"
        );
    }
}

#[test]
fn diff_names_what_precedes_a_match() {
    let rule = "  - matches: [{path: {type: Exact, value: /api/users}}]\n    backendRefs: [{name: green, port: 8080}]\n";
    let rules = "  hostnames: [\"app.shop.test\"]\n  rules:\n";
    let text = changed("shop.yaml", &[]);
    check("diff-precedence", "diff shop.yaml -", &text.replacen(rules, &format!("{rules}{rule}"), 1));
}

#[test]
fn diff_of_the_same_rules_is_empty() {
    check("diff-none", "diff shop.yaml shop.yaml", "");
    // The same shares, the rules in another order, and a comment.
    let same = changed(
        "shop.yaml",
        &[("weight: 90", "weight: 9"), ("weight: 10", "weight: 1"), ("# A shop", "# The shop")],
    );
    check("diff-same-shares", "diff shop.yaml -", &same);
}

#[test]
fn diff_shows_listeners_and_gateways_that_come_and_go() {
    check("diff-listener", "diff shop.yaml -", &changed("shop.yaml", &[("port: 80\n", "port: 8080\n")]));
    check("diff-gateways", "diff shop.yaml invalid.yaml", "");
}

#[test]
fn diff_shows_connections() {
    let new = changed("layer4.yaml", &[("a.db.example", "c.db.example"), ("weight: 3", "weight: 1")]);
    check("diff-connections", "diff layer4.yaml -", &new);
}

#[test]
fn diff_shows_settings_that_are_not_in_the_table() {
    let cors = |seconds| {
        format!(
            "    - {{type: CORS, cors: {{allowOrigins: [\"*\"], maxAge: {seconds}}}}}\n    - type: URLRewrite"
        )
    };
    let with = |seconds| changed("shop.yaml", &[("    - type: URLRewrite", &cors(seconds))]);
    let old = std::env::temp_dir().join(format!("postern-diff-{}.yaml", std::process::id()));
    fs::write(&old, with(5)).expect("a file can be written");
    let line = format!("diff {} -", old.display());
    let seen = transcript(&line, &run(&line, &with(10))).replace(&*old.to_string_lossy(), "old.yaml");
    fs::remove_file(&old).expect("the file can be removed");
    insta::assert_snapshot!("diff-hidden-settings", seen);
}

#[test]
fn diff_needs_two_different_inputs() {
    check("usage-diff-stdin-twice", "diff - -", "");
    check("usage-diff-one-file", "diff shop.yaml", "");
}

#[test]
fn lint_finds_what_does_nothing() {
    check("lint", "lint -f lint.yaml", "");
    check("lint-json", "lint -f lint.yaml -o json", "");
    check("lint-nothing", "lint -f ../../../../docs/quickstart.yaml", "");
}

#[test]
fn lint_and_status_warn_of_external_auth_without_allowed_response_headers() {
    check("lint-external-auth", "lint -f external-auth.yaml", "");
    check("status-external-auth", "status -f external-auth.yaml", "");
}

#[test]
fn lint_finds_certificates_for_other_hosts() {
    let made = rcgen::generate_simple_self_signed(vec!["*.east.test".to_owned()]).expect("a certificate");
    let secret = |name| {
        serde_json::json!({
            "apiVersion": "v1", "kind": "Secret", "metadata": { "name": name, "namespace": "edge" },
            "type": "kubernetes.io/tls",
            "stringData": { "tls.crt": made.cert.pem(), "tls.key": made.signing_key.serialize_pem() },
        })
    };
    let manifests = changed("edge.yaml", &[("hostname: secure.east.test", "hostname: secure.west.test")]);
    let manifests = format!("{manifests}---\n{}\n---\n{}\n", secret("east"), secret("other"));
    check("lint-certificates", "lint -f -", &manifests);
}

#[test]
fn from_ingress_prints_objects_and_what_becomes_of_annotations() {
    check("from-ingress", "from-ingress -f ../../../translate/tests/ingress/unsupported.in.yaml", "");
    check(
        "from-ingress-other-class",
        "from-ingress -f ../../../translate/tests/ingress/canary.in.yaml --class other",
        "",
    );
}

#[test]
fn test_compares_answers_with_what_is_expected() {
    check("test", "test -f shop.yaml requests.yaml", "");
    check("test-json", "test -f shop.yaml requests.yaml -o json", "");
    let passing = "[{request: GET http://app.shop.test/old, expect: {status: 301}}]";
    check("test-passing", "test -f shop.yaml -", passing);
    let junit = run("test -f shop.yaml requests.yaml --junit /dev/stdout -o json", "").stdout;
    assert!(String::from_utf8_lossy(&junit).contains(r#"tests="6" failures="2""#));
}

#[test]
fn test_reports_invalid_tests_with_their_place() {
    check("test-unknown-field", "test -f shop.yaml -", "- request: GET http://a.shop.test/\n  expects: {}\n");
    check("test-nothing-expected", "test -f shop.yaml -", "[{request: GET http://a.shop.test/, expect: {}}]");
    check(
        "test-invalid-request",
        "test -f shop.yaml -",
        "[{request: http://a.shop.test/, expect: {status: 404}}]",
    );
}

#[test]
fn diff_leaves_out_what_both_versions_have_and_sums_up_generated_rules() {
    const FILE: &str = "../../../../docs/ingresses.yaml";
    let printed = |options: &str, edit: (&str, &str)| {
        let line = format!("diff {FILE} - --ingress-drop-in {options}");
        transcript(&line, &run(&line, &changed(FILE, &[edit])))
    };
    let annotated =
        ("  annotations:\n", "  annotations:\n    nginx.ingress.kubernetes.io/upstream-vhost: inner\n");
    let text = printed("", annotated);
    assert!(text.contains("hostname inner") && !text.contains("x-real-ip"), "{text}");
    assert!(printed("-o json", annotated).contains("x-real-ip"));
    let text = printed("", (".example.com", ".test"));
    assert!(text.contains("generated rules come or go") && text.contains("+ 404"), "{text}");
}
