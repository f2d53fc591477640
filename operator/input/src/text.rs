//! Decodes the bytes of a file as kubectl does.

use std::io;

const BOM: char = '\u{feff}';
/// The error message for a file that git-crypt has encrypted.
pub const ENCRYPTED: &str = "encrypted with git-crypt: run `git-crypt unlock`";

/// Decodes UTF-8, or UTF-16 with a byte order mark. Invalid bytes become U+FFFD, so that Latin-1 in a comment does no harm.
///
/// Fails for binary data and UTF-16 without a mark, in which no manifest would be recognized.
pub fn decode(bytes: Vec<u8>) -> io::Result<String> {
    let text = match &bytes[..] {
        all if all.starts_with(b"\0GITCRYPT\0") => return Err(io::Error::other(ENCRYPTED)),
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        _ => {
            String::from_utf8(bytes).unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into())
        }
    };
    if text.contains('\0') {
        return Err(io::Error::other("not text: save it as UTF-8, or as UTF-16 with a byte order mark"));
    }
    if text.is_ascii() || !text.contains(BOM) {
        return Ok(text);
    }
    // Concatenated files can have a byte order mark at the start of any line.
    Ok(text.split_inclusive('\n').map(|line| line.trim_start_matches(BOM)).collect())
}

fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> String {
    let units = bytes.as_chunks::<2>().0.iter().copied().map(unit);
    char::decode_utf16(units).map(|it| it.unwrap_or(char::REPLACEMENT_CHARACTER)).collect()
}
