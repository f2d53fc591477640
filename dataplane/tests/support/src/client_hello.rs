//! ClientHellos of every kind, byte by byte: those that no TLS library sends, too (RFC 8446 section 4.1.2).

use std::net::SocketAddr;

use postern_config::Protocol;

use crate::{CertificateAuthority, ConfigBuilder, rule};

/// The port of [`builder`] that passes TLS through.
pub const PASS: u16 = 443;
/// The port of [`builder`] that terminates TLS.
pub const END: u16 = 8443;

/// What a ClientHello says beside the versions, ciphers and keys that every client offers.
#[derive(Clone, Default)]
pub struct ClientHello<'a> {
    /// The server name as it is sent, valid or not.
    pub server_name: Option<&'a [u8]>,
    /// More extensions, by their number.
    pub extensions: Vec<(u16, Vec<u8>)>,
}

/// The content type of a record with handshake messages.
const HANDSHAKE: u8 = 22;
/// The number of the extension padding (RFC 7685).
pub const PADDING: u16 = 21;
/// The number of the extension encrypted_client_hello (RFC 9849).
pub const ENCRYPTED_CLIENT_HELLO: u16 = 0xfe0d;

impl<'a> ClientHello<'a> {
    /// Returns one that asks for a server name.
    pub fn to(server_name: &'a str) -> Self {
        Self { server_name: Some(server_name.as_bytes()), extensions: Vec::new() }
    }

    /// Adds an extension.
    pub fn with(mut self, number: u16, content: Vec<u8>) -> Self {
        self.extensions.push((number, content));
        self
    }

    /// Returns the handshake message, without records.
    pub fn message(&self) -> Vec<u8> {
        let mut extensions = Vec::new();
        let mut extend = |number: u16, content: &[u8]| {
            extensions.extend(number.to_be_bytes());
            extensions.extend(sized(content));
        };
        if let Some(name) = self.server_name {
            extend(0, &sized(&[&[0], &*sized(name)].concat()));
        }
        // supported_groups, signature_algorithms, supported_versions and key_share: X25519, ECDSA and RSA-PSS, TLS 1.3 and 1.2.
        extend(10, &[0, 2, 0, 29]);
        extend(13, &[0, 4, 4, 3, 8, 4]);
        extend(43, &[4, 3, 4, 3, 3]);
        extend(51, &sized(&[&[0, 29], &*sized(&[9; 32])].concat()));
        for (number, content) in &self.extensions {
            extend(*number, content);
        }
        // The version, 32 random bytes and no session; TLS_AES_128_GCM_SHA256 and one for TLS 1.2; no compression.
        let head = [&[3, 3], &[7; 32][..], &[0], &[0, 4, 0x13, 1, 0xc0, 0x2b], &[1, 0]].concat();
        let body = [head, sized(&extensions)].concat();
        let length = u32::try_from(body.len()).expect("it is short");
        [&[1], &length.to_be_bytes()[1..], &body].concat()
    }

    /// Returns the message in records of at most `size` bytes each.
    pub fn records(&self, size: usize) -> Vec<u8> {
        self.message().chunks(size).flat_map(|piece| record(HANDSHAKE, piece)).collect()
    }
}

/// Returns a record.
pub fn record(content_type: u8, content: &[u8]) -> Vec<u8> {
    [&[content_type, 3, 1], &*sized(content)].concat()
}

/// Puts the length of something in front of it, in two bytes.
fn sized(content: &[u8]) -> Vec<u8> {
    let length = u16::try_from(content.len()).expect("it is short");
    [&length.to_be_bytes(), content].concat()
}

/// Returns a configuration with the ports [`PASS`] and [`END`] for `*.a.test`, and port 80 for HTTP.
pub fn builder(origin: SocketAddr) -> ConfigBuilder {
    ConfigBuilder::new()
        .certificate("a", CertificateAuthority::new().certificate(&["*.a.test"]))
        .layer4("pass", PASS, "*.a.test", Protocol::TlsPassthrough)
        .layer4_route("pass", &["pass"], "", &[("origin", 1)])
        .https("end", END, "*.a.test", &["a"])
        .http("plain", 80)
        .route("web", &["end", "plain"], [rule("/", "origin")])
        .backend("origin", [origin])
}
