//! Tokens, logins and Claims filters in all commands.

use insta::assert_snapshot;
use postern_support::run::changed;
use serde_json::{Value, json};

use super::cluster::serving;
use super::{json, seen};

const PAGE: &str = "-H 'accept: text/html'";

fn edited(replaced: &[(&str, &str)]) -> String {
    changed("tokens.yaml", replaced)
}

fn route(request: &str, input: &str) -> Value {
    json(&format!("route -f - {}", request.replacen('/', "http://shop.localhost/", 1)), input)
}

#[test]
fn route_judges_logins_and_claims() {
    for (request, verdict, status) in [
        ("/admin".into(), "credentialsRequired", Some(401)),
        (format!("/admin {PAGE}"), "credentialsRequired", Some(302)),
        (format!("POST /admin {PAGE}"), "credentialsRequired", Some(401)),
        (format!("/admin {PAGE} -H 'sec-fetch-mode: cors'"), "credentialsRequired", Some(401)),
        ("/admin --user ann".into(), "refused", Some(403)),
        ("/admin --claim realm.groups=guests --claim realm.groups=staff".into(), "admitted", None),
        ("/admin/callback?code=a".into(), "answeredByLogin", Some(302)),
        ("/admin/public".into(), "admitted", None),
        ("/admin/public/logout --user ann".into(), "answeredByLogin", Some(302)),
        (format!("/api {PAGE}"), "credentialsRequired", Some(401)),
        ("/api --claim 'scope=read write'".into(), "admitted", None),
        ("/api --claim scope=write".into(), "refused", Some(403)),
        ("/api --claim scope=read --claim aud=shop".into(), "credentialsRequired", Some(401)),
    ] {
        let explained = route(&request, &edited(&[]));
        let found = [&explained["access"]["verdict"], &explained["answer"]["status"]];
        assert_eq!(found, [&json!(verdict), &json!(status)], "{request}");
    }
}

#[test]
fn route_selects_the_rule_by_claim() {
    let (optional, required) = (edited(&[]), edited(&[("optional: true", "optional: false")]));
    for (request, input, expected) in [
        ("/ --claim plan=gold", &optional, json!(["shop/app:8081", null])),
        ("/ --claim plan=free -H 'x-plan: gold'", &optional, json!(["shop/app:8080", null])),
        ("/ -H 'x-plan: gold'", &optional, json!(["shop/app:8080", null])),
        ("/ --claim plan=gold --claim iss=other", &optional, json!([null, "unauthenticated"])),
        ("/", &required, json!([null, "unauthenticated"])),
        ("/ --user ann", &required, json!(["shop/app:8080", null])),
    ] {
        let explained = route(request, input);
        assert_eq!(
            json!([explained["backends"][0]["backend"], explained["answer"]["reason"]]),
            expected,
            "{request}"
        );
    }
}

#[test]
fn commands_describe_the_methods() {
    let lines = [
        &format!("route http://shop.localhost/admin {PAGE}"),
        "route http://shop.localhost/admin/callback",
        "route http://shop.localhost/ --claim plan=gold",
        "policy",
        "lint --open",
    ];
    assert_snapshot!("described", lines.map(|line| seen(&format!("{line} -f tokens.yaml"), "")).join("\n"));
    assert_eq!(json("lint --open -f -", &edited(&[("optional: true", "optional: false")])), json!([]));
}

#[test]
fn tests_can_give_claims() {
    let tests = "
- {request: GET http://shop.localhost/admin, claims: {realm: {groups: [staff]}}, expect: {verdict: admitted}}
- {request: GET http://shop.localhost/admin, user: ann, claims: {realm: {groups: []}}, expect: {status: 403}}
- {request: GET http://shop.localhost/, claims: {plan: gold}, expect: {backend: 'shop/app:8081'}}
";
    let seen = seen("test -f tokens.yaml -", tests);
    assert!(seen.contains("3 of 3 tests passed"), "{seen}");
}

#[test]
fn diff_reports_changes_of_issuers_audiences_and_claims() {
    let edits: [&[(&str, &str)]; 4] = [
        &[("\"https://login.test\", audiences: [api]", "\"https://other.test\"")],
        &[("anyOf: [staff]", "anyOf: [staff, guests]"), ("claim: email", "claim: name")],
        &[("sectionName: admin}]", "sectionName: admin}]\n  mode: Audit")],
        &[("optional: true", "optional: false")],
    ];
    assert_snapshot!("diff", edits.map(|edit| seen("diff tokens.yaml -", &edited(edit))).join("\n"));
    assert_eq!(
        json("diff tokens.yaml -", &edited(&[("client-secret: canary", "client-secret: canary-2")])),
        json!([])
    );
}

#[test]
fn token_with_an_audience_passes_only_if_that_is_listed_or_any_will_do() {
    for (audiences, passes) in [("", [false, true]), ("audiences: ['*'], ", [true, true])] {
        let input =
            edited(&[("audiences: [api], ", audiences), ("audiences: [shop, api]", "audiences: ['*']")]);
        let has_passed = |claim| {
            route(&format!("/api --claim scope=read {claim}"), &input)["access"]["verdict"]
                != "credentialsRequired"
        };
        assert_eq!(["--claim aud=wiki", ""].map(has_passed), passes, "{audiences}");
        assert_eq!(json("diff tokens.yaml -", &input)[0]["access"][0]["mayAdmitMore"], true);
    }
}

#[test]
fn diff_names_a_changed_signing_key() {
    let input = edited(&[(r#"jwks: '{"keys": [{"#, r#"jwks: '{"keys": [{"kid": "next", "#)]);
    let change = &json("diff tokens.yaml -", &input)[0]["trust"][0];
    assert_eq!(
        [&change["removed"], &change["added"]],
        [&json!(["signing key without kid"]), &json!(["signing key next"])]
    );
}

#[test]
fn lint_finds_missing_audiences_and_logins_that_cannot_work() {
    assert_eq!(json("lint -f tokens.yaml", ""), json!([]));
    let input = edited(&[
        ("audiences: [api], ", ""),
        ("      audiences: [shop, api]\n", ""),
        ("{callback: /admin/callback, logout: /admin/public/logout}", "{}"),
        ("[shop.localhost]", "['*.shop.test']"),
    ]);
    assert_snapshot!("lint", seen("lint -f -", &input));
}

#[test]
fn cluster_has_the_same_policies_without_a_look_at_secrets() {
    let (_cluster, options) = serving("tokens", &edited(&[]), |path| {
        assert!(!path.contains("secrets"), "{path}");
        true
    });
    assert_eq!(json(&format!("policy {options}"), ""), json("policy -f tokens.yaml", ""));
    assert_eq!(json(&format!("diff {options} -"), &edited(&[])), json!([]));
}

#[test]
fn authorities_that_may_not_be_read_are_assumed_to_be_valid() {
    let provider = "clientID: shop\n        provider: {caCertificateRef: {name: corporate, key: root.pem}}";
    let (_cluster, options) =
        serving("tokens-ca", &edited(&[("clientID: shop", provider)]), |path| !path.contains("configmaps"));
    assert_eq!(
        json(&format!("route {options} http://shop.localhost/admin"), "")["access"]["protection"],
        "login"
    );
}
