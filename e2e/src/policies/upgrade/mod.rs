//! An upgrade from the previous release, and the rollback, under load with guards, logins and served Ingresses. Both times,
//! the data planes of one release follow the operator of the other before they are replaced.

mod traffic;

use std::net::SocketAddr;
use std::path::Path;

use k8s_openapi::api::networking::v1::IngressClass;
use kube::api::{Api, DeleteParams};

use self::traffic::{Case, Traffic};
use super::TIMEOUT;
use super::fixture::{Fixture, WORKLOAD, marking, target};
use super::provider::Provider;
use crate::cluster::{Cluster, Error, OPERATOR, OPERATOR_NAMESPACE, observe, poll};
use crate::manifests::{cpu_request, echo};
use crate::release::{self, Release, image_of, images};
use crate::report::Report;

const REPLICAS: usize = 2;
/// The IngressClass in `fixture.yaml`.
const CLASS: &str = "upgraded";
/// The least number of requests for each of the four pairs of operator and data planes.
const REQUESTS: usize = 5000;

/// Runs this part, and leaves the installation as it was.
pub async fn run(
    cluster: &Cluster,
    report: &mut Report,
    namespace: &str,
    older: Option<(&str, &Path)>,
) -> Result<(), Error> {
    let (image, charts) =
        older.ok_or("it needs an earlier release: name one with --older and --older-charts")?;
    let older = Release { image, charts };
    let operator = cluster.deployments(OPERATOR_NAMESPACE).get(OPERATOR).await?;
    let this = Release {
        image: image_of(&operator).ok_or("the operator has no image")?,
        charts: Path::new("charts"),
    };
    let revision = release::revision().await?;

    let checked = under_load(cluster, report, namespace, &older, &this).await;
    let restored = async {
        this.install_kinds().await?;
        release::return_to(&revision).await?;
        // Helm keeps it.
        Api::<IngressClass>::all(cluster.client.clone()).delete(CLASS, &DeleteParams::default()).await?;
        cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await
    };
    checked.and(restored.await)
}

async fn under_load(
    cluster: &Cluster,
    report: &mut Report,
    namespace: &str,
    older: &Release<'_>,
    this: &Release<'_>,
) -> Result<(), Error> {
    let values = format!(
        "--set=ingress.enabled=true,ingress.annotations.enabled=true,ingress.className={CLASS},\
         ingress.gateway.name=web,ingress.gateway.namespace={namespace}"
    );
    older.install_kinds().await?;
    older.install_operator_with(&["--reset-values", &values]).await?;
    cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await?;
    let fixture = Fixture::with_replicas(cluster, namespace, REPLICAS).await?;
    expect_image(&fixture, report, "before the upgrade", older.image).await?;
    let _provider = protect(&fixture).await?;
    let cases = Case::all(fixture.address).await?;

    let traffic = Traffic::default();
    let upgrade = async {
        this.install_kinds().await?;
        this.install_operator_with(&["--reset-then-reuse-values"]).await
    };
    let there_and_back = async {
        traffic.step.set("upgrade");
        change_release(&fixture, report, &traffic, [older.image, this.image], upgrade).await?;
        let session = Case::new_session(fixture.address).await?;
        let newer = Case::of_newer_policies();
        cluster.apply(namespace, include_str!("newer.yaml")).await?;
        wait_for_each_pod(&fixture, async |pod| send_all(pod, &newer).await).await?;
        traffic.step.set("rollback");
        let rollback = change_release(&fixture, report, &traffic, [this.image, older.image], release::undo());
        tokio::select! {
            changed = rollback => changed?,
            () = traffic.repeat_each(fixture.address, &newer) => {}
        }
        report.succeeded(
            "a session of the newer release outlasts the rollback",
            session.send(fixture.address).await,
        );
        Ok::<_, Error>(())
    };
    let changes = async {
        let changed = there_and_back.await;
        traffic.is_ending.set(true);
        changed
    };
    let (changed, ()) = tokio::join!(changes, traffic.run(fixture.address, &cases));
    traffic.check(report);
    changed
}

/// Starts the provider, creates the guarded hosts, and waits until each pod gives all expected responses.
async fn protect(fixture: &Fixture<'_>) -> Result<Provider, Error> {
    let Fixture { cluster, namespace, .. } = *fixture;
    let provider = Provider::start(fixture.own_ip().await?).await?;
    let backends = ["loaded", "cleartext"].map(|name| echo(name, 80, 1) + &cpu_request(200)).concat();
    let manifests = format!("{}{backends}", include_str!("fixture.yaml"));
    cluster.apply(namespace, &manifests).await?;
    cluster.create_one(provider.endpoint_slice(namespace)).await?;
    cluster.wait_for_rollout(namespace, "loaded").await?;
    wait_for_each_pod(fixture, async |pod| send_all(pod, &Case::all(pod).await?).await).await?;
    Ok(provider)
}

/// Repeats a check with the address of each data plane until it succeeds.
async fn wait_for_each_pod(
    fixture: &Fixture<'_>,
    check: impl AsyncFn(SocketAddr) -> Result<(), Error>,
) -> Result<(), Error> {
    for pod in fixture.cluster.pods_of(fixture.namespace, WORKLOAD).await? {
        let ip = pod.status.and_then(|status| status.pod_ip).ok_or("a data plane has no address")?;
        let address = SocketAddr::new(ip.parse()?, 80);
        observe(TIMEOUT, Result::is_ok, async || Ok(check(address).await)).await??;
    }
    Ok(())
}

async fn send_all(pod: SocketAddr, cases: &[Case]) -> Result<(), Error> {
    for case in cases {
        case.send(pod).await?;
    }
    Ok(())
}

/// Lets `change` replace the operator. The data planes keep their image until they have served a configuration of the new one.
async fn change_release(
    fixture: &Fixture<'_>,
    report: &mut Report,
    traffic: &Traffic,
    [from, to]: [&str; 2],
    change: impl Future<Output = Result<(), Error>>,
) -> Result<(), Error> {
    let Fixture { cluster, namespace, .. } = *fixture;
    let step = traffic.step.get();
    cluster.pause_rollout(namespace, WORKLOAD, true).await?;
    change.await?;
    cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await?;
    release::wait_for_image(cluster, namespace, WORKLOAD, to).await?;
    fixture.apply("TrafficPolicy", "mark", &marking(&target("Gateway", "web"), step)).await?;
    let what = format!("{step}: the data planes of the other release apply an edit");
    // The Ingresses have response headers of their own.
    let applied = ["Accepted=True/Accepted", "Programmed=True/PartiallyProgrammed"];
    fixture.expect(report, &what, ("TrafficPolicy", "mark"), &applied).await?;
    wait_for_requests(traffic).await?;
    let pods = cluster.pods_of(namespace, WORKLOAD).await?;
    report.equal(format!("{step}: none was replaced until then"), images(&pods), [from; REPLICAS]);

    cluster.pause_rollout(namespace, WORKLOAD, false).await?;
    expect_image(fixture, report, step, to).await?;
    wait_for_requests(traffic).await
}

async fn expect_image(
    fixture: &Fixture<'_>,
    report: &mut Report,
    step: &str,
    image: &str,
) -> Result<(), Error> {
    fixture.cluster.wait_for_rollout(fixture.namespace, WORKLOAD).await?;
    let pods = fixture.cluster.pods_of(fixture.namespace, WORKLOAD).await?;
    report.equal(format!("{step}: the data planes run {image}"), images(&pods), [image; REPLICAS]);
    Ok(())
}

async fn wait_for_requests(traffic: &Traffic) -> Result<(), Error> {
    let (wanted, within) = (traffic.sent.get() + REQUESTS, 3 * TIMEOUT);
    if poll(within, async || Ok(traffic.sent.get() >= wanted)).await? {
        return Ok(());
    }
    Err(format!("{REQUESTS} requests take longer than {within:?}").into())
}
