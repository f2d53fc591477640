//! Fetches error pages from a service, with the headers that the default backends of ingress-nginx expect.

use bytes::Bytes;
use http::uri::PathAndQuery;
use http::{HeaderName, HeaderValue, Method, StatusCode, header};
use postern_config::{AppProtocol, BackendKey};

use super::FailedRequest;
use crate::backend::BackendIndex;
use crate::codec::headers::is_hop_by_hop;
use crate::codec::{RequestHeader, refused, target, via};
use crate::filters::FilterContext;
use crate::filters::callout::{Callout, CalloutResponse};
use crate::filters::header_modifier::is_changeable;

/// A service that provides error pages.
#[derive(Debug)]
pub(super) struct PageService {
    /// The name of its backend.
    name: String,
    index: BackendIndex,
    protocol: AppProtocol,
    path: PathAndQuery,
    /// Headers that replace those of the request to it. An empty one is not sent.
    headers: Vec<(HeaderName, HeaderValue)>,
    /// Whether the client gets its status.
    uses_status: bool,
    /// Whether it gets more of the request, and the client all of its headers.
    pub(super) is_transparent: bool,
}

impl PageService {
    /// Returns `None` if the path cannot be requested, or a header cannot be sent.
    pub(super) fn new(
        key: &BackendKey,
        index: BackendIndex,
        protocol: AppProtocol,
        path: &str,
        headers: &[postern_config::HeaderValue],
        uses_status: bool,
        is_transparent: bool,
    ) -> Option<Self> {
        let path = Some(path).filter(|path| path.starts_with('/'))?.parse().ok()?;
        let header = |it: &postern_config::HeaderValue| {
            let name = HeaderName::try_from(&it.name).ok().filter(is_changeable)?;
            Some((name, HeaderValue::from_bytes(it.value.trim_ascii().as_bytes()).ok()?))
        };
        let headers = headers.iter().map(header).collect::<Option<_>>()?;
        Some(Self { name: key.to_string(), index, protocol, path, headers, uses_status, is_transparent })
    }

    /// Returns the page for an error, with the status and the headers that the client gets. Returns `None` if the service fails or
    /// exceeds the limits of callouts. Unless its status is used, that has to be 200 or the status of the error.
    pub(super) async fn fetch(
        &self,
        request: &FailedRequest<'_>,
        context: &FilterContext<'_>,
    ) -> Option<CalloutResponse> {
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
        let is_page = match self.uses_status {
            true => !response.status.is_informational(),
            false => response.status == StatusCode::OK || response.status == request.status,
        };
        if !is_page {
            tracing::debug!(backend = self.name, status = response.status.as_u16(), "no error page");
            return None;
        }
        let status = if self.uses_status { response.status } else { request.status };
        let described = response
            .headers
            .iter()
            .filter(|(name, _)| is_passed_on(name, status) || (self.is_transparent && is_end_to_end(name)));
        let headers = described.map(|(name, value)| (name.clone(), value.clone())).collect();
        Some(CalloutResponse { status, headers, ..response })
    }

    /// Builds the request. The service may belong to another team, so by default it gets no credentials and cookies.
    /// Returns `None` if the client's request has passed this gateway too often, or may have.
    fn callout(&self, request: &FailedRequest<'_>) -> Option<Callout> {
        let (from, mut head) = (request.head, RequestHeader::build(Method::GET, b"/", None).ok()?);
        let mut path_and_query = self.path.to_string();
        if self.is_transparent {
            copy_request(request, &mut head)?;
            if let Some(query) = from.uri.query() {
                path_and_query.push(if self.path.query().is_some() { '&' } else { '?' });
                path_and_query.push_str(query);
            }
        }
        head.insert_header("x-code", request.status.as_str()).ok()?;
        head.insert_header("x-original-uri", target::path_and_query(from).as_bytes()).ok()?;
        for accept in from.headers.get_all(header::ACCEPT) {
            head.append_header(header::ACCEPT, accept).ok()?;
            head.append_header("x-format", accept).ok()?;
        }
        if let Some((name, id)) = request.passed.identity().and_then(|identity| identity.id.as_ref()) {
            head.insert_header(name, id).ok()?;
        }
        for (name, value) in &self.headers {
            match value.is_empty() {
                true => _ = head.remove_header(name),
                false => head.insert_header(name, value).ok()?,
            }
        }
        // The service may be behind this gateway itself, and `Via` ends such a loop.
        if refused::may_lack_via(from) {
            return None;
        }
        via::check(&from.headers).ok()?;
        for earlier in from.headers.get_all(header::VIA) {
            head.append_header(header::VIA, earlier).ok()?;
        }
        head.append_header(header::VIA, via::entry(from.version)).ok()?;
        Some(Callout {
            head,
            host: target::without_userinfo(target::authority(from)).to_owned(),
            path_and_query,
            body: Bytes::new(),
            asks_for: Some(request.status),
        })
    }
}

/// Copies the method and the headers of a request. Until it has reached its backendRef, it may still have credentials for a guard
/// of the Gateway, which no tenant may learn. Those for the backend are marked as sensitive.
fn copy_request(
    FailedRequest { head: from, passed, .. }: &FailedRequest<'_>,
    to: &mut RequestHeader,
) -> Option<()> {
    if !matches!(from.method, Method::HEAD | Method::CONNECT | Method::TRACE) {
        to.set_method(from.method.clone());
    }
    for (name, value) in &from.headers {
        let is_copied = match name.as_str() {
            "accept-language" | "user-agent" | "x-request-id" => true,
            // Those that are set later, and those with which the response would not be the whole page.
            "accept" | "via" | "x-format" | "host" | "expect" | "range" => false,
            other => passed.backend_ref.is_some() && is_end_to_end(name) && !other.starts_with("if-"),
        };
        if is_copied && !value.is_sensitive() {
            to.append_header(name, value).ok()?;
        }
    }
    to.insert_header("x-forwarded-for", passed.arrival.client.ip.to_string()).ok()
}

fn is_end_to_end(name: &HeaderName) -> bool {
    !is_hop_by_hop(name)
        && !matches!(name.as_str(), "content-length" | "transfer-encoding" | "trailer" | "date")
}

/// Returns whether the client gets a header of the service's response: only those that describe the page, or where it is.
fn is_passed_on(name: &HeaderName, status: StatusCode) -> bool {
    (name.as_str().starts_with("content-") && *name != header::CONTENT_LENGTH)
        || (status.is_redirection() && *name == header::LOCATION)
}
