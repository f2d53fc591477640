//! An HTTP client that polls on one kept-alive connection until the expected response comes.

use std::net::SocketAddr;
use std::time::Duration;

use bytes::Bytes;
use http_body_util::{BodyExt, Empty};
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper::{Request, StatusCode};
use hyper_util::rt::TokioIo;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_rustls::TlsConnector;

use crate::cluster::Error;

/// The response header with the revision of the route.
pub const REVISION: &str = "x-revision";
/// The shortest time between the starts of two requests.
const POLL_INTERVAL: Duration = Duration::from_millis(1);
/// The pause after a failed connection. Connecting more often would take CPU time from the pods that are starting.
const RECONNECT_INTERVAL: Duration = Duration::from_millis(10);
/// Short, so that a dropped SYN is not counted as a late configuration.
const CONNECT_TIMEOUT: Duration = Duration::from_millis(200);
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);
/// The limit for the expected response, if no other is set.
const TIMEOUT: Duration = Duration::from_secs(120);

/// A client of one address.
pub struct PollingClient {
    address: SocketAddr,
    /// For HTTPS, with the name that is requested.
    tls: Option<(TlsConnector, ServerName<'static>)>,
    connection: Option<SendRequest<Empty<Bytes>>>,
    limit: Duration,
    /// How many requests were sent, failed ones included.
    pub requests: usize,
    /// How many of them failed, or were answered with another status than 200 and 404.
    pub errors: usize,
}

/// The response to wait for.
#[derive(Clone, Copy, Debug)]
pub enum Expected<'a> {
    /// 200 with this revision.
    Revision(&'a str),
    /// 200.
    Found,
    /// 404.
    NotFound,
}

/// Returns the hostname of the route with this name.
pub fn host(name: &str) -> String {
    format!("{name}.example.com")
}

impl PollingClient {
    /// Creates a client of port 80 of an address. It connects with the first request.
    pub fn new(address: &str) -> Result<Self, Error> {
        let address = SocketAddr::new(address.parse()?, 80);
        Ok(Self { address, tls: None, connection: None, limit: TIMEOUT, requests: 0, errors: 0 })
    }

    /// Uses port 443 and TLS, for the hostname of one route.
    pub fn with_tls(self, tls: &TlsConnector, route: &str) -> Result<Self, Error> {
        let name = ServerName::try_from(host(route))?;
        let address = SocketAddr::new(self.address.ip(), 443);
        Ok(Self { address, tls: Some((tls.clone(), name)), ..self })
    }

    /// Sets how long an expected response may take.
    pub fn with_limit(self, limit: Duration) -> Self {
        Self { limit, ..self }
    }

    /// Polls a route until it gives the expected response; returns when that came.
    pub async fn wait_for(&mut self, route: &str, expected: Expected<'_>) -> Result<Instant, Error> {
        self.wait_for_path(route, "/", expected).await
    }

    /// Polls a path of a route's hostname until it gives the expected response; returns when that came.
    pub async fn wait_for_path(
        &mut self,
        route: &str,
        path: &str,
        expected: Expected<'_>,
    ) -> Result<Instant, Error> {
        let host = host(route);
        let start = Instant::now();
        loop {
            let sent = Instant::now();
            self.requests += 1;
            match timeout(RESPONSE_TIMEOUT, self.request(&host, path)).await {
                Ok(Ok((status, revision))) => {
                    let is_error = !matches!(status, StatusCode::OK | StatusCode::NOT_FOUND);
                    self.errors += usize::from(is_error);
                    // Traefik answers 421 for as long as a connection lasts that is older than the host's listener.
                    if status == StatusCode::MISDIRECTED_REQUEST {
                        self.connection = None;
                    }
                    let is_expected = match expected {
                        Expected::Revision(expected) => {
                            status == StatusCode::OK && revision.as_deref() == Some(expected)
                        }
                        Expected::Found => status == StatusCode::OK,
                        Expected::NotFound => status == StatusCode::NOT_FOUND,
                    };
                    if is_expected {
                        return Ok(Instant::now());
                    }
                }
                _ => {
                    self.errors += 1;
                    self.connection = None;
                    sleep(RECONNECT_INTERVAL).await;
                }
            }
            if start.elapsed() > self.limit {
                let Self { address, limit, .. } = self;
                return Err(format!(
                    "{host}{path} at {address} does not answer {expected:?} within {limit:?}"
                )
                .into());
            }
            // Less often in a long wait: polling takes CPU time from what is waited for.
            sleep_until(sent + POLL_INTERVAL.max(start.elapsed() / 200)).await;
        }
    }

    /// Sends one request; returns the status and the revision.
    async fn request(&mut self, host: &str, path: &str) -> Result<(StatusCode, Option<String>), Error> {
        // The connection may still have to take note that the last response is over.
        if let Some(connection) = &mut self.connection
            && connection.ready().await.is_err()
        {
            self.connection = None;
        }
        let connection = match &mut self.connection {
            Some(connection) => connection,
            other => {
                let stream = timeout(CONNECT_TIMEOUT, TcpStream::connect(self.address)).await??;
                stream.set_nodelay(true)?;
                let sender = match &self.tls {
                    Some((tls, name)) => open(tls.connect(name.clone(), stream).await?).await?,
                    None => open(stream).await?,
                };
                other.insert(sender)
            }
        };
        let request = Request::get(path).header("host", host).body(Empty::new())?;
        let response = connection.send_request(request).await?;
        let revision = response.headers().get(REVISION).and_then(|value| value.to_str().ok());
        let found = (response.status(), revision.map(Into::into));
        response.into_body().collect().await?;
        Ok(found)
    }
}

async fn open(
    stream: impl AsyncRead + AsyncWrite + Send + Unpin + 'static,
) -> Result<SendRequest<Empty<Bytes>>, Error> {
    let (sender, driver) = handshake(TokioIo::new(stream)).await?;
    tokio::spawn(driver);
    Ok(sender)
}
