//! Bytes that the gateway has accepted are delivered, however their sender ends the connection.

use std::io::ErrorKind;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::time::Duration;

use postern_config::{BackendTls, ObjectKey, Protocol};
use postern_dataplane::{Plane, Settings};
use postern_dataplane_support::client::{skip_head, tls, tls_over};
#[cfg(target_os = "linux")]
use postern_dataplane_support::queues::Queues;
use postern_dataplane_support::tls_origin::server;
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, await_metric, rule, serve, settings, stops, within,
};
use socket2::SockRef;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::time::sleep;
use tokio_rustls::TlsAcceptor;

use crate::stalls::repeat_async_after_stalls;

/// More than the receiver's socket takes, and less than the gateway's sockets do.
const SIZE: usize = 48 * 1024;
/// Longer than the gateway keeps a connection open once it has sent everything.
const PAUSE: Duration = Duration::from_millis(1500);

/// A gateway with TCP on port 1, terminated TLS on port 2 and HTTP on port 3, all of which lead to one backend.
struct Setup {
    plane: Plane,
    ca: CertificateAuthority,
    tcp: SocketAddr,
    tls: SocketAddr,
    http: SocketAddr,
    backend: TcpListener,
}

fn small_socket() -> TcpSocket {
    let socket = TcpSocket::new_v4().expect("a socket");
    socket.set_recv_buffer_size(4096).expect("a socket");
    socket
}

impl Setup {
    async fn start(has_backend_tls: bool) -> Self {
        Self::with(settings([1, 2, 3]), has_backend_tls).await
    }

    async fn with(settings: Settings, has_backend_tls: bool) -> Self {
        let ca = CertificateAuthority::new();
        let socket = small_socket();
        socket.bind(([127, 0, 0, 1], 0).into()).expect("a free port");
        let backend = socket.listen(16).expect("a socket");
        let endpoints = [backend.local_addr().expect("bound")];
        let builder = ConfigBuilder::new()
            .certificate("c", ca.certificate(&["a.test"]))
            .authority("ca", &[&ca])
            .layer4("tcp", 1, "", Protocol::Tcp)
            .layer4("tls", 2, "", Protocol::Tls { certificates: vec![ObjectKey::new("test", "c")] })
            .http("http", 3)
            .layer4_route("r", &["tcp", "tls"], "", &[("b", 1)])
            .route("h", &["http"], [rule("/", "b")]);
        let trust = BackendTls {
            hostname: "a.test".parse().expect("a hostname"),
            subject_alt_names: Vec::new(),
            authorities: vec!["ca".into()],
            client_certificate: None,
            verify: None,
            groups: Vec::new(),
        };
        let builder = match has_backend_tls {
            true => builder.tls_backend("b", endpoints, trust),
            false => builder.backend("b", endpoints),
        };
        let (plane, applied) = serve(settings, builder.build()).await;
        let [tcp, tls, http] = [1, 2, 3].map(|port| applied.open[&port.into()]);
        Self { plane, ca, tcp, tls, http, backend }
    }

    async fn accept(&self) -> TcpStream {
        within("the gateway", self.backend.accept()).await.expect("a connection").0
    }

    async fn accept_tls(&self) -> tokio_rustls::server::TlsStream<TcpStream> {
        let acceptor = TlsAcceptor::from(server(&self.ca.certificate(&["a.test"]), &[]));
        within("a handshake", acceptor.accept(self.accept().await)).await.expect("a handshake")
    }

    /// Returns both ends of a connection to the TCP listener, or of one that is upgraded to a protocol.
    async fn pair(&self, upgrade: Option<&str>) -> (TcpStream, TcpStream) {
        let address = if upgrade.is_some() { self.http } else { self.tcp };
        let mut client = small_socket().connect(address).await.expect("open");
        let Some(protocol) = upgrade else { return (client, self.accept().await) };
        let headers = format!("connection: upgrade\r\nupgrade: {protocol}\r\n\r\n");
        client.write_all(format!("GET / HTTP/1.1\r\nhost: x\r\n{headers}").as_bytes()).await.expect("open");
        let mut backend = self.accept().await;
        skip_head(&mut backend).await;
        backend
            .write_all(format!("HTTP/1.1 101 Switching Protocols\r\n{headers}").as_bytes())
            .await
            .expect("open");
        skip_head(&mut client).await;
        (client, backend)
    }
}

async fn send(stream: &mut (impl AsyncWrite + Unpin)) {
    within("room", stream.write_all(&[7; SIZE])).await.expect("open");
    stream.flush().await.expect("open");
    // A reset drops what the sender's own socket has not sent yet.
    sleep(Duration::from_millis(200)).await;
}

fn reset_on_drop(tcp: &TcpStream) {
    SockRef::from(tcp).set_linger(Some(Duration::ZERO)).expect("a socket");
}

/// Writes now and then during a pause, and only then reads. Returns the number of bytes, and the error that ended them.
async fn receive_late(stream: &mut (impl AsyncRead + AsyncWrite + Unpin)) -> (usize, Option<ErrorKind>) {
    for _ in 0..3 {
        stream.write_all(b"ack").await.expect("the gateway keeps the connection open");
        sleep(PAUSE / 3).await;
    }
    receive(stream).await
}

async fn receive(stream: &mut (impl AsyncRead + Unpin)) -> (usize, Option<ErrorKind>) {
    let mut received = Vec::new();
    let end = within("the end", stream.read_to_end(&mut received)).await;
    (received.len(), end.err().map(|error| error.kind()))
}

#[tokio::test]
async fn bytes_of_a_tls_client_that_closes_without_close_notify_are_delivered() {
    let setup = Setup::start(false).await;
    let mut client = tls(setup.tls, &setup.ca.client(&[]), "a.test").await.expect("a handshake");
    let mut backend = setup.accept().await;
    send(&mut client).await;
    client.get_mut().0.shutdown().await.expect("open");
    assert_eq!(receive_late(&mut backend).await, (SIZE, None));
    drop(backend);
    assert_eq!(receive(&mut client).await, (9, None), "the other direction goes on");
}

#[tokio::test]
async fn bytes_of_a_tls_backend_that_closes_without_close_notify_are_delivered() {
    let setup = Setup::start(true).await;
    let mut client = small_socket().connect(setup.tcp).await.expect("open");
    let mut backend = setup.accept_tls().await;
    send(&mut backend).await;
    drop(backend);
    assert_eq!(receive_late(&mut client).await, (SIZE, None));
}

#[tokio::test]
async fn response_that_a_tls_backend_ends_without_close_notify_is_complete() {
    let setup = Setup::start(true).await;
    let mut client = TcpStream::connect(setup.http).await.expect("open");
    client.write_all(b"GET / HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n").await.expect("open");
    let mut backend = setup.accept_tls().await;
    skip_head(&mut backend).await;
    backend.write_all(b"HTTP/1.0 200 OK\r\n\r\nbody").await.expect("open");
    drop(backend);
    let mut response = String::new();
    within("the response", client.read_to_string(&mut response)).await.expect("a clean end");
    assert!(response.ends_with("\r\nbody\r\n0\r\n\r\n"), "{response}");
}

#[tokio::test]
async fn bytes_before_a_close_or_a_reset_reach_a_slow_peer_that_still_writes() {
    let case = async |upgrade: Option<&str>, is_from_client: bool, is_reset: bool| {
        let setup = Setup::start(false).await;
        let (client, backend) = setup.pair(upgrade).await;
        let (mut sender, mut receiver) = if is_from_client { (client, backend) } else { (backend, client) };
        send(&mut sender).await;
        if is_reset {
            reset_on_drop(&sender);
        }
        drop(sender);
        // Servers behind an upgrade expect no reset, and a WebSocket has its own way to end.
        let passes_reset = if is_from_client { upgrade.is_none() } else { upgrade != Some("WebSocket") };
        let end = (is_reset && passes_reset).then_some(ErrorKind::ConnectionReset);
        assert_eq!(
            receive_late(&mut receiver).await,
            (SIZE, end),
            "upgrade: {upgrade:?}, from the client: {is_from_client}, reset: {is_reset}"
        );
    };
    let upgrades = [None, Some("WebSocket"), Some("tcp")];
    futures::future::join_all((0..12).map(|bits| case(upgrades[bits / 4], bits & 1 > 0, bits & 2 > 0))).await;
}

#[tokio::test]
async fn publisher_that_resets_right_after_its_handshake_is_heard_by_a_server_that_responds_first() {
    let setup = Setup::start(false).await;
    for _ in 0..5 {
        let tcp = TcpStream::connect(setup.tls).await.expect("open");
        tcp.set_nodelay(true).expect("a socket");
        reset_on_drop(&tcp);
        let mut client = tls_over(tcp, &setup.ca.client(&[]), "a.test").await.expect("a handshake");
        client.write_all(b"connect,publish").await.expect("open");
        drop(client);
        let mut backend = setup.accept().await;
        within("the first message", backend.read_exact(&mut [0; 8])).await.expect("delivered");
        backend.write_all(b"connack").await.expect("the gateway keeps the connection open");
        within("the second message", backend.read_exact(&mut [0; 7])).await.expect("delivered");
    }
    await_metric(&setup.plane, "error_type=\"reset\"} 5").await;
}

#[test]
fn peer_that_takes_nothing_and_keeps_writing_is_given_up() {
    repeat_async_after_stalls(|| async {
        let mut settings = settings([1, 2, 3]);
        settings.limits.tunnel_idle = Duration::from_secs(1);
        let setup = Setup::with(settings, false).await;
        let (mut client, mut backend) = setup.pair(None).await;
        send(&mut client).await;
        reset_on_drop(&client);
        drop(client);
        let writes = async {
            while backend.write_all(b"tick").await.is_ok() {
                sleep(Duration::from_millis(20)).await;
            }
        };
        within("a write that fails", writes).await;
    });
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn little_waits_in_the_sockets_of_peers_that_do_not_read() {
    let setup = Setup::start(false).await;
    for is_from_client in [true, false] {
        let (client, backend) = setup.pair(None).await;
        let (mut sender, receiver) = if is_from_client { (client, backend) } else { (backend, client) };
        let sent = Arc::new(AtomicUsize::new(0));
        let writes = async {
            while let Ok(count) = sender.write(&[0; 65_536]).await {
                sent.fetch_add(count, SeqCst);
            }
        };
        tokio::select! {
            () = writes => panic!("the connection has ended"),
            () = within("full buffers", stops(&sent)) => {}
        }
        let queued =
            Queues::of(receiver.peer_addr().expect("open"), receiver.local_addr().expect("open")).sending;
        assert!(queued < 256 * 1024, "{queued} bytes, from the client: {is_from_client}");
    }
}

/// Protocols of tunnels, each with the error that its client sees when the gateway aborts it.
const ABORTED: [(&str, Option<ErrorKind>); 2] =
    [("websocket", None), ("tcp", Some(ErrorKind::ConnectionReset))];

#[tokio::test]
async fn drain_closes_a_websocket_and_resets_other_tunnels() {
    for (protocol, error) in ABORTED {
        let setup = Setup::start(false).await;
        let (mut client, _backend) = setup.pair(Some(protocol)).await;
        setup.plane.drain(Duration::ZERO).await;
        assert_eq!(receive(&mut client).await, (0, error), "{protocol}");
    }
}

#[tokio::test]
async fn idle_timeout_closes_a_websocket_and_resets_other_tunnels() {
    for (protocol, error) in ABORTED {
        let mut settings = settings([1, 2, 3]);
        settings.limits.tunnel_idle = Duration::from_millis(200);
        let setup = Setup::with(settings, false).await;
        let (mut client, _backend) = setup.pair(Some(protocol)).await;
        assert_eq!(receive(&mut client).await, (0, error), "{protocol}");
    }
}
