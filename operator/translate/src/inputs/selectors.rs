//! The `targetSelectors` of policies: which objects they select, and which objects have other labels than before.

use std::collections::BTreeMap;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::kinds::{Kind, ObjectSet};
use postern_api::types::{
    Gateway, GrpcRoute, HttpRoute, InferencePool, LabelOperator, LabelRequirement, ListenerSet, Service,
    ServiceImport, TargetSelector, TcpRoute, TlsRoute, UdpRoute, XBackend,
};
use postern_config::{ObjectKey, RouteKind};

use super::targets::ObjectKind;
use super::{Input, Inputs};

/// Returns the kind that a selector is for; `None` if no policy can target it.
pub(crate) fn kind(selector: &TargetSelector) -> Option<ObjectKind> {
    let is_of_group =
        |kind: &ObjectKind| selector.group.as_ref().is_none_or(|group| group == kind.kind().group());
    ObjectKind::all().find(|kind| selector.kind == kind.kind() && is_of_group(kind))
}

/// Returns whether the labels of an object fulfill a selector.
pub(super) fn matches(selector: &TargetSelector, object: &ObjectMeta) -> bool {
    let label = |name: &String| object.labels.as_ref()?.get(name);
    let holds = |expression: &LabelRequirement| {
        let value = label(&expression.key);
        match expression.operator {
            LabelOperator::In => value.is_some_and(|value| expression.values.contains(value)),
            LabelOperator::NotIn => value.is_none_or(|value| !expression.values.contains(value)),
            LabelOperator::Exists => value.is_some(),
            LabelOperator::DoesNotExist => value.is_none(),
        }
    };
    selector.match_labels.iter().flatten().all(|(name, value)| label(name) == Some(value))
        && selector.match_expressions.iter().all(|it| it.is_valid() && holds(it))
}

/// Returns whether a selector selects an object of this kind, if the object is in the policy's namespace.
pub fn selects(selector: &TargetSelector, object_kind: Kind, object: &ObjectMeta) -> bool {
    kind(selector).is_some_and(|kind| kind.kind() == object_kind) && matches(selector, object)
}

/// Objects by name, each with its metadata unless it is gone.
type Found<'a> = Vec<(&'a ObjectKey, Option<&'a ObjectMeta>)>;

/// Finds the objects that selectors select. Each of many policies would otherwise test every object of its namespace.
pub(super) struct Labeled<'a> {
    pub(super) objects: &'a ObjectSet,
    /// The objects of a kind in a namespace, by the value of one label. Each part is built when a selector first needs it.
    by_label: BTreeMap<(ObjectKind, String, String), BTreeMap<&'a str, Found<'a>>>,
}

impl<'a> Labeled<'a> {
    pub(super) fn new(objects: &'a ObjectSet) -> Self {
        Self { objects, by_label: BTreeMap::new() }
    }

    /// Returns the objects of a kind in a namespace whose labels fulfill a selector.
    pub(super) fn selected(
        &mut self,
        kind: ObjectKind,
        namespace: &str,
        selector: &TargetSelector,
    ) -> Vec<&'a ObjectKey> {
        let objects = self.objects;
        let all = || (Selectable::new(kind).in_namespace)(objects, namespace);
        let mut having = |name: &String, values: &[String]| {
            let by_value =
                self.by_label.entry((kind, namespace.to_owned(), name.clone())).or_insert_with(|| {
                    let mut by_value = BTreeMap::<_, Vec<_>>::new();
                    for (key, object) in all() {
                        if let Some(value) = object.and_then(|it| it.labels.as_ref()?.get(name)) {
                            by_value.entry(value.as_str()).or_default().push((key, object));
                        }
                    }
                    by_value
                });
            // Only counted, since a label that all objects have must not cost each policy a copy.
            values.iter().filter_map(|value| by_value.get(value.as_str())).map(Vec::len).sum::<usize>()
        };
        let equal =
            selector.match_labels.iter().flatten().map(|(name, value)| (name, std::slice::from_ref(value)));
        let listed = selector.match_expressions.iter().filter(|it| matches!(it.operator, LabelOperator::In));
        let required = equal.chain(listed.map(|it| (&it.key, it.values.as_slice())));
        let candidates = match required.min_by_key(|(name, values)| having(name, values)) {
            Some((name, values)) => {
                let by_value = &self.by_label[&(kind, namespace.to_owned(), name.clone())];
                values.iter().filter_map(|value| by_value.get(value.as_str())).flatten().copied().collect()
            }
            None => all(),
        };
        let selected =
            candidates.into_iter().filter(|(_, object)| object.is_some_and(|it| matches(selector, it)));
        selected.map(|(key, _)| key).collect()
    }
}

/// The objects of a kind that is known only at run time.
pub(crate) struct Selectable {
    /// Returns the objects of a namespace.
    pub(super) in_namespace: for<'a> fn(&'a ObjectSet, &str) -> Found<'a>,
    /// Returns the objects that were added, removed or relabeled between the old and the new set of objects.
    pub(super) relabeled: for<'a> fn([&'a ObjectSet; 2]) -> Found<'a>,
    /// Returns why an object is missing, and a hint: see [`Inputs::missing`].
    pub(crate) missing: fn(&Inputs<'_>, &ObjectKey) -> (&'static str, String),
}

impl Selectable {
    /// Returns the functions that find the objects of a kind for `targetSelectors`.
    pub(crate) fn new(kind: ObjectKind) -> Self {
        match kind {
            ObjectKind::Gateway => Self::of::<Gateway>(),
            ObjectKind::ListenerSet => Self::of::<ListenerSet>(),
            ObjectKind::Route(RouteKind::Grpc) => Self::of::<GrpcRoute>(),
            ObjectKind::Route(RouteKind::Http) => Self::of::<HttpRoute>(),
            ObjectKind::Route(RouteKind::Tcp) => Self::of::<TcpRoute>(),
            ObjectKind::Route(RouteKind::Tls) => Self::of::<TlsRoute>(),
            ObjectKind::Route(RouteKind::Udp) => Self::of::<UdpRoute>(),
            ObjectKind::Service => Self::of::<Service>(),
            ObjectKind::ServiceImport => Self::of::<ServiceImport>(),
            ObjectKind::XBackend => Self::of::<XBackend>(),
            ObjectKind::InferencePool => Self::of::<InferencePool>(),
        }
    }

    fn of<K: Input>() -> Self {
        Self {
            in_namespace: in_namespace::<K>,
            relabeled: relabeled::<K>,
            missing: |inputs, key| inputs.missing::<K>(key),
        }
    }
}

fn in_namespace<'a, K: Input>(objects: &'a ObjectSet, namespace: &str) -> Found<'a> {
    let rest = K::objects(objects).range(ObjectKey::new(namespace, "")..);
    let own = rest.take_while(|(key, _)| key.namespace == namespace);
    own.map(|(key, object)| (key, Some(object.metadata()))).collect()
}

fn relabeled<K: Input>([old, new]: [&ObjectSet; 2]) -> Found<'_> {
    let changes = K::objects(old).changes(K::objects(new));
    let relabeled = changes.filter(|change| change.differs_in(|object| &object.metadata().labels));
    relabeled.map(|change| (change.key, change.new.map(|object| object.metadata()))).collect()
}
