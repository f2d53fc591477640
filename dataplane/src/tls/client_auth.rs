//! Validation of clients by their certificates (GEP-91).

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use postern_config::ClientValidation;
use rustls::client::danger::HandshakeSignatureValid;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::server::{ProducesTickets, WebPkiClientVerifier};
use rustls::{
    CertificateError, DigitallySignedStruct, DistinguishedName, Error, RootCertStore, SignatureScheme,
};

use super::credentials::{Credentials, Loaded, join_authorities};
use crate::net::ClientCertificate;

/// How listeners validate their clients.
#[derive(Debug)]
pub(crate) struct Validation {
    id: u64,
    /// Whether clients have to prove who they are. `AllowInsecureFallback` does not look at their certificates.
    verifies: bool,
    pub(super) verifier: Arc<dyn ClientCertVerifier>,
    /// Resuming a session skips the certificate. So each validation has tickets of its own, which no other accepts.
    pub(super) tickets: Arc<dyn ProducesTickets>,
}

/// The validations of a configuration. One stays, with its tickets, until its settings or authorities change.
#[derive(Default)]
pub(crate) struct Validations {
    entries: HashMap<ClientValidation, (Vec<Loaded<RootCertStore>>, Arc<Validation>)>,
    last_id: u64,
}

impl Validations {
    /// Drops the validations whose authorities have changed.
    pub(crate) fn update(&mut self, credentials: &Credentials) {
        self.entries.retain(|settings, (authorities, _)| {
            credentials.authorities(&settings.authorities) == *authorities
        });
    }

    /// Returns the validation for these settings. Without a usable authority, no client passes it.
    ///
    /// Fails if the operating system provides no random numbers.
    pub(crate) fn get(
        &mut self,
        settings: &ClientValidation,
        credentials: &Credentials,
    ) -> Result<Arc<Validation>, Error> {
        if let Some((_, validation)) = self.entries.get(settings) {
            return Ok(Arc::clone(validation));
        }
        let authorities = credentials.authorities(&settings.authorities);
        let (roots, provider) = (join_authorities(&authorities), &credentials.provider);
        let verifier = WebPkiClientVerifier::builder_with_provider(Arc::clone(&roots), Arc::clone(provider));
        let schemes = provider.signature_verification_algorithms.supported_schemes();
        let uniform = |accepts| -> Arc<dyn ClientCertVerifier> {
            Arc::new(UniformVerifier { accepts, hints: roots.subjects(), schemes })
        };
        self.last_id += 1;
        let validation = Arc::new(Validation {
            id: self.last_id,
            verifies: !settings.insecure_fallback,
            verifier: match verifier.build() {
                Ok(_) if settings.insecure_fallback => uniform(true),
                Ok(verifier) => verifier,
                Err(_) => uniform(false),
            },
            tickets: rustls::crypto::ring::Ticketer::new()?,
        });
        self.entries.insert(settings.clone(), (authorities, Arc::clone(&validation)));
        Ok(validation)
    }
}

impl Validation {
    /// Validates a client outside of a handshake.
    pub(crate) fn check(&self, chain: &[CertificateDer<'_>]) -> Result<(), Error> {
        match chain {
            [leaf, intermediates @ ..] => {
                self.verifier.verify_client_cert(leaf, intermediates, UnixTime::now()).map(drop)
            }
            [] if self.verifier.client_auth_mandatory() => Err(Error::NoCertificatesPresented),
            [] => Ok(()),
        }
    }

    /// Keeps the certificate of a client that has passed this validation. One that was not verified is worth nothing for
    /// another validation: the client may not even have its key.
    pub(crate) fn keep(&self, chain: &[CertificateDer<'_>]) -> ClientCertificate {
        let chain = if self.verifies { chain } else { &[] };
        let chain = chain.iter().map(|certificate| certificate.clone().into_owned()).collect();
        ClientCertificate { chain, passed: AtomicU64::new(self.id) }
    }

    /// Returns whether a connected client passes this validation. Checks its certificate only if the validation has changed.
    pub(crate) fn admits(&self, client: &ClientCertificate) -> bool {
        let passes = client.passed.load(Relaxed) == self.id || self.check(&client.chain).is_ok();
        if passes {
            client.passed.store(self.id, Relaxed);
        }
        passes
    }
}

/// Asks clients for a certificate without looking at it. Accepts every client (`AllowInsecureFallback`), or none if no
/// authority can be used.
///
/// Does not even verify that a client has the key: nothing is derived from its certificate, and it could have sent none.
#[derive(Debug)]
struct UniformVerifier {
    accepts: bool,
    hints: Vec<DistinguishedName>,
    schemes: Vec<SignatureScheme>,
}

impl ClientCertVerifier for UniformVerifier {
    fn client_auth_mandatory(&self) -> bool {
        !self.accepts
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &self.hints
    }

    fn verify_client_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        match self.accepts {
            true => Ok(ClientCertVerified::assertion()),
            false => Err(CertificateError::UnknownIssuer.into()),
        }
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn verify_tls13_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.schemes.clone()
    }
}
