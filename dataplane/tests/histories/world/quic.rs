//! Connects over HTTP/3 in such a way that [`rest`](super::rest) sees the tasks and the timers of QUIC.
//!
//! The kernel does the work of TCP within a write. QUIC leaves pacing, acknowledgments and retransmissions to timers.

use std::io;
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::pin::Pin;
use std::sync::{Arc, Mutex, Weak};
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use postern_common::lock;
use postern_dataplane_support::{Http3, any_certificate, http3};
use quinn::{AsyncTimer, AsyncUdpSocket, Endpoint, EndpointConfig, Runtime, TokioRuntime};

use super::rest::spawn;

/// A timer that is further away than this is the idle timeout.
const HORIZON: Duration = Duration::from_secs(4);
/// How long after its deadline a timer may not have fired yet, since tokio rounds up.
const ROUNDING: Duration = Duration::from_millis(3);

/// The next deadline of each connection.
static DEADLINES: Mutex<Vec<Weak<Mutex<Instant>>>> = Mutex::new(Vec::new());

/// Opens the socket of all connections. Its buffers are large, so they have to be part of the baseline of memory.
pub fn endpoint() -> Endpoint {
    let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port");
    Endpoint::new(EndpointConfig::default(), None, socket, Arc::new(Watched)).expect("a socket")
}

pub async fn connect(endpoint: &Endpoint, gateway: SocketAddr) -> io::Result<Http3> {
    Http3::connect_with(endpoint.clone(), http3::config(&any_certificate::client(&[])), gateway, "shop.test")
        .await
}

/// Returns whether a client has something to send later, or waits for an acknowledgment.
pub fn is_busy() -> bool {
    let soon = Instant::now() - ROUNDING..Instant::now() + HORIZON;
    lock(&DEADLINES).iter().filter_map(Weak::upgrade).any(|deadline| soon.contains(&*lock(&deadline)))
}

#[derive(Debug)]
struct Watched;

impl Runtime for Watched {
    fn new_timer(&self, at: Instant) -> Pin<Box<dyn AsyncTimer>> {
        let deadline = Arc::new(Mutex::new(at));
        lock(&DEADLINES).push(Arc::downgrade(&deadline));
        Box::pin(Timer { deadline, sleep: TokioRuntime.new_timer(at) })
    }

    fn spawn(&self, task: Pin<Box<dyn Future<Output = ()> + Send>>) {
        spawn(task);
    }

    fn wrap_udp_socket(&self, socket: UdpSocket) -> io::Result<Arc<dyn AsyncUdpSocket>> {
        TokioRuntime.wrap_udp_socket(socket)
    }
}

#[derive(Debug)]
struct Timer {
    deadline: Arc<Mutex<Instant>>,
    sleep: Pin<Box<dyn AsyncTimer>>,
}

impl AsyncTimer for Timer {
    fn reset(mut self: Pin<&mut Self>, at: Instant) {
        *lock(&self.deadline) = at;
        self.sleep.as_mut().reset(at);
    }

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        self.sleep.as_mut().poll(context)
    }
}
