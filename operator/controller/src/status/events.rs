//! Publishes Events on the objects that users edit, when one of their conditions changes.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use k8s_openapi::api::core::v1::ObjectReference;
use kube::Client;
use kube::runtime::events::{Event, EventType, Recorder, Reporter};
use postern_common::TokenBucket;
use postern_translate::api::{Condition, ConditionStatus};
use postern_translate::{
    ACCESS_AFFECTED, FOREIGN_ADDRESS, LAGGING_PODS, LIMITS_AFFECTED, SHADOWED, UNCOVERED_HOST, warning_of,
};
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout};

use crate::status::conditions::is_healthy;
use crate::sync::lock;

/// Publishes Events in the background. Most Events repeat a condition, so they may be dropped in a flood.
#[derive(Clone)]
pub struct Events {
    queue: mpsc::Sender<(ObjectReference, Notice)>,
    /// The rate limit for each namespace. It applies before the queue, which one namespace would otherwise fill.
    limit: Arc<Mutex<RateLimit>>,
}

/// Something to tell the author of an object.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Notice {
    is_warning: bool,
    reason: String,
    message: String,
}

/// Time limit for publishing one Event.
const TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum number of queued Events; more are dropped while the API server is slow.
const MAX_QUEUED: usize = 1_000;
/// The number of Events after which earlier ones are forgotten, to bound memory. A repeated Event then starts a new series.
const REMEMBERED: usize = 500;
/// Maximum size of an Event's `note` in bytes (events.k8s.io/v1).
const MAX_NOTE: usize = 1_000;
/// A namespace gets `BURST` Events at once, and then one in each `INTERVAL`. One Secret can concern thousands of listeners.
const BURST: u32 = 200;
const INTERVAL: Duration = Duration::from_secs(1);

/// A token bucket for each namespace that had Events lately.
#[derive(Default)]
struct RateLimit(BTreeMap<Option<String>, TokenBucket>);

impl RateLimit {
    fn admits(&mut self, regarding: &ObjectReference, now: Instant) -> bool {
        let now = now.into_std();
        self.0.retain(|_, bucket| {
            bucket.refill(now);
            !bucket.is_full()
        });
        let new = || TokenBucket::new(BURST.into(), INTERVAL, now);
        self.0.entry(regarding.namespace.clone()).or_insert_with(new).try_spend(1, now)
    }
}

impl Notice {
    /// Creates a notice of type Warning.
    pub fn warning(reason: &str, message: String) -> Self {
        Self { is_warning: true, reason: reason.into(), message }
    }

    /// Returns whether the notice is of type Warning.
    pub fn is_warning(&self) -> bool {
        self.is_warning
    }

    /// Prefixes the message with the name of the listener that the notice is about.
    pub fn of_listener(self, listener: &str) -> Self {
        Self { message: format!("listener `{listener}`: {}", self.message), ..self }
    }
}

impl Events {
    /// Starts a task that publishes Events as this instance of the controller, until the last clone is dropped.
    pub fn new(client: Client, controller: &str, instance: &str) -> Self {
        let reporter = Reporter { controller: controller.into(), instance: Some(instance.into()) };
        let (sender, mut queue) = mpsc::channel::<(ObjectReference, Notice)>(MAX_QUEUED);
        tokio::spawn(async move {
            // kube's `Recorder` treats an Event with a known object and reason as a repetition, and keeps the first message.
            let mut recorders = BTreeMap::<String, Recorder>::new();
            let mut count = 0;
            while let Some((regarding, notice)) = queue.recv().await {
                count = (count + 1) % REMEMBERED;
                if count == 0 {
                    recorders.clear();
                }
                let new = || Recorder::new(client.clone(), reporter.clone());
                let recorder = recorders.entry(notice.message.clone()).or_insert_with(new);
                publish(recorder, &regarding, notice).await;
            }
        });
        Self { queue: sender, limit: Arc::default() }
    }

    /// Queues notices about an object. Returns the notices that exceed the namespace's rate limit or do not fit into the queue.
    pub fn publish(&self, regarding: &ObjectReference, mut notices: Vec<Notice>) -> Vec<Notice> {
        let mut limit = lock(&self.limit);
        notices.retain(|notice| {
            !limit.admits(regarding, Instant::now())
                || self.queue.try_send((regarding.clone(), notice.clone())).is_err()
        });
        notices
    }
}

async fn publish(recorder: &Recorder, regarding: &ObjectReference, notice: Notice) {
    let Notice { is_warning, reason, mut message } = notice;
    message.truncate(message.floor_char_boundary(MAX_NOTE));
    let event = Event {
        type_: if is_warning { EventType::Warning } else { EventType::Normal },
        reason,
        note: Some(message),
        action: "Translate".into(),
        secondary: None,
    };
    match timeout(TIMEOUT, recorder.publish(&event, regarding)).await {
        Ok(Ok(())) => {}
        Ok(Err(error)) => tracing::debug!(%error, "cannot publish an Event"),
        Err(_) => tracing::debug!("timed out publishing an Event"),
    }
}

/// Returns a notice for each condition whose status or reason has changed, if the object's author should know.
pub fn transitions(desired: &[Condition], present: &[Condition]) -> Vec<Notice> {
    let changed = desired.iter().filter(|condition| {
        let before = present.iter().find(|before| before.kind == condition.kind);
        before.is_none_or(|before| {
            // A new message means another shadowed match or another winning route, so it is a new conflict.
            let is_new_conflict = condition.kind == SHADOWED && before.message != condition.message;
            before.status != condition.status || before.reason != condition.reason || is_new_conflict
        })
    });
    let notices = changed.filter_map(|condition| {
        let (reason, message) = (condition.reason.clone(), condition.message.clone());
        Some(Notice { is_warning: is_warning(condition)?, reason, message })
    });
    notices.chain(new_warnings(desired, present)).collect()
}

/// Returns a notice for each new warning in a condition's message, which changes neither its status nor its reason.
fn new_warnings<'c>(desired: &'c [Condition], present: &'c [Condition]) -> impl Iterator<Item = Notice> + 'c {
    desired.iter().filter_map(move |condition| {
        let before = present.iter().find(|before| before.kind == condition.kind).and_then(warning_of);
        let warning = warning_of(condition).filter(|warning| Some(*warning) != before)?;
        let reason = match condition.kind.as_str() {
            "Programmed" if warning.contains(LAGGING_PODS) => "PodsLagging",
            "Programmed" => "NoResources",
            "Accepted" if warning.contains(FOREIGN_ADDRESS) => "WeakProtection",
            "Accepted" if warning.contains(UNCOVERED_HOST) => "CertificateMismatch",
            _ => return None,
        };
        Some(Notice::warning(reason, warning.into()))
    })
}

/// Returns whether a change to this condition is worth a Warning or a Normal Event; `None` for neither: it will resolve
/// itself, or another condition gives the cause.
fn is_warning(condition: &Condition) -> Option<bool> {
    if condition.kind == SHADOWED {
        return Some(true);
    }
    // `Accepted` becomes `Unknown` when the GatewayClass of a running Gateway is gone.
    if condition.kind == "Accepted" && condition.status == ConditionStatus::Unknown {
        return Some(true);
    }
    let is_warning = !is_healthy(condition)?;
    let is_notable = match (condition.kind.as_str(), condition.reason.as_str()) {
        ("Programmed", "AddressNotUsable" | "LoadBalancerFailed" | "NoResources" | "PortUnavailable") => true,
        ("Programmed", _) => !is_warning,
        ("Accepted" | "ResolvedRefs" | "PartiallyInvalid" | ACCESS_AFFECTED | LIMITS_AFFECTED, _) => {
            is_warning
        }
        _ => false,
    };
    is_notable.then_some(is_warning)
}

#[cfg(test)]
mod tests {
    use postern_controller_support::Cluster;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn burst_of_one_namespace_leaves_room_in_the_queue() {
        let cluster = Cluster::default();
        let events = Events::new(cluster.client(), "example.com/test", "test");
        for (namespace, count) in [("loud", 2 * MAX_QUEUED), ("calm", 1)] {
            let regarding =
                ObjectReference { namespace: Some(namespace.into()), ..ObjectReference::default() };
            events.publish(&regarding, vec![Notice::warning("Invalid", "it is".into()); count]);
        }
        tokio::time::sleep(TIMEOUT).await;
        assert!(cluster.all("events").iter().any(|event| event["metadata"]["namespace"] == "calm"));
    }

    #[test]
    fn warnings_about_addresses_certificates_and_broken_guards_are_events_once() {
        let condition = |kind: &str, status, message: String| Condition {
            kind: kind.into(),
            status,
            reason: "Any".into(),
            message,
            observed_generation: None,
            last_transition_time: None,
        };
        let warned = |text| condition("Accepted", ConditionStatus::True, format!("Valid. Warning: {text}"));
        for (desired, expected) in [
            (warned(FOREIGN_ADDRESS), &["WeakProtection"][..]),
            (warned(UNCOVERED_HOST), &["CertificateMismatch"]),
            (warned("something else"), &[]),
            (condition(ACCESS_AFFECTED, ConditionStatus::False, String::new()), &["Any"]),
            (condition(ACCESS_AFFECTED, ConditionStatus::True, String::new()), &[]),
        ] {
            let desired = [desired];
            let notices = transitions(&desired, &[]);
            assert_eq!(Vec::from_iter(notices.iter().map(|notice| notice.reason.as_str())), expected);
            assert!(notices.iter().all(Notice::is_warning));
            assert_eq!(transitions(&desired, &desired), []);
        }
    }

    #[test]
    fn events_of_a_namespace_are_limited_and_take_nothing_from_others() {
        let (mut limit, now) = (RateLimit::default(), Instant::now());
        let mut admitted = |namespace: &str, at| -> u32 {
            let regarding =
                ObjectReference { namespace: Some(namespace.into()), ..ObjectReference::default() };
            (0..5_000).map(|_| u32::from(limit.admits(&regarding, at))).sum()
        };
        assert_eq!(
            [admitted("loud", now), admitted("calm", now), admitted("loud", now + 3 * INTERVAL)],
            [BURST, BURST, 3]
        );
    }
}
