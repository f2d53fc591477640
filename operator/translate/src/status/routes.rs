//! The statuses of all routes and the number of routes of each listener, updated for the routes that change.

use std::sync::Arc;

use postern_api::types::{ParentStatus, RouteStatus};
use postern_config::{ObjectKey, RouteName, SharedMap};

use crate::inputs::parents::{AttachedRoutes, ParentKey};
use crate::inputs::{Changes, Inputs, Refreshed};
use crate::route::owners::Owners;
use crate::route::{RouteResult, RouteResults, status};
use crate::snapshot::Observed;
use crate::stage::{Context, Stage};

/// The statuses of all routes, and the number of routes on each listener. Lost hosts and refusals by data planes are not
/// reflected here: they are rare, and are applied to a copy on each run.
#[derive(Debug, Default)]
pub(crate) struct RouteTotals {
    statuses: SharedMap<RouteName, Arc<RouteStatus>>,
    attached: AttachedRoutes,
}

impl Stage for RouteTotals {
    type Changed = ();

    fn run(&mut self, context: &mut Context<'_>) {
        let (routes, owners) = (context.results::<RouteResults>(), context.results::<Owners>());
        self.refresh(&context.changed::<RouteResults>(), routes);
        context.translation.statuses.routes = self.statuses(&context.inputs, context.observed, owners);
    }

    fn is_affected(&self, _: &Inputs<'_>, _: &Changes) -> bool {
        // This stage depends only on the routes and the owners of hosts, which earlier stages compute.
        false
    }
}

impl RouteTotals {
    /// Updates the statuses and the listeners' route counts for the routes that have changed.
    fn refresh(&mut self, refreshed: &Refreshed<RouteName, RouteResult>, routes: &RouteResults) {
        for (result, more) in refreshed.balance(routes) {
            for listener in &result.attached_listeners {
                let count = self.attached.get(&listener.key).unwrap_or(&0) + more;
                self.attached.set(&listener.key, (count > 0).then_some(count));
            }
        }
        for name in refreshed.keys() {
            let result = routes.peek(name);
            match result.and_then(|it| it.status.clone()).filter(|_| !name.key.is_converted()) {
                // An equal status is replaced too, because the old one would be a second copy in memory.
                Some(status) => self.statuses.insert(name.clone(), status),
                None => self.statuses.remove(name),
            };
        }
    }

    /// Returns the `attachedRoutes` of listeners.
    pub(super) fn attached(&self, routes: &RouteResults, owners: &Owners) -> AttachedRoutes {
        let mut attached = self.attached.clone();
        for (gateway, name, _) in owners.losses().filter(|(.., loss)| loss.is_total()) {
            let listeners = routes.peek(name).into_iter().flat_map(|result| &result.attached_listeners);
            for listener in listeners.filter(|listener| listener.gateway == *gateway) {
                attached.get_mut(&listener.key).into_iter().for_each(|count| *count -= 1);
            }
        }
        attached
    }

    /// Returns the statuses, with the hosts that routes have lost and what data planes refuse of them.
    fn statuses(
        &self,
        inputs: &Inputs<'_>,
        observed: &Observed,
        owners: &Owners,
    ) -> SharedMap<RouteName, Arc<RouteStatus>> {
        let mut routes = self.statuses.clone();
        for (gateway, name, loss) in owners.losses().filter(|(.., loss)| !loss.refusals.is_empty()) {
            if let (Some(status), Some(route)) = (routes.get_mut(name), inputs.route(name)) {
                let parents = entries_at(inputs, gateway, name, status);
                status::take_hosts(parents, &route, &loss.refusals, loss.is_total());
            }
        }
        if let Observed::Known(gateways) = observed {
            let refused = gateways.iter().flat_map(|(gateway, observed)| {
                observed.refused_routes.iter().map(move |(name, why)| (gateway, name, why))
            });
            for (gateway, name, why) in refused {
                if let (Some(status), Some(route)) = (routes.get_mut(name), inputs.route(name)) {
                    status::refuse(entries_at(inputs, gateway, name, status), &route, why);
                }
            }
        }
        routes
    }
}

/// Returns the entries in the status of a route whose parents a Gateway serves.
fn entries_at<'s>(
    inputs: &Inputs<'_>,
    gateway: &ObjectKey,
    route: &RouteName,
    status: &'s mut Arc<RouteStatus>,
) -> Vec<&'s mut ParentStatus> {
    let entries = Arc::make_mut(status).parents.iter_mut();
    entries.filter(|entry| gateway_of(inputs, route, entry) == Some(gateway)).collect()
}

/// Returns the Gateway that serves the parent of an entry in the status of a route.
pub(super) fn gateway_of<'i>(
    inputs: &'i Inputs<'_>,
    route: &RouteName,
    entry: &ParentStatus,
) -> Option<&'i ObjectKey> {
    inputs.gateway_of(&ParentKey::named(&entry.parent_ref, &route.key.namespace)?)
}
