//! A Gateway of the soak with all that it needs: routes, Ingresses, policies, backends, a certificate and an identity provider.

use std::cell::{Cell, RefCell};
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use postern_dataplane_support::{CertificateAuthority, tls_origin};
use rustls::pki_types::CertificateDer;
use serde_json::{Value, json};
use tokio::time::Instant;
use tokio_rustls::TlsConnector;

use super::until;
use crate::certificate::secret;
use crate::cluster::{Cluster, Error};
use crate::load::{TLS_PORT, Target};
use crate::manifests::{CLASS, cpu_request, draining_echo, echo, gateway, listener, with_parameters};
use crate::nodes::fixture::{Placed, placed};
use crate::policies::fixture::{Fixture, WORKLOAD, object, route, target};
use crate::policies::provider::Provider;

/// The backend of all but WebSockets, which rolls.
pub const BACKEND: &str = "echo";
/// The route and the backend of WebSockets. It never rolls, so only a data plane can be what ends them.
pub const SOCKETS: &str = "sockets";
/// The route without any policy.
pub const OPEN: &str = "open";
/// The response header with the number of a route's edit.
pub const EDIT: &str = "x-edit";
/// How long a data plane serves after its deletion, and how long its connections may stay open after that.
pub const SHUTDOWN_DELAY: Duration = Duration::from_secs(10);
pub const DRAIN: Duration = Duration::from_secs(5);
/// The limit of the route `limited`, for each value of `X-Client`: requests a second, and requests.
pub const LIMIT: u32 = 2;
pub const BURST: u32 = 10;

/// What happens to the data planes of a Gateway.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum Role {
    /// They run from the start to the end.
    Steady,
    /// They are replaced in each round.
    Rolling,
}

impl Role {
    /// Both roles.
    pub const ALL: [Self; 2] = [Self::Steady, Self::Rolling];

    /// Returns the namespace of the Gateway, which is also the name of its IngressClass.
    pub fn namespace(self) -> &'static str {
        match self {
            Self::Steady => "soak-steady",
            Self::Rolling => "soak-rolling",
        }
    }
}

/// The Gateway `web` of a namespace.
pub struct Site {
    pub cluster: Cluster,
    pub role: Role,
    /// The address of its load balancer.
    pub address: IpAddr,
    pub authority: CertificateAuthority,
    pub provider: Provider,
    /// The certificate that every handshake has to show. There is none while a renewal is on its way to the pods.
    pub certificate: RefCell<Option<CertificateDer<'static>>>,
    /// During a rollout of the data planes: the earliest time at which the drain of an old one can end.
    pub aborts_from: Cell<Option<Instant>>,
}

impl Site {
    /// Creates everything in the role's namespace, and waits until all pods run.
    pub async fn create(cluster: &Cluster, role: Role) -> Result<Self, Error> {
        let (namespace, authority) = (role.namespace(), CertificateAuthority::new());
        let (certificate, secret) = issue(&authority, namespace);
        cluster.create_one(secret).await?;
        let policies = include_str!("fixture.yaml").replace("SITE", namespace);
        let backends = [draining_echo(BACKEND, 80, 2), echo(SOCKETS, 80, 1)];
        let backends = backends.map(|backend| backend + &cpu_request(200)).concat();
        cluster
            .apply(namespace, &format!("{}\n---\n{policies}{backends}", gateway_with_parameters()))
            .await?;
        let objects = routes(namespace, 0).into_iter().chain(ingresses(namespace));
        cluster.create_all(objects.chain([rate_limit(namespace)])).await?;
        until("the Gateway is programmed", async || cluster.address(namespace, "web").await.map(drop))
            .await?;
        for deployment in [BACKEND, SOCKETS, WORKLOAD] {
            cluster.wait_for_rollout(namespace, deployment).await?;
        }
        let address: IpAddr = cluster.address(namespace, "web").await?.parse()?;
        // On three nodes, this process is on none of them. Pods reach it at the address from which it reaches them.
        let own_ip = Fixture { cluster, namespace, address: SocketAddr::new(address, 80) }.own_ip().await?;
        let provider = Provider::start(own_ip).await?;
        cluster.create_one(provider.endpoint_slice(namespace)).await?;
        let (certificate, aborts_from) = (RefCell::new(Some(certificate)), Cell::new(None));
        Ok(Self { cluster: cluster.clone(), role, address, authority, provider, certificate, aborts_from })
    }

    /// Returns the data planes that are not terminating. Fails if there are none.
    pub async fn pods(&self) -> Result<Vec<Placed>, Error> {
        let pods = placed(&self.cluster, self.role.namespace(), WORKLOAD).await?;
        if pods.is_empty() { Err("the Gateway has no pods".into()) } else { Ok(pods) }
    }

    /// Returns the open route at an address, for the load generator.
    pub fn target(&self, address: SocketAddr) -> Target {
        let tls = Some(TlsConnector::from(self.authority.client(&[])));
        Target { tls, ..Target::new(address, &host(OPEN), self.role.namespace()) }
    }
}

/// Returns the host of a route or an Ingress.
pub fn host(name: &str) -> String {
    format!("{name}.example.com")
}

/// Returns a new certificate for all hosts, and the listener's Secret with it.
pub fn issue(authority: &CertificateAuthority, namespace: &str) -> (CertificateDer<'static>, Value) {
    let issued = authority.certificate(&[&host("*")]);
    let mut secret = secret("certificate", &issued.chain, issued.key.expose());
    secret["metadata"]["namespace"] = namespace.into();
    (tls_origin::leaf(&issued), secret)
}

/// Returns the routes under load with the number of an edit. The open one is last.
pub fn routes(namespace: &str, edit: usize) -> [Value; 6] {
    ["session", "token", "cached", "limited", SOCKETS, OPEN].map(|name| edited_route(namespace, name, edit))
}

/// Returns a route that puts the number of an edit into its responses.
pub fn edited_route(namespace: &str, name: &str, edit: usize) -> Value {
    let header = json!({ "set": [{ "name": EDIT, "value": edit.to_string() }] });
    let backend = if name == SOCKETS { SOCKETS } else { BACKEND };
    let rule = json!({
        "filters": [{ "type": "ResponseHeaderModifier", "responseHeaderModifier": header }],
        "backendRefs": [{ "name": backend, "port": 80 }],
    });
    route(namespace, name, &host(name), &rule)
}

/// Returns an Ingress of the Gateway in a namespace.
pub fn ingress(namespace: &str, name: &str, annotations: &Value) -> Value {
    let backend = json!({ "service": { "name": BACKEND, "port": { "number": 80 } } });
    let http = json!({ "paths": [{ "path": "/", "pathType": "Prefix", "backend": backend }] });
    json!({
        "apiVersion": "networking.k8s.io/v1", "kind": "Ingress",
        "metadata": { "name": name, "namespace": namespace, "annotations": annotations },
        "spec": { "ingressClassName": namespace, "rules": [{ "host": host(name), "http": http }] },
    })
}

fn ingresses(namespace: &str) -> [Value; 3] {
    let password = json!({
        "nginx.ingress.kubernetes.io/auth-type": "basic", "nginx.ingress.kubernetes.io/auth-secret": "passwords",
    });
    let office = json!({ "nginx.ingress.kubernetes.io/whitelist-source-range": "192.0.2.0/24" });
    [("ingress", json!({})), ("password", password), ("office", office)]
        .map(|(name, annotations)| ingress(namespace, name, &annotations))
}

fn rate_limit(namespace: &str) -> Value {
    let limit = json!({
        "name": "client", "key": ["http.request.header.x-client"], "requests": LIMIT, "per": "1s", "burst": BURST,
    });
    let spec = json!({ "targetRefs": target("HTTPRoute", "limited"), "limits": [limit] });
    object(namespace, "RateLimitPolicy", "clients", &spec)
}

fn gateway_with_parameters() -> String {
    let (mut gateway, mut https) = (gateway("web", CLASS), listener("HTTPS", TLS_PORT));
    https["tls"] = json!({ "certificateRefs": [{ "name": "certificate" }] });
    gateway["spec"]["listeners"] = json!([listener("HTTP", 80), https]);
    let parameters = json!({
        "replicas": 2, "rollout": { "minReadySeconds": 0 },
        // With Local, pods would have to wait for the load balancer's checks of their nodes.
        "service": { "externalTrafficPolicy": "Cluster" },
        "dataPlane": { "http3": {}, "shutdownDelaySeconds": SHUTDOWN_DELAY.as_secs(), "drainSeconds": DRAIN.as_secs() },
        // With the default request, a data plane gets little processor time while other pods start.
        "pod": { "resources": { "requests": { "cpu": "200m", "memory": "32Mi" } } },
    });
    with_parameters(gateway, &parameters)
}
