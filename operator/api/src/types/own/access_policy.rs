//! `AccessPolicy`: who may use Gateways, listeners, routes and rules.
//!
//! All types here refuse unknown fields. A field of a newer API could restrict access, so a policy that has one is invalid, and
//! its targets refuse all requests.

use kube_derive::CustomResource;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{
    AuthenticationSettings, ExemptionSettings, ExternalAuthorization, TargetSelector, rules, values,
};
use crate::kind::Kind;
use crate::types::{DescendantSpec, PolicyStatus, PolicyTargetReference};

/// Checks that a request has to pass. Policies add up: every policy from the GatewayClass down to the rule must admit the request.
#[derive(Clone, CustomResource, Debug, Default, Deserialize, JsonSchema, PartialEq, Serialize)]
#[kube(
    group = "postern.dev",
    version = "v1alpha1",
    kind = "AccessPolicy",
    root = "AccessPolicyResource",
    plural = "accesspolicies",
    category = "gateway-api",
    category = "postern",
    namespaced,
    status = "PolicyStatus",
    label("gateway.networking.k8s.io/policy", "Inherited"),
    doc = "Who may use Gateways, listeners, ListenerSets, routes and rules: client networks, logins, tokens, passwords, API keys, client certificates and external authorization.",
    crates(kube_core = "kube_core"),
    printcolumn(name = "Target", type_ = "string", json_path = ".spec.targetRefs[*].name")
)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("x-kubernetes-validations" = [
    rules::HAS_TARGET, rules::ONLY_ADDRESSES, rules::TRUST_SKIPS_A_CHECK, rules::ONLY_CLASSES, rules::CHECK_OF_CLASS,
    rules::CLASS_IS_FINAL, rules::SESSIONS_OF_CLASS, rules::ISSUER_OF_CLASS, rules::ALLOWED_OF_CLASS, rules::DENIED_OF_CLASS,
    rules::TRUSTED_OF_CLASS, rules::CHECKS_DESPITE_OUTAGE,
]))]
pub struct AccessPolicySpec {
    /// The GatewayClasses, Gateways, ListenerSets and routes that the policy protects. `sectionName` names a listener or a rule. If
    /// the target has no section of that name, the policy covers the whole target. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::target_refs_with_classes", extend("x-kubernetes-validations" = [rules::ACCESS_TARGET_REFS]))]
    pub target_refs: Vec<PolicyTargetReference>,
    /// Further targets, selected by their labels in the policy's own namespace. A selector with only `kind` selects all objects
    /// of that kind. A policy needs `targetRefs`, `targetSelectors` or both. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16), extend("x-kubernetes-validations" = [rules::ACCESS_TARGETS]))]
    pub target_selectors: Vec<TargetSelector>,
    /// Whether requests that fail a check are refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mode: Option<GuardMode>,
    /// Whether an enforced AccessPolicy at a lower level takes the place of this one, instead of adding to it. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaceable: Option<bool>,
    /// Whether this policy adds to a `replaceable` one at a higher level, instead of taking its place. Default: `false`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub additive: Option<bool>,
    /// Requests that skip all checks of this policy. Other policies still apply to them. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub exempt: Vec<ExemptionSettings>,
    /// Whether the routes of ACME solvers, such as cert-manager's, skip all checks of this policy. Such a route matches only
    /// exact paths `/.well-known/acme-challenge/TOKEN`, without filters. Writing `false` turns off the policy's warning about
    /// renewals. Default: `false`.
    #[serde(rename = "exemptACMESolvers", default, skip_serializing_if = "Option::is_none")]
    pub exempt_acme_solvers: Option<bool>,
    /// The networks that clients may come from. This is the only check that applies to TCP, TLS and UDP routes. Default: any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub addresses: Option<AddressSettings>,
    /// Networks or single addresses whose clients skip `authentication` and `external`. The other checks still apply to them.
    /// Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::networks")]
    pub trusted_addresses: Vec<String>,
    /// Refuses requests that change state if a browser sends them from another origin. `{}` turns it on. Default: off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub csrf: Option<CsrfSettings>,
    /// The credentials that clients must present. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authentication: Option<AuthenticationSettings>,
    /// Rules on who may send which requests. Default: all requests are allowed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub authorization: Option<AuthorizationSettings>,
    /// A service that is asked about each request that has passed the other checks. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub external: Option<ExternalAuthorization>,
    /// Where the error is, if this is the stand-in for a policy that cannot be read.
    #[serde(skip)]
    pub unreadable: Option<String>,
}

impl AccessPolicySpec {
    /// Returns the rules of `authorization`.
    pub fn rules(&self) -> impl Iterator<Item = &AuthorizationRuleSettings> {
        self.authorization.iter().flat_map(|rules| rules.allow.iter().flatten().chain(&rules.deny))
    }

    /// Returns the names of the policy's checks that need HTTP requests.
    pub fn http_checks(&self) -> impl Iterator<Item = &'static str> {
        let checks = [
            ("csrf", self.csrf.is_some()),
            ("authentication", self.authentication.is_some()),
            ("authorization", self.authorization.is_some()),
            ("external", self.external.is_some()),
        ];
        checks.into_iter().filter_map(|(name, is_set)| is_set.then_some(name))
    }

    /// Returns whether the policy compares the client's address with any network.
    pub fn reads_addresses(&self) -> bool {
        self.addresses.is_some()
            || !self.trusted_addresses.is_empty()
            || self.rules().any(|rule| !rule.addresses.is_empty())
    }

    /// Returns whether the policy can refuse a request. The placeholder for a policy that cannot be read refuses all requests.
    pub fn has_check(&self) -> bool {
        self.addresses.is_some() || self.http_checks().next().is_some() || self.unreadable.is_some()
    }
}

/// `Enforce` refuses requests that fail a check. `Audit` counts and logs them, and lets them pass. Default: `Enforce`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum GuardMode {
    /// They are refused
    Enforce,
    /// They are counted and logged
    Audit,
}

/// Allowed and denied networks. The longest prefix that contains the client's address decides, and `deny` wins a tie.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AddressSettings {
    /// Networks such as `10.0.0.0/8`, or single addresses. If this is set, all other addresses are denied, so `[]` denies everyone.
    /// Default: all addresses that are not denied.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(schema_with = "values::networks")]
    pub allow: Option<Vec<String>>,
    /// Networks or single addresses that are denied. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(schema_with = "values::networks")]
    pub deny: Vec<String>,
}

/// Protection against cross-site request forgery, by the headers `Sec-Fetch-Site` and `Origin`.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct CsrfSettings {
    /// Other origins whose pages may send such requests, such as `https://app.example.com`. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64), inner(length(max = 300)))]
    pub trusted_origins: Vec<String>,
}

/// Rules on requests. A request is refused with 403 if a rule of `deny` matches it, or if `allow` is set and none of its rules does.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AuthorizationSettings {
    /// The requests that are allowed. `[]` allows none. Default: all requests that are not denied.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(length(max = 64))]
    pub allow: Option<Vec<AuthorizationRuleSettings>>,
    /// The requests that are denied. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub deny: Vec<AuthorizationRuleSettings>,
}

/// A rule. It matches a request if all of its conditions hold.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct AuthorizationRuleSettings {
    /// Conditions on the identity that this policy's `authentication` has verified. All must hold. A policy without
    /// `authentication` reads the identity of the nearest policy above it, and requests get 500 if there is none. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 16))]
    pub claims: Vec<ClaimSettings>,
    /// The methods, one of which the request must have. Default: any method.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 32), inner(length(min = 1, max = 32)))]
    pub methods: Vec<String>,
    /// The paths, one of which the request must have. Default: any path.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = 64))]
    pub paths: Vec<super::PathCondition>,
    /// Conditions on request headers. All must hold. Any client can send any header, unless a proxy in front replaces it.
    /// Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(min = 1, max = 16))]
    pub headers: Vec<HeaderSettings>,
    /// Networks or single addresses, one of which must contain the client's address. Default: any address.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(min = 1, max = 1024), inner(length(min = 2, max = 49)))]
    pub addresses: Vec<String>,
}

/// A condition on one claim of an identity.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClaimSettings {
    /// The name of the claim. Dots lead into nested objects, as in `realm_access.roles`. Without a token, the only claim is
    /// `sub`: the user's name, the API key's name or the certificate's principal.
    #[schemars(length(min = 1, max = 256))]
    pub name: String,
    /// How the claim is compared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub r#type: Option<ClaimMatchType>,
    /// The values, one of which the claim must have. A list must contain one, and so must the keys of an object and the words of
    /// `scope` and `scp`.
    #[schemars(length(min = 1, max = 256), inner(length(max = 1024)))]
    pub any_of: Vec<String>,
}

/// `Exact` compares the whole claim, `Prefix` its start, and `Suffix` its end, as in `@example.com`. Default: `Exact`.
#[derive(Clone, Copy, Debug, Deserialize, Eq, JsonSchema, PartialEq, Serialize)]
pub enum ClaimMatchType {
    /// The whole claim
    Exact,
    /// Its start
    Prefix,
    /// Its end
    Suffix,
}

/// A condition on one request header. It does not hold for a request without that header.
#[derive(Clone, Debug, Deserialize, JsonSchema, PartialEq, Serialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct HeaderSettings {
    /// The name of the header.
    #[schemars(schema_with = "values::header_name")]
    pub name: String,
    /// How the value is compared.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub r#type: Option<super::ValueConditionType>,
    /// The values or regular expressions, one of which must match the whole value.
    #[schemars(length(min = 1, max = 256), inner(length(min = 1, max = 4096)))]
    pub any_of: Vec<String>,
}

impl AccessPolicySpec {
    /// The kinds that an AccessPolicy can target in its namespace, all in the group of the Gateway API.
    pub(crate) const TARGET_KINDS: [Kind; 7] = [
        Kind::Gateway,
        Kind::ListenerSet,
        Kind::HttpRoute,
        Kind::GrpcRoute,
        Kind::TcpRoute,
        Kind::TlsRoute,
        Kind::UdpRoute,
    ];
}

impl DescendantSpec for AccessPolicySpec {
    fn target_refs(&self) -> &[PolicyTargetReference] {
        &self.target_refs
    }

    fn target_selectors(&self) -> &[TargetSelector] {
        &self.target_selectors
    }
}
