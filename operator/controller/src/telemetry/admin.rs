//! The admin endpoints: metrics, and the probes of liveness and readiness.

use axum::Router;
use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use axum::routing::get;
use tokio::net::TcpListener;

use super::Telemetry;

/// OpenMetrics 1.0.0, section "Content type".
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
                (StatusCode::SERVICE_UNAVAILABLE, "the objects of the cluster have not been listed yet\n")
            }
        }
    };
    let metrics =
        move || async move { ([(header::CONTENT_TYPE, OPENMETRICS)], telemetry.text()).into_response() };
    let app = Router::new()
        .route("/healthz", get(|| async { "ok\n" }))
        .route("/readyz", get(readyz))
        .route("/metrics", get(metrics));
    // It never returns: errors of `accept` are retried.
    let _ = axum::serve(listener, app).await;
}
