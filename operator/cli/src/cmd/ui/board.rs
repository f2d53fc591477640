//! The latest snapshot (`Model`) of what `postern ui` shows, which one task publishes and the page's requests read.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use postern_output::notice::Notice;
use serde::Serialize;
use tokio::sync::watch;

use super::model::Model;
use super::traffic::Traffic;
use super::views::replay::Logs;

/// How long a page waits for a change before it asks again.
const WAIT: Duration = Duration::from_secs(20);
/// A cluster is no longer read when no page has asked for this long.
const IDLE: Duration = Duration::from_secs(60);

/// What the command line has asked to show, for the page's title.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Subject {
    /// The paths, or `cluster`.
    pub name: String,
    /// The name of the older version, if there is one.
    pub against: Option<String>,
    /// Whether some manifests are read only once, as from standard input or a Git revision, so that the page misses their edits.
    pub is_read_once: bool,
}

/// The latest snapshot of what the page shows, with its version and any failure to read a newer one.
#[derive(Clone)]
pub struct Posted {
    /// The version, which begins at 1 and increases with every change.
    pub version: u64,
    /// The last snapshot of the files or the cluster that could be read.
    pub model: Arc<Model>,
    /// Why the files or the cluster could not be read again.
    pub failure: Option<Notice>,
}

/// The state that the server shares with the tasks that read files, clusters and metrics.
pub struct Board {
    /// The name of the files or the cluster that the page shows.
    pub subject: Subject,
    /// The live traffic, if there are data planes.
    pub traffic: Option<Arc<Traffic>>,
    /// The logs of `--replay`.
    pub logs: Option<Logs>,
    posted: watch::Sender<Posted>,
    last_asked: Mutex<Instant>,
}

impl Board {
    /// Creates the shared state with the first snapshot of the files or the cluster.
    pub fn new(subject: Subject, model: Model, traffic: Option<Arc<Traffic>>) -> Self {
        if let Some(traffic) = &traffic {
            traffic.configure(&model.input.translation);
        }
        let posted = watch::Sender::new(Posted { version: 1, model: Arc::new(model), failure: None });
        Self { subject, traffic, logs: None, posted, last_asked: Mutex::new(Instant::now()) }
    }

    /// Returns the latest snapshot with its version.
    pub fn current(&self) -> Posted {
        self.posted.borrow().clone()
    }

    /// Publishes a new snapshot to the page. If reading it has failed, the last snapshot stays and the failure is shown.
    pub fn publish(&self, read: Result<Model, Notice>) {
        let Posted { model, failure: last_failure, .. } = self.current();
        let (model, failure) = match read {
            Ok(next) => {
                if let Some(traffic) = &self.traffic {
                    traffic.forget_replaced(&model.input.translation, &next.input.translation);
                    traffic.configure(&next.input.translation);
                }
                (Arc::new(next), None)
            }
            Err(failure) if last_failure.as_ref() == Some(&failure) => return,
            Err(failure) => (model, Some(failure)),
        };
        self.posted.send_modify(|posted| *posted = Posted { version: posted.version + 1, model, failure });
    }

    /// Increases the version without a new snapshot, so that open pages fetch their data again.
    pub fn announce(&self) {
        self.posted.send_modify(|posted| posted.version += 1);
    }

    /// Returns the latest snapshot as soon as its version differs from `known`, or unchanged after some seconds.
    pub async fn next(&self, known: u64) -> Posted {
        *self.last_asked.lock().unwrap_or_else(PoisonError::into_inner) = Instant::now();
        let mut receiver = self.posted.subscribe();
        let changed = async { receiver.wait_for(|posted| posted.version != known).await.is_ok() };
        let _ = tokio::time::timeout(WAIT, changed).await;
        self.current()
    }

    /// Returns whether a page is open.
    pub fn is_watched(&self) -> bool {
        self.last_asked.lock().unwrap_or_else(PoisonError::into_inner).elapsed() < IDLE
    }
}
