//! Restricts the handshakes, resumed sessions and open connections of a listener to its versions, cipher suites and groups.

use std::sync::Arc;

use postern_config::{CipherSuite, KeyExchangeGroup, TlsParameters};
use rustls::crypto::CryptoProvider;
use rustls::server::ProducesTickets;
use rustls::{CommonState, ConfigBuilder, Error, NamedGroup, ServerConfig, WantsVerifier};

use crate::net::Algorithms;

/// The groups follow the suites in a set of [`Algorithms`].
const FIRST_GROUP: usize = CipherSuite::ALL.len();
const GROUPS: u16 = ((1 << KeyExchangeGroup::ALL.len()) - 1) << FIRST_GROUP;
/// Stands for what parameters cannot name: anything else that the crypto provider has.
const OTHER: u16 = 1 << 15;

/// Begins a configuration that accepts only what the parameters allow. Fails if they allow nothing.
pub(super) fn builder(
    parameters: &TlsParameters,
    provider: &Arc<CryptoProvider>,
) -> Result<ConfigBuilder<ServerConfig, WantsVerifier>, Error> {
    if parameters.is_default() {
        return ServerConfig::builder_with_provider(Arc::clone(provider))
            .with_safe_default_protocol_versions();
    }
    let mut own = CryptoProvider::clone(provider);
    let find = |wanted| provider.cipher_suites.iter().find(|it| it.suite() == suite_id(wanted)).copied();
    own.cipher_suites = parameters.usable_suites().filter_map(find).collect();
    if !parameters.groups.is_empty() {
        own.kx_groups.retain(|it| parameters.groups.iter().any(|group| group_id(*group) == it.name()));
    }
    let mut versions = rustls::DEFAULT_VERSIONS.to_vec();
    versions.retain(|version| own.cipher_suites.iter().any(|suite| suite.version() == *version));
    ServerConfig::builder_with_provider(Arc::new(own)).with_protocol_versions(&versions)
}

/// Returns the algorithms that the parameters allow.
pub(super) fn allowed(parameters: &TlsParameters) -> Algorithms {
    let suites = parameters.usable_suites().fold(0, |all, suite| all | suite_bit(suite));
    Algorithms(match parameters.groups.as_slice() {
        [] => suites | GROUPS | OTHER,
        groups => groups.iter().fold(suites, |all, group| all | group_bit(*group)),
    })
}

/// Returns the algorithms of a connection whose listener has `allowed` some. A resumed session of TLS 1.2 has no key exchange of its
/// own, so it counts as having used all groups of that version that its ticket was valid for.
pub(crate) fn negotiated(connection: &CommonState, allowed: Algorithms) -> Algorithms {
    let id = connection.negotiated_cipher_suite().map(|it| it.suite());
    let suite = CipherSuite::ALL.iter().copied().find(|it| Some(suite_id(*it)) == id);
    let of_tls12 = GROUPS & !group_bit(KeyExchangeGroup::X25519MlKem768);
    let groups = connection.negotiated_key_exchange_group().map_or(allowed.0 & of_tls12, |used| {
        let group = KeyExchangeGroup::ALL.iter().copied().find(|it| group_id(*it) == used.name());
        group.map_or(OTHER, group_bit)
    });
    Algorithms(suite.map_or(OTHER, suite_bit) | groups)
}

fn suite_bit(suite: CipherSuite) -> u16 {
    Algorithms::of_suite(suite).0
}

fn group_bit(group: KeyExchangeGroup) -> u16 {
    1 << (FIRST_GROUP + group as usize)
}

fn suite_id(suite: CipherSuite) -> rustls::CipherSuite {
    use rustls::CipherSuite as Id;
    match suite {
        CipherSuite::Aes128 => Id::TLS13_AES_128_GCM_SHA256,
        CipherSuite::Aes256 => Id::TLS13_AES_256_GCM_SHA384,
        CipherSuite::ChaCha20 => Id::TLS13_CHACHA20_POLY1305_SHA256,
        CipherSuite::EcdsaAes128 => Id::TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,
        CipherSuite::RsaAes128 => Id::TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
        CipherSuite::EcdsaAes256 => Id::TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384,
        CipherSuite::EcdsaChaCha20 => Id::TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256,
        CipherSuite::RsaAes256 => Id::TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
        CipherSuite::RsaChaCha20 => Id::TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
    }
}

pub(super) fn group_id(group: KeyExchangeGroup) -> NamedGroup {
    match group {
        KeyExchangeGroup::X25519MlKem768 => NamedGroup::X25519MLKEM768,
        KeyExchangeGroup::X25519 => NamedGroup::X25519,
        KeyExchangeGroup::P256 => NamedGroup::secp256r1,
        KeyExchangeGroup::P384 => NamedGroup::secp384r1,
    }
}

/// Session tickets that are valid only for listeners that allow the same algorithms. Resuming in TLS 1.2 skips the key exchange, so
/// a ticket of another listener would get around the groups of this one.
#[derive(Debug)]
pub(super) struct BoundTickets {
    pub(super) keys: Arc<dyn ProducesTickets>,
    pub(super) allowed: Algorithms,
}

impl ProducesTickets for BoundTickets {
    fn enabled(&self) -> bool {
        self.keys.enabled()
    }

    fn lifetime(&self) -> u32 {
        self.keys.lifetime()
    }

    fn encrypt(&self, session: &[u8]) -> Option<Vec<u8>> {
        self.keys.encrypt(&[session, &self.allowed.0.to_be_bytes()].concat())
    }

    fn decrypt(&self, ticket: &[u8]) -> Option<Vec<u8>> {
        let mut session = self.keys.decrypt(ticket)?;
        let length = session.strip_suffix(&self.allowed.0.to_be_bytes())?.len();
        session.truncate(length);
        Some(session)
    }
}
