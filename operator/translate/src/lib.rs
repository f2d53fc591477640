//! Objects in, configuration and statuses out: the pure core, with no clock, file, client or channel.

pub mod api;
pub mod ingress;
pub mod kinds;
pub mod manifest;
pub mod snapshot;
pub mod workload;

mod addresses;
mod attach;
mod authorities;
mod backends;
mod certificates;
mod classes;
mod clients;
mod conflicts;
mod durations;
mod filters;
mod gateways;
mod grants;
mod host_listeners;
mod ingress_fields;
mod ingress_outcomes;
mod ingresses;
mod inputs;
mod listener_sets;
mod listeners;
mod namespaces;
mod nearest;
mod owners;
mod parameters;
mod parents;
mod plan;
mod policies;
mod refusal;
mod releases;
mod route_result;
mod route_totals;
mod routes;
mod served_backends;
mod session_persistence;
mod status;
mod telemetry;
mod translation;
mod unsupported;
mod x_backends;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_config::ObjectKey;

use crate::api::{
    BackendTlsPolicy, Gateway, Ingress, Kind, ListenerSet, PolicyStatus, ReferenceGrant, XBackend,
    XBackendSpec,
};
pub use crate::authorities::{AUTHORITY_ENTRY, MAX_AUTHORITY_ENTRY};
pub use crate::certificates::{CERTIFICATE_ENTRIES, MAX_CERTIFICATE_ENTRY};
use crate::classes::Classes;
use crate::gateways::{GatewayListeners, Gateways};
use crate::ingress_outcomes::IngressOutcomes;
pub use crate::ingresses::ingress_of;
use crate::ingresses::{Ingresses, OurIngress};
use crate::inputs::{Former, Inputs, Question};
use crate::listener_sets::ListenerSets;
use crate::owners::Owners;
use crate::parents::Exposure;
pub use crate::parents::listener_set_of;
use crate::plan::Plans;
use crate::policies::Attached;
use crate::policies::backend_tls::{self, BackendTlsPolicies, TlsSettings};
use crate::policies::backend_traffic::BackendTrafficPolicies;
pub use crate::releases::minor_version;
use crate::route_result::{RouteResult, RouteResults};
use crate::route_totals::RouteTotals;
use crate::served_backends::Policies;
use crate::snapshot::{Observed, Snapshot};
pub use crate::status::CONDITION_TYPES;
use crate::status::{GatewayStatuses, ListenerSetStatuses};
pub use crate::telemetry::HEADERS_ENTRY;
pub use crate::translation::{Conditions, IngressOutcome, Note, Part, Plan, Statuses, Translation, Warning};
use crate::x_backends::{Destination, Destinations};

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
    former: Former,
    listeners: GatewayListeners,
    listener_sets: ListenerSets,
    gateways: Gateways,
    ingresses: Ingresses,
    routes: RouteResults,
    owners: Owners,
    tls: TlsSettings,
    destinations: Destinations,
    plans: Plans,
    statuses: KeptStatuses,
    /// What was asked for results that are not kept.
    asked: Vec<Question>,
}

/// Statuses that are kept while nothing about them changes.
#[derive(Debug, Default)]
struct KeptStatuses {
    gateways: GatewayStatuses,
    listener_sets: ListenerSetStatuses,
    routes: RouteTotals,
    ingresses: IngressOutcomes,
}

impl Translator {
    /// Returns whether a snapshot can translate to something else than the last one did, as far as objects and settings are
    /// concerned. Most changes of a cluster are of objects that nothing refers to, and this costs far less than to translate. What it
    /// finds is kept for [`translate`](Self::translate), which does not compare the objects again.
    pub fn is_affected(&mut self, snapshot: &Snapshot) -> bool {
        let changes = self.former.compare(snapshot);
        let inputs = Inputs::new(snapshot, &mut Former::default());
        let is_affected = changes.matter_by_themselves()
            || changes.invalidate(&self.asked, &inputs)
            || self.listeners.is_outdated(&inputs, &changes)
            || self.listener_sets.is_outdated(&inputs, &changes)
            || self.gateways.is_outdated(&inputs, &changes)
            || self.ingresses.is_outdated(&inputs, &changes)
            || self.routes.is_outdated(&inputs, &changes)
            || self.tls.is_outdated(&inputs, &changes)
            || self.destinations.is_outdated(&inputs, &changes)
            || self.plans.is_outdated(&inputs, &changes);
        if is_affected {
            self.former.keep(changes);
        }
        is_affected
    }

    /// Translates a snapshot, as [`translate`] does.
    pub fn translate(&mut self, snapshot: &Snapshot) -> Translation {
        // Should anything below panic, nothing is kept, which is correct, too.
        let Self {
            mut former,
            mut listeners,
            mut listener_sets,
            mut gateways,
            mut ingresses,
            mut routes,
            mut owners,
            mut tls,
            mut destinations,
            mut plans,
            statuses: mut kept,
            asked: _,
        } = std::mem::take(self);
        let changes = former.compare(snapshot);
        let inputs = Inputs::new(snapshot, &mut former);
        let (classes, mut asked) = inputs.record(|| classes::resolve(&inputs));
        listeners.refresh(&inputs, &changes, changes.objects::<Gateway>(), |key| {
            inputs.object::<Gateway>(key).map(|gateway| gateways::listeners(&inputs, key, &gateway.spec))
        });
        listener_sets.refresh(&inputs, &changes, changes.objects::<ListenerSet>(), |key| {
            inputs.object::<ListenerSet>(key).map(|set| listener_sets::resolve(&inputs, key, set))
        });
        let of_gateways = gateways.refresh(&inputs, &changes, changes.objects::<Gateway>(), |key| {
            let gateway = inputs.object::<Gateway>(key)?;
            Some(gateways::resolve(&inputs, &listeners, &listener_sets, key, gateway))
        });
        let of_ingresses = ingresses.refresh(&inputs, &changes, changes.objects::<Ingress>(), |key| {
            inputs.object::<Ingress>(key).map(|ingress| ingresses::resolve(&inputs, key, ingress))
        });
        let inputs = inputs.with_parents(gateways::parents(&gateways));
        let changes = changes.with_parents(&former, &inputs).with_ingresses(&of_ingresses);
        let hosts = of_ingresses.made.iter().filter_map(|key| ingresses.peek(key)?.as_ref());
        let changed = changes.routes().chain(hosts.flat_map(OurIngress::routes));
        let of_routes = routes.refresh(&inputs, &changes, changed, |name| match ingress_of(&name.key) {
            Some(_) => RouteResult::of_ingress(&inputs, &ingresses, name),
            None => inputs.route(name).map(|route| RouteResult::new(&inputs, &route)),
        });
        let changed: BTreeSet<&ObjectKey> = of_gateways.keys().collect();
        let mut touched = route_result::touched(&of_routes, &routes);
        owners.refresh(inputs.settings.hosts, (&gateways, &routes), &changed, &mut touched);
        tls.refresh(&inputs, &changes, changes.objects::<BackendTlsPolicy>(), |key| {
            inputs.object::<BackendTlsPolicy>(key).map(|policy| backend_tls::resolve(&inputs, key, policy))
        });
        destinations.refresh(&inputs, &changes, changes.objects::<XBackend>(), |key| {
            inputs.object::<XBackend>(key).map(|object| x_backends::resolve(&inputs, key, object))
        });
        let attached = Attached::new(inputs.all::<BackendTlsPolicy>());
        let policies = Policies {
            tls: BackendTlsPolicies { attached, settings: &tls },
            traffic: BackendTrafficPolicies::new(&inputs),
            destinations: &destinations,
        };
        plans.refresh(&inputs, &changes, (&gateways, &routes, &owners), &policies, (&changed, &touched));
        let obstacles = &snapshot.obstacles;
        let (descendants, more) =
            inputs.record(|| descendants(&inputs, &gateways, &policies, plans.all(), obstacles));
        asked.extend(more);
        kept.gateways.forget(of_gateways.made.iter());
        kept.routes.refresh(&of_routes, &routes);
        let mut statuses = Statuses {
            descendants,
            ..statuses(&inputs, &snapshot.observed, &classes, &gateways, (&routes, &owners), &mut kept)
        };
        let changed =
            of_routes.keys().filter_map(|name| ingress_of(&name.key)).chain(of_ingresses.keys().cloned());
        kept.ingresses.refresh(
            (&ingresses, &routes, &owners),
            &statuses.gateways,
            changed.collect(),
            &touched,
        );
        statuses.ingresses = kept.ingresses.all.clone();
        let notes = notes(&inputs, &classes, &listener_sets, &gateways, &kept.routes, &tls);
        former.take_over(inputs);
        *self = Self {
            former,
            listeners,
            listener_sets,
            gateways,
            ingresses,
            routes,
            owners,
            tls,
            destinations,
            plans,
            statuses: kept,
            asked,
        };
        let expiries = expiries(&self.gateways, &self.ingresses, &self.destinations, &statuses);
        let used = used(&self.destinations, &statuses).filter(|_| snapshot.settings.infrastructure.is_some());
        let pod_selectors = used.filter_map(|(key, it)| Some((key.clone(), it.pod_selector.clone()?)));
        let pod_selectors = pod_selectors.collect();
        Translation { plans: self.plans.all().clone(), pod_selectors, statuses, notes, expiries }
    }
}

/// Returns the statuses of policies and XBackends.
fn descendants(
    inputs: &Inputs<'_>,
    gateways: &Gateways,
    policies: &Policies<'_>,
    plans: &BTreeMap<ObjectKey, Plan>,
    obstacles: &BTreeMap<ObjectKey, String>,
) -> BTreeMap<(&'static str, ObjectKey), Arc<PolicyStatus>> {
    let mut all = status::backend_tls_policies(inputs, &policies.tls, plans);
    all.extend(status::backend_traffic_policies(inputs, &policies.traffic, plans));
    all.extend(status::telemetry_policies(inputs, gateways));
    all.extend(status::x_backends(inputs, policies.destinations, plans, obstacles));
    all
}

fn statuses(
    inputs: &Inputs<'_>,
    observed: &Observed,
    classes: &Classes<'_>,
    gateways: &Gateways,
    (routes, owners): (&RouteResults, &Owners),
    kept: &mut KeptStatuses,
) -> Statuses {
    let attached_routes = kept.routes.attached(routes, owners);
    let channel = inputs.settings.channel;
    status::refresh_gateways(&mut kept.gateways, gateways, observed, &attached_routes, channel);
    status::refresh_listener_sets(&mut kept.listener_sets, gateways, observed, &attached_routes);
    Statuses {
        gateway_classes: classes
            .ours
            .iter()
            .map(|(name, (class, refusal))| ((*name).into(), status::class(class, refusal.as_ref(), classes)))
            .collect(),
        gateways: kept.gateways.all(),
        listener_sets: kept.listener_sets.all(),
        routes: kept.routes.statuses(inputs, observed, owners),
        ..Statuses::default()
    }
}

fn notes(
    inputs: &Inputs<'_>,
    classes: &Classes<'_>,
    listener_sets: &ListenerSets,
    gateways: &Gateways,
    routes: &RouteTotals,
    tls: &TlsSettings,
) -> Vec<Note> {
    let of_sets = listener_sets.iter().flat_map(|(_, set)| &set.notes);
    let of_gateways = gateways::ours(gateways).flat_map(|(_, gateway)| &gateway.notes);
    let of_routes = routes.notes();
    let of_policies = tls.iter().flat_map(|(_, setting)| &setting.notes);
    let all = classes.notes.iter().chain(of_sets).chain(of_gateways).chain(of_routes).chain(of_policies);
    let mut notes: Vec<Note> = all.cloned().collect();
    notes.extend(grants::notes(inputs.all::<ReferenceGrant>()));
    notes.sort();
    notes.dedup();
    notes
}

/// Returns the XBackends that our Gateways forward to: only those have a status.
fn used<'a>(
    destinations: &'a Destinations,
    statuses: &Statuses,
) -> impl Iterator<Item = (&'a ObjectKey, &'a Destination)> {
    let has_status = |key: &ObjectKey| statuses.descendants.contains_key(&(XBackendSpec::KIND, key.clone()));
    destinations.iter().filter(move |(key, _)| has_status(key))
}

/// Returns when the certificates expire that clients or backends see, in seconds since 1970.
fn expiries(
    gateways: &Gateways,
    ingresses: &Ingresses,
    destinations: &Destinations,
    statuses: &Statuses,
) -> BTreeMap<ObjectKey, i64> {
    let to_backends = gateways::ours(gateways).filter_map(|(_, gateway)| gateway.client_certificate.as_ref());
    let to_destinations = used(destinations, statuses).filter_map(|(_, it)| it.client_certificate.as_ref());
    let to_backends = to_backends.chain(to_destinations);
    let listeners = gateways::ours(gateways).flat_map(|(_, gateway)| gateway.all_listeners());
    let served = listeners.filter(|listener| listener.offer.exposure == Exposure::Full);
    let hosts = ingresses.iter().filter_map(|(_, ingress)| ingress.as_ref()).flat_map(|it| it.hosts.values());
    let of_hosts = hosts.filter_map(|host| host.certificate.as_ref());
    let certificates = served.flat_map(|listener| &listener.certificates).chain(to_backends).chain(of_hosts);
    certificates.map(|(key, pair)| (key.clone(), pair.until.as_second())).collect()
}
