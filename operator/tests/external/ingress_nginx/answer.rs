//! Requests and their answers, as far as routing decides them.

use std::fmt;

use http::Uri;
use http::uri::PathAndQuery;
use postern_config::Scheme;
use postern_config::routing::path;

/// A request.
#[derive(Clone, Debug)]
pub struct Request {
    /// The host.
    pub host: String,
    /// The path as the client writes it.
    pub path: String,
    /// The part after `?`.
    pub query: Option<&'static str>,
}

/// The answer to a request.
#[derive(Clone, Debug, Eq, PartialEq)]
pub enum Answer {
    /// That of a Service, with the path and query that it sees.
    Backend(String, String),
    /// A redirect to the same URL over HTTPS.
    Https,
    /// Another redirect, with its status and URL. The latter is a path if the host is the same.
    Redirect(u16, String),
    /// A status of the gateway itself.
    Status(u16),
}

/// What a client gets that begins with HTTP, and follows a redirect to HTTPS.
#[derive(Debug)]
pub struct Outcome {
    /// The last answer.
    pub answer: Answer,
    /// Whether it came over HTTPS.
    pub is_secure: bool,
    /// The path of nginx's location, or the rule of the HTTPRoute.
    pub by: String,
}

impl Request {
    /// Returns the path and query.
    pub fn target(&self) -> String {
        let query = self.query.map(|query| format!("?{query}")).unwrap_or_default();
        format!("{}{query}", self.path)
    }
}

/// Writes the command that sends the request.
impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "curl --path-as-is 'http://{}{}'", self.host, self.target())
    }
}

impl Answer {
    /// Makes the answer of a Service that is asked for a path and query.
    pub fn backend(service: &str, target: &str) -> Self {
        Self::Backend(service.into(), normal(target))
    }

    /// Makes a redirect from its header `Location`.
    pub fn redirect(request: &Request, status: u16, location: &str) -> Self {
        let url: Uri = location.parse().unwrap_or_else(|error| panic!("{request}: {location}: {error}"));
        let target = normal(url.path_and_query().map_or("/", PathAndQuery::as_str));
        let scheme = url.scheme_str().unwrap_or_default();
        match url.authority().filter(|authority| authority.host() != request.host) {
            Some(other) => Self::Redirect(status, format!("{scheme}://{other}{target}")),
            None if scheme == "https" && target == normal(&request.target()) => Self::Https,
            None => Self::Redirect(status, target),
        }
    }
}

impl Outcome {
    /// Asks over HTTP, and over HTTPS if that is the answer.
    pub fn new(ask: impl Fn(Scheme) -> (Answer, String)) -> Self {
        let (answer, by) = ask(Scheme::Http);
        if answer != Answer::Https {
            return Self { answer, is_secure: false, by };
        }
        let (answer, by) = ask(Scheme::Https);
        Self { answer, is_secure: true, by }
    }

    /// Returns whether two clients get the same. Where no Service is asked, it does not matter when they turned to HTTPS.
    pub fn is_same(&self, other: &Self) -> bool {
        let is_forwarded = matches!(self.answer, Answer::Backend(..));
        self.answer == other.answer && (!is_forwarded || self.is_secure == other.is_secure)
    }
}

/// Returns a path and query in the spelling that Postern forwards, with single slashes. nginx forwards others unless it rewrites them
/// (docs/internals/decisions/0008-one-path-for-many-spellings.md).
pub fn normal(target: &str) -> String {
    let (path, query) = target.split_at(target.find('?').unwrap_or(target.len()));
    let mut path = path::normalize(path).into_owned();
    while path.contains("//") {
        path = path.replace("//", "/");
    }
    path + query
}
