//! The one table of the fields of parameters that are treated differently from the others.

use self::Trait::{ClassOnly, KeepsPods, NeedsPods, OfDeployment, WithoutCluster};

/// What sets a field apart.
#[derive(Clone, Copy, Eq, PartialEq)]
pub(crate) enum Trait {
    /// Only the parameters of a class may set it, since it reaches beyond the namespace of a Gateway.
    ClassOnly,
    /// A change of it replaces no pod.
    KeepsPods,
    /// It has an effect without a cluster, too.
    WithoutCluster,
    /// It is a part of such a field that has an effect only in pods.
    NeedsPods,
    /// It is a part of such a field that describes a deployment, and so counts without a cluster only on request.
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
    /// Returns the fields that have it.
    pub(super) fn fields<'a>(self) -> impl Iterator<Item = &'a str> {
        FIELDS.iter().filter(move |(_, traits)| traits.contains(&self)).map(|(field, _)| *field)
    }

    /// Returns whether a field has it.
    pub(crate) fn is_of(self, field: &str) -> bool {
        self.fields().any(|other| other == field)
    }
}
