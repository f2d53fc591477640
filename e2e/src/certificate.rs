//! Certificates for the hostnames of suites, and clients that trust them.

use std::sync::Arc;

use rcgen::{CertificateParams, KeyPair, PKCS_ECDSA_P256_SHA256};
use rustls::client::WantsClientCert;
use rustls::pki_types::CertificateDer;
use rustls::{ClientConfig, ConfigBuilder, RootCertStore};
use serde_json::{Value, json};
use tokio_rustls::TlsConnector;

use crate::cluster::Error;

/// A self-signed certificate for `*.example.com`.
pub struct Certificate {
    chain: String,
    key: String,
    /// Trusts this certificate and no other.
    pub client: TlsConnector,
}

impl Certificate {
    /// Creates a certificate with a new key.
    pub fn generate() -> Result<Self, Error> {
        // The suites' rates and limits are for P-256. rcgen's default is P-384, which makes handshakes slower.
        let signing_key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
        let cert = CertificateParams::new(["*.example.com".to_owned()])?.self_signed(&signing_key)?;
        let config = trust([cert.der().clone()])?.with_no_client_auth();
        Ok(Self {
            chain: cert.pem(),
            key: signing_key.serialize_pem(),
            client: TlsConnector::from(Arc::new(config)),
        })
    }

    /// Returns the Secret `certificate` with it.
    pub fn secret(&self, namespace: &str) -> Value {
        self.named_secret(namespace, "certificate")
    }

    /// Returns a Secret with it.
    pub fn named_secret(&self, namespace: &str, name: &str) -> Value {
        let mut secret = secret(name, &self.chain, &self.key);
        secret["metadata"]["namespace"] = namespace.into();
        secret
    }
}

/// Returns a Secret with a certificate and its key, both in PEM.
pub fn secret(name: &str, certificate: &str, key: &str) -> Value {
    json!({
        "apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/tls", "metadata": { "name": name },
        "stringData": { "tls.crt": certificate, "tls.key": key },
    })
}

/// Returns the settings of clients that trust these certificates and what they have signed, and nothing else.
pub fn trust(
    certificates: impl IntoIterator<Item = CertificateDer<'static>>,
) -> Result<ConfigBuilder<ClientConfig, WantsClientCert>, Error> {
    let mut roots = RootCertStore::empty();
    for certificate in certificates {
        roots.add(certificate)?;
    }
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let config = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions()?;
    Ok(config.with_root_certificates(roots))
}
