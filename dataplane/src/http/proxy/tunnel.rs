//! Tunnels: after a 101, bytes are copied both ways until both sides have closed.

use std::panic::resume_unwind;
use std::time::Duration;

use http::{StatusCode, header};
use tokio::time::Instant;

use super::exchange::{ResponseOptions, ResponseProgress};
use super::upload::Upload;
use crate::backend::upstream::Upstream;
use crate::codec::deadlines::Deadlines;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::codec::headers::{ResponseHead, ResponseHeaders};
use crate::codec::upgrade;
use crate::net::{AbortOnDrop, Cause, Conn, Relay};
use crate::pipeline::response::{Body, Response};

/// Turns the exchange into a tunnel. The timeouts of the request end with its response, the 101; a tunnel has only
/// an idle timeout, which is at least as long as the rule lets a backend take, unless a policy sets it.
pub(super) async fn run(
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
    // Frees its buffers: a tunnel may be silent for long.
    drop((upstream, ahead));
    progress.status = Some(StatusCode::SWITCHING_PROTOCOLS);
    deadlines.start(Instant::now(), None, Duration::MAX);

    progress.bytes = begun.len() as u64;
    let _counts = (client.count_reads(&mut upload.bytes), endpoint.count_reads(&mut progress.bytes));
    let idle_limit = options.limits.tunnel_idle.max(options.timeouts.shortest().unwrap_or_default());
    // In the task of the request, each message would poll all futures around this one, and their timers.
    let copying =
        tokio::spawn(copy_both_ways(client.clone(), endpoint.clone(), options.idle.unwrap_or(idle_limit)));
    let _abort = AbortOnDrop(copying.abort_handle());
    copying.await.unwrap_or_else(|error| match error.try_into_panic() {
        Ok(panic) => resume_unwind(panic),
        // The worker is stopping, which closes the client's connection.
        Err(_) => Err(Fault::ClientGone),
    })
}

/// Copies until both sides have closed, neither sends anything, or one of them fails. Once the backend has closed, the response
/// is complete, whatever becomes of the client.
async fn copy_both_ways(client: Conn, endpoint: Conn, idle_limit: Duration) -> Result<(), Fault> {
    let relay = Relay { client: &client, endpoint: &endpoint, idle: idle_limit, resets_endpoint: false };
    relay.run().await.or_else(|broken| match broken.cause {
        _ if broken.is_endpoint_done => Ok(()),
        Cause::Client => Err(Fault::ClientGone),
        Cause::Endpoint(error) => Err(Fault::Upstream(error)),
        Cause::Idle => Err(Fault::Idle),
    })
}
