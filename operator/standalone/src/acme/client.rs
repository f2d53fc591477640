//! The HTTPS client for an ACME server, with limits on its responses.

use std::error::Error as StdError;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::future::BoxFuture;
use http::header::{CONTENT_TYPE, RETRY_AFTER};
use http::{HeaderValue, Request};
use http_body_util::{BodyExt, Limited};
use hyper::body::Bytes;
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client as Pool;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use instant_acme::{BodyWrapper, BytesResponse, Error, HttpClient};
use k8s_openapi::jiff::fmt::rfc2822::DateTimeParser;
use postern_common::lock;
use rustls::{ClientConfig, RootCertStore};

use super::schedule::{Seconds, now};

const MAX_RESPONSE_SIZE: usize = 1 << 20;
const MAX_RETRY_AFTER: Duration = Duration::from_secs(48 * 3600);

type Cause = Box<dyn StdError + Send + Sync>;

/// A client that sends nothing in cleartext and follows no redirect. It has no timeout, since each whole exchange has one.
#[derive(Clone)]
pub(super) struct Client {
    pool: Pool<HttpsConnector<HttpConnector>, BodyWrapper<Bytes>>,
    /// The `Retry-After` of the last refusal, which instant-acme does not pass on.
    retry_after: Arc<Mutex<Option<Seconds>>>,
}

impl Client {
    /// Creates a client that trusts these CAs.
    pub(super) fn new(roots: Arc<RootCertStore>) -> Self {
        let tls = ClientConfig::builder().with_root_certificates(roots).with_no_client_auth();
        let connector = HttpsConnectorBuilder::new().with_tls_config(tls).https_only().enable_http1().build();
        Self { pool: Pool::builder(TokioExecutor::new()).build(connector), retry_after: Arc::default() }
    }

    /// Returns how long the server has asked us to wait, if it has refused a request since the last call.
    pub(super) fn take_retry_after(&self) -> Option<Seconds> {
        lock(&self.retry_after).take()
    }

    async fn send(self, request: Request<BodyWrapper<Bytes>>) -> Result<BytesResponse, Cause> {
        let (mut parts, body) = self.pool.request(request).await?.into_parts();
        let wait = parts.headers.remove(RETRY_AFTER).and_then(|value| retry_after(&value, now()));
        if let Some(wait) = wait {
            // instant-acme adds `Retry-After` to the current time without a check, so it gets the bounded value.
            parts.headers.insert(RETRY_AFTER, HeaderValue::from(wait));
        }
        if !parts.status.is_success() {
            *lock(&self.retry_after) = wait;
            let kind = parts.headers.get(CONTENT_TYPE).and_then(|value| value.to_str().ok());
            if !kind.is_some_and(|kind| kind.contains("json")) {
                return Err(format!("the response is {}", parts.status).into());
            }
        }
        let body = Limited::new(body, MAX_RESPONSE_SIZE).collect().await?.to_bytes();
        Ok(BytesResponse { parts, body: Box::new(body) })
    }
}

impl HttpClient for Client {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> BoxFuture<'static, Result<BytesResponse, Error>> {
        let (client, url) = (self.clone(), request.uri().to_string());
        Box::pin(async move {
            client.send(request).await.map_err(|error| {
                Error::Other(format!("the request to {url} failed: {}", root_cause(&*error)).into())
            })
        })
    }
}

fn root_cause(error: &(dyn StdError + 'static)) -> String {
    error.source().map_or_else(|| error.to_string(), root_cause)
}

fn retry_after(value: &HeaderValue, now: Seconds) -> Option<Seconds> {
    let text = value.to_str().ok()?;
    let until_date = || Some(DateTimeParser::new().parse_timestamp(text).ok()?.as_second() - now);
    let wait: Seconds = text.parse().ok().or_else(until_date)?;
    Some(wait.clamp(0, MAX_RETRY_AFTER.as_secs().cast_signed()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_after_is_a_bounded_number_or_date() {
        let wait = |text| retry_after(&HeaderValue::from_static(text), 60);
        assert_eq!(wait("120"), Some(120));
        assert_eq!(wait("Thu, 01 Jan 1970 00:10:00 GMT"), Some(540));
        assert_eq!(wait("9223372036854775807"), Some(48 * 3600));
        assert_eq!(wait("soon"), None);
    }
}
