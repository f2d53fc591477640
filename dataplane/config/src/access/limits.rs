//! Which rate limits cover a request, and which of them count it. Data planes and commands decide with the same code.

use std::borrow::Cow;
use std::fmt;
use std::net::IpAddr;
use std::str::FromStr;

use super::addresses::Addresses;
use crate::routing::Request;
use crate::routing::guarded::{self, Evaluation, Match};
use crate::{AddressList, AttachedLimits, Config, KeyPart, Limit, Quota, RouteName, durations};

impl Config {
    /// Returns the RateLimitPolicies that cover the requests of a rule on a listener, from those of the Gateway down, each
    /// attachment once. `rule` is the route and [`RouteRule::index`](crate::RouteRule::index), or `None` for a request that matches
    /// no rule. A policy may be missing from [`Config::rate_limit_policies`], and then limits nothing.
    pub fn limits(&self, listener: &str, rule: Option<(&RouteName, usize)>) -> Vec<&AttachedLimits> {
        let of_listener = self.listener_limits.get(listener).into_iter().flat_map(|it| it.iter());
        let route = rule.and_then(|(name, index)| Some((self.route_limits.get(name)?, index)));
        let of_route = route.into_iter().flat_map(|(limits, index)| limits.of_rule(index));
        let mut all: Vec<&AttachedLimits> = Vec::new();
        for attached in of_listener.chain(of_route) {
            let is_shared =
                self.rate_limit_policies.get(&attached.policy).is_some_and(|it| it.shares_counters);
            if !all
                .iter()
                .any(|it| it.policy == attached.policy && (is_shared || it.target == attached.target))
            {
                all.push(attached);
            }
        }
        all
    }
}

/// Chooses the AccessPolicy whose word a limit takes for the identity of a client. `authenticating` has the enforced policies that
/// authenticate the request, from the highest down, each with its name. `is_above_routes` says whether a policy covers the listener.
///
/// It is the lowest one in the namespace of the limit's `policy`, which for the limits of a listener must not be one of a route.
/// Otherwise the highest decides, or a tenant could choose the counter in a limit of the Gateway's owner.
pub fn identifying<'n, T>(
    policy: &str,
    is_of_listener: bool,
    mut authenticating: impl DoubleEndedIterator<Item = (&'n str, T)>,
    is_above_routes: impl Fn(&str) -> bool,
) -> Option<T> {
    let highest = authenticating.next()?;
    let is_trusted = |name: &str| {
        name.split('/').next() == policy.split('/').next() && (!is_of_listener || is_above_routes(name))
    };
    Some(authenticating.rfind(|(name, _)| is_trusted(name)).unwrap_or(highest).1)
}

/// The compiled `matches` and `exempt_addresses` of a [`Limit`].
#[derive(Debug)]
pub struct Counted {
    matches: Box<[Match]>,
    /// Admits the addresses that are counted.
    addresses: Option<Addresses>,
}

impl Counted {
    /// Compiles the conditions. Fails on an invalid network or expression, with a message that names the field of the limit.
    pub fn new(limit: &Limit) -> Result<Self, String> {
        let compile = |(index, it)| Match::counted(it).map_err(|error| format!("match[{index}]: {error}"));
        let exempt = AddressList { allow: None, deny: limit.exempt_addresses.clone() };
        let addresses = (!exempt.deny.is_empty()).then(|| Addresses::new(&exempt)).transpose();
        Ok(Self {
            matches: limit.matches.iter().enumerate().map(compile).collect::<Result<_, _>>()?,
            addresses: addresses.map_err(|error| error.replacen("addresses.deny", "exemptAddresses", 1))?,
        })
    }

    /// Returns whether the limit counts every request.
    pub fn counts_all(&self) -> bool {
        self.matches.is_empty() && self.addresses.is_none()
    }

    /// Returns whether the limit counts a request of this client. It does if a backend could read the request as one that matches:
    /// by any reading of its path, by any value of a repeated header or parameter, or as `GET` if it is `HEAD`. A client
    /// whose address is not known is never exempt.
    pub fn counts(&self, request: &Request<'_>, client: Option<IpAddr>) -> bool {
        self.addresses.as_ref().zip(client).is_none_or(|(counted, client)| counted.admit(client))
            && (self.matches.is_empty() || {
                let mut evaluation = Evaluation::new(request);
                self.matches.iter().any(|it| evaluation.may_match(it))
            })
    }
}

/// Returns a path as part of a key: without escapes, parameters, dot segments, and repeated or trailing slashes. Spellings that a
/// backend could read as one path therefore share a counter.
pub fn path_in_key(request: &Request<'_>) -> String {
    guarded::plainest_path(request.path)
}

/// Returns the decoded names and values of the query, as parts of a key.
pub fn query_in_key<'r>(
    request: &Request<'r>,
) -> impl Iterator<Item = (Cow<'r, [u8]>, Cow<'r, [u8]>)> + use<'r> {
    guarded::decoded_parameters(request.query.unwrap_or_default())
}

const CLIENT_ID: &str = "client.id";
const CLAIM: &str = "claim.";

impl FromStr for KeyPart {
    /// A message that lists the valid parts.
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text.strip_prefix(CLAIM) {
            Some(name) if !name.is_empty() => Ok(Self::Claim(name.into())),
            _ if text == CLIENT_ID => Ok(Self::ClientId),
            _ => text
                .parse()
                .map(Self::Request)
                .map_err(|error| format!("{error}; a key can also have {CLIENT_ID} or {CLAIM}NAME")),
        }
    }
}

impl fmt::Display for KeyPart {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Request(attribute) => attribute.fmt(f),
            Self::ClientId => f.write_str(CLIENT_ID),
            Self::Claim(name) => write!(f, "{CLAIM}{name}"),
        }
    }
}

/// As in `100 requests per 1m, burst 20` and `8 concurrent requests`.
impl fmt::Display for Quota {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let noun = |number| if number == 1 { "request" } else { "requests" };
        match *self {
            Self::Rate { requests, per, burst } => {
                write!(f, "{requests} {} per {}", noun(requests), durations::format(per))?;
                if burst == requests { Ok(()) } else { write!(f, ", burst {burst}") }
            }
            Self::Concurrent(number) => write!(f, "{number} concurrent {}", noun(number)),
        }
    }
}
