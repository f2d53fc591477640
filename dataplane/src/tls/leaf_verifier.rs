//! Verifies the certificates of endpoints without a CA: by their fingerprints, or not at all (`tls` of BackendPolicy).

use std::fmt::Write;
use std::sync::Arc;

use aws_lc_rs::digest::{SHA256, digest};
use postern_config::LeafCheck;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls13_signature_with_raw_key};
use rustls::pki_types::{CertificateDer, ServerName, SubjectPublicKeyInfoDer, UnixTime};
use rustls::{CertificateError, DigitallySignedStruct, Error, OtherError, SignatureScheme};
use x509_parser::prelude::{FromDer, X509Certificate};

use super::leaf::verify_tls12_with_key;

/// Looks at the fingerprint and the key of a certificate only. Its version, names, dates and extensions do not matter.
#[derive(Debug)]
pub(super) struct LeafVerifier {
    pub(super) check: LeafCheck,
    pub(super) algorithms: WebPkiSupportedAlgorithms,
}

/// A certificate that is not among the pinned ones.
#[derive(Debug, thiserror::Error)]
#[error(
    "the certificate has the SHA-256 fingerprint {0}, which is not in `tls.fingerprints` of the BackendPolicy"
)]
struct NotPinned(String);

impl LeafVerifier {
    /// Returns the key that must have signed the handshake. Where any certificate is accepted, the signature proves nothing, so
    /// there is none, and keys that the crypto provider cannot verify work too.
    fn key<'a>(
        &self,
        certificate: &'a CertificateDer<'_>,
    ) -> Result<Option<SubjectPublicKeyInfoDer<'a>>, Error> {
        if self.check == LeafCheck::None {
            return Ok(None);
        }
        let (_, x509) = X509Certificate::from_der(certificate).map_err(|_| CertificateError::BadEncoding)?;
        Ok(Some(x509.tbs_certificate.subject_pki.raw.into()))
    }
}

impl ServerCertVerifier for LeafVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if let LeafCheck::Pinned(fingerprints) = &self.check {
            let mut presented = String::new();
            digest(&SHA256, end_entity).as_ref().iter().for_each(|byte| _ = write!(presented, "{byte:02x}"));
            if !fingerprints.contains(&presented) {
                return Err(OtherError(Arc::new(NotPinned(presented))).into());
            }
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        match self.key(certificate)? {
            Some(key) => verify_tls12_with_key(&key, message, signature, &self.algorithms),
            None => Ok(HandshakeSignatureValid::assertion()),
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        match self.key(certificate)? {
            Some(key) => verify_tls13_signature_with_raw_key(message, &key, signature, &self.algorithms),
            None => Ok(HandshakeSignatureValid::assertion()),
        }
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        let mut schemes = self.algorithms.supported_schemes();
        schemes.extend((self.check == LeafCheck::None).then_some(SignatureScheme::ECDSA_NISTP521_SHA512));
        schemes
    }
}
