//! The request that is explained, and who is assumed to send it.

use std::net::IpAddr;

use bytes::BytesMut;
use http::{HeaderMap, Method, Version, header};
use postern_config::access::Claims;
use postern_config::routing::{TextMatcher, TextPattern};
use postern_config::{Audiences, Authentication, ClientValidation, Method as Kind, Scheme};
use serde_json::{Map, Value};

use super::UNKNOWN;
use super::conflicts::Conflicts;
use crate::codec::body::Framing;
use crate::codec::fault::Fault;
use crate::codec::http1::head_scanner::{HeadScanner, stand_in};
use crate::codec::{RequestHeader, client_address, raw_target, sanitize, target};
use crate::net::{Algorithms, Inbound, TlsSession};
use crate::settings::Settings;

/// A request as it would reach a listener.
#[derive(Clone, Copy, Debug)]
pub struct Question<'a> {
    /// The method.
    pub method: &'a Method,
    /// The host with its port, unless `headers` have a `Host`.
    pub authority: &'a str,
    /// The path and the query as the client sends them.
    pub target: &'a str,
    /// The headers.
    pub headers: &'a HeaderMap,
    /// Whether it is sent over HTTP/2 instead of HTTP/1.1.
    pub is_http2: bool,
    /// Whether it is sent over HTTP/3, whatever `is_http2` says.
    pub is_http3: bool,
    /// The scheme of the connection.
    pub scheme: Scheme,
    /// The port of the listener.
    pub port: u16,
    /// The server name of the TLS handshake in lower case; empty if there is none.
    pub server_name: &'a str,
    /// The address of the client, if it is known.
    pub client: Option<IpAddr>,
    /// The address of the proxy that connects. It appends `client` to `X-Forwarded-For`, unless `headers` end with it, and
    /// writes it into the header that the settings name.
    pub proxy: Option<IpAddr>,
    /// Whose valid credentials the request is assumed to have. Those in its headers are not verified.
    pub identity: Identity<'a>,
    /// The index of the backendRef that is chosen, among those that have a weight.
    pub backend_ref: usize,
    /// Whether that backend or its standby has a ready endpoint.
    pub has_endpoint: bool,
}

/// The credentials that a request is assumed to have.
#[derive(Clone, Copy, Debug)]
pub struct Identity<'a> {
    /// The user, the name of the API key, or the principal of the certificate.
    pub user: Option<&'a str>,
    /// The claims of a token. `sub` is the user, and `iss` and `aud` are the expected ones, unless they are given.
    pub claims: &'a Map<String, Value>,
}

/// Why the assumed credentials are not accepted.
#[derive(Clone, Debug, thiserror::Error)]
pub(super) enum Unaccepted {
    #[error("set --user to assume valid ones")]
    NoUser,
    #[error("set --user or --claim to assume valid ones")]
    NoToken,
    #[error("the claim `iss` is not {0}")]
    Issuer(String),
    #[error("the claim `aud` does not name {}", .0.join(" or "))]
    Audience(Vec<String>),
    #[error("the token has the claim `aud`, and `audiences` is not set")]
    UnexpectedAudience,
    #[error("the listener verifies certificates with other CAs")]
    OtherAuthorities,
    #[error("--user, which stands for the subject of the certificate, does not match `subjectPattern`")]
    OtherSubject,
    #[error("the listener does not ask clients for a certificate")]
    NoCertificate,
    #[error("a Claims filter reads the same header or cookie, and refuses all but the tokens of {0}")]
    Conflict(String),
}

impl Question<'_> {
    /// Writes the head and parses it as that of a client. Returns a stand-in if a connection would refuse it.
    pub(super) fn head(&self, settings: &Settings) -> (RequestHeader, Framing) {
        let mut bytes = BytesMut::with_capacity(512);
        let mut write = |parts: [&[u8]; 4]| parts.iter().for_each(|part| bytes.extend_from_slice(part));
        write([self.method.as_str().as_bytes(), b" ", self.target.as_bytes(), b" HTTP/1.1\r\n"]);
        let mut line = |name: &str, value: &[u8]| write([name.as_bytes(), b": ", value, b"\r\n"]);
        if !self.headers.contains_key(header::HOST) {
            line("host", self.authority.as_bytes());
        }
        let has_proxy = self.proxy.is_some() || self.implies_proxy(settings);
        let named = settings.client_address.header().zip(self.client).filter(|_| has_proxy);
        let kept =
            self.headers.iter().filter(|(name, _)| named.is_none_or(|(replaced, _)| replaced != *name));
        kept.for_each(|(name, value)| line(name.as_str(), value.as_bytes()));
        if let Some((name, client)) = named {
            line(name.as_str(), client.to_string().as_bytes());
        }
        let last_hop = client_address::entries(self.headers).next_back();
        if (self.proxy.is_some() || last_hop.is_some() && self.implies_proxy(settings))
            && let Some(client) = self.client.map(|client| client.to_string())
            && named.is_none_or(|(name, _)| name != "x-forwarded-for")
            && last_hop != Some(client.as_bytes())
        {
            line("x-forwarded-for", client.as_bytes());
        }
        bytes.extend(b"\r\n");
        let parsed = HeadScanner::default().take(&mut bytes, settings.limits.head_bytes as usize);
        let (mut head, body) = parsed
            .and_then(|head| head.ok_or(Fault::Malformed("invalid request head")))
            .unwrap_or_else(|fault| (stand_in(&bytes, fault, None, false), Framing::None));
        if self.is_http3 {
            head.set_version(Version::HTTP_3);
        } else if self.is_http2 {
            head.set_version(Version::HTTP_2);
        }
        (head, body)
    }

    /// If no proxy is named, headers that only a proxy may send stand for one of the trusted ones.
    fn implies_proxy(&self, settings: &Settings) -> bool {
        self.proxy.is_none()
            && settings.http_proxies().next().is_some()
            && self
                .headers
                .keys()
                .any(|name| sanitize::is_of_proxies(name) || settings.client_address.header() == Some(name))
    }

    /// Returns the connection.
    pub(super) fn connection(&self, settings: &Settings) -> Inbound {
        let peer = self.proxy.or(self.client);
        let tls = (self.scheme == Scheme::Https).then(|| TlsSession {
            server_name: Some(self.server_name.into()),
            version: "1.3",
            http2: self.is_http2,
            http3: self.is_http3,
            certificate: None,
            algorithms: Algorithms(0),
        });
        Inbound {
            port: self.port,
            client: (peer.unwrap_or(UNKNOWN), 0).into(),
            local: (UNKNOWN, self.port).into(),
            is_trusted_proxy: self.implies_proxy(settings)
                || peer.is_some_and(|peer| settings.trusts_headers_of(peer)),
            tls,
        }
    }
}

impl Identity<'_> {
    /// Returns whether the request has any credentials.
    pub(super) fn is_given(self) -> bool {
        self.user.is_some() || !self.claims.is_empty()
    }

    /// Returns the index of the method that accepts the client, with its claims. `validation` is that of the listener.
    ///
    /// A request with claims carries a token. A policy without a method for tokens needs a user.
    pub(super) fn accepted_by(
        self,
        methods: &[Authentication],
        validation: Option<&ClientValidation>,
        conflicts: &Conflicts,
    ) -> Result<(usize, Claims), Unaccepted> {
        let accept =
            |index: usize, claims: Claims| conflicts.check(&methods[index].method).map(|()| (index, claims));
        let tokens = methods.iter().enumerate().filter_map(|(index, method)| {
            Some(self.token_for(method)?.and_then(|claims| accept(index, claims)))
        });
        let is_trusted = |method: &Kind| {
            validation.is_some_and(|validation| method.accepts_certificates_of(&validation.authorities))
        };
        let by_name = methods.iter().position(|Authentication { method, certificate, .. }| match method {
            Kind::Basic(_) | Kind::ApiKey(_) => true,
            Kind::ClientCertificate | Kind::ClientCertificateOf(_) => {
                let pattern = certificate.as_ref().and_then(|rules| rules.subject_pattern.as_deref());
                is_trusted(method)
                    && pattern.zip(self.user).is_none_or(|(pattern, user)| is_match(pattern, user))
            }
            Kind::Jwt(_) | Kind::Oidc(_) => false,
        });
        match (tokens.min_by_key(Result::is_err), by_name.zip(self.user)) {
            (Some(token), named) if named.is_none() || !self.claims.is_empty() => token,
            (_, Some((index, user))) => accept(index, Claims::of_subject(user)),
            _ if by_name.is_some() => Err(Unaccepted::NoUser),
            _ if methods.iter().any(|accepted| is_trusted(&accepted.method)) => Err(Unaccepted::OtherSubject),
            _ if validation.is_some() => Err(Unaccepted::OtherAuthorities),
            _ => Err(Unaccepted::NoCertificate),
        }
    }

    /// Returns what a method makes of the token; `None` if it is not for tokens.
    pub(super) fn token_for(self, method: &Authentication) -> Option<Result<Claims, Unaccepted>> {
        match &method.method {
            Kind::Jwt(jwt) => Some(self.token(&jwt.provider.issuer, &jwt.audiences)),
            Kind::Oidc(login) => {
                Some(self.token(&login.provider.issuer, &Audiences::Listed(vec![login.client_id.clone()])))
            }
            Kind::Basic(_) | Kind::ApiKey(_) | Kind::ClientCertificate | Kind::ClientCertificateOf(_) => None,
        }
    }

    fn token(self, issuer: &str, audiences: &Audiences) -> Result<Claims, Unaccepted> {
        if !self.is_given() {
            return Err(Unaccepted::NoToken);
        }
        let mut claims = self.claims.clone();
        if let Some(user) = self.user {
            claims.entry("sub").or_insert_with(|| user.into());
        }
        if claims.entry("iss").or_insert_with(|| issuer.into()) != issuer {
            return Err(Unaccepted::Issuer(issuer.into()));
        }
        if let Audiences::Listed(listed) = audiences {
            if let Some(first) = listed.first() {
                claims.entry("aud").or_insert_with(|| first.as_str().into());
            }
            if !audiences.accept(claims.get("aud")) {
                return Err(if listed.is_empty() {
                    Unaccepted::UnexpectedAudience
                } else {
                    Unaccepted::Audience(listed.clone())
                });
            }
        }
        Ok(Claims::of_token(claims))
    }
}

fn is_match(pattern: &str, text: &str) -> bool {
    TextPattern::new(pattern)
        .is_some_and(|pattern| TextMatcher::default().matches(&pattern, text.as_bytes()) == Ok(true))
}

/// Returns the path that rules match and backends get, for a path and query as a client sends them.
///
/// Returns `None` if they cannot stand in a request: with a space or a control character, or beyond 64 KiB.
pub fn normalized_path(target: &str) -> Option<String> {
    let mut head = http::Request::new(()).into_parts().0;
    raw_target::set(&mut head, target.as_bytes()).ok()?;
    Some(target::normalize(head.uri.path()).into_owned())
}
