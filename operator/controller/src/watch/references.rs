//! Indexes the references between objects, including the implicit ones that decide which changes wait for each other.

use std::collections::BTreeMap;

use postern_config::ObjectKey;
use postern_translate::api::EndpointSlice;
use postern_translate::kinds::{AnyObject, Kind, ObjectRef, ObjectSet};
use postern_translate::relations::{Need, Relations, services_of};
use postern_translate::snapshot::Settings;
use serde_json::Value;

/// The kinds that routes and Ingresses attach to.
pub const PARENT_KINDS: [Kind; 3] = [Kind::Gateway, Kind::IngressClass, Kind::ListenerSet];

/// The objects of one kind in one namespace, which one list returns. A Namespace counts as an object of its own namespace.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct Collection {
    /// The kind of the objects in the collection.
    pub kind: Kind,
    /// The namespace; empty for a cluster-scoped kind.
    pub namespace: String,
}

impl Collection {
    /// The collection that sorts before all others.
    const FIRST: Self = Self::of_cluster(Kind::FIRST);

    /// Returns the collection of a kind without namespaces.
    pub const fn of_cluster(kind: Kind) -> Self {
        Self { kind, namespace: String::new() }
    }

    /// Returns the collection that an object is in.
    pub fn of((kind, key): &ObjectRef) -> Self {
        Self {
            kind: *kind,
            namespace: if *kind == Kind::Namespace { &key.name } else { &key.namespace }.clone(),
        }
    }

    /// Returns the collection of another kind in the same namespace.
    pub fn with(&self, kind: Kind) -> Self {
        Self { kind, namespace: self.namespace.clone() }
    }
}

/// A reference in an object.
#[derive(PartialEq)]
pub struct Reference {
    /// The object that is referred to. Its name is empty for ReferenceGrants and IngressClasses, of which any can apply.
    pub target: ObjectRef,
    /// The number or the name of a port, or null.
    pub port: Value,
}

/// Returns the references of an object, valid or not, except for the targets of a policy.
pub fn references(objects: &ObjectSet, (kind, key): &ObjectRef) -> Vec<Reference> {
    let relations = match objects.get(*kind, key) {
        None => return Vec::new(),
        Some(AnyObject::EndpointSlice(slice)) => return endpoints(&slice),
        Some(object) => Relations::of(&object),
    };
    let declared = relations.parents.iter().chain(relations.used());
    let mut found = Vec::from_iter(declared.map(|it| {
        let port = match &it.need {
            Need::Port(number) => Value::from(*number),
            Need::PortName(name) => name.as_str().into(),
            _ => Value::Null,
        };
        Reference { target: (it.kind, it.key.clone()), port }
    }));
    let all = found.iter().map(|it| &it.target);
    let crossing = all.filter(|(_, target)| target.namespace != key.namespace && !key.namespace.is_empty());
    let permissions = Vec::from_iter(crossing.filter_map(|(kind, target)| {
        if PARENT_KINDS.contains(kind) {
            return Some((Kind::Namespace, ObjectKey::new("", &key.namespace)));
        }
        (!target.namespace.is_empty()).then(|| (Kind::ReferenceGrant, ObjectKey::new(&target.namespace, "")))
    }));
    found.extend(permissions.into_iter().map(|target| Reference { target, port: Value::Null }));
    found
}

/// Returns the references of an EndpointSlice with a ready endpoint: one for its Service, and one for each of its ports. They
/// have the kind EndpointSlice instead of Service, so that a Service does not count as used just because it has endpoints.
fn endpoints(slice: &EndpointSlice) -> Vec<Reference> {
    let mut conditions = slice.endpoints.iter().map(|it| it.conditions.as_ref()?.ready);
    if conditions.all(|is_ready| is_ready == Some(false)) {
        return Vec::new();
    }
    let mut keys = Vec::new();
    for (backend, service) in backends_of(slice) {
        let ports = slice.ports.iter().flatten();
        let ports = ports.map(|it| format!("{service} {backend} {} {:?}", slice.address_type, it.name));
        keys.extend(ports.map(|port| ObjectKey::new(&service.namespace, port)));
        keys.push(service);
    }
    keys.into_iter().map(|key| Reference { target: (Kind::EndpointSlice, key), port: Value::Null }).collect()
}

/// Returns the spec of an object, or null.
pub fn spec(object: &AnyObject) -> Value {
    serde_json::to_value(object).unwrap_or_default()["spec"].take()
}

/// Returns the Service or ServiceImport that an EndpointSlice is for.
pub fn backends_of(slice: &EndpointSlice) -> impl Iterator<Item = ObjectRef> {
    services_of(slice).map(|(kind, namespace, name)| (kind.into(), ObjectKey::new(namespace, name)))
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
        let (mut index, classes) = (Self::default(), Collection::of_cluster(Kind::IngressClass));
        for class in settings.annotations.iter().flat_map(|annotations| annotations.all()) {
            for (kind, key) in [(Kind::Gateway, &class.gateway), (Kind::ConfigMap, &class.config_map)] {
                key.iter().for_each(|key| index.add(&classes, (kind, key.clone()), 1));
            }
            // No Ingress refers to the ConfigMaps of TCP and UDP services, so each is indexed as referring to itself, to count as
            // used.
            for map in
                class.tcp_services.iter().chain(&class.udp_services).map(|key| (Kind::ConfigMap, key.clone()))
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
        let rest = self.by_target.range((name.clone(), Collection::FIRST)..).map(|(entry, _)| entry);
        rest.take_while(move |((of, it), _)| {
            *of == kind && it.namespace == key.namespace && (key.name.is_empty() || it.name == key.name)
        })
        .map(|(_, referrer)| referrer)
    }

    /// Returns the collections that a collection refers to.
    pub fn targets(&self, referrer: &Collection) -> impl Iterator<Item = &Collection> {
        let rest = self.by_referrer.range((referrer.clone(), Collection::FIRST)..);
        rest.take_while(move |((of, _), _)| of == referrer).map(|((_, target), _)| target)
    }

    /// Returns the collections at both ends of all references, with repetitions.
    pub fn collections(&self) -> impl Iterator<Item = &Collection> {
        self.by_referrer.keys().flat_map(|(referrer, target)| [referrer, target])
    }
}
