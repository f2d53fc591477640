//! The laws of the parsers of tokens, key sets and OpenID configurations, for any bytes.

use std::sync::LazyLock;
use std::time::Duration;

use aws_lc_rs::hmac;
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use http::{HeaderValue, Uri};
use postern_config::Audiences;
use postern_config::access::{Claims, key_set};
use serde_json::json;

use crate::guards::provider::Configuration;
use crate::guards::provider::token::{Keys, Rules, Signature};

const ISSUER: &str = "https://i";
const SECRET: [u8; 32] = [7; 32];
/// The time, in seconds since 1970.
const NOW: f64 = 1000.0;

static RULES: LazyLock<Rules> = LazyLock::new(|| {
    Rules::new(ISSUER, Audiences::Listed(vec!["a".into()]), &[], Duration::ZERO).expect("valid rules")
});

fn signed(header: &[u8], claims: &[u8], secret: &[u8]) -> Vec<u8> {
    let message = [header, claims].map(|it| BASE64_URL_SAFE_NO_PAD.encode(it)).join(".");
    let signature = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret), message.as_bytes());
    format!("{message}.{}", BASE64_URL_SAFE_NO_PAD.encode(signature)).into()
}

fn is_accepted(token: &[u8], keys: &Keys) -> bool {
    RULES.read(token, NOW).is_ok_and(|it| it.verify(token, keys) == Signature::Right)
}

/// No token is accepted without the key. One that is accepted is of the issuer and current, and its claims are valid in headers.
/// The first line is the header, and the rest the claims.
pub(super) fn token(bytes: &[u8]) {
    static KEYS: LazyLock<Keys> = LazyLock::new(|| {
        let set =
            json!({ "keys": [{ "kty": "oct", "kid": "k", "k": BASE64_URL_SAFE_NO_PAD.encode(SECRET) }] });
        Keys::given(&set.to_string()).expect("a valid set")
    });
    let (header, claims) = bytes.split_at(memchr::memchr(b'\n', bytes).unwrap_or_default());
    assert!(!is_accepted(bytes, &KEYS) && !is_accepted(&signed(header, claims, b"another"), &KEYS));
    if !is_accepted(&signed(header, claims, &SECRET), &KEYS) {
        return;
    }
    let claims = Claims::of_token(serde_json::from_slice(claims).expect("an object"));
    assert_eq!(claims.issuer(), Some(ISSUER));
    assert!(claims.get("exp").and_then(serde_json::Value::as_f64).is_some_and(|it| it > NOW));
    for name in claims.all().expect("a token").keys().flat_map(|it| [it.clone(), format!("{it}.a")]) {
        assert!(claims.header_text(&name).is_none_or(|it| HeaderValue::from_bytes(it.as_bytes()).is_ok()));
    }
}

/// A set that a provider publishes has no symmetric key, and no key verifies a signature that it has not made.
pub(super) fn key_set(bytes: &[u8]) {
    for key in key_set::parse(bytes, false).unwrap_or_default() {
        assert!(!key.algorithms.is_empty() && !key.algorithms.iter().any(|it| it.starts_with("HS")));
    }
    let Some(keys) = str::from_utf8(bytes).ok().and_then(|it| Keys::given(it).ok()) else { return };
    let claims = json!({ "iss": ISSUER, "aud": "a", "exp": NOW + 1.0 }).to_string();
    for algorithm in ["HS256", "HS512", "RS256", "PS384", "ES256", "ES384", "EdDSA"] {
        let header = json!({ "alg": algorithm }).to_string();
        assert!(!is_accepted(&signed(header.as_bytes(), claims.as_bytes(), b"not the secret"), &keys));
    }
}

/// The endpoints of an issuer with https have https, too, and are valid in `Location`.
pub(super) fn discovery(bytes: &[u8]) {
    let Ok(it) = Configuration::parse(bytes, ISSUER, &Default::default()) else { return };
    for url in [
        it.authorization_endpoint,
        it.token_endpoint,
        it.end_session_endpoint,
        it.userinfo_endpoint.unwrap_or_default(),
    ]
    .into_iter()
    .flatten()
    {
        assert_eq!(url.parse::<Uri>().expect("a URL").scheme_str(), Some("https"));
        assert!(HeaderValue::from_bytes(url.as_bytes()).is_ok() && !url.contains('#'));
    }
}
