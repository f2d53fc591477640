//! The head of a response as a client gets it.

use std::io::Write;

use http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};

use super::{connection_options, is_hop_by_hop, write_header};
use crate::codec::body::Framing;

/// The head of a response to the client.
pub(crate) struct ResponseHead<'a> {
    pub(crate) status: StatusCode,
    pub(crate) reason: Option<&'a str>,
    pub(crate) headers: &'a HeaderMap,
    /// Headers of the gateway that follow `headers`, which therefore need no copy.
    pub(crate) added: &'a [(HeaderName, HeaderValue)],
    /// The value of `x-postern-route`.
    pub(crate) route: Option<&'a str>,
    /// The head as an HTTP/1 backend has sent it, for the case of its names; empty for other responses.
    pub(crate) received: &'a [u8],
}

impl<'a> ResponseHead<'a> {
    /// Creates the head of a local reply.
    pub(crate) fn new(status: StatusCode, headers: &'a HeaderMap) -> Self {
        Self { status, reason: None, headers, added: &[], route: None, received: &[] }
    }

    /// Returns how the body is framed for HTTP/1.
    pub(crate) fn framing(&self, head_only: bool, http10: bool, ended: bool) -> Framing {
        if self.is_bodiless(head_only) {
            return Framing::None;
        }
        match self.length() {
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

    /// Returns the announced length. The codec has verified that it is a single number.
    fn length(&self) -> Option<u64> {
        let value = self.headers.get(header::CONTENT_LENGTH)?.to_str().ok()?;
        value.split(',').next()?.trim().parse().ok()
    }

    fn for_each(&self, mut put: impl FnMut(&HeaderName, &HeaderValue)) {
        let connection_options = match self.headers.contains_key(header::CONNECTION) {
            true => connection_options(self.headers),
            false => Vec::new(),
        };
        for (name, value) in self.headers {
            let length = *name == header::CONTENT_LENGTH;
            if !length
                && !is_hop_by_hop(name)
                && (connection_options.is_empty() || !connection_options.contains(name))
            {
                put(name, value);
            }
        }
        for (name, value) in self.added {
            put(name, value);
        }
    }

    /// Returns the value of `Content-Length` to send, if any.
    fn content_length(&self, framing: Framing) -> Option<u64> {
        match framing {
            Framing::Length(length) => Some(length),
            Framing::None if self.status != StatusCode::NO_CONTENT && !self.status.is_informational() => {
                self.length()
            }
            _ => None,
        }
    }

    /// Writes the head for HTTP/1. `connection` is the value of the `Connection` header, if one is needed.
    pub(crate) fn write_http1(&self, framing: Framing, connection: Option<&str>, out: &mut Vec<u8>) {
        out.reserve(512);
        let reason = self.reason.or(self.status.canonical_reason()).unwrap_or_default();
        for part in ["HTTP/1.1 ", self.status.as_str(), " ", reason, "\r\n"] {
            out.extend_from_slice(part.as_bytes());
        }
        self.for_each(|name, value| write_header(out, name.as_str(), value.as_bytes()));
        if self.status.is_informational() {
            out.extend_from_slice(b"\r\n");
            return;
        }
        if let Some(length) = self.content_length(framing) {
            // Writing to a vector cannot fail.
            let _ = write!(out, "content-length: {length}\r\n");
        }
        if framing == Framing::Chunked {
            out.extend_from_slice(b"transfer-encoding: chunked\r\n");
        }
        if !self.headers.contains_key(header::DATE) {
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
        for protocols in self.headers.get_all(header::UPGRADE) {
            write_header(out, "upgrade", protocols.as_bytes());
        }
        if self.headers.contains_key(header::UPGRADE) {
            write_header(out, "connection", b"upgrade");
        }
    }

    /// Writes the head of a 101 (Switching Protocols).
    pub(in crate::codec) fn write_upgrade(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(b"HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\n");
        for protocol in self.headers.get_all(header::UPGRADE) {
            write_header(out, "upgrade", protocol.as_bytes());
        }
        self.for_each(|name, value| write_header(out, name.as_str(), value.as_bytes()));
        if let Some(route) = self.route {
            write_header(out, "x-postern-route", route.as_bytes());
        }
        out.extend_from_slice(b"\r\n");
    }

    /// Returns the head for HTTP/2.
    pub(crate) fn to_http2(&self, head_only: bool) -> http::Response<()> {
        let mut headers = HeaderMap::with_capacity(self.headers.len() + 2);
        self.for_each(|name, value| {
            headers.append(name, value.clone());
        });
        if let Some(length) = self.content_length(self.framing(head_only, false, false)) {
            headers.insert(header::CONTENT_LENGTH, length.into());
        }
        if let Some(route) = self.route.and_then(|route| HeaderValue::from_str(route).ok()) {
            headers.insert(HeaderName::from_static("x-postern-route"), route);
        }
        let mut head = http::Response::new(());
        (*head.status_mut(), *head.headers_mut()) = (self.status, headers);
        head
    }
}
