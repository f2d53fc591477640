//! The client connections of a load, and one request on one of them.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use http::Request;
use http_body_util::{BodyExt as _, Empty};
use hyper::body::Incoming;
use hyper::client::conn::{TrySendError, http1, http2};
use hyper::rt::{Read, Write};
use hyper_util::rt::{TokioExecutor, TokioIo};
use rustls::pki_types::ServerName;
use tokio::net::{TcpStream, UdpSocket};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, timeout};

use super::{Mode, TCP_PORT, TLS_PORT, Target, UDP_PORT};

/// How many HTTP/1.1 connections are kept alive. More are opened when all are in use, and closed after one request.
const MAX_IDLE: usize = 48;
/// How long a client waits for the answer to a datagram until it sends another one.
const RESEND_AFTER: Duration = Duration::from_secs(2);
/// How many HTTP/2 connections are shared.
const SHARED: usize = 4;

type Body = Empty<Bytes>;
type Connected = Result<Established<http1::SendRequest<Body>>, Failure>;
type Sent = Result<http::Response<Incoming>, TrySendError<Request<Body>>>;

/// The open connections to a target.
pub(super) struct Connections {
    pub(super) target: Arc<Target>,
    pub(super) start: Instant,
    /// Requests that were sent again because a GOAWAY had refused them unprocessed.
    pub(super) refused_unprocessed: AtomicU32,
    /// Datagrams that were sent again because no answer came.
    pub(super) resent_datagrams: AtomicU32,
    permits: Arc<Semaphore>,
    idle: Mutex<VecDeque<Idle>>,
    shared: [tokio::sync::Mutex<Option<Established<http2::SendRequest<Body>>>>; SHARED],
}

/// A connection, and when it was established.
#[derive(Clone)]
struct Established<S> {
    sender: S,
    at: Duration,
}

/// A kept-alive connection, which holds one of the permits.
struct Idle {
    connection: Established<http1::SendRequest<Body>>,
    permit: OwnedSemaphorePermit,
}

/// Why a request has no correct response.
enum Failure {
    /// The connection had been closed before, which a server may do. The request was not sent, and uses another one.
    Unsent,
    /// A GOAWAY crossed with it and says that it was not processed, so it may be sent again (RFC 9113 section 6.8).
    RefusedUnprocessed,
    /// It is lost.
    Lost(String),
}

impl Connections {
    pub(super) fn new(target: Arc<Target>, start: Instant) -> Self {
        let permits = Arc::new(Semaphore::new(MAX_IDLE));
        let refused_unprocessed = AtomicU32::default();
        Self {
            target,
            start,
            refused_unprocessed,
            resent_datagrams: AtomicU32::default(),
            permits,
            idle: Mutex::default(),
            shared: Default::default(),
        }
    }

    /// Sends one request once. `connected` becomes the time at which its connection was established.
    ///
    /// Fails with the cause when the request is lost.
    pub(super) async fn request(
        &self,
        mode: Mode,
        number: u32,
        connected: &mut Option<Duration>,
    ) -> Result<(), String> {
        loop {
            let result = match mode {
                Mode::KeepAlive => self.request_kept_alive(number, connected).await,
                Mode::NewConnection => {
                    self.request_on_new(self.connect_http1(self.target.address), number, connected).await
                }
                Mode::Http2 => self.request_http2(number, connected).await,
                Mode::Tls => self.request_on_new(self.connect_tls(), number, connected).await,
                Mode::Tcp => {
                    let address = SocketAddr::new(self.target.address.ip(), TCP_PORT);
                    self.request_on_new(self.connect_http1(address), number, connected).await
                }
                Mode::Udp => self.request_datagram(number).await,
            };
            match result {
                Ok(()) => return Ok(()),
                Err(Failure::Lost(cause)) => return Err(cause),
                Err(Failure::Unsent) => {}
                Err(Failure::RefusedUnprocessed) => {
                    self.refused_unprocessed.fetch_add(1, Ordering::Relaxed);
                }
            }
            *connected = None;
        }
    }

    async fn request_on_new(
        &self,
        connect: impl Future<Output = Connected>,
        number: u32,
        connected: &mut Option<Duration>,
    ) -> Result<(), Failure> {
        let Established { mut sender, at } = connect.await?;
        *connected = Some(at);
        let sent = sender.try_send_request(self.http1_request(number)).await;
        self.check(sent, number).await.map_err(on_new_connection)
    }

    /// Sends the path in a datagram, and expects it back. Without an answer, it is sent again from another port, once, as resolvers
    /// do: for a while, the node forwards what comes from a port to the data plane that had its last datagram, also if that has gone.
    /// The node then says that nobody is there, or nothing if the pod has gone, too.
    async fn request_datagram(&self, number: u32) -> Result<(), Failure> {
        let answer = match timeout(RESEND_AFTER, self.exchange_datagrams(number)).await {
            Ok(Ok(answer)) => answer,
            Ok(Err(_)) | Err(_) => {
                self.resent_datagrams.fetch_add(1, Ordering::Relaxed);
                self.exchange_datagrams(number).await.map_err(lost)?
            }
        };
        // The server for datagrams writes the same JSON without spaces.
        Self::check_body(&answer, &self.target.marker.replace(": ", ":"), number)
    }

    async fn exchange_datagrams(&self, number: u32) -> std::io::Result<Vec<u8>> {
        let socket = UdpSocket::bind("0.0.0.0:0").await?;
        socket.connect((self.target.address.ip(), UDP_PORT)).await?;
        socket.send(path(number).as_bytes()).await?;
        let mut answer = vec![0; 2048];
        let size = socket.recv(&mut answer).await?;
        answer.truncate(size);
        Ok(answer)
    }

    async fn request_kept_alive(&self, number: u32, connected: &mut Option<Duration>) -> Result<(), Failure> {
        let (idle, permit) = self.checkout();
        let is_new = idle.is_none();
        let mut connection = match idle {
            Some(connection) => connection,
            None => {
                let tcp = connect(self.target.address).await?;
                if permit.is_none() {
                    // Free its port at once. A machine that falls behind opens thousands of these, and once half of all ports are
                    // in TIME-WAIT, each `connect` searches for milliseconds and holds up the whole load.
                    tcp.inner().set_zero_linger().map_err(lost)?;
                }
                self.establish(tcp).await?
            }
        };
        *connected = Some(connection.at);
        let sent = connection.sender.try_send_request(self.http1_request(number)).await;
        let result = self.check(sent, number).await;
        match permit {
            // After `Connection: close` it does not become ready again, and is dropped.
            Some(permit) if result.is_ok() && connection.sender.ready().await.is_ok() => {
                self.idle().push_back(Idle { connection, permit });
            }
            _ => {}
        }
        if is_new { result.map_err(on_new_connection) } else { result }
    }

    /// Returns the connection that was idle for longest, once there are enough, with its permit. Without a connection, the
    /// permit allows to keep a new one; without a permit, the new one is closed after its request.
    fn checkout(&self) -> (Option<Established<http1::SendRequest<Body>>>, Option<OwnedSemaphorePermit>) {
        loop {
            if let Ok(permit) = Arc::clone(&self.permits).try_acquire_owned() {
                return (None, Some(permit));
            }
            let Some(Idle { connection, permit }) = self.idle().pop_front() else { return (None, None) };
            if !connection.sender.is_closed() {
                return (Some(connection), Some(permit));
            }
        }
    }

    fn idle(&self) -> std::sync::MutexGuard<'_, VecDeque<Idle>> {
        self.idle.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }

    async fn request_http2(&self, number: u32, connected: &mut Option<Duration>) -> Result<(), Failure> {
        let mut slot = self.shared[number as usize / 5 % SHARED].lock().await;
        let open = slot.take().filter(|connection| !connection.sender.is_closed());
        let is_new = open.is_none();
        let Established { mut sender, at } = match open {
            Some(connection) => connection,
            None => self.connect_http2().await?,
        };
        *slot = Some(Established { sender: sender.clone(), at });
        drop(slot);
        *connected = Some(at);
        let (host, _) = self.target.host_and_marker(number);
        let sent = sender.try_send_request(request(format!("http://{host}{}", path(number)), None)).await;
        let result = self.check(sent, number).await;
        if is_new { result.map_err(on_new_connection) } else { result }
    }

    async fn connect_http1(&self, address: SocketAddr) -> Connected {
        self.establish(connect(address).await?).await
    }

    async fn connect_tls(&self) -> Connected {
        let tls = self.target.tls.as_ref();
        let tls = tls.ok_or_else(|| Failure::Lost("the target has no listener for TLS".into()))?;
        let name = ServerName::try_from(self.target.host.clone()).map_err(lost)?;
        let tcp = connect(SocketAddr::new(self.target.address.ip(), TLS_PORT)).await?;
        let stream = tls.connect(name, tcp.into_inner()).await.map_err(lost)?;
        self.establish(TokioIo::new(stream)).await
    }

    async fn establish(&self, stream: impl Read + Write + Send + Unpin + 'static) -> Connected {
        let (sender, connection) = http1::handshake(stream).await.map_err(lost)?;
        // Its error reaches the request on it.
        tokio::spawn(connection);
        Ok(Established { sender, at: self.start.elapsed() })
    }

    async fn connect_http2(&self) -> Result<Established<http2::SendRequest<Body>>, Failure> {
        let tcp = connect(self.target.address).await?;
        let (sender, connection) = http2::handshake(TokioExecutor::new(), tcp).await.map_err(lost)?;
        tokio::spawn(connection);
        Ok(Established { sender, at: self.start.elapsed() })
    }

    fn http1_request(&self, number: u32) -> Request<Body> {
        request(path(number), Some(self.target.host_and_marker(number).0))
    }

    /// Checks that the response is complete, has the status 200, and is the expected backend's answer to this very request.
    async fn check(&self, sent: Sent, number: u32) -> Result<(), Failure> {
        let response = match sent {
            Ok(response) => response,
            Err(error) if error.message().is_some() => return Err(Failure::Unsent),
            Err(error) if is_refused_unprocessed(error.error()) => return Err(Failure::RefusedUnprocessed),
            Err(error) => return Err(lost(error.error())),
        };
        let status = response.status();
        let body = response.into_body().collect().await;
        let body =
            body.map_err(|error| Failure::Lost(format!("truncated response: {}", chain(&error))))?.to_bytes();
        if status != 200 {
            return Err(Failure::Lost(format!("status {}", status.as_u16())));
        }
        Self::check_body(&body, self.target.host_and_marker(number).1, number)
    }

    fn check_body(body: &[u8], marker: &str, number: u32) -> Result<(), Failure> {
        let contains = |text: &str| memchr::memmem::find(body, text.as_bytes()).is_some();
        // With the quotation mark, `/1` is not found in `/12`.
        if contains(marker) && contains(&format!("{}\"", path(number))) {
            Ok(())
        } else {
            Err(Failure::Lost("the response to another request, or of another backend".into()))
        }
    }
}

async fn connect(address: SocketAddr) -> Result<TokioIo<TcpStream>, Failure> {
    let tcp = TcpStream::connect(address).await;
    let tcp = tcp.map_err(|error| Failure::Lost(format!("cannot connect: {}", error.kind())))?;
    tcp.set_nodelay(true).map_err(lost)?;
    Ok(TokioIo::new(tcp))
}

fn path(number: u32) -> String {
    format!("/request/{number}")
}

fn request(uri: String, host: Option<&str>) -> Request<Body> {
    let mut request = Request::get(uri);
    if let Some(host) = host {
        request = request.header(http::header::HOST, host);
    }
    request.body(Body::new()).expect("the path and the host are valid")
}

/// A new connection that is closed before its first response is a loss, and no reason to try another one.
fn on_new_connection(failure: Failure) -> Failure {
    match failure {
        Failure::Unsent => Failure::Lost("connection closed as soon as it was established".into()),
        Failure::RefusedUnprocessed | Failure::Lost(_) => failure,
    }
}

/// Returns whether a stream was above the last one that a graceful GOAWAY names.
fn is_refused_unprocessed(error: &hyper::Error) -> bool {
    let cause = std::error::Error::source(error).and_then(|cause| cause.downcast_ref::<h2::Error>());
    cause.is_some_and(|cause| {
        cause.is_go_away() && cause.is_remote() && cause.reason() == Some(h2::Reason::NO_ERROR)
    })
}

fn lost(error: impl std::error::Error) -> Failure {
    Failure::Lost(chain(&error))
}

/// Joins the messages of an error and of its causes.
fn chain(error: &dyn std::error::Error) -> String {
    let causes = std::iter::successors(Some(error), |error| error.source());
    causes.map(ToString::to_string).collect::<Vec<_>>().join(": ")
}
