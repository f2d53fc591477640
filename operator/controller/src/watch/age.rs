//! Finds out when a watch last worked. kube's watcher reports events and errors, but not that a quiet watch was resumed.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::FutureExt;
use http::Request;
use kube::Client;
use kube::client::Body;
use tokio::time::Instant;
use tower::service_fn;

use super::source::Source;
use crate::client::target::{Target, Verb};
use crate::sync::lock;
use crate::telemetry::WatchAge;

/// Time after which the API server is asked to end a watch. kube's watcher gives up one that is silent for five seconds more, and
/// resumes it in both cases. The API server sends a bookmark before the end, so that resuming needs no new list.
pub const WATCH_SECONDS: u32 = 30;

/// The signs of life of one watch. Clones share them.
#[derive(Clone)]
pub struct Liveness {
    /// When the objects were last known to be current.
    pub age: WatchAge,
    /// When the API server accepted the request that is open, unless that has failed since.
    opened: Arc<Mutex<Option<Instant>>>,
    /// What the watch reads.
    pub source: Arc<Source>,
}

impl Liveness {
    /// Creates the signs of life that keep an age up to date.
    pub fn new(age: WatchAge, source: Arc<Source>) -> Self {
        Self { age, opened: Arc::default(), source }
    }

    /// Returns a client for the watcher. Each of its requests shows that the one before has ended.
    pub fn observe(&self, client: Client) -> Client {
        let (this, namespace) = (self.clone(), client.default_namespace().to_owned());
        let service = service_fn(move |request: Request<Body>| {
            let (this, client) = (this.clone(), client.clone());
            let is_watch = Target::of(request.method(), request.uri()).verb == Verb::Watch;
            this.ended();
            async move {
                let response = client.send(request).await?;
                *lock(&this.opened) = (is_watch && response.status().is_success()).then(Instant::now);
                this.source.is_failing.fetch_and(!(is_watch && response.status().is_success()), Relaxed);
                Ok::<_, kube::Error>(response)
            }
            .boxed()
        });
        Client::new(service, namespace)
    }

    /// Notes that the open request has failed, so that its end proves nothing.
    pub fn failed(&self) {
        self.source.is_failing.store(true, Relaxed);
        *lock(&self.opened) = None;
    }

    /// A watch that the API server has ended has delivered all changes. One that ends at once, or by kube's limit on silence, has not.
    fn ended(&self) {
        let regular = Duration::from_secs(1)..Duration::from_secs((WATCH_SECONDS + 5).into());
        if lock(&self.opened).take().is_some_and(|opened| regular.contains(&opened.elapsed())) {
            self.age.reset();
        }
    }
}
