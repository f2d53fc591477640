//! Request and response heads as they are sent: without hop-by-hop headers, and framed anew.

pub(super) mod alt_svc;
mod credentials;
mod lines;
mod response;
pub(super) mod section;

use http::{HeaderMap, HeaderName, HeaderValue, Method, Version, header, uri};
use postern_config::{AppProtocol, Scheme};

pub(crate) use self::credentials::identifies_client;
pub(crate) use self::lines::HeaderLines;
pub(super) use self::lines::place;
pub(crate) use self::response::{ResponseHead, ResponseHeaders};
use super::body::Framing;
use super::fault::Fault;
use super::forwarding::{Forwarding, is_forwarding_header};
use super::http1::header_case;
use super::target::{self, Rewrites};
use super::{RequestHeader, raw_target, upgrade, via};
use crate::telemetry::traces::TraceHeaders;

/// The head of a request to a backend.
pub(crate) struct RequestHead<'a> {
    pub(crate) request: &'a RequestHeader,
    /// The host that the backend sees.
    pub(crate) host: &'a str,
    /// The host that the client asked for.
    pub(crate) original_host: &'a str,
    pub(crate) path_and_query: &'a str,
    pub(crate) body: Framing,
    /// Whether the upgrade that the client asks for is passed on.
    pub(crate) upgrade: bool,
    /// Whether `Expect` is passed on: only if the backend's 100 can reach the client.
    pub(crate) expect: bool,
    /// `None` if the forwarding headers are already part of the request.
    pub(crate) forwarding: Option<&'a Forwarding>,
    /// `None` if requests are not traced.
    pub(crate) trace: Option<&'a TraceHeaders>,
}

/// Returns the elements of a header that is a list (RFC 9110 section 5.6.1).
pub(crate) fn list(value: &HeaderValue) -> impl Iterator<Item = &[u8]> {
    elements(value.as_bytes())
}

/// Does the same for the bytes of a value.
pub(super) fn elements(value: &[u8]) -> impl Iterator<Item = &[u8]> {
    value.split(|byte| *byte == b',').map(<[u8]>::trim_ascii)
}

/// Returns whether a header that is a list has an element, in any case.
#[inline]
pub(crate) fn lists(headers: &HeaderMap, name: HeaderName, wanted: &[u8]) -> bool {
    headers.get_all(name).iter().flat_map(list).any(|element| element.eq_ignore_ascii_case(wanted))
}

/// Adds the name of a request header to `Vary`, unless that covers it.
pub(crate) fn add_vary(headers: &mut HeaderMap, name: &'static str) {
    let covers = |listed: &[u8]| listed == b"*" || listed.eq_ignore_ascii_case(name.as_bytes());
    if !headers.get_all(header::VARY).iter().flat_map(list).any(covers) {
        headers.append(header::VARY, HeaderValue::from_static(name));
    }
}

/// Returns the cookies of a request as they stand between the semicolons.
pub(crate) fn cookies(headers: &HeaderMap) -> impl Iterator<Item = &[u8]> {
    headers.get_all(header::COOKIE).into_iter().flat_map(|line| line.as_bytes().split(|byte| *byte == b';'))
}

/// Returns whether a connection can carry another message behind one with these headers (RFC 9112 section 9.3).
pub(crate) fn is_persistent(version: Version, headers: &HeaderMap) -> bool {
    let is_kept = version == Version::HTTP_11 || lists(headers, header::CONNECTION, b"keep-alive");
    is_kept && !lists(headers, header::CONNECTION, b"close")
}

/// Returns the headers that `Connection` names in addition to the usual options. Allocates only if there are
/// any. An element that is no header name names nothing, and is ignored.
pub(super) fn connection_options(headers: &HeaderMap) -> Vec<HeaderName> {
    let mut names = Vec::new();
    for value in headers.get_all(header::CONNECTION) {
        for token in list(value) {
            const USUAL: [&[u8]; 5] = [b"", b"close", b"keep-alive", b"upgrade", b"te"];
            if USUAL.iter().any(|usual| token.eq_ignore_ascii_case(usual)) {
                continue;
            }
            names.extend(HeaderName::from_bytes(token));
        }
    }
    names
}

/// The headers that are about the connection that they arrive on, so that they are not passed on.
pub(super) const HOP_BY_HOP: [&str; 10] = [
    "connection",
    "http2-settings",
    "keep-alive",
    "proxy-authenticate",
    "proxy-authorization",
    "proxy-connection",
    "te",
    "trailer",
    "transfer-encoding",
    "upgrade",
];

/// Returns whether a header is one of [`HOP_BY_HOP`].
pub(crate) fn is_hop_by_hop(name: &HeaderName) -> bool {
    HOP_BY_HOP.contains(&name.as_str())
}

/// Returns whether a trailer is passed on: not if it says how to read the message, or what may be done with it, since recipients
/// could merge it into the headers (RFC 9110 section 6.5.1).
pub(super) fn is_trailer(name: &HeaderName) -> bool {
    let is_for_headers = matches!(
        *name,
        header::AGE
            | header::AUTHORIZATION
            | header::CACHE_CONTROL
            | header::CONTENT_ENCODING
            | header::CONTENT_LENGTH
            | header::CONTENT_RANGE
            | header::CONTENT_TYPE
            | header::DATE
            | header::EXPIRES
            | header::HOST
            | header::LOCATION
            | header::RETRY_AFTER
            | header::SET_COOKIE
            | header::VARY
            | header::WWW_AUTHENTICATE
    );
    !is_for_headers && !is_hop_by_hop(name) && !name.as_str().starts_with("access-control-")
}

/// Returns whether a client takes trailers. Over HTTP/1, it has to say so (RFC 9110 section 10.1.4).
pub(super) fn accepts_trailers(request: &RequestHeader) -> bool {
    request.version == Version::HTTP_11 && request.headers.get_all(header::TE).iter().any(names_trailers)
}

/// Returns whether a client waits for a 100 (Continue) before it sends its body. HTTP/1.0 has no such response.
pub(super) fn expects_continue(request: &RequestHeader) -> bool {
    let is_continue = |value: &HeaderValue| value.as_bytes().eq_ignore_ascii_case(b"100-continue");
    request.version != Version::HTTP_10 && request.headers.get(header::EXPECT).is_some_and(is_continue)
}

fn names_trailers(te: &HeaderValue) -> bool {
    list(te).any(|coding| coding.eq_ignore_ascii_case(b"trailers"))
}

impl<'a> RequestHead<'a> {
    /// Creates the head of a request of the gateway's own, which is sent as it is.
    pub(crate) fn new(
        request: &'a RequestHeader,
        host: &'a str,
        path_and_query: &'a str,
        body: Framing,
        trace: Option<&'a TraceHeaders>,
    ) -> Self {
        let (upgrade, expect, forwarding) = (false, false, None);
        Self { request, host, original_host: host, path_and_query, body, upgrade, expect, forwarding, trace }
    }

    /// Creates the head with which a client's request is forwarded to a backend that speaks `protocol`.
    #[inline]
    pub(crate) fn forwarded(
        request: &'a RequestHeader,
        rewrites: &'a Rewrites,
        forwarding: &'a Forwarding,
        protocol: AppProtocol,
        body: Framing,
    ) -> Self {
        let is_http1 = protocol == AppProtocol::Http1;
        let original_host = target::authority(request);
        Self {
            request,
            host: rewrites.host.as_deref().unwrap_or(original_host),
            original_host,
            path_and_query: rewrites.path_and_query(request),
            body,
            upgrade: is_http1 && upgrade::is_requested(request),
            expect: is_http1 && body != Framing::None && expects_continue(request),
            forwarding: rewrites.forwarding(forwarding),
            trace: None,
        }
    }

    fn is_forwarded(&self, name: &HeaderName) -> bool {
        match *name {
            header::HOST | header::CONTENT_LENGTH | header::EXPECT => false,
            _ if self.forwarding.is_some() && is_forwarding_header(name) => false,
            _ if self.trace.is_some_and(|trace| trace.replaces(name)) => false,
            _ => !is_hop_by_hop(name),
        }
    }

    /// Returns the value of `Content-Length`, whatever the client wrote there. `was_sent` says that it has sent the header.
    fn content_length(&self, was_sent: bool) -> Option<u64> {
        match self.body {
            Framing::Length(length) => Some(length),
            // RFC 9110 section 8.6: "a user agent normally sends Content-Length in a POST request even when the value is 0"; some
            // servers insist on it. With other methods, a signature may cover it.
            Framing::None if was_sent => Some(0),
            Framing::None => {
                matches!(self.request.method, Method::POST | Method::PUT | Method::PATCH).then_some(0)
            }
            Framing::Chunked | Framing::UntilClose => None,
        }
    }

    /// Writes the head for HTTP/1.1.
    pub(crate) fn write_http1(&self, out: &mut Vec<u8>) {
        let start = out.len();
        out.reserve(768);
        let (method, host) = (self.request.method.as_str().as_bytes(), self.host.as_bytes());
        let target = raw_target::as_sent(self.request, self.path_and_query);
        out.extend_from_slice(method);
        out.push(b' ');
        out.extend_from_slice(&target);
        out.extend_from_slice(b" HTTP/1.1\r\n");
        write_header(out, "host", host);
        let headers = &self.request.headers;
        let mut has_length = false;
        let mut cookies = self.request.version >= Version::HTTP_2;
        for (name, value) in headers {
            if *name == header::COOKIE && self.request.version >= Version::HTTP_2 {
                // RFC 9113 section 8.2.3: "these MUST be concatenated into a single octet string using the two-octet delimiter [; ]"
                if std::mem::take(&mut cookies) {
                    write_cookies(out, headers);
                }
            } else if self.is_forwarded(name) {
                write_header(out, name.as_str(), value.as_bytes());
            } else {
                has_length |= *name == header::CONTENT_LENGTH;
            }
        }
        if let Some(forwarding) = self.forwarding {
            forwarding.write_http1(self.request, self.original_host, out);
        }
        if let Some(trace) = self.trace {
            trace.for_each(|name, value| write_header(out, name.as_str(), value));
        }
        if self.expect {
            out.extend_from_slice(b"expect: 100-continue\r\n");
        }
        if self.upgrade {
            upgrade::write_offer(headers, self.body != Framing::None, out);
        }
        if let Some(length) = self.content_length(has_length) {
            write_length(out, length);
        }
        if self.body == Framing::Chunked {
            out.extend_from_slice(b"transfer-encoding: chunked\r\n");
        }
        out.extend_from_slice(b"\r\n");
        if let Some(received) = header_case::of(self.request) {
            header_case::restore_request(&mut out[start..], received);
        }
    }

    /// Returns the head for HTTP/2. The scheme is that of the connection to the backend, whatever the client uses.
    pub(crate) fn to_http2(&self, scheme: Scheme) -> Result<http::Request<()>, Fault> {
        let mut parts = http::Request::new(()).into_parts().0;
        parts.method = self.request.method.clone();
        let uri = uri::Builder::new();
        let (version, uri) = match self.host {
            // RFC 9113 section 8.3.1: a request of HTTP/1.0 without a host gets no `:authority`. h2 allows that only for requests
            // of HTTP/1, and gives them the scheme `http`.
            "" => (Version::HTTP_10, uri),
            host => (Version::HTTP_2, uri.scheme(scheme.as_str()).authority(host)),
        };
        parts.version = version;
        let uri = uri.path_and_query(self.path_and_query).build();
        parts.uri = uri.map_err(|_| Fault::Malformed("invalid request target"))?;
        parts.headers.reserve(self.request.headers.len() + 6);
        let mut has_length = false;
        for (name, value) in &self.request.headers {
            if self.is_forwarded(name) {
                parts.headers.append(name, value.clone());
            } else if *name == header::TE && names_trailers(value) {
                // RFC 9113 section 8.2.2: TE "MUST NOT contain any value other than "trailers""; gRPC servers ask for it.
                parts.headers.insert(name, HeaderValue::from_static("trailers"));
            } else {
                has_length |= *name == header::CONTENT_LENGTH;
            }
        }
        if let Some(length) = self.content_length(has_length) {
            parts.headers.insert(header::CONTENT_LENGTH, length.into());
        }
        if let Some(forwarding) = self.forwarding {
            parts.headers.append(header::VIA, HeaderValue::from_static(via::entry(self.request.version)));
            forwarding.for_each(self.request, self.original_host, |name, value| {
                if let Ok(value) = HeaderValue::from_bytes(value.as_bytes()) {
                    parts.headers.insert(name, value);
                }
            });
        }
        if let Some(trace) = self.trace {
            trace.for_each(|name, value| {
                if let Ok(value) = HeaderValue::from_bytes(value) {
                    parts.headers.insert(name, value);
                }
            });
        }
        Ok(http::Request::from_parts(parts, ()))
    }
}

#[inline]
pub(super) fn write_header(out: &mut Vec<u8>, name: &str, value: &[u8]) {
    out.extend_from_slice(name.as_bytes());
    out.extend_from_slice(b": ");
    out.extend_from_slice(value);
    out.extend_from_slice(b"\r\n");
}

fn write_length(out: &mut Vec<u8>, length: u64) {
    write_header(out, "content-length", itoa::Buffer::new().format(length).as_bytes());
}

fn write_cookies(out: &mut Vec<u8>, headers: &HeaderMap) {
    out.extend_from_slice(b"cookie: ");
    for (at, crumb) in headers.get_all(header::COOKIE).iter().enumerate() {
        if at > 0 {
            out.extend_from_slice(b"; ");
        }
        out.extend_from_slice(crumb.as_bytes());
    }
    out.extend_from_slice(b"\r\n");
}
