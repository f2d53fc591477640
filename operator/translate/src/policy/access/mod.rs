//! Translates AccessPolicies, independently of where they are attached.
//!
//! A policy with any mistake has a `fault` instead of its checks. Leaving out only the wrong part could admit more than its
//! author meant.

mod auth_request;
mod authentication;
mod authorization;
mod clients;
mod external;
mod headers;
mod jwt;
mod lifting;
mod oidc;
mod provider;
mod requests;
mod secrets;

use std::collections::BTreeSet;
use std::sync::Arc;

use postern_api::types::{AccessPolicy, AccessPolicySpec, DescendantSpec, ExternalFailure, GuardMode};
use postern_config::access::header_list;
use postern_config::{self as config, ObjectKey, RouteKind};

pub(super) use self::clients::network;
pub(crate) use self::jwt::claims_filter;
pub(super) use self::requests::request_match;
use super::backend::values::positive_duration;
use super::{Merge, Policy, variables};
use crate::inputs::targets::ObjectKind;
use crate::inputs::{Inputs, Memo};
use crate::kinds::Kind;
use crate::patterns;
use crate::refusal::{Reason, Refusal, joined};
use crate::risks::{Risk, RiskKind};
use crate::stage::{Context, OfObject};

impl Policy for AccessPolicy {
    type Object = Self;
    const TARGETS: &[ObjectKind] = &[
        ObjectKind::Gateway,
        ObjectKind::ListenerSet,
        ObjectKind::Route(RouteKind::Http),
        ObjectKind::Route(RouteKind::Grpc),
        ObjectKind::Route(RouteKind::Tcp),
        ObjectKind::Route(RouteKind::Tls),
        ObjectKind::Route(RouteKind::Udp),
    ];
    const MERGE: Merge = Merge::Guards;

    fn only_adds(policy: &Self) -> bool {
        policy.spec.additive == Some(true)
    }
}

/// The translated AccessPolicies, by name.
pub(crate) type AccessPolicies = Memo<ObjectKey, TranslatedAccess>;

impl OfObject for TranslatedAccess {
    type Object = AccessPolicy;

    fn translate(Context { inputs, .. }: &Context<'_>, key: &ObjectKey, policy: &Arc<AccessPolicy>) -> Self {
        inputs.on_behalf_of(key, || translate(inputs, key, &policy.spec))
    }
}

/// A translated AccessPolicy.
#[derive(Debug)]
pub(crate) struct TranslatedAccess {
    /// The policy's checks, or a `fault` if the policy is `invalid` or `unresolved`.
    pub(crate) settings: Arc<config::AccessPolicy>,
    /// The domain of the OIDC login's cookies. Browsers keep sending them while the policy has a fault.
    pub(crate) cookie_domain: Option<String>,
    /// The errors in the policy's fields.
    pub(crate) invalid: Option<Refusal>,
    /// Why references cannot be followed.
    pub(crate) unresolved: Option<Refusal>,
    /// Warnings about valid settings that may refuse more than their author expects. Settings that may admit more are `risks`.
    pub(crate) warnings: Vec<String>,
    /// The warnings about settings that protect less than they seem to, wherever the policy is attached.
    pub(crate) risks: Vec<Risk>,
}

/// A policy during its translation, with the errors, warnings and risks found so far.
struct Draft<'i, 'a> {
    inputs: &'i Inputs<'a>,
    /// The kind of the object, as ReferenceGrants name it.
    kind: Kind,
    namespace: &'i str,
    invalid: Vec<Refusal>,
    unresolved: Vec<Refusal>,
    warnings: Vec<String>,
    risks: Vec<Risk>,
    /// The request headers that backends trust because the policy writes them.
    written: BTreeSet<String>,
}

impl<'i, 'a> Draft<'i, 'a> {
    fn new(inputs: &'i Inputs<'a>, kind: Kind, namespace: &'i str) -> Self {
        let (invalid, unresolved, warnings, risks, written) = Default::default();
        Self { inputs, kind, namespace, invalid, unresolved, warnings, risks, written }
    }

    /// Returns the value of a result, or records its error, which makes the policy invalid.
    fn valid<T>(&mut self, result: Result<T, String>) -> Option<T> {
        result.map_err(|message| self.refuse(message)).ok()
    }

    /// Records a warning that a field protects less than it seems to.
    fn risk(&mut self, kind: RiskKind, field: &str, fact: String, hint: &'static str) {
        self.risks.push(Risk { path: format!("spec.{field}"), fact, hint, kind });
    }

    /// Makes the policy invalid.
    fn refuse(&mut self, message: String) {
        self.invalid.push(Reason::Invalid.because(message));
    }
}

/// Translates the entries of a list, each with its field path, as in `exempt[2]`. Fails with the first mistake.
pub(super) fn each<W, T>(
    field: &str,
    wanted: &[W],
    mut translate: impl FnMut(&str, &W) -> Result<T, String>,
) -> Result<Vec<T>, String> {
    wanted.iter().enumerate().map(|(index, entry)| translate(&format!("{field}[{index}]"), entry)).collect()
}

fn translate(inputs: &Inputs<'_>, key: &ObjectKey, spec: &AccessPolicySpec) -> TranslatedAccess {
    let mut draft = Draft::new(inputs, Kind::AccessPolicy, &key.namespace);
    if let Some(why) = &spec.unreadable {
        draft.refuse(format!("the policy cannot be read: {why}"));
    }
    check_targets(&mut draft, spec);
    lifting::check(&mut draft, key, spec);
    let exempt = requests::exemptions(&mut draft, &spec.exempt);
    let service = spec.external.as_ref();
    let timeout =
        positive_duration("external.timeout", service.and_then(|service| service.timeout.as_deref()));
    let checks = config::AccessPolicy {
        addresses: spec.addresses.as_ref().and_then(|it| draft.valid(clients::addresses(it))),
        trusted_addresses: draft.valid(clients::trusted(spec)).unwrap_or_default(),
        csrf: spec.csrf.as_ref().and_then(|it| draft.valid(clients::origins(it))),
        authentication: (spec.authentication.as_ref())
            .map_or_else(Vec::new, |it| authentication::translate(&mut draft, it)),
        authorization: (spec.authorization.as_ref())
            .and_then(|it| authorization::translate(&mut draft, it, spec.authentication.as_ref())),
        external: service.and_then(|service| external::translate(&mut draft, service)),
        external_timeout: draft.valid(timeout).flatten(),
        external_cache: service.and_then(|service| draft.valid(external::cache(service))).flatten(),
        external_fails_open: service
            .is_some_and(|service| service.on_failure == Some(ExternalFailure::Allow)),
        external_is_alternative: external::is_alternative(&mut draft, spec),
        external_prefix: service.and_then(|service| external::own_prefix(&mut draft, service)),
        ..config::AccessPolicy::default()
    };
    headers::check_credentials(&mut draft, &checks.authentication);
    authorization::check_headers(&mut draft, spec);
    let (invalid, unresolved) = (joined(&draft.invalid), joined(&draft.unresolved));
    let fault = invalid.as_ref().or(unresolved.as_ref());
    let sent = checks.external.iter().flat_map(config::ExternalCheck::request_headers);
    let has_header_patterns = sent.chain(&draft.written).any(|entry| header_list::prefix(entry).is_some());
    let mut settings = config::AccessPolicy {
        has_header_patterns,
        audits: spec.mode == Some(GuardMode::Audit),
        is_of_class: spec.is_for_class(),
        is_replaceable: spec.replaceable == Some(true) && !spec.is_for_class(),
        exempt,
        exempts_solvers: spec.exempt_acme_solvers == Some(true),
        // `inherits_identity` is set even for an invalid policy. Without the flag, a policy with rules on claims would replace
        // the inherited login that provides those claims.
        inherits_identity: spec.authentication.is_none() && spec.rules().any(|rule| !rule.claims.is_empty()),
        written_headers: draft.written.into_iter().collect(),
        ..fault.map_or(checks, |refusal| config::AccessPolicy::failing(refusal.into()))
    };
    let mut methods = spec.authentication.iter().flat_map(|methods| &methods.any_of);
    let cookie_domain = methods.find_map(|method| oidc::cookie_domain(method.oidc.as_ref()?));
    if invalid.is_none() && !key.is_converted() {
        draft
            .risks
            .extend(patterns::settle_access(&mut settings, spec).into_iter().chain(variables::risks(spec)));
    }
    TranslatedAccess {
        settings: Arc::new(settings),
        cookie_domain,
        invalid,
        unresolved,
        warnings: draft.warnings,
        risks: draft.risks,
    }
}

/// Returns whether a policy makes a TCP, TLS or UDP listener that it names refuse all traffic, because its checks need HTTP.
pub(crate) fn closes_layer4(spec: &AccessPolicySpec) -> bool {
    spec.mode != Some(GuardMode::Audit) && spec.http_checks().next().is_some()
}

/// Refuses unknown fields in `targetRefs`, and checks that need HTTP on a TCPRoute, TLSRoute or UDPRoute.
fn check_targets(draft: &mut Draft<'_, '_>, spec: &AccessPolicySpec) {
    if let Some(name) = spec.target_refs.iter().find_map(|it| it.unknown.keys().next()) {
        draft.refuse(format!("the field `{name}` in `targetRefs` is not known: remove it"));
    }
    let named = spec.target_refs.iter().map(|it| it.kind.as_str());
    let mut kinds = named.chain(spec.target_selectors.iter().map(|it| it.kind.as_str()));
    if let Some(check) = spec.http_checks().next()
        && let Some(kind) = kinds
            .find(|kind| matches!(Kind::find(kind), Some(Kind::TcpRoute | Kind::TlsRoute | Kind::UdpRoute)))
    {
        draft.refuse(format!(
            "`{check}` cannot protect a {kind}, which carries no HTTP requests: target it with a policy that has only `addresses`"
        ));
    }
}
