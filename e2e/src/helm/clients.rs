//! The clients of the tenant's host, and the counts of their responses. Each request has a new connection, and none is retried.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;

use futures::future::join_all;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::time::{MissedTickBehavior, interval, timeout};
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use super::{HOST, KEY};
use crate::cluster::Error;
use crate::request::{Response, get_over};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// What a client asks for.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum Visit {
    /// The open path.
    Open,
    /// The protected path, with a valid key.
    WithKey,
    /// The protected path, which has to refuse it.
    WithoutKey,
}

impl Visit {
    /// Sends the request over a connection.
    pub async fn send(self, stream: impl AsyncRead + AsyncWrite + Unpin) -> Result<Response, Error> {
        match self {
            Self::Open => get_over(stream, HOST, "/", &[]).await,
            Self::WithKey => get_over(stream, HOST, "/admin", &[("X-API-Key", KEY)]).await,
            Self::WithoutKey => get_over(stream, HOST, "/admin", &[]).await,
        }
    }
}

/// The listener that a client uses. That for HTTP outlives the release.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum Scheme {
    Http,
    Https,
}

/// A request and its result.
#[derive(Eq, Ord, PartialEq, PartialOrd)]
pub struct Exchange {
    pub visit: Visit,
    pub scheme: Scheme,
    /// The status code, or why there was no response.
    pub status: Result<u16, String>,
}

impl Exchange {
    /// Returns whether it has reached the protected path without a key.
    pub fn is_admitted_wrongly(&self) -> bool {
        self.visit == Visit::WithoutKey && self.status == Ok(200)
    }

    /// Returns whether it was neither served nor refused for its lack of a key.
    pub fn has_failed(&self) -> bool {
        let is_refused = self.visit == Visit::WithoutKey && self.status == Ok(401);
        self.status != Ok(200) && !is_refused
    }
}

/// One client for each visit and scheme.
pub struct Clients {
    pub address: IpAddr,
    pub tls: TlsConnector,
    /// How often each result has occurred.
    pub counts: RefCell<BTreeMap<Exchange, usize>>,
}

impl Clients {
    /// Sends requests until `work` ends, and waits for the last responses.
    pub async fn during<T>(&self, work: impl Future<Output = T>) -> T {
        let is_done = Cell::new(false);
        let client = async |visit, scheme| {
            // Only milliseconds pass between two writes of Helm.
            let is_probe = visit == Visit::WithoutKey && scheme == Scheme::Http;
            let mut tick = interval(Duration::from_millis(if is_probe { 8 } else { 40 }));
            tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
            while !is_done.get() {
                tick.tick().await;
                let status = self.status(visit, scheme).await.map_err(|error| error.to_string());
                *self.counts.borrow_mut().entry(Exchange { visit, scheme, status }).or_default() += 1;
            }
        };
        let visits = [Visit::Open, Visit::WithKey, Visit::WithoutKey].into_iter();
        let clients = visits.flat_map(|visit| [client(visit, Scheme::Http), client(visit, Scheme::Https)]);
        let work = async {
            let result = work.await;
            is_done.set(true);
            result
        };
        tokio::join!(work, join_all(clients)).0
    }

    /// Returns how many requests so far meet a condition.
    pub fn count(&self, holds: impl Fn(&Exchange) -> bool) -> usize {
        self.counts.borrow().iter().filter(|(exchange, _)| holds(exchange)).map(|(_, count)| count).sum()
    }

    /// Sends one request, without counting it.
    pub async fn status(&self, visit: Visit, scheme: Scheme) -> Result<u16, Error> {
        let response = match scheme {
            Scheme::Http => visit.send(self.connect(80).await?).await,
            Scheme::Https => visit.send(self.connect_tls().await?).await,
        };
        Ok(response?.status)
    }

    /// Connects to the listener of the release.
    pub async fn connect_tls(&self) -> Result<TlsStream<TcpStream>, Error> {
        let tcp = self.connect(443).await?;
        Ok(timeout(CONNECT_TIMEOUT, self.tls.connect(HOST.try_into()?, tcp)).await??)
    }

    async fn connect(&self, port: u16) -> Result<TcpStream, Error> {
        let tcp = timeout(CONNECT_TIMEOUT, TcpStream::connect((self.address, port))).await??;
        tcp.set_nodelay(true)?;
        Ok(tcp)
    }
}
