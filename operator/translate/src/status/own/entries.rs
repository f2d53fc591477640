//! Turns the findings about a policy into its status, with one entry for each Gateway, or for each GatewayClass that it targets.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;
use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::kinds::Kind;
use postern_api::relations::CLASS_POLICY_KINDS;
use postern_api::types::{Condition, MAX_ANCESTORS, OWN_GROUP, ParentReference, PolicyStatus};
use postern_config::ObjectKey;

use super::findings::Finding;
use super::{OwnPolicy, Reported, Tally, classes, programmed};
use crate::conditions::{ConditionType, Conditions, with_warning};
use crate::inputs::Input;
use crate::policy::{Merge, Unattached, exists, unattached, unselected};
use crate::refusal::{Reason, Refusal, joined, quoted};
use crate::stage::Context;
use crate::status::policies::{Problems, entry};
use crate::status::risks::assign;

/// The most other policies, or missing sections, that a message names.
const FEW: usize = 8;

/// Returns the status, the Gateways and the warnings of a policy; `None` if it is gone.
pub(super) fn report<P: OwnPolicy>(
    context: &Context<'_>,
    key: &ObjectKey,
    tally: Option<&Tally>,
) -> Option<Reported> {
    let inputs = &context.inputs;
    let object = inputs.descendant::<P::Object>(key)?;
    let targets = inputs.targets_of::<P::Object>(key);
    let mut nowhere = unattached::<P>(inputs, &key.namespace, object.target_refs);
    nowhere.extend(unselected::<P>(object.target_selectors));
    let (mut unsupported, mut missing) = (Vec::new(), Vec::new());
    for it in nowhere {
        match it {
            Unattached::Unsupported(message) => unsupported.push(Reason::Invalid.because(message)),
            Unattached::MissingTarget(message) => missing.push(message),
        }
    }
    let policy = Subject { context, key, metadata: object.metadata, unsupported, missing };
    let mut by_gateway: BTreeMap<&ObjectKey, Vec<&Finding>> = BTreeMap::new();
    tally
        .into_iter()
        .flatten()
        .for_each(|((gateway, it), _)| by_gateway.entry(gateway).or_default().push(it));
    let generation = object.metadata.generation.unwrap_or(1);
    // An Ingress reports only the problems of its policies.
    let is_flawless =
        |(gateway, findings): (&&ObjectKey, &Vec<&Finding>)| policy.is_flawless::<P>(gateway, findings);
    if key.is_converted() && !by_gateway.is_empty() && by_gateway.iter().all(is_flawless) {
        return Some(Reported { status: None, generation, gateways: Vec::new(), risks: Vec::new() });
    }
    let name = (P::Object::KIND, key.clone());
    let waiting = |gateway: &ObjectKey| {
        let carriers = || P::carriers(context, key, gateway, &targets);
        programmed::reconciling(context.observed, gateway, &name, generation, carriers)
    };
    let classes =
        object.target_refs.iter().filter(|it| it.is_class() && CLASS_POLICY_KINDS.contains(&object.kind));
    let classes = BTreeSet::from_iter(classes.map(|target| target.name.as_str()));
    let mut ancestors = Vec::new();
    for class in classes.iter().take(MAX_ANCESTORS) {
        let mut gateways = by_gateway.clone();
        gateways.retain(|gateway, _| inputs.inherited(gateway).is_some_and(|it| it.class == *class));
        let ancestor = ParentReference {
            kind: Kind::GatewayClass.into(),
            namespace: None,
            ..ParentReference::to_gateway(&ObjectKey::new("", *class))
        };
        ancestors
            .extend(policy.at_class::<P>(class, &gateways, waiting).map(|all| entry(inputs, ancestor, all)));
    }
    if classes.is_empty() {
        let entries = by_gateway.iter().map(|(gateway, findings)| {
            let conditions = policy.conditions::<P>(Some(gateway), findings, waiting(gateway));
            entry(inputs, ParentReference::to_gateway(gateway), conditions)
        });
        ancestors = programmed::within_bounds(inputs, entries.collect());
    }
    let has_target = || !classes.is_empty() || targets.iter().any(|it| exists::<P>(inputs, it));
    if ancestors.is_empty() && !has_target() {
        // Without a target the policy has no Gateway, so it names itself as its ancestor.
        let itself = ParentReference {
            group: OWN_GROUP.into(),
            kind: P::Object::KIND.into(),
            ..ParentReference::to_gateway(key)
        };
        ancestors.push(entry(
            inputs,
            itself,
            policy.without_target::<P>(!object.target_selectors.is_empty()),
        ));
    }
    let risks = tally.into_iter().flatten().filter_map(|((gateway, finding), _)| match finding {
        Finding::Risk(risk) => Some(Arc::new(assign(P::Object::KIND, key, gateway, risk.clone()))),
        _ => None,
    });
    Some(Reported {
        risks: risks.collect(),
        status: (!ancestors.is_empty()).then(|| Arc::new(PolicyStatus { ancestors })),
        generation,
        gateways: by_gateway.into_keys().cloned().collect(),
    })
}

/// A policy, with the problems that are the same at all of its Gateways.
struct Subject<'s, 'c> {
    context: &'s Context<'c>,
    key: &'s ObjectKey,
    metadata: &'s ObjectMeta,
    /// The errors of targets whose kind is not supported, and of invalid selectors.
    unsupported: Vec<Refusal>,
    /// A message for each of the policy's targets that does not exist.
    missing: Vec<String>,
}

impl Subject<'_, '_> {
    /// Returns whether the policy applies in full at a Gateway, without any warning.
    fn is_flawless<P: OwnPolicy>(&self, gateway: &ObjectKey, findings: &[&Finding]) -> bool {
        let Problems { refusal, unresolved } = P::problems(self.context, self.key, Some(gateway));
        findings == [&Finding::Attached, &Finding::Decides]
            && refusal.or(unresolved).is_none()
            && self.unsupported.is_empty()
            && self.missing.is_empty()
    }

    /// Returns the policy's conditions for all `gateways` of a class together; `None` for the class of another controller.
    fn at_class<P: OwnPolicy>(
        &self,
        class: &str,
        gateways: &BTreeMap<&ObjectKey, Vec<&Finding>>,
        waiting: impl Fn(&ObjectKey) -> Option<Refusal>,
    ) -> Option<Vec<Condition>> {
        match classes::admit(&self.context.inputs, &self.key.namespace, class, !gateways.is_empty()) {
            Ok(is_ours) => is_ours.then_some(())?,
            Err(refusal) => {
                return Some(Conditions::new(self.metadata).no(ConditionType::Accepted, &refusal).sorted());
            }
        }
        // The status has to stay small with hundreds of Gateways, so only the first few findings of each sort are kept.
        let all = Vec::from_iter(BTreeSet::from_iter(gateways.values().flatten().copied()));
        let sorts = all.chunk_by(|one, other| discriminant(*one) == discriminant(*other));
        let findings = Vec::from_iter(sorts.flat_map(|sort| sort.iter().copied().take(FEW)));
        let waiting = gateways.keys().find_map(|gateway| {
            let Refusal { reason, message } = waiting(gateway)?;
            Some(reason.because(format!("Gateway `{gateway}`: {message}")))
        });
        Some(self.conditions::<P>(gateways.keys().next().copied(), &findings, waiting))
    }

    /// Returns the policy's conditions at a Gateway. `waiting` is why the Gateway's data planes do not have the policy yet.
    fn conditions<P: OwnPolicy>(
        &self,
        gateway: Option<&ObjectKey>,
        findings: &[&Finding],
        waiting: Option<Refusal>,
    ) -> Vec<Condition> {
        let Problems { refusal, unresolved } = P::problems(self.context, self.key, gateway);
        let conditions = Conditions::new(self.metadata).resolved(unresolved.as_ref());
        let decides = findings.contains(&&Finding::Decides);
        let mut refusals = Vec::from_iter(refusal.into_iter().chain(self.unsupported.iter().cloned()));
        refusals.extend(not_attached(findings));
        refusals.extend(findings.iter().filter_map(|it| match it {
            Finding::Forbidden(message) => Some(Reason::NotAllowed.because(message)),
            Finding::Risk(risk) if risk.kind.invalidates() => Some(Reason::Invalid.because(risk.to_string())),
            _ => None,
        }));
        let risks = findings.iter().filter_map(|finding| match finding {
            Finding::Warning(text) => Some(text.clone()),
            Finding::Risk(risk) if !risk.kind.invalidates() => Some(risk.to_string()),
            _ => None,
        });
        let warning = |texts: Vec<String>| (!texts.is_empty()).then(|| texts.join("; "));
        // GEP-713: a policy that is not accepted has no condition Programmed.
        if let Some(Refusal { reason, message }) = joined(&refusals) {
            // The message of an access, rate limit or unreadable policy already says what happens to the requests.
            let rest = if decides && P::MERGE != Merge::Guards && !message.contains("cannot be read") {
                ". The rest of the policy applies"
            } else {
                ""
            };
            let message = with_warning(&(message + rest), warning(risks.collect()).as_deref());
            return conditions.no(ConditionType::Accepted, &reason.because(message)).sorted();
        }
        let warning = warning(risks.chain(self.missing.iter().cloned()).collect());
        let accepted = with_warning("the policy is valid", warning.as_deref());
        let conditions = conditions.yes(ConditionType::Accepted, Reason::Accepted, accepted);
        let kind = ConditionType::Programmed;
        let conditions = match (overridden(findings), waiting) {
            (Some(by), _) if !decides => {
                let part = if P::MERGE == Merge::Guards { "check" } else { "setting" };
                conditions
                    .no(kind, &Reason::Overridden.because(format!("no {part} of the policy applies: {by}")))
            }
            (_, Some(waiting)) => conditions.no(kind, &waiting),
            (Some(by), None) => {
                conditions.yes(kind, Reason::PartiallyProgrammed, format!("the policy applies in part: {by}"))
            }
            (None, None) => conditions.yes(kind, Reason::Programmed, P::applied(self.context, self.key)),
        };
        conditions.sorted()
    }

    fn without_target<P: OwnPolicy>(&self, has_selectors: bool) -> Vec<Condition> {
        let Problems { refusal, unresolved } = P::problems(self.context, self.key, None);
        let mut refusals = self.unsupported.clone();
        refusals.extend(self.missing.iter().map(|message| Reason::TargetNotFound.because(message)));
        if refusals.is_empty() {
            refusals.push(match has_selectors {
                true => Reason::TargetNotFound.because(format!(
                    "`targetSelectors` match no object in namespace `{}`: check the labels of the targets",
                    self.key.namespace
                )),
                false => {
                    Reason::Invalid.because("the policy has no target: add `targetRefs` or `targetSelectors`")
                }
            });
        }
        refusals.extend(refusal);
        let conditions = Conditions::new(self.metadata).resolved(unresolved.as_ref());
        joined(&refusals).iter().fold(conditions, |all, it| all.no(ConditionType::Accepted, it)).sorted()
    }
}

/// Returns an error for the missing sections that a policy names, and for its conflicts with other policies.
fn not_attached(findings: &[&Finding]) -> Vec<Refusal> {
    let (mut sections, mut rivals) = (Vec::new(), BTreeMap::<_, BTreeSet<_>>::new());
    for finding in findings {
        match finding {
            Finding::NoSection(message) => sections.push(message),
            Finding::Conflict { rival, setting } => _ = rivals.entry(rival).or_default().insert(*setting),
            _ => {}
        }
    }
    let sections = sections.into_iter().take(FEW).map(|message| Reason::TargetNotFound.because(message));
    let conflicts = rivals.into_iter().take(FEW).map(|(rival, settings)| {
        Reason::Conflicted.because(format!(
            "policy `{rival}` also sets {} for the same target, and takes precedence because it is older or comes first by \
             name: keep each setting in only one of the two",
            quoted(settings)
        ))
    });
    sections.chain(conflicts).collect()
}

/// Returns which policies at other levels, or objects of other kinds, decide which settings, if any do.
fn overridden(findings: &[&Finding]) -> Option<String> {
    let mut rivals = BTreeMap::<_, BTreeSet<_>>::new();
    for finding in findings {
        if let Finding::Overridden { rival, is_above, setting } = finding {
            rivals.entry((rival, *is_above)).or_default().insert(*setting);
        }
    }
    let parts = rivals.iter().take(FEW).map(|((rival, is_above), settings)| match is_above {
        true => format!("policy `{rival}` enforces {} at a higher level", quoted(settings)),
        false => format!("policy `{rival}` sets {} at a lower level", quoted(settings)),
    });
    // The message does not say how many further policies there are, or the status would change whenever any team adds one.
    let more = (rivals.len() > FEW).then(|| "further policies override settings too".to_owned());
    let superseding = findings.iter().filter_map(|it| match it {
        Finding::Superseded { by, setting } => Some(format!("{by} takes precedence over `{setting}`")),
        Finding::Replaced(by) => Some(format!("policy `{by}` replaces it at a lower level")),
        _ => None,
    });
    let parts = Vec::from_iter(superseding.take(FEW).chain(parts).chain(more));
    (!parts.is_empty()).then(|| parts.join("; "))
}
