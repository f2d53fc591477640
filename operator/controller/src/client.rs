//! The client of the API server, with metrics of its requests.

use std::error::Error;
use std::task::{Context, Poll};
use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use http::{Request, Response};
use kube::client::ClientBuilder;
use kube::client::retry::RetryPolicy;
use kube::{Client, Config};
use tower::Service;
use tower::buffer::BufferLayer;
use tower::layer::layer_fn;
use tower::retry::RetryLayer;

use crate::telemetry::{RequestLabels, Telemetry};

/// Time limit for connecting to the API server.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// How often a request is repeated that the API server refuses with 429, 503 or 504. Without it, one such answer would begin a list of
/// many pages anew. Whoever asks tries again by itself after that.
const MAX_RETRIES: u32 = 4;
/// As many as kube's client queues.
const MAX_QUEUED_REQUESTS: usize = 1024;

/// Creates a client of the cluster that this pod runs in, or of the one in KUBECONFIG.
///
/// Fails when there is neither.
pub async fn client(telemetry: &Telemetry) -> Result<Client, Box<dyn Error + Send + Sync>> {
    Ok(connect(Config::infer().await?, telemetry)?)
}

/// Creates a client with these settings.
fn connect(mut config: Config, telemetry: &Telemetry) -> kube::Result<Client> {
    config.connect_timeout = Some(CONNECT_TIMEOUT);
    // It would repeat a request for minutes, with pauses that double, and a list that began during an outage would come that late.
    config.default_retry = false;
    // Nor does it wait as long as the answer asks for: a proxy in front of the API server may name minutes.
    let retry = RetryPolicy::new(Duration::from_millis(100), Duration::from_secs(1), MAX_RETRIES, false);
    let retry = RetryLayer::new(retry.expect("the pauses are valid"));
    let host = config.cluster_url.authority().map(ToString::to_string).unwrap_or_default();
    let counted = layer_fn(|inner| Counted { inner, host: host.clone(), telemetry: telemetry.clone() });
    // To repeat a request takes a service that can be cloned.
    let shared = BufferLayer::new(MAX_QUEUED_REQUESTS);
    Ok(ClientBuilder::try_from(config)?.with_layer(&counted).with_layer(&shared).with_layer(&retry).build())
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
        let (host, method) = (self.host.clone(), request.method().to_string());
        let requests = self.telemetry.requests.clone();
        let answer = self.inner.call(request);
        async move {
            let answer = answer.await;
            // client-go's label for requests without a response.
            let code = answer.as_ref().map_or("<error>".into(), |it| it.status().as_str().to_owned());
            requests.get_or_create(&RequestLabels { code, host, method }).inc();
            answer
        }
        .boxed()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicUsize, Ordering};

    use http::{Method, StatusCode};
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn request_that_an_overloaded_api_server_refuses_is_repeated_a_few_times() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = listener.local_addr().expect("an address");
        let requests = Arc::new(AtomicUsize::new(0));
        let counted = requests.clone();
        let overloaded = axum::Router::new().fallback(move || {
            counted.fetch_add(1, Ordering::Relaxed);
            async { (StatusCode::SERVICE_UNAVAILABLE, [("Retry-After", "600")]) }
        });
        tokio::spawn(async move { axum::serve(listener, overloaded).await });

        // What `main` does, too.
        let _ = rustls::crypto::ring::default_provider().install_default();
        let authority = rcgen::generate_simple_self_signed(["api.test".to_owned()]).expect("a certificate");
        let mut config = Config::new(format!("http://{address}").parse().expect("a URL"));
        config.root_cert = Some(vec![authority.cert.der().to_vec()]);
        let client = connect(config, &Telemetry::default()).expect("a client");
        let refused = client.apiserver_version().await;
        assert!(matches!(refused, Err(kube::Error::Api(status)) if status.code == 503));
        assert_eq!(requests.load(Ordering::Relaxed), 5);
    }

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
        let text = telemetry.text();
        for line in [
            r#"rest_client_requests_total{code="409",host="10.96.0.1:443",method="PATCH"} 2"#,
            r#"rest_client_requests_total{code="<error>",host="10.96.0.1:443",method="GET"} 1"#,
        ] {
            assert!(text.lines().any(|it| it == line), "{text}");
        }
    }
}
