//! The latest model, which one task publishes and the page's requests read.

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
    /// Whether edits of some of the manifests are not followed.
    pub is_read_once: bool,
}

/// The latest model, with its version and any failure to read a newer one.
#[derive(Clone)]
pub struct Posted {
    /// Increases with every change. It begins at 1.
    pub version: u64,
    /// The last model that could be read.
    pub model: Arc<Model>,
    /// Why no newer model could be read.
    pub failure: Option<Notice>,
}

/// The state that the server shares with the tasks that read files, clusters and metrics.
pub struct Board {
    /// What is shown.
    pub subject: Subject,
    /// The live traffic, if there are data planes.
    pub traffic: Option<Arc<Traffic>>,
    /// The logs of `--replay`.
    pub logs: Option<Logs>,
    posted: watch::Sender<Posted>,
    last_asked: Mutex<Instant>,
}

impl Board {
    /// Creates a board with its first model.
    pub fn new(subject: Subject, model: Model, traffic: Option<Arc<Traffic>>) -> Self {
        if let Some(traffic) = &traffic {
            traffic.configure(&model.input.translation);
        }
        let posted = watch::Sender::new(Posted { version: 1, model: Arc::new(model), failure: None });
        Self { subject, traffic, logs: None, posted, last_asked: Mutex::new(Instant::now()) }
    }

    /// Returns the latest state.
    pub fn current(&self) -> Posted {
        self.posted.borrow().clone()
    }

    /// Replaces the model. After a failure, the last model stays.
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

    /// Increases the version without a new model, so that open pages fetch their data again.
    pub fn announce(&self) {
        self.posted.send_modify(|posted| posted.version += 1);
    }

    /// Returns the state as soon as its version is not the known one, or unchanged after some seconds.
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
