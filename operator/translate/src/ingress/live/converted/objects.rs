//! Reads the objects that the converter has made from Ingresses. No API server has validated them, so that is done here, and the
//! routes that depend on an invalid one respond with 500.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::kinds::{AnyObject, Kind};
use postern_api::manifest;
use postern_config::monitoring::RouteOrigin;
use postern_config::{ObjectKey, Provenance, RouteKind, RouteName};
use postern_convert::accepted::{Accepted, Check};
use postern_convert::ingress_nginx::backends_of;
use postern_convert::json::{items, key_of};
use serde_json::Value;

use super::groups::Members;
use crate::ingress::live::paths;
use crate::inputs::merged::KINDS;
use crate::refusal::{Reason, Refusal};

/// An object that an Ingress has been converted into.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Object {
    /// The kind of `object`.
    pub(crate) kind: Kind,
    /// The parsed object.
    pub(crate) object: AnyObject,
    /// The routes of which at least one has to be served for this object to be in force. Only objects that could affect other
    /// routes have such a list: a policy for a Service, and a TLSRoute.
    pub(super) needs: Option<Vec<RouteName>>,
    /// For an HTTPRoute, the Ingress and the paths that it was made from, which metrics and the access log name.
    pub(crate) origin: Option<Arc<RouteOrigin>>,
}

/// The objects that were made from a group of Ingresses, and the errors that make paths respond with 500. Each entry starts with
/// the name of its Ingress.
pub(super) type Read = (Vec<(ObjectKey, Object)>, Vec<(ObjectKey, Refusal)>);

/// Parses the objects made from a group of Ingresses. Fails if the matches of a route are unknown, so that none can be served.
pub(super) fn read(values: &[Value], ingresses: &Members<'_>, accepted: &Accepted) -> Result<Read, Refusal> {
    let routes = Routes::new(values);
    let (mut objects, mut refusals, mut failing) = (Vec::new(), Vec::new(), BTreeSet::new());
    for value in values {
        let (key, kind) = (key_of(value), value["kind"].as_str().and_then(Kind::find));
        let kind = kind.filter(|kind| KINDS.contains(kind));
        let owner = key.ingress().and_then(|owner| ingresses.get_key_value(&owner));
        let (Some(kind), Some((owner, ingress))) = (kind, owner) else {
            return Err(invalid("object", &format!("`{key}` belongs to no Ingress")));
        };
        let parsed = AnyObject::parse(kind, value);
        let validate = || manifest::validate(&with_valid_names(value)).into_iter().next().map_or(Ok(()), Err);
        let error = Check { accepted, name: "served", exempts_converted: true }.once(value, validate).err();
        let error = error.map(|it| format!("{}: {}", it.path, it.message));
        let error = error.or_else(|| parsed.as_ref().err().map(ToString::to_string));
        let is_http_route = kind == Kind::HttpRoute;
        if let Some(error) = &error {
            if is_http_route && parsed.is_err() {
                return Err(invalid(kind.as_str(), error));
            }
            let of_owner = routes.all.iter().filter(|route| route.ingress().as_ref() == Some(*owner));
            let users = BTreeSet::from_iter(of_owner.chain(routes.users(value)));
            let owners = BTreeSet::from_iter(users.iter().filter_map(|route| route.ingress()));
            refusals.extend(owners.into_iter().map(|owner| (owner, invalid(kind.as_str(), error))));
            failing.extend(users);
        }
        let Some(object) = parsed.ok().filter(|_| error.is_none() || is_http_route) else { continue };
        let metadata = ObjectMeta {
            name: Some(key.name.clone()),
            namespace: Some(key.namespace.clone()),
            creation_timestamp: ingress.metadata.creation_timestamp.clone(),
            ..ObjectMeta::default()
        };
        let object =
            Object { kind, object: object.with_metadata(metadata), needs: routes.needs(value), origin: None };
        objects.push((ObjectKey::clone(owner), object));
    }
    for (_, it) in objects.iter_mut().filter(|(_, it)| failing.contains(&it.object.key())) {
        if let AnyObject::HttpRoute(route) = &mut it.object {
            paths::close(Arc::make_mut(route));
        }
    }
    // A connection that is passed through cannot get a 500.
    let closed = BTreeSet::from_iter(refusals.iter().map(|(owner, _)| owner));
    objects.retain(|(owner, it)| it.kind != Kind::TlsRoute || !closed.contains(owner));
    Ok((objects, refusals))
}

fn invalid(kind: &str, error: &str) -> Refusal {
    Reason::UnsupportedValue.because(format!(
        "paths return 500, because the annotations are converted into an invalid {kind} ({error}): change the annotation that \
         this value comes from, which `postern from-ingress` shows"
    ))
}

/// Returns a copy in which the names of objects made from Ingresses are replaced by valid Kubernetes names, for validation.
fn with_valid_names(value: &Value) -> Value {
    match value {
        Value::Array(items) => items.iter().map(with_valid_names).collect(),
        Value::Object(fields) => {
            let field = |(name, value): (&String, &Value)| match value.as_str() {
                Some(text) if name == "name" && Provenance::of(text).is_converted() => {
                    let hash = BuildHasherDefault::<DefaultHasher>::new().hash_one(text);
                    (name.clone(), format!("ingress-{hash}").into())
                }
                _ => (name.clone(), with_valid_names(value)),
            };
            Value::Object(fields.iter().map(field).collect())
        }
        other => other.clone(),
    }
}

/// The HTTPRoutes that were made from a group of Ingresses.
#[derive(Default)]
struct Routes<'v> {
    all: BTreeSet<ObjectKey>,
    /// The routes by the names of their backends, mirrors and authorization services.
    by_backend: BTreeMap<ObjectKey, BTreeSet<ObjectKey>>,
    by_host: BTreeMap<&'v str, BTreeSet<ObjectKey>>,
}

impl<'v> Routes<'v> {
    fn new(values: &'v [Value]) -> Self {
        let mut routes = Self::default();
        for value in values.iter().filter(|value| value["kind"] == Kind::HttpRoute) {
            let (key, spec) = (key_of(value), &value["spec"]);
            for backend in backends_of(value) {
                routes.by_backend.entry(backend).or_default().insert(key.clone());
            }
            for host in items(&spec["hostnames"]).iter().filter_map(Value::as_str) {
                routes.by_host.entry(host).or_default().insert(key.clone());
            }
            routes.all.insert(key);
        }
        for policy in values.iter().filter(|value| value["kind"] == Kind::AccessPolicy) {
            let (key, targets) = (key_of(policy), items(&policy["spec"]["targetRefs"]));
            for service in backends_of(policy) {
                routes
                    .by_backend
                    .entry(service)
                    .or_default()
                    .extend(targets.iter().map(|target| named(target, &key)));
            }
        }
        routes
    }

    /// Returns the routes that a policy targets, and those whose backends it targets.
    fn users(&self, policy: &Value) -> BTreeSet<&ObjectKey> {
        let key = key_of(policy);
        let targets = items(&policy["spec"]["targetRefs"]).iter().map(|target| named(target, &key));
        let users = |target| {
            self.all.get(&target).into_iter().chain(self.by_backend.get(&target).into_iter().flatten())
        };
        targets.flat_map(users).collect()
    }

    /// Returns [`Object::needs`] for a generated object. A policy for a Service needs a route to that Service, because it also
    /// affects other users of the Service. A TLSRoute needs an HTTPRoute for its host, because it does not claim the host itself.
    fn needs(&self, value: &Value) -> Option<Vec<RouteName>> {
        let spec = &value["spec"];
        let routes = if value["kind"] == Kind::TlsRoute {
            let hosts = items(&spec["hostnames"]).iter().filter_map(Value::as_str);
            hosts.filter_map(|host| self.by_host.get(host)).flatten().collect()
        } else if items(&spec["targetRefs"]).iter().any(|target| target["kind"] == Kind::Service) {
            self.users(value)
        } else {
            return None;
        };
        Some(routes.into_iter().map(|key| RouteName { key: key.clone(), kind: RouteKind::Http }).collect())
    }
}

/// Returns the object that a reference of `referrer` names.
fn named(reference: &Value, referrer: &ObjectKey) -> ObjectKey {
    let namespace = reference["namespace"].as_str().unwrap_or(&referrer.namespace);
    ObjectKey::new(namespace, reference["name"].as_str().unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn route(ingress: &str, service: &str) -> Value {
        json!({
            "apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute",
            "metadata": { "namespace": "a", "name": format!("ingress:{ingress}:shop.test") },
            "spec": { "hostnames": ["shop.test"], "rules": [{ "backendRefs": [{ "name": service, "port": 80 }] }] },
        })
    }

    fn policy(tls: &Value) -> Value {
        json!({
            "apiVersion": "postern.dev/v1alpha1", "kind": "BackendPolicy",
            "metadata": { "namespace": "a", "name": "ingress:one::tls" },
            "spec": { "targetRefs": [{ "group": "", "kind": "Service", "name": "shared" }], "tls": tls },
        })
    }

    /// Returns the Ingresses whose routes have no backend, and those that get a warning.
    fn closed(last: Value) -> Result<[Vec<String>; 2], Refusal> {
        let keys = ["one", "two", "three"].map(|name| ObjectKey::new("a", name));
        let ingresses = keys.iter().map(|key| (key, Arc::default())).collect();
        let values = [route("one", "own"), route("two", "shared"), route("three", "other"), last];
        let (objects, refusals) = read(&values, &ingresses, &Accepted::default())?;
        let is_closed = |it: &Object| matches!(&it.object, AnyObject::HttpRoute(it) if it.spec.rules[0].backend_refs.is_empty());
        let closed = objects.into_iter().filter(|(_, it)| is_closed(it)).map(|(key, _)| key.name.clone());
        Ok([closed.collect(), refusals.into_iter().map(|(key, _)| key.name.clone()).collect()])
    }

    #[test]
    fn invalid_object_closes_the_routes_of_its_ingress_and_those_that_it_applies_to() {
        assert_eq!(closed(policy(&json!({ "verify": "None" }))), Ok([vec![], vec![]]));
        let both = || vec!["one".to_owned(), "two".to_owned()];
        for tls in [json!({ "verify": "None", "hostname": "not a host" }), json!(7)] {
            assert_eq!(closed(policy(&tls)), Ok([both(), both()]), "{tls}");
        }
    }

    #[test]
    fn group_is_refused_for_an_unreadable_route_or_an_object_of_no_ingress() {
        let (mut unreadable, mut elsewhere) = (route("one", "own"), route("one", "own"));
        unreadable["spec"]["rules"] = 7.into();
        elsewhere["metadata"]["namespace"] = "b".into();
        assert!(closed(unreadable).is_err() && closed(elsewhere).is_err());
    }
}
