//! The life of a TCP connection that is forwarded as it is: route, endpoint, bytes both ways, report.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::route::{Fault, Record, choose, fall_back};
use crate::backend::{
    self, Admitted, Backend, Choice, Connects, DialError, Dialer, InFlight, NotAdmitted, Opening, Outcome,
    ProxyHeader,
};
use crate::net::{Cause, Conn, Relay, TlsSession};
use crate::state::Shared;
use crate::telemetry::metrics::Active;
use crate::telemetry::report::{ABORTED, ConnectionReport};

/// A connection from a client, and what is known about it.
pub(crate) struct Connection {
    pub(crate) conn: Conn,
    /// The address of the client.
    pub(crate) client: SocketAddr,
    /// The address that the client has connected to.
    pub(crate) local: SocketAddr,
    /// The listener port, as configured.
    pub(crate) port: u16,
    /// The listener that took it.
    pub(crate) listener: Arc<str>,
    pub(crate) tls: Tls,
    /// How TLS with the endpoint begins, if there is any.
    pub(crate) opening: Opening,
}

/// Who terminates the TLS of a connection.
pub(crate) enum Tls {
    /// Nobody: it may carry TLS, and the gateway does not look.
    None,
    /// The gateway.
    Terminated(TlsSession),
    /// The endpoint. The client has asked for this server name.
    Passthrough(Option<Box<str>>),
    /// Nobody: a client of PostgreSQL cancels a query in cleartext. It is routed as if it had asked for this server name.
    Cancel { request: Vec<u8>, server_name: Box<str>, is_passthrough: bool },
}

/// A connection in progress. It is reset and reported as aborted if its task is dropped.
struct OpenConnection<'a> {
    shared: &'a Shared,
    connection: &'a Connection,
    record: Record,
    began: Instant,
    is_reported: bool,
}

impl Drop for OpenConnection<'_> {
    fn drop(&mut self) {
        if !self.is_reported {
            self.connection.conn.reset_on_close();
            self.shared.report_aborted(|| report(self, Some(ABORTED)));
        }
    }
}

/// Resets the connection to an endpoint unless it was taken out, so that an aborted upload does not look complete.
struct ResetOnDrop<'a>(Option<&'a Conn>);

impl Drop for ResetOnDrop<'_> {
    fn drop(&mut self) {
        if let Some(conn) = self.0 {
            conn.reset_on_close();
        }
    }
}

/// Forwards a connection until both sides have closed it.
pub(crate) async fn serve(shared: Arc<Shared>, connection: Connection) {
    let (shared, connection) = (&*shared, &connection);
    let mut active = shared.metrics.active_connection();
    let mut open = OpenConnection {
        shared,
        connection,
        record: Record::default(),
        began: Instant::now(),
        is_reported: false,
    };
    let fault = forward(shared, connection, &mut open.record, &mut active).await.err();
    // After a reset by one side, the relay has decided how the other connection ends.
    if fault.is_some_and(|fault| !matches!(fault, Fault::Reset)) {
        // The client must not take what it has got for everything.
        connection.conn.reset_on_close();
    }
    open.is_reported = true;
    report(&open, fault.map(Fault::reason));
}

fn report(
    OpenConnection { shared, connection, record, began, .. }: &OpenConnection<'_>,
    reason: Option<&'static str>,
) {
    shared.report_connection(&ConnectionReport {
        port: connection.port.into(),
        client: connection.client,
        server_name: connection.server_name(),
        tls_version: connection.tls_version(),
        certificate: match &connection.tls {
            Tls::Terminated(tls) => tls.verified_certificate().map(Arc::as_ref),
            _ => None,
        },
        listener: &connection.listener,
        rule: record.rule.as_deref(),
        backend: record.backend.as_deref().map(|backend| &*backend.name),
        endpoint: record.endpoint,
        tries: record.tries,
        reason,
        policy: record.refusal.policy(),
        received: connection.conn.bytes_read(),
        sent: record.sent,
        connect: record.connect,
        total: began.elapsed(),
    });
}

async fn forward(
    shared: &Shared,
    connection: &Connection,
    record: &mut Record,
    active: &mut Active,
) -> Result<(), Fault> {
    let server_name = match &connection.tls {
        Tls::Cancel { server_name, .. } => server_name,
        _ => connection.server_name().unwrap_or_default(),
    };
    let (listener, client) = (&connection.listener, connection.client);
    let mut backend = choose(&shared.state.load(), listener, server_name, client, &shared.metrics, record)?;
    let (lineage, (in_flight, endpoint)) = loop {
        let lineage = Arc::clone(&backend.lineage);
        match connect(shared, connection, backend, record).await {
            Err(fault @ (Fault::Connect | Fault::EndpointTls | Fault::NoEndpoint | Fault::BackendLimit)) => {
                backend = fall_back(&shared.state.load(), client, record).ok_or(fault)?;
            }
            connected => break (lineage, connected?),
        }
    };
    if let Tls::Cancel { request, .. } = &connection.tls {
        return cancel(&endpoint, request, shared.settings.limits.handshake).await;
    }
    if matches!(connection.tls, Tls::Passthrough(_)) {
        connection.conn.set_passthrough();
        endpoint.set_passthrough();
    }
    let connected = Instant::now();
    lineage.observe(&in_flight, Outcome::Begun, &shared.dialer);
    let idle = shared.settings.limits.tunnel_idle;
    let relay = Relay {
        client: &connection.conn,
        endpoint: &endpoint,
        idle,
        resets_endpoint: true,
        resets_client: true,
    };
    let count = endpoint.count_reads(&mut record.sent);
    let mut unfinished = ResetOnDrop(Some(&endpoint));
    let outcome = tokio::select! {
        biased;
        outcome = relay.run() => outcome,
        never = watch(shared, &relay, active) => match never {},
    };
    unfinished.0.take();
    drop(count);
    let is_reset = outcome.as_ref().is_err_and(|broken| matches!(broken.cause, Cause::Endpoint(_)));
    lineage.observe(&in_flight, Outcome::of_connection(record.sent, connected, is_reset), &shared.dialer);
    outcome.map_err(|broken| match broken.cause {
        Cause::Client | Cause::Endpoint(_) => Fault::Reset,
        Cause::Idle => {
            endpoint.reset_on_close();
            Fault::Idle
        }
    })
}

/// Sends a CancelRequest of PostgreSQL, and waits until the server closes, which is its only response. Nothing else is relayed: the
/// client has passed no TLS handshake, and so no validation of its certificate.
async fn cancel(endpoint: &Conn, request: &[u8], limit: Duration) -> Result<(), Fault> {
    endpoint.put(|out| out.extend_from_slice(request));
    let done = async {
        endpoint.send().await.map_err(|_| Fault::Reset)?;
        endpoint.closed().await;
        Ok(())
    };
    tokio::time::timeout(limit, done).await.unwrap_or(Err(Fault::Idle))
}

/// Looks after a connection to an endpoint whose first bytes have been forwarded, if there were any.
async fn watch(shared: &Shared, relay: &Relay<'_>, active: &mut Active) -> Infallible {
    let endpoint = relay.endpoint;
    // The endpoint may be the one to speak first.
    endpoint.acknowledge();
    // Many connections end sooner, and need not pay five system calls.
    tokio::time::sleep(Duration::from_secs(1)).await;
    endpoint.watch_endpoint();
    // An idle connection of a pool never ends by itself, so a stop gains nothing by waiting for it.
    let silence =
        shared.longest_silence.subscribe().wait_for(Option::is_some).await.ok().and_then(|time| *time);
    if let Some(time) = silence {
        relay.silence(time).await;
        active.set_endless();
    }
    std::future::pending().await
}

/// Connects to an endpoint. Tries others if it refuses.
async fn connect(
    shared: &Shared,
    connection: &Connection,
    mut backend: Arc<Backend>,
    record: &mut Record,
) -> Result<(InFlight, Conn), Fault> {
    let is_passthrough =
        matches!(connection.tls, Tls::Passthrough(_) | Tls::Cancel { is_passthrough: true, .. });
    let (opening, dialer) = (&connection.opening, &shared.dialer);
    let mut connects = Connects::new(&backend);
    connects.hash = record.hash;
    let mut admission = None;
    loop {
        record.tries += 1;
        let (mut endpoint, is_pinned) = connects.choose(&backend, None).ok_or(Fault::NoEndpoint)?;
        if backend.capacity.is_some() || admission.is_some() {
            let (connects, previous) = (&mut connects, admission.take());
            let choice = Choice { backend, endpoint, is_pinned, connects, may_wait: true, previous };
            // Boxed: few backends have limits.
            Admitted { backend, endpoint, admission } =
                Box::pin(wait(choice, &connection.conn, dialer)).await?;
        }
        if record.replaced.as_ref().is_some_and(|primary| !primary.accepts(&backend, &shared.state.load())) {
            return Err(Fault::NoEndpoint);
        }
        let proxy_header = ProxyHeader::new(&backend, connection.client, connection.local);
        record.endpoint = Some(endpoint.address);
        let began = Instant::now();
        match backend::connect_layer4(
            &backend,
            &endpoint,
            is_passthrough,
            opening,
            proxy_header,
            admission.as_deref(),
            dialer,
        )
        .await
        {
            Ok(conn) => {
                record.connect = Some(began.elapsed());
                return Ok((endpoint, conn));
            }
            Err(DialError::Limit) => return Err(Fault::ConnectionLimit),
            Err(_) if connects.refused(endpoint.address) => backend = connects.advance(&backend),
            Err(DialError::Tls(_)) => return Err(Fault::EndpointTls),
            Err(_) => return Err(Fault::Connect),
        }
    }
}

/// Waits until the limits of a backend allow a connection. A route has no timeouts, so the wait has that of a connection attempt,
/// unless the queue has its own.
async fn wait(choice: Choice<'_>, client: &Conn, dialer: &Dialer) -> Result<Admitted, Fault> {
    let limit = choice.backend.pending_timeout().unwrap_or_else(|| dialer.connect_timeout(&choice.backend));
    tokio::select! {
        biased;
        admitted = tokio::time::timeout(limit, choice.admit_connection(dialer)) => match admitted {
            Ok(Ok(admitted)) => Ok(admitted),
            Ok(Err(NotAdmitted::NoEndpoint)) => Err(Fault::NoEndpoint),
            Ok(Err(NotAdmitted::Full)) | Err(_) => Err(Fault::BackendLimit),
        },
        () = client.broken() => Err(Fault::Reset),
    }
}

impl Connection {
    /// Returns the server name that the client has asked for, in lower case.
    fn server_name(&self) -> Option<&str> {
        match &self.tls {
            Tls::None | Tls::Cancel { .. } => None,
            Tls::Terminated(tls) => tls.server_name.as_deref(),
            Tls::Passthrough(server_name) => server_name.as_deref(),
        }
    }

    fn tls_version(&self) -> Option<&'static str> {
        match &self.tls {
            Tls::Terminated(tls) => Some(tls.version),
            Tls::None | Tls::Passthrough(_) | Tls::Cancel { .. } => None,
        }
    }
}
