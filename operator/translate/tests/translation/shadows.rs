//! The work that it takes to find shadowed routes. The tests of the command line and of the operator check the results.

use postern_translate::shadows::Shadows;
use postern_translate::translate;
use postern_translate_support::given;

fn route(name: &str, parent: &str, path: &str) -> String {
    format!(
        "---\napiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nmetadata: {{name: {name}, namespace: shop}}\n\
         spec: {{parentRefs: [{parent}], rules: [{{matches: [{{path: {{value: {path}}}}}]}}]}}\n"
    )
}

#[test]
fn routes_without_a_conflict_are_analyzed_once_for_all_their_listeners() {
    let listeners = (80..100).map(|port| format!("{{name: port-{port}, port: {port}, protocol: HTTP}}"));
    let gateway = format!(
        "apiVersion: gateway.networking.k8s.io/v1\nkind: Gateway\nmetadata: {{name: web, namespace: shop}}\n\
         spec: {{gatewayClassName: postern, listeners: [{}]}}\n",
        Vec::from_iter(listeners).join(", ")
    );
    let manifests = [
        gateway,
        route("cart", "{name: web}", "/cart"),
        route("menu", "{name: web}", "/menu"),
        route("second-menu", "{name: web, sectionName: port-90}", "/menu"),
    ];
    let mut shadows = Shadows::default();
    // Without time, only two groups are analyzed.
    let found = shadows.follow(&translate(&given::snapshot(&manifests.concat())), &|| false);
    assert!(shadows.is_complete());
    assert_eq!(Vec::from_iter(found.keys().map(|name| name.key.to_string())), ["shop/second-menu"]);
}
