//! Objects in, configuration and statuses out: the pure core, with no clock, file, client or channel.

pub mod ingress;
pub mod snapshot;
pub mod workload;

mod backend;
mod conditions;
mod filters;
mod gateway;
mod inputs;
mod notes;
mod parameters;
mod plan;
mod policy;
mod refusal;
mod route;
mod status;
mod telemetry;
mod tls;
mod translation;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::types::{
    BackendTlsPolicy, Gateway, Ingress, Kind, ListenerSet, PolicyStatus, ReferenceGrant, XBackend,
    XBackendSpec,
};
pub use postern_api::{kinds, manifest, types as api};
use postern_config::{ObjectKey, RouteName, SharedMap};

use crate::backend::x_backends;
use crate::backend::x_backends::{Destination, Destinations};
pub use crate::conditions::CONDITION_TYPES;
use crate::gateway::classes::Classes;
use crate::gateway::listener_sets::ListenerSets;
pub use crate::gateway::releases::minor_version;
use crate::gateway::{GatewayListeners, Gateways, RefreshedGateways, classes, listener_sets};
use crate::ingress::live;
pub use crate::ingress::live::ingress_of;
use crate::ingress::live::{Ingresses, OurIngress};
pub use crate::inputs::parents::listener_set_of;
use crate::inputs::{Changes, Dependency, Inputs, Previous, Refreshed, grants};
pub use crate::notes::{Note, Notes};
use crate::plan::Plans;
use crate::plan::backends::Policies;
use crate::policy::backend_tls::{BackendTlsPolicies, TlsSettings};
use crate::policy::backend_traffic::BackendTrafficPolicies;
use crate::policy::{Attached, backend_tls};
use crate::route::owners::Owners;
use crate::route::{RouteResult, RouteResults, Touched};
use crate::snapshot::Snapshot;
use crate::status::{Expiries, IngressOutcomes, ParentStatuses, RouteTotals};
pub use crate::telemetry::HEADERS_ENTRY;
pub use crate::tls::authorities::{AUTHORITY_ENTRY, MAX_AUTHORITY_ENTRY};
pub use crate::tls::certificates::{CERTIFICATE_ENTRIES, MAX_CERTIFICATE_ENTRY};
pub use crate::translation::{Conditions, IngressOutcome, Part, Plan, Statuses, Translation, Warning};

/// Translates what the objects say into everything that we do about it.
///
/// Never fails: a user's mistake becomes a condition on that user's object and leaves every other object as it was.
pub fn translate(snapshot: &Snapshot) -> Translation {
    Translator::default().translate(snapshot)
}

/// Translates again and again. What follows from a Gateway or a route is kept until something changes that it depends on; the
/// result is that of [`translate`], whatever was translated before.
#[derive(Debug, Default)]
pub struct Translator {
    previous: Previous,
    listeners: GatewayListeners,
    listener_sets: ListenerSets,
    gateways: Gateways,
    ingresses: Ingresses,
    routes: RouteResults,
    owners: Owners,
    tls: TlsSettings,
    destinations: Destinations,
    plans: Plans,
    parent_statuses: ParentStatuses,
    route_totals: RouteTotals,
    ingress_outcomes: IngressOutcomes,
    expiries: Expiries,
    notes: Notes,
    /// The dependencies of the results that are not cached.
    dependencies: Vec<Dependency>,
}

/// What one translation has made anew.
struct Fresh {
    gateways: RefreshedGateways,
    ingresses: Refreshed<ObjectKey, Option<OurIngress>>,
    routes: Refreshed<RouteName, RouteResult>,
    touched: Touched,
}

impl Translator {
    /// Returns whether a snapshot can translate to something else than the last one did, as far as objects and settings are
    /// concerned. Most changes of a cluster are of objects that nothing refers to, and this costs far less than to translate. What it
    /// finds is kept for [`translate`](Self::translate), which does not compare the objects again.
    pub fn is_affected(&mut self, snapshot: &Snapshot) -> bool {
        let changes = self.previous.compare(snapshot);
        let inputs = Inputs::new(snapshot, &mut Previous::default());
        let is_affected = changes.matter_by_themselves()
            || changes.invalidate(&self.dependencies, &inputs)
            || self.listeners.is_outdated(&inputs, &changes)
            || self.listener_sets.is_outdated(&inputs, &changes)
            || self.gateways.is_outdated(&inputs, &changes)
            || self.ingresses.is_outdated(&inputs, &changes)
            || self.routes.is_outdated(&inputs, &changes)
            || self.tls.is_outdated(&inputs, &changes)
            || self.destinations.is_outdated(&inputs, &changes)
            || self.plans.is_outdated(&inputs, &changes);
        if is_affected {
            self.previous.keep(changes);
        }
        is_affected
    }

    /// Translates a snapshot, as [`translate`] does.
    pub fn translate(&mut self, snapshot: &Snapshot) -> Translation {
        // Should anything below panic, nothing is kept, which is correct, too.
        let mut taken = std::mem::take(self);
        let translation = taken.run_stages(snapshot);
        *self = taken;
        translation
    }

    fn run_stages(&mut self, snapshot: &Snapshot) -> Translation {
        let changes = self.previous.compare(snapshot);
        let inputs = Inputs::new(snapshot, &mut self.previous);
        let (classes, dependencies) = inputs.record(|| classes::resolve(&inputs));
        self.dependencies = dependencies;
        let gateways = self.refresh_gateways(&inputs, &changes);
        let ingresses = self.ingresses.refresh(&inputs, &changes, changes.objects::<Ingress>(), |key| {
            inputs.object::<Ingress>(key).map(|ingress| live::resolve(&inputs, key, ingress))
        });
        let inputs = inputs.with_parents(gateway::parents(&self.previous.parents, &gateways, &self.gateways));
        let changes = changes.with_parents(&self.previous, &inputs).with_ingresses(&ingresses);
        let routes = self.refresh_routes(&inputs, &changes, &ingresses);
        let touched = route::touched(&routes, &self.routes);
        let mut fresh = Fresh { gateways, ingresses, routes, touched };
        let descendants = self.refresh_plans(&inputs, &changes, snapshot, &mut fresh);
        let statuses = Statuses { descendants, ..self.refresh_statuses(&inputs, snapshot, &classes, &fresh) };
        let notes = self.notes(&inputs, &classes);
        self.previous.take_over(inputs);
        self.expiries.refresh((&self.gateways, &fresh.gateways), (&self.ingresses, &fresh.ingresses));
        let expiries = self.expiries.with(used(&self.destinations, &statuses).map(|(_, it)| it));
        let used = used(&self.destinations, &statuses).filter(|_| snapshot.settings.infrastructure.is_some());
        let pod_selectors = used.filter_map(|(key, it)| Some((key.clone(), it.pod_selector.clone()?)));
        let pod_selectors = pod_selectors.collect();
        Translation { plans: self.plans.all().clone(), pod_selectors, statuses, notes, expiries }
    }

    /// Judges the listeners of each Gateway and ListenerSet by themselves, then beside each other.
    fn refresh_gateways(&mut self, inputs: &Inputs<'_>, changes: &Changes) -> RefreshedGateways {
        self.listeners.refresh(inputs, changes, changes.objects::<Gateway>(), |key| {
            inputs.object::<Gateway>(key).map(|gateway| gateway::listeners(inputs, key, &gateway.spec))
        });
        let sets = self.listener_sets.refresh(inputs, changes, changes.objects::<ListenerSet>(), |key| {
            inputs.object::<ListenerSet>(key).map(|set| listener_sets::resolve(inputs, key, set))
        });
        sets.balance(&self.listener_sets).for_each(|(set, more)| self.notes.count(&set.notes, more));
        let gateways = self.gateways.refresh(inputs, changes, changes.objects::<Gateway>(), |key| {
            let gateway = inputs.object::<Gateway>(key)?;
            Some(gateway::resolve(inputs, &self.listeners, &self.listener_sets, key, gateway))
        });
        for (gateway, more) in gateways.balance(&self.gateways) {
            self.notes.count(gateway.iter().flat_map(|it| &it.notes), more);
        }
        gateways
    }

    /// Translates routes, and the hosts of Ingresses as routes.
    fn refresh_routes(
        &mut self,
        inputs: &Inputs<'_>,
        changes: &Changes,
        of_ingresses: &Refreshed<ObjectKey, Option<OurIngress>>,
    ) -> Refreshed<RouteName, RouteResult> {
        let ingresses = of_ingresses.results(&self.ingresses).flat_map(|(_, ingress)| ingress);
        let changed = changes.routes().chain(ingresses.flat_map(OurIngress::routes));
        let routes = self.routes.refresh(inputs, changes, changed, |name| match ingress_of(&name.key) {
            Some(_) => RouteResult::of_ingress(inputs, &self.ingresses, name),
            None => inputs.route(name).map(|route| RouteResult::new(inputs, &route)),
        });
        routes.balance(&self.routes).for_each(|(route, more)| self.notes.count(&route.notes, more));
        routes
    }

    /// Gives hosts their owners, backends their policies, and Gateways their plans. Returns the statuses of policies and XBackends.
    fn refresh_plans(
        &mut self,
        inputs: &Inputs<'_>,
        changes: &Changes,
        snapshot: &Snapshot,
        fresh: &mut Fresh,
    ) -> Descendants {
        let Self { gateways, routes, owners, tls, destinations, plans, .. } = self;
        let changed: BTreeSet<&ObjectKey> = fresh.gateways.keys().collect();
        owners.refresh(inputs.settings.hosts, (gateways, routes), &changed, &mut fresh.touched);
        let of_tls = tls.refresh(inputs, changes, changes.objects::<BackendTlsPolicy>(), |key| {
            inputs.object::<BackendTlsPolicy>(key).map(|policy| backend_tls::resolve(inputs, key, policy))
        });
        of_tls.balance(tls).for_each(|(setting, more)| self.notes.count(&setting.notes, more));
        destinations.refresh(inputs, changes, changes.objects::<XBackend>(), |key| {
            inputs.object::<XBackend>(key).map(|object| x_backends::resolve(inputs, key, object))
        });
        let attached = Attached::new(inputs.all::<BackendTlsPolicy>());
        let policies = Policies {
            tls: BackendTlsPolicies { attached, settings: tls },
            traffic: BackendTrafficPolicies::new(inputs),
            destinations,
        };
        plans.refresh(inputs, changes, (gateways, routes, owners), &policies, (&changed, &fresh.touched));
        let (descendants, dependencies) =
            inputs.record(|| descendants(inputs, gateways, &policies, plans.all(), &snapshot.obstacles));
        self.dependencies.extend(dependencies);
        descendants
    }

    /// Returns the statuses of all but policies and XBackends.
    fn refresh_statuses(
        &mut self,
        inputs: &Inputs<'_>,
        snapshot: &Snapshot,
        classes: &Classes<'_>,
        fresh: &Fresh,
    ) -> Statuses {
        let Self { gateways, ingresses, routes, owners, parent_statuses: parents, .. } = self;
        self.route_totals.refresh(&fresh.routes, routes);
        let attached = self.route_totals.attached(routes, owners);
        parents.refresh(inputs, (gateways, &fresh.gateways), &snapshot.observed, &attached);
        let of_routes = fresh.routes.keys().filter_map(|name| ingress_of(&name.key));
        let changed = of_routes.chain(fresh.ingresses.keys().cloned()).collect();
        self.ingress_outcomes.refresh(
            (ingresses, routes, owners),
            &parents.gateways,
            changed,
            &fresh.touched,
        );
        let of_classes = classes.ours.iter();
        Statuses {
            gateway_classes: of_classes
                .map(|(name, (class, refusal))| {
                    ((*name).into(), status::class(class, refusal.as_ref(), classes))
                })
                .collect(),
            gateways: parents.gateways.clone(),
            listener_sets: parents.listener_sets.clone(),
            routes: self.route_totals.statuses(inputs, &snapshot.observed, owners),
            ingresses: self.ingress_outcomes.all.clone(),
            descendants: Descendants::new(),
        }
    }

    /// Returns the remarks of all kept results, with those about classes and grants.
    fn notes(&self, inputs: &Inputs<'_>, classes: &Classes<'_>) -> Notes {
        let mut notes = self.notes.clone();
        notes.count(&classes.notes, 1);
        notes.count(&Vec::from_iter(grants::notes(inputs.all::<ReferenceGrant>())), 1);
        notes
    }
}

/// The statuses of policies and XBackends, by kind and name.
type Descendants = BTreeMap<(&'static str, ObjectKey), Arc<PolicyStatus>>;

/// Returns the statuses of policies and XBackends.
fn descendants(
    inputs: &Inputs<'_>,
    gateways: &Gateways,
    policies: &Policies<'_>,
    plans: &SharedMap<ObjectKey, Plan>,
    obstacles: &BTreeMap<ObjectKey, String>,
) -> Descendants {
    let mut all = status::backend_tls_policies(inputs, &policies.tls, plans);
    all.extend(status::backend_traffic_policies(inputs, &policies.traffic, plans));
    all.extend(status::telemetry_policies(inputs, gateways));
    all.extend(status::x_backends(inputs, policies.destinations, plans, obstacles));
    all
}

/// Returns the XBackends that our Gateways forward to: only those have a status.
fn used<'a>(
    destinations: &'a Destinations,
    statuses: &Statuses,
) -> impl Iterator<Item = (&'a ObjectKey, &'a Destination)> {
    let has_status = |key: &ObjectKey| statuses.descendants.contains_key(&(XBackendSpec::KIND, key.clone()));
    destinations.iter().filter(move |(key, _)| has_status(key))
}
