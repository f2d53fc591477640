//! Reads from a request whether a limit counts it, and under which key.

use std::borrow::Cow;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use postern_config::access::limits::{path_in_key, query_in_key};
use postern_config::{KeyPart, Limit, RequestAttribute, routing};

use super::policy::{Attached, CompiledLimit};
use crate::codec::attributes::Attributes;
use crate::codec::target::{Rewrites, routed};
use crate::guards::authentication::Verified;

/// A request as limits see it: with its credentials, and before any authorization service has changed it.
#[derive(Clone, Copy)]
pub(crate) struct CountedRequest<'a> {
    pub(crate) attributes: Attributes<'a>,
    pub(crate) rewrites: &'a Rewrites,
    pub(crate) principal: Option<Principal<'a>>,
}

/// A client that an AccessPolicy has authenticated.
#[derive(Clone, Copy)]
pub(crate) struct Principal<'a> {
    /// The name of that policy.
    pub(crate) policy: &'a str,
    pub(crate) verified: &'a Verified,
}

/// The value of one part of a key.
pub(super) enum Value<'a> {
    /// The first address of the client's network, and the length of the prefix.
    Network(IpAddr, u8),
    /// It is empty if the request lacks it.
    Bytes(Cow<'a, [u8]>),
}

impl<'a> CountedRequest<'a> {
    pub(super) fn is_counted_by(&self, limit: &CompiledLimit) -> bool {
        limit.counted.counts_all() || self.routed(|it| limit.counted.counts(it, self.attributes.client.ip))
    }

    /// Returns its key in the counter of a limit.
    pub(super) fn key(&self, attached: &Attached, limit: &CompiledLimit) -> u64 {
        let mut key = limit.counter.key();
        key.write(&attached.target_digest);
        for part in &limit.settings.key {
            match self.value(part, &limit.settings) {
                Value::Network(IpAddr::V4(address), _) => key.write(&address.octets()),
                Value::Network(IpAddr::V6(address), _) => key.write(&address.octets()),
                Value::Bytes(bytes) => key.write(&bytes),
            }
        }
        for part in self.authority(&limit.settings).iter().flatten() {
            key.write(part.as_bytes());
        }
        key.finish()
    }

    /// Returns the AccessPolicy and the issuer that vouch for the identity in the key; `None` if the key has no such value. The
    /// issuer alone would not do, since any policy can name any issuer with keys of its own.
    pub(super) fn authority(&self, limit: &Limit) -> Option<[String; 2]> {
        let Principal { policy, verified } = self.principal?;
        let is_identity = |part: &KeyPart| {
            !matches!(part, KeyPart::Request(_))
                && matches!(self.value(part, limit), Value::Bytes(it) if !it.is_empty())
        };
        let issuer = || verified.claims().issuer().unwrap_or_default().to_owned();
        limit.key.iter().any(is_identity).then(|| [policy.to_owned(), issuer()])
    }

    /// Returns the value of a part of the key of `limit`. Different spellings of a path or a query have the same value.
    pub(super) fn value(&self, part: &KeyPart, limit: &Limit) -> Value<'a> {
        let verified = self.principal.map(|it| it.verified);
        let bytes = match part {
            KeyPart::ClientId => verified.map(|it| Cow::Borrowed(it.subject.as_bytes())),
            KeyPart::Claim(name) => {
                verified.and_then(|it| Some(it.claims().text(name)?.as_bytes().to_vec().into()))
            }
            KeyPart::Request(RequestAttribute::ClientAddress) => {
                return network(self.attributes.client.ip, limit);
            }
            KeyPart::Request(RequestAttribute::Path) => Some(self.routed(path).into()),
            KeyPart::Request(RequestAttribute::Query) => Some(self.routed(query).into()),
            KeyPart::Request(RequestAttribute::Target) => {
                Some(self.routed(|it| [path(it), query(it)].join(&b'?')).into())
            }
            KeyPart::Request(RequestAttribute::QueryParameter(name)) => self.routed(|it| {
                query_in_key(it)
                    .find(|(found, _)| **found == *name.as_bytes())
                    .map(|it| it.1.into_owned().into())
            }),
            KeyPart::Request(attribute) => self.attributes.get(attribute),
        };
        Value::Bytes(bytes.unwrap_or_default())
    }

    fn routed<T>(&self, read: impl FnOnce(&routing::Request<'_>) -> T) -> T {
        routed(self.attributes.head, self.rewrites, read)
    }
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
