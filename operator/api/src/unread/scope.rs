//! Closes the possible scope of the documents in files that are not understood.
//!
//! An API server vouches for the kind, namespace and name of an object, and tenants share it, so nothing beyond the stand-in is
//! closed in a cluster. Files have one owner, and an error in them can hide any of those.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_config::ObjectKey;

use super::bodies::{self, refusing_bodies};
use super::policies::{
    BACKEND_KINDS, GUARDED_KINDS, Targets, reference_to, refusing_backends, refusing_clients, target_kinds,
};
use super::protected::{Protected, may_have_backend_tls};
use super::{UNREADABLE, Unread, caches};
use crate::kinds::{AnyObject, AnyRoute, ObjectSet, Role};
use crate::types::{AccessPolicySpec, BackendPolicySpec, Kind, ParentReference, TrafficPolicySpec};

/// What is closed for one document, in addition to the scope of its stand-in.
enum Wider {
    Nothing,
    /// Gateways, ListenerSets or routes, by kind and name.
    Objects(Vec<(String, ObjectKey)>),
    AllGateways,
    /// The requests with a body, in one namespace or at all Gateways.
    Bodies(Option<String>),
    /// The caches of all Gateways.
    Caches,
    /// The backends of one namespace, or of all.
    Backends(Option<String>),
}

/// The result of [`close`]. Each number is the index of a document.
#[derive(Default)]
pub(crate) struct Closed {
    /// The added objects by kind and name, each with the document that it is there for.
    pub(crate) stand_ins: Vec<(&'static str, ObjectKey, usize)>,
    /// The documents that could have protected requests.
    pub(crate) protecting: BTreeSet<usize>,
}

/// Adds stand-ins that refuse every request which one of these documents could have protected.
pub(crate) fn close(objects: &mut ObjectSet, documents: &[&Unread]) -> Closed {
    let is_policy =
        |(_, unread): &(usize, &&Unread)| unread.kind.is_some_and(|kind| kind.role == Role::Descendant);
    let (policies, others): (Vec<_>, Vec<_>) = documents.iter().enumerate().partition(is_policy);
    let (mut closed, mut scopes) = (Closed::default(), Vec::new());
    // Policies come first, because their stand-ins make routes protected.
    for (index, policy) in policies {
        let Some(stand_in) = policy.stand_in() else { continue };
        scopes.extend((!policy.only_audits()).then(|| (index, beyond_policy(policy, &stand_in))));
        let has_cache =
            matches!(&stand_in, AnyObject::TrafficPolicy(traffic) if traffic.spec.cache.is_some());
        // The name decides between policies with the same target.
        if has_cache && (policy.namespace().and(policy.name()).is_none() || Targets::of(policy).is_none()) {
            scopes.push((index, Wider::Caches));
        }
        closed.replace(objects, (index, policy), stand_in);
    }
    let before = objects.clone();
    let protected = Protected::new(&before).beside(documents);
    for (index, unread) in others {
        if unread.kind.is_none() && may_have_backend_tls(unread) {
            scopes.push((index, Wider::Backends(None)));
        }
        if unread.kind.is_none() && bodies::may_restrict(unread) {
            scopes.push((index, Wider::Bodies(None)));
        }
        if unread.kind.is_none() && caches::may_exempt(unread, &before) {
            scopes.push((index, Wider::Caches));
        }
        if protected.depends_on(unread) {
            let stand_in = unread.stand_in().filter(|_| unread.namespace().is_some());
            scopes.push((index, beyond_route(&before, unread, stand_in.is_some())));
            stand_in.into_iter().for_each(|stand_in| closed.replace(objects, (index, unread), stand_in));
        } else if objects.lost_ingress.is_none() && protected.may_be_protected_ingress(unread) {
            objects.lost_ingress = Some(unread.why.clone());
        }
    }
    closed.protecting = scopes.iter().map(|(index, _)| *index).collect();
    closed.widen(objects, documents, scopes);
    closed
}

/// Closes the Gateways that were added to loaded objects, if an error in the files has closed all Gateways.
pub fn close_added_gateways(objects: &mut ObjectSet) {
    let mut lost = objects.access_policies.iter().filter(|(key, _)| key.name == UNREADABLE);
    let closing_all = lost.find(|(_, policy)| !policy.spec.target_selectors.is_empty());
    let Some(policy) = closing_all.map(|(_, policy)| AnyObject::AccessPolicy(policy.clone())) else { return };
    for namespace in namespaces(objects.gateways.keys()) {
        objects.insert(named(policy.clone(), &ObjectKey::new(namespace, UNREADABLE)));
    }
}

/// Closes all Gateways. `why` tells the author of the files what to correct.
pub(super) fn close_all_gateways(objects: &mut ObjectSet, why: String) {
    Closed::default().widen(objects, &[&Unread { why, ..Unread::default() }], vec![(0, Wider::AllGateways)]);
}

fn beyond_policy(policy: &Unread, stand_in: &AnyObject) -> Wider {
    // Targets have no such field, so its author meant an object elsewhere.
    let names_namespace = policy.mistakes.iter().any(|mistake| mistake.field == "spec.targetRefs.namespace");
    match (stand_in, policy.namespace().filter(|_| !names_namespace)) {
        (AnyObject::BackendPolicy(_) | AnyObject::BackendTlsPolicy(_), None) => Wider::Backends(None),
        // This kind has no selectors.
        (AnyObject::BackendTlsPolicy(_), Some(own)) if Targets::of(policy).is_none() => {
            Wider::Backends(Some(own.into()))
        }
        // Files rarely have creation times, so its stand-in could lose to another policy by its name.
        (AnyObject::TrafficPolicy(traffic), own)
            if bodies::restricts(&traffic.spec) && (own.is_none() || Targets::of(policy).is_none()) =>
        {
            Wider::Bodies(own.map(Into::into))
        }
        (AnyObject::TrafficPolicy(_), None) => Wider::Nothing,
        (_, None) => Wider::AllGateways,
        _ => Wider::Nothing,
    }
}

fn beyond_route(objects: &ObjectSet, unread: &Unread, has_stand_in: bool) -> Wider {
    let is_route = unread.kind.is_some_and(|kind| kind.role == Role::Route);
    // The name decides between routes with the same match.
    if has_stand_in && unread.name().is_some() && (!is_route || unread.matches().is_some()) {
        return Wider::Nothing;
    }
    let (Some(namespace), Some(parents)) = (unread.namespace(), unread.parents()) else {
        return Wider::AllGateways;
    };
    let parents = Vec::from_iter(parents.iter().map(|parent| parent_name(parent, namespace)));
    let Some(hosts) = unread.hostnames().filter(|_| is_route && has_stand_in) else {
        return Wider::Objects(parents);
    };
    // The stand-in beats less specific hostnames, and the route itself would have lost to more specific ones.
    let is_rival = |route: &AnyRoute<'_>| {
        let has_same_host = route.hostnames.iter().any(|host| hosts.contains(&host.as_str()));
        (has_same_host || hosts.is_empty() && route.hostnames.is_empty())
            && route
                .parent_refs
                .iter()
                .any(|parent| parents.contains(&parent_name(parent, &route.key.namespace)))
    };
    Wider::Objects(
        objects.routes().filter(is_rival).map(|route| (route.kind.to_string(), route.key.clone())).collect(),
    )
}

fn parent_name(parent: &ParentReference, own_namespace: &str) -> (String, ObjectKey) {
    (parent.kind.clone(), parent.key(own_namespace))
}

impl Closed {
    /// Adds the stand-in of a document. It gets another name if its own is unknown or taken, because it must displace nothing.
    fn replace(&mut self, objects: &mut ObjectSet, (index, unread): (usize, &Unread), stand_in: AnyObject) {
        let (Some(kind), Some(namespace)) = (unread.kind, unread.namespace()) else { return };
        let mut key = ObjectKey::new(namespace, unread.name().unwrap_or_default());
        if key.name.is_empty() || objects.get(kind.kind, &key).is_some() {
            key.name += &format!("{UNREADABLE}{index}");
        }
        objects.insert(named(stand_in, &key));
        self.stand_ins.push((kind.kind, key, index));
    }

    /// Closes the wider scopes, with at most one policy of each kind in each namespace.
    fn widen(&mut self, objects: &mut ObjectSet, documents: &[&Unread], scopes: Vec<(usize, Wider)>) {
        let (mut all_gateways, mut all_backends) = (None, None);
        let (mut named_objects, mut backends) = (BTreeMap::new(), BTreeMap::new());
        let (mut bodies, mut all_bodies, mut all_caches) = (BTreeMap::new(), None, false);
        for (index, scope) in scopes {
            match scope {
                Wider::Nothing => {}
                Wider::Objects(names) => named_objects.extend(names.into_iter().map(|name| (name, index))),
                Wider::AllGateways => all_gateways = all_gateways.or(Some(index)),
                Wider::Bodies(Some(namespace)) => {
                    bodies.insert(namespace, (index, Targets::all_of(target_kinds(TrafficPolicySpec::KIND))));
                }
                Wider::Bodies(None) => all_bodies = all_bodies.or(Some(index)),
                Wider::Caches => all_caches = true,
                Wider::Backends(Some(namespace)) => _ = backends.insert(namespace, index),
                Wider::Backends(None) => all_backends = all_backends.or(Some(index)),
            }
        }
        if all_caches {
            caches::turn_all_off(objects);
        }
        let mut clients = BTreeMap::new();
        for ((kind, key), index) in named_objects {
            let (_, targets) = clients.entry(key.namespace).or_insert((index, Targets::default()));
            targets.references.push(reference_to(&kind, &key.name));
        }
        if let Some(index) = all_gateways {
            // Ingresses can get their Gateway later: see `close_added_gateways`.
            let all = namespaces(objects.gateways.keys().chain(objects.ingresses.keys().take(1))).into_iter();
            clients = all.map(|namespace| (namespace, (index, Targets::all_of(GUARDED_KINDS)))).collect();
        }
        if let Some(index) = all_backends {
            let all = objects
                .services
                .keys()
                .chain(objects.service_imports.keys())
                .chain(objects.x_backends.keys());
            backends = namespaces(all).into_iter().map(|namespace| (namespace, index)).collect();
        }
        if let Some(index) = all_bodies {
            let all = namespaces(objects.gateways.keys()).into_iter();
            bodies = all.map(|namespace| (namespace, (index, Targets::all_of(&["Gateway"])))).collect();
        }
        let mut add =
            |kind, make: fn(&Unread, Targets) -> AnyObject, namespace, (index, targets): (usize, Targets)| {
                let key = ObjectKey { namespace, name: UNREADABLE.into() };
                let cause = Unread { why: documents[index].why.clone(), ..Unread::default() };
                objects.insert(named(make(&cause, targets), &key));
                self.stand_ins.push((kind, key, index));
            };
        for (namespace, scope) in clients {
            add(AccessPolicySpec::KIND, refusing_clients, namespace, scope);
        }
        for (namespace, scope) in bodies {
            add(TrafficPolicySpec::KIND, refusing_bodies, namespace, scope);
        }
        for (namespace, index) in backends {
            add(
                BackendPolicySpec::KIND,
                refusing_backends,
                namespace,
                (index, Targets::all_of(BACKEND_KINDS)),
            );
        }
    }
}

fn namespaces<'k>(keys: impl Iterator<Item = &'k ObjectKey>) -> BTreeSet<String> {
    keys.map(|key| key.namespace.clone()).collect()
}

/// Returns an object under another name.
pub(crate) fn named(object: AnyObject, ObjectKey { namespace, name }: &ObjectKey) -> AnyObject {
    let metadata = object.metadata().clone();
    object.with_metadata(ObjectMeta {
        namespace: Some(namespace.clone()),
        name: Some(name.clone()),
        ..metadata
    })
}
