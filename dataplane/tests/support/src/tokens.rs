//! Signs JSON Web Tokens.

use aws_lc_rs::hmac;
use aws_lc_rs::signature::{Ed25519KeyPair, KeyPair};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use serde_json::{Value, json};

/// An Ed25519 key, whose number is its seed and its `kid`.
#[derive(Clone, Copy)]
pub struct Key(pub u8);

/// Encodes bytes as the parts of tokens and keys are.
pub fn base64(bytes: impl AsRef<[u8]>) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(bytes)
}

/// Returns a token with any signature.
pub fn signed<S: AsRef<[u8]>>(header: &Value, claims: &Value, sign: impl Fn(&[u8]) -> S) -> String {
    let message = format!("{}.{}", base64(header.to_string()), base64(claims.to_string()));
    format!("{message}.{}", base64(sign(message.as_bytes())))
}

/// Returns a token that is signed with HMAC-SHA256.
pub fn with_mac(secret: &[u8], header: &Value, claims: &Value) -> String {
    signed(header, claims, |message| hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret), message))
}

impl Key {
    fn pair(self) -> Ed25519KeyPair {
        Ed25519KeyPair::from_seed_unchecked(&[self.0; 32]).expect("a seed")
    }

    /// Returns the bytes of the public key.
    pub fn public_bytes(self) -> Vec<u8> {
        self.pair().public_key().as_ref().to_vec()
    }

    /// Returns the public key as a JSON Web Key.
    pub fn public(self) -> Value {
        json!({ "kty": "OKP", "crv": "Ed25519", "kid": self.0.to_string(), "x": base64(self.public_bytes()) })
    }

    /// Returns the header of a token that names this key.
    pub fn header(self) -> Value {
        json!({ "alg": "EdDSA", "kid": self.0.to_string() })
    }

    /// Returns a token with these claims.
    pub fn sign(self, claims: &Value) -> String {
        self.sign_with(&self.header(), claims)
    }

    /// Returns the same with another header.
    pub fn sign_with(self, header: &Value, claims: &Value) -> String {
        signed(header, claims, |message| self.pair().sign(message))
    }

    /// Returns a token that names this key, and is signed with another one.
    pub fn forge(self, claims: &Value) -> String {
        Self(!self.0).sign_with(&self.header(), claims)
    }
}
