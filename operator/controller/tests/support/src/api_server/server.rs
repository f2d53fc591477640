//! What the fake API server does with a request.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;

use bytes::Bytes;
use futures::{StreamExt, stream};
use http::{Method, Response, StatusCode};
use http_body_util::{BodyExt, StreamBody};
use hyper::body::Frame;
use serde_json::{Value, json};

use super::owners::{FieldOwners, merge};
use super::response::{Answer, failure, not_found, ok};
use super::watches::{Change, Watches, is_in};
use super::{Key, kinds};

/// All objects, and everything that tests can arrange.
#[derive(Default)]
pub struct State {
    /// By plural, namespace and name.
    pub(super) objects: BTreeMap<Key, Value>,
    pub(super) version: u64,
    pub(super) owners: FieldOwners,
    pub(super) watches: Watches,
    /// See [`super::Cluster::lag`].
    pub(super) lag: usize,
    /// See [`super::Cluster::written`].
    pub(super) written: Vec<String>,
    /// Plurals of kinds that are not installed.
    pub(super) missing: BTreeSet<String>,
    /// See [`super::Cluster::serve_only`].
    pub(super) only_versions: BTreeMap<&'static str, &'static str>,
    /// See [`super::Cluster::prune`].
    pub(super) pruned: Vec<&'static str>,
    /// Errors for those who read a kind, by its plural.
    pub(super) hidden: BTreeMap<&'static str, StatusCode>,
    /// The place and the edit of [`super::Cluster::interfere`].
    pub(super) interference: Option<(&'static str, Interference)>,
    /// See [`super::Cluster::admit`].
    pub(super) webhook: Option<(&'static str, Interference)>,
    /// See [`super::Cluster::contest`].
    pub(super) contestant: Option<(&'static str, Interference)>,
    /// See [`super::Cluster::deny`].
    pub(super) denied: Option<&'static str>,
    /// See [`super::Cluster::refuse_images`].
    pub(super) refuses_image: Option<fn(&str, &str) -> bool>,
    /// See [`super::Cluster::hang`].
    pub(super) hanging: Option<&'static str>,
    /// See [`super::Cluster::down`].
    pub(super) is_down: bool,
    /// See [`super::Cluster::serve_crds`].
    pub(super) has_crds: bool,
    /// See [`super::Cluster::install_envoy_gateway`].
    pub(super) has_envoy_gateway: bool,
}

/// What another writer does to an object.
type Interference = Box<dyn FnMut(&mut Value) + Send>;

impl State {
    /// Answers a request.
    pub(super) fn respond(&mut self, method: &Method, path: &str, query: &str, body: Value) -> Answer {
        if self.is_down {
            return failure(StatusCode::SERVICE_UNAVAILABLE, "down");
        }
        if path == "/apis" {
            return self.groups();
        }
        let mut segments: Vec<&str> = path.trim_start_matches('/').split('/').skip(1).collect();
        let versioned = if path.starts_with("/apis/") { 2 } else { 1 };
        let rest = segments.split_off(versioned);
        let api_version = segments.join("/");
        let (namespace, rest) = match rest.as_slice() {
            ["namespaces", namespace, rest @ ..] if !rest.is_empty() => (*namespace, rest),
            rest => ("", rest),
        };
        let Some((plural, rest)) = rest.split_first() else { return self.discover(&api_version) };
        if self.missing.contains(*plural) {
            return failure(StatusCode::NOT_FOUND, "no such kind");
        }
        if self.only_versions.get(*plural).is_some_and(|only| *only != api_version) {
            return failure(StatusCode::NOT_FOUND, "no such version");
        }
        if let Some(error) = self.hidden.get(*plural).filter(|_| rest.is_empty() && method == Method::GET) {
            return failure(*error, "it cannot be read");
        }
        let managed_only = query.contains("labelSelector");
        match rest {
            [] if method == Method::POST => {
                let name = text(&body["metadata"]["name"]);
                self.log_write("POST", &[plural, namespace, &name]);
                let key = [(*plural).to_owned(), namespace.into(), name];
                ok(&self.store(key, body))
            }
            [] if query.contains("watch=true") => {
                let from = query.split('&').find_map(|part| part.strip_prefix("resourceVersion="));
                self.watch(plural, namespace, managed_only, from.and_then(|from| from.parse().ok()))
            }
            [] => self.list(plural, namespace, managed_only),
            [name, sub @ ..] => {
                let key = [(*plural).to_owned(), namespace.into(), (*name).to_owned()];
                let manager = query.split('&').find_map(|part| part.strip_prefix("fieldManager="));
                let applier = manager.filter(|_| query.contains("force=true"));
                let pod = &body["spec"]["template"]["spec"];
                if self
                    .refuses_image
                    .is_some_and(|refuses| refuses(name, &text(&pod["containers"][0]["image"])))
                {
                    return failure(StatusCode::FORBIDDEN, "the image is not signed");
                }
                if query.contains("dryRun=All") && self.denied != Some(*plural) {
                    return ok(&body);
                }
                self.one(method, key, sub.first() == Some(&"status"), applier, body)
            }
        }
    }

    fn one(
        &mut self,
        method: &Method,
        key: Key,
        is_status: bool,
        applier: Option<&str>,
        body: Value,
    ) -> Answer {
        let is_apply = applier.is_some();
        if method == Method::GET {
            return match self.objects.get(&key) {
                Some(object) => ok(object),
                None => self.crd(&key).map_or_else(|| not_found(&key), |crd| ok(&crd)),
            };
        }
        let place = if is_status { "status" } else { "" };
        self.log_write(method.as_str(), &[&key[0], &key[1], &key[2], place]);
        if is_apply && self.denied == Some(&key[0]) {
            return failure(StatusCode::FORBIDDEN, "exceeded quota");
        }
        if method == Method::DELETE {
            let Some(present) = self.objects.get(&key) else { return not_found(&key) };
            let uid = &body["preconditions"]["uid"];
            if !uid.is_null() && *uid != present["metadata"]["uid"] {
                return failure(StatusCode::CONFLICT, "the object has another uid");
            }
            self.delete(&key);
            return ok(&json!({ "kind": "Status", "status": "Success" }));
        }
        let written = format!("{}{}", key[0], if is_status { "/status" } else { "" });
        if let Some((_, mut edit)) = self.interference.take_if(|(place, _)| *place == written) {
            let mut object = self.objects[&key].clone();
            edit(&mut object);
            self.store(key.clone(), object);
        }
        let before = self.objects.get(&key).cloned();
        let Some(before) = before.or_else(|| is_apply.then(|| json!({}))) else {
            return not_found(&key);
        };
        let wanted = &body["metadata"]["resourceVersion"];
        let uid = &body["metadata"]["uid"];
        let is_another = !uid.is_null() && *uid != before["metadata"]["uid"];
        if is_another || !wanted.is_null() && *wanted != before["metadata"]["resourceVersion"] {
            return failure(StatusCode::CONFLICT, "the object has been modified");
        }
        let mut after = before.clone();
        if is_status {
            merge(&mut after["status"], &body["status"]);
            if let Some(status) = after["status"].as_object_mut() {
                status.retain(|field, _| !self.pruned.contains(&field.as_str()));
            }
            wrote_status(&mut after, "postern");
        } else if method == Method::PUT {
            after = body;
        } else if let Some(applier) = applier {
            self.owners.apply(&key, applier, &body, &mut after);
        } else {
            merge(&mut after, &body);
        }
        if let Some((_, rewrite)) = self.webhook.as_mut().filter(|(plural, _)| is_apply && key[0] == *plural)
        {
            rewrite(&mut after);
        }
        let stored = self.store(key.clone(), after);
        if let Some((_, edit)) = self.contestant.as_mut().filter(|(plural, _)| is_apply && key[0] == *plural)
        {
            let mut object = stored.clone();
            edit(&mut object);
            self.store(key, object);
        }
        ok(&stored)
    }

    /// Stores an object and notifies watchers; one that does not change keeps its version.
    pub(super) fn store(&mut self, key: Key, mut object: Value) -> Value {
        let before = self.objects.get(&key).cloned();
        let metadata = &mut object["metadata"];
        metadata["name"] = key[2].as_str().into();
        if !key[1].is_empty() {
            metadata["namespace"] = key[1].as_str().into();
        }
        if metadata["uid"].is_null() {
            metadata["uid"] = format!("uid-{}", self.version + 1).into();
            if kinds::has_generation(&key[0]) {
                metadata["generation"] = 1.into();
            }
        }
        if let Some(before) = &before {
            object["metadata"]["resourceVersion"] = before["metadata"]["resourceVersion"].clone();
            if object == *before {
                return object;
            }
            // EndpointSlices have no spec.
            if ["endpoints", "ports", "spec"].iter().any(|part| object[part] != before[part]) {
                object["metadata"]["generation"] =
                    (before["metadata"]["generation"].as_i64().unwrap_or_default() + 1).into();
            }
        }
        if !object["metadata"]["deletionTimestamp"].is_null() && !has_finalizers(&object) {
            self.remove(&key);
            return object;
        }
        self.version += 1;
        object["metadata"]["resourceVersion"] = self.version.to_string().into();
        self.watches.notify(Change {
            version: self.version,
            key: key.clone(),
            before,
            after: Some(object.clone()),
        });
        self.objects.insert(key, object.clone());
        object
    }

    /// Deletes an object, or marks it as deleted until it has no finalizers.
    pub(super) fn delete(&mut self, key: &Key) {
        let Some(mut object) = self.objects.get(key).cloned() else { return };
        if !has_finalizers(&object) {
            self.remove(key);
        } else if object["metadata"]["deletionTimestamp"].is_null() {
            let generation = object["metadata"]["generation"].as_i64().unwrap_or_default();
            object["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z".into();
            object["metadata"]["generation"] = (generation + 1).into();
            self.store(key.clone(), object);
        }
    }

    fn remove(&mut self, key: &Key) {
        if let Some(object) = self.objects.remove(key) {
            self.version += 1;
            self.owners.forget(key);
            let change =
                Change { version: self.version, key: key.clone(), before: Some(object), after: None };
            self.watches.notify(change);
        }
    }

    fn watch(&mut self, plural: &str, namespace: &str, managed_only: bool, since: Option<u64>) -> Answer {
        let newest = self.version;
        let events =
            since.and_then(|since| self.watches.open(plural, namespace, managed_only, since, newest));
        let Some(events) = events else {
            let status = json!({ "kind": "Status", "status": "Failure", "message": "too old", "reason": "Expired", "code": 410 });
            return ok(&json!({ "type": "ERROR", "object": status }));
        };
        let lines = stream::unfold(events, |mut events| async move { Some((events.recv().await?, events)) });
        Response::new(BodyExt::boxed(SyncBody::of(lines)))
    }

    fn list(&self, plural: &str, namespace: &str, managed_only: bool) -> Answer {
        let mut objects: BTreeMap<_, _> = self.objects.iter().filter(|(key, _)| key[0] == plural).collect();
        let version = self.watches.rewind(self.lag, plural, &mut objects).unwrap_or(self.version);
        objects.retain(|key, _| is_in(namespace, key));
        let items = objects.into_values().filter(|object| !managed_only || is_managed(object));
        ok(&json!({ "apiVersion": "v1", "kind": "List", "items": Vec::from_iter(items),
            "metadata": { "resourceVersion": version.to_string() } }))
    }

    /// Lists the group of Envoy Gateway, if it is installed. The operator asks for the other groups by name.
    fn groups(&self) -> Answer {
        let version = json!({ "groupVersion": "gateway.envoyproxy.io/v1alpha1", "version": "v1alpha1" });
        let group =
            self.has_envoy_gateway.then(|| json!({ "name": "gateway.envoyproxy.io", "versions": [version] }));
        ok(&json!({ "apiVersion": "v1", "kind": "APIGroupList", "groups": Vec::from_iter(group) }))
    }

    fn discover(&self, api_version: &str) -> Answer {
        let mut kinds = kinds::of_version(api_version);
        kinds.retain(|(_, plural)| !self.only_versions.contains_key(plural));
        let moved = self.only_versions.iter().filter(|(_, only)| **only == api_version);
        kinds.extend(moved.map(|(plural, _)| (kinds::of_gateway_api(plural), *plural)));
        kinds.retain(|(_, plural)| !self.missing.contains(*plural));
        if kinds.is_empty() {
            return failure(StatusCode::NOT_FOUND, "no such version");
        }
        let resources = kinds.iter().map(|(kind, plural)| {
            json!({ "kind": kind, "name": plural, "namespaced": true, "singularName": "", "verbs": ["list", "watch"] })
        });
        ok(
            &json!({ "kind": "APIResourceList", "groupVersion": api_version, "resources": Vec::from_iter(resources) }),
        )
    }

    fn log_write(&mut self, method: &str, place: &[&str]) {
        if !["leases", "events"].contains(&place[0]) {
            let place: Vec<&str> = place.iter().filter(|it| !it.is_empty()).copied().collect();
            self.written.push(format!("{method} {}", place.join("/")));
        }
    }
}

/// A body of lines that is `Sync`, as boxed bodies have to be.
struct SyncBody;

impl SyncBody {
    fn of(
        lines: impl futures::Stream<Item = Bytes> + Send + Sync + 'static,
    ) -> StreamBody<impl futures::Stream<Item = Result<Frame<Bytes>, Infallible>> + Send + Sync> {
        StreamBody::new(lines.map(|line| Ok(Frame::data(line))))
    }
}

/// Notes who wrote the status of an object last.
pub fn wrote_status(object: &mut Value, manager: &str) {
    object["metadata"]["managedFields"] =
        json!([{ "manager": manager, "operation": "Update", "subresource": "status", "fieldsV1": {} }]);
}

fn has_finalizers(object: &Value) -> bool {
    object["metadata"]["finalizers"].as_array().is_some_and(|finalizers| !finalizers.is_empty())
}

/// Returns whether an object has our label.
pub fn is_managed(object: &Value) -> bool {
    object["metadata"]["labels"]["app.kubernetes.io/managed-by"] == "postern"
}

/// Returns a string; empty if the value is none.
pub fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().into()
}
