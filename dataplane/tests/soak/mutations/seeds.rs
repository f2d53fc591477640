//! What mutations begin with. Each input that was once handled wrongly belongs here.

use fastrand::Rng;
use postern_dataplane_support::client_hello::{ClientHello, ENCRYPTED_CLIENT_HELLO, PADDING, record};
use postern_dataplane_support::frames::{
    DATA, END_HEADERS, END_STREAM_AND_HEADERS, GET, HEADERS, HTTP, POST, PREFACE, ROOT, RST_STREAM, SETTINGS,
    WINDOW_UPDATE, frame, literal,
};

/// Inputs for one kind of port.
pub struct Seeds(pub Vec<Vec<u8>>);

const HTTP1: &[&[u8]] = &[
    b"GET / HTTP/1.1\r\nHost: a\r\n\r\n",
    b"\r\nGET http://a.test:80/x/../y?q=%20 HTTP/1.1\r\nHost: a.test\r\nConnection: x, close\r\nX: 1\r\n\r\n",
    b"OPTIONS * HTTP/1.0\r\nConnection: keep-alive\r\n\r\nGET / HTTP/1.0\r\n\r\n",
    b"POST /h2c HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\nExpect: 100-continue\r\n\r\nabcGET /h2c HTTP/1.1\r\nHost: a\r\n\r\n",
    b"POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n3;a=\"b\"\r\nabc\r\n00A\r\n0123456789\r\n0\r\nX: y\r\n\r\n",
    b"POST /h2c HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\nffffffffffffffff\r\nabc",
    b"GET /a%2F..%5c;x//%zz%C3%A9 HTTP/1.1\r\nHost: [::1]:80\r\nVia: 1.1 postern, 1.0 x (y)\r\nTE: trailers\r\n\r\n",
    b"GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 10.0.0.1, [::1]:80, x\r\nX-Forwarded-Proto: https\r\n\
      Forwarded: for=\"[::1]:80\";proto=https;host=a, for=_x\r\n\r\n",
    b"GET /ws HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: x\r\n\
      Sec-WebSocket-Version: 13\r\n\r\n\x81\x85\0\0\0\0hello",
    b"OPTIONS / HTTP/1.1\r\nHost: a\r\nOrigin: https://b.test\r\nAccess-Control-Request-Method: PUT\r\n\r\n",
];

const PROXY_PROTOCOL: &[&[u8]] = &[
    b"PROXY TCP4 203.0.113.7 198.51.100.1 5000 443\r\nGET / HTTP/1.1\r\nHost: a\r\n\r\n",
    b"PROXY TCP6 2001:db8::1 2001:db8::2 5000 443\r\nGET / HTTP/1.1\r\nHost: a\r\n\r\n",
    b"PROXY UNKNOWN ffff::1\r\nGET / HTTP/1.1\r\nHost: a\r\n\r\n",
    // Version 2: LOCAL; TCP over IPv4; over IPv6 with PP2_TYPE_ALPN and PP2_TYPE_CRC32C; a Unix socket.
    b"\r\n\r\n\0\r\nQUIT\n\x20\0\0\0GET / HTTP/1.1\r\nHost: a\r\n\r\n",
    b"\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0c\xcb\0\x71\x07\xc6\x33\x64\x01\x13\x88\x01\xbbGET / HTTP/1.1\r\nHost: a\r\n\r\n",
    b"\r\n\r\n\0\r\nQUIT\n\x21\x21\0\x30\x20\x01\x0d\xb8\0\0\0\0\0\0\0\0\0\0\0\x01\x20\x01\x0d\xb8\0\0\0\0\0\0\0\0\0\0\0\x02\
      \x13\x88\x01\xbb\x01\0\x02h2\x03\0\x04\0\0\0\0GET / HTTP/1.1\r\nHost: a\r\n\r\n",
    b"\r\n\r\n\0\r\nQUIT\n\x21\x31\0\xd8",
];

/// What breaks lines, words, numbers and lengths where it does not belong.
const TOKENS: &[&[u8]] = &[
    b"\r\n",
    b"\n",
    b"\r",
    b" ",
    b"\t",
    b"\0",
    b":",
    b";",
    b",",
    b"%",
    b"/",
    b"..",
    b"-",
    b"0",
    b"\xff\xff",
];

const END_STREAM: u8 = 1;

impl Seeds {
    /// Requests over HTTP/1, one of them in a session.
    pub fn http1(session: &str) -> Self {
        let mut seeds = Self::of(HTTP1);
        seeds.0.push(format!("GET / HTTP/1.1\r\nHost: a\r\nCookie: x=y; {session}; z\r\n\r\n").into());
        seeds
    }

    /// Requests over HTTP/2 with prior knowledge.
    pub fn http2() -> Self {
        let request = |stream, path: &[u8]| {
            let fields =
                [&[GET, HTTP], path, &literal(Ok(1), b"a"), &literal(Err("cookie"), b"x=y")].concat();
            frame(HEADERS, END_STREAM_AND_HEADERS, stream, &fields)
        };
        let open = [PREFACE, &frame(SETTINGS, 0, 0, &[0, 4, 0, 0, 0, 9]), &request(1, &[ROOT])].concat();
        let upload = {
            let length = literal(Err("content-length"), b"3");
            let fields = [&[POST, HTTP], &*literal(Ok(4), b"/h2c"), &literal(Ok(1), b"a"), &length].concat();
            [frame(HEADERS, END_HEADERS, 3, &fields), frame(DATA, END_STREAM, 3, b"abc")].concat()
        };
        let windows = [frame(WINDOW_UPDATE, 0, 0, &[0, 0, 1, 0]), frame(WINDOW_UPDATE, 0, 1, &[0, 0, 1, 0])];
        let reset = [request(3, &literal(Ok(4), b"/x?y")), frame(RST_STREAM, 0, 3, &[0, 0, 0, 8])];
        Self(vec![
            open.clone(),
            [&open[..], &upload].concat(),
            [&open[..], &windows.concat()].concat(),
            [&open[..], &reset.concat()].concat(),
        ])
    }

    /// Beginnings of TLS.
    pub fn client_hello() -> Self {
        let hello = ClientHello::to("a.test");
        Self(vec![
            hello.records(usize::MAX),
            hello.records(50),
            ClientHello::default().records(usize::MAX),
            hello.clone().with(PADDING, vec![0; 2000]).records(500),
            hello.with(ENCRYPTED_CLIENT_HELLO, vec![0; 40]).records(usize::MAX),
            record(21, &[2, 40]),
        ])
    }

    /// Headers of the PROXY protocol, and requests behind them.
    pub fn proxy_protocol() -> Self {
        Self::of(PROXY_PROTOCOL)
    }

    fn of(seeds: &[&[u8]]) -> Self {
        Self(seeds.iter().map(|seed| seed.to_vec()).collect())
    }

    /// Returns one of them with up to four changes.
    pub fn mutate(&self, random: &mut Rng) -> Vec<u8> {
        let mut bytes = self.any(random).clone();
        for _ in 0..random.usize(1..=4) {
            let start = random.usize(..=bytes.len());
            let end = bytes.len().min(start + random.usize(..20));
            match random.u8(..6) {
                0 => bytes.truncate(start),
                1 => drop(bytes.drain(start..end)),
                2 => bytes.iter_mut().skip(start).take(1).for_each(|byte| *byte ^= random.u8(1..)),
                3 => {
                    let piece = bytes[start..end].repeat(random.usize(1..4));
                    drop(bytes.splice(start..start, piece));
                }
                4 => drop(bytes.splice(start..end, self.any(random).iter().copied())),
                _ => {
                    let token = TOKENS[random.usize(..TOKENS.len())];
                    drop(bytes.splice(start..start, token.iter().copied()));
                }
            }
        }
        bytes
    }

    fn any(&self, random: &mut Rng) -> &Vec<u8> {
        &self.0[random.usize(..self.0.len())]
    }
}
