//! The client of the API server, with metrics of its requests.

mod connector;
mod decodable;
pub mod kubeconfig;
mod limits;
mod proxy;
pub(crate) mod target;

use std::task::{Context, Poll};

pub use decodable::decodable;
use futures::FutureExt;
use futures::future::BoxFuture;
use http::{Request, Response};
use kube::config::Kubeconfig;
use kube::{Client, Config};
pub use limits::limited;
use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use tower::{BoxError, Service};

use crate::telemetry::{RequestLabels, Telemetry};

/// Creates a client of the cluster that this pod runs in, or of the one in KUBECONFIG. [`crate::Operator::start`] adds deadlines
/// and retries to it.
///
/// Fails when there is no cluster, or its credentials or proxy are not usable.
pub async fn client(telemetry: &Telemetry) -> Result<Client, BoxError> {
    let loaded = async { kubeconfig::config(Kubeconfig::read()?, None).await };
    let mut config = loaded.await.or_else(|of_kubeconfig| {
        Config::incluster()
            .map_err(|of_pod| format!("in a pod: {of_pod}; with a kubeconfig: {of_kubeconfig}"))
    })?;
    config.apply_debug_overrides();
    let inner = connector::transport(&config)?;
    let host = config.cluster_url.authority().map(ToString::to_string).unwrap_or_default();
    Ok(Client::new(Counted { inner, host, telemetry: telemetry.clone() }, config.default_namespace))
}

/// Counts requests by their response code.
struct Counted<S> {
    inner: S,
    host: String,
    telemetry: Telemetry,
}

impl<S, In, Out> Service<Request<In>> for Counted<S>
where
    S: Service<Request<In>, Response = Response<Out>>,
    S::Future: Send + 'static,
{
    type Response = S::Response;
    type Error = S::Error;
    type Future = BoxFuture<'static, Result<S::Response, S::Error>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), S::Error>> {
        self.inner.poll_ready(cx)
    }

    fn call(&mut self, request: Request<In>) -> Self::Future {
        // `<error>` is client-go's label for requests without a response.
        let labels = RequestLabels {
            code: "<error>".into(),
            host: self.host.clone(),
            method: request.method().to_string(),
        };
        let mut pending = Pending { labels, requests: self.telemetry.requests.clone() };
        let answer = self.inner.call(request);
        async move {
            let response = answer.await?;
            pending.answered(response.status().as_str());
            Ok(response)
        }
        .boxed()
    }
}

/// A request that is counted when it is dropped, so that one whose deadline has passed is counted as well.
struct Pending {
    labels: RequestLabels,
    requests: Family<RequestLabels, Counter>,
}

impl Pending {
    fn answered(&mut self, code: &str) {
        self.labels.code = code.into();
    }
}

impl Drop for Pending {
    fn drop(&mut self) {
        self.requests.get_or_create(&self.labels).inc();
    }
}

#[cfg(test)]
mod tests {
    use http::{Method, StatusCode};

    use super::*;

    #[tokio::test]
    async fn api_requests_are_counted_by_response_code() {
        let telemetry = Telemetry::default();
        let inner = tower::service_fn(async |request: Request<bool>| match request.into_body() {
            true => Response::builder().status(StatusCode::CONFLICT).body(()).map_err(|_| "odd"),
            false => Err("broken"),
        });
        let mut counted = Counted { inner, host: "10.96.0.1:443".into(), telemetry: telemetry.clone() };
        for (method, is_answered) in [(Method::PATCH, true), (Method::PATCH, true), (Method::GET, false)] {
            let request = Request::builder().method(method).body(is_answered).expect("a request");
            assert_eq!(counted.call(request).await.is_ok(), is_answered);
        }
        drop(counted.call(Request::put("/").body(true).expect("a request")));
        let text = telemetry.text();
        for line in [
            r#"rest_client_requests_total{code="409",host="10.96.0.1:443",method="PATCH"} 2"#,
            r#"rest_client_requests_total{code="<error>",host="10.96.0.1:443",method="GET"} 1"#,
            r#"rest_client_requests_total{code="<error>",host="10.96.0.1:443",method="PUT"} 1"#,
        ] {
            assert!(text.lines().any(|it| it == line), "{text}");
        }
    }
}
