//! The checks of an AccessPolicy that need no secret and no other service. Data planes and commands decide with the same code.

mod addresses;
mod authorization;
mod claim_values;
mod claims;
mod csrf;
mod email;
pub mod header_list;
pub mod key_set;
pub mod limits;
mod obstacles;
mod provider_url;
mod source_ranges;
mod written;

use std::net::IpAddr;

use self::addresses::Addresses;
pub use self::addresses::has_everybody;
pub use self::authorization::Denied;
use self::authorization::Rules;
pub use self::claims::Claims;
pub use self::header_list::HeaderList;
pub use self::provider_url::{InvalidUrl, ProviderUrl};
pub use self::source_ranges::SourceRanges;
use crate::routing::Request;
use crate::routing::guarded::{Evaluation, Match, Paths};
pub use crate::spelling;
use crate::{AccessPolicy, Hostname, PathMatch, RouteMatch};

/// The compiled `exempt`, `addresses`, `csrf` and `authorization` of a policy. A check that the policy lacks admits everything.
#[derive(Debug, Default)]
pub struct Checks {
    exempt: Box<[Exempt]>,
    /// The paths that go to the authorization service.
    of_service: Option<Paths>,
    addresses: Option<Addresses>,
    trusted_addresses: Option<Addresses>,
    trusted_origins: Option<Vec<String>>,
    rules: Option<Rules>,
}

/// A compiled [`Exemption`](crate::Exemption).
#[derive(Debug)]
struct Exempt {
    hostnames: Vec<Hostname>,
    request: Match,
    /// Whether it names hosts, and at most a path besides. Other conditions leave requests there that need the login.
    frees_hosts: bool,
}

impl Checks {
    /// Compiles the checks. Fails on an invalid network or expression, with a message that names the field.
    pub fn new(policy: &AccessPolicy) -> Result<Self, String> {
        let exempt = policy.exempt.iter().enumerate().map(|(index, wanted)| {
            let RouteMatch { method, headers, query, .. } = &wanted.request;
            let frees_hosts =
                !wanted.hostnames.is_empty() && method.is_none() && headers.is_empty() && query.is_empty();
            Match::new(&wanted.request)
                .map(|request| Exempt { hostnames: wanted.hostnames.clone(), request, frees_hosts })
                .map_err(|error| format!("exempt[{index}]: {error}"))
        });
        let prefix = policy.external_prefix.clone().map(PathMatch::PathPrefix);
        Ok(Self {
            trusted_addresses: Addresses::only("trustedAddresses", &policy.trusted_addresses)?,
            of_service: prefix.map(|prefix| Paths::new(&[prefix])).transpose()?,
            exempt: exempt.collect::<Result<_, _>>()?,
            addresses: policy.addresses.as_ref().map(Addresses::new).transpose()?,
            trusted_origins: policy.csrf.clone(),
            rules: policy
                .authorization
                .as_ref()
                .map(|rules| Rules::new(rules, policy.inherits_identity))
                .transpose()?,
        })
    }

    /// Returns whether a request skips the policy: one exemption holds for every way in which a backend could read its path.
    pub fn is_exempt(&self, request: &Request<'_>) -> bool {
        !self.exempt.is_empty() && any_holds(self.exempt.iter(), request)
    }

    /// Returns whether a request goes to the authorization service instead of a backend, however its path is read.
    ///
    /// A host that is exempt by name keeps its paths: it may be that of the provider, which often has an `/oauth2` of its own.
    pub fn is_for_service(&self, request: &Request<'_>) -> bool {
        self.of_service.as_ref().is_some_and(|paths| Evaluation::new(request).is_surely_in(paths))
            && !any_holds(self.exempt.iter().filter(|exempt| exempt.frees_hosts), request)
    }

    /// Returns whether a client may come from this address. An IPv4-mapped address counts as IPv4.
    pub fn admits_address(&self, address: IpAddr) -> bool {
        self.addresses.as_ref().is_none_or(|it| it.admit(address))
    }

    /// Returns whether the [rules for connections](AccessPolicy::connection_rules) admit a client.
    pub fn admits_connection(&self, address: IpAddr) -> bool {
        self.rules.as_ref().is_none_or(|rules| rules.admit_connection(address))
    }

    /// Returns whether a client with this address skips `authentication` and `external`.
    pub fn trusts(&self, address: IpAddr) -> bool {
        self.trusted_addresses.as_ref().is_some_and(|it| it.admit(address))
    }

    /// Returns whether a request passes the CSRF check. `authority` is its host and port, as the client sent them.
    pub fn admits_origin(&self, request: &Request<'_>, authority: &str) -> bool {
        self.trusted_origins.as_ref().is_none_or(|trusted| csrf::admits(request, authority, trusted))
    }

    /// Applies the authorization rules to a request and to its verified identity, if any.
    ///
    /// `client` is `None` only in explanations, which assume that an address that was not given is admitted.
    pub fn authorize(
        &self,
        request: &Request<'_>,
        claims: Option<&Claims>,
        client: Option<IpAddr>,
    ) -> Result<(), Denied> {
        self.rules
            .as_ref()
            .map_or(Ok(()), |rules| rules.authorize(request, claims, client, |_| false, |_| false))
    }

    /// Returns whether the verdict on a request depends on claims that the client may or may not have.
    pub fn depends_on_claims(
        &self,
        request: &Request<'_>,
        claims: &Claims,
        client: Option<IpAddr>,
        is_unknown: &dyn Fn(&str) -> bool,
    ) -> bool {
        self.rules.as_ref().is_some_and(|rules| {
            rules.authorize(request, Some(claims), client, is_unknown, |_| false).is_err()
                && rules.authorize(request, Some(claims), client, |_| false, is_unknown).is_ok()
        })
    }

    /// Returns whether an authorization rule has a condition on a header.
    pub fn has_header_rules(&self) -> bool {
        self.rules.as_ref().is_some_and(Rules::read_headers)
    }

    /// Returns whether the address of a client can get it refused.
    pub fn depends_on_address(&self) -> bool {
        self.addresses.is_some() || self.rules.as_ref().is_some_and(Rules::read_addresses)
    }
}

fn any_holds<'c>(mut exemptions: impl Iterator<Item = &'c Exempt>, request: &Request<'_>) -> bool {
    let mut evaluation = Evaluation::new(request);
    exemptions.any(|exempt| {
        (exempt.hostnames.is_empty()
            || exempt.hostnames.iter().any(|hostname| hostname.matches(request.host)))
            && evaluation.surely_matches(&exempt.request)
    })
}
