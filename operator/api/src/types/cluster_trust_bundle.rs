//! `ClusterTrustBundle`: certificates of authorities for the whole cluster.

use serde::{Deserialize, Serialize};

use super::{CERTIFICATES_GROUP, Kind};

/// `ClusterTrustBundle.spec`, as far as it is read. All versions of the kind have it in common.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ClusterTrustBundleSpec {
    /// The certificates in PEM.
    pub trust_bundle: String,
}

impl Kind for ClusterTrustBundleSpec {
    const GROUP: &'static str = CERTIFICATES_GROUP;
    const KIND: &'static str = "ClusterTrustBundle";
    const VERSION: &'static str = "v1";
    type Status = ();
}
