//! Stand-ins for policies that protect. Each has the same targets, as far as they can be told, and refuses their requests.

use std::sync::Arc;

use serde::Deserialize;
use serde_json::Value;

use super::{Mistake, Unread, Words, bodies, caches, items};
use crate::kinds::{AnyObject, KindInfo, WrongShape};
use crate::types::{
    AccessPolicySpec, BackendPolicySpec, BackendSetting, BackendTlsPolicySpec, BackendTlsValidation,
    CertificateCheck, GuardMode, Kind, LabelRequirement, PolicyTargetReference, RateLimitPolicySpec,
    TargetSelector, TrafficPolicy, TrafficPolicySpec, TrafficSetting, UnknownFields, UnverifiedTlsSettings,
};

/// The kinds of policies that refuse requests.
pub const GUARD_KINDS: &[&str] = &[AccessPolicySpec::KIND, RateLimitPolicySpec::KIND];
/// The kinds that guards can target. RateLimitPolicies and TrafficPolicies can target the first four.
pub(super) const GUARDED_KINDS: &[&str] = &AccessPolicySpec::TARGET_KINDS;
/// The kinds that can get TLS from a policy. A BackendTLSPolicy can target the first two.
pub(super) const BACKEND_KINDS: &[&str] = &["Service", "ServiceImport", "XBackend"];
/// The words that show that a BackendPolicy turns on TLS.
pub(super) const TLS_WORDS: &[&str] = &["tls", "verify", "fingerprints"];

/// The `targetRefs` and `targetSelectors` of a policy.
#[derive(Default)]
pub(super) struct Targets {
    pub(super) references: Vec<PolicyTargetReference>,
    pub(super) selectors: Vec<TargetSelector>,
}

impl Targets {
    /// Selects all objects of these kinds in a namespace.
    pub(super) fn all_of(kinds: &[&str]) -> Self {
        Self { references: Vec::new(), selectors: kinds.iter().copied().map(all_of).collect() }
    }

    /// Reads the targets of a policy; `None` if it has none, or if any cannot be told.
    pub(super) fn of(policy: &Unread) -> Option<Self> {
        let (spec, kinds) = (&policy.value["spec"], target_kinds(policy.kind?.kind));
        // Groups and kinds are read leniently below.
        let is_harmless = |mistake: &&Mistake| {
            let in_targets =
                ["spec.targetRefs", "spec.targetSelectors"].map(|list| mistake.field.strip_prefix(list));
            let is_of_type = in_targets.iter().flatten().any(|rest| ["", ".group", ".kind"].contains(rest));
            is_of_type
                && !mistake.is_repeated
                && mistake.field.split('.').nth(1).is_some_and(|list| spec[list].is_array())
        };
        let hides_target = |mistake: &Mistake| {
            mistake.concerns("spec.targetRefs", &["targetRefs", "targets", "sectionName"])
                || mistake.concerns("spec.targetSelectors", &["targetSelectors", "selector", "matchLabels"])
        };
        if policy.mistakes.iter().filter(|mistake| !is_harmless(mistake)).any(hides_target) {
            return None;
        }
        let references = items(&spec["targetRefs"])?.iter().map(|target| reference(target, kinds));
        let selectors = items(&spec["targetSelectors"])?.iter().map(|target| selector(target, kinds));
        let read = Self {
            references: references.collect::<Option<_>>()?,
            selectors: selectors.collect::<Option<_>>()?,
        };
        (!read.references.is_empty() || !read.selectors.is_empty()).then_some(read)
    }
}

impl Unread {
    /// Returns whether it is a policy that names a target which its `earlier` version does not cover.
    pub(crate) fn has_more_targets_than(&self, earlier: &crate::kinds::AnyDescendant<'_>) -> bool {
        let is_known = |selector: &TargetSelector| {
            earlier
                .target_selectors
                .iter()
                .any(|known| TargetSelector { group: None, ..known.clone() } == *selector)
        };
        Targets::of(self).is_some_and(|Targets { references, selectors }| {
            !references.iter().all(|target| earlier.target_refs.contains(target))
                || !selectors.iter().all(is_known)
        })
    }

    /// Returns whether it is a policy that protects, and may have any targets.
    pub(crate) fn hides_its_targets(&self) -> bool {
        self.kind.is_some_and(|kind| stand_in(self, kind.kind).is_some()) && Targets::of(self).is_none()
    }

    /// Returns whether it is a guard that certainly refuses nothing.
    pub(super) fn only_audits(&self) -> bool {
        let is_guard = self.kind.is_some_and(|kind| GUARD_KINDS.contains(&kind.kind));
        is_guard && self.value["spec"]["mode"] == "Audit" && !self.doubts("spec.mode", &[])
    }
}

/// Returns the stand-in for a policy. If a target cannot be told, it covers everything in its namespace that its kind can select.
pub(super) fn stand_in(policy: &Unread, kind: &str) -> Option<AnyObject> {
    let known_targets = Targets::of(policy);
    let hides_its_targets = known_targets.is_none();
    let targets = known_targets.unwrap_or_else(|| Targets::all_of(target_kinds(kind)));
    Some(match kind {
        AccessPolicySpec::KIND => refusing_clients(policy, targets),
        BackendPolicySpec::KIND if policy.words.has_any(TLS_WORDS) || !policy.value["spec"].is_object() => {
            refusing_backends(policy, targets)
        }
        RateLimitPolicySpec::KIND => AnyObject::RateLimitPolicy(policy.with_spec(RateLimitPolicySpec {
            target_refs: targets.references,
            target_selectors: targets.selectors,
            mode: policy.only_audits().then_some(GuardMode::Audit),
            unknown: policy.marker(),
            ..RateLimitPolicySpec::default()
        })),
        BackendTlsPolicySpec::KIND => AnyObject::BackendTlsPolicy(policy.with_spec(BackendTlsPolicySpec {
            target_refs: targets.references,
            validation: BackendTlsValidation::default(),
            options: Default::default(),
            unknown: policy.marker(),
        })),
        // Its other settings protect nothing, and are left out.
        TrafficPolicySpec::KIND => {
            let mut settings = bodies::stand_in(policy);
            if caches::may_be_set(policy) {
                caches::turn_off(settings.get_or_insert_default());
            }
            let mut stand_in = traffic_policy(policy, targets, settings?);
            if hides_its_targets {
                put_first(&mut stand_in);
            }
            stand_in
        }
        _ => return None,
    })
}

/// Gives precedence to the stand-in of a TrafficPolicy with unknown targets. It covers whole routes and Gateways, where it would lose
/// to an older policy, although its original may have won at a rule or a listener.
fn put_first(stand_in: &mut AnyObject) {
    let AnyObject::TrafficPolicy(policy) = stand_in else { return };
    let TrafficPolicy { metadata, spec, .. } = Arc::make_mut(policy);
    // An object without a creation time counts as the oldest.
    metadata.creation_timestamp = None;
    // Its body limit may now displace one that is enforced.
    if spec.request_body.is_some() && !spec.enforce.contains(&TrafficSetting::RequestBody) {
        spec.enforce.push(TrafficSetting::RequestBody);
    }
}

/// Returns a TrafficPolicy that gives these targets `settings` because of `cause`.
pub(super) fn traffic_policy(cause: &Unread, targets: Targets, settings: TrafficPolicySpec) -> AnyObject {
    AnyObject::TrafficPolicy(cause.with_spec(TrafficPolicySpec {
        target_refs: targets.references,
        target_selectors: targets.selectors,
        unknown: cause.marker(),
        ..settings
    }))
}

/// Returns an AccessPolicy that refuses all requests of these targets because of `cause`.
pub(super) fn refusing_clients(cause: &Unread, targets: Targets) -> AnyObject {
    AnyObject::AccessPolicy(cause.with_spec(AccessPolicySpec {
        target_refs: targets.references,
        target_selectors: targets.selectors,
        mode: cause.only_audits().then_some(GuardMode::Audit),
        unreadable: Some(cause.why.clone()),
        ..AccessPolicySpec::default()
    }))
}

/// Returns a BackendPolicy that trusts no certificate of these targets because of `cause`.
pub(super) fn refusing_backends(cause: &Unread, targets: Targets) -> AnyObject {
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
        name.to_lowercase().contains("tls") || Words::of_value(value).has_any(TLS_WORDS)
    };
    match policy.spec.unknown.iter().find(is_about_tls) {
        Some((name, _)) => Err(WrongShape { path: format!("spec.{name}"), message: "unknown field".into() }),
        None => Ok(object),
    }
}

/// Returns a reference to a whole object of a kind that Postern reads.
pub(super) fn reference_to(kind: &str, name: &str) -> PolicyTargetReference {
    PolicyTargetReference {
        group: KindInfo::find(kind).map_or("", |info| info.group).into(),
        kind: kind.into(),
        name: name.into(),
        section_name: None,
        unknown: UnknownFields::new(),
    }
}

/// Returns the kinds that a kind of policy can target.
pub(super) fn target_kinds(policy_kind: &str) -> &'static [&'static str] {
    match policy_kind {
        AccessPolicySpec::KIND => GUARDED_KINDS,
        RateLimitPolicySpec::KIND | TrafficPolicySpec::KIND => &GUARDED_KINDS[..4],
        BackendPolicySpec::KIND => BACKEND_KINDS,
        BackendTlsPolicySpec::KIND => &BACKEND_KINDS[..2],
        _ => &[],
    }
}

fn kind<'k>(target: &Value, kinds: &[&'k str]) -> Option<&'k str> {
    let written = target["kind"].as_str()?;
    kinds.iter().copied().find(|kind| kind.eq_ignore_ascii_case(written))
}

fn reference(target: &Value, kinds: &[&str]) -> Option<PolicyTargetReference> {
    let whole = reference_to(kind(target, kinds)?, target["name"].as_str().filter(|name| !name.is_empty())?);
    Some(PolicyTargetReference { section_name: target["sectionName"].as_str().map(Into::into), ..whole })
}

fn selector(target: &Value, kinds: &[&str]) -> Option<TargetSelector> {
    let TargetSelector { match_labels, match_expressions, .. } = TargetSelector::deserialize(target).ok()?;
    let is_valid = match_expressions.iter().all(LabelRequirement::is_valid);
    is_valid.then_some(TargetSelector { match_labels, match_expressions, ..all_of(kind(target, kinds)?) })
}

fn all_of(kind: &str) -> TargetSelector {
    TargetSelector { group: None, kind: kind.into(), match_labels: None, match_expressions: Vec::new() }
}
