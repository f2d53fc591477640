//! A TLS backend in this process, which counts the connections that begin in cleartext. It needs no pod, so it does not depend on
//! the API server.

use std::convert::Infallible;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use bytes::Bytes;
use http::{Request, Response};
use http_body_util::Full;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;

use crate::cluster::Error;

/// The text in every response.
pub const MARKER: &str = "over TLS";
/// The first byte of a TLS connection: the type of a handshake record.
const HANDSHAKE: u8 = 22;

/// A backend that runs until the process ends. Each response has [`MARKER`], the backend's name and the request's path.
pub struct Backend {
    pub name: &'static str,
    pub address: SocketAddr,
    cleartext: Arc<AtomicU32>,
}

impl Backend {
    /// Starts a backend on a free port. Fails if this machine does not have the address.
    pub async fn start(name: &'static str, ip: IpAddr, tls: TlsAcceptor) -> Result<Self, Error> {
        let listener = TcpListener::bind((ip, 0)).await;
        let listener =
            listener.map_err(|error| format!("cannot listen at the node's address {ip}: {error}"))?;
        let backend = Self { name, address: listener.local_addr()?, cleartext: Arc::default() };
        let cleartext = backend.cleartext.clone();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(serve(name, stream, tls.clone(), cleartext.clone()));
            }
        });
        Ok(backend)
    }

    /// Returns how many connections have begun with anything but a TLS handshake.
    pub fn cleartext_connections(&self) -> u32 {
        self.cleartext.load(Ordering::Relaxed)
    }
}

async fn serve(
    name: &'static str,
    stream: TcpStream,
    tls: TlsAcceptor,
    cleartext: Arc<AtomicU32>,
) -> Result<(), Error> {
    let mut first = [0];
    if stream.peek(&mut first).await? == 1 && first != [HANDSHAKE] {
        cleartext.fetch_add(1, Ordering::Relaxed);
        return Ok(());
    }
    stream.set_nodelay(true)?;
    let respond = service_fn(move |request: Request<Incoming>| {
        let body = format!("{{\"backend\": \"{name} {MARKER}\", \"path\": \"{}\"}}", request.uri().path());
        std::future::ready(Ok::<_, Infallible>(Response::new(Full::new(Bytes::from(body)))))
    });
    let stream = TokioIo::new(tls.accept(stream).await?);
    Ok(http1::Builder::new().serve_connection(stream, respond).await?)
}
