//! What objects cost the operator that no Gateway needs.

use std::time::Duration;

use futures::{StreamExt, TryStreamExt, stream};
use serde_json::json;
use tokio::time::{Instant, sleep_until};

use super::{NAMESPACE, Usage};
use crate::cluster::{Cluster, Error};
use crate::objects::WRITERS;
use crate::report::print_line;

const SLICES: u32 = 100;
/// Changes of them, one in each millisecond if the API server keeps up.
const CHANGES: u32 = 15_000;

/// Creates so many Secrets of 20 KiB, changes EndpointSlices, and prints what the operator needs.
pub async fn measure(cluster: &Cluster, secrets: usize) -> Result<(), Error> {
    let metadata = |name: String| json!({ "name": name, "namespace": NAMESPACE, "labels": { "kubernetes.io/service-name": name } });
    let secret = |index| {
        json!({ "apiVersion": "v1", "kind": "Secret", "metadata": metadata(format!("foreign-{index}")),
            "stringData": { "value": "x".repeat(20 * 1024) } })
    };
    let slice = |number: u32| {
        json!({ "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
            "metadata": metadata(format!("foreign-{}", number % SLICES)), "ports": [{ "port": 80 }],
            "endpoints": [{ "addresses": [format!("198.18.0.{}", 1 + number / SLICES)] }] })
    };
    cluster.create_all((0..secrets).map(secret).chain((0..SLICES).map(slice))).await?;
    let (before, start) = (Usage::of_operator(cluster).await?, Instant::now());
    print_line(format_args!("{secrets} foreign Secrets, the operator: {before}"));
    let change = async |number| {
        sleep_until(start + number * Duration::from_millis(1)).await;
        cluster.change_one(slice(SLICES + number)).await
    };
    stream::iter(0..CHANGES).map(change).buffer_unordered(WRITERS).try_collect::<()>().await?;
    let (seconds, after) = (start.elapsed().as_secs_f64(), Usage::of_operator(cluster).await?);
    let (rate, share) =
        (f64::from(CHANGES) / seconds, 100.0 * after.cpu_time_since(&before).as_secs_f64() / seconds);
    print_line(format_args!(
        "{rate:.0} foreign changes a second, the operator: {after}, together {share:.1} % of a core"
    ));
    Ok(())
}
