//! Finds the limits for a request, without a lock.
//!
//! Compiled rules know nothing of limits, so that an edit of a policy compiles only that policy, however many rules it reaches.

use std::sync::Arc;

use foldhash::HashMap;
use postern_config::lingering::original;
use postern_config::{AttachedLimits, BackendKey, Config, PolicyName, RouteLimits, SharedMap};

use super::policy::{Attached, LimitPolicy};
use crate::backend::BackendIndex;
use crate::guards::Chain;
use crate::guards::counters::Counters;
use crate::telemetry::report::RuleName;

/// The compiled RateLimitPolicies of a configuration that has any.
pub(crate) struct LimitTable {
    /// The resources that it was made of, and no others.
    config: Config,
    policies: SharedMap<PolicyName, Arc<LimitPolicy>>,
    listeners: HashMap<Box<str>, Box<[Attached]>>,
    /// By [`RuleName::route_text`].
    routes: HashMap<Box<str>, OfRoute>,
    /// A chain without AccessPolicies. It takes requests that have only limits through the same steps as others.
    open: Arc<Chain>,
    /// Whether a request may have to wait for a rate limit service.
    pub(crate) may_wait: bool,
}

struct OfRoute {
    route: Box<[Attached]>,
    /// Sorted by the index of the rule.
    rules: Box<[(usize, Box<[Attached]>)]>,
}

/// The policies that cover a request: those of its listener, of its route and of its rule.
#[derive(Clone, Copy)]
pub(crate) struct Covering<'t>([&'t [Attached]; 3]);

impl LimitTable {
    /// Returns the table for a configuration; `None` if it has no policy. Policies that are unchanged since `previous` are kept,
    /// unless backends `are_renumbered`.
    pub(crate) fn updated(
        previous: Option<&Arc<Self>>,
        config: &Config,
        are_renumbered: bool,
        counters: &Counters,
        backend: &mut dyn FnMut(&BackendKey) -> BackendIndex,
    ) -> Option<Arc<Self>> {
        if config.rate_limit_policies.is_empty() {
            return None;
        }
        let config = Config {
            rate_limit_policies: config.rate_limit_policies.clone(),
            listener_limits: config.listener_limits.clone(),
            route_limits: config.route_limits.clone(),
            ..Config::default()
        };
        let previous = previous.filter(|_| !are_renumbered);
        if let Some(same) = previous.filter(|it| it.config == config) {
            return Some(Arc::clone(same));
        }
        let before = previous.map(|it| it.config.rate_limit_policies.clone()).unwrap_or_default();
        let mut policies = previous.map(|it| it.policies.clone()).unwrap_or_default();
        for change in before.changes(&config.rate_limit_policies) {
            match change.new.map(|it| LimitPolicy::compile(change.key, it, counters, backend)) {
                Some(policy) => policies.insert(change.key.clone(), Arc::new(policy)),
                None => policies.remove(change.key),
            };
        }
        // A policy that this data plane has refused is missing, and the others still hold.
        let attach = |own: &[AttachedLimits], above: &[AttachedLimits], is_of_listener| -> Box<[Attached]> {
            // A lingering policy shares the counters of its current version.
            let is_same = |one: &AttachedLimits, other: &AttachedLimits| {
                one.target == other.target && original(&one.policy) == original(&other.policy)
            };
            let new = own
                .iter()
                .enumerate()
                .filter(|(at, it)| !above.iter().chain(&own[..*at]).any(|known| is_same(known, it)));
            new.filter_map(|(_, it)| {
                Some(Attached::new(policies.get(&it.policy)?, &it.target, is_of_listener))
            })
            .collect()
        };
        let of_route = |it: &RouteLimits| OfRoute {
            route: attach(&it.route, &[], false),
            rules: it.rules.iter().map(|(index, own)| (*index, attach(own, &it.route, false))).collect(),
        };
        let (listeners, routes) = (config.listener_limits.iter(), config.route_limits.iter());
        Some(Arc::new(Self {
            listeners: listeners.map(|(name, it)| (name.as_str().into(), attach(it, &[], true))).collect(),
            routes: routes.map(|(name, it)| (name.to_string().into(), of_route(it))).collect(),
            open: Arc::default(),
            may_wait: policies.values().any(|it| it.service.is_some()),
            policies,
            config,
        }))
    }

    /// Returns the policies for a rule on a listener, or without a rule for what matches none. `None` if there are none.
    pub(crate) fn covering(&self, listener: &str, rule: Option<&RuleName>) -> Option<Covering<'_>> {
        let mut levels: [&[Attached]; 3] = [self.listeners.get(listener).map_or(&[], |it| it), &[], &[]];
        if let Some(rule) = rule
            && let Some(OfRoute { route, rules }) = self.routes.get(&rule.route_text)
        {
            levels[1] = route;
            if let Ok(at) = rules.binary_search_by_key(&rule.index, |(index, _)| *index) {
                levels[2] = &rules[at].1;
            }
        }
        levels.iter().any(|it| !it.is_empty()).then_some(Covering(levels))
    }

    /// Returns the chain for requests that no AccessPolicy covers; `None` if no limit covers them either.
    pub(crate) fn open_chain(&self, listener: &str, rule: Option<&RuleName>) -> Option<Arc<Chain>> {
        self.covering(listener, rule).map(|_| Arc::clone(&self.open))
    }
}

impl<'t> Covering<'t> {
    /// Returns whether any of them cover the whole listener.
    pub(crate) fn has_listener(self) -> bool {
        !self.0[0].is_empty()
    }

    /// Leaves out the levels whose attachments `other` has too.
    #[cold]
    pub(crate) fn without(self, other: Self) -> Self {
        let is_shared = |own: &Attached| {
            other.iter().any(|it| Arc::ptr_eq(&it.policy, &own.policy) && it.target == own.target)
        };
        Self(self.0.map(|level| if level.iter().all(is_shared) { &[] } else { level }))
    }

    /// Returns whether a policy for the GatewayClass is among them.
    pub(crate) fn has_class(self) -> bool {
        self.iter().any(|attached| attached.policy.is_of_class)
    }

    /// Returns the attachments. Of a policy whose targets count together, it returns only the first.
    pub(super) fn iter(self) -> impl Iterator<Item = &'t Attached> {
        self.0.into_iter().flatten().filter(move |it| !it.policy.shares_counters || self.is_first(it))
    }

    fn is_first(self, attached: &Attached) -> bool {
        let first = self.0.into_iter().flatten().find(|it| Arc::ptr_eq(&it.policy, &attached.policy));
        first.is_some_and(|it| std::ptr::eq(it, attached))
    }
}
