//! The URLs of a provider.

use std::fmt;

use http::Uri;

/// An absolute `http` or `https` URL without a user or a fragment.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(super) struct Url {
    pub(super) is_https: bool,
    /// The host and the port, as they are written.
    pub(super) authority: String,
    /// In lower case. An IPv6 address has no brackets.
    pub(super) host: String,
    pub(super) port: u16,
    pub(super) path_and_query: String,
}

/// The longest URL, in bytes.
const MAX_URL_LENGTH: usize = 2048;

impl Url {
    /// The error quotes nothing of the text.
    pub(super) fn parse(text: &str) -> Result<Self, &'static str> {
        const EXPECTED: &str = "it is not an http or https URL without a user and a fragment";
        if text.len() > MAX_URL_LENGTH {
            return Err("the URL is too long");
        }
        let uri =
            text.parse::<Uri>().ok().filter(|_| text.is_ascii() && !text.contains('#')).ok_or(EXPECTED)?;
        let (is_https, default_port) = match uri.scheme_str() {
            Some("https") => (true, 443),
            Some("http") => (false, 80),
            _ => return Err(EXPECTED),
        };
        let authority = uri.authority().filter(|it| !it.as_str().contains('@') && !it.host().is_empty());
        let authority = authority.ok_or(EXPECTED)?;
        let port =
            if authority.as_str() == authority.host() { Some(default_port) } else { authority.port_u16() };
        Ok(Self {
            is_https,
            authority: authority.as_str().into(),
            host: authority.host().trim_start_matches('[').trim_end_matches(']').to_ascii_lowercase(),
            port: port.ok_or("the port of the URL is not valid")?,
            path_and_query: uri
                .query()
                .map_or_else(|| uri.path().into(), |query| format!("{}?{query}", uri.path())),
        })
    }

    pub(super) fn scheme(&self) -> &'static str {
        if self.is_https { "https" } else { "http" }
    }

    /// Returns where a redirect leads. Fails unless that is a path or a URL with the same scheme.
    pub(super) fn follow(&self, location: &str) -> Result<Self, &'static str> {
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
impl fmt::Display for Url {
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
        let url = Url::parse("https://[2001:DB8::1]:8443?key=marked").unwrap();
        assert_eq!((&*url.host, url.port, &*url.path_and_query), ("2001:db8::1", 8443, "/?key=marked"));
        assert_eq!(url.to_string(), "https://[2001:DB8::1]:8443/");
        for text in
            ["/keys", "a.test", "ftp://a.test", "https://u@a.test", "https://a.test#f", "http://a.test:99999"]
        {
            assert!(Url::parse(text).is_err(), "{text}");
        }
        let url = Url::parse("https://a.test/keys").unwrap();
        let followed = ["/b", "//b.test/c", "https://c.test", "http://a.test/keys", "b"]
            .map(|it| url.follow(it).map_or_else(|_| "-".into(), |it| it.to_string()));
        assert_eq!(followed, ["https://a.test/b", "https://b.test/c", "https://c.test/", "-", "-"]);
    }
}
