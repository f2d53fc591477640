//! Pooled and shared connections to endpoints.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::time::Duration;

use bytes::Bytes;
use http::{Request, Response};
use postern_config::AppProtocol;
use postern_dataplane_support::builder::rule_to;
use postern_dataplane_support::{
    ConfigBuilder, Http1, Http2, Origin, apply, await_metric, rule, serve, settings, within,
};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpSocket, TcpStream};

/// Returns an HTTP/2 backend that responds after a delay and counts its connections.
async fn slow_h2c(connections: Arc<AtomicUsize>) -> Origin {
    Origin::start("slow", move |_, tcp| {
        connections.fetch_add(1, SeqCst);
        async move {
            let Ok(mut connection) = h2::server::handshake(tcp).await else { return };
            while let Some(Ok((_, mut respond))) = connection.accept().await {
                tokio::spawn(async move {
                    tokio::time::sleep(Duration::from_millis(300)).await;
                    if let Ok(mut body) = respond.send_response(Response::new(()), false) {
                        let _ = body.send_data(Bytes::from_static(b"slow"), true);
                    }
                });
            }
        }
    })
    .await
}

#[tokio::test]
async fn concurrent_http2_streams_share_one_upstream_connection() {
    let connections = Arc::new(AtomicUsize::new(0));
    let origin = slow_h2c(Arc::clone(&connections)).await;
    let builder = ConfigBuilder::new()
        .http("web", 80)
        .route("r", &["web"], [rule_to("/", "web", AppProtocol::H2c)])
        .backend("web", [origin.address]);
    let settings = postern_dataplane::Settings { workers: 1, ..settings([80]) };
    let (plane, applied) = serve(settings, builder.build()).await;
    let tcp = TcpStream::connect(applied.open[&80.into()]).await.expect("open");
    let h2 = within("a handshake", Http2::over(tcp)).await.expect("open");
    let ask = |count: usize| {
        let all = (0..count).map(|_| {
            let mut h2 = h2.clone();
            async move { h2.get("http://x/").await.expect("served").text().to_owned() }
        });
        futures::future::join_all(all.collect::<Vec<_>>())
    };
    assert!(within("responses", ask(50)).await.iter().all(|answer| answer == "slow"));
    assert_eq!(connections.load(SeqCst), 1);
    assert!(within("responses", ask(50)).await.iter().all(|answer| answer == "slow"));
    assert_eq!(connections.load(SeqCst), 1);
    await_metric(&plane, "http_client_open_connections 1\n").await;
}

#[tokio::test]
async fn http2_streams_beyond_limit_open_another_upstream_connection() {
    let connections = Arc::new(AtomicUsize::new(0));
    let origin = slow_h2c(Arc::clone(&connections)).await;
    let builder = ConfigBuilder::new()
        .http("web", 80)
        .route("r", &["web"], [rule_to("/", "web", AppProtocol::H2c)])
        .backend("web", [origin.address]);
    let mut settings = postern_dataplane::Settings { workers: 1, ..settings([80]) };
    settings.limits.upstream_streams = 10;
    let (_plane, applied) = serve(settings, builder.build()).await;
    let tcp = TcpStream::connect(applied.open[&80.into()]).await.expect("open");
    let mut h2 = within("a handshake", Http2::over(tcp)).await.expect("open");
    let mut answers = Vec::new();
    for _ in 0..25 {
        let request = Request::get("http://x/").body(()).expect("a request");
        answers.push(h2.send(request, true).await.expect("open").0);
    }
    for answer in answers {
        assert_eq!(within("a response", answer.finish()).await.expect("served").text(), "slow");
    }
    let made = connections.load(SeqCst);
    assert!(made == 3, "{made} connections for 25 streams, ten on each");
}

#[tokio::test]
async fn upstream_keep_alive_ends_when_endpoint_is_removed() {
    let (opened, closed) = (Arc::new(AtomicUsize::new(0)), Arc::new(AtomicUsize::new(0)));
    let counts = (Arc::clone(&opened), Arc::clone(&closed));
    let origin = Origin::start("counted", move |_, mut tcp| {
        counts.0.fetch_add(1, SeqCst);
        let closed = Arc::clone(&counts.1);
        async move {
            let mut buffer = [0; 4096];
            while tcp.read(&mut buffer).await.is_ok_and(|count| count > 0) {
                let answer = b"HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok";
                if tcp.write_all(answer).await.is_err() {
                    break;
                }
            }
            closed.fetch_add(1, SeqCst);
        }
    })
    .await;
    let builder = ConfigBuilder::new().http("web", 80).route("r", &["web"], [rule("/", "web")]);
    let with = builder.clone().backend("web", [origin.address]);
    let settings = postern_dataplane::Settings { workers: 1, ..settings([80]) };
    let (plane, applied) = serve(settings, with.build()).await;
    let mut client = Http1::connect(applied.open[&80.into()]).await.expect("open");
    for _ in 0..10 {
        assert_eq!(within("a response", client.get("x", "/")).await.expect("served").text(), "ok");
    }
    assert_eq!((opened.load(SeqCst), closed.load(SeqCst)), (1, 0));
    apply(&plane, builder.backend("web", []).build()).await;
    within("the connection to close", async {
        while closed.load(SeqCst) == 0 {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    })
    .await;
    assert_eq!(within("a response", client.get("x", "/")).await.expect("answered").status, 503);
    apply(&plane, with.build()).await;
    assert_eq!(within("a response", client.get("x", "/")).await.expect("served").text(), "ok");
    assert_eq!(opened.load(SeqCst), 2);
}

/// In the middle of a rollout, most endpoints may refuse connections for a moment.
#[tokio::test]
async fn refused_connections_are_retried_on_other_endpoints() {
    let origin = Origin::http1("web").await;
    // Bound but not listening: nobody else gets these ports, and connections are refused.
    let refusing = [TcpSocket::new_v4().expect("a socket"), TcpSocket::new_v4().expect("a socket")];
    let mut endpoints = vec![origin.address];
    for socket in &refusing {
        socket.bind(([127, 0, 0, 1], 0).into()).expect("a free port");
        endpoints.push(socket.local_addr().expect("it is bound"));
    }
    let builder = ConfigBuilder::new()
        .http("web", 80)
        .route("r", &["web"], [rule("/", "web")])
        .backend("web", endpoints);
    // Endpoints that refused are avoided for a second, so each plane makes only one attempt.
    for _ in 0..30 {
        let (_plane, applied) = serve(settings([80]), builder.build()).await;
        let mut client = Http1::connect(applied.open[&80.into()]).await.expect("open");
        let request = b"POST / HTTP/1.1\r\nhost: x\r\ncontent-length: 4\r\n\r\nbody";
        client.send(request).await.expect("open");
        assert_eq!(within("a response", client.answer()).await.expect("served").text(), "web /");
    }
}
