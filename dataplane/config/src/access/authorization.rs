//! Rules on who may send which requests.

use std::net::IpAddr;

use super::Claims;
use super::addresses::Addresses;
use super::claim_values::ClaimValues;
use crate::routing::Request;
use crate::routing::guarded::{Evaluation, HeaderValues, Paths, may_be_method};
use crate::{Authorization, AuthorizationRule, PathMatch};

/// Why the authorization rules refuse a request.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum Denied {
    /// The rule of `deny` with this index matches.
    #[error("authorization.deny[{0}] matches")]
    ByRule(usize),
    /// The rule of `deny` with this index may match: it names a claim that is not known.
    #[error("authorization.deny[{0}] needs a claim that the issuer has left out, or an identity")]
    UnknownClaim(usize),
    /// No rule of `allow` matches.
    #[error("no rule of authorization.allow matches")]
    NotAllowed,
    /// A rule or a header uses an email address that the issuer marks as not verified.
    #[error("the email address is not verified: verify it at the provider, or set `acceptUnverifiedEmail`")]
    UnverifiedEmail,
}

/// A compiled [`Authorization`].
#[derive(Debug)]
pub(super) struct Rules {
    allow: Option<Vec<Rule>>,
    deny: Vec<Rule>,
    /// Whether another policy provides the identity. A client without one is then unknown, and not one that this policy trusts.
    inherits_identity: bool,
}

#[derive(Debug)]
struct Rule {
    claims: Vec<ClaimValues>,
    methods: Vec<String>,
    paths: Paths,
    headers: Vec<HeaderValues>,
    addresses: Option<Addresses>,
    has_only_addresses: bool,
}

impl Rules {
    pub(super) fn new(rules: &Authorization, inherits_identity: bool) -> Result<Self, String> {
        Ok(Self {
            allow: rules.allow.as_ref().map(|rules| compile("allow", rules, Paths::new)).transpose()?,
            deny: compile("deny", &rules.deny, Paths::denied)?,
            inherits_identity,
        })
    }

    /// A condition also counts as met in `deny` if `may_deny` holds for the name of its claim, and likewise in `allow`.
    pub(super) fn authorize(
        &self,
        request: &Request<'_>,
        claims: Option<&Claims>,
        client: Option<IpAddr>,
        may_deny: impl Fn(&str) -> bool,
        may_allow: impl Fn(&str) -> bool,
    ) -> Result<(), Denied> {
        let mut evaluation = Evaluation::new(request);
        let is_met = |condition: &ClaimValues| claims.is_some_and(|claims| claims.meet(condition));
        let is_unknown = |condition: &ClaimValues| {
            claims.map_or(self.inherits_identity, |claims| claims.is_left_out(&condition.name))
                || may_deny(&condition.name)
        };
        for (index, rule) in self.deny.iter().enumerate() {
            if rule.has_method(|method| may_be_method(request.method, method))
                && rule.has_address(client) == Some(true)
                && rule.claims.iter().all(|condition| is_met(condition) || is_unknown(condition))
                && evaluation.may_be_in(&rule.paths)
                && rule.headers.iter().all(|header| evaluation.may_have(header))
            {
                let is_sure = rule.claims.iter().all(is_met);
                return Err(if is_sure { Denied::ByRule(index) } else { Denied::UnknownClaim(index) });
            }
        }
        let allows = |rule: &Rule| {
            rule.has_method(|method| method == request.method.as_str())
                && rule.has_address(client) != Some(false)
                && rule.claims.iter().all(|condition| is_met(condition) || may_allow(&condition.name))
                && evaluation.is_surely_in(&rule.paths)
                && rule.headers.iter().all(|header| evaluation.surely_has(header))
        };
        if self.allow.as_ref().is_none_or(|rules| rules.iter().any(allows)) {
            Ok(())
        } else {
            Err(Denied::NotAllowed)
        }
    }

    pub(super) fn admit_connection(&self, client: IpAddr) -> bool {
        let holds = |rule: &Rule| rule.has_only_addresses && rule.has_address(Some(client)) == Some(true);
        let allowed = self.allow.as_deref().unwrap_or_default();
        !self.deny.iter().any(holds)
            && (allowed.iter().any(holds) || !allowed.iter().any(|rule| rule.has_only_addresses))
    }

    pub(super) fn read_headers(&self) -> bool {
        self.all().any(|rule| !rule.headers.is_empty())
    }

    pub(super) fn read_addresses(&self) -> bool {
        self.all().any(|rule| rule.addresses.is_some())
    }

    fn all(&self) -> impl Iterator<Item = &Rule> {
        self.allow.iter().flatten().chain(&self.deny)
    }
}

fn compile(
    field: &str,
    rules: &[AuthorizationRule],
    paths: fn(&[PathMatch]) -> Result<Paths, String>,
) -> Result<Vec<Rule>, String> {
    let compile = |(index, rule): (usize, &AuthorizationRule)| {
        let place = format!("authorization.{field}[{index}]");
        let headers = rule.headers.iter().map(|header| HeaderValues::new(&header.name, &header.any_of));
        Ok(Rule {
            claims: rule.claims.iter().map(ClaimValues::new).collect(),
            methods: rule.methods.clone(),
            paths: paths(&rule.paths).map_err(|error| format!("{place}.paths: {error}"))?,
            headers: headers
                .collect::<Result<_, String>>()
                .map_err(|error| format!("{place}.headers: {error}"))?,
            addresses: Addresses::only(&format!("{place}.addresses"), &rule.addresses)?,
            has_only_addresses: rule.has_only_addresses(),
        })
    };
    rules.iter().enumerate().map(compile).collect()
}

impl Rule {
    fn has_method(&self, is_method: impl Fn(&str) -> bool) -> bool {
        self.methods.is_empty() || self.methods.iter().any(|method| is_method(method))
    }

    /// Returns `None` if that depends on an address that is not given.
    fn has_address(&self, client: Option<IpAddr>) -> Option<bool> {
        let Some(networks) = &self.addresses else { return Some(true) };
        Some(networks.admit(client?))
    }
}
