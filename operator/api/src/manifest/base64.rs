//! Base64 as the API server decodes it, which is by Go's `encoding/base64`.

use base64::Engine;
use base64::alphabet::STANDARD;
use base64::engine::{GeneralPurpose, GeneralPurposeConfig};

const GO: GeneralPurpose =
    GeneralPurpose::new(&STANDARD, GeneralPurposeConfig::new().with_decode_allow_trailing_bits(true));

/// Decodes a text. Line breaks in it are ignored, and so are the unused bits of its last character. Returns `None` if it is
/// not base64.
pub(super) fn decode(text: &str) -> Option<Vec<u8>> {
    let text: String = text.chars().filter(|c| !matches!(c, '\r' | '\n')).collect();
    GO.decode(text).ok()
}

/// Encodes bytes in the one form that every decoder accepts.
pub(super) fn encode(bytes: &[u8]) -> String {
    GO.encode(bytes)
}
