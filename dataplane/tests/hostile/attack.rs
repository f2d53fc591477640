//! The attacks, and the clients that carry them out.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use postern_dataplane_support::any_certificate;
use postern_dataplane_support::client::{self, Io};
use socket2::SockRef;
use tokio::io::AsyncWriteExt;
use tokio::net::{TcpSocket, TcpStream};
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::limit::Limit;
use crate::server::{Addresses, GUARDED, MAX_BODY, MIRRORED, QUEUED, UNREAD};
use crate::{http1, http2, http3, tls, uploads};

pub struct Attack {
    pub name: &'static str,
    /// The number of clients, each with one connection at a time.
    clients: usize,
    run: Arc<Run>,
    /// It lasts at least until it has reached this.
    pub limit: Option<Limit>,
}

/// What the client with a number does, until its connection fails or is closed.
type Run = dyn Fn(Addresses, usize) -> BoxFuture<'static, io::Result<()>> + Send + Sync;

#[derive(Clone, Copy)]
enum Port {
    Cleartext,
    /// The same, with a send buffer from which the kernel sends as soon as the data plane has room.
    Eager,
    /// With a finished handshake.
    Tls,
    /// Without one.
    BelowTls,
    /// Every second client, and so the first, has agreed on HTTP/2 over TLS. The others speak it in cleartext.
    Http2,
}

/// How long a client waits before it connects again.
const PAUSE: Duration = Duration::from_millis(20);

/// Returns all attacks. The uploads stand apart from each other, so that the test seldom has to wait for their memory.
pub fn all(duration: Duration) -> Vec<Attack> {
    use Limit::{Noticed, Refusals, Series};
    use Port::{BelowTls, Cleartext, Eager, Http2, Tls};
    // Handshakes expire, so only a machine with time to spare fills their table.
    let handshakes = if duration.as_secs() > 1 { Refusals("handshakes") } else { Noticed(&http3::RETRIES) };
    let windows = Series("postern_receive_buffers_limited_total{peer=\"client\"}");
    vec![
        // First, because its sockets alone take half of the memory. What other attacks have freed would come on top of that.
        attack("slow readers", 300, Cleartext, http1::slow_reader),
        attack("idle connections", 3000, Cleartext, http1::silence),
        attack("idle connections over TLS", 500, Tls, http1::silence),
        attack("unfinished ClientHellos", 3000, BelowTls, tls::unfinished_client_hello),
        attack("abandoned handshakes", 20, BelowTls, tls::abandoned_handshake),
        over_quic("unfinished handshakes of HTTP/3", 20, http3::unfinished_handshake, handshakes),
        attack("unfinished request lines", 1000, Cleartext, http1::half_a_line),
        attack("half-closed connections", 200, Cleartext, http1::half_closed),
        attack("slow heads", 500, Cleartext, http1::slow_head),
        attack("slow heads over TLS", 200, Tls, http1::slow_head),
        attack("slow bodies", 300, Cleartext, http1::slow_body),
        attack("slow bodies over TLS", 100, Tls, http1::slow_body),
        attack("slow bodies over HTTP/2", 3, Http2, http2::slow_bodies),
        attack("slow readers over TLS", 100, Tls, http1::slow_reader),
        attack("slow readers over HTTP/2", 3, Http2, http2::slow_readers),
        over_quic(
            "unread responses over HTTP/3",
            http3::READERS,
            http3::unread_responses,
            Noticed(&http3::STALLED),
        ),
        attack("requests ahead, no reading", 50, Cleartext, http1::pipelining),
        attack("chunks of a byte", 4, Cleartext, http1::tiny_chunks),
        attack("uploads to authorize", 100, Cleartext, |io| uploads::over_http1(io, GUARDED)),
        over_quic("oversized heads over HTTP/3", 2, http3::oversized_heads, Refusals("head_too_large")),
        over_quic("oversized frames over HTTP/3", 4, http3::oversized_unknown_frames, Refusals("frames")),
        over_quic("unread uploads over HTTP/3", 1, http3::unread_uploads, windows),
        over_quic("rapid reset over HTTP/3", 4, http3::rapid_reset, Refusals("resets")),
        attack("rapid reset", 4, Http2, http2::rapid_reset),
        attack("resets by the server (MadeYouReset)", 4, Http2, http2::made_you_reset),
        attack("malformed requests over HTTP/2", 4, Http2, http2::malformed),
        attack("uploads to authorize over HTTP/2", 2, Http2, |io| uploads::over_http2(io, GUARDED)),
        attack("CONTINUATION without an end", 4, Http2, http2::continuation),
        attack("empty CONTINUATION", 4, Http2, http2::empty_continuation),
        attack("HPACK bombs", 4, Http2, http2::hpack_bomb),
        attack("unread uploads", 50, Cleartext, |io| uploads::over_http1(io, UNREAD)),
        attack("empty DATA", 4, Http2, http2::empty_data),
        attack("SETTINGS", 4, Http2, http2::settings),
        attack("PING", 4, Http2, http2::ping),
        attack("unread uploads over HTTP/2", 1, Http2, |io| uploads::over_http2(io, UNREAD)),
        attack("PRIORITY", 4, Http2, http2::priority),
        attack("WINDOW_UPDATE", 4, Http2, http2::window_update),
        attack("windows that open and close", 4, Http2, http2::changing_windows),
        attack("unread uploads of eager senders", 50, Eager, |io| uploads::over_http1(io, UNREAD)),
        attack("frames of unknown types", 4, Http2, http2::unknown),
        attack("uploads that a mirror does not read", 20, Cleartext, |io| uploads::over_http1(io, MIRRORED)),
        attack("idle compressed streams", 300, Cleartext, http1::compressed_stream),
        // Last, because a few of them stay in the queue after their clients have left.
        attack("uploads in the queue of a backend", 50, Cleartext, |io| uploads::over_http1(io, QUEUED)),
    ]
}

fn attack<F>(
    name: &'static str,
    clients: usize,
    port: Port,
    speak: impl Fn(Box<dyn Io>) -> F + Send + Sync + 'static,
) -> Attack
where
    F: Future<Output = io::Result<()>> + Send + 'static,
{
    let speak = Arc::new(speak);
    let run = move |addresses, number| {
        let speak = Arc::clone(&speak);
        async move { speak(connect(addresses, port, number).await?).await }.boxed()
    };
    Attack { name, clients, run: Arc::new(run), limit: None }
}

fn over_quic<F>(name: &'static str, clients: usize, run: fn(SocketAddr) -> F, limit: Limit) -> Attack
where
    F: Future<Output = io::Result<()>> + Send + 'static,
{
    Attack {
        name,
        clients,
        run: Arc::new(move |addresses: Addresses, _| run(addresses.quic).boxed()),
        limit: Some(limit),
    }
}

impl Attack {
    /// Carries it out until the result is dropped.
    pub fn start(&self, addresses: Addresses) -> JoinSet<()> {
        let mut clients = JoinSet::new();
        for number in 0..self.clients {
            let run = Arc::clone(&self.run);
            clients.spawn(async move {
                loop {
                    // However it ends, it begins anew.
                    let _ = run(addresses, number).await;
                    sleep(PAUSE).await;
                }
            });
        }
        clients
    }
}

/// Opens the connection of the client with this number.
async fn connect(addresses: Addresses, port: Port, number: usize) -> io::Result<Box<dyn Io>> {
    let over_tls = async |alpn| {
        let tcp = connect_tcp(addresses.tls).await?;
        client::tls_over(tcp, &any_certificate::client(&[alpn]), "a.test").await
    };
    Ok(match port {
        Port::Http2 if number.is_multiple_of(2) => Box::new(over_tls("h2").await?),
        Port::Cleartext | Port::Http2 => Box::new(connect_tcp(addresses.cleartext).await?),
        Port::Eager => {
            let tcp = connect_tcp(addresses.cleartext).await?;
            SockRef::from(&tcp).set_send_buffer_size(MAX_BODY)?;
            Box::new(tcp)
        }
        Port::BelowTls => Box::new(connect_tcp(addresses.tls).await?),
        Port::Tls => Box::new(over_tls("http/1.1").await?),
    })
}

/// Connects from an address that no other client has, with small buffers.
async fn connect_tcp(address: SocketAddr) -> io::Result<TcpStream> {
    let socket = TcpSocket::new_v4()?;
    client::small_buffers(&socket)?;
    socket.bind((Ipv4Addr::new(127, 0, 0, 2), 0).into())?;
    socket.connect(address).await
}

pub async fn send(io: &mut Box<dyn Io>, bytes: &[u8]) -> io::Result<()> {
    io.write_all(bytes).await?;
    io.flush().await
}

/// Keeps the connection open, and does nothing.
pub async fn forever() -> io::Result<()> {
    std::future::pending().await
}
