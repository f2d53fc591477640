//! Authorization services that speak HTTP: they get a request like the client's, and allow it with the status 200.

use http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, header};
use postern_config::HttpAuthService;
use postern_config::access::HeaderList;

use super::body::{PARTIAL_BODY, SentBody};
use super::spellings::{remove_all_untrusted, remove_untrusted};
use super::{FilteredRequest, cookies};
use crate::codec::RequestHeader;
use crate::codec::forwarding::is_forwarding_header;
use crate::codec::headers::lists;
use crate::codec::identity::REAL_IP;
use crate::codec::local_reply::LocalReply;
use crate::codec::sanitize::{remove_header, set_header};
use crate::filters::callout::{Callout, CalloutResponse};

#[derive(Debug)]
pub(super) struct HttpService {
    path_prefix: String,
    /// Headers of the request that it gets.
    pub(super) request_headers: HeaderList,
    /// Whether those are all headers.
    gets_all: bool,
    /// Headers of its response that the backend gets.
    pub(super) response_headers: HeaderList,
}

impl HttpService {
    pub(super) fn new(settings: &HttpAuthService) -> Self {
        // HTTPAuthConfig.allowedHeaders: these "must always be sent to the authorization server, regardless of this
        // setting". The first two are not those of the request's headers.
        let always = ["host", "content-length", "authorization", "via"];
        let listed =
            settings.request_headers.iter().map(String::as_str).filter(|name| !always.contains(name));
        // `Via` is sent because the service may be behind this gateway itself.
        let request_headers = HeaderList::new(listed.chain(["authorization", "via"]));
        Self {
            path_prefix: settings.path_prefix.clone(),
            request_headers,
            gets_all: settings.request_headers.iter().any(|name| name == "*"),
            response_headers: HeaderList::new(&settings.response_headers),
        }
    }

    pub(super) fn request(&self, request: &FilteredRequest<'_>, body: SentBody) -> Callout {
        let from = &*request.head;
        let mut head =
            head_for_service(request, from.method.clone(), |name| self.request_headers.contains(name));
        // Firewalls take this header for the client's address, and a trusted proxy may have passed on the client's own claim.
        if self.gets_all
            && head.headers.contains_key(REAL_IP)
            && let Ok(address) = HeaderValue::try_from(request.arrival.client.ip.to_string().into_bytes())
        {
            set_header(&mut head, &REAL_IP, address);
        }
        match body.is_partial {
            Some(true) => set_header(&mut head, &PARTIAL_BODY, HeaderValue::from_static("true")),
            Some(false) => set_header(&mut head, &PARTIAL_BODY, HeaderValue::from_static("false")),
            None => remove_header(&mut head, &PARTIAL_BODY),
        }
        // They say how the client has spelled the request.
        head.extensions_mut().clone_from(&from.extensions);
        let target = request.rewrites.path_and_query(from);
        // Many servers answer `OPTIONS *` with 200 before any code of the service runs. As a path, it is up to the service.
        let slash = if target.starts_with('/') { "" } else { "/" };
        Callout {
            head,
            host: request.rewrites.host(from).to_owned(),
            path_and_query: format!("{}{slash}{target}", self.path_prefix),
            body: body.bytes,
            asks_for: None,
        }
    }

    /// Follows the decision that the filter `id` has asked for. Returns the service's response if it denies the request.
    ///
    /// HTTPExternalAuthFilter.protocol: "each backend must respond with a `200` status code in on a successful
    /// authorization. Any other code is considered an authorization failure."
    pub(super) fn decide(
        &self,
        id: usize,
        response: CalloutResponse,
        request: &mut FilteredRequest<'_>,
    ) -> Result<Option<LocalReply>, String> {
        let CalloutResponse { status, headers, body, .. } = response;
        match status.as_u16() {
            200 => {}
            _ if is_denial(status) => {
                return Ok(Some(LocalReply::denied(status, headers, body, &request.head.headers)));
            }
            _ => return Err(format!("the status is {status}, and only 200 allows a request")),
        }
        keep_cookies(id, &headers, self.request_headers.contains(&header::COOKIE), request);
        if self.response_headers.is_empty() {
            // "If this list is empty, then no headers are to be copied from the authorization response." Before v1.7.1 all were,
            // so a backend may trust that the service has replaced them: it must not get the client's in their place.
            for name in headers.keys().filter(|name| could_describe_client(name)) {
                // Many services echo the request ID. What the gateway has set itself is not the client's.
                if !request.identity().is_some_and(|identity| identity.sets(name)) {
                    remove_untrusted(request, name);
                }
            }
        }
        copy_response_headers(&self.response_headers, &headers, request);
        Ok(None)
    }
}

/// Returns whether the client gets a service's response: a client error, or a redirect, which leads to a login page. With 304, a
/// browser would show what it has cached.
pub(super) fn is_denial(status: StatusCode) -> bool {
    status.is_client_error() || status.is_redirection() && status != StatusCode::NOT_MODIFIED
}

/// Keeps the cookies of a response that allows a request for the client. `got_cookies` says whether the service got the request's.
pub(super) fn keep_cookies(
    id: usize,
    response: &HeaderMap,
    got_cookies: bool,
    request: &mut FilteredRequest<'_>,
) {
    if !is_named_by_connection(response, &header::SET_COOKIE) {
        cookies::keep(id, response, (!got_cookies).then_some(&request.head.headers), request.extensions);
    }
}

/// Replaces the `listed` headers of a request by those of the service's response.
pub(super) fn copy_response_headers(
    listed: &HeaderList,
    response: &HeaderMap,
    request: &mut FilteredRequest<'_>,
) {
    // All are removed first, since two names in the list may be spellings of each other.
    remove_all_untrusted(request, listed);
    for name in
        response.keys().filter(|name| listed.contains(name) && !is_named_by_connection(response, name))
    {
        for value in response.get_all(name) {
            // Appending fails only for invalid names.
            let _ = request.head.append_header(name.clone(), value.clone());
        }
    }
}

/// HTTPAuthConfig.allowedResponseHeaders: "Headers named by the authorization response's `Connection` header MUST also be rejected."
fn is_named_by_connection(headers: &HeaderMap, name: &HeaderName) -> bool {
    lists(headers, header::CONNECTION, name.as_str().as_bytes())
}

/// Returns whether a header of the service's response could be meant for the backend. The others are about the response itself, and
/// the request needs its own of these names, or they are forwarding headers, which the gateway has set.
fn could_describe_client(name: &HeaderName) -> bool {
    !(HttpAuthService::is_control_header(name.as_str())
        || name.as_str().starts_with("content-")
        || [header::DATE, header::VIA].contains(name)
        || is_forwarding_header(name))
}

/// Starts the head for a service, with the headers of a request that it `gets`, and those in which the gateway names the client.
pub(super) fn head_for_service(
    request: &FilteredRequest<'_>,
    method: Method,
    gets: impl Fn(&HeaderName) -> bool,
) -> RequestHeader {
    let mut head = RequestHeader::build(method, b"/", None).expect("a valid target");
    // Over HTTP/2, the client may have split its cookies.
    head.set_version(request.head.version);
    let is_own = |name| request.identity().is_some_and(|identity| identity.sets(name));
    for (name, value) in request.head.headers.iter().filter(|(name, _)| gets(name) || is_own(name)) {
        // Appending fails only for invalid names.
        let _ = head.append_header(name.clone(), value.clone());
    }
    head
}
