//! The CustomResourceDefinitions of Postern's own kinds.

use kube_core::CustomResourceExt;
use serde_json::{Value, json};

use super::{
    AccessPolicyResource, BackendPolicyResource, OwnFilterResource, RateLimitPolicyResource,
    TrafficPolicyResource,
};
use crate::kind::Kind;
use crate::types::parameters::schema::{crd as parameters_crd, tidy};

/// Returns the CRDs of all kinds in the group `postern.dev`.
pub fn crds() -> Vec<Value> {
    let policies = [
        Kind::TrafficPolicy,
        Kind::BackendPolicy,
        Kind::OwnFilter,
        Kind::AccessPolicy,
        Kind::RateLimitPolicy,
    ]
    .into_iter()
    .filter_map(policy_crd);
    [parameters_crd()].into_iter().chain(policies).collect()
}

/// Returns the CRD of AccessPolicy, RateLimitPolicy, TrafficPolicy, BackendPolicy or HTTPFilter; `None` for any other kind.
pub fn policy_crd(kind: Kind) -> Option<Value> {
    let crd = match kind {
        Kind::AccessPolicy => AccessPolicyResource::crd(),
        Kind::RateLimitPolicy => RateLimitPolicyResource::crd(),
        Kind::TrafficPolicy => TrafficPolicyResource::crd(),
        Kind::BackendPolicy => BackendPolicyResource::crd(),
        Kind::OwnFilter => OwnFilterResource::crd(),
        _ => return None,
    };
    let mut crd = serde_json::to_value(crd).expect("a CRD is plain data");
    tidy(&mut crd);
    let version = &mut crd["spec"]["versions"][0];
    if let Some(columns) = version["additionalPrinterColumns"].as_array_mut() {
        columns.extend(status_columns());
    }
    super::never_empty::make_nullable(kind, &mut version["schema"]["openAPIV3Schema"]["properties"]["spec"]);
    Some(crd)
}

/// Returns the columns that `kubectl get` shows for all policies and filters, after the column of their kind.
fn status_columns() -> [Value; 4] {
    [
        ("Accepted", "string", r#".status.ancestors[*].conditions[?(@.type=="Accepted")].status"#),
        ("Programmed", "string", r#".status.ancestors[*].conditions[?(@.type=="Programmed")].status"#),
        ("Reason", "string", r#".status.ancestors[*].conditions[?(@.status=="False")].reason"#),
        ("Age", "date", ".metadata.creationTimestamp"),
    ]
    .map(|(name, kind, path)| json!({ "jsonPath": path, "name": name, "type": kind }))
}
