//! Adds the post-quantum key exchange X25519MLKEM768, which ring lacks, to a crypto provider of rustls.

use rustls::crypto::{CryptoProvider, SupportedKxGroup};

/// Returns a provider that prefers X25519MLKEM768, and has the faster X25519 of the same library.
///
/// On a processor without the instructions for them, the provider stays as it is, so peers agree on one of its own groups.
pub fn with_post_quantum(mut provider: CryptoProvider) -> CryptoProvider {
    let added = groups();
    provider.kx_groups.retain(|own| added.iter().all(|it| it.name() != own.name()));
    provider.kx_groups.splice(..0, added);
    provider
}

#[cfg(any(target_arch = "x86_64", target_arch = "aarch64"))]
fn groups() -> Vec<&'static dyn SupportedKxGroup> {
    use rustls_graviola::kx::{X25519, X25519MLKEM768};

    // graviola panics on a processor that lacks any of these.
    #[cfg(target_arch = "x86_64")]
    let features = [
        is_x86_feature_detected!("adx"),
        is_x86_feature_detected!("aes"),
        is_x86_feature_detected!("avx"),
        is_x86_feature_detected!("avx2"),
        is_x86_feature_detected!("bmi1"),
        is_x86_feature_detected!("bmi2"),
        is_x86_feature_detected!("pclmulqdq"),
    ];
    #[cfg(target_arch = "aarch64")]
    let features = [
        std::arch::is_aarch64_feature_detected!("aes"),
        std::arch::is_aarch64_feature_detected!("neon"),
        std::arch::is_aarch64_feature_detected!("pmull"),
        std::arch::is_aarch64_feature_detected!("sha2"),
    ];
    if features.contains(&false) { Vec::new() } else { vec![X25519MLKEM768, &X25519] }
}

#[cfg(not(any(target_arch = "x86_64", target_arch = "aarch64")))]
fn groups() -> Vec<&'static dyn SupportedKxGroup> {
    Vec::new()
}
