//! Many Gateways with two certificates each, routes and policies. Their pods fit on no node, and clients of the channel
//! acknowledge in their place.

use std::time::Duration;

use futures::{StreamExt, TryStreamExt, stream};
use kube::api::{DynamicObject, ListParams};
use kube::core::GroupVersionKind;
use kube::core::discovery::ApiResource;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::client::host;
use super::{NAMESPACE, route};
use crate::certificate::Certificate;
use crate::channel::{AUDIENCE, Channel, request_token};
use crate::cluster::{Cluster, Error, is_true, poll};
use crate::convergence::operator;
use crate::manifests::{self, CLASS};
use crate::report::{Report, print_line};

/// The PosternParameters `fleet`, whose pods fit on no node.
pub const PARAMETERS: &str = "
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: { name: fleet }
spec: { replicas: 1, service: { type: ClusterIP }, pod: { nodeSelector: { example.com/node: none } } }
";
const TIMEOUT: Duration = Duration::from_secs(300);
/// The limit for the operator to write all statuses, after which it writes nothing for [`QUIET`].
const STATUS_TIMEOUT: Duration = Duration::from_secs(1_200);
const QUIET: Duration = Duration::from_secs(5);
/// How many Gateways subscribe at once: as many as a replica of the operator reviews tokens for.
const SUBSCRIBERS: usize = 16;
/// The kinds of the policies, which take turns.
const POLICIES: [&str; 3] = ["TrafficPolicy", "AccessPolicy", "RateLimitPolicy"];

/// The numbers of objects. The routes are dealt out to the Gateways, and the policies to the routes.
pub struct Fleet {
    gateways: usize,
    routes: usize,
    policies: usize,
}

impl Fleet {
    /// Returns a fleet in which each Gateway has a route at least; `None` without Gateways.
    pub fn new(gateways: usize, routes: usize, policies: usize) -> Option<Self> {
        (gateways > 0).then_some(Self { gateways, routes: routes.max(gateways), policies })
    }

    /// Creates everything, waits for the statuses, and subscribes.
    pub async fn start(&self, cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
        let &Self { gateways, routes, policies } = self;
        let began = Instant::now();
        cluster.apply(NAMESPACE, PARAMETERS).await?;
        let objects = (0..gateways).map(|number| objects(&name(number))).collect::<Result<Vec<_>, _>>()?;
        cluster.create_all(objects.into_iter().flatten()).await?;
        cluster
            .create_all((0..routes).map(|number| route(&name(number % gateways), &name(number), "0")))
            .await?;
        cluster.create_all((0..policies).map(|number| policy(number, &name(number % routes)))).await?;
        let has_pods = async || {
            sleep(Duration::from_secs(5)).await;
            // The other three pods are the data plane of `web` and its two backends.
            Ok(cluster.pods(NAMESPACE).list_metadata(&ListParams::default()).await?.items.len()
                >= gateways + 3)
        };
        if !poll(TIMEOUT, has_pods).await? {
            return Err(format!("not all Gateways have a pod after {TIMEOUT:?}").into());
        }
        // A busy operator may answer late.
        let is_quiet = async || Ok(operator::becomes_quiet(cluster, QUIET, TIMEOUT).await.unwrap_or(false));
        if !poll(STATUS_TIMEOUT, is_quiet).await? {
            return Err(format!("the operator still writes after {STATUS_TIMEOUT:?}").into());
        }
        self.subscribe(cluster, report).await?;
        print_line(format_args!(
            "{gateways} Gateways with {routes} routes and {policies} policies have their configuration after {:.0?}",
            began.elapsed()
        ));
        // Let the controllers of Kubernetes catch up, which limit their own rate.
        sleep(Duration::from_secs(30)).await;
        Ok(())
    }

    /// Subscribes for each Gateway until its token ends, which is after about nine minutes, and checks what it is sent.
    pub async fn subscribe(&self, cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
        let channel = Channel::of(cluster, NAMESPACE, "web-postern").await?;
        let subscriptions =
            stream::iter(0..self.gateways).map(|number| self.missing_routes(cluster, &channel, number));
        let missing: Vec<usize> = subscriptions.buffer_unordered(SUBSCRIBERS).try_collect().await?;
        let what = format!("each replica sends {} Gateways their {} routes", self.gateways, self.routes);
        report.equal(what, missing.iter().sum::<usize>(), 0);
        if self.policies > 0 {
            report.equal("all policies are accepted", accepted_policies(cluster).await?, self.policies);
        }
        Ok(())
    }

    /// Subscribes for one Gateway; returns how many of its routes are missing in the configuration from any replica.
    async fn missing_routes(
        &self,
        cluster: &Cluster,
        channel: &Channel,
        gateway: usize,
    ) -> Result<usize, Error> {
        let sent = acknowledge(cluster, channel, NAMESPACE, &name(gateway)).await?;
        let hosts = (gateway..self.routes).step_by(self.gateways).map(|number| host(&name(number)));
        let is_missing =
            |host: &String| sent.iter().any(|bytes| memchr::memmem::find(bytes, host.as_bytes()).is_none());
        Ok(hosts.filter(is_missing).count())
    }
}

/// Subscribes for a Gateway at every replica of the operator, and acknowledges all updates in the background.
///
/// Returns the first update of each replica, as it was encoded.
pub async fn acknowledge(
    cluster: &Cluster,
    channel: &Channel,
    namespace: &str,
    gateway: &str,
) -> Result<Vec<Vec<u8>>, Error> {
    let token =
        request_token(cluster, (namespace, &format!("{gateway}-postern")), Some(AUDIENCE), None).await?;
    let mut sent = Vec::new();
    for replica in &channel.replicas {
        let mut stream = channel.subscribe(*replica, Some(&token)).await??;
        sent.push(stream.snapshot().await??.bytes);
        // The outer error only says that there was no update for a while.
        tokio::spawn(async move { while !matches!(stream.snapshot().await, Ok(Err(_))) {} });
    }
    Ok(sent)
}

async fn accepted_policies(cluster: &Cluster) -> Result<usize, Error> {
    let is_accepted = |policy: &&DynamicObject| {
        is_true(&policy.data["status"]["ancestors"][0]["conditions"], "Accepted", policy.metadata.generation)
    };
    let mut count = 0;
    for kind in POLICIES {
        let resource = ApiResource::from_gvk(&GroupVersionKind::gvk("postern.dev", "v1alpha1", kind));
        let policies = cluster.api(&resource, Some(NAMESPACE)).list(&ListParams::default()).await?;
        count += policies.items.iter().filter(is_accepted).count();
    }
    Ok(count)
}

/// Returns the name of a Gateway, of a route or of a policy.
fn name(number: usize) -> String {
    format!("fleet-{number}")
}

/// Returns a policy whose settings are its own, so that no two can share their memory.
fn policy(number: usize, route: &str) -> Value {
    let kind = POLICIES[number % POLICIES.len()];
    let mut spec = match kind {
        "TrafficPolicy" => {
            json!({ "responseHeaders": { "set": [{ "name": "x-policy", "value": name(number) }] } })
        }
        "AccessPolicy" => {
            json!({ "addresses": { "allow": [format!("10.{}.{}.0/24", number / 256 % 256, number % 256)] } })
        }
        _ => {
            json!({ "limits": [{ "name": "clients", "key": ["client.address"], "requests": 100 + number, "per": "1m" }] })
        }
    };
    spec["targetRefs"] =
        json!([{ "group": "gateway.networking.k8s.io", "kind": "HTTPRoute", "name": route }]);
    json!({
        "apiVersion": "postern.dev/v1alpha1", "kind": kind,
        "metadata": { "name": name(number), "namespace": NAMESPACE }, "spec": spec,
    })
}

/// Returns a Gateway and its Secrets.
fn objects(name: &str) -> Result<Vec<Value>, Error> {
    let mut gateway = manifests::gateway(name, CLASS);
    let (mut objects, mut listeners) = (Vec::new(), Vec::new());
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
