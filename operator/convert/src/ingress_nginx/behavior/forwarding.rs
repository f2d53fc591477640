//! The headers in which ingress-nginx tells a backend about the client. Postern keeps such headers from a trusted proxy, which
//! may have passed on a client's forgery, so each header that nginx overwrites is set or removed here.

use http::HeaderName;
use serde_json::Value;

use super::headers::entry;
use super::{Draft, Filter, certificates};
use crate::ingress_nginx::Options;

/// Forwarding headers that clients can forge. They are removed from requests, unless Postern serves
/// Ingresses with `ingress.dropIn`.
const OF_CLIENTS: [&str; 3] = ["Forwarded", "X-Original-Forwarded-For", "X-Original-Forwarded-Host"];

/// Returns whether the scheme that backends are told comes from `X-Forwarded-Proto`. Data planes keep that header if a trusted
/// proxy sent it, and set it otherwise.
pub(super) fn reads_scheme(options: &Options) -> bool {
    options.is_on("use-forwarded-headers", false)
        || (options.mode.replaces_nginx && options.skips_redirects())
}

/// Returns the `SetHeaders` entries for the headers that tell the backend about the client, such as `X-Forwarded-Proto`.
pub(super) fn entries(draft: &Draft<'_>) -> Vec<Value> {
    let options = draft.options;
    if !options.has_defaults {
        return certificates::headers(draft);
    }
    let trusts_proxies = options.is_on("use-forwarded-headers", false);
    let scheme =
        if reads_scheme(options) { "%{http.request.header.x-forwarded-proto}" } else { "%{url.scheme}" };
    let mut entries = vec![
        entry("X-Real-IP", "%{client.address}"),
        entry("X-Forwarded-Scheme", scheme),
        entry("X-Scheme", scheme),
    ];
    if !(trusts_proxies && options.is_on("compute-full-forwarded-for", false)) {
        entries.push(entry("X-Forwarded-For", "%{client.address}"));
    }
    entries.push(if trusts_proxies {
        copy("Host", "x-forwarded-host")
    } else {
        copy("X-Forwarded-Host", "host")
    });
    // Set the port and scheme of the client's own connection, unless a proxy in front may have terminated TLS. There must be such
    // a proxy if a host demands HTTPS and has no certificate. Without a ConfigMap or `ingress.dropIn`, only the Gateway's
    // `trustedProxies` say whether there is one.
    if !reads_scheme(options)
        && (options.mode.replaces_nginx || !options.config_map.is_empty())
        && (draft.to_https.is_none() || draft.server.serves_https(options))
    {
        entries.extend([entry("X-Forwarded-Port", "%{server.port}"), entry("X-Forwarded-Proto", scheme)]);
    }
    entries.push(entry("Proxy", ""));
    if options.mode.replaces_nginx {
        entries.extend(as_sent(options));
    } else {
        entries.extend(OF_CLIENTS.map(|name| entry(name, "")));
    }
    entries.extend(certificates::headers(draft));
    entries
}

/// Returns the `SetHeaders` entries for `Forwarded` and `X-Original-Forwarded-*`. Data planes already write the latter from the
/// default source headers, so those need entries only if the ConfigMap names other source headers.
fn as_sent(options: &Options) -> Vec<Value> {
    // Data planes update `Forwarded` along with the other forwarding headers, unless a filter sets it.
    let mut entries = vec![copy("Forwarded", "forwarded")];
    for (name, key, default) in [
        ("X-Original-Forwarded-For", "forwarded-for-header", "x-forwarded-for"),
        ("X-Original-Forwarded-Host", "forwarded-host-header", "x-forwarded-host"),
    ] {
        let other = options.setting(key).and_then(|text| text.parse::<HeaderName>().ok());
        entries
            .extend(other.filter(|other| other.as_str() != default).map(|other| copy(name, other.as_str())));
    }
    entries
}

fn copy(name: &str, from: &str) -> Value {
    entry(name, &format!("%{{http.request.header.{from}}}"))
}

/// Returns the filter that sets headers of requests.
pub(super) fn filter(name: &'static str, entries: Vec<Value>) -> Filter {
    Filter::Own(name, set_headers("request", entries))
}

/// Returns the `spec` of an HTTPFilter that sets headers of the `request` or the `response`.
pub(super) fn set_headers(message: &str, entries: Vec<Value>) -> Value {
    Value::from_iter([
        ("type", Value::from("SetHeaders")),
        ("setHeaders", Value::from_iter([(message, entries)])),
    ])
}

/// Adds the filter that sets the forwarding headers of requests to ingress-nginx's default backend.
pub(super) fn of_default_backend(draft: &mut Draft<'_>) {
    let entries = entries(draft);
    if !entries.is_empty() {
        draft.filters.push(filter("forwarding", entries));
    }
}
