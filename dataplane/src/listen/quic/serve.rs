//! The task of an established QUIC connection, and when its client is sent away.

use std::future::pending;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use crate::http::{ConnectionContext, serve_http3};
use crate::net::quic::{Connection, NO_ERROR};
use crate::net::{Drain, Drainer, Inbound};
use crate::state::Shared;

/// How long a connection takes requests that a load balancer has sent here although this data plane is leaving.
const LATE_STAY: Duration = Duration::from_secs(1);

/// Counts a connection, and closes it however its task ends.
struct Served {
    connection: Connection,
    shared: Arc<Shared>,
}

/// Serves HTTP/3 until the connection ends.
///
/// Its GOAWAY does not wait for the drain of the port: nodes and load balancers may drop UDP flows to a pod before that.
pub(super) async fn serve(shared: Arc<Shared>, connection: Connection, inbound: Inbound, port: Drain) {
    let _served = Served::new(connection.clone(), Arc::clone(&shared));
    let (own, leaving) = (Drainer::new(), shared.leaving.drain());
    let context = Arc::new(ConnectionContext::new(Arc::clone(&shared), inbound, own.drain()));
    let retire = async {
        if leaving.has_started() || port.has_started() {
            tokio::time::sleep(LATE_STAY).await;
        }
        tokio::select! {
            biased;
            () = leaving.started() => {}
            () = port.started() => {}
        }
        own.start(shared.settings.drain);
        // The endpoint outlasts this deadline if its port reopens.
        port.deadline_elapsed().await;
        connection.close(NO_ERROR, b"");
        pending::<()>().await
    };
    tokio::select! {
        biased;
        () = retire => {}
        () = serve_http3(connection.clone(), context) => {}
    }
}

impl Served {
    fn new(connection: Connection, shared: Arc<Shared>) -> Self {
        shared.quic_connections.fetch_add(1, Relaxed);
        Self { connection, shared }
    }
}

impl Drop for Served {
    fn drop(&mut self) {
        self.connection.close(NO_ERROR, b"");
        self.shared.quic_connections.fetch_sub(1, Relaxed);
    }
}
