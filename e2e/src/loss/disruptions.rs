//! The disruption of each case, with checks that it really happened.

use std::net::SocketAddr;
use std::time::Duration;

use k8s_openapi::api::coordination::v1::Lease;
use k8s_openapi::api::core::v1::Pod;
use kube::ResourceExt;
use kube::api::{Api, DeleteParams, Patch, PatchParams};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::fixture::{BACKEND, DATA_PLANE, Fixture, NAMESPACE, Setup, TIMEOUT, listeners, node};
use super::{Case, Outage, chart, class, slow};
use crate::cluster::{Error, OPERATOR, OPERATOR_NAMESPACE, poll, restarts, wait_for};
use crate::load::{Load, Target, request_once, wait_for_response};
use crate::report::Report;

/// How long the API server is stopped.
const API_SERVER_DOWNTIME: Duration = Duration::from_secs(60);
/// The components that exit when they cannot renew their Lease. On this node they have none, and would go on with stale caches: one
/// controller then takes the node and all pods for not ready, and another uses up its retries and leaves a removed pod in its Service.
const ELECTED: [&str; 2] = ["controller-manager", "scheduler"];
/// The limit for a killed data plane to serve again.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(10);
/// How long kube-proxy may take to follow a pod. It changes its rules once a second at most.
const SERVICE_LAG: Duration = Duration::from_secs(2);
const ROUTE_CHANGES: usize = 30;
const LISTENER_CHANGES: usize = 10;

impl Case {
    /// Brings the fixture into the state in which the load begins.
    pub(super) async fn prepare(self, fixture: &Fixture) -> Result<(), Error> {
        fixture.cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await?;
        if matches!(self, Self::DataPlaneKilled | Self::DataPlaneOfTwoKilled) {
            // kubelet delays the second restart of a container, so every case begins with new pods.
            fixture.cluster.deployments(NAMESPACE).restart(DATA_PLANE).await?;
        }
        let data_planes = match self {
            Self::DataPlaneKilled => 1,
            Self::SlowScaleDown => 3,
            _ => 2,
        };
        fixture.cluster.scale(NAMESPACE, DATA_PLANE, data_planes).await?;
        if matches!(fixture.setup, Setup::Slow(_)) {
            slow::check_balancer(fixture).await?;
        }
        fixture.wait_for_steady_service().await
    }

    /// Causes the disruption, and waits for the recovery.
    pub(super) async fn disrupt(
        self,
        fixture: &Fixture,
        load: &Load,
        earlier: &chart::Earlier,
        report: &mut Report,
    ) -> Result<Option<Outage>, Error> {
        match self {
            Self::OperatorKilled => operator_killed(fixture, report).await?,
            Self::LeaderLost => leader_lost(fixture, report).await?,
            Self::ApiServerStopped => api_server_stopped(fixture, report).await?,
            Self::DataPlaneKilled => return data_plane_killed(fixture, load, report).await.map(Some),
            Self::DataPlaneOfTwoKilled => return one_of_two_killed(fixture, load, report).await.map(Some),
            Self::DataPlaneRollout => data_plane_rollout(fixture, report).await?,
            Self::BackendRollout => backend_rollout(fixture, report).await?,
            Self::RouteChanges => route_changes(fixture).await?,
            Self::ListenerChanges => listener_changes(fixture, report).await?,
            Self::SlowRollout => slow::rollout(fixture, report).await?,
            Self::SlowScaleDown => slow::scale_down(fixture, report).await?,
            Self::SlowEviction => slow::eviction(fixture, report).await?,
            Self::ChartUpgraded | Self::SlowChartUpgraded => {
                chart::upgrade_and_roll_back(fixture, earlier, report).await?
            }
            Self::GatewayClassDeleted => class::delete_and_recreate(fixture, report).await?,
        }
        Ok(None)
    }

    /// Restores what the next case needs, even after a failure.
    pub(super) async fn restore(self, fixture: &Fixture) -> Result<(), Error> {
        match self {
            Self::DataPlaneKilled | Self::DataPlaneOfTwoKilled => {
                fixture.cluster.scale(OPERATOR_NAMESPACE, OPERATOR, 2).await
            }
            Self::GatewayClassDeleted => class::restore(fixture).await,
            _ => Ok(()),
        }
    }
}

async fn operator_killed(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    let pods = fixture.cluster.pods_of(OPERATOR_NAMESPACE, OPERATOR).await?;
    report.equal("the operator has two replicas", pods.len(), 2);
    for pod in &pods {
        node(&["kill", OPERATOR_NAMESPACE, &pod.name_any()]).await?;
    }
    let start = Instant::now();
    for pod in &pods {
        let is_restarted = |now: &Pod| restarts(now) > restarts(pod);
        let api = fixture.cluster.pods(OPERATOR_NAMESPACE);
        let restarted = wait_for(TIMEOUT, &api, &pod.name_any(), is_restarted).await;
        report.succeeded(format_args!("{} is killed and restarted", pod.name_any()), restarted);
    }
    fixture.cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await?;
    let converged = fixture.check_convergence("after-operator").await;
    report.succeeded(format_args!("a new route answers {} after the kill", seconds(start)), converged);
    Ok(())
}

async fn leader_lost(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    let leases = Api::<Lease>::namespaced(fixture.client(), OPERATOR_NAMESPACE);
    let holder = async || -> Result<String, Error> {
        let lease = leases.get(OPERATOR).await?;
        Ok(lease.spec.and_then(|spec| spec.holder_identity).unwrap_or_default())
    };
    let before = holder().await?;
    // Killed first: a replica that terminates in good order would release the Lease.
    node(&["kill", OPERATOR_NAMESPACE, &before]).await?;
    fixture
        .cluster
        .pods(OPERATOR_NAMESPACE)
        .delete(&before, &DeleteParams::default().grace_period(0))
        .await?;
    let start = Instant::now();
    let converged = fixture.check_convergence("after-leader").await;
    report.succeeded(format_args!("a new route answers {} after the kill", seconds(start)), converged);
    let after = holder().await?;
    report.check("another replica holds the Lease", !after.is_empty() && after != before, &after);
    fixture.cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await
}

async fn api_server_stopped(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    node(&["stop", "kube-apiserver"]).await?;
    for component in ELECTED {
        node(&["stop", component]).await?;
    }
    let start = Instant::now();
    let mut responses = 0;
    while start.elapsed() < API_SERVER_DOWNTIME {
        sleep(Duration::from_secs(5)).await;
        responses += u32::from(fixture.client().apiserver_version().await.is_ok());
    }
    node(&["start", "kube-apiserver"]).await?;
    report.equal(format_args!("the API server answers nothing for {}", seconds(start)), responses, 0);
    let start = Instant::now();
    let is_back = poll(TIMEOUT, async || Ok(fixture.client().apiserver_version().await.is_ok())).await?;
    report.equal(format_args!("it answers again {} after its start", seconds(start)), is_back, true);
    // Its built-in roles take a moment longer, so the first writes may be forbidden.
    let mut converged = Err("not tried".into());
    while converged.is_err() && start.elapsed() < TIMEOUT {
        converged = fixture.check_convergence("after-api-server").await;
    }
    report.succeeded(format_args!("a new route answers {} after its start", seconds(start)), converged);
    for component in ELECTED {
        node(&["start", component]).await?;
    }
    // The watches of kube-proxy take up to two minutes to come back, and the next case replaces pods.
    node(&["stop", "proxy"]).await?;
    node(&["start", "proxy"]).await?;
    Ok(())
}

/// The outage ends when the Service sends connections to the pod again, which is later than the pod itself accepts them.
async fn data_plane_killed(fixture: &Fixture, load: &Load, report: &mut Report) -> Result<Outage, Error> {
    fixture.cluster.scale(OPERATOR_NAMESPACE, OPERATOR, 0).await?;
    let pods = fixture.cluster.pods_of(NAMESPACE, DATA_PLANE).await?;
    let pod = pods.first().ok_or("there is no data plane")?;
    let mut outage = kill_data_plane(fixture, load, pod).await?;
    let operators = fixture.cluster.pods_of(OPERATOR_NAMESPACE, OPERATOR).await?.len();
    report.equal("no operator runs meanwhile", operators, 0);
    check_downtime(report, "the killed data plane serves again", outage);
    if pods.len() == 1 {
        wait_for_response(&fixture.target(), TIMEOUT).await?;
        outage.back = load.elapsed();
        // The new container may answer before kube-proxy has learned that the old one is gone, and takes the pod out once.
        if poll(SERVICE_LAG, async || Ok(request_once(&fixture.target()).await.is_err())).await? {
            wait_for_response(&fixture.target(), TIMEOUT).await?;
            outage.back = load.elapsed();
        }
        check_downtime(report, "the Service sends connections to it again", outage);
    }
    let is_restarted = |now: &Pod| restarts(now) > restarts(pod);
    wait_for(TIMEOUT, &fixture.cluster.pods(NAMESPACE), &pod.name_any(), is_restarted).await?;
    fixture.cluster.wait_for_rollout(NAMESPACE, DATA_PLANE).await?;
    Ok(outage)
}

fn check_downtime(report: &mut Report, what: &str, outage: Outage) {
    let downtime = outage.back - outage.alive_until;
    let what = format!("{what} within {RECOVERY_TIMEOUT:?}, after {:.2} s", downtime.as_secs_f64());
    report.check(what, downtime < RECOVERY_TIMEOUT, "that is too long");
}

/// A second load goes to the address of the surviving pod, and must lose nothing at all.
async fn one_of_two_killed(fixture: &Fixture, load: &Load, report: &mut Report) -> Result<Outage, Error> {
    let pods = fixture.cluster.pods_of(NAMESPACE, DATA_PLANE).await?;
    let survivor = pods.get(1).ok_or("there are no two data planes")?;
    let target = Target { address: address_of(survivor)?, ..fixture.target() };
    let survivor_load = Load::start(target, 100.0);
    let outage = data_plane_killed(fixture, load, report).await;
    sleep(Duration::from_secs(2)).await;
    let outcome = survivor_load.stop(1).await?;
    report.equal(
        format_args!("the surviving data plane loses none of {} requests", outcome.sent()),
        outcome.lost.len(),
        0,
    );
    outage
}

/// Kills a data plane, and waits until it answers again at its own address.
async fn kill_data_plane(fixture: &Fixture, load: &Load, pod: &Pod) -> Result<Outage, Error> {
    let target = Target { address: address_of(pod)?, ..fixture.target() };
    let alive_until = load.elapsed();
    node(&["kill", NAMESPACE, &pod.name_any()]).await?;
    let dead_from = load.elapsed();
    if !poll(RECOVERY_TIMEOUT, async || Ok(request_once(&target).await.is_err())).await? {
        return Err("the data plane still answers after it was killed".into());
    }
    wait_for_response(&target, TIMEOUT).await?;
    Ok(Outage { alive_until, dead_from, back: load.elapsed() })
}

/// Returns where a data plane listens for HTTP itself.
pub fn address_of(pod: &Pod) -> Result<SocketAddr, Error> {
    let ip = pod.status.as_ref().and_then(|status| status.pod_ip.as_ref()).ok_or("a pod has no address")?;
    Ok(SocketAddr::new(ip.parse()?, 80))
}

async fn data_plane_rollout(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    let before = pod_names(fixture, DATA_PLANE).await?;
    let annotations = json!({ "example.com/rollout": "1" });
    patch_gateway(fixture, &json!({ "spec": { "infrastructure": { "annotations": annotations } } })).await?;
    poll(TIMEOUT, async || Ok(pod_names(fixture, DATA_PLANE).await?.len() > 2)).await?;
    fixture.cluster.wait_for_rollout(NAMESPACE, DATA_PLANE).await?;
    let between = pod_names(fixture, DATA_PLANE).await?;
    check_replaced(report, "an annotation of the Gateway replaces both data planes", &before, &between);
    fixture.cluster.deployments(NAMESPACE).restart(DATA_PLANE).await?;
    fixture.cluster.wait_for_rollout(NAMESPACE, DATA_PLANE).await?;
    let after = pod_names(fixture, DATA_PLANE).await?;
    check_replaced(report, "a restart of the Deployment replaces both data planes", &between, &after);
    Ok(())
}

async fn backend_rollout(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    for round in 1..=2 {
        let before = pod_names(fixture, BACKEND).await?;
        fixture.cluster.deployments(NAMESPACE).restart(BACKEND).await?;
        fixture.cluster.wait_for_rollout(NAMESPACE, BACKEND).await?;
        let after = pod_names(fixture, BACKEND).await?;
        check_replaced(report, &format!("rollout {round} replaces both backends"), &before, &after);
    }
    Ok(())
}

/// Checks that there are two pods, and none of those from before.
pub fn check_replaced(report: &mut Report, what: &str, before: &[String], after: &[String]) {
    let is_replaced = after.len() == 2 && !after.iter().any(|name| before.contains(name));
    report.check(what, is_replaced, format_args!("before {before:?}, after {after:?}"));
}

/// Changes a response header of the route. Every third time a new route shows that the change has been served.
async fn route_changes(fixture: &Fixture) -> Result<(), Error> {
    let routes = fixture.cluster.gateway_api("HTTPRoute", NAMESPACE);
    for round in 0..ROUTE_CHANGES {
        let filters = json!([{ "type": "ResponseHeaderModifier", "responseHeaderModifier": {
            "set": [{ "name": "x-round", "value": round.to_string() }],
        } }]);
        let rule = json!({ "filters": filters, "backendRefs": [{ "name": "echo", "port": 8080 }] });
        let patch = Patch::Merge(json!({ "spec": { "rules": [rule] } }));
        routes.patch("loss", &PatchParams::default(), &patch).await?;
        if round % 3 == 0 {
            fixture.check_convergence(&format!("beside-{round}")).await?;
        } else {
            sleep(Duration::from_millis(500)).await;
        }
    }
    Ok(())
}

async fn listener_changes(fixture: &Fixture, report: &mut Report) -> Result<(), Error> {
    let target = Target { address: SocketAddr::new(fixture.address.ip(), 8080), ..fixture.target() };
    let mut changes = 0;
    for _ in 0..LISTENER_CHANGES {
        patch_gateway(fixture, &json!({ "spec": { "listeners": listeners([8080]) } })).await?;
        wait_for_response(&target, TIMEOUT).await?;
        patch_gateway(fixture, &json!({ "spec": { "listeners": listeners([]) } })).await?;
        changes += usize::from(poll(TIMEOUT, async || Ok(request_once(&target).await.is_err())).await?);
    }
    report.equal("the listener on port 8080 is added and removed each time", changes, LISTENER_CHANGES);
    Ok(())
}

async fn patch_gateway(fixture: &Fixture, patch: &Value) -> Result<(), Error> {
    let gateways = fixture.cluster.gateway_api("Gateway", NAMESPACE);
    gateways.patch("web", &PatchParams::default(), &Patch::Merge(patch)).await?;
    Ok(())
}

/// Returns the names of the pods of a Deployment, terminating ones included.
pub async fn pod_names(fixture: &Fixture, deployment: &str) -> Result<Vec<String>, Error> {
    Ok(fixture.cluster.pods_of(NAMESPACE, deployment).await?.iter().map(ResourceExt::name_any).collect())
}

fn seconds(start: Instant) -> String {
    format!("{:.1} s", start.elapsed().as_secs_f64())
}
