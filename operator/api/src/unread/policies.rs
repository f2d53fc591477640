//! Placeholders for invalid protecting policies. Each has the original's targets, if they are known, and refuses their requests.

use std::sync::Arc;

use serde_json::Value;

use super::{Keys, Mistake, UNREADABLE, Unread, bodies, caches, items, models};
use crate::kinds::{AnyObject, Kind, WrongShape, parse};
use crate::relations::{BACKEND_KINDS, CLASS_POLICY_KINDS, GUARD_KINDS};
use crate::types::{
    AccessPolicySpec, BackendPolicySpec, BackendSetting, BackendTlsPolicySpec, BackendTlsValidation,
    CertificateCheck, GuardMode, LabelRequirement, PolicyTargetReference, RateLimitPolicySpec,
    TargetSelector, TrafficPolicy, TrafficPolicySpec, TrafficSetting, UnknownFields, UnverifiedTlsSettings,
};

/// The kinds that AccessPolicies can target. RateLimitPolicies and TrafficPolicies can target the first four.
const GUARDED_KINDS: &[Kind] = &AccessPolicySpec::TARGET_KINDS;
/// The keys that show that a BackendPolicy turns on TLS.
const TLS_KEYS: &[&str] = &["tls", "verify", "fingerprints"];

/// The `targetRefs` and `targetSelectors` of a policy.
pub(super) struct Targets {
    references: Vec<PolicyTargetReference>,
    selectors: Vec<TargetSelector>,
}

impl Targets {
    /// Selects all objects that a policy could target in its namespace, and names the GatewayClasses that can be read. If a
    /// whole reference is hidden, it also selects the classes whose policies are in that namespace.
    fn widest(policy: &Unread, kind: Kind) -> Self {
        let spec = &policy.value["spec"];
        let named =
            items(&spec["targetRefs"]).filter(|all| !all.is_empty() || spec["targetSelectors"].is_array());
        let named = named.map(|all| Vec::from_iter(all.iter().map(|target| reference(target, kind))));
        let hides_reference = named.as_ref().is_none_or(|all| all.iter().any(Option::is_none));
        let of_classes = (hides_reference && CLASS_POLICY_KINDS.contains(&kind))
            .then(|| TargetSelector { group: Some(UNREADABLE.into()), ..all_of(Kind::GatewayClass) });
        Self {
            references: named
                .into_iter()
                .flatten()
                .flatten()
                .filter(PolicyTargetReference::is_class)
                .collect(),
            selectors: target_kinds(kind).iter().copied().map(all_of).chain(of_classes).collect(),
        }
    }

    /// Reads the targets of an invalid policy; `None` if it has none, or if an error may have changed any of them.
    pub(super) fn of(policy: &Unread) -> Option<Self> {
        let (spec, kind) = (&policy.value["spec"], policy.kind?);
        let kinds = target_kinds(kind);
        // An error in a target's `group` or `kind` does not hide the target, because both are read leniently below.
        let is_harmless = |mistake: &&Mistake| {
            let in_targets =
                ["spec.targetRefs", "spec.targetSelectors"].map(|list| mistake.field.strip_prefix(list));
            let is_of_type = in_targets.iter().flatten().any(|rest| ["", ".group", ".kind"].contains(rest));
            is_of_type
                && !mistake.is_repeated
                && mistake.field.split('.').nth(1).is_some_and(|list| spec[list].is_array())
        };
        let hides_target = |mistake: &Mistake| {
            mistake.concerns("spec.targetRefs", &["targetRefs", "sectionName", "GatewayClass"])
                || mistake.concerns("spec.targetSelectors", &["targetSelectors", "matchLabels"])
                || mistake.concerns("spec.targetRefs", &Vec::from_iter(kinds.iter().map(|it| it.as_str())))
        };
        if policy.mistakes.iter().filter(|mistake| !is_harmless(mistake)).any(hides_target) {
            return None;
        }
        let references = items(&spec["targetRefs"])?.iter().map(|target| reference(target, kind));
        let selectors = items(&spec["targetSelectors"])?.iter().map(|target| selector(target, kinds));
        let read = Self {
            references: references.collect::<Option<_>>()?,
            selectors: selectors.collect::<Option<_>>()?,
        };
        (!read.references.is_empty() || !read.selectors.is_empty()).then_some(read)
    }
}

impl Unread {
    /// Returns whether the document is an AccessPolicy or RateLimitPolicy in mode `Audit`, which certainly refuses nothing.
    pub(super) fn only_audits(&self) -> bool {
        let is_guard = self.kind.is_some_and(|kind| GUARD_KINDS.contains(&kind));
        is_guard && self.value["spec"]["mode"] == "Audit" && !self.doubts("spec.mode", &[])
    }
}

/// Returns whether an invalid BackendPolicy may turn on TLS.
pub(super) fn may_have_tls(policy: &Unread) -> bool {
    policy.keys.has_any(TLS_KEYS) || policy.has_lost_spec()
}

/// Returns the placeholder for an invalid policy. If an error hides a target, it selects all possible targets in the namespace.
pub(super) fn stand_in(policy: &Unread, kind: Kind) -> Option<AnyObject> {
    let known_targets = Targets::of(policy);
    let hides_its_targets = known_targets.is_none();
    let targets = known_targets.unwrap_or_else(|| Targets::widest(policy, kind));
    Some(match kind {
        Kind::AccessPolicy => AnyObject::AccessPolicy(policy.with_spec(AccessPolicySpec {
            target_refs: targets.references,
            target_selectors: targets.selectors,
            mode: policy.only_audits().then_some(GuardMode::Audit),
            unreadable: Some(policy.why.clone()),
            ..AccessPolicySpec::default()
        })),
        Kind::BackendPolicy if may_have_tls(policy) => refusing_backends(policy, targets),
        Kind::RateLimitPolicy => AnyObject::RateLimitPolicy(policy.with_spec(RateLimitPolicySpec {
            target_refs: targets.references,
            target_selectors: targets.selectors,
            mode: policy.only_audits().then_some(GuardMode::Audit),
            unknown: policy.marker(),
            ..RateLimitPolicySpec::default()
        })),
        Kind::BackendTlsPolicy => AnyObject::BackendTlsPolicy(policy.with_spec(BackendTlsPolicySpec {
            target_refs: targets.references,
            validation: BackendTlsValidation::default(),
            options: Default::default(),
            unknown: policy.marker(),
        })),
        // Only the body, model and cache settings of a TrafficPolicy protect, so the others are left out.
        Kind::TrafficPolicy => {
            let mut settings = bodies::stand_in(policy);
            if caches::may_be_set(policy) {
                caches::turn_off(settings.get_or_insert_default());
            }
            if models::may_be_set(policy) {
                models::keep(policy, settings.get_or_insert_default());
            }
            let mut stand_in = policy.with_spec(TrafficPolicySpec {
                target_refs: targets.references,
                target_selectors: targets.selectors,
                unknown: policy.marker(),
                ..settings?
            });
            if hides_its_targets {
                put_first(Arc::make_mut(&mut stand_in));
            }
            AnyObject::TrafficPolicy(stand_in)
        }
        _ => return None,
    })
}

/// Makes the placeholder for an invalid TrafficPolicy with unknown targets win over other policies. The original may have won by
/// targeting a rule or a listener. The placeholder targets whole routes and Gateways, where the oldest policy wins.
fn put_first(TrafficPolicy { metadata, spec, .. }: &mut TrafficPolicy) {
    // An object without a creation time counts as the oldest.
    metadata.creation_timestamp = None;
    // The placeholder may now win over a policy that lists its body limit in `enforce`, so it must enforce its own limit too.
    if spec.request_body.is_some() && !spec.enforce.contains(&TrafficSetting::RequestBody) {
        spec.enforce.push(TrafficSetting::RequestBody);
    }
}

/// Returns a placeholder for the invalid policy `cause`: a BackendPolicy that trusts no certificate of the targets.
fn refusing_backends(cause: &Unread, targets: Targets) -> AnyObject {
    let (fingerprints, hostname, groups) = Default::default();
    AnyObject::BackendPolicy(cause.with_spec(BackendPolicySpec {
        target_refs: targets.references,
        target_selectors: targets.selectors,
        enforce: vec![BackendSetting::Tls],
        tls: Some(UnverifiedTlsSettings { verify: CertificateCheck::Pinned, fingerprints, hostname, groups }),
        unknown: cause.marker(),
        ..BackendPolicySpec::default()
    }))
}

/// Fails for a BackendPolicy with an unknown setting that is about TLS. Other unknown settings merely have no effect.
pub(super) fn without_unknown_tls(object: AnyObject) -> Result<AnyObject, WrongShape> {
    let AnyObject::BackendPolicy(policy) = &object else { return Ok(object) };
    let is_about_tls = |(name, value): &(&String, &Value)| {
        name.to_lowercase().contains("tls") || Keys::of_value(value).has_any(TLS_KEYS)
    };
    match policy.spec.unknown.iter().find(is_about_tls) {
        Some((name, _)) => Err(WrongShape { path: format!("spec.{name}"), message: "unknown field".into() }),
        None => Ok(object),
    }
}

/// Returns the kinds that a kind of policy can target in its namespace.
fn target_kinds(policy_kind: Kind) -> &'static [Kind] {
    match policy_kind {
        Kind::AccessPolicy => GUARDED_KINDS,
        Kind::RateLimitPolicy | Kind::TrafficPolicy => &GUARDED_KINDS[..4],
        Kind::BackendPolicy => BACKEND_KINDS,
        Kind::BackendTlsPolicy => &BACKEND_KINDS[..2],
        _ => &[],
    }
}

fn kind(target: &Value, kinds: &[Kind]) -> Option<Kind> {
    Kind::find_ignoring_case(target["kind"].as_str()?).filter(|kind| kinds.contains(kind))
}

fn reference(target: &Value, policy_kind: Kind) -> Option<PolicyTargetReference> {
    let class = kind(target, &[Kind::GatewayClass]).filter(|_| CLASS_POLICY_KINDS.contains(&policy_kind));
    let kind = class.or_else(|| kind(target, target_kinds(policy_kind)))?;
    Some(PolicyTargetReference {
        group: kind.group().into(),
        kind: kind.into(),
        name: target["name"].as_str().filter(|name| !name.is_empty())?.into(),
        section_name: target["sectionName"].as_str().map(Into::into),
        exempt_namespaces: parse(&target["exemptNamespaces"]).ok(),
        unknown: UnknownFields::new(),
    })
}

fn selector(target: &Value, kinds: &[Kind]) -> Option<TargetSelector> {
    let TargetSelector { match_labels, match_expressions, .. } = parse(target).ok()?;
    let is_valid = match_expressions.iter().all(LabelRequirement::is_valid);
    is_valid.then_some(TargetSelector { match_labels, match_expressions, ..all_of(kind(target, kinds)?) })
}

fn all_of(kind: Kind) -> TargetSelector {
    TargetSelector { group: None, kind: kind.into(), match_labels: None, match_expressions: Vec::new() }
}
