//! How strong a check is.

use std::fmt;

use postern_config::access::has_everybody;
use postern_config::{AccessPolicy, AuthorizationRule, Filter};
use serde::{Deserialize, Serialize};

use super::filters::requires_token;

/// The strongest check that requests have to pass, from the weakest to the strongest.
#[derive(Clone, Copy, Debug, Default, Deserialize, Eq, Ord, PartialEq, PartialOrd, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Protection {
    /// None, or only the CSRF check, lists that deny, or a service whose failure lets requests pass.
    #[default]
    Open,
    /// A list of allowed networks or requests, but no credentials, or none from some networks.
    Restricted,
    /// An authorization service, of a policy or of an ExternalAuth filter.
    External,
    /// Credentials, for a policy, a Claims filter, or a listener that requires a client certificate.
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
    /// Returns the protection of the requests that are not exempt from an enforced policy.
    pub fn of_policy(policy: &AccessPolicy) -> Self {
        let is_unconditional = |rule: &AuthorizationRule| {
            is_for_everybody(rule) && rule.paths.is_empty() && rule.methods.is_empty()
        };
        let allowed = policy.authorization.as_ref().and_then(|rules| rules.allow.as_ref());
        let has_rules = allowed.is_some_and(|rules| !rules.iter().any(is_unconditional));
        let by_rules = if has_rules { Self::Restricted } else { Self::Open };
        Self::of_addresses(policy).max(Self::of_credentials(policy)).max(by_rules)
    }

    /// Returns the protection by its `addresses` alone, which is all that redirects to HTTPS get.
    pub fn of_addresses(policy: &AccessPolicy) -> Self {
        match policy.addresses.as_ref().and_then(|lists| lists.allow.as_ref()) {
            _ if policy.fault.is_some() => Self::Closed,
            Some(allowed) if !has_everybody(allowed) => Self::Restricted,
            _ => Self::Open,
        }
    }

    /// Returns the protection of connections and datagrams.
    pub fn of_connections(policy: &AccessPolicy) -> Self {
        let allowed = policy.connection_rules().and_then(|rules| rules.allow);
        let has_rules = allowed.is_some_and(|rules| !rules.iter().any(is_for_everybody));
        Self::of_addresses(policy).max(if has_rules { Self::Restricted } else { Self::Open })
    }

    /// Returns the protection by its credentials and its authorization service alone.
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

/// Returns whether a policy keeps any client out, even while its service fails. `csrf` does not count, because it protects
/// browsers and not the backend.
pub fn can_refuse(policy: &AccessPolicy) -> bool {
    Protection::of_policy(policy) > Protection::Open
        || policy.addresses.as_ref().is_some_and(|lists| !lists.deny.is_empty())
        || policy.authorization.as_ref().is_some_and(|rules| !rules.deny.is_empty())
}

/// Returns whether a rule holds for its paths and methods, whoever the client is.
pub fn is_for_everybody(rule: &AuthorizationRule) -> bool {
    rule.claims.is_empty()
        && rule.headers.is_empty()
        && (rule.addresses.is_empty() || has_everybody(&rule.addresses))
}
