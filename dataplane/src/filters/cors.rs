//! CORS: responds to preflight requests, and tells browsers which origins may read a response.

use http::{HeaderMap, HeaderValue, Method, StatusCode, header};
use postern_config::Scheme;

use super::{FilteredRequest, FilteredResponse, HttpFilter};
use crate::codec::local_reply::LocalReply;

#[derive(Debug)]
pub(super) struct Cors {
    origins: Vec<AllowedOrigin>,
    credentials: bool,
    methods: AllowList,
    headers: AllowList,
    exposed: Option<HeaderValue>,
    max_age: HeaderValue,
}

#[derive(Debug, Eq, PartialEq)]
enum AllowedOrigin {
    Any,
    Host {
        scheme: Scheme,
        host: String,
        port: u16,
    },
    /// Any host below this one, which begins with a dot, or any host at all if it is empty.
    Below {
        scheme: Scheme,
        suffix: String,
        port: u16,
    },
}

/// The value of an `Access-Control-Allow-*` header.
#[derive(Debug)]
enum AllowList {
    /// Whatever the browser asks for.
    Any,
    Listed(Option<HeaderValue>),
}

/// The `Origin` that the client sent, for the response.
#[derive(Clone, Debug)]
struct RequestOrigin(HeaderValue);

impl Cors {
    pub(super) fn new(settings: &postern_config::Cors) -> Self {
        let allow = |names: &[String]| match names {
            [any] if any == "*" => AllowList::Any,
            names => AllowList::Listed(joined(names)),
        };
        Self {
            origins: settings
                .allow_origins
                .iter()
                .filter_map(|origin| AllowedOrigin::parse(origin))
                .collect(),
            credentials: settings.allow_credentials,
            methods: allow(&settings.allow_methods),
            headers: allow(&settings.allow_headers),
            // With credentials, browsers take `*` for the name of a header.
            exposed: joined(&settings.expose_headers)
                .filter(|names| !settings.allow_credentials || names != "*"),
            max_age: settings.max_age.into(),
        }
    }

    fn allows(&self, origin: &HeaderValue) -> bool {
        let Ok(origin) = origin.to_str() else { return false };
        self.origins.iter().any(|allowed| allowed.matches(origin))
    }

    /// Whether every response is for every origin, so that caches need not tell origins apart.
    fn is_public(&self) -> bool {
        !self.credentials && self.origins.contains(&AllowedOrigin::Any)
    }
}

impl HttpFilter for Cors {
    fn request(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        let headers = &request.head.headers;
        let origin = headers.get(header::ORIGIN)?;
        if request.extensions.get::<RequestOrigin>().is_none() {
            request.extensions.insert(RequestOrigin(origin.clone()));
        }
        let method = headers.get(header::ACCESS_CONTROL_REQUEST_METHOD)?;
        if request.head.method != Method::OPTIONS {
            return None;
        }
        let mut reply = LocalReply::new(StatusCode::OK);
        if self.allows(origin) {
            let asked = headers.get(header::ACCESS_CONTROL_REQUEST_HEADERS);
            self.methods.insert(&mut reply.headers, header::ACCESS_CONTROL_ALLOW_METHODS, Some(method));
            self.headers.insert(&mut reply.headers, header::ACCESS_CONTROL_ALLOW_HEADERS, asked);
            reply.headers.insert(header::ACCESS_CONTROL_MAX_AGE, self.max_age.clone());
        }
        Some(reply)
    }

    fn response(&self, response: &mut FilteredResponse<'_>) {
        let headers = &mut *response.headers;
        // The policy of the rule replaces that of the backend.
        for name in [
            header::ACCESS_CONTROL_ALLOW_ORIGIN,
            header::ACCESS_CONTROL_ALLOW_CREDENTIALS,
            header::ACCESS_CONTROL_EXPOSE_HEADERS,
        ] {
            headers.remove(name);
        }
        if self.is_public() {
            headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
        } else {
            headers.append(header::VARY, HeaderValue::from_static("origin"));
            let origin = response.extensions.get::<RequestOrigin>();
            let Some(RequestOrigin(origin)) = origin.filter(|origin| self.allows(&origin.0)) else { return };
            headers.insert(header::ACCESS_CONTROL_ALLOW_ORIGIN, origin.clone());
        }
        if self.credentials {
            headers.insert(header::ACCESS_CONTROL_ALLOW_CREDENTIALS, HeaderValue::from_static("true"));
        }
        if let Some(exposed) = &self.exposed {
            headers.insert(header::ACCESS_CONTROL_EXPOSE_HEADERS, exposed.clone());
        }
    }

    fn is_cors(&self) -> bool {
        true
    }

    fn changes_responses(&self) -> bool {
        true
    }
}

impl AllowList {
    fn insert(&self, headers: &mut HeaderMap, name: header::HeaderName, asked: Option<&HeaderValue>) {
        let value = match self {
            Self::Any => asked,
            Self::Listed(names) => names.as_ref(),
        };
        if let Some(value) = value {
            headers.insert(name, value.clone());
        }
    }
}

impl AllowedOrigin {
    /// Parses `*` or `SCHEME://HOST[:PORT]`, where the host may be or begin with a wildcard.
    fn parse(text: &str) -> Option<Self> {
        if text == "*" {
            return Some(Self::Any);
        }
        let (scheme, host, port) = parts(text)?;
        Some(match host.strip_prefix('*') {
            Some(suffix) => Self::Below { scheme, suffix: suffix.to_ascii_lowercase(), port },
            None => Self::Host { scheme, host: host.to_ascii_lowercase(), port },
        })
    }

    fn matches(&self, origin: &str) -> bool {
        match self {
            Self::Any => true,
            Self::Host { scheme, host, port } => parts(origin)
                .is_some_and(|(s, h, p)| (s, p) == (*scheme, *port) && h.eq_ignore_ascii_case(host)),
            Self::Below { scheme, suffix, port } => parts(origin).is_some_and(|(s, h, p)| {
                let end = h.len().checked_sub(suffix.len()).and_then(|at| h.get(at..));
                (s, p) == (*scheme, *port) && end.is_some_and(|end| end.eq_ignore_ascii_case(suffix))
            }),
        }
    }
}

/// Splits an origin. Without a port, it is the well-known one of the scheme.
fn parts(origin: &str) -> Option<(Scheme, &str, u16)> {
    let (scheme, authority) = origin.split_once("://")?;
    let scheme = [Scheme::Http, Scheme::Https].into_iter().find(|known| known.as_str() == scheme)?;
    match authority.rsplit_once(':') {
        Some((host, port)) if !port.ends_with(']') => Some((scheme, host, port.parse().ok()?)),
        _ => Some((scheme, authority, scheme.port())),
    }
}

fn joined(names: &[String]) -> Option<HeaderValue> {
    if names.is_empty() { None } else { HeaderValue::try_from(names.join(", ").into_bytes()).ok() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn allow_origins_matches_scheme_host_and_port() {
        for (allowed, origin, expected) in [
            ("*", "https://a.example", true),
            ("*", "null", true),
            ("https://a.example", "https://a.example", true),
            ("https://a.example", "https://A.example:443", true),
            ("https://a.example:443", "https://a.example", true),
            ("https://a.example", "http://a.example", false),
            ("https://a.example", "https://a.example:8443", false),
            ("https://a.example", "https://a.example.evil", false),
            ("https://a.example", "null", false),
            ("http://*.example", "http://a.b.example", true),
            ("http://*.example", "http://example", false),
            ("http://*.example", "http://a-example", false),
            ("http://*:8080", "http://anything:8080", true),
            ("http://*:8080", "http://anything", false),
            ("http://[::1]", "http://[::1]:80", true),
        ] {
            let allowed = AllowedOrigin::parse(allowed).expect("an origin");
            assert_eq!(allowed.matches(origin), expected, "{allowed:?} {origin}");
        }
    }
}
