//! What `postern watch-request` costs a data plane under full load.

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

/// Sends requests with and without a watcher in turns, and prints the quartiles of how they compare.
pub async fn measure(cluster: &Cluster, report: &mut Report, rounds: usize) -> Result<(), Error> {
    let address = cluster.address(NAMESPACE, "web").await?;
    let mut clients = (0..CLIENTS).map(|_| PollingClient::new(&address)).collect::<Result<Vec<_>, _>>()?;
    let (mut costs, mut rates, mut counted) = (Vec::new(), Vec::new(), 0);
    for _ in 0..rounds {
        let alone = load(cluster, &mut clients).await?;
        let mut watcher = command(&postern()?, &format!("watch-request {NAMESPACE}/web"))
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .spawn()?;
        sleep(ROUND / 8).await;
        let watched = load(cluster, &mut clients).await?;
        watcher.start_kill()?;
        counted += usize::from(
            String::from_utf8(watcher.wait_with_output().await?.stderr)?
                .contains("requests were not looked at"),
        );
        costs.push(watched.0 / alone.0);
        rates.push(watched.1 / alone.1);
    }
    for (what, mut ratios) in
        [("CPU time of the data plane per request", costs), ("requests a second", rates)]
    {
        ratios.sort_by(f64::total_cmp);
        let quartiles = Vec::from_iter((1..4).filter_map(|quarter| ratios.get(rounds * quarter / 4)));
        print_line(format_args!("{what}, watched / alone: {quartiles:.3?}"));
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

/// Returns the data plane's seconds of CPU time per request, and the number of requests.
async fn load(cluster: &Cluster, clients: &mut [PollingClient]) -> Result<(f64, f64), Error> {
    let (before, end) = (Usage::of_gateway(cluster, NAMESPACE, "web").await?, Instant::now() + ROUND);
    let ask = async |client: &mut PollingClient| -> Result<f64, Error> {
        let mut count = 1.0;
        while client.wait_for(EDITED, Expected::Found).await? < end {
            count += 1.0;
        }
        Ok(count)
    };
    let count: f64 = try_join_all(clients.iter_mut().map(ask)).await?.iter().sum();
    let after = Usage::of_gateway(cluster, NAMESPACE, "web").await?;
    Ok((after.cpu_time_since(&before).as_secs_f64() / count, count))
}
