//! The spellings of a header's name that backends do not tell apart.

/// Returns a byte of a name in lower case as backends may read it: PHP takes `.` for `_`, too, and lighttpd's CGI every sign.
#[inline]
pub const fn fold(byte: u8) -> u8 {
    if byte.is_ascii_alphanumeric() { byte } else { b'-' }
}

/// Returns the spelling that stands for all names that a backend could take for this one, which is in lower case.
pub fn folded(name: &str) -> String {
    name.bytes().map(|byte| char::from(fold(byte))).collect()
}

/// Returns whether a backend could take one name for the other. Both are in lower case.
#[inline]
pub fn is_same(name: &str, other: &str) -> bool {
    name.len() == other.len() && name.bytes().map(fold).eq(other.bytes().map(fold))
}
