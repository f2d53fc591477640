//! Forward authentication: the service gets a GET for a fixed path that describes the request, and allows it with any 2xx status.

use bytes::Bytes;
use http::{HeaderMap, HeaderName, HeaderValue, Method, header};
use postern_config::access::HeaderList;
use postern_config::{ForwardAuth, HttpAuthService, SignIn};

use super::http_service::{copy_response_headers, head_for_service, is_denial, keep_cookies};
use super::{FilteredRequest, sent_headers, sign_in};
use crate::backend::Backend;
use crate::codec::fault::Fault;
use crate::codec::forwarding::is_forwarding_header;
use crate::codec::local_reply::LocalReply;
use crate::codec::sanitize::set_header;
use crate::filters::callout::{Callout, CalloutResponse};

#[derive(Debug)]
pub(super) struct ForwardService {
    /// The `Host` of its requests, unless it is an XBackend. With the client's, a server with several sites would let the client
    /// choose which one answers.
    authority: String,
    path: String,
    /// Headers of the request that it gets; `None` stands for all.
    pub(super) request_headers: Option<HeaderList>,
    /// Headers of its response that the backend gets.
    response_headers: HeaderList,
    sign_in: Option<SignIn>,
}

/// What a client has asked for.
pub(super) struct Original {
    pub(super) scheme: &'static str,
    host: String,
    /// Path and query. It starts with a slash.
    pub(super) target: String,
}

impl ForwardService {
    pub(super) fn new(settings: &ForwardAuth) -> Self {
        // `Via` is sent because the service may be behind this gateway itself.
        let always = ["authorization", "cookie", "via"];
        Self {
            authority: settings.backend.authority(),
            path: settings.path.clone(),
            request_headers: sent_headers(&settings.request_headers, &always),
            response_headers: HeaderList::new(&settings.response_headers),
            sign_in: settings.sign_in.clone(),
        }
    }

    /// Fails if a control header would be copied into requests. Translation rejects such settings.
    pub(super) fn check(&self) -> Result<(), Fault> {
        if self.response_headers.has_control_header() { Err(Fault::InvalidRule) } else { Ok(()) }
    }

    pub(super) fn request(
        &self,
        request: &FilteredRequest<'_>,
        backend: &Backend,
    ) -> Result<Callout, String> {
        let from = &*request.head;
        let mut head = head_for_service(request, Method::GET, |name| self.gets(name));
        let original = Original::of(request);
        let (url, client) = (original.url(), request.arrival.client.ip.to_string());
        // Services differ in which of these they read, so one that was left to the client would let it describe another request.
        for (name, value) in [
            ("x-forwarded-method", from.method.as_str()),
            ("x-forwarded-proto", original.scheme),
            ("x-forwarded-host", &original.host),
            ("x-forwarded-uri", &original.target),
            // Not the list: Authelia believes its first entry, which a client behind a proxy can write.
            ("x-forwarded-for", &client),
            ("x-real-ip", &client),
            ("x-original-method", from.method.as_str()),
            ("x-original-url", &url),
            ("x-original-uri", &original.target),
            ("x-auth-request-redirect", &url),
        ] {
            let value = HeaderValue::from_bytes(value.as_bytes())
                .map_err(|_| format!("the request does not fit into {name}"))?;
            set_header(&mut head, &HeaderName::from_static(name), value);
        }
        let host =
            backend.external_hostname.as_ref().map_or_else(|| self.authority.clone(), ToString::to_string);
        Ok(Callout { head, host, path_and_query: self.path.clone(), body: Bytes::new(), asks_for: None })
    }

    /// Returns whether the service gets a header as the request has it.
    fn gets(&self, name: &HeaderName) -> bool {
        // The service would apply these to its own request, which has no body, or to its own response.
        let is_misread = || {
            *name == header::RANGE || ["content-", "if-"].iter().any(|start| name.as_str().starts_with(start))
        };
        !is_forwarding_header(name)
            && !HttpAuthService::is_control_header(name.as_str())
            && self.request_headers.as_ref().map_or_else(|| !is_misread(), |listed| listed.contains(name))
    }

    /// Follows the decision that the filter `id` has asked for. Returns the response for the client if the service denies the request.
    pub(super) fn decide(
        &self,
        id: usize,
        response: CalloutResponse,
        request: &mut FilteredRequest<'_>,
    ) -> Result<Option<LocalReply>, String> {
        let CalloutResponse { status, headers, body, .. } = response;
        match status.as_u16() {
            200..=299 => {
                keep_cookies(id, &headers, true, request);
                copy_response_headers(&self.response_headers, &headers, request);
                Ok(None)
            }
            401 => Ok(Some(match self.sign_in_page(&headers, request) {
                Some(page) => sign_in::redirect(page, &headers, &request.head.headers),
                None => LocalReply::denied(status, headers, body, &request.head.headers),
            })),
            _ if is_denial(status) => {
                Ok(Some(LocalReply::denied(status, headers, body, &request.head.headers)))
            }
            _ => Err(format!("the status is {status}, which neither allows nor denies a request")),
        }
    }

    /// Returns where a client is sent after a 401 with these headers, if it is a browser that can show a page.
    fn sign_in_page(&self, response: &HeaderMap, request: &FilteredRequest<'_>) -> Option<HeaderValue> {
        if !sign_in::is_navigation(&request.head.headers) {
            return None;
        }
        match &self.sign_in {
            Some(page) => sign_in::location(page, &Original::of(request)),
            // Authelia's endpoint for nginx leaves the redirect to the proxy.
            None => response.get(header::LOCATION).cloned(),
        }
    }
}

impl Original {
    pub(super) fn of(request: &FilteredRequest<'_>) -> Self {
        let head = &*request.head;
        let scheme = request.arrival.scheme.as_str();
        // The host that has chosen the route, in the spelling that the service's rules have. `X-Forwarded-Host` is not used: many
        // proxies pass on their client's, which could name a host that needs no login.
        let host = request.rewrites.host(head).to_ascii_lowercase().replace(".:", ":");
        let target = request.rewrites.path_and_query(head);
        // The target `*` would become a part of the host.
        let slash = if target.starts_with('/') { "" } else { "/" };
        Self { scheme, host: host.trim_end_matches('.').to_owned(), target: format!("{slash}{target}") }
    }

    pub(super) fn url(&self) -> String {
        format!("{}://{}{}", self.scheme, self.host, self.target)
    }
}
