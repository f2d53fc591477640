//! Finds the keys of a JSON Web Key Set (RFC 7517) that can verify signatures. Translation and data planes use the same rules.

use serde_json::Value;

/// The largest set, in bytes.
pub const MAX_KEY_SET_SIZE: usize = 256 * 1024;
/// The most usable keys of a set.
pub const MAX_KEYS: usize = 100;

const RSA: &[&str] = &["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"];
const HMAC: &[&str] = &["HS256", "HS384", "HS512"];

/// A key that verifies signatures. It is not `Debug`, since it may be a secret.
#[derive(Clone, Eq, PartialEq)]
pub struct Key {
    /// Its `kid`.
    pub id: Option<String>,
    /// The values of `alg` that fit it. Never empty.
    pub algorithms: Vec<&'static str>,
    /// Its numbers.
    pub material: Material,
}

/// The numbers of a key, in big-endian order.
#[derive(Clone, Eq, PartialEq)]
pub enum Material {
    /// An RSA key of 2,048 to 8,192 bits, without leading zeros.
    Rsa {
        /// `n`
        modulus: Vec<u8>,
        /// `e`
        exponent: Vec<u8>,
    },
    /// An uncompressed point on P-256 or P-384 (SEC 1 section 2.3.3).
    Point(Vec<u8>),
    /// An Ed25519 key.
    Edwards(Vec<u8>),
    /// The secret of an HMAC.
    Symmetric(Vec<u8>),
}

/// Returns the number of usable keys in a set that may hold symmetric keys. Fails as [`parse`] does.
pub fn check(json: &str) -> Result<usize, String> {
    parse(json.as_bytes(), true).map(|keys| keys.len())
}

/// Returns the usable keys of a set, and skips the others (RFC 7517 section 5). Symmetric keys are usable only if it `is_secret`.
///
/// Fails if it is no key set, is too large, or has no usable key. The message quotes nothing of the set.
pub fn parse(json: &[u8], is_secret: bool) -> Result<Vec<Key>, String> {
    let (keys, first_skipped) = read(json, is_secret)?;
    match first_skipped {
        _ if !keys.is_empty() => Ok(keys),
        Some(cause) => Err(format!("the key set has no usable key: keys[0] {cause}")),
        None => Err("the key set has no keys".into()),
    }
}

/// Returns the usable keys of a set, of which there may be none, and why the first of the others is not usable.
///
/// Fails if it is no key set or is too large.
pub fn read(json: &[u8], is_secret: bool) -> Result<(Vec<Key>, Option<&'static str>), String> {
    if json.len() > MAX_KEY_SET_SIZE {
        return Err(format!("the key set has more than {MAX_KEY_SET_SIZE} bytes"));
    }
    let set: Value = serde_json::from_slice(json).map_err(|error| {
        format!("the key set is not valid JSON at line {}, column {}", error.line(), error.column())
    })?;
    let listed = set["keys"].as_array().ok_or(r#"the key set has no list of keys; write {"keys": [...]}"#)?;
    let (mut keys, mut first_skipped) = (Vec::new(), None);
    for listed in listed {
        match key(listed, is_secret) {
            Ok(key) => keys.push(key),
            Err(cause) => first_skipped = first_skipped.or(Some(cause)),
        }
    }
    if keys.len() > MAX_KEYS {
        return Err(format!("the key set has more than {MAX_KEYS} keys"));
    }
    Ok((keys, first_skipped))
}

fn key(key: &Value, is_secret: bool) -> Result<Key, &'static str> {
    let verifies = |operations: &Value| operations.as_array().is_some_and(|it| it.contains(&"verify".into()));
    if key.get("use").is_some_and(|it| it != "sig") || !key.get("key_ops").is_none_or(verifies) {
        return Err("is not for verifying signatures, by its `use` or `key_ops`");
    }
    let (material, fitting) = material(key)?;
    if !is_secret && matches!(material, Material::Symmetric(_)) {
        return Err("is symmetric, which only a key in a Secret may be");
    }
    let algorithms =
        Vec::from_iter(fitting.iter().copied().filter(|it| key.get("alg").is_none_or(|alg| alg == it)));
    if algorithms.is_empty() {
        return Err("has an `alg` that is not supported, or does not fit its type and size");
    }
    let id = key.get("kid").map(|it| it.as_str().ok_or("has a `kid` that is not a string")).transpose()?;
    Ok(Key { id: id.map(str::to_owned), algorithms, material })
}

/// Returns the numbers of a key, and the algorithms that fit them.
fn material(key: &Value) -> Result<(Material, &'static [&'static str]), &'static str> {
    let bytes = |name: &str| {
        key[name].as_str().and_then(from_base64).ok_or("lacks a part, or has one that is not base64url")
    };
    let sized = |name, size| match bytes(name)? {
        bytes if bytes.len() == size => Ok(bytes),
        _ => Err("has a coordinate whose size does not fit its curve"),
    };
    let point = |size| Ok(Material::Point([vec![4], sized("x", size)?, sized("y", size)?].concat()));
    match (key["kty"].as_str(), key["crv"].as_str()) {
        (Some("RSA"), _) => {
            // RFC 7518 section 6.3.1.1 notes that some libraries add a zero in front.
            let number =
                |name| bytes(name).map(|it| Vec::from_iter(it.into_iter().skip_while(|it| *it == 0)));
            let (modulus, exponent) = (number("n")?, number("e")?);
            let bits = modulus.first().map_or(0, |first| modulus.len() * 8 - first.leading_zeros() as usize);
            if !(2048..=8192).contains(&bits) || exponent.is_empty() {
                return Err("is not an RSA key of 2048 to 8192 bits");
            }
            Ok((Material::Rsa { modulus, exponent }, RSA))
        }
        (Some("EC"), Some("P-256")) => point(32).map(|it| (it, &["ES256"][..])),
        (Some("EC"), Some("P-384")) => point(48).map(|it| (it, &["ES384"][..])),
        (Some("OKP"), Some("Ed25519")) => Ok((Material::Edwards(sized("x", 32)?), &["EdDSA"])),
        (Some("EC" | "OKP"), _) => Err("has a curve other than P-256, P-384 and Ed25519"),
        (Some("oct"), _) => {
            // RFC 7518 section 3.2: the key must be at least as long as the output of the hash.
            let secret = bytes("k")?;
            match [32, 48, 64].iter().filter(|size| secret.len() >= **size).count() {
                0 => Err("is a symmetric key of fewer than 32 bytes"),
                fitting => Ok((Material::Symmetric(secret), &HMAC[..fitting])),
            }
        }
        _ => Err("has a `kty` other than RSA, EC, OKP and oct"),
    }
}

/// Decodes base64url. Some providers publish keys with padding or in the standard alphabet, which is accepted too.
fn from_base64(text: &str) -> Option<Vec<u8>> {
    let (mut bytes, mut pending, mut bits) = (Vec::new(), 0u32, 0);
    for digit in text.trim_end_matches('=').bytes() {
        let value = match digit {
            b'A'..=b'Z' => digit - b'A',
            b'a'..=b'z' => digit - b'a' + 26,
            b'0'..=b'9' => digit - b'0' + 52,
            b'-' | b'+' => 62,
            b'_' | b'/' => 63,
            _ => return None,
        };
        (pending, bits) = (pending << 6 | u32::from(value), bits + 6);
        if bits >= 8 {
            bits -= 8;
            bytes.push((pending >> bits) as u8);
        }
    }
    (bits < 6).then_some(bytes)
}
