//! A backend on raw sockets, with a handler for each connection.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

use socket2::SockRef;

use super::TIMEOUT;

/// A backend and what it has received.
pub struct Backend {
    address: SocketAddr,
    listener: Arc<TcpListener>,
    log: Arc<Log>,
}

#[derive(Default)]
struct Log {
    requests: Mutex<Vec<ReceivedRequest>>,
    connections: AtomicUsize,
    ended: AtomicUsize,
}

/// A request as it arrived.
#[derive(Clone, Debug)]
pub struct ReceivedRequest {
    /// The head, including the empty line that ends it. Each byte is one character, as in Latin-1.
    pub head: String,
    /// The body without its framing.
    pub body: Vec<u8>,
}

/// A connection from the gateway.
pub struct Peer {
    /// The socket.
    pub stream: TcpStream,
    /// Counts from 1.
    pub number: usize,
    log: Arc<Log>,
    buffer: Vec<u8>,
}

impl Backend {
    /// Runs `handler` for each connection, in a thread of its own.
    pub fn start(handler: impl Fn(Peer) + Send + Sync + 'static) -> Self {
        Self::start_at("127.0.0.1:0", handler)
    }

    /// The same at another address of this machine.
    pub fn start_at(address: &str, handler: impl Fn(Peer) + Send + Sync + 'static) -> Self {
        let listener = Arc::new(TcpListener::bind(address).expect("a free port"));
        let address = listener.local_addr().expect("a bound port");
        let (log, handler) = (Arc::<Log>::default(), Arc::new(handler));
        let (of_thread, accepting) = (Arc::clone(&log), Arc::clone(&listener));
        thread::spawn(move || {
            for stream in accepting.incoming() {
                let Ok(stream) = stream else { return };
                let (log, handler) = (Arc::clone(&of_thread), Arc::clone(&handler));
                let number = log.connections.fetch_add(1, Ordering::SeqCst) + 1;
                thread::spawn(move || {
                    stream.set_read_timeout(Some(TIMEOUT)).expect("a socket");
                    // Otherwise a body waits 40 ms for the delayed acknowledgment of its head.
                    let _ = stream.set_nodelay(true);
                    handler(Peer { stream, number, log: Arc::clone(&log), buffer: Vec::new() });
                    log.ended.fetch_add(1, Ordering::SeqCst);
                });
            }
        });
        Self { address, listener, log }
    }

    /// Responds to every request with its own head and body.
    pub fn echo() -> Self {
        Self::start(|mut peer| {
            while let Some(received) = peer.request() {
                let mut body = received.head.into_bytes();
                body.extend_from_slice(&received.body);
                let head = format!(
                    "HTTP/1.1 200 OK\r\ncontent-length: {}\r\nx-connection: {}\r\n\r\n",
                    body.len(),
                    peer.number
                );
                peer.send(head);
                peer.send(body);
            }
        })
    }

    /// Responds once on each connection, without a body. `respond` takes the head of the request, and returns the status with any
    /// lines of headers.
    pub fn responding(address: &str, respond: impl Fn(&str) -> String + Send + Sync + 'static) -> Self {
        Self::start_at(address, move |mut peer| {
            let Some(head) = peer.head() else { return };
            peer.send(format!(
                "HTTP/1.1 {}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n",
                respond(&head)
            ));
        })
    }

    /// Returns where it listens.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Makes kernels hold little of what is sent on later connections, so that a handler that reads nothing stops the sender
    /// soon. Small segments keep the sender's buffer small, whose size follows from theirs.
    pub fn accept_little(&self) {
        let socket = SockRef::from(&self.listener);
        socket.set_recv_buffer_size(4096).and_then(|()| socket.set_tcp_mss(1024)).expect("a socket");
    }

    /// Returns how many connections were opened.
    pub fn connections(&self) -> usize {
        self.log.connections.load(Ordering::SeqCst)
    }

    /// Returns the requests received so far.
    pub fn received(&self) -> Vec<ReceivedRequest> {
        self.log.requests.lock().expect("no panic").clone()
    }

    /// Waits until it has received `count` requests, and returns them.
    pub fn await_received(&self, count: usize) -> Vec<ReceivedRequest> {
        let until = Instant::now() + TIMEOUT;
        while self.received().len() < count {
            assert!(Instant::now() < until, "only {} of {count} requests", self.received().len());
            thread::sleep(Duration::from_millis(5));
        }
        self.received()
    }

    /// Waits until `count` of its connections have ended.
    pub fn await_closed(&self, count: usize) {
        let until = Instant::now() + TIMEOUT;
        while self.log.ended.load(Ordering::SeqCst) < count {
            assert!(Instant::now() < until, "the gateway holds on to its connection");
            thread::sleep(Duration::from_millis(5));
        }
    }
}

impl ReceivedRequest {
    /// Returns the values of a header, whose name is in lower case.
    pub fn header(&self, name: &str) -> Vec<&str> {
        let lines = self.head.split("\r\n").filter_map(|line| line.split_once(": "));
        lines.filter(|(found, _)| *found == name).map(|(_, value)| value).collect()
    }

    /// Returns the request line.
    pub fn line(&self) -> &str {
        self.head.split("\r\n").next().unwrap_or_default()
    }
}

impl Peer {
    /// Reads the head of the next request; `None` if the gateway has closed.
    pub fn head(&mut self) -> Option<String> {
        loop {
            if let Some(end) = self.buffer.windows(4).position(|bytes| bytes == b"\r\n\r\n") {
                return Some(self.buffer.drain(..end + 4).map(char::from).collect());
            }
            self.more()?;
        }
    }

    /// Reads the next request; `None` if the gateway has closed.
    pub fn request(&mut self) -> Option<ReceivedRequest> {
        let head = self.head()?;
        // With `preserveHeaderCase`, the names are not in lower case.
        let framing = ReceivedRequest { head: head.to_ascii_lowercase(), body: Vec::new() };
        let mut received = ReceivedRequest { head, body: Vec::new() };
        if framing.header("transfer-encoding") == ["chunked"] {
            loop {
                let size = usize::from_str_radix(&self.line()?, 16).expect("a chunk size");
                let mut chunk = self.bytes(size + 2)?;
                chunk.truncate(size);
                if size == 0 {
                    break;
                }
                received.body.extend(chunk);
            }
        } else if let [length] = framing.header("content-length")[..] {
            received.body = self.bytes(length.parse().expect("a length"))?;
        }
        self.log.requests.lock().expect("no panic").push(received.clone());
        Some(received)
    }

    /// Sends bytes. The gateway may have closed.
    pub fn send(&mut self, bytes: impl AsRef<[u8]>) {
        let _ = self.stream.write_all(bytes.as_ref());
    }

    /// Reads `count` bytes.
    pub fn bytes(&mut self, count: usize) -> Option<Vec<u8>> {
        while self.buffer.len() < count {
            self.more()?;
        }
        // An iterator over megabytes takes long in an unoptimized build.
        let rest = self.buffer.split_off(count);
        Some(std::mem::replace(&mut self.buffer, rest))
    }

    fn line(&mut self) -> Option<String> {
        loop {
            if let Some(end) = self.buffer.windows(2).position(|bytes| bytes == b"\r\n") {
                let line = self.buffer.drain(..end + 2).take(end).collect();
                return String::from_utf8(line).ok();
            }
            self.more()?;
        }
    }

    fn more(&mut self) -> Option<()> {
        let mut piece = [0; 16 * 1024];
        match self.stream.read(&mut piece) {
            Ok(0) | Err(_) => None,
            Ok(read) => {
                self.buffer.extend_from_slice(&piece[..read]);
                Some(())
            }
        }
    }

    /// Waits until the gateway closes. Returns whether it did.
    pub fn closed(&mut self) -> bool {
        while self.more().is_some() {}
        let mut byte = [0];
        !matches!(self.stream.read(&mut byte), Err(error) if error.kind() == std::io::ErrorKind::WouldBlock)
    }
}
