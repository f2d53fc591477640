//! The data plane under attack: a process of its own, with the memory of a small pod.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant};

use postern_config::{Filter, Http3, RouteRule, RuleAction};
use postern_dataplane::admin::{self, Readiness};
use postern_dataplane::{Limits, Settings};
use postern_dataplane_support::child::{self, Child};
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, ControlGroup, Http1, Origin, rule, serve, settings,
};
use serde_json::{Value, json};
use tokio::io::AsyncWriteExt;
use tokio::sync::Notify;

use crate::policies;
use crate::sockets::Sockets;

/// The memory limit in bytes.
pub const MEMORY_LIMIT: u64 = 128 * 1024 * 1024;
/// The path whose request bodies an authorization service gets.
pub const GUARDED: &str = "/guarded";
/// The largest of those bodies, in bytes.
pub const MAX_BODY: usize = 4 * 1024 * 1024;
/// The path whose backend reads nothing.
pub const UNREAD: &str = "/unread";
/// The path whose mirror reads nothing.
pub const MIRRORED: &str = "/mirrored";
/// The path whose bodies are buffered, and then wait for a backend that is busy.
pub const QUEUED: &str = "/queued";
/// What the backend that reads nothing sends for a GET: the beginning of a stream that can be compressed.
const STREAM: &[u8] =
    b"HTTP/1.1 200 OK\r\ncontent-type: text/plain\r\ntransfer-encoding: chunked\r\n\r\n1\r\nx\r\n";
/// The environment variable that names the control group.
const GROUP: &str = "POSTERN_TEST_CONTROL_GROUP";
/// The environment variable with the address of the backend that reads nothing.
const STUCK: &str = "POSTERN_TEST_STUCK_ORIGIN";

pub struct Server {
    child: Child,
    meter: Arc<Meter>,
    watch: std::thread::JoinHandle<()>,
    _stuck: Origin,
    unstick: Arc<Notify>,
}

/// Measures the memory of the data plane.
struct Meter {
    process: u32,
    sockets: Sockets,
    /// The most bytes that were in use at one time, with socket buffers.
    peak: AtomicU64,
    /// The same for socket buffers alone.
    peak_of_sockets: AtomicU64,
}

/// Where the data plane listens.
#[derive(Clone, Copy)]
pub struct Addresses {
    pub cleartext: SocketAddr,
    pub tls: SocketAddr,
    pub quic: SocketAddr,
}

impl Server {
    pub async fn start(origin: &Origin) -> Self {
        let group = ControlGroup::new(MEMORY_LIMIT);
        let unstick = Arc::new(Notify::new());
        let signal = Arc::clone(&unstick);
        let stuck = Origin::start("stuck", move |_, mut tcp| {
            let signal = Arc::clone(&signal);
            async move {
                let (unstuck, mut first) = (signal.notified(), [0]);
                if tcp.peek(&mut first).await.is_ok() && first == *b"G" {
                    // The client may have left.
                    let _ = tcp.write_all(STREAM).await;
                }
                unstuck.await;
                drop(tcp);
            }
        })
        .await;
        let export = format!("export {GROUP}='{}' {STUCK}={}", group.path().display(), stuck.address);
        let child = Child::start("server::serve_in_a_child", &export, origin).await;
        let sockets = Sockets::new(&child.addresses[..2], &[origin.address, stuck.address]);
        let (peak, peak_of_sockets) = Default::default();
        let meter = Arc::new(Meter { process: child.id(), sockets, peak, peak_of_sockets });
        let watched = Arc::clone(&meter);
        let watch = std::thread::spawn(move || watch(&watched, &group));
        Self { child, meter, watch, _stuck: stuck, unstick }
    }

    /// Has the backend that reads nothing close its connections. Until then, the FIN of an HTTP/1 client may be
    /// stuck behind its unread upload, and the data plane cannot know that the client has left.
    pub fn unstick(&self) {
        self.unstick.notify_waiters();
    }

    pub fn addresses(&self) -> Addresses {
        Addresses {
            cleartext: self.child.addresses[0],
            tls: self.child.addresses[1],
            quic: self.child.addresses[2],
        }
    }

    /// Returns the metrics of the admin port.
    pub async fn metrics(&self) -> String {
        let mut client = Http1::connect(self.child.addresses[3]).await.expect("the admin port");
        client.get("localhost", "/metrics").await.expect("a response").text().to_owned()
    }

    pub fn open_files(&self) -> usize {
        self.child.open_files()
    }

    /// Measures the memory at once, and returns its bytes. On a busy machine, the regular measurements may miss a short attack.
    pub fn measure(&self) -> u64 {
        self.meter.measure().expect("a data plane that runs")
    }

    /// Returns the most bytes of memory that were in use since the last call: with socket buffers, and in those alone.
    pub fn take_peaks(&self) -> (u64, u64) {
        (self.meter.peak.swap(0, Relaxed), self.meter.peak_of_sockets.swap(0, Relaxed))
    }

    pub async fn stop(self) {
        self.child.stop().await;
        self.watch.join().expect("no panic");
    }
}

impl Meter {
    /// Returns the bytes in use, socket buffers included, and records the peaks. Returns `None` once the process has ended.
    fn measure(&self) -> Option<u64> {
        let queued = self.sockets.queued();
        let used = child::memory_of(self.process)? + queued;
        self.peak.fetch_max(used, Relaxed);
        self.peak_of_sockets.fetch_max(queued, Relaxed);
        Some(used)
    }
}

/// Tells the data plane how much memory it uses, as the kernel does in a container. Ends with its process.
fn watch(meter: &Meter, group: &ControlGroup) {
    loop {
        let began = Instant::now();
        let Some(used) = meter.measure() else { return };
        group.set_memory(used, 0);
        // Listing thousands of sockets takes a while, and must leave the processors to the attack.
        std::thread::sleep(
            (2 * began.elapsed()).clamp(Duration::from_millis(50), Duration::from_millis(250)),
        );
    }
}

/// Returns a rule with a filter that forwards a path to the backend `web`.
fn filtered(path: &str, filter: Value) -> RouteRule {
    let mut rule = rule(path, "web");
    if let RuleAction::Forward { filters, .. } = &mut rule.action {
        filters.push(serde_json::from_value::<Filter>(filter).expect("a filter"));
    }
    rule
}

#[tokio::test]
#[ignore = "runs inside another test"]
async fn serve_in_a_child() {
    let service = json!({ "type": "http" });
    let auth =
        json!({ "type": "externalAuth", "backend": "test/web:80", "service": service, "maxBody": MAX_BODY });
    let mirror =
        json!({ "type": "requestMirror", "backend": "test/stuck:80", "numerator": 1, "denominator": 1 });
    let rules =
        [rule("/", "web"), rule(UNREAD, "stuck"), filtered(GUARDED, auth), filtered(MIRRORED, mirror)];
    let stuck = std::env::var(STUCK).expect("run by another test").parse().expect("an address");
    let mut config = ConfigBuilder::new()
        .http("web", 80)
        .https("secure", 443, "", &["any"])
        .certificate("any", CertificateAuthority::new().certificate(&["a.test"]))
        .route("r", &["web", "secure"], rules)
        .route("queued", &["web"], [rule(QUEUED, "busy")])
        .backend("busy", [stuck])
        .backend("web", [child::origin()])
        .backend("stuck", [stuck])
        .build();
    Arc::make_mut(&mut config).set_http3(Http3::default());
    let limits = Limits::default();
    // Nobody can take all connections, as where no proxy stands before the Gateway.
    let connections_per_client = limits.connections / 2;
    let limits = Limits { connections_per_client, upstream_idle: 8, ..limits };
    let group = std::env::var_os(GROUP).expect("run by another test").into();
    let settings = Settings { limits, cgroups: vec![group], ..settings([80, 443]) };
    let (plane, applied) = serve(settings, policies::added_to(&config)).await;
    let (plane, (_readiness, ready)) = (Arc::new(plane), tokio::sync::watch::channel(Readiness::Ready));
    let admin =
        admin::start(([127, 0, 0, 1], 0).into(), Arc::downgrade(&plane), ready).await.expect("a port");
    child::serve(plane, &[applied.open[&80.into()], applied.open[&443.into()], applied.http3[&443], admin])
        .await;
}
