//! What a line of a log proves about a request, and which unlogged fields the settings of a policy read.

use std::ops::RangeInclusive;

use http::{HeaderMap, HeaderName, HeaderValue, Method};
use postern_config::routing::Part;
use postern_config::{AccessPolicy, KeyPart, Limit, Method as Kind, Quota, RequestAttribute, RouteMatch};

use super::Field;
use super::{Logged, Proxy, Record};

/// The largest head that nginx accepts by default. It logs the size of head and body together.
const MAX_HEAD: u64 = 32 << 10;
/// The host, the body and the client are taken from other fields of a line.
const LEFT_OUT: [&str; 5] = ["host", "content-length", "transfer-encoding", "x-forwarded-for", "x-real-ip"];

/// A logged request, prepared for the pipeline.
pub struct Evidence<'a> {
    /// The line.
    pub record: &'a Record<'a>,
    pub(super) method: Method,
    /// The path, and the query if it is logged.
    pub target: String,
    pub(super) headers: HeaderMap,
}

impl<'a> Evidence<'a> {
    /// Returns `None` if the method is not logged.
    pub fn new(record: &'a Record<'a>) -> Option<Self> {
        let method = record.method.as_deref()?.parse().ok()?;
        let target = match record.query.value() {
            Some(query) => [&*record.path, "?", &**query].concat(),
            None => record.path.to_string(),
        };
        let kept = record.headers.iter().filter(|(name, _)| !LEFT_OUT.contains(&&**name));
        let mut headers = HeaderMap::new();
        for (name, value) in kept {
            if let Some(value) = value.as_deref()
                && let Ok(value) = HeaderValue::from_bytes(value.as_bytes())
                && let Ok(name) = name.parse::<HeaderName>()
            {
                // A header that does not fit counts as unlogged.
                let _ = headers.try_append(name, value);
            }
        }
        Some(Self { record, method, target, headers })
    }

    pub(super) fn knows(&self, part: Part<'_>) -> bool {
        match part {
            Part::Query => self.record.query != Logged::Unknown,
            Part::Header(name) => match self.record.header(name) {
                _ if name.eq_ignore_ascii_case("host") => true,
                Logged::Unknown => false,
                Logged::Absent => true,
                Logged::Value(_) => self.headers.contains_key(name),
            },
        }
    }

    fn lacks(&self, part: Part<'_>) -> Option<Field> {
        (!self.knows(part)).then(|| part.into())
    }

    pub(super) fn lacks_client(&self) -> Option<Field> {
        self.record.client.is_none().then_some(Field::CLIENT)
    }

    fn is_safe(&self) -> bool {
        matches!(self.method, Method::GET | Method::HEAD | Method::OPTIONS)
    }

    /// Returns the sizes that the body can have had. A proxy that responds by itself does not read all of it.
    pub(super) fn body(&self) -> RangeInclusive<u64> {
        let record = self.record;
        if let Some(Ok(length)) = record.header("content-length").value().map(|text| text.parse::<u64>()) {
            return length..=length;
        }
        let least =
            record.body_bytes.or(record.request_bytes.map(|all| all.saturating_sub(MAX_HEAD))).unwrap_or(0);
        let most = match record.body_bytes.or(record.request_bytes) {
            _ if record.status == Some(413) => u64::MAX,
            _ if self.is_safe() => least,
            Some(read) if record.endpoint != Logged::Absent => read,
            _ => u64::MAX,
        };
        least..=most
    }

    /// Returns whether the request is known to have had no credentials for a policy. Only nginx logs a user that it did not ask for.
    pub(super) fn is_anonymous(&self, policy: &AccessPolicy) -> bool {
        let record = self.record;
        let has_no_user =
            matches!(record.proxy, Proxy::Nginx | Proxy::IngressNginx) && record.user == Logged::Absent;
        (has_no_user || record.header("authorization") == Logged::Absent)
            && policy.authentication.iter().all(|accepted| matches!(accepted.method, Kind::Basic(_)))
    }

    /// Returns an unlogged field that could spare the request the checks of a policy.
    pub(super) fn lacks_for_exemption(&self, policy: &AccessPolicy) -> Option<Field> {
        let of_match = policy.exempt.iter().find_map(|exemption| self.lacks_for_match(&exemption.request));
        of_match.or_else(|| self.lacks_client().filter(|_| !policy.trusted_addresses.is_empty()))
    }

    /// Returns an unlogged header that the CSRF check or the rules of a policy read.
    pub(super) fn lacks_for_checks(&self, policy: &AccessPolicy) -> Option<Field> {
        let checks_origin = policy.csrf.is_some() && (!self.is_safe() || self.record.status == Some(101));
        let of_csrf = ["sec-fetch-site", "origin"].into_iter().filter(|_| checks_origin);
        let rules =
            policy.authorization.iter().flat_map(|rules| rules.allow.iter().flatten().chain(&rules.deny));
        let of_rules = rules.flat_map(|rule| &rule.headers).map(|header| header.name.as_str());
        of_rules.chain(of_csrf).find_map(|name| self.lacks(Part::Header(name)))
    }

    /// Returns an unlogged field that decides whether a limit counts the request.
    pub(super) fn lacks_for_selection(&self, limit: &Limit) -> Option<Field> {
        let of_match = limit.matches.iter().find_map(|wanted| self.lacks_for_match(wanted));
        of_match.or_else(|| self.lacks_client().filter(|_| !limit.exempt_addresses.is_empty()))
    }

    /// Returns an unlogged field without which a limit cannot count.
    pub(super) fn lacks_for_count(&self, limit: &Limit) -> Option<Field> {
        if matches!(limit.quota, Quota::Concurrent(_)) {
            return Some(Field::Named("concurrent requests"));
        }
        limit.key.iter().find_map(|part| {
            use RequestAttribute as Read;
            let KeyPart::Request(attribute) = part else { return Some(Field::CREDENTIALS) };
            match attribute {
                Read::ClientAddress => self.lacks_client(),
                Read::ClientPort => Some(Field::Named("client port")),
                Read::Query | Read::Target | Read::QueryParameter(_) => self.lacks(Part::Query),
                Read::Header(name) => self.lacks(Part::Header(name.as_str())),
                Read::Cookie(_) => self.lacks(Part::Header("cookie")),
                Read::ServerAddress | Read::ServerPort | Read::Domain => None,
                Read::Scheme | Read::ListenerScheme | Read::Path | Read::Method => None,
                _ => Some(Field::CREDENTIALS),
            }
        })
    }

    fn lacks_for_match(&self, wanted: &RouteMatch) -> Option<Field> {
        let headers = wanted.headers.iter().map(|header| Part::Header(&header.name));
        headers.chain(wanted.query.first().map(|_| Part::Query)).find_map(|part| self.lacks(part))
    }
}
