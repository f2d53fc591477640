//! Determines whether Postern supports each key of ingress-nginx's ConfigMap.

use postern_api::nearest::is_typo_of;
use postern_config::ObjectKey;

use super::annotations::{Annotations, boolean, is_off, is_unclear, size, switch};
use super::snippet::global;
use super::{Finding, GatewaySettings, Options, Verdict, catalog};

/// The keys of ingress-nginx's ConfigMap that are defaults for the annotations of the same name.
pub(super) const DEFAULTS: [&str; 22] = [
    "custom-http-errors",
    "denylist-source-range",
    "disable-proxy-intercept-errors",
    "force-ssl-redirect",
    "preserve-trailing-slash",
    "proxy-body-size",
    "proxy-connect-timeout",
    "proxy-cookie-domain",
    "proxy-cookie-path",
    "proxy-http-version",
    "proxy-next-upstream",
    "proxy-next-upstream-tries",
    "proxy-read-timeout",
    "proxy-redirect-from",
    "proxy-redirect-to",
    "proxy-request-buffering",
    "proxy-send-timeout",
    "relative-redirects",
    "service-upstream",
    "ssl-redirect",
    "upstream-hash-by",
    "whitelist-source-range",
];

/// The ConfigMap key that confirms that the Gateway takes client addresses from `X-Forwarded-For`. ingress-nginx ignores it.
pub(super) const PROXIES_TRUSTED: &str = "postern-trusts-proxies";

const FORCE_HTTPS: &str = "force-ssl-redirect";

/// The message about a ConfigMap key or directive that the administrator has told Postern to ignore.
pub(super) const WAIVED: &str = "the administrator has waived it, so requests are served without it";

/// The keys of ingress-nginx's ConfigMap that Postern applies, and that are not defaults for annotations of the same name.
const CONVERTED: [&str; 41] = [
    "add-headers",
    "allow-cross-namespace-resources",
    "allow-snippet-annotations",
    "block-cidrs",
    "block-referers",
    "block-user-agents",
    "brotli-min-length",
    "brotli-types",
    "compute-full-forwarded-for",
    "enable-brotli",
    "global-allowed-response-headers",
    "global-auth-always-set-cookie",
    "global-auth-cache-duration",
    "global-auth-cache-key",
    "global-auth-method",
    "global-auth-request-redirect",
    "global-auth-response-headers",
    "global-auth-signin",
    "global-auth-signin-redirect-param",
    "global-auth-snippet",
    "global-auth-url",
    "gzip-disable",
    "gzip-min-length",
    "gzip-types",
    "hide-headers",
    "hsts",
    "hsts-include-subdomains",
    "hsts-max-age",
    "hsts-preload",
    "http-redirect-code",
    "limit-conn-status-code",
    "limit-req-status-code",
    "location-snippet",
    "no-auth-locations",
    "no-tls-redirect-locations",
    "proxy-add-original-uri-header",
    "proxy-set-headers",
    "proxy-ssl-location-only",
    "retry-non-idempotent",
    "server-snippet",
    "use-gzip",
];

/// The keys of ingress-nginx's ConfigMap that a protection depends on, so that a misspelled one must not be ignored.
pub const PROTECTIONS: [&str; 11] = [
    "block-cidrs",
    "block-referers",
    "block-user-agents",
    "denylist-source-range",
    "force-ssl-redirect",
    "global-auth-response-headers",
    "global-auth-url",
    "location-snippet",
    "server-snippet",
    "use-forwarded-headers",
    "whitelist-source-range",
];

/// The ConfigMap keys that need no warning once [`PROXIES_TRUSTED`] confirms that the Gateway has equivalent settings.
const OF_TRUSTED_PROXIES: [&str; 3] = ["enable-real-ip", "proxy-real-ip-cidr", "use-forwarded-headers"];

/// The unsupported ConfigMap keys that can keep clients out. Unless their value is harmless, all paths respond with 500.
const GUARDS: [&str; 6] = [
    "enable-modsecurity",
    "enable-owasp-modsecurity-crs",
    "limit-rate",
    "limit-rate-after",
    "modsecurity-snippet",
    "plugins",
];

/// The prefixes of the ingress-nginx ConfigMap keys whose counterparts are settings of a Gateway, each with advice for the user.
const OF_GATEWAYS: [(&[&str], &str); 6] = [
    (
        &["use-forwarded-headers", "enable-real-ip", "forwarded-", "proxy-real-ip-cidr"],
        "forwarding headers are trusted only from `dataPlane.trustedProxies` of the PosternParameters: set that, and \
         `dataPlane.clientAddress`, or address lists and limits see the address of your load balancer",
    ),
    (&["use-proxy-protocol"], "turn the PROXY protocol on in the PosternParameters of the Gateway"),
    (
        &["ssl-ciphers", "ssl-protocols", "ssl-ecdh-curve", "ssl-reject-handshake"],
        "connections use the TLS settings of the Gateway",
    ),
    (
        &["log-format", "access-log", "disable-access-log", "skip-access-log", "enable-syslog", "syslog-"],
        "requests are logged in Postern's format: see `dataPlane.accessLog` of the PosternParameters",
    ),
    (
        &["enable-opentelemetry", "otel-", "otlp-"],
        "configure tracing in the PosternParameters of the Gateway",
    ),
    (&["generate-request-id"], "set `dataPlane.requestId` of the PosternParameters to give requests an ID"),
];

/// The ConfigMap keys that limit the life of connections, with advice. They decide how load spreads, but change no response.
const OF_CONNECTIONS: [(&str, &str); 3] = [
    (
        "keep-alive-requests",
        "Postern's own limit applies: to spread busy clients over new pods, set `dataPlane.connectionAge` of the PosternParameters",
    ),
    (
        "upstream-keepalive-requests",
        "to limit the requests of a connection, set `connection.maxRequests` in a BackendPolicy",
    ),
    (
        "upstream-keepalive-time",
        "to limit the age of a connection, set `connection.maxAge` in a BackendPolicy",
    ),
];

/// The prefixes of the keys in ingress-nginx's ConfigMap that only tune nginx or its controller.
const TUNING: [&str; 24] = [
    "brotli-level",
    "client-body-buffer-size",
    "client-header-buffer-size",
    "enable-multi-accept",
    "enable-ocsp",
    "error-log-",
    "gzip-level",
    "keep-alive",
    "load-balance",
    "lua-shared-dicts",
    "map-hash-",
    "max-worker-",
    "proxy-buffer",
    "proxy-busy-buffers-size",
    "proxy-headers-hash-",
    "proxy-max-temp-file-size",
    "reuse-port",
    "server-name-hash-",
    "ssl-buffer-size",
    "ssl-session-",
    "strict-validate-path-type",
    "upstream-keepalive-",
    "variables-hash-",
    "worker-",
];

/// Returns the unsupported keys of ingress-nginx's ConfigMap, which keep all paths from being served, each with advice.
pub(super) fn obstacles(options: &Options) -> impl Iterator<Item = (&str, String)> {
    options.config_map.iter().filter_map(|(key, value)| match verdict(key, value, options) {
        Verdict::Unsupported(fix) => Some((key.as_str(), fix)),
        _ => None,
    })
}

/// Returns a finding for each key of ingress-nginx's ConfigMap. Values that cannot be converted are findings of the Ingresses
/// that they apply to.
pub fn config_map_findings(config_map: &ObjectKey, options: &Options) -> Vec<Finding> {
    let finding = |(key, verdict)| Finding { ingress: config_map.clone(), subject: subject(key), verdict };
    verdicts(options).map(finding).collect()
}

/// Returns the ConfigMap keys that Postern does not apply although they change responses in ingress-nginx, each with advice.
pub fn unapplied_keys(options: &Options) -> impl Iterator<Item = (&str, String)> {
    let is_confirmed = !options.mode.configures_gateway && options.is_on(PROXIES_TRUSTED, false);
    verdicts(options).filter_map(move |(key, verdict)| match verdict {
        Verdict::Changed(what) if what == super::gateway::clients::ONLY_PUBLIC => None,
        Verdict::Changed(what) if !(is_confirmed && OF_TRUSTED_PROXIES.contains(&key)) => Some((key, what)),
        _ => None,
    })
}

/// Returns whether each ConfigMap key is supported. For keys that configure the Gateway, `GatewaySettings` decides that.
fn verdicts(options: &Options) -> impl Iterator<Item = (&str, Verdict)> {
    let of_gateway = options.mode.configures_gateway.then(|| GatewaySettings::new(options).verdicts);
    let mut of_gateway = of_gateway.unwrap_or_default();
    of_gateway.extend(
        super::admission::KEYS
            .into_iter()
            .filter(|_| options.mode.knows_controller)
            .map(|key| (key, Verdict::Kept)),
    );
    let applied = options.config_map.iter().map(move |(key, value)| {
        (key.as_str(), of_gateway.remove(key.as_str()).unwrap_or_else(|| verdict(key, value, options)))
    });
    applied.chain(options.waived_keys.iter().map(|key| (key.as_str(), Verdict::Changed(WAIVED.into()))))
}

/// Returns how findings name a key of ingress-nginx's ConfigMap.
pub(super) fn subject(key: &str) -> String {
    format!("ConfigMap key {key}")
}

fn verdict(key: &str, value: &str, options: &Options) -> Verdict {
    let data = &options.config_map;
    if let Some(verdict) = global::of_key(key, options) {
        return verdict;
    }
    let starts = |starts: &[&str]| starts.iter().any(|start| key.starts_with(start));
    let of_gateway = OF_GATEWAYS.iter().find(|(keys, _)| starts(keys));
    if is_unclear_redirect(key, value, options) {
        Verdict::Changed(format!(
            "ingress-nginx ignores it, but it seems to ask for HTTPS, so cleartext requests that are not redirected get 500: set \
             `{FORCE_HTTPS}` to `true` or `false`"
        ))
    } else if DEFAULTS.contains(&key) || key == PROXIES_TRUSTED || CONVERTED.contains(&key) {
        of_converted(key, value.trim())
    } else if [("annotations-risk-level", "Critical"), ("annotation-value-word-blocklist", "")]
        .contains(&(key, value.trim()))
    {
        Verdict::Unneeded("its value forbids nothing".into())
    } else if starts(&["annotations-risk-level", "annotation-value-word-blocklist"]) {
        Verdict::Changed(
            "Ingresses that it forbids are served: forbid their annotations with an admission policy".into(),
        )
    } else if let Some((_, what)) = OF_CONNECTIONS.iter().find(|(name, _)| *name == key) {
        Verdict::Unneeded((*what).into())
    } else if let Some(what) = effect_of_tuning(key, value.trim()) {
        Verdict::Changed(what.into())
    } else if starts(&TUNING) {
        Verdict::Unneeded("it only tunes nginx and does not affect responses".into())
    } else if is_off(value.trim()) && (GUARDS.contains(&key) || of_gateway.is_some()) {
        Verdict::Unneeded("its value asks for nothing".into())
    } else if GUARDS.contains(&key) {
        Verdict::Unsupported(
            "it can keep clients out and is not converted: replace it, and remove the key".into(),
        )
    } else if let Some((_, what)) =
        of_gateway.filter(|_| key == "use-proxy-protocol" && options.mode.writes_manifests)
    {
        Verdict::Changed(format!(
            "{what}; if the load balancer terminates TLS, routes take its requests for cleartext, and redirects to HTTPS loop: let \
             it pass TLS through, or serve the Ingresses as they are"
        ))
    } else if let Some((_, what)) = of_gateway {
        Verdict::Changed((*what).into())
    } else if let Some(meant) =
        misspelled(key).filter(|meant| !is_off(value.trim()) && !data.contains_key(*meant))
    {
        Verdict::Unsupported(format!(
            "ingress-nginx ignores this key, but it looks like a misspelled `{meant}`: correct or remove it"
        ))
    } else {
        Verdict::Changed("it is not converted, so Postern's default applies".into())
    }
}

/// Returns what clients or backends notice if a key that only tunes nginx is dropped. Only a few values have a visible effect.
fn effect_of_tuning(key: &str, value: &str) -> Option<&'static str> {
    Some(match (key, value) {
        ("enable-ocsp", _) if boolean(value) == Some(true) => "handshakes have no stapled OCSP response",
        ("keep-alive", "0") => "connections of clients stay open after a response",
        ("upstream-keepalive-connections", "0") => {
            "connections to backends are reused: set `connection.maxRequests` to 1 in a BackendPolicy"
        }
        _ => return None,
    })
}

/// Returns the security-relevant ConfigMap key of which an unknown key is probably a misspelling.
fn misspelled(key: &str) -> Option<&'static str> {
    // `allowlist` is an alias only in the annotation, so in the ConfigMap it is a mistake for `whitelist`.
    let key = key.replace("allowlist", "whitelist");
    PROTECTIONS.into_iter().find(|known| is_typo_of(&key, known))
}

/// Returns whether a ConfigMap key is a misspelling of a global default, such as `global-auth-url`, that an Ingress's annotations
/// override anyway. The typo then does not affect that Ingress.
pub(super) fn is_overridden(key: &str, annotations: &Annotations<'_>) -> bool {
    let has = |name: &str| annotations.get(name).is_some();
    match misspelled(key) {
        Some("whitelist-source-range") => has("allowlist-source-range") || has("whitelist-source-range"),
        Some(name @ "denylist-source-range") => has(name),
        Some("global-auth-url" | "global-auth-response-headers") => {
            has("auth-url") || !annotations.is_on("enable-global-auth", true)
        }
        _ => false,
    }
}

/// Returns whether a mistake in the ConfigMap makes it unclear if an Ingress's cleartext requests are redirected to HTTPS.
pub(super) fn may_force_https(options: &Options, annotations: &Annotations<'_>) -> bool {
    annotations.get(FORCE_HTTPS).and_then(boolean).is_none() && has_unclear_redirect(options)
}

/// Returns whether a mistake in the ConfigMap makes Ingresses refuse cleartext requests.
pub fn has_unclear_redirect(options: &Options) -> bool {
    options.config_map.iter().any(|(key, value)| is_unclear_redirect(key, value, options))
}

fn is_unclear_redirect(key: &str, value: &str, options: &Options) -> bool {
    if options.config_map.contains_key(FORCE_HTTPS) {
        key == FORCE_HTTPS && is_unclear(value.trim())
    } else {
        is_typo_of(key, FORCE_HTTPS) && !is_off(value.trim())
    }
}

/// Returns whether a ConfigMap key that Postern supports is applied, which depends on whether its value is valid.
fn of_converted(key: &str, value: &str) -> Verdict {
    let is_valid = match key {
        "brotli-min-length" | "gzip-min-length" | "proxy-body-size" => size(value).is_some(),
        "proxy-request-buffering" => switch(value).is_some(),
        "allow-cross-namespace-resources"
        | "allow-snippet-annotations"
        | "compute-full-forwarded-for"
        | "disable-proxy-intercept-errors"
        | "enable-brotli"
        | "global-auth-always-set-cookie"
        | "hsts"
        | "hsts-include-subdomains"
        | "hsts-preload"
        | "preserve-trailing-slash"
        | "proxy-add-original-uri-header"
        | "relative-redirects"
        | "ssl-redirect"
        | "use-gzip"
        | PROXIES_TRUSTED => boolean(value).is_some(),
        _ if key.ends_with("-timeout") || key.ends_with("-code") => value.parse::<u32>().is_ok(),
        _ => true,
    };
    match catalog::mistake(key, value) {
        Some(fix) => Verdict::Unsupported(fix),
        None if is_valid || value.is_empty() => Verdict::Kept,
        None => Verdict::Changed("its value is not valid, so the default applies: correct it".into()),
    }
}
