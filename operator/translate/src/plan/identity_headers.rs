//! Finds the headers that backends trust, and the rules that would pass them on from clients.
//!
//! A backend that gets `X-User` from the authentication of one rule cannot tell that header from one which a client has sent
//! through another rule, on any Gateway. So all other rules remove it, as for the requests that are exempt from authentication.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_config::access::header_list::covers;
use postern_config::{
    AccessPolicy, BackendKey, Config, Filter, IdentityHeaders, Listener, ListenerName, ObjectKey, RouteName,
    RouteRule, RuleAction, SharedMap,
};

use super::changed_routes;
use crate::route::RouteResults;
use crate::route::rules::failed::{FailedRule, identity_headers};
use crate::stage::Context;
use crate::translation::Plan;

/// Headers that backends expect from clients, even if an AccessPolicy or an authentication filter writes them too.
const OF_CLIENTS: [&str; 3] = ["authorization", "content-type", "cookie"];

/// An identity header that an AccessPolicy or an authentication filter of a rule writes.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
struct Written {
    header: String,
    /// The namespace of the rule's route.
    namespace: String,
    is_of_ingress: bool,
}

/// The rules that respond with 500 because of an error, by route.
type FailedRules = SharedMap<RouteName, Arc<Vec<FailedRule>>>;

/// The identity headers that policies and filters set for each backend, and the headers that each Gateway therefore removes.
#[derive(Debug, Default)]
pub(super) struct TrustedHeaders {
    /// For each backend and header, how many combinations of listener, rule and backendRef set the header.
    written: BTreeMap<BackendKey, BTreeMap<Written, usize>>,
    failed: FailedRules,
    removed: BTreeMap<ObjectKey, SharedMap<RouteName, Arc<Vec<IdentityHeaders>>>>,
}

/// One path of requests to a backend: a backendRef of a rule on a listener.
struct Way<'c> {
    config: &'c Config,
    listener: (&'c ListenerName, &'c Listener),
    rule: &'c RouteRule,
    /// The filters of the rule and of the backendRef.
    filters: [&'c [Filter]; 2],
    /// The backend of the backendRef, its fallback, or a mirror.
    backend: &'c BackendKey,
    /// The identity headers that the filters would set, if the rule responds with 500 because of an error.
    of_failed_filters: &'c [String],
}

impl TrustedHeaders {
    /// Updates which identity headers each backend gets, from the differences between `before` and `plans`. Then writes into
    /// `plans` which of those headers the other rules have to remove from client requests.
    pub(super) fn refresh(
        &mut self,
        context: &Context<'_>,
        before: &SharedMap<ObjectKey, Plan>,
        plans: &mut SharedMap<ObjectKey, Plan>,
    ) {
        let (now, empty, failed_before) = (plans.clone(), Config::default(), self.failed.clone());
        for name in context.changed::<RouteResults>().keys() {
            let failed = context.results::<RouteResults>().peek(name).map(|result| &result.failed);
            self.failed.set(name, failed.filter(|rules| !rules.is_empty()).cloned().map(Arc::new));
        }
        let failed = self.failed.clone();
        let configs =
            |gateway| [before, &now].map(|plans| plans.get(gateway).map_or(&empty, |plan| &*plan.config));
        let mut outdated = BTreeMap::<&ObjectKey, BTreeSet<&RouteName>>::new();
        for gateway in before.changed_keys(&now) {
            let [old, new] = configs(gateway);
            outdated.insert(gateway, BTreeSet::from_iter(changed_routes(old, new, changes_headers)));
        }
        // The backends and identity headers of a failing rule are not in the configuration, so they can change while it stays the
        // same.
        for name in failed_before.changed_keys(&failed) {
            for (gateway, _) in now.iter().filter(|(_, plan)| plan.config.routes.contains_key(name)) {
                outdated.entry(gateway).or_default().insert(name);
            }
        }
        let mut balance = BTreeMap::new();
        for (gateway, name) in
            outdated.iter().flat_map(|(gateway, names)| names.iter().map(move |name| (*gateway, *name)))
        {
            let [old, new] = configs(gateway);
            for (config, failed, sign) in [(old, &failed_before, -1), (new, &failed, 1)] {
                for way in ways(config, name, failed.get(name).map_or(&[], |rules| rules)) {
                    for header in way.written().cloned() {
                        let (namespace, is_of_ingress) =
                            (name.key.namespace.clone(), name.key.is_converted());
                        let key =
                            (way.backend.without_filter(), Written { header, namespace, is_of_ingress });
                        *balance.entry(key).or_insert(0) += sign;
                    }
                }
            }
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
                    names.filter(|name| ways(&plan.config, name, &[]).any(|way| is_shifted(way.backend)));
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

    /// Adds `balance` to the counts of identity headers. Returns the backends that have gained or lost a header.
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
        for way in ways(config, name, &[]) {
            for Written { header, namespace, is_of_ingress } in
                self.written.get(&way.backend.without_filter()).into_iter().flat_map(BTreeMap::keys)
            {
                // A header is removed only if the route that sets it is in the namespace of the backend or of this route.
                // Otherwise any tenant could strip headers from the requests of other tenants' clients.
                let has_say = [&way.backend.object, &name.key].iter().any(|key| key.namespace == *namespace);
                // If both rules come from Ingresses, the client's header is passed on, as ingress-nginx does.
                let is_between_ingresses = *is_of_ingress && name.key.is_converted();
                if has_say && !is_between_ingresses && way.passes(header) {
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
    old.written_headers != new.written_headers
        || old.credential_headers() != new.credential_headers()
        || old.audits != new.audits && !new.written_headers.is_empty()
}

/// Returns each path from a listener through a rule of a route to a backend, including those that its `failed` rules would have.
fn ways<'c>(
    config: &'c Config,
    name: &RouteName,
    failed: &'c [FailedRule],
) -> impl Iterator<Item = Way<'c>> + use<'c> {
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
        let way = |filters, backend, of_failed_filters| Way {
            config,
            listener,
            rule,
            filters,
            backend,
            of_failed_filters,
        };
        let mut all = Vec::new();
        if let RuleAction::Forward { filters, backends, .. } = &rule.action {
            for reference in backends {
                let filters = [&filters[..], &reference.filters];
                let mirrors = filters.into_iter().flatten().filter_map(|filter| match filter {
                    Filter::RequestMirror(mirror) => Some(&mirror.backend),
                    _ => None,
                });
                let backends = reference.target.backend().into_iter().chain(config.standby_of(reference));
                all.extend(backends.chain(mirrors).map(|backend| way(filters, backend, &[][..])));
            }
        } else if let Some(failed) = failed.iter().find(|failed| failed.index == rule.index) {
            all.extend(
                failed.backends.iter().map(|backend| way([&[], &[]], backend, &failed.identity_headers)),
            );
        }
        all
    })
}

impl<'c> Way<'c> {
    /// Returns the AccessPolicies that cover this listener and rule, including those that another policy replaces.
    fn policies(&self) -> impl Iterator<Item = &'c Arc<AccessPolicy>> {
        let names = self.listener.1.guards.levels.iter().chain(&self.rule.guards.levels).flatten();
        names.filter_map(|name| self.config.access_policies.get(name))
    }

    /// Returns the headers in which the policies and filters of this listener and rule give the backend a verified identity.
    fn written(&self) -> impl Iterator<Item = &'c String> {
        let of_policies =
            self.policies().filter(|policy| !policy.audits).flat_map(|policy| &policy.written_headers);
        let filters = self.listener.1.filters.iter().chain(self.filters.into_iter().flatten());
        let of_filters = filters.flat_map(identity_headers).chain(self.of_failed_filters);
        of_policies.chain(of_filters).filter(|header| !OF_CLIENTS.contains(&header.as_str()))
    }

    /// Returns whether this rule passes the client's value of a header to the backend, and the header can safely be removed once
    /// the rule is selected. Removing it is not safe if a filter of the listener may have set it by then, or if a policy of the
    /// rule still has to read credentials from it.
    fn passes(&self, header: &str) -> bool {
        let may_be_written = |filter: &Filter| {
            let names = filter.written_request_headers();
            names.is_none_or(|names| names.iter().any(|name| covers(header, name)))
        };
        let mut filters = self.listener.1.filters.iter().chain(self.filters.into_iter().flatten());
        let is_credential = |policy: &AccessPolicy| policy.credential_headers().contains(&header);
        !self.policies().any(|policy| policy.writes(header) || is_credential(policy))
            && !filters.any(|filter| filter.replaces_header(header))
            && !self.listener.1.filters.iter().any(may_be_written)
    }
}
