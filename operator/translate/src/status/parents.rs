//! The statuses of Gateways and ListenerSets. There may be thousands, so only those that a change affects are recomputed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::types::{GatewayStatus, ListenerSetStatus};
use postern_config::{ObjectKey, SharedMap};

use super::listener_sets::Basis;
use super::{RouteTotals, listener_sets};
use crate::gateway::{Gateways, OurGateway, RefreshedGateways};
use crate::inputs::parents::{AttachedRoutes, ParentKey};
use crate::inputs::{Changes, Inputs};
use crate::route::RouteResults;
use crate::route::owners::Owners;
use crate::snapshot::Observed;
use crate::stage::{Context, Stage};

/// The statuses, and the observed state and route counts from which they were computed.
#[derive(Debug, Default)]
pub(crate) struct ParentStatuses {
    pub(super) gateways: SharedMap<ObjectKey, Arc<GatewayStatus>>,
    listener_sets: SharedMap<ObjectKey, Arc<ListenerSetStatus>>,
    bases: BTreeMap<ObjectKey, Basis>,
    observed: Observed,
    attached: AttachedRoutes,
}

impl Stage for ParentStatuses {
    type Changed = ();

    fn run(&mut self, context: &mut Context<'_>) {
        self.refresh(context);
        context.translation.statuses.gateways = self.gateways.clone();
        context.translation.statuses.listener_sets = self.listener_sets.clone();
    }

    fn is_affected(&self, _: &Inputs<'_>, _: &Changes) -> bool {
        // From `Inputs`, this stage reads only the listeners that routes can attach to, and those come from the earlier Gateway
        // stage.
        false
    }
}

impl ParentStatuses {
    /// Updates the statuses of the Gateways whose translation, observed state or attached routes have changed.
    fn refresh(&mut self, context: &Context<'_>) {
        let (inputs, observed) = (&context.inputs, context.observed);
        let (gateways, refreshed) = (context.results::<Gateways>(), &*context.changed::<Gateways>());
        let (routes, owners) = (context.results::<RouteResults>(), context.results::<Owners>());
        let attached = &context.results::<RouteTotals>().attached(routes, owners);
        let observed_before = std::mem::replace(&mut self.observed, observed.clone());
        let attached_before = std::mem::replace(&mut self.attached, attached.clone());
        let mut changed = BTreeSet::from_iter(refreshed.keys());
        match (&observed_before, observed) {
            (Observed::Assumed, Observed::Assumed) => {}
            (Observed::Known(before), Observed::Known(now)) => changed.extend(before.changed_keys(now)),
            _ => changed.extend(gateways.iter().map(|(key, _)| key)),
        }
        let counted = BTreeSet::from_iter(attached_before.changed_keys(attached).map(|it| &it.parent));
        let of_counted = counted.iter().filter_map(|it| inputs.gateway_of(it));
        let counted_names = BTreeSet::from_iter(counted.iter().map(|parent| &parent.key));
        for key in changed.union(&of_counted.collect()) {
            let Some(Some(gateway)) = gateways.peek(key) else {
                self.gateways.remove(*key);
                continue;
            };
            let status = super::gateways::status(key, gateway, observed, attached, inputs.settings.channel);
            self.gateways.set(key, Some(Arc::new(status)));
            let is_changed = changed.contains(key);
            self.refresh_listener_sets(key, gateway, |set| is_changed || counted_names.contains(set));
        }
        self.prune_listener_sets(inputs, refreshed);
    }

    fn refresh_listener_sets(
        &mut self,
        key: &ObjectKey,
        gateway: &OurGateway,
        is_concerned: impl Fn(&ObjectKey) -> bool,
    ) {
        let basis_of = listener_sets::bases(key, gateway, &self.observed, &self.attached);
        for set in gateway.listener_sets.iter().filter(|set| is_concerned(&set.key)) {
            let basis = basis_of(set);
            if self.bases.get(&set.key) != Some(&basis) {
                self.listener_sets.set(&set.key, Some(Arc::new(listener_sets::status(set, &basis))));
            }
            // `basis` is stored even if it equals the old one, which would otherwise keep an outdated copy of the listeners in
            // memory.
            self.bases.insert(set.key.clone(), basis);
        }
    }

    /// Removes the statuses of the ListenerSets that have left our Gateways.
    fn prune_listener_sets(&mut self, inputs: &Inputs<'_>, refreshed: &RefreshedGateways) {
        let gateways = refreshed.outdated.iter().flat_map(|(_, gateway)| gateway);
        for set in gateways.flat_map(|gateway| &gateway.listener_sets) {
            if inputs.parent(&ParentKey::listener_set(set.key.clone())).is_none() {
                self.listener_sets.remove(&set.key);
                self.bases.remove(&set.key);
            }
        }
    }
}
