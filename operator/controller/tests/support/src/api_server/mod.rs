//! An API server in memory for tests: objects, versions, watches, server-side apply, conflicts, and a log of writes.

mod backup;
mod controllers;
mod crds;
mod kinds;
mod owners;
mod response;
mod server;
mod wait;
mod watches;

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

pub use backup::Backup;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use futures::FutureExt;
use futures::future::{self, BoxFuture};
use http::{Method, Request, StatusCode};
use http_body_util::BodyExt;
use kube::Client;
use kube::client::Body;
pub use response::{Answer, failure};
use serde_json::Value;
pub use server::is_managed;
use server::{State, text, wrote_status};

/// The plural of an object's kind, its namespace and its name. The namespace of a cluster-scoped object is empty.
pub type Key = [String; 3];

/// The metadata that `kubectl apply` leaves as it is.
const KEPT_METADATA: [&str; 5] = ["deletionTimestamp", "finalizers", "generation", "managedFields", "uid"];

/// A fake cluster. Clones share it.
#[derive(Clone, Default)]
pub struct Cluster(Arc<Mutex<State>>);

impl Cluster {
    /// Returns a client of it.
    pub fn client(&self) -> Client {
        let this = self.clone();
        let service = tower::service_fn(move |request: Request<Body>| this.clone().answer(request));
        Client::new(service, "default")
    }

    /// Creates or replaces objects, as `kubectl apply` would.
    pub fn put(&self, yaml: &str) {
        let documents: Vec<Value> = serde_saphyr::from_multiple(yaml).expect("the test's YAML is right");
        documents.into_iter().for_each(|object| self.put_object(object));
    }

    /// The same with one object.
    pub fn put_object(&self, mut object: Value) {
        let plural = kinds::plural(&text(&object["kind"])).to_owned();
        let key = [plural, text(&object["metadata"]["namespace"]), text(&object["metadata"]["name"])];
        // The API server returns these as `data`.
        let texts = object.as_object_mut().and_then(|object| object.remove("stringData"));
        for (name, text) in texts.iter().filter_map(Value::as_object).flatten() {
            object["data"][name] = STANDARD.encode(text.as_str().unwrap_or_default()).into();
        }
        let mut state = self.state();
        if let Some(before) = state.objects.get(&key) {
            let kept = KEPT_METADATA.iter().filter_map(|field| Some((field, before["metadata"].get(field)?)));
            kept.for_each(|(field, value)| object["metadata"][field] = value.clone());
            object["status"] = before["status"].clone();
        }
        state.store(key, object);
    }

    /// Edits an object, as another controller would.
    pub fn change(&self, plural: &str, namespace: &str, name: &str, change: impl FnOnce(&mut Value)) {
        let key = [plural.into(), namespace.into(), name.into()];
        let mut object = self.get(plural, namespace, name);
        let status = object["status"].clone();
        change(&mut object);
        if object["status"] != status {
            wrote_status(&mut object, "other");
        }
        self.state().store(key, object);
    }

    /// Deletes an object; one with finalizers stays until they are removed.
    pub fn remove(&self, plural: &str, namespace: &str, name: &str) {
        self.state().delete(&[plural.into(), namespace.into(), name.into()]);
    }

    /// Returns an object; null if it does not exist.
    pub fn get(&self, plural: &str, namespace: &str, name: &str) -> Value {
        let key = [plural.to_owned(), namespace.into(), name.into()];
        self.state().objects.get(&key).cloned().unwrap_or_default()
    }

    /// Returns all objects of a kind, by its plural.
    pub fn all(&self, plural: &str) -> Vec<Value> {
        let state = self.state();
        let all = state.objects.iter().filter(|(key, _)| key[0] == plural);
        all.map(|(_, object)| object.clone()).collect()
    }

    /// Returns all objects.
    pub fn objects(&self) -> BTreeMap<Key, Value> {
        self.state().objects.clone()
    }

    /// Takes the log of writes: `METHOD plural/namespace/name[/status]`. Leases and Events are left out.
    pub fn written(&self) -> Vec<String> {
        std::mem::take(&mut self.state().written)
    }

    /// Uninstalls a kind, by its plural, or installs it again.
    pub fn uninstall(&self, plural: &str, is_missing: bool) {
        let mut state = self.state();
        if is_missing {
            state.missing.insert(plural.into())
        } else {
            state.missing.remove(plural)
        };
    }

    /// Lets discovery list the SecurityPolicies of Envoy Gateway.
    pub fn install_envoy_gateway(&self) {
        self.state().has_envoy_gateway = true;
    }

    /// Serves a kind of the Gateway API, by its plural, in this API version alone, as the CRDs of another bundle do.
    pub fn serve_only(&self, plural: &'static str, api_version: &'static str) {
        let mut state = self.state();
        state.only_versions.insert(plural, api_version);
        state.watches.close(Some(plural));
    }

    /// Drops a field from every status that is written, as the API server does when the CRD does not have it.
    pub fn prune(&self, field: &'static str) {
        self.state().pruned.push(field);
    }

    /// Refuses to list and watch a kind, by its plural, or permits it again.
    pub fn forbid(&self, plural: &'static str, is_forbidden: bool) {
        self.hide(plural, is_forbidden.then_some(StatusCode::FORBIDDEN));
    }

    /// Answers lists and watches of a kind, by its plural, with an error, or as usual again.
    pub fn hide(&self, plural: &'static str, error: Option<StatusCode>) {
        let mut state = self.state();
        state.hidden.remove(plural);
        state.hidden.extend(error.map(|error| (plural, error)));
        state.watches.close(Some(plural));
    }

    /// Edits an object just before the next write to `PLURAL` or `PLURAL/status`.
    pub fn interfere(&self, place: &'static str, edit: impl FnMut(&mut Value) + Send + 'static) {
        self.state().interference = Some((place, Box::new(edit)));
    }

    /// Rewrites every object of a kind, by its plural, that is applied, as a mutating admission webhook does.
    pub fn admit(&self, plural: &'static str, rewrite: impl FnMut(&mut Value) + Send + 'static) {
        self.state().webhook = Some((plural, Box::new(rewrite)));
    }

    /// Changes objects of a kind, by its plural, right after each apply, as a controller does that wants something else.
    pub fn contest(&self, plural: &'static str, edit: impl FnMut(&mut Value) + Send + 'static) {
        self.state().contestant = Some((plural, Box::new(edit)));
    }

    /// Forbids to apply objects of a kind, by its plural.
    pub fn deny(&self, plural: Option<&'static str>) {
        self.state().denied = plural;
    }

    /// Forbids to write a Deployment if `refuses` holds for its name and its image, as an admission webhook does.
    pub fn refuse_images(&self, refuses: fn(&str, &str) -> bool) {
        self.state().refuses_image = Some(refuses);
    }

    /// Leaves writes in a namespace without an answer, as with an admission webhook that hangs.
    pub fn hang(&self, namespace: &'static str) {
        self.state().hanging = Some(namespace);
    }

    /// Ends all watches, and answers 503 while it is down.
    pub fn down(&self, is_down: bool) {
        let mut state = self.state();
        state.is_down = is_down;
        state.watches.close(None);
    }

    /// Forgets the history, as etcd does every few minutes, and keeps the changes from now on: until it is forgotten again, watches can
    /// be resumed and lists can be old. Without a history, and from before it, `410 Gone` is the answer to a watch.
    pub fn compact(&self) {
        let mut state = self.state();
        let version = state.version;
        state.watches.compact(version);
    }

    /// Closes all watches, as the API server does after some minutes, or when it is replaced.
    pub fn close_watches(&self) {
        self.state().watches.close(None);
    }

    /// Lets all open watches go silent: they get no more events, and never end. New watches work.
    pub fn silence_watches(&self) {
        self.state().watches.silence();
    }

    /// Sends no more events until [`Self::release_events`], as an API server does that lags behind.
    pub fn hold_events(&self) {
        self.state().watches.is_held = true;
    }

    /// Sends all events that wait, each so many times. Clients have to stand more than one: they get the state of an object again
    /// whenever they resume a watch at an older version.
    pub fn release_events(&self, times: usize) {
        self.state().watches.release(times);
    }

    /// Sends a bookmark to all watches, which may have seen no event for long. They can be resumed from there.
    pub fn bookmark(&self) {
        let mut state = self.state();
        let version = state.version;
        state.watches.bookmark(version);
    }

    /// Answers lists as they were so many changes ago, as an API server does whose cache lags behind (kubernetes#59848).
    pub fn lag(&self, changes: usize) {
        self.state().lag = changes;
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().expect("no test panics in here")
    }

    /// Answers a request.
    pub fn answer(self, request: Request<Body>) -> BoxFuture<'static, Result<Answer, Infallible>> {
        async move {
            let (parts, body) = request.into_parts();
            let body = body.collect().await.map(|body| body.to_bytes()).unwrap_or_default();
            let body: Value = serde_json::from_slice(&body).unwrap_or_default();
            let query = parts.uri.query().unwrap_or_default().to_owned();
            let hanging = self.state().hanging.map(|namespace| format!("/namespaces/{namespace}/"));
            if parts.method != Method::GET && hanging.is_some_and(|part| parts.uri.path().contains(&part)) {
                future::pending::<()>().await;
            }
            let mut state = self.state();
            let number = state.watches.opened;
            let answer = state.respond(&parts.method, parts.uri.path(), &query, body);
            let seconds =
                query.split('&').find_map(|part| part.strip_prefix("timeoutSeconds=")?.parse().ok());
            if let Some(seconds) = seconds.filter(|_| state.watches.opened > number) {
                tokio::spawn(self.clone().expire_watch(number, Duration::from_secs(seconds)));
            }
            Ok(answer)
        }
        .boxed()
    }

    /// Ends a watch after the time that its client has asked for.
    async fn expire_watch(self, number: u64, time: Duration) {
        tokio::time::sleep(time).await;
        let mut state = self.state();
        let version = state.version;
        state.watches.expire(number, version);
    }
}
