//! The stage that writes the statuses of HTTPFilters. Their ancestors are the Gateways whose routes or listeners name them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::kinds::{AnyRoute, Kind, RouteObject};
use postern_api::types::{HttpBackendRef, HttpFilter, OwnFilter, ParentReference, PolicyStatus};
use postern_config::{ObjectKey, ResourceKey, RouteName};

use super::own::programmed;
use super::policies::entry;
use super::watched::Watched;
use crate::conditions::Conditions;
use crate::filters::own::{OwnFilters, TranslatedFilter, named};
use crate::gateway::{Gateways, OurGateway};
use crate::inputs::{Changes, Inputs};
use crate::refusal::{Reason, Refusal};
use crate::route::RouteResults;
use crate::route::owners::Owners;
use crate::snapshot::Observed;
use crate::stage::{Context, Stage};

/// What uses a filter at a Gateway: a route, or `None` for the listeners.
type User = Option<RouteName>;

/// Which Gateways use which HTTPFilters. There may be thousands of routes, so only affected statuses are recomputed.
#[derive(Debug, Default)]
pub(crate) struct FilterStatuses {
    /// The HTTPFilters that each route, or the listeners, name at a Gateway. No set is empty.
    named: BTreeMap<(ObjectKey, User), BTreeSet<ObjectKey>>,
    /// The routes and listeners that name each HTTPFilter, by filter and Gateway: the reverse of `named`. No entry is empty.
    users: BTreeMap<ObjectKey, BTreeMap<ObjectKey, BTreeSet<User>>>,
    /// The Gateways for which each filter has a status.
    reported: BTreeMap<ObjectKey, Vec<ObjectKey>>,
    watched: Watched,
    /// What the cluster and the data planes had reported when this stage last ran.
    observed: Observed,
}

impl Stage for FilterStatuses {
    type Changed = ();

    fn run(&mut self, context: &mut Context<'_>) {
        let (filters, changed) = (context.results::<OwnFilters>(), context.changed::<OwnFilters>());
        for key in
            changed.iter().filter(|key| key.is_converted() && filters.peek(key).is_some_and(has_problem))
        {
            self.watched.add(&key.namespace);
        }
        let mut outdated = self.follow_users(context);
        outdated.extend(changed.iter().filter(|key| self.watched.covers(key)).cloned());
        let before = std::mem::replace(&mut self.observed, context.observed.clone());
        outdated.extend(programmed::concerned(context, Kind::OwnFilter, &before));
        for key in outdated {
            let name = (Kind::OwnFilter, key.clone());
            let (status, generation) = self.status(context, &key).unzip();
            let translation = &mut context.translation;
            programmed::set_generation(
                translation,
                &name,
                &self.reported.remove(&key).unwrap_or_default(),
                None,
            );
            if let Some(users) = self.users.get(&key).filter(|_| status.is_some()) {
                let gateways = Vec::from_iter(users.keys().cloned());
                programmed::set_generation(translation, &name, &gateways, generation);
                self.reported.insert(key, gateways);
            }
            translation.statuses.descendants.set(&name, status);
        }
    }

    fn is_affected(&self, _: &Inputs<'_>, _: &Changes) -> bool {
        // This stage depends only on the filters, Gateways and routes that earlier stages have translated.
        false
    }
}

impl FilterStatuses {
    /// Updates which HTTPFilters the changed Gateways and routes name. Returns the filters whose statuses may change as a result.
    fn follow_users(&mut self, context: &Context<'_>) -> BTreeSet<ObjectKey> {
        let (gateways, routes) = (context.results::<Gateways>(), context.results::<RouteResults>());
        let (owners, mut outdated) = (context.results::<Owners>(), BTreeSet::new());
        for key in context.changed::<Gateways>().keys() {
            let gateway = gateways.peek(key).and_then(Option::as_ref);
            outdated.extend(self.set(key, None, gateway.map(|it| of_listeners(key, it)).unwrap_or_default()));
            let all = self.named.range((key.clone(), None)..).take_while(|((other, _), _)| other == key);
            outdated.extend(all.flat_map(|(_, filters)| filters).cloned());
        }
        let (touched, has_grown) = (context.changed::<Owners>(), self.watched.take_growth());
        let changed =
            touched.iter().flat_map(|(gateway, names)| names.iter().map(move |name| (gateway, name)));
        let skipped = routes.iter().take_while(|_| has_grown);
        let skipped =
            skipped.flat_map(|(name, route)| route.served.iter().map(move |(gateway, _)| (gateway, name)));
        for (gateway, name) in changed.chain(skipped) {
            if self.watched.covers(&name.key) {
                let route = owners.rest(gateway, name, routes).and_then(|_| context.inputs.route(name));
                outdated.extend(self.set(
                    gateway,
                    Some(name),
                    route.map(|it| of_route(&it)).unwrap_or_default(),
                ));
            }
        }
        outdated
    }

    /// Replaces the HTTPFilters that one route, or the listeners, name at a Gateway. Returns those that were added or removed.
    fn set(
        &mut self,
        gateway: &ObjectKey,
        user: Option<&RouteName>,
        filters: BTreeSet<ObjectKey>,
    ) -> Vec<ObjectKey> {
        if filters.is_empty() && self.named.is_empty() {
            return Vec::new();
        }
        let place = (gateway.clone(), user.cloned());
        let before = self.named.remove(&place).unwrap_or_default();
        let changed = Vec::from_iter(before.symmetric_difference(&filters).cloned());
        for filter in &changed {
            let gateways = self.users.entry(filter.clone()).or_default();
            let users = gateways.entry(gateway.clone()).or_default();
            if !users.remove(&place.1) {
                users.insert(place.1.clone());
            } else if users.is_empty() {
                gateways.remove(gateway);
            }
            if gateways.is_empty() {
                self.users.remove(filter);
            }
        }
        if !filters.is_empty() {
            self.named.insert(place, filters);
        }
        changed
    }

    /// Returns the status of a filter, and its generation; `None` if it is gone, or no Gateway of ours uses it.
    fn status(&self, context: &Context<'_>, key: &ObjectKey) -> Option<(Arc<PolicyStatus>, i64)> {
        let translated = context.results::<OwnFilters>().peek(key)?;
        // An Ingress reports only the problems of its filters.
        if key.is_converted() && !has_problem(translated) {
            return None;
        }
        let (inputs, users) = (&context.inputs, self.users.get(key)?);
        let metadata = &inputs.object::<OwnFilter>(key)?.metadata;
        let (refusal, unresolved) = match translated.filter.as_ref().err() {
            Some(refusal) if refusal.reason == Reason::ReferenceUnresolved => {
                (Some(Refusal { reason: Reason::Invalid, ..refusal.clone() }), Some(refusal))
            }
            refusal => (refusal.cloned(), translated.stale.as_ref()),
        };
        let (name, generation) = ((Kind::OwnFilter, key.clone()), metadata.generation.unwrap_or(1));
        let entries = users.iter().map(|(gateway, users)| {
            let mut conditions = Conditions::new(metadata)
                .accepted(refusal.as_ref(), "the filter is valid")
                .resolved(unresolved);
            // As with policies, a filter that is not accepted has no condition Programmed.
            if refusal.is_none() {
                let carriers = || resources(context, gateway, users);
                let waiting = programmed::reconciling(context.observed, gateway, &name, generation, carriers);
                let loaded = "the data plane has the current filter wherever its type is allowed";
                conditions = conditions.programmed(waiting.as_ref(), loaded);
            }
            entry(inputs, ParentReference::to_gateway(gateway), conditions.sorted())
        });
        Some((
            Arc::new(PolicyStatus { ancestors: programmed::within_bounds(inputs, entries.collect()) }),
            generation,
        ))
    }
}

fn has_problem(translated: &TranslatedFilter) -> bool {
    translated.filter.is_err() || translated.stale.is_some()
}

/// Returns the keys of the routes and listeners in a Gateway's configuration that may contain a filter with these `users`. If
/// data planes refuse one of them, the filter is not programmed.
fn resources(context: &Context<'_>, gateway: &ObjectKey, users: &BTreeSet<User>) -> Vec<ResourceKey> {
    let ours = context.results::<Gateways>().peek(gateway).and_then(Option::as_ref);
    let listeners =
        ours.filter(|_| users.contains(&None)).into_iter().flat_map(|it| &it.plan.config.listeners);
    let listeners = listeners.filter(|(_, listener)| !listener.filters.is_empty());
    let routes = users.iter().flatten().cloned().map(ResourceKey::Route);
    routes.chain(listeners.map(|(name, _)| ResourceKey::Listener(name.clone()))).collect()
}

fn of_route(route: &AnyRoute<'_>) -> BTreeSet<ObjectKey> {
    let mut found = BTreeSet::new();
    let mut add = |filters: &[HttpFilter], backends: &[HttpBackendRef]| {
        let all = filters.iter().chain(backends.iter().flat_map(|backend| &backend.filters));
        found.extend(all.filter_map(named).map(|name| ObjectKey::new(route.key.namespace.as_str(), name)));
    };
    match route.object {
        RouteObject::HttpRoute(it) => it.spec.rules.iter().for_each(|it| add(&it.filters, &it.backend_refs)),
        RouteObject::GrpcRoute(it) => it.spec.rules.iter().for_each(|it| add(&it.filters, &it.backend_refs)),
        RouteObject::TcpRoute(_) | RouteObject::TlsRoute(_) | RouteObject::UdpRoute(_) => {}
    }
    found
}

/// Returns the filters that the listeners of a Gateway name, including the listeners of its ListenerSets.
fn of_listeners(key: &ObjectKey, gateway: &OurGateway) -> BTreeSet<ObjectKey> {
    let sets = gateway.listener_sets.iter().filter(|set| !set.listeners.is_empty());
    let parents = sets.map(|set| (&set.key, &set.object.spec.listeners));
    let names = parents.chain([(key, &gateway.object.spec.listeners)]).flat_map(|(parent, listeners)| {
        let filters = listeners.iter().flat_map(|it| &it.filters).flat_map(|filters| &filters.requests);
        filters.filter_map(named).map(move |name| ObjectKey::new(parent.namespace.as_str(), name))
    });
    names.collect()
}
