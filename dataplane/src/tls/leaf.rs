//! Certificates of endpoints and clients that OpenSSL accepts and webpki does not, as the shortest `openssl` commands make them.
//!
//! `openssl req -x509` marks a certificate as a CA, and `openssl x509 -req` makes one of X.509 version 1, whose only name is its
//! common name. No chain is built here: such a certificate has to be trusted itself, or to be issued directly by a trusted CA.

use std::time::Duration;

use postern_common::der_content;
use rustls::client::danger::HandshakeSignatureValid;
use rustls::crypto::WebPkiSupportedAlgorithms;
use rustls::pki_types::{CertificateDer, SubjectPublicKeyInfoDer, TrustAnchor, UnixTime};
use rustls::{CertificateError, DigitallySignedStruct, Error, RootCertStore};
use webpki::{EndEntityCert, RawPublicKeyEntity};
use x509_parser::oid_registry::{OID_X509_EXT_NAME_CONSTRAINTS, OID_X509_EXT_SUBJECT_ALT_NAME};
use x509_parser::prelude::{ASN1Time, FromDer, X509Certificate, X509Version};

use super::trust::Trust;

/// What a peer uses its certificate for.
#[derive(Clone, Copy)]
pub(super) enum Role {
    Client,
    Server,
}

/// The certificate of an endpoint or a client.
pub(super) struct Leaf<'a> {
    der: &'a CertificateDer<'a>,
    x509: X509Certificate<'a>,
}

impl<'a> Leaf<'a> {
    /// Returns `None` if the certificate is malformed, or has a critical extension that is not understood.
    pub(super) fn parse(der: &'a CertificateDer<'a>) -> Option<Self> {
        let (rest, x509) = X509Certificate::from_der(der).ok()?;
        let is_version_1 = x509.version() == X509Version::V1 && x509.extensions().is_empty();
        let is_understood = is_version_1 || EndEntityCert::try_from(der).is_ok();
        (rest.is_empty() && is_understood).then_some(Self { der, x509 })
    }

    /// Returns whether the certificate is trusted itself, or is signed by a trusted CA.
    pub(super) fn is_trusted(&self, trust: &Trust, algorithms: &WebPkiSupportedAlgorithms) -> bool {
        self.is_trusted_itself(trust) || self.key_of_issuer(trust, algorithms).is_some()
    }

    /// Returns whether the certificate is one of the trusted ones.
    pub(super) fn is_trusted_itself(&self, trust: &Trust) -> bool {
        trust.contains(self.der, &self.x509)
    }

    /// Returns the key of the trusted CA that has signed the certificate. CAs with name constraints do not count, since those are not
    /// checked here.
    pub(super) fn key_of_issuer(
        &self,
        trust: &Trust,
        algorithms: &WebPkiSupportedAlgorithms,
    ) -> Option<SubjectPublicKeyInfoDer<'static>> {
        let (signed, signature) = (self.x509.tbs_certificate.as_ref(), &self.x509.signature_value.data);
        let roots = trust.roots.roots.iter();
        let named = roots.filter(|root| root.name_constraints.is_none() && self.names_as_issuer(root));
        named
            .map(|root| webpki::spki_for_anchor(root))
            .find(|key| is_signed_by(key, signed, signature, algorithms))
    }

    /// Returns the name of the issuer in DER, and the serial number.
    pub(super) fn issuer_and_serial(&self) -> (&[u8], &[u8]) {
        (self.x509.issuer().as_raw(), self.x509.raw_serial())
    }

    /// Returns whether the certificate claims to be issued by this CA.
    pub(super) fn names_as_issuer(&self, root: &TrustAnchor<'_>) -> bool {
        der_content(self.x509.issuer().as_raw()) == Some(root.subject.as_ref())
    }

    /// Fails unless the certificate is valid at this time, and may be used in this role.
    pub(super) fn check_use(&self, time: UnixTime, role: Role) -> Result<(), CertificateError> {
        let unix = |date: ASN1Time| {
            UnixTime::since_unix_epoch(Duration::from_secs(date.timestamp().try_into().unwrap_or(0)))
        };
        let (not_before, not_after) =
            (unix(self.x509.validity().not_before), unix(self.x509.validity().not_after));
        if time < not_before {
            return Err(CertificateError::NotValidYetContext { time, not_before });
        }
        if time > not_after {
            return Err(CertificateError::ExpiredContext { time, not_after });
        }
        // A CA whose key is for certificates alone is no peer. webpki does not look at the key usage of other certificates.
        if self.x509.is_ca()
            && let Ok(Some(usage)) = self.x509.key_usage()
            && !(usage.value.digital_signature()
                || usage.value.key_encipherment()
                || usage.value.key_agreement())
        {
            return Err(CertificateError::InvalidPurpose);
        }
        match (self.x509.extended_key_usage(), role) {
            (Ok(None), _) => Ok(()),
            (Ok(Some(usage)), Role::Client) if usage.value.client_auth => Ok(()),
            (Ok(Some(usage)), Role::Server) if usage.value.server_auth => Ok(()),
            (Ok(Some(_)), _) => Err(CertificateError::InvalidPurpose),
            (Err(_), _) => Err(CertificateError::BadEncoding),
        }
    }

    /// Returns the common name, if the certificate has no subject alternative names at all.
    pub(super) fn only_name(&self) -> Option<&str> {
        let has_names = self.x509.extensions().iter().any(|it| it.oid == OID_X509_EXT_SUBJECT_ALT_NAME);
        self.x509.subject().iter_common_name().last().filter(|_| !has_names)?.as_str().ok()
    }

    /// Returns the public key.
    pub(super) fn key(&self) -> SubjectPublicKeyInfoDer<'a> {
        self.x509.tbs_certificate.subject_pki.raw.into()
    }

    /// Returns whether the certificate is of X.509 version 1, which webpki does not parse.
    pub(super) fn is_version_1(&self) -> bool {
        self.x509.version() == X509Version::V1
    }
}

/// Returns whether a key has signed the content of a certificate or of a revocation list.
pub(super) fn is_signed_by(
    key: &SubjectPublicKeyInfoDer<'_>,
    signed: &[u8],
    signature: &[u8],
    algorithms: &WebPkiSupportedAlgorithms,
) -> bool {
    RawPublicKeyEntity::try_from(key).is_ok_and(|key| {
        algorithms.all.iter().any(|algorithm| key.verify_signature(*algorithm, signed, signature).is_ok())
    })
}

/// Verifies the peer's signature of a handshake in TLS 1.2, where a scheme names no curve and so stands for several algorithms.
pub(super) fn verify_tls12_with_key(
    key: &SubjectPublicKeyInfoDer<'_>,
    message: &[u8],
    signed: &DigitallySignedStruct,
    algorithms: &WebPkiSupportedAlgorithms,
) -> Result<HandshakeSignatureValid, Error> {
    let (scheme, signature) = (signed.scheme, signed.signature());
    let key = RawPublicKeyEntity::try_from(key).map_err(|_| CertificateError::BadEncoding)?;
    let mut of_scheme = algorithms.mapping.iter().filter(|(it, _)| *it == scheme).flat_map(|(_, all)| *all);
    let is_valid = of_scheme.any(|it| key.verify_signature(*it, message, signature).is_ok());
    if is_valid {
        Ok(HandshakeSignatureValid::assertion())
    } else {
        Err(CertificateError::BadSignature.into())
    }
}

/// Returns whether any of these CAs may issue certificates for some names only. webpki does not apply that to common names.
pub(super) fn has_name_constraints(roots: &RootCertStore, intermediates: &[CertificateDer<'_>]) -> bool {
    let is_free = |der: &CertificateDer<'_>| {
        X509Certificate::from_der(der)
            .is_ok_and(|(_, x509)| x509.extensions().iter().all(|it| it.oid != OID_X509_EXT_NAME_CONSTRAINTS))
    };
    roots.roots.iter().any(|root| root.name_constraints.is_some()) || !intermediates.iter().all(is_free)
}
