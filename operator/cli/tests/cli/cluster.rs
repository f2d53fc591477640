//! An API server that has the objects of some manifests, for commands that read a cluster.

use std::collections::BTreeSet;
use std::fs;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;

use axum::body::Bytes;
use axum::http::{StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use axum::{Json, Router};
use postern_translate::kinds::Kind;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::runtime::Runtime;

/// Kinds beside those that translation reads, with their group and version.
const OTHER_KINDS: [(&str, &str); 2] = [("v1", "ServiceAccount"), ("apps/v1", "Deployment")];

/// A running API server, stopped on drop.
pub struct Cluster {
    /// A kubeconfig whose context has the namespace `shop`.
    pub kubeconfig: PathBuf,
    _runtime: Runtime,
}

struct State {
    objects: Vec<Value>,
    /// Whether a path may be requested, or an account do something: `ACCOUNT VERB RESOURCE`.
    permits: fn(&str) -> bool,
}

impl Cluster {
    /// Starts it. The Gateway API is installed if the manifests have the CRD of Gateways.
    pub fn start(name: &str, manifests: &str, permits: fn(&str) -> bool) -> Self {
        let runtime = Runtime::new().expect("a runtime");
        let objects = serde_saphyr::from_multiple(manifests).expect("the fixture is YAML");
        let state = Arc::new(State { objects, permits });
        let app =
            Router::new().fallback(move |uri: Uri, body: Bytes| async move { state.answer(&uri, &body) });
        let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0")).expect("a free port");
        let address = listener.local_addr().expect("an address");
        runtime.spawn(async move { axum::serve(listener, app).await });
        let kubeconfig = std::env::temp_dir().join(format!("postern-{name}-{}.json", std::process::id()));
        fs::write(&kubeconfig, config(address).to_string()).expect("a file can be written");
        Self { kubeconfig, _runtime: runtime }
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        let _ = fs::remove_file(&self.kubeconfig);
    }
}

fn config(address: SocketAddr) -> Value {
    json!({
        "apiVersion": "v1", "kind": "Config", "current-context": "test",
        "contexts": [{ "name": "test", "context": { "cluster": "test", "user": "test", "namespace": "shop" } }],
        "clusters": [{ "name": "test", "cluster": { "server": format!("http://{address}") } }],
        "users": [{ "name": "test", "user": {} }],
    })
}

impl State {
    fn answer(&self, uri: &Uri, body: &[u8]) -> Response {
        let path = uri.path();
        if path == "/version" {
            return self.version();
        }
        if path == "/apis" {
            return self.groups();
        }
        let mut segments = path.trim_matches('/').split('/');
        let group = if segments.next() == Some("apis") { segments.next() } else { None };
        let version = segments.next().unwrap_or_default();
        let api_version = group.map_or(version.to_owned(), |group| format!("{group}/{version}"));
        let rest: Vec<&str> = segments.collect();
        match rest.as_slice() {
            [] => self.discover(&api_version),
            _ if !(self.permits)(path) => failure(StatusCode::FORBIDDEN, "Forbidden"),
            ["subjectaccessreviews"] => self.review(body),
            ["namespaces", _, "pods", name, "log"] => self.of_pod(name, "log"),
            ["namespaces", _, "pods", name, "proxy", "metrics"] => {
                self.of_pod(name.trim_end_matches(":15021"), "metrics")
            }
            ["namespaces", namespace, plural, name @ ..] => {
                self.read(&api_version, plural, [Some(namespace), name.first()], labels(uri))
            }
            [plural, name @ ..] => self.read(&api_version, plural, [None, name.first()], labels(uri)),
        }
    }

    /// Tells the version that a document of the kind `Version` has.
    fn version(&self) -> Response {
        let Some(version) = self.objects.iter().find(|it| it["kind"] == "Version") else {
            return failure(StatusCode::NOT_FOUND, "NotFound");
        };
        Json(json!({ "gitVersion": version["gitVersion"] })).into_response()
    }

    /// Returns the version and the kind of each object of another vendor.
    fn foreign_kinds(&self) -> BTreeSet<(&str, &str)> {
        let kinds =
            self.objects.iter().filter_map(|it| Some((it["apiVersion"].as_str()?, it["kind"].as_str()?)));
        let is_foreign =
            |group: &str| group.contains('.') && !group.ends_with("k8s.io") && group != "postern.dev";
        kinds
            .filter(|(version, _)| version.split_once('/').is_some_and(|(group, _)| is_foreign(group)))
            .collect()
    }

    /// Lists the groups of other vendors.
    fn groups(&self) -> Response {
        let versions = BTreeSet::from_iter(self.foreign_kinds().into_iter().map(|(version, _)| version));
        let groups = versions.into_iter().filter_map(|it| {
            let (name, version) = it.split_once('/')?;
            Some(json!({ "name": name, "versions": [{ "groupVersion": it, "version": version }] }))
        });
        Json(json!({ "kind": "APIGroupList", "apiVersion": "v1", "groups": Vec::from_iter(groups) }))
            .into_response()
    }

    fn discover(&self, api_version: &str) -> Response {
        let has_gateways =
            self.objects.iter().any(|it| it["metadata"]["name"] == "gateways.gateway.networking.k8s.io");
        let of_table = Kind::all().flat_map(|kind| {
            let is_installed = has_gateways || !kind.group().starts_with("gateway.");
            let group = if kind.group().is_empty() { String::new() } else { format!("{}/", kind.group()) };
            // A kind with objects is served in their version alone, as with the CRDs of an older bundle.
            let object = self.objects.iter().find(|it| it["kind"] == kind);
            let only = object.and_then(|it| it["apiVersion"].as_str()?.rsplit('/').next());
            let versions =
                kind.versions().iter().filter(move |it| is_installed && only.is_none_or(|only| only == **it));
            versions.map(move |version| (format!("{group}{version}"), kind.as_str()))
        });
        let others = OTHER_KINDS
            .into_iter()
            .chain(self.foreign_kinds())
            .map(|(version, kind)| (version.to_owned(), kind));
        let kinds = others.chain(Vec::from_iter(of_table)).filter(|(version, _)| version == api_version);
        let resources = Vec::from_iter(kinds.map(|(_, kind)| {
            json!({ "kind": kind, "name": plural_of(kind), "singularName": "", "namespaced": true, "verbs": ["list"] })
        }));
        if resources.is_empty() && !self.objects.iter().any(|it| it["apiVersion"] == api_version) {
            return failure(StatusCode::NOT_FOUND, "NotFound");
        }
        let list = json!({ "kind": "APIResourceList", "groupVersion": api_version, "resources": resources });
        Json(list).into_response()
    }

    /// Returns the object of a namespace and name, or the list of all that fit.
    fn read(
        &self,
        api_version: &str,
        plural: &str,
        [namespace, name]: [Option<&&str>; 2],
        labels: Vec<(String, String)>,
    ) -> Response {
        let is_wanted = |it: &&Value| {
            let metadata = &it["metadata"];
            it["apiVersion"] == api_version
                && it["kind"].as_str().is_some_and(|kind| plural_of(kind) == plural)
                && namespace.is_none_or(|namespace| metadata["namespace"] == **namespace)
                && name.is_none_or(|name| metadata["name"] == **name)
                && labels.iter().all(|(label, value)| metadata["labels"][label] == *value)
        };
        let found = Vec::from_iter(self.objects.iter().filter(is_wanted));
        // A conversion webhook that fails for one object fails the list.
        if found.iter().any(|it| it["metadata"]["annotations"]["unconvertible"].is_string()) {
            return failure(StatusCode::INTERNAL_SERVER_ERROR, "InternalError");
        }
        match (name, found.first()) {
            (Some(_), Some(object)) => Json(object).into_response(),
            (Some(_), None) => failure(StatusCode::NOT_FOUND, "NotFound"),
            (None, _) => {
                let list = json!({ "kind": "List", "apiVersion": "v1", "metadata": {}, "items": found });
                Json(list).into_response()
            }
        }
    }

    /// Returns the `log` or the `metrics` of a pod, which it has as annotations. A log ends at once, also for somebody who follows it.
    fn of_pod(&self, pod: &str, annotation: &str) -> Response {
        let metadata = self.objects.iter().map(|it| &it["metadata"]).find(|it| it["name"] == pod);
        let text = metadata.and_then(|metadata| metadata["annotations"][annotation].as_str());
        text.unwrap_or_default().to_owned().into_response()
    }

    /// Answers a SubjectAccessReview.
    fn review(&self, body: &[u8]) -> Response {
        let mut review: Value = serde_json::from_slice(body).expect("the client sends JSON");
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let attributes = &review["spec"]["resourceAttributes"];
        let action =
            [&review["spec"]["user"], &attributes["verb"], &attributes["resource"]].map(text).join(" ");
        review["status"] = json!({ "allowed": (self.permits)(&action) });
        Json(review).into_response()
    }
}

/// Returns the labels that a request selects by.
fn labels(uri: &Uri) -> Vec<(String, String)> {
    let query = uri.query().unwrap_or_default().replace("%2F", "/").replace("%3D", "=").replace("%2C", ",");
    let selector = query.split('&').find_map(|part| part.strip_prefix("labelSelector="));
    let pairs = selector.into_iter().flat_map(|selector| selector.split(','));
    pairs.filter_map(|pair| pair.split_once('=').map(|(label, value)| (label.into(), value.into()))).collect()
}

fn failure(code: StatusCode, reason: &str) -> Response {
    let status = json!({ "kind": "Status", "apiVersion": "v1", "status": "Failure", "metadata": {}, "message": "refused",
        "reason": reason, "code": code.as_u16() });
    (code, Json(status)).into_response()
}

fn plural_of(kind: &str) -> String {
    let kind = kind.to_lowercase();
    match kind.strip_suffix('y') {
        Some(stem) if !stem.ends_with('a') => format!("{stem}ies"),
        _ if kind.ends_with('s') => format!("{kind}es"),
        _ => format!("{kind}s"),
    }
}
