//! Checks a password against a hash of an htpasswd file.

use std::hint::black_box;

use aws_lc_rs::digest::{Context, SHA1_FOR_LEGACY_USE_ONLY};
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use base64::{Engine, alphabet};
use md5::{Digest, Md5};
use postern_config::htpasswd::Hash;
use sha_crypt::{Params, sha256_crypt, sha512_crypt};

/// Base64 with or without padding.
pub(super) const BASE64: GeneralPurpose = GeneralPurpose::new(
    &alphabet::STANDARD,
    GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent),
);

/// The orders in which the formats of crypt(3) write the bytes of a digest.
const MD5_ORDER: [u8; 16] = [12, 6, 0, 13, 7, 1, 14, 8, 2, 15, 9, 3, 5, 10, 4, 11];
const SHA256_ORDER: [u8; 32] = [
    20, 10, 0, 11, 1, 21, 2, 22, 12, 23, 13, 3, 14, 4, 24, 5, 25, 15, 26, 16, 6, 17, 7, 27, 8, 28, 18, 29,
    19, 9, 30, 31,
];
const SHA512_ORDER: [u8; 64] = [
    42, 21, 0, 1, 43, 22, 23, 2, 44, 45, 24, 3, 4, 46, 25, 26, 5, 47, 48, 27, 6, 7, 49, 28, 29, 8, 50, 51,
    30, 9, 10, 52, 31, 32, 11, 53, 54, 33, 12, 13, 55, 34, 35, 14, 56, 57, 36, 15, 16, 58, 37, 38, 17, 59,
    60, 39, 18, 19, 61, 40, 41, 20, 62, 63,
];

/// Returns whether `password` is the one that was hashed. Except for SHA-1, this is too slow for a worker thread.
pub(crate) fn verify(hash: &str, password: &[u8]) -> bool {
    let (computed, checksum) = match Hash::parse(hash) {
        Ok(Hash::Bcrypt { .. }) => return bcrypt::verify(password, hash).unwrap_or(false),
        Ok(Hash::Sha1(encoded)) => return verify_sha1(encoded, password),
        Ok(Hash::Md5Crypt { magic, salt, checksum }) => {
            (encode(&md5_crypt(magic, salt, password), &MD5_ORDER), checksum)
        }
        Ok(Hash::ShaCrypt { is_512, rounds, salt, checksum }) => {
            let Ok(rounds) = Params::new(rounds) else { return false };
            if is_512 {
                (encode(&sha512_crypt(password, salt.as_bytes(), rounds), &SHA512_ORDER), checksum)
            } else {
                (encode(&sha256_crypt(password, salt.as_bytes(), rounds), &SHA256_ORDER), checksum)
            }
        }
        Err(_) => return false,
    };
    is_equal(&computed, checksum.as_bytes())
}

/// Returns a SHA-256 digest as an array.
pub(super) fn finish(context: Context) -> [u8; 32] {
    let digest = context.finish();
    std::array::from_fn(|at| digest.as_ref()[at])
}

fn verify_sha1(encoded: &str, password: &[u8]) -> bool {
    let decoded = BASE64.decode(encoded).unwrap_or_default();
    let Some((expected, salt)) = decoded.split_at_checked(20) else { return false };
    let mut digest = Context::new(&SHA1_FOR_LEGACY_USE_ONLY);
    digest.update(password);
    digest.update(salt);
    is_equal(digest.finish().as_ref(), expected)
}

/// The MD5-crypt of FreeBSD. Apache's variant differs only in `magic`.
fn md5_crypt(magic: &str, salt: &str, password: &[u8]) -> [u8; 16] {
    let alternate = Md5::new().chain_update(password).chain_update(salt).chain_update(password).finalize();
    let mut first = Md5::new().chain_update(password).chain_update(magic).chain_update(salt);
    password.chunks(16).for_each(|chunk| first.update(&alternate[..chunk.len()]));
    let mut bits = password.len();
    while bits > 0 {
        first.update([if bits & 1 == 1 { 0 } else { password[0] }]);
        bits >>= 1;
    }
    (0..1000).fold(first.finalize().into(), |last: [u8; 16], round| {
        let (start, end) = if round % 2 == 1 { (password, &last[..]) } else { (&last[..], password) };
        let salt = if round % 3 == 0 { "" } else { salt };
        let middle = if round % 7 == 0 { &[] } else { password };
        Md5::new()
            .chain_update(start)
            .chain_update(salt)
            .chain_update(middle)
            .chain_update(end)
            .finalize()
            .into()
    })
}

/// The Base64 of crypt(3), which begins with the lowest bits.
fn encode<const N: usize>(digest: &[u8; N], order: &[u8; N]) -> Vec<u8> {
    const DIGITS: &[u8; 64] = b"./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    let digits = |group: &[u8]| {
        let bits = group.iter().rev().fold(0, |bits, at| bits << 8 | usize::from(digest[usize::from(*at)]));
        (0..=group.len()).map(move |place| DIGITS[bits >> (6 * place) & 63])
    };
    order.chunks(3).flat_map(digits).collect()
}

/// Compares in a time that does not depend on where the difference is.
fn is_equal(one: &[u8], other: &[u8]) -> bool {
    one.len() == other.len() && one.iter().zip(other).fold(0, |all, (a, b)| black_box(all | (a ^ b))) == 0
}
