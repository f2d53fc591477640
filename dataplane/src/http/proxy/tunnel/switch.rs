//! Passes a 101 on to the client.

use std::time::Duration;

use http::{StatusCode, header};

use crate::backend::upstream::Upstream;
use crate::codec::deadlines::Deadlines;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::codec::headers::{ResponseHead, ResponseHeaders, lists};
use crate::codec::upgrade;
use crate::http::proxy::exchange::{ResponseOptions, ResponseProgress};
use crate::http::proxy::received::OpenAttempt;
use crate::http::proxy::upload::Upload;
use crate::net::Conn;
use crate::pipeline::response::{Body, Response};

/// The connections of an exchange that has switched protocols.
pub(in crate::http::proxy) struct Switched {
    pub(super) client: Side,
    pub(super) endpoint: Side,
    /// How long both may be silent.
    pub(super) idle: Duration,
    /// Whether a tunnel that breaks ends with a reset, because a close would pass for the end of the data. A WebSocket without a
    /// Close frame is known to be broken (RFC 6455 section 7.1.5), and a reset has costs: see design/protocols.md.
    pub(super) resets_client: bool,
    /// Keeps the place at the backend.
    pub(in crate::http::proxy) attempt: Option<OpenAttempt>,
}

/// One of the connections.
pub(super) struct Side {
    pub(super) conn: Conn,
    /// The bytes that the report has counted before the switch.
    counted: u64,
    /// The bytes that the connection had read by then.
    read: u64,
}

impl Side {
    fn new(conn: Conn, counted: u64) -> Self {
        Self { read: conn.bytes_read(), conn, counted }
    }

    /// Returns the bytes that the peer has sent after its head.
    pub(super) fn bytes(&self) -> u64 {
        self.counted + self.conn.bytes_read() - self.read
    }
}

/// Writes the 101, and leaves the connections in `progress`. The timeouts of the request end here. A tunnel has only an idle timeout,
/// which is at least as long as the rule lets a backend take, unless a policy sets it.
pub(in crate::http::proxy) async fn switch(
    downstream: &mut Downstream,
    mut upstream: Upstream,
    upload: &mut Upload,
    options: &ResponseOptions<'_>,
    deadlines: &Deadlines,
    progress: &mut ResponseProgress,
) -> Result<(), Fault> {
    // RFC 9110 section 15.2.2: a 101 is only valid as the response to an Upgrade.
    let (Some((endpoint, begun)), Some(client)) = (upstream.upgraded(), downstream.upgradable().cloned())
    else {
        return Err(Fault::Upstream("the backend sent status 101, but no upgrade was requested".into()));
    };
    let head = upstream.head();
    if upgrade::is_forbidden(head.headers.map()) {
        return Err(Fault::Upstream(
            "the backend sent status 101 for a protocol that the client did not request".into(),
        ));
    }
    let resets_client = !lists(head.headers.map(), header::UPGRADE, b"websocket");
    // RFC 9110 section 7.8: the new protocol begins behind the body of the request, which a backend need not wait for.
    if !upload.is_sent() {
        tokio::select! {
            biased;
            sent = upload.send(downstream, deadlines) => sent?,
            () = endpoint.closed() => return Err(Fault::Upstream("connection closed while the request was being sent".into())),
        }
    }
    let mut changed = {
        let mut response = Response::new(&head, Body::Tunnel);
        response.run(options.filters, options.session);
        response.changed
    };
    if let (Some(changed), Some(protocol)) = (&mut changed, head.headers.map().get(header::UPGRADE)) {
        // A filter may hide which protocols a backend offers, but not which one follows.
        changed.insert(header::UPGRADE, protocol.clone());
    }
    let ahead = downstream.switch_protocols(&ResponseHead {
        headers: changed.as_ref().map_or(head.headers, ResponseHeaders::Map),
        added: &options.filters.added_headers,
        route: options.route,
        ..head
    });
    if !ahead.is_empty() {
        endpoint.put(|out| out.extend_from_slice(&ahead));
    }
    upload.bytes += ahead.len() as u64;
    client.put(|out| out.extend_from_slice(&begun));
    progress.status = Some(StatusCode::SWITCHING_PROTOCOLS);
    let idle_limit = options.limits.tunnel_idle.max(options.timeouts.shortest().unwrap_or_default());
    progress.switched = Some(Box::new(Switched {
        client: Side::new(client, upload.bytes),
        endpoint: Side::new(endpoint, begun.len() as u64),
        idle: options.idle.unwrap_or(idle_limit),
        resets_client,
        attempt: None,
    }));
    Ok(())
}
