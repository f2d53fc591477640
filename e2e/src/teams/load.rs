//! A client without credentials that keeps asking while teams change their objects.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::Duration;

use futures::future::try_join_all;
use tokio::time::sleep;

use super::team::{HOST, Team};
use crate::cluster::Error;
use crate::policies::fixture::request;
use crate::report::Report;

/// The requests after which the client looks for new pods.
const BATCH: usize = 10;
const PAUSE: Duration = Duration::from_millis(5);

/// Makes changes while every pod of these teams' Gateways is asked, from the moment that it has an address. Checks that each
/// response is a refusal by the login.
pub async fn without_key(
    report: &mut Report,
    teams: &[&Team],
    changes: impl AsyncFnOnce(&mut Report) -> Result<(), Error>,
) -> Result<(), Error> {
    let mut statuses = vec![BTreeMap::new(); teams.len()];
    let clients = try_join_all(teams.iter().zip(&mut statuses).map(|(team, counts)| ask(team, counts)));
    let changes = async {
        changes(report).await?;
        // Lets the clients see the last state, too.
        sleep(Duration::from_secs(1)).await;
        Ok::<_, Error>(())
    };
    tokio::select! {
        changed = changes => changed?,
        asked = clients => drop(asked?),
    }
    for (team, mut counts) in teams.iter().zip(statuses) {
        // A new pod does not listen at once.
        counts.remove(&0);
        let all: usize = counts.values().sum();
        let what = format!(
            "meanwhile, all {all} responses of {} to requests without a key were 401",
            team.namespace
        );
        report.check(what, counts.keys().eq(&[401]), format_args!("{counts:?}"));
    }
    Ok(())
}

/// Counts the statuses of responses, until nobody waits for it.
async fn ask(team: &Team, counts: &mut BTreeMap<u16, usize>) -> Result<(), Error> {
    loop {
        let ips = team.pod_ips().await?;
        for _ in 0..BATCH {
            for ip in &ips {
                let status = request(SocketAddr::new(*ip, 80), HOST, "/").await.status;
                *counts.entry(status).or_default() += 1;
            }
            sleep(PAUSE).await;
        }
    }
}
