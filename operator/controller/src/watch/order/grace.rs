//! Keeps a namespace's changes for a few seconds after a target has lost a guard. Helm deletes a policy just before its route, so
//! the cluster itself passes through an open state, which is then never served.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use postern_config::{ObjectKey, RouteName};
use postern_translate::api::{DescendantSpec, Object};
use postern_translate::kinds::{AnyObject, KindInfo, ObjectSet, Objects, is_route};
use postern_translate::{selects, unread};
use tokio::time::Instant;

use super::needs::GUARD_KINDS;
use crate::object::ObjectRef;

/// How long a target keeps a guard that it has lost.
const GRACE: Duration = Duration::from_secs(5);

/// What a kind of guard is attached to.
#[derive(Clone, Eq, Ord, PartialEq, PartialOrd)]
pub struct Attachment {
    kind: &'static str,
    target: ObjectRef,
    /// The name of a section, or a selector.
    part: String,
}

/// The names of the guards that one target has lately lost and gained.
#[derive(Default)]
struct Balance {
    lost: BTreeSet<String>,
    gained: BTreeSet<String>,
    until: Option<Instant>,
}

/// The recent changes of guards in one namespace.
#[derive(Default)]
pub struct Grace {
    balances: BTreeMap<Attachment, Balance>,
    /// The deleted routes that have a guarded successor, and until when that is remembered.
    renamed: BTreeMap<ObjectRef, Instant>,
}

impl Grace {
    /// Notes the change of an object from `before` to the latest state. Returns whether a guard was lost.
    pub fn note(&mut self, before: &ObjectSet, latest: &ObjectSet, name: &ObjectRef) -> bool {
        let is_target = match [before, latest].map(|objects| objects.get(name.0, &name.1)) {
            [Some(old), Some(new)] => {
                old.metadata().labels != new.metadata().labels
                    || has_own_guard(before, name) && !has_own_guard(latest, name)
            }
            [old, _] => old.is_some() && is_route(name.0),
        };
        let [old, new] =
            [before, latest].map(|it| if is_target { guards_of(it, name) } else { attachments(it, name) });
        // Waiting would only keep the other routes of a release on backends that it is removing.
        let is_guarded = !old.is_empty() || !self.balances.is_empty();
        if is_target
            && is_guarded
            && latest.get(name.0, &name.1).is_none()
            && is_renamed(before, latest, name)
        {
            self.renamed.insert(name.clone(), Instant::now() + GRACE);
        } else {
            self.renamed.remove(name);
        }
        for entry @ (attachment, guard) in old.symmetric_difference(&new) {
            let balance = self.balances.entry(attachment.clone()).or_default();
            balance.until = Some(Instant::now() + GRACE);
            if old.contains(entry) {
                // Guards that came together do not replace each other.
                if balance.gained.contains(guard) {
                    balance.gained.clear();
                }
                balance.lost.insert(guard.clone());
            } else if !balance.lost.remove(guard) {
                balance.gained.insert(guard.clone());
            }
        }
        !old.is_subset(&new)
    }

    /// Returns when the last grace period ends, or has ended since the last call. A deleted target counts only `with_deleted`: its
    /// requests may go to an open route that is about to be deleted too.
    pub fn end(&mut self, latest: &ObjectSet, with_deleted: bool) -> Option<Instant> {
        let counts =
            |(kind, key): &ObjectRef| with_deleted || key.name.is_empty() || latest.get(kind, key).is_some();
        let losses = self.balances.iter().filter(|(it, balance)| {
            balance.lost.len() > balance.gained.len()
                && counts(&it.target)
                && !self.renamed.contains_key(&it.target)
        });
        let end = losses.filter_map(|(_, balance)| balance.until).max();
        self.expire();
        end
    }

    /// Forgets the changes that are older than the grace period. Returns whether any is left.
    pub fn expire(&mut self) -> bool {
        self.balances.retain(|_, balance| balance.until > Some(Instant::now()));
        self.renamed.retain(|_, until| *until > Instant::now());
        !self.balances.is_empty()
    }
}

/// Returns whether a guarded route of the same namespace has exactly the requests of a deleted HTTPRoute or Ingress.
fn is_renamed(before: &ObjectSet, latest: &ObjectSet, (kind, key): &ObjectRef) -> bool {
    let is_guarded = |key: &ObjectKey| !guards_of(latest, &(kind, key.clone())).is_empty();
    match before.get(kind, key) {
        Some(AnyObject::HttpRoute(old)) => neighbors(&latest.http_routes, key).any(|(key, new)| {
            let [old_matches, new_matches] =
                [&old, new].map(|it| it.spec.rules.iter().map(|rule| &rule.matches));
            (&old.spec.hostnames, &old.spec.parent_refs) == (&new.spec.hostnames, &new.spec.parent_refs)
                && old_matches.eq(new_matches)
                && is_guarded(key)
        }),
        Some(AnyObject::Ingress(old)) => {
            neighbors(&latest.ingresses, key).any(|(key, new)| old.spec == new.spec && is_guarded(key))
        }
        _ => false,
    }
}

/// Returns the objects in the namespace of another.
fn neighbors<'a, T>(
    objects: &'a Objects<T>,
    of: &ObjectKey,
) -> impl Iterator<Item = (&'a ObjectKey, &'a Arc<T>)> {
    objects.range(ObjectKey::new(&of.namespace, "")..).take_while(|(key, _)| key.namespace == of.namespace)
}

/// Returns what a guard is attached to, each with the name of the guard.
pub fn attachments(objects: &ObjectSet, (kind, key): &ObjectRef) -> BTreeSet<(Attachment, String)> {
    let Some(guard) = objects.descendant(kind, key).filter(|_| GUARD_KINDS.contains(kind)) else {
        return BTreeSet::new();
    };
    let named = guard
        .target_refs
        .iter()
        .map(|it| (&it.kind, it.name.as_str(), it.section_name.clone().unwrap_or_default()));
    let all = named.chain(guard.target_selectors.iter().map(|it| (&it.kind, "", format!("{it:?}"))));
    all.filter_map(|(target_kind, name, part)| {
        let target = (KindInfo::find(target_kind)?.kind, ObjectKey::new(&key.namespace, name));
        Some((Attachment { kind, target, part }, key.name.clone()))
    })
    .collect()
}

/// Returns the same for the guards that can refuse the requests of a target or select it, including its own filters and annotations.
pub fn guards_of(objects: &ObjectSet, target @ (kind, key): &ObjectRef) -> BTreeSet<(Attachment, String)> {
    let Some(object) = objects.get(kind, key) else { return BTreeSet::new() };
    let all = attached(&objects.access_policies, target, &object)
        .chain(attached(&objects.rate_limit_policies, target, &object))
        .chain(attached(&objects.backend_policies, target, &object))
        .chain(has_own_guard(objects, target).then(|| target.clone()));
    all.map(|(kind, guard)| {
        (Attachment { kind, target: target.clone(), part: String::new() }, guard.name.clone())
    })
    .collect()
}

/// Returns whether a route or an Ingress has a filter, a rule or an annotation that can refuse requests.
fn has_own_guard(objects: &ObjectSet, (kind, key): &ObjectRef) -> bool {
    let route = kind.parse().ok().and_then(|kind| objects.route(&RouteName { key: key.clone(), kind }));
    let ingress = objects.ingresses.get(key).filter(|_| *kind == "Ingress");
    let mut annotations = ingress.iter().flat_map(|it| &it.metadata.annotations).flatten();
    route.as_ref().is_some_and(unread::has_own_guard)
        || annotations.any(|(name, _)| unread::may_be_guard_annotation(name))
}

/// Returns the policies of one kind that name or select an object.
fn attached<S: DescendantSpec>(
    policies: &Objects<Object<S>>,
    (kind, key): &ObjectRef,
    object: &AnyObject,
) -> impl Iterator<Item = ObjectRef> {
    let attached = neighbors(policies, key).filter(|(_, policy)| {
        policy.spec.target_refs().iter().any(|it| it.kind == *kind && it.name == key.name)
            || policy.spec.target_selectors().iter().any(|it| selects(it, kind, object.metadata()))
    });
    attached.map(|(key, _)| (S::KIND, key.clone()))
}
