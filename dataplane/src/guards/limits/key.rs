//! Reads from a request whether a limit counts it, and under which key.

use std::borrow::Cow;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use http::{HeaderMap, HeaderValue, header};
use postern_config::access::limits::{path_in_key, query_in_key};
use postern_config::{KeyPart, Limit, RequestAttribute, routing};

use super::clients::Clients;
use super::policy::{Attached, CompiledLimit};
use crate::codec::attributes::Attributes;
use crate::codec::target::{Rewrites, routed};
use crate::codec::{RequestHeader, headers};

/// A request as limits see it: with its credentials, and before any authorization service has changed it.
#[derive(Clone, Copy)]
pub(crate) struct CountedRequest<'a> {
    pub(crate) attributes: Attributes<'a>,
    /// The head before it lost the headers that the AccessPolicies of its route write; `None` if no limit needs it. The limits of the
    /// listener read this one, or a route could escape them by naming a header in their key.
    pub(crate) at_listener: Option<&'a RequestHeader>,
    /// The head with the client's values of all written headers; `None` if it has sent none. Matches read this one, which can only
    /// count more requests. In a key, those values would let the client choose its counter.
    pub(crate) as_sent: Option<&'a RequestHeader>,
    pub(crate) rewrites: &'a Rewrites,
    pub(crate) clients: Clients<'a>,
}

/// The value of one part of a key.
pub(super) enum Value<'a> {
    /// The first address of the client's network, and the length of the prefix.
    Network(IpAddr, u8),
    /// It is empty if the request lacks it, or has several that differ.
    Bytes(Cow<'a, [u8]>),
}

impl<'a> CountedRequest<'a> {
    /// Returns the request as the limits of an attachment see it.
    pub(super) fn seen_by(mut self, attached: &Attached) -> Self {
        if let Some(head) = self.at_listener.filter(|_| attached.is_of_listener) {
            self.attributes.head = head;
        }
        self
    }

    pub(super) fn is_counted_by(&self, limit: &CompiledLimit) -> bool {
        let head = self.as_sent.unwrap_or(self.attributes.head);
        limit.counted.counts_all()
            || routed(head, self.rewrites, |request| {
                limit.counted.counts(request, self.attributes.arrival.own_address())
            })
    }

    /// Returns its key in the counter of a limit.
    pub(super) fn key(&self, attached: &Attached, limit: &CompiledLimit) -> u64 {
        let mut key = limit.counter.key();
        key.write(&attached.target_digest);
        for part in &limit.settings.key {
            match self.value(part, attached, &limit.settings) {
                Value::Network(IpAddr::V4(address), _) => key.write(&address.octets()),
                Value::Network(IpAddr::V6(address), _) => key.write(&address.octets()),
                Value::Bytes(bytes) => key.write(&bytes),
            }
        }
        for part in self.authority(attached, &limit.settings).iter().flatten() {
            key.write(part.as_bytes());
        }
        key.finish()
    }

    /// Returns the AccessPolicy and the issuer that vouch for the identity in the key; `None` if the key has no such value. The
    /// issuer alone would not do, since any policy can name any issuer with keys of its own.
    pub(super) fn authority(&self, attached: &Attached, limit: &Limit) -> Option<[String; 2]> {
        let (policy, verified) = self.clients.principal(attached)?;
        let is_identity = |part: &KeyPart| {
            !matches!(part, KeyPart::Request(_))
                && matches!(self.value(part, attached, limit), Value::Bytes(it) if !it.is_empty())
        };
        let issuer = || verified.claims().issuer().unwrap_or_default().to_owned();
        limit.key.iter().any(is_identity).then(|| [policy.name.to_string(), issuer()])
    }

    /// Returns the value of a part of the key of `limit`. Different spellings of a path or a query have the same value.
    pub(super) fn value(&self, part: &KeyPart, attached: &Attached, limit: &Limit) -> Value<'a> {
        let verified = || self.clients.principal(attached).map(|(_, it)| it);
        let headers = &self.attributes.head.headers;
        let bytes = match part {
            KeyPart::ClientId => verified().map(|it| Cow::Borrowed(it.subject.as_bytes())),
            KeyPart::Claim(name) => self.clients.principal(attached).and_then(|(policy, client)| {
                let token = client.token(&policy.settings.authentication);
                if token.is_some_and(|(claims, method)| method.distrusts(claims, name)) {
                    return None;
                }
                Some(client.claims().text(name)?.as_bytes().to_vec().into())
            }),
            KeyPart::Request(RequestAttribute::ClientAddress) => {
                return network(self.attributes.arrival.client.ip, limit);
            }
            KeyPart::Request(RequestAttribute::Path) => Some(self.routed(path).into()),
            KeyPart::Request(RequestAttribute::Query) => Some(self.routed(query).into()),
            KeyPart::Request(RequestAttribute::Target) => {
                Some(self.routed(|it| [path(it), query(it)].join(&b'?')).into())
            }
            KeyPart::Request(RequestAttribute::QueryParameter(name)) => self.routed(|it| {
                let values = query_in_key(it).filter(|(found, _)| **found == *name.as_bytes());
                only(values.map(|it| it.1)).map(|it| it.into_owned().into())
            }),
            // HTTP/2 may send each cookie in a line of its own, so those lines are one value.
            KeyPart::Request(RequestAttribute::Header(name)) if name != header::COOKIE => {
                only(headers.get_all(name).into_iter().map(HeaderValue::as_bytes)).map(Cow::Borrowed)
            }
            KeyPart::Request(RequestAttribute::Cookie(name)) => {
                only(cookies(headers, name)).map(Cow::Borrowed)
            }
            KeyPart::Request(attribute) => self.attributes.get(attribute),
        };
        Value::Bytes(bytes.unwrap_or_default())
    }

    /// Returns its head without the credentials for AccessPolicies of other namespaces than that of `attached`. A rate limit
    /// service may belong to a tenant, who could guess the passwords of the Gateway's users from their digests.
    pub(super) fn head_for_service(&self, attached: &Attached) -> Cow<'a, RequestHeader> {
        let mut head = Cow::Borrowed(self.attributes.head);
        for policy in &self.clients.chain.policies {
            if let Some(methods) = &policy.authenticator
                && !policy.settings.audits
                && !attached.is_in_namespace_of(policy)
                && !self.routed(|it| policy.checks.is_exempt(it))
            {
                methods.remove_credentials(head.to_mut(), None);
            }
        }
        head
    }

    fn routed<T>(&self, read: impl FnOnce(&routing::Request<'_>) -> T) -> T {
        routed(self.attributes.head, self.rewrites, read)
    }
}

/// Returns the value that all of these have. A backend may read any of them, so an invented one must not make a new key.
fn only<T: PartialEq>(mut values: impl Iterator<Item = T>) -> Option<T> {
    values.next().filter(|first| values.all(|it| it == *first))
}

/// Returns the values of all cookies of a name.
fn cookies<'h>(headers: &'h HeaderMap, name: &str) -> impl Iterator<Item = &'h [u8]> {
    headers::cookies(headers).filter_map(move |cookie| {
        let rest = cookie.trim_ascii().strip_prefix(name.as_bytes())?;
        rest.trim_ascii_start().strip_prefix(b"=").map(<[u8]>::trim_ascii_start)
    })
}

fn network(address: IpAddr, limit: &Limit) -> Value<'static> {
    match address.to_canonical() {
        IpAddr::V4(address) => {
            let host = u32::MAX.checked_shr(limit.ipv4_prefix.into()).unwrap_or(0);
            Value::Network(Ipv4Addr::from_bits(address.to_bits() & !host).into(), limit.ipv4_prefix)
        }
        IpAddr::V6(address) => {
            let host = u128::MAX.checked_shr(limit.ipv6_prefix.into()).unwrap_or(0);
            Value::Network(Ipv6Addr::from_bits(address.to_bits() & !host).into(), limit.ipv6_prefix)
        }
    }
}

fn path(request: &routing::Request<'_>) -> Vec<u8> {
    Some(path_in_key(request)).filter(|it| !it.is_empty()).unwrap_or_else(|| "/".into()).into_bytes()
}

/// Returns the decoded parameters in sorted order.
fn query(request: &routing::Request<'_>) -> Vec<u8> {
    let mut parameters = Vec::from_iter(query_in_key(request).map(|(name, value)| [name, value].join(&b'=')));
    parameters.sort_unstable();
    parameters.join(&b'&')
}
