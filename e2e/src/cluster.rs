//! The cluster under test: applies YAML, waits for objects, and gives each suite namespaces of its own.

use std::fmt::Debug;
use std::net::IpAddr;
use std::time::Duration;

use k8s_openapi::api::core::v1::{Namespace, Node, Pod};
use kube::api::{Api, DeleteParams, DynamicObject, ListParams, Patch, PatchParams};
use kube::core::discovery::{ApiResource, Scope};
use kube::discovery::Discovery;
use kube::{Client, ResourceExt};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

/// An error that ends a suite early.
pub type Error = Box<dyn std::error::Error + Send + Sync>;

/// A cluster with Postern installed.
#[derive(Clone)]
pub struct Cluster {
    /// For requests that have no method here.
    pub client: Client,
}

/// The field manager of everything that the suites apply.
pub const FIELD_MANAGER: &str = "postern-e2e";
/// The controller whose conditions and status entries are Postern's.
pub const CONTROLLER: &str = "postern.dev/gateway-controller";
/// The namespace and the Deployment of the operator, as the README installs it.
pub const OPERATOR_NAMESPACE: &str = "postern-system";
pub const OPERATOR: &str = "postern";
const POLL_INTERVAL: Duration = Duration::from_millis(20);

impl Cluster {
    /// Connects to the cluster of KUBECONFIG.
    pub async fn connect() -> Result<Self, Error> {
        Ok(Self { client: Client::try_default().await? })
    }

    /// Creates an empty namespace that enforces the Pod Security Standard *restricted*, after deleting one of that name.
    pub async fn recreate_namespace(&self, name: &str) -> Result<(), Error> {
        self.delete_namespace(name).await?;
        let namespaces = Api::<Namespace>::all(self.client.clone());
        let within = Duration::from_secs(60);
        let is_gone = poll(within, async || Ok(namespaces.get_opt(name).await?.is_none())).await?;
        if !is_gone {
            return Err(format!("namespace {name} still exists {within:?} after its deletion").into());
        }
        let labels = json!({ "pod-security.kubernetes.io/enforce": "restricted" });
        let namespace = json!({
            "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name, "labels": labels },
        });
        namespaces.create(&Default::default(), &serde_json::from_value(namespace)?).await?;
        Ok(())
    }

    /// Runs a suite between the creation of its namespace and the deletion, which follows a failure, too.
    pub async fn with_namespace(
        &self,
        name: &str,
        suite: impl Future<Output = Result<(), Error>>,
    ) -> Result<(), Error> {
        self.recreate_namespace(name).await?;
        let result = suite.await;
        self.delete_namespace(name).await?;
        result
    }

    /// Deletes a namespace without waiting for its end. One that does not exist is no error.
    pub async fn delete_namespace(&self, name: &str) -> Result<(), Error> {
        // Kubernetes waits for half of the longest grace period among the pods that it finds in the namespace a few seconds later.
        let gateways = self.gateway_api("Gateway", name);
        // This only saves time, and can fail with hundreds of Gateways. The rest go with the namespace.
        let _ = gateways.delete_collection(&DeleteParams::default(), &ListParams::default()).await;
        let namespaces = Api::<Namespace>::all(self.client.clone());
        match namespaces.delete(name, &DeleteParams::default()).await {
            Err(kube::Error::Api(status)) if status.is_not_found() => Ok(()),
            other => Ok(other.map(drop)?),
        }
    }

    /// Waits until no namespace is being deleted, so that nothing writes to the objects in it.
    pub async fn wait_for_terminating_namespaces(&self) -> Result<(), Error> {
        let namespaces = Api::<Namespace>::all(self.client.clone());
        let within = Duration::from_secs(120);
        let terminating = observe(within, Vec::is_empty, async || {
            let all = namespaces.list(&ListParams::default()).await?;
            let terminating = all.iter().filter(|it| it.metadata.deletion_timestamp.is_some());
            Ok(terminating.map(ResourceExt::name_any).collect())
        });
        match terminating.await?.join(", ") {
            none if none.is_empty() => Ok(()),
            some => Err(format!("namespaces are still being deleted after {within:?}: {some}").into()),
        }
    }

    /// Applies YAML documents in order. `namespace` is for objects that name none.
    pub async fn apply(&self, namespace: &str, yaml: &str) -> Result<(), Error> {
        let objects: Vec<DynamicObject> = serde_saphyr::from_multiple(yaml)?;
        let kinds = Discovery::new(self.client.clone()).run().await?;
        for object in objects {
            let types = object.types.clone().ok_or("an object has no kind")?;
            let version = types.api_version.split('/').next_back().unwrap_or_default();
            let group = types.api_version.strip_suffix(version).unwrap_or_default().trim_end_matches('/');
            let kind = kube::core::GroupVersionKind::gvk(group, version, &types.kind);
            let (resource, capabilities) =
                kinds.resolve_gvk(&kind).ok_or_else(|| format!("the cluster does not serve {kind:?}"))?;
            let own = object.namespace().unwrap_or_else(|| namespace.to_owned());
            let api = self.api(&resource, (capabilities.scope == Scope::Namespaced).then_some(&*own));
            let params = PatchParams::apply(FIELD_MANAGER).force();
            api.patch(&object.name_any(), &params, &Patch::Apply(&object)).await?;
        }
        Ok(())
    }

    /// Returns the API of a kind without a Rust type; without a namespace, of all namespaces or cluster-scoped objects.
    pub fn api(&self, resource: &ApiResource, namespace: Option<&str>) -> Api<DynamicObject> {
        match namespace {
            Some(namespace) => Api::namespaced_with(self.client.clone(), namespace, resource),
            None => Api::all_with(self.client.clone(), resource),
        }
    }

    /// Returns the API of a kind of `gateway.networking.k8s.io/v1`.
    pub fn gateway_api(&self, kind: &str, namespace: &str) -> Api<DynamicObject> {
        let kind = kube::core::GroupVersionKind::gvk("gateway.networking.k8s.io", "v1", kind);
        self.api(&ApiResource::from_gvk(&kind), Some(namespace))
    }

    /// Returns the address of the node, in whose network namespace this program runs.
    pub async fn node_address(&self) -> Result<IpAddr, Error> {
        let nodes = Api::<Node>::all(self.client.clone()).list(&ListParams::default()).await?;
        let mut addresses = nodes.into_iter().filter_map(|node| node.status?.addresses).flatten();
        Ok(addresses
            .find(|address| address.type_ == "InternalIP")
            .ok_or("no node has an address")?
            .address
            .parse()?)
    }

    /// Waits until a Gateway is programmed, and returns its first address.
    pub async fn address(&self, namespace: &str, gateway: &str) -> Result<String, Error> {
        let gateways = self.gateway_api("Gateway", namespace);
        let found = wait_for(Duration::from_secs(30), &gateways, gateway, is_programmed).await?;
        let address = found.data["status"]["addresses"][0]["value"].as_str();
        Ok(address.ok_or("a programmed Gateway has no address")?.to_owned())
    }
}

/// Returns whether a Gateway is programmed in its current generation.
pub fn is_programmed(gateway: &DynamicObject) -> bool {
    is_true(&gateway.data["status"]["conditions"], "Programmed", gateway.metadata.generation)
}

/// Returns whether a condition is true and speaks of this generation.
pub fn is_true(conditions: &Value, kind: &str, generation: Option<i64>) -> bool {
    conditions.as_array().into_iter().flatten().any(|condition| {
        condition["type"] == kind
            && condition["status"] == "True"
            && condition["observedGeneration"].as_i64() == generation
    })
}

/// Returns how often the containers of a pod were restarted.
pub fn restarts(pod: &Pod) -> i32 {
    let statuses = pod.status.as_ref().and_then(|status| status.container_statuses.as_ref());
    statuses.into_iter().flatten().map(|status| status.restart_count).sum()
}

/// Waits until an object meets a condition, and returns it.
///
/// Fails with the object as it was last when that takes too long.
pub async fn wait_for<K>(
    within: Duration,
    api: &Api<K>,
    name: &str,
    is_wanted: impl Fn(&K) -> bool,
) -> Result<K, Error>
where
    K: Clone + DeserializeOwned + Debug,
{
    let is_found = |object: &Option<K>| object.as_ref().is_some_and(&is_wanted);
    match observe(within, is_found, async || Ok(api.get_opt(name).await?)).await? {
        Some(object) if is_wanted(&object) => Ok(object),
        other => Err(format!("{name} does not meet the condition within {within:?}, it is {other:?}").into()),
    }
}

/// Polls a condition; returns whether it came to hold within a time.
pub async fn poll(within: Duration, holds: impl AsyncFnMut() -> Result<bool, Error>) -> Result<bool, Error> {
    observe(within, |holds| *holds, holds).await
}

/// Looks at something until it is as wanted or the time is over; returns the last observation in both cases.
pub async fn observe<T>(
    within: Duration,
    is_wanted: impl Fn(&T) -> bool,
    mut look: impl AsyncFnMut() -> Result<T, Error>,
) -> Result<T, Error> {
    let deadline = Instant::now() + within;
    loop {
        let found = look().await?;
        if is_wanted(&found) || Instant::now() >= deadline {
            return Ok(found);
        }
        sleep(POLL_INTERVAL).await;
    }
}
