//! `postern serve`: serves the Gateways in manifest files on this machine.

use std::fmt::Display;
use std::io::IsTerminal;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;

use postern_input::repository::Purpose;
use postern_input::source::Files;
use postern_output::failure::{Failure, Message, Verdict};
use postern_output::notice::Notice;
use postern_output::queue;
use postern_standalone::acme::{Acme, AcmeOptions};
use postern_standalone::addresses::{Addresses, Bind};
use postern_standalone::admin::{self, Readiness, SharedPages};
use postern_standalone::backends::Backends;
use postern_standalone::data_planes::DataPlanes;
use postern_standalone::endpoints::BackendOverride;
use postern_standalone::last_valid::LastValid;
use postern_standalone::poller::{Demand, POLL_INTERVAL, Trigger};
use postern_standalone::reload::{DevMode, Reloaded, Reloader};
use postern_standalone::state_folder::StateFolder;
use postern_standalone::state_folder::sessions::SessionKeys;
use postern_standalone::{sources, systemd};
use postern_translate::kinds::Kind;
use tokio::runtime::Runtime;
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::sync::Mutex;

use crate::cmd::ui::served::Prepared;

const HELP: &str = "\
Without --production, each listener is opened on 127.0.0.1, at its port plus 8000, so port 80 becomes 8080. Requests go to the \
EndpointSlices in the files, or to the hosts in a Service's annotation postern.dev/serve-at. For other Services, use --dev or \
--backend. SIGHUP reloads. POSTERN_LOG sets the log level, which is warn by default.

Examples:
  postern serve -f quickstart.yaml --dev
  # Send the requests for one Service to your own process, and listen on port 3000
  postern serve -f quickstart.yaml --dev --backend cafe/orders=http://127.0.0.1:9001 --bind 80=3000
  # Serve on ports 80 and 443, with a certificate from files
  postern serve -f postern.yaml --production --secret default/shop:tls.crt=crt.pem --secret default/shop:tls.key=key.pem
  # The same with certificates from Let's Encrypt
  postern serve -f postern.yaml --production --state /var/lib/postern --acme letsencrypt --acme-accept-terms
  # Watch the routing and its traffic in a browser
  postern serve -f quickstart.yaml --dev --ui
  # Serve Ingresses as ingress-nginx does
  postern serve -f ingress.yaml --dev --ingress --ingress-annotations";

const SHORT_HELP: &str = "\
--help has all options and more examples than this one:
  postern serve -f quickstart.yaml --dev";

/// The options that `-h` shows, in their order.
const USUAL: [&str; 8] = ["filename", "dev", "backend", "production", "state", "acme", "admin", "ingress"];

/// Shows an option in `-h` if it is in `USUAL`, and otherwise only in `--help`.
fn rank(option: clap::Arg) -> clap::Arg {
    if let Some(place) = USUAL.iter().position(|usual| option.get_id() == *usual) {
        return option.display_order(place);
    }
    // Man pages show only the long help of an option that `-h` hides.
    let text = option.get_long_help().or(option.get_help()).cloned().unwrap_or_default();
    let place = USUAL.len() + option.get_display_order();
    option.long_help(text).hide_short_help(true).display_order(place)
}

/// Serve the Gateways in manifest files on this machine, and reload the files when they change
#[derive(clap::Args)]
#[command(after_help = SHORT_HELP, after_long_help = HELP, mut_args = rank)]
#[command(group(clap::ArgGroup::new("manifests").args(["filename", "kustomize"]).required(true).multiple(true)))]
#[command(mut_arg("render", |arg| arg.hide(true)), mut_arg("chart", |arg| arg.hide(true)))]
#[command(mut_arg("assume", |arg| arg.hide(true)), mut_arg("assume_secrets", |arg| arg.hide(true)))]
#[command(mut_arg("root", |it| it.hide(true)), mut_arg("assume_gateways", |it| it.hide(true)))]
pub struct Args {
    #[command(flatten)]
    files: Files,
    /// Send the requests for a Service to this http:// or h2c:// URL instead of its EndpointSlices or cluster IP, without TLS or the
    /// PROXY protocol. Repeat it for several Services, or for several servers of one. For an XBackend, an InferencePool or a
    /// ServiceImport, use KIND/NAMESPACE/NAME
    #[arg(long, value_name = "NAMESPACE/NAME[:PORT]=URL")]
    backend: Vec<BackendOverride>,
    /// Open a listener port at this local address, as in 80=0.0.0.0:80, for all Gateways or for the one named. Local port 0 picks a
    /// free port. Write a UDP port as 53/udp. Can be repeated
    #[arg(long, value_name = "[NAMESPACE/NAME:]PORT=ADDRESS:PORT")]
    bind: Vec<Bind>,
    /// Development mode: start an echo backend for each Service without EndpointSlices, generate self-signed certificates for missing
    /// Secrets, name the matched rule in the response header `x-postern-route`, and list the known hosts in 404 responses
    #[arg(long)]
    dev: bool,
    /// Production mode: open the listeners' own ports at the Gateway's address, by default on all addresses, apply all
    /// parameters, and exit at the start if a port is taken or forbidden
    #[arg(long, conflicts_with = "dev")]
    production: bool,
    /// Keep the last good input, the certificates of --acme and the keys of login sessions in this folder, which is created if
    /// necessary
    #[arg(long, value_name = "DIR")]
    state: Option<PathBuf>,
    #[command(flatten)]
    acme: AcmeOptions,
    /// Serve /status, /config, /metrics and /readyz at this address
    #[arg(long, value_name = "ADDRESS:PORT")]
    admin: Option<SocketAddr>,
    /// Also serve the page of `postern ui`, with the live traffic of each rule. Its URL is printed on standard error
    #[arg(long)]
    ui: bool,
    /// Port of that page on 127.0.0.1. The default is a free port
    #[arg(long, value_name = "PORT", requires = "ui")]
    ui_port: Option<u16>,
    /// Write an access log to standard output, by default one JSON object per request
    #[arg(long)]
    access_log: bool,
    /// Also apply the PosternParameters that are ignored by default because they could lock out local clients: trustedProxies (and a
    /// clientAddress that relies on it), proxyProtocol, workers, connections, connectionsPerClient, drainSeconds, accessLog,
    /// loadBalancerSourceRanges, and the CPU in pod.resources
    #[arg(long)]
    all_parameters: bool,
    /// Zone of this machine, for Gateways with `backends.zones: FollowHints`. Without it, they use the endpoints of all zones
    #[arg(long, value_name = "NAME")]
    zone: Option<String>,
}

/// Serves until SIGTERM or SIGINT.
pub fn run(args: Args) -> Result<Verdict, Failure> {
    // `--root` follows kustomizations without applying their patches, and a patch may be what protects a route.
    if !args.files.options.root.is_empty() {
        let hint = "build the kustomization with -k DIR, which applies its patches, too";
        return Err(Failure::Usage(Message::new("--root is for analysis, and cannot be served").hint(hint)));
    }
    if args.files.options.assume_gateways {
        let message = Message::new("--assume-gateways is for analysis, and cannot be served");
        return Err(Failure::Usage(message.hint("add the manifest of the Gateway with another -f")));
    }
    if args.files.options.render || !args.files.options.assume.is_empty() {
        let message = Message::new("--render and --assume are for analysis, and cannot be served");
        return Err(Failure::Usage(message.hint("pass complete manifests with -f or -k")));
    }
    if args.files.options.assume_secrets {
        let message = Message::new("--assume-secrets is for analysis, and cannot be served");
        return Err(Failure::Usage(message.hint("provide the Secrets with --secret, --acme or --dev")));
    }
    log().map_err(|error| failed("cannot start a thread", error))?;
    let runtime = Runtime::new().map_err(|error| failed("cannot start a runtime", error))?;
    let ended = runtime.block_on(serve(args));
    // After a second signal, connections may still be open.
    runtime.shutdown_background();
    ended
}

async fn serve(mut args: Args) -> Result<Verdict, Failure> {
    args.files.options.has_state = args.state.is_some();
    let addresses = addresses(args.bind, args.production)?;
    let trigger = Trigger::default();
    reload_on_hangup(trigger.clone()).map_err(|error| failed("cannot handle signals", error))?;
    let mut stop = StopSignals::new().map_err(|error| failed("cannot handle signals", error))?;
    let ingresses = args.files.options.ingresses.clone();
    let prepared = args.ui.then(|| Prepared::new(args.files.name()));
    let mut changes =
        sources::follow(args.files, Purpose::Serving, trigger.clone(), |files| Ok(files.candidate()));
    let first = tokio::select! {
        first = changes.recv() => first.expect("the first load is always sent")?,
        () = stop.recv() => return Ok(Verdict::Success),
    };
    let state = args.state.as_deref().map(StateFolder::open).transpose()?.map(Arc::new);
    let session_keys = state.as_deref().map(SessionKeys::load).transpose()?;
    let acme = state.as_ref().map_or(Ok(None), |folder| Acme::load(&args.acme, folder, trigger.clone()))?;
    let gateways = DataPlanes::new(addresses, args.dev, args.access_log, args.zone, trigger.clone())
        .with_state(session_keys, acme.as_ref().map(Acme::challenges));
    let gateways =
        Arc::new(Mutex::new(gateways.with_log_reader(prepared.as_ref().map(Prepared::log_reader))));
    let pages = SharedPages::default();
    let mut reloader = Reloader::new(
        Backends::new(args.backend, trigger.clone()),
        args.dev.then(DevMode::default),
        args.all_parameters || args.production,
        ingresses,
        gateways.clone(),
        args.admin.is_some().then(|| pages.clone()),
    );
    reloader.acme = acme;
    reloader.last_valid = state.as_deref().map(LastValid::read).transpose()?.unwrap_or_default();
    let first = reloader.reload(first).await?;
    require_service(&first, args.production).map_err(Failure::Failed)?;
    let save = |reloader: &mut Reloader| state.as_ref().is_some_and(|folder| reloader.save(folder));
    let mut is_unsaved = save(&mut reloader);
    let mut is_ready = !first.fails_everywhere;
    // `zip` consumes `first` even without `--ui`. The objects of the first load would otherwise take memory until
    // the process ends.
    let page = match prepared.zip(Some(first)) {
        Some((prepared, Reloaded { served, .. })) => {
            let (page, url) = prepared.start(args.ui_port.unwrap_or(0), served, gateways.clone()).await?;
            postern_output::stderr(&format!("ui: {url}"));
            Some(page)
        }
        None => None,
    };
    if let Some(address) = args.admin.map(postern_common::with_ipv4_fallback) {
        let bound = admin::start(address, pages.clone(), gateways.clone()).await;
        let bound =
            bound.map_err(|error| failed(&format!("cannot listen on {address} for --admin"), error))?;
        postern_output::stderr(&format!("admin: http://{bound}"));
    }
    reloader.acme.iter_mut().for_each(Acme::start);
    if is_ready {
        systemd::notify("READY=1");
    }
    let mut has_failed = false;
    loop {
        tokio::select! {
            Some(Ok(changed)) = changes.recv() => {
                let reloaded = reloader.reload(changed).await.map_err(|failure| failure.report());
                has_failed = reloaded.is_err();
                let Ok(reloaded) = reloaded else { continue };
                is_unsaved = save(&mut reloader);
                if !reloaded.fails_everywhere && !std::mem::replace(&mut is_ready, true) {
                    systemd::notify("READY=1");
                }
                if let Some(page) = &page {
                    page.show(reloaded.served);
                }
            },
            () = tokio::time::sleep(POLL_INTERVAL), if is_unsaved || has_failed => match std::mem::take(&mut has_failed) {
                true => trigger.reload(),
                false => is_unsaved = save(&mut reloader),
            },
            () = stop.recv() => break,
        }
    }
    save(&mut reloader);
    // The `--state` folder is released now, because a new `serve` process may need it while this one finishes its open requests.
    drop((reloader.acme.take(), state));
    systemd::notify("STOPPING=1");
    postern_output::stderr("shutting down: waiting for open requests; a second signal aborts them");
    pages.write().expect("no reader panics").readiness = Readiness::Stopping;
    let slow_requests = gateways.lock().await.await_slow_requests();
    let drain = async {
        slow_requests.await;
        gateways.lock().await.close().await;
    };
    tokio::select! {
        () = drain => Ok(Verdict::Success),
        () = stop.recv() => Err(Failure::Failed(Message::new("stopped before all open requests had finished"))),
    }
}

/// SIGINT and SIGTERM.
struct StopSignals {
    interrupt: Signal,
    terminate: Signal,
}

impl StopSignals {
    fn new() -> std::io::Result<Self> {
        Ok(Self { interrupt: signal(SignalKind::interrupt())?, terminate: signal(SignalKind::terminate())? })
    }

    async fn recv(&mut self) {
        tokio::select! {
            _ = self.interrupt.recv() => {}
            _ = self.terminate.recv() => {}
        }
    }
}

fn reload_on_hangup(trigger: Trigger) -> std::io::Result<()> {
    let mut hangup = signal(SignalKind::hangup())?;
    tokio::spawn(async move {
        while hangup.recv().await.is_some() {
            postern_output::stderr("SIGHUP: reloading");
            trigger.ask(Demand::Rebuild);
        }
    });
    Ok(())
}

/// Takes the `--bind` arguments. One that has no effect is an error in production, and otherwise a warning.
fn addresses(binds: Vec<Bind>, is_production: bool) -> Result<Addresses, Failure> {
    let mut addresses = Addresses::new(binds);
    addresses.is_production = is_production;
    if let Some(Bind { port, address, .. }) = addresses.ignored_bind() {
        let fact =
            format!("--bind {port}={address} has no effect, because an earlier --bind is for the same port");
        let hint = "a port has one address: [::] stands for all addresses of IPv4 and IPv6";
        if is_production {
            return Err(Failure::Usage(Message::new(fact).hint(hint)));
        }
        Notice::warning(fact).hint(hint).print();
    }
    Ok(addresses)
}

/// Fails if `serve` should exit after its first load, for example because no port could be opened. A supervisor such as systemd
/// must not see a successful start while a site is down.
fn require_service(
    Reloaded { served, open, failed, without_address, fails_everywhere, .. }: &Reloaded,
    is_production: bool,
) -> Result<(), Message> {
    let mut invalid = served.input.snapshot.objects.invalid.keys();
    let lacks_listeners =
        *open == 0 || invalid.any(|(kind, _)| [Kind::Gateway, Kind::ListenerSet].contains(kind));
    // A port whose IP address is not on this machine, such as that of a VPN that is down, does not stop the start if other ports
    // are open. Only the Gateway with that address is not served.
    if is_production && *open == 0 && *without_address > 0 {
        Err(Message::new("no port could be opened").hint("fix the problems above"))
    } else if is_production && failed > without_address {
        let hint = "ports below 1024 need root or CAP_NET_BIND_SERVICE, and two Gateways cannot share an address: see --bind";
        Err(Message::new("--production needs every port, and not all could be opened").hint(hint))
    } else if is_production && lacks_listeners {
        let fact = "--production needs every port, and a Gateway or ListenerSet is invalid or missing";
        Err(Message::new(fact).hint("fix the problems above"))
    } else if is_production && *fails_everywhere {
        Err(Message::new("--production does not start while every request would fail")
            .hint("fix the problems above"))
    } else if *open == 0 && *failed > 0 {
        let hint = "choose free addresses with --bind PORT=ADDRESS:PORT; port 0 picks a free one";
        Err(Message::new("no port could be opened").hint(hint))
    } else {
        Ok(())
    }
}

/// Starts logging to standard error, at level `warn` unless `POSTERN_LOG` says otherwise.
fn log() -> std::io::Result<()> {
    queue::start()?;
    let filter = postern_common::log_filter("POSTERN_LOG", tracing_subscriber::filter::LevelFilter::WARN);
    let filter = postern_dataplane::without_packet_warnings(filter);
    let is_terminal = std::io::stderr().is_terminal();
    tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_writer(|| queue::Stderr)
        .with_ansi(is_terminal)
        .init();
    Ok(())
}

fn failed(fact: &str, error: impl Display) -> Failure {
    Failure::Failed(Message::new(format!("{fact}: {error}")))
}
