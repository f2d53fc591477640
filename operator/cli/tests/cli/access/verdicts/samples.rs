//! Guards with one mistake each, the request that each was meant to refuse, and what still passes.

use serde_json::json;

use super::site::{Site, bearer, policy, tokens};

const APP: &str = "HTTPRoute, name: app";
const ADMIN: &str = "HTTPRoute, name: app, sectionName: admin";
const GATEWAY: &str = "Gateway, name: web";
const TCP: &str = "Gateway, name: web, sectionName: tcp";
const ADMIN_MATCH: &str = "matches: [{path: {value: /admin}}]";
const TRUSTS_EVERYONE: (&str, &str) = ("dataPlane: {}", "dataPlane: {trustedProxies: [0.0.0.0/0]}");
const OTHERS_ARE_EXEMPT: &str = "exempt: [{hostnames: [other.localhost, tenant.localhost]}]";

fn writes(claim: &str, header: &str) -> String {
    tokens(&format!("audiences: [app], claimsToHeaders: [{{claim: {claim}, header: {header}}}]"))
}

fn denies(header: &str) -> String {
    format!("authorization: {{deny: [{{headers: [{{name: {header}, anyOf: [guests]}}]}}]}}")
}

fn guest() -> String {
    bearer(json!({ "aud": "app", "group": "guests" }))
}

pub(super) fn match_on_a_written_header() {
    let matching = (ADMIN_MATCH, "matches: [{headers: [{name: x-user, value: boss}]}]");
    let site = Site::serve(
        "matches the header `x-user`",
        &[matching],
        &[&policy("login", APP, &writes("sub", "x-user"))],
    );
    assert_eq!([site.status("/", &[&guest(), "x-user: boss"]), site.status("/", &[&guest()])], [500, 200]);
}

pub(super) fn rule_on_a_later_header() {
    let objects =
        [&policy("rule", GATEWAY, &denies("x-group")), &policy("login", ADMIN, &writes("group", "x-group"))];
    let site = Site::serve("a rule reads `x-group` before", &[], &objects.map(String::as_str));
    assert_eq!([site.status("/admin", &[&guest()]), site.status("/", &[])], [500, 200]);
}

pub(super) fn rules_on_each_others_headers() {
    let one = policy("one", ADMIN, &format!("{}, {}", writes("group", "x-one"), denies("x-two")));
    let two = policy("two", ADMIN, &format!("{}, {}", writes("group", "x-two"), denies("x-one")));
    let site = Site::serve("has verified and written it", &[], &[&one, &two]);
    assert_eq!([site.status("/admin", &[&guest()]), site.status("/", &[])], [500, 200]);
}

pub(super) fn patterns_that_deny() {
    let rules = "authorization: {deny: [{paths: [{value: /admin/*}, {type: Exact, value: '/*.bak'}, \
                 {type: RegularExpression, value: ^/internal}, \
                 {type: RegularExpression, value: '^/users/(?<id>[0-9]+)(?x) # staff'}, \
                 {type: RegularExpression, value: '/a/*|/api/*/admin/*'}, {value: /staff/.*}, \
                 {type: RegularExpression, value: '/debug/**'}, {type: RegularExpression, value: '/backup*'}, \
                 {type: RegularExpression, value: '^/trace|^/x/.*'}]}, {methods: [GTE], paths: [{value: /orders}]}, \
                 {headers: [{name: user-agent, anyOf: [curl*, '.*bot.*']}]}]}";
    let site =
        Site::serve("also covers the requests that it seems to mean", &[], &[&policy("rules", APP, rules)]);
    for (path, status) in [
        ("/admin/users", 403),
        ("/admin/*", 403),
        ("/old/site.bak", 403),
        ("/internal/metrics", 403),
        ("/users/1/name", 403),
        ("/users/me", 200),
        ("/a/b", 403),
        ("/api/v1/admin/users", 403),
        ("/api/v1/users", 200),
        ("/b/a/b", 200),
        ("/administration", 200),
        ("/site.bak/page", 200),
        ("/not/internal", 200),
        ("/staff/1", 403),
        ("/staffing", 200),
        ("/debug/vars/1", 403),
        ("/debugger", 200),
        ("/backups/1", 403),
        ("/not/backup", 200),
        ("/trace/1", 403),
        ("/not/trace", 200),
        ("/orders", 403),
    ] {
        assert_eq!(site.status(path, &[]), status, "{path}");
    }
    assert_eq!(
        ["curl/8", "googlebot/2", "libcurl"]
            .map(|agent| site.status("/", &[&format!("user-agent: {agent}")])),
        [403, 403, 200]
    );
}

pub(super) fn email_suffix() {
    let rules = "authorization: {allow: [{claims: [{name: email, type: Suffix, anyOf: [shop.test]}]}]}";
    let checks = format!("{}, {rules}", tokens("audiences: [app]"));
    let site = Site::serve("but not `other-shop.test`", &[], &[&policy("staff", APP, &checks)]);
    let status =
        |email| site.status("/", &[&bearer(json!({ "aud": "app", "email": email, "email_verified": true }))]);
    assert_eq!(["eve@not-shop.test", "ada@shop.test", "ada@eu.shop.test"].map(status), [403, 200, 200]);
}

pub(super) fn hidden_address() {
    let office = policy("office", ADMIN, "addresses: {allow: [127.0.0.0/8]}");
    let site =
        Site::serve("the traffic that the policy covers there is refused", &[TRUSTS_EVERYONE], &[&office]);
    assert_eq!(["/admin", "/"].map(|path| site.status(path, &["x-forwarded-for: 203.0.113.9"])), [500, 200]);
}

pub(super) fn hidden_exemption() {
    let checks = format!("{}, trustedAddresses: [127.0.0.0/8]", tokens("audiences: [app]"));
    let site = Site::serve("exempts nobody", &[TRUSTS_EVERYONE], &[&policy("login", APP, &checks)]);
    assert_eq!([site.status("/", &[]), site.status("/", &[&guest()])], [401, 200]);
}

pub(super) fn client_of_a_trusted_proxy() {
    let proxy = ("dataPlane: {}", "dataPlane: {trustedProxies: [127.0.0.1/32]}");
    let office = policy("office", APP, "addresses: {allow: [127.0.0.0/8]}");
    let site = Site::serve("judge the client that `trustedProxies` name", &[proxy], &[&office]);
    let status = |client| site.status("/", &[&format!("x-forwarded-for: {client}")]);
    assert_eq!(["203.0.113.9", "unknown", "127.0.0.9"].map(status), [403, 403, 200]);
}

/// The check that needs HTTP is skipped for TCP, since closing the listener would stop unrelated traffic.
pub(super) fn rules_for_a_whole_gateway() {
    for (network, passes) in [("192.0.2.0/24", false), ("127.0.0.0/8", true)] {
        let checks = format!(
            "csrf: {{}}, authorization: {{allow: [{{addresses: [{network}]}}]}}, {OTHERS_ARE_EXEMPT}"
        );
        let site =
            Site::serve("only addresses are checked for TCP", &[], &[&policy("office", GATEWAY, &checks)]);
        assert_eq!([site.connects(), site.status("/", &[]) == 200], [passes; 2], "{network}");
    }
}

pub(super) fn login_for_tcp() {
    let site =
        Site::serve("carries no HTTP requests", &[], &[&policy("login", TCP, &tokens("audiences: [app]"))]);
    assert_eq!((site.connects(), site.status("/", &[])), (false, 200));
}

pub(super) fn claims_without_a_login() {
    let rules = policy("rules", ADMIN, "authorization: {deny: [{claims: [{name: group, anyOf: [guests]}]}]}");
    let site = Site::serve("claims that no policy above this one verifies", &[], &[&rules]);
    assert_eq!(["/admin", "/"].map(|path| site.status(path, &[&guest()])), [500, 200]);
}

pub(super) fn variable_in_a_condition() {
    let rules =
        policy("rules", ADMIN, "authorization: {allow: [{headers: [{name: x-key, anyOf: ['${KEY}']}]}]}");
    let site = Site::serve("has a variable without a value", &[], &[&rules]);
    assert_eq!(["/admin", "/"].map(|path| site.status(path, &["x-key: ${KEY}"])), [500, 200]);
}

pub(super) fn variable_in_a_key() {
    let keys = policy("keys", ADMIN, "authentication: {anyOf: [{apiKey: {secretRefs: [{name: clients}]}}]}");
    let secret = "{apiVersion: v1, kind: Secret, metadata: {name: clients}, stringData: {ada: '${KEY}'}}";
    let site = Site::serve("has a variable without a value", &[], &[&keys, secret]);
    assert_eq!(["/admin", "/"].map(|path| site.status(path, &["x-api-key: ${KEY}"])), [500, 200]);
}

pub(super) fn policy_without_a_check() {
    let site = Site::serve("policy has no check", &[], &[&policy("empty", ADMIN, "")]);
    assert_eq!(["/admin", "/"].map(|path| site.status(path, &[])), [500, 200]);
}

pub(super) fn foreign_guard() {
    let login = policy("login", APP, "basicAuth: {users: {name: users}}").replace(
        "postern.dev/v1alpha1, kind: AccessPolicy",
        "gateway.envoyproxy.io/v1alpha1, kind: SecurityPolicy",
    );
    let site = Site::serve("SecurityPolicy", &[], &[&login]);
    assert_eq!((site.status("/", &[]), site.connects()), (500, true));
}

pub(super) fn unmet_requirement() {
    let requiring = format!(
        "{ADMIN_MATCH}, filters: [{{type: ExtensionRef, extensionRef: {{group: postern.dev, kind: AccessPolicy, name: trial}}}}]"
    );
    let trial = policy("trial", ADMIN, "mode: Audit, addresses: {allow: []}");
    let site = Site::serve("is required and is not in force", &[(ADMIN_MATCH, &requiring)], &[&trial]);
    assert_eq!(["/admin", "/"].map(|path| site.status(path, &[])), [500, 200]);
}

pub(super) fn token_for_another_application() {
    let site = Site::serve("without `audiences`", &[], &[&policy("login", APP, &tokens(""))]);
    assert_eq!(
        [json!({ "aud": "other" }), json!({})].map(|claims| site.status("/", &[&bearer(claims)])),
        [401, 200]
    );
}

pub(super) fn forged_identity() {
    let site = Site::serve(
        "a client's own `x-user` is removed",
        &[],
        &[&policy("login", ADMIN, &writes("sub", "x-user"))],
    );
    let forged = site.get("/", &["X-User: boss", "x-theme: dark"]);
    assert!(
        forged.status == 200 && !forged.body.contains("boss") && forged.body.contains("dark"),
        "{forged:?}"
    );
    let verified = site.get("/admin", &[&guest(), "X-User: boss"]);
    assert!(verified.body.contains("\"ada\"") && !verified.body.contains("boss"), "{verified:?}");
}
