//! Certificates and authorities of a configuration, loaded once for all listeners and backends that use them.

use std::collections::BTreeMap;
use std::env;
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use postern_common::{SUPPORTED_KEYS, without_post_quantum};
use postern_config::{Authority, AuthorityKey, Certificate, CertificateKey, Config, PrivateKey, SharedMap};
use rustls::crypto::CryptoProvider;
use rustls::crypto::aws_lc_rs::default_provider;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::CertifiedKey;
use x509_parser::prelude::{FromDer, X509Certificate};

use super::revocation::RevocationLists;
use super::trust::Trust;

/// What is loaded for the current configuration. Keeps what did not change.
pub(crate) struct Credentials {
    /// For backends, some of which fail on the large ClientHello of a post-quantum key exchange.
    pub(crate) provider: Arc<CryptoProvider>,
    /// The same with that key exchange, for listeners and for backends that list their groups.
    pub(super) hybrid_provider: Arc<CryptoProvider>,
    certificates: Entries<CertificateKey, Certificate, Result<Loaded<CertifiedKey>, String>>,
    authorities: Entries<AuthorityKey, Authority, Loaded<Trust>>,
    revocation_lists: Entries<AuthorityKey, Authority, Option<Loaded<RevocationLists>>>,
    /// Read when a backend first needs them.
    system: OnceLock<Loaded<Trust>>,
}

/// What was loaded, and the resources that it comes from.
struct Entries<K, F, T> {
    resources: SharedMap<K, Arc<F>>,
    loaded: BTreeMap<K, T>,
}

/// A loaded certificate or authority. Equal to itself only, so that whatever was made from it can tell whether it has to
/// be made anew.
#[derive(Debug)]
pub(crate) struct Loaded<T>(Arc<T>);

impl<T> Clone for Loaded<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T> PartialEq for Loaded<T> {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl<T> Deref for Loaded<T> {
    type Target = Arc<T>;

    fn deref(&self) -> &Arc<T> {
        &self.0
    }
}

impl Credentials {
    pub(crate) fn new() -> Self {
        let mut provider = default_provider();
        // Prefer what browsers do. Processors have instructions for SHA-256, and none for the SHA-384 of the larger key.
        provider
            .cipher_suites
            .sort_by_key(|it| !it.suite().as_str().is_some_and(|name| name.ends_with("AES_128_GCM_SHA256")));
        let hybrid_provider = Arc::new(provider.clone());
        let provider = Arc::new(without_post_quantum(provider));
        let (certificates, authorities) = (Entries::new(), Entries::new());
        Self {
            provider,
            hybrid_provider,
            certificates,
            authorities,
            revocation_lists: Entries::new(),
            system: OnceLock::new(),
        }
    }

    /// Loads what is new or different and drops the rest. Returns whether anything changed.
    pub(crate) fn update(&mut self, config: &Config) -> bool {
        let load_key =
            |certificate: &Certificate| load(certificate, &self.provider).map(|key| Loaded(Arc::new(key)));
        let load_authority = |authority: &Authority| Loaded(Arc::new(authority_roots(authority)));
        let load_lists =
            |authority: &Authority| RevocationLists::load(authority).map(|it| Loaded(Arc::new(it)));
        self.revocation_lists.reload(&config.authorities, load_lists);
        let changed = self.certificates.reload(&config.certificates, load_key);
        self.authorities.reload(&config.authorities, load_authority) || changed
    }

    /// Returns the certificates that do not load, and why.
    pub(crate) fn refused(&self) -> BTreeMap<CertificateKey, String> {
        let refused = self
            .certificates
            .loaded
            .iter()
            .filter_map(|(name, key)| key.as_ref().err().map(|why| (name.clone(), why.clone())));
        refused.collect()
    }

    /// Returns a certificate with its key; `None` if it does not load.
    pub(crate) fn certificate(&self, name: &CertificateKey) -> Option<Loaded<CertifiedKey>> {
        self.certificates.loaded.get(name)?.as_ref().ok().cloned()
    }

    /// Returns those of the authorities that can be used.
    pub(super) fn authorities(&self, names: &[AuthorityKey]) -> Vec<Loaded<Trust>> {
        let loaded = names.iter().filter_map(|name| self.authorities.loaded.get(name));
        loaded.filter(|roots| !roots.is_empty()).cloned().collect()
    }

    /// Returns an authority as the configuration has it.
    pub(super) fn resource(&self, name: &AuthorityKey) -> Option<&Authority> {
        self.authorities.resources.get(name).map(Arc::as_ref)
    }

    /// Returns the revocation lists of these authorities; `None` if those of any are missing or cannot be used.
    pub(super) fn revocation_lists(&self, names: &[AuthorityKey]) -> Option<Vec<Loaded<RevocationLists>>> {
        names.iter().map(|name| self.revocation_lists.loaded.get(name)?.clone()).collect()
    }

    /// Returns the authorities that the system trusts.
    pub(super) fn system_authorities(&self) -> Loaded<Trust> {
        self.system.get_or_init(|| Loaded(Arc::new(system_roots()))).clone()
    }
}

/// Returns what any of the authorities trusts.
pub(super) fn join_authorities(authorities: &[Loaded<Trust>]) -> Arc<Trust> {
    match authorities {
        [only] => Arc::clone(only),
        all => Arc::new(Trust::new(all.iter().flat_map(|one| one.certificates()))),
    }
}

impl<K: Clone + Ord, F: PartialEq, T> Entries<K, F, T> {
    fn new() -> Self {
        Self { resources: SharedMap::default(), loaded: BTreeMap::new() }
    }

    /// Loads what is new or different and drops the rest. Returns whether anything changed.
    fn reload(&mut self, wanted: &SharedMap<K, Arc<F>>, load: impl Fn(&F) -> T) -> bool {
        let before = std::mem::replace(&mut self.resources, wanted.clone());
        for change in before.changes(wanted) {
            match change.new {
                Some(resource) => self.loaded.insert(change.key.clone(), load(resource)),
                None => self.loaded.remove(change.key),
            };
        }
        before != *wanted
    }
}

/// Checks that a certificate loads and matches its private key.
///
/// Fails with a message that says what is wrong.
pub fn check_certificate(certificate: &Certificate) -> Result<(), String> {
    load(certificate, &default_provider()).map(drop)
}

fn self_signed() -> Result<Certificate, rcgen::Error> {
    let pair = postern_common::new_key_pair()?;
    // The name is that in the certificate of ingress-nginx.
    let made = rcgen::CertificateParams::new(["ingress.local".to_owned()])?.self_signed(&pair)?;
    Ok(Certificate { chain: made.pem(), key: PrivateKey::new(pair.serialize_pem()) })
}

fn load(certificate: &Certificate, provider: &CryptoProvider) -> Result<CertifiedKey, String> {
    if *certificate == Certificate::self_signed() {
        let made =
            self_signed().map_err(|error| format!("cannot create a self-signed certificate: {error}"))?;
        return load(&made, provider);
    }
    let chain = CertificateDer::pem_slice_iter(certificate.chain.as_bytes())
        .collect::<Result<Vec<_>, _>>()
        .map_err(|error| format!("the certificate chain is not PEM: {error}"))?;
    if chain.is_empty() {
        return Err("there is no certificate in the chain".into());
    }
    let key = PrivateKeyDer::from_pem_slice(certificate.key.expose().as_bytes())
        .map_err(|error| format!("the private key is not PEM: {error}"))?;
    let key = provider
        .key_provider
        .load_private_key(key)
        .map_err(|_| format!("the type of the private key is not supported: use {SUPPORTED_KEYS}"))?;
    // rustls would compare the keys, but refuses certificates of X.509 version 1. It is for clients to judge those.
    let (_, leaf) = X509Certificate::from_der(&chain[0]).map_err(|_| "the certificate is malformed")?;
    if key.public_key().is_some_and(|public| public.as_ref() != leaf.public_key().raw) {
        return Err("the private key does not match the certificate".into());
    }
    Ok(CertifiedKey::new(chain, key))
}

/// Returns what an authority trusts.
fn authority_roots(authority: &Authority) -> Trust {
    Trust::new(CertificateDer::pem_slice_iter(authority.certificates.as_bytes()).filter_map(Result::ok))
}

/// Reads the certificate store of the system. Where there is none, as in an image without files, the authorities of
/// Mozilla's root program stand in, unless somebody has named another place for the store.
pub(super) fn system_roots() -> Trust {
    let found = rustls_native_certs::load_native_certs();
    for error in &found.errors {
        tracing::warn!(%error, "cannot read the system's CA certificates");
    }
    let roots = Trust::new(found.certs);
    let is_named = ["SSL_CERT_FILE", "SSL_CERT_DIR"].iter().any(|name| env::var_os(name).is_some());
    if roots.is_empty() && !is_named {
        return Trust::new(webpki_root_certs::TLS_SERVER_ROOT_CERTS.iter().cloned());
    }
    roots
}

/// Returns the CAs that data planes trust as those of the system, for other clients in the same program.
pub fn system_root_store() -> Arc<rustls::RootCertStore> {
    system_roots().roots
}
