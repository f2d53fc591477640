//! What `status`, `lint` and `check` say about unsafe input, and what `lint` makes of false conditions.

use postern_support::run::changed;

use super::seen;

/// The check of the fixture's policy.
const CHECK: &str = "addresses: {allow: [192.0.2.0/24]}";
const TARGET: &str = "kind: HTTPRoute, name: admin}";
const BACKEND: &str = "{name: store, port: 80}";
const WRITES_USER: &str = "authentication: {anyOf: [{jwt: {issuer: 'https://login.test', audiences: [shop], \
                           claimsToHeaders: [{claim: sub, header: X-User}]}}]}";

/// Returns the fixture with some of its text replaced, and with a certificate.
fn edited(replaced: &[(&str, &str)]) -> String {
    let [made, other] = [(); 2]
        .map(|()| rcgen::generate_simple_self_signed(["shop.test".to_owned()]).expect("a certificate"));
    let secrets = [("certificate", &made), ("mismatch", &other)].map(|(name, of_key)| {
        let secret = serde_json::json!({
            "apiVersion": "v1", "kind": "Secret", "metadata": { "name": name }, "type": "kubernetes.io/tls",
            "stringData": { "tls.crt": made.cert.pem(), "tls.key": of_key.signing_key.serialize_pem() },
        });
        format!("---\n{secret}\n")
    });
    changed("warnings.yaml", replaced) + &secrets.concat()
}

#[track_caller]
fn assert_says(command: &str, replaced: &[(&str, &str)], code: u8, text: &str) {
    let seen = seen(&format!("{command} -f -"), &edited(replaced));
    assert!(seen.contains(&format!("exit code: {code}\n")), "{seen}");
    let line =
        seen.lines().find(|line| line.contains(text)).unwrap_or_else(|| panic!("no `{text}` in {seen}"));
    assert!(
        command != "lint" || line.trim_start_matches("warning: ").starts_with("-:"),
        "no place in {line}"
    );
}

#[test]
fn safe_manifests_get_no_warning() {
    for command in ["status", "lint", "check"] {
        let seen = seen(&format!("{command} -f -"), &edited(&[]));
        assert!(seen.contains("exit code: 0") && !seen.contains("warning"), "{seen}");
    }
}

#[test]
fn unsafe_manifests_get_the_same_warning_from_each_command_and_fail_none() {
    let google = WRITES_USER.replace("login.test", "accounts.google.com");
    let same_service = (BACKEND, "{name: admin, port: 80}");
    let cases: [(&[(&str, &str)], &str); 6] = [
        (&[(CHECK, &google)], "anyone can get an account"),
        (
            &[("{value: /}", "{value: /admin}, headers: [{name: x-canary, value: a}]")],
            "takes requests of rule 0",
        ),
        (&[same_service, ("{value: /}", "{value: /other}")], "reaches Service `default/admin`"),
        (&[("{value: /}", "{value: /*}")], "`*` is no wildcard"),
        (&[(", sectionName: http}", "}")], "to themselves"),
        (&[(", port: 443}]", "}]")], "serves cleartext on listener `http`"),
    ];
    for (replaced, text) in cases {
        for command in ["status", "lint", "check"] {
            assert_says(command, replaced, 0, text);
        }
    }
}

#[test]
fn lint_fails_for_conditions_that_no_other_object_can_fix() {
    for (replaced, text) in [
        ((BACKEND, "{name: stroe, port: 80}"), "Service `default/stroe` does not exist"),
        ((BACKEND, "{name: store, port: 81}"), "has no TCP port 81"),
        (("{name: certificate}", "{name: mismatch}"), "InvalidCertificateRef"),
        (("sectionName: https", "sectionName: htps"), "NoMatchingParent"),
    ] {
        assert_says("lint", &[replaced], 1, text);
    }
}

#[test]
fn lint_only_warns_about_objects_that_the_files_lack() {
    for replaced in [
        (BACKEND, "{name: elsewhere, port: 80}"),
        (BACKEND, "{name: store2, port: 80}"),
        (BACKEND, "{name: store, namespace: other, port: 80}"),
        ("{name: certificate}", "{name: elsewhere}"),
        (CHECK, "authentication: {anyOf: [{basic: {secretRef: {name: elsewhere}}}]}"),
    ] {
        assert_says("lint", &[replaced], 0, "ResolvedRefs is False");
    }
}

#[test]
fn lint_only_warns_about_a_parent_that_a_served_route_does_not_need() {
    let replaced = [
        ("protocol: HTTP}", "protocol: HTTP, hostname: other.test}"),
        ("port: 443}]", "port: 443}, {name: web, port: 80}]"),
    ];
    assert_says("lint", &replaced, 0, "NoMatchingListenerHostname");
}

#[test]
fn lint_fails_for_a_match_on_a_header_that_the_policy_writes() {
    let matching = ("{value: /admin}", "{value: /admin}, headers: [{name: x-user, value: ada}]");
    assert_says("lint", &[matching, (CHECK, WRITES_USER)], 1, "matches the header `x-user`");
}

#[test]
fn lint_fails_for_each_missing_target_of_a_guard() {
    let misspelled = (TARGET, "kind: HTTPRoute, name: admni}");
    let second = format!("{TARGET}, {{group: gateway.networking.k8s.io, kind: HTTPRoute, name: gone}}");
    let limit = [
        misspelled,
        ("kind: AccessPolicy", "kind: RateLimitPolicy"),
        (CHECK, "limits: [{name: all, requests: 1, per: 1s}]"),
    ];
    assert_says("lint", &[misspelled], 1, "does not protect it; did you mean `admin`?");
    assert_says("lint", &limit, 1, "spec.targetRefs[0]");
    assert_says("lint", &[(TARGET, &second)], 1, "spec.targetRefs[1]");
    assert_says(
        "lint",
        &[("{name: office}", "{name: office, namespace: other}")],
        1,
        "`other/admin` does not exist",
    );
    assert_says(
        "lint",
        &[(TARGET, "kind: HTTPRoute, name: admin, sectionName: gone}")],
        1,
        "no rule named `gone`",
    );
}
