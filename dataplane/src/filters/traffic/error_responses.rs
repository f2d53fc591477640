//! The error responses of TrafficPolicies: which responses they replace, and what the client gets instead.

use std::sync::Arc;

use bytes::Bytes;
use http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use postern_config::{BackendKey, Body, ErrorAction, ErrorResponse, ErrorSource, Scheme};

use super::page_service::PageService;
use crate::backend::BackendIndex;
use crate::codec::headers::add_vary;
use crate::codec::local_reply::LocalReply;
use crate::codec::{RequestHeader, refused, target};
use crate::filters::{FilterContext, PassedFilters};

/// A compiled entry of `errorResponses`.
#[derive(Debug)]
pub(crate) struct Replacement {
    settings: ErrorResponse,
    /// The status that the client gets; `None` keeps that of the error.
    status: Option<StatusCode>,
    source: Source,
    /// Whether its policy targets the GatewayClass.
    pub(super) is_of_class: bool,
}

#[derive(Debug)]
enum Source {
    Bodies(Vec<Body>),
    Service(PageService),
    Redirect(HeaderValue),
}

/// A request whose response is an error.
pub(crate) struct FailedRequest<'a> {
    pub(crate) head: &'a RequestHeader,
    /// Has its ID, and the scheme that its client used.
    pub(crate) passed: &'a PassedFilters<'a>,
    /// The status of the error.
    pub(crate) status: StatusCode,
}

/// What the client gets in place of an error.
pub(crate) struct Page {
    status: StatusCode,
    /// The headers that describe the new body, or `Location`.
    headers: HeaderMap,
    body: Bytes,
    /// Whether `Accept` had a say in it.
    is_negotiated: bool,
    /// Whether its headers replace all of a backend's.
    is_transparent: bool,
}

impl Replacement {
    /// Compiles an entry. Returns `None` if HTTP does not allow one of its values; translation has rejected those before.
    pub(super) fn compile(
        entry: &ErrorResponse,
        is_of_class: bool,
        backend: &mut dyn FnMut(&BackendKey) -> BackendIndex,
    ) -> Option<Self> {
        let source = match &entry.action {
            ErrorAction::Bodies(bodies) => Source::Bodies(bodies.clone()),
            ErrorAction::Service { backend: key, protocol, path, headers, use_status, transparent } => {
                Source::Service(PageService::new(
                    key,
                    backend(key),
                    *protocol,
                    path,
                    headers,
                    *use_status,
                    *transparent,
                )?)
            }
            ErrorAction::Redirect(location) => {
                Source::Redirect(HeaderValue::from_bytes(location.as_bytes()).ok()?)
            }
        };
        let status = match entry.status_code {
            Some(code) => Some(StatusCode::from_u16(code).ok().filter(|it| !it.is_informational())?),
            None => matches!(source, Source::Redirect(_)).then_some(StatusCode::FOUND),
        };
        Some(Self { settings: entry.clone(), status, source, is_of_class })
    }

    /// Returns whether it replaces a response of the gateway or of a backend.
    pub(super) fn matches(&self, status: StatusCode, from: ErrorSource) -> bool {
        (self.settings.from == from || self.settings.from == ErrorSource::Any)
            && self.settings.statuses.iter().any(|range| range.contains(status.as_u16()))
    }

    /// Returns whether [`Self::page`] sends a request.
    pub(crate) fn calls_service(&self) -> bool {
        matches!(self.source, Source::Service(_))
    }

    /// Returns the page for a request. Returns `None` if the error has to stay as it is: the service has failed, or a redirect
    /// would lead to the same URL.
    pub(crate) async fn page(
        &self,
        request: &FailedRequest<'_>,
        context: &FilterContext<'_>,
    ) -> Option<Page> {
        let Source::Service(service) = &self.source else { return self.local_page(request) };
        let page = service.fetch(request, context).await?;
        Some(Page {
            status: self.status.unwrap_or(page.status),
            headers: page.headers,
            body: page.body,
            is_negotiated: true,
            is_transparent: service.is_transparent,
        })
    }

    /// Returns its action, with only the body that a request with these headers gets.
    pub(crate) fn action_for(&self, request: &HeaderMap) -> ErrorAction {
        match &self.settings.action {
            ErrorAction::Bodies(bodies) => {
                ErrorAction::Bodies(Body::choose(bodies, request).cloned().into_iter().collect())
            }
            action => action.clone(),
        }
    }

    /// Does what [`Self::page`] does without asking a service, whose page is then empty.
    pub(crate) fn local_page(&self, request: &FailedRequest<'_>) -> Option<Page> {
        let (headers, body, is_negotiated) = match &self.source {
            Source::Bodies(bodies) => {
                let Body { content_type, text } = Body::choose(bodies, &request.head.headers)?;
                let content_type = HeaderValue::from_bytes(content_type.as_bytes()).ok()?;
                let headers = HeaderMap::from_iter([(header::CONTENT_TYPE, content_type)]);
                (headers, Bytes::from_owner(Arc::<[u8]>::from(Arc::clone(text))), bodies.len() > 1)
            }
            Source::Service(_) => (HeaderMap::new(), Bytes::new(), true),
            Source::Redirect(location) => {
                let loops = |scheme| is_requested(location, request.head, scheme);
                // A stand-in may have lost the header in which a proxy reports the scheme.
                let is_stand_in = refused::fault(request.head).is_some();
                if loops(request.passed.arrival.scheme)
                    || (is_stand_in && (loops(Scheme::Https) || loops(Scheme::Http)))
                {
                    return None;
                }
                (HeaderMap::from_iter([(header::LOCATION, location.clone())]), Bytes::new(), false)
            }
        };
        let is_transparent = matches!(&self.source, Source::Service(service) if service.is_transparent);
        Some(Page {
            status: self.status.unwrap_or(request.status),
            headers,
            body,
            is_negotiated,
            is_transparent,
        })
    }
}

impl Page {
    /// Puts the page into an error response. The headers that are not about the old body stay, such as `Retry-After` and cookies.
    pub(crate) fn replace(self, reply: &mut LocalReply) {
        let headers = &mut reply.headers;
        // RFC 9110 section 15.5.17: in a 416, `Content-Range` has the length of the resource, which resumed downloads need.
        let has_range = self.status == StatusCode::RANGE_NOT_SATISFIABLE && reply.status == self.status;
        let replaces_all = self.is_transparent && !reply.is_fault;
        let is_stale = |name: &HeaderName| {
            (is_about_body(name) && !(has_range && *name == header::CONTENT_RANGE))
                || (replaces_all && *name != header::WWW_AUTHENTICATE)
        };
        for name in Vec::from_iter(headers.keys().filter(|name| is_stale(name)).cloned()) {
            headers.remove(name);
        }
        headers.extend(self.headers);
        // The page may have a status that caches store by default, and must not outlast the error.
        if !self.is_transparent {
            headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
            if self.is_negotiated {
                add_vary(headers, "Accept");
            }
        }
        (reply.status, reply.body, reply.is_of_backend) = (self.status, self.body, false);
        reply.is_page = true;
    }
}

/// Returns whether a header describes the body of a response, or how long it may be cached.
fn is_about_body(name: &HeaderName) -> bool {
    let name = name.as_str();
    name.starts_with("content-")
        || name.ends_with("cache-control")
        || matches!(name, "etag" | "last-modified" | "accept-ranges" | "digest" | "repr-digest" | "trailer")
        || matches!(name, "age" | "expires" | "pragma" | "surrogate-control" | "edge-control")
}

/// Returns whether a location is the URL of the request itself, to which a client would be redirected again and again.
fn is_requested(location: &HeaderValue, request: &RequestHeader, scheme: Scheme) -> bool {
    let Ok(location) = location.to_str() else { return false };
    let location = location.split('#').next().unwrap_or(location);
    let origin = format!("{}://{}", scheme.as_str(), target::authority(request));
    let path = location.strip_prefix(&origin).unwrap_or(location);
    target::path_and_query(request) == if path.is_empty() { "/" } else { path }
}
