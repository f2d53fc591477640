//! Fetches Secrets and ConfigMaps that were not kept when the watch delivered them, and have become referred to since.

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use k8s_openapi::api::core::v1::{ConfigMap, Secret};
use kube::api::{ApiResource, DynamicObject, ListParams};
use kube::{Api, Client};
use postern_common::Backoff;
use postern_translate::kinds::{AnyObject, Kind, ObjectRef, key};
use tokio::sync::{Semaphore, mpsc};
use tokio::task::AbortHandle;
use tokio::time::sleep;

use crate::watch::WatchTarget;
use crate::watch::reflector::{Parsed, parse};

/// Maximum number of requests under way, in all and for one namespace.
const MAX_REQUESTS: usize = 16;
const MAX_REQUESTS_PER_NAMESPACE: usize = 4;
/// The pause after a failed fetch of a Secret or ConfigMap.
const BACKOFF: Backoff =
    Backoff::new(Duration::from_millis(200), Duration::from_secs(5)).with_jitter(0.5..1.0);
/// How many 403s in a row make a fetch count as forbidden. A starting API server briefly refuses what it permits later.
const MAX_REFUSALS: u32 = 5;

/// The Secrets and ConfigMaps that are being fetched.
pub struct Fetches {
    /// The fetches by object. Removing one cancels it.
    pub pending: BTreeMap<ObjectRef, Fetch>,
    client: Client,
    permits: Arc<Semaphore>,
    namespace_permits: BTreeMap<String, Weak<Semaphore>>,
    outcomes_to: mpsc::Sender<(ObjectRef, Outcome)>,
    outcomes: mpsc::Receiver<(ObjectRef, Outcome)>,
}

/// One fetch, which is retried until it succeeds or is dropped.
pub struct Fetch {
    /// Whether the fetch has failed repeatedly.
    pub is_failing: bool,
    /// Whether the API server has kept refusing the fetch.
    pub is_forbidden: bool,
    task: AbortHandle,
}

impl Drop for Fetch {
    fn drop(&mut self) {
        self.task.abort();
    }
}

enum Outcome {
    Fetched(AnyObject),
    Failing { is_forbidden: bool },
}

#[derive(Debug, thiserror::Error)]
enum FetchError {
    #[error(transparent)]
    Api(#[from] kube::Error),
    #[error("the object has changed since the last watch event")]
    OtherVersion,
}

impl Fetches {
    /// Creates a set without fetches.
    pub fn new(client: Client) -> Self {
        let (outcomes_to, outcomes) = mpsc::channel(MAX_REQUESTS);
        let permits = Arc::new(Semaphore::new(MAX_REQUESTS));
        let (pending, namespace_permits) = Default::default();
        Self { pending, client, permits, namespace_permits, outcomes_to, outcomes }
    }

    /// Begins to fetch an object, unless that is under way. Only this resource version is accepted: any later one will come from
    /// the watch, so fetches cannot put the versions of an object out of order.
    pub fn start(&mut self, object: &ObjectRef, version: &str) {
        if self.pending.contains_key(object) {
            return;
        }
        let namespace = &object.1.namespace;
        let own_permits =
            self.namespace_permits.get(namespace).and_then(Weak::upgrade).unwrap_or_else(|| {
                let permits = Arc::new(Semaphore::new(MAX_REQUESTS_PER_NAMESPACE));
                self.namespace_permits.retain(|_, permits| permits.strong_count() > 0);
                self.namespace_permits.insert(namespace.clone(), Arc::downgrade(&permits));
                permits
            });
        let request = Request {
            client: self.client.clone(),
            object: object.clone(),
            version: version.into(),
            permits: [own_permits, Arc::clone(&self.permits)],
        };
        let task = tokio::spawn(request.retry(self.outcomes_to.clone())).abort_handle();
        self.pending.insert(object.clone(), Fetch { is_failing: false, is_forbidden: false, task });
    }

    /// Waits for an object that has been fetched. Returns `None` when a fetch has been marked as failing. It is cancel safe.
    pub async fn next(&mut self) -> Option<(ObjectRef, AnyObject)> {
        match self.outcomes.recv().await? {
            (name, Outcome::Fetched(object)) => Some((name, object)),
            (name, Outcome::Failing { is_forbidden }) => {
                let fetch = self.pending.get_mut(&name)?;
                (fetch.is_failing, fetch.is_forbidden) = (true, is_forbidden);
                None
            }
        }
    }
}

struct Request {
    client: Client,
    object: ObjectRef,
    version: String,
    /// The namespace's permit is acquired first, so that one namespace cannot fill the queue for the global permits.
    permits: [Arc<Semaphore>; 2],
}

impl Request {
    async fn retry(self, outcomes: mpsc::Sender<(ObjectRef, Outcome)>) {
        let (kind, object) = &self.object;
        let mut refusals = 0;
        for failures in 0..u32::MAX {
            let permits = (self.permits[0].acquire().await, self.permits[1].acquire().await);
            // The future of a request is boxed: it is large, and a thousand tasks may wait for a permit.
            let error = match Box::pin(self.send()).await {
                Ok(fetched) => {
                    // The receiver is gone when the operator ends.
                    let _ = outcomes.send((self.object.clone(), Outcome::Fetched(fetched))).await;
                    return;
                }
                Err(error) => error,
            };
            drop(permits);
            if failures == 2 {
                tracing::warn!(
                    kind = kind.as_str(),
                    %object,
                    %error,
                    "cannot fetch the object, will retry: changes that reference it are delayed, and then fail closed"
                );
            }
            let is_refusal =
                matches!(&error, FetchError::Api(kube::Error::Api(status)) if status.code == 403);
            refusals = if is_refusal { refusals + 1 } else { 0 };
            // Tolerate more attempts if the fetch returns another version than the watch has shown: the watch may just lag for a
            // moment.
            if failures >= if matches!(error, FetchError::OtherVersion) { 5 } else { 1 } {
                let outcome = Outcome::Failing { is_forbidden: refusals >= MAX_REFUSALS };
                let _ = outcomes.send((self.object.clone(), outcome)).await;
            }
            sleep(BACKOFF.delay(failures)).await;
        }
    }

    /// Lists the object by its name. Roles that permit the watch permit this, too, also with `resourceNames`, and need no `get`.
    async fn send(&self) -> Result<AnyObject, FetchError> {
        let (kind, name) = &self.object;
        let resource = match *kind {
            Kind::Secret => ApiResource::erase::<Secret>(&()),
            _ => ApiResource::erase::<ConfigMap>(&()),
        };
        let api = Api::<DynamicObject>::namespaced_with(self.client.clone(), &name.namespace, &resource);
        let by_name = ListParams::default().fields(&format!("metadata.name={}", name.name));
        let list = api.list(&by_name).await?;
        let is_wanted = |it: &DynamicObject| {
            key(&it.metadata) == *name && it.metadata.resource_version.as_ref() == Some(&self.version)
        };
        match list.items.into_iter().find(is_wanted).map(|it| parse(WatchTarget::Input(*kind), it)) {
            Some(Parsed::Input(object)) => Ok(object),
            _ => Err(FetchError::OtherVersion),
        }
    }
}
