//! `ClusterTrustBundle`: CA certificates for the whole cluster.

use serde::{Deserialize, Serialize};

/// The fields of `ClusterTrustBundle.spec` that Postern reads. They are the same in all versions of the kind.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ClusterTrustBundleSpec {
    /// The certificates in PEM.
    pub trust_bundle: String,
}
