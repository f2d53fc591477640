//! The JSON API that the page calls. No request changes anything, and the API is not a public interface.

use std::sync::{Arc, Mutex, PoisonError};

use axum::body::Bytes;
use axum::extract::{DefaultBodyLimit, State};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use http::{StatusCode, header};
use postern_output::notice::Notice;
use serde::{Deserialize, Serialize};
use tokio::task::spawn_blocking;

use crate::cmd::ui::board::{Board, Posted, Subject};
use crate::cmd::ui::model::Model;
use crate::cmd::ui::traffic::{View, Wanted};
use crate::cmd::ui::views::details::{self, Selection};
use crate::cmd::ui::views::question::Question;
use crate::cmd::ui::views::{changes, problems, topology};

/// The largest body of a request to the API.
const MAX_BODY_BYTES: usize = 256 << 10;

/// The lock for `lint` and `diff`. They can take seconds, and a series of edits must not start one of them for each.
static ANALYSIS: Mutex<()> = Mutex::new(());
/// The lock for `replay`, separate so that a long log delays neither `lint` nor `diff`. It holds the last result and its version.
static REPLAY: Mutex<(u64, Bytes)> = Mutex::new((0, Bytes::new()));

type Shared = State<Arc<Board>>;

/// Returns the routes below `/api`.
pub fn router(board: Arc<Board>) -> Router {
    Router::new()
        .route("/api/state", post(state))
        .route("/api/topology", get(topology))
        .route("/api/lint", get(lint))
        .route("/api/diff", get(changes))
        .route("/api/replay", get(replay))
        .route("/api/route", post(route))
        .route("/api/details", post(details))
        .route("/api/traffic", post(traffic))
        .layer(DefaultBodyLimit::max(MAX_BODY_BYTES))
        .with_state(board)
}

/// The version of the data that the page already has, or 0.
#[derive(Deserialize)]
struct Known {
    version: u64,
}

/// The latest version of the page's data, and whether traffic and a replay are available.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Current<'a> {
    version: u64,
    failure: Option<Notice>,
    subject: &'a Subject,
    has_traffic: bool,
    has_replay: bool,
}

/// Responds when there is another version than the known one, or after some seconds.
async fn state(State(board): Shared, Json(known): Json<Known>) -> Response {
    let Posted { version, failure, .. } = board.next(known.version).await;
    let (has_traffic, has_replay) = (board.traffic.is_some(), board.logs.is_some());
    Json(Current { version, failure, subject: &board.subject, has_traffic, has_replay }).into_response()
}

async fn topology(State(board): Shared) -> Response {
    let model = board.current().model;
    compute(move || topology_of(&model)).await
}

/// Returns the topology as JSON, which is computed by the first call.
pub fn topology_of(model: &Model) -> Bytes {
    model.topology.get_or_init(|| encode(&topology::view(model))).clone()
}

async fn lint(State(board): Shared) -> Response {
    analyze(board, |model| model.findings.get_or_init(|| encode(&problems::view(model))).clone()).await
}

async fn changes(State(board): Shared) -> Response {
    analyze(board, |model| model.changes.get_or_init(|| encode(&changes::view(model))).clone()).await
}

async fn replay(State(board): Shared) -> Response {
    compute(move || {
        let mut last = REPLAY.lock().unwrap_or_else(PoisonError::into_inner);
        let Posted { version, model, .. } = board.current();
        if last.0 != version {
            *last = (version, encode(&board.logs.as_ref().map(|logs| logs.view(&model))));
        }
        last.1.clone()
    })
    .await
}

async fn route(State(board): Shared, Json(question): Json<Question>) -> Response {
    compute(move || encode(&question.answer(&board.current().model))).await
}

async fn details(State(board): Shared, Json(selection): Json<Selection>) -> Response {
    compute(move || encode(&details::view(&board.current().model.input, &selection))).await
}

/// The traffic, and the problems that only data planes know.
#[derive(Serialize)]
struct Live {
    #[serde(flatten)]
    view: View,
    problems: Vec<problems::Problem>,
}

async fn traffic(State(board): Shared, Json(mut wanted): Json<Wanted>) -> Response {
    compute(move || {
        // Only the names of Gateways that are shown may get into requests to a cluster.
        let model = board.current().model;
        wanted.restrict(|gateway| model.input.translation.plans.contains_key(gateway));
        encode(&board.traffic.as_ref().map(|traffic| {
            let view = traffic.view(&wanted);
            let problems =
                traffic.unhealthy().into_iter().filter_map(|(gateway, backend, count, addresses)| {
                    problems::of_health(&model.input, &gateway, &backend, count, addresses)
                });
            Live { view, problems: problems.collect() }
        }))
    })
    .await
}

/// Runs one slow analysis at a time, each on the objects that are the latest when it starts.
async fn analyze(board: Arc<Board>, work: fn(&Model) -> Bytes) -> Response {
    compute(move || {
        let _turn = ANALYSIS.lock().unwrap_or_else(PoisonError::into_inner);
        work(&board.current().model)
    })
    .await
}

/// Responds with JSON that is computed on another thread, so that other requests do not wait for it.
async fn compute(work: impl FnOnce() -> Bytes + Send + 'static) -> Response {
    match spawn_blocking(work).await {
        Ok(json) => ([(header::CONTENT_TYPE, "application/json")], json).into_response(),
        Err(_) => {
            (StatusCode::INTERNAL_SERVER_ERROR, "postern has failed: see its terminal\n").into_response()
        }
    }
}

fn encode(view: &impl Serialize) -> Bytes {
    serde_json::to_vec(view).expect("views have only what JSON has").into()
}
