//! Takes the post-quantum key exchange X25519MLKEM768 out of a crypto provider of rustls.

use rustls::NamedGroup;
use rustls::crypto::CryptoProvider;

/// Returns a provider for connections to other people's servers, some of which fail on the large ClientHello of that exchange.
pub fn without_post_quantum(mut provider: CryptoProvider) -> CryptoProvider {
    provider.kx_groups.retain(|it| it.name() != NamedGroup::X25519MLKEM768);
    provider
}
