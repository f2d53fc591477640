//! Finds the headers that backends trust, and the rules that would pass them on from clients.
//!
//! A backend that gets `X-User` from a guard of one rule cannot tell that header from one which a client has sent through another
//! rule, on any Gateway. So all other rules remove it, as for the requests that are exempt from the guard.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_config::access::header_list::covers;
use postern_config::{
    AccessPolicy, BackendKey, Config, Filter, IdentityHeaders, Listener, ListenerName, ObjectKey, RouteName,
    RouteRule, RuleAction, SharedMap,
};

use super::changed_routes;
use crate::translation::Plan;

/// Headers that clients send as credentials. A backend has to check them itself.
const CREDENTIALS: [&str; 2] = ["authorization", "cookie"];

/// A header, and whether the rule that writes it is made from an Ingress.
type Written = (String, bool);

/// What guards write for all backends, and what follows from that for each Gateway.
#[derive(Debug, Default)]
pub(super) struct TrustedHeaders {
    /// How many ways to each backend write each header.
    written: BTreeMap<BackendKey, BTreeMap<Written, usize>>,
    removed: BTreeMap<ObjectKey, SharedMap<RouteName, Arc<Vec<IdentityHeaders>>>>,
}

/// A backendRef of a rule on a listener.
struct Way<'c> {
    config: &'c Config,
    listener: (&'c ListenerName, &'c Listener),
    rule: &'c RouteRule,
    /// The filters of the rule and of the backendRef.
    filters: [&'c [Filter]; 2],
    /// The backend of the backendRef, or its standby.
    backend: &'c BackendKey,
}

impl TrustedHeaders {
    /// Follows the change from the plans `before`, and completes the configurations of `plans`.
    pub(super) fn refresh(
        &mut self,
        before: &SharedMap<ObjectKey, Plan>,
        plans: &mut SharedMap<ObjectKey, Plan>,
    ) {
        let (now, empty) = (plans.clone(), Config::default());
        let mut outdated = BTreeMap::<&ObjectKey, BTreeSet<&RouteName>>::new();
        let mut balance = BTreeMap::new();
        for change in before.changes(&now) {
            let [old, new] = [change.old, change.new].map(|plan| plan.map_or(&empty, |plan| &*plan.config));
            let routes = BTreeSet::from_iter(changed_routes(old, new, changes_headers));
            for (config, sign) in [(old, -1), (new, 1)] {
                for name in &routes {
                    for way in ways(config, name) {
                        for header in way.written() {
                            let key =
                                (way.backend.without_filter(), (header.clone(), name.key.is_converted()));
                            *balance.entry(key).or_insert(0) += sign;
                        }
                    }
                }
            }
            outdated.insert(change.key, routes);
        }
        let shifted = self.count(balance);
        if self.written.is_empty() && self.removed.is_empty() {
            return;
        }
        for (gateway, plan) in now.iter().filter(|_| !shifted.is_empty()) {
            let is_shifted = |backend: &BackendKey| shifted.contains(&backend.without_filter());
            if plan.config.backends.keys().any(is_shifted) {
                let names = plan.config.routes.keys();
                let concerned =
                    names.filter(|name| ways(&plan.config, name).any(|way| is_shifted(way.backend)));
                outdated.entry(gateway).or_default().extend(concerned);
            }
        }
        for (gateway, routes) in outdated {
            let mut removed = self.removed.remove(gateway).unwrap_or_default();
            let Some(plan) = now.get(gateway) else { continue };
            for name in routes {
                let entries = self.of_route(&plan.config, name);
                removed.set(name, (!entries.is_empty()).then(|| Arc::new(entries)));
            }
            if plan.config.identity_headers != removed {
                let config = Config { identity_headers: removed.clone(), ..Config::clone(&plan.config) };
                plans.insert(gateway.clone(), Plan { config: Arc::new(config), ..plan.clone() });
            }
            self.removed.extend((!removed.is_empty()).then(|| (gateway.clone(), removed)));
        }
    }

    /// Adds to the counts. Returns the backends that have gained or lost a header.
    fn count(&mut self, balance: BTreeMap<(BackendKey, Written), isize>) -> BTreeSet<BackendKey> {
        let mut shifted = BTreeSet::new();
        for ((backend, header), more) in balance.into_iter().filter(|(_, more)| *more != 0) {
            let mut headers = self.written.remove(&backend).unwrap_or_default();
            let before = headers.remove(&header).unwrap_or(0);
            let after = before.saturating_add_signed(more);
            headers.extend((after > 0).then_some((header, after)));
            shifted.extend((before == 0 || after == 0).then(|| backend.clone()));
            self.written.extend((!headers.is_empty()).then_some((backend, headers)));
        }
        shifted
    }

    fn of_route(&self, config: &Config, name: &RouteName) -> Vec<IdentityHeaders> {
        let mut by_rule = BTreeMap::<_, BTreeSet<String>>::new();
        for way in ways(config, name) {
            for (header, is_of_ingress) in
                self.written.get(&way.backend.without_filter()).into_iter().flat_map(BTreeMap::keys)
            {
                // Between Ingresses, ingress-nginx passes the header on.
                let is_between_ingresses = *is_of_ingress && name.key.is_converted();
                if !is_between_ingresses && way.passes(header) {
                    by_rule.entry((way.listener.0, way.rule.index)).or_default().insert(header.clone());
                }
            }
        }
        let entries = by_rule.into_iter();
        entries
            .map(|((listener, rule), names)| IdentityHeaders { listener: listener.clone(), rule, names })
            .collect()
    }
}

fn changes_headers(old: &AccessPolicy, new: &AccessPolicy) -> bool {
    old.written_headers != new.written_headers || old.audits != new.audits && !new.written_headers.is_empty()
}

fn ways<'c>(config: &'c Config, name: &RouteName) -> impl Iterator<Item = Way<'c>> + use<'c> {
    let route = config.routes.get(name);
    let rules = route.into_iter().flat_map(move |route| {
        let listeners = route
            .attachments
            .iter()
            .filter_map(move |attached| config.listeners.get_key_value(&attached.listener));
        listeners
            .flat_map(move |(name, listener)| route.rules.iter().map(move |rule| ((name, &**listener), rule)))
    });
    rules.flat_map(move |(listener, rule)| {
        let (filters, references) = match &rule.action {
            RuleAction::Forward { filters, backends, .. } => (&filters[..], &backends[..]),
            RuleAction::Fail(_) => (&[][..], &[][..]),
        };
        references.iter().flat_map(move |reference| {
            let backends = reference.target.backend().into_iter().chain(config.standby_of(reference));
            backends.map(move |backend| Way {
                config,
                listener,
                rule,
                filters: [filters, &reference.filters],
                backend,
            })
        })
    })
}

impl<'c> Way<'c> {
    /// Returns the policies that cover it, also those that are replaced.
    fn policies(&self) -> impl Iterator<Item = &'c Arc<AccessPolicy>> {
        let names = self.listener.1.guards.levels.iter().chain(&self.rule.guards.levels).flatten();
        names.filter_map(|name| self.config.access_policies.get(name))
    }

    /// Returns the headers in which its guards give the backend a verified identity.
    fn written(&self) -> impl Iterator<Item = &'c String> {
        let of_policies =
            self.policies().filter(|policy| !policy.audits).flat_map(|policy| &policy.written_headers);
        let filters = self.listener.1.filters.iter().chain(self.filters.into_iter().flatten());
        let guards = filters.filter(|filter| matches!(filter, Filter::Claims(_) | Filter::ExternalAuth(_)));
        let of_filters = guards.flat_map(|filter| filter.written_request_headers().unwrap_or_default());
        of_policies.chain(of_filters).filter(|header| !CREDENTIALS.contains(&header.as_str()))
    }

    /// Returns whether the client's value of a header gets to the backend, and can be removed after the rule is selected. By then,
    /// a filter of the listener may have written a value of its own.
    fn passes(&self, header: &str) -> bool {
        let may_be_written = |filter: &Filter| {
            let names = filter.written_request_headers();
            names.is_none_or(|names| names.iter().any(|name| covers(header, name)))
        };
        let mut filters = self.listener.1.filters.iter().chain(self.filters.into_iter().flatten());
        !self.policies().any(|policy| policy.writes(header))
            && !filters.any(|filter| filter.replaces_header(header))
            && !self.listener.1.filters.iter().any(may_be_written)
    }
}
