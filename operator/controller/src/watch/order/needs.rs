//! Finds the kinds and namespaces whose watches have to be current before the change of an object takes effect: those of the
//! objects that it refers to, of the objects that refer to it, and of the policies for any of these.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering::Relaxed;

use postern_config::{ObjectKey, RouteName};
use postern_translate::api::{DescendantSpec, Object};
use postern_translate::kinds::{AnyObject, Kind, ObjectRef, ObjectSet, Objects};
use postern_translate::relations::Relations;
use serde_json::Value;

use crate::watch::lists::Scope;
use crate::watch::references::{Collection, PARENT_KINDS, Reference, backends_of, references, spec};
use crate::watch::view::View;

/// The policies that can refuse or encrypt requests: three for routes and their parents, and two for backends.
pub const GUARD_KINDS: [Kind; 5] = [
    Kind::AccessPolicy,
    Kind::RateLimitPolicy,
    Kind::TrafficPolicy,
    Kind::BackendPolicy,
    Kind::BackendTlsPolicy,
];
/// The kinds that workloads are made from.
const WORKLOAD_KINDS: [Kind; 4] = [Kind::Gateway, Kind::GatewayClass, Kind::ListenerSet, Kind::Parameters];
/// Groups of kinds whose objects can replace each other.
const PEERS: [&[Kind]; 3] = [
    &[Kind::GrpcRoute, Kind::HttpRoute, Kind::Ingress],
    &[Kind::Gateway, Kind::ListenerSet],
    &[Kind::BackendPolicy, Kind::BackendTlsPolicy],
];
/// The fields of a route or its parent that change neither which requests it takes nor where they can go.
const TUNING_FIELDS: [&str; 8] = [
    "certificateRefs",
    "infrastructure",
    "requestHeaderModifier",
    "responseHeaderModifier",
    "retry",
    "sessionPersistence",
    "timeouts",
    "weight",
];

/// Returns the collections (kind and namespace) of the policies that can protect the requests of a collection's objects.
pub fn guards(collection: &Collection) -> impl Iterator<Item = Collection> {
    let kinds = match collection.kind {
        // The policies for a GatewayClass are in the namespace of its parameters.
        Kind::Gateway | Kind::ListenerSet | Kind::Parameters => &GUARD_KINDS[..3],
        kind if kind.as_backend().is_some() => &GUARD_KINDS[3..],
        kind if kind.is_route() => &GUARD_KINDS,
        _ => &[],
    };
    kinds.iter().map(|kind| collection.with(*kind))
}

/// Returns the targets of a policy. A selector yields an empty name.
pub fn targets(objects: &ObjectSet, (kind, key): &ObjectRef) -> Vec<ObjectRef> {
    let Relations { targets, selected_kinds, .. } = objects.relations(*kind, key);
    let selected = selected_kinds.into_iter().map(|kind| (kind, ObjectKey::new(&key.namespace, "")));
    targets.into_iter().map(|target| (target.kind, target.key)).chain(selected).collect()
}

/// Returns the sets of objects that can affect the change of the object `name` from its version in force to that in `next`. The
/// value is `true` if a list request has to confirm that the set's watch is current.
pub fn needs(view: &View, next: &ObjectSet, name: &ObjectRef) -> BTreeMap<Scope, bool> {
    let gateways = gateways_of([&view.served.objects, next], name);
    if gateways.as_ref().is_some_and(|all| all.iter().all(|gateway| is_foreign(view, gateway))) {
        return BTreeMap::new();
    }
    let mut scopes = BTreeMap::new();
    for (collection, is_listed) in collections(view, next, name) {
        match &gateways {
            // List only the route's own Gateways: a namespace can have hundreds.
            Some(gateways) if collection.kind == Kind::Gateway => {
                scopes.extend(
                    gateways.iter().map(|gateway| (Scope::object(Kind::Gateway, gateway), is_listed)),
                );
            }
            _ => _ = scopes.insert(collection.into(), is_listed),
        }
    }
    scopes
}

/// Returns the Gateways that a route names as parents in either of the `states`. `None` if the object is no route, or if a parent
/// is a ListenerSet, which can lead to further Gateways.
fn gateways_of(states: [&ObjectSet; 2], (kind, key): &ObjectRef) -> Option<BTreeSet<ObjectKey>> {
    let name = RouteName { key: key.clone(), kind: kind.as_route()? };
    let mut gateways = BTreeSet::new();
    for parent in states.into_iter().filter_map(|objects| objects.route(&name)).flat_map(|it| it.parent_refs)
    {
        if parent.kind == Kind::ListenerSet {
            return None;
        }
        if parent.kind == Kind::Gateway {
            gateways
                .insert(ObjectKey::new(parent.namespace.as_ref().unwrap_or(&key.namespace), &parent.name));
        }
    }
    Some(gateways)
}

/// Returns whether a Gateway is known to be another controller's, so that changes of its routes need no list request. If the
/// Gateway becomes ours, that change waits for lists of its routes and policies.
fn is_foreign(view: &View, gateway: &ObjectKey) -> bool {
    [&view.served.objects, &view.latest].iter().all(|objects| {
        let class = objects.gateways.get(gateway).map(|it| ObjectKey::new("", &it.spec.gateway_class_name));
        let class = class.and_then(|class| objects.gateway_classes.get(&class));
        class.is_some_and(|class| class.spec.controller_name != view.controller)
    })
}

/// Returns each kind and namespace whose objects can affect the change of the object `name`. The value is `true` if a list
/// request has to confirm that their watch is current.
fn collections(view: &View, next: &ObjectSet, name @ (kind, key): &ObjectRef) -> BTreeMap<Collection, bool> {
    let (served, own) = (&view.served.objects, Collection::of(name));
    let (old, new) = (served.get(*kind, key), next.get(*kind, key));
    let mut subjects = [targets(served, name), targets(next, name)].concat();
    let is_policy = !subjects.is_empty();
    let is_beside_class = class_parameters(view).any(|it| it.namespace == key.namespace);
    let is_for_class = is_beside_class && subjects.iter().any(|it| it.0 == Kind::GatewayClass);
    // The labels of a Namespace can exempt its Gateways from the policies of their class.
    subjects
        .extend((*kind == Kind::Namespace && has_exemptions(view)).then(|| any_in(&own.with(Kind::Gateway))));
    match new.as_ref().or(old.as_ref()) {
        Some(AnyObject::EndpointSlice(slice)) => subjects.extend(backends_of(slice)),
        Some(AnyObject::ReferenceGrant(_) | AnyObject::IngressClass(_)) => subjects.push(any_in(&own)),
        _ => subjects.push(name.clone()),
    }
    let mut all = BTreeSet::from_iter(subjects.iter().flat_map(|it| view.index.referrers(it)).cloned());
    // Also count references from objects whose changes are still held back. If only those use this object, its removal must wait
    // for their next edit, which may not have arrived yet.
    all.extend(
        subjects.iter().filter(|_| old.is_some()).flat_map(|it| view.latest_index.referrers(it)).cloned(),
    );
    // Gateways get the Secrets of their class's policies only with a grant, so those policies and grants wait for each other.
    all.extend(is_for_class.then(|| own.with(Kind::ReferenceGrant)));
    all.extend(
        guards(&own.with(Kind::Parameters)).filter(|_| is_beside_class && *kind == Kind::ReferenceGrant),
    );
    // A Gateway whose class arrives after it waits only for that class, so even an unused class has to wait for its policies.
    let is_class = *kind == Kind::GatewayClass && !references(next, name).is_empty();
    if all.is_empty() && !is_policy && !is_class && !kind.is_route() && !PARENT_KINDS.contains(kind) {
        return BTreeMap::new();
    }
    // Classes and ListenerSets only pass a reference on, so add the objects that refer to them as well. Gateways pass the
    // policies of their class on to their routes.
    let is_data = kind.is_content() || *kind == Kind::EndpointSlice;
    close(&mut all, |it| {
        let is_link = matches!(it.kind, Kind::GatewayClass | Kind::IngressClass)
            || it.kind == Kind::ListenerSet && !is_data
            || it.kind == Kind::Gateway && is_for_class;
        view.index.referrers(&any_in(it)).take_while(|_| is_link).cloned().collect()
    });
    // Listeners admit routes by the labels of their namespaces, so the Namespaces have to be current too.
    let tenants = all.iter().filter(|it| PARENT_KINDS.contains(kind) && !it.namespace.is_empty());
    all.extend(Vec::from_iter(tenants.map(|it| it.with(Kind::Namespace))));
    all.extend(subjects.iter().filter(|subject| *subject != name).map(Collection::of));

    // A namespace can have thousands of Services and Secrets, so a route's change needs a list of them only if the route refers
    // to a missing one.
    let (mut resolved, mut missing) = (BTreeSet::new(), BTreeSet::new());
    for reference in references(next, name).iter().filter(|it| it.target.0 != Kind::EndpointSlice) {
        let collection = Collection::of(&reference.target);
        let slices = collection.kind.is_service().then(|| collection.with(Kind::EndpointSlice));
        match is_resolved(view, reference) {
            Some(true) if kind.is_route() => &mut resolved,
            Some(false) => &mut missing,
            _ => &mut all,
        }
        .extend(slices.into_iter().chain([collection]));
    }
    let parents = references(served, name).into_iter().map(|it| Collection::of(&it.target));
    all.extend(parents.filter(|it| PARENT_KINDS.contains(&it.kind)).chain(missing.iter().cloned()));
    all.extend(kind.is_service().then(|| own.with(Kind::EndpointSlice)));
    close(&mut all, |from| {
        let is_followed = |to: &&Collection| {
            PARENT_KINDS.contains(&to.kind) && !is_data
                || from.kind == Kind::IngressClass
                || WORKLOAD_KINDS.contains(kind) && WORKLOAD_KINDS.contains(&to.kind)
        };
        let siblings = view
            .index
            .referrers(&any_in(from))
            .take_while(|_| from.kind == Kind::Gateway && !kind.is_route());
        let siblings = siblings.filter(|it| match *kind {
            // Parameters describe the Gateway's Service, to which its ListenerSets add ports, so those have to be current too.
            Kind::GatewayClass | Kind::Parameters => it.kind == Kind::ListenerSet,
            // When an IngressClass changes or goes away, routes may take over the hosts of its Ingresses, so they have to be
            // current.
            Kind::IngressClass => old.is_some() && PEERS[0].contains(&it.kind),
            _ => false,
        });
        view.index.targets(from).filter(is_followed).chain(siblings).cloned().collect()
    });
    let aliased = resolved.iter().flat_map(|it| view.index.targets(it));
    let gateways = all.iter().chain([&own]).filter(|it| it.kind == Kind::Gateway && !is_data);
    let labeled = Vec::from_iter(gateways.map(|it| it.with(Kind::Namespace)));
    let has_gateway = !labeled.is_empty();
    let of_classes = class_parameters(view).filter(|_| has_gateway);
    let of_all = all.iter().chain(&resolved).chain(aliased).chain(of_classes).chain([&own]).flat_map(guards);
    all.extend(Vec::from_iter(of_all.filter(|guard| if is_policy { guard.kind == *kind } else { !is_data })));
    if has_gateway && has_exemptions(view) {
        all.extend(labeled);
    }
    // A ReferenceGrant exposes the backends of its namespace, so the policies for those backends have to be current.
    all.extend(guards(&own.with(Kind::Service)).filter(|_| *kind == Kind::ReferenceGrant && new.is_some()));
    let peers = PEERS.into_iter().filter(|peers| old.is_some() && peers.contains(kind)).flatten();
    all.extend(peers.map(|peer| own.with(*peer)));
    // A route may be replaced by an Ingress, which is served only once its IngressClass is known, so classes have to be current.
    all.extend(
        (old.is_some() && PEERS[0].contains(kind)).then(|| Collection::of_cluster(Kind::IngressClass)),
    );

    // A watch delivers its own kind in order, so the object's kind and namespace need no list request. The exception is an edit
    // that refers to a missing object, since a newer edit may be on its way.
    all.remove(&own);
    all.extend((old.is_some() && !missing.is_empty()).then_some(own));
    // An edit that changes only `TUNING_FIELDS` needs fewer list requests. Policies are excluded: a policy that was applied ahead
    // of its blocked batch equals its version in force, so any edit of it would look harmless here.
    if !is_data
        && !is_policy
        && old.zip(new).is_some_and(|(old, new)| essence(*kind, &old) == essence(*kind, &new))
    {
        let is_failing = |it: &Collection| view.lists.sources_of(it).any(|it| it.is_failing.load(Relaxed));
        let is_of_traffic = |it: &Collection| {
            it.kind.is_route() || GUARD_KINDS.contains(&it.kind) || it.kind == Kind::Namespace
        };
        all.retain(|it| {
            if PARENT_KINDS.contains(kind) {
                !is_of_traffic(it)
            } else {
                GUARD_KINDS.contains(&it.kind) && is_failing(it)
            }
        });
    }
    resolved.into_iter().map(|it| (it, false)).chain(all.into_iter().map(|it| (it, true))).collect()
}

/// Returns the collections of the classes' parameters. Only policies in their namespaces count for a class.
fn class_parameters(view: &View) -> impl Iterator<Item = &Collection> {
    static CLASSES: Collection = Collection::of_cluster(Kind::GatewayClass);
    view.latest_index.targets(&CLASSES).filter(|it| it.kind == Kind::Parameters)
}

/// Returns whether a policy for a class exempts namespaces by their labels, in the version in force or in the latest one.
fn has_exemptions(view: &View) -> bool {
    fn exempts<S: DescendantSpec>(policies: &Objects<Object<S>>, parameters: &Collection) -> bool {
        let rest = policies.range(ObjectKey::new(&parameters.namespace, "")..);
        rest.take_while(|(key, _)| key.namespace == parameters.namespace)
            .any(|(_, policy)| policy.spec.target_refs().iter().any(|it| it.exempt_namespaces.is_some()))
    }
    class_parameters(view).any(|parameters| {
        [&view.served.objects, &view.latest].iter().any(|it| {
            exempts(&it.access_policies, parameters)
                || exempts(&it.rate_limit_policies, parameters)
                || exempts(&it.traffic_policies, parameters)
        })
    })
}

fn any_in(collection: &Collection) -> ObjectRef {
    (collection.kind, ObjectKey::new(&collection.namespace, ""))
}

/// Extends a set by everything that can be reached from it through `neighbors`.
pub fn close<T: Clone + Ord>(all: &mut BTreeSet<T>, mut neighbors: impl FnMut(&T) -> Vec<T>) {
    let mut open = Vec::from_iter(all.iter().cloned());
    while let Some(next) = open.pop() {
        open.extend(neighbors(&next).into_iter().filter(|neighbor| all.insert(neighbor.clone())));
    }
}

/// Returns whether a Secret or ConfigMap exists, or a Service with that port and a ready endpoint; `None` for other kinds.
fn is_resolved(view: &View, Reference { target: name @ (kind, key), port }: &Reference) -> Option<bool> {
    if *kind != Kind::Service {
        let exists = view.latest.get(*kind, key).is_some() || view.latest.invalid.contains_key(name);
        return kind.is_content().then_some(exists);
    }
    let mut ports =
        view.latest.services.get(key).and_then(|it| it.spec.as_ref()?.ports.as_ref()).into_iter().flatten();
    let has_port = ports.any(|it| *port == it.port || it.name.as_ref().is_some_and(|name| port == name));
    Some(has_port && view.index.referrers(&(Kind::EndpointSlice, key.clone())).next().is_some())
}

/// Returns the parts of an object that can decide whether a request is served.
fn essence<'a>(kind: Kind, object: &'a AnyObject) -> impl PartialEq + use<'a> {
    fn remove_tuning(value: &mut Value) {
        match value {
            Value::Array(items) => items.iter_mut().for_each(remove_tuning),
            Value::Object(fields) => {
                // Keep a weight of 0: a change from or to 0 decides whether the backend gets any requests.
                fields.retain(|name, value| !TUNING_FIELDS.contains(&name.as_str()) || *value == 0);
                fields.values_mut().for_each(remove_tuning);
            }
            _ => {}
        }
    }
    let (mut spec, metadata) = (spec(object), object.metadata());
    if kind.is_route() || PARENT_KINDS.contains(&kind) {
        remove_tuning(&mut spec);
    }
    (spec, &metadata.uid, &metadata.labels, &metadata.annotations)
}
