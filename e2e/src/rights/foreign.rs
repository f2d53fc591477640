//! Stand-ins for the CRDs of other implementations. The operator watches their policies only where these CRDs exist.

use k8s_openapi::api::rbac::v1::PolicyRule;
use k8s_openapi::apiextensions_apiserver::pkg::apis::apiextensions::v1::CustomResourceDefinition;
use kube::Api;
use serde_json::{Value, json};

use crate::cluster::{Cluster, Error};
use crate::script::script;

/// The label by which the stand-ins are deleted, so that a real CRD stays.
const LABEL: &str = "postern.test/stand-in";

/// Creates each missing CRD of another implementation that the rules name.
pub async fn install(cluster: &Cluster, rules: &[PolicyRule]) -> Result<(), Error> {
    let crds = Api::<CustomResourceDefinition>::all(cluster.client.clone());
    let of_crds = rules
        .iter()
        .filter(|rule| rule.resources.iter().flatten().any(|it| it == "customresourcedefinitions"));
    for (number, name) in of_crds.flat_map(|rule| rule.resource_names.iter().flatten()).enumerate() {
        let is_foreign = !name.ends_with("k8s.io") && !name.ends_with(".postern.dev");
        if is_foreign && crds.get_metadata_opt(name).await?.is_none() {
            cluster.create_one(stand_in(name, number)).await?;
        }
    }
    Ok(())
}

/// Deletes the stand-ins, and waits until they are gone.
pub async fn remove() -> Result<(), Error> {
    script("e2e/cluster", &["kubectl", "delete", "crd", "--selector", LABEL]).await.map(drop)
}

/// The operator finds a kind by its group and plural, so the kind's name only has to be unique.
fn stand_in(name: &str, number: usize) -> Value {
    let (plural, group) = name.split_once('.').unwrap_or_default();
    let schema = json!({ "openAPIV3Schema": { "type": "object" } });
    json!({
        "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
        "metadata": { "name": name, "labels": { LABEL: "true" } },
        "spec": {
            "group": group, "scope": "Namespaced", "names": { "kind": format!("StandIn{number}"), "plural": plural },
            "versions": [{ "name": "v1", "served": true, "storage": true, "schema": schema }],
        },
    })
}
