//! One status update: a merge patch that names the version it is based on, rebased when somebody else was faster.

use std::sync::Arc;
use std::time::{Duration, Instant};

use k8s_openapi::api::core::v1::ObjectReference;
use kube::api::{DynamicObject, ObjectMeta, Patch, PatchParams};
use kube::core::discovery::ApiResource;
use kube::{Api, Client};
use postern_common::Backoff;
use postern_translate::kinds::ObjectRef;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use super::pace::SMALL;
use crate::object::MANAGER;
use crate::status::conditions;
use crate::status::events::{Events, Notice};
use crate::status::merge::Merge;
use crate::telemetry::{Telemetry, Write};

/// Maximum number of attempts while others write the same object.
const MAX_ATTEMPTS: u32 = 5;
/// Time limit for one write.
const TIMEOUT: Duration = Duration::from_secs(5);

type Rebase = dyn Fn(Value, Option<i64>) -> Option<StatusChange> + Send + Sync;

/// A status to write.
pub struct StatusUpdate {
    /// The API resource of the object.
    pub resource: ApiResource,
    /// The object's `resourceVersion` that the watch returned last.
    pub watched_version: Option<String>,
    /// The `resourceVersion` that `change` is based on; newer than the watched one after a write of ours.
    pub base_version: Option<String>,
    /// The generation that the status is about.
    pub generation: Option<i64>,
    /// Whether the update sets or removes the condition `postern.dev/Waiting`. Such an update is written even if the object has a
    /// newer generation by now, because that generation may be the very edit that is held back.
    pub reports_waiting: bool,
    /// The difference to write.
    pub change: StatusChange,
    /// Whether the time of the write counts toward the limit on large statuses of its namespace.
    pub is_large: bool,
    /// Computes the change again, based on another status and the generation of its object.
    pub rebase: Box<Rebase>,
    /// The object, for Events.
    pub regarding: ObjectReference,
    /// How often writing the object has failed in a row.
    pub failures: u32,
}

/// The difference between two statuses.
pub struct StatusChange {
    /// A JSON merge patch.
    pub patch: Value,
    /// The Events to publish for the author of the object.
    pub notices: Vec<Notice>,
    /// Whether only the counts of attached objects change.
    pub is_deferrable: bool,
    /// Whether the new status only says that data planes have not applied an edit yet. They usually do so within milliseconds.
    pub is_premature: bool,
}

/// A write that succeeded.
#[derive(Clone)]
pub struct Written {
    /// The resource versions that our writes replaced: while the watch returns one of them, it lags behind us.
    pub superseded: Vec<Option<String>>,
    /// The `resourceVersion` that the write created.
    pub version: Option<String>,
    /// The status as the API server stored it.
    pub status: Value,
}

impl Written {
    /// Returns whether the watch, which returned this object, has yet to show the write.
    pub fn is_newer_than(&self, watched: &ObjectMeta) -> bool {
        self.superseded.contains(&watched.resource_version)
    }
}

/// The result of a status update.
pub enum Outcome {
    /// The status was written.
    Written(Written),
    /// Nothing was to be written: the status is up to date, or the object is gone or has changed and will be translated
    /// again.
    Unchanged,
    /// The write has failed with this error, and will be retried.
    Failed(String),
}

impl StatusChange {
    /// Returns what to write to get from `present` to `desired`: nothing if they agree, or if conditions of ours are about a
    /// newer generation. The object is at `generation`, so a status about a higher one was restored from a backup, and is
    /// replaced.
    pub fn between<S: Merge + Serialize>(
        present: &S,
        desired: &S,
        controller: &str,
        generation: Option<i64>,
    ) -> Option<Self> {
        let (ours, theirs) =
            (desired.observed_generation(controller), present.observed_generation(controller));
        if ours.is_some() && theirs > ours && theirs <= generation {
            return None;
        }
        let merged = desired.merged(present, controller, conditions::now());
        if merged == *present {
            return None;
        }
        let mut patch = serde_json::to_value(&merged).expect("our types serialize");
        let before = serde_json::to_value(present).expect("our types serialize");
        // A merge patch keeps the fields that it does not name.
        for field in before.as_object().into_iter().flat_map(|before| before.keys()) {
            if patch.get(field).is_none() {
                patch[field] = Value::Null;
            }
        }
        Some(Self {
            notices: merged.notices(present),
            is_deferrable: merged.is_deferrable(present),
            is_premature: merged.is_premature(present),
            patch,
        })
    }

    /// Returns whether the patch is so large that it queues with the large statuses of its namespace. This serializes the patch.
    pub fn is_large(&self) -> bool {
        self.patch.to_string().len() > SMALL
    }
}

/// Sends status updates to the API server.
pub struct Patcher {
    /// The client of the API server.
    pub client: Client,
    /// Publishes the Events about changed conditions.
    pub events: Events,
    /// The metrics and traces of the writes.
    pub telemetry: Telemetry,
}

impl Patcher {
    /// Writes an update if this replica still `leads`. Returns the object, and how often writing it has failed in a row.
    pub async fn write(
        self: Arc<Self>,
        name: ObjectRef,
        update: StatusUpdate,
        leads: watch::Receiver<bool>,
    ) -> (ObjectRef, u32, Outcome) {
        let written = timeout(TIMEOUT, self.patch(&name, &update, &leads)).await;
        let outcome = written.unwrap_or_else(|_| {
            let (kind, key) = &name;
            Outcome::Failed(format!("{kind} `{key}`: timed out"))
        });
        let failures =
            if matches!(outcome, Outcome::Failed(_)) { update.failures.saturating_add(1) } else { 0 };
        (name, failures, outcome)
    }

    /// Writes an update under optimistic concurrency, and rebases it on a conflict.
    async fn patch(
        &self,
        name @ (kind, key): &ObjectRef,
        update: &StatusUpdate,
        leads: &watch::Receiver<bool>,
    ) -> Outcome {
        let api: Api<DynamicObject> = if key.namespace.is_empty() {
            Api::all_with(self.client.clone(), &update.resource)
        } else {
            Api::namespaced_with(self.client.clone(), &key.namespace, &update.resource)
        };
        let mut version = update.base_version.clone();
        let (mut patch, mut notices) = (update.change.patch.clone(), update.change.notices.clone());
        for attempt in 1..=MAX_ATTEMPTS {
            // Leadership may have been lost since the object was queued, or since the last attempt.
            if !*leads.borrow() {
                return Outcome::Unchanged;
            }
            let body = json!({ "metadata": { "resourceVersion": version }, "status": patch });
            let began = Instant::now();
            let params = PatchParams { field_manager: Some(MANAGER.into()), ..PatchParams::default() };
            match api.patch_status(&key.name, &params, &Patch::Merge(&body)).await {
                Ok(mut object) => {
                    self.count(name, "written", began);
                    self.events.publish(&update.regarding, notices);
                    return Outcome::Written(Written {
                        superseded: vec![update.watched_version.clone()],
                        version: object.metadata.resource_version,
                        status: object.data["status"].take(),
                    });
                }
                Err(kube::Error::Api(status)) if status.code == 404 => return Outcome::Unchanged,
                Err(kube::Error::Api(status)) if status.code == 409 => self.count(name, "conflict", began),
                Err(error) => return self.failed(name, &error, began),
            }
            sleep(conflict_backoff(attempt)).await;
            let mut fresh = match api.get_opt(&key.name).await {
                Ok(Some(fresh)) => fresh,
                Ok(None) => return Outcome::Unchanged,
                Err(error) => return self.failed(name, &error, began),
            };
            let is_outdated = fresh.metadata.generation != update.generation && !update.reports_waiting;
            if is_outdated || fresh.metadata.uid != update.regarding.uid {
                return Outcome::Unchanged;
            }
            let Some(change) = (update.rebase)(fresh.data["status"].take(), fresh.metadata.generation) else {
                return Outcome::Unchanged;
            };
            version = fresh.metadata.resource_version;
            (patch, notices) = (change.patch, change.notices);
        }
        Outcome::Failed(format!("{kind} `{key}`: conflict at each of {MAX_ATTEMPTS} attempts"))
    }

    fn failed(&self, name @ (kind, key): &ObjectRef, error: &kube::Error, began: Instant) -> Outcome {
        self.count(name, "failed", began);
        Outcome::Failed(format!("{kind} `{key}`: {error}"))
    }

    /// Counts an attempt to write a status, which began at `began`, in metrics and traces.
    fn count(&self, name: &ObjectRef, result: &'static str, began: Instant) {
        self.telemetry.status_writes.get_or_create(&Write { kind: name.0.as_str(), result }).inc();
        self.telemetry.traces.wrote_status(name, result, began);
    }
}

/// Returns the pause after a conflict: none after the first, then exponentially longer.
fn conflict_backoff(attempt: u32) -> Duration {
    const BACKOFF: Backoff = Backoff::new(Duration::from_millis(80), Duration::from_millis(1_280));
    attempt.checked_sub(2).map_or(Duration::ZERO, |retries| BACKOFF.delay(retries))
}

/// Parses a status; one of another shape counts as empty.
pub fn parse<S: DeserializeOwned + Default>(status: Value) -> S {
    postern_translate::kinds::parse(&status).unwrap_or_default()
}
