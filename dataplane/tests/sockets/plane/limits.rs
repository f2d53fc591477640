//! Limits on clients, and observability under load.

use std::io::Write;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use postern_dataplane::{Limits, Plane, Settings};
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, Http1, Origin, apply, await_metric, client, rule, serve, settings,
    within,
};
use tokio::io::AsyncReadExt;
use tokio::net::TcpStream;
use tokio::task::JoinSet;

use crate::stalls::repeat_async_after_stalls;

fn limited(limits: Limits) -> Settings {
    Settings { limits, ..settings([80, 443]) }
}

fn builder(origin: &Origin) -> ConfigBuilder {
    ConfigBuilder::new()
        .http("web", 80)
        .route("r", &["web"], [rule("/", "web")])
        .backend("web", [origin.address])
}

#[tokio::test]
async fn connections_beyond_limit_are_closed_until_others_end() {
    let origin = Origin::http1("web").await;
    for limits in [
        Limits { connections: 3, ..Limits::default() },
        Limits { connections_per_client: 3, ..Limits::default() },
    ] {
        let word = if limits.connections == 3 { "connections" } else { "connections_per_client" };
        let (plane, applied) = serve(limited(limits), builder(&origin).build()).await;
        let address = applied.open[&80.into()];
        let mut open = Vec::new();
        for _ in 0..3 {
            let mut connection = Http1::connect(address).await.expect("open");
            assert_eq!(within("a response", connection.get("x", "/")).await.expect("served").text(), "web /");
            open.push(connection);
        }
        let mut refused = Http1::connect(address).await.expect("the kernel takes it");
        assert!(within("the close", refused.is_closed()).await);
        assert!(within("a response", open[0].get("x", "/")).await.is_ok(), "the others go on");
        let metric = format!("postern_connections_refused_total{{reason=\"{word}\"}} 1");
        await_metric(&plane, &metric).await;

        open.pop();
        within("a free slot", async {
            while plane.connections() > 2 {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        })
        .await;
        let mut again = Http1::connect(address).await.expect("open");
        assert_eq!(within("a response", again.get("x", "/")).await.expect("served").text(), "web /");
    }
}

/// Sends requests that take a while, each on a connection of its own, and waits until the backend has them.
async fn slow_requests(plane: &Plane, address: SocketAddr, count: usize) -> JoinSet<u16> {
    let mut slow = JoinSet::new();
    for _ in 0..count {
        slow.spawn(async move {
            let mut client = Http1::connect(address).await.expect("open");
            client.get("x", "/sleep/2000").await.expect("served").status.as_u16()
        });
    }
    await_metric(plane, &format!("http_client_open_connections {count}\n")).await;
    slow
}

#[tokio::test]
async fn requests_beyond_the_limit_on_upstream_connections_get_503() {
    let (origin, other) = (Origin::http1("web").await, Origin::http1("other").await);
    let config = ConfigBuilder::new()
        .http("web", 80)
        .route("r", &["web"], [rule("/other", "other"), rule("/", "web")])
        .backend("web", [origin.address])
        .backend("other", [other.address])
        .build();
    for (limits, other) in [
        (Limits { upstream_connections: 3, ..Limits::default() }, 503),
        (Limits { upstream_connections_per_endpoint: 3, ..Limits::default() }, 200),
    ] {
        let (plane, applied) = serve(limited(limits), Arc::clone(&config)).await;
        let address = applied.open[&80.into()];
        let slow = slow_requests(&plane, address, 3).await;
        let mut client = Http1::connect(address).await.expect("open");
        for (path, status) in [("/", 503), ("/other", other)] {
            let answer = within("a response", client.get("x", path)).await.expect("served");
            assert_eq!(answer.status, status, "{path}");
        }
        await_metric(&plane, "error_type=\"connection_limit\"").await;
        assert_eq!(within("the slow responses", slow.join_all()).await, [200; 3]);
        // Connections that nobody uses anymore make room, whichever worker has them.
        within("a free slot", async {
            while client.get("x", "/other").await.expect("served").status != 200 {}
        })
        .await;
    }
}

#[test]
fn idle_timeout_closes_silent_connections() {
    repeat_async_after_stalls(|| async {
        let (origin, ca) = (Origin::http1("web").await, CertificateAuthority::new());
        let short = Duration::from_secs(1);
        let limits = Limits { handshake: short, keep_alive: short, ..Limits::default() };
        let builder = builder(&origin).certificate("any", ca.certificate(&["a.test"])).https(
            "secure",
            443,
            "",
            &["any"],
        );
        let (plane, applied) = serve(limited(limits), builder.build()).await;
        for port in [80, 443] {
            let began = Instant::now();
            let mut silent = TcpStream::connect(applied.open[&port.into()]).await.expect("open");
            assert_eq!(within("the close", silent.read(&mut [0; 1])).await.unwrap_or(0), 0, "port {port}");
            assert!(began.elapsed() >= short, "port {port}: {:?}", began.elapsed());
        }
        let secure = client::tls(applied.open[&443.into()], &ca.client(&["http/1.1"]), "a.test")
            .await
            .expect("served");
        assert!(within("the close", Http1::over(secure).is_closed()).await, "silent after the handshake");
        within("all connections to close", async {
            while plane.connections() > 0 {
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        })
        .await;
    });
}

#[tokio::test]
async fn access_log_and_metrics_describe_requests() {
    let origin = Origin::http1("web").await;
    let log = MemoryWriter::default();
    let settings = Settings {
        access_log: postern_dataplane::AccessLogOutput::Writer(Box::new(log.clone())),
        ..settings([80])
    };
    let (plane, applied) = serve(settings, builder(&origin).build()).await;
    let mut connection = Http1::connect(applied.open[&80.into()]).await.expect("open");
    for path in ["/one?secret", "/two"] {
        within("a response", connection.get("shop.test:8080", path)).await.expect("served");
        // Each scrape adds to what the one before has found.
        await_metric(&plane, "http_client_request_duration_seconds_count{backend=\"test/web:80\"}").await;
    }
    await_metric(&plane, "http_client_request_duration_seconds_count{backend=\"test/web:80\"} 2\n").await;
    // It is refused, and logged all the same.
    within("a response", connection.get("shop.test:8080", "/three\"\\")).await.expect("answered");
    let metrics = plane.metrics();
    for part in [
        "http_server_request_duration_seconds_count{http_request_method=\"GET\",http_response_status_code=\"200\"",
        "route=\"HTTPRoute/test/r\",rule=\"0\"",
        "http_client_request_duration_seconds_bucket{le=\"+Inf\",backend=\"test/web:80\"}",
        "postern_connections 1",
    ] {
        assert!(metrics.contains(part), "no {part} in\n{metrics}");
    }
    drop(connection);
    plane.drain(Duration::from_secs(5)).await;
    let text = log.text();
    let lines: Vec<serde_json::Value> = text
        .lines()
        .map(|line| serde_json::from_str(line).unwrap_or_else(|e| panic!("{e}: {line}")))
        .collect();
    let first = lines.first().expect("a line");
    for (key, value) in [
        ("http.request.method", "GET"),
        ("url.scheme", "http"),
        ("server.address", "shop.test"),
        ("url.path", "/one"),
        ("network.protocol.version", "1.1"),
        ("client.address", "127.0.0.1"),
        ("listener", "web"),
        ("route", "HTTPRoute/test/r"),
        ("backend", "test/web:80"),
    ] {
        assert_eq!(first[key], value, "{key} in {first}");
    }
    assert_eq!(first["http.response.status_code"], 200);
    assert_eq!(first["endpoint"], origin.address.to_string());
    assert!(first["time"].as_str().is_some_and(|time| time.ends_with('Z') && time.len() == 24), "{first}");
    assert!(!text.contains("secret"), "queries may hold what logs must not");
}

#[tokio::test]
async fn series_of_removed_rules_and_backends_are_removed() {
    let origin = Origin::http1("web").await;
    let (plane, applied) = serve(settings([80]), builder(&origin).build()).await;
    let mut connection = Http1::connect(applied.open[&80.into()]).await.expect("open");
    let (backend, route) = ("backend=\"test/web:80\"", "route=\"HTTPRoute/test/r\"");
    for _ in 0..2 {
        within("a response", connection.get("x", "/")).await.expect("served");
        await_metric(&plane, backend).await;
        await_metric(&plane, route).await;
        // What stays in the configuration goes on counting.
        apply(&plane, builder(&origin).backend("other", []).build()).await;
        assert!(plane.metrics().contains(backend) && plane.metrics().contains(route));
    }
    apply(&plane, ConfigBuilder::new().http("web", 80).build()).await;
    let metrics = plane.metrics();
    assert!(!metrics.contains(backend) && !metrics.contains(route), "{metrics}");
}

#[tokio::test]
async fn blocked_access_log_drops_lines_but_no_requests() {
    let origin = Origin::http1("web").await;
    let settings = Settings {
        access_log: postern_dataplane::AccessLogOutput::Writer(Box::new(BlockedWriter)),
        ..settings([80])
    };
    let (plane, applied) = serve(settings, builder(&origin).build()).await;
    let mut connection = Http1::connect(applied.open[&80.into()]).await.expect("open");
    let path = format!("/{}", "long".repeat(4000));
    let mut asked = 0;
    while plane.metrics().contains("postern_access_log_lines_lost_total 0") {
        assert!(asked < 2000, "no line is lost");
        for _ in 0..50 {
            let answer = within("a response", connection.get("x", &path)).await.expect("served");
            assert_eq!(answer.status, 200);
            asked += 1;
        }
    }
    drop(connection);
    within("the drain", plane.drain(Duration::from_secs(1))).await;
}

#[tokio::test]
async fn lines_that_the_access_log_cannot_write_are_counted() {
    let origin = Origin::http1("web").await;
    let full = std::io::Cursor::new([0u8; 0]);
    let settings =
        Settings { access_log: postern_dataplane::AccessLogOutput::Writer(Box::new(full)), ..settings([80]) };
    let (plane, applied) = serve(settings, builder(&origin).build()).await;
    let mut connection = Http1::connect(applied.open[&80.into()]).await.expect("open");
    for _ in 0..50 {
        assert_eq!(within("a response", connection.get("x", "/")).await.expect("served").status, 200);
    }
    await_metric(&plane, "postern_access_log_lines_lost_total 50\n").await;
}

/// A writer that blocks forever.
struct BlockedWriter;

impl Write for BlockedWriter {
    fn write(&mut self, _: &[u8]) -> std::io::Result<usize> {
        loop {
            std::thread::park();
        }
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}

/// A writer to memory.
#[derive(Clone, Default)]
struct MemoryWriter(Arc<std::sync::Mutex<Vec<u8>>>);

impl MemoryWriter {
    fn text(&self) -> String {
        String::from_utf8(self.0.lock().expect("not poisoned").clone()).expect("text")
    }
}

impl Write for MemoryWriter {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        self.0.lock().expect("not poisoned").extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> std::io::Result<()> {
        Ok(())
    }
}
