//! Reads the attributes of a request that policies and filters name, and fills templates with them.

use std::borrow::Cow;
use std::sync::Arc;

use http::{HeaderMap, HeaderName, HeaderValue, header};
use postern_config::{RequestAttribute, Scheme, Template, routing};

use super::arrival::{Arrival, reported_host};
use super::headers::cookies;
use super::identity::url_encoded_pem;
use super::{RequestHeader, target};
use crate::net::VerifiedCertificate;

/// A request with what its client used.
#[derive(Clone, Copy)]
pub(crate) struct Attributes<'a> {
    pub(crate) head: &'a RequestHeader,
    pub(crate) arrival: Arrival,
}

impl<'a> Attributes<'a> {
    /// Returns the value of an attribute; `None` if the request lacks it.
    pub(crate) fn get(self, attribute: &RequestAttribute) -> Option<Cow<'a, [u8]>> {
        let text = |text: &'a str| Cow::Borrowed(text.as_bytes());
        let owned = |text: String| Cow::Owned(text.into_bytes());
        let bytes = |value: Cow<'a, str>| match value {
            Cow::Borrowed(value) => text(value),
            Cow::Owned(value) => owned(value),
        };
        let target = target::path_and_query(self.head);
        let query = || target.split_once('?').map(|(_, query)| query);
        let certificate = || self.head.extensions.get::<Arc<VerifiedCertificate>>();
        match attribute {
            RequestAttribute::ClientAddress => Some(owned(self.arrival.client.ip.to_string())),
            RequestAttribute::ClientPort => self.arrival.client.port.map(|port| owned(port.to_string())),
            RequestAttribute::ServerAddress => Some(bytes(routing::host(target::authority(self.head)))),
            RequestAttribute::ServerPort => Some(owned(self.arrival.port.to_string())),
            RequestAttribute::Scheme => Some(text(self.arrival.scheme.as_str())),
            // With the client's spelling, `/public/../admin` could pass for a public path.
            RequestAttribute::Path => Some(bytes(target::normalize(target.split('?').next()?))),
            RequestAttribute::Query => query().map(text),
            RequestAttribute::Target => Some(text(target)),
            RequestAttribute::QueryParameter(name) => {
                query()?.split('&').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('=')).map(text)
            }
            RequestAttribute::Method => Some(text(self.head.method.as_str())),
            // HTTP/2 has `:authority` in place of this header.
            RequestAttribute::Header(name) if name == header::HOST => {
                Some(target::authority(self.head)).filter(|it| !it.is_empty()).map(text)
            }
            RequestAttribute::Header(name) => match of_certificate(name) {
                Some(attribute) => self.get(&attribute),
                None => joined(&self.head.headers, name),
            },
            RequestAttribute::Cookie(name) => cookie(&self.head.headers, name).map(Cow::Borrowed),
            RequestAttribute::Domain => Some(bytes(routing::host(
                reported_host(&self.head.headers).unwrap_or_else(|| target::authority(self.head)),
            ))),
            RequestAttribute::ListenerScheme => Some(text(self.arrival.at_listener().scheme.as_str())),
            RequestAttribute::CertificateSubject => Some(text(&certificate()?.subject)),
            RequestAttribute::CertificateIssuer => Some(text(&certificate()?.issuer)),
            RequestAttribute::Certificate => Some(owned(url_encoded_pem(&certificate()?.der))),
            RequestAttribute::CertificateVerdict if certificate().is_some() => Some(text("SUCCESS")),
            RequestAttribute::CertificateVerdict => {
                (self.arrival.at_listener().scheme == Scheme::Https).then(|| text("NONE"))
            }
        }
    }

    /// Returns the text of a template for this request; `None` if it is too long.
    pub(crate) fn expand(self, template: &Template) -> Option<Vec<u8>> {
        template.expand(|attribute| self.get(attribute))
    }

    /// Returns the text of a template as the value of a header; `None` if it is empty or too long, or a header cannot hold it.
    pub(crate) fn header_value(self, template: &Template) -> Option<HeaderValue> {
        // HTTP/2 forbids whitespace around a value.
        HeaderValue::from_bytes(self.expand(template)?.trim_ascii()).ok().filter(|it| !it.is_empty())
    }
}

/// Returns the attribute that a header stands for. Only operators and saved configurations of 0.3.0 use these names, which no
/// request can have.
fn of_certificate(name: &HeaderName) -> Option<RequestAttribute> {
    Some(match name.as_str().strip_prefix("ssl_client_")? {
        "certificate" => RequestAttribute::Certificate,
        "issuer" => RequestAttribute::CertificateIssuer,
        "subject" => RequestAttribute::CertificateSubject,
        "verify" => RequestAttribute::CertificateVerdict,
        _ => return None,
    })
}

fn joined<'h>(headers: &'h HeaderMap, name: &HeaderName) -> Option<Cow<'h, [u8]>> {
    let separator = if name == header::COOKIE { b"; " } else { b", " };
    let mut values = headers.get_all(name).into_iter().map(HeaderValue::as_bytes);
    let mut joined = Cow::Borrowed(values.next()?);
    for value in values {
        joined.to_mut().extend(separator.iter().chain(value));
    }
    Some(joined)
}

fn cookie<'h>(headers: &'h HeaderMap, name: &str) -> Option<&'h [u8]> {
    cookies(headers).find_map(|cookie| cookie.trim_ascii().strip_prefix(name.as_bytes())?.strip_prefix(b"="))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::net::Client;

    #[test]
    fn each_attribute_is_read_from_its_part_of_the_request() {
        let mut head = RequestHeader::build("GET", b"/a%20b?uid=1&id=2&id=3", None).unwrap();
        let lines = [("host", "Shop.example:8443"), ("x-a", "1"), ("x-a", "2"), ("cookie", "xid=1; id=a=b")];
        for (name, value) in lines {
            head.append_header(name, value).unwrap();
        }
        let client = Client { ip: [192, 0, 2, 7].into(), port: None };
        let attributes = Attributes { head: &head, arrival: Arrival::direct(client, Scheme::Https, 443) };
        for (name, value) in [
            ("client.address", Some("192.0.2.7")),
            ("client.port", None),
            ("http.request.header.ssl_client_verify", Some("NONE")),
            ("server.address", Some("shop.example")),
            ("server.port", Some("443")),
            ("url.scheme", Some("https")),
            ("url.path", Some("/a%20b")),
            ("url.query", Some("uid=1&id=2&id=3")),
            ("url.target", Some("/a%20b?uid=1&id=2&id=3")),
            ("url.query.id", Some("2")),
            ("url.query.i", None),
            ("http.request.method", Some("GET")),
            ("http.request.header.X-A", Some("1, 2")),
            ("http.request.header.x-b", None),
            ("http.request.header.host", Some("Shop.example:8443")),
            ("http.request.cookie.id", Some("a=b")),
        ] {
            assert_eq!(attributes.get(&name.parse().unwrap()).as_deref(), value.map(str::as_bytes), "{name}");
        }
    }
}
