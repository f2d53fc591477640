//! Connections to the Gateway from a chosen address, with or without TLS, over HTTP/1.1 or HTTP/2.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::header::HOST;
use http::{Request, Response, Uri};
use http_body_util::{BodyExt as _, Full};
use hyper::client::conn::{http1, http2};
use hyper_util::rt::{TokioExecutor, TokioIo};
use rustls::ClientConfig;
use rustls::client::Resumption;
use rustls::pki_types::{CertificateDer, ServerName};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpSocket;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use crate::certificate::trust;
use crate::cluster::Error;

/// The addresses of clients. They are in the network of the pods, since kube-proxy replaces any other address of its own node.
pub const OFFICE: Ipv4Addr = Ipv4Addr::new(10, 244, 255, 1);
pub const STRANGER: Ipv4Addr = Ipv4Addr::new(10, 244, 254, 1);
/// A request without a response after this time is lost.
const TIMEOUT: Duration = Duration::from_secs(15);

/// A client that trusts one CA, and finds all hosts at the Gateway.
pub struct Client {
    gateway: IpAddr,
    tls: ClientConfig,
}

/// A connection for one origin.
pub struct Connection {
    sender: Sender,
    /// The certificate that the server has shown.
    pub certificate: Option<CertificateDer<'static>>,
}

enum Sender {
    Http1(http1::SendRequest<Full<Bytes>>),
    Http2(http2::SendRequest<Full<Bytes>>),
}

impl Client {
    /// Returns a client of the Gateway at an address.
    pub fn new(gateway: IpAddr, root: CertificateDer<'static>) -> Result<Self, Error> {
        let mut tls = trust([root])?.with_no_client_auth();
        // A resumed session would show the certificate of an earlier one.
        tls.resumption = Resumption::disabled();
        Ok(Self { gateway, tls })
    }

    /// Connects to the origin of a URL. The identity provider is on the loopback address, which no other address may reach.
    pub async fn connect(&self, from: Ipv4Addr, url: &Uri, is_http2: bool) -> Result<Connection, Error> {
        let (host, is_tls) = (url.host().ok_or("the URL has no host")?, url.scheme_str() == Some("https"));
        let port = url.port_u16().unwrap_or(if is_tls { 443 } else { 80 });
        let local = Ipv4Addr::LOCALHOST;
        let (from, to) = if host == "127.0.0.1" { (local, IpAddr::V4(local)) } else { (from, self.gateway) };
        let connect = async {
            let socket = TcpSocket::new_v4()?;
            socket.bind((from, 0).into())?;
            let stream = socket.connect(SocketAddr::new(to, port)).await?;
            stream.set_nodelay(true)?;
            if !is_tls {
                return Connection::over(stream, is_http2, None).await;
            }
            let mut tls = self.tls.clone();
            tls.alpn_protocols = vec![if is_http2 { "h2" } else { "http/1.1" }.into()];
            let name = ServerName::try_from(host.to_owned())?;
            let stream = TlsConnector::from(Arc::new(tls)).connect(name, stream).await?;
            let chain = stream.get_ref().1.peer_certificates();
            let certificate = chain.and_then(|it| it.first()).map(|it| it.clone().into_owned());
            Connection::over(stream, is_http2, certificate).await
        };
        timeout(TIMEOUT, connect).await?
    }
}

impl Connection {
    async fn over(
        stream: impl AsyncRead + AsyncWrite + Send + Unpin + 'static,
        is_http2: bool,
        certificate: Option<CertificateDer<'static>>,
    ) -> Result<Self, Error> {
        // The error of a connection reaches the request on it.
        let sender = if is_http2 {
            let (sender, connection) = http2::handshake(TokioExecutor::new(), TokioIo::new(stream)).await?;
            tokio::spawn(connection);
            Sender::Http2(sender)
        } else {
            let (sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
            tokio::spawn(connection);
            Sender::Http1(sender)
        };
        Ok(Self { sender, certificate })
    }

    /// Sends a request with an absolute URL, and reads the whole response. Nothing is sent twice.
    pub async fn send(&mut self, mut request: Request<Full<Bytes>>) -> Result<Response<String>, Error> {
        let exchange = async {
            let response = match &mut self.sender {
                Sender::Http2(sender) => sender.send_request(request).await?,
                Sender::Http1(sender) => {
                    let url = request.uri().clone();
                    *request.uri_mut() = url.path_and_query().map_or("/", |it| it.as_str()).parse()?;
                    request.headers_mut().insert(HOST, url.authority().map_or("", |it| it.as_str()).parse()?);
                    sender.ready().await?;
                    sender.send_request(request).await?
                }
            };
            let (head, body) = response.into_parts();
            let body = body.collect().await?.to_bytes();
            Ok::<_, Error>(Response::from_parts(head, String::from_utf8_lossy(&body).into_owned()))
        };
        timeout(TIMEOUT, exchange).await?
    }
}
