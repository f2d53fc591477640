//! Content negotiation (RFC 9110 section 12): the preferences in `Accept` headers, and bodies that are chosen by them.

use std::cmp::Reverse;
use std::sync::Arc;

use http::{HeaderMap, HeaderName, header};
use serde::{Deserialize, Serialize};

/// The most preferences that are read of a request. Browsers send about ten.
const MAX_PREFERENCES: usize = 64;

/// A response body in one format.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Body {
    /// The value of `Content-Type`. Translation has checked that it is a media type.
    pub content_type: String,
    /// The body.
    pub text: Arc<str>,
}

impl Body {
    /// Returns the body that a request's `Accept` prefers. The first body wins a tie, and is also returned if none is acceptable.
    /// `None` only if there is no body.
    pub fn choose<'b>(bodies: &'b [Self], request: &HeaderMap) -> Option<&'b Self> {
        bodies.iter().min_by_key(|body| Reverse(body.weight(request)))
    }

    /// Returns the weight of the most specific media range that covers it. Between equal weights, a type that the client names
    /// is preferred to one that only a wildcard covers.
    fn weight(&self, request: &HeaderMap) -> (u16, u8) {
        let essence = self.content_type.split(';').next().unwrap_or_default().trim();
        let kind = essence.split('/').next().unwrap_or_default();
        let specificity = |range: &str| match range.strip_suffix("/*") {
            Some("*") => Some(0),
            Some(wanted) => wanted.eq_ignore_ascii_case(kind).then_some(1),
            None => range.eq_ignore_ascii_case(essence).then_some(2),
        };
        let covering = preferences(request, header::ACCEPT).filter_map(|(it, q)| Some((specificity(it)?, q)));
        covering.max().filter(|(_, q)| *q > 0).map_or((0, 0), |(specificity, q)| (q, specificity))
    }
}

/// Returns the members of a header such as `Accept` or `Accept-Encoding`, without their parameters, each with its weight from 0 to
/// 1,000. A member with an invalid weight is left out.
pub fn preferences(request: &HeaderMap, name: HeaderName) -> impl Iterator<Item = (&str, u16)> {
    let values = request.get_all(name).into_iter().filter_map(|value| value.to_str().ok());
    values.flat_map(|value| value.split(',')).take(MAX_PREFERENCES).filter_map(|member| {
        let mut parts = member.split(';').map(str::trim);
        let name = parts.next().filter(|name| !name.is_empty())?;
        let weight = parts.find_map(|it| it.strip_prefix("q=").or_else(|| it.strip_prefix("Q=")));
        Some((name, weight.map_or(Some(1000), thousandths)?))
    })
}

/// Parses a weight. It also takes `.2`, which Java's HTTP client sends.
fn thousandths(weight: &str) -> Option<u16> {
    let (whole, fraction) = weight.split_once('.').unwrap_or((weight, ""));
    if !fraction.bytes().all(|it| it.is_ascii_digit()) {
        return None;
    }
    match whole {
        "1" => Some(1000),
        "0" | "" => {
            Some(fraction.bytes().zip([100, 10, 1]).map(|(it, unit)| u16::from(it - b'0') * unit).sum())
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accept_chooses_the_body_and_the_first_is_the_fallback() {
        let body = |content_type: &str| Body { content_type: content_type.into(), text: "".into() };
        let bodies = [body("text/html; charset=utf-8"), body("application/json")];
        for (accept, chosen) in [
            ("", 0),
            ("*/*", 0),
            ("image/png", 0),
            ("Application/JSON", 1),
            ("application/json, text/plain, */*", 1),
            ("text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8", 0),
            ("text/*;q=0.3, application/*; q=.5", 1),
            ("text/html;q=0, */*", 1),
            ("application/json;q=0", 0),
            ("application/json;q=high", 0),
        ] {
            let request = HeaderMap::from_iter([(header::ACCEPT, accept.parse().unwrap())]);
            assert_eq!(Body::choose(&bodies, &request), Some(&bodies[chosen]), "{accept}");
        }
    }
}
