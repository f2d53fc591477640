//! `fallback` of a BackendPolicy in all commands.

use insta::assert_snapshot;
use postern_support::folder::Folder;
use serde_json::json;

use super::{edited, json, object, seen, target};

/// Returns an EndpointSlice for a port without a name.
fn slice(service: &str, is_ready: bool) -> String {
    let slice = json!({
        "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4", "ports": [{ "port": 8080 }],
        "metadata": { "name": service, "namespace": "shop", "labels": { "kubernetes.io/service-name": service } },
        "endpoints": [{ "addresses": ["192.0.2.1"], "conditions": { "ready": is_ready } }],
    });
    format!("---\n{slice}\n")
}

fn policy(service: &str, settings: &str) -> String {
    let spec = format!("targetRefs: [{{group: '', kind: Service, name: {service}}}], {settings}");
    object("BackendPolicy", &format!("of-{service}"), &spec)
}

/// Returns the fixture with a standby for `files`, which no route names.
fn shop(is_target_ready: bool, is_standby_ready: bool) -> String {
    let parts = [
        edited(&[]),
        "---\n{apiVersion: v1, kind: Service, metadata: {name: spare, namespace: shop}, spec: {ports: [{port: 80}]}}\n".into(),
        policy("files", "fallback: {name: spare, port: 80}"),
        policy("spare", "tls: {verify: None}, health: {active: {grpc: {service: a.B}}}, limits: {requests: 2, pendingTimeout: 1s}"),
        slice("files", is_target_ready),
        slice("spare", is_standby_ready),
    ];
    parts.concat()
}

/// Runs a command with these manifests as its last but one argument, and `input` as its last.
pub(super) fn beside(name: &str, command: &str, manifests: &str, input: &str) -> String {
    let folder = Folder::with(name, &[("all.yaml", manifests)]);
    seen(&format!("{command} '{}' -", folder.0.join("all.yaml").display()), input)
}

#[test]
fn route_shows_both_backends_and_which_one_gets_the_request() {
    let line = "route -f - GET http://a.test/upload";
    assert_snapshot!("route", seen(line, &shop(false, true)));
    for (is_target_ready, is_standby_ready) in [(true, true), (true, false), (false, false)] {
        let explained = json(line, &shop(is_target_ready, is_standby_ready));
        let share = &explained["backends"][0];
        assert_eq!(share["fallback"]["backend"], "shop/spare:80");
        assert!(share["usesFallback"].is_null() && share["answer"].is_null() == is_target_ready, "{share}");
    }
    assert!(seen("policy -f -", &shop(true, true)).contains("backend shop/spare:80"));
}

#[test]
fn route_assumes_that_backends_without_slices_have_endpoints() {
    let input = edited(&[]) + &policy("files", "fallback: {name: cart, port: 8080}");
    let explained = json("route -f - GET http://a.test/upload", &input);
    assert!(
        explained["isServed"] == true && explained["backends"][0]["usesFallback"].is_null(),
        "{explained}"
    );
}

#[test]
fn backend_ref_with_a_credential_has_no_standby() {
    let filter = "{type: ExtensionRef, extensionRef: {group: postern.dev, kind: HTTPFilter, name: token}}";
    let input = shop(false, true)
        .replace("name: files, port: 8080,", &format!("name: files, port: 8080, filters: [{filter}],"));
    let share = &json("route -f - GET http://a.test/upload", &input)["backends"][0];
    assert!(share["fallback"].is_null() && share["answer"]["status"] == 503, "{share}");
}

#[test]
fn diff_reports_a_new_standby_and_its_own_settings() {
    let old = shop(true, true);
    assert_snapshot!("diff", seen("diff policies.yaml -", &old));
    for (new, code) in [
        (shop(false, true), 0),
        (old.replace("tls: {verify: None}, ", ""), 1),
        (old.replace("pendingTimeout: 1s", "pendingTimeout: 2s"), 1),
    ] {
        let seen = beside("standby-diff", "diff", &old, &new);
        assert!(seen.contains(&format!("exit code: {code}")), "{seen}");
        assert_eq!(seen.contains("shop/app rule 1"), code == 1, "{seen}");
    }
}

#[test]
fn test_can_expect_a_standby_only_while_it_is_in_use() {
    let tests = "[{request: GET http://a.test/upload, expect: {backend: 'shop/spare:80', path: /upload, settings: {limits: {requests: 2}}}}]";
    for is_target_ready in [false, true] {
        let seen = beside("standby-test", "test -f", &shop(is_target_ready, true), tests);
        assert!(seen.contains(&format!("exit code: {}", u8::from(is_target_ready))), "{seen}");
    }
}

#[test]
fn test_says_why_a_named_backend_gets_no_headers() {
    let split = edited(&[(
        "name: files, port: 8080, weight: 1}",
        "name: files, port: 8080}, {name: cart, port: 8080}",
    )]);
    let tests = "[{request: GET http://a.test/upload, expect: {backend: 'shop/files:8080', headers: {host: a.test}}}]";
    let seen = beside("split-test", "test -f", &(split + &slice("files", false)), tests);
    assert!(seen.contains("the answer is 503: no endpoint of shop/files:8080 is ready"), "{seen}");
}

#[test]
fn lint_warns_of_a_standby_that_only_its_own_rules_protect() {
    let guard = object(
        "AccessPolicy",
        "office",
        &(target("HTTPRoute", "app") + ", addresses: {allow: [192.0.2.0/24]}"),
    );
    for (service, standby, is_exposed) in [("cart", "files", true), ("files", "cart", false)] {
        let input =
            edited(&[]) + &guard + &policy(service, &format!("fallback: {{name: {standby}, port: 8080}}"));
        let seen = seen("lint -f -", &input);
        assert_eq!(seen.contains("spec.fallback"), is_exposed, "{seen}");
    }
}
