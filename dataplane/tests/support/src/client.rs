//! HTTP clients that expose connection handling: closes, announced closes, and framing.

use std::future::poll_fn;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};

use bytes::{Bytes, BytesMut};
use http::{HeaderMap, HeaderName, HeaderValue, Request, StatusCode};
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, HandshakeKind};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpSocket, TcpStream};
use tokio_rustls::TlsConnector;

use super::within;

/// A response.
#[derive(Debug)]
pub struct Answer {
    /// The status code.
    pub status: StatusCode,
    /// The header fields.
    pub headers: HeaderMap,
    /// The body without its framing.
    pub body: Bytes,
    /// The trailer fields, if there were any.
    pub trailers: Option<HeaderMap>,
}

impl Answer {
    /// Returns the body. Panics unless it is UTF-8.
    pub fn text(&self) -> &str {
        std::str::from_utf8(&self.body).expect("text")
    }
}

/// A cleartext or TLS stream.
pub trait Io: AsyncRead + AsyncWrite + Send + Unpin {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin> Io for T {}

/// Connects over TLS.
pub async fn tls(
    address: SocketAddr,
    config: &Arc<ClientConfig>,
    name: &str,
) -> io::Result<tokio_rustls::client::TlsStream<TcpStream>> {
    let tcp = TcpStream::connect(address).await?;
    tcp.set_nodelay(true)?;
    tls_over(tcp, config, name).await
}

/// Does a TLS handshake on a connection.
pub async fn tls_over(
    tcp: TcpStream,
    config: &Arc<ClientConfig>,
    name: &str,
) -> io::Result<tokio_rustls::client::TlsStream<TcpStream>> {
    let name = ServerName::try_from(name.to_owned()).expect("a server name");
    TlsConnector::from(Arc::clone(config)).connect(name, tcp).await
}

/// Connects with small buffers, so that the sender soon has to wait unless the stream is read.
pub async fn slow(address: SocketAddr) -> io::Result<TcpStream> {
    let socket = TcpSocket::new_v4()?;
    small_buffers(&socket)?;
    socket.connect(address).await
}

/// Makes the kernel buffer little on a socket that will be connected, or listen. The sender's buffer follows
/// the segment size.
pub fn small_buffers(socket: &TcpSocket) -> io::Result<()> {
    socket.set_recv_buffer_size(8 * 1024)?;
    socket2::SockRef::from(socket).set_tcp_mss(1000)
}

/// Reads the head of a message, and nothing behind it.
pub async fn skip_head(stream: &mut (impl AsyncRead + Unpin)) {
    let mut head = Vec::new();
    while !head.ends_with(b"\r\n\r\n") {
        head.push(within("a head", stream.read_u8()).await.expect("a head"));
    }
}

/// Returns the leaf certificate that the server presented.
pub fn leaf(stream: &tokio_rustls::client::TlsStream<TcpStream>) -> CertificateDer<'static> {
    let chain = stream.get_ref().1.peer_certificates().expect("a server shows a certificate");
    chain[0].clone().into_owned()
}

/// An HTTP/1.1 connection.
pub struct Http1 {
    io: Box<dyn Io>,
    buffer: BytesMut,
    /// Whether the server has announced that it will close the connection.
    pub closing: bool,
}

impl Http1 {
    /// Connects in cleartext.
    pub async fn connect(address: SocketAddr) -> io::Result<Self> {
        let tcp = TcpStream::connect(address).await?;
        tcp.set_nodelay(true)?;
        Ok(Self::over(tcp))
    }

    /// Uses a stream that is already open.
    pub fn over(io: impl Io + 'static) -> Self {
        Self { io: Box::new(io), buffer: BytesMut::new(), closing: false }
    }

    /// Sends a GET request, and reads the response.
    pub async fn get(&mut self, host: &str, path: &str) -> io::Result<Answer> {
        self.send(format!("GET {path} HTTP/1.1\r\nhost: {host}\r\n\r\n").as_bytes()).await?;
        self.answer().await
    }

    /// Sends a request without a body, and reads the response.
    pub async fn ask(&mut self, request: &Request<()>) -> io::Result<Answer> {
        let uri = request.uri();
        let host = uri.host().unwrap_or_default();
        let mut head = format!("{} {} HTTP/1.1\r\nhost: {host}\r\n", request.method(), uri.path());
        for (name, value) in request.headers() {
            head += &format!("{name}: {}\r\n", value.to_str().expect("ASCII"));
        }
        head += "\r\n";
        self.send(head.as_bytes()).await?;
        self.answer().await
    }

    /// Writes bytes as they are.
    pub async fn send(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.io.write_all(bytes).await?;
        self.io.flush().await
    }

    /// Reads the next response, framed by its length, by chunks, or by the end of the connection.
    pub async fn answer(&mut self) -> io::Result<Answer> {
        let head = self.line_block().await?;
        let mut lines = head.split("\r\n");
        let status = lines.next().and_then(|line| line.split(' ').nth(1)?.parse().ok()).ok_or_else(bad)?;
        let mut headers = HeaderMap::new();
        for line in lines.filter(|line| !line.is_empty()) {
            let (name, value) = line.split_once(':').ok_or_else(bad)?;
            let name = HeaderName::from_bytes(name.as_bytes()).map_err(|_| bad())?;
            headers.append(name, HeaderValue::from_bytes(value.trim().as_bytes()).map_err(|_| bad())?);
        }
        let says = |name: &str, value: &str| {
            headers
                .get(name)
                .and_then(|v| v.to_str().ok())
                .is_some_and(|v| v.to_ascii_lowercase().contains(value))
        };
        self.closing |= says("connection", "close");
        let length = headers.get("content-length").and_then(|v| v.to_str().ok()?.parse().ok());
        let body = match (status, length) {
            (100..200 | 204 | 304, _) => Bytes::new(),
            (_, Some(length)) => self.exactly(length).await?,
            _ if says("transfer-encoding", "chunked") => self.chunks().await?,
            _ => {
                while self.fill().await? {}
                self.closing = true;
                self.buffer.split().freeze()
            }
        };
        let status = StatusCode::from_u16(status).map_err(|_| bad())?;
        Ok(Answer { status, headers, body, trailers: None })
    }

    /// Waits for the server. Returns whether it closes the connection rather than sending something.
    pub async fn is_closed(&mut self) -> bool {
        self.buffer.is_empty() && !matches!(self.fill().await, Ok(true))
    }

    /// Returns the stream, to speak another protocol on it.
    pub fn into_inner(self) -> Box<dyn Io> {
        assert!(self.buffer.is_empty(), "bytes are left");
        self.io
    }

    async fn line_block(&mut self) -> io::Result<String> {
        loop {
            if let Some(at) = self.buffer.windows(4).position(|window| window == b"\r\n\r\n") {
                let block = self.buffer.split_to(at + 4);
                return String::from_utf8(block[..at].to_vec()).map_err(|_| bad());
            }
            self.must_fill().await?;
        }
    }

    async fn exactly(&mut self, length: usize) -> io::Result<Bytes> {
        while self.buffer.len() < length {
            self.must_fill().await?;
        }
        Ok(self.buffer.split_to(length).freeze())
    }

    async fn chunks(&mut self) -> io::Result<Bytes> {
        let mut body = BytesMut::new();
        loop {
            let at = loop {
                match self.buffer.windows(2).position(|window| window == b"\r\n") {
                    Some(at) => break at,
                    None => self.must_fill().await?,
                }
            };
            let line = self.buffer.split_to(at + 2);
            let size =
                std::str::from_utf8(&line[..at]).ok().and_then(|size| usize::from_str_radix(size, 16).ok());
            let size = size.ok_or_else(bad)?;
            let chunk = self.exactly(size + 2).await?;
            body.extend_from_slice(&chunk[..size]);
            if size == 0 {
                return Ok(body.freeze());
            }
        }
    }

    async fn must_fill(&mut self) -> io::Result<()> {
        match self.fill().await? {
            true => Ok(()),
            false => Err(io::ErrorKind::UnexpectedEof.into()),
        }
    }

    async fn fill(&mut self) -> io::Result<bool> {
        Ok(self.io.read_buf(&mut self.buffer).await? > 0)
    }
}

fn bad() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "not HTTP/1.1")
}

/// An HTTP/2 connection. Clones share it.
#[derive(Clone)]
pub struct Http2(h2::client::SendRequest<Bytes>);

impl Http2 {
    /// Does the handshake of HTTP/2 on a stream that is already open.
    pub async fn over(io: impl Io + 'static) -> Result<Self, h2::Error> {
        let (send, connection) = h2::client::handshake(io).await?;
        tokio::spawn(async move {
            // Requests report the error, too.
            let _ = connection.await;
        });
        Ok(Self(send))
    }

    /// Sends a GET request, and reads the response.
    pub async fn get(&mut self, uri: &str) -> Result<Answer, h2::Error> {
        self.ask(Request::get(uri).body(()).expect("a uri")).await
    }

    /// Sends a request without a body, and reads the response.
    pub async fn ask(&mut self, request: Request<()>) -> Result<Answer, h2::Error> {
        self.send(request, true).await?.0.finish().await
    }

    /// Sends a request head. Returns the pending response, and the stream for the request body unless `end`
    /// is set.
    pub async fn send(
        &mut self,
        request: Request<()>,
        end: bool,
    ) -> Result<(Pending, h2::SendStream<Bytes>), h2::Error> {
        let mut send = self.0.clone().ready().await?;
        let (response, body) = send.send_request(request, end)?;
        Ok((Pending(response), body))
    }
}

/// A response that has not arrived yet.
pub struct Pending(pub h2::client::ResponseFuture);

impl Pending {
    /// Reads the whole response.
    pub async fn finish(self) -> Result<Answer, h2::Error> {
        let (head, mut stream) = self.0.await?.into_parts();
        let mut body = BytesMut::new();
        while let Some(piece) = stream.data().await {
            let piece = piece?;
            stream.flow_control().release_capacity(piece.len())?;
            body.extend_from_slice(&piece);
        }
        let trailers = stream.trailers().await?;
        Ok(Answer { status: head.status, headers: head.headers, body: body.freeze(), trailers })
    }
}

/// Sends a request on a new TLS connection. Returns the response's status, and whether the session was resumed.
///
/// In TLS 1.3, a client learns that it was refused when it reads.
pub async fn ask_once(
    address: SocketAddr,
    config: &Arc<ClientConfig>,
    host: &str,
    path: &str,
) -> io::Result<(u16, bool)> {
    let stream = within("a handshake", tls(address, config, host)).await?;
    let is_resumed = stream.get_ref().1.handshake_kind() == Some(HandshakeKind::Resumed);
    let answer = within("a response", Http1::over(stream).get(host, path)).await?;
    Ok((answer.status.as_u16(), is_resumed))
}

/// Sends a request body as fast as flow control allows, and counts it.
pub async fn upload(mut body: h2::SendStream<Bytes>, size: usize, sent: Arc<AtomicUsize>) {
    let mut left = size;
    while left > 0 {
        body.reserve_capacity(left.min(16 * 1024));
        let Some(Ok(capacity)) = poll_fn(|cx| body.poll_capacity(cx)).await else { return };
        let count = capacity.min(left);
        left -= count;
        sent.fetch_add(count, SeqCst);
        if body.send_data(Bytes::from(vec![b'x'; count]), left == 0).is_err() {
            return;
        }
    }
}
