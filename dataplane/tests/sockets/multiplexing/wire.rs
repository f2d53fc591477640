//! Both ends of HTTP/2 in raw frames, for peers that behave as no library can be told to.

use std::io::{BufReader, Read as _, Write as _};
use std::net::TcpStream;

use postern_dataplane_support::TIMEOUT;
use postern_dataplane_support::blocking::{Backend, Gateway, h2c_rule};
use postern_dataplane_support::frames::{HEADERS, HTTP, PREFACE, SETTINGS, frame, literal};

pub const PING: u8 = 6;
pub const GOAWAY: u8 = 7;
pub const END_STREAM: u8 = 0x1;
/// `:status: 200` in the static table of HPACK.
pub const OK: u8 = 0x88;
pub const CANCEL: [u8; 4] = [0, 0, 0, 8];
pub const REFUSED_STREAM: [u8; 4] = [0, 0, 0, 7];

/// One end of a connection.
pub struct Wire(BufReader<TcpStream>);

#[derive(Debug)]
pub struct Frame {
    pub kind: u8,
    pub flags: u8,
    pub stream: u32,
    pub payload: Vec<u8>,
}

impl Wire {
    fn new(stream: TcpStream) -> Self {
        stream.set_read_timeout(Some(TIMEOUT)).and_then(|()| stream.set_nodelay(true)).expect("a socket");
        Self(BufReader::new(stream))
    }

    /// Connects to the gateway, and sends these settings.
    pub fn connect(gateway: &Gateway, settings: &[u8]) -> Self {
        let mut wire = Self::new(gateway.client().stream);
        wire.send([PREFACE, &frame(SETTINGS, 0, 0, settings)].concat());
        wire
    }

    /// Sends bytes. The gateway may have closed.
    pub fn send(&mut self, bytes: impl AsRef<[u8]>) {
        let _ = self.0.get_mut().write_all(bytes.as_ref());
    }

    fn read_frame(&mut self) -> Option<Frame> {
        let mut head = [0; 9];
        self.0.read_exact(&mut head).ok()?;
        let [a, b, c, kind, flags, stream @ ..] = head;
        let mut payload = vec![0; u32::from_be_bytes([0, a, b, c]) as usize];
        self.0.read_exact(&mut payload).ok()?;
        Some(Frame { kind, flags, stream: u32::from_be_bytes(stream), payload })
    }

    /// Reads the next frame, and acknowledges it if that is due; `None` once the gateway has closed.
    pub fn read(&mut self) -> Option<Frame> {
        let next = self.read_frame()?;
        match (next.kind, next.flags) {
            (SETTINGS, 0) => self.send(frame(SETTINGS, 1, 0, &[])),
            (PING, 0) => self.send(frame(PING, 1, 0, &next.payload)),
            _ => {}
        }
        Some(next)
    }

    /// Reads up to the first request without sending anything. Returns its stream.
    pub fn first_request(&mut self) -> u32 {
        std::iter::from_fn(|| self.read_frame()).find(|next| next.kind == HEADERS).expect("a request").stream
    }

    /// Reads up to the next frame of this type. Panics if the connection ends first.
    pub fn until(&mut self, kind: u8) -> Frame {
        loop {
            let next = self.read().expect("the connection stays open");
            if next.kind == kind {
                return next;
            }
            assert_ne!(next.kind, GOAWAY, "{}", String::from_utf8_lossy(&next.payload));
        }
    }

    /// Waits until the gateway has handled all that was sent.
    pub fn sync(&mut self) {
        self.send(frame(PING, 0, 0, &[0; 8]));
        self.until(PING);
    }
}

/// Returns the head of a request. `method` is from the static table.
pub fn request(stream: u32, flags: u8, method: u8, path: &str) -> Vec<u8> {
    let block = [&[method, HTTP], &*literal(Ok(4), path.as_bytes()), &literal(Ok(1), b"a")].concat();
    frame(HEADERS, flags, stream, &block)
}

/// Returns a GOAWAY with the last stream that was processed.
pub fn go_away(last: u32, code: u32) -> Vec<u8> {
    frame(GOAWAY, 0, 0, &[last.to_be_bytes(), code.to_be_bytes()].concat())
}

/// Starts an HTTP/2 backend. `handler` gets each connection behind the client's preface, with its number, and has to send
/// SETTINGS.
pub fn backend(handler: impl Fn(Wire, usize) + Send + Sync + 'static) -> Backend {
    Backend::start(move |peer| {
        let mut wire = Wire::new(peer.stream);
        if wire.0.read_exact(&mut [0; PREFACE.len()]).is_ok() {
            handler(wire, peer.number);
        }
    })
}

/// Starts a gateway in front of such a backend, which announces default settings.
pub fn gateway(handler: impl Fn(Wire, usize) + Send + Sync + 'static) -> (Gateway, Backend) {
    let backend = backend(move |mut wire, number| {
        wire.send(frame(SETTINGS, 0, 0, &[]));
        handler(wire, number);
    });
    (in_front_of(&backend), backend)
}

pub fn in_front_of(backend: &Backend) -> Gateway {
    Gateway::start(&[h2c_rule("/", "shop/web:80")], &[("shop/web:80", backend.address())])
}
