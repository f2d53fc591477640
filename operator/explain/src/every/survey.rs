//! What all `every` tests of one input need to know about a Gateway. Finding it for each test would make many tests quadratic.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

use postern_config::routing::Candidate;
use postern_config::{BackendKey, Config, ObjectKey, RouteName};

use super::entry::BackendName;
use super::exits;
use crate::describe::access::Place;
use crate::describe::destination::Destination;
use crate::input::Input;

/// The backends of one Gateway. Each part is computed when it is first needed.
pub(super) struct Survey<'i> {
    input: &'i Input,
    gateway: &'i ObjectKey,
    config: &'i Config,
    destinations: OnceCell<Vec<(&'i BackendKey, Destination)>>,
    /// The routes through which requests can reach each backend.
    routes: OnceCell<BTreeMap<&'i BackendKey, Vec<&'i RouteName>>>,
    called: OnceCell<Vec<&'i BackendKey>>,
}

impl<'i> Survey<'i> {
    pub fn new(input: &'i Input, gateway: &'i ObjectKey, config: &'i Config) -> Self {
        let (destinations, routes, called) = Default::default();
        Self { input, gateway, config, destinations, routes, called }
    }

    /// Returns where each backend leads.
    pub fn destinations(&self) -> &[(&'i BackendKey, Destination)] {
        let Self { input, config, .. } = *self;
        let find = || config.backends.keys().map(|key| (key, Destination::new(input, config, key))).collect();
        self.destinations.get_or_init(find)
    }

    /// Returns the HTTPRoutes and GRPCRoutes through which requests can reach a backend.
    pub fn routes_to(&self, backend: &BackendName) -> BTreeSet<&'i RouteName> {
        let routes = self.routes.get_or_init(|| {
            let (table, mut routes) =
                (self.input.tables.of(self.gateway, self.config), BTreeMap::<_, Vec<_>>::new());
            for listener in table.ports().flat_map(|(_, listeners)| listeners.listeners()) {
                for exit in listener
                    .candidates()
                    .flat_map(|it| exits::of(place(self.config, listener.name(), Some(it))))
                {
                    if let Some((backend, route)) = exit.backend.zip(exit.route) {
                        routes.entry(backend).or_default().push(route);
                    }
                }
            }
            routes
        });
        routes.iter().filter(|(key, _)| backend.is(key)).flat_map(|(_, routes)| routes).copied().collect()
    }

    /// See [`exits::called`].
    pub fn called(&self) -> &[&'i BackendKey] {
        self.called.get_or_init(|| exits::called(self.config).collect())
    }
}

/// Returns the rule of a match on a listener. `None` stands for the requests that no match takes.
pub(super) fn place<'c>(
    config: &'c Config,
    listener: &str,
    candidate: Option<&Candidate<()>>,
) -> Option<Place<'c>> {
    match candidate {
        Some(taker) => Place::of_index(config, listener, taker.route(), taker.rule().rule().index),
        None => Place::of_rule(config, listener, None),
    }
}
