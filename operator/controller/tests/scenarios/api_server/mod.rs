//! An unreliable API server: one that denies what it has, goes silent, or is overloaded.

mod access_policies;
mod discovery;
mod foreign_guards;
mod namespaces;
pub mod order;
mod overload;
mod own_kinds;
mod silence;
mod undecodable;

use std::convert::Infallible;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use futures::{future, stream};
use http::header::RETRY_AFTER;
use http::{Request, Response, StatusCode};
use http_body_util::{BodyExt, StreamBody};
use hyper::body::Frame;
use kube::Client;
use kube::client::Body;
use postern_controller_support::{Answer, Cluster, failure};
use postern_translate::snapshot::Hosts;
use tokio::time::sleep;

use super::{Running, SHOP, start_with};

/// What happens to a request in place of its usual response.
#[derive(Clone, Copy)]
enum Fault {
    /// An error that names no object.
    Refused(StatusCode),
    /// 429 with so many seconds in `Retry-After`.
    Throttled(u64),
    /// The usual response, after this time.
    Slow(Duration),
    /// No response at all.
    Silent,
    /// The head of a response, whose body never comes.
    SilentBody,
}

/// Chooses the fault for a request, by `METHOD PATH?QUERY`.
type Rule = Box<dyn FnMut(&str) -> Option<Fault> + Send>;

/// A cluster with [`SHOP`] and its CRDs, behind a proxy that a test controls.
struct Unreliable {
    cluster: Cluster,
    rule: Arc<Mutex<Rule>>,
}

impl Unreliable {
    fn new() -> Self {
        let cluster = Cluster::default();
        cluster.serve_crds();
        cluster.put(SHOP);
        Self { cluster, rule: Arc::new(Mutex::new(Box::new(|_| None))) }
    }

    /// Applies a rule to all further requests.
    fn fail(&self, rule: impl FnMut(&str) -> Option<Fault> + Send + 'static) {
        *self.rule.lock().expect("no rule panics") = Box::new(rule);
    }

    /// Answers all further requests as usual.
    fn recover(&self) {
        self.fail(|_| None);
    }

    fn client(&self) -> Client {
        let (cluster, rule) = (self.cluster.clone(), self.rule.clone());
        let service = tower::service_fn(move |request: Request<Body>| {
            let line = format!("{} {}", request.method(), request.uri());
            let fault = rule.lock().expect("no rule panics")(&line);
            answer(cluster.clone(), request, fault)
        });
        Client::new(service, "default")
    }

    /// Starts an operator that leads.
    fn start(&self) -> Running {
        start_with(&self.cluster, self.client(), "example.com/postern:1", Hosts::default())
    }
}

async fn answer(
    cluster: Cluster,
    request: Request<Body>,
    fault: Option<Fault>,
) -> Result<Answer, Infallible> {
    match fault {
        None => {}
        Some(Fault::Refused(code)) => return Ok(failure(code, "a fault of the test")),
        Some(Fault::Throttled(seconds)) => return Ok(too_many_requests(seconds)),
        Some(Fault::Slow(time)) => sleep(time).await,
        Some(Fault::Silent) => future::pending().await,
        Some(Fault::SilentBody) => {
            let body = StreamBody::new(stream::pending::<Result<Frame<Bytes>, Infallible>>());
            return Ok(Response::new(body.boxed()));
        }
    }
    cluster.answer(request).await
}

/// Returns 429 with `Retry-After`.
pub fn too_many_requests(seconds: u64) -> Answer {
    let mut answer = failure(StatusCode::TOO_MANY_REQUESTS, "a fault of the test");
    answer.headers_mut().insert(RETRY_AFTER, seconds.into());
    answer
}

/// Returns whether a path, or a line that ends with one, asks for the API groups or for the kinds of an API version.
pub fn is_discovery(path: &str) -> bool {
    path.ends_with("/api/v1")
        || path.ends_with("/apis")
        || path.split_once("/apis/").is_some_and(|(_, rest)| rest.split('/').count() == 2)
}

/// Returns the value of a metric with its labels, if it is exported.
fn metric(running: &Running, name: &str) -> Option<f64> {
    running.telemetry.text().lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok())
}

async fn pass(seconds: u64) {
    sleep(Duration::from_secs(seconds)).await;
}
