//! `postern-dataplane`: serves one Gateway, configured by the operator.

use std::net::SocketAddr;
use std::process::ExitCode;
use std::sync::{Arc, Weak};
use std::time::Duration;

use clap::Parser;
use postern_common::with_ipv4_fallback;
use postern_config::Config;
use postern_dataplane::admin::{self, Readiness};
use postern_dataplane::{
    AccessLogOutput, Arguments, Binds, Channel, Dns, Location, LogHandle, Plane, Settings, Subscriber,
    log_filter, own_cgroups,
};
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::sync::{oneshot, watch};
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::reload;
use tracing_subscriber::util::SubscriberInitExt;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// How long open connections may take to finish, unless `--drain` says otherwise.
const DRAIN: Duration = Duration::from_secs(60);

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    let (filter, log) = reload::Layer::new(log_filter(&Config::default()));
    let lines = tracing_subscriber::fmt::layer().with_writer(std::io::stderr).json();
    tracing_subscriber::registry().with(filter).with(lines).init();
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    match runtime.and_then(|runtime| runtime.block_on(run(arguments, log))) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            tracing::error!(%error, "cannot run the data plane");
            ExitCode::FAILURE
        }
    }
}

/// Fails if the operating system provides no threads or signals, or the admin address cannot be bound.
async fn run(arguments: Arguments, log: LogHandle) -> std::io::Result<()> {
    let mut signals =
        Signals { terminate: signal(SignalKind::terminate())?, interrupt: signal(SignalKind::interrupt())? };
    let settings = settings(&arguments);
    let drain = settings.drain;
    let plane = Arc::new(Plane::start(settings)?);
    let (readiness, ready) = watch::channel(Readiness::Starting);
    serve_admin(arguments.admin, Arc::downgrade(&plane), ready.clone()).await?;
    // On a node's network, the controller that Postern replaces may still have this port. Traffic does not depend on it.
    if let Some(address) = arguments.metrics
        && let Err(error) = serve_admin(address, Arc::downgrade(&plane), ready).await
    {
        tracing::warn!(%address, error = %error.kind(), "cannot open `dataPlane.metricsPort`: scrape the admin port");
    }
    let mut subscriber = Subscriber::new(Arc::clone(&plane)).with_log(log);
    let (mut state, gone) = (subscriber.state(), subscriber.gone());
    let channel = Channel { address: arguments.channel, ca: arguments.ca, token: arguments.token };
    let follow = async {
        if let Some(file) = arguments.state {
            subscriber.persist(file).await;
        }
        subscriber.run(channel).await;
    };
    // Ready once a configuration is applied, even an empty one or one that is served only in part.
    let report = async {
        if state.wait_for(|state| state.version.is_some()).await.is_ok() {
            readiness.send_if_modified(|readiness| {
                let is_first = *readiness == Readiness::Starting;
                if is_first {
                    *readiness = Readiness::Ready;
                }
                is_first
            });
        }
        std::future::pending::<()>().await
    };
    let end = async {
        signals.next().await;
        tracing::info!("shutting down");
        let delay = Duration::from_secs(arguments.leave);
        // Keep following configuration changes meanwhile: backends may be shutting down, too.
        tokio::select! {
            () = admin::delay_shutdown(delay, &readiness, gone, || plane.leave()) => {}
            () = signals.next() => {}
        }
        readiness.send_replace(Readiness::Leaving);
    };
    tokio::select! {
        () = follow => {}
        () = report => {}
        () = end => {}
    }
    // The subscriber is gone by now, but a scrape in progress may hold the plane for a moment.
    let mut held = Some(plane);
    while let Some(plane) = held.take() {
        match Arc::try_unwrap(plane) {
            Ok(plane) => plane.drain(drain).await,
            Err(plane) => {
                tokio::time::sleep(Duration::from_millis(10)).await;
                held = Some(plane);
            }
        }
    }
    Ok(())
}

/// The signals that terminate this process.
struct Signals {
    terminate: Signal,
    interrupt: Signal,
}

impl Signals {
    /// Waits for the next signal.
    async fn next(&mut self) {
        tokio::select! {
            _ = self.terminate.recv() => {}
            _ = self.interrupt.recv() => {}
        }
    }
}

/// Serves the admin endpoints on a thread of their own, because this one may be busy compiling a large
/// configuration, and a failed readiness probe would stop new connections.
///
/// Fails if the operating system provides no thread, or the address cannot be bound.
async fn serve_admin(
    address: SocketAddr,
    plane: Weak<Plane>,
    readiness: watch::Receiver<Readiness>,
) -> std::io::Result<()> {
    let address = with_ipv4_fallback(address);
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let (started_to, started) = oneshot::channel();
    std::thread::Builder::new().name("admin".into()).spawn(move || {
        runtime.block_on(async {
            let _ = started_to.send(admin::start(address, plane, readiness).await);
            std::future::pending::<()>().await
        });
    })?;
    let bound = started.await.map_err(std::io::Error::other)?.map_err(|error| {
        let hint = "choose another port with `dataPlane.adminPort` of PosternParameters, or with --admin";
        std::io::Error::new(
            error.kind(),
            format!("cannot serve probes and metrics at {address}: {error}: {hint}"),
        )
    })?;
    tracing::info!(address = %bound, "serving probes and metrics");
    Ok(())
}

fn settings(arguments: &Arguments) -> Settings {
    let defaults = Settings::default();
    let mut settings = Settings {
        binds: Binds { ip: arguments.bind, offset: arguments.port_offset, ..Binds::default() },
        access_log: AccessLogOutput::Stdout,
        drain: DRAIN,
        dns: Dns { allow_loopback: false, ..defaults.dns },
        cgroups: own_cgroups(),
        location: Location::own_pod(),
        ..defaults
    };
    arguments.options.clone().apply(&mut settings);
    settings
}
