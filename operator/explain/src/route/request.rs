//! Parses the request that `postern route` explains: method, URL and headers.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::str::FromStr;

use http::{HeaderMap, HeaderName, HeaderValue, Method, Uri, header};
use postern_config::Scheme;
use postern_config::routing::{self, Request};
use postern_dataplane::dry_run::{Identity, Question, normalized_path};
use serde_json::{Map, Value};

use crate::authority;

/// A request as a client would send it.
#[derive(Clone, Debug)]
pub struct ExplainRequest {
    /// The URL as given, without user information.
    pub url: String,
    /// The method.
    pub method: Method,
    /// Whether TLS is spoken.
    pub scheme: Scheme,
    /// The listener port.
    pub port: u16,
    /// The host of the URL, sent as server name in the TLS handshake; empty for an IP address (RFC 6066
    /// section 3).
    pub server_name: String,
    /// The host to route by: that of the `Host` header if given, else that of the URL.
    pub host: String,
    /// The host with its port, as the client sends it.
    pub authority: String,
    /// The normalized path.
    pub path: String,
    /// The part after `?`.
    pub query: Option<String>,
    /// The path and the query as the client sends them.
    pub sent_target: String,
    /// Whether the request is sent over HTTP/2.
    pub is_http2: bool,
    /// Whether the request is sent over HTTP/3.
    pub is_http3: bool,
    /// The headers.
    pub headers: HeaderMap,
    /// The address of the client, if it is known.
    pub client: Option<IpAddr>,
    /// The address of the proxy that connects, if there is one.
    pub proxy: Option<IpAddr>,
    /// The subject as which the request is assumed to be authenticated.
    pub user: Option<String>,
    /// The claims of the valid token that the request is assumed to carry.
    pub claims: Map<String, Value>,
    /// Whether the explanation describes all matches of the listener, which takes most of its time.
    pub lists_candidates: bool,
}

/// A `NAME: VALUE` argument.
#[derive(Clone, Debug)]
pub struct Header(HeaderName, HeaderValue);

impl FromStr for Header {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, value) = text.split_once(':').ok_or("use the form 'NAME: VALUE'")?;
        let name = name.trim().parse().map_err(|_| format!("`{name}` is not a valid header name"))?;
        let value = HeaderValue::from_bytes(value.trim().as_bytes())
            .map_err(|_| format!("`{value}` is not a valid header value"))?;
        Ok(Self(name, value))
    }
}

impl ExplainRequest {
    /// Parses the URL. Fails with a message if no client of a Gateway could ask for it.
    pub fn new(method: Method, url: &str, headers: &[Header]) -> Result<Self, String> {
        let Some((_, rest)) = url.split_once("://") else {
            return Err(format!("`{url}` has no scheme: use http://HOST[:PORT]/PATH"));
        };
        // Requests may have characters in path and query that a `Uri` does not take.
        let target = &rest[rest.find(['/', '?', '#']).unwrap_or(rest.len())..];
        let origin = &url[..url.len() - target.len()];
        let target = target.split('#').next().unwrap_or_default();
        let target = if target.starts_with('/') { target.to_owned() } else { format!("/{target}") };
        let path = normalized_path(&target).ok_or_else(|| {
            format!("`{url}` is not a valid URL: percent-encode its spaces and control characters, and keep it below 64 KiB")
        })?;
        let uri: Uri = origin.parse().map_err(|error| format!("`{url}` is not a valid URL: {error}"))?;
        let scheme = match uri.scheme_str() {
            Some("http") => Scheme::Http,
            Some("https") => Scheme::Https,
            Some(_) | None => return Err(format!("`{url}` is not an HTTP URL: use http:// or https://")),
        };
        let authority = uri.authority().map_or("", |authority| authority.as_str());
        let (host, port) = authority::parse(authority).map_err(|error| format!("`{url}`: {error}"))?;
        // Clients do not send user information, and a password does not belong into output.
        let user = authority.rsplit_once('@').map_or(String::new(), |(user, _)| format!("{user}@"));
        let url_host = routing::host(host).into_owned();
        let is_address = url_host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok();
        let headers =
            HeaderMap::from_iter(headers.iter().map(|Header(name, value)| (name.clone(), value.clone())));
        let named = headers.get(header::HOST).and_then(|host| host.to_str().ok());
        Ok(Self {
            url: url.replacen(&user, "", 1),
            method,
            scheme,
            port: port.unwrap_or(scheme.port()),
            host: named.map_or_else(|| url_host.clone(), |host| routing::host(host).into_owned()),
            authority: named
                .map_or_else(|| port.map_or(host.into(), |port| format!("{host}:{port}")), Into::into),
            server_name: if is_address { String::new() } else { url_host },
            path,
            query: target.split_once('?').map(|(_, query)| query.to_owned()),
            headers,
            sent_target: target,
            is_http2: false,
            is_http3: false,
            client: None,
            proxy: None,
            user: None,
            claims: Map::new(),
            lists_candidates: true,
        })
    }

    /// Parses the URL like [`Self::new`], with headers given by name.
    pub(crate) fn with_headers(
        method: Method,
        url: &str,
        headers: &BTreeMap<String, String>,
    ) -> Result<Self, String> {
        let headers = headers.iter().map(|(name, value)| format!("{name}: {value}").parse());
        Self::new(method, url, &headers.collect::<Result<Vec<_>, _>>()?)
    }

    /// Returns path and query, as a backend gets them unless a filter changes them.
    pub fn target(&self) -> String {
        match &self.query {
            Some(query) => format!("{}?{query}", self.path),
            None => self.path.clone(),
        }
    }

    /// Returns the request for the pipeline, which is to choose the first backendRef.
    pub(crate) fn question(&self) -> Question<'_> {
        Question {
            method: &self.method,
            authority: &self.authority,
            target: &self.sent_target,
            headers: &self.headers,
            is_http2: self.is_http2,
            is_http3: self.is_http3,
            scheme: self.scheme,
            port: self.port,
            server_name: &self.server_name,
            client: self.client,
            proxy: self.proxy,
            identity: Identity { user: self.user.as_deref(), claims: &self.claims },
            backend_ref: 0,
            has_endpoint: true,
        }
    }

    /// Returns what routing looks at, once the request has this target and these headers.
    pub(crate) fn routed<'a>(&'a self, target: &'a str, headers: &'a HeaderMap) -> Request<'a> {
        let (path, query) = target.split_once('?').unzip();
        Request { host: &self.host, path: path.unwrap_or(target), query, method: &self.method, headers }
    }
}

/// Parses a method in any case: `get` means `GET`.
pub fn method(text: &str) -> Result<Method, String> {
    Method::from_bytes(text.to_ascii_uppercase().as_bytes())
        .map_err(|_| format!("`{text}` is not an HTTP method"))
}
