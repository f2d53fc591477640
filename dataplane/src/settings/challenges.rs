//! The open TLS-ALPN-01 challenges (RFC 8737) of a program that orders certificates for its data planes.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use postern_common::lock;
use rustls::ServerConfig;
use rustls::server::{ClientHello, NoServerSessionStorage};
use rustls::sign::{CertifiedKey, SingleCertAndKey};

const PROTOCOL: &[u8] = b"acme-tls/1";

/// The certificates that prove control of hosts to a CA. Every TLS port presents them, and then closes the connection.
#[derive(Debug, Default)]
pub struct Challenges(Mutex<BTreeMap<String, Arc<ServerConfig>>>);

impl Challenges {
    /// Begins to present a certificate to the CA that validates a host, which is in lower case.
    pub fn open(&self, host: &str, proof: CertifiedKey) -> Result<(), rustls::Error> {
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let mut config = ServerConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()?
            .with_no_client_auth()
            .with_cert_resolver(Arc::new(SingleCertAndKey::from(proof)));
        config.alpn_protocols = vec![PROTOCOL.to_vec()];
        config.session_storage = Arc::new(NoServerSessionStorage {});
        lock(&self.0).insert(host.to_owned(), Arc::new(config));
        Ok(())
    }

    /// Ends all challenges.
    pub fn close_all(&self) {
        lock(&self.0).clear();
    }

    /// Returns the configuration for a handshake that validates an open challenge. Other clients take no lock.
    pub(crate) fn validated_by(&self, hello: &ClientHello<'_>, host: &str) -> Option<Arc<ServerConfig>> {
        if hello.alpn()?.eq([PROTOCOL]) { lock(&self.0).get(host).cloned() } else { None }
    }
}
