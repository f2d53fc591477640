//! Publishes what data planes refuse as Events, on the route, Ingress or ListenerSet that it comes from or else on the Gateway.

use std::collections::BTreeSet;
use std::sync::Arc;

use k8s_openapi::api::core::v1::ObjectReference;
use postern_config::{ObjectKey, ResourceKey};
use postern_translate::kinds::Kind;
use postern_translate::listener_set_of;
use tokio::sync::watch;

use crate::object::regarding;
use crate::status::events::{Events, Notice};
use crate::translate::DesiredState;
use crate::translate::observe::Acknowledgements;

/// The reason of the Events about configuration that a data plane refuses.
const REASON: &str = "RefusedByDataPlane";

/// Publishes an Event once for each resource that data planes refuse, until an input channel closes. Only the leader publishes.
pub async fn run(
    mut acknowledged: watch::Receiver<Acknowledgements>,
    desired: watch::Receiver<Option<Arc<DesiredState>>>,
    leads: watch::Receiver<bool>,
    events: Events,
) {
    let mut known = BTreeSet::new();
    while acknowledged.changed().await.is_ok() {
        let acknowledged = acknowledged.borrow_and_update().clone();
        let refused = acknowledged.iter().flat_map(|(gateway, acknowledged)| {
            acknowledged
                .refused
                .iter()
                .map(move |(resource, why)| (gateway.clone(), resource.clone(), why.clone()))
        });
        let refused: BTreeSet<_> = refused.collect();
        let (leads, desired) = (*leads.borrow(), desired.borrow().clone());
        for (gateway, resource, why) in refused.difference(&known) {
            let origin = desired.as_ref().and_then(|desired| origin(desired, gateway, resource));
            if let Some(origin) = origin.filter(|_| leads) {
                let message = format!("the data plane of Gateway `{gateway}` rejected {resource}: {why}");
                events.publish(&origin, vec![Notice::warning(REASON, message)]);
            }
        }
        known = refused;
    }
}

/// Returns the Kubernetes object that a configuration resource was made from, whose author can fix it.
fn origin(desired: &DesiredState, gateway: &ObjectKey, resource: &ResourceKey) -> Option<ObjectReference> {
    let objects = &desired.cluster.objects;
    let (kind, metadata) = match resource {
        ResourceKey::Route(route) if let Some(ingress) = route.key.ingress() => {
            (Kind::Ingress, &objects.ingresses.get(&ingress)?.metadata)
        }
        ResourceKey::Route(route) | ResourceKey::Layer4Route(route) => {
            (Kind::from(route.kind), objects.route(route)?.metadata)
        }
        ResourceKey::Listener(listener) if let Some(set) = listener_set_of(listener) => {
            (Kind::ListenerSet, &objects.listener_sets.get(&set)?.metadata)
        }
        // No Event for policies, whose statuses report the refusal. Older data planes refuse a new policy field until they are
        // replaced.
        ResourceKey::BackendSettings(_)
        | ResourceKey::TrafficPolicy(_)
        | ResourceKey::AccessPolicy(_)
        | ResourceKey::HiddenClients(_)
        | ResourceKey::IdentityHeaders(_)
        | ResourceKey::RateLimitPolicy(_)
        | ResourceKey::ListenerLimits(_)
        | ResourceKey::RouteLimits(_)
        | ResourceKey::ListenerPolicies(_)
        | ResourceKey::RoutePolicies(_) => return None,
        // Older data planes serve the listener with its other TLS groups until they are replaced.
        ResourceKey::ListenerGroups(_) => return None,
        ResourceKey::Listener(_)
        | ResourceKey::Backend(_)
        | ResourceKey::Balancing(_)
        | ResourceKey::Zones(_)
        | ResourceKey::Certificate(_)
        | ResourceKey::WildcardCertificates(_)
        | ResourceKey::DomainLogin(_)
        | ResourceKey::Authority(_)
        | ResourceKey::AccessLog(_)
        | ResourceKey::Metrics(_)
        | ResourceKey::Http3(_)
        | ResourceKey::IngressMetrics(_)
        | ResourceKey::RouteOrigin(_)
        | ResourceKey::SessionKey(_)
        | ResourceKey::TicketKeys(_)
        | ResourceKey::Tracing(_)
        | ResourceKey::LogLevel(_)
        | ResourceKey::Unknown(_) => (Kind::Gateway, &objects.gateways.get(gateway)?.metadata),
    };
    Some(regarding(desired.cluster.resources.get(kind.as_str())?, metadata))
}
