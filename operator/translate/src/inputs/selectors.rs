//! The `targetSelectors` of policies: which objects they select, and which objects have other labels than before.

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
