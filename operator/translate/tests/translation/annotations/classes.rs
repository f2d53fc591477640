//! Ingresses under the guards of a GatewayClass.

use postern_config::Protocol;
use postern_translate::{Translator, translate};
use postern_translate_support::traffic_policies::target;
use serde_json::json;

use super::{cluster, config, ingress, named, put};

#[test]
fn enforced_guard_of_the_class_closes_ssl_passthrough() {
    for (kind, mut spec) in [
        ("AccessPolicy", json!({ "csrf": {} })),
        ("RateLimitPolicy", json!({ "limits": [{ "name": "all", "concurrent": 9 }] })),
    ] {
        let mut snapshot = cluster(&[ingress("a/shop", "shop.test/", "web", &[("ssl-passthrough", "true")])]);
        let mut translator = Translator::default();
        spec["targetRefs"] = json!([target("GatewayClass/postern")]);
        for (mode, passes) in [("Audit", true), ("Enforce", false), ("Audit", true)] {
            spec["mode"] = mode.into();
            put(&mut snapshot, &named("postern.dev/v1alpha1", kind, "platform/p", json!({ "spec": spec })));
            let translation = translator.translate(&snapshot);
            let mut listeners = config(&translation).listeners.values();
            assert_eq!(listeners.any(|it| it.protocol == Protocol::TlsPassthrough), passes, "{kind} {mode}");
            assert_eq!(translation, translate(&snapshot), "{kind} {mode}");
        }
    }
}
