//! Certificates with their private keys, which never appear in logs, dumps or debug output.

use serde::{Deserialize, Serialize};

use crate::{ObjectKey, SecretText};

/// The Secret that holds a certificate.
pub type CertificateKey = ObjectKey;

/// A certificate chain and its private key. Translation has checked that they belong together.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Certificate {
    /// The chain in PEM, leaf first.
    pub chain: String,
    /// The key in PEM.
    pub key: PrivateKey,
}

/// A private key in PEM.
pub type PrivateKey = SecretText;
