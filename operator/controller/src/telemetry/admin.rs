//! The admin endpoints: metrics, and the probes of liveness and readiness.

use axum::Router;
use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use axum::routing::get;
use hyper_util::rt::{TokioExecutor, TokioIo};
use hyper_util::server::conn::auto;
use hyper_util::service::TowerToHyperService;
use tokio::net::TcpListener;
use tokio::task::JoinSet;

use super::Telemetry;
use crate::unauthenticated::{PendingConnections, accept_within};

/// Maximum number of connections. Anybody in the cluster can open some and hold them, and would use up the file descriptors.
const MAX_CONNECTIONS: usize = 64;
/// The media type of `/metrics`, from OpenMetrics 1.0.0, section "Content type".
const OPENMETRICS: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";

/// Serves `/metrics`, `/healthz` and `/readyz` until the runtime ends. `is_ready` says whether all objects have been listed and
/// translated.
pub async fn serve(
    listener: TcpListener,
    telemetry: Telemetry,
    is_ready: impl Fn() -> bool + Clone + Send + Sync + 'static,
) {
    let readyz = move || async move {
        match is_ready() {
            true => (StatusCode::OK, "ready\n"),
            false => {
                (StatusCode::SERVICE_UNAVAILABLE, "the operator has not finished reading the cluster yet\n")
            }
        }
    };
    let metrics =
        move || async move { ([(header::CONTENT_TYPE, OPENMETRICS)], telemetry.text()).into_response() };
    let app = Router::new()
        .route("/healthz", get(|| async { "ok\n" }))
        .route("/readyz", get(readyz))
        .route("/metrics", get(metrics));
    accept(listener, app).await;
}

/// Serves connections. At the limit, the client with the most loses its oldest one to the newcomer.
async fn accept(listener: TcpListener, app: Router) {
    let open = PendingConnections::new(MAX_CONNECTIONS);
    let mut connections = JoinSet::new();
    loop {
        let (stream, client) = accept_within(&listener, &mut connections, MAX_CONNECTIONS).await;
        let (mut place, service) = (open.add(client.ip()), TowerToHyperService::new(app.clone()));
        connections.spawn(async move {
            let server = auto::Builder::new(TokioExecutor::new());
            tokio::select! {
                // A failed request is not logged here: the client reports it.
                _ = server.serve_connection(TokioIo::new(stream), service) => {}
                () = place.evicted() => {}
            }
        });
    }
}
