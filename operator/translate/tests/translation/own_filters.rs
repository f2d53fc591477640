//! HTTPFilters: what golden files cannot show, because it takes large inputs or several translations.

use postern_config::{Filter, MAX_RESOURCE_SIZE, ObjectKey, Resource, RuleAction};
use postern_translate::kinds::Kind;
use postern_translate::snapshot::Snapshot;
use postern_translate::{Translation, Translator, translate};
use postern_translate_support::{given, object};
use serde_json::{Value, json};

/// Returns a Gateway with a route whose rules all name the filter with this spec.
fn snapshot(rules: usize, spec: Value) -> Snapshot {
    let mut snapshot = given::snapshot(
        "{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: web, namespace: shop},
          spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}}",
    );
    let metadata = json!({ "name": "app", "namespace": "shop" });
    let reference = json!({ "group": "postern.dev", "kind": "HTTPFilter", "name": "app" });
    let rules = vec![json!({ "filters": [{ "type": "ExtensionRef", "extensionRef": reference }] }); rules];
    let route = json!({ "apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute", "metadata": metadata,
        "spec": { "parentRefs": [{ "name": "web" }], "rules": rules } });
    let filter = json!({ "apiVersion": "postern.dev/v1alpha1", "kind": "HTTPFilter", "metadata": metadata, "spec": spec });
    for document in [route, filter] {
        snapshot.objects.insert(object(document));
    }
    snapshot
}

/// Returns the actions of the rules of the only route, and its size on the channel.
fn actions(translation: &Translation) -> (Vec<RuleAction>, usize) {
    let plan = translation.plans.values().next().expect("a Gateway");
    let (name, route) = plan.config.routes.iter().next().expect("a route");
    let size = Resource::Route(name.clone(), route.clone()).body().len();
    (route.rules.iter().map(|rule| rule.action.clone()).collect(), size)
}

#[test]
fn rules_beyond_the_size_limit_fail_alone() {
    // JSON takes six bytes for each of these characters.
    let body = json!({ "contentType": "text/plain", "text": "\u{1}".repeat(64 * 1024) });
    let spec = json!({ "type": "DirectResponse", "directResponse": { "bodies": [body] } });
    let (actions, size) = actions(&translate(&snapshot(16, spec)));
    assert!(size < MAX_RESOURCE_SIZE, "{size}");
    assert!(actions[..5].iter().all(|action| matches!(action, RuleAction::Forward { .. })));
    assert!(
        actions[5..]
            .iter()
            .all(|it| matches!(it, RuleAction::Fail(fault) if fault.message.contains("2 MiB")))
    );
}

#[test]
fn credential_follows_its_secret_and_fails_without_it() {
    let spec =
        json!({ "type": "Credential", "credential": { "secretRef": { "name": "api", "key": "token" } } });
    let (mut snapshot, mut translator) = (snapshot(1, spec), Translator::default());
    let long = "canary".repeat(3000);
    for (token, kind, expected) in [
        (Some("canary\r\n"), "Opaque", Some("canary")),
        (None, "Opaque", None),
        (Some("canary 2"), "Opaque", Some("canary 2")),
        (Some("canary\nx-admin: 1"), "Opaque", None),
        (Some(long.as_str()), "Opaque", None),
        (Some("\n"), "Opaque", None),
        (Some("canary"), "kubernetes.io/tls", None),
    ] {
        snapshot.objects.remove(Kind::Secret, &ObjectKey::new("shop", "api"));
        if let Some(token) = token {
            snapshot.objects.insert(object(json!({ "apiVersion": "v1", "kind": "Secret", "type": kind,
                "metadata": { "name": "api", "namespace": "shop" }, "stringData": { "token": token } })));
        }
        assert!(translator.is_affected(&snapshot));
        let translation = translator.translate(&snapshot);
        let sent = match &actions(&translation).0[0] {
            RuleAction::Forward { filters, .. } => match &filters[..] {
                [Filter::Credential(credential)] => Some(credential.value.expose().clone()),
                other => panic!("{other:?}"),
            },
            RuleAction::Fail(_) => None,
        };
        assert_eq!(sent.as_deref(), expected);
        assert!(!format!("{translation:?}").contains("canary"));
    }
}
