//! Reads the traffic of a cluster through its API server, and only for the Gateways that the page has in view.

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use k8s_openapi::api::core::v1::Pod;
use kube::{Api, Client, ResourceExt};
use postern_config::ObjectKey;
use postern_input::access_log::follow::{self, Lines};
use postern_input::live::access::Connection;
use postern_input::live::{pods, unread};
use postern_output::notice::Notice;
use tokio::sync::mpsc::channel;
use tokio::time::{sleep, timeout};

use super::{INTERVAL, Scrape, Traffic, latest};

/// The most Gateways whose pods are scraped at the same time.
const MAX_GATEWAYS: usize = 8;
/// The most pods of a Gateway that are scraped.
const MAX_PODS: usize = 16;
/// Time limit for listing the pods of a Gateway.
const LIST_TIMEOUT: Duration = Duration::from_secs(5);
/// How soon the log of another Gateway is followed after the selection has changed.
const SWITCH: Duration = Duration::from_millis(250);
/// The pause after a log could not be read.
const RETRY: Duration = Duration::from_secs(10);

/// Starts a thread that keeps the traffic current until the process ends.
pub fn start(Connection { runtime, client, .. }: Connection) -> Arc<Traffic> {
    let traffic = Arc::<Traffic>::default();
    let shared = Arc::clone(&traffic);
    std::thread::spawn(move || {
        runtime.block_on(async { tokio::join!(scrape_all(&client, &shared), follow_logs(&client, &shared)) })
    });
    traffic
}

async fn scrape_all(client: &Client, traffic: &Traffic) {
    loop {
        let scrapes = traffic.asked().into_iter().enumerate().map(|(index, gateway)| async move {
            let scraped = match index < MAX_GATEWAYS {
                true => scrape(client, &gateway).await,
                false => Err(format!(
                    "it is read for {MAX_GATEWAYS} Gateways at a time, so narrow the view with a filter"
                )),
            };
            let (scrapes, failures) = scraped.unwrap_or_else(|why| (Vec::new(), vec![why]));
            let notices = failures.iter().map(|why| Notice::warning(format!("traffic is missing: {why}")));
            traffic.add_scrapes(&gateway, scrapes, notices.collect());
        });
        join_all(scrapes).await;
        sleep(INTERVAL).await;
    }
}

/// Returns the scrapes of a Gateway's pods, and why some are missing. Fails if the pods cannot be listed.
async fn scrape(client: &Client, gateway: &ObjectKey) -> Result<(Vec<Scrape>, Vec<String>), String> {
    let (api, selector) =
        (Api::<Pod>::namespaced(client.clone(), &gateway.namespace), pods::of_gateway(gateway));
    let what = format!("list `pods` in namespace {}", gateway.namespace);
    let listed = timeout(LIST_TIMEOUT, api.list(&selector)).await;
    let listed = listed.map_err(|_| format!("cannot {what}: the API server does not respond"))?;
    let mut running = listed.map_err(|error| unread(&what, &error))?.items;
    running.retain(pods::is_running);
    let (mut scrapes, mut failures) = (Vec::new(), Vec::new());
    if running.is_empty() {
        failures.push(format!("Gateway {gateway} has no running pod"));
    } else if running.len() > MAX_PODS {
        failures.push(format!("only {MAX_PODS} of the {} pods of Gateway {gateway} are read", running.len()));
        running.truncate(MAX_PODS);
    }
    let read = |pod| async move {
        pods::metrics(client, pod).await.map(|text| Scrape::new(Pod::name_any(pod), &text))
    };
    for result in join_all(running.iter().map(read)).await {
        match result {
            Ok(scrape) => scrapes.push(scrape),
            Err(why) => failures.push(why),
        }
    }
    Ok((scrapes, failures))
}

/// Follows the log of the Gateway whose rule is selected.
async fn follow_logs(client: &Client, traffic: &Traffic) {
    loop {
        let selected = traffic.selected();
        let is_replaced = async {
            while traffic.selected() == selected {
                sleep(SWITCH).await;
            }
        };
        match &selected {
            Some(gateway) => tokio::select! {
                () = follow_log(client, traffic, gateway) => {}
                () = is_replaced => {}
            },
            None => is_replaced.await,
        }
    }
}

/// Follows a log until that fails, and then pauses.
async fn follow_log(client: &Client, traffic: &Traffic, gateway: &ObjectKey) {
    let (sender, mut receiver) = channel::<String>(follow::MAX_WAITING);
    let lines = Lines::new(client, gateway, latest::MAX_LINES, sender);
    let read = async {
        // The previous failure is cleared only after a pause. If the permission is still missing, `follow` fails again within
        // that pause, so the message on the page does not flicker.
        sleep(INTERVAL).await;
        traffic.state().log_failure = None;
        while let Some(line) = receiver.recv().await {
            traffic.add_log(gateway, line.as_bytes());
        }
    };
    tokio::select! {
        failure = lines.follow() => traffic.state().log_failure = Some((gateway.clone(), failure.into())),
        () = read => {}
    }
    sleep(RETRY).await;
}
