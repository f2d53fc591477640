//! Says which keys of certificates the crypto provider works with.

use std::ops::RangeInclusive;

use x509_parser::asn1_rs::{Any, FromDer, Tag};
use x509_parser::public_key::PublicKey;
use x509_parser::x509::SubjectPublicKeyInfo;

/// The keys that work in every role, for messages.
pub const SUPPORTED_KEYS: &str = "RSA of 2048 to 8192 bits, P-256, P-384, P-521 or Ed25519";
/// The sizes of the RSA keys that the crypto provider takes, in bits.
const RSA_BITS: RangeInclusive<usize> = 2048..=8192;

/// Returns `None` if the signatures of a key can be verified, and else a phrase for it, such as "an RSA key of 1024 bits".
pub fn unsupported_key(key: &SubjectPublicKeyInfo<'_>) -> Option<String> {
    let algorithm = der_content(key.raw).and_then(der_content);
    let known = rustls::crypto::aws_lc_rs::default_provider().signature_verification_algorithms.all;
    if !known.iter().any(|it| Some(it.public_key_alg_id().as_ref()) == algorithm) {
        return Some(describe(key));
    }
    match key.parsed() {
        Ok(PublicKey::RSA(rsa)) => {
            let size = bits(rsa.modulus);
            (!RSA_BITS.contains(&size)).then(|| format!("an RSA key of {size} bits"))
        }
        Ok(_) => None,
        Err(_) => Some("a malformed key".into()),
    }
}

fn describe(key: &SubjectPublicKeyInfo<'_>) -> String {
    // `as_oid` would read any other parameters as an identifier too.
    let named = key.algorithm.parameters.as_ref().filter(|it| it.tag() == Tag::Oid);
    let curve = named.and_then(|it| it.as_oid().ok());
    let id = curve.as_ref().unwrap_or(&key.algorithm.algorithm).to_id_string();
    let phrase = match id.as_str() {
        "1.2.840.10040.4.1" => "a DSA key",
        "1.2.840.10045.2.1" => "an EC key that spells out its curve instead of naming it",
        "1.2.840.113549.1.1.10" => "an RSA key that is restricted to RSA-PSS",
        "1.3.101.113" => "an Ed448 key",
        "1.3.132.0.10" => "a key on the curve secp256k1",
        "1.3.132.0.33" => "a key on the curve P-224",
        id if id.starts_with("1.3.36.3.3.2.8.1.1.") => "a key on a Brainpool curve",
        id => return format!("a key of the type {id}"),
    };
    phrase.into()
}

/// Returns the first value of DER without its tag and length, which is the form that webpki compares.
pub fn der_content(der: &[u8]) -> Option<&[u8]> {
    Any::from_der(der).ok().map(|(_, value)| value.data)
}

/// Returns the number of bits of a big-endian integer.
fn bits(integer: &[u8]) -> usize {
    let first = integer.iter().position(|byte| *byte != 0);
    first.map_or(0, |first| (integer.len() - first) * 8 - integer[first].leading_zeros() as usize)
}
