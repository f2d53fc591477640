//! What becomes of each annotation of ingress-nginx.

use std::collections::BTreeMap;
use std::net::IpAddr;

use super::Verdict;

/// Stands before the names of all annotations.
pub(super) const PREFIX: &str = "nginx.ingress.kubernetes.io/";

/// What is done about an annotation.
#[derive(Clone, Copy)]
enum Treatment {
    /// It is carried over. Only its value may stand in the way.
    Read,
    /// It tunes nginx, and changes no answer.
    Tuning,
    /// Its rules are served without it, which is what the text says.
    Changed(&'static str),
    /// Its rules answer 500, since nobody should get past it. The text says what to do.
    Unsupported(&'static str),
}
use Treatment::{Changed, Read, Tuning, Unsupported};

const AUTH: &str = "create an AccessPolicy with the method basic for the HTTPRoute";
const BACKEND_TLS: &str = "create a BackendTLSPolicy for the Service";
const BANDWIDTH: &str = "limit the bandwidth in front of the Gateway, or in the backend";
const CLIENT_TLS: &str = "configure client certificate validation in spec.tls.frontend of the Gateway";
const COOKIE: &str = "session affinity is lost: add sessionPersistence (experimental channel) to the rules";
const ERRORS: &str = "error responses from backends reach clients unchanged";
const EXTERNAL_AUTH: &str = "add an ExternalAuth filter (experimental channel) to the rules";
const EXTERNAL_AUTH_HEADERS: &str =
    "list the headers in http.allowedResponseHeaders of an ExternalAuth filter (experimental channel)";
const FIREWALL: &str = "put a web application firewall in front of the Service";
const LIMIT: &str = "create a RateLimitPolicy with the key client.address for the HTTPRoute";
const MIRROR: &str = "requests are not mirrored: add a RequestMirror filter to the rules";
const RETRY: &str = "requests are retried only when that is safe: set retry in the rules for more retries";
const SNIPPET: &str = "replace the nginx snippet with route filters";
const SOURCES: &str = "restrict client addresses with loadBalancerSourceRanges on the Gateway's Service, or with a NetworkPolicy";
const TIMEOUT: &str = "the value is not carried over, and backends may pause for 60 s: set timeouts.backendRequest for the whole response \
                       (0s for no limit), or dataPlane.timeouts.backendIdle of PosternParameters";

/// The annotations by name. Those that are not here are not known to ingress-nginx 1.15, either.
const ANNOTATIONS: &[(&str, Treatment)] = &[
    ("affinity", Changed(COOKIE)),
    ("affinity-canary-behavior", Changed(COOKIE)),
    ("affinity-mode", Changed(COOKIE)),
    ("allowlist-source-range", Unsupported(SOURCES)),
    ("app-root", Read),
    ("auth-always-set-cookie", Unsupported(EXTERNAL_AUTH)),
    ("auth-cache-duration", Unsupported(EXTERNAL_AUTH)),
    ("auth-cache-key", Unsupported(EXTERNAL_AUTH)),
    ("auth-keepalive", Tuning),
    ("auth-keepalive-requests", Tuning),
    ("auth-keepalive-share-vars", Tuning),
    ("auth-keepalive-timeout", Tuning),
    ("auth-method", Unsupported(EXTERNAL_AUTH)),
    ("auth-proxy-set-headers", Unsupported(EXTERNAL_AUTH)),
    ("auth-realm", Unsupported(AUTH)),
    ("auth-request-redirect", Unsupported(EXTERNAL_AUTH)),
    ("auth-response-headers", Unsupported(EXTERNAL_AUTH_HEADERS)),
    ("auth-secret", Unsupported(AUTH)),
    ("auth-secret-type", Unsupported(AUTH)),
    ("auth-signin", Unsupported(EXTERNAL_AUTH)),
    ("auth-signin-redirect-param", Unsupported(EXTERNAL_AUTH)),
    ("auth-snippet", Unsupported(EXTERNAL_AUTH)),
    ("auth-tls-error-page", Unsupported(CLIENT_TLS)),
    ("auth-tls-match-cn", Unsupported(CLIENT_TLS)),
    ("auth-tls-pass-certificate-to-upstream", Unsupported(CLIENT_TLS)),
    ("auth-tls-secret", Unsupported(CLIENT_TLS)),
    ("auth-tls-verify-client", Unsupported(CLIENT_TLS)),
    ("auth-tls-verify-depth", Unsupported(CLIENT_TLS)),
    ("auth-type", Unsupported(AUTH)),
    ("auth-url", Unsupported(EXTERNAL_AUTH)),
    ("backend-protocol", Read),
    ("canary", Read),
    ("canary-by-cookie", Read),
    ("canary-by-header", Read),
    ("canary-by-header-pattern", Read),
    ("canary-by-header-value", Read),
    ("canary-weight", Read),
    ("canary-weight-total", Read),
    ("client-body-buffer-size", Tuning),
    ("configuration-snippet", Unsupported(SNIPPET)),
    ("connection-proxy-header", Changed("no `Connection` header is sent to backends")),
    ("cors-allow-credentials", Read),
    ("cors-allow-headers", Read),
    ("cors-allow-methods", Read),
    ("cors-allow-origin", Read),
    ("cors-expose-headers", Read),
    ("cors-max-age", Read),
    (
        "custom-headers",
        Changed("the custom headers are not set: add a ResponseHeaderModifier filter to the rules"),
    ),
    ("custom-http-errors", Changed(ERRORS)),
    ("default-backend", Changed("requests get status 503 when the Service has no ready pod")),
    ("denylist-source-range", Unsupported(SOURCES)),
    ("disable-proxy-intercept-errors", Tuning),
    ("enable-access-log", Tuning),
    ("enable-cors", Read),
    ("enable-global-auth", Unsupported(EXTERNAL_AUTH)),
    ("enable-modsecurity", Unsupported(FIREWALL)),
    ("enable-opentelemetry", Tuning),
    ("enable-owasp-core-rules", Unsupported(FIREWALL)),
    ("enable-rewrite-log", Tuning),
    ("fastcgi-index", Unsupported("put an HTTP server in front of the FastCGI backend")),
    ("fastcgi-params-configmap", Unsupported("put an HTTP server in front of the FastCGI backend")),
    ("force-ssl-redirect", Read),
    (
        "from-to-www-redirect",
        Changed("there is no redirect to or from the www host: add a listener and a route for it"),
    ),
    ("http2-push-preload", Tuning),
    ("limit-allowlist", Unsupported(LIMIT)),
    ("limit-burst-multiplier", Unsupported(LIMIT)),
    ("limit-connections", Unsupported(LIMIT)),
    ("limit-rate", Unsupported(BANDWIDTH)),
    ("limit-rate-after", Unsupported(BANDWIDTH)),
    ("limit-rpm", Unsupported(LIMIT)),
    ("limit-rps", Unsupported(LIMIT)),
    ("limit-whitelist", Unsupported(LIMIT)),
    ("load-balance", Tuning),
    ("mirror-host", Changed(MIRROR)),
    ("mirror-request-body", Changed(MIRROR)),
    ("mirror-target", Changed(MIRROR)),
    ("modsecurity-snippet", Unsupported(FIREWALL)),
    ("modsecurity-transaction-id", Unsupported(FIREWALL)),
    ("opentelemetry-operation-name", Tuning),
    ("opentelemetry-trust-incoming-span", Tuning),
    ("permanent-redirect", Read),
    ("permanent-redirect-code", Read),
    ("preserve-trailing-slash", Read),
    ("proxy-body-size", Changed("requests of any size reach the backend")),
    ("proxy-buffer-size", Tuning),
    ("proxy-buffering", Tuning),
    ("proxy-buffers-number", Tuning),
    ("proxy-busy-buffers-size", Tuning),
    (
        "proxy-connect-timeout",
        Changed("the connect timeout defaults to 5 s: set dataPlane.timeouts.connect of PosternParameters"),
    ),
    ("proxy-cookie-domain", Changed("the domain of cookies is not rewritten")),
    ("proxy-cookie-path", Changed("the path of cookies is not rewritten")),
    ("proxy-http-version", Tuning),
    ("proxy-max-temp-file-size", Tuning),
    ("proxy-next-upstream", Changed(RETRY)),
    ("proxy-next-upstream-timeout", Changed(RETRY)),
    ("proxy-next-upstream-tries", Changed(RETRY)),
    ("proxy-read-timeout", Changed(TIMEOUT)),
    ("proxy-redirect-from", Changed("redirects from the backend are not rewritten")),
    ("proxy-redirect-to", Changed("redirects from the backend are not rewritten")),
    ("proxy-request-buffering", Tuning),
    ("proxy-send-timeout", Changed(TIMEOUT)),
    ("proxy-ssl-ciphers", Unsupported(BACKEND_TLS)),
    ("proxy-ssl-name", Unsupported(BACKEND_TLS)),
    ("proxy-ssl-protocols", Unsupported(BACKEND_TLS)),
    ("proxy-ssl-secret", Unsupported(BACKEND_TLS)),
    ("proxy-ssl-server-name", Unsupported(BACKEND_TLS)),
    ("proxy-ssl-verify", Unsupported(BACKEND_TLS)),
    ("proxy-ssl-verify-depth", Unsupported(BACKEND_TLS)),
    ("relative-redirects", Changed("redirects use absolute URLs")),
    ("rewrite-target", Read),
    ("satisfy", Unsupported(AUTH)),
    ("server-alias", Read),
    ("server-snippet", Unsupported(SNIPPET)),
    ("service-upstream", Tuning),
    ("session-cookie-change-on-failure", Changed(COOKIE)),
    ("session-cookie-conditional-samesite-none", Changed(COOKIE)),
    ("session-cookie-domain", Changed(COOKIE)),
    ("session-cookie-expires", Changed(COOKIE)),
    ("session-cookie-max-age", Changed(COOKIE)),
    ("session-cookie-name", Changed(COOKIE)),
    ("session-cookie-path", Changed(COOKIE)),
    ("session-cookie-samesite", Changed(COOKIE)),
    ("session-cookie-secure", Changed(COOKIE)),
    ("ssl-ciphers", Changed("connections use the ciphers of the Gateway")),
    ("ssl-passthrough", Unsupported("create a TLS listener with mode Passthrough, and a TLSRoute")),
    ("ssl-prefer-server-ciphers", Tuning),
    ("ssl-redirect", Read),
    ("stream-snippet", Unsupported(SNIPPET)),
    ("temporal-redirect", Read),
    ("temporal-redirect-code", Read),
    ("upstream-hash-by", Changed(COOKIE)),
    ("upstream-hash-by-subset", Changed(COOKIE)),
    ("upstream-hash-by-subset-size", Changed(COOKIE)),
    ("upstream-vhost", Read),
    ("use-port-in-redirects", Changed("redirects use the port of the listener")),
    ("use-regex", Read),
    ("whitelist-source-range", Unsupported(SOURCES)),
    (
        "x-forwarded-prefix",
        Changed("X-Forwarded-Prefix is not set: add a RequestHeaderModifier filter to the rules"),
    ),
];

/// Those that ingress-nginx ignores on an Ingress without rules, whose backend is for all hosts that no Ingress names.
const OF_RULES: [&str; 12] = [
    "app-root",
    "force-ssl-redirect",
    "from-to-www-redirect",
    "permanent-redirect",
    "permanent-redirect-code",
    "preserve-trailing-slash",
    "relative-redirects",
    "rewrite-target",
    "ssl-redirect",
    "temporal-redirect",
    "temporal-redirect-code",
    "use-regex",
];

/// The annotations of an Ingress that are ingress-nginx's, without [`PREFIX`].
pub(super) struct Annotations<'a>(BTreeMap<&'a str, &'a str>);

impl<'a> Annotations<'a> {
    pub(super) fn new(all: Option<&'a BTreeMap<String, String>>) -> Self {
        let all = all.into_iter().flatten();
        Self(all.filter_map(|(name, value)| Some((name.strip_prefix(PREFIX)?, value.trim()))).collect())
    }

    /// Takes out what is ignored on an Ingress without rules, and returns the names.
    pub(super) fn take_those_of_rules(&mut self) -> Vec<&'a str> {
        OF_RULES.iter().filter_map(|name| Some(self.0.remove_entry(name)?.0)).collect()
    }

    /// Returns the value of an annotation that is there and not empty.
    pub(super) fn get(&self, name: &str) -> Option<&'a str> {
        self.0.get(name).copied().filter(|value| !value.is_empty())
    }

    /// Returns whether an annotation is on. Like ingress-nginx, takes what is no boolean for the default.
    pub(super) fn is_on(&self, name: &str, default: bool) -> bool {
        match self.get(name) {
            Some("1" | "t" | "T" | "true" | "TRUE" | "True") => true,
            Some("0" | "f" | "F" | "false" | "FALSE" | "False") => false,
            _ => default,
        }
    }

    /// Returns whether an annotation asks for something.
    pub(super) fn asks(&self, name: &str) -> bool {
        self.0.get(name).is_some_and(|value| !is_off(value))
    }

    /// Returns what becomes of each, as far as that does not depend on its value.
    pub(super) fn verdicts(&self) -> BTreeMap<&'a str, Verdict> {
        self.0.iter().map(|(name, value)| (*name, verdict(name, value))).collect()
    }
}

/// Returns whether ingress-nginx does what an annotation asks for to all requests for a host, also for paths of other Ingresses.
pub(super) fn is_of_host(name: &str) -> bool {
    name.starts_with("auth-tls-") || name == "server-snippet"
}

fn is_off(value: &str) -> bool {
    ["", "0", "false", "off"].contains(&value)
}

/// Returns whether a list of ranges admits every client. `0.0.0.0/0` alone keeps out those that come by IPv6, and with an entry that is
/// no range, the list is not understood.
fn admits_everybody(ranges: &str) -> bool {
    let parse = |range: &str| {
        let (address, bits) = range.split_once('/').unwrap_or((range, "32"));
        let (address, bits) = (address.parse::<IpAddr>().ok()?, bits.parse::<u8>().ok()?);
        (bits <= if address.is_ipv4() { 32 } else { 128 }).then_some((address.is_ipv4(), bits))
    };
    let ranges: Option<Vec<_>> = ranges.split(',').map(|range| parse(range.trim())).collect();
    ranges.is_some_and(|ranges| ranges.contains(&(true, 0)) && ranges.contains(&(false, 0)))
}

fn verdict(name: &str, value: &str) -> Verdict {
    if ["allowlist-source-range", "whitelist-source-range"].contains(&name) && admits_everybody(value) {
        return Verdict::Unneeded("it allows every address".into());
    }
    let known = ANNOTATIONS.iter().find(|(known, _)| *known == name);
    match known.map(|(_, treatment)| *treatment) {
        // It asks for nothing.
        Some(Changed(_) | Unsupported(_)) if is_off(value) => Verdict::Kept,
        Some(Read) => Verdict::Kept,
        Some(Tuning) => Verdict::Unneeded("it only tunes nginx and does not affect responses".into()),
        Some(Changed(what)) => Verdict::Changed(what.into()),
        Some(Unsupported(fix)) => Verdict::Unsupported(fix.into()),
        None => {
            Verdict::Unsupported("this is not a known ingress-nginx annotation: correct or remove it".into())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn annotations_are_sorted_and_documented() {
        let page = include_str!("../../../../../docs/guides/ingress-nginx.md");
        let part = |title: &str| {
            let (_, part) = page.split_once(title).expect("the page has this part");
            part.split("\n\n").next().expect("it has text")
        };
        let parts = ["\nKept:\n\n", "\nChanged:\n\n", "\nNot supported:\n\n", "\nNot needed"].map(part);
        let is_documented = |(name, treatment): &&(&str, Treatment)| {
            let (part, text) = match treatment {
                Read => (0, ""),
                Changed(what) => (1, *what),
                Unsupported(fix) => (2, *fix),
                Tuning => (3, ""),
            };
            parts[part].lines().any(|line| line.contains(&format!("`{name}`")) && line.contains(text))
        };
        assert!(ANNOTATIONS.is_sorted_by(|(a, _), (b, _)| a < b));
        let missing = ANNOTATIONS.iter().filter(|annotation| !is_documented(annotation));
        assert_eq!(missing.map(|(name, _)| *name).collect::<Vec<_>>(), [""; 0]);
    }

    #[test]
    fn only_valid_ranges_with_all_addresses_of_both_families_admit_everybody() {
        for ranges in ["0.0.0.0/0,::/0", "::/0, 192.0.2.1, 0.0.0.0/0"] {
            assert!(admits_everybody(ranges), "{ranges}");
        }
        for ranges in [
            "0.0.0.0/0",
            "::/0",
            "0.0.0.0,::",
            "0.0.0.0/1,::/0",
            "0.0.0.0/0,::/0,office",
            "0.0.0.0/0,::/0,::/129",
        ] {
            assert!(!admits_everybody(ranges), "{ranges}");
        }
    }

    #[test]
    fn annotation_that_is_off_asks_for_nothing() {
        assert_eq!(verdict("enable-modsecurity", "false"), Verdict::Kept);
        assert!(matches!(verdict("enable-modsecurity", "true"), Verdict::Unsupported(_)));
        assert!(matches!(verdict("auth-ulr", "https://auth"), Verdict::Unsupported(_)));
    }
}
