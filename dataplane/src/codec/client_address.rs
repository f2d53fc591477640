//! Finds the address of a client in the `X-Forwarded-For` of the proxies in front of the gateway, or in another header of theirs.
//!
//! Each proxy appends the address of its own peer, so the list is read from the right. Whatever stands to the left of the entry
//! of the outermost proxy was written by the client.

use std::net::{IpAddr, Ipv6Addr, SocketAddr};

use http::HeaderMap;

use super::forwarding::FOR;
use crate::net::{Client, Inbound};
use crate::settings::{ClientAddress, Settings};

/// The most entries that are compared with the trusted proxies. Real chains have a handful.
pub(super) const MAX_ENTRIES: usize = 64;

/// Returns whether the headers of a connection say who the client is.
pub(crate) fn believes(settings: &Settings, inbound: &Inbound) -> bool {
    match settings.client_address {
        ClientAddress::Connection => false,
        ClientAddress::TrustedProxies | ClientAddress::Header(_) => inbound.is_trusted_proxy,
        // Counting hops is for proxies whose addresses are not known. Where they are known, nobody else counts as one.
        ClientAddress::Hops(_) => inbound.is_trusted_proxy || settings.trusted_proxies.is_empty(),
    }
}

/// Returns the client that the headers name, on a connection that is [believed](believes). Returns `None` if they name none, so
/// that the peer of the connection is the client.
pub(crate) fn find(settings: &Settings, headers: &HeaderMap) -> Option<Client> {
    let mut entries = entries(headers).rev();
    match &settings.client_address {
        ClientAddress::Connection => None,
        ClientAddress::Header(name) => {
            // With several addresses, the proxy has kept one that the client wrote.
            let mut lines = headers.get_all(name).iter();
            parse(lines.next()?.as_bytes().trim_ascii()).filter(|_| lines.next().is_none())
        }
        ClientAddress::Hops(hops) => parse(entries.nth(usize::from(hops.get()) - 1)?),
        ClientAddress::TrustedProxies => {
            let mut last = None;
            // Nobody vouches for what precedes an entry that is no address.
            for client in entries.take(MAX_ENTRIES).map_while(parse) {
                last = Some(client);
                if !settings.trusts(client.ip) {
                    break;
                }
            }
            last
        }
    }
}

/// Returns whether the headers report a client, and [`find`] has `found` no more than a proxy. A proxy that reports nobody sends
/// its own request, such as a health check. In place of ingress-nginx the proxy counts as the client, as it does there.
pub(crate) fn is_unreadable(settings: &Settings, headers: &HeaderMap, found: Option<Client>) -> bool {
    if settings.ingress_headers.is_some() {
        return false;
    }
    match found {
        None => {
            headers.contains_key(FOR)
                || settings.client_address.header().is_some_and(|name| headers.contains_key(name))
        }
        Some(client) => {
            settings.client_address == ClientAddress::TrustedProxies
                && settings.trusts(client.ip)
                && entries(headers).rev().take(MAX_ENTRIES).any(|entry| parse(entry).is_none())
        }
    }
}

/// Returns the entries of all lines of `X-Forwarded-For`.
#[inline]
pub(crate) fn entries(headers: &HeaderMap) -> impl DoubleEndedIterator<Item = &[u8]> {
    let lines = headers.get_all(FOR).into_iter();
    lines.flat_map(|line| line.as_bytes().split(|byte| is_separator(*byte))).filter(|entry| !entry.is_empty())
}

/// Returns whether a byte stands between the entries of `X-Forwarded-For`.
#[inline]
pub(super) fn is_separator(byte: u8) -> bool {
    matches!(byte, b',' | b' ' | b'\t')
}

/// Reads `192.0.2.1`, `2001:db8::1` or `[2001:db8::1]`. The first and the last may have a port, which Azure's proxies add.
pub(super) fn parse(entry: &[u8]) -> Option<Client> {
    let text = std::str::from_utf8(entry).ok()?;
    let in_brackets = || text.strip_prefix('[')?.strip_suffix(']')?.parse::<Ipv6Addr>().ok();
    match text.parse::<IpAddr>().ok().or_else(|| in_brackets().map(IpAddr::from)) {
        Some(ip) => Some(Client { ip: ip.to_canonical(), port: None }),
        None => text.parse::<SocketAddr>().ok().map(Client::from),
    }
}
