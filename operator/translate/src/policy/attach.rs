//! Finds the policies of a kind that cover a listener, rule or backend, in order of precedence, and those that are refused at a
//! target.

use std::collections::BTreeMap;
use std::sync::Arc;

use postern_config::lingering::is_lingering;
use postern_config::{Guards, ObjectKey};

use super::{Merge, Policy, Scope, target};
use crate::inputs::targets::{ObjectKind, Target, TargetEntry};
use crate::inputs::{Input, Inputs, created};
use crate::refusal::Refusal;

/// A policy at one of its targets.
pub(crate) struct AttachedPolicy<'i, P: Policy> {
    /// The namespace and name of the policy.
    pub(crate) key: &'i ObjectKey,
    /// The policy. Do not read its status: a status change invalidates no result.
    pub(crate) object: &'i Arc<P::Object>,
    /// The object that the policy is attached to.
    pub(crate) target: &'i Target,
    /// The listener, rule or port that the policy covers; `None` is the whole target.
    pub(crate) section: Option<&'i str>,
    /// The GatewayClass from which the target, a Gateway, inherits the policy.
    pub(crate) class: Option<&'i str>,
    /// Whether the policy covers the whole target only because the section that it names does not exist.
    is_widened: bool,
}

impl<'i, P: Policy> AttachedPolicy<'i, P> {
    /// Returns the sort key among the policies of one target. A policy without a creation time counts as the oldest.
    fn precedence(&self) -> (bool, bool, i64, &'i ObjectKey, Option<&'i str>) {
        (
            self.class.is_some(),
            self.section.is_none(),
            created(self.object.metadata()),
            self.key,
            self.section,
        )
    }

    fn level(&self) -> (&'i Target, Option<&'i str>, Option<&'i str>) {
        (self.target, self.section, self.class)
    }

    fn covers(&self, section: Option<&str>) -> bool {
        self.section.is_none() || self.section == section
    }
}

/// Returns the policies of a kind that are in force for a listener, rule or backend (the `scope`), in order of precedence: at
/// most one if the kind is exclusive.
///
/// A policy that targets several objects of the scope, such as a route and its Gateway, is returned once for each. A cached
/// result depends only on the policies that target these objects. It depends on an object itself only if an access or rate limit
/// policy names a section of it.
pub(crate) fn effective<'i, P: Policy>(
    inputs: &'i Inputs<'_>,
    scope: &Scope<'_>,
) -> Vec<AttachedPolicy<'i, P>> {
    let mut all = Vec::new();
    for (target, section) in scope.0.iter().rev() {
        let mut attached = Attached::<P>::new(inputs, target);
        if P::MERGE == Merge::Guards {
            attached.widen(inputs);
        }
        all.extend(attached.0.into_iter().filter(|policy| policy.covers(*section)));
    }
    if P::MERGE == Merge::Exclusive {
        all.truncate(1);
    }
    all
}

/// Returns the policies of [`effective`] in the form that [`inherit`](postern_config::inherit) takes: the levels from the highest
/// to the lowest, each with its policies in order of precedence. No level is empty.
pub(crate) fn levels<'i, P: Policy>(
    inputs: &'i Inputs<'_>,
    scope: &Scope<'_>,
) -> Vec<Vec<AttachedPolicy<'i, P>>> {
    let mut levels: Vec<Vec<AttachedPolicy<'i, P>>> = Vec::new();
    for policy in effective::<P>(inputs, scope) {
        match levels.last_mut() {
            Some(level) if level[0].level() == policy.level() => level.push(policy),
            _ => levels.push(vec![policy]),
        }
    }
    levels.reverse();
    levels
}

/// Converts the [`levels`] of AccessPolicies or RateLimitPolicies to the policy names that a configuration holds.
pub(crate) fn named_guards<P: Policy>(levels: &[Vec<AttachedPolicy<'_, P>>]) -> Guards {
    let name = |policy: &AttachedPolicy<'_, P>| policy.key.to_string();
    Guards {
        levels: levels.iter().map(|level| level.iter().map(name).collect()).collect(),
        required: Vec::new(),
        needing_http: Vec::new(),
        widened: levels
            .iter()
            .flatten()
            .filter(|policy| policy.is_widened || P::only_adds(policy.object))
            .map(name)
            .collect(),
    }
}

/// The policies of one kind that name one target or a section of it, in order of precedence. Those of a Gateway include the
/// policies for its class.
pub(crate) struct Attached<'i, P: Policy>(Vec<AttachedPolicy<'i, P>>);

impl<'i, P: Policy> Attached<'i, P> {
    /// Finds the policies of a target. There are none if the kind cannot target it.
    pub(crate) fn new(inputs: &'i Inputs<'_>, target: &Target) -> Self {
        let is_supported = P::TARGETS.contains(&target.kind);
        let entries = if is_supported { inputs.policies_of::<P::Object>(target) } else { Vec::new() };
        let mut attached = Self(Vec::with_capacity(entries.len()));
        for (TargetEntry { policy: key, target, section, .. }, object) in entries {
            let section = section.as_deref().filter(|_| P::HAS_SECTIONS);
            let policy =
                |section| AttachedPolicy { key, object, target, section, class: None, is_widened: false };
            let number = section.filter(|_| P::HAS_PORT_NUMBERS);
            match number.and_then(|it| target::ports_numbered(inputs, target, it)) {
                Some(names) => attached.0.extend(names.into_iter().map(Some).map(policy)),
                None => attached.0.push(policy(section)),
            }
        }
        if target.kind == ObjectKind::Gateway
            && let Some(inherited) = inputs.inherited(&target.key)
        {
            let (target, class) = (&inherited.gateway, Some(inherited.class.as_str()));
            for key in inherited.policies.iter().filter(|it| it.kind == P::Object::KIND).map(|it| &it.key) {
                let policy =
                    |object| AttachedPolicy { key, object, target, section: None, class, is_widened: false };
                attached.0.extend(inputs.object::<P::Object>(key).map(policy));
            }
        }
        attached.sort();
        attached
    }

    /// Returns the policies in order of precedence.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &AttachedPolicy<'i, P>> {
        self.0.iter()
    }

    /// Returns the policies in order of precedence. Those that name a missing section cover the whole target.
    pub(crate) fn widened(mut self, inputs: &Inputs<'_>) -> std::vec::IntoIter<AttachedPolicy<'i, P>> {
        self.widen(inputs);
        self.0.into_iter()
    }

    /// Returns the sections that policies name and the target does not have, each with the refusal of those policies.
    pub(crate) fn missing_sections(&self, inputs: &Inputs<'_>) -> BTreeMap<&'i str, Refusal> {
        let sections = self.existing_sections(inputs);
        let missing = |it: &AttachedPolicy<'i, P>| {
            let mut refusal = target::missing_section(it.target, &sections, it.section?)?;
            if P::MERGE == Merge::Guards {
                refusal.message += &format!(". The policy covers all of the {}", it.target.kind.kind());
            }
            Some((it.section?, refusal))
        };
        self.0.iter().filter_map(missing).collect()
    }

    /// Returns the sections that the policies name, each once. They need not exist.
    pub(crate) fn named_sections(&self) -> Vec<&'i str> {
        let mut names = Vec::from_iter(self.0.iter().filter_map(|policy| policy.section));
        names.sort_unstable();
        names.dedup();
        names
    }

    /// Returns the policies whose status needs an entry for a Gateway that serves `section` of the target: those that cover the
    /// section, and those that name a section that does not exist. Each comes with its refusal, if it is not accepted there.
    pub(crate) fn verdicts(
        &self,
        inputs: &Inputs<'_>,
        section: Option<&str>,
    ) -> Vec<(&AttachedPolicy<'i, P>, Option<Refusal>)> {
        let missing = self.missing_sections(inputs);
        let mut covering: Vec<&AttachedPolicy<'i, P>> = Vec::new();
        let mut verdicts = Vec::new();
        for policy in &self.0 {
            if let Some(refusal) = policy.section.and_then(|name| missing.get(name)) {
                verdicts.push((policy, Some(refusal.clone())));
                continue;
            }
            // A policy for this section overrides one for the whole target. That is no conflict: the latter still applies to the
            // other sections.
            let is_overridden = covering.first().is_some_and(|first| first.section != policy.section);
            if !policy.covers(section) || (P::MERGE == Merge::Exclusive && is_overridden) {
                continue;
            }
            let mut rivals = covering.iter().filter(|earlier| earlier.section == policy.section);
            verdicts.push((policy, rivals.find_map(|earlier| P::conflict(earlier, policy))));
            covering.push(policy);
        }
        verdicts
    }

    /// Makes the policies that name a missing section cover the whole target.
    fn widen(&mut self, inputs: &Inputs<'_>) {
        let sections = self.existing_sections(inputs);
        // A just-removed policy that stays in force for a few seconds is not widened: the deployment that removes a policy often
        // removes its section too.
        for policy in self.0.iter_mut().filter(|policy| !is_lingering(&policy.key.name)) {
            policy.is_widened = policy.section.take_if(|name| !sections.contains(name)).is_some();
        }
        self.sort();
    }

    /// Returns the sections of the target. The target is read only if a policy names a section, so that nothing else depends on it.
    fn existing_sections<'a>(&self, inputs: &Inputs<'a>) -> Vec<&'a str> {
        let naming = self.0.iter().find(|policy| policy.section.is_some());
        naming.and_then(|policy| target::sections::<P>(inputs, policy.target)).unwrap_or_default()
    }

    fn sort(&mut self) {
        self.0.sort_unstable_by_key(|policy| (policy.precedence(), policy.is_widened));
        self.0.dedup_by_key(|policy| policy.precedence());
    }
}
