//! Common slips in manifests get a message with their fix.

use postern_support::transcript::{run, transcript};

const EXAMPLE: &str = include_str!("../../../../../docs/quickstart.yaml");

#[track_caller]
fn is_told(manifests: &str, expected: &str) {
    let seen = transcript("", &run("status --quiet -f -", manifests));
    assert!(seen.contains(expected) && seen.contains("exit code: 1"), "expected `{expected}` in\n{seen}");
}

#[test]
fn slips_in_the_example_are_named() {
    for (right, wrong, expected) in [
        ("{ name: orders,", "{ name: ordres,", "did you mean Service `orders`"),
        ("---\n", "", "put a line with `---` between two objects"),
        ("gatewayClassName: ", "gatewayClassName:\u{a0}", "line 9 has a no-break space (U+00A0)"),
        ("port: 80", "port:\u{2003}80", "line 12 has a Unicode space (U+2003)"),
    ] {
        is_told(&EXAMPLE.replacen(right, wrong, 1), expected);
    }
}

#[test]
fn slips_in_policies_are_named() {
    let policy = |route: &str, compression: &str| {
        format!(
            "{EXAMPLE}---\napiVersion: postern.dev/v1alpha1\nkind: TrafficPolicy\nmetadata: {{name: small, namespace: cafe}}\n\
             spec: {{targetRefs: [{{group: gateway.networking.k8s.io, kind: HTTPRoute, name: {route}}}], compression: {compression}}}"
        )
    };
    is_told(&policy("menu", "true"), "write `{}` for the defaults");
    is_told(&policy("gone", "{}"), "\nTrafficPolicy cafe/small: Accepted is False");
}

#[test]
fn paths_in_secrets_are_not_read() {
    let example =
        EXAMPLE.replace("protocol: HTTP", "protocol: HTTPS\n      tls: {certificateRefs: [{name: web}]}");
    for field in ["data", "stringData"] {
        let secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: web, namespace: cafe}";
        is_told(
            &format!("{example}---\n{secret}\n{field}: {{tls.crt: fullchain.pem, tls.key: ./privkey.pem}}"),
            "paths are not read",
        );
    }
}
