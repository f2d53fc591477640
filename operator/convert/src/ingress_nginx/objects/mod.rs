//! Turns the rules of hosts into objects: routes with their filters and policies, listeners, backends and ReferenceGrants.

mod backends;
mod listeners;
mod names;
mod origins;
mod routes;
mod streams;

use std::collections::{BTreeMap, BTreeSet};

use postern_api::kinds::{Kind, ObjectRef};
use postern_config::ObjectKey;
use postern_config::monitoring::RouteOrigin;
use serde_json::{Value, json};

use self::backends::Backends;
use self::listeners::Sets;
pub(super) use self::names::{own_name, section};
pub use self::streams::{Stream, streams};
use super::report::Report;
use super::{Cluster, Options};
use crate::json::{items, object};

/// The kinds in the order in which generated objects are applied. A route comes after all that it needs, and a ListenerSet takes
/// its hosts over from other listeners of a shared Gateway only once their routes exist.
const ORDER: [Kind; 14] = [
    Kind::Gateway,
    Kind::ReferenceGrant,
    Kind::XBackend,
    Kind::BackendTlsPolicy,
    Kind::BackendPolicy,
    Kind::OwnFilter,
    Kind::AccessPolicy,
    Kind::RateLimitPolicy,
    Kind::TrafficPolicy,
    Kind::HttpRoute,
    Kind::TlsRoute,
    Kind::TcpRoute,
    Kind::UdpRoute,
    Kind::ListenerSet,
];

/// A Kubernetes object that is generated from Ingresses.
#[derive(Clone, Debug, PartialEq)]
pub struct Converted {
    /// The Ingress that the object was made for; `None` for an object that serves several, such as a Gateway.
    pub ingress: Option<ObjectKey>,
    /// Comments for the user, such as why a rule responds with 500. They can contain any characters, including line breaks.
    pub comments: Vec<String>,
    /// The object's manifest, as JSON.
    pub value: Value,
    /// The Ingress host and paths that an HTTPRoute was made from, if Postern serves it in place of ingress-nginx.
    pub origin: Option<RouteOrigin>,
    /// The `tls.options` that the listener for the host of an HTTPRoute needs.
    pub tls_options: BTreeMap<String, String>,
}

/// Returns the backends, mirrors and authorization services that an object generated from an Ingress sends requests to.
pub fn backends_of(object: &Value) -> impl Iterator<Item = ObjectKey> {
    let of_rules = items(&object["spec"]["rules"]).iter().flat_map(|rule| {
        let mirrors = items(&rule["filters"]).iter().map(|filter| &filter["requestMirror"]["backendRef"]);
        items(&rule["backendRefs"]).iter().chain(mirrors)
    });
    of_rules.chain([&object["spec"]["external"]["backendRef"]]).filter_map(|reference| {
        let namespace = reference["namespace"].as_str().or(object["metadata"]["namespace"].as_str())?;
        Some(ObjectKey::new(namespace, reference["name"].as_str()?))
    })
}

/// The objects that have been generated from Ingresses so far.
pub(super) struct Objects<'a> {
    options: &'a Options,
    all: Vec<Converted>,
    /// The kinds and names that generated objects already have.
    names: BTreeSet<ObjectRef>,
    /// The Ingresses whose annotations have already been copied to a route.
    annotated: BTreeSet<ObjectKey>,
    /// The position in `all` of the filters and policies that more rules can use, by Ingress, kind and `spec`.
    shared: BTreeMap<(ObjectKey, &'static str, String), usize>,
    located: Vec<origins::Located>,
    sets: Sets,
    backends: Backends,
    /// The ReferenceGrants to create: each referenced object and its kind, with the namespaces and kinds that refer to it.
    grants: BTreeMap<(ObjectKey, Kind), BTreeSet<(String, Kind)>>,
}

impl<'a> Objects<'a> {
    pub(super) fn new(options: &'a Options) -> Self {
        Self {
            options,
            all: Vec::new(),
            annotated: BTreeSet::new(),
            names: BTreeSet::new(),
            shared: BTreeMap::new(),
            located: Vec::new(),
            sets: Sets::default(),
            backends: Backends::default(),
            grants: BTreeMap::new(),
        }
    }

    /// Returns all objects, in the order in which they are applied.
    pub(super) fn finish(mut self, cluster: &dyn Cluster, report: &mut Report) -> Vec<Converted> {
        if self.options.mode.writes_manifests {
            self.add_streams(cluster, report);
            self.add_sets();
            self.add_grants();
        }
        self.add_backends();
        // The objects for directly served Ingresses are validated later, when translation reads them.
        for object in self.all.iter().filter(|_| self.options.mode.writes_manifests) {
            let error = postern_api::manifest::validate(&object.value).into_iter().next();
            if let Some((ingress, error)) = object.ingress.as_ref().zip(error) {
                let kind = object.value["kind"].as_str().unwrap_or_default();
                let why = format!("the API server would reject {}: {}", error.path, error.message);
                report.add(ingress, &format!("its {kind}"), crate::Verdict::Unsupported(why));
            }
        }
        self.all.sort_by_cached_key(|object| ORDER.iter().position(|kind| object.value["kind"] == *kind));
        self.all
    }

    /// Adds an object, and returns its position.
    fn push(&mut self, ingress: Option<&ObjectKey>, kind: Kind, key: &ObjectKey, spec: Value) -> usize {
        let value = object(kind, key, spec);
        self.all.push(Converted {
            ingress: ingress.cloned(),
            comments: Vec::new(),
            value,
            origin: None,
            tls_options: BTreeMap::new(),
        });
        self.all.len() - 1
    }

    /// Records a ReferenceGrant from a kind in `namespace` to an object, if the object is in another namespace.
    fn grant(&mut self, from: Kind, namespace: &str, kind: Kind, to: &ObjectKey) {
        if to.namespace != namespace {
            self.grants.entry((to.clone(), kind)).or_default().insert((namespace.into(), from));
        }
    }

    fn add_grants(&mut self) {
        for ((to, kind), all) in std::mem::take(&mut self.grants) {
            for namespace in all.iter().map(|(namespace, _)| namespace).collect::<BTreeSet<_>>() {
                let kinds = all.iter().filter(|(other, _)| other == namespace);
                let from = kinds
                    .map(|(_, from)| json!({ "group": from.group(), "kind": from, "namespace": namespace }));
                let spec = json!({ "from": Vec::from_iter(from), "to": [{ "group": "", "kind": kind, "name": to.name }] });
                let key = self.free_name(
                    Kind::ReferenceGrant,
                    &to.namespace,
                    &format!("{}-for-{namespace}", to.name),
                );
                let index = self.push(None, Kind::ReferenceGrant, &key, spec);
                self.all[index]
                    .comments
                    .push(format!("Check that namespace {namespace} may use {kind} {to}."));
            }
        }
    }
}

/// Sets annotations of an object.
fn annotate<'t>(object: &mut Value, annotations: impl IntoIterator<Item = (&'t str, &'t str)>) {
    for (name, value) in annotations {
        object["metadata"]["annotations"][name] = value.into();
    }
}
