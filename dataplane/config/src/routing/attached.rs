//! The candidates of all routes by listener and hostname. They follow the changes of routes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::bucket::Bucket;
use super::host::HostMap;
use super::regex::RegexCompiler;
use super::{Candidate, Rule};
use crate::{Change, Hostname, ListenerName, Route, RouteName, RouteRule, SharedMap};

type Routes = SharedMap<RouteName, Arc<Route>>;

/// The candidates of one listener, by hostname of their routes.
pub(super) type Buckets<A> = Arc<HostMap<Bucket<A>>>;

/// A listener, and a hostname of a route there. `None` is all hosts.
type Place<'c> = (&'c ListenerName, Option<&'c Hostname>);

/// The candidates of routes, by the listeners that they name. Those need not exist.
pub(super) struct Attached<A> {
    routes: Routes,
    listeners: SharedMap<ListenerName, Buckets<A>>,
    compiler: RegexCompiler,
}

impl<A> Attached<A> {
    /// Returns the candidates of other routes. Compiles only the rules of routes that changed, and builds only the buckets that these
    /// are in or were in.
    pub(super) fn updated(
        &self,
        routes: &Routes,
        mut compile: impl FnMut(&RouteName, &Route, &RouteRule) -> A,
    ) -> Self {
        let (listeners, compiler) = (self.listeners.clone(), self.compiler.clone());
        let mut next = Self { routes: routes.clone(), listeners, compiler };
        let mut outdated = BTreeSet::new();
        let mut added: BTreeMap<Place<'_>, Vec<Arc<Rule<A>>>> = BTreeMap::new();
        for Change { key, old, new } in self.routes.changes(routes) {
            if let Some(old) = old {
                outdated.insert(key);
                places(old).for_each(|place| _ = added.entry(place).or_default());
            }
            let Some(route) = new else { continue };
            let name = Arc::new(key.clone());
            for (position, rule) in route.rules.iter().enumerate() {
                let action = compile(key, route, rule);
                let rule = Arc::new(Rule::new(Arc::clone(&name), Arc::clone(route), position, action));
                places(route).for_each(|place| added.entry(place).or_default().push(Arc::clone(&rule)));
            }
        }
        for (place, rules) in added {
            next.replace(place, &outdated, &rules);
        }
        next
    }

    /// Builds a bucket anew, without what it has of `outdated` routes, and with more rules.
    fn replace(
        &mut self,
        (listener, hostname): Place<'_>,
        outdated: &BTreeSet<&RouteName>,
        rules: &[Arc<Rule<A>>],
    ) {
        let shared = hostname.cloned().map(Arc::new);
        let mut added = Vec::new();
        for rule in rules {
            added.extend(Candidate::of_rule(rule, shared.as_ref(), &mut self.compiler));
        }
        let buckets = Arc::make_mut(self.listeners.entry(listener.clone()).or_default());
        let before = buckets.remove(hostname);
        let kept = before.iter().flat_map(Bucket::candidates);
        let kept: Vec<_> = kept.filter(|candidate| !outdated.contains(candidate.route())).collect();
        match Bucket::merged(&kept, &added) {
            Some(bucket) => buckets.insert(hostname, bucket),
            None if buckets.values().next().is_none() => _ = self.listeners.remove(listener),
            None => {}
        }
    }

    /// Returns the candidates of a listener.
    pub(super) fn of(&self, listener: &ListenerName) -> Buckets<A> {
        self.listeners.get(listener).cloned().unwrap_or_default()
    }
}

impl<A> Default for Attached<A> {
    fn default() -> Self {
        Self {
            routes: Routes::default(),
            listeners: SharedMap::default(),
            compiler: RegexCompiler::default(),
        }
    }
}

/// Returns where a route wants to get requests.
fn places(route: &Route) -> impl Iterator<Item = Place<'_>> {
    route.attachments.iter().flat_map(|attachment| {
        let all = attachment.hostnames.is_empty().then_some(None);
        attachment.hostnames.iter().map(Some).chain(all).map(|hostname| (&attachment.listener, hostname))
    })
}
