//! Authorization services that speak HTTP: they get a request like the client's, and allow it with the status 200.

use bytes::Bytes;
use http::{HeaderName, header};
use postern_config::HttpAuthService;

use super::{FilteredRequest, names};
use crate::codec::RequestHeader;
use crate::codec::headers::is_hop_by_hop;
use crate::codec::local_reply::LocalReply;
use crate::codec::sanitize::remove_header;
use crate::filters::callout::{Callout, CalloutResponse};
use crate::filters::header_modifier::is_changeable;

#[derive(Debug)]
pub(super) struct HttpService {
    path_prefix: String,
    /// Headers of the request that it gets.
    request_headers: Vec<HeaderName>,
    /// Headers of its response that the backend gets; `None` stands for all.
    response_headers: Option<Vec<HeaderName>>,
}

impl HttpService {
    pub(super) fn new(settings: &HttpAuthService) -> Self {
        let mut request_headers = names(&settings.request_headers).unwrap_or_default();
        // HTTPAuthConfig.allowedHeaders: these "must always be sent to the authorization server, regardless of this
        // setting". The first two are not those of the request's headers.
        let always = [header::HOST, header::CONTENT_LENGTH, header::AUTHORIZATION, header::VIA];
        request_headers.retain(|name| !always.contains(name));
        // `Via` is sent because the service may be behind this gateway itself.
        request_headers.extend([header::AUTHORIZATION, header::VIA]);
        Self {
            path_prefix: settings.path_prefix.clone(),
            request_headers,
            response_headers: names(&settings.response_headers),
        }
    }

    pub(super) fn request(&self, request: &FilteredRequest<'_>, body: Bytes) -> Callout {
        let from = &*request.head;
        let mut head = RequestHeader::build(from.method.clone(), b"/", None).expect("a valid target");
        // Over HTTP/2, the client may have split its cookies.
        head.set_version(from.version);
        for name in &self.request_headers {
            for value in from.headers.get_all(name) {
                // Appending fails only for invalid names.
                let _ = head.append_header(name.clone(), value.clone());
            }
        }
        let target = request.rewrites.path_and_query(from);
        // Many servers answer `OPTIONS *` with 200 before any code of the service runs. As a path, it is up to the service.
        let slash = if target.starts_with('/') { "" } else { "/" };
        Callout {
            head,
            host: request.rewrites.host(from).to_owned(),
            path_and_query: format!("{}{slash}{target}", self.path_prefix),
            body,
        }
    }

    /// Follows the service's decision. Returns its response if it denies the request.
    ///
    /// HTTPExternalAuthFilter.protocol: "each backend must respond with a `200` status code in on a successful
    /// authorization. Any other code is considered an authorization failure." Redirects lead to login pages. What is neither
    /// that nor a client error is no decision that the client could act on.
    pub(super) fn decide(
        &self,
        response: CalloutResponse,
        request: &mut FilteredRequest<'_>,
    ) -> Result<Option<LocalReply>, String> {
        let CalloutResponse { status, headers, body, .. } = response;
        match status.as_u16() {
            200 => {}
            300..=499 => return Ok(Some(LocalReply::denied(status, headers, body, &request.head.headers))),
            _ => return Err(format!("the status is {status}, and only 200 allows a request")),
        }
        let copied: Vec<HeaderName> = match &self.response_headers {
            Some(names) => names.clone(),
            None => headers.keys().filter(|name| !describes_response(name)).cloned().collect(),
        };
        for name in &copied {
            remove_header(request.head, name);
            for value in headers.get_all(name) {
                let _ = request.head.append_header(name.clone(), value.clone());
            }
        }
        Ok(None)
    }
}

/// Returns whether a header is about the response that it stands in. HTTPAuthConfig.allowedResponseHeaders: "If this list is
/// empty, then all headers from the authorization server except Authority or Host must be copied." That cannot mean those,
/// since they would describe the client's body wrongly.
fn describes_response(name: &HeaderName) -> bool {
    !is_changeable(name)
        || is_hop_by_hop(name)
        || *name == header::VIA
        || name.as_str().starts_with("content-")
}
