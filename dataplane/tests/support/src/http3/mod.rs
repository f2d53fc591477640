//! An HTTP/3 client that exposes its QUIC connection and its socket.

pub mod relay;
mod streaming;

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;

use bytes::{BufMut, Bytes, BytesMut};
use h3::ConnectionState;
pub use h3::error::{Code, StreamError};
use http::Request;
use quinn::crypto::rustls::QuicClientConfig;
use rustls::ClientConfig;
use rustls::pki_types::CertificateDer;

pub use self::streaming::Download;
use crate::Answer;

/// Both directions of a request. Dropping it ends the request's body as if it were whole: use `stop_stream` to cancel it.
pub type Stream = h3::client::RequestStream<h3_quinn::BidiStream<Bytes>, Bytes>;

/// An HTTP/3 connection. Clones share it, and it is closed when the last one is dropped.
#[derive(Clone)]
pub struct Http3 {
    /// The client's socket.
    pub endpoint: quinn::Endpoint,
    /// The connection below HTTP/3.
    pub quic: quinn::Connection,
    sender: h3::client::SendRequest<h3_quinn::OpenStreams, Bytes>,
}

impl Http3 {
    /// Connects from a new socket, with the server name `name`.
    pub async fn connect(address: SocketAddr, tls: &ClientConfig, name: &str) -> io::Result<Self> {
        Self::connect_with(endpoint_for(address)?, config(tls), address, name).await
    }

    /// Connects from a given socket, with a given configuration of QUIC.
    pub async fn connect_with(
        endpoint: quinn::Endpoint,
        config: quinn::ClientConfig,
        address: SocketAddr,
        name: &str,
    ) -> io::Result<Self> {
        let quic = endpoint.connect_with(config, address, name).map_err(io::Error::other)?.await?;
        // A reserved frame could push the end of a request into another packet than its head.
        let started =
            h3::client::builder().send_grease(false).build(h3_quinn::Connection::new(quic.clone())).await;
        let (mut driver, sender) = started.map_err(io::Error::other)?;
        tokio::spawn(async move {
            // Requests report the error, too.
            let _ = driver.wait_idle().await;
        });
        Ok(Self { endpoint, quic, sender })
    }

    /// Sends a GET request, and reads the response.
    pub async fn get(&self, uri: &str) -> Result<Answer, StreamError> {
        self.ask(Request::get(uri).body(()).expect("a uri")).await
    }

    /// Sends a request without a body, and reads the response.
    pub async fn ask(&self, request: Request<()>) -> Result<Answer, StreamError> {
        self.ask_with(request, Bytes::new()).await
    }

    /// Sends a request with a body, and reads the response meanwhile. Adds no `Content-Length`.
    pub async fn ask_with(&self, request: Request<()>, body: Bytes) -> Result<Answer, StreamError> {
        let (mut upload, mut download) = self.send(request).await?.split();
        let sending = async {
            // An early response may have stopped the stream.
            if body.is_empty() || upload.send_data(body).await.is_ok() {
                let _ = upload.finish().await;
            }
        };
        futures::future::join(sending, answer(&mut download)).await.1
    }

    /// Sends a request head. The request lasts until `finish` is called on the stream.
    pub async fn send(&self, request: Request<()>) -> Result<Stream, StreamError> {
        self.sender.clone().send_request(request).await
    }

    /// Returns whether the server has sent GOAWAY.
    pub fn is_going_away(&self) -> bool {
        self.sender.is_closing()
    }

    /// Moves the client to a new port of `ip`.
    pub fn rebind(&self, ip: IpAddr) -> io::Result<()> {
        self.endpoint.rebind(std::net::UdpSocket::bind((ip, 0))?)
    }

    /// Returns the leaf certificate that the server presented.
    pub fn leaf(&self) -> CertificateDer<'static> {
        let identity = self.quic.peer_identity().expect("a server shows a certificate");
        identity.downcast::<Vec<CertificateDer<'static>>>().expect("a chain")[0].clone()
    }
}

/// Returns a configuration of QUIC with the trust and the client certificate of `tls`, and the ALPN protocol `h3`.
pub fn config(tls: &ClientConfig) -> quinn::ClientConfig {
    let mut tls = tls.clone();
    tls.alpn_protocols = vec![b"h3".to_vec()];
    quinn::ClientConfig::new(Arc::new(QuicClientConfig::try_from(tls).expect("TLS 1.3")))
}

/// Opens a socket from which `server` can be reached.
pub fn endpoint_for(server: SocketAddr) -> io::Result<quinn::Endpoint> {
    let ip: IpAddr = match server.ip() {
        IpAddr::V4(ip) if ip.is_loopback() => Ipv4Addr::LOCALHOST.into(),
        IpAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
        IpAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    };
    quinn::Endpoint::client(SocketAddr::new(ip, 0))
}

/// Reads the whole final response from a stream, or from its receiving half.
pub async fn answer<S: h3::quic::RecvStream>(
    stream: &mut h3::client::RequestStream<S, Bytes>,
) -> Result<Answer, StreamError> {
    let mut head = stream.recv_response().await?.into_parts().0;
    while head.status.is_informational() {
        head = stream.recv_response().await?.into_parts().0;
    }
    let mut body = BytesMut::new();
    while let Some(piece) = stream.recv_data().await? {
        body.put(piece);
    }
    let trailers = stream.recv_trailers().await?;
    Ok(Answer { status: head.status, headers: head.headers, body: body.freeze(), trailers })
}

/// Returns the code with which the server has reset or stopped a stream, if that is the error.
pub fn reset_code(error: &StreamError) -> Option<Code> {
    match error {
        StreamError::RemoteTerminate { code } => Some(*code),
        _ => None,
    }
}

/// Returns whether the server has not processed the request, so that a client may repeat it (RFC 9114, sections 4.1.1 and 5.2).
pub fn is_unprocessed(error: &StreamError) -> bool {
    matches!(error, StreamError::RemoteClosing) || reset_code(error) == Some(Code::H3_REQUEST_REJECTED)
}
