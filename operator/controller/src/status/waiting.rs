//! Publishes an Event on each route, Ingress, Gateway, ListenerSet and policy that waits for a kind that cannot be read.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::ObjectKey;
use postern_translate::ingress::fields::our_class;
use postern_translate::kinds::{AnyRoute, Kind, ObjectSet};
use postern_translate::snapshot::Annotations;
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};

use crate::object::regarding;
use crate::status::events::{Events, Notice};
use crate::translate::DesiredState;

/// The reason of the Event and the condition about held-back changes, whichever unreadable kind the changes wait for.
pub(super) const REASON: &str = "WaitingForPolicies";
/// The pause before retrying Events that exceeded the rate limit of their namespace.
const RETRY_AFTER: Duration = Duration::from_secs(10);

/// The uids and generations of the objects that already got an Event about their held-back changes.
type Published = BTreeSet<(Option<String>, Option<i64>)>;

/// Publishes one Event for each object generation that is held back or affected by that. Only the leader publishes.
pub async fn run(
    mut desired: watch::Receiver<Option<Arc<DesiredState>>>,
    mut leads: watch::Receiver<bool>,
    events: Events,
    annotations: Annotations,
) {
    let (mut last, mut published, mut retry_at) = (Arc::default(), Published::new(), None);
    loop {
        tokio::select! {
            changed = desired.changed() => if changed.is_err() { return },
            Ok(()) = leads.changed() => {}
            () = sleep_until(retry_at.unwrap_or_else(Instant::now)), if retry_at.is_some() => {
                (last, retry_at) = (Arc::default(), None);
            }
        }
        let Some(state) = desired.borrow_and_update().clone() else { continue };
        let Some(waiting) = &state.cluster.waiting else {
            published.clear();
            continue;
        };
        if *leads.borrow() && !Arc::ptr_eq(&last, waiting) {
            last = Arc::clone(waiting);
            let is_complete = publish(&state, &events, &annotations, &mut published);
            retry_at = (!is_complete).then(|| Instant::now() + RETRY_AFTER);
        }
    }
}

/// Publishes the missing Events about held-back changes; returns whether all of them could be queued.
fn publish(
    state: &DesiredState,
    events: &Events,
    annotations: &Annotations,
    published: &mut Published,
) -> bool {
    let Some(waiting) = &state.cluster.waiting else { return true };
    let mut affected = ObjectSet::default();
    for (kind, key) in &waiting.affected {
        affected.copy_from(&state.cluster.objects, *kind, key);
    }
    let unserved_message = format!("this version is not served yet. {}", cause(&waiting.kinds));
    let (before, mut seen, mut is_complete) = (std::mem::take(published), BTreeSet::new(), true);
    for (objects, message) in
        [(&waiting.objects, unserved_message), (&affected, affected_message(&waiting.kinds))]
    {
        for (kind, metadata) in ours(objects, state, annotations) {
            let Some(resource) = state.cluster.resources.get(kind.as_str()) else { continue };
            // An object without a uid is not in the cluster. An object with a held-back edit is listed twice, so skip repeats.
            if metadata.uid.is_none() || !seen.insert(&metadata.uid) {
                continue;
            }
            let version = (metadata.uid.clone(), metadata.generation);
            let notices = vec![Notice::warning(REASON, message.clone())];
            if before.contains(&version) || events.publish(&regarding(resource, metadata), notices).is_empty()
            {
                published.insert(version);
            } else {
                is_complete = false;
            }
        }
    }
    is_complete
}

/// Returns the message for an object that is affected by changes that are held back until `kinds` can be read.
pub(super) fn affected_message(kinds: &BTreeSet<Kind>) -> String {
    format!(
        "changes that concern this object are waiting, so its requests may be refused or served as before. {}",
        cause(kinds)
    )
}

fn cause(kinds: &BTreeSet<Kind>) -> String {
    format!(
        "The operator may not know all earlier changes, because its watch of {} has not caught up: if this persists, run \
         `postern check --cluster`",
        Vec::from_iter(kinds.iter().map(|kind| kind.as_str())).join(", ")
    )
}

/// Returns the held-back objects that are meant for this controller, by kind.
fn ours<'a>(
    waiting: &'a ObjectSet,
    state: &DesiredState,
    annotations: &Annotations,
) -> Vec<(Kind, &'a ObjectMeta)> {
    let statuses = &state.translation.statuses;
    let has_our_parent = |route: &AnyRoute<'_>| {
        route.parent_refs.iter().any(|parent| {
            let key = ObjectKey::new(parent.namespace.as_ref().unwrap_or(&route.key.namespace), &parent.name);
            statuses.gateways.contains_key(&key) || statuses.listener_sets.contains_key(&key)
        })
    };
    let classes = &annotations.adopt(&state.cluster.objects.ingress_classes);
    let routes =
        waiting.routes().filter(has_our_parent).map(|route| (Kind::from(route.kind), route.metadata));
    let ingresses = waiting
        .ingresses
        .values()
        .filter(|ingress| our_class(|key| classes.get(key), || classes, ingress).is_some());
    let mut ours = Vec::from_iter(routes.chain(ingresses.map(|ingress| (Kind::Ingress, &ingress.metadata))));
    for gateway in waiting.gateways.values() {
        if statuses.gateway_classes.contains_key(&gateway.spec.gateway_class_name) {
            ours.push((Kind::Gateway, &gateway.metadata));
        }
    }
    for (key, set) in &waiting.listener_sets {
        let parent = &set.spec.parent_ref;
        if statuses
            .gateways
            .contains_key(&ObjectKey::new(parent.namespace.as_ref().unwrap_or(&key.namespace), &parent.name))
        {
            ours.push((Kind::ListenerSet, &set.metadata));
        }
    }
    let policies = waiting
        .descendants()
        .filter(|policy| statuses.descendants.contains_key(&(policy.kind, policy.key.clone())));
    ours.extend(policies.map(|policy| (policy.kind, policy.metadata)));
    ours
}
