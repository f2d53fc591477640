//! The data plane under attack: a process of its own, with the memory of a small pod.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use postern_dataplane::{Limits, Settings};
use postern_dataplane_support::child::{self, Child};
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, ControlGroup, Origin, rule, serve, settings,
};
use tokio::task::JoinHandle;

/// The memory limit in bytes.
pub const MEMORY_LIMIT: u64 = 128 * 1024 * 1024;
/// The environment variable that names the control group.
const GROUP: &str = "POSTERN_TEST_CONTROL_GROUP";

pub struct Server {
    child: Child,
    peak: Arc<AtomicU64>,
    watch: JoinHandle<()>,
}

/// Where the data plane listens.
#[derive(Clone, Copy)]
pub struct Addresses {
    pub cleartext: SocketAddr,
    pub tls: SocketAddr,
}

impl Server {
    pub async fn start(origin: &Origin) -> Self {
        let group = ControlGroup::new(MEMORY_LIMIT);
        let export = format!("export {GROUP}='{}'", group.path().display());
        let child = Child::start("server::serve_in_a_child", &export, origin).await;
        let peak = Arc::<AtomicU64>::default();
        let watch = tokio::spawn(watch(child.id(), group, Arc::clone(&peak)));
        Self { child, peak, watch }
    }

    pub fn addresses(&self) -> Addresses {
        Addresses { cleartext: self.child.addresses[0], tls: self.child.addresses[1] }
    }

    pub fn open_files(&self) -> usize {
        self.child.open_files()
    }

    /// Returns the most bytes of memory that were in use since the last call.
    pub fn take_peak(&self) -> u64 {
        self.peak.swap(0, Relaxed)
    }

    pub async fn stop(self) {
        self.watch.abort();
        self.child.stop().await;
    }
}

/// Tells a process how much memory it uses, as the kernel does in a container.
async fn watch(process: u32, group: ControlGroup, peak: Arc<AtomicU64>) {
    while let Some(memory) = child::memory_of(process) {
        group.set_memory(memory, 0);
        peak.fetch_max(memory, Relaxed);
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

#[tokio::test]
#[ignore = "runs inside another test"]
async fn serve_in_a_child() {
    let config = ConfigBuilder::new()
        .http("web", 80)
        .https("secure", 443, "", &["any"])
        .certificate("any", CertificateAuthority::new().certificate(&["a.test"]))
        .route("r", &["web", "secure"], [rule("/", "web")])
        .backend("web", [child::origin()])
        .build();
    let limits = Limits::default();
    // Nobody can take all connections, as where no proxy stands before the Gateway.
    let connections_per_client = limits.connections / 2;
    let limits = Limits { connections_per_client, upstream_idle: 8, ..limits };
    let group = std::env::var_os(GROUP).expect("run by another test").into();
    let settings = Settings { limits, cgroups: vec![group], ..settings([80, 443]) };
    let (plane, applied) = serve(settings, config).await;
    child::serve(plane, &[80, 443].map(|port: u16| applied.open[&port.into()])).await;
}
