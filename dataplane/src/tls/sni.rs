//! Selects the listener for a TLS client by its server name (SNI).

use std::borrow::Cow;

/// Normalizes a server name for routing: lower case, no trailing dot. Returns an empty string if the client
/// sent none, which only a listener without a hostname accepts.
pub(crate) fn host(server_name: Option<&str>) -> Cow<'_, str> {
    let name = server_name.unwrap_or_default();
    let name = name.strip_suffix('.').unwrap_or(name);
    match name.bytes().any(|byte| byte.is_ascii_uppercase()) {
        true => Cow::Owned(name.to_ascii_lowercase()),
        false => Cow::Borrowed(name),
    }
}
