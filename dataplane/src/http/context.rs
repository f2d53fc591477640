//! What the requests of a client's connection have in common.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use tokio::time::{Instant, timeout_at};

use crate::backend::{Caller, Logins, OwnConnections};
use crate::codec::client_address;
use crate::codec::forwarding::Forwarding;
use crate::filters::FilterContext;
use crate::net::{Drain, Inbound, Owner, Party, Step, TlsSession};
use crate::pipeline::ConnectionIdentity;
use crate::settings::Limits;
use crate::state::{Shared, State};
use crate::telemetry::refusals;
use crate::telemetry::report::PeerFields;
use crate::telemetry::traces::request::RequestTrace;

/// A client's connection, and the plane that serves it. Streams and mirrored requests may outlive the connection's loop.
pub(crate) struct ConnectionContext {
    pub(crate) shared: Arc<Shared>,
    pub(crate) inbound: Inbound,
    /// The drain of the port.
    pub(crate) drain: Drain,
    /// When the connection reaches its maximum age, if there is one.
    expires: Option<Instant>,
    pub(super) forwarding: Forwarding,
    /// `None` if the connection says all that there is to know about who sends its requests.
    pub(super) identity: Option<Box<ConnectionIdentity>>,
    /// Whether the handshake has verified a certificate of the client.
    pub(super) has_certificate: bool,
    /// The client and its TLS session, as the access log writes them.
    pub(super) log_fields: PeerFields,
    own_connections: OwnConnections,
    pub(super) logins: Logins,
}

impl ConnectionContext {
    pub(crate) fn new(shared: Arc<Shared>, inbound: Inbound, drain: Drain) -> Self {
        let is_proxy = inbound.is_trusted_proxy || client_address::believes(&shared.settings, &inbound);
        let logins = Logins::new(is_proxy);
        // Less up to 10 %, so that clients that have connected together do not reconnect together.
        let age = shared.settings.limits.connection_age.map(|age| age - (age / 10).mul_f32(fastrand::f32()));
        Self {
            expires: age.and_then(|age| Instant::now().checked_add(age)),
            forwarding: Forwarding::new(&inbound, &shared.settings),
            identity: ConnectionIdentity::new(&shared.settings, &inbound),
            has_certificate: inbound.tls.as_ref().is_some_and(|tls| tls.verified_certificate().is_some()),
            shared,
            inbound,
            drain,
            log_fields: PeerFields::default(),
            own_connections: OwnConnections::default(),
            logins,
        }
    }

    /// Returns the context for further requests of a QUIC connection whose client has a new validated address.
    pub(super) fn moved_to(&self, client: SocketAddr) -> Self {
        // Clients of QUIC have no certificates.
        let copy =
            |tls: &TlsSession| TlsSession { server_name: tls.server_name.clone(), certificate: None, ..*tls };
        let is_trusted_proxy = self.shared.settings.trusts_peer(client.ip());
        let inbound =
            Inbound { client, is_trusted_proxy, tls: self.inbound.tls.as_ref().map(copy), ..self.inbound };
        Self { expires: self.expires, ..Self::new(Arc::clone(&self.shared), inbound, self.drain.clone()) }
    }

    #[inline]
    pub(crate) fn limits(&self) -> &Limits {
        &self.shared.settings.limits
    }

    /// Returns how long the connection may stay without a request.
    #[inline]
    pub(crate) fn keep_alive(&self) -> Duration {
        let limits = self.limits();
        if self.inbound.is_trusted_proxy { limits.proxy_keep_alive } else { limits.keep_alive }
    }

    /// Returns how long a new connection may take to begin its first request. A short keep-alive is meant to end connections
    /// after their responses, and must not close them while their first request is on its way.
    pub(crate) fn first_request_time(&self) -> Duration {
        self.keep_alive().max(self.limits().handshake)
    }

    /// Returns whether the current request should be the last one on this connection.
    pub(super) fn should_close(&self) -> bool {
        self.shared.is_leaving.load(Ordering::Relaxed)
            || self.shared.overload.stops(Step::KeepAlive)
            || self.drain.has_started()
            || self.expires.is_some_and(|expires| expires <= Instant::now())
    }

    /// Waits until the connection should take no more requests, because of a drain or its age.
    pub(super) async fn retired(&self) {
        match self.expires {
            Some(expires) => _ = timeout_at(expires, self.drain.started()).await,
            None => self.drain.started().await,
        }
    }

    /// Returns whose budget the bodies of the requests for a route count against.
    pub(super) fn owner(&self, route: Party) -> Owner {
        Owner { peer: self.inbound.client, port: self.inbound.port, route }
    }

    /// Reports that the connection is closed because its client exceeds a limit.
    pub(super) fn refused(&self, reason: &'static str) {
        refusals::connection(&self.shared.metrics, reason, self.inbound.port, self.inbound.client);
    }

    /// Returns what it takes to connect to endpoints for this client.
    #[inline]
    pub(super) fn caller(&self) -> Caller<'_> {
        Caller {
            dialer: &self.shared.dialer,
            inbound: &self.inbound,
            own_connections: &self.own_connections,
            logins: &self.logins,
            login: None,
            is_tentative: false,
            may_wait: true,
            admission: None,
        }
    }

    /// Returns what filters need for one of the requests.
    #[inline]
    pub(super) fn for_filters<'a>(
        &'a self,
        state: &'a State,
        body: Bytes,
        trace: &'a RequestTrace,
    ) -> FilterContext<'a> {
        FilterContext { backends: &state.backends, caller: self.caller(), body, trace }
    }
}
