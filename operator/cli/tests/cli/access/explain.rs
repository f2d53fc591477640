//! What `route`, `test`, `policy`, `table` and `status` show of AccessPolicies.

use insta::assert_snapshot;
use serde_json::{Value, json};

use super::{edited, json, seen};

/// Returns the verdicts in order, and the status of the Gateway's own response.
fn verdicts(request: &str, input: &str) -> (String, Value) {
    let explained = json(&format!("route -f - {request}"), input);
    let policies = explained["access"]["policies"].as_array().into_iter().flatten();
    let words = Vec::from_iter(policies.filter_map(|it| it["verdict"].as_str()));
    (words.join(" "), explained["answer"]["status"].clone())
}

#[test]
fn route_gives_each_policy_its_verdict_in_order() {
    let preflight =
        "OPTIONS http://shop.test/api -H 'origin: https://app.test' -H 'access-control-request-method: GET'";
    for (request, words, status) in [
        ("http://shop.test/admin", "admitted credentialsRequired notReached", Some(401)),
        ("http://shop.test/admin --user ann", "admitted admitted audit", None),
        ("http://shop.test/admin --user bob", "admitted refused notReached", Some(403)),
        (
            "POST http://shop.test/admin --user ann -H 'origin: http://other.test'",
            "admitted refused notReached",
            Some(403),
        ),
        ("http://shop.test/admin/health", "admitted exempt audit", None),
        ("http://shop.test/api", "admitted replaced credentialsRequired", Some(401)),
        ("http://shop.test/wiki", "admitted replaced dependsOnService", None),
        ("http://shop.test/account", "admitted admitted", Some(301)),
        ("http://shop.test/nothing", "admitted credentialsRequired", Some(401)),
        ("http://shop.test/nothing --user ann", "admitted admitted", Some(404)),
        (preflight, "admitted replaced admitted", Some(200)),
    ] {
        let found = verdicts(&format!("{request} --client 10.0.0.1"), &edited(&[]));
        assert_eq!(found, (words.into(), json!(status)), "{request}");
    }
}

#[test]
fn addresses_of_all_policies_come_before_credentials() {
    let input = edited(&[
        ("mode: Audit", "addresses: {allow: [10.0.0.0/8]}"),
        ("replaceable: true", "replaceable: false"),
    ]);
    let found = verdicts("http://shop.test/admin --client 198.51.100.1", &input);
    assert_eq!(found, ("notReached notReached refused".into(), json!(403)));
}

#[test]
fn header_that_a_policy_writes_exempts_nobody() {
    let exempt = "exempt: [{path: {type: Exact, value: /admin/health}}]";
    for name in ["x_user", "x.user"] {
        let input = edited(&[(exempt, &format!("exempt: [{{headers: [{{name: {name}, value: ann}}]}}]"))]);
        assert_eq!(verdicts(&format!("http://shop.test/admin -H '{name}: ann'"), &input).1, 401, "{name}");
    }
}

#[test]
fn nobody_has_a_certificate_for_a_listener_that_asks_for_none() {
    let input = edited(&[("{apiKey: {secretRefs: [{name: clients}]}}", "{clientCertificate: {}}")]);
    assert_eq!(verdicts("http://shop.test/api --user ann", &input).1, 401);
}

#[test]
fn trusted_client_skips_credentials_and_the_service() {
    let input = edited(&[
        ("sectionName: api}]", "sectionName: api}]\n  trustedAddresses: [10.0.0.0/8]"),
        ("sectionName: wiki}]", "sectionName: wiki}]\n  trustedAddresses: [10.0.0.0/8]"),
    ]);
    for (request, words) in [
        ("api --client 10.0.0.1", "admitted replaced admitted"),
        ("api --client 11.0.0.1", "admitted replaced credentialsRequired"),
        ("wiki --client 10.0.0.1", "admitted replaced admitted"),
        ("wiki --client 11.0.0.1", "admitted replaced dependsOnService"),
    ] {
        assert_eq!(verdicts(&format!("http://shop.test/{request}"), &input).0, words, "{request}");
    }
    assert!(seen("route -f - http://shop.test/api", &input).contains("to check for a trusted address"));
}

#[test]
fn invalid_or_unmet_policy_refuses_with_500() {
    let broken = edited(&[("secretRef: {name: users}", "secretRef: {name: gone}")]);
    assert_eq!(verdicts("http://shop.test/admin --user ann", &broken).1, 500);
    assert_eq!(verdicts("http://shop.test/admin/health", &broken).1, Value::Null);
    let unmet = edited(&[("sectionName: api}]", "sectionName: api}]\n  mode: Audit")]);
    assert_eq!(verdicts("http://shop.test/api --user ann", &unmet).1, 500);
}

#[test]
fn route_prints_verdicts_for_requests_and_connections() {
    let lines = [
        "http://shop.test/admin",
        "DELETE http://shop.test/admin --user ann --client 10.0.0.1",
        "http://shop.test/admin --user bob",
        "--tcp 5432",
        "--tcp 5432 --client 192.0.2.1",
    ];
    assert_snapshot!("route", lines.map(|line| seen(&format!("route -f access.yaml {line}"), "")).join("\n"));
}

#[test]
fn test_asserts_protection_and_verdicts() {
    let tests = "
- {request: GET http://shop.test/admin, expect: {protection: login, verdict: credentialsRequired, status: 401}}
- request: GET http://shop.test/admin
  user: ann
  client: 10.0.0.1
  expect: {verdict: admitted, backend: 'shop/app:8080', policies: {shop/trial: audit, shop/keys: null}}
- {request: GET http://shop.test/admin/health, expect: {protection: login, policies: {shop/staff: admitted}}}
- {request: GET http://shop.test:81/admin, expect: {protection: open}}
";
    assert_snapshot!("test", seen("test -f access.yaml -", tests));
}

#[test]
fn policy_table_and_status_show_the_policies() {
    let lines = ["policy", "policy --affected-by accesspolicy/keys", "table", "status accesspolicy"];
    assert_snapshot!("listed", lines.map(|line| seen(&format!("{line} -f access.yaml"), "")).join("\n"));
    let entries = json("policy -f access.yaml --route httproute/app", "");
    assert_eq!(entries[1]["access"]["policies"][1]["replacedBy"], "shop/keys", "{entries:#}");
}
