//! Applies the changes that must not wait for the other held-back changes of their namespace, such as new endpoints or a renewed
//! certificate. None of these changes removes protection from a request.

use std::collections::BTreeSet;
use std::sync::Arc;

use postern_config::ObjectKey;
use postern_config::lingering::is_lingering;
use postern_translate::api::{AccessPolicy, AccessPolicySpec, EndpointSlice};
use postern_translate::credential::TLS_SECRET_TYPE;
use postern_translate::kinds::{AnyObject, Kind, ObjectRef, ObjectSet};
use postern_translate::relations::may_be_guard_annotation;
use postern_translate::{AUTHORITY_ENTRY, REVOCATION_ENTRY, Referred};

use super::batch::Batch;
use super::guards::{is_protected, targets_of};
use super::needs::GUARD_KINDS;
use super::waits::Hosts;
use crate::watch::contents::Contents;
use crate::watch::references::{backends_of, references, spec};
use crate::watch::view::View;

/// While a batch is blocked, at most this many held-back edits of one policy are enforced. It also limits how many policies stay
/// enforced that were created and deleted again during that time.
const MAX_VERSIONS: usize = 8;

/// Returns whether a change can take effect at once: it changes only endpoints, or adds or drops an unused Secret or ConfigMap.
pub fn is_unordered(view: &View, name @ (kind, key): &ObjectRef) -> bool {
    match (view.served.objects.get(*kind, key), view.latest.get(*kind, key)) {
        (Some(AnyObject::EndpointSlice(old)), Some(AnyObject::EndpointSlice(new))) => {
            let ports =
                |it: &EndpointSlice| BTreeSet::from_iter(it.ports.iter().flatten().map(|it| it.name.clone()));
            let is_empty = new.endpoints.is_empty();
            backends_of(&old).eq(backends_of(&new)) && (is_empty || ports(&old).is_subset(&ports(&new)))
        }
        // The deletion of an EndpointSlice takes effect at once if other slices of the Service have ready endpoints for the same
        // ports.
        (Some(AnyObject::EndpointSlice(_)), None) => {
            references(&view.served.objects, name).iter().all(|it| view.index.times(&it.target, name) > 1)
        }
        (Some(_), None) if kind.is_content() => {
            view.index.referrers(name).chain(view.latest_index.referrers(name)).next().is_none()
        }
        (None, _) if kind.is_content() => view.index.referrers(name).next().is_none(),
        (old, _) => old.is_none() && *kind == Kind::EndpointSlice,
    }
}

/// Returns the names under which the held-back versions of a protecting policy are enforced. No real object can have them.
pub fn version_names((kind, key): &ObjectRef) -> impl Iterator<Item = ObjectRef> {
    let numbers = (1..=MAX_VERSIONS).filter(|_| GUARD_KINDS.contains(kind));
    numbers.map(|number| (*kind, ObjectKey::new(&key.namespace, format!("{}(edit-{number})", key.name))))
}

/// Enforces a held-back `version` of a protecting policy next to its earlier versions, under a name of its own. The earlier
/// versions stay, because the routes in force are outdated too and may still need them.
fn add_version(view: &mut View, name: &ObjectRef, version: Option<AnyObject>) {
    let Some(wanted) = version.as_ref().map(spec) else { return };
    let names = Vec::from_iter([name.clone()].into_iter().chain(version_names(name)));
    let fits = |it: &&ObjectRef| view.served.objects.get(it.0, &it.1).is_none_or(|it| spec(&it) == wanted);
    serve(view, names.iter().find(fits).unwrap_or(&names[MAX_VERSIONS]), version);
}

/// Applies those changes of a blocked batch that cannot wait. `new_hosts` are the hosts of the held-back routes of all batches: a
/// deleted route with such a host stays in force, because its replacement may be among them.
pub fn serve_urgent(view: &mut View, contents: &Contents, batch: &Batch, new_hosts: &BTreeSet<String>) {
    let (served, latest) = (view.served.objects.clone(), view.latest.clone());
    // A deleted route stays in force while any protecting policy loses a target: the route's own policies may be deleted too.
    let loses_guard = |name: &ObjectRef| {
        let kept = targets_of(&latest, name);
        targets_of(&served, name).keys().any(|target| !kept.contains_key(target))
    };
    let keeps_routes = batch.names().any(loses_guard)
        || batch.unreadable.is_empty()
        || batch.unreadable.iter().any(|kind| kind.is_route());
    let keeps_grants =
        batch.names().any(|it| it.0 == Kind::ReferenceGrant && latest.get(it.0, &it.1).is_some());
    let lacks_only_contents =
        !batch.stuck_on.is_empty() && batch.stuck_on.iter().all(|kind| kind.is_content());
    let mut abandoned = 0;
    // Skip the temporary copies that stand in for removed policies: while the batch is blocked, the originals are still in force.
    for name @ (kind, key) in batch.names().filter(|(_, key)| !is_lingering(&key.name)) {
        let (old, new) = (served.get(*kind, key), latest.get(*kind, key));
        let is_urgent = match (&old, &new) {
            (_, Some(AnyObject::AccessPolicy(new))) => {
                add_version(view, name, restriction(served.access_policies.get(key), new));
                continue;
            }
            (Some(AnyObject::EndpointSlice(old)), Some(AnyObject::EndpointSlice(new))) => {
                let slice = EndpointSlice { endpoints: new.endpoints.clone(), ..EndpointSlice::clone(old) };
                serve(view, name, Some(AnyObject::EndpointSlice(slice.into())));
                continue;
            }
            (Some(_), _) if kind.is_route() && !is_same_object(old.as_ref(), new.as_ref()) => {
                let is_replaced = new.is_none() && !Hosts::of(&[&served], name).own.is_disjoint(new_hosts);
                if !keeps_routes && !is_replaced && !is_protected(&served, name) {
                    serve(view, name, None);
                }
                continue;
            }
            (_, Some(AnyObject::Secret(_) | AnyObject::ClusterTrustBundle(_))) => true,
            (_, Some(AnyObject::ConfigMap(new))) => new
                .data
                .iter()
                .flatten()
                .any(|(entry, _)| entry == AUTHORITY_ENTRY || entry == REVOCATION_ENTRY),
            (Some(AnyObject::Secret(old)), None) => {
                old.type_.as_deref() != Some(TLS_SECRET_TYPE) && contents.is_referred_to(name)
            }
            (Some(AnyObject::ReferenceGrant(_)), None) => !keeps_grants,
            (Some(_), None) if GUARD_KINDS.contains(kind) && !batch.was_served(name) => {
                abandoned += 1;
                version_names(name)
                    .filter(|_| abandoned > MAX_VERSIONS)
                    .for_each(|it| serve(view, &it, None));
                abandoned > MAX_VERSIONS
            }
            (_, Some(_)) if GUARD_KINDS.contains(kind) => {
                add_version(view, name, new);
                continue;
            }

            _ if lacks_only_contents && contents.is_awaited_by(name) => {
                Referred::adds_guard(&served, &latest, name)
            }
            (Some(AnyObject::Ingress(old)), Some(AnyObject::Ingress(new))) => {
                let [before, after] =
                    [old, new].map(|it| BTreeSet::from_iter(it.metadata.annotations.iter().flatten()));
                let adds_guard = after.difference(&before).any(|(name, _)| may_be_guard_annotation(name));
                old.spec == new.spec && before.is_subset(&after) && adds_guard
            }
            _ => false,
        };
        if is_urgent {
            serve(view, name, new);
        }
    }
}

/// Returns whether both versions exist, and the object was not deleted in between.
pub fn is_same_object(old: Option<&AnyObject>, new: Option<&AnyObject>) -> bool {
    old.zip(new).is_some_and(|(old, new)| old.metadata().uid == new.metadata().uid)
}

/// Passes `object` to translation as `name`, renaming it if necessary, or removes `name` if `object` is `None`. Does nothing if
/// translation has exactly that already.
pub fn serve(view: &mut View, name: &ObjectRef, mut object: Option<AnyObject>) {
    if let Some(metadata) = object.as_mut().filter(|it| it.key() != name.1).map(AnyObject::metadata_mut) {
        (metadata.name, metadata.uid, metadata.resource_version) = (Some(name.1.name.clone()), None, None);
    }
    if view.served.objects.get(name.0, &name.1) != object {
        let mut objects = ObjectSet::default();
        object.into_iter().for_each(|object| _ = objects.insert(object));
        view.serve(&objects, name);
    }
}

/// Returns an additive AccessPolicy that enforces the held-back edit `new` while the earlier version `old` stays in force. Being
/// additive, it replaces no other policy. `None` if `old` already enforces all of `new`.
fn restriction(old: Option<&Arc<AccessPolicy>>, new: &AccessPolicy) -> Option<AnyObject> {
    let mut policy = new.clone();
    let spec = &mut policy.spec;
    spec.additive = Some(true);
    // If only the targets, or only the address and authorization rules, have changed, enforce just that difference: a client
    // cannot be expected to pass the same login twice.
    if let Some(old) = old.map(|old| AccessPolicySpec { additive: Some(true), ..old.spec.clone() }) {
        let (mut retargeted, mut with_new_rules) = (old.clone(), old.clone());
        retargeted.target_refs.clone_from(&spec.target_refs);
        (with_new_rules.addresses, with_new_rules.authorization) =
            (spec.addresses.clone(), spec.authorization.clone());
        if retargeted == *spec {
            spec.target_refs.retain(|target| !old.target_refs.contains(target));
            spec.target_selectors.clear();
            spec.target_refs.first()?;
        } else if with_new_rules == *spec {
            (spec.authentication, spec.external, spec.trusted_addresses) = (None, None, Vec::new());
        }
    }
    Some(AnyObject::AccessPolicy(policy.into()))
}
