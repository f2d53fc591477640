//! TLS with hosts that are no backends, such as identity providers.

use std::sync::{Arc, LazyLock};

use postern_config::SubjectAltName;
use rustls::ClientConfig;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use super::credentials::system_roots;
use super::endpoint_failure;
use super::endpoint_verifier::EndpointVerifier;
use super::trust::Trust;

/// The authorities that the certificates of hosts are verified with.
pub(crate) struct HostTls(Arc<Trust>);

impl HostTls {
    /// Trusts the CAs in a PEM bundle, or else those of the system. Fails if the bundle has none that can be used.
    pub(crate) fn new(authorities: Option<&str>) -> Result<Self, String> {
        static SYSTEM: LazyLock<Arc<Trust>> = LazyLock::new(|| Arc::new(system_roots()));
        let Some(pem) = authorities else { return Ok(Self(Arc::clone(&SYSTEM))) };
        let trust = Trust::new(CertificateDer::pem_slice_iter(pem.as_bytes()).filter_map(Result::ok));
        if trust.is_empty() {
            Err("none of the CA certificates can be used".into())
        } else {
            Ok(Self(Arc::new(trust)))
        }
    }

    /// Does the handshake with a host, which is a name or an address. Fails with a message for whoever runs the gateway.
    pub(crate) async fn connect(&self, host: &str, tcp: TcpStream) -> Result<TlsStream<TcpStream>, String> {
        let name =
            ServerName::try_from(host.to_owned()).map_err(|_| format!("`{host}` is not a server name"))?;
        let provider = postern_common::without_post_quantum(rustls::crypto::aws_lc_rs::default_provider());
        let algorithms = provider.signature_verification_algorithms;
        let config = ClientConfig::builder_with_provider(Arc::new(provider));
        let config = config.with_safe_default_protocol_versions().map_err(|error| error.to_string())?;
        let config = match (&name, host.parse()) {
            // As for backends, a certificate that is itself in the bundle is trusted.
            (ServerName::DnsName(_), Ok(hostname)) => {
                let (trust, names) = (Arc::clone(&self.0), vec![SubjectAltName::Hostname(hostname)]);
                let verifier = EndpointVerifier { trust, names, accepts_common_name: false, algorithms };
                config.dangerous().with_custom_certificate_verifier(Arc::new(verifier))
            }
            _ => config.with_root_certificates(Arc::clone(&self.0.roots)),
        };
        let stream = TlsConnector::from(Arc::new(config.with_no_client_auth())).connect(name, tcp).await;
        stream.map_err(|error| format!("TLS handshake failed: {}", endpoint_failure::cause(&error)))
    }
}
