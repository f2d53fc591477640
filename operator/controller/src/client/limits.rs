//! The rules for every request to the API server: a deadline, a few retries, and the pauses that `Retry-After` asks for.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::FutureExt;
use http::header::RETRY_AFTER;
use http::{Request, Response, StatusCode};
use kube::Client;
use kube::client::Body;
use kube::core::Status;
use postern_common::Backoff;
use tokio::time::{Instant, sleep_until, timeout};
use tower::{BoxError, service_fn};

use super::target::{Target, Verb};
use crate::sync::lock;

/// Time limit for a response with its body, and for the head of a watch. The API server may queue a request for 15 seconds.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(20);
/// Time limit for a page of a list, which may take long in a large cluster. The API server gives up after 60 seconds.
const LIST_TIMEOUT: Duration = Duration::from_secs(65);
/// How often a request is retried after a 429, 503 or 504. Without retries, one such response would restart a list of many pages.
/// After that, the caller retries by itself.
const MAX_RETRIES: u32 = 4;
/// The pauses before the retries of a request that got a 429, 503 or 504.
const BACKOFF: Backoff =
    Backoff::new(Duration::from_millis(100), Duration::from_secs(1)).with_jitter(1.0..2.0);
/// The longest `Retry-After` that is honored. A proxy in front of the API server may name minutes.
const MAX_RETRY_AFTER: Duration = Duration::from_secs(10);
/// How late a write may be sent. A replica that has stopped leading has five seconds until another one may begin.
const MAX_WRITE_DELAY: Duration = Duration::from_secs(4);

/// Returns a client that sends its requests through `client`, with deadlines, retries and the pauses of `Retry-After`.
///
/// A 404 that does not name the missing object becomes a different error, so that no caller takes the object for deleted.
pub fn limited(client: Client) -> Client {
    let namespace = client.default_namespace().to_owned();
    let limits = Arc::new(Limits { client, paused: Mutex::default() });
    Client::new(service_fn(move |request| limits.clone().send(request).boxed()), namespace)
}

struct Limits {
    client: Client,
    /// Until when reads (`false`) or writes (`true`) of a resource wait. The pause is not for all resources, because the API
    /// server answers 429 for as long as its cache of a single one cannot be filled.
    paused: Mutex<BTreeMap<(String, bool), Instant>>,
}

impl Limits {
    async fn send(self: Arc<Self>, request: Request<Body>) -> Result<Response<Body>, BoxError> {
        let (head, body) = request.into_parts();
        let (target, body) = (Target::of(&head.method, &head.uri), body.collect_bytes().await?);
        let is_write = target.verb == Verb::Write;
        let key = (target.resource.clone(), is_write);
        let limit = if target.verb == Verb::List { LIST_TIMEOUT } else { REQUEST_TIMEOUT };
        let began = Instant::now();
        let (mut due, mut retries, mut refusal) = (began, 0, None);
        loop {
            due = lock(&self.paused).get(&key).map_or(due, |until| due.max(*until));
            if is_write && due > began + MAX_WRITE_DELAY {
                return refusal.ok_or_else(|| {
                    "the API server is overloaded and asked the operator to retry later".into()
                });
            }
            if due > began {
                sleep_until(due).await;
            }
            let request = Request::from_parts(head.clone(), Body::from(body.clone()));
            let response = timeout(limit, self.send_once(request, &target)).await;
            let response =
                response.map_err(|_| format!("the API server did not respond within {limit:?}"))??;
            if !matches!(response.status().as_u16(), 429 | 503 | 504) {
                return Ok(response);
            }
            if let Some(pause) = retry_after(&response) {
                // Leader election has its own retry period, and a pause could outlast the leadership.
                if is_write && target.resource == "coordination.k8s.io/v1/leases" {
                    return Ok(response);
                }
                lock(&self.paused).insert(key.clone(), Instant::now() + pause);
            }
            if retries == MAX_RETRIES {
                return Ok(response);
            }
            (due, refusal) = (Instant::now() + BACKOFF.delay(retries), Some(response));
            retries += 1;
        }
    }

    /// Sends a request and reads the whole response, unless that is the stream of a watch.
    async fn send_once(&self, request: Request<Body>, target: &Target) -> Result<Response<Body>, BoxError> {
        let response = self.client.send(request).await?;
        if target.verb == Verb::Watch && response.status().is_success() {
            return Ok(response);
        }
        let (head, body) = response.into_parts();
        let body = body.collect_bytes().await?;
        if head.status == StatusCode::NOT_FOUND && target.is_object && !names_an_object(&body) {
            return Err(format!("the API server does not serve `{}` at the moment", target.resource).into());
        }
        Ok(Response::from_parts(head, Body::from(body)))
    }
}

/// Returns the pause that a response asks for. Kubernetes gives it in seconds, never as a date.
fn retry_after(response: &Response<Body>) -> Option<Duration> {
    let seconds = response.headers().get(RETRY_AFTER)?.to_str().ok()?.parse().ok()?;
    Some(Duration::from_secs(seconds).min(MAX_RETRY_AFTER))
}

/// Returns whether the body of an error says which object it is about.
fn names_an_object(body: &[u8]) -> bool {
    let status = serde_json::from_slice::<Status>(body).ok();
    status.and_then(|status| status.details).is_some_and(|details| !details.name.is_empty())
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use http::Method;

    use super::*;

    /// Returns a client of a server that answers 503, and the seconds at which the server got requests.
    fn overloaded(retry_after: &'static str) -> (Client, Arc<Mutex<Vec<u64>>>) {
        let (began, times) = (Instant::now(), Arc::new(Mutex::new(Vec::new())));
        let noted = times.clone();
        let server = service_fn(move |_: Request<Body>| {
            noted.lock().expect("nothing panics here").push(began.elapsed().as_secs());
            let response =
                Response::builder().status(503).header(RETRY_AFTER, retry_after).body(Body::empty());
            std::future::ready(Ok::<_, Infallible>(response.expect("a response")))
        });
        (limited(Client::new(server, "default")), times)
    }

    async fn send(client: &Client, method: Method, path: &str) -> Option<u16> {
        let request = Request::builder().method(method).uri(path).body(Body::empty()).expect("a request");
        client.send(request).await.ok().map(|response| response.status().as_u16())
    }

    #[tokio::test(start_paused = true)]
    async fn request_that_an_overloaded_api_server_refuses_is_repeated_a_few_times() {
        let (client, times) = overloaded("600");
        assert_eq!(send(&client, Method::GET, "/api/v1/services").await, Some(503));
        assert_eq!(*times.lock().expect("nothing panics here"), [0, 10, 20, 30, 40]);

        let (client, times) = overloaded("soon");
        assert_eq!(send(&client, Method::GET, "/api/v1/services").await, Some(503));
        assert!(matches!(**times.lock().expect("nothing panics here"), [0, 0, 0, _, 1..=3]));
    }

    #[tokio::test(start_paused = true)]
    async fn write_fails_instead_of_being_sent_late_and_pauses_no_other_resource() {
        let (client, times) = overloaded("10");
        assert_eq!(send(&client, Method::PATCH, "/api/v1/namespaces/a/services/b").await, Some(503));
        assert_eq!(send(&client, Method::PATCH, "/api/v1/namespaces/c/services/d").await, None);
        assert_eq!(send(&client, Method::PATCH, "/api/v1/namespaces/a/configmaps/b").await, Some(503));
        assert_eq!(*times.lock().expect("nothing panics here"), [0, 0]);
    }
}
