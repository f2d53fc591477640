//! Selects the route for a connection: the most specific hostname for its server name, then the oldest route.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::sync::Arc;

use foldhash::fast::RandomState;

use super::host::HostMap;
use super::{Condition, HostnameRank, Mismatch, PathRank, Rank, Verdict};
use crate::{Config, Hostname, Layer4Route, ListenerName, RouteName};

/// The routes of layer 4, by listener. `A` is what was compiled of a route.
///
/// The listener of a connection is that of [`super::PortTable::listener`].
pub struct Layer4Table<A>(HashMap<ListenerName, HostMap<Vec<Layer4Candidate<A>>>, RandomState>);

/// A route under one of its own hostnames on a listener.
#[derive(Clone, Debug)]
pub struct Layer4Candidate<A> {
    /// The route.
    pub name: Arc<RouteName>,
    /// What was compiled of it.
    pub action: A,
    hostname: Option<Hostname>,
    created: i64,
}

impl<A> Default for Layer4Table<A> {
    fn default() -> Self {
        Self(HashMap::default())
    }
}

impl<A: Clone> Layer4Table<A> {
    /// Builds the table of a configuration. `compile` is called once for each route.
    pub fn build(config: &Config, mut compile: impl FnMut(&RouteName, &Layer4Route) -> A) -> Self {
        let mut listeners: HashMap<ListenerName, HashMap<_, Vec<_>, RandomState>, RandomState> =
            HashMap::default();
        for (name, route) in &config.layer4_routes {
            let action = compile(name, route);
            let name = Arc::new(name.clone());
            for attachment in &route.attachments {
                let hosts = listeners.entry(attachment.listener.clone()).or_default();
                let all = attachment.hostnames.is_empty().then_some(None);
                for hostname in attachment.hostnames.iter().map(Some).chain(all) {
                    hosts.entry(hostname).or_default().push(Layer4Candidate {
                        name: Arc::clone(&name),
                        action: action.clone(),
                        hostname: hostname.cloned(),
                        created: route.created,
                    });
                }
            }
        }
        let sorted = listeners.into_iter().map(|(listener, hosts)| {
            let mut map = HostMap::default();
            for (hostname, mut candidates) in hosts {
                candidates.sort_by(|a, b| a.rank().cmp(&b.rank()));
                map.insert(hostname, candidates);
            }
            (listener, map)
        });
        Self(sorted.collect())
    }
}

impl<A> Layer4Table<A> {
    /// Selects the route for a connection to a listener. `server_name` is in lower case, and empty if there is none.
    pub fn select(&self, listener: &str, server_name: &str) -> Option<&Layer4Candidate<A>> {
        self.0.get(listener)?.find_map(server_name, |candidates| candidates.first())
    }

    /// Returns the routes of a listener in any order, each once for each of its hostnames.
    pub fn routes<'t>(&'t self, listener: &str) -> impl Iterator<Item = &'t Layer4Candidate<A>> + use<'t, A> {
        self.0.get(listener).into_iter().flat_map(HostMap::values).flatten()
    }

    /// Returns the routes of a listener in the order of precedence.
    pub fn candidates(&self, listener: &str) -> Vec<&Layer4Candidate<A>> {
        let mut candidates: Vec<_> = self.routes(listener).collect();
        candidates.sort_by(|a, b| a.rank().cmp(&b.rank()));
        candidates
    }

    /// Evaluates every route of a listener, in the order of precedence. The one that matches is that of [`Self::select`].
    pub fn explain(&self, listener: &str, server_name: &str) -> Vec<(&Layer4Candidate<A>, Verdict)> {
        let mut winner = None;
        let mut explained = Vec::new();
        for candidate in self.candidates(listener) {
            let verdict = Verdict::new(candidate.mismatch(server_name), candidate.rank(), &mut winner);
            explained.push((candidate, verdict));
        }
        explained
    }
}

impl<A> Layer4Candidate<A> {
    /// Returns the hostname of the route that the candidate stands for; `None` is all hosts of the listener.
    pub fn hostname(&self) -> Option<&Hostname> {
        self.hostname.as_ref()
    }

    /// Returns the precedence: that of a rule for HTTP, as far as a connection shows what it needs.
    pub fn rank(&self) -> Rank<'_> {
        Rank {
            hostname: HostnameRank::new(self.hostname()),
            path: PathRank::CatchAll,
            method: Reverse(false),
            headers: Reverse(0),
            query: Reverse(0),
            created: self.created,
            name: &self.name,
            rule: 0,
            match_index: 0,
        }
    }

    fn mismatch(&self, server_name: &str) -> Option<Mismatch> {
        let hostname = self.hostname().filter(|hostname| !hostname.matches(server_name))?;
        let found = (!server_name.is_empty()).then(|| server_name.into());
        Some(Mismatch { condition: Condition::ServerName, expected: hostname.to_string(), found })
    }
}
