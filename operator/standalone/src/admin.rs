//! The admin endpoint of `serve`: status, configuration, metrics and readiness.

use std::io;
use std::net::SocketAddr;
use std::sync::{Arc, RwLock};

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use postern_config::{ObjectKey, SharedMap};
use serde_json::Value;
use tokio::net::TcpListener;
use tokio::sync::Mutex;

use super::data_planes::DataPlanes;
use super::held::Held;
use super::metrics;

/// The responses of the admin endpoint, replaced as a whole on every reload. They are kept as text, because JSON trees would
/// dominate the memory use of `serve`.
#[derive(Clone, Debug)]
pub struct Pages {
    /// A `List` of the objects with their statuses, as JSON.
    pub status: Bytes,
    /// The configuration of each Gateway without private keys, as JSON.
    pub config: Bytes,
    /// The metrics that belong to no data plane.
    pub metrics: Arc<str>,
    /// The response of `/readyz`.
    pub readiness: Readiness,
}

/// Whether the process should get requests.
#[derive(Clone, Copy, Debug)]
pub enum Readiness {
    /// The process should get requests.
    Ready,
    /// The port of a listener is not open.
    LacksPort,
    /// Errors make every rule fail.
    FailsEverywhere,
    /// A signal has told the process to stop.
    Stopping,
}

impl Pages {
    /// Renders the responses of the admin endpoint.
    pub fn new(
        mut status: Value,
        config: &Value,
        readiness: Readiness,
        held: &[Held],
        expiries: &SharedMap<ObjectKey, i64>,
    ) -> Self {
        if !held.is_empty() {
            status["heldBack"] = serde_json::to_value(held).expect("texts are JSON");
        }
        let text = |value| Bytes::from(serde_json::to_string_pretty(value).expect("a Value is JSON") + "\n");
        let metrics = metrics::held_back(held) + &metrics::expiries(expiries);
        Self { status: text(&status), config: text(config), metrics: metrics.into(), readiness }
    }
}

impl Default for Pages {
    fn default() -> Self {
        Self::new(Value::Null, &Value::Null, Readiness::LacksPort, &[], &SharedMap::default())
    }
}

/// The current responses of the admin endpoint, which each reload replaces.
pub type SharedPages = Arc<RwLock<Pages>>;

/// Serves `/status`, `/config`, `/metrics` and `/readyz` until the runtime ends. Returns the bound address.
///
/// Fails if the address cannot be bound.
pub async fn start(
    address: SocketAddr,
    pages: SharedPages,
    gateways: Arc<Mutex<DataPlanes>>,
) -> io::Result<SocketAddr> {
    let listener = TcpListener::bind(address).await?;
    let bound = listener.local_addr()?;
    let app = Router::new()
        .route("/status", get(|State(pages): State<SharedPages>| async move { json(current(&pages).status) }))
        .route("/config", get(|State(pages): State<SharedPages>| async move { json(current(&pages).config) }))
        .route("/readyz", get(ready))
        .route("/ready", get(ready))
        .route("/metrics", get(move |State(pages): State<SharedPages>| merged_metrics(gateways, pages)))
        .with_state(pages);
    tokio::spawn(async move { axum::serve(listener, app).await });
    Ok(bound)
}

async fn merged_metrics(gateways: Arc<Mutex<DataPlanes>>, pages: SharedPages) -> Response {
    /// The media type of OpenMetrics 1.0.0.
    const OPENMETRICS: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";
    let texts = gateways.lock().await.metrics();
    let joined = metrics::join(texts.iter().map(|(gateway, text)| (gateway.clone(), text.as_str())));
    ([(header::CONTENT_TYPE, OPENMETRICS)], format!("{}{joined}", current(&pages).metrics)).into_response()
}

async fn ready(State(pages): State<SharedPages>) -> (StatusCode, &'static str) {
    match current(&pages).readiness {
        Readiness::Ready => (StatusCode::OK, "ready\n"),
        Readiness::FailsEverywhere => (StatusCode::SERVICE_UNAVAILABLE, "every rule fails; see /status\n"),
        Readiness::LacksPort => (StatusCode::SERVICE_UNAVAILABLE, "a port is not open; see /status\n"),
        Readiness::Stopping => (StatusCode::SERVICE_UNAVAILABLE, "shutting down\n"),
    }
}

fn current(pages: &SharedPages) -> Pages {
    pages.read().expect("no writer panics").clone()
}

fn json(text: Bytes) -> Response {
    ([(header::CONTENT_TYPE, "application/json")], text).into_response()
}
