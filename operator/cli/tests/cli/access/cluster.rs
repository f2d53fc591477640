//! AccessPolicies in a cluster, whose Secrets are never read.

use postern_translate::snapshot::CONTROLLER_NAME;
use serde_json::json;

use super::{edited, json, seen};
use crate::cluster::Cluster;

fn start(name: &str, edits: &[(&str, &str)], permits: fn(&str) -> bool) -> (Cluster, String) {
    serving(name, &edited(edits), permits)
}

/// Starts a cluster with these objects, and returns the options that lead to it.
pub fn serving(name: &str, objects: &str, permits: fn(&str) -> bool) -> (Cluster, String) {
    let installed = format!(
        "---
{{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {{name: gateways.gateway.networking.k8s.io}}}}
---
{{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {{name: postern}}, spec: {{controllerName: {CONTROLLER_NAME}}}}}
"
    );
    let cluster = Cluster::start(name, &[objects, &installed].concat(), permits);
    let options = format!("--cluster --kubeconfig {}", cluster.kubeconfig.display());
    (cluster, options)
}

#[test]
fn policies_are_valid_without_a_look_at_secrets() {
    for (name, edits) in
        [("access", &[][..]), ("access-key", &[("{name: users}", "{name: users, key: auth}")])]
    {
        let (_cluster, options) = start(name, edits, |path| {
            assert!(!path.contains("secrets"), "{path}");
            true
        });
        assert_eq!(json(&format!("policy {options}"), ""), json("policy -f -", &edited(edits)));
        assert_eq!(json(&format!("diff {options} -"), &edited(edits)), json!([]));
        let status = seen(&format!("status accesspolicy {options}"), "");
        assert!(status.contains("shop/staff") && !status.contains("Secret"), "{status}");
    }
}

#[test]
fn secret_that_the_cluster_calls_unusable_is_not_assumed_to_be_valid() {
    let spec = "secretRefs: [{name: clients}]}}]}";
    let status = format!(
        "{spec}
status:
  ancestors:
  - ancestorRef: {{group: gateway.networking.k8s.io, kind: Gateway, name: web}}
    controllerName: {CONTROLLER_NAME}
    conditions: [{{type: ResolvedRefs, status: 'False', reason: ReferenceUnresolved, message: 'Secret `shop/clients` has no API key'}}]"
    );
    let (_cluster, options) = start("access-secret", &[(spec, &status)], |_| true);
    let protection = |path: &str| {
        json(&format!("route {options} http://shop.test{path}"), "")["access"]["protection"].clone()
    };
    assert_eq!([protection("/api"), protection("/admin")], ["closed", "login"]);
}

#[test]
fn policies_that_may_not_be_read_are_said_and_break_no_rule() {
    let (_cluster, options) = start("access-forbidden", &[], |path| !path.contains("accesspolicies"));
    let seen = seen(&format!("route {options} http://shop.test/api"), "");
    assert!(seen.contains("may seem open") && !seen.contains("invalid_policy"), "{seen}");
}
