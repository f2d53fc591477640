//! Decides who owns a host of a Gateway: Ingresses or routes, and of which namespace. The oldest claim wins.
//!
//! A route can lose only to routes with one of its hosts, or a wildcard above one. So after a change, only those routes are
//! compared.

mod claims;
pub(crate) mod guards;
mod solvers;

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{Hostname, ObjectKey, RouteName};

use self::claims::{Loss, is_route};
use self::guards::Guards;
use crate::gateway::Gateways;
use crate::inputs::{Changes, Inputs};
use crate::route::host_listeners::{Listeners, wildcards_above};
use crate::route::rules::ServedRoute;
use crate::route::{RouteResults, Touched};
use crate::snapshot::Hosts;
use crate::stage::{Context, Stage};

/// Which namespaces share hosts: see [`Hosts`].
#[derive(Clone, Copy)]
struct Sharing {
    have_owners: bool,
    cross_namespace_paths: bool,
    /// Whether Ingresses of different namespaces may share a host, even if `have_owners` forbids that for routes.
    shares_ingresses: bool,
}

/// The owners of hosts, by Gateway. Empty where hosts have none.
#[derive(Debug, Default)]
pub(crate) struct Owners(BTreeMap<ObjectKey, OfGateway>);

#[derive(Debug, Default)]
struct OfGateway {
    /// The hosts of each route.
    hosts: BTreeMap<RouteName, Vec<Option<Hostname>>>,
    /// The routes of each host. `None` is never stored as a route: it is the lower bound of range queries.
    routes: BTreeSet<(Option<Hostname>, Option<RouteName>)>,
    /// How many of the routes are made from Ingresses.
    ingresses: usize,
    /// The hosts that each route loses. Routes that lose nothing have no entry.
    losses: BTreeMap<RouteName, Loss>,
    /// The generated routes that keep a host's ACME challenges from reaching the wildcard routes of other namespaces.
    guards: Guards,
}

impl Stage for Owners {
    /// The routes that changed, and those that may gain or lose hosts because of them.
    type Changed = Touched;

    fn run(&mut self, context: &mut Context<'_>) -> Touched {
        let (gateways, routes) = (context.results::<Gateways>(), context.results::<RouteResults>());
        let Hosts { ingresses, have_owners, cross_namespace_paths } = context.inputs.settings.hosts;
        let hosts = Sharing {
            have_owners,
            cross_namespace_paths,
            shares_ingresses: context.inputs.settings.mode().shares_namespaces,
        };
        let mut touched = super::touched(&context.changed::<RouteResults>(), routes);
        // When a Gateway's listeners change, the same routes may claim different hosts.
        for (key, previous) in context.changed::<Gateways>().keys().filter_map(|key| self.0.remove_entry(key))
        {
            touched.entry(key).or_default().extend(previous.hosts.into_keys());
        }
        for (key, names) in touched.iter_mut().filter(|_| ingresses || have_owners) {
            if let Some(Some(gateway)) = gateways.peek(key) {
                let listeners = Listeners::new(&gateway.plan.config);
                self.0.entry(key.clone()).or_default().refresh(hosts, key, &listeners, routes, names);
            }
        }
        touched
    }

    fn is_affected(&self, _: &Inputs<'_>, _: &Changes) -> bool {
        // This stage depends only on the Gateways and routes that earlier stages have translated.
        false
    }
}

impl Owners {
    /// Returns the hosts that a route loses at a Gateway, if any.
    pub(crate) fn loss(&self, gateway: &ObjectKey, route: &RouteName) -> Option<&Loss> {
        self.0.get(gateway)?.losses.get(route)
    }

    /// Returns a route as a Gateway serves it: without the hosts that the route has lost to other owners.
    pub(crate) fn rest<'a>(
        &'a self,
        gateway: &ObjectKey,
        route: &RouteName,
        routes: &'a RouteResults,
    ) -> Option<&'a ServedRoute> {
        self.loss(gateway, route).map_or_else(|| routes.peek(route)?.at(gateway), |loss| loss.rest.as_ref())
    }

    /// Returns the generated route that responds with 500 to unmatched ACME challenges for the hosts of `route` at a Gateway, if
    /// any.
    pub(crate) fn guard(&self, gateway: &ObjectKey, route: &RouteName) -> Option<&ServedRoute> {
        self.0.get(gateway)?.guards.get(route)
    }

    /// Returns the hosts that routes have lost to other owners, each entry with its Gateway and route.
    pub(crate) fn losses(&self) -> impl Iterator<Item = (&ObjectKey, &RouteName, &Loss)> {
        self.0
            .iter()
            .flat_map(|(gateway, of)| of.losses.iter().map(move |(name, loss)| (gateway, name, loss)))
    }

    /// Returns the routes of Ingresses that have a host in common with any of these routes, each with its Gateway.
    pub(crate) fn neighboring_ingresses(&self, routes: &Touched) -> Vec<(&ObjectKey, &RouteName)> {
        let mut all = Vec::new();
        for (gateway, names) in routes {
            if let Some((gateway, of)) = self.0.get_key_value(gateway).filter(|(_, of)| of.ingresses > 0) {
                let neighbors = of.routes_of(of.hosts_of(names)).into_iter();
                all.extend(neighbors.filter(|name| !is_route(name)).map(|name| (gateway, name)));
            }
        }
        all
    }
}

impl OfGateway {
    fn refresh(
        &mut self,
        hosts: Sharing,
        gateway: &ObjectKey,
        listeners: &Listeners<'_>,
        routes: &RouteResults,
        touched: &mut BTreeSet<RouteName>,
    ) {
        let served = |name: &RouteName| routes.peek(name)?.at(gateway);
        let route = |name: &RouteName| claims::claiming(name, served(name)?, hosts);
        // No route can lose a host if the Gateway serves no Ingress, and the settings do not give hosts to single namespaces.
        let is_shared = |of: &Self| !hosts.have_owners && of.ingresses == 0;
        let (was_shared, mut changed) = (is_shared(self), self.hosts_of(touched));
        for name in &*touched {
            self.set(name, route(name).map(|route| claims::hosts(&route, listeners)));
        }
        if is_shared(self) {
            return touched.extend(std::mem::take(&mut self.losses).into_keys());
        }
        changed.extend(self.hosts_of(touched));
        // A route without a hostname takes no host from other routes. But it would get their unmatched ACME challenges, so a
        // change of it can decide whether those have to be blocked.
        let concerns_guards = hosts.have_owners && changed.contains(&None);
        if was_shared || concerns_guards || changed.iter().flatten().any(Hostname::is_wildcard) {
            touched.extend(self.hosts.keys().cloned());
        } else {
            touched.extend(self.routes_of(changed).into_iter().cloned());
        }
        let mut contested = self.hosts_of(touched);
        contested.extend(Vec::from_iter(contested.iter().flatten().flat_map(wildcards_above).map(Some)));
        if hosts.have_owners {
            contested.insert(None);
        }
        let rivals = self.routes_of(contested).into_iter().filter_map(|name| Some((name, route(name)?)));
        let rivals = Vec::from_iter(rivals);
        let rivals = rivals.iter().map(|(name, route)| (*name, route));
        // Only the results for the `touched` routes are kept. `rivals` has all routes that compete with those, but not all that
        // compete with the other rivals.
        let (mut losses, mut guards) =
            claims::losses(hosts, gateway, listeners, &Vec::from_iter(rivals), routes);
        for name in &*touched {
            self.losses.remove(name);
            self.losses.extend(
                losses.remove(name).zip(served(name)).map(|(loss, route)| (name.clone(), loss.of(route))),
            );
            self.guards.remove(name);
            self.guards.extend(guards.remove_entry(name));
        }
    }

    /// Replaces the hosts of a route; `None` removes it.
    fn set(&mut self, name: &RouteName, hosts: Option<Vec<Option<Hostname>>>) {
        if let Some(before) = self.hosts.remove(name) {
            self.ingresses -= usize::from(!is_route(name));
            before.into_iter().for_each(|host| _ = self.routes.remove(&(host, Some(name.clone()))));
        }
        if let Some(hosts) = hosts {
            self.ingresses += usize::from(!is_route(name));
            self.routes.extend(hosts.iter().map(|host| (host.clone(), Some(name.clone()))));
            self.hosts.insert(name.clone(), hosts);
        }
    }

    fn hosts_of(&self, routes: &BTreeSet<RouteName>) -> BTreeSet<Option<Hostname>> {
        routes.iter().filter_map(|name| self.hosts.get(name)).flatten().cloned().collect()
    }

    fn routes_of(&self, hosts: BTreeSet<Option<Hostname>>) -> BTreeSet<&RouteName> {
        let entries = hosts.into_iter().flat_map(|host| {
            self.routes.range((host.clone(), None)..).take_while(move |(other, _)| *other == host)
        });
        entries.filter_map(|(_, name)| name.as_ref()).collect()
    }
}
