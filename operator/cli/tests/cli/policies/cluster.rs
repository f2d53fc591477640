//! Policies in a cluster, with all permissions and with few.

use super::{edited, json, seen};
use crate::cluster::Cluster;

const INSTALLED: &str = "---
{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: gateways.gateway.networking.k8s.io}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {name: postern}, spec: {controllerName: CONTROLLER}}
";

fn start(name: &str, edits: &[(&str, &str)], permits: fn(&str) -> bool) -> (Cluster, String) {
    let installed = INSTALLED.replace("CONTROLLER", postern_translate::snapshot::CONTROLLER_NAME);
    let cluster = Cluster::start(name, &(edited(edits) + &installed), permits);
    let options = format!("--cluster --kubeconfig {}", cluster.kubeconfig.display());
    (cluster, options)
}

#[test]
fn cluster_has_the_settings_of_its_manifests_without_a_look_at_secrets() {
    let (_cluster, options) = start("policies", &[], |path| {
        assert!(!path.contains("secrets"), "{path}");
        true
    });
    assert_eq!(json(&format!("policy {options}"), ""), json("policy -f policies.yaml", ""));
    let route = json(&format!("route {options} http://a.test/api"), "");
    assert_eq!(route["filters"], json("route -f policies.yaml http://a.test/api", "")["filters"]);
    assert_eq!(json(&format!("diff {options} -"), &edited(&[])), serde_json::json!([]));
    let page = "{apiVersion: v1, kind: ConfigMap, metadata: {name: pages}, data: {sorry.html: Later}}";
    assert_eq!(json(&format!("diff {options} -"), page)[0]["settings"][0]["name"], "errorResponses");
}

#[test]
fn what_may_not_be_read_is_said_and_breaks_no_rule() {
    let (_cluster, options) = start("policies-forbidden", &[], |path| {
        !["configmaps", "httpfilters", "backendpolicies"].iter().any(|plural| path.contains(plural))
    });
    let seen = seen(&format!("policy {options} --route api"), "");
    for text in ["exit code: 0", "list BackendPolicy, HTTPFilter objects", "read ConfigMap shop/pages"] {
        assert!(seen.contains(text), "no `{text}` in {seen}");
    }
    assert!(seen.contains("errorResponses") && !seen.contains("loadBalancing"), "{seen}");
    let route = json(&format!("route {options} http://a.test/api"), "");
    assert_eq!(route["backends"][0]["backend"], "shop/cart:8080", "{route:#}");
    assert_eq!(json(&format!("lint {options}"), ""), serde_json::json!([]));
}

#[test]
fn secret_that_the_cluster_calls_missing_is_not_assumed_to_be_there() {
    let status = "prefix: \"Bearer \"}
status:
  ancestors:
  - ancestorRef: {group: gateway.networking.k8s.io, kind: Gateway, name: web}
    controllerName: CONTROLLER
    conditions: [{type: ResolvedRefs, status: 'False', reason: ReferenceUnresolved, message: gone}]";
    let status = status.replace("CONTROLLER", postern_translate::snapshot::CONTROLLER_NAME);
    let (_cluster, options) = start("policies-secret", &[("prefix: \"Bearer \"}", &status)], |_| true);
    let route = json(&format!("route {options} http://a.test/api"), "");
    assert_eq!(route["replaced"]["status"], 500, "{route:#}");
}
