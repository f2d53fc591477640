//! Examines RateLimitPolicies: where they are attached, and which of their limits are in force.

use std::collections::BTreeSet;

use postern_api::types::RateLimitPolicy;
use postern_config::{ObjectKey, Quota, ResourceKey};

use super::OwnPolicy;
use super::addresses::AddressUse;
use super::findings::{Finding, Findings, places, unserved};
use crate::inputs::targets::Target;
use crate::plan::{LEAST_CHARGED_KEYS, LimitPlans, MAX_NAMESPACE_KEYS, MAX_REDUCED_LIMITS, REDUCED_KEYS};
use crate::policy::rate_limit::{RateLimitPolicies, TranslatedLimits};
use crate::policy::{Attached, effective};
use crate::refusal::{Reason, joined, quoted};
use crate::stage::Context;
use crate::status::policies::Problems;

impl OwnPolicy for RateLimitPolicy {
    fn findings(context: &Context<'_>, target: &Target) -> Option<Findings> {
        let inputs = &context.inputs;
        let attached = Attached::<Self>::new(inputs, target);
        attached.iter().next()?;
        let (mut findings, missing) = (Findings::default(), attached.missing_sections(inputs));
        for (gateway, scopes) in places::<Self>(context, target) {
            let covering = scopes.iter().flat_map(|scope| effective::<Self>(inputs, scope));
            let served =
                BTreeSet::from_iter(covering.filter(|it| it.target == target).map(|it| (it.key, it.section)));
            for (key, section) in served.iter().copied() {
                let by_address =
                    translated(context, key).and_then(|policy| AddressUse::of_limits(&policy.settings));
                let risk = by_address.and_then(|used| used.risk(context, gateway, target, section));
                findings.record(key, gateway, risk.map(Finding::Risk).into_iter().chain([Finding::Decides]));
                let risks = translated(context, key).into_iter().flat_map(|policy| &policy.risks);
                findings.record(key, gateway, risks.cloned().map(Finding::Risk));
                if translated(context, key).is_some_and(|policy| !policy.settings.limits.is_empty()) {
                    findings.affecting.insert((gateway.clone(), section.map(Into::into), key.clone()));
                }
            }
            for policy in attached.iter().filter(|it| !served.contains(&(it.key, it.section))) {
                findings.record(policy.key, gateway, unserved(policy, &missing));
            }
        }
        Some(findings)
    }

    fn problems(context: &Context<'_>, key: &ObjectKey, gateway: Option<&ObjectKey>) -> Problems {
        let Some(policy) = translated(context, key) else { return Problems::default() };
        let limits = &policy.settings.limits;
        let room =
            gateway.and_then(|gateway| context.results::<LimitPlans>().room(&context.inputs, gateway, key));
        let beyond = room.and_then(|room| limits.get(room..)).unwrap_or_default();
        let held = Vec::from_iter(limits.iter().filter(|limit| !limit.is_invalid()));
        let mut refusals = Vec::from_iter(policy.invalid.clone());
        if !beyond.is_empty() {
            refusals.push(Reason::QuotaExceeded.because(format!(
                "there is no room for all keys of {}, because the `maxKeys` of the limits that namespace `{}` has at this Gateway add up to \
                 more than {MAX_NAMESPACE_KEYS}, with at least {LEAST_CHARGED_KEYS} for each, and the oldest come first: \
                 lower `maxKeys`, or remove limits. Up to {MAX_REDUCED_LIMITS} such limits apply with at most {REDUCED_KEYS} keys \
                 each, and the requests of further ones get 500",
                quoted(beyond.iter().map(|it| &it.name)),
                key.namespace,
            )));
        }
        if policy.invalid.is_some() && gateway.is_some() {
            refusals.push(Reason::Invalid.because(match &held[..] {
                [] => "no limit of the policy is in force".into(),
                [one] => format!("the limit `{}` is in force", one.name),
                _ => format!("the limits {} are in force", quoted(held.iter().map(|it| &it.name))),
            }));
        }
        Problems { refusal: joined(&refusals), unresolved: policy.unresolved.clone() }
    }

    fn applied(context: &Context<'_>, key: &ObjectKey) -> String {
        let policy = translated(context, key).map(|it| it.settings.clone()).unwrap_or_default();
        let has_rates = policy.limits.iter().any(|it| matches!(it.quota, Quota::Rate { .. }));
        let over = match (has_rates && policy.backend().is_some(), policy.is_per_replica) {
            (true, _) => "and the service counts the rates",
            (false, true) => "in each replica of the Gateway",
            (false, false) => "which all replicas of the Gateway share",
        };
        let verb =
            if policy.audits { "audits the policy, and refuses no request" } else { "applies the policy" };
        let counters = match policy.shares_counters {
            true => "All targets have the same counters",
            false => "Each target has its own counters",
        };
        format!("the data plane {verb}. {counters}, {over}")
    }

    fn carriers(
        context: &Context<'_>,
        policy: &ObjectKey,
        gateway: &ObjectKey,
        targets: &[&Target],
    ) -> Vec<ResourceKey> {
        let name = policy.to_string();
        let listeners =
            LimitPlans::listeners_of(context, gateway, &name).into_iter().map(ResourceKey::ListenerLimits);
        let routes = targets.iter().filter_map(|target| target.route_name()).map(ResourceKey::RouteLimits);
        [ResourceKey::RateLimitPolicy(name)].into_iter().chain(listeners).chain(routes).collect()
    }
}

fn translated<'c>(context: &Context<'c>, key: &ObjectKey) -> Option<&'c TranslatedLimits> {
    context.results::<RateLimitPolicies>().get(&context.inputs, key)
}
