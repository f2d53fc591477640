//! The CustomResourceDefinitions of the kinds that the fake API server has.

use serde_json::{Value, json};

use super::server::State;
use super::{Cluster, Key, kinds};

/// The versions that a kind may be served in.
const VERSIONS: [&str; 5] = ["v1", "v1beta1", "v1alpha3", "v1alpha2", "v1alpha1"];

impl Cluster {
    /// Serves a CRD for every kind that is installed. Without this, there are only the CRDs that a test has put.
    pub fn serve_crds(&self) {
        self.state().has_crds = true;
    }
}

impl State {
    /// Returns the CRD with this key, if its kind is installed.
    pub(super) fn crd(&self, [resource, _, name]: &Key) -> Option<Value> {
        let (plural, group) = name.split_once('.')?;
        if !self.has_crds || resource != "customresourcedefinitions" || self.missing.contains(plural) {
            return None;
        }
        let kind_in = |version: &str| {
            kinds::of_version(&format!("{group}/{version}")).into_iter().find(|kind| kind.1 == plural)
        };
        let (kind, _) = VERSIONS.into_iter().find_map(kind_in)?;
        let versions = VERSIONS.into_iter().filter(|version| kind_in(version).is_some());
        let versions = versions.map(|version| json!({ "name": version, "served": true, "storage": true }));
        let annotations = json!({
            "gateway.networking.k8s.io/bundle-version": "v1.7.0", "gateway.networking.k8s.io/channel": "standard",
        });
        Some(json!({
            "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": { "name": name, "annotations": annotations },
            "spec": {
                "group": group, "names": { "kind": kind, "plural": plural }, "scope": "Namespaced",
                "versions": Vec::from_iter(versions),
            },
            "status": { "conditions": [{ "type": "Established", "status": "True" }] },
        }))
    }
}
