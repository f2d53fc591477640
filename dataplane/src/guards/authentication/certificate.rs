//! Checks the subject of a client certificate that the listener has verified, and responds to clients that are refused.

use http::{HeaderValue, StatusCode, header};
use postern_config::routing::{TextMatcher, TextPattern};
use postern_config::{Authentication, Method};

use crate::codec::local_reply::LocalReply;
use crate::tls::Vouched;

/// A compiled method for client certificates.
pub(super) struct Certificates {
    /// It says whose certificates are accepted.
    method: Method,
    subject: Option<TextPattern>,
    status: Option<StatusCode>,
    location: Option<HeaderValue>,
}

impl Certificates {
    pub(super) fn new(settings: &Authentication) -> Result<Self, String> {
        let rules = settings.certificate.clone().unwrap_or_default();
        let subject =
            rules.subject_pattern.map(|text| TextPattern::new(&text).ok_or("subjectPattern is invalid"));
        let status = rules.refusal_status.map(StatusCode::from_u16).transpose();
        let location = rules.refusal_redirect.map(String::into_bytes).map(HeaderValue::try_from).transpose();
        Ok(Self {
            method: settings.method.clone(),
            subject: subject.transpose()?,
            status: status.map_err(|_| "refusalStatus is invalid")?,
            location: location.map_err(|_| "refusalRedirect is invalid")?,
        })
    }

    pub(super) fn accepts(&self, client: &Vouched<'_>) -> bool {
        let subject = client.certificate.subject.as_bytes();
        let matches = |pattern: &TextPattern| TextMatcher::default().matches(pattern, subject) == Ok(true);
        self.method.accepts_certificates_of(client.authorities) && self.subject.as_ref().is_none_or(matches)
    }

    /// Changes the 401 of the policy into the response that the method asks for. A gRPC status stays.
    pub(super) fn adjust(&self, refusal: &mut LocalReply) {
        if refusal.status != StatusCode::UNAUTHORIZED {
            return;
        }
        refusal.status = self.status.unwrap_or(refusal.status);
        if let Some(location) = &self.location {
            refusal.status = StatusCode::FOUND;
            refusal.headers.insert(header::LOCATION, location.clone());
        }
    }
}
