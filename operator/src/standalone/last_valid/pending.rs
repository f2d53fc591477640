//! Finds the valid changes that are not safe to serve while others are held back.

use std::collections::BTreeSet;

use postern_config::{ObjectKey, RouteName};
use postern_translate::api::SLICE_LABELS;
use postern_translate::ingress::fields;
use postern_translate::kinds::{AnyDescendant, AnyObject, AnyRoute, KindInfo, ObjectSet, Role, is_route};
use postern_translate::manifest::Loaded;
use postern_translate::unread::{BACKEND_KINDS, Effect, Keys, protects};
use serde_json::Value;

use super::{Candidate, LastValid, Name};

/// The kinds that Ingresses use without naming them.
const INGRESS_SETTINGS: [&str; 4] = ["ConfigMap", "Gateway", "GatewayClass", "IngressClass"];

/// What is held back.
pub(super) struct Pending<'a> {
    before: &'a ObjectSet,
    now: &'a ObjectSet,
    /// The policies that would protect more, and the hosts of protected routes. An empty host stands for all.
    policies: ObjectSet,
    hosts: BTreeSet<String>,
    reaches_ingresses: bool,
    reaches_all: bool,
    /// Whether it includes a guard of unknown scope from which no earlier version is served.
    has_new_guard: bool,
    /// The objects that keep an earlier version, and what those refer to.
    outdated: BTreeSet<Name>,
    needed: BTreeSet<Name>,
    /// The new objects that wait.
    missing: BTreeSet<Name>,
}

impl<'a> Pending<'a> {
    /// Begins with what cannot be read. The stand-ins of the first start refuse their requests already.
    pub(super) fn new(
        before: &'a Loaded,
        Candidate { loaded, outdated, .. }: &'a Candidate,
        last: &LastValid,
    ) -> Self {
        let of_files = before.origins.iter().filter(|(_, origin)| outdated.sources.contains(&origin.source));
        let mut pending = Self {
            before: &before.objects,
            now: &loaded.objects,
            policies: ObjectSet::default(),
            hosts: BTreeSet::new(),
            reaches_ingresses: false,
            has_new_guard: false,
            reaches_all: outdated.may_have_guards || loaded.is_too_large,
            outdated: of_files.map(|(name, _)| name.clone()).collect(),
            needed: BTreeSet::new(),
            missing: BTreeSet::new(),
        };
        let has_grown = |file: &String| {
            let [old, new] = [before, loaded]
                .map(|it| it.origins.values().filter(|origin| origin.source == *file).count());
            new >= old
        };
        for rejection in &loaded.rejections {
            let earlier = rejection.name.as_ref().filter(|name| before.origins.contains_key(*name));
            match &rejection.effect {
                Effect::LeftOut => {}
                Effect::StandIn(kind, _)
                    if is_route(kind) && earlier.is_some_and(|name| last.closing.contains(name)) => {}
                Effect::StandIn(kind, object) => pending.add_protection(&(kind, object.key())),
                Effect::FailsIngresses => pending.reaches_ingresses |= earlier.is_none(),
                Effect::UnknownScope => {
                    pending.reaches_all |= earlier.is_none_or(|name| has_role(name.0, Role::Descendant));
                    pending.has_new_guard |=
                        earlier.is_none() && (rejection.name.is_some() || has_grown(&rejection.place.source));
                }
            }
        }
        pending
    }

    /// Takes an object whose change is held back. If it `is_readable`, the files have a version that has passed validation.
    pub(super) fn add(&mut self, name @ (kind, key): &Name, is_readable: bool) {
        if let Some(earlier) = self.before.get(kind, key) {
            self.outdated.insert(name.clone());
            self.needed.extend(references(&earlier));
        } else {
            self.missing.insert(name.clone());
            self.reaches_ingresses |= is_readable && INGRESS_SETTINGS.contains(kind);
        }
        if is_readable && !self.reaches_all && protects(self.now, kind, key) {
            self.add_protection(name);
        }
    }

    fn add_protection(&mut self, name @ (kind, key): &Name) {
        let earlier = self.before.descendant(kind, key);
        if let Some(policy) =
            self.now.descendant(kind, key).filter(|it| !has_targets_of(earlier.as_ref(), it))
        {
            self.reaches_all |=
                policy.target_refs.iter().any(|target| KindInfo::find(&target.kind).is_none());
            self.policies.copy_from(self.now, kind, key);
        }
        self.hosts.extend(hosts(self.now, name));
    }

    /// Returns whether the change of an object to its version in `valid` has to wait.
    pub(super) fn delays(&self, name @ (kind, key): &Name, valid: &ObjectSet) -> bool {
        let (old, new) = (self.before.get(kind, key), valid.get(kind, key));
        let [old_references, new_references] =
            [&old, &new].map(|it| it.as_ref().map(references).unwrap_or_default());
        let left = self
            .before
            .descendant(kind, key)
            .filter(|policy| !has_targets_of(valid.descendant(kind, key).as_ref(), policy));
        if new_references.difference(&old_references).any(|it| self.missing.contains(it))
            || left
                .as_ref()
                .is_some_and(|policy| self.outdated.iter().any(|(kind, key)| policy.may_target(kind, key)))
        {
            return true;
        }
        let is_in_scope = self.reaches(self.before, name) || self.reaches(valid, name);
        let is_reached = is_in_scope || self.reaches_all;
        // What is held back may exempt personal responses.
        if caches(new.as_ref())
            && !caches(old.as_ref())
            && (self.reaches_all || self.outdated.iter().chain(&self.missing).any(|it| it.0 == *kind))
        {
            return true;
        }
        let can_be_target =
            is_route(kind) || BACKEND_KINDS.contains(kind) || ["Gateway", "ListenerSet"].contains(kind);
        match (old, new) {
            (None, _) => is_reached && can_be_target,
            (Some(AnyObject::EndpointSlice(_)), None) => {
                is_reached || !old_references.is_disjoint(&self.outdated)
            }
            // A revoked credential must stop working.
            (Some(_), None) => is_reached || self.needed.contains(name) && *kind != "Secret",
            (Some(old), Some(new)) => {
                let values = [&old, &new].map(|it| serde_json::to_value(it).unwrap_or_default());
                let [old_keys, new_keys] = values.each_ref().map(Keys::of_value);
                // What it drops may have moved into what is held back.
                let drops = left.is_some()
                    || old_keys.names().any(|name| !new_keys.has_any(&[name]))
                    || *kind != "Gateway" && !protects(valid, kind, key);
                let is_relabeled = can_be_target && old.metadata().labels != new.metadata().labels;
                is_reached
                    && (is_relabeled || drops && (*kind == "Gateway" || protects(self.before, kind, key)))
                    || is_route(kind)
                        && (is_in_scope || self.has_new_guard)
                        && requests(&values[0]) != requests(&values[1])
                    || is_route(kind)
                        && self.policies.descendants().any(|policy| policy.may_target(kind, key))
            }
        }
    }

    /// Returns whether what is held back could protect the requests of an object, or replace it if it is a policy.
    fn reaches(&self, objects: &ObjectSet, name @ (kind, key): &Name) -> bool {
        let Some(policy) = objects.descendant(kind, key) else { return self.covers(objects, name) };
        let mut targets = policy.target_refs.iter().filter_map(|target| {
            Some((KindInfo::find(&target.kind)?.kind, ObjectKey::new(&key.namespace, &target.name)))
        });
        self.policies.descendants().any(|held| held.key.namespace == key.namespace)
            || self.guards_gateway(objects)
                && (!policy.target_selectors.is_empty()
                    || targets.any(|target| self.covers(objects, &target)))
    }

    fn guards_gateway(&self, objects: &ObjectSet) -> bool {
        objects
            .gateways
            .keys()
            .any(|key| self.policies.descendants().any(|policy| policy.may_target("Gateway", key)))
    }

    /// Returns whether what is held back could protect the requests of an object that is no policy.
    fn covers(&self, objects: &ObjectSet, name @ (kind, key): &Name) -> bool {
        let is_target =
            |(kind, key): &Name| self.policies.descendants().any(|policy| policy.may_target(kind, key));
        let used = objects.get(kind, key).as_ref().map(references).unwrap_or_default();
        let through_sets =
            used.iter().filter(|it| it.0 == "ListenerSet").filter_map(|it| objects.get(it.0, &it.1));
        let takes_over = |own: &String| {
            self.hosts.iter().any(|host| own.is_empty() || own == host || fields::is_below(host, own))
        };
        is_target(name)
            || used.iter().any(is_target)
            || through_sets.flat_map(|set| references(&set)).any(|parent| is_target(&parent))
            || hosts(objects, name).iter().any(takes_over)
            || *kind == "Ingress" && (self.reaches_ingresses || self.guards_gateway(objects))
    }
}

fn has_role(kind: &str, role: Role) -> bool {
    KindInfo::find(kind).is_some_and(|info| info.role == role)
}

fn caches(object: Option<&AnyObject>) -> bool {
    let Some(AnyObject::TrafficPolicy(policy)) = object else { return false };
    policy
        .spec
        .cache
        .iter()
        .any(|cache| cache.max_object.as_ref().is_none_or(|size| size.rounded_up() != Some(0)))
}

/// Returns the fields of a route or an Ingress that say which requests it takes.
fn requests(route: &Value) -> Vec<&Value> {
    let rules = route["spec"]["rules"].as_array().into_iter().flatten();
    let of_rules = rules.flat_map(|rule| [&rule["matches"], &rule["host"], &rule["http"]]);
    of_rules.chain([&route["spec"]["hostnames"], &route["spec"]["parentRefs"]]).collect()
}

fn has_targets_of(policy: Option<&AnyDescendant<'_>>, other: &AnyDescendant<'_>) -> bool {
    let (references, selectors) = policy.map(|it| (it.target_refs, it.target_selectors)).unwrap_or_default();
    other.target_refs.iter().all(|target| references.contains(target))
        && other.target_selectors.iter().all(|wanted| {
            selectors.iter().any(|it| {
                (&it.kind, &it.match_labels, &it.match_expressions)
                    == (&wanted.kind, &wanted.match_labels, &wanted.match_expressions)
            })
        })
}

/// Returns the hosts of a route, an Ingress or a ListenerSet.
fn hosts(objects: &ObjectSet, (kind, key): &Name) -> Vec<String> {
    let route = kind.parse().ok().and_then(|kind| objects.route(&RouteName { key: key.clone(), kind }));
    match (objects.get(kind, key), route) {
        (Some(AnyObject::Ingress(ingress)), _) => fields::hosts(&ingress).collect(),
        (Some(AnyObject::ListenerSet(set)), _) => {
            set.spec.listeners.iter().map(|it| it.hostname.clone().unwrap_or_default()).collect()
        }
        (_, Some(AnyRoute { hostnames: [], .. })) => vec![String::new()],
        (_, route) => route.map(|it| it.hostnames.to_vec()).unwrap_or_default(),
    }
}

/// Returns what an object refers to, except for the targets of a policy. A reference without a kind counts for the usual ones.
fn references(object: &AnyObject) -> BTreeSet<Name> {
    let (value, namespace) =
        (serde_json::to_value(object).unwrap_or_default(), object.key().namespace.clone());
    let owners = SLICE_LABELS.into_iter().filter_map(|(kind, label)| {
        Some((kind.as_str(), ObjectKey::new(&namespace, value["metadata"]["labels"][label].as_str()?)))
    });
    let (mut found, mut open) = (BTreeSet::from_iter(owners), vec![&value["spec"]]);
    found.extend(
        value["spec"]["gatewayClassName"].as_str().map(|class| ("GatewayClass", ObjectKey::new("", class))),
    );
    while let Some(value) = open.pop() {
        if let Some(name) = value["name"].as_str().or(value["secretName"].as_str()) {
            let key = ObjectKey::new(value["namespace"].as_str().unwrap_or(&namespace), name);
            let kinds =
                value["kind"].as_str().map_or(vec!["ConfigMap", "Secret", "Service"], |kind| vec![kind]);
            found.extend(kinds.into_iter().filter_map(KindInfo::find).map(|info| (info.kind, key.clone())));
        }
        match value {
            Value::Array(items) => open.extend(items),
            Value::Object(all) => {
                open.extend(all.iter().filter(|(name, _)| *name != "targetRefs").map(|(_, it)| it))
            }
            _ => {}
        }
    }
    found
}
