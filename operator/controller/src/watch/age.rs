//! Finds out when a watch last worked. kube's watcher reports events and errors, but not that a quiet watch was resumed.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::FutureExt;
use http::Request;
use http_body_util::BodyExt;
use hyper::body::{Bytes, Frame};
use kube::Client;
use kube::client::Body;
use tokio::time::Instant;
use tower::service_fn;

use super::source::{Source, version_number};
use crate::client::target::{Target, Verb};
use crate::sync::lock;
use crate::telemetry::WatchAge;

/// Time after which the API server is asked to end a watch. kube's watcher gives up one that is silent for five seconds more, and
/// resumes it in both cases. The API server sends a bookmark before the end, so that resuming needs no new list.
pub const WATCH_SECONDS: u32 = 30;

/// Tracks whether one watch still works. Clones share the state.
#[derive(Clone)]
pub struct Liveness {
    /// When the objects were last known to be current.
    pub age: WatchAge,
    /// The watch request that is open, unless it has failed.
    opened: Arc<Mutex<Option<Opened>>>,
    /// The kind and the namespaces that the watch reads.
    pub source: Arc<Source>,
}

/// A watch request that the API server has accepted.
struct Opened {
    at: Instant,
    /// The resource version after which the request has asked for changes.
    version: u64,
    /// Whether the request has received neither an event nor a bookmark.
    is_silent: bool,
}

impl Liveness {
    /// Creates a tracker that keeps `age` up to date.
    pub fn new(age: WatchAge, source: Arc<Source>) -> Self {
        Self { age, opened: Arc::default(), source }
    }

    /// Wraps the watcher's client to observe its requests: each new request shows that the previous one has ended.
    pub fn observe(&self, client: Client) -> Client {
        let (this, namespace) = (self.clone(), client.default_namespace().to_owned());
        let service = service_fn(move |request: Request<Body>| {
            let (this, client) = (this.clone(), client.clone());
            let is_watch = Target::of(request.method(), request.uri()).verb == Verb::Watch;
            let mut fields = request.uri().query().unwrap_or_default().split('&');
            let version = version_number(fields.find_map(|field| field.strip_prefix("resourceVersion=")));
            async move {
                this.ended().await;
                let response = client.send(request).await?;
                let is_open = is_watch && response.status().is_success();
                *lock(&this.opened) =
                    is_open.then(|| Opened { at: Instant::now(), version, is_silent: true });
                this.source.is_failing.fetch_and(!is_open, Relaxed);
                let hear = move |frame: Frame<Bytes>| {
                    // A blank line is no event: the layer `decodable` of our client appends a line break to every watch response.
                    let is_empty = frame.data_ref().is_none_or(|data| data.trim_ascii().is_empty());
                    lock(&this.opened).iter_mut().for_each(|opened| opened.is_silent &= is_empty);
                    frame
                };
                Ok::<_, kube::Error>(response.map(|body| body.map_frame(hear)))
            }
            .boxed()
        });
        Client::new(service, namespace)
    }

    /// Notes that the open watch request has failed, so that its end does not show that the objects are current.
    pub fn failed(&self) {
        self.source.is_failing.store(true, Relaxed);
        *lock(&self.opened) = None;
    }

    /// Marks the objects as current if the watch request that has just ended ran until its regular timeout, since the API server
    /// has then delivered all changes. A request that ends at once, or that kube gives up as silent, proves nothing.
    ///
    /// After a restore of etcd, a watch can wait for a resource version that no longer exists, and silently miss changes. So a
    /// watch without events is restarted if a list shows that the API server is at a lower version.
    async fn ended(&self) {
        let regular = Duration::from_secs(1)..Duration::from_secs((WATCH_SECONDS + 5).into());
        let Some(opened) = lock(&self.opened).take() else { return };
        if !regular.contains(&opened.at.elapsed()) {
            return;
        }
        let newest = if opened.is_silent { self.source.newest_version().await } else { Some(opened.version) };
        match newest {
            Some(newest) if newest < opened.version => self.source.restart(),
            Some(_) => self.age.reset(),
            None => {}
        }
    }
}
