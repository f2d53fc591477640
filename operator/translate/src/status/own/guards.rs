//! Examines the AccessPolicies of one target: where they are in force, replaced, or cannot be checked.

use std::collections::{BTreeMap, BTreeSet};

use postern_api::types::AccessPolicy;
use postern_config::{Config, Guards, ObjectKey, ResourceKey, RouteKind, Unmet};

use super::addresses::AddressUse;
use super::findings::{Finding, Findings, gateway_of, of_route};
use super::{OwnPolicy, issuers};
use crate::gateway::Gateways;
use crate::inputs::targets::{ObjectKind, Target};
use crate::plan::access::layer4_levels;
use crate::plan::{AccessPlans, served_listeners};
use crate::policy::access::{AccessPolicies, closes_layer4};
use crate::policy::{Attached, AttachedPolicy, Scope, levels, named_guards};
use crate::refusal::{Reason, quoted, sentence};
use crate::risks::{Risk, RiskKind};
use crate::route::RouteResults;
use crate::route::rules::ServedRoute;
use crate::stage::Context;
use crate::status::policies::Problems;
use crate::status::risks::solvers;

/// The policies that some traffic passes, from the highest level to the lowest.
type Levels<'c> = Vec<Vec<AttachedPolicy<'c, AccessPolicy>>>;

/// The Gateways that serve a target, each with the chains of policies that its traffic passes, and the kind of that traffic.
type Places<'c> = BTreeMap<&'c ObjectKey, Vec<(Levels<'c>, Traffic)>>;

/// The kind of traffic that passes a chain of policies.
#[derive(Clone, Copy, Eq, Ord, PartialEq, PartialOrd)]
enum Traffic {
    Requests,
    /// HTTP requests that include ACME challenges.
    Challenges,
    Layer4,
}

impl OwnPolicy for AccessPolicy {
    fn findings(context: &Context<'_>, target: &Target) -> Option<Findings> {
        let inputs = &context.inputs;
        let attached = Attached::<Self>::new(inputs, target);
        attached.iter().next()?;
        let (mut findings, missing) = (Findings::default(), attached.missing_sections(inputs));
        for (gateway, ways) in places(context, target) {
            let (mut seen, mut served) = (BTreeSet::new(), BTreeSet::new());
            for (levels, traffic) in ways {
                let own = levels.iter().flatten().filter(|it| it.target == target);
                let own = Vec::from_iter(own.map(|it| (it.key, it.section)));
                served.extend(own.iter().map(|(_, section)| *section));
                if seen.insert((named_guards(&levels), own, traffic)) {
                    add(&mut findings, context, target, gateway, &levels, traffic);
                }
            }
            for policy in attached.iter().filter(|it| it.class.is_none() && !served.contains(&it.section)) {
                let message = match policy.section.and_then(|name| missing.get(name)) {
                    Some(refusal) => refusal.message.clone(),
                    // It is no mistake if this Gateway does not serve the route rule that the policy names.
                    None if matches!(target.kind, ObjectKind::Route(_)) => continue,
                    None => {
                        let named = policy.section.map(|name| format!(" named `{name}`")).unwrap_or_default();
                        sentence(format!("{target} has no valid listener{named}"))
                    }
                };
                findings.record(policy.key, gateway, [Finding::NoSection(message)]);
            }
        }
        Some(findings)
    }

    fn problems(context: &Context<'_>, policy: &ObjectKey, _: Option<&ObjectKey>) -> Problems {
        let Some(policy) = context.results::<AccessPolicies>().get(&context.inputs, policy) else {
            return Problems::default();
        };
        let effect = match policy.settings.audits {
            true => "The policy checks nothing",
            false => "The requests that the policy covers get 500, and TCP, TLS and UDP traffic is refused",
        };
        // Unlike a policy with settings, an AccessPolicy does not apply in part, so an unresolved reference makes it invalid too.
        let cause = policy.invalid.as_ref().or(policy.unresolved.as_ref());
        Problems {
            refusal: cause.map(|it| Reason::Invalid.because(format!("{}. {effect}", it.message))),
            unresolved: policy.unresolved.clone(),
        }
    }

    fn carriers(
        context: &Context<'_>,
        policy: &ObjectKey,
        gateway: &ObjectKey,
        targets: &[&Target],
    ) -> Vec<ResourceKey> {
        let name = policy.to_string();
        let listeners =
            AccessPlans::listeners_of(context, gateway, &name).into_iter().map(ResourceKey::Listener);
        let routes = targets.iter().filter_map(|target| target.route_name()).map(|route| {
            if carries_http(route.kind) { ResourceKey::Route(route) } else { ResourceKey::Layer4Route(route) }
        });
        [ResourceKey::AccessPolicy(name)].into_iter().chain(listeners).chain(routes).collect()
    }
}

/// Adds the findings for one chain of policy levels that traffic passes.
fn add(
    findings: &mut Findings,
    context: &Context<'_>,
    target: &Target,
    gateway: &ObjectKey,
    levels: &Levels<'_>,
    traffic: Traffic,
) {
    let translated = |key| context.results::<AccessPolicies>().get(&context.inputs, key);
    let all = Vec::from_iter(levels.iter().flatten().filter_map(|it| Some((it, translated(it.key)?))));
    let access_policies =
        all.iter().map(|(it, policy)| (it.key.to_string(), policy.settings.clone())).collect();
    let config = Config { access_policies, ..Config::default() };
    let (named, none) = (named_guards(levels), Guards::default());
    let guards = config.guards(&named, &none);
    let unmet = guards.as_ref().err().copied();
    let guards = guards.unwrap_or_default();
    for (attached, policy) in all {
        let name = attached.key.to_string();
        let replaced_by = guards.iter().find(|it| *it.name == name).and_then(|it| it.replaced_by);
        let mut found = vec![replaced_by.map_or(Finding::Decides, |by| Finding::Replaced(by.clone()))];
        found.extend((unmet == Some(Unmet::NoIdentity(&name))).then(without_identity).map(Finding::Risk));
        if attached.target == target {
            found.extend(policy.warnings.iter().cloned().map(Finding::Warning));
            found.extend(policy.risks.iter().cloned().map(Finding::Risk));
            if replaced_by.is_none() {
                if traffic == Traffic::Layer4 && attached.class.is_none() && policy.settings.fault.is_none() {
                    found.extend(without_http(attached, &policy.settings).map(Finding::Risk));
                }
                let spec = &attached.object.spec;
                let replaces = guards.iter().any(|guard| guard.replaced_by == Some(&name));
                let blind = AddressUse::of_access(spec)
                    .filter_map(|used| used.risk(context, gateway, target, attached.section));
                let idle = (!spec.has_check() && !replaces && policy.invalid.is_none()).then(without_check);
                let stops_renewals = traffic == Traffic::Challenges
                    && spec.exempt_acme_solvers.is_none()
                    && solvers::blocks(&policy.settings);
                let renewals = stops_renewals.then(solvers::of_policy);
                found
                    .extend(blind.chain(issuers::risks(spec)).chain(idle).chain(renewals).map(Finding::Risk));
                findings.affecting.insert((
                    gateway.clone(),
                    attached.section.map(Into::into),
                    attached.key.clone(),
                ));
            }
        }
        findings.record(attached.key, gateway, found);
    }
}

/// Returns the warning about an AccessPolicy that has no check, on a listener where it replaces no inherited policy. The policy
/// is still valid, since it replaces one on another listener or target.
fn without_check() -> Risk {
    Risk {
        path: "spec".into(),
        fact: "the policy has no check and replaces no other policy on some listeners, so it admits every request there".into(),
        hint: "add `addresses`, `csrf`, `authentication`, `authorization` or `external`, or correct the spelling of that field",
        kind: RiskKind::NothingReplaced,
    }
}

fn without_identity() -> Risk {
    Risk {
        path: "spec.authorization".into(),
        fact: "the rules name claims that no policy above this one verifies, so requests get 500".into(),
        hint: "add `authentication` to this policy, or enforce a login on every listener of its targets",
        kind: RiskKind::NoIdentity,
    }
}

/// Returns the warning about a policy whose checks need HTTP, but that covers a TCP, TLS or UDP listener. A policy that targets a
/// TCP, TLS or UDP route with such checks is refused as invalid instead.
fn without_http(
    attached: &AttachedPolicy<'_, AccessPolicy>,
    settings: &postern_config::AccessPolicy,
) -> Option<Risk> {
    let (spec, target) = (&attached.object.spec, attached.target);
    if let Some(listener) = attached.section.filter(|_| closes_layer4(spec)) {
        let checks = quoted(spec.http_checks());
        return Some(Risk {
            path: "spec.targetRefs".into(),
            fact: format!(
                "{checks} cannot protect listener `{listener}` of {target}, which carries no HTTP requests, so its traffic is refused"
            ),
            hint: "target it with a policy that has only `addresses`",
            kind: RiskKind::NoRequests,
        });
    }
    let has_other_rules = settings.connection_rules() != settings.authorization;
    let checks = quoted(spec.http_checks().filter(|check| *check != "authorization" || has_other_rules));
    (!checks.is_empty()).then(|| Risk {
        path: "spec".into(),
        fact: format!("the policy covers TCP, TLS or UDP listeners of {target}, whose traffic is not subject to {checks}"),
        hint: "only `addresses`, and rules that have only addresses, apply there",
        kind: RiskKind::SkippedChecks,
    })
}

fn places<'c>(context: &'c Context<'_>, target: &'c Target) -> Places<'c> {
    let inputs = &context.inputs;
    inputs.depend_on_serving(target);
    let Some(name) = target.route_name() else { return of_listeners(context, target).into_iter().collect() };
    if carries_http(name.kind) {
        let ways = |scopes: Vec<Scope<'_>>| {
            scopes.iter().map(|it| (levels(inputs, it), Traffic::Requests)).collect()
        };
        return of_route(context, &name)
            .into_iter()
            .map(|(gateway, scopes)| (gateway, ways(scopes)))
            .collect();
    }
    let served = context.results::<RouteResults>().peek(&name).into_iter().flat_map(|it| &it.served);
    let places = served.filter_map(|(gateway, route)| {
        let ServedRoute::Layer4(route) = route else { return None };
        let ways = route.attachments.iter().map(|it| {
            let mut all = levels(inputs, &Scope::listener(gateway, &it.listener));
            all.extend(layer4_levels(inputs, target));
            (all, Traffic::Layer4)
        });
        Some((gateway, ways.collect()))
    });
    places.collect()
}

fn of_listeners<'c>(
    context: &'c Context<'_>,
    target: &'c Target,
) -> Option<(&'c ObjectKey, Vec<(Levels<'c>, Traffic)>)> {
    let (gateway, prefix) = gateway_of(context, target)?;
    let ours = context.results::<Gateways>().peek(gateway)?.as_ref()?;
    let ways = served_listeners(&ours.plan.config, &prefix).map(|(name, listener)| {
        let traffic = if listener.protocol.is_layer4() {
            Traffic::Layer4
        } else if solvers::may_get_challenges(&ours.plan.config, listener) {
            Traffic::Challenges
        } else {
            Traffic::Requests
        };
        (levels(&context.inputs, &Scope::listener(gateway, name)), traffic)
    });
    Some((gateway, ways.collect()))
}

fn carries_http(kind: RouteKind) -> bool {
    matches!(kind, RouteKind::Http | RouteKind::Grpc)
}
