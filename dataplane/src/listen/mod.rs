//! From a listener port to a connection that speaks HTTP: bind, accept, TLS, protocol detection.

mod accept;
mod bind;
mod proxy_protocol;
pub(crate) mod worker;

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;

pub use self::bind::Binds;
pub(crate) use self::bind::Ports;
use crate::backend::OwnConnections;
use crate::control::plane::Shared;
use crate::net::{Drain, Step};
use crate::telemetry::access_log::CommonFields;
use crate::tls::ClientCertificate;

/// The origin of a connection, shared by all of its requests.
pub(crate) struct Inbound {
    /// The plane that serves it.
    pub(crate) shared: Arc<Shared>,
    /// The listener port, as configured.
    pub(crate) port: u16,
    /// The address of the client.
    pub(crate) client: SocketAddr,
    /// The address that the client has connected to.
    pub(crate) local: SocketAddr,
    /// Whether the client is a proxy whose forwarding headers are trusted.
    pub(crate) is_trusted_proxy: bool,
    /// The TLS session, if the port terminates TLS.
    pub(crate) tls: Option<Tls>,
    /// The drain of the port.
    pub(crate) drain: Drain,
    /// The connections to endpoints that are for this client alone.
    pub(crate) own_connections: OwnConnections,
    /// The client and its TLS session, as the access log writes them.
    pub(crate) log_fields: CommonFields,
}

/// Properties of a TLS session.
#[derive(Debug)]
pub(crate) struct Tls {
    /// The server name requested by the client, in lower case.
    pub(crate) server_name: Option<Box<str>>,
    /// `1.2` or `1.3`.
    pub(crate) version: &'static str,
    /// Whether HTTP/2 was negotiated.
    pub(crate) http2: bool,
    /// The certificate of the client, if the listener validated it.
    pub(crate) certificate: Option<Box<ClientCertificate>>,
}

impl Inbound {
    /// Returns the scheme: `https` or `http`.
    pub(crate) fn scheme(&self) -> postern_config::Scheme {
        match self.tls {
            Some(_) => postern_config::Scheme::Https,
            None => postern_config::Scheme::Http,
        }
    }

    /// Returns whether the current request should be the last one on this connection.
    pub(crate) fn should_close(&self) -> bool {
        self.shared.is_leaving.load(Ordering::Relaxed)
            || self.shared.overload.stops(Step::KeepAlive)
            || self.drain.has_started()
    }
}
