//! Ranks access checks by how well they protect a request.

use std::fmt;

use postern_config::access::has_everybody;
use postern_config::{AccessPolicy, AuthorizationRule, Filter};
use serde::{Deserialize, Serialize};

use super::filters::requires_token;

/// The strongest check that requests have to pass. The variants are ordered from the weakest to the strongest.
#[derive(Clone, Copy, Debug, Default, Deserialize, Eq, Ord, PartialEq, PartialOrd, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Protection {
    /// No check, or only the CSRF check, deny lists, or an authorization service that fails open.
    #[default]
    Open,
    /// An allow list admits only some networks or requests, but asks for no credentials. Or credentials are required,
    /// but not from all networks.
    Restricted,
    /// An authorization service, of a policy or of an ExternalAuth filter.
    External,
    /// Credentials are required by a policy or a Claims filter, or the listener requires a client certificate.
    Login,
    /// A policy is invalid or missing, so that everything is refused.
    Closed,
}

impl fmt::Display for Protection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Open => "open",
            Self::Restricted => "restricted",
            Self::External => "service decides",
            Self::Login => "login required",
            Self::Closed => "closed",
        })
    }
}

impl Protection {
    /// Returns the protection that an enforced policy gives to the requests that are not exempt from it.
    pub fn of_policy(policy: &AccessPolicy) -> Self {
        let is_unconditional = |rule: &AuthorizationRule| {
            is_for_everybody(rule) && rule.paths.is_empty() && rule.methods.is_empty()
        };
        let allowed = policy.authorization.as_ref().and_then(|rules| rules.allow.as_ref());
        let has_rules = allowed.is_some_and(|rules| !rules.iter().any(is_unconditional));
        let by_rules = if has_rules { Self::Restricted } else { Self::Open };
        Self::of_addresses(policy).max(Self::of_credentials(policy)).max(by_rules)
    }

    /// Returns the protection by a policy's `addresses` alone, which is all that applies to a redirect to HTTPS.
    pub fn of_addresses(policy: &AccessPolicy) -> Self {
        match policy.addresses.as_ref().and_then(|lists| lists.allow.as_ref()) {
            _ if policy.fault.is_some() => Self::Closed,
            Some(allowed) if !has_everybody(allowed) => Self::Restricted,
            _ => Self::Open,
        }
    }

    /// Returns the protection that a policy gives to connections and datagrams.
    pub fn of_connections(policy: &AccessPolicy) -> Self {
        let allowed = policy.connection_rules().and_then(|rules| rules.allow);
        let has_rules = allowed.is_some_and(|rules| !rules.iter().any(is_for_everybody));
        Self::of_addresses(policy).max(if has_rules { Self::Restricted } else { Self::Open })
    }

    /// Returns the protection by a policy's authentication and authorization service alone.
    pub fn of_credentials(policy: &AccessPolicy) -> Self {
        let asked = if !policy.authentication.is_empty() && !policy.external_is_alternative {
            Self::Login
        } else if policy.external.is_some() && !policy.external_fails_open {
            Self::External
        } else {
            Self::Open
        };
        match &policy.trusted_addresses[..] {
            [] => asked,
            trusted if has_everybody(trusted) => Self::Open,
            _ => asked.min(Self::Restricted),
        }
    }

    pub(super) fn of_filter(filter: &Filter) -> Self {
        match filter {
            Filter::ExternalAuth(_) => Self::External,
            _ if requires_token(filter) => Self::Login,
            _ => Self::Open,
        }
    }
}

/// Returns whether a policy refuses any client, even while its authorization service fails. `csrf` does not count, because it
/// protects browsers and not the backend.
pub fn can_refuse(policy: &AccessPolicy) -> bool {
    Protection::of_policy(policy) > Protection::Open
        || policy.addresses.as_ref().is_some_and(|lists| !lists.deny.is_empty())
        || policy.authorization.as_ref().is_some_and(|rules| !rules.deny.is_empty())
}

/// Returns whether an authorization rule matches every client, so that only its paths and methods limit it.
pub fn is_for_everybody(rule: &AuthorizationRule) -> bool {
    rule.claims.is_empty()
        && rule.headers.is_empty()
        && (rule.addresses.is_empty() || has_everybody(&rule.addresses))
}
