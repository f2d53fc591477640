//! Verifies the certificate of a client, and the signature with which the client proves that it has the key.

use std::cell::RefCell;
use std::sync::Arc;

use postern_common::unsupported_key;
use postern_config::ClientValidation;
use rustls::client::danger::HandshakeSignatureValid;
use rustls::crypto::{
    CryptoProvider, WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature,
    verify_tls13_signature_with_raw_key,
};
use rustls::pki_types::{CertificateDer, SubjectPublicKeyInfoDer, UnixTime};
use rustls::server::WebPkiClientVerifier;
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{CertificateError, DigitallySignedStruct, DistinguishedName, Error, SignatureScheme};
use webpki::{EndEntityCert, KeyUsage, VerifiedPath};
use x509_parser::prelude::{FromDer as _, X509Certificate};

use super::depth::Depth;
use super::leaf::{Leaf, Role, verify_tls12_with_key};
use super::revocation::RevocationLists;
use super::trust::Trust;
use crate::net::ClientCertificate;

/// The verifier of one validation.
#[derive(Debug)]
pub(super) struct ClientVerifier {
    /// `None` if no CA is trusted.
    webpki: Option<Arc<dyn ClientCertVerifier>>,
    /// Whether clients without a valid certificate are let in (`AllowInsecureFallback`).
    pub(super) is_optional: bool,
    /// Whether clients are let in that present no certificate at all.
    pub(super) allows_none: bool,
    revocation_lists: RevocationLists,
    depth: Option<Depth>,
    pub(super) trust: Arc<Trust>,
    pub(super) algorithms: WebPkiSupportedAlgorithms,
}

impl ClientVerifier {
    pub(super) fn new(
        trust: Arc<Trust>,
        revocation_lists: RevocationLists,
        provider: &Arc<CryptoProvider>,
        settings: &ClientValidation,
    ) -> Self {
        let is_optional = settings.insecure_fallback && !trust.is_empty();
        let allows_none = settings.allows_none && !trust.is_empty();
        let trust = revocation_lists.without_revoked(trust);
        let webpki =
            WebPkiClientVerifier::builder_with_provider(Arc::clone(&trust.roots), Arc::clone(provider));
        Self {
            is_optional,
            allows_none,
            revocation_lists,
            webpki: webpki.build().ok(),
            depth: settings.verify_depth.map(|limit| Depth::new(limit, &trust)),
            trust,
            algorithms: provider.signature_verification_algorithms,
        }
    }

    /// Verifies the certificate of a client that has completed a handshake, also where the handshake lets anybody in.
    pub(super) fn verify(&self, chain: &[CertificateDer<'_>]) -> Result<(), Error> {
        let [leaf, intermediates @ ..] = chain else { return Err(Error::NoCertificatesPresented) };
        if self.skips_proof(leaf) {
            return Err(CertificateError::ApplicationVerificationFailure.into());
        }
        self.verify_chain(leaf, intermediates, UnixTime::now())
    }

    /// Verifies a chain as of `now`. Says nothing about whether the client has its key.
    pub(super) fn verify_chain(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<(), Error> {
        let Err(error) = self.verify_path(leaf, intermediates, now) else { return Ok(()) };
        if error == Error::InvalidCertificate(CertificateError::Revoked) {
            return Err(error);
        }
        let Some(leaf) = Leaf::parse(leaf) else { return Err(error) };
        if leaf.is_trusted_itself(&self.trust) {
            return Ok(leaf.check_use(now, Role::Client)?);
        }
        if let Some(key) = leaf.key_of_issuer(&self.trust, &self.algorithms) {
            leaf.check_use(now, Role::Client)?;
            let mut issuers = self.trust.roots.roots.iter().filter(|root| leaf.names_as_issuer(root));
            issuers.try_for_each(|issuer| self.check_depth(0, &issuer.subject))?;
            return self.revocation_lists.check(&leaf, &key, now, &self.algorithms);
        }
        if !intermediates.is_empty() {
            return Err(error);
        }
        // webpki stops at the version or the CA flag, which are not what is wrong with this certificate.
        Err(match self.trust.roots.roots.iter().find(|root| leaf.names_as_issuer(root)) {
            None => CertificateError::UnknownIssuer.into(),
            Some(root) if root.name_constraints.is_none() => CertificateError::BadSignature.into(),
            Some(_) => error,
        })
    }

    /// Fails if a chain has too many CAs `below` the trusted one with this subject. The alert is that of OpenSSL.
    fn check_depth(&self, below: usize, subject: &[u8]) -> Result<(), Error> {
        let is_allowed = self.depth.as_ref().is_none_or(|depth| depth.allows(below, subject));
        if is_allowed { Ok(()) } else { Err(CertificateError::UnknownIssuer.into()) }
    }

    /// Fails if a chain is too long, or does not pass the revocation lists.
    fn check_path(&self, path: &VerifiedPath<'_>, now: UnixTime) -> Result<(), Error> {
        self.check_depth(path.intermediate_certificates().count(), &path.anchor().subject)?;
        if self.revocation_lists.is_empty() {
            return Ok(());
        }
        self.revocation_lists.check_path(path, now, &self.algorithms)
    }

    /// Fails unless webpki finds a chain to a trusted CA that passes [`Self::check_path`].
    fn verify_path(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<(), Error> {
        let webpki = self.webpki.as_ref().ok_or(CertificateError::UnknownIssuer)?;
        let without_lists = || webpki.verify_client_cert(leaf, intermediates, now).map(drop);
        if self.revocation_lists.is_empty() && self.depth.is_none() {
            return without_lists();
        }
        let refusal = RefCell::new(None);
        let check = |path: &VerifiedPath<'_>| {
            self.check_path(path, now).map_err(|error| {
                // webpki goes on to other chains, whose errors must not hide a revocation.
                if *refusal.borrow() != Some(Error::InvalidCertificate(CertificateError::Revoked)) {
                    refusal.replace(Some(error));
                }
                webpki::Error::UnknownRevocationStatus
            })
        };
        let (algorithms, roots, usage) =
            (self.algorithms.all, &self.trust.roots.roots, KeyUsage::client_auth());
        if let Ok(leaf) = EndEntityCert::try_from(leaf)
            && leaf.verify_for_usage(algorithms, roots, intermediates, now, usage, None, Some(&check)).is_ok()
        {
            return Ok(());
        }
        // Only rustls can turn the errors of webpki into its own, which choose the alert.
        let error = refusal.take().or_else(|| without_lists().err());
        Err(error.unwrap_or(Error::InvalidCertificate(CertificateError::UnknownRevocationStatus)))
    }

    /// Returns whether the handshake lets a client in without a proof that it has the key of this certificate, because signatures
    /// of that key cannot be verified. Such a certificate never counts as verified.
    ///
    /// The answer depends on the certificate alone. If it depended on the signature, a client could present the certificate of
    /// somebody else with a signature of the wrong kind. It is also the same for a resumed session, which has no signature.
    fn skips_proof(&self, leaf: &CertificateDer<'_>) -> bool {
        let is_verifiable = || {
            X509Certificate::from_der(leaf).is_ok_and(|(_, it)| unsupported_key(it.public_key()).is_none())
        };
        self.is_optional && !is_verifiable()
    }
}

/// Returns the key of a certificate that webpki does not read, such as one of version 1.
fn key_beyond_webpki(leaf: &CertificateDer<'_>) -> Option<SubjectPublicKeyInfoDer<'static>> {
    EndEntityCert::try_from(leaf).err()?;
    let (_, certificate) = X509Certificate::from_der(leaf).ok()?;
    Some(certificate.public_key().raw.to_vec().into())
}

/// Returns the certificates between a verified one and its trusted CA, beginning with its issuer. The client may have sent others
/// too, which nobody has verified.
pub(crate) fn validated_intermediates(client: &ClientCertificate) -> Vec<CertificateDer<'static>> {
    let [leaf, sent @ ..] = client.chain.as_slice() else { return Vec::new() };
    let Some(leaf) = EndEntityCert::try_from(leaf).ok().filter(|_| !sent.is_empty()) else {
        return Vec::new();
    };
    let (algorithms, roots, usage) = (client.algorithms.all, &client.roots.roots, KeyUsage::client_auth());
    match leaf.verify_for_usage(algorithms, roots, sent, UnixTime::now(), usage, None, None) {
        Ok(path) => path.intermediate_certificates().map(|it| it.der().into_owned()).collect(),
        Err(_) => Vec::new(),
    }
}

impl ClientCertVerifier for ClientVerifier {
    fn client_auth_mandatory(&self) -> bool {
        !self.is_optional && !self.allows_none
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &self.trust.hints
    }

    fn verify_client_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        // An optional certificate is verified after the handshake, when there is a connection to record the result in.
        if !self.is_optional {
            self.verify_chain(leaf, intermediates, now)?;
        }
        Ok(ClientCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        if self.skips_proof(leaf) {
            return Ok(HandshakeSignatureValid::assertion());
        }
        match key_beyond_webpki(leaf) {
            // rustls has this for TLS 1.3 only.
            Some(key) => verify_tls12_with_key(&key, message, signed, &self.algorithms),
            None => verify_tls12_signature(message, leaf, signed, &self.algorithms),
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        leaf: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        if self.skips_proof(leaf) {
            return Ok(HandshakeSignatureValid::assertion());
        }
        match key_beyond_webpki(leaf) {
            Some(key) => verify_tls13_signature_with_raw_key(message, &key, signed, &self.algorithms),
            None => verify_tls13_signature(message, leaf, signed, &self.algorithms),
        }
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
