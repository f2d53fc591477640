//! A certificate authority for tests, and clients that trust it.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::SystemTime;

use postern_config::{Certificate, PrivateKey};
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair, SanType};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ClientConfig, RootCertStore};

/// A certificate authority.
pub struct CertificateAuthority(CertifiedIssuer<'static, KeyPair>);

impl Default for CertificateAuthority {
    fn default() -> Self {
        Self::new()
    }
}

impl CertificateAuthority {
    /// Creates a CA with a new key.
    pub fn new() -> Self {
        let (params, key) = Self::identity();
        Self(CertifiedIssuer::self_signed(params, key).expect("an authority"))
    }

    /// Creates a CA that this one has issued.
    pub fn intermediate(&self) -> Self {
        let (params, key) = Self::identity();
        Self(CertifiedIssuer::signed_by(params, key, &self.0).expect("an authority"))
    }

    fn identity() -> (CertificateParams, KeyPair) {
        static COUNT: AtomicUsize = AtomicUsize::new(1);
        let mut params = CertificateParams::new(Vec::new()).expect("no names");
        // OpenSSL takes a certificate whose issuer has the name of its subject for a self-signed one.
        let name = format!("authority {}", COUNT.fetch_add(1, Relaxed));
        params.distinguished_name.push(DnType::CommonName, name);
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        (params, KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key"))
    }

    /// Issues a certificate for these names.
    pub fn certificate(&self, names: &[&str]) -> Certificate {
        self.certificate_for(names, &[])
    }

    /// Issues a certificate for these names and URIs.
    pub fn certificate_for(&self, names: &[&str], uris: &[&str]) -> Certificate {
        let mut params = params(names);
        let uris = uris.iter().map(|uri| SanType::URI((*uri).try_into().expect("ASCII")));
        params.subject_alt_names.extend(uris);
        self.issue(params)
    }

    /// Issues a certificate that is valid until then.
    pub fn certificate_until(&self, names: &[&str], until: SystemTime) -> Certificate {
        let mut params = params(names);
        params.not_after = until.into();
        self.issue(params)
    }

    /// Issues a certificate for a key in PEM.
    pub fn certificate_with(&self, names: &[&str], key: &str) -> Certificate {
        self.issue_for(params(names), &KeyPair::from_pem(key).expect("a key"))
    }

    fn issue(&self, params: CertificateParams) -> Certificate {
        self.issue_for(params, &KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key"))
    }

    fn issue_for(&self, params: CertificateParams, key: &KeyPair) -> Certificate {
        let certificate = params.signed_by(key, &self.0).expect("a certificate");
        Certificate { chain: certificate.pem(), key: PrivateKey::new(key.serialize_pem()) }
    }

    /// Returns the certificate of the authority in PEM.
    pub fn pem(&self) -> String {
        self.0.pem()
    }

    /// Returns a store with this authority.
    pub fn roots(&self) -> Arc<RootCertStore> {
        let mut roots = RootCertStore::empty();
        roots.add(self.0.der().clone()).expect("an authority");
        Arc::new(roots)
    }

    /// Returns a client configuration that trusts this authority and offers these ALPN protocols.
    pub fn client(&self, protocols: &[&str]) -> Arc<ClientConfig> {
        self.client_of(rustls::DEFAULT_VERSIONS, protocols)
    }

    /// Returns the same, limited to these TLS versions.
    pub fn client_of(
        &self,
        versions: &[&'static rustls::SupportedProtocolVersion],
        protocols: &[&str],
    ) -> Arc<ClientConfig> {
        self.client_with(versions, protocols, None)
    }

    /// Returns the same, with a certificate to present.
    pub fn client_with(
        &self,
        versions: &[&'static rustls::SupportedProtocolVersion],
        protocols: &[&str],
        certificate: Option<&Certificate>,
    ) -> Arc<ClientConfig> {
        let config = ClientConfig::builder_with_provider(classical()).with_protocol_versions(versions);
        let config = config.expect("a version").with_root_certificates(self.roots());
        let mut config = match certificate.map(key_and_chain) {
            Some((key, chain)) => config.with_client_auth_cert(chain, key).expect("a certificate"),
            None => config.with_no_client_auth(),
        };
        config.alpn_protocols = protocols.iter().map(|name| name.as_bytes().to_vec()).collect();
        Arc::new(config)
    }
}

/// Returns the crypto provider of a peer without the post-quantum key exchange.
pub(crate) fn classical() -> Arc<rustls::crypto::CryptoProvider> {
    Arc::new(postern_common::without_post_quantum(rustls::crypto::aws_lc_rs::default_provider()))
}

fn params(names: &[&str]) -> CertificateParams {
    let names: Vec<_> = names.iter().map(|name| (*name).to_owned()).collect();
    CertificateParams::new(names).expect("names")
}

/// Parses a certificate as servers and clients of tests need it.
pub fn key_and_chain(certificate: &Certificate) -> (PrivateKeyDer<'static>, Vec<CertificateDer<'static>>) {
    let chain = CertificateDer::pem_slice_iter(certificate.chain.as_bytes()).collect::<Result<_, _>>();
    let key = PrivateKeyDer::from_pem_slice(certificate.key.expose().as_bytes());
    (key.expect("a key"), chain.expect("PEM"))
}
