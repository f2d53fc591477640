//! Finds the objects to which a policy of another implementation is attached.

use std::collections::BTreeMap;
use std::fmt;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{LabelSelector, ObjectMeta};
use kube_core::{Selector, SelectorExt};
use postern_api::kinds::{Kind, ObjectSet, Scope};
use postern_api::manifest::Foreign;
use postern_api::types::GROUP;
use postern_config::ObjectKey;
use serde::Deserialize;
use serde_json::Value;

use crate::json::{items, text};

/// The annotation with which an object lists the foreign policies of its namespace that it replaces, as `KIND/NAME`.
pub const REPLACES: &str = "postern.dev/replaces";

/// An object of a kind that Postern reads, or a section of it.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct Target {
    /// The kind of the targeted object.
    pub kind: Kind,
    /// The object's namespace and name.
    pub key: ObjectKey,
    /// The name of a listener, rule or port.
    pub section: Option<String>,
}

impl Target {
    /// Returns the target for a whole object.
    pub fn new(kind: Kind, key: &ObjectKey) -> Self {
        Self { kind, key: key.clone(), section: None }
    }

    /// Returns the same target without its section.
    pub fn whole(&self) -> Self {
        Self::new(self.kind, &self.key)
    }

    /// Returns whether both are the same object, and do not name different sections.
    pub fn overlaps(&self, other: &Self) -> bool {
        (self.kind, &self.key) == (other.kind, &other.key)
            && (self.section.is_none() || other.section.is_none() || self.section == other.section)
    }

    /// Returns the parents of a route or a ListenerSet, and the Gateways of those parents.
    pub fn ancestors(&self, objects: &ObjectSet) -> Vec<Self> {
        let spec = objects.get(self.kind, &self.key).map(|it| serde_json::json!(it)["spec"].take());
        let spec = spec.unwrap_or_default();
        let parents = items(&spec["parentRefs"]).iter().chain(spec.get("parentRef"));
        let parents = parents.filter_map(|parent| reference(parent, &self.key.namespace));
        let mut parents =
            Vec::from_iter(parents.filter(|it| {
                it.kind == Kind::Gateway || it.kind == Kind::ListenerSet && self.kind != it.kind
            }));
        let sets = parents.iter().filter(|parent| parent.kind == Kind::ListenerSet);
        parents.extend(Vec::from_iter(sets.flat_map(|set| set.ancestors(objects))));
        parents
    }
}

impl fmt::Display for Target {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind, self.key.to_string().trim_start_matches('/'))
    }
}

/// The metadata of the objects that can be selected by their labels, by kind.
pub struct Index<'a> {
    /// All objects of the kinds that Postern reads, including those that no selector can select.
    pub objects: &'a ObjectSet,
    by_kind: BTreeMap<Kind, Vec<(&'a ObjectKey, &'a ObjectMeta)>>,
}

impl<'a> Index<'a> {
    /// Indexes the objects.
    pub fn new(objects: &'a ObjectSet) -> Self {
        let mut by_kind = BTreeMap::from([
            (Kind::Gateway, Vec::from_iter(objects.gateways.iter().map(|(key, it)| (key, &it.metadata)))),
            (
                Kind::ListenerSet,
                Vec::from_iter(objects.listener_sets.iter().map(|(key, it)| (key, &it.metadata))),
            ),
            (Kind::Service, Vec::from_iter(objects.services.iter().map(|(key, it)| (key, &it.metadata)))),
        ]);
        for route in objects.routes() {
            by_kind.entry(route.kind.into()).or_default().push((route.key, route.metadata));
        }
        Self { objects, by_kind }
    }

    /// Indexes only the `candidates`, which are given with their kinds. Selectors cannot select any other object.
    pub fn among(objects: &'a ObjectSet, candidates: Vec<(Kind, &'a ObjectKey, &'a ObjectMeta)>) -> Self {
        let mut by_kind = BTreeMap::<_, Vec<_>>::new();
        for (kind, key, metadata) in candidates {
            by_kind.entry(kind).or_default().push((key, metadata));
        }
        Self { objects, by_kind }
    }

    /// Returns the objects that selectors can select.
    pub fn candidates(&self) -> impl Iterator<Item = (&'a ObjectKey, &'a ObjectMeta)> {
        self.by_kind.values().flatten().copied()
    }

    /// Returns the objects in a policy's `targetRef` and `targetRefs`, even missing ones, and those its `targetSelectors` select.
    pub fn targets(&self, policy: &Foreign) -> Vec<Target> {
        let spec = &policy.value["spec"];
        let references = spec.get("targetRef").into_iter().chain(one_or_more(&spec["targetRefs"]));
        let mut targets = Vec::from_iter(references.filter_map(|it| reference(it, &policy.key.namespace)));
        for selector in one_or_more(&spec["targetSelectors"]) {
            let Some(kind) = kind_of(selector) else { continue };
            let candidates = self.by_kind.get(&kind).into_iter().flatten();
            let candidates =
                candidates.filter(|(key, _)| self.reaches(selector, &policy.key, &key.namespace));
            let selected =
                candidates.filter(|(_, it)| selects(selector, &it.labels.clone().unwrap_or_default()));
            targets.extend(selected.map(|(key, _)| Target::new(kind, key)));
        }
        targets.sort();
        targets.dedup();
        targets
    }

    /// Returns whether a selector of a policy covers a namespace.
    fn reaches(&self, selector: &Value, policy: &ObjectKey, namespace: &str) -> bool {
        match text(&selector["namespaces"]["from"]) {
            "" | "Same" => namespace == policy.namespace,
            // A namespace that is not in the input counts as selected, because its labels may match.
            "Selector" => self.objects.namespaces.get(&ObjectKey::new("", namespace)).is_none_or(|found| {
                let mut labels = found.metadata.labels.clone().unwrap_or_default();
                labels.insert("kubernetes.io/metadata.name".into(), namespace.into());
                selects(&selector["namespaces"]["selector"], &labels)
            }),
            _ => true,
        }
    }
}

/// Returns the items of a list, or a mapping as one item. A list with a missing dash still shows what is meant to be protected.
fn one_or_more(value: &Value) -> &[Value] {
    if value.is_object() { std::slice::from_ref(value) } else { items(value) }
}

/// Returns whether labels match a selector. A selector that cannot be read selects everything.
fn selects(selector: &Value, labels: &BTreeMap<String, String>) -> bool {
    let selector = LabelSelector::deserialize(selector).ok().and_then(|it| Selector::try_from(it).ok());
    selector.is_none_or(|selector| selector.matches(labels))
}

/// Returns the kind that a reference or a selector names, unless it is a kind of that name in another group.
fn kind_of(reference: &Value) -> Option<Kind> {
    let (group, kind) = (text(&reference["group"]), reference["kind"].as_str().unwrap_or("Gateway"));
    let kind = Kind::find(kind).filter(|kind| ["", "core", kind.group()].contains(&group))?;
    (kind.group() == GROUP || kind.is_service()).then_some(kind)
}

/// Parses a reference that is written in an object of `namespace`.
pub fn reference(reference: &Value, namespace: &str) -> Option<Target> {
    let kind = kind_of(reference)?;
    let namespace = match kind.scope() {
        Scope::Cluster => "",
        Scope::Namespaced => reference["namespace"].as_str().unwrap_or(namespace),
    };
    let key = ObjectKey::new(namespace, reference["name"].as_str()?);
    Some(Target { kind, key, section: reference["sectionName"].as_str().map(Into::into) })
}
