//! Checks and reads the target of a request and its parts, whatever its form and protocol.

use std::borrow::Cow;

use bytes::BytesMut;
use http::{HeaderValue, Method, Version, header};
use memchr::{memchr, memchr2, memrchr};
use postern_config::routing::{self, path};

use super::fault::Fault;
use super::forwarding::Forwarding;
use super::{RequestHeader, raw_target};

/// The schemes of absolute-form targets, and their default ports.
const SCHEMES: [(&[u8], &[u8]); 2] = [(b"http://", b":80"), (b"https://", b":443")];

/// What the backend gets in place of parts of the request head.
#[derive(Clone, Default)]
pub(crate) struct Rewrites {
    /// The host, if a filter replaced it.
    pub(crate) host: Option<String>,
    /// Path and query, if they differ from those of the head.
    pub(crate) path_and_query: Option<String>,
    /// Whether the forwarding headers are already part of the head, because a filter may have changed them.
    pub(crate) has_forwarding: bool,
}

impl Rewrites {
    /// Replaces the path by the one that is matched: with dot segments, the backend could take it for a path that the rule does
    /// not cover.
    pub(crate) fn normalized(request: &RequestHeader) -> Self {
        let path_and_query = match normalize(request.uri.path()) {
            Cow::Borrowed(_) => None,
            Cow::Owned(path) => Some(match request.uri.query() {
                Some(query) => format!("{path}?{query}"),
                None => path,
            }),
        };
        Self { path_and_query, ..Self::default() }
    }

    /// Returns the host for the backend.
    pub(crate) fn host<'a>(&'a self, request: &'a RequestHeader) -> &'a str {
        self.host.as_deref().unwrap_or_else(|| authority(request))
    }

    /// Returns path and query for the backend.
    pub(crate) fn path_and_query<'a>(&'a self, request: &'a RequestHeader) -> &'a str {
        self.path_and_query.as_deref().unwrap_or_else(|| path_and_query(request))
    }

    /// Returns the forwarding headers of the connection if they have yet to be added.
    pub(crate) fn forwarding<'a>(&self, connection: &'a Forwarding) -> Option<&'a Forwarding> {
        (!self.has_forwarding).then_some(connection)
    }
}

/// Returns a path as it is matched and forwarded. Characters beyond ASCII are percent-encoded: servers read both spellings alike, so
/// that the raw one would lead past a rule for the encoded one.
#[inline]
pub(crate) fn normalize(path: &str) -> Cow<'_, str> {
    match path.is_ascii() {
        true => path::normalize(path),
        false => Cow::Owned(path::normalize(&raw_target::to_ascii(path)).into_owned()),
    }
}

/// Returns the host that a request asks for, as the client wrote it.
pub(crate) fn authority(request: &RequestHeader) -> &str {
    match request.uri.authority() {
        Some(authority) => authority.as_str(),
        None => host_header(request).and_then(|host| host.to_str().ok()).unwrap_or_default(),
    }
}

/// Returns `Host`. Nearly all clients send it first, which saves a lookup.
#[inline]
fn host_header(request: &RequestHeader) -> Option<&HeaderValue> {
    match request.headers.iter().next() {
        Some((name, host)) if matches!(*name, header::HOST) => Some(host),
        _ => request.headers.get(header::HOST),
    }
}

/// Removes `user:password@` from an authority. [`check`] refuses such requests, but they are logged like all others.
pub(crate) fn without_userinfo(authority: &str) -> &str {
    memrchr(b'@', authority.as_bytes()).map_or(authority, |at| &authority[at + 1..])
}

/// Returns path and query.
pub(crate) fn path_and_query(request: &RequestHeader) -> &str {
    request.uri.path_and_query().map_or("/", |whole| whole.as_str())
}

/// Returns whether a target is an `http` or `https` URL.
pub(super) fn is_absolute_form(target: &[u8]) -> bool {
    scheme(target).is_some()
}

fn scheme(target: &[u8]) -> Option<(&'static [u8], &'static [u8])> {
    let is_of = |(scheme, _): &(&[u8], &[u8])| {
        target.get(..scheme.len()).is_some_and(|start| start.eq_ignore_ascii_case(scheme))
    };
    // Most targets are paths.
    if target.starts_with(b"/") { None } else { SCHEMES.into_iter().find(is_of) }
}

/// Rewrites a valid HTTP/1 head whose target is in absolute-form, so that the host is in `Host` and nowhere else.
///
/// RFC 9112 section 3.2.2: "the proxy MUST ignore the received Host header field (if any) and instead replace it with
/// the host information of the request-target." If the two name different hosts, the request is rejected instead: the
/// backend, or a proxy before this one, could choose the other.
pub(super) fn to_origin_form(buffer: &mut BytesMut, length: usize) -> Result<(), Fault> {
    const INVALID: Fault = Fault::Malformed("invalid request target");
    let mut lines = buffer[..length].split_inclusive(|byte| *byte == b'\n');
    let mut request_line = lines.next().unwrap_or_default().split(|byte| *byte == b' ');
    let (Some(method), Some(target), Some(version)) =
        (request_line.next(), request_line.next(), request_line.next())
    else {
        return Err(INVALID);
    };
    let (scheme, default_port) = scheme(target).ok_or(INVALID)?;
    let target = &target[scheme.len()..];
    let (authority, path) = target.split_at(memchr2(b'/', b'?', target).unwrap_or(target.len()));
    if authority.is_empty() {
        return Err(INVALID);
    }
    let (slash, path): (&[u8], _) = match path {
        // RFC 9112 section 3.2.4: an OPTIONS request for the server as a whole.
        [] if method == b"OPTIONS" => (b"*", path),
        [b'/', ..] => (b"", path),
        _ => (b"/", path),
    };
    let mut head = BytesMut::with_capacity(buffer.len() + b"host: \r\n".len());
    for part in [method, b" ", slash, path, b" ", version, b"Host: ", authority, b"\r\n"] {
        head.extend_from_slice(part);
    }
    let without_port = |host: &'_ [u8]| host.strip_suffix(default_port).unwrap_or(host).to_ascii_lowercase();
    for line in lines {
        match line.get(..5) {
            Some(name) if name.eq_ignore_ascii_case(b"host:") => {
                if without_port(line[5..].trim_ascii()) != without_port(authority) {
                    return Err(Fault::Malformed("Host differs from the request target"));
                }
            }
            _ => head.extend_from_slice(line),
        }
    }
    head.extend_from_slice(&buffer[length..]);
    *buffer = head;
    Ok(())
}

/// Checks method, target and authority of a parsed head, of either protocol.
pub(crate) fn check(request: &RequestHeader) -> Result<(), Fault> {
    if request.method == Method::CONNECT {
        return Err(Fault::Method);
    }
    let authority = match request.uri.authority() {
        Some(authority) => authority.as_str().as_bytes(),
        None => host_header(request).map_or(&b""[..], |host| host.as_bytes()),
    };
    let required = request.version != Version::HTTP_10 || !authority.is_empty();
    if required && !is_authority(authority) {
        return Err(Fault::Malformed("invalid host"));
    }
    let target = request.raw_path();
    let is_served = match target {
        // A request over HTTP/2 that lacks `:path` is malformed (RFC 9113 section 8.3.1), and has a `/` here too.
        [b'/', ..] => !request.uri.path().is_empty(),
        b"*" => request.method == Method::OPTIONS,
        _ => false,
    };
    // Some servers take a backslash for a slash: as another spelling of a path, it would lead past the rule of that path.
    let has_backslash = memchr2(b'?', b'\\', target).is_some_and(|at| target[at] == b'\\');
    if !is_served || has_backslash || memchr(b'#', target).is_some() {
        return Err(Fault::Malformed("invalid request target"));
    }
    Ok(())
}

/// Returns whether `text` is `host` or `host:port`. The host is a name, an IPv4 address or an IPv6 address in
/// brackets; userinfo is not allowed.
pub(crate) fn is_authority(text: &[u8]) -> bool {
    let (host, port) = match text {
        [b'[', rest @ ..] => match memchr(b']', rest) {
            Some(end) => {
                let inside = rest[..end].iter().all(|b| b.is_ascii_hexdigit() || matches!(b, b':' | b'.'));
                if !inside || end == 0 {
                    return false;
                }
                (&rest[..end], &rest[end + 1..])
            }
            None => return false,
        },
        _ => text.split_at(memchr(b':', text).unwrap_or(text.len())),
    };
    let name = |byte: &u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_' | b'~' | b':');
    let digits = match port {
        [] => true,
        [b':', digits @ ..] => digits.len() <= 5 && digits.iter().all(u8::is_ascii_digit),
        _ => false,
    };
    !host.is_empty() && host.iter().all(name) && digits
}

/// Calls `check` with a request as routing sees it.
pub(crate) fn routed<T>(
    head: &RequestHeader,
    rewrites: &Rewrites,
    check: impl FnOnce(&routing::Request<'_>) -> T,
) -> T {
    let (host, target) = (routing::host(authority(head)), rewrites.path_and_query(head));
    let (path, query) = target.split_once('?').map_or((target, None), |(path, query)| (path, Some(query)));
    check(&routing::Request { host: &host, path, query, method: &head.method, headers: &head.headers })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn userinfo_is_removed_up_to_the_last_at_sign() {
        for (authority, host) in
            [("a:80", "a:80"), ("user:secret@a", "a"), ("user:se@cret@a:80", "a:80"), ("user@", "")]
        {
            assert_eq!(without_userinfo(authority), host);
        }
    }

    #[test]
    fn authority_is_host_and_port_without_userinfo() {
        for text in ["a", "a.b:80", "[::1]:80", "[::1]", "10.0.0.1", "a:", "a_b", "A"] {
            assert!(is_authority(text.as_bytes()), "{text}");
        }
        for text in
            ["", ":80", "a:b", "a b", "a@b", "a/b", "[::1", "[]", "a:123456", "[::1]x", "a,b", "a:80:80"]
        {
            assert!(!is_authority(text.as_bytes()), "{text}");
        }
    }
}
