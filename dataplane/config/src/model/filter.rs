//! Filters: what a rule or a backendRef does to requests and responses.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::{
    AppProtocol, BackendKey, ClaimsFilter, Credential, DirectResponse, ExternalAuth, Fault, Hostname,
    RegexRedirect, RegexRewrite, ResponseRewrite, SetHeaders,
};

/// A filter of a rule, of a backendRef or of a listener. Translation has validated it: names and values are legal in HTTP.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase", deny_unknown_fields)]
pub enum Filter {
    /// Changes request headers before the request goes to the backend.
    RequestHeaderModifier(HeaderModifier),
    /// Changes response headers before the response goes to the client.
    ResponseHeaderModifier(HeaderModifier),
    /// Responds with a redirect; nothing is forwarded.
    RequestRedirect(RequestRedirect),
    /// Changes the host and the path that the backend sees.
    UrlRewrite(UrlRewrite),
    /// Lets pages of other origins use the rule.
    Cors(Cors),
    /// Sends copies of requests to another backend.
    RequestMirror(RequestMirror),
    /// Asks an authorization service whether a request may pass.
    ExternalAuth(ExternalAuth),
    /// Changes the path with a regular expression.
    RegexRewrite(RegexRewrite),
    /// Responds with a redirect if the path matches a regular expression.
    RegexRedirect(RegexRedirect),
    /// Responds with a fixed response; nothing is forwarded.
    DirectResponse(DirectResponse),
    /// Sets headers from attributes of the request.
    SetHeaders(Arc<SetHeaders>),
    /// Changes the URLs and the scope of cookies in a backend's response.
    ResponseRewrite(ResponseRewrite),
    /// Sends a secret header to the backend.
    Credential(Credential),
    /// Verifies a token, and writes its claims into headers.
    Claims(Box<ClaimsFilter>),
    /// Answers 500. It stands for a filter of a listener that cannot be honored: without that, no request may pass.
    Fail(Fault),
}

/// Changes of headers, in the order set, add, remove. Names are lower case.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct HeaderModifier {
    /// Headers that replace any of that name.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub set: Vec<HeaderValue>,
    /// Values that are added to those that are there.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub add: Vec<HeaderValue>,
    /// Names of headers to remove.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub remove: Vec<String>,
}

/// A header name (lower case) and its value.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HeaderValue {
    /// The name, in lower case.
    pub name: String,
    /// The value.
    pub value: String,
}

/// A redirect. Parts that are `None` come from the request.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RequestRedirect {
    /// The scheme of the new location.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scheme: Option<Scheme>,
    /// The host of the new location; never a wildcard.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hostname: Option<Hostname>,
    /// The port of the new location. Defaults to the well-known port of `scheme` if that is set, else to the
    /// listener's port.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub port: Option<u16>,
    /// The change of the path.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub path: Option<PathModifier>,
    /// 301, 302, 303, 307 or 308.
    pub status_code: u16,
}

/// `http` or `https`.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Scheme {
    /// `http`, port 80
    Http,
    /// `https`, port 443
    Https,
}

impl Scheme {
    /// Returns the scheme as in a URL.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Http => "http",
            Self::Https => "https",
        }
    }

    /// Returns the well-known port.
    pub fn port(self) -> u16 {
        match self {
            Self::Http => 80,
            Self::Https => 443,
        }
    }
}

/// A change of a path. The query is kept.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", content = "value", rename_all = "camelCase", deny_unknown_fields)]
pub enum PathModifier {
    /// Replaces the whole path. It may end with a query, which comes before the request's.
    ReplaceFullPath(String),
    /// Replaces the prefix that the PathPrefix of the rule matched.
    ReplacePrefixMatch(String),
}

/// A rewrite of the forwarded request. At least one of the two fields is set.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct UrlRewrite {
    /// The Host that the backend sees; never a wildcard.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hostname: Option<Hostname>,
    /// The change of the path.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub path: Option<PathModifier>,
}

/// Cross-origin resource sharing. A list that holds only `*` allows everything.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default, deny_unknown_fields)]
pub struct Cors {
    /// The origins whose pages may read responses: `SCHEME://HOST[:PORT]`. The host may be or begin with a wildcard.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub allow_origins: Vec<String>,
    /// Whether requests may carry cookies and other credentials.
    pub allow_credentials: bool,
    /// The methods that are allowed besides GET, HEAD and POST.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub allow_methods: Vec<String>,
    /// The names of request headers that are allowed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub allow_headers: Vec<String>,
    /// The names of response headers that pages may read.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub expose_headers: Vec<String>,
    /// How long browsers may cache the response to a preflight request, in seconds.
    pub max_age: u32,
}

/// A backend that gets copies of requests. Its responses are ignored.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RequestMirror {
    /// The backend.
    pub backend: BackendKey,
    /// The protocol that its endpoints speak.
    #[serde(default)]
    pub protocol: AppProtocol,
    /// The share of requests that are copied: this many of `denominator`.
    pub numerator: u32,
    /// See `numerator`.
    pub denominator: u32,
}

impl Filter {
    /// Returns whether it replaces the prefix that a match has matched.
    pub fn replaces_prefix(&self) -> bool {
        match self {
            Self::RequestRedirect(RequestRedirect { path, .. })
            | Self::UrlRewrite(UrlRewrite { path, .. }) => {
                matches!(path, Some(PathModifier::ReplacePrefixMatch(_)))
            }
            _ => false,
        }
    }

    /// Returns the name, as in the `type` field of the API, and the settings.
    fn parts(&self) -> (&'static str, &dyn fmt::Display) {
        match self {
            Self::RequestHeaderModifier(settings) => ("RequestHeaderModifier", settings),
            Self::ResponseHeaderModifier(settings) => ("ResponseHeaderModifier", settings),
            Self::RequestRedirect(settings) => ("RequestRedirect", settings),
            Self::UrlRewrite(settings) => ("URLRewrite", settings),
            Self::Cors(settings) => ("CORS", settings),
            Self::RequestMirror(settings) => ("RequestMirror", settings),
            Self::ExternalAuth(settings) => ("ExternalAuth", settings),
            Self::RegexRewrite(settings) => ("RegexRewrite", settings),
            Self::RegexRedirect(settings) => ("RegexRedirect", settings),
            Self::DirectResponse(settings) => ("DirectResponse", settings),
            Self::SetHeaders(settings) => ("SetHeaders", settings),
            Self::ResponseRewrite(settings) => ("ResponseRewrite", settings),
            Self::Credential(settings) => ("Credential", settings),
            Self::Claims(settings) => ("Claims", settings),
            Self::Fail(fault) => ("answers 500", &fault.reason),
        }
    }

    /// Returns the backend that the filter itself sends requests to, if it has one.
    pub fn backend(&self) -> Option<&BackendKey> {
        match self {
            Self::RequestMirror(mirror) => Some(&mirror.backend),
            Self::ExternalAuth(auth) => Some(&auth.backend),
            Self::Claims(claims) => claims.jwt.provider.backend.as_ref(),
            _ => None,
        }
    }
}

/// Writes `URLRewrite: prefix /orders`.
impl fmt::Display for Filter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (name, settings) = self.parts();
        write!(f, "{name}: {settings}")
    }
}

/// Writes `set x-team: orders, remove x-internal`.
impl fmt::Display for HeaderModifier {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let set = self.set.iter().map(|header| format!("set {}: {}", header.name, header.value));
        let add = self.add.iter().map(|header| format!("add {}: {}", header.name, header.value));
        let remove = self.remove.iter().map(|name| format!("remove {name}"));
        f.write_str(&set.chain(add).chain(remove).collect::<Vec<_>>().join(", "))
    }
}

/// Writes `301 to scheme https, path /menu`.
impl fmt::Display for RequestRedirect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let scheme = self.scheme.iter().map(|scheme| format!("scheme {}", scheme.as_str()));
        let hostname = self.hostname.iter().map(|hostname| format!("hostname {hostname}"));
        let port = self.port.iter().map(|port| format!("port {port}"));
        let path = self.path.iter().map(ToString::to_string);
        let parts: Vec<_> = scheme.chain(hostname).chain(port).chain(path).collect();
        write!(f, "{}{}{}", self.status_code, if parts.is_empty() { "" } else { " to " }, parts.join(", "))
    }
}

/// Writes `hostname internal.example, prefix /orders`.
impl fmt::Display for UrlRewrite {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let hostname = self.hostname.iter().map(|hostname| format!("hostname {hostname}"));
        let path = self.path.iter().map(ToString::to_string);
        f.write_str(&hostname.chain(path).collect::<Vec<_>>().join(", "))
    }
}

/// Writes `path /menu` or `prefix /orders`.
impl fmt::Display for PathModifier {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ReplaceFullPath(path) => write!(f, "path {path}"),
            Self::ReplacePrefixMatch(prefix) => write!(f, "prefix {prefix}"),
        }
    }
}

/// Writes `origins https://*.example, methods GET PUT, with credentials`.
impl fmt::Display for Cors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lists = [
            ("origins", &self.allow_origins),
            ("methods", &self.allow_methods),
            ("headers", &self.allow_headers),
            ("expose", &self.expose_headers),
        ];
        let lists = lists.iter().filter(|(_, names)| !names.is_empty());
        let lists = lists.map(|(name, names)| format!("{name} {}", names.join(" ")));
        let credentials = self.allow_credentials.then(|| "with credentials".into());
        f.write_str(&lists.chain(credentials).collect::<Vec<_>>().join(", "))
    }
}

/// Writes `shop/web-v2:80`, and `, 10 of 100 requests` if not all are copied.
impl fmt::Display for RequestMirror {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.backend)?;
        if self.numerator < self.denominator {
            write!(f, ", {} of {} requests", self.numerator, self.denominator)?;
        }
        Ok(())
    }
}
