//! Explains how a request uses the response cache.

use serde::Serialize;

use crate::pipeline::CacheRequest;

/// What the cache makes of a request, before any response is known.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CacheUse {
    /// Why it bypasses the cache, as the log field `cache_reason` says it. The key is then empty.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bypass: Option<&'static str>,
    /// Whether its response is stored only with `public` or `s-maxage`.
    pub has_credentials: bool,
    /// Whether it has cookies or a session, which count as credentials.
    pub has_cookies: bool,
    /// The names and values of the key's parts. The headers that the response names in `Vary` are added to them.
    pub key: Vec<(String, String)>,
}

impl CacheUse {
    /// Describes a request to `backend`, which gets the PROXY protocol if `sends_address` is set.
    pub(super) fn new<'a>(
        request: &CacheRequest<'a>,
        has_body: bool,
        backend: &'a str,
        sends_address: bool,
    ) -> Self {
        let terms = match request.terms(has_body) {
            Ok(terms) => terms,
            Err(reason) => return Self { bypass: Some(reason.name()), ..Self::default() },
        };
        let rule = &request.matched.action.rule;
        let mut key = vec![("rule".to_owned(), format!("{} rule {}", rule.route_text, rule.index))];
        let mut add = |name: &str, value: &[u8]| {
            let value = match name {
                "authorization" | "cookie" => "<private>".into(),
                "client certificate" => "<fingerprint>".into(),
                "client address" | "server address" => "<of the connection>".into(),
                _ => String::from_utf8_lossy(value).into_owned(),
            };
            key.push((name.to_owned(), value));
        };
        request.common_parts(backend).iter().for_each(|(name, value)| add(name, value));
        request.further_parts(sends_address, &mut add);
        Self { bypass: None, has_credentials: terms.has_credentials(), has_cookies: terms.has_cookies, key }
    }
}
