//! The one table of the fields of parameters that are treated differently from the others.

use self::Trait::{ClassOnly, KeepsPods, NeedsPods, OfDeployment, WithoutCluster};

/// A property of a parameter field that needs special treatment.
#[derive(Clone, Copy, Eq, PartialEq)]
pub(crate) enum Trait {
    /// Only the parameters of a class may set the field, since it reaches beyond the namespace of a Gateway.
    ClassOnly,
    /// Changing the field replaces no pod.
    KeepsPods,
    /// The field has an effect without a cluster, too.
    WithoutCluster,
    /// The field is inside a `WithoutCluster` field, but has an effect only in pods.
    NeedsPods,
    /// The field is inside a `WithoutCluster` field, but describes a deployment. Without a cluster, it applies only on request.
    OfDeployment,
}

/// The fields that have a trait, in the order in which messages name them.
const FIELDS: &[(&str, &[Trait])] = &[
    ("autoscaling", &[KeepsPods]),
    ("backends", &[KeepsPods, WithoutCluster]),
    ("daemonSet", &[ClassOnly]),
    ("dataPlane", &[WithoutCluster]),
    ("dataPlane.accessLog", &[OfDeployment]),
    ("dataPlane.adminPort", &[NeedsPods]),
    ("dataPlane.connections", &[OfDeployment]),
    ("dataPlane.connectionsPerClient", &[OfDeployment]),
    ("dataPlane.drainSeconds", &[OfDeployment]),
    ("dataPlane.metricsPort", &[NeedsPods]),
    ("dataPlane.proxyProtocol", &[OfDeployment]),
    ("dataPlane.shutdownDelaySeconds", &[NeedsPods]),
    ("dataPlane.trustedProxies", &[OfDeployment]),
    ("dataPlane.workers", &[OfDeployment]),
    ("disruption", &[KeepsPods]),
    ("existingService", &[ClassOnly]),
    ("listenerSets", &[ClassOnly, KeepsPods, WithoutCluster]),
    ("locked", &[KeepsPods, WithoutCluster]),
    ("patches", &[ClassOnly]),
    ("replicas", &[KeepsPods]),
    ("rollout", &[KeepsPods]),
    ("service", &[KeepsPods]),
    ("telemetry", &[KeepsPods, WithoutCluster]),
];

impl Trait {
    /// Returns the fields that have this trait.
    pub(super) fn fields<'a>(self) -> impl Iterator<Item = &'a str> {
        FIELDS.iter().filter(move |(_, traits)| traits.contains(&self)).map(|(field, _)| *field)
    }

    /// Returns whether a field has this trait.
    pub(crate) fn is_of(self, field: &str) -> bool {
        self.fields().any(|other| other == field)
    }
}
