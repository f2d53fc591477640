//! Publishes the Event `NoEndpoints` on the routes and Ingresses whose backends have had no endpoint for some time.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use postern_config::{Backend, BackendKey, Config, ObjectKey, RouteName, RouteRule, SharedMap};
use postern_translate::Plan;
use postern_translate::kinds::{Kind, ObjectRef};
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};

use crate::object::regarding;
use crate::status::events::{Events, Notice};
use crate::translate::DesiredState;

/// How long a backend may be without endpoints before an Event reports it, as while its first pod starts.
const GRACE: Duration = Duration::from_secs(30);
/// The time between two searches for routes whose backends have no endpoints.
const INTERVAL: Duration = Duration::from_secs(10);
/// The time after which a `NoEndpoints` Event is published again. The API server keeps it for an hour by default.
const REPEAT: Duration = Duration::from_secs(50 * 60);
/// The most `NoEndpoints` Events for one namespace in each interval, which leaves half of its rate limit to other Events.
const MAX_PER_NAMESPACE: usize = 5;

/// Follows the backends of all Gateways until the desired state ends. Only the leader publishes.
pub async fn run(
    mut desired: watch::Receiver<Option<Arc<DesiredState>>>,
    leads: watch::Receiver<bool>,
    events: Events,
) {
    let (mut outages, mut due) = (Outages::default(), Instant::now());
    loop {
        tokio::select! {
            changed = desired.changed() => if changed.is_err() { return },
            () = sleep_until(due), if !outages.since.is_empty() => {}
        }
        let Some(state) = desired.borrow_and_update().clone() else { continue };
        outages.follow(&state.translation.plans);
        if due <= Instant::now() {
            due = Instant::now() + INTERVAL;
            if *leads.borrow() {
                outages.publish(&state, &events);
            }
        }
    }
}

#[derive(Default)]
struct Outages {
    plans: SharedMap<ObjectKey, Plan>,
    /// Since when backends have had no endpoints, by Gateway. No inner map is empty.
    since: BTreeMap<ObjectKey, BTreeMap<BackendKey, Instant>>,
    /// When each route or Ingress that still has a backend without endpoints got its last Event.
    published: BTreeMap<ObjectRef, Instant>,
}

impl Outages {
    /// Takes note of the backends that have changed.
    fn follow(&mut self, plans: &SharedMap<ObjectKey, Plan>) {
        // A condition reports an invalid backend already, and data planes resolve external hostnames themselves.
        let is_empty = |backend: &Arc<Backend>| {
            backend.endpoints.is_empty() && backend.fault.is_none() && backend.external_hostname.is_none()
        };
        for gateway in self.plans.changes(plans) {
            let [old, new] = [gateway.old, gateway.new]
                .map(|plan| plan.map(|plan| plan.config.backends.clone()).unwrap_or_default());
            let since = self.since.entry(gateway.key.clone()).or_default();
            for backend in old.changes(&new) {
                if backend.new.is_some_and(is_empty) {
                    since.entry(backend.key.clone()).or_insert_with(Instant::now);
                } else {
                    since.remove(backend.key);
                }
            }
            if since.is_empty() {
                self.since.remove(gateway.key);
            }
        }
        self.plans = plans.clone();
    }

    fn publish(&mut self, state: &DesiredState, events: &Events) {
        let mut affected: BTreeMap<ObjectRef, BTreeSet<&BackendKey>> = BTreeMap::new();
        for (gateway, since) in &self.since {
            let uses = self.plans.get(gateway).into_iter().flat_map(|plan| uses(&plan.config));
            for (route, backend) in uses {
                if since.get(backend).is_some_and(|since| since.elapsed() >= GRACE) {
                    let ingress = route.key.ingress().map(|key| (Kind::Ingress, key));
                    let object = ingress.unwrap_or_else(|| (route.kind.into(), route.key.clone()));
                    affected.entry(object).or_default().insert(backend);
                }
            }
        }
        self.published.retain(|object, time| affected.contains_key(object) && time.elapsed() < REPEAT);
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for (name @ (kind, key), backends) in &affected {
            let count = counts.entry(key.namespace.as_str()).or_default();
            if *count == MAX_PER_NAMESPACE || self.published.contains_key(name) {
                continue;
            }
            let Some((resource, object)) =
                state.cluster.resources.get(kind.as_str()).zip(state.cluster.objects.get(*kind, key))
            else {
                continue;
            };
            *count += 1;
            if events.publish(&regarding(resource, object.metadata()), vec![notice(backends)]).is_empty() {
                self.published.insert(name.clone(), Instant::now());
            }
        }
    }
}

/// Returns the backendRefs that get traffic. A canary without a weight is often scaled to zero on purpose.
fn uses(config: &Config) -> impl Iterator<Item = (&RouteName, &BackendKey)> {
    let http = config.routes.iter().flat_map(|(name, route)| {
        let backends = route.rules.iter().flat_map(RouteRule::backend_refs);
        backends.map(move |backend| (name, &backend.target, backend.weight))
    });
    let layer4 = config.layer4_routes.iter().flat_map(|(name, route)| {
        route.backends.iter().map(move |backend| (name, &backend.target, backend.weight))
    });
    http.chain(layer4)
        .filter_map(|(name, target, weight)| Some((name, target.backend().filter(|_| weight > 0)?)))
}

fn notice(backends: &BTreeSet<&BackendKey>) -> Notice {
    let names = backends.iter().map(|key| format!("port {} of {} `{}`", key.port, key.kind, key.object));
    let names = Vec::from_iter(names).join(", ");
    let hint = "check the selector, the readiness of the pods, and that they have a port with the name in `targetPort`";
    Notice::warning("NoEndpoints", format!("No endpoint has been ready for {GRACE:?} at {names}: {hint}"))
}
