//! The table of the PosternParameters fields that need special treatment, such as those that only a GatewayClass may set.

use self::Trait::{ClassOnly, KeepsPods, NeedsPods, OfDeployment, WithoutCluster};

/// A property of a PosternParameters field, such as that only a GatewayClass may set it.
#[derive(Clone, Copy, Eq, PartialEq)]
pub(crate) enum Trait {
    /// Only the parameters of a class may set the field, since it reaches beyond the namespace of a Gateway.
    ClassOnly,
    /// Changing the field replaces no pod.
    KeepsPods,
    /// The field has an effect without a cluster, too.
    WithoutCluster,
    /// The field has an effect only in pods, although its parent field has the property `WithoutCluster`.
    NeedsPods,
    /// The field describes a deployment, as `dataPlane.proxyProtocol` does. Its parent field has the property `WithoutCluster`,
    /// but without a cluster this field applies only on request, such as with `--all-parameters`.
    OfDeployment,
}

/// The parameter fields that need special treatment, each with its properties, in the order in which messages name them.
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
    ("tls", &[KeepsPods, WithoutCluster]),
];

impl Trait {
    /// Returns the parameter fields that have this property.
    pub(super) fn fields<'a>(self) -> impl Iterator<Item = &'a str> {
        FIELDS.iter().filter(move |(_, traits)| traits.contains(&self)).map(|(field, _)| *field)
    }

    /// Returns whether a parameter field has this property.
    pub(crate) fn is_of(self, field: &str) -> bool {
        self.fields().any(|other| other == field)
    }
}
