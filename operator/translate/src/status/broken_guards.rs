//! The translation stage that adds a condition to a Gateway and its routes while an inherited, broken policy refuses requests.
//!
//! The status of that policy may be in a namespace that the owners of the routes cannot read. Nothing is marked while it is valid.

use std::collections::{BTreeMap, BTreeSet};

use postern_api::kinds::Kind;
use postern_api::types::{Condition, ConditionStatus, GatewayStatus, ParentReference, RouteStatus};
use postern_compare::protection::Place;
use postern_config::{Config, Limit, ListenerParts, ObjectKey, PolicyName, RouteName, SharedMap};

use super::marked::Marked;
use super::routes::gateway_of;
use crate::conditions::{ACCESS_AFFECTED, LIMITS_AFFECTED, is_accepted};
use crate::inputs::parents::listener_set_of;
use crate::inputs::{Changes, Inputs};
use crate::plan::changed_routes;
use crate::refusal::Reason;
use crate::stage::{Context, Stage};
use crate::translation::Plan;

/// A policy that fails the requests that it covers.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
struct Broken {
    /// The type of the condition that names the policy.
    condition: &'static str,
    kind: Kind,
    name: PolicyName,
    /// Whether the policy is valid, but cannot run at the listener, as when it checks client addresses that the listener does not
    /// see.
    has_obstacle: bool,
}

/// The AccessPolicies and RateLimitPolicies that fail all requests that they cover, for all listeners.
#[derive(Debug, Default)]
pub(crate) struct BrokenGuards {
    /// The workloads and configurations of the Gateways when this stage last ran.
    plans: SharedMap<ObjectKey, Plan>,
    /// The broken policies by Gateway and listener. No inner collection is empty.
    broken: BTreeMap<ObjectKey, BTreeMap<String, BTreeSet<Broken>>>,
    gateways: Marked<ObjectKey, GatewayStatus>,
    routes: Marked<RouteName, RouteStatus>,
}

impl Stage for BrokenGuards {
    type Changed = ();

    fn run(&mut self, Context { inputs, translation, .. }: &mut Context<'_>) {
        let (gateways, routes) = self.follow(&translation.plans);
        if self.broken.is_empty() {
            (self.gateways, self.routes) = Default::default();
            return;
        }
        let (statuses, broken, plans) = (&mut translation.statuses, &self.broken, &self.plans);
        self.gateways.refresh(&mut statuses.gateways, gateways.into_iter(), |key, status| {
            // The policies of a ListenerSet are no concern of the Gateway's owner.
            let own = broken.get(key)?.iter().filter(|(listener, _)| listener_set_of(listener).is_none());
            let mut status = status.clone();
            own.flat_map(|(_, all)| all).for_each(|guard| guard.mark(&mut status.conditions, key));
            Some(status)
        });
        self.routes.refresh(&mut statuses.routes, routes.into_iter(), |name, plain| {
            let mut status = plain.clone();
            for parent in status.parents.iter_mut().filter(|parent| is_accepted(&parent.conditions)) {
                let Some(gateway) = gateway_of(inputs, name, parent) else { continue };
                let Some((listeners, plan)) = broken.get(gateway).zip(plans.get(gateway)) else { continue };
                for guard in inherited(&plan.config, name, &parent.parent_ref, listeners) {
                    guard.mark(&mut parent.conditions, &name.key);
                }
            }
            (status != *plain).then_some(status)
        });
    }

    fn is_affected(&self, _: &Inputs<'_>, _: &Changes) -> bool {
        // This stage depends only on the results of earlier stages.
        false
    }
}

impl BrokenGuards {
    /// Records the changed configurations. Returns the Gateways and routes whose conditions about broken policies may be
    /// outdated.
    fn follow(&mut self, plans: &SharedMap<ObjectKey, Plan>) -> (Vec<ObjectKey>, Vec<RouteName>) {
        let (before, empty) = (std::mem::replace(&mut self.plans, plans.clone()), Config::default());
        let (mut gateways, mut routes) = (Vec::new(), Vec::new());
        for change in before.changes(plans) {
            let [old, new] = [change.old, change.new].map(|plan| plan.map_or(&empty, |plan| &*plan.config));
            let was = self.broken.remove(change.key).unwrap_or_default();
            let is_same = old.listeners == new.listeners
                && old.access_policies == new.access_policies
                && old.hidden_clients == new.hidden_clients
                && old.listener_limits == new.listener_limits
                && old.rate_limit_policies == new.rate_limit_policies;
            let now = if is_same { was.clone() } else { of_listeners(new) };
            if now != was {
                gateways.push(change.key.clone());
                for config in [old, new] {
                    routes.extend(config.routes.keys().chain(config.layer4_routes.keys()).cloned());
                }
            } else if !now.is_empty() {
                // The broken policies are the same, but a route's own policy may now replace one of them or no longer do so, as
                // when it leaves or enters the mode Audit.
                routes.extend(changed_routes(old, new, |old, new| old != new).into_iter().cloned());
                routes.extend(old.layer4_routes.changed_keys(&new.layer4_routes).cloned());
            }
            if !now.is_empty() {
                self.broken.insert(change.key.clone(), now);
            }
        }
        (gateways, routes)
    }
}

fn of_listeners(config: &Config) -> BTreeMap<String, BTreeSet<Broken>> {
    let places = config.listeners.keys().filter_map(|name| Place::of_rule(config, name, None));
    let all = places.map(|place| (place.listener_name.to_owned(), at(&place)));
    all.filter(|(_, broken)| !broken.is_empty()).collect()
}

/// Returns the broken policies that a route inherits from its listeners through one parentRef, except those that a policy of the
/// route replaces. `listeners` has the broken policies of each listener.
fn inherited(
    config: &Config,
    name: &RouteName,
    parent: &ParentReference,
    listeners: &BTreeMap<String, BTreeSet<Broken>>,
) -> BTreeSet<Broken> {
    let mut all = BTreeSet::new();
    for place in
        Place::of_route(config, name).iter().filter(|place| leads_to(parent, &name.key.namespace, place))
    {
        if let Some(of_listener) = listeners.get(place.listener_name) {
            all.extend(at(place).intersection(of_listener).cloned());
        }
    }
    all
}

/// Returns whether a parentRef of a route in `namespace` names the listener that `place` is on.
fn leads_to(parent: &ParentReference, namespace: &str, place: &Place<'_>) -> bool {
    let listener = ListenerParts::of(place.listener_name).origin.to_owned();
    listener_set_of(&listener) == (parent.kind == Kind::ListenerSet).then(|| parent.key(namespace))
        && parent.section_name.as_deref().is_none_or(|section| listener.rsplit('/').next() == Some(section))
        && parent.port.is_none_or(|port| port == place.listener.port.number)
}

/// Returns the policies that are invalid or cannot run at a listener or rule. Ingresses report their own policies.
fn at(place: &Place<'_>) -> BTreeSet<Broken> {
    let mut all = BTreeSet::new();
    for guard in place.enforced().filter(|guard| guard.policy.fault.is_some() || guard.obstacle.is_some()) {
        all.insert(Broken {
            condition: ACCESS_AFFECTED,
            kind: Kind::AccessPolicy,
            name: guard.name.clone(),
            has_obstacle: guard.obstacle.is_some(),
        });
    }
    for attached in place.config.limits(place.listener_name, None) {
        let policy = place.config.rate_limit_policies.get(&attached.policy);
        if policy.is_some_and(|policy| !policy.audits && policy.limits.iter().any(Limit::is_invalid)) {
            all.insert(Broken {
                condition: LIMITS_AFFECTED,
                kind: Kind::RateLimitPolicy,
                name: attached.policy.clone(),
                has_obstacle: false,
            });
        }
    }
    all.retain(|guard| guard.name.parse().is_ok_and(|key: ObjectKey| !key.is_converted()));
    all
}

impl Broken {
    /// Sets the condition for this broken policy on an object, replacing the one that says that policies apply.
    fn mark(&self, conditions: &mut Vec<Condition>, object: &ObjectKey) {
        let Self { condition, kind, name, has_obstacle } = self;
        let problem = if *has_obstacle { "cannot run its checks on a listener" } else { "is invalid" };
        // The message leaves out the cause, which can name the Secrets of another namespace.
        let fix = match name.split_once('/') {
            Some((namespace, _)) if namespace != object.namespace => {
                format!("ask the owner of namespace `{namespace}` to fix it")
            }
            _ => "see its conditions".into(),
        };
        let marked = Condition {
            kind: (*condition).into(),
            status: ConditionStatus::False,
            reason: Reason::InvalidPolicy.as_str().into(),
            message: format!(
                "{kind} `{name}` {problem}, so the traffic that it covers is refused, and requests get 500: {fix}"
            ),
            observed_generation: conditions.first().and_then(|first| first.observed_generation),
            last_transition_time: None,
        };
        conditions.retain(|other| other.kind != *condition);
        conditions.push(marked);
        conditions.sort_by(|a, b| a.kind.cmp(&b.kind));
    }
}
