//! What `diff` and `lint` make of AccessPolicies.

use insta::assert_snapshot;
use serde_json::json;

use super::{edited, json, seen};

const DIFF: &str = "diff access.yaml -";
const EXEMPT: &str = "{path: {type: Exact, value: /admin/health}}";

#[test]
fn diff_reports_changes_of_protection() {
    let edits: [&[(&str, &str)]; 5] = [
        &[("mode: Audit", "mode: Enforce")],
        &[("value: /admin/health", "value: /admin/debug"), ("anyOf: [ann]", "anyOf: [ann, bob]")],
        &[("192.0.2.0/24", "192.0.2.0/25")],
        &[("secretRefs: [{name: clients}]", "secretRefs: [{name: users}]")],
        &[(
            "value: /wiki}}]",
            "value: /wiki}}, {path: {type: PathPrefix, value: /admin/wiki}}, {path: {type: Exact, value: /new}}]",
        )],
    ];
    assert_snapshot!("diff", edits.map(|edit| seen(DIFF, &edited(edit))).join("\n"));
}

#[test]
fn diff_says_that_a_rule_becomes_open_when_its_policies_go() {
    let fixture = edited(&[]);
    let kept = Vec::from_iter(fixture.split("---\n").filter(|it| !it.contains("\nkind: AccessPolicy")));
    let seen = seen(DIFF, &kept.join("---\n"));
    for text in [
        "GET http://shop.test/admin: login required -> open",
        "login required -> closed",
        "port 5432: open, with other checks that may admit more",
    ] {
        assert!(seen.contains(text), "no `{text}` in {seen}");
    }
    assert!(!seen.contains("listener for port"), "{seen}");
}

#[test]
fn trusted_addresses_weaken_a_login() {
    let input = edited(&[("sectionName: api}]", "sectionName: api}]\n  trustedAddresses: [0.0.0.0/0]")]);
    for (line, text) in [
        (DIFF, "login required -> open"),
        (DIFF, "trust network 0.0.0.0/0 without credentials"),
        ("lint -f -", "contains every address of its family"),
        ("lint --open -f -", "PathPrefix /api"),
    ] {
        let seen = seen(line, &input);
        assert!(seen.contains(text), "no `{text}` in {seen}");
    }
}

#[test]
fn diff_shows_that_a_service_is_asked_as_by_ingress_nginx() {
    let seen =
        seen(DIFF, &edited(&[("{path: /auth}", "{path: /auth, authRequest: {}, signIn: {url: /start}}")]));
    assert!(seen.contains("as in ingress-nginx by shop/app:8080/auth, sign-in at /start"), "{seen}");
}

#[test]
fn certificates_of_a_secret_need_a_listener_with_that_secret() {
    let made = rcgen::generate_simple_self_signed(vec!["shop.test".to_owned()]).expect("a certificate");
    let data = json!({ "tls.crt": made.cert.pem(), "tls.key": made.signing_key.serialize_pem(), "ca.crt": made.cert.pem() });
    let metadata = json!({ "name": "own", "namespace": "shop" });
    let secret = json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": data });
    let listener = "port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: own}], options: {postern.dev/client-ca-secret: own}}";
    for (name, is_same) in [("own", true), ("other", false)] {
        let method = format!("{{clientCertificate: {{secretRef: {{name: {name}}}}}}}");
        let input = edited(&[
            ("port: 80, protocol: HTTP", listener),
            ("{apiKey: {secretRefs: [{name: clients}]}}", &method),
        ]);
        let input = format!("{input}---\n{secret}\n");
        let explained = json("route -f - https://shop.test/api --user ann --client 10.0.0.1", &input);
        assert_eq!(explained["access"]["verdict"], if is_same { "admitted" } else { "credentialsRequired" });
        assert_eq!(seen("lint -f -", &input).contains("so every client gets 401"), !is_same);
    }
}

#[test]
fn diff_ignores_names_of_policies() {
    assert_eq!(json(DIFF, &edited(&[("name: staff", "name: renamed")])), json!([]));
}

#[test]
fn diff_names_the_changed_entries_of_secrets() {
    for (edit, removed, added) in [
        (("billing: canary-", "other: canary-2, billing: canary-"), json!([]), json!(["API key other"])),
        (
            ("billing: canary-", "billing: canary-2-"),
            json!(["API key billing"]),
            json!(["API key billing, with another value"]),
        ),
        (("ann:$2y", "bob:$2y"), json!(["user ann"]), json!(["user bob"])),
    ] {
        for input in [edited(&[edit]), edited(&[edit, ("name: staff", "name: renamed")])] {
            let change = &json(DIFF, &input)[0]["trust"][0];
            assert_eq!([&change["removed"], &change["added"]], [&removed, &added], "{edit:?}");
            assert!(seen(&format!("{DIFF} --markdown"), &input).contains("## Protection may be lost (1)"));
        }
    }
}

#[test]
fn diff_does_not_compare_a_secret_with_one_that_is_assumed() {
    let input = edited(&[
        ("{name: users, namespace", "{name: a, namespace"),
        ("{name: clients, namespace", "{name: b, namespace"),
    ]);
    assert_eq!(
        json(&format!("{DIFF} --assume secret/shop/users --assume secret/shop/clients"), &input),
        json!([])
    );
}

#[test]
fn diff_finds_a_change_that_descriptions_leave_out() {
    let input = edited(&[("header: x-user", "header: x-user, realm: Staff")]);
    let added = &json(DIFF, &input)[0]["access"][0]["added"];
    assert_eq!(*added, json!(["shop/staff: authentication[0].method.basic.realm: \"Staff\""]));
}

#[test]
fn lint_finds_policies_that_protect_less_than_they_seem_to() {
    let exemptions = "{path: {value: /}}, {method: GET}, {headers: [{name: x-internal, value: '1'}]}, \
        {path: {type: RegularExpression, value: '.*[.]css'}}, {path: {type: RegularExpression, value: '/[a-z/]+'}}, \
        {path: {type: RegularExpression, value: '/static/.*'}}, {path: {value: /hooks}, method: POST}";
    let input = edited(&[
        (EXEMPT, exemptions),
        ("name: web, sectionName: http}]\n  replaceable", "name: web}]\n  replaceable"),
        ("sectionName: api}]", "sectionName: api}]\n  mode: Audit"),
    ]);
    assert_snapshot!("lint", seen("lint -f -", &input));
}

#[test]
fn lint_accepts_cleartext_credentials_only_for_localhost() {
    let findings = |hosts| json("lint -f -", &edited(&[("[shop.test]", hosts)])).as_array().map(Vec::len);
    assert_eq!(["[shop.localhost]", "[shop.localhost, shop.test]"].map(findings), [Some(0), Some(2)]);
}

#[test]
fn lint_lists_what_is_reachable_without_credentials() {
    assert_snapshot!("open", seen("lint --open -f access.yaml", ""));
    let second = edited(&[
        ("replaceable: true", "replaceable: false"),
        (EXEMPT, "{path: {value: /api/docs}}, {path: {value: /admin/health}}"),
    ]);
    let openings = json("lint --open -f -", &second);
    let exemptions =
        Vec::from_iter(openings.as_array().into_iter().flatten().filter_map(|it| it["exemption"].as_str()));
    assert_eq!(
        exemptions,
        ["shop/staff: PathPrefix /admin/health"],
        "another policy still protects /api/docs"
    );
}
