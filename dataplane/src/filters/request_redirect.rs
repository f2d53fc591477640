//! RequestRedirect: responds with a redirect.

use http::{HeaderValue, StatusCode, header};
use postern_config::{PathModifier, RequestRedirect, Scheme};

use super::{FilteredRequest, HttpFilter, path};
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::codec::{raw_target, target};

#[derive(Debug)]
pub(super) struct Redirect {
    scheme: Option<Scheme>,
    hostname: Option<String>,
    port: Option<u16>,
    path: Option<PathModifier>,
    status: StatusCode,
}

impl Redirect {
    pub(super) fn new(redirect: &RequestRedirect) -> Self {
        Self {
            scheme: redirect.scheme,
            hostname: redirect.hostname.as_ref().map(ToString::to_string),
            port: redirect.port,
            path: redirect.path.clone(),
            status: StatusCode::from_u16(redirect.status_code).unwrap_or(StatusCode::FOUND),
        }
    }
}

impl HttpFilter for Redirect {
    fn request(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        // A port that belongs to the listener's scheme does not speak that of a client behind a proxy.
        let listener = request.arrival.at_listener();
        let is_of_listener = self.port.is_some_and(|port| {
            [listener.port, listener.scheme.port()].contains(&port) && port != request.arrival.port
        });
        let scheme =
            self.scheme.unwrap_or(if is_of_listener { listener.scheme } else { request.arrival.scheme });
        // HTTPRequestRedirectFilter.port: "If no port is specified, the redirect port MUST be derived using the following
        // rules: If redirect scheme is not-empty, the redirect port MUST be the well-known port associated with the redirect
        // scheme. [...] If redirect scheme is empty, the redirect port MUST be the Gateway Listener port."
        // Behind a proxy, clients reach the listener at that proxy's port.
        let port = self.port.or(self.scheme.map(Scheme::port)).unwrap_or(request.arrival.port);
        let authority = target::authority(request.head);
        let host = self.hostname.as_deref().unwrap_or_else(|| without_port(authority));
        if host.is_empty() {
            // HTTP/1.0 allows a request without a host, but there is no URL without one.
            let fault = Fault::Malformed("no Host header");
            return Some(LocalReply::fault(&fault, &request.head.headers));
        }
        let path = match &self.path {
            Some(modifier) => path::modified(request, modifier),
            // RFC 9112 section 3.3: the URL of `OPTIONS *` has an empty path.
            None if request.head.uri.path() == "*" => String::new(),
            None => path::unmodified(request),
        };
        // Clients disagree about the encoding of other bytes in a header.
        let path = raw_target::to_ascii(&path);
        let scheme_text = scheme.as_str();
        let url = match port == scheme.port() {
            true => format!("{scheme_text}://{host}{path}"),
            false => format!("{scheme_text}://{host}:{port}{path}"),
        };
        let mut reply = LocalReply::new(self.status);
        // Everything in it was part of a valid request or configuration.
        reply.headers.insert(header::LOCATION, HeaderValue::try_from(url.into_bytes()).ok()?);
        Some(reply)
    }
}

fn without_port(authority: &str) -> &str {
    match authority.rsplit_once(':') {
        Some((host, port)) if port.bytes().all(|byte| byte.is_ascii_digit()) => host,
        _ => authority,
    }
}

#[cfg(test)]
mod tests {
    use super::without_port;

    #[test]
    fn ipv6_host_loses_only_its_port() {
        assert_eq!(["[::1]:8080", "[::1]"].map(without_port), ["[::1]"; 2]);
    }
}
