//! Verification of endpoints' certificates.

use std::sync::Arc;

use postern_config::{Hostname, SubjectAltName};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, DigitallySignedStruct, Error, OtherError, RootCertStore, SignatureScheme};
use webpki::EndEntityCert;

/// Accepts a certificate that one of the authorities has issued for one of the names.
#[derive(Debug)]
pub(super) struct EndpointVerifier {
    pub(super) roots: Arc<RootCertStore>,
    /// The names, any of which is enough. rustls verifies the server name only, and no URIs.
    pub(super) names: Vec<SubjectAltName>,
    pub(super) algorithms: WebPkiSupportedAlgorithms,
}

/// A certificate of a trusted authority for somebody else.
#[derive(Debug, thiserror::Error)]
#[error("the certificate is not for {expected}, but for {presented}")]
struct WrongName {
    expected: String,
    presented: String,
}

impl ServerCertVerifier for EndpointVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let parsed = ParsedCertificate::try_from(end_entity)?;
        verify_server_cert_signed_by_trust_anchor(
            &parsed,
            &self.roots,
            intermediates,
            now,
            self.algorithms.all,
        )?;
        let certificate = EndEntityCert::try_from(end_entity).map_err(|_| CertificateError::BadEncoding)?;
        if self.names.iter().any(|name| has_name(&certificate, name)) {
            return Ok(ServerCertVerified::assertion());
        }
        let presented: Vec<_> = certificate.valid_dns_names().chain(certificate.valid_uri_names()).collect();
        let expected: Vec<_> = self.names.iter().map(ToString::to_string).collect();
        let wrong = WrongName { expected: expected.join(" or "), presented: presented.join(", ") };
        Err(OtherError(Arc::new(wrong)).into())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

/// Returns whether a certificate is for a name. For a wildcard, it has to have the same one.
fn has_name(certificate: &EndEntityCert<'_>, name: &SubjectAltName) -> bool {
    match name {
        SubjectAltName::Hostname(Hostname::Exact(name)) => ServerName::try_from(name.as_str())
            .is_ok_and(|name| certificate.verify_is_valid_for_subject_name(&name).is_ok()),
        SubjectAltName::Hostname(wildcard) => {
            let wildcard = wildcard.to_string();
            certificate.valid_dns_names().any(|presented| presented.eq_ignore_ascii_case(&wildcard))
        }
        SubjectAltName::Uri(uri) => certificate.valid_uri_names().any(|presented| presented == uri),
    }
}
