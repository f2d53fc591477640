//! The annotations that ingress-nginx knows, and whether Postern supports each, as far as that does not depend on the path.

use postern_api::nearest::{closest, is_typo_of};

use super::Verdict;
use super::annotations::{Annotations, is_cleartext, is_off, is_unclear, means_no};

/// How the conversion treats an annotation.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Treatment {
    /// The annotation becomes filters or policies. The conversion of each Ingress path reports any difference from ingress-nginx.
    Converted,
    /// The annotation becomes filters or policies that restrict access, so the Ingress's paths must never be served without it.
    Guard,
    /// The annotation tunes nginx, and changes no response.
    Tuning,
    /// The paths are served without the annotation, and the text says what that changes.
    Changed(&'static str),
    /// The Ingress's paths respond with 500, and the text says what to do.
    Unsupported(&'static str),
}
use Treatment::{Changed, Converted, Guard, Tuning, Unsupported};

const FASTCGI: &str = "put an HTTP server in front of the FastCGI backend";
const FIREWALL: &str = "run the rules in a firewall, and name its Service with `--ingress-firewall`";

/// An unknown annotation name that has one of these words was probably meant to keep clients out.
pub const GUARD_WORDS: [&str; 8] =
    ["allowlist", "auth", "blacklist", "blocklist", "denylist", "modsecurity", "snippet", "whitelist"];

/// The annotations that ask for TLS, or for its verification.
const OF_TLS: [&str; 5] =
    ["backend-protocol", "force-ssl-redirect", "proxy-ssl-secret", "proxy-ssl-verify", "ssl-passthrough"];

/// The annotations of ingress-nginx 1.15, sorted by name.
pub const ANNOTATIONS: &[(&str, Treatment)] = &[
    ("affinity", Converted),
    ("affinity-canary-behavior", Converted),
    ("affinity-mode", Converted),
    ("allowlist-source-range", Guard),
    ("app-root", Converted),
    ("auth-always-set-cookie", Guard),
    ("auth-cache-duration", Guard),
    ("auth-cache-key", Guard),
    ("auth-keepalive", Tuning),
    ("auth-keepalive-requests", Tuning),
    ("auth-keepalive-share-vars", Tuning),
    ("auth-keepalive-timeout", Tuning),
    ("auth-method", Guard),
    ("auth-proxy-set-headers", Guard),
    ("auth-realm", Guard),
    ("auth-request-redirect", Guard),
    ("auth-response-headers", Guard),
    ("auth-secret", Guard),
    ("auth-secret-type", Guard),
    ("auth-signin", Guard),
    ("auth-signin-redirect-param", Guard),
    ("auth-snippet", Guard),
    ("auth-tls-error-page", Guard),
    ("auth-tls-match-cn", Guard),
    ("auth-tls-pass-certificate-to-upstream", Guard),
    ("auth-tls-secret", Guard),
    ("auth-tls-verify-client", Guard),
    ("auth-tls-verify-depth", Guard),
    ("auth-type", Guard),
    ("auth-url", Guard),
    ("backend-protocol", Converted),
    ("canary", Converted),
    ("canary-by-cookie", Converted),
    ("canary-by-header", Converted),
    ("canary-by-header-pattern", Converted),
    ("canary-by-header-value", Converted),
    ("canary-weight", Converted),
    ("canary-weight-total", Converted),
    ("client-body-buffer-size", Tuning),
    ("configuration-snippet", Guard),
    ("connection-proxy-header", Converted),
    ("cors-allow-credentials", Converted),
    ("cors-allow-headers", Converted),
    ("cors-allow-methods", Converted),
    ("cors-allow-origin", Converted),
    ("cors-expose-headers", Converted),
    ("cors-max-age", Converted),
    ("custom-headers", Converted),
    ("custom-http-errors", Converted),
    ("default-backend", Converted),
    ("denylist-source-range", Guard),
    ("disable-proxy-intercept-errors", Converted),
    ("enable-access-log", Tuning),
    ("enable-cors", Converted),
    ("enable-global-auth", Guard),
    ("enable-modsecurity", Unsupported(FIREWALL)),
    ("enable-opentelemetry", Changed("requests get spans and `traceparent` only if the Gateway has tracing")),
    ("enable-owasp-core-rules", Unsupported(FIREWALL)),
    ("enable-rewrite-log", Tuning),
    ("fastcgi-index", Unsupported(FASTCGI)),
    ("fastcgi-params-configmap", Unsupported(FASTCGI)),
    ("force-ssl-redirect", Converted),
    ("from-to-www-redirect", Converted),
    ("http2-push-preload", Tuning),
    ("limit-allowlist", Guard),
    ("limit-burst-multiplier", Guard),
    ("limit-connections", Guard),
    ("limit-rate", Converted),
    ("limit-rate-after", Converted),
    ("limit-rpm", Guard),
    ("limit-rps", Guard),
    ("limit-whitelist", Guard),
    ("load-balance", Converted),
    ("mirror-host", Converted),
    ("mirror-request-body", Converted),
    ("mirror-target", Converted),
    ("modsecurity-snippet", Unsupported(FIREWALL)),
    ("modsecurity-transaction-id", Unsupported(FIREWALL)),
    ("opentelemetry-operation-name", Tuning),
    ("opentelemetry-trust-incoming-span", Tuning),
    ("permanent-redirect", Converted),
    ("permanent-redirect-code", Converted),
    ("preserve-trailing-slash", Converted),
    ("proxy-body-size", Converted),
    ("proxy-buffer-size", Tuning),
    ("proxy-buffering", Tuning),
    ("proxy-buffers-number", Tuning),
    ("proxy-busy-buffers-size", Tuning),
    ("proxy-connect-timeout", Converted),
    ("proxy-cookie-domain", Converted),
    ("proxy-cookie-path", Converted),
    ("proxy-http-version", Converted),
    ("proxy-max-temp-file-size", Tuning),
    ("proxy-next-upstream", Converted),
    ("proxy-next-upstream-timeout", Changed("retries have no time limit of their own")),
    ("proxy-next-upstream-tries", Converted),
    ("proxy-read-timeout", Converted),
    ("proxy-redirect-from", Converted),
    ("proxy-redirect-to", Converted),
    ("proxy-request-buffering", Converted),
    ("proxy-send-timeout", Converted),
    ("proxy-ssl-ciphers", Guard),
    ("proxy-ssl-name", Guard),
    ("proxy-ssl-protocols", Guard),
    ("proxy-ssl-secret", Guard),
    ("proxy-ssl-server-name", Guard),
    ("proxy-ssl-verify", Guard),
    ("proxy-ssl-verify-depth", Guard),
    ("relative-redirects", Converted),
    ("rewrite-target", Converted),
    ("satisfy", Guard),
    ("server-alias", Converted),
    ("server-snippet", Guard),
    ("service-upstream", Converted),
    ("session-cookie-change-on-failure", Converted),
    ("session-cookie-conditional-samesite-none", Converted),
    ("session-cookie-domain", Converted),
    ("session-cookie-expires", Converted),
    ("session-cookie-max-age", Converted),
    ("session-cookie-name", Converted),
    ("session-cookie-path", Converted),
    ("session-cookie-samesite", Converted),
    ("session-cookie-secure", Converted),
    ("ssl-ciphers", Converted),
    ("ssl-passthrough", Guard),
    ("ssl-prefer-server-ciphers", Tuning),
    ("ssl-redirect", Converted),
    ("stream-snippet", Changed("its ports are not opened: replace it with a TCPRoute or a UDPRoute")),
    ("temporal-redirect", Converted),
    ("temporal-redirect-code", Converted),
    ("upstream-hash-by", Converted),
    ("upstream-hash-by-subset", Converted),
    ("upstream-hash-by-subset-size", Converted),
    ("upstream-vhost", Converted),
    ("use-port-in-redirects", Changed("redirects do not name the port of the controller")),
    ("use-regex", Converted),
    ("whitelist-source-range", Guard),
    ("x-forwarded-prefix", Converted),
];

/// Returns how the conversion treats an annotation; `None` if ingress-nginx does not know it.
pub(super) fn treatment(name: &str) -> Option<Treatment> {
    let index = ANNOTATIONS.binary_search_by_key(&name, |(name, _)| *name).ok()?;
    Some(ANNOTATIONS[index].1)
}

/// Returns whether an annotation is unneeded, changed or unsupported; `None` if only converting a path can tell.
pub fn verdict(name: &str, value: &str) -> Option<Verdict> {
    Some(match treatment(name) {
        Some(Converted | Guard) => Verdict::Unsupported(mistake(name, value)?),
        Some(Tuning) => Verdict::Unneeded("it only tunes nginx and does not affect responses".into()),
        _ if is_off(value) => Verdict::Unneeded("its value asks for nothing".into()),
        Some(Changed(what)) => Verdict::Changed(what.into()),
        Some(Unsupported(fix)) => Verdict::Unsupported(fix.into()),
        None if looks_like_guard(name) || looks_like_tls(name, value) => {
            let guess =
                closest(name, guards().chain(OF_TLS)).map(|guard| format!(" (did you mean `{guard}`?)"));
            Verdict::Unsupported(format!(
                "ingress-nginx ignores this name, but it looks like a misspelled protection{}: correct or remove it",
                guess.unwrap_or_default()
            ))
        }
        None => Verdict::Unneeded("ingress-nginx does not know this name and ignores it".into()),
    })
}

/// Like `verdict`, but also considers the Ingress's other annotations. A mistake that cannot have removed a protection from this
/// Ingress only gets a hint.
pub(super) fn verdict_among(name: &str, value: &str, all: &Annotations<'_>) -> Option<Verdict> {
    let hint = match verdict(name, value) {
        None if name == "backend-protocol" && value.is_empty() => {
            "it is empty, so the backend gets HTTP: give it a value, or remove it"
        }
        Some(Verdict::Unsupported(_)) if name.starts_with("proxy-ssl") && !all.wants_backend_tls() => {
            "it is not valid, and has no effect on a backend without TLS: correct or remove it"
        }
        Some(Verdict::Unsupported(fix))
            if fix == FASTCGI && all.get("backend-protocol").is_none_or(is_cleartext) =>
        {
            return Some(Verdict::Unneeded("it has no effect without `backend-protocol: FCGI`".into()));
        }
        usual => return usual,
    };
    Some(Verdict::Changed(hint.into()))
}

/// Returns advice if an annotation has an invalid value, for which ingress-nginx would silently skip a
/// protection such as a login.
pub(super) fn mistake(name: &str, value: &str) -> Option<String> {
    let fix = match name {
        "auth-tls-secret" | "auth-type" | "auth-url" if value.is_empty() => "give it a value",
        "canary" | "force-ssl-redirect" | "ssl-passthrough" if is_unclear(value) => "use `true` or `false`",
        "proxy-ssl-verify" if value != "on" && !means_no(value) => "use `on` or `off`",
        "limit-burst-multiplier" if !value.is_empty() && value.parse::<u32>().is_err() => {
            "use a whole number"
        }
        _ => return None,
    };
    Some(format!("its value is not valid, and ignoring it could remove a protection: {fix}, or remove it"))
}

/// Returns whether an annotation that ingress-nginx does not know was probably meant to ask for TLS.
pub(super) fn looks_like_tls(name: &str, value: &str) -> bool {
    !is_cleartext(value) && OF_TLS.iter().any(|known| is_typo_of(name, known))
}

/// Returns whether a name is that of an annotation that keeps clients out, or close to one.
pub(super) fn looks_like_guard(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    name.split(['-', '_', '.']).any(|word| GUARD_WORDS.contains(&word)) || closest(&name, guards()).is_some()
}

/// Returns whether an annotation, by its exact name, turns on an access check or TLS to the backend.
pub(super) fn protects(name: &str, value: &str) -> bool {
    match name {
        "backend-protocol" => !is_cleartext(value),
        _ => name == "ssl-passthrough" || guards().any(|guard| guard == name),
    }
}

/// Returns the annotations that turn a protection on. Their companions, such as `auth-realm`, protect nothing by themselves.
pub fn guards() -> impl Iterator<Item = &'static str> {
    [
        "allowlist-source-range",
        "auth-secret",
        "auth-tls-secret",
        "auth-tls-verify-client",
        "auth-type",
        "auth-url",
        "configuration-snippet",
        "denylist-source-range",
        "enable-modsecurity",
        "limit-connections",
        "limit-rpm",
        "limit-rps",
        "server-snippet",
        "whitelist-source-range",
    ]
    .into_iter()
}
