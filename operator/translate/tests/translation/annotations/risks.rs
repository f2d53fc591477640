//! Warnings about annotations that protect less than they seem to.

use postern_translate::snapshot::Infrastructure;
use postern_translate::translate;
use serde_json::json;

use super::{cluster, ingress, key, named, put, route, translated};

const OFFICE: [(&str, &str); 1] = [("whitelist-source-range", "10.0.0.0/8")];

#[test]
fn list_of_networks_behind_nodes_is_reported_for_its_ingress() {
    let mut snapshot = cluster(&[ingress("a/app", "x.test/", "web", &OFFICE)]);
    snapshot.settings.infrastructure = Some(Infrastructure::default());
    assert_eq!(translate(&snapshot).risks.iter().count(), 0);
    let reference =
        json!({ "group": "postern.dev", "kind": "PosternParameters", "name": "all", "namespace": "infra" });
    let spec = json!({ "controllerName": snapshot.settings.controller_name, "parametersRef": reference });
    let class = json!({
        "apiVersion": "gateway.networking.k8s.io/v1", "kind": "GatewayClass", "metadata": { "name": "postern" }, "spec": spec,
    });
    put(&mut snapshot, &class);
    for (service, text) in [
        (json!({ "externalTrafficPolicy": "Cluster" }), "may take every client"),
        (json!({ "type": "NodePort" }), "is refused"),
    ] {
        let parameters = json!({ "spec": { "service": service } });
        put(&mut snapshot, &named("postern.dev/v1alpha1", "PosternParameters", "infra/all", parameters));
        let translation = translate(&snapshot);
        let warnings = &translation.statuses.ingresses[&key("a/app")].warnings;
        let is_said = |message: &str| message.contains("addresses of nodes") && message.contains(text);
        assert!(warnings.iter().any(|warning| is_said(&warning.message)), "{warnings:?}");
    }
}

#[test]
fn route_to_the_service_of_a_protected_ingress_is_a_risk_but_a_second_ingress_is_not() {
    let translation = translated(&[
        ingress("a/app", "x.test/", "web", &OFFICE),
        ingress("a/hooks", "y.test/hooks", "web", &[]),
        route("a/new", "z.test", "a/web"),
    ]);
    assert_eq!(Vec::from_iter(translation.risks.iter().map(|found| &found.object)), [&key("a/new")]);
}
