//! Stand-ins for the CRDs of other projects. The operator watches their objects only where these CRDs exist.

use k8s_openapi::api::rbac::v1::PolicyRule;
use k8s_openapi::apiextensions_apiserver::pkg::apis::apiextensions::v1::CustomResourceDefinition;
use kube::Api;
use serde_json::{Value, json};

use crate::cluster::{Cluster, Error};
use crate::script::script;

/// The label by which the stand-ins are deleted, so that a real CRD stays.
const LABEL: &str = "postern.test/stand-in";
/// The one CRD among them of which the fixture has an object, since the operator writes its status.
const POOLS: &str = "inferencepools.inference.networking.k8s.io";

/// Creates each missing CRD of another project that the rules name.
pub async fn install(cluster: &Cluster, rules: &[PolicyRule]) -> Result<(), Error> {
    let crds = Api::<CustomResourceDefinition>::all(cluster.client.clone());
    let of_crds = rules
        .iter()
        .filter(|rule| rule.resources.iter().flatten().any(|it| it == "customresourcedefinitions"));
    for (number, name) in of_crds.flat_map(|rule| rule.resource_names.iter().flatten()).enumerate() {
        let is_foreign = name == POOLS || !name.ends_with("k8s.io") && !name.ends_with(".postern.dev");
        if is_foreign && crds.get_metadata_opt(name).await?.is_none() {
            // The operator finds a kind by its group and plural, so the name of a kind without objects only has to be unique.
            let kind = if name == POOLS { "InferencePool".to_owned() } else { format!("StandIn{number}") };
            cluster.create_one(stand_in(name, &kind)).await?;
        }
    }
    Ok(())
}

/// Deletes the stand-ins, and waits until they are gone.
pub async fn remove() -> Result<(), Error> {
    script("e2e/cluster", &["kubectl", "delete", "crd", "--selector", LABEL]).await.map(drop)
}

fn stand_in(name: &str, kind: &str) -> Value {
    let (plural, group) = name.split_once('.').unwrap_or_default();
    // The API server refuses a group below k8s.io without this annotation.
    let annotations = json!({ "api-approved.kubernetes.io": "unapproved, for a test" });
    let version = json!({
        "name": "v1", "served": true, "storage": true, "subresources": { "status": {} },
        "schema": { "openAPIV3Schema": { "type": "object", "x-kubernetes-preserve-unknown-fields": true } },
    });
    json!({
        "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
        "metadata": { "name": name, "labels": { LABEL: "true" }, "annotations": annotations },
        "spec": { "group": group, "scope": "Namespaced", "names": { "kind": kind, "plural": plural }, "versions": [version] },
    })
}
