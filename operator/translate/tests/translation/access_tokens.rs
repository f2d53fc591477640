//! The methods `jwt` and `oidc`: each mistake closes the policy and names its field, and Secrets stay out of statuses and dumps.

use postern_config::{AccessPolicy, ObjectKey, with_secrets_exposed};
use postern_translate::kinds::Kind;
use postern_translate::snapshot::Infrastructure;
use postern_translate::{Referred, Translation, translate};
use postern_translate_support::given;
use serde_json::json;
use sha2::{Digest, Sha256};

/// All secret values contain `MARKED`.
const OBJECTS: &str = r#"
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: v1
kind: Service
metadata: {name: login, namespace: auth}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ca, namespace: shop}
data: {ca.crt: "-----BEGIN CERTIFICATE-----\n!\n-----END CERTIFICATE-----\n", root.pem: "@certificate ca.example"}
---
apiVersion: v1
kind: Secret
metadata: {name: values, namespace: shop}
stringData:
  jwks: '{"keys": [{"kty": "oct", "k": "MARKEDMARKEDMARKEDMARKEDMARKEDMARKEDMARKEDMARKED"}]}'
  short: '{"keys": [{"kty": "oct", "kid": "MARKED", "k": "MARKEDAA"}]}'
  client-secret: "MARKED\r\n"
  lines: "MARKED\nMARKED"
  empty: " "
---
apiVersion: v1
kind: Secret
metadata: {name: sessions, namespace: shop}
stringData: {before: MARKED-before-with-32-bytes-or-more, current: MARKED-current-with-32-bytes-or-more}
---
apiVersion: v1
kind: Secret
metadata: {name: weak, namespace: shop}
stringData: {before: MARKED, current: MARKED-current-with-32-bytes-or-more}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: staff, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
"#;

fn accepting(methods: &str) -> Translation {
    translate(&given::snapshot(&format!("{OBJECTS}  authentication: {{anyOf: [{methods}]}}\n")))
}

fn policy(translation: &Translation) -> &AccessPolicy {
    let plan = translation.plans.get(&ObjectKey::new("shop", "web")).expect("a plan");
    plan.config.access_policies.values().next().expect("a policy")
}

fn jwt(fields: &str) -> String {
    format!("{{jwt: {{issuer: 'https://a.example', {fields}}}}}")
}

fn oidc(fields: &str) -> String {
    format!("{{oidc: {{issuer: 'https://a.example', clientID: shop, {fields}}}}}")
}

#[test]
fn mistakes_close_the_policy_and_name_their_field() {
    let callback = |url: &str| oidc(&format!("callbackURL: '{url}', session: {{cookieDomain: b.example}}"));
    let two_logins = [oidc("scopes: []"), oidc("scopes: []")].join(", ");
    for (methods, expected) in [
        ("{jwt: {issuer: batch}}".into(), "jwt.issuer` is `batch`: use an https URL"),
        (
            jwt("keys: {url: 'http://a.example'}"),
            "jwt.keys.url` is `http://a.example`, which is not encrypted",
        ),
        (oidc("parameters: [{name: max_age, value: 5m}]"), "parameters[0].value` is `5m`"),
        (jwt("types: ['*+jwt']"), "jwt.types[0]` is `*+jwt`"),
        (jwt("provider: {tokenSecretRef: {name: values, key: lines}}"), "has control characters in `lines`"),
        (callback("https://ab.example/back"), "set `session.cookieDomain`"),
        (callback("https://b.example"), "add a path"),
        (callback("https://b.example/back?a"), "without a query"),
        (callback("https://b.example:443/back"), "without the default port"),
        (callback("https://b.example/oauth2/logout"), "use two different paths"),
        (
            oidc("endpoints: {token: 'http://a.example'}"),
            "endpoints.token` is `http://a.example`, which is not",
        ),
        (oidc("endpoints: {authorization: 'http://a.example'}"), "use https, as the issuer does"),
        (jwt("algorithms: [RS256, HS256]"), "jwt.algorithms[1]` is HS256"),
        (
            jwt("keys: {secretRef: {name: values, key: short}}"),
            "Secret `shop/values` cannot be used because of `short`",
        ),
        (
            jwt("keys: {secretRef: {name: values, key: lines}}"),
            "Secret `shop/values` cannot be used because of `lines`",
        ),
        (jwt("keys: {secretRef: {name: weak}}"), "jwt.keys.secretRef`: Secret `shop/weak` has no key `jwks`"),
        (
            jwt("provider: {caCertificateRef: {name: ca}}"),
            "caCertificateRef`: ConfigMap `shop/ca` holds malformed PEM",
        ),
        (
            jwt("provider: {caCertificateRef: {name: ca, key: a}}"),
            "ConfigMap `shop/ca` has no certificate in a",
        ),
        (jwt("provider: {backendRef: {name: login, namespace: auth, port: 80}}"), "ReferenceGrant"),
        (jwt("claimsToHeaders: [{claim: a, header: Authorization}]"), "[0].header` is `Authorization`"),
        (jwt("claimsToHeaders: [{claim: a, header: X_Forwarded_For}]"), "[0].header` is `X_Forwarded_For`"),
        (
            jwt("claimsToHeaders: [{claim: a, header: x-a}, {claim: b, header: X_A}]"),
            "[1].header` repeats `X_A`",
        ),
        (
            jwt("from: [{header: x-a}], claimsToHeaders: [{claim: a, header: x-a}]"),
            "from which it also reads tokens",
        ),
        ("{oidc: {issuer: 'http://a.example', clientID: a}}".into(), "oidc.issuer` is `http://a.example`"),
        (two_logins, "anyOf[1].oidc` is a second login"),
        (oidc("clientSecretRef: {name: values, key: lines}"), "has control characters in `lines`"),
        (oidc("clientSecretRef: {name: values, key: empty}"), "has no text in `empty`"),
        (oidc("scopes: [email groups]"), "oidc.scopes[0]` is `email groups`"),
        (oidc("parameters: [{name: Redirect_URI, value: a}]"), "oidc.parameters[0].name` is `Redirect_URI`"),
        (oidc("paths: {callback: /oauth2/logout}"), "are both `/oauth2/logout`"),
        (oidc("paths: {callback: '/a?b'}"), "oidc.paths.callback` is `/a?b`"),
        (oidc("paths: {logout: /a/../b}"), "oidc.paths.logout` is `/a/../b`"),
        (oidc("paths: {afterLogout: //b.example}"), "oidc.paths.afterLogout` is `//b.example`"),
        (oidc("paths: {afterLogout: /oauth2/logout}"), "which the login answers itself"),
        (oidc("session: {secretRef: {name: values}}"), "Secret `shop/values` has no key `current`"),
        (oidc("session: {secretRef: {name: weak}}"), "has fewer than 32 bytes in `before`"),
    ] {
        let translation = accepting(&methods);
        let AccessPolicy { fault, authentication, written_headers, .. } = policy(&translation);
        let message = fault.as_ref().map_or("", |it| &it.message);
        assert!(message.contains(expected), "{methods}: {message}");
        assert_eq!(authentication, &[], "{methods}");
        assert!(!written_headers.contains(&"authorization".into()), "{methods}");
        assert!(!format!("{translation:?}").contains("MARKED"), "{methods}");
    }
}

/// This test opens no socket, so nothing is sent to these hosts.
#[test]
fn url_of_a_provider_is_accepted_only_where_data_planes_can_fetch_it() {
    let is_accepted = |method: &str, is_in_cluster: bool| {
        let mut snapshot = given::snapshot(&format!("{OBJECTS}  authentication: {{anyOf: [{method}]}}\n"));
        snapshot.settings.infrastructure = is_in_cluster.then(Infrastructure::default);
        policy(&translate(&snapshot)).fault.as_ref().is_none_or(|it| {
            assert!(!it.message.contains("MARKED"), "{}", it.message);
            // The Service is not permitted, which is reported only if the fields are valid.
            it.message.contains("ReferenceGrant")
        })
    };
    // From files, in a cluster, and in a cluster through a backend.
    for (urls, expected) in [
        ("https://a.example https://A.example.:8443/b/ https://192.0.2.1", [true, true, true]),
        (
            "http://localhost:1 http://a.localhost http://127.0.0.2 http://[::1]:80 https://localhost. https://[::ffff:127.0.0.1]",
            [true, false, true],
        ),
        (
            "http://a.example http://localhost.example https://a.b.svc https://a.b.svc.Cluster.local.",
            [false, false, true],
        ),
        ("https://169.254.0.1 https://0.0.0.0 https://[fe80::1] https://a_b.example", [false, false, true]),
        (
            "a.example /a ftp://a https://a#b https://u:MARKED@a https://u:MARKED@a#b https://a:0 https://a:99999 https://:1",
            [false, false, false],
        ),
    ] {
        for url in urls.split(' ') {
            for start in [
                format!("jwt: {{issuer: '{url}'"),
                format!("jwt: {{issuer: a, keys: {{url: '{url}'}}"),
                format!("oidc: {{issuer: '{url}', clientID: a"),
            ] {
                let backend = ", provider: {backendRef: {name: login, namespace: auth, port: 80}}";
                let found = [("", false), ("", true), (backend, true)]
                    .map(|(way, is_in_cluster)| is_accepted(&format!("{{{start}{way}}}}}"), is_in_cluster));
                assert_eq!(found, expected, "{start}");
            }
        }
    }
    assert!(!is_accepted("{jwt: {issuer: 'https://a.example?b'}}", false));
    assert!(is_accepted(&jwt("keys: {url: 'https://a.example?b'}"), false));
}

#[test]
fn only_data_planes_get_the_values_of_secrets() {
    let login = oidc("clientSecretRef: {name: values}, session: {secretRef: {name: sessions}}");
    let translation = accepting(&format!("{}, {login}", jwt("keys: {secretRef: {name: values}}")));
    let (sent, _) = with_secrets_exposed(|| json!(policy(&translation).authentication));
    assert!(sent[0]["method"]["jwt"]["keys"]["given"].as_str().is_some_and(|it| it.contains("MARKED")));
    assert_eq!(sent[1]["method"]["oidc"]["clientSecret"], "MARKED");
    let digest = |name| Sha256::digest(format!("MARKED-{name}-with-32-bytes-or-more")).to_vec();
    assert_eq!(sent[1]["method"]["oidc"]["session"]["keys"], json!([digest("current"), digest("before")]));
    assert!(!format!("{translation:?} {}", json!(policy(&translation))).contains("MARKED"));
}

#[test]
fn login_names_its_secrets_and_trusts_the_certificates_of_its_config_map() {
    let login = oidc(
        "clientSecretRef: {name: values}, session: {secretRef: {name: sessions}}, \
         provider: {caCertificateRef: {name: ca, key: root.pem}}",
    );
    let snapshot = given::snapshot(&format!("{OBJECTS}  authentication: {{anyOf: [{login}]}}\n"));
    let named = Referred::named_by(&snapshot.objects, &(Kind::AccessPolicy, ObjectKey::new("shop", "staff")));
    let expected = [(Kind::ConfigMap, "ca"), (Kind::Secret, "sessions"), (Kind::Secret, "values")];
    assert_eq!(Vec::from_iter(named), expected.map(|(kind, name)| (kind, ObjectKey::new("shop", name))));
    let translation = translate(&snapshot);
    let provider = policy(&translation).authentication[0].method.provider().expect("a provider");
    assert_eq!(provider.authorities.iter().flat_map(|it| it.matches("BEGIN CERTIFICATE")).count(), 1);
}

#[test]
fn edited_claims_filter_does_not_wait_for_its_secret() {
    let [old, new] = ["old", "new"].map(|secret| {
        let text = format!(
            "apiVersion: postern.dev/v1alpha1\nkind: HTTPFilter\nmetadata: {{name: plan, namespace: shop}}\n\
             spec: {{type: Claims, claims: {}}}",
            jwt(&format!("keys: {{secretRef: {{name: {secret}}}}}"))
        );
        given::snapshot(&text).objects
    });
    let name = (Kind::OwnFilter, ObjectKey::new("shop", "plan"));
    assert!(Referred::adds_guard(&old, &new, &name) && !Referred::adds_guard(&new, &new, &name));
}
