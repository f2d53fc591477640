//! Certificates and CAs, read from the Secrets, ConfigMaps and ClusterTrustBundles that objects refer to.

pub(crate) mod authorities;
pub(crate) mod certificates;
mod keys;
pub(crate) mod names;
pub(crate) mod options;
pub(crate) mod revocation;
