//! Examines the policies of one target: where their settings apply, and which other policies override them.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{BackendKind, ObjectKey, PolicyName, RouteName, inherit};

use super::OwnPolicy;
use crate::gateway::Gateways;
use crate::inputs::parents::ParentKey;
use crate::inputs::targets::{ObjectKind, Target};
use crate::plan::{Plans, http_listeners};
use crate::policy::{Attached, AttachedPolicy, Scope, levels};
use crate::refusal::{Refusal, sentence};
use crate::risks::Risk;
use crate::route::RouteResults;
use crate::route::owners::Owners;
use crate::stage::Context;

/// A fact about a policy at a Gateway, which holds for at least some requests.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(super) enum Finding {
    /// The Gateway serves a target of the policy.
    Attached,
    /// The Gateway serves the target, but not the part that the policy is for. The text is a message for the author.
    NoSection(String),
    /// A policy with the same target and section takes precedence for a setting.
    Conflict { rival: ObjectKey, setting: &'static str },
    /// A policy at another level decides a setting: a higher one that enforces it, or else a lower one.
    Overridden { rival: ObjectKey, is_above: bool, setting: &'static str },
    /// An object of another kind, which `by` names, decides a setting.
    Superseded { by: String, setting: &'static str },
    /// The Gateway does not allow a setting that the policy decides. The text is a message for the author.
    Forbidden(String),
    /// A setting that the policy decides is unsafe. The text is a message for the author.
    Warning(String),
    /// The policy protects less than it seems to.
    Risk(Risk),
    /// The named policy, which is at a lower level, replaces this AccessPolicy.
    Replaced(PolicyName),
    /// The policy has an effect: it decides at least one setting, or is an access or rate limit policy that is in force.
    Decides,
}

/// The findings about all policies that apply to the requests of one target, including inherited ones, such as those of a route's
/// Gateway.
#[derive(Debug, Default)]
pub(crate) struct Findings {
    /// All findings, as (policy, Gateway, finding).
    pub(super) all: BTreeSet<(ObjectKey, ObjectKey, Finding)>,
    /// The policies that name the target and decide a setting there, each with the Gateway and the section that it names.
    pub(super) affecting: BTreeSet<(ObjectKey, Option<String>, ObjectKey)>,
}

/// The Gateways that serve a target, each with the scopes that the target's requests pass there. A scope is a chain such as
/// Gateway, listener, route and rule.
pub(super) type Places<'c> = BTreeMap<&'c ObjectKey, Vec<Scope<'c>>>;

impl Findings {
    /// Finds where the policies of a target apply, and which policies override them; `None` if it has no policy.
    pub(super) fn new<P: OwnPolicy>(context: &Context<'_>, target: &Target) -> Option<Self> {
        let inputs = &context.inputs;
        let attached = Attached::<P>::new(inputs, target);
        attached.iter().next()?;
        let (mut findings, missing) = (Self::default(), attached.missing_sections(inputs));
        for (gateway, scopes) in places::<P>(context, target) {
            let (mut seen, mut served) = (BTreeSet::new(), BTreeSet::new());
            for scope in scopes {
                let levels = levels::<P>(inputs, &scope);
                let chain = Vec::from_iter(
                    levels.iter().flatten().map(|it| (it.key, it.target == target, it.section)),
                );
                let shape = Vec::from_iter(levels.iter().map(Vec::len));
                served.extend(chain.iter().filter(|(_, is_own, _)| *is_own).map(|(.., section)| *section));
                let superseded = P::superseded(context, &scope);
                if seen.insert((chain, shape, superseded.clone())) {
                    findings.add(context, target, gateway, &levels, superseded.as_ref());
                }
            }
            for policy in attached.iter().filter(|it| !served.contains(&it.section)) {
                findings.record(policy.key, gateway, unserved(policy, &missing));
            }
        }
        Some(findings)
    }

    /// Adds findings about a policy at a Gateway.
    pub(super) fn record(
        &mut self,
        policy: &ObjectKey,
        gateway: &ObjectKey,
        all: impl IntoIterator<Item = Finding>,
    ) {
        self.all.extend(all.into_iter().map(|finding| (policy.clone(), gateway.clone(), finding)));
    }

    /// Adds the findings for the policies of one scope. `levels` has them grouped by where they are attached, from the Gateway or
    /// Service down to the rule or port.
    fn add<P: OwnPolicy>(
        &mut self,
        context: &Context<'_>,
        target: &Target,
        gateway: &ObjectKey,
        levels: &[Vec<AttachedPolicy<'_, P>>],
        superseded: Option<&(&'static str, String)>,
    ) {
        let levels = Vec::from_iter(levels.iter().enumerate().map(|(depth, level)| {
            Vec::from_iter(level.iter().map(|policy| (depth, policy, P::settings(context, policy.key))))
        }));
        for (_, policy, _) in levels.iter().flatten().filter(|(_, policy, _)| policy.target == target) {
            let risks = P::risks(context, policy.key).into_iter().map(Finding::Risk);
            self.record(policy.key, gateway, risks.chain([Finding::Attached]));
        }
        let settings = levels.iter().flatten().flat_map(|(.., settings)| settings.keys().copied());
        for setting in BTreeSet::from_iter(settings) {
            let Some(decided) = inherit(&levels, |it| Some(((), *it.2.get(setting)?))) else { continue };
            let (winning_depth, winner, _) = decided.policy;
            let found = match superseded.filter(|(name, _)| *name == setting) {
                Some((_, by)) => vec![Finding::Superseded { by: by.clone(), setting }],
                None => match P::caveat(context, winner.key, setting, gateway) {
                    Err(message) => vec![Finding::Forbidden(message)],
                    Ok(None) => vec![Finding::Decides],
                    Ok(Some(warning)) => vec![Finding::Warning(warning), Finding::Decides],
                },
            };
            self.record(winner.key, gateway, found);
            if winner.target == target {
                self.affecting.insert((gateway.clone(), winner.section.map(Into::into), winner.key.clone()));
            }
            for level in &levels {
                let mut rivals = level.iter().filter(|(.., settings)| settings.contains_key(setting));
                let Some((depth, first, _)) = rivals.next() else { continue };
                if first.key != winner.key {
                    let (rival, is_above) = (winner.key.clone(), winning_depth < depth);
                    self.record(first.key, gateway, [Finding::Overridden { rival, is_above, setting }]);
                }
                for (_, later, _) in rivals.filter(|(_, later, _)| later.target == target) {
                    self.record(
                        later.key,
                        gateway,
                        [Finding::Conflict { rival: first.key.clone(), setting }],
                    );
                }
            }
        }
    }
}

/// Returns the finding for a policy that applies to nothing at a Gateway: it names one of the `missing` sections, or its target
/// has no valid HTTP or HTTPS listener.
pub(super) fn unserved<P: OwnPolicy>(
    policy: &AttachedPolicy<'_, P>,
    missing: &BTreeMap<&str, Refusal>,
) -> Option<Finding> {
    // The listeners that a team chooses are no mistake in the policy of its class.
    if policy.class.is_some() {
        return None;
    }
    let missing = policy.section.and_then(|name| missing.get(name)).map(|refusal| refusal.message.clone());
    missing.or_else(|| without_http(policy.target, policy.section)).map(Finding::NoSection)
}

/// Returns the message for a policy on a Gateway or ListenerSet that has no HTTP listener for it. Returns `None` for other
/// targets, because it is no mistake if a Gateway does not use some port or rule.
fn without_http(target: &Target, section: Option<&str>) -> Option<String> {
    let named = section.map(|name| format!(" named `{name}`")).unwrap_or_default();
    matches!(target.kind, ObjectKind::Gateway | ObjectKind::ListenerSet).then(|| {
        sentence(format!(
            "{target} has no valid HTTP or HTTPS listener{named}, and the policy applies only to those"
        ))
    })
}

pub(super) fn places<'c, P: OwnPolicy>(context: &'c Context<'_>, target: &'c Target) -> Places<'c> {
    let Target { kind, key } = target;
    context.inputs.depend_on_serving(target);
    match *kind {
        ObjectKind::Gateway | ObjectKind::ListenerSet => of_listeners(context, target),
        ObjectKind::Route(kind) => of_route(context, &RouteName { key: key.clone(), kind }),
        ObjectKind::Service => of_ports::<P>(context, BackendKind::Service, key),
        ObjectKind::ServiceImport => of_ports::<P>(context, BackendKind::ServiceImport, key),
        ObjectKind::XBackend => of_ports::<P>(context, BackendKind::XBackend, key),
        ObjectKind::InferencePool => of_ports::<P>(context, BackendKind::InferencePool, key),
    }
}

/// Returns the Gateway that has the listeners of a Gateway or a ListenerSet, and the prefix of their names in its configuration.
pub(super) fn gateway_of<'c>(
    context: &'c Context<'_>,
    target: &'c Target,
) -> Option<(&'c ObjectKey, String)> {
    if target.kind == ObjectKind::Gateway {
        return Some((&target.key, String::new()));
    }
    let gateway = context.inputs.gateway_of(&ParentKey::listener_set(target.key.clone()))?;
    context.inputs.depend_on_serving(&Target::gateway(gateway));
    Some((gateway, format!("{}/", target.key)))
}

/// Returns the listeners of a Gateway: all of them, or those that come from one ListenerSet.
fn of_listeners<'c>(context: &'c Context<'_>, target: &'c Target) -> Places<'c> {
    let Some((gateway, prefix)) = gateway_of(context, target) else { return Places::new() };
    let Some(Some(ours)) = context.results::<Gateways>().peek(gateway) else { return Places::new() };
    let names = http_listeners(&ours.plan.config, &prefix);
    Places::from([(gateway, names.map(|name| Scope::listener(gateway, name)).collect())])
}

/// Returns the scope of each rule of an HTTPRoute or GRPCRoute on each of its listeners, by Gateway.
pub(super) fn of_route<'c>(context: &'c Context<'_>, name: &RouteName) -> Places<'c> {
    let (routes, owners) = (context.results::<RouteResults>(), context.results::<Owners>());
    // The routes of an Ingress exist as objects, which policies can target, only if the Ingress is converted.
    let result = context.inputs.route(name).and_then(|_| routes.peek(name));
    let places = result.into_iter().flat_map(|result| &result.served).filter_map(|(gateway, _)| {
        let route = owners.rest(gateway, name, routes)?.http()?;
        let mut scopes = Vec::new();
        for rule in BTreeSet::from_iter(route.rules.iter().map(|rule| rule.name.as_deref())) {
            let listeners = route.attachments.iter().map(|it| Scope::listener(gateway, &it.listener));
            scopes.extend(listeners.map(|scope| scope.rule(name, rule)));
        }
        Some((gateway, scopes))
    });
    places.collect()
}

fn of_ports<'c, P: OwnPolicy>(context: &'c Context<'_>, kind: BackendKind, key: &ObjectKey) -> Places<'c> {
    let (mut places, scope) = (Places::new(), if P::COVERS_UDP { Scope::port } else { Scope::backend });
    for (port, gateways) in context.results::<Plans>().users(kind, key) {
        for gateway in gateways {
            places.entry(gateway).or_default().push(scope(&context.inputs, port));
        }
    }
    places
}
