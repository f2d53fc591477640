//! Converts `enable-cors` and the `cors-*` annotations.

use postern_api::types::HTTP_METHODS;
use postern_config::access::header_list::Patterns;
use serde_json::{Value, json};

use super::headers::entry;
use super::{Draft, Filter};
use crate::ingress_nginx::annotations::{Annotations, items};

/// ingress-nginx's defaults for `cors-allow-methods`, `cors-allow-headers` and `cors-max-age`.
const DEFAULT_METHODS: &str = "GET, PUT, POST, DELETE, PATCH, OPTIONS";
const DEFAULT_HEADERS: &str = "DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization";
const DEFAULT_MAX_AGE: u32 = 1_728_000;

/// Adds the response to preflight requests, and returns the `SetHeaders` entries for the CORS headers of all responses.
pub(super) fn apply(draft: &mut Draft<'_>) -> Vec<Value> {
    if !draft.is_on("enable-cors", false) {
        return Vec::new();
    }
    let origins: Vec<&str> = items(draft.get("cors-allow-origin").unwrap_or("*")).collect();
    let mut list = |name: &'static str, more: &str| {
        let is_valid = |char: char| char.is_ascii_alphabetic() || ", ".contains(char) || more.contains(char);
        draft.parsed(name, |text| text.chars().all(is_valid).then_some(text))
    };
    let mut headers = vec![
        ("Allow-Methods", list("cors-allow-methods", "").unwrap_or(DEFAULT_METHODS).to_owned()),
        ("Allow-Headers", list("cors-allow-headers", "0123456789-_").unwrap_or(DEFAULT_HEADERS).to_owned()),
    ];
    headers.extend(
        list("cors-expose-headers", "0123456789-_*").map(|names| ("Expose-Headers", names.to_owned())),
    );
    headers.push(("Max-Age", draft.number("cors-max-age").unwrap_or(i64::from(DEFAULT_MAX_AGE)).to_string()));
    if draft.is_on("cors-allow-credentials", true) {
        headers.push(("Allow-Credentials", "true".into()));
    }
    if draft.options.is_portable {
        let (filter, what) = standard(&draft.location.source.annotations);
        draft.redirects.push(Filter::Standard(filter));
        draft.change("enable-cors", what);
        return Vec::new();
    }
    let is_any = origins.contains(&"*");
    let patterns: Vec<String> = origins.into_iter().filter_map(origin_pattern).collect();
    if !is_any && patterns.is_empty() {
        return Vec::new();
    }
    let pattern = (!is_any).then(|| format!("(?i)(?:{})", patterns.join("|")));
    let matches =
        pattern.iter().map(|it| json!({ "type": "RegularExpression", "name": "Origin", "value": it }));
    draft.preflight = Some(matches.collect());
    headers.insert(0, ("Allow-Origin", if is_any { "*" } else { "%{http.request.header.origin}" }.into()));
    let entries = headers.into_iter().map(|(name, value)| {
        let mut entry = entry(&format!("Access-Control-{name}"), &value);
        if let Some(pattern) = &pattern {
            entry["when"] = json!({ "attribute": "http.request.header.origin", "pattern": pattern });
        }
        entry
    });
    entries.collect()
}

/// Returns the expression for an allowed origin; `None` for one that ingress-nginx ignores.
fn origin_pattern(origin: &str) -> Option<String> {
    let is_valid = origin.split_once("://").is_some_and(|(scheme, host)| {
        let (host, port) = host.split_once(':').unwrap_or((host, "0"));
        let host = host.strip_prefix("*.").unwrap_or(host);
        !scheme.is_empty()
            && scheme.bytes().all(|byte| byte.is_ascii_lowercase())
            && host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-.".contains(&byte))
            && port.parse::<u32>().is_ok()
    });
    (is_valid || origin == "null").then(|| origin.replace('.', r"\.").replace('*', "[a-z0-9-]+"))
}

/// Returns the standard CORS filter, and what it does differently from ingress-nginx.
fn standard(annotations: &Annotations<'_>) -> (Value, String) {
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
    let (mut headers, mut exposed) =
        (list("cors-allow-headers", DEFAULT_HEADERS), list("cors-expose-headers", ""));
    // Drop names with a partial wildcard. They match nothing in browsers, and in the filter they would cause a warning.
    for names in [&mut headers, &mut exposed] {
        names.retain(|name| name == "*" || Patterns::Refused.check(name).is_ok());
    }
    if headers.iter().any(|header| header == "*") {
        headers = vec!["*".into()];
    }
    let max_age = annotations.get("cors-max-age").and_then(|seconds| seconds.parse::<u32>().ok());
    let mut cors = json!({
        "allowOrigins": origins,
        "allowMethods": methods,
        "allowHeaders": headers,
        "exposeHeaders": exposed,
        "maxAge": max_age.filter(|seconds| *seconds > 0).unwrap_or(DEFAULT_MAX_AGE),
    });
    // ingress-nginx responds with `*`, for which browsers send no credentials. The filter would echo the origin, and so allow
    // credentials from any origin.
    if !is_any && annotations.is_on("cors-allow-credentials", true) {
        cors["allowCredentials"] = true.into();
    }
    (json!({ "type": "CORS", "cors": cors }), changes.join("; "))
}
