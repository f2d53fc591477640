//! `postern operator`: runs the controller with the settings of the command line.

use std::fmt::Display;
use std::net::SocketAddr;

use kube::Client;
use postern_common::{log_filter, log_variable, raise_file_limit, with_ipv4_fallback};
use postern_config::ObjectKey;
use postern_controller::{DataPlanes, Leadership, Operator, Options, Telemetry, client};
use postern_dataplane::{memory_limit, own_cgroups};
use postern_input::operator_flags::{LogFormat, Settings};
use postern_output::failure::{Failure, Message, Verdict};
use tokio::net::TcpListener;
use tokio::runtime::Runtime;
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::watch;
use tracing_subscriber::filter::LevelFilter;

/// Runs until SIGTERM or SIGINT.
pub fn run(settings: Settings) -> Result<Verdict, Failure> {
    log(settings.log_format);
    if let Err(error) = raise_file_limit() {
        tracing::warn!(%error, "cannot raise the limit on open files");
    }
    let runtime = Runtime::new().map_err(|error| failed("cannot start a runtime", error))?;
    let ended = runtime.block_on(operate(settings));
    runtime.shutdown_background();
    ended
}

async fn operate(settings: Settings) -> Result<Verdict, Failure> {
    let mut terminate =
        signal(SignalKind::terminate()).map_err(|error| failed("cannot handle signals", error))?;
    let telemetry = Telemetry::default();
    if let Some(collector) = settings.tracing_endpoint.clone() {
        let service = ObjectKey::new(settings.namespace.as_str(), settings.own_name());
        telemetry.traces.start(collector, settings.tracing_sampling_rate, &service, &telemetry);
    }
    let client = client(&telemetry).await.map_err(|error| {
        let hint = "run the operator in a pod with a ServiceAccount, or set KUBECONFIG";
        Failure::Failed(
            Message::new(format!("cannot load the configuration of a cluster: {error}")).hint(hint),
        )
    })?;
    let shutdown = async {
        tokio::select! {
            _ = terminate.recv() => {}
            _ = tokio::signal::ctrl_c() => {}
        }
    };
    run_tasks(&settings, client, &telemetry, shutdown).await?;
    Ok(Verdict::Success)
}

/// Runs an operator until `shutdown`. Fails if one of its addresses cannot be bound.
async fn run_tasks(
    settings: &Settings,
    client: Client,
    telemetry: &Telemetry,
    shutdown: impl Future<Output = ()>,
) -> Result<(), Failure> {
    let (admin, bound) = bind("--admin", settings.admin).await?;
    let (channel, channel_bound) = bind("--channel-address", settings.channel_address).await?;
    tracing::info!(admin = %bound, channel = %channel_bound, controller = settings.controller_name, "started");

    let always = watch::Sender::new(true);
    let leadership = match settings.leader_election {
        true => Leadership::Lease { namespace: settings.namespace.clone(), name: settings.lease().into() },
        false => Leadership::External(always.subscribe()),
    };
    let options = Options {
        translation: settings.translation_within(memory_limit(&own_cgroups())),
        replica: settings.name.clone(),
        concurrent_rollouts: settings.concurrent_rollouts.get(),
        leadership,
        data_planes: DataPlanes::Served {
            listener: channel,
            names: settings.channel_names(),
            namespace: settings.namespace.clone(),
            secret: format!("{}-authority", settings.own_name()),
        },
        admin: Some(admin),
    };
    let operator = Operator::start(client, options, telemetry);
    shutdown.await;
    tracing::info!("stopping");
    operator.stop().await;
    Ok(())
}

/// Binds the address of a flag. Returns the listener and its address, in which port 0 is replaced by the real one.
async fn bind(flag: &str, address: SocketAddr) -> Result<(TcpListener, SocketAddr), Failure> {
    let address = with_ipv4_fallback(address);
    let bound = TcpListener::bind(address).await.and_then(|listener| Ok((listener.local_addr()?, listener)));
    let (local, listener) =
        bound.map_err(|error| failed(&format!("cannot listen on {address} for {flag}"), error))?;
    Ok((listener, local))
}

/// Starts logging to standard error, at level `info` unless the environment says otherwise.
fn log(format: LogFormat) {
    let mut filter = log_filter(log_variable(), LevelFilter::INFO);
    // Callers of the Kubernetes client log its errors themselves, with their consequences.
    if !std::env::var(log_variable()).is_ok_and(|asked| asked.contains("kube")) {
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
    use postern_controller_support::Cluster;
    use postern_controller_support::shop::{SHOP, gateway_is, has_workload};

    use super::*;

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
