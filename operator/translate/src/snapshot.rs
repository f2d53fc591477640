//! The input of translation: the objects, the controller's settings, and the observed state of the cluster.

use std::collections::{BTreeMap, BTreeSet};
use std::str::FromStr;
use std::sync::Arc;

use postern_api::kinds::{self, Kind, ObjectRef, ObjectSet};
use postern_api::types::{Gateway, GatewayClassSpec, GatewayStatusAddress};
use postern_config::{ObjectKey, Port, ResourceKey, RouteName, SharedMap};
use postern_convert::ingress_nginx::Capabilities;
use serde_json::Value;

pub use crate::ingress_settings::{Annotations, ClassSettings, NginxVersion};

/// Postern's default controller name.
pub const CONTROLLER_NAME: &str = "postern.dev/gateway-controller";

/// The message about an object outside of [`Settings::namespaces`], in two parts: why it is not found, and what to do.
pub(crate) const UNWATCHED: (&str, &str) = (
    "is in a namespace that the operator does not watch",
    ": ask the Postern administrator to add the namespace to the chart value `watchNamespaces`",
);

/// The input of one translation.
#[derive(Clone, Debug, Default)]
pub struct Snapshot {
    /// The objects.
    pub objects: ObjectSet,
    /// The kinds that cannot be read at all, each with the reason.
    pub absent_kinds: BTreeMap<Kind, Absence>,
    /// The controller's settings.
    pub settings: Settings,
    /// The state that the cluster and the data planes report.
    pub observed: Observed,
    /// Why the Service that finds the pods of an XBackend or an InferencePool cannot be made, by its owner.
    pub obstacles: BTreeMap<ObjectRef, String>,
    /// The last usable content of the ConfigMap keys that hold response bodies, which is served if a key is gone: see
    /// [`LastGood`](crate::LastGood).
    pub last_good: LastContents,
}

/// The last usable content of ConfigMap keys, by ConfigMap and key.
pub type LastContents = SharedMap<(ObjectKey, String), Arc<str>>;

/// The generations of the objects of Postern's own kinds that reach one Gateway, by kind and name.
pub type PolicyGenerations = SharedMap<ObjectRef, i64>;

/// Why there is no object of a kind.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Absence {
    /// The cluster does not have the kind.
    NotInstalled,
    /// The cluster may have objects, and does not permit us to read them.
    Forbidden,
    /// The cluster may have objects, and its API server fails to list them.
    Failing,
}

impl Absence {
    /// Returns why there is no object of the kind, and what to do.
    pub(crate) fn why(self) -> &'static str {
        match self {
            Self::NotInstalled => "does not exist: create it",
            Self::Forbidden => {
                "cannot be read: grant the operator RBAC permission to list and watch this kind"
            }
            Self::Failing => "cannot be read: the API server fails to list the kind, see the operator's log",
        }
    }
}

impl Snapshot {
    /// Returns whether the class of a Gateway makes it ours.
    pub fn claims(&self, gateway: &Gateway) -> bool {
        let class = ObjectKey::new("", gateway.spec.gateway_class_name.as_str());
        self.settings.claims(self.objects.gateway_classes.get(&class).map(|class| &class.spec))
    }
}

impl Settings {
    /// Returns whether the objects are those of a cluster, where Gateways get workloads, rather than those of files.
    pub fn is_in_cluster(&self) -> bool {
        self.infrastructure.is_some()
    }

    /// Returns whether the objects of a namespace are read. Those without a namespace always are.
    pub fn watches(&self, namespace: &str) -> bool {
        self.namespaces.is_empty() || namespace.is_empty() || self.namespaces.contains(namespace)
    }

    /// Returns why an object is not read and what to do, as a phrase that follows its name; `None` if its namespace is watched.
    pub(crate) fn why_unwatched(&self, key: &ObjectKey) -> Option<String> {
        (!self.watches(&key.namespace)).then(|| [UNWATCHED.0, UNWATCHED.1].concat())
    }

    /// Returns the parts of the cluster in which a kind is read; `None` for the whole cluster.
    pub fn scopes(&self, kind: &str) -> Option<Vec<Scope>> {
        if let Some(secrets) = self.secrets.as_ref().filter(|_| kind == Kind::Secret) {
            return Some(secrets.iter().filter(|scope| self.watches(&scope.namespace)).cloned().collect());
        }
        // Workload kinds, such as Deployment, are not in the table of kinds, and are all namespaced.
        let is_namespaced = Kind::find(kind).is_none_or(|kind| kind.scope() == kinds::Scope::Namespaced);
        let scopes =
            self.namespaces.iter().map(|namespace| Scope { namespace: namespace.clone(), name: None });
        (is_namespaced && !self.namespaces.is_empty()).then(|| scopes.collect())
    }

    /// Returns whether Postern runs as a drop-in replacement for ingress-nginx.
    pub fn is_drop_in(&self) -> bool {
        self.annotations.as_ref().is_some_and(|annotations| annotations.is_drop_in)
    }

    /// Returns which behaviors of ingress-nginx are reproduced, which depends on whether Postern runs as its drop-in replacement.
    pub(crate) fn mode(&self) -> Capabilities {
        Capabilities::of_served(self.is_drop_in())
    }

    /// Returns the settings of all IngressClasses, if annotations are applied.
    pub(crate) fn classes(&self) -> impl Iterator<Item = &ClassSettings> {
        self.annotations.iter().flat_map(Annotations::all)
    }

    /// Returns why a Secret is not there, and what to do.
    pub(crate) fn why_no_secret(&self, key: &ObjectKey) -> &str {
        if let Some(why) = self.awaited_secrets.get(key) {
            return why;
        }
        match &self.secrets {
            None => "does not exist: create it",
            Some(scopes) if scopes.iter().any(|scope| scope.covers(key)) => {
                "does not exist or cannot be read: create it, or run `postern check --cluster`"
            }
            Some(_) => {
                "is not one of the Secrets that the operator may read: ask the Postern administrator to allow it (chart \
                 value `rbac.secrets`)"
            }
        }
    }

    /// Returns whether Gateways of a class are ours; `None` is a class that does not exist.
    pub(crate) fn claims(&self, class: Option<&GatewayClassSpec>) -> bool {
        match class {
            Some(class) => class.controller_name == self.controller_name,
            None => self.claim == Claim::OurAndMissingClasses,
        }
    }
}

/// The controller's settings: the input of translation that does not come from objects.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Settings {
    /// The controller name in GatewayClasses and in statuses.
    pub controller_name: String,
    /// Which Gateways are ours.
    pub claim: Claim,
    /// The settings for generated workloads; `None` generates no workloads.
    pub infrastructure: Option<Infrastructure>,
    /// Without `infrastructure`: whether to apply the parameters that describe a deployment, such as `workers`.
    pub all_parameters: bool,
    /// Without `infrastructure`: whether to warn about what the Services of Gateways would do in a cluster.
    pub predicts_cluster: bool,
    /// The Gateway API release channel of the CRDs, which decides which fields objects can have.
    pub channel: Channel,
    /// The release of the Gateway API that the CRD of each kind is from, such as `v1.7.0`; empty where it names none. `None` without a
    /// cluster.
    pub crds: Option<BTreeMap<Kind, String>>,
    /// The limits on what each namespace may have served.
    pub quotas: Quotas,
    /// The rules for the ownership of hosts.
    pub hosts: Hosts,
    /// The only namespaces whose objects are read; all if it is empty.
    pub namespaces: BTreeSet<String>,
    /// The only Secrets that are read; all if there is no list.
    pub secrets: Option<Vec<Scope>>,
    /// The Secrets that the user need not create, each with a phrase that follows its name and says why it does not exist yet.
    pub awaited_secrets: BTreeMap<ObjectKey, String>,
    /// How the annotations of ingress-nginx are applied, where Ingresses are served; `None` applies none.
    pub annotations: Option<Annotations>,
}

/// The objects of a namespace, or one of them: `NAMESPACE` or `NAMESPACE/NAME`.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Scope {
    /// The namespace.
    pub namespace: String,
    /// The name; any if there is none.
    pub name: Option<String>,
}

impl Scope {
    /// Returns whether an object is within this scope.
    pub fn covers(&self, key: &ObjectKey) -> bool {
        self.namespace == key.namespace && self.name.as_ref().is_none_or(|name| *name == key.name)
    }
}

impl FromStr for Scope {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (namespace, name) =
            text.split_once('/').map_or((text, None), |(namespace, name)| (namespace, Some(name)));
        let is_name = |text: &str| {
            !text.is_empty() && text.bytes().all(|it| matches!(it, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'.'))
        };
        if !is_name(namespace) || !name.is_none_or(is_name) {
            return Err("use NAMESPACE or NAMESPACE/NAME");
        }
        Ok(Self { namespace: namespace.into(), name: name.map(Into::into) })
    }
}

/// The rules that decide which namespace, and which kind of object, owns a host of a Gateway.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
pub struct Hosts {
    /// Whether Ingresses are served, too. A host then belongs to Ingresses of one namespace, or to routes.
    pub ingresses: bool,
    /// Whether the routes for a host must all come from one namespace, which owns the host.
    pub have_owners: bool,
    /// Whether namespaces may share hosts despite ownership, including the hosts below each other's wildcards.
    pub cross_namespace_paths: bool,
}

/// The limits on the routes, listeners and Secrets of each namespace. Objects are admitted by age, then by name.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct Quotas {
    /// Routes of all kinds.
    pub routes: usize,
    /// Rules in all routes.
    pub rules: usize,
    /// Regular expressions in the matches of all routes.
    pub expressions: usize,
    /// Listeners of Gateways and ListenerSets.
    pub listeners: usize,
    /// Bytes in the Secrets and ConfigMaps that are referred to. The operator applies this quota before translation.
    pub secret_bytes: usize,
    /// The limit on `secret_bytes` for all namespaces together, if there is one.
    pub total_secret_bytes: Option<usize>,
}

impl Default for Quotas {
    /// No limits, since manifest files have no tenants to protect from each other.
    fn default() -> Self {
        let all = usize::MAX;
        Self {
            routes: all,
            rules: all,
            expressions: all,
            listeners: all,
            secret_bytes: all,
            total_secret_bytes: None,
        }
    }
}

/// The release channel of the Gateway API's CRDs, which says whether objects can have experimental fields. Files always can.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
pub enum Channel {
    /// All fields.
    #[default]
    Experimental,
    /// Only the fields of the standard channel: the API server drops all others.
    Standard,
}

/// The settings from which the workloads of Gateways are generated.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct Infrastructure {
    /// The image of the data planes.
    pub image: String,
    /// The `imagePullPolicy` of data planes: `Always`, `IfNotPresent` or `Never`. `None` leaves it to Kubernetes.
    pub image_pull_policy: Option<String>,
    /// Names of Secrets to pull the image with, in the namespaces of the Gateways.
    pub image_pull_secrets: Vec<String>,
    /// Where data planes get their configuration: `https://HOST:PORT`
    pub channel: String,
    /// The default type of the Service of each Gateway.
    pub service_type: ServiceType,
    /// The peers, as in a NetworkPolicy, that may read the metrics of data planes. `None` makes no policies.
    pub metrics_from: Option<Value>,
}

/// The type of a Gateway's Service, which decides how clients reach the Gateway.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
pub enum ServiceType {
    /// Clients use the addresses that a load balancer assigns.
    #[default]
    LoadBalancer,
    /// Clients use the cluster IP of the Service.
    ClusterIp,
    /// Clients use the cluster IP, or ports of the nodes.
    NodePort,
    /// Clients use the addresses of the pods.
    Headless,
}

impl ServiceType {
    /// Returns the value for `spec.type` of a Service.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::LoadBalancer => "LoadBalancer",
            Self::ClusterIp | Self::Headless => "ClusterIP",
            Self::NodePort => "NodePort",
        }
    }
}

/// Which Gateways are ours.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq)]
pub enum Claim {
    /// The Gateways whose GatewayClass names our controller.
    #[default]
    OurClasses,
    /// Our Gateways, and also those whose GatewayClass does not exist, since manifest files can leave it out.
    OurAndMissingClasses,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            controller_name: CONTROLLER_NAME.into(),
            claim: Claim::default(),
            infrastructure: None,
            all_parameters: false,
            predicts_cluster: false,
            channel: Channel::default(),
            crds: None,
            quotas: Quotas::default(),
            hosts: Hosts::default(),
            namespaces: BTreeSet::new(),
            secrets: None,
            awaited_secrets: BTreeMap::new(),
            annotations: None,
        }
    }
}

/// The state that data planes and the cluster report, by Gateway.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub enum Observed {
    /// Nothing was observed: statuses assume a data plane at 127.0.0.1 that serves everything it is given.
    #[default]
    Assumed,
    /// What is known of each Gateway.
    Known(SharedMap<ObjectKey, ObservedGateway>),
}

impl Observed {
    /// Returns what is known of a Gateway, if anything.
    pub(crate) fn of(&self, gateway: &ObjectKey) -> Option<&ObservedGateway> {
        let Self::Known(gateways) = self else { return None };
        gateways.get(gateway)
    }
}

/// What is known of one Gateway.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct ObservedGateway {
    /// Whether the Gateway's workload exists on the cluster.
    pub has_workload: bool,
    /// The name of the workload, if it was created for an earlier GatewayClass.
    pub workload_name: Option<String>,
    /// What the Gateway's workload has [recorded](crate::recorded) of its last valid class and parameters, if anything.
    pub record: Option<String>,
    /// Why Kubernetes cannot create pods for the Gateway ("pods `a` is forbidden: exceeded quota").
    pub pod_failure: Option<String>,
    /// Why the load balancer does not serve all of the Gateway's ports.
    pub load_balancer_failure: Option<String>,
    /// The Gateway's default addresses, such as those of its load balancer. It has them whatever its `spec.addresses` request.
    pub addresses: Vec<GatewayStatusAddress>,
    /// What the cluster has made of the requests in the Gateway's `spec.addresses`; `None` without a cluster that assigns
    /// addresses.
    pub requested: Option<RequestedAddresses>,
    /// The generation of the Gateway that every ready data plane has acknowledged.
    pub acknowledged_generation: Option<i64>,
    /// The acknowledged generations of the Gateway's ListenerSets.
    pub acknowledged_listener_sets: Arc<BTreeMap<ObjectKey, i64>>,
    /// The generation of each of the Gateway's policies that its data planes have acknowledged. `None` if there is nothing to
    /// wait for, as in `postern serve`, where data planes get every change at once.
    pub acknowledged_policies: Option<PolicyGenerations>,
    /// The message that names the ready pods that are disconnected or stuck at an old configuration.
    pub lagging_pods: Option<String>,
    /// The resources that data planes refuse, with the reason.
    pub refused: BTreeMap<ResourceKey, String>,
    /// Listeners that could not be opened, with the reason ("cannot bind 0.0.0.0:443: address in use").
    pub failed_listeners: BTreeMap<String, String>,
    /// Ports that could not be opened, with the reason. A failed UDP port of HTTP/3 fails no listener.
    pub failed_ports: BTreeMap<Port, String>,
    /// Listeners that are not served as they should be, with the reason ("certificate/a/b: not a certificate").
    pub refused_listeners: BTreeMap<String, String>,
    /// Routes of which data planes refuse a part or a backend, with the reason.
    pub refused_routes: BTreeMap<RouteName, String>,
    /// Why the workload cannot be created ("Service `a/b` exists and does not belong to this Gateway: delete or rename it").
    pub obstacle: Option<String>,
}

impl ObservedGateway {
    /// Appends to a message which pods are disconnected or stuck at an old configuration, if any.
    pub(crate) fn with_lagging_pods(&self, message: String) -> String {
        match &self.lagging_pods {
            Some(pods) => format!("{message}; {pods}"),
            None => message,
        }
    }
}

/// The outcome of the entries in `spec.addresses` of a Gateway.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct RequestedAddresses {
    /// The additional cluster addresses that the Gateway has got for its `spec.addresses`.
    pub further: Vec<GatewayStatusAddress>,
    /// Why an address cannot be assigned ("the API server rejects Service `a/b`: ..."), by its index in the list.
    pub obstacles: BTreeMap<usize, String>,
}
