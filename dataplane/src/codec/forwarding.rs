//! The headers that tell a backend about the client and the way of its request: `X-Forwarded-*`, `Forwarded` and `Via`.

use http::{HeaderName, HeaderValue, header};
use postern_config::access::header_list::X_FORWARDED;

use super::arrival::{self, Arrival};
use super::headers::write_header;
use super::target::authority;
use super::{RequestHeader, client_address, forwarded, via};
use crate::net::{Inbound, write_address};
use crate::settings::Settings;

pub(crate) const FOR: HeaderName = HeaderName::from_static("x-forwarded-for");
pub(crate) const HOST: HeaderName = HeaderName::from_static("x-forwarded-host");
pub(crate) const PORT: HeaderName = HeaderName::from_static("x-forwarded-port");
pub(crate) const PROTO: HeaderName = HeaderName::from_static("x-forwarded-proto");

/// What all requests of a connection say about its client.
pub(crate) struct Forwarding {
    /// Whether the client is a trusted proxy, whose own forwarding headers are kept.
    trusted: bool,
    /// Whether its `X-Forwarded-For` is kept: also where hops are counted and no proxy is named.
    keeps_for: bool,
    /// Whether its requests for Ingresses need the steps that follow ingress-nginx.
    pub(crate) follows_nginx: bool,
    client: String,
    /// An IPv6 `client` as a node of `Forwarded` (RFC 7239 section 6).
    quoted: Option<String>,
    arrival: Arrival,
    /// The header lines that are the same for every request, and the name of `X-Forwarded-Host` after them.
    lines: Vec<u8>,
}

impl Forwarding {
    pub(crate) fn new(inbound: &Inbound, settings: &Settings) -> Self {
        let address = inbound.client.ip().to_canonical();
        let mut client = Vec::new();
        write_address(&mut client, address);
        let (client, port, scheme) =
            (String::from_utf8(client).unwrap_or_default(), inbound.port, inbound.scheme());
        let quoted = address.is_ipv6().then(|| format!("\"[{client}]\""));
        let mut lines = Vec::with_capacity(128);
        write_header(&mut lines, "x-forwarded-for", client.as_bytes());
        write_header(&mut lines, "x-forwarded-port", itoa::Buffer::new().format(port).as_bytes());
        write_header(&mut lines, "x-forwarded-proto", scheme.as_str().as_bytes());
        lines.extend_from_slice(b"x-forwarded-host: ");
        let trusted = inbound.is_trusted_proxy;
        let keeps_for = trusted || client_address::believes(settings, inbound);
        let follows_nginx =
            settings.ingress_headers.is_some() || arrival::is_decrypted_by_proxy(inbound, settings);
        Self { trusted, keeps_for, follows_nginx, client, quoted, arrival: Arrival::of(inbound), lines }
    }

    /// Returns the client as a node of `Forwarded`.
    fn node(&self) -> &str {
        self.quoted.as_ref().unwrap_or(&self.client)
    }

    /// Calls `put` with each forwarding header but `Via`. They replace those that the client sent; a trusted proxy's
    /// are extended.
    pub(crate) fn for_each(
        &self,
        request: &RequestHeader,
        host: &str,
        mut put: impl FnMut(&HeaderName, &str),
    ) {
        if self.keeps_for {
            return self.for_each_behind_proxy(request, host, &mut put);
        }
        let scheme = self.arrival.scheme.as_str();
        put(&FOR, &self.client);
        put(&PORT, itoa::Buffer::new().format(self.arrival.port));
        put(&PROTO, scheme);
        // A request in HTTP/1.0 may have no host.
        if host.is_empty() {
            return put(&header::FORWARDED, &["for=", self.node(), ";proto=", scheme].concat());
        }
        put(&HOST, host);
        put(&header::FORWARDED, &["for=", self.node(), ";host=\"", host, "\";proto=", scheme].concat());
    }

    fn for_each_behind_proxy(
        &self,
        request: &RequestHeader,
        host: &str,
        put: &mut dyn FnMut(&HeaderName, &str),
    ) {
        let headers = &request.headers;
        let scheme =
            arrival::reported_scheme(headers).filter(|_| self.trusted).unwrap_or(self.arrival.scheme);
        let host = arrival::reported_host(headers).filter(|_| self.trusted).unwrap_or(host);
        let mut value = String::with_capacity(256);
        append_sent(&mut value, request, &FOR);
        let has_forwarded = self.trusted && headers.contains_key(header::FORWARDED);
        if has_forwarded && forwarded::is_alone(headers) {
            for node in forwarded::nodes(headers) {
                append(&mut value, &node.map_or_else(|| "unknown".into(), |address| address.to_string()));
            }
        }
        append(&mut value, &self.client);
        put(&FOR, &value);
        let port = arrival::reported_port(headers, scheme).filter(|_| self.trusted);
        put(
            &PORT,
            itoa::Buffer::new().format(port.unwrap_or_else(|| self.arrival.port_with(scheme, request))),
        );
        let hops = value.len();
        for (name, own) in [(PROTO, scheme.as_str()), (HOST, host)] {
            if self.trusted {
                append_sent(&mut value, request, &name);
            }
            // `trim_start_matches` would build a searcher each time.
            let mut sent = &value[hops..];
            while let Some(rest) = sent.strip_prefix(", ") {
                sent = rest;
            }
            if let Some(text) = [sent, own].into_iter().find(|text| !text.is_empty()) {
                put(&name, text);
            }
            value.truncate(hops);
        }
        if has_forwarded {
            value.clear();
            if let Some(missing) = forwarded::missing_hops(request, host, self.arrival.scheme) {
                append_sent(&mut value, request, &header::FORWARDED);
                // A backend that reads from the right must not take what a client has written for the word of the proxy.
                if missing > 0 {
                    append(&mut value, "for=unknown");
                }
            } else {
                // The proxy has written one kind of header and its client the other, and nothing says which.
                value.extend(["for=unknown;proto=", scheme.as_str()]);
            }
            append(&mut value, "for=");
            value.push_str(self.node());
        } else {
            forwarded::convert(&mut value, self.node(), host, port, Some(scheme));
        }
        put(&header::FORWARDED, &value);
    }

    /// Writes them as lines of an HTTP/1 head.
    pub(crate) fn write_http1(&self, request: &RequestHeader, host: &str, out: &mut Vec<u8>) {
        write_header(out, "via", via::entry(request.version).as_bytes());
        if self.keeps_for || host.is_empty() {
            return self
                .for_each(request, host, |name, value| write_header(out, name.as_str(), value.as_bytes()));
        }
        out.extend_from_slice(&self.lines);
        for part in [
            host,
            "\r\nforwarded: for=",
            self.node(),
            ";host=\"",
            host,
            "\";proto=",
            self.arrival.scheme.as_str(),
            "\r\n",
        ] {
            out.extend_from_slice(part.as_bytes());
        }
    }

    /// Inserts them into the request, so that filters can change them.
    pub(crate) fn insert_into(&self, request: &mut RequestHeader) {
        let mut headers = Vec::with_capacity(5);
        self.for_each(request, authority(request), |name, value| {
            if let Ok(value) = HeaderValue::from_bytes(value.as_bytes()) {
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
    // This runs for each header of a request, and the prefix rules out most with one comparison.
    let is_ours = |name: &str| name.starts_with("x-forwarded-") && X_FORWARDED.contains(&name);
    *name == header::FORWARDED || is_ours(name.as_str())
}

/// Makes `Forwarded` say what the other forwarding headers of a request say. `names_port` adds their port to a host without one.
pub(crate) fn rewrite_forwarded(request: &mut RequestHeader, names_port: bool) {
    request.remove_header(&header::FORWARDED);
    let mut value = String::with_capacity(128);
    append_sent(&mut value, request, &FOR);
    let headers = &request.headers;
    let host = arrival::reported_host(headers).unwrap_or_default();
    let port = arrival::first(headers, &PORT).filter(|_| names_port).and_then(|port| port.parse().ok());
    forwarded::convert(&mut value, "unknown", host, port, arrival::reported_scheme(headers));
    // Inserting fails only for invalid names and values.
    let _ = request.insert_header(header::FORWARDED, value.into_bytes());
}

/// Appends the lines of a header to a list.
fn append_sent(list: &mut String, request: &RequestHeader, name: &HeaderName) {
    for sent in request.headers.get_all(name).iter().filter(|sent| !sent.is_empty()) {
        // A proxy appends to the line that its client sent. If a byte beyond ASCII dropped the line, clients could hide their
        // address.
        let sent = sent.as_bytes();
        append(list, &str::from_utf8(sent).map_or_else(|_| String::from_utf8_lossy(sent), Into::into));
    }
}

fn append(list: &mut String, element: &str) {
    if !list.is_empty() {
        list.push_str(", ");
    }
    list.push_str(element);
}
