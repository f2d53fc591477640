//! The head of a response as a client gets it.

use http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};

use super::{HeaderLines, connection_options, is_hop_by_hop, write_header, write_length};
use crate::codec::body::Framing;

/// The head of a response to the client.
pub(crate) struct ResponseHead<'a> {
    pub(crate) status: StatusCode,
    pub(crate) reason: Option<&'a str>,
    pub(crate) headers: ResponseHeaders<'a>,
    /// Headers of the gateway that follow `headers`, which therefore need no copy.
    pub(crate) added: &'a [(HeaderName, HeaderValue)],
    /// The value of `x-postern-route`.
    pub(crate) route: Option<&'a str>,
    /// The head as an HTTP/1 backend has sent it, for the case of its names; empty for other responses.
    pub(crate) received: &'a [u8],
}

/// The headers of a response, with those that are not passed on.
#[derive(Clone, Copy)]
pub(crate) enum ResponseHeaders<'a> {
    Map(&'a HeaderMap),
    /// As an HTTP/1 backend has sent them.
    Lines(&'a HeaderLines),
}

impl<'a> ResponseHeaders<'a> {
    /// Returns them as a map. That may have to be built, so plain requests do not ask for it.
    pub(crate) fn map(self) -> &'a HeaderMap {
        match self {
            Self::Map(map) => map,
            Self::Lines(lines) => lines.map(),
        }
    }

    /// Returns whether a value of a header passes a test. Builds no map.
    pub(crate) fn any(self, name: &HeaderName, test: impl Fn(&[u8]) -> bool) -> bool {
        match self {
            Self::Map(map) => map.get_all(name).iter().map(HeaderValue::as_bytes).any(test),
            Self::Lines(lines) => lines.values(name.as_str()).any(test),
        }
    }

    /// Returns a copy that can be changed.
    pub(crate) fn to_map(self) -> HeaderMap {
        match self {
            Self::Map(map) => map.clone(),
            Self::Lines(lines) => lines.to_map(),
        }
    }

    /// Returns the announced length. The codec has verified that it is a single number.
    pub(crate) fn length(self) -> Option<u64> {
        match self {
            Self::Map(map) => {
                map.get(header::CONTENT_LENGTH)?.to_str().ok()?.split(',').next()?.trim().parse().ok()
            }
            Self::Lines(lines) => lines.length,
        }
    }

    fn len(self) -> usize {
        match self {
            Self::Map(map) => map.len(),
            Self::Lines(lines) => lines.len(),
        }
    }

    fn has_date(self) -> bool {
        match self {
            Self::Map(map) => map.contains_key(header::DATE),
            Self::Lines(lines) => lines.has_date,
        }
    }
}

/// Returns the headers that neither frame the body nor are about the connection.
fn forwarded(headers: &HeaderMap) -> impl Iterator<Item = (&HeaderName, &HeaderValue)> {
    let named = connection_options(headers);
    headers.iter().filter(move |(name, _)| {
        *name != header::CONTENT_LENGTH && !is_hop_by_hop(name) && !named.contains(name)
    })
}

impl<'a> ResponseHead<'a> {
    /// Creates the head of a local reply.
    pub(crate) fn new(status: StatusCode, headers: &'a HeaderMap) -> Self {
        let headers = ResponseHeaders::Map(headers);
        Self { status, reason: None, headers, added: &[], route: None, received: &[] }
    }

    /// Returns how the body is framed for HTTP/1.
    pub(crate) fn framing(&self, head_only: bool, http10: bool, ended: bool) -> Framing {
        if self.is_bodiless(head_only) {
            return Framing::None;
        }
        match self.headers.length() {
            Some(length) => Framing::Length(length),
            None if ended => Framing::Length(0),
            None if http10 => Framing::UntilClose,
            None => Framing::Chunked,
        }
    }

    /// Returns whether the response has no body, whatever its headers say (RFC 9110 section 6.4.1).
    pub(in crate::codec) fn is_bodiless(&self, head_only: bool) -> bool {
        head_only || matches!(self.status, StatusCode::NO_CONTENT | StatusCode::NOT_MODIFIED)
    }

    /// Writes the headers that the client gets.
    fn write_headers(&self, out: &mut Vec<u8>) {
        match self.headers {
            ResponseHeaders::Map(map) => {
                forwarded(map).for_each(|(name, value)| write_header(out, name.as_str(), value.as_bytes()));
            }
            ResponseHeaders::Lines(lines) => lines.write_forwarded(out),
        }
        for (name, value) in self.added {
            write_header(out, name.as_str(), value.as_bytes());
        }
    }

    /// Returns the value of `Content-Length` to send, if any.
    fn content_length(&self, framing: Framing) -> Option<u64> {
        match framing {
            Framing::Length(length) => Some(length),
            Framing::None if self.status != StatusCode::NO_CONTENT && !self.status.is_informational() => {
                self.headers.length()
            }
            _ => None,
        }
    }

    /// Writes the head for HTTP/1. `connection` is the value of the `Connection` header, if one is needed.
    pub(crate) fn write_http1(&self, framing: Framing, connection: Option<&str>, out: &mut Vec<u8>) {
        out.reserve(512);
        if self.status == StatusCode::OK && self.reason.is_none() {
            out.extend_from_slice(b"HTTP/1.1 200 OK\r\n");
        } else {
            let reason = self.reason.or(self.status.canonical_reason()).unwrap_or_default();
            for part in ["HTTP/1.1 ", self.status.as_str(), " ", reason, "\r\n"] {
                out.extend_from_slice(part.as_bytes());
            }
        }
        self.write_headers(out);
        if self.status.is_informational() {
            out.extend_from_slice(b"\r\n");
            return;
        }
        if let Some(length) = self.content_length(framing) {
            write_length(out, length);
        }
        if framing == Framing::Chunked {
            out.extend_from_slice(b"transfer-encoding: chunked\r\n");
        }
        if !self.headers.has_date() {
            write_header(out, "date", pingora::protocols::http::date::get_cached_date().as_bytes());
        }
        if let Some(route) = self.route {
            write_header(out, "x-postern-route", route.as_bytes());
        }
        if self.status == StatusCode::UPGRADE_REQUIRED {
            self.write_required_protocols(out);
        }
        if let Some(connection) = connection {
            write_header(out, "connection", connection.as_bytes());
        }
        out.extend_from_slice(b"\r\n");
    }

    /// RFC 9110 section 15.5.22: "The server MUST send an Upgrade header field in a 426 response".
    #[cold]
    fn write_required_protocols(&self, out: &mut Vec<u8>) {
        for protocols in self.headers.map().get_all(header::UPGRADE) {
            write_header(out, "upgrade", protocols.as_bytes());
        }
        if self.headers.map().contains_key(header::UPGRADE) {
            write_header(out, "connection", b"upgrade");
        }
    }

    /// Writes the head of a 101 (Switching Protocols).
    pub(in crate::codec) fn write_upgrade(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(b"HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\n");
        for protocol in self.headers.map().get_all(header::UPGRADE) {
            write_header(out, "upgrade", protocol.as_bytes());
        }
        self.write_headers(out);
        if let Some(route) = self.route {
            write_header(out, "x-postern-route", route.as_bytes());
        }
        out.extend_from_slice(b"\r\n");
    }

    /// Calls `visit` with the name and value of each header for HTTP/3. Names may be in any case.
    pub(in crate::codec) fn for_each_field(&self, head_only: bool, mut visit: impl FnMut(&[u8], &[u8])) {
        match self.headers {
            ResponseHeaders::Map(map) => {
                forwarded(map).for_each(|(name, value)| visit(name.as_str().as_bytes(), value.as_bytes()));
            }
            ResponseHeaders::Lines(lines) => lines.forwarded().for_each(|(name, value)| visit(name, value)),
        }
        for (name, value) in self.added {
            visit(name.as_str().as_bytes(), value.as_bytes());
        }
        if let Some(length) = self.content_length(self.framing(head_only, false, false)) {
            visit(b"content-length", itoa::Buffer::new().format(length).as_bytes());
        }
        if !self.headers.has_date() && !self.status.is_informational() {
            visit(b"date", pingora::protocols::http::date::get_cached_date().as_bytes());
        }
        if let Some(route) = self.route {
            visit(b"x-postern-route", route.as_bytes());
        }
    }

    /// Returns the head for HTTP/2.
    pub(crate) fn to_http2(&self, head_only: bool) -> http::Response<()> {
        // With room for the length and the date.
        let mut headers = HeaderMap::with_capacity(self.headers.len() + self.added.len() + 2);
        match self.headers {
            ResponseHeaders::Map(map) => {
                forwarded(map).for_each(|(name, value)| _ = headers.append(name, value.clone()));
            }
            ResponseHeaders::Lines(lines) => lines.append_forwarded(&mut headers),
        }
        for (name, value) in self.added {
            headers.append(name, value.clone());
        }
        if let Some(length) = self.content_length(self.framing(head_only, false, false)) {
            headers.insert(header::CONTENT_LENGTH, length.into());
        }
        if let Some(route) = self.route.and_then(|route| HeaderValue::from_bytes(route.as_bytes()).ok()) {
            headers.insert(HeaderName::from_static("x-postern-route"), route);
        }
        let mut head = http::Response::new(());
        (*head.status_mut(), *head.headers_mut()) = (self.status, headers);
        head
    }
}
