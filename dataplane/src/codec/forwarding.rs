//! The headers that tell a backend about the client and the way of its request: `X-Forwarded-*`, `Forwarded` and `Via`.

use std::net::IpAddr;

use http::{HeaderName, HeaderValue, header};
use postern_config::Scheme;

use super::headers::write_header;
use super::target::authority;
use super::{RequestHeader, client_address, via};
use crate::net::Inbound;
use crate::settings::Settings;

pub(crate) const FOR: HeaderName = HeaderName::from_static("x-forwarded-for");
const HOST: HeaderName = HeaderName::from_static("x-forwarded-host");
const PORT: HeaderName = HeaderName::from_static("x-forwarded-port");
const PROTO: HeaderName = HeaderName::from_static("x-forwarded-proto");

/// What all requests of a connection say about its client.
pub(crate) struct Forwarding {
    /// Whether the client is a trusted proxy, whose own forwarding headers are kept.
    trusted: bool,
    /// Whether its `X-Forwarded-For` is kept: also where hops are counted and no proxy is named.
    keeps_for: bool,
    client: String,
    /// `client` as a node of `Forwarded` (RFC 7239 section 6).
    node: String,
    scheme: Scheme,
    port: u16,
    /// The header lines that are the same for every request.
    lines: String,
}

impl Forwarding {
    pub(crate) fn new(inbound: &Inbound, settings: &Settings) -> Self {
        let client = inbound.client.ip().to_canonical();
        let (port, scheme) = (inbound.port, inbound.scheme());
        let node = match client {
            IpAddr::V4(_) => client.to_string(),
            IpAddr::V6(_) => format!("\"[{client}]\""),
        };
        let lines = format!(
            "x-forwarded-for: {client}\r\nx-forwarded-port: {port}\r\nx-forwarded-proto: {}\r\n",
            scheme.as_str()
        );
        let trusted = inbound.is_trusted_proxy;
        let keeps_for = trusted || client_address::believes(settings, inbound);
        Self { trusted, keeps_for, client: client.to_string(), node, scheme, port, lines }
    }

    /// Calls `put` with each forwarding header but `Via`. They replace those that the client sent; a trusted proxy's
    /// are extended.
    pub(crate) fn for_each(
        &self,
        request: &RequestHeader,
        host: &str,
        mut put: impl FnMut(&HeaderName, &str),
    ) {
        let before = |name: &HeaderName| {
            let values = request.headers.get_all(name);
            if self.trusted || (self.keeps_for && *name == FOR) { joined(values.iter()) } else { None }
        };
        let append = |existing: Option<String>, own: &str| match existing {
            Some(existing) => format!("{existing}, {own}"),
            None => own.to_owned(),
        };
        put(&FOR, &append(before(&FOR), &self.client));
        put(&PORT, &before(&PORT).unwrap_or_else(|| self.port.to_string()));
        put(&PROTO, &before(&PROTO).unwrap_or_else(|| self.scheme.as_str().to_owned()));
        let host_parameter = match host {
            // A request in HTTP/1.0 may have no host.
            "" => String::new(),
            _ => {
                put(&HOST, &before(&HOST).unwrap_or_else(|| host.to_owned()));
                format!(";host=\"{host}\"")
            }
        };
        let own = format!("for={}{host_parameter};proto={}", self.node, self.scheme.as_str());
        put(&header::FORWARDED, &append(before(&header::FORWARDED), &own));
    }

    /// Writes them as lines of an HTTP/1 head.
    pub(crate) fn write_http1(&self, request: &RequestHeader, host: &str, out: &mut Vec<u8>) {
        write_header(out, "via", via::entry(request.version).as_bytes());
        if self.keeps_for || host.is_empty() {
            return self
                .for_each(request, host, |name, value| write_header(out, name.as_str(), value.as_bytes()));
        }
        out.extend_from_slice(self.lines.as_bytes());
        write_header(out, "x-forwarded-host", host.as_bytes());
        for part in
            ["forwarded: for=", &self.node, ";host=\"", host, "\";proto=", self.scheme.as_str(), "\r\n"]
        {
            out.extend_from_slice(part.as_bytes());
        }
    }

    /// Inserts them into the request, so that filters can change them.
    pub(crate) fn insert_into(&self, request: &mut RequestHeader) {
        let mut headers = Vec::with_capacity(5);
        self.for_each(request, authority(request), |name, value| {
            if let Ok(value) = HeaderValue::from_str(value) {
                headers.push((name.clone(), value));
            }
        });
        // Those that the client has sent are gone, also where there is nothing to put in their place.
        let sent: Vec<_> =
            request.headers.keys().filter(|name| is_forwarding_header(name)).cloned().collect();
        for name in &sent {
            request.remove_header(name);
        }
        for (name, value) in headers {
            // Inserting fails only for invalid names.
            let _ = request.insert_header(name, value);
        }
        let entry = via::entry(request.version);
        let _ = request.append_header(header::VIA, entry);
    }
}

/// Returns whether a header is one of those that replace what the client sent.
pub(crate) fn is_forwarding_header(name: &HeaderName) -> bool {
    let is_ours = |name: &str| matches!(name, "for" | "host" | "port" | "proto");
    *name == header::FORWARDED || name.as_str().strip_prefix("x-forwarded-").is_some_and(is_ours)
}

fn joined<'a>(values: impl Iterator<Item = &'a HeaderValue>) -> Option<String> {
    // A proxy appends to the line that its client sent. If a byte beyond ASCII dropped the line, clients could hide their address.
    let texts = values.map(|value| String::from_utf8_lossy(value.as_bytes()));
    let texts: Vec<_> = texts.filter(|text| !text.is_empty()).collect();
    (!texts.is_empty()).then(|| texts.join(", "))
}
