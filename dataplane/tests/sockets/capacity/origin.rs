//! An endpoint that holds requests until the test releases them, and counts its connections and requests.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, mpsc};

use bytes::Bytes;
use postern_dataplane_support::blocking::TIMEOUT;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::oneshot;

/// Responds with the number of the connection, which counts from 1. A path with `hold` waits for its release, one with `fail` gets
/// 503, and one with `upgrade` gets 101.
pub struct Origin {
    pub address: SocketAddr,
    pub is_http2: bool,
    held: mpsc::Receiver<Held>,
    counts: Arc<Counts>,
    _runtime: Runtime,
}

/// A request that gets its response when this is dropped.
pub struct Held {
    pub path: String,
    pub connection: usize,
    _release: oneshot::Sender<()>,
}

struct Counts {
    opened: AtomicUsize,
    closed: AtomicUsize,
    requests: AtomicUsize,
    in_flight: AtomicUsize,
    most_in_flight: AtomicUsize,
    held: mpsc::Sender<Held>,
}

impl Origin {
    pub fn http1() -> Self {
        Self::start(None)
    }

    /// Speaks HTTP/2 in cleartext, with this many concurrent streams on a connection.
    pub fn http2(streams: u32) -> Self {
        Self::start(Some(streams))
    }

    pub fn of_each_protocol() -> [Self; 2] {
        [Self::http1(), Self::http2(100)]
    }

    fn start(streams: Option<u32>) -> Self {
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build().expect("a runtime");
        let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0")).expect("a free port");
        let address = listener.local_addr().expect("a bound port");
        let (sender, held) = mpsc::channel();
        let [opened, closed, requests, in_flight, most_in_flight] = Default::default();
        let counts = Arc::new(Counts { opened, closed, requests, in_flight, most_in_flight, held: sender });
        let shared = Arc::clone(&counts);
        runtime.spawn(async move {
            while let Ok((tcp, _)) = listener.accept().await {
                let (counts, number) = (Arc::clone(&shared), shared.opened.fetch_add(1, SeqCst) + 1);
                tcp.set_nodelay(true).expect("a socket");
                tokio::spawn(async move {
                    match streams {
                        None => serve_http1(tcp, number, &counts).await,
                        Some(streams) => serve_http2(tcp, number, streams, &counts).await,
                    };
                    counts.closed.fetch_add(1, SeqCst);
                });
            }
        });
        Self { address, is_http2: streams.is_some(), held, counts, _runtime: runtime }
    }

    /// Waits for the next request that is held.
    pub fn next(&self) -> Held {
        self.held.recv_timeout(TIMEOUT).expect("a request reaches the endpoint")
    }

    pub fn opened(&self) -> usize {
        self.counts.opened.load(SeqCst)
    }

    pub fn requests(&self) -> usize {
        self.counts.requests.load(SeqCst)
    }

    pub fn most_in_flight(&self) -> usize {
        self.counts.most_in_flight.load(SeqCst)
    }

    /// Waits until the data plane has closed this many connections.
    pub fn await_closed(&self, count: usize) {
        super::until(&format!("{count} connections are closed"), || self.counts.closed.load(SeqCst) == count);
    }
}

impl Counts {
    /// Returns the status for a request, once it is released.
    async fn status(&self, path: &str, connection: usize) -> u16 {
        self.requests.fetch_add(1, SeqCst);
        self.most_in_flight.fetch_max(self.in_flight.fetch_add(1, SeqCst) + 1, SeqCst);
        if path.contains("hold") {
            let (release, released) = oneshot::channel();
            drop(self.held.send(Held { path: path.into(), connection, _release: release }));
            released.await.expect_err("it is released by a drop");
        }
        tokio::task::yield_now().await;
        self.in_flight.fetch_sub(1, SeqCst);
        if path.contains("fail") { 503 } else { 200 }
    }
}

async fn serve_http1(tcp: TcpStream, number: usize, counts: &Counts) -> Option<()> {
    let mut stream = BufReader::new(tcp);
    loop {
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            stream.read_line(&mut head).await.ok().filter(|read| *read > 0)?;
        }
        // A PROXY protocol header may come first.
        let path = head.split(' ').find(|word| word.starts_with('/'))?;
        let (status, body) = (counts.status(path, number).await, number.to_string());
        let response = match path.contains("upgrade") {
            true => {
                "HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n".into()
            }
            false => format!("HTTP/1.1 {status} X\r\ncontent-length: {}\r\n\r\n{body}", body.len()),
        };
        stream.write_all(response.as_bytes()).await.ok()?;
        if path.contains("last") {
            // Closes when the next request arrives, as a server does whose idle timeout has just expired.
            return stream.fill_buf().await.ok().map(drop);
        }
    }
}

async fn serve_http2(tcp: TcpStream, number: usize, streams: u32, counts: &Arc<Counts>) -> Option<()> {
    let handshake = h2::server::Builder::new().max_concurrent_streams(streams).handshake::<_, Bytes>(tcp);
    let mut connection = handshake.await.ok()?;
    loop {
        let (request, mut respond) = connection.accept().await?.ok()?;
        let counts = Arc::clone(counts);
        tokio::spawn(async move {
            let status = counts.status(request.uri().path(), number).await;
            let response = http::Response::builder().status(status).body(()).expect("a response");
            respond.send_response(response, false).ok()?.send_data(number.to_string().into(), true).ok()
        });
    }
}
