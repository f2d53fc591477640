//! The echo backends of `serve --dev` over WebSocket and gRPC.

use std::net::SocketAddr;

use bytes::Bytes;
use futures::{SinkExt, StreamExt};
use http::{HeaderMap, Request, StatusCode};
use tokio::net::TcpStream;
use tokio_tungstenite::client_async;
use tokio_tungstenite::tungstenite::Message;

use postern_support::client::{get, post};
use postern_support::run::fixtures;
use postern_support::server::Server;

fn serve() -> (Server, SocketAddr) {
    let mut server = Server::start_in(&fixtures(), ["-f", "echo.yaml", "--dev", "--bind", "80=127.0.0.1:0"]);
    let web = server.listener("echo/web http");
    (server, web)
}

#[tokio::test]
async fn echo_returns_websocket_messages() {
    let (_server, web) = serve();
    let stream = TcpStream::connect(web).await.expect("the port is open");
    let (mut socket, response) = client_async("ws://chat.test/room", stream).await.expect("an upgrade");
    assert_eq!(response.status(), StatusCode::SWITCHING_PROTOCOLS);
    for message in [Message::text("hello"), Message::binary(vec![0; 100_000])] {
        socket.send(message.clone()).await.expect("sent");
        assert_eq!(socket.next().await.expect("open").expect("a message"), message);
    }
    socket.close(None).await.expect("closed");
}

#[tokio::test]
async fn echo_returns_grpc_messages_and_status_0() {
    let (_server, web) = serve();
    let stream = TcpStream::connect(web).await.expect("the port is open");
    let (mut client, connection) = h2::client::handshake(stream).await.expect("HTTP/2 with prior knowledge");
    tokio::spawn(connection);
    // Two messages: flag, length, text.
    let messages = Bytes::from_static(b"\0\0\0\0\x02hi\0\0\0\0\x03you");
    let (status, body, trailers) = call(&mut client, "/echo.Echo/Say", messages.clone()).await;
    assert_eq!((status, body), (StatusCode::OK, messages));
    assert_eq!(trailers.get("grpc-status").and_then(|value| value.to_str().ok()), Some("0"));
    let (_, health, _) = call(&mut client, "/grpc.health.v1.Health/Check", Bytes::from_static(&[0; 5])).await;
    assert_eq!(health, b"\0\0\0\0\x02\x08\x01"[..], "SERVING");
}

#[test]
fn echo_returns_raw_targets_as_they_were_sent() {
    let (_server, web) = serve();
    for target in ["/a?q={\"b\":1}", "/plain", "/a?q=<b>", "/a?q=\"\u{e4}\""] {
        assert_eq!(get(web, "chat.test", target, &[]).echo()["path"], target);
        let echo = post(web, "chat.test", target, &[], "{\"c\":2}").echo();
        assert_eq!((echo["path"].as_str(), echo["body"].as_str()), (Some(target), Some("{\"c\":2}")));
    }
}

async fn call(
    client: &mut h2::client::SendRequest<Bytes>,
    path: &str,
    body: Bytes,
) -> (StatusCode, Bytes, HeaderMap) {
    let request =
        Request::post(format!("http://calls.test{path}")).header("content-type", "application/grpc");
    let request = request.header("te", "trailers").body(()).expect("a request");
    let (response, mut sending) = client.send_request(request, false).expect("open");
    sending.send_data(body, true).expect("sent");
    let (head, mut receiving) = response.await.expect("answered").into_parts();
    let mut received = Vec::new();
    while let Some(data) = receiving.data().await {
        received.extend_from_slice(&data.expect("data"));
    }
    let trailers = receiving.trailers().await.expect("trailers").unwrap_or_default();
    (head.status, received.into(), trailers)
}
