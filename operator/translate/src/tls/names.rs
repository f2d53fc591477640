//! Reads TLS versions, cipher suites and groups as people write them for nginx, HAProxy, Envoy and Go.
//!
//! Such lists usually name more than rustls has. Leaving those entries out only accepts fewer clients, so it is no error.

use postern_config::{CipherSuite, KeyExchangeGroup, TlsVersion};

/// The entries of a list of cipher suites or groups, split into supported and unsupported ones.
#[derive(Debug, Eq, PartialEq)]
pub(crate) struct Selection<'a, T> {
    /// The supported entries, in the order of the list and each once.
    pub(crate) chosen: Vec<T>,
    /// The entries that select nothing.
    pub(crate) unsupported: Vec<&'a str>,
}

/// Reads a version such as `1.3` or `TLSv1.3`. The inner `None` is a version older than any that is supported.
pub(crate) fn version(text: &str) -> Option<Option<TlsVersion>> {
    let text = text.trim().to_ascii_lowercase().replace('_', ".");
    match text.strip_prefix("tlsv").or_else(|| text.strip_prefix("tls")).unwrap_or(&text) {
        "1" | "1.0" | "1.1" => Some(None),
        "1.2" => Some(Some(TlsVersion::Tls12)),
        "1.3" => Some(Some(TlsVersion::Tls13)),
        _ => None,
    }
}

/// Reads a list of TLS key exchange groups.
pub(crate) fn groups(list: &str) -> Selection<'_, KeyExchangeGroup> {
    let mut selection = Selection { chosen: Vec::new(), unsupported: Vec::new() };
    for entry in entries(list) {
        match entry.to_ascii_lowercase().as_str() {
            "x25519mlkem768" => selection.add(&[KeyExchangeGroup::X25519MlKem768]),
            "x25519" | "curve25519" => selection.add(&[KeyExchangeGroup::X25519]),
            "p-256" | "p256" | "curvep256" | "prime256v1" | "secp256r1" => {
                selection.add(&[KeyExchangeGroup::P256])
            }
            "p-384" | "p384" | "curvep384" | "secp384r1" => selection.add(&[KeyExchangeGroup::P384]),
            "auto" => selection.add(KeyExchangeGroup::ALL),
            _ => selection.unsupported.push(entry),
        }
    }
    selection
}

/// Reads a list of suites: IANA names, and the names, keywords and operators of openssl-ciphers(1).
///
/// As in nginx, a list that selects suites of TLS 1.2 alone leaves TLS 1.3 with all of its own, except those that it excludes by name.
pub(crate) fn cipher_suites(list: &str) -> Selection<'_, CipherSuite> {
    let mut selection = Selection { chosen: Vec::new(), unsupported: Vec::new() };
    let (mut banned, mut removed) = (Vec::new(), Vec::new());
    let mut names_tls13 = false;
    for entry in entries(list) {
        let name = entry.strip_prefix(['!', '-', '+']).unwrap_or(entry);
        let is_selected = |suite: &CipherSuite| name.split('+').all(|word| selects(word, *suite));
        let suites: Vec<_> = CipherSuite::ALL.iter().copied().filter(is_selected).collect();
        match entry.chars().next() {
            Some('!') => banned.extend(suites),
            Some('-') => {
                selection.chosen.retain(|suite| !suites.contains(suite));
                removed.extend(suites);
            }
            Some('+') => selection.chosen.sort_by_key(|suite| suites.contains(suite)),
            _ if suites.is_empty() => {
                // The names of TLS 1.3 have no key exchange, as in TLS_AES_128_CCM_SHA256.
                names_tls13 |= entry.to_ascii_uppercase().starts_with("TLS_AES_");
                selection.unsupported.push(entry);
            }
            _ => {
                names_tls13 |= suites.iter().any(|suite| suite.version() == TlsVersion::Tls13);
                selection.add(&suites);
            }
        }
    }
    selection.chosen.retain(|suite| !banned.contains(suite));
    if !selection.chosen.is_empty() && !names_tls13 {
        let tls13 = CipherSuite::ALL.iter().filter(|suite| suite.version() == TlsVersion::Tls13);
        selection
            .chosen
            .splice(..0, tls13.filter(|it| !banned.contains(it) && !removed.contains(it)).copied());
    }
    selection
}

/// Splits a list. Quotes and `;` come along when a line of nginx.conf is pasted, and Envoy groups suites as `[A|B]`.
fn entries(list: &str) -> impl Iterator<Item = &str> {
    list.split(|it: char| it.is_whitespace() || ",:;'\"[|]".contains(it)).filter(|entry| !entry.is_empty())
}

/// Returns whether a name or a keyword of OpenSSL stands for a suite. Its keywords never stand for those of TLS 1.3.
fn selects(word: &str, suite: CipherSuite) -> bool {
    const TLS12: &str = "ALL DEFAULT HIGH TLSv1.2 ECDH ECDHE EECDH kECDHE kEECDH";
    const ECDSA: &str = "ECDSA aECDSA";
    // The keywords `RSA` and `SHA256` are left out: in OpenSSL they mean RSA key exchange, and the MAC of suites without AEAD.
    const RSA: &str = "aRSA";
    const AES128: &str = "AES AES128 AESGCM FIPS";
    const AES256: &str = "AES AES256 AESGCM FIPS";
    const CHACHA20: &str = "CHACHA20";
    let words: &[&str] = match suite {
        CipherSuite::Aes128 | CipherSuite::Aes256 | CipherSuite::ChaCha20 => &[],
        CipherSuite::EcdsaAes128 => &["ECDHE-ECDSA-AES128-GCM-SHA256", TLS12, ECDSA, AES128],
        CipherSuite::EcdsaAes256 => &["ECDHE-ECDSA-AES256-GCM-SHA384", TLS12, ECDSA, AES256],
        CipherSuite::EcdsaChaCha20 => &["ECDHE-ECDSA-CHACHA20-POLY1305", TLS12, ECDSA, CHACHA20],
        CipherSuite::RsaAes128 => &["ECDHE-RSA-AES128-GCM-SHA256", TLS12, RSA, AES128],
        CipherSuite::RsaAes256 => &["ECDHE-RSA-AES256-GCM-SHA384", TLS12, RSA, AES256],
        CipherSuite::RsaChaCha20 => &["ECDHE-RSA-CHACHA20-POLY1305", TLS12, RSA, CHACHA20],
    };
    let mut all = words.iter().flat_map(|words| words.split(' ')).chain([suite.as_str()]);
    all.any(|known| known.eq_ignore_ascii_case(word))
}

impl<T: Copy + PartialEq> Selection<'_, T> {
    fn add(&mut self, items: &[T]) {
        for item in items {
            if !self.chosen.contains(item) {
                self.chosen.push(*item);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use CipherSuite::*;

    use super::*;

    #[test]
    fn lists_for_nginx_select_what_openssl_selects_and_keep_tls_1_3() {
        for (list, tls12) in [
            (
                "'ECDHE-RSA-AES256-GCM-SHA384:DHE-RSA-AES128-GCM-SHA256:ecdhe-rsa-aes128-gcm-sha256';",
                &[RsaAes256, RsaAes128][..],
            ),
            ("HIGH:!aNULL:!MD5:!RSA:!SHA256:!AES128:!ECDSA", &[RsaAes256, RsaChaCha20]),
            ("EECDH+aRSA+AESGCM:EDH+AESGCM:+AES128", &[RsaAes256, RsaAes128]),
            ("!ECDSA, CHACHA20, aRSA+AES128, -CHACHA20, CHACHA20", &[RsaAes128, RsaChaCha20]),
            (
                "[TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256|ECDHE-RSA-CHACHA20-POLY1305]",
                &[RsaAes128, RsaChaCha20],
            ),
        ] {
            assert_eq!(cipher_suites(list).chosen, [&[Aes128, Aes256, ChaCha20], tls12].concat(), "{list}");
        }
    }

    #[test]
    fn suites_of_tls_1_3_are_restricted_by_their_names_only() {
        assert_eq!(cipher_suites("TLS_AES_256_GCM_SHA384").chosen, [Aes256]);
        assert_eq!(
            cipher_suites("aRSA+AES256:!TLS_AES_128_GCM_SHA256").chosen,
            [Aes256, ChaCha20, RsaAes256]
        );
        assert_eq!(cipher_suites("aRSA+AES256:TLS_AES_128_CCM_SHA256").chosen, [RsaAes256]);
    }

    #[test]
    fn what_is_not_supported_selects_nothing() {
        let expected = Selection { chosen: Vec::new(), unsupported: vec!["RC4-SHA", "\u{e4}", "AES+"] };
        assert_eq!(cipher_suites("RC4-SHA:\u{e4}::AES+:!:+"), expected);
        let chosen = vec![KeyExchangeGroup::P256, KeyExchangeGroup::X25519];
        assert_eq!(groups("prime256v1:X448, x25519,P-256"), Selection { chosen, unsupported: vec!["X448"] });
    }
}
