//! `postern operator`: starts the tasks that watch a cluster, translate, apply workloads, push configuration
//! and write statuses.

mod settings;

use std::fmt::Display;
use std::sync::Arc;

use kube::Client;
use postern_config::ObjectKey;
use tokio::net::TcpListener;
use tokio::runtime::Runtime;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::watch;

use self::settings::LogFormat;
pub use self::settings::Settings;
use crate::output::failure::{Failure, Message, Verdict};
use postern_controller::apply::Applier;
use postern_controller::channel::ca::CaRotator;
use postern_controller::channel::identity::TokenReviewer;
use postern_controller::channel::push;
use postern_controller::client::client;
use postern_controller::leader::Election;
use postern_controller::status::events::Events;
use postern_controller::status::refusals;
use postern_controller::status::write::StatusWriter;
use postern_controller::telemetry::{self, Telemetry};
use postern_controller::translate::cpu_share::Budget;
use postern_controller::translate::observe::{Acknowledgements, WorkloadErrors};
use postern_controller::translate::{self, DesiredState, Inputs, Outputs};

/// Runs until SIGTERM or SIGINT.
pub fn run(settings: Settings) -> Result<Verdict, Failure> {
    log(settings.log_format);
    let runtime = Runtime::new().map_err(|error| failed("cannot start a runtime", error))?;
    let ended = runtime.block_on(operate(settings));
    runtime.shutdown_background();
    ended
}

async fn operate(settings: Settings) -> Result<Verdict, Failure> {
    let mut terminate =
        signal(SignalKind::terminate()).map_err(|error| failed("cannot wait for signals", error))?;
    let telemetry = Telemetry::default();
    if let Some(collector) = settings.tracing_endpoint.clone() {
        let service = ObjectKey::new(settings.namespace.as_str(), settings.own_name());
        let started = telemetry.traces.start(collector, settings.tracing_sampling_rate, service, &telemetry);
        started.map_err(|error| failed("cannot start the thread that sends traces", error))?;
    }
    let client = client(&telemetry).await.map_err(|error| {
        let hint = "run it in a pod with a ServiceAccount, or set KUBECONFIG";
        Failure::Failed(Message::new(format!("no cluster: {error}")).hint(hint))
    })?;
    let shutdown = async {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = tokio::signal::ctrl_c() => {}
        }
    };
    run_tasks(&settings, client, &telemetry, shutdown).await?;
    telemetry.traces.stop().await;
    Ok(Verdict::Success)
}

/// Starts all tasks, waits for `shutdown`, and gives up the Lease.
async fn run_tasks(
    settings: &Settings,
    client: Client,
    telemetry: &Telemetry,
    shutdown: impl Future<Output = ()>,
) -> Result<(), Failure> {
    let (state_to, state) = watch::channel(None);
    let (desired_to, desired) = watch::channel(None);
    let (translations_to, translations) = watch::channel(None);
    let (errors_to, workload_errors) = watch::channel(WorkloadErrors::default());
    let (acknowledged_to, acknowledged) = watch::channel(Acknowledgements::default());
    let (ca_to, ca) = watch::channel(None);
    let (tls_to, tls) = watch::channel(None);
    let (sessions_to, sessions) = watch::channel(None);
    let (leads_to, leads) = watch::channel(!settings.leader_election);
    let (stop_to, stop) = watch::channel(false);

    let bound = telemetry::serve(settings.admin, telemetry.clone(), translations).await;
    let bound =
        bound.map_err(|error| failed(&format!("cannot serve --admin at {}", settings.admin), error))?;
    let channel = TcpListener::bind(settings.channel_address).await.map_err(|error| {
        failed(&format!("cannot serve --channel-address at {}", settings.channel_address), error)
    })?;
    tracing::info!(admin = %bound, controller = settings.controller_name, "started");

    tokio::spawn(postern_controller::watch::run(
        client.clone(),
        settings.translation(),
        state_to,
        telemetry.clone(),
    ));
    let events = Events::new(client.clone(), &settings.controller_name, &settings.name);
    let refusals = refusals::run(acknowledged.clone(), desired.clone(), leads.clone(), events.clone());
    tokio::spawn(refusals);
    let inputs = Inputs { settings: settings.translation(), cluster: state, acknowledged, workload_errors };
    let outputs = Outputs { desired: desired_to, translations: translations_to };
    tokio::spawn(translate::run(inputs, outputs, Budget::default(), telemetry.clone()));

    let secret = format!("{}-authority", settings.own_name());
    let names = settings.channel_names();
    let rotator = CaRotator::new(client.clone(), &settings.namespace, &secret, names, leads.clone());
    tokio::spawn(rotator.run(tls_to, ca_to, sessions_to));
    let reviews = TokenReviewer::new(client.clone(), desired.clone());
    let channel =
        push::serve(channel, tls, reviews, desired.clone(), sessions, acknowledged_to, telemetry.clone());
    tokio::spawn(channel);

    let rollouts = settings.concurrent_rollouts.get();
    let applier = Applier::new(client.clone(), &settings.controller_name, rollouts, telemetry.clone());
    tokio::spawn(applier.run(desired.clone(), leads.clone(), ca, errors_to));
    let writer = StatusWriter::new(client.clone(), &settings.controller_name, events, telemetry.clone());
    tokio::spawn(writer.run(desired.clone(), leads.clone()));
    tokio::spawn(show_lead(leads, telemetry.clone()));

    // Without an election, keep the sender: the writers end with it.
    let mut election = None;
    if settings.leader_election {
        let candidate = Election::new(client, &settings.namespace, settings.lease(), &settings.name);
        election = Some(tokio::spawn(candidate.run(has_state(desired), leads_to, stop)));
    }
    shutdown.await;
    tracing::info!("stopping");
    stop_to.send_replace(true);
    if let Some(election) = election {
        let _ = election.await;
    }
    Ok(())
}

/// Waits until the objects of the cluster have been listed and translated.
async fn has_state(mut desired: watch::Receiver<Option<Arc<DesiredState>>>) {
    // The sender is gone when the operator ends.
    let _ = desired.wait_for(Option::is_some).await;
}

async fn show_lead(mut leads: watch::Receiver<bool>, telemetry: Telemetry) {
    loop {
        telemetry.leads.set(i64::from(*leads.borrow_and_update()));
        if leads.changed().await.is_err() {
            return;
        }
    }
}

/// Starts logging to standard error, at level `info` unless `RUST_LOG` says otherwise.
fn log(format: LogFormat) {
    let filter = tracing_subscriber::EnvFilter::builder();
    let info = tracing_subscriber::filter::LevelFilter::INFO;
    let mut filter = filter.with_default_directive(info.into()).from_env_lossy();
    // Callers of the client log its errors themselves, with their consequences.
    if !std::env::var("RUST_LOG").is_ok_and(|asked| asked.contains("kube")) {
        for module in ["kube_client=off", "kube_runtime=off"] {
            filter = filter.add_directive(module.parse().expect("a directive"));
        }
    }
    let lines =
        tracing_subscriber::fmt().with_env_filter(filter).with_writer(std::io::stderr).with_ansi(false);
    match format {
        LogFormat::Text => lines.init(),
        LogFormat::Json => lines.json().init(),
    }
}

fn failed(fact: &str, error: impl Display) -> Failure {
    Failure::Failed(Message::new(format!("{fact}: {error}")))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use clap::{Args, Command, FromArgMatches};

    use super::*;
    use postern_controller_support::Cluster;
    use postern_controller_support::shop::{SHOP, gateway_is, has_workload};

    #[tokio::test(start_paused = true)]
    async fn workloads_and_statuses_are_written_with_leader_election_and_without() {
        for elects in [true, false] {
            let line = format!(
                "operator --image=a --admin=127.0.0.1:0 --channel-address=127.0.0.1:0 --leader-election={elects}"
            );
            let matches = Settings::augment_args(Command::new("operator")).get_matches_from(line.split(' '));
            let settings = Settings::from_arg_matches(&matches).expect("they are valid");
            let cluster = Cluster::default();
            cluster.put(SHOP);
            let shutdown = tokio::time::sleep(Duration::from_secs(60));
            assert!(run_tasks(&settings, cluster.client(), &Telemetry::default(), shutdown).await.is_ok());
            assert!(has_workload(&cluster) && gateway_is(&cluster, "Accepted", "True/Accepted"), "{line}");
        }
    }
}
