//! What the commands say about the steps that come before routing, and about the head that a backend gets.

use postern_support::folder::Folder;
use postern_support::transcript::{run, transcript};
use serde_json::{Value, json};

/// Forwards what a proxy reports as HTTPS, and two more kinds of request. Redirects all others.
const MANIFESTS: &str = "\
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec:
  gatewayClassName: postern
  listeners: [{name: http, port: 80, protocol: HTTP}]
  infrastructure: {parametersRef: {group: postern.dev, kind: PosternParameters, name: web}}
---
{apiVersion: postern.dev/v1alpha1, kind: PosternParameters, metadata: {name: web}, spec: {dataPlane: {}}}
---
{apiVersion: v1, kind: Service, metadata: {name: app}, spec: {ports: [{port: 80}]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app}
spec:
  parentRefs: [{name: web}]
  rules:
    - matches:
        - headers: [{name: x-forwarded-proto, value: https}]
        - headers: [{name: x-beta, value: '1'}]
        - path: {value: /open}
      backendRefs: [{name: app, port: 80}]
    - filters: [{type: RequestRedirect, requestRedirect: {scheme: https, statusCode: 301}}]
";

fn behind_proxy() -> String {
    MANIFESTS
        .replace("{}", "{trustedProxies: [10.0.0.0/8], clientAddress: {from: TrustedProxies}, requestId: {}}")
}

fn shown(line: &str, input: &str) -> String {
    transcript(line, &run(line, input))
}

#[test]
fn route_checks_and_cleans_the_head() {
    let trusting = behind_proxy();
    for (manifests, request, status) in [
        (MANIFESTS, "http://a/ -H 'x-forwarded-proto: https'", Some(301)),
        (&trusting, "http://a/ -H 'x-forwarded-proto: https'", None),
        (&trusting, "http://a/ -H 'x-forwarded-proto: https' --proxy 192.0.2.1", Some(301)),
        (MANIFESTS, "http://a/ -H 'x-beta: 1'", None),
        (MANIFESTS, "http://a/ -H 'x-beta: 1' -H 'connection: x-beta'", Some(301)),
        (MANIFESTS, "http://a/open -H 'connection: cookie'", Some(400)),
        (MANIFESTS, "http://a/open -H 'content-length: many'", Some(400)),
        (MANIFESTS, r"http://a/open/a\b", Some(400)),
        (MANIFESTS, "CONNECT http://a/open", Some(405)),
        (MANIFESTS, "OPTIONS http://a/open -H 'max-forwards: 0'", Some(200)),
    ] {
        let output = run(&format!("route -f - -o json {request}"), manifests);
        let explained: Value = serde_json::from_slice(&output.stdout).expect(request);
        assert_eq!(explained["answer"]["status"].as_u64(), status, "{request}");
    }
}

#[test]
fn route_shows_the_trace_and_the_forwarded_head() {
    let line = "route -f - http://a/x/../y -H 'x-forwarded-proto: https' --proxy 10.0.0.2 --client 203.0.113.7 --http2 --trace";
    insta::assert_snapshot!("trace", shown(line, &behind_proxy()) + &shown(line, MANIFESTS));
}

#[test]
fn test_names_the_proxy_and_expects_headers() {
    let tests = "\
- request: GET http://a/open
  proxy: 10.0.0.2
  client: 203.0.113.7
  headers: {x-forwarded-proto: https}
  expect: {headers: {X-Real-IP: 203.0.113.7, x-forwarded-port: '443', cookie: null}}
";
    let folder = Folder::with("proxy-tests", &[("tests.yaml", tests)]);
    let line = format!("test -f - '{}'", folder.0.join("tests.yaml").display());
    assert!(run(&line, &behind_proxy()).status.success(), "{}", shown(&line, &behind_proxy()));
    let failed = shown(&line, MANIFESTS);
    assert!(failed.contains("headers.X-Real-IP") && failed.contains("headers.x-forwarded-port"), "{failed}");
}

/// Returns the exit code of `postern test` for `GET http://a/open` with these other fields.
fn exit_code(name: &str, manifests: &str, fields: &str) -> Option<i32> {
    let tests = format!("- {{request: 'GET http://a/open', {fields}}}");
    let folder = Folder::with(name, &[("tests.yaml", &tests)]);
    run(&format!("test -f - '{}'", folder.0.join("tests.yaml").display()), manifests).status.code()
}

#[test]
fn test_compares_what_the_named_backend_of_a_split_gets() {
    let rewrite = "{type: URLRewrite, urlRewrite: {hostname: in.test, path: {type: ReplaceFullPath, replaceFullPath: /new}}}";
    let split = MANIFESTS.replace("[{port: 80}]", "[{name: a, port: 80}, {name: b, port: 81}]").replace(
        "{name: app, port: 80}",
        &format!("{{name: app, port: 80}}, {{name: app, port: 81, filters: [{rewrite}]}}"),
    );
    for (expected, passes) in [
        ("backend: 'default/app:80', path: /open, host: a, headers: {host: a}", true),
        ("backend: 'default/app:81', path: /new, host: in.test, headers: {host: in.test}", true),
        ("backend: 'default/app:81', path: /open", false),
        ("backend: 'default/app:81', host: a", false),
        ("backend: 'default/app:81', headers: {host: a}", false),
        ("headers: {host: a}", false),
        ("headers: {'cookie:': null}", false),
    ] {
        assert_eq!(
            exit_code("split", &split, &format!("expect: {{{expected}}}")) == Some(0),
            passes,
            "{expected}"
        );
    }
}

#[test]
fn test_does_not_take_the_head_of_another_backend_for_one_that_gets_nothing() {
    let slice_of_one_port = "---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: app, labels: {kubernetes.io/service-name: app}}
addressType: IPv4
ports: [{name: a, port: 80}]
endpoints: [{addresses: [192.0.2.1]}]
";
    let split = [MANIFESTS, slice_of_one_port]
        .concat()
        .replace("[{port: 80}]", "[{name: a, port: 80}, {name: b, port: 81}]")
        .replace("{name: app, port: 80}", "{name: app, port: 80}, {name: app, port: 81}");
    for (port, code) in [(80, 0), (81, 1)] {
        let fields = format!("expect: {{backend: 'default/app:{port}', headers: {{host: a}}}}");
        assert_eq!(exit_code("unsent", &split, &fields), Some(code), "{port}");
    }
}

#[test]
fn forged_address_does_not_replace_the_client_of_a_test() {
    for proxy in ["null", "10.0.0.2"] {
        let forged = "client: 203.0.113.7, headers: {x-forwarded-for: 192.0.2.66}";
        let fields = format!("proxy: {proxy}, {forged}, expect: {{headers: {{x-real-ip: 203.0.113.7}}}}");
        assert_eq!(exit_code("forged", &behind_proxy(), &fields), Some(0), "{proxy}");
    }
}

#[test]
fn rules_see_the_client_certificate_that_a_listener_requires() {
    let pair = rcgen::generate_simple_self_signed(["a".to_owned()]).expect("a certificate");
    let data = json!({ "tls.crt": pair.cert.pem(), "tls.key": pair.signing_key.serialize_pem() });
    let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "a" }, "type": "kubernetes.io/tls", "stringData": data });
    let ca = json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "a" }, "data": { "ca.crt": pair.cert.pem() } });
    let tls = "port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: a}]}}]
  tls: {frontend: {default: {validation: {mode: MODE, caCertificateRefs: [{group: '', kind: ConfigMap, name: a}]}}}}";
    let manifests = format!("{MANIFESTS}---\n{secret}\n---\n{ca}\n")
        .replace("dataPlane: {}", "dataPlane: {forwardClientCertificate: Leaf}")
        .replace("port: 80, protocol: HTTP}]", tls)
        .replace("name: x-beta, value: '1'", "name: client-cert, type: RegularExpression, value: .+");
    for (mode, user, rule) in [
        ("AllowValidOnly", "", 0),
        ("AllowInsecureFallback", "", 1),
        ("AllowInsecureFallback", "--user ada", 0),
    ] {
        let shown = shown(
            &format!("route -f - {user} https://a/"),
            &manifests.replace("mode: MODE", &format!("mode: {mode}")),
        );
        assert!(shown.contains(&format!("winner: default/app rule {rule}")), "{shown}");
    }
}

#[test]
fn upgrade_reaches_a_backend_of_http2_and_tests_can_send_http2() {
    let manifests = MANIFESTS.replace("[{port: 80}]", "[{port: 80, appProtocol: kubernetes.io/h2c}]");
    for fields in [
        "headers: {connection: upgrade, upgrade: websocket}, expect: {headers: {upgrade: websocket}}",
        "http2: true, expect: {headers: {via: 2.0 postern}}",
    ] {
        assert_eq!(exit_code("upgrade", &manifests, fields), Some(0), "{fields}");
    }
}

#[test]
fn lint_and_diff_name_a_header_that_is_always_removed() {
    for (manifests, is_removed) in [(MANIFESTS, true), (&behind_proxy(), false)] {
        let lint = shown("lint -f -", manifests);
        assert_eq!(
            lint.contains("`x-forwarded-proto`, which Gateway default/web removes"),
            is_removed,
            "{lint}"
        );
        let folder =
            Folder::with("removed-header", &[("old.yaml", &manifests.replace("x-forwarded-proto", "x-tls"))]);
        let diff = shown(&format!("diff '{}' -", folder.0.join("old.yaml").display()), manifests);
        let caveat = "# it loses x-forwarded-proto before routing, so default/app rule 1 takes it";
        assert_eq!(diff.contains(caveat), is_removed, "{diff}");
    }
}

/// Returns manifests with an AccessPolicy on the Gateway.
fn guarded(manifests: &str, fields: &str) -> String {
    format!(
        "{manifests}---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {{name: p}}
spec: {{targetRefs: [{{group: gateway.networking.k8s.io, kind: Gateway, name: web}}], {fields}}}
"
    )
}

fn explained(manifests: &str, request: &str) -> Value {
    serde_json::from_slice(&run(&format!("route -f - -o json {request}"), manifests).stdout).expect(request)
}

#[test]
fn rules_on_addresses_get_the_client_through_the_named_header() {
    let behind = behind_proxy().replace("from: TrustedProxies", "from: Header, header: X-Visitor");
    let manifests = guarded(&behind, "authorization: {allow: [{addresses: [203.0.113.0/24]}]}");
    for (options, verdict) in [
        ("", "dependsOnAddress"),
        ("--proxy 10.0.0.2 --client 203.0.113.7", "admitted"),
        ("--proxy 192.0.2.1 --client 203.0.113.7", "refused"),
        ("-H 'x-visitor: 203.0.113.7'", "admitted"),
        ("-H 'x-visitor: 203.0.113.7' --client 192.0.2.66", "refused"),
    ] {
        assert_eq!(
            explained(&manifests, &format!("http://a/open {options}"))["access"]["verdict"],
            verdict,
            "{options}"
        );
    }
}

#[test]
fn route_shows_that_a_claims_filter_refuses_the_credentials_of_a_policy() {
    let objects = "---
{apiVersion: v1, kind: Secret, metadata: {name: keys}, stringData: {ada: a-key-for-tests-with-32-bytes-or-more}}
---
apiVersion: postern.dev/v1alpha1
kind: HTTPFilter
metadata: {name: f}
spec: {type: Claims, claims: {optional: true, jwt: {issuer: 'https://a.test', claimsToHeaders: [{claim: sub, header: x-sub}]}}}
";
    let filter = "[{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: f}}]";
    for filtered in [
        MANIFESTS.replace("protocol: HTTP", &format!("protocol: HTTP, filters: {{requests: {filter}}}"))
            + objects,
        MANIFESTS.replace("backendRefs:", &format!("filters: {filter}\n      backendRefs:")) + objects,
    ] {
        assert_eq!(
            explained(&filtered, "http://a/open -H 'authorization: Bearer key'")["answer"]["status"],
            401
        );
        for (method, status) in [
            (
                "apiKey: {secretRefs: [{name: keys}], from: [{header: authorization, prefix: 'Bearer '}]}",
                Some(401),
            ),
            ("apiKey: {secretRefs: [{name: keys}], from: [{header: x-key}]}", None),
            ("jwt: {issuer: 'https://b.test'}", Some(401)),
            ("jwt: {issuer: 'https://a.test'}", None),
        ] {
            let manifests = guarded(&filtered, &format!("authentication: {{anyOf: [{{{method}}}]}}"));
            assert_eq!(
                explained(&manifests, "http://a/open --user ada")["answer"]["status"].as_u64(),
                status,
                "{method}"
            );
        }
    }
}
