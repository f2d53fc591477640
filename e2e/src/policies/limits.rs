//! Three replicas of a Gateway keep to one rate limit together, also while the operator or one of them is killed.

use std::cell::Cell;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use futures::StreamExt;
use futures::stream::FuturesUnordered;
use k8s_openapi::api::coordination::v1::Lease;
use k8s_openapi::api::core::v1::Pod;
use kube::api::DeleteParams;
use kube::{Api, ResourceExt};
use serde_json::json;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep};

use super::TIMEOUT;
use super::fixture::{Fixture, HOST, IN_EFFECT, target};
use crate::cluster::{Cluster, Error, OPERATOR, OPERATOR_NAMESPACE, observe, restarts, wait_for};
use crate::convergence::operator::parse_metrics;
use crate::report::Report;
use crate::request::get;
use crate::script::script;

const POLICY: (&str, &str) = ("RateLimitPolicy", "clients");
const REPLICAS: usize = 3;
const ADMIN_PORT: u16 = 15_021;
/// The limit, in requests a second and requests.
const RATE: f64 = 10.0;
const BURST: f64 = 60.0;
/// The requests that are sent in a second, which is more than three replicas with a limit each would admit.
const OFFERED: f64 = 50.0;
/// The seconds that counts may take to arrive on a busy machine. They need a tenth on an idle one.
const WAY: f64 = 0.5;
/// The time before and after each disruption.
const MARGIN: Duration = Duration::from_secs(3);
/// The metrics of a replica: all replicas, those that share, and whether it is alone.
const SHARING: [f64; 3] = [3.0, 3.0, 0.0];
const ALONE: [f64; 3] = [3.0, 1.0, 1.0];

/// Runs this part.
pub async fn run(cluster: &Cluster, report: &mut Report, namespace: &str) -> Result<(), Error> {
    let fixture = Fixture::with_replicas(cluster, namespace, REPLICAS).await?;
    cluster.wait_for_rollout(namespace, "web-postern").await?;
    let limit = json!({
        "name": "client", "key": ["http.request.header.x-client"], "requests": RATE as u32, "per": "1s", "burst": BURST as u32,
    });
    fixture
        .apply(POLICY.0, POLICY.1, &json!({ "targetRefs": target("Gateway", "web"), "limits": [limit] }))
        .await?;
    fixture.expect(report, "the policy is programmed", POLICY, &IN_EFFECT).await?;
    let pods = cluster.pods_of(namespace, "web-postern").await?;
    let ips = pods.iter().filter_map(|pod| pod.status.as_ref()?.pod_ip.as_ref()).map(|ip| ip.parse());
    let replicas = Replicas { cluster, ips: ips.collect::<Result<_, _>>()?, pods, clients: Cell::new(0) };
    let operators = cluster.pods_of(OPERATOR_NAMESPACE, OPERATOR).await?;
    report.equal("the operator has two replicas", operators.len(), 2);
    let checked = replicas.check(report).await;
    cluster.scale(OPERATOR_NAMESPACE, OPERATOR, operators.len()).await?;
    checked
}

struct Replicas<'a> {
    cluster: &'a Cluster,
    pods: Vec<Pod>,
    ips: Vec<IpAddr>,
    /// Each load is a new client, with its whole burst.
    clients: Cell<u32>,
}

/// What a load has seen.
struct Load {
    admitted: f64,
    seconds: f64,
}

impl Replicas<'_> {
    async fn check(&self, report: &mut Report) -> Result<(), Error> {
        let (cluster, all, first) = (self.cluster, &self.ips[..], &self.ips[..1]);
        self.reach(SHARING).await?;
        self.load(all, async { Ok(()) }).await?.check(report, "all replicas", 0.9, 0.0);
        self.load(first, async { Ok(()) }).await?.check(report, "one replica with all requests", 0.9, 0.0);

        // It forgets its counts, and has its part of the burst again until it hears the others.
        let restart = async {
            self.kill(&self.pods[0]).await?;
            self.reach(SHARING).await
        };
        self.load(all, restart).await?.check(report, "a replica is killed", 0.6, BURST / REPLICAS as f64);

        let failover = async {
            let lease =
                Api::<Lease>::namespaced(cluster.client.clone(), OPERATOR_NAMESPACE).get(OPERATOR).await?;
            let leader = lease.spec.and_then(|spec| spec.holder_identity).ok_or("there is no leader")?;
            script("e2e/cluster", &["kill", OPERATOR_NAMESPACE, &leader]).await?;
            cluster
                .pods(OPERATOR_NAMESPACE)
                .delete(&leader, &DeleteParams::default().grace_period(0))
                .await?;
            self.reach(ALONE).await?;
            self.reach(SHARING).await
        };
        self.load(all, failover).await?.check(report, "the leader of two operators is killed", 0.8, 0.0);

        cluster.scale(OPERATOR_NAMESPACE, OPERATOR, 1).await?;
        self.reach(SHARING).await?;
        let restart = async {
            let operators = cluster.pods_of(OPERATOR_NAMESPACE, OPERATOR).await?;
            self.kill(operators.first().ok_or("there is no operator")?).await?;
            self.reach(SHARING).await
        };
        self.load(all, restart).await?.check(report, "the only operator is killed", 0.8, 0.0);

        cluster.scale(OPERATOR_NAMESPACE, OPERATOR, 0).await?;
        self.kill(&self.pods[1]).await?;
        self.reach(ALONE).await?;
        let what = "no operator runs, and a replica has restarted since";
        self.load(all, async { Ok(()) }).await?.check(report, what, 0.8, 0.0);
        Ok(())
    }

    /// Kills the container of a pod, and waits until it is started again.
    async fn kill(&self, pod: &Pod) -> Result<(), Error> {
        let (namespace, name) = (pod.namespace().unwrap_or_default(), pod.name_any());
        script("e2e/cluster", &["kill", &namespace, &name]).await?;
        wait_for(TIMEOUT, &self.cluster.pods(&namespace), &name, |now| restarts(now) > restarts(pod)).await?;
        Ok(())
    }

    /// Waits until all replicas have these metrics.
    async fn reach(&self, expected: [f64; 3]) -> Result<(), Error> {
        for ip in &self.ips {
            let read = async || {
                let response = get(SocketAddr::new(*ip, ADMIN_PORT), "localhost", "/metrics", &[]).await;
                let text = response.map(|it| it.body).unwrap_or_default();
                let value =
                    |name| parse_metrics(&text).find(|(it, _)| *it == format!("postern_rate_limit_{name}"));
                Ok(["replicas", "sharing_replicas", "alone"].map(|name| value(name).map_or(-1.0, |it| it.1)))
            };
            let found = observe(TIMEOUT, |found| *found == expected, read).await?;
            if found != expected {
                return Err(
                    format!("the metrics of sharing at {ip} are {found:?}, and not {expected:?}").into()
                );
            }
        }
        Ok(())
    }

    /// Sends the requests of one client to these replicas in turn, from before a disruption until after it.
    async fn load(
        &self,
        ips: &[IpAddr],
        disruption: impl Future<Output = Result<(), Error>>,
    ) -> Result<Load, Error> {
        let client = self.clients.replace(self.clients.get() + 1).to_string();
        let send = async |ip| {
            let response = get(SocketAddr::new(ip, 80), HOST, "/", &[("X-Client", &client)]).await;
            f64::from(response.is_ok_and(|it| it.status == 200))
        };
        let mut disruption = std::pin::pin!(async {
            sleep(MARGIN).await;
            disruption.await?;
            sleep(MARGIN).await;
            Ok::<_, Error>(())
        });
        let mut ticks = interval(Duration::from_secs_f64(1.0 / OFFERED));
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let (began, mut turns, mut sent) = (Instant::now(), ips.iter().cycle(), FuturesUnordered::new());
        let mut admitted = 0.0;
        loop {
            tokio::select! {
                ended = &mut disruption => break ended?,
                _ = ticks.tick() => sent.extend(turns.next().map(|ip| send(*ip))),
                Some(count) = sent.next() => admitted += count,
            }
        }
        admitted += sent.collect::<Vec<_>>().await.iter().sum::<f64>();
        Ok(Load { admitted, seconds: began.elapsed().as_secs_f64() })
    }
}

impl Load {
    /// Checks that at least a share of the limit was admitted, and at most the bound plus `extra` requests.
    fn check(&self, report: &mut Report, what: &str, share: f64, extra: f64) {
        let Self { admitted, seconds } = *self;
        let exact = BURST + RATE * seconds;
        let (least, most) = (share * exact, exact + 0.05 * BURST + OFFERED * WAY + extra);
        let what = format!(
            "{what}: {admitted} requests are admitted in {seconds:.1} s, where the limit is {exact:.0}; \
             {least:.0} to {most:.0} may be"
        );
        report.check(what, (least..=most).contains(&admitted), "that is outside of the range");
    }
}
