//! Changes of Ingresses: the time from the write until the data plane serves it.

use std::time::Duration;

use k8s_openapi::api::networking::v1::Ingress;
use kube::api::{Api, DeleteParams, ListParams};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::change::{Change, pause};
use super::client::{Expected, PollingClient, host};
use super::{CHANGE_TARGET, NAMESPACE, Percentiles, check_target, usages};
use crate::cluster::{Cluster, Error, poll};
use crate::ingress::stop_serving_ingresses;
use crate::report::{Report, print_line};
use crate::script::set_values;

/// Has the operator serve Ingresses for as long as changes of each kind are measured beside `count` others.
pub async fn measure(
    cluster: &Cluster,
    report: &mut Report,
    count: usize,
    changes: usize,
) -> Result<(), Error> {
    set_values(
        cluster,
        &format!("ingress.enabled=true,ingress.gateway.name=web,ingress.gateway.namespace={NAMESPACE}"),
    )
    .await?;
    let result = beside_others(cluster, report, count, changes).await;
    result.and(stop_serving_ingresses(cluster).await)
}

async fn beside_others(
    cluster: &Cluster,
    report: &mut Report,
    count: usize,
    changes: usize,
) -> Result<(), Error> {
    let api = Api::<Ingress>::namespaced(cluster.client.clone(), NAMESPACE);
    let mut client = PollingClient::new(&cluster.address(NAMESPACE, "web").await?)?;
    let start = Instant::now();
    cluster.create_all((0..count).map(|index| ingress(&format!("ingress-{index}"), "/"))).await?;
    let written = start.elapsed();
    let has_address =
        |it: &Ingress| it.status.iter().flat_map(|it| &it.load_balancer).any(|it| it.ingress.is_some());
    let all_have = poll(Duration::from_secs(120), async || {
        sleep(Duration::from_secs(1)).await;
        Ok(api.list(&ListParams::default()).await?.iter().all(has_address))
    });
    report.equal("all Ingresses have an address", all_have.await?, true);
    print_line(format_args!(
        "{count} Ingresses: written in {written:.1?}, all with a status after {:.1?}",
        start.elapsed()
    ));
    for (kind, path) in [(Change::Create, "/a"), (Change::Edit, "/b"), (Change::Delete, "/b")] {
        let mut times = Vec::new();
        for name in (0..changes).map(|index| format!("changed-{index}")) {
            pause().await;
            let write = async {
                match kind {
                    Change::Create => cluster.create_one(ingress(&name, path)).await,
                    Change::Edit => cluster.change_one(ingress(&name, path)).await,
                    Change::Delete => Ok(api.delete(&name, &DeleteParams::default()).await.map(drop)?),
                }
            };
            let expected = if kind == Change::Delete { Expected::NotFound } else { Expected::Found };
            let start = Instant::now();
            times.push(tokio::try_join!(write, client.wait_for_path(&name, path, expected))?.1 - start);
        }
        let (times, name) = (Percentiles::new(times), kind.as_str());
        times.print(&format!("{name} Ingress: served"), count);
        check_target(report, &format!("{name} beside {count} Ingresses"), &times, CHANGE_TARGET);
    }
    let (operator, data_plane) = usages(cluster).await?;
    print_line(format_args!("{count} Ingresses, the operator: {operator}; the data plane: {data_plane}"));
    Ok(())
}

/// Returns an Ingress with a hostname of its own.
fn ingress(name: &str, path: &str) -> Value {
    let backend = json!({ "service": { "name": "backend", "port": { "number": 80 } } });
    json!({
        "apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": { "name": name, "namespace": NAMESPACE },
        "spec": { "ingressClassName": "postern", "rules": [{ "host": host(name),
            "http": { "paths": [{ "path": path, "pathType": "Prefix", "backend": backend }] } }] },
    })
}
