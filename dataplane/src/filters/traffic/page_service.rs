//! Fetches error pages from a service, with the headers that the default backends of ingress-nginx expect.

use bytes::Bytes;
use http::uri::PathAndQuery;
use http::{HeaderMap, HeaderName, Method, StatusCode, header};
use postern_config::{AppProtocol, BackendKey};

use super::FailedRequest;
use crate::backend::BackendIndex;
use crate::codec::{RequestHeader, target, via};
use crate::filters::FilterContext;
use crate::filters::callout::Callout;

/// A service that provides error pages.
#[derive(Debug)]
pub(super) struct PageService {
    /// The name of its backend.
    name: String,
    index: BackendIndex,
    protocol: AppProtocol,
    path: PathAndQuery,
}

impl PageService {
    /// Returns `None` if the path cannot be requested.
    pub(super) fn new(
        key: &BackendKey,
        index: BackendIndex,
        protocol: AppProtocol,
        path: &str,
    ) -> Option<Self> {
        let path = Some(path).filter(|path| path.starts_with('/'))?.parse().ok()?;
        Some(Self { name: key.to_string(), index, protocol, path })
    }

    /// Returns the page for an error, with the headers that describe it. Returns `None` if the service fails, exceeds the limits of
    /// callouts, or responds with a status that is neither 200 nor that of the error.
    pub(super) async fn fetch(
        &self,
        request: &FailedRequest<'_>,
        context: &FilterContext<'_>,
    ) -> Option<(HeaderMap, Bytes)> {
        // The backends may have been renumbered since the request began.
        let backend = context.backends.get(self.index.0).filter(|it| *it.name == *self.name)?;
        let responded =
            self.callout(request)?.send(backend, self.protocol, context.caller, context.trace).await;
        let response = responded
            .inspect_err(|fault| {
                tracing::debug!(
                    backend = self.name,
                    reason = fault.reason(),
                    cause = fault.cause(),
                    "no error page"
                );
            })
            .ok()?;
        if response.status != StatusCode::OK && response.status != request.status {
            tracing::debug!(backend = self.name, status = response.status.as_u16(), "no error page");
            return None;
        }
        let described = response.headers.iter().filter(|(name, _)| is_passed_on(name));
        Some((described.map(|(name, value)| (name.clone(), value.clone())).collect(), response.body))
    }

    /// Builds the request. The service may belong to another team, so it gets none of the client's credentials and cookies.
    /// Returns `None` if the client's request has passed this gateway too often.
    fn callout(&self, request: &FailedRequest<'_>) -> Option<Callout> {
        let (from, mut head) = (request.head, RequestHeader::build(Method::GET, b"/", None).ok()?);
        head.insert_header("x-code", request.status.as_str()).ok()?;
        head.insert_header("x-original-uri", target::path_and_query(from)).ok()?;
        for accept in from.headers.get_all(header::ACCEPT) {
            head.append_header(header::ACCEPT, accept).ok()?;
            head.append_header("x-format", accept).ok()?;
        }
        if let Some((name, id)) = request.identity.and_then(|identity| identity.id.as_ref()) {
            head.insert_header(name, id).ok()?;
        }
        // The service may be behind this gateway itself, and `Via` ends such a loop.
        via::check(&from.headers).ok()?;
        for earlier in from.headers.get_all(header::VIA) {
            head.append_header(header::VIA, earlier).ok()?;
        }
        head.append_header(header::VIA, via::entry(from.version)).ok()?;
        Some(Callout {
            head,
            host: target::without_userinfo(target::authority(from)).to_owned(),
            path_and_query: self.path.to_string(),
            body: Bytes::new(),
            asks_for: Some(request.status),
        })
    }
}

/// Returns whether the client gets a header of the service's response: only those that describe the page.
fn is_passed_on(name: &HeaderName) -> bool {
    name.as_str().starts_with("content-") && *name != header::CONTENT_LENGTH
}
