//! Collects what the routes of Ingresses were made from, for the metrics and the access log of each Gateway.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_config::monitoring::RouteOrigin;
use postern_config::{ObjectKey, RouteKind, RouteName, SharedMap};

use crate::ingress::live::{Ingresses, OurIngress};
use crate::stage::Context;

type OfGateway = SharedMap<RouteName, Arc<RouteOrigin>>;

/// The Ingress and paths that each generated route was made from, by Gateway.
#[derive(Debug, Default)]
pub(super) struct Origins(BTreeMap<ObjectKey, OfGateway>);

impl Origins {
    /// Updates what the routes of the changed Ingresses were made from. Returns the Gateways for which that may have changed.
    pub(super) fn refresh(&mut self, context: &Context<'_>) -> BTreeSet<ObjectKey> {
        let mut changed = BTreeSet::new();
        for (ingress, sign) in context.changed::<Ingresses>().balance(context.results::<Ingresses>()) {
            let Some(OurIngress { gateway: Some(gateway), share: Some(share), .. }) = ingress else {
                continue;
            };
            for route in share.objects.iter().filter(|object| object.origin.is_some()) {
                let name = RouteName { key: route.object.key(), kind: RouteKind::Http };
                self.0
                    .entry(gateway.clone())
                    .or_default()
                    .set(&name, route.origin.clone().filter(|_| sign > 0));
                changed.insert(gateway.clone());
            }
        }
        self.0.retain(|_, origins| !origins.is_empty());
        changed
    }

    /// Returns what each of a Gateway's routes for Ingresses was made from.
    pub(super) fn at(&self, gateway: &ObjectKey) -> OfGateway {
        self.0.get(gateway).cloned().unwrap_or_default()
    }
}
