//! The URLs of an identity provider. Translation and data planes read them with the same code.

use std::fmt;

use http::Uri;

use crate::destination;

/// An absolute `http` or `https` URL without a user or a fragment.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct ProviderUrl {
    /// Whether the scheme is `https`.
    pub is_https: bool,
    /// The host and the port, as they are written.
    pub authority: String,
    /// In lower case. An IPv6 address has no brackets.
    pub host: String,
    /// The port, or else that of the scheme.
    pub port: u16,
    /// The target of a request.
    pub path_and_query: String,
}

/// The longest URL, in bytes.
const MAX_URL_LENGTH: usize = 2048;

/// Why a text is not a [`ProviderUrl`]. It quotes nothing of the text.
#[derive(Clone, Copy, Debug, Eq, PartialEq, thiserror::Error)]
pub enum InvalidUrl {
    /// It has more than 2,048 bytes.
    #[error("the URL is too long")]
    TooLong,
    /// It has a user name, and perhaps a password, so it must not be quoted.
    #[error("the URL has a user name or a password")]
    HasUser,
    /// It is the URL of an issuer, and has a query.
    #[error("the URL of an issuer cannot have a query")]
    HasQuery,
    /// Anything else.
    #[error("it is not an http or https URL with a valid port and without a fragment")]
    Malformed,
}

impl ProviderUrl {
    /// Reads a URL of visible ASCII characters. It must not have a backslash, which browsers read as a slash.
    pub fn parse(text: &str) -> Result<Self, InvalidUrl> {
        let after_scheme = text.split_once("://").map_or(text, |(_, rest)| rest);
        if after_scheme.split(['/', '?', '#']).next().is_some_and(|it| it.contains('@')) {
            return Err(InvalidUrl::HasUser);
        }
        if text.len() > MAX_URL_LENGTH {
            return Err(InvalidUrl::TooLong);
        }
        let is_plain = text.bytes().all(|it| it.is_ascii_graphic() && !matches!(it, b'#' | b'\\'));
        let uri = text.parse::<Uri>().ok().filter(|_| is_plain).ok_or(InvalidUrl::Malformed)?;
        let (is_https, default_port) = match uri.scheme_str() {
            Some("https") => (true, 443),
            Some("http") => (false, 80),
            _ => return Err(InvalidUrl::Malformed),
        };
        let authority = uri.authority().filter(|it| !it.host().is_empty()).ok_or(InvalidUrl::Malformed)?;
        let port =
            if authority.as_str() == authority.host() { Some(default_port) } else { authority.port_u16() };
        Ok(Self {
            is_https,
            authority: authority.as_str().into(),
            host: authority.host().trim_start_matches('[').trim_end_matches(']').to_ascii_lowercase(),
            port: port.filter(|it| *it > 0).ok_or(InvalidUrl::Malformed)?,
            path_and_query: uri
                .query()
                .map_or_else(|| uri.path().into(), |query| format!("{}?{query}", uri.path())),
        })
    }

    /// Returns the URL of an issuer's OpenID configuration.
    pub fn of_configuration(issuer: &str) -> Result<Self, InvalidUrl> {
        Self::parse(issuer)?;
        if issuer.contains('?') {
            return Err(InvalidUrl::HasQuery);
        }
        Self::parse(&format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/')))
    }

    /// Returns whether a direct request to it would cross a network unencrypted, so that others could forge identities.
    pub fn is_exposed(&self) -> bool {
        !self.is_https && !destination::is_local(&self.host)
    }

    /// Returns `http` or `https`.
    pub fn scheme(&self) -> &'static str {
        if self.is_https { "https" } else { "http" }
    }

    /// Returns where a redirect leads. Fails unless that is a path or a URL with the same scheme.
    pub fn follow(&self, location: &str) -> Result<Self, &'static str> {
        let next = match location.as_bytes() {
            [b'/', b'/', ..] => Self::parse(&format!("{}:{location}", self.scheme())),
            [b'/', ..] => Self::parse(&format!("{}://{}{location}", self.scheme(), self.authority)),
            _ => Self::parse(location),
        };
        next.ok()
            .filter(|it| it.is_https == self.is_https)
            .ok_or("it redirects to another scheme, or to no valid URL")
    }
}

/// For logs, so without the query, which may have a secret.
impl fmt::Display for ProviderUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let path = self.path_and_query.split('?').next().unwrap_or_default();
        write!(f, "{}://{}{path}", self.scheme(), self.authority)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn provider_urls_are_absolute_and_redirects_keep_their_scheme() {
        let url = ProviderUrl::parse("https://[2001:DB8::1]:8443?key=marked").unwrap();
        assert_eq!((&*url.host, url.port, &*url.path_and_query), ("2001:db8::1", 8443, "/?key=marked"));
        assert_eq!(url.to_string(), "https://[2001:DB8::1]:8443/");
        for text in [
            "/keys",
            "a.test",
            "ftp://a.test",
            "https://u@a.test",
            "https://a.test#f",
            "http://a.test:99999",
            "http://a.test:0",
            "https://a.test/\\b",
        ] {
            assert!(ProviderUrl::parse(text).is_err(), "{text}");
        }
        let url = ProviderUrl::parse("https://a.test/keys").unwrap();
        let followed = ["/b", "//b.test/c", "https://c.test", "http://a.test/keys", "b"]
            .map(|it| url.follow(it).map_or_else(|_| "-".into(), |it| it.to_string()));
        assert_eq!(followed, ["https://a.test/b", "https://b.test/c", "https://c.test/", "-", "-"]);
    }
}
