//! What a line of an access log says about a request, in the same form for every proxy.

use std::borrow::Cow;
use std::net::IpAddr;
use std::time::Duration;

/// A value without its escapes. It is borrowed from the line unless it had some. It may contain control characters.
pub type Text<'a> = Cow<'a, str>;

/// A value that a request may lack.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub enum Logged<T> {
    /// The log does not say.
    #[default]
    Unknown,
    /// The log says that there was none.
    Absent,
    /// The log has the value.
    Value(T),
}

impl<T> Logged<T> {
    /// Returns the value, if the log has one.
    pub fn value(&self) -> Option<&T> {
        if let Self::Value(value) = self { Some(value) } else { None }
    }
}

impl<T> From<Option<T>> for Logged<T> {
    /// Converts the value of a field that the format has.
    fn from(value: Option<T>) -> Self {
        value.map_or(Self::Absent, Self::Value)
    }
}

/// The program whose format a line has. It determines the spelling of backends and routes.
#[derive(Clone, Copy, Debug, Default, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub enum Proxy {
    /// A format of nginx that names the backend, with `$proxy_upstream_name` or `$service_name`.
    IngressNginx,
    /// Any other format of nginx.
    #[default]
    Nginx,
    /// Envoy Gateway's JSON, or Envoy's default text.
    Envoy,
    /// Traefik's common format or its JSON.
    Traefik,
    /// Postern's JSON.
    Postern,
}

impl Proxy {
    /// Returns the name of the program.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::IngressNginx => "ingress-nginx",
            Self::Nginx => "nginx",
            Self::Envoy => "Envoy",
            Self::Traefik => "Traefik",
            Self::Postern => "Postern",
        }
    }
}

/// A logged request. `None` means that the line does not say.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Record<'a> {
    /// Whose format the line has.
    pub proxy: Proxy,
    /// When the request began, since 1970. If the log has the end, the duration is subtracted.
    pub time: Option<Duration>,
    /// Whether the log has only whole seconds, so that `time` may be up to one second early.
    pub whole_seconds: bool,
    /// The address of the client.
    pub client: Option<IpAddr>,
    /// The method, a token.
    pub method: Option<Text<'a>>,
    /// Whether the scheme was `https`.
    pub https: Option<bool>,
    /// The host as it was logged, without a port.
    pub host: Option<Text<'a>>,
    /// The port that the proxy listened on. For other proxies than Postern, that may be a port of the container.
    pub port: Option<u16>,
    /// The path, which starts with `/` or is `*`. Bytes that are no UTF-8 are percent-encoded.
    pub path: Text<'a>,
    /// The query, without `?`.
    pub query: Logged<Text<'a>>,
    /// The version of HTTP: `1.0`, `1.1`, `2` or `3`.
    pub version: Option<&'static str>,
    /// The request headers that the format has, by lowercase name, with `None` for one that was not sent.
    pub headers: Vec<(Text<'a>, Option<Text<'a>>)>,
    /// The user of Basic authentication, whether or not the password was right.
    pub user: Logged<Text<'a>>,
    /// The status that the client got. 0 and 499 mean that it left before.
    pub status: Option<u16>,
    /// The `Location` of the response.
    pub location: Logged<Text<'a>>,
    /// The backend in the proxy's spelling: `$proxy_upstream_name`, Envoy's cluster, Traefik's service or Postern's backend.
    pub backend: Logged<Text<'a>>,
    /// The canary that got the request instead: `$proxy_alternative_upstream_name`.
    pub canary: Logged<Text<'a>>,
    /// The route in the proxy's spelling: `$namespace/$ingress_name`, `$postern_route`, Envoy's route or Traefik's router.
    pub route: Logged<Text<'a>>,
    /// The index of the rule, from Postern.
    pub rule: Option<usize>,
    /// The listener of Postern, or the entry point of Traefik.
    pub listener: Option<Text<'a>>,
    /// The last endpoint that was tried, as `host:port`. It is absent if the proxy responded by itself.
    pub endpoint: Logged<Text<'a>>,
    /// The status from that endpoint.
    pub backend_status: Logged<u16>,
    /// Whether the response is an earlier one of the backend, from the proxy's cache.
    pub is_cached: bool,
    /// Postern's reason, or Envoy's details of the response code, or else its flags.
    pub reason: Option<Text<'a>>,
    /// The size of the request's body.
    pub body_bytes: Option<u64>,
    /// The size of the request with its head: `$request_length`.
    pub request_bytes: Option<u64>,
    /// The time until the end of the response.
    pub duration: Option<Duration>,
    /// The time of the last try until the end of the response.
    pub backend_duration: Option<Duration>,
    /// The time until the head of the backend's response.
    pub first_byte: Option<Duration>,
}

impl Record<'_> {
    /// Returns a request header by its name, in any case.
    pub fn header(&self, name: &str) -> Logged<&str> {
        let found = self.headers.iter().find(|(logged, _)| logged.eq_ignore_ascii_case(name));
        found.map_or(Logged::Unknown, |(_, value)| value.as_deref().into())
    }
}

/// Why a line that may be about a request cannot be used.
#[derive(Clone, Copy, Debug, Eq, Hash, Ord, PartialEq, PartialOrd, thiserror::Error)]
pub enum Unreadable {
    /// It is longer than the reader accepts.
    #[error("the line is longer than 256 KiB")]
    TooLong,
    /// It has none of the formats, or only the start of one.
    #[error("the line has no known format")]
    Format,
    /// It has a format, but the client sent no method or no path.
    #[error("the client sent no valid request line")]
    Request,
}

/// A line of a log.
#[derive(Debug, PartialEq)]
#[expect(clippy::large_enum_variant, reason = "nearly every line is a request, and none is stored")]
pub enum Line<'a> {
    /// An HTTP request.
    Request(Record<'a>),
    /// An empty line, a message of the proxy, a fetch of its cache, or a TCP or UDP connection.
    Other,
    /// Anything else.
    Unreadable(Unreadable),
}
