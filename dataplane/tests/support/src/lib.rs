//! Support for the tests of the data plane: a configuration builder, backends, and clients. They are for asynchronous tests, and
//! [`blocking`] has those for tests that write HTTP byte by byte.

pub mod any_certificate;
mod any_version;
pub mod blocking;
pub mod builder;
pub mod child;
pub mod client;
pub mod client_hello;
pub mod control_group;
pub mod frames;
pub mod grammar;
pub mod http3;
pub mod origin;
pub mod ports;
pub mod provider;
pub mod queues;
pub mod tls;
pub mod tls_origin;
pub mod tokens;
pub mod without_ipv6;

use std::fmt::Display;
use std::future::Future;
use std::io::Write;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::time::Duration;

pub use any_version::Connection;
pub use builder::{ConfigBuilder, rule};
pub use client::{Answer, Http1, Http2};
pub use control_group::ControlGroup;
pub use http3::Http3;
pub use origin::Origin;
pub use ports::reserved_address;
use postern_config::{Config, Port};
use postern_dataplane::{Applied, Binds, Plane, Settings};
pub use tls::CertificateAuthority;

/// The limit on every step of a test. Generous, because the machine may be busy.
pub const TIMEOUT: Duration = Duration::from_secs(20);

/// Waits for `step`. Panics if it takes longer than [`TIMEOUT`].
pub async fn within<T>(what: &str, step: impl Future<Output = T>) -> T {
    tokio::time::timeout(TIMEOUT, step).await.unwrap_or_else(|_| panic!("timed out waiting for {what}"))
}

/// Waits until a condition holds. Panics after [`TIMEOUT`].
pub async fn until(what: &str, mut holds: impl FnMut() -> bool) {
    let waiting = async {
        while !holds() {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    };
    within(what, waiting).await;
}

/// Waits until the metrics contain a line, since counters are updated after the client has its response.
pub async fn await_metric(plane: &Plane, line: &str) {
    until(line, || plane.metrics().contains(line)).await;
}

/// Waits until a count has begun to grow and does not grow anymore.
pub async fn stops(count: &AtomicUsize) {
    let mut before = 0;
    while before == 0 || before != count.load(SeqCst) {
        before = count.load(SeqCst);
        tokio::time::sleep(Duration::from_millis(300)).await;
    }
}

/// Prints a line for those who run a test with `--nocapture`.
pub fn report(line: impl Display) {
    let _ = writeln!(std::io::stderr(), "{line}");
}

/// Returns settings for tests: two workers, and a free local port for each of the listener ports.
pub fn settings(ports: impl IntoIterator<Item = impl Into<Port>>) -> Settings {
    let free = SocketAddr::from((Ipv4Addr::LOCALHOST, 0));
    let overrides = ports.into_iter().map(|port| (port.into(), free)).collect();
    Settings { workers: 2, binds: Binds { overrides, ..Binds::default() }, ..Settings::default() }
}

/// Gives clients and backends the same idle timeout.
pub fn set_idle(settings: &mut Settings, timeout: Duration) {
    (settings.limits.client_idle, settings.limits.backend_idle) = (timeout, timeout);
}

/// Applies a configuration. Panics unless all of it is served.
pub async fn apply(plane: &Plane, config: Arc<Config>) -> Applied {
    let applied = within("the configuration", plane.apply(config)).await;
    assert!(applied.failed.is_empty() && applied.refused.is_empty(), "{applied:?}");
    applied
}

/// Starts a plane that serves `config`.
pub async fn serve(settings: Settings, config: Arc<Config>) -> (Plane, Applied) {
    let plane = Plane::start(settings).expect("threads");
    let applied = apply(&plane, config).await;
    (plane, applied)
}

/// Returns the size of a slow test: `full` if `POSTERN_FULL_TESTS` is set, as in `.ci/run`, and otherwise `small`.
pub fn test_size<T>(small: T, full: T) -> T {
    if std::env::var_os("POSTERN_FULL_TESTS").is_some() { full } else { small }
}
