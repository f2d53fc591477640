//! Finds Postern's pods in a cluster, and reads their metrics through the API server.

use std::time::Duration;

use futures::AsyncReadExt;
use http::Request;
use k8s_openapi::api::core::v1::Pod;
use kube::Client;
use kube::api::ListParams;
use postern_config::ObjectKey;
use postern_translate::kinds::key;
use postern_translate::workload::{GATEWAY_LABEL, MANAGED_BY};
use tokio::time::timeout;

use super::unread;

/// Time limit for the metrics of a pod. A firewall or a NetworkPolicy may keep the API server from reaching it.
const TIMEOUT: Duration = Duration::from_secs(5);
/// The longest text of metrics that is read.
const MAX_BYTES: u64 = 64 << 20;

/// Selects the objects of a component of Postern: `operator` or `data-plane`.
pub fn of_component(component: &str) -> ListParams {
    let labels = format!("app.kubernetes.io/part-of=postern,app.kubernetes.io/component={component}");
    ListParams::default().labels(&labels)
}

/// Selects the data planes of a Gateway among the pods of its namespace.
pub fn of_gateway(gateway: &ObjectKey) -> ListParams {
    // `app.kubernetes.io/component` is not used: with `existingService`, the pods have the value of the proxy that they replace.
    let (label, manager) = MANAGED_BY;
    ListParams::default().labels(&format!("{label}={manager},{GATEWAY_LABEL}={}", gateway.name))
}

/// Returns whether a pod is running, and is not being deleted.
pub fn is_running(pod: &Pod) -> bool {
    let phase = pod.status.as_ref().and_then(|status| status.phase.as_deref());
    phase == Some("Running") && pod.metadata.deletion_timestamp.is_none()
}

/// Returns the metrics of a pod. Fails with the reason why they cannot be read.
pub async fn metrics(client: &Client, pod: &Pod) -> Result<String, String> {
    let key = key(&pod.metadata);
    let containers = pod.spec.iter().flat_map(|spec| &spec.containers);
    let mut ports = containers.flat_map(|container| container.ports.iter().flatten());
    let port = ports.find(|port| port.name.as_deref() == Some("admin"));
    let port = port.ok_or_else(|| format!("pod {key} has no port named `admin`"))?.container_port;
    let path = format!("/api/v1/namespaces/{}/pods/{}:{port}/proxy/metrics", key.namespace, key.name);
    let request = Request::get(path).body(Vec::new()).map_err(|error| error.to_string())?;
    let read = async {
        let body = client.request_stream(request).await;
        let body = body
            .map_err(|error| unread(&format!("get `pods/proxy` in namespace {}", key.namespace), &error))?;
        let mut text = String::new();
        match Box::pin(body).take(MAX_BYTES + 1).read_to_string(&mut text).await {
            Ok(size) if size as u64 <= MAX_BYTES => Ok(text),
            Ok(_) => Err(format!("the metrics of pod {key} are larger than {} MiB", MAX_BYTES >> 20)),
            Err(error) => Err(format!("cannot read the metrics of pod {key}: {error}")),
        }
    };
    let response = timeout(TIMEOUT, read).await;
    response.map_err(|_| format!("the API server cannot reach port {port} of pod {key}"))?
}
