//! What `postern watch-request` costs a data plane under full load, and those who pass on its log.

use std::process::Stdio;
use std::time::Duration;

use futures::future::try_join_all;
use tokio::time::{Instant, sleep};

use super::change::EDITED;
use super::{Expected, NAMESPACE, PollingClient, Usage};
use crate::cluster::{Cluster, Error};
use crate::report::{Report, print_line};
use crate::script::{command, postern};

const CLIENTS: usize = 64;
const ROUND: Duration = Duration::from_secs(2);
/// Time for the watcher to read the cluster, which it does only once.
const START: Duration = Duration::from_secs(1);
/// Words in the command lines of all processes that work for a watcher.
const READERS: [&str; 3] = ["kubelet", "kube-apiserver", "watch-request"];

/// What a round of requests took.
struct Round {
    requests: f64,
    /// Seconds of CPU time of the data plane, and of the [`READERS`].
    data_plane: f64,
    readers: f64,
}

/// Sends requests with and without a watcher in turns, and prints the quartiles of how they compare.
pub async fn measure(cluster: &Cluster, report: &mut Report, rounds: usize) -> Result<(), Error> {
    let address = cluster.address(NAMESPACE, "web").await?;
    let mut clients = (0..CLIENTS).map(|_| PollingClient::new(&address)).collect::<Result<Vec<_>, _>>()?;
    let (mut costs, mut rates, mut shares, mut counted) = (Vec::new(), Vec::new(), Vec::new(), 0);
    for _ in 0..rounds {
        let alone = load(cluster, &mut clients).await?;
        let mut watcher = command(&postern()?, &format!("watch-request {NAMESPACE}/web"))
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .spawn()?;
        sleep(START).await;
        let watched = load(cluster, &mut clients).await?;
        watcher.start_kill()?;
        counted += usize::from(
            String::from_utf8(watcher.wait_with_output().await?.stderr)?.contains("requests were not read"),
        );
        costs.push((watched.data_plane / watched.requests) / (alone.data_plane / alone.requests));
        rates.push(watched.requests / alone.requests);
        shares.push(100.0 * (watched.readers - alone.readers) / ROUND.as_secs_f64());
    }
    for (what, mut figures) in [
        ("CPU time of the data plane per request, watched / alone", costs),
        ("requests a second, watched / alone", rates),
        ("% of a core for kubelet, API server and watcher, watched - alone", shares),
    ] {
        figures.sort_by(f64::total_cmp);
        let quartiles = Vec::from_iter((1..4).filter_map(|quarter| figures.get(rounds * quarter / 4)));
        print_line(format_args!("{what}: {quartiles:.3?}"));
    }
    report.check("requests that are left out are counted", counted > 0, "none was");
    let sent: usize = clients.iter().map(|client| client.requests).sum();
    report.equal(
        format_args!("none of {sent} requests fails"),
        clients.iter().map(|client| client.errors).sum::<usize>(),
        0,
    );
    Ok(())
}

/// Has all clients send requests for a round, as fast as they are answered.
async fn load(cluster: &Cluster, clients: &mut [PollingClient]) -> Result<Round, Error> {
    let before = Usage::of_gateway(cluster, NAMESPACE, "web").await?;
    let (readers, end) = (Usage::of_commands(&READERS), Instant::now() + ROUND);
    let ask = async |client: &mut PollingClient| -> Result<f64, Error> {
        let mut count = 1.0;
        while client.wait_for(EDITED, Expected::Found).await? < end {
            count += 1.0;
        }
        Ok(count)
    };
    let requests = try_join_all(clients.iter_mut().map(ask)).await?.iter().sum();
    let readers = Usage::of_commands(&READERS).cpu_time_since(&readers).as_secs_f64();
    let after = Usage::of_gateway(cluster, NAMESPACE, "web").await?;
    Ok(Round { requests, data_plane: after.cpu_time_since(&before).as_secs_f64(), readers })
}
