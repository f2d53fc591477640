//! Finds what objects refer to, and indexes the references of the served objects.

use std::collections::BTreeMap;

use postern_config::ObjectKey;
use postern_translate::api::{EndpointSlice, SLICE_LABELS};
use postern_translate::kinds::{AnyObject, KindInfo, ObjectSet, Scope};
use postern_translate::snapshot::Settings;
use postern_translate::{Referred, service_named};
use serde_json::Value;

use super::contents::CONTENT_KINDS;
use crate::object::ObjectRef;

/// The kinds that routes and Ingresses attach to.
pub const PARENT_KINDS: [&str; 3] = ["Gateway", "IngressClass", "ListenerSet"];

/// The objects of one kind in one namespace, which one list returns. A Namespace counts as an object in itself.
#[derive(Clone, Debug, Default, Eq, Ord, PartialEq, PartialOrd)]
pub struct Collection {
    /// As in `kind:`
    pub kind: &'static str,
    /// Empty for a cluster-scoped kind.
    pub namespace: String,
}

impl Collection {
    /// Returns the collection that an object is in.
    pub fn of((kind, key): &ObjectRef) -> Self {
        Self { kind, namespace: if *kind == "Namespace" { &key.name } else { &key.namespace }.clone() }
    }

    /// Returns the collection of another kind in the same namespace.
    pub fn with(&self, kind: &'static str) -> Self {
        Self { kind, namespace: self.namespace.clone() }
    }
}

/// A reference in an object.
#[derive(PartialEq)]
pub struct Reference {
    /// Its name is empty for ReferenceGrants and IngressClasses, of which any can apply.
    pub target: ObjectRef,
    /// The number or the name of a port, or null.
    pub port: Value,
}

/// Returns the references of an object, valid or not, except for the targets of a policy.
pub fn references(objects: &ObjectSet, name @ (kind, key): &ObjectRef) -> Vec<Reference> {
    let (mut found, mut targets) = (Vec::new(), Vec::from_iter(Referred::named_by(objects, name)));
    match objects.get(kind, key) {
        None | Some(AnyObject::Secret(_)) => {}
        // The TCP and UDP services of ingress-nginx are entries `PORT: NAMESPACE/NAME:PORT`.
        Some(AnyObject::ConfigMap(map)) => {
            let streams = map.data.iter().flatten().filter(|(port, _)| port.parse::<u16>().is_ok());
            targets
                .extend(streams.filter_map(|(_, it)| Some(("Service", it.split_once(':')?.0.parse().ok()?))));
        }
        // It refers to the endpoints of its Service, and to those of each port. The Service itself is not in use because of that.
        Some(AnyObject::EndpointSlice(slice)) => {
            let mut conditions = slice.endpoints.iter().map(|it| it.conditions.as_ref()?.ready);
            if conditions.any(|is_ready| is_ready != Some(false)) {
                for (backend, service) in backends_of(&slice) {
                    let ports = slice
                        .ports
                        .iter()
                        .flatten()
                        .map(|it| format!("{service} {backend} {} {:?}", slice.address_type, it.name));
                    targets.extend(ports.map(|port| (*kind, ObjectKey::new(&key.namespace, port))));
                    targets.push((*kind, service));
                }
            }
        }
        Some(AnyObject::Service(service)) => {
            let alias = service.spec.as_ref().and_then(|spec| service_named(spec.external_name.as_ref()?));
            targets.extend(alias.map(|service| (*kind, service)));
        }
        Some(object) => {
            search("spec", &spec(&object), &key.namespace, &mut found);
            targets.extend((*kind == "Ingress").then(|| ("IngressClass", ObjectKey::new("", ""))));
        }
    }
    let all = found.iter().map(|it| &it.target).chain(&targets);
    let crossing = all.filter(|(_, target)| target.namespace != key.namespace && !key.namespace.is_empty());
    let permissions = Vec::from_iter(crossing.filter_map(|(kind, target)| {
        if PARENT_KINDS.contains(kind) {
            return Some(("Namespace", ObjectKey::new("", &key.namespace)));
        }
        (!target.namespace.is_empty()).then(|| ("ReferenceGrant", ObjectKey::new(&target.namespace, "")))
    }));
    found
        .extend(targets.into_iter().chain(permissions).map(|target| Reference { target, port: Value::Null }));
    found
}

/// Returns the spec of an object, or null.
pub fn spec(object: &AnyObject) -> Value {
    serde_json::to_value(object).unwrap_or_default()["spec"].take()
}

/// Returns the Service or ServiceImport that an EndpointSlice is for.
pub fn backends_of(slice: &EndpointSlice) -> impl Iterator<Item = ObjectRef> {
    SLICE_LABELS.into_iter().filter_map(|(kind, label)| {
        let name = slice.metadata.labels.as_ref()?.get(label)?;
        Some((kind.as_str(), ObjectKey::new(slice.metadata.namespace.as_ref()?, name)))
    })
}

/// Finds references by their shape, so that a new field needs no entry here. [`Referred`] knows those to Secrets and ConfigMaps.
fn search(field: &str, value: &Value, namespace: &str, found: &mut Vec<Reference>) {
    let default_kind = match field {
        "targetRefs" | "to" | "patches" => return,
        "parentRef" | "parentRefs" => "Gateway",
        "backendRef" | "backendRefs" | "service" => "Service",
        "gatewayClassName" => "GatewayClass",
        _ => "",
    };
    if let Some(name) = value["name"].as_str().or(value.as_str())
        && let Some(info) = KindInfo::find(value["kind"].as_str().unwrap_or(default_kind))
        && !CONTENT_KINDS.contains(&info.kind)
    {
        let namespace = value["namespace"].as_str().unwrap_or(namespace);
        let key = ObjectKey::new(if info.scope == Scope::Cluster { "" } else { namespace }, name);
        let port = &value["port"];
        let port = port.get("number").or(port.get("name")).unwrap_or(port).clone();
        found.push(Reference { target: (info.kind, key), port });
    }
    match value {
        Value::Array(items) => items.iter().for_each(|item| search(field, item, namespace, found)),
        Value::Object(fields) => fields.iter().for_each(|(name, it)| search(name, it, namespace, found)),
        _ => {}
    }
}

/// Counts references by the collection that they are in, which takes far less memory than the names of all referrers.
#[derive(Default)]
pub struct Index {
    by_target: BTreeMap<(ObjectRef, Collection), i32>,
    by_referrer: BTreeMap<(Collection, Collection), i32>,
}

impl Index {
    /// Returns an index of the references that the settings of IngressClasses make.
    pub fn new(settings: &Settings) -> Self {
        let (mut index, classes) = (Self::default(), Collection::default().with("IngressClass"));
        for class in settings.annotations.iter().flat_map(|annotations| annotations.all()) {
            for (kind, key) in [("Gateway", &class.gateway), ("ConfigMap", &class.config_map)] {
                key.iter().for_each(|key| index.add(&classes, (kind, key.clone()), 1));
            }
            // No Ingress depends on these, so they count as their own referrers.
            for map in
                class.tcp_services.iter().chain(&class.udp_services).map(|key| ("ConfigMap", key.clone()))
            {
                index.add(&Collection::of(&map), map, 1);
            }
        }
        index
    }

    /// Adds the references of an object `times` times, or removes them if that is negative.
    pub fn count(&mut self, objects: &ObjectSet, name: &ObjectRef, times: i32) {
        let referrer = Collection::of(name);
        references(objects, name).into_iter().for_each(|it| self.add(&referrer, it.target, times));
    }

    fn add(&mut self, referrer: &Collection, target: ObjectRef, times: i32) {
        fn add<K: Ord>(counts: &mut BTreeMap<K, i32>, key: K, times: i32) {
            let count = counts.remove(&key).unwrap_or(0) + times;
            counts.extend((count > 0).then_some((key, count)));
        }
        add(&mut self.by_referrer, (referrer.clone(), Collection::of(&target)), times);
        add(&mut self.by_target, (target, referrer.clone()), times);
    }

    /// Returns how often the collection of `referrer` refers to an object.
    pub fn times(&self, target: &ObjectRef, referrer: &ObjectRef) -> i32 {
        self.by_target.get(&(target.clone(), Collection::of(referrer))).copied().unwrap_or(0)
    }

    /// Returns the collections that refer to an object, or to any of its collection if the name is empty.
    pub fn referrers(&self, name: &ObjectRef) -> impl Iterator<Item = &Collection> + use<'_> {
        let (kind, key) = name.clone();
        let rest = self.by_target.range((name.clone(), Collection::default())..).map(|(entry, _)| entry);
        rest.take_while(move |((of, it), _)| {
            *of == kind && it.namespace == key.namespace && (key.name.is_empty() || it.name == key.name)
        })
        .map(|(_, referrer)| referrer)
    }

    /// Returns the collections that a collection refers to.
    pub fn targets(&self, referrer: &Collection) -> impl Iterator<Item = &Collection> {
        let rest = self.by_referrer.range((referrer.clone(), Collection::default())..);
        rest.take_while(move |((of, _), _)| of == referrer).map(|((_, target), _)| target)
    }

    /// Returns the collections at both ends of all references, with repetitions.
    pub fn collections(&self) -> impl Iterator<Item = &Collection> {
        self.by_referrer.keys().flat_map(|(referrer, target)| [referrer, target])
    }
}
