//! Carries over the answers to pages of other origins.

use postern_api::types::HTTP_METHODS;
use serde_json::{Value, json};

use super::annotations::Annotations;

/// The defaults of ingress-nginx.
const DEFAULT_METHODS: &str = "GET, PUT, POST, DELETE, PATCH, OPTIONS";
const DEFAULT_HEADERS: &str = "DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization";
const DEFAULT_MAX_AGE: u32 = 1_728_000;

/// Returns the CORS filter, and what it does otherwise than ingress-nginx.
pub(super) fn filter(annotations: &Annotations<'_>) -> (Value, String) {
    let list = |name: &str, default: &'static str| {
        let text: &str = annotations.get(name).unwrap_or(default);
        let mut items: Vec<String> = Vec::new();
        for item in text.split(',').map(str::trim).filter(|item| !item.is_empty()) {
            if !items.iter().any(|known| known.eq_ignore_ascii_case(item)) {
                items.push(item.into());
            }
        }
        items
    };
    let mut changes = vec!["OPTIONS requests that are not CORS preflights now reach the backend"];
    let mut origins = list("cors-allow-origin", "*");
    let is_any = origins.iter().any(|origin| origin == "*");
    if is_any {
        origins = vec!["*".into()];
    }
    let count = origins.len();
    origins.retain(|origin| is_any || origin.starts_with("http://") || origin.starts_with("https://"));
    if origins.len() < count {
        changes.push("origins that are neither http:// nor https:// are refused");
    }
    if origins.iter().any(|origin| origin.contains("//*.")) {
        changes.push("a wildcard in an origin now also matches nested subdomains");
    }
    let mut methods = list("cors-allow-methods", DEFAULT_METHODS);
    methods.iter_mut().for_each(|method| method.make_ascii_uppercase());
    methods.retain(|method| HTTP_METHODS.contains(&method.as_str()));
    let mut headers = list("cors-allow-headers", DEFAULT_HEADERS);
    if headers.iter().any(|header| header == "*") {
        headers = vec!["*".into()];
    }
    let max_age = annotations.get("cors-max-age").and_then(|seconds| seconds.parse::<u32>().ok());
    let mut cors = json!({
        "allowOrigins": origins,
        "allowMethods": methods,
        "allowHeaders": headers,
        "exposeHeaders": list("cors-expose-headers", ""),
        "maxAge": max_age.filter(|seconds| *seconds > 0).unwrap_or(DEFAULT_MAX_AGE),
    });
    // ingress-nginx answers `*`, for which browsers send no credentials. The filter would name the origin, and so allow them to all.
    if !is_any && annotations.is_on("cors-allow-credentials", true) {
        cors["allowCredentials"] = true.into();
    }
    (json!({ "type": "CORS", "cors": cors }), changes.join("; "))
}
