//! The stage that finds the unsafe rules of routes, and adds warnings to the statuses of routes and Ingresses. Those about
//! policies come from `status::own`.
//!
//! It reads finished configurations, and examines only the routes that have changed there, and those that are compared with them.

mod checks;
mod index;
pub(super) mod solvers;
mod ways;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::types::RouteStatus;
use postern_config::{Config, ObjectKey, RouteName, SharedMap};

use self::index::Index;
use self::ways::{Ways, changes_risks};
use super::marked::Marked;
use crate::conditions::add_warning;
use crate::inputs::{Changes, Inputs};
use crate::kinds::Kind;
use crate::plan::changed_routes;
use crate::refusal::{Reason, sentence};
use crate::risks::{ObjectRisk, Risk, Risks};
use crate::route::RouteResults;
use crate::stage::{Context, Stage};
use crate::status::routes::gateway_of;
use crate::translation::{IngressOutcome, Plan, Warning, WarningOrigin};

/// The most warnings about unsafe rules that the status of an object names for one Gateway.
const FEW: usize = 4;

/// The warnings about the unsafe rules of all routes.
#[derive(Debug, Default)]
pub(crate) struct RouteRisks {
    /// The workloads and configurations of the Gateways when this stage last ran.
    plans: SharedMap<ObjectKey, Plan>,
    index: Index,
    /// Whether a route that a user wrote has been seen so far. Until then there are only Ingresses, which are not compared with
    /// each other, so only routes for ACME challenges are examined.
    has_routes: bool,
    found: BTreeMap<RouteName, Box<[Arc<ObjectRisk>]>>,
    /// The warnings as of the last run, which the statuses in `routes` and `ingresses` already contain.
    marked: Risks,
    routes: Marked<RouteName, RouteStatus>,
    ingresses: Marked<ObjectKey, IngressOutcome>,
}

impl Stage for RouteRisks {
    type Changed = ();

    fn run(&mut self, context: &mut Context<'_>) {
        self.examine(context);
        self.mark(context);
    }

    fn is_affected(&self, _: &Inputs<'_>, _: &Changes) -> bool {
        // This stage depends only on the results of earlier stages.
        false
    }
}

impl RouteRisks {
    fn examine(&mut self, context: &mut Context<'_>) {
        let before = std::mem::replace(&mut self.plans, context.translation.plans.clone());
        let (translated, empty) = (context.changed::<RouteResults>(), Config::default());
        let mut outdated = BTreeSet::from_iter(translated.keys());
        for change in before.changes(&self.plans) {
            let [old, new] = [change.old, change.new].map(|plan| plan.map_or(&empty, |plan| &*plan.config));
            outdated.extend(changed_routes(old, new, changes_risks));
        }
        if !self.has_routes && translated.made.iter().any(|name| !name.key.is_converted()) {
            self.has_routes = true;
            outdated.extend(self.plans.values().flat_map(|plan| plan.config.routes.keys()));
        }
        let (was_empty, mut shifts) = (self.index.is_empty(), index::Shifts::new());
        for name in outdated.iter().filter(|_| self.has_routes) {
            self.index.offer(name, Ways::of(context, name), &mut shifts);
        }
        let concerned = self.index.concerned(&shifts);
        outdated.extend(concerned.iter().map(|name| &**name));
        if was_empty != self.index.is_empty() {
            outdated.extend(self.plans.values().flat_map(|plan| plan.config.routes.keys()));
        }
        for name in outdated {
            let ways = if self.has_routes { Ways::of(context, name) } else { None };
            let others = self.index.others(name, ways.as_ref());
            let found =
                ways.map_or_else(|| solvers::of_route(context, name), |ways| checks::risks(&ways, &others));
            let found: Box<[_]> = found.into_iter().map(Arc::new).collect();
            context.translation.risks.count(&found, 1);
            context.translation.risks.count(&self.found.remove(name).unwrap_or_default(), -1);
            if !found.is_empty() {
                self.found.insert(name.clone(), found);
            }
        }
    }

    fn mark(&mut self, Context { inputs, translation, .. }: &mut Context<'_>) {
        let (risks, statuses) = (&translation.risks, &mut translation.statuses);
        let before = std::mem::replace(&mut self.marked, risks.clone());
        if risks.iter().next().is_none() {
            (self.routes, self.ingresses) = Default::default();
            return;
        }
        let routes = risks
            .changed_since(&before)
            .filter_map(|found| Some(RouteName { kind: found.kind.as_route()?, key: found.object.clone() }));
        self.routes.refresh(&mut statuses.routes, routes, |name, status| {
            let own = risks.of(name.kind.into(), &name.key);
            let mut status = (!own.is_empty()).then(|| status.clone())?;
            for parent in &mut status.parents {
                let gateway = gateway_of(inputs, name, parent);
                for found in own.iter().filter(|found| Some(&found.gateway) == gateway).take(FEW) {
                    add_warning(&mut parent.conditions, &found.risk.to_string());
                }
            }
            Some(status)
        });
        let ingresses = risks.changed_since(&before).filter(|found| found.kind == Kind::Ingress);
        self.ingresses.refresh(
            &mut statuses.ingresses,
            ingresses.map(|found| found.object.clone()),
            |key, outcome| {
                let own = risks.of(Kind::Ingress, key);
                let mut outcome = (!own.is_empty()).then(|| outcome.clone())?;
                outcome.warnings.extend(own.iter().take(FEW).map(|found| Warning {
                    reason: Reason::WeakProtection.as_str().into(),
                    message: sentence(found.risk.to_string()),
                    origin: WarningOrigin::Risks,
                }));
                Some(outcome)
            },
        );
    }
}

/// Assigns a risk to an object, or to the Ingress that the object is converted from.
pub(super) fn assign(kind: Kind, key: &ObjectKey, gateway: &ObjectKey, risk: Risk) -> ObjectRisk {
    let gateway = gateway.clone();
    match key.ingress() {
        Some(object) => ObjectRisk {
            kind: Kind::Ingress,
            object,
            gateway,
            risk: Risk { path: "metadata.annotations".into(), ..risk },
        },
        None => ObjectRisk { kind, object: key.clone(), gateway, risk },
    }
}
