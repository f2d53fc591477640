//! What each kind of object refers to, which hosts it asks for, and how it protects requests.
//!
//! Each kind has one function here. It destructures the spec without `..`, so a new field does not compile until it is
//! classified. Relations reflect what an object says: the object need not be valid, and its references need not exist or be
//! permitted.

mod access;
mod backends;
mod gateways;
mod ingresses;
mod policies;
mod routes;

use postern_config::ObjectKey;

pub use self::backends::{service_named, services_of};
pub use self::gateways::{CLIENT_CA_SECRET, PROVIDERS, client_ca_secret};
pub use self::ingresses::{GUARD_KEYS, adds_hosts, annotated, may_be_guard_annotation, named_globally};
pub use self::policies::protecting_part;
pub(crate) use self::policies::restricts_bodies;
use crate::kinds::{AnyObject, AnyRoute, Kind, ObjectSet, RouteObject, Scope};

/// The kinds of policies that exist to refuse requests.
pub const GUARD_KINDS: &[Kind] = &[Kind::AccessPolicy, Kind::RateLimitPolicy];
/// The kinds of policies that can target a GatewayClass.
pub const CLASS_POLICY_KINDS: [Kind; 3] = [Kind::AccessPolicy, Kind::RateLimitPolicy, Kind::TrafficPolicy];
/// The kinds of backends, which can get TLS from a policy. A BackendTLSPolicy can target the first two.
pub const BACKEND_KINDS: &[Kind] = &[Kind::Service, Kind::ServiceImport, Kind::XBackend, Kind::InferencePool];

/// What one object refers to, and how it protects requests. References to kinds that Postern does not read are left out.
#[derive(Debug, Default)]
pub struct Relations {
    /// What the object belongs to: its Gateways, its class, or the Service of an EndpointSlice. The class of an Ingress has an
    /// empty name here, because annotations of the IngressClasses decide which one applies.
    pub parents: Vec<Reference>,
    /// The objects that the spec refers to.
    pub references: Vec<Reference>,
    /// The objects referred to only by ingress-nginx's conventions: in an Ingress's annotations or a ConfigMap's entries.
    pub annotated: Vec<Reference>,
    /// The objects in a policy's `targetRefs`.
    pub targets: Vec<Reference>,
    /// The kinds among which a policy selects targets by their labels.
    pub selected_kinds: Vec<Kind>,
    /// The label keys that the object's selectors read.
    pub labels: Vec<String>,
    /// The hostnames of a route, of listeners, or of an Ingress and its annotations. An empty string stands for all hosts.
    pub hosts: Vec<String>,
    /// How the object protects requests, if it does.
    pub protection: Option<Protection>,
    /// Whether a route has unknown fields, which may protect requests too.
    pub(crate) has_unknown_fields: bool,
    /// The namespace of references that name none.
    namespace: String,
}

/// An object that another one names.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct Reference {
    /// The kind of the referenced object.
    pub kind: Kind,
    /// The namespace and name of the referenced object. The namespace is empty if the kind has none.
    pub key: ObjectKey,
    /// The part of the object that the referrer needs.
    pub need: Need,
}

/// The part of an object that a reference needs. For a Secret or ConfigMap, the string is the key of an entry.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum Need {
    /// The object as a whole, or the entries that its purpose implies, such as `tls.crt`.
    Whole,
    /// A port of a backend, by its number.
    Port(u16),
    /// A listener, a rule or a port of a target, by its name.
    Section(String),
    /// A port of a Service, by its name.
    PortName(String),
    /// The first port of a Service.
    FirstPort,
    /// An entry with a text that is sent as it is: a body, or the value of a header.
    Text(String),
    /// The certificates of CAs.
    Authorities(String),
    /// An htpasswd file.
    Passwords(String),
    /// All entries, each with the API key of one client.
    ApiKeys,
    /// The keys that verify tokens.
    KeySet(String),
    /// A token, a client's ID or secret, or the key of sessions.
    Token(String),
}

/// How an object protects requests.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Protection {
    /// A policy refuses requests of its targets.
    Guard,
    /// A policy only reports the requests that it would refuse.
    Audit,
    /// A policy limits the request bodies of its targets, routes by their model, or keeps their responses out of a cache.
    Restriction,
    /// Requests to a backend are encrypted.
    BackendTls,
    /// A filter, a rule, an annotation or a setting of the object itself can refuse its requests or require TLS.
    OwnGuard,
}

impl ObjectSet {
    /// Returns what an object refers to and how it protects requests; an empty result if the object does not exist.
    pub fn relations(&self, kind: Kind, key: &ObjectKey) -> Relations {
        self.get(kind, key).as_ref().map(Relations::of).unwrap_or_default()
    }
}

impl Reference {
    /// Returns whether the reference names a Secret or a ConfigMap.
    pub fn is_to_content(&self) -> bool {
        self.kind.is_content()
    }

    /// Returns whether the reference names the Secret of an authentication method.
    pub fn is_to_credential(&self) -> bool {
        matches!(self.need, Need::Passwords(_) | Need::ApiKeys | Need::KeySet(_) | Need::Token(_))
    }
}

impl Relations {
    /// Returns what an object refers to, which hosts it asks for, and how it protects requests.
    pub fn of(object: &AnyObject) -> Self {
        let namespace = object.metadata().namespace.clone().unwrap_or_default();
        let mut all = Self { namespace, ..Self::default() };
        match object {
            AnyObject::GatewayClass(it) => all.gateway_class(&it.spec),
            AnyObject::Gateway(it) => all.gateway(&it.spec),
            AnyObject::ListenerSet(it) => all.listener_set(&it.spec),
            AnyObject::Parameters(it) => all.parameters(&it.spec),
            AnyObject::GrpcRoute(it) => all.route(RouteObject::GrpcRoute(it)),
            AnyObject::HttpRoute(it) => all.route(RouteObject::HttpRoute(it)),
            AnyObject::TcpRoute(it) => all.route(RouteObject::TcpRoute(it)),
            AnyObject::TlsRoute(it) => all.route(RouteObject::TlsRoute(it)),
            AnyObject::UdpRoute(it) => all.route(RouteObject::UdpRoute(it)),
            AnyObject::OwnFilter(it) => all.own_filter(&it.spec),
            AnyObject::AccessPolicy(it) => all.access_policy(&it.spec),
            AnyObject::BackendPolicy(it) => all.backend_policy(&it.spec),
            AnyObject::BackendTlsPolicy(it) => all.backend_tls_policy(&it.spec),
            AnyObject::BackendTrafficPolicy(it) => all.backend_traffic_policy(&it.spec),
            AnyObject::RateLimitPolicy(it) => all.rate_limit_policy(&it.spec),
            AnyObject::TelemetryPolicy(it) => all.telemetry_policy(&it.spec),
            AnyObject::TrafficPolicy(it) => all.traffic_policy(&it.spec),
            AnyObject::Ingress(it) => all.ingress(it),
            AnyObject::IngressClass(it) => all.ingress_class(it),
            AnyObject::ConfigMap(it) => all.config_map(it),
            AnyObject::EndpointSlice(it) => all.endpoint_slice(it),
            AnyObject::Service(it) => all.service(it),
            AnyObject::XBackend(it) => all.x_backend(&it.spec),
            AnyObject::InferencePool(it) => all.inference_pool(&it.spec),
            // A ReferenceGrant permits the references of others, and needs none of the objects that it names.
            AnyObject::ReferenceGrant(_) => {}
            AnyObject::ClusterTrustBundle(_) | AnyObject::Namespace(_) => {}
            AnyObject::Secret(_) | AnyObject::ServiceImport(_) => {}
        }
        all
    }

    /// Returns what a route refers to, which hosts it asks for, and how it protects requests.
    pub fn of_route(route: &AnyRoute<'_>) -> Self {
        let mut all = Self { namespace: route.key.namespace.clone(), ..Self::default() };
        all.route(route.object);
        all
    }

    /// Returns all objects that the object refers to, in its spec or by annotations.
    pub fn used(&self) -> impl Iterator<Item = &Reference> {
        self.references.iter().chain(&self.annotated)
    }

    /// Adds a reference to an object of a fixed kind.
    fn add(&mut self, kind: Kind, namespace: Option<&str>, name: &str, need: Need) {
        let key = ObjectKey::new(namespace.unwrap_or(&self.namespace), name);
        self.references.push(Reference { kind, key, need });
    }

    /// Reads a reference whose `kind` the user chooses. Its group is ignored, because translation looks the object up even after
    /// a wrong group, to report what was probably meant. Returns `None` for a Secret or ConfigMap, because the operator keeps
    /// every referenced one in memory.
    fn chosen(&self, kind: &str, namespace: Option<&str>, name: &str, need: Need) -> Option<Reference> {
        let kind = Kind::find(kind)?;
        let namespace =
            if kind.scope() == Scope::Cluster { "" } else { namespace.unwrap_or(&self.namespace) };
        let reference = Reference { kind, key: ObjectKey::new(namespace, name), need };
        (!reference.is_to_content()).then_some(reference)
    }
}
