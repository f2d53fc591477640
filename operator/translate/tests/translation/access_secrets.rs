//! The Secrets of AccessPolicies: their values stay out of statuses and dumps, and a revoked credential stops working.

use std::collections::BTreeSet;

use postern_config::{AccessPolicy, ObjectKey, with_secrets_exposed};
use postern_translate::kinds::Kind;
use postern_translate::snapshot::Snapshot;
use postern_translate::{Referred, Translation, Translator, credential, translate};
use postern_translate_support::given;
use serde_json::{Value, json};

/// A well-formed hash. Like all secret values here, it contains `MARKED`.
const USER: &str = "ada:{SHA}MARKEDMARKEDMARKEDMARKEDAAA=";

const OBJECTS: &str = "
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: staff, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  authentication: {anyOf: [{basic: {secretRef: {name: users}}}, {apiKey: {secretRefs: [{name: keys}]}}]}
";

fn with(file: &str, keys: &Value) -> Snapshot {
    let secret = |name: &str, data: &Value| {
        let metadata = json!({ "name": name, "namespace": "shop" });
        json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": data })
    };
    let (users, keys) = (secret("users", &json!({ "auth": file })), secret("keys", keys));
    given::snapshot(&format!("{OBJECTS}---\n{users}\n---\n{keys}\n"))
}

fn policy(translation: &Translation) -> &AccessPolicy {
    let plan = translation.plans.get(&ObjectKey::new("shop", "web")).expect("a plan");
    plan.config.access_policies.values().next().expect("a policy")
}

#[test]
fn values_are_in_no_status_and_no_dump() {
    let keys = json!({ "acme": "MARKED" });
    for (file, keys, is_valid) in [
        (format!("{USER}\nMARKED\nbob:MARKED\neve:$2y$MARKED"), keys.clone(), true),
        ("ada:MARKED".into(), keys.clone(), false),
        (format!("{USER}\nMARKED\n{}", "#".repeat(credential::MAX_CREDENTIAL)), keys, true),
        (USER.into(), json!({ "acme": "MARKED\nMARKED" }), false),
        (USER.into(), json!({ "acme": "MARKED", "zenith": "MARKED" }), false),
    ] {
        let translation = translate(&with(&file, &keys));
        assert_eq!(policy(&translation).fault.is_none(), is_valid, "{keys}: {:?}", policy(&translation));
        let shown = format!("{translation:?} {}", json!(policy(&translation)));
        assert!(shown.contains("shop/users") || shown.contains("shop/keys"), "no message: {shown}");
        assert!(!shown.contains("MARKED"), "{shown}");
    }
}

#[test]
fn data_planes_get_the_digests_of_keys() {
    let translation = translate(&with(USER, &json!({ "acme": "abc\r\n" })));
    let (sent, _) = with_secrets_exposed(|| json!(policy(&translation)));
    let digest = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
    assert_eq!(sent["authentication"][1]["method"]["apiKey"]["names"], json!({ digest: "acme" }));
    assert!(!format!("{translation:?} {}", json!(policy(&translation))).contains(digest));
}

#[test]
fn earlier_contents_of_a_secret_are_not_used() {
    let (keys, mut translator) = (json!({ "acme": "MARKED" }), Translator::default());
    for broken in [given::snapshot(OBJECTS), with("", &keys), with(USER, &json!({}))] {
        assert_eq!(policy(&translator.translate(&with(USER, &keys))).authentication.len(), 2);
        let translation = translator.translate(&broken);
        let AccessPolicy { fault, authentication, .. } = policy(&translation);
        assert_eq!(fault.as_ref().map(|it| it.reason.as_str()), Some("ReferenceUnresolved"));
        assert_eq!(authentication, &[]);
    }
}

#[test]
fn a_new_or_edited_policy_does_not_wait_for_its_secrets() {
    let name = (Kind::AccessPolicy, ObjectKey::new("shop", "staff"));
    let objects = given::snapshot(OBJECTS).objects;
    let secrets = ["keys", "users"].map(|name| (Kind::Secret, ObjectKey::new("shop", name)));
    assert_eq!(Referred::named_by(&objects, &name), BTreeSet::from(secrets));
    let edited = given::snapshot(&OBJECTS.replace("name: users", "name: admins")).objects;
    assert!(Referred::adds_guard(&Default::default(), &objects, &name));
    assert!(Referred::adds_guard(&objects, &edited, &name));
    assert!(!Referred::adds_guard(&objects, &objects, &name));
}
