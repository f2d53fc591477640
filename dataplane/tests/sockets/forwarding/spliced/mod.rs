//! Large transfers. Linux splices those of TLS passthrough, and the same holds for copying.

mod delivery;
mod files;
mod pipes;

use std::net::SocketAddr;

use postern_config::Protocol;
use postern_dataplane::{AccessLogOutput, Plane, Settings};
use postern_dataplane_support::blocking::Log;
use postern_dataplane_support::client::skip_head;
use postern_dataplane_support::client_hello::ClientHello;
use postern_dataplane_support::{ConfigBuilder, Origin, rule, serve, settings, within};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::sync::mpsc::{UnboundedReceiver, unbounded_channel};

const KIB: usize = 1024;
const MIB: usize = 1024 * KIB;
/// The listener ports of HTTP, TCP and TLS passthrough.
const PORTS: [u16; 3] = [1, 2, 3];
const GET: &str = "GET / HTTP/1.1\r\nhost: a\r\n\r\n";

/// The ways of a transfer. In a tunnel, the backend sends.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Kind {
    Upload,
    Download,
    TcpFromClient,
    TcpFromBackend,
    TlsFromClient,
    TlsFromBackend,
    Tunnel,
}

const KINDS: [Kind; 7] = [
    Kind::Upload,
    Kind::Download,
    Kind::TcpFromClient,
    Kind::TcpFromBackend,
    Kind::TlsFromClient,
    Kind::TlsFromBackend,
    Kind::Tunnel,
];

/// The kinds of TLS passthrough. The gateway reads only their ClientHello, so any bytes can follow it.
const SPLICED: [Kind; 2] = [Kind::TlsFromClient, Kind::TlsFromBackend];

/// A backend whose connections the test drives itself, and the gateway before it.
struct Site {
    origin: Origin,
    accepted: UnboundedReceiver<TcpStream>,
    /// Where the gateway has bound [`PORTS`].
    addresses: Vec<SocketAddr>,
}

/// Both ends of a transfer through the gateway.
struct Transfer {
    sender: TcpStream,
    receiver: TcpStream,
}

/// Starts a gateway that forwards all of [`PORTS`] to one backend, and returns their addresses.
async fn gateway(settings: Settings, backend: SocketAddr) -> (Plane, Vec<SocketAddr>) {
    let config = ConfigBuilder::new()
        .http("http", PORTS[0])
        .layer4("tcp", PORTS[1], "", Protocol::Tcp)
        .layer4("tls", PORTS[2], "a.test", Protocol::TlsPassthrough)
        .route("h", &["http"], [rule("/", "b")])
        .layer4_route("r", &["tcp", "tls"], "", &[("b", 1)])
        .backend("b", [backend]);
    let (plane, applied) = serve(settings, config.build()).await;
    (plane, Vec::from_iter(PORTS.map(|port| applied.open[&port.into()])))
}

impl Site {
    /// Starts only the backend.
    async fn new() -> Self {
        let (hand_over, accepted) = unbounded_channel();
        let origin = Origin::start("b", move |_, tcp| {
            // The test may have ended.
            let _ = hand_over.send(tcp);
            std::future::ready(())
        });
        Self { origin: origin.await, accepted, addresses: Vec::new() }
    }

    /// Starts the gateway too, in this process.
    async fn start(change: impl FnOnce(&mut Settings)) -> (Self, Plane, Log) {
        let (mut site, log, mut settings) = (Self::new().await, Log::default(), settings(PORTS));
        settings.access_log = AccessLogOutput::Writer(Box::new(log.clone()));
        change(&mut settings);
        let (plane, addresses) = gateway(settings, site.origin.address).await;
        site.addresses = addresses;
        (site, plane, log)
    }

    async fn accept(&mut self) -> TcpStream {
        within("the gateway", self.accepted.recv()).await.expect("a connection")
    }

    /// Opens both connections, and exchanges what comes before a transfer of `size` bytes.
    async fn open(&mut self, kind: Kind, size: usize) -> Transfer {
        const UPGRADE: &str = "connection: upgrade\r\nupgrade: tcp\r\n\r\n";
        let (port, opening) = match kind {
            Kind::Upload => (0, post(size).into_bytes()),
            Kind::Download => (0, GET.as_bytes().to_vec()),
            Kind::Tunnel => (0, format!("GET / HTTP/1.1\r\nhost: a\r\n{UPGRADE}").into_bytes()),
            Kind::TcpFromClient | Kind::TcpFromBackend => (1, Vec::new()),
            Kind::TlsFromClient | Kind::TlsFromBackend => (2, hello()),
        };
        let mut client = TcpStream::connect(self.addresses[port]).await.expect("open");
        client.set_nodelay(true).expect("a socket");
        send(&mut client, &opening).await;
        let mut backend = self.accept().await;
        match port {
            0 => skip_head(&mut backend).await,
            _ => receive(&mut backend, &opening).await,
        }
        let response = match kind {
            Kind::Download => Some(last_response(size)),
            Kind::Tunnel => Some(format!("HTTP/1.1 101 Switching Protocols\r\n{UPGRADE}")),
            _ => None,
        };
        if let Some(response) = response {
            send(&mut backend, response.as_bytes()).await;
            skip_head(&mut client).await;
        }
        match kind {
            Kind::Upload | Kind::TcpFromClient | Kind::TlsFromClient => {
                Transfer { sender: client, receiver: backend }
            }
            _ => Transfer { sender: backend, receiver: client },
        }
    }
}

impl Transfer {
    /// Panics unless these bytes arrive as they are sent.
    async fn pass(&mut self, bytes: &[u8]) {
        tokio::join!(send(&mut self.sender, bytes), receive(&mut self.receiver, bytes));
    }
}

async fn send(sender: &mut TcpStream, bytes: &[u8]) {
    within("room for the bytes", sender.write_all(bytes)).await.expect("open");
}

async fn receive(receiver: &mut TcpStream, expected: &[u8]) {
    let mut received = vec![0; expected.len()];
    within("the bytes", receiver.read_exact(&mut received)).await.expect("open");
    assert!(received == expected, "{} bytes have changed", expected.len());
}

/// Returns bytes that repeat after a prime number of them, so that a lost or repeated page shows.
fn content(size: usize) -> Vec<u8> {
    const PERIOD: usize = 65_521;
    let period = Vec::from_iter((0..PERIOD).map(|index| (index ^ (index >> 8)) as u8));
    let mut bytes = period.repeat(size.div_ceil(PERIOD));
    bytes.truncate(size);
    bytes
}

fn hello() -> Vec<u8> {
    ClientHello::to("a.test").records(1000)
}

fn post(length: usize) -> String {
    format!("POST / HTTP/1.1\r\nhost: a\r\ncontent-length: {length}\r\n\r\n")
}

/// Returns the head of a response after which the gateway needs a new connection.
fn last_response(length: usize) -> String {
    format!("HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: {length}\r\n\r\n")
}
