//! One of ten endpoints fails, behind Postern and behind HAProxy with the same thresholds. Postern may lose no more requests.
//!
//! Each proxy has endpoints of its own and gets the same requests, one after another. An endpoint changes its behavior between two
//! of them, so that both proxies meet the same failures.

use std::fs;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Child, Command};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::time::Duration;

use postern_dataplane_support::blocking::{config, rule};
use postern_dataplane_support::{Http1, Origin, report, reserved_address, serve, settings, within};
use serde_json::json;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::time::sleep;

const REQUESTS: usize = 650;
/// The pause after each request.
const PAUSE: Duration = Duration::from_millis(20);
/// The request before which the endpoint begins to fail.
const FIRST_FAILURE: usize = 75;

/// The thresholds of both proxies. Times are in milliseconds.
const INTERVAL: u32 = 1000;
const TIMEOUT: u32 = 500;
const FAILED_CHECKS: u32 = 3;
const PASSED_CHECKS: u32 = 2;
const FAILED_REQUESTS: u32 = 3;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Failure {
    /// It closes its port and its connections.
    Killed,
    /// It responds to nothing in time.
    Slow,
    /// It responds to everything with 503.
    Failing,
    /// It responds to requests with 503, and passes its checks.
    FailingUnnoticed,
    /// It fails for 150 requests of the schedule, works for 200, and so on.
    Flapping,
}

/// Ten endpoints, of which the last one fails.
struct Endpoints {
    origins: Vec<Origin>,
    failure: Failure,
    is_failing: Arc<AtomicBool>,
}

impl Endpoints {
    async fn start(failure: Failure) -> Self {
        let (is_failing, mut origins) = (Arc::<AtomicBool>::default(), Vec::new());
        for number in 0..10 {
            let is_failing = if number == 9 { Arc::clone(&is_failing) } else { Arc::default() };
            let serve = move |_, tcp| {
                let is_failing = Arc::clone(&is_failing);
                // A proxy may close connections at any time.
                async move { _ = respond(tcp, failure, &is_failing).await }
            };
            origins.push(Origin::start("", serve).await);
        }
        Self { origins, failure, is_failing }
    }

    fn addresses(&self) -> Vec<SocketAddr> {
        let mut addresses: Vec<_> = self.origins.iter().map(|origin| origin.address).collect();
        addresses.sort_unstable();
        addresses
    }

    /// Sends the requests to a proxy. Returns how many got no 200.
    async fn lost_behind(mut self, proxy: SocketAddr) -> usize {
        let mut lost = 0;
        for number in 0..REQUESTS {
            if let Some(since) = number.checked_sub(FIRST_FAILURE) {
                self.is_failing.store(self.failure != Failure::Flapping || since % 350 < 150, SeqCst);
                if self.failure == Failure::Killed {
                    self.origins.truncate(9);
                }
            }
            sleep(PAUSE).await;
            let mut client = Http1::connect(proxy).await.expect("the proxy listens");
            let answer = within("a response", client.get("a", "/")).await;
            lost += usize::from(!answer.is_ok_and(|it| it.status == 200));
        }
        lost
    }
}

async fn respond(tcp: TcpStream, failure: Failure, is_failing: &AtomicBool) -> std::io::Result<()> {
    let mut lines = BufReader::new(tcp).lines();
    while let Some(request) = lines.next_line().await? {
        while lines.next_line().await?.is_some_and(|line| !line.is_empty()) {}
        let status = match failure {
            _ if !is_failing.load(SeqCst) => 200,
            Failure::Killed => return Ok(()),
            Failure::FailingUnnoticed if request.contains("/ready") => 200,
            Failure::Failing | Failure::FailingUnnoticed | Failure::Flapping => 503,
            Failure::Slow => {
                sleep(Duration::from_millis(10 * u64::from(TIMEOUT))).await;
                200
            }
        };
        lines
            .get_mut()
            .write_all(format!("HTTP/1.1 {status} X\r\ncontent-length: 0\r\n\r\n").as_bytes())
            .await?;
    }
    Ok(())
}

async fn lost_by_postern(failure: Failure) -> usize {
    let endpoints = Endpoints::start(failure).await;
    let mut rule = rule("/", "shop/web:80");
    rule["action"]["timeouts"] = json!({ "backendRequest": TIMEOUT });
    let mut config = config(&[rule], &[]);
    config["backends"]["shop/web:80"] = json!({ "endpoints": endpoints.addresses() });
    config["backendSettings"]["shop/web:80"] = json!({
        "loadBalancing": { "algorithm": "roundRobin" },
        "health": {
            "active": {
                "http": { "path": "/ready", "host": "a", "protocol": "http1", "statuses": ["200-399"] },
                "interval": INTERVAL, "timeout": TIMEOUT, "failures": FAILED_CHECKS, "successes": PASSED_CHECKS,
            },
            // An ejection lasts as long as the checks that end one in HAProxy.
            "passive": { "failures": FAILED_REQUESTS, "time": INTERVAL * PASSED_CHECKS },
        },
    });
    let (_plane, applied) =
        serve(settings([80]), Arc::new(serde_json::from_value(config).expect("valid"))).await;
    endpoints.lost_behind(applied.open[&80.into()]).await
}

/// A process of HAProxy, which ends when this is dropped.
struct Haproxy(Child);

impl Drop for Haproxy {
    fn drop(&mut self) {
        // It may have failed to start.
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

async fn lost_by_haproxy(failure: Failure) -> usize {
    let (endpoints, address) = (Endpoints::start(failure).await, reserved_address());
    let servers = endpoints.addresses().into_iter().map(|it| format!("  server s{} {it}\n", it.port()));
    // Like Postern, it tries three endpoints until one accepts the connection, and repeats no request that was sent.
    let config = format!(
        "global\n  nbthread 1\n  maxconn 100
listen web
  mode http
  bind {address}
  balance roundrobin
  retries 2
  option redispatch 1
  option httpchk GET /ready
  timeout client 20s
  timeout connect {TIMEOUT}
  timeout server {TIMEOUT}
  timeout check {TIMEOUT}
  default-server check inter {INTERVAL} fall {FAILED_CHECKS} rise {PASSED_CHECKS}
  default-server observe layer7 error-limit {FAILED_REQUESTS} on-error mark-down
{}",
        String::from_iter(servers)
    );
    let file = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(format!("haproxy-{failure:?}.cfg"));
    fs::write(&file, config).expect("a file");
    let _haproxy =
        Haproxy(Command::new("haproxy").args(["-db", "-f"]).arg(file).spawn().expect("HAProxy is installed"));
    within("HAProxy to listen", async {
        while TcpStream::connect(address).await.is_err() {
            sleep(Duration::from_millis(10)).await;
        }
    })
    .await;
    endpoints.lost_behind(address).await
}

#[tokio::test]
#[ignore = "both proxies act on timers, so it needs an idle machine"]
async fn postern_loses_no_more_requests_than_haproxy() {
    let compare = async |failure| {
        let (postern, haproxy) = tokio::join!(lost_by_postern(failure), lost_by_haproxy(failure));
        report(format!("{failure:?}: of {REQUESTS} requests, Postern lost {postern} and HAProxy {haproxy}"));
        (failure, postern, haproxy)
    };
    let failures =
        [Failure::Killed, Failure::Slow, Failure::Failing, Failure::FailingUnnoticed, Failure::Flapping];
    for (failure, postern, haproxy) in futures::future::join_all(failures.map(compare)).await {
        assert!(postern <= haproxy, "{failure:?}: {postern} against {haproxy}");
        // Without health checks, a tenth of the requests would be lost.
        assert!(
            haproxy < (REQUESTS - FIRST_FAILURE) / 20,
            "HAProxy has not ejected the endpoint: {failure:?}"
        );
        assert!(postern > 0 || failure == Failure::Killed, "the endpoint has not failed: {failure:?}");
    }
}
