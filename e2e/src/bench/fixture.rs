//! A Gateway with a backend, namespaces to fill, and the objects to fill them with.

use std::net::SocketAddr;
use std::time::Duration;

use futures::{StreamExt, TryStreamExt, stream};
use k8s_openapi::api::core::v1::Namespace;
use k8s_openapi::api::discovery::v1::EndpointSlice;
use kube::ResourceExt;
use kube::api::{Api, DeleteParams, ListParams, Patch, PatchParams};
use serde_json::{Value, json};
use tokio::time::sleep;

use super::implementation::Implementation;
use crate::cluster::{Cluster, Error, FIELD_MANAGER, is_programmed, observe, wait_for};
use crate::latency::{PollingClient, REVISION};
use crate::load::{Load, Target};
use crate::manifests::{cpu_request, echo, with_parameters};
use crate::objects::WRITERS;

/// The namespace of the Gateway, its data plane and the backend's pods.
pub const NAMESPACE: &str = "e2e-bench";
/// The Service in front of the backend's pods.
pub const BACKEND: &str = "backend";
/// The port on which the backend's pods listen.
pub const POD_PORT: u16 = 3000;
const PODS: usize = 3;
/// The limit for the Gateway to be programmed, while it has no routes.
const START_TIMEOUT: Duration = Duration::from_secs(180);

/// The Gateway `web`.
pub struct Fixture {
    pub cluster: Cluster,
    pub implementation: Implementation,
    /// The limit of every wait.
    pub limit: Duration,
    address: String,
    /// The addresses of the backend's pods.
    pub pods: Vec<String>,
}

impl Fixture {
    /// Creates everything anew, with this number of other namespaces.
    pub async fn create(
        cluster: &Cluster,
        implementation: &Implementation,
        namespaces: usize,
        limit: Duration,
    ) -> Result<Self, Error> {
        clean(cluster, limit).await?;
        cluster.recreate_namespace(NAMESPACE).await?;
        for number in 0..namespaces {
            cluster.recreate_namespace(&namespace(number)).await?;
        }
        let all = json!({ "namespaces": { "from": "All" } });
        let listener = json!({ "name": "http", "port": 80, "protocol": "HTTP", "allowedRoutes": all });
        let gateway = json!({
            "apiVersion": "gateway.networking.k8s.io/v1", "kind": "Gateway", "metadata": { "name": "web" },
            "spec": { "gatewayClassName": implementation.class, "listeners": [listener], "allowedListeners": all },
        });
        // The published figures are those of one data plane. Other implementations have to be installed so.
        let gateway = if implementation.is_postern() {
            with_parameters(gateway, &json!({ "replicas": 1 }))
        } else {
            gateway.to_string()
        };
        cluster.apply(NAMESPACE, &(gateway + &backend(BACKEND, 80, PODS as u32))).await?;
        wait_for(START_TIMEOUT, &cluster.gateway_api("Gateway", NAMESPACE), "web", is_programmed).await?;
        let address = cluster.address(NAMESPACE, "web").await?;
        let pods = wait_for_pods(cluster, limit).await?;
        Ok(Self { cluster: cluster.clone(), implementation: implementation.clone(), limit, address, pods })
    }

    /// Returns a client of the Gateway.
    pub fn client(&self) -> Result<PollingClient, Error> {
        Ok(PollingClient::new(&self.address)?.with_limit(self.limit))
    }

    /// Starts to send `rate` requests a second to the route with this name.
    pub fn load(&self, route: &str, rate: f64) -> Result<Load, Error> {
        let address = SocketAddr::new(self.address.parse()?, 80);
        Ok(Load::start(Target::new(address, &format!("{route}.example.com"), NAMESPACE), rate))
    }

    /// Applies an HTTPRoute in the namespace of the Gateway.
    pub async fn apply_route(&self, route: &Value) -> Result<(), Error> {
        let name = route["metadata"]["name"].as_str().unwrap_or_default();
        let params = PatchParams::apply(FIELD_MANAGER).force();
        self.cluster.gateway_api("HTTPRoute", NAMESPACE).patch(name, &params, &Patch::Apply(route)).await?;
        Ok(())
    }

    /// Deletes HTTPRoutes in the namespace of the Gateway, some at a time.
    pub async fn delete_routes(&self, names: impl Iterator<Item = String>) -> Result<(), Error> {
        let routes = self.cluster.gateway_api("HTTPRoute", NAMESPACE);
        let deletions = stream::iter(names).map(|name| {
            let routes = routes.clone();
            async move { routes.delete(&name, &DeleteParams::default()).await }
        });
        deletions.buffer_unordered(WRITERS).try_for_each(|_| std::future::ready(Ok(()))).await?;
        Ok(())
    }
}

/// Returns a Service and its pods as YAML. They request CPU time, so that a busy control plane does not starve them.
pub fn backend(name: &str, port: u16, replicas: u32) -> String {
    echo(name, port, replicas) + &cpu_request(50)
}

/// Returns the name of a namespace to fill.
pub fn namespace(number: usize) -> String {
    format!("{NAMESPACE}-{number}")
}

/// Returns an HTTPRoute whose responses carry a revision. Its parent is the Gateway, and its hostname is made of its name.
pub fn route(name: &str, revision: &str, service: &str, port: u16) -> Value {
    let revision = json!({ "set": [{ "name": REVISION, "value": revision }] });
    json!({
        "apiVersion": "gateway.networking.k8s.io/v1", "kind": "HTTPRoute",
        "metadata": { "name": name, "namespace": NAMESPACE },
        "spec": {
            "parentRefs": [{ "name": "web", "namespace": NAMESPACE }],
            "hostnames": [format!("{name}.example.com")],
            "rules": [{
                "filters": [{ "type": "ResponseHeaderModifier", "responseHeaderModifier": revision }],
                "backendRefs": [{ "name": service, "port": port }],
            }],
        },
    })
}

/// Returns an EndpointSlice of a Service without a selector.
pub fn endpoint_slice(namespace: &str, service: &str, name: &str, addresses: &[String], port: u16) -> Value {
    let endpoints = addresses.iter().map(|it| json!({ "addresses": [it], "conditions": { "ready": true } }));
    let family = if addresses.iter().any(|it| it.contains(':')) { "IPv6" } else { "IPv4" };
    json!({
        "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice",
        "metadata": {
            "name": name, "namespace": namespace, "labels": { "kubernetes.io/service-name": service },
        },
        "addressType": family, "endpoints": Vec::from_iter(endpoints),
        "ports": [{ "name": "", "port": port, "protocol": "TCP" }],
    })
}

/// Returns a Service without a selector. It is headless, so that kube-proxy has nothing to do for it.
pub fn service(namespace: &str, name: &str) -> Value {
    json!({
        "apiVersion": "v1", "kind": "Service", "metadata": { "name": name, "namespace": namespace },
        "spec": { "clusterIP": "None", "ports": [{ "port": 80 }] },
    })
}

/// Deletes all namespaces of these tests, also those of a run that was interrupted, and waits for their end.
pub async fn clean(cluster: &Cluster, limit: Duration) -> Result<(), Error> {
    let namespaces = Api::<Namespace>::all(cluster.client.clone());
    let left = observe(limit, Vec::is_empty, async || {
        let all = namespaces.list(&ListParams::default()).await?;
        let ours: Vec<_> = all.into_iter().filter(|it| it.name_any().starts_with(NAMESPACE)).collect();
        // The Gateway's own comes first: without a data plane, nothing has to follow the deletions.
        for namespace in ours.iter().filter(|it| it.metadata.deletion_timestamp.is_none()) {
            cluster.delete_namespace(&namespace.name_any()).await?;
        }
        if !ours.is_empty() {
            sleep(Duration::from_millis(500)).await;
        }
        Ok(ours)
    });
    match left.await?.len() {
        0 => Ok(()),
        some => Err(format!("{some} namespaces of the test are still being deleted after {limit:?}").into()),
    }
}

/// Waits until all pods of the backend are ready; returns their addresses.
async fn wait_for_pods(cluster: &Cluster, limit: Duration) -> Result<Vec<String>, Error> {
    let slices = Api::<EndpointSlice>::namespaced(cluster.client.clone(), NAMESPACE);
    let of_backend = ListParams::default().labels(&format!("kubernetes.io/service-name={BACKEND}"));
    let are_ready = |pods: &Vec<String>| pods.len() == PODS;
    let pods = observe(limit, are_ready, async || {
        let endpoints = slices.list(&of_backend).await?.into_iter().flat_map(|slice| slice.endpoints);
        let ready = endpoints.filter(|it| it.conditions.as_ref().is_some_and(|it| it.ready == Some(true)));
        Ok(ready.flat_map(|endpoint| endpoint.addresses).collect())
    })
    .await?;
    if are_ready(&pods) {
        Ok(pods)
    } else {
        Err(format!("{} of {PODS} pods of the backend are ready after {limit:?}", pods.len()).into())
    }
}
