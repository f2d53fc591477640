//! Decides on one JSON Web Token (RFC 7519, RFC 8725), given the keys and the time.
//!
//! The claims are checked before the signature. That is cheaper, and a token that is expired or for somebody else never causes
//! keys to be fetched.

use std::ops::Range;
use std::time::{Duration, SystemTime};

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use jsonwebtoken::{Algorithm, Validation};
use postern_config::Audiences;
use serde::de::IgnoredAny;
use serde_json::{Map, Value};

use super::Issuer;
pub(crate) use super::keys::Keys;

/// The longest token, in bytes.
const MAX_TOKEN_LENGTH: usize = 16 * 1024;

/// The cause for a token that another method may accept.
pub(crate) const OTHER_ISSUER: &str = "it has another issuer";

/// What a token has to meet besides its signature.
pub(crate) struct Rules {
    pub(super) issuer: String,
    /// The accepted values of `typ`, in lower case and without `application/`; any that proves an identity if there are none.
    pub(super) types: Vec<String>,
    audiences: Audiences,
    algorithms: Vec<Algorithm>,
    /// In seconds.
    clock_skew: f64,
}

/// A token that meets the rules, and whose signature is yet to be verified.
pub(crate) struct Unverified {
    algorithm: Algorithm,
    algorithm_name: String,
    key_id: Option<String>,
    pub(super) claims: Map<String, Value>,
    /// When it may be used, in seconds since 1970.
    pub(super) valid: Range<f64>,
}

/// What keys say about a token.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Signature {
    Right,
    Wrong,
    /// It names none of the keys, and none has signed it. A newer set may have its key.
    OfUnknownKey,
}

/// Returns the time in seconds since 1970.
pub(super) fn now() -> f64 {
    SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs_f64()
}

impl Rules {
    /// An empty list accepts any algorithm. Fails on an algorithm that is not supported.
    pub(crate) fn new(
        issuer: &str,
        audiences: Audiences,
        algorithms: &[String],
        clock_skew: Duration,
    ) -> Result<Self, String> {
        let algorithm =
            |name: &String| name.parse().map_err(|_| format!("the algorithm {name:?} is not supported"));
        Ok(Self {
            issuer: issuer.into(),
            types: Vec::new(),
            audiences,
            algorithms: algorithms.iter().map(algorithm).collect::<Result<_, _>>()?,
            clock_skew: clock_skew.as_secs_f64(),
        })
    }

    /// Checks all that needs no key, at the time `now` in seconds since 1970. The error quotes nothing of the token.
    pub(crate) fn read(&self, token: &[u8], now: f64) -> Result<Unverified, &'static str> {
        if token.len() > MAX_TOKEN_LENGTH {
            return Err("it is too long");
        }
        let mut parts = token.split(|byte| *byte == b'.');
        let (Some(header), Some(claims), Some(_), None) =
            (parts.next(), parts.next(), parts.next(), parts.next())
        else {
            return Err("it does not have three parts");
        };
        let (header, claims) = (object(header)?, object(claims)?);
        let [issuer, tenant] = ["iss", "tid"].map(|name| claims.get(name).and_then(Value::as_str));
        if !issuer.is_some_and(|name| Issuer(&self.issuer).has_issued(name, tenant)) {
            return Err(OTHER_ISSUER);
        }
        // Each of them changes what the token means, and none is supported.
        if ["crit", "b64", "enc", "zip"].iter().any(|name| header.contains_key(*name)) {
            return Err("its header has crit, b64, enc or zip");
        }
        if !header.iter().all(|(name, value)| is_well_formed(name, value)) {
            return Err("a field of its header is malformed");
        }
        if !self.is_type(header.get("typ")) {
            return Err("its typ is not accepted");
        }
        let name = text(&header, "alg")?.unwrap_or_default();
        let algorithm =
            name.parse().ok().filter(|it| self.algorithms.is_empty() || self.algorithms.contains(it));
        let algorithm = algorithm.ok_or("its algorithm is not accepted")?;
        let key_id = text(&header, "kid")?.map(Into::into);
        text(&claims, "sub").and(text(&claims, "jti"))?;
        if !self.audiences.accept(claims.get("aud")) {
            return Err(match &self.audiences {
                Audiences::Listed(listed) if listed.is_empty() => "it has aud, and `audiences` is not set",
                _ => "it is for another audience",
            });
        }
        let valid = self.validity(&claims)?;
        if !valid.contains(&now) {
            return Err(if now < valid.start { "it is not valid yet" } else { "it has expired" });
        }
        Ok(Unverified { algorithm, algorithm_name: name.into(), key_id, claims, valid })
    }

    /// RFC 7515 section 4.1.9. A logout token has the issuer and the audience of an ID token, and says that a session has ended.
    fn is_type(&self, field: Option<&Value>) -> bool {
        let stated = field.and_then(Value::as_str).unwrap_or_default().to_ascii_lowercase();
        let stated = stated.strip_prefix("application/").unwrap_or(&stated);
        if self.types.is_empty() {
            stated != "logout+jwt"
        } else {
            self.types.iter().any(|own| own == stated)
        }
    }

    fn validity(&self, claims: &Map<String, Value>) -> Result<Range<f64>, &'static str> {
        let time = |name| {
            claims.get(name).map(|it| it.as_f64().ok_or("exp, nbf or iat is not a number")).transpose()
        };
        let start = [time("nbf")?, time("iat")?].into_iter().flatten().fold(f64::MIN, f64::max);
        Ok(start - self.clock_skew..time("exp")?.ok_or("it has no exp")? + self.clock_skew)
    }
}

impl Unverified {
    /// Verifies the signature of the token that this was read from.
    pub(crate) fn verify(&self, token: &[u8], keys: &Keys) -> Signature {
        // The library also checks the types of the header's fields, and that no registered field or claim is repeated.
        let mut validation = Validation::new(self.algorithm);
        validation.required_spec_claims.clear();
        (validation.validate_exp, validation.validate_aud) = (false, false);
        let id = self.key_id.as_deref();
        let mut candidates = keys.candidates(&self.algorithm_name, id);
        if candidates.any(|key| jsonwebtoken::decode::<IgnoredAny>(token, &key, &validation).is_ok()) {
            Signature::Right
        } else if id.is_some_and(|id| keys.has(id)) {
            Signature::Wrong
        } else {
            Signature::OfUnknownKey
        }
    }
}

/// Checks what the library lets pass in the fields of RFC 7515 section 4.1. No key is ever taken from them.
fn is_well_formed(name: &str, value: &Value) -> bool {
    match name {
        "jku" | "x5u" => {
            value.as_str().is_some_and(|it| it.starts_with("https://") || it.starts_with("http://"))
        }
        "typ" | "cty" | "jwk" | "x5c" | "x5t" | "x5t#S256" => !value.is_null(),
        _ => true,
    }
}

fn object(part: &[u8]) -> Result<Map<String, Value>, &'static str> {
    let json = BASE64_URL_SAFE_NO_PAD.decode(part).map_err(|_| "a part is not base64url")?;
    serde_json::from_slice(&json).map_err(|_| "a part is not a JSON object")
}

fn text<'a>(object: &'a Map<String, Value>, name: &str) -> Result<Option<&'a str>, &'static str> {
    object.get(name).map(|it| it.as_str().ok_or("alg, kid, sub or jti is not a string")).transpose()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// The examples that are tokens have expired in 2011. The others sign a text, so only their signatures can be verified.
    fn is_valid(token: &str, key: &Value) -> bool {
        let rules = Rules::new("joe", Audiences::Any, &[], Duration::ZERO).unwrap();
        let Ok(keys) = Keys::given(&json!({ "keys": [key] }).to_string()) else { return false };
        let (message, signature) = token.rsplit_once('.').unwrap();
        let (header, payload) = message.split_once('.').unwrap();
        if object(payload.as_bytes()).is_ok() {
            assert!(rules.read(token.as_bytes(), now()).is_err());
            let read = rules.read(token.as_bytes(), 1_300_819_379.0);
            return read.is_ok_and(|it| it.verify(token.as_bytes(), &keys) == Signature::Right);
        }
        assert!(rules.read(token.as_bytes(), 0.0).is_err());
        let header = object(header.as_bytes()).unwrap();
        let name = header["alg"].as_str().unwrap();
        keys.candidates(name, text(&header, "kid").unwrap()).any(|key| {
            jsonwebtoken::crypto::verify(signature, message.as_bytes(), &key, name.parse().unwrap())
                == Ok(true)
        })
    }

    #[test]
    #[ignore = "`.ci/run tokens` gets the examples from a package"]
    fn examples_of_rfc_7515_and_7520_are_verified() {
        let examples: Vec<Value> = serde_json::from_str(&std::env::var("JWS_EXAMPLES").unwrap()).unwrap();
        assert_eq!(examples.len(), 10);
        for example in examples {
            let (token, key) = (example["token"].as_str().unwrap(), &example["key"]);
            assert_eq!(is_valid(token, key), example["isValid"], "{}", example["name"]);
            let mut changed = token.to_owned();
            let at = token.len() - 3;
            changed.replace_range(at..=at, if token[at..].starts_with('A') { "B" } else { "A" });
            assert!(example["isValid"] == false || !is_valid(&changed, key), "{}", example["name"]);
        }
    }
}
