//! AccessPolicies as data planes get them. Translation has validated them.
//!
//! A policy is a resource of its own, so an edit travels once. The names of policies are fields of the listeners and routes that
//! they protect, so a data plane that does not know policies refuses those listeners and routes instead of serving them openly.

mod authentication;
mod exposure;
mod external;
mod guards;
mod order;
mod tokens;

use std::time::Duration;

pub use authentication::{ApiKeys, Authentication, BasicUsers, CertificateRules, CredentialSource, Method};
pub use exposure::{HiddenClients, IdentityHeaders};
pub use external::{AdmissionCache, AuthCache, AuthRequest, ExternalCheck, ForwardAuth, SignIn};
pub use guards::{Guard, Guards, Obstacle, Unmet};
use serde::{Deserialize, Serialize};
pub use tokens::{
    Audiences, ClaimHeader, DomainLogin, ForwardedToken, Jwt, KeySource, LoginEndpoints, LoginSession, Oidc,
    Provider,
};

use crate::model::milliseconds;
use crate::{BackendKey, Fault, Hostname, PathMatch, RouteMatch, ValueMatch};

/// The checks of one AccessPolicy.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct AccessPolicy {
    /// Why the policy cannot be honored. Everything that it covers is then refused, unless it only audits.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fault: Option<Fault>,
    /// Whether requests that fail a check are only counted and logged.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub audits: bool,
    /// Whether it targets a GatewayClass, so that the owner of the Gateway must not get around it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_of_class: bool,
    /// Whether an enforced policy at a lower level takes its place.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_replaceable: bool,
    /// The requests that skip its checks. This also holds for a policy with a `fault`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub exempt: Vec<Exemption>,
    /// Whether the routes of ACME solvers are exempt too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub exempts_solvers: bool,
    /// The request headers that it writes, in lower case. They are removed from the client's request, even from an exempt one.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub written_headers: Vec<String>,
    /// Whether `written_headers` or a list of `external` has a prefix, as in `x-user-*`. This field makes data planes
    /// refuse the policy if they would take the prefix for a name.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub has_header_patterns: bool,
    /// The networks that clients may come from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub addresses: Option<AddressList>,
    /// The networks, in CIDR notation, whose clients skip `authentication` and `external`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub trusted_addresses: Vec<String>,
    /// The origins that are trusted besides the request's own, in lower case; `None` turns the CSRF check off.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub csrf: Option<Vec<String>>,
    /// The accepted credentials, in order; empty if none are needed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub authentication: Vec<Authentication>,
    /// The rules on who may send which requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub authorization: Option<Authorization>,
    /// Whether its rules read the identity that another policy has verified, because it has no `authentication`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub inherits_identity: bool,
    /// The service that is asked last.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub external: Option<ExternalCheck>,
    /// The time that `external` has for its response; `None` for the data plane's limit on callouts.
    #[serde(with = "milliseconds::optional", skip_serializing_if = "Option::is_none")]
    pub external_timeout: Option<Duration>,
    /// Which admissions of `external` are reused.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub external_cache: Option<AdmissionCache>,
    /// Whether requests pass while `external` gives no verdict.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub external_fails_open: bool,
    /// Whether the service is asked only about requests that `authentication` does not admit, and decides about them.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub external_is_alternative: bool,
    /// The path prefix, without a trailing slash, whose requests go to the backend of `external` instead of that of their rule.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub external_prefix: Option<String>,
}

impl AccessPolicy {
    /// Returns a policy that refuses everything that it covers.
    pub fn failing(fault: Fault) -> Self {
        Self { fault: Some(fault), ..Self::default() }
    }

    /// Returns its method `oidc`, of which it has at most one.
    pub fn login(&self) -> Option<&Oidc> {
        self.authentication.iter().find_map(|it| match &it.method {
            Method::Oidc(oidc) => Some(&**oidc),
            _ => None,
        })
    }

    /// Returns the conditions on claims in all of its rules.
    pub fn claim_conditions(&self) -> impl Iterator<Item = &ClaimCondition> {
        self.rules().flat_map(|rule| &rule.claims)
    }

    /// Returns the conditions on headers in all of its rules.
    pub fn header_conditions(&self) -> impl Iterator<Item = &HeaderCondition> {
        self.rules().flat_map(|rule| &rule.headers)
    }

    fn rules(&self) -> impl Iterator<Item = &AuthorizationRule> {
        self.authorization.iter().flat_map(|rules| rules.allow.iter().flatten().chain(&rules.deny))
    }

    /// Returns whether it has no check besides `addresses`.
    pub fn checks_only_addresses(&self) -> bool {
        // Without `..`, so that a new check cannot be overlooked here.
        let Self {
            fault: _,
            audits: _,
            is_of_class: _,
            is_replaceable: _,
            exempt: _,
            exempts_solvers: _,
            inherits_identity: _,
            external_timeout: _,
            external_cache: _,
            external_fails_open: _,
            external_is_alternative: _,
            external_prefix: _,
            written_headers: _,
            has_header_patterns: _,
            addresses: _,
            trusted_addresses: _,
            csrf,
            authentication,
            authorization,
            external,
        } = self;
        csrf.is_none() && authentication.is_empty() && authorization.is_none() && external.is_none()
    }

    /// Returns whether decisions of its service are reused.
    pub fn caches_decisions(&self) -> bool {
        self.external_cache.is_some()
            || matches!(&self.external, Some(ExternalCheck::AuthRequest(service)) if service.cache.is_some())
    }

    /// Returns the backends that it asks.
    pub fn backends(&self) -> impl Iterator<Item = &BackendKey> {
        let providers = self.authentication.iter().filter_map(|it| it.method.provider()?.backend.as_ref());
        self.external.iter().map(ExternalCheck::backend).chain(providers)
    }
}

/// Requests that skip the checks of a policy.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Exemption {
    /// The hostnames, one of which must match; any host if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hostnames: Vec<Hostname>,
    /// The other conditions.
    #[serde(flatten)]
    pub request: RouteMatch,
}

impl From<RouteMatch> for Exemption {
    fn from(request: RouteMatch) -> Self {
        Self { hostnames: Vec::new(), request }
    }
}

/// Networks in CIDR notation. The longest prefix that contains an address decides, and `deny` wins a tie.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct AddressList {
    /// The allowed networks; `None` allows every address that is not denied.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub allow: Option<Vec<String>>,
    /// The denied networks.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub deny: Vec<String>,
}

/// Rules on requests. `deny` is checked first.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Authorization {
    /// The rules one of which must match; `None` allows every request that is not denied.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub allow: Option<Vec<AuthorizationRule>>,
    /// The rules none of which may match.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub deny: Vec<AuthorizationRule>,
}

/// Conditions that all have to hold. An empty list is no condition.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct AuthorizationRule {
    /// Conditions on the identity, all of which must hold.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub claims: Vec<ClaimCondition>,
    /// The methods in upper case, one of which the request must have.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub methods: Vec<String>,
    /// The paths, one of which the request must have.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub paths: Vec<PathMatch>,
    /// Conditions on headers, all of which must hold.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub headers: Vec<HeaderCondition>,
    /// The networks in CIDR notation, one of which must contain the client's address.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<String>,
}

/// A claim with the values that it may have.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClaimCondition {
    /// The name of the claim, such as `sub`.
    pub name: String,
    /// The values, one of which it must have.
    pub any_of: Vec<String>,
    /// How the claim is compared with them.
    #[serde(default, skip_serializing_if = "ClaimComparison::is_exact")]
    pub comparison: ClaimComparison,
}

/// The part of a claim that has to equal a value.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ClaimComparison {
    /// All of it.
    #[default]
    Exact,
    /// Its start.
    Prefix,
    /// Its end.
    Suffix,
    /// All of it, but a `*` at either end of the value stands for any text.
    Wildcard,
}

impl ClaimComparison {
    fn is_exact(&self) -> bool {
        *self == Self::Exact
    }
}

/// A request header with the values that it may have.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct HeaderCondition {
    /// The name of the header, in lower case.
    pub name: String,
    /// The values, one of which it must have.
    pub any_of: Vec<ValueMatch>,
}

#[cfg(test)]
mod tests {
    use serde_json::{from_value, json};

    use super::*;

    /// serde does not promise this for flattened fields.
    #[test]
    fn exemption_with_an_unknown_condition_is_refused() {
        assert!(from_value::<Exemption>(json!({ "hostnames": ["a.test"], "method": "GET" })).is_ok());
        assert!(from_value::<Exemption>(json!({ "ports": [80], "method": "GET" })).is_err());
    }
}
