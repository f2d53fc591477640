//! Many Gateways with two certificates each. Their pods fit on no node, and clients of the channel acknowledge in their place.

use std::time::Duration;

use kube::api::ListParams;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::{NAMESPACE, route};
use crate::certificate::Certificate;
use crate::channel::{AUDIENCE, Channel, request_token};
use crate::cluster::{Cluster, Error, poll};
use crate::manifests::{self, CLASS};
use crate::report::print_line;

/// The PosternParameters `fleet`, whose pods fit on no node.
pub const PARAMETERS: &str = "
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: { name: fleet }
spec: { replicas: 1, service: { type: ClusterIP }, pod: { nodeSelector: { example.com/node: none } } }
";
const TIMEOUT: Duration = Duration::from_secs(300);

/// Creates the Gateways, and subscribes for each of them until its token ends, which is after about nine minutes.
pub async fn start(cluster: &Cluster, count: usize) -> Result<(), Error> {
    let began = Instant::now();
    cluster.apply(NAMESPACE, PARAMETERS).await?;
    let names: Vec<String> = (0..count).map(|index| format!("fleet-{index}")).collect();
    let objects = names.iter().map(|name| objects(name)).collect::<Result<Vec<_>, _>>()?;
    cluster.create_all(objects.into_iter().flatten()).await?;
    let has_pods = async || {
        sleep(Duration::from_secs(5)).await;
        // The other three pods are the data plane of `web` and its two backends.
        Ok(cluster.pods(NAMESPACE).list_metadata(&ListParams::default()).await?.items.len() >= count + 3)
    };
    if !poll(TIMEOUT, has_pods).await? {
        return Err(format!("not all Gateways have a pod after {TIMEOUT:?}").into());
    }
    let channel = Channel::of(cluster, NAMESPACE, "web-postern").await?;
    for name in &names {
        acknowledge(cluster, &channel, NAMESPACE, name).await?;
    }
    print_line(format_args!("{count} Gateways have their configuration after {:.0?}", began.elapsed()));
    // Let the controllers of Kubernetes catch up, which limit their own rate.
    sleep(Duration::from_secs(30)).await;
    Ok(())
}

/// Subscribes for a Gateway at every replica of the operator, and acknowledges all updates in the background.
pub async fn acknowledge(
    cluster: &Cluster,
    channel: &Channel,
    namespace: &str,
    gateway: &str,
) -> Result<(), Error> {
    let token =
        request_token(cluster, (namespace, &format!("{gateway}-postern")), Some(AUDIENCE), None).await?;
    for replica in &channel.replicas {
        let mut stream = channel.subscribe(*replica, Some(&token)).await??;
        stream.snapshot().await??;
        // The outer error only says that there was no update for a while.
        tokio::spawn(async move { while !matches!(stream.snapshot().await, Ok(Err(_))) {} });
    }
    Ok(())
}

fn objects(name: &str) -> Result<Vec<Value>, Error> {
    let mut gateway = manifests::gateway(name, CLASS);
    let (mut objects, mut listeners) = (vec![route(name, name, "0")], Vec::new());
    for port in [443, 8443] {
        let (secret, mut listener) = (format!("{name}-{port}"), manifests::listener("HTTPS", port));
        listener["tls"] = json!({ "certificateRefs": [{ "name": secret }] });
        listeners.push(listener);
        objects.push(Certificate::generate()?.named_secret(NAMESPACE, &secret));
    }
    gateway["metadata"]["namespace"] = NAMESPACE.into();
    gateway["spec"]["listeners"] = listeners.into();
    gateway["spec"]["infrastructure"] =
        json!({ "parametersRef": { "group": "postern.dev", "kind": "PosternParameters", "name": "fleet" } });
    objects.push(gateway);
    Ok(objects)
}
