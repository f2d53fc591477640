//! `diff` hides no changed field of anything that protects, and understates no opening.

use postern_support::folder::Folder;
use postern_support::run::changed;

use super::seen;

const EXEMPTION: &str = "{path: {type: Exact, value: /api/health}}";

/// Returns what `diff` says about edits of the fixture. Both versions have the `common` ones.
fn diff(test: &str, common: &[(&str, &str)], edits: &[(&str, &str)]) -> String {
    let [own, other] = ["shop.test", "other.test"]
        .map(|name| rcgen::generate_simple_self_signed([name.to_owned()]).expect("a certificate"));
    let [old, new] = [common, &[common, edits].concat()].map(|edits| {
        changed("guarded.yaml", edits)
            .replace("@certificate", &own.cert.pem().escape_default().to_string())
            .replace("@key", &own.signing_key.serialize_pem().escape_default().to_string())
            .replace("@other", &other.cert.pem().escape_default().to_string())
    });
    let folder = Folder::with(test, &[("shop.yaml", &old)]);
    let seen = seen(&format!("diff {} -", folder.file().display()), &new);
    assert!(seen.contains("exit code: 1") && !seen.contains("error"), "{edits:?}: {seen}");
    seen
}

#[test]
fn no_change_hides_another_one() {
    let edits = [
        ("clockSkew: 21s", "clockSkew: 901s", "clockSkew: 901000"),
        ("audiences: [api]", "audiences: [api, guests]", "api or guests"),
        ("[x-email]", "[x-mail]", "x-mail"),
        ("[x-wiki]", "[x-page]", "x-page"),
        ("request: 11s", "request: 12s", "12s"),
        ("clockSkew: 22s", "clockSkew: 902s", "clockSkew: 902000"),
        ("audiences: [plans]", "audiences: [offers]", "for offers"),
        ("key: first", "key: second", "Secret keys, key second"),
        ("requests: 10", "requests: 20", "20 requests"),
        ("maxKeys: 2048", "maxKeys: 1024", "maxKeys: 1024"),
        ("10.8.0.0/16", "128.0.0.0/1", "128.0.0.0/1"),
        ("hostname: auth.test", "hostname: any.test", "any.test"),
        ("ca.crt: \"", "ca.crt: \"@other", "+ CERTIFICATE with SHA-256"),
        ("AllowValidOnly", "AllowInsecureFallback", "insecureFallback: true"),
        ("10.9.0.0/16", "192.0.0.0/2", "192.0.0.0/2"),
    ];
    let all = edits.map(|(old, new, _)| (old, new));
    let together = diff("hidden", &[], &all);
    let renamed = diff(
        "hidden",
        &[][..],
        &[&all[..], &[("name: tokens", "name: renamed"), ("name: all", "name: every")]].concat(),
    );
    for (old, new, shown) in edits {
        for seen in [&diff("hidden", &[], &[(old, new)]), &together, &renamed] {
            assert!(seen.contains(shown), "no `{shown}` in {seen}");
        }
    }
}

#[test]
fn headline_says_what_opens() {
    for (old, new, headline) in [
        (EXEMPTION, "{path: {value: /}}", "-> open"),
        (EXEMPTION, "{path: {value: /api/}}", "-> open"),
        (
            EXEMPTION,
            "{path: {value: /api/health}}",
            "-> open for PathPrefix /api/health, otherwise login required",
        ),
        (EXEMPTION, "{method: POST}", "-> open for PathPrefix /, method POST, otherwise login required"),
        (
            EXEMPTION,
            "{path: {type: RegularExpression, value: .*}}",
            "-> open for RegularExpression .*, otherwise login required",
        ),
        ("10.2.0.0/16", "0.0.0.0/0", "with other checks that may admit more"),
        ("  authorization:", "#", "with other checks that may admit more"),
        ("  external:", "#", "with other checks that may admit more"),
        ("clockSkew: 21s", "clockSkew: 9999h", "with other checks that may admit more"),
        (EXEMPTION, "{path: {value: /elsewhere}}", "with other checks"),
        (", 10.2.0.0/16", "", "with other checks"),
        ("[DELETE]}", "[DELETE]}, {methods: [PUT]}", "with other checks"),
    ] {
        let seen =
            diff("headlines", &[("[{name: web}]\n", "[{name: web, sectionName: http}]\n")], &[(old, new)]);
        let line = seen.lines().find(|line| line.starts_with("  GET http://shop.test/api: login required"));
        assert!(line.is_some_and(|line| line.ends_with(headline)), "no `{headline}` for `{new}` in {seen}");
    }
}

#[test]
fn other_guards_have_headlines_too() {
    let without_tokens =
        [("name: app, sectionName: api", "name: nothing"), ("claims: {", "claims: {optional: true, ")];
    for (common, edit, headline) in [
        (&without_tokens[..], ("AllowValidOnly", "AllowInsecureFallback"), "login required -> open"),
        (
            &without_tokens[..],
            ("    filters:\n    - {type: ExternalAuth", "#"),
            "/wiki: service decides -> open",
        ),
        (&[][..], ("mode: Enforce", "mode: Audit"), "limit clients no longer enforced"),
        (
            &[][..],
            ("kind: Service, name: auth", "kind: Service, name: typo"),
            "backend shop/auth:443: TLS -> cleartext",
        ),
    ] {
        let seen = diff("other-guards", common, &[edit]);
        assert!(seen.contains(headline), "no `{headline}` in {seen}");
    }
}
