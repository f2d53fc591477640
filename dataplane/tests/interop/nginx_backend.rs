//! nginx as an HTTP/2 backend. It retires each connection after 1,000 requests, and no request may be lost for that.
//!
//! `POSTERN_TEST_REQUESTS=100000` runs the full size.

use std::fs;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Child, Command};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::{Duration, Instant};

use http::Request;
use postern_config::AppProtocol;
use postern_dataplane_support::builder::rule_to;
use postern_dataplane_support::{
    ConfigBuilder, Http2, client, report, reserved_address, serve, settings, within,
};
use tokio::net::TcpStream;
use tokio::task::JoinSet;

/// Client connections, and the concurrent requests on each.
const CONNECTIONS: usize = 10;
const STREAMS: usize = 100;

/// A process of nginx, which ends when this is dropped.
pub struct Nginx {
    address: SocketAddr,
    process: Child,
}

impl Nginx {
    /// Starts it with default settings, except for these directives. `folder` is for one test alone.
    pub async fn start(folder: &str, directives: &str) -> Self {
        let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(folder);
        fs::create_dir_all(&folder).expect("a folder for tests");
        let address = reserved_address();
        let paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
            .map(|name| format!("{name}_temp_path {name};"));
        let config = format!(
            "daemon off; master_process off; pid nginx.pid; error_log stderr error; events {{}}
             http {{ access_log off; {} {directives} server {{ listen {address} http2; return 200 served; }} }}",
            paths.concat()
        );
        fs::write(folder.join("nginx.conf"), config).expect("a file");
        let process =
            Command::new("nginx").args(["-e", "stderr", "-c", "nginx.conf", "-p"]).arg(&folder).spawn();
        let nginx = Self { address, process: process.expect("nginx is installed") };
        within("nginx to listen", async {
            while TcpStream::connect(address).await.is_err() {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        })
        .await;
        nginx
    }
}

impl Drop for Nginx {
    fn drop(&mut self) {
        // It may have failed to start.
        let _ = self.process.kill().and_then(|()| self.process.wait());
    }
}

/// Sends requests through a gateway, every fourth with a body. Panics unless nginx answers all of them.
async fn assert_nothing_is_lost(folder: &str, directives: &str) {
    let count = std::env::var("POSTERN_TEST_REQUESTS").map_or(10_000, |it| it.parse().expect("a number"));
    let nginx = Nginx::start(folder, directives).await;
    let builder = ConfigBuilder::new()
        .http("web", 80)
        .route("r", &["web"], [rule_to("/", "web", AppProtocol::H2c)])
        .backend("web", [nginx.address]);
    let mut settings = settings([80]);
    // These clients do not reconnect.
    settings.limits.requests = u32::MAX;
    let (_plane, applied) = serve(settings, builder.build()).await;
    let (began, next, mut clients) = (Instant::now(), Arc::new(AtomicUsize::new(0)), JoinSet::new());
    for _ in 0..CONNECTIONS {
        let tcp = TcpStream::connect(applied.open[&80.into()]).await.expect("open");
        tcp.set_nodelay(true).expect("a socket");
        let mut h2 = within("a handshake", Http2::over(tcp)).await.expect("open");
        // With its response, the client knows how many streams it may open.
        assert_eq!(ask(&mut h2, false).await, Ok(()));
        for _ in 0..STREAMS {
            let (mut h2, next) = (h2.clone(), Arc::clone(&next));
            clients.spawn(async move {
                let mut lost = Vec::new();
                for number in
                    std::iter::repeat_with(|| next.fetch_add(1, Relaxed)).take_while(|it| *it < count)
                {
                    lost.extend(ask(&mut h2, number % 4 == 0).await.err());
                }
                lost
            });
        }
    }
    let lost = clients.join_all().await.concat();
    report(format!("{folder}: {} of {count} requests lost, in {:?}", lost.len(), began.elapsed()));
    assert!(lost.is_empty(), "{:?}", &lost[..lost.len().min(10)]);
}

async fn ask(h2: &mut Http2, has_body: bool) -> Result<(), String> {
    let request = Request::builder().method(if has_body { "POST" } else { "GET" }).uri("http://x/").body(());
    let answer = within("a response", async {
        let (response, body) = h2.send(request.expect("a request"), !has_body).await?;
        if has_body {
            tokio::spawn(client::upload(body, 100, Arc::default()));
        }
        response.finish().await
    });
    match answer.await {
        Ok(answer) if answer.text() == "served" => Ok(()),
        Ok(answer) => Err(format!("{}: {}", answer.status, answer.text())),
        Err(error) => Err(error.to_string()),
    }
}

#[tokio::test]
async fn nginx_with_default_settings_loses_no_request() {
    assert_nothing_is_lost("nginx-default", "").await;
}

#[tokio::test]
async fn nginx_with_four_streams_a_connection_loses_no_request() {
    assert_nothing_is_lost("nginx-four-streams", "http2_max_concurrent_streams 4;").await;
}
