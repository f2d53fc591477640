//! The output of a translation.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use k8s_openapi::api::core::v1::Service;
use k8s_openapi::api::networking::v1::IngressStatus;
use postern_api::types::{
    Condition, GatewayClassStatus, GatewayStatus, ListenerSetStatus, ListenerStatus, ParentReference,
    PolicyStatus, PosternParametersSpec, RouteStatus,
};
use postern_config::{Config, ObjectKey, RouteKind, RouteName, SharedMap};

use crate::kinds::{Kind, ObjectRef};
use crate::notes::Notes;
use crate::parameters::client_trust::ClientTrust;
use crate::parameters::variables::Variables;
use crate::refusal::Reason;
use crate::risks::Risks;
use crate::snapshot::PolicyGenerations;
use crate::workload::Workload;
use crate::workload::client_addresses::HiddenClients;

/// The result of translating a snapshot: configurations, workloads and statuses.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Translation {
    /// The configuration and the workload of each Gateway that is ours.
    pub plans: SharedMap<ObjectKey, Plan>,
    /// The generations of the policies that each Gateway's configuration is made of. Their statuses wait until data planes
    /// acknowledge these.
    pub policy_generations: SharedMap<ObjectKey, PolicyGenerations>,
    /// The Services that find the pods of XBackends and InferencePools, by their owners. Empty without a cluster.
    pub pod_selectors: BTreeMap<ObjectRef, Arc<Service>>,
    /// The statuses that we want, in full: an object that is not here has no status of ours.
    pub statuses: Statuses,
    /// The warnings about objects that no status can report.
    pub notes: Notes,
    /// The settings that are valid but unsafe. The statuses report them as warnings too.
    pub risks: Risks,
    /// When the served certificates expire, in seconds since 1970, by Secret.
    pub expiries: SharedMap<ObjectKey, i64>,
}

/// The configuration and the workload of one Gateway.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plan {
    /// The configuration that the Gateway's data plane serves.
    pub config: Arc<Config>,
    /// The objects that run the Gateway. `None` if nothing is to be created or changed: without a cluster, or for a refused
    /// Gateway.
    pub workload: Option<Arc<Workload>>,
    /// Whether clients can still reach the Gateway's pods after its deletion: through an existing Service, or on host ports.
    pub has_lasting_address: bool,
    /// The environment variables for a data plane that runs without a pod: those that the Gateway's parameters would give a pod,
    /// as far as they have an effect. Empty on a cluster.
    pub variables: Variables,
    /// The environment variables that the Gateway's parameters give a pod, whether or not one runs. `postern route` assumes them.
    pub pod_variables: Variables,
    /// The parameters that checks of client addresses rely on, so that two versions of the manifests can be compared.
    pub client_trust: ClientTrust,
    /// Why the Gateway does not see the addresses of clients; empty if it does, as far as is known.
    pub hidden_clients: Arc<[HiddenClients]>,
    /// The Gateway's parameters, merged with those of its class and of ingress-nginx's ConfigMap. They are kept so that two
    /// versions of the manifests can be compared.
    pub parameters: Arc<PosternParametersSpec>,
}

/// The statuses that we want, without times and without what other controllers wrote.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Statuses {
    /// The statuses of the GatewayClasses that name our controller, by name.
    pub gateway_classes: BTreeMap<String, GatewayClassStatus>,
    /// The statuses of the Gateways that are ours.
    pub gateways: SharedMap<ObjectKey, Arc<GatewayStatus>>,
    /// The statuses of the ListenerSets of Gateways that are ours.
    pub listener_sets: SharedMap<ObjectKey, Arc<ListenerSetStatus>>,
    /// The statuses of the routes that name one of our Gateways or ListenerSets, with only the entries of those parents.
    pub routes: SharedMap<RouteName, Arc<RouteStatus>>,
    /// The statuses of the policies and XBackends that affect one of our Gateways, by kind and name. Each has only the entries
    /// for our Gateways. One of Postern's own policies that has no target gets a single entry, with the policy itself as its
    /// ancestor.
    pub descendants: SharedMap<ObjectRef, Arc<PolicyStatus>>,
    /// The statuses and warnings of Ingresses. Ingresses that are not ours get no address from us.
    pub ingresses: SharedMap<ObjectKey, Arc<IngressOutcome>>,
}

/// The status and warnings of an Ingress. Ingresses have no conditions, so Events report what is not served.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct IngressOutcome {
    /// The status, with the addresses where it is served.
    pub status: IngressStatus,
    /// Whether the operator leaves the status in the cluster as it is.
    pub keeps_status: bool,
    /// Warnings about the parts that are not served, or are served differently or with a risk.
    pub warnings: BTreeSet<Warning>,
}

/// Something that the author of an object should know.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct Warning {
    /// A CamelCase reason, as in a condition.
    pub reason: String,
    /// The problem, followed by the fix.
    pub message: String,
    pub(crate) origin: WarningOrigin,
}

/// The component that has found the cause of a [`Warning`].
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub(crate) enum WarningOrigin {
    /// The converter from Ingresses to routes and policies. The warning repeats what it reports about the Ingress or about
    /// ingress-nginx's ConfigMap.
    Converter,
    /// The translation of the Ingress, or of the routes and policies that were made from it.
    Translation,
    /// The checks for risks, which are valid settings that protect less than they seem to.
    Risks,
}

impl WarningOrigin {
    /// Returns a warning that has `self` as its origin.
    pub(crate) fn warns(self, reason: &str, message: String) -> Warning {
        Warning { reason: reason.into(), message, origin: self }
    }
}

impl Warning {
    /// Returns whether something is not served, and not merely served differently than by ingress-nginx or with a risk.
    pub fn is_problem(&self) -> bool {
        ![Reason::BehaviorChanged, Reason::WeakProtection].map(Reason::as_str).contains(&self.reason.as_str())
    }
}

/// The conditions of an object, or of a part of it.
#[derive(Clone, Copy, Debug)]
pub struct Conditions<'a> {
    /// The kind of the object.
    pub kind: Kind,
    /// The namespace of the object; empty for cluster-scoped ones.
    pub namespace: &'a str,
    /// The name of the object.
    pub name: &'a str,
    /// The part of the object that the conditions are about.
    pub part: Part<'a>,
    /// The conditions.
    pub conditions: &'a [Condition],
}

/// What conditions are about.
#[derive(Clone, Copy, Debug)]
pub enum Part<'a> {
    /// The whole object.
    Whole,
    /// A listener of a Gateway or a ListenerSet.
    Listener(&'a str),
    /// The object's relation to a Gateway or a ListenerSet.
    Parent(&'a ParentReference),
}

impl Statuses {
    /// Returns the conditions of all objects, in the order of kinds and names.
    pub fn conditions(&self) -> impl Iterator<Item = Conditions<'_>> {
        let classes = self.gateway_classes.iter().map(|(name, status)| Conditions {
            kind: Kind::GatewayClass,
            namespace: "",
            name,
            part: Part::Whole,
            conditions: &status.conditions,
        });
        let gateways = self.gateways.iter();
        let gateways =
            gateways.flat_map(|(key, it)| with_listeners(Kind::Gateway, key, &it.conditions, &it.listeners));
        let sets = self.listener_sets.iter();
        let sets =
            sets.flat_map(|(key, it)| with_listeners(Kind::ListenerSet, key, &it.conditions, &it.listeners));
        let routes = RouteKind::ALL.iter().flat_map(|kind| self.routes_of(*kind).map(move |it| (kind, it)));
        let routes = routes.flat_map(|(kind, (key, status))| {
            status.parents.iter().map(|parent| Conditions {
                kind: (*kind).into(),
                namespace: &key.namespace,
                name: &key.name,
                part: Part::Parent(&parent.parent_ref),
                conditions: &parent.conditions,
            })
        });
        let descendants = self.descendants.iter().flat_map(|((kind, key), status)| {
            status.ancestors.iter().map(|ancestor| Conditions {
                kind: *kind,
                namespace: &key.namespace,
                name: &key.name,
                part: Part::Parent(&ancestor.ancestor_ref),
                conditions: &ancestor.conditions,
            })
        });
        classes.chain(gateways).chain(sets).chain(routes).chain(descendants)
    }

    /// Returns the statuses of the routes of one kind, by name.
    pub fn routes_of(&self, kind: RouteKind) -> impl Iterator<Item = (&ObjectKey, &Arc<RouteStatus>)> {
        let of_kind = self.routes.iter().filter(move |(name, _)| name.kind == kind);
        of_kind.map(|(name, status)| (&name.key, status))
    }
}

/// Returns the conditions of an object and of its listeners.
fn with_listeners<'a>(
    kind: Kind,
    key: &'a ObjectKey,
    conditions: &'a [Condition],
    listeners: &'a [ListenerStatus],
) -> impl Iterator<Item = Conditions<'a>> {
    let (namespace, name) = key.parts();
    let of = move |part, conditions| Conditions { kind, namespace, name, part, conditions };
    let listeners = listeners.iter().map(move |it| of(Part::Listener(&it.name), it.conditions.as_slice()));
    std::iter::once(of(Part::Whole, conditions)).chain(listeners)
}
