//! What the commands show of RateLimitPolicies.

use insta::assert_snapshot;
use postern_support::run::changed;
use serde_json::{Value, json};

use super::{json, seen};

const DIFF: &str = "diff limits.yaml -";
const UPLOADS: &str = "{name: uploads, match: [{method: POST}], concurrent: 4}";
const SERVICE: &str = "\n  service: {backendRef: {name: app, port: 80}, domain: shop}";

fn edited(replaced: &[(&str, &str)]) -> String {
    changed("limits.yaml", replaced)
}

/// Returns one field of each item of a list.
fn each<'v>(list: &'v Value, field: &str) -> Vec<&'v str> {
    list.as_array().into_iter().flatten().filter_map(|it| it[field].as_str()).collect()
}

#[test]
fn route_lists_the_limits_that_count_a_request_in_order() {
    let preflight = "OPTIONS http://shop.localhost/api -H 'origin: https://app.test' -H 'access-control-request-method: GET'";
    for (request, names) in [
        ("POST http://shop.localhost/api --user billing", "per-address uploads per-key"),
        ("http://shop.localhost/api --user billing", "per-address per-key"),
        ("http://shop.localhost/api --user billing --client 10.1.2.3", "per-key"),
        ("http://shop.localhost/api --user billing --client 198.51.100.1", ""),
        ("http://shop.localhost/api", "per-address"),
        ("POST http://shop.localhost/pages", "per-address"),
        ("http://shop.localhost/nothing", "per-address"),
        (preflight, ""),
    ] {
        let explained = json(&format!("route -f limits.yaml {request}"), "");
        assert_eq!(each(&explained["limits"], "name").join(" "), names, "{request}");
    }
}

#[test]
fn limits_are_shown_with_their_origin() {
    let lines = [
        "route -f limits.yaml POST http://shop.localhost/api --user billing",
        "policy -f limits.yaml",
        "policy -f limits.yaml --affected-by ratelimitpolicy/shop/api",
        "table -f limits.yaml",
        "status -f limits.yaml",
    ];
    assert_snapshot!("shown", lines.map(|line| seen(line, "")).join("\n"));
    let limit = &json("route -f limits.yaml http://shop.localhost/api --user billing", "")["limits"][1];
    let expected = json!({
        "policy": "shop/api", "target": "HTTPRoute/app/api", "name": "per-key", "key": ["client.id"], "maxKeys": 65536,
        "requests": 10, "per": "1s", "burst": 10, "isAudit": false, "isPerReplica": false, "isAfterAuthentication": true,
        "description": ["10 requests per 1s for each client.id"],
    });
    assert_eq!(*limit, expected);
}

#[test]
fn test_compares_all_limits_that_count_a_request() {
    let tests = "
- {request: GET http://shop.localhost/api, user: billing, expect: {limits: [shop/api/per-key, shop/edge/per-address]}}
- {request: GET http://shop.localhost/pages, client: 10.0.0.1, expect: {limits: []}}
- {request: GET http://shop.localhost/pages, expect: {limits: []}}
- {request: GET http://shop.localhost/api, expect: {limits: [shop/api/per-key]}}
";
    assert_snapshot!("test", seen("test -f limits.yaml -", tests));
}

#[test]
fn diff_reports_limits_that_are_added_removed_and_changed() {
    let edits = [
        ("requests: 100", "requests: 50"),
        (UPLOADS, "{name: total, requests: 1000, per: 1h}"),
        ("burst: 20}", "burst: 20, maxKeys: 1024}"),
        (UPLOADS, &format!("{UPLOADS}{SERVICE}")),
        ("value: /pages}}]", "value: /pages}}, {path: {value: /api/docs}}]"),
    ];
    assert_snapshot!("diff", edits.map(|edit| seen(DIFF, &edited(&[edit]))).join("\n"));
}

#[test]
fn diff_ignores_names_of_policies_but_not_the_level_of_their_targets() {
    assert_eq!(json(DIFF, &edited(&[("name: edge", "name: renamed")])), json!([]));
    let moved =
        json(DIFF, &edited(&[("kind: Gateway, name: web}", "kind: Gateway, name: web, sectionName: http}")]));
    let change = &moved[0]["limits"][0];
    assert_eq!([&change["old"]["target"], &change["new"]["target"]], ["Gateway/web", "Gateway/web/http"]);
}

#[test]
fn policy_with_shared_counters_is_listed_once_with_its_status() {
    let route = "{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}";
    let targets = format!("kind: Gateway, name: web}}, {route}]\n  sharedCounters: true\n  statusCode: 503");
    let input = edited(&[("kind: Gateway, name: web}]", &targets)]);
    let limits = &json("route -f - http://shop.localhost/pages", &input)["limits"];
    assert_eq!(each(limits, "name"), ["per-address"]);
    let changes = seen(DIFF, &input);
    assert!(
        changes.contains("all targets of the policy together") && changes.contains("refuses with 503"),
        "{changes}"
    );
}

#[test]
fn lint_finds_limits_that_count_otherwise_than_they_seem_to() {
    assert_eq!(json("lint -f limits.yaml", ""), json!([]));
    let input = edited(&[
        ("key: [client.address]", "key: [client.port, client.id], addressPrefix: {ipv4: 24}"),
        ("key: [client.id], requests: 10, per: 1s", "key: [claim.sub, claim.tenant], concurrent: 1"),
        (UPLOADS, &format!("{UPLOADS}{SERVICE}")),
    ]);
    assert_snapshot!("lint", seen("lint -f -", &input));
    let only_some = edited(&[("key: [client.address]", "key: [client.id], match: [{path: {value: /api}}]")]);
    assert_eq!(json("lint -f -", &only_some), json!([]));
}

#[test]
fn lint_takes_claims_from_the_policy_that_data_planes_take_them_from() {
    const KEYS: &str = "{apiKey: {secretRefs: [{name: clients}]}}";
    const TOKENS: &str = "{jwt: {issuer: 'https://login.example.com', audiences: [shop]}}";
    let warned = |of_gateway: &str, of_route: &str| {
        let limits = edited(&[
            (KEYS, of_route),
            ("key: [client.id]", "key: [claim.tenant]"),
            ("key: [client.address]", "key: [claim.tenant], match: [{path: {value: /api}}]"),
        ]);
        let input = format!(
            "{limits}---\napiVersion: postern.dev/v1alpha1\nkind: AccessPolicy\nmetadata: {{name: all, namespace: shop}}\nspec:\n  \
             targetRefs: [{{group: gateway.networking.k8s.io, kind: Gateway, name: web}}]\n  authentication: {{anyOf: [{of_gateway}]}}\n"
        );
        let seen = seen("lint -f -", &input);
        ["edge", "api"].map(|name| {
            seen.contains(&format!("shop/{name}: spec.limits[0].key[0]: no AccessPolicy verifies"))
        })
    };
    // The limit on the Gateway never takes the word of a route's policy.
    assert_eq!(warned(KEYS, TOKENS), [true, false]);
    assert_eq!(warned(TOKENS, KEYS), [false, true]);
}

#[test]
fn kinds_of_the_same_name_in_other_groups_are_ignored() {
    let foreign = ["kuadrant.io/v1", "gateway.nginx.org/v1alpha1"].map(|version| {
        format!("---\n{{apiVersion: {version}, kind: RateLimitPolicy, metadata: {{name: edge, namespace: shop}}, spec: {{limits: {{}}}}}}\n")
    });
    let seen = seen(DIFF, &(edited(&[]) + &foreign.concat()));
    assert!(seen.contains("no request changes its answer") && !seen.contains("error"), "{seen}");
}
