//! Forward authentication as ingress-nginx does it with nginx's `auth_request`: which headers the service gets, and what the
//! client gets of its response.

use std::borrow::Cow;

use bytes::Bytes;
use http::uri::Authority;
use http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, header};
use postern_config::access::HeaderList;
use postern_config::percent::invisible_and;
use postern_config::routing::path::may_have_dot_segments;
use postern_config::{AuthRequest, HttpAuthService, Template};

use super::cache::{ResponseCache, Slot};
use super::forward::Original;
use super::http_service::{copy_response_headers, head_for_service, keep_cookies};
use super::query::encoded;
use super::spellings::with_merged_slashes;
use super::{FilteredRequest, page_url, sent_headers};
use crate::backend::Backend;
use crate::codec::attributes::Attributes;
use crate::codec::fault::Fault;
use crate::codec::forwarding::is_forwarding_header;
use crate::codec::local_reply::LocalReply;
use crate::codec::sanitize::{remove_header, set_header};
use crate::codec::{RequestHeader, target};
use crate::filters::callout::{Callout, CalloutResponse};

/// The headers from which services learn about the request, and that ingress-nginx leaves to the client. With them, a client could
/// describe another request than its own, such as one for a path that needs no login.
const NOT_FROM_CLIENTS: [&str; 5] =
    ["x-forwarded-method", "x-forwarded-scheme", "x-forwarded-uri", "x-original-uri", "x-scheme"];

#[derive(Debug)]
pub(super) struct AuthRequestService {
    settings: AuthRequest,
    /// `None` if the configured one is invalid.
    method: Option<Method>,
    /// Headers of the request that it gets; `None` stands for all.
    pub(super) request_headers: Option<HeaderList>,
    headers: Vec<(HeaderName, Template)>,
    /// Headers of its response that the backend gets.
    response_headers: HeaderList,
    cache: Option<Box<ResponseCache>>,
}

impl AuthRequestService {
    pub(super) fn new(settings: &AuthRequest) -> Self {
        // `Via` is sent because the service may be behind this gateway itself.
        let always = ["authorization", "cookie", "via"];
        let headers = settings.headers.iter().filter_map(|(name, it)| Some((name.parse().ok()?, it.clone())));
        Self {
            method: settings.method.as_deref().unwrap_or("GET").parse().ok(),
            request_headers: sent_headers(&settings.request_headers, &always),
            headers: headers.collect(),
            response_headers: HeaderList::new(&settings.response_headers),
            settings: settings.clone(),
            cache: settings.cache.as_deref().map(ResponseCache::new).map(Box::new),
        }
    }

    /// Fails if a control header would be written. Translation rejects such settings.
    pub(super) fn check(&self) -> Result<(), Fault> {
        let sets_one = self.headers.iter().any(|(name, _)| HttpAuthService::is_control_header(name.as_str()));
        match sets_one || self.response_headers.has_control_header() {
            true => Err(Fault::InvalidRule),
            false => Ok(()),
        }
    }

    pub(super) fn request(
        &self,
        request: &FilteredRequest<'_>,
        backend: &Backend,
    ) -> Result<Callout, String> {
        let from = as_routed(request)?;
        // ingress-nginx describes the request with `$scheme`.
        let attributes = Attributes { head: &from, arrival: request.arrival.at_listener() };
        let method = self.method.clone().ok_or("the method is invalid")?;
        let mut head = head_for_service(request, method, |name| self.gets(name));
        for name in NOT_FROM_CLIENTS {
            remove_header(&mut head, &HeaderName::from_static(name));
        }
        let (original, client) = (Original::of(request), request.arrival.client.ip.to_string());
        let url = format!(
            "{}://{}{}",
            attributes.arrival.scheme.as_str(),
            target::authority(&from),
            original.target
        );
        let described = [
            ("x-original-url", url.as_str()),
            ("x-original-method", from.method.as_str()),
            ("x-sent-from", "nginx-ingress-controller"),
            ("x-real-ip", &client),
            ("x-forwarded-for", &client),
            ("x-auth-request-redirect", &original.target),
        ];
        let with_method = [("x-original-uri", original.target.as_str()), ("x-scheme", original.scheme)];
        let with_method = with_method.into_iter().filter(|_| self.settings.method.is_some());
        for (name, value) in described.into_iter().chain(with_method) {
            let value = HeaderValue::from_bytes(value.as_bytes())
                .map_err(|_| format!("the request does not fit into {name}"))?;
            set_header(&mut head, &HeaderName::from_static(name), value);
        }
        for (name, template) in &self.headers {
            // A value that is too long must not look like a missing one to the service.
            let value =
                attributes.expand(template).and_then(|it| HeaderValue::from_bytes(it.trim_ascii()).ok());
            match value.ok_or_else(|| format!("the request does not fit into {name}"))? {
                value if value.is_empty() => remove_header(&mut head, name),
                value => set_header(&mut head, name, value),
            }
        }
        let path = attributes.expand(&self.settings.path).ok_or("the path for the service is too long")?;
        let host = self.host(attributes, backend)?;
        let path_and_query = encoded(&path, const { &invisible_and(b"#") });
        // Escaping leaves `..`, with which a client could have the service asked for a path that always responds with 200.
        let has_dots = |target: &str| target.split('?').next().is_some_and(may_have_dot_segments);
        if has_dots(&path_and_query) && !has_dots(&self.settings.path.sample("1")) {
            return Err("the request puts the segment `.` or `..` into the path for the service".into());
        }
        Ok(Callout { head, host, path_and_query, body: Bytes::new(), asks_for: None })
    }

    /// Returns where the response to `callout` is cached, if it is.
    pub(super) fn slot(&self, request: &FilteredRequest<'_>, callout: &Callout) -> Option<Slot<'_>> {
        let cache = self.cache.as_ref()?;
        // Such a request is asked about in two spellings, which may have the same key. The first response must not stand for both.
        if with_merged_slashes(request.rewrites.path_and_query(request.head)).is_some() {
            return None;
        }
        let from = as_routed(request).ok()?;
        cache.slot(request, Attributes { head: &from, arrival: request.arrival.at_listener() }, callout)
    }

    /// Returns whether the service gets a header as the request has it.
    fn gets(&self, name: &HeaderName) -> bool {
        !is_forwarding_header(name)
            && !HttpAuthService::is_control_header(name.as_str())
            && self.request_headers.as_ref().is_none_or(|listed| listed.contains(name))
    }

    fn host(&self, attributes: Attributes<'_>, backend: &Backend) -> Result<String, String> {
        match self.settings.host.as_ref().map_or(Some(Vec::new()), |it| attributes.expand(it)) {
            Some(host) if host.is_empty() => Ok((backend.external_hostname.as_ref())
                .map_or_else(|| self.settings.backend.authority(), ToString::to_string)),
            host => (host.filter(|it| !it.contains(&b'@')))
                .and_then(|it| Authority::try_from(it).ok())
                .map(|it| it.to_string())
                .ok_or_else(|| "the host for the service is invalid for this request".into()),
        }
    }

    /// Follows the decision that the filter `id` has asked for. Returns the response for the client if the service denies the request.
    pub(super) fn decide(
        &self,
        id: usize,
        CalloutResponse { status, headers, .. }: CalloutResponse,
        request: &mut FilteredRequest<'_>,
    ) -> Result<Option<LocalReply>, String> {
        let refusal = |fault: Fault| LocalReply {
            reason: Some("auth_denied"),
            ..LocalReply::fault(&fault, &request.head.headers)
        };
        let mut reply = match (status.as_u16(), &self.settings.sign_in) {
            (401, Some(page)) => self.redirect(page, &headers, request)?,
            (401, None) => refusal(Fault::Unauthenticated),
            (403, _) => refusal(Fault::Forbidden),
            _ => {
                keep_cookies(id, &headers, true, request);
                if !status.is_success() {
                    return Err(format!("the status is {status}, which neither allows nor denies a request"));
                }
                copy_response_headers(&self.response_headers, &self.with_values(headers), request);
                return Ok(None);
            }
        };
        let is_unknown = status == StatusCode::UNAUTHORIZED;
        let sets_cookies = self.settings.always_sets_cookies || is_unknown && self.settings.sign_in.is_some();
        for (name, _) in [(header::WWW_AUTHENTICATE, is_unknown), (header::SET_COOKIE, sets_cookies)]
            .into_iter()
            .filter(|(_, is_passed)| *is_passed)
        {
            for value in headers.get_all(&name) {
                reply.headers.append(&name, value.clone());
            }
        }
        Ok(Some(reply))
    }

    /// Returns the redirect to the sign-in page, whose template reads the listed headers from the service's response.
    fn redirect(
        &self,
        page: &Template,
        response: &HeaderMap,
        request: &FilteredRequest<'_>,
    ) -> Result<LocalReply, String> {
        let mut head = Cow::Borrowed(&*request.head);
        for name in &self.response_headers.covered(response) {
            if let Some(value) = response.get(name) {
                set_header(head.to_mut(), name, value.clone());
            }
        }
        let location = page_url::expand(page, Attributes { head: &head, ..request.attributes() });
        let location = location.map(|it| encoded(&it, const { &invisible_and(b"\\") }));
        let location = location.and_then(|it| HeaderValue::try_from(it).ok());
        let location = location.ok_or(
            "the URL of the sign-in page is empty, too long or has an invalid host for this request",
        )?;
        let headers = HeaderMap::from_iter([(header::LOCATION, location)]);
        Ok(LocalReply::denied(StatusCode::FOUND, headers, Bytes::new(), &request.head.headers))
    }

    /// Drops the listed headers that are empty, which nginx does not send to a backend.
    fn with_values(&self, mut headers: HeaderMap) -> HeaderMap {
        for name in &self.response_headers.covered(&headers) {
            if headers.get_all(name).iter().all(HeaderValue::is_empty) {
                headers.remove(name);
            }
        }
        headers
    }

    /// Returns whether a response with this status gets the service's cookies. These are the statuses of nginx's `add_header`.
    pub(super) fn sets_cookies(&self, status: StatusCode) -> bool {
        self.settings.always_sets_cookies
            || matches!(status.as_u16(), 200 | 201 | 204 | 206 | 301..=304 | 307 | 308)
    }
}

/// Returns the head with the target that the backend gets. With the client's spelling, the service could be asked about
/// `/public/../admin`.
fn as_routed<'r>(request: &'r FilteredRequest<'_>) -> Result<Cow<'r, RequestHeader>, String> {
    let Some(routed) = &request.rewrites.path_and_query else { return Ok(Cow::Borrowed(&*request.head)) };
    let mut parts = request.head.uri.clone().into_parts();
    parts.path_and_query = Some(routed.parse().map_err(|_| "the target of the request is invalid")?);
    let mut head = request.head.clone();
    head.set_uri(http::Uri::from_parts(parts).map_err(|error| error.to_string())?);
    Ok(Cow::Owned(head))
}
