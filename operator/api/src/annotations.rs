//! Reads the names and values of an Ingress's annotations. The converter, `relations` and `unread` share this module.

use postern_config::{Hostname, ObjectKey};

use crate::types::Ingress;

/// The prefix of ingress-nginx's annotations.
pub const NGINX_PREFIX: &str = "nginx.ingress.kubernetes.io/";

/// The domains of other Ingress controllers' annotations. Subdomains count.
const CONTROLLERS: [&str; 14] = [
    "haproxy-ingress.github.io",
    "haproxy.com",
    "haproxy.org",
    "haproxy.router.openshift.io",
    "higress.io",
    "ingress.citrix.com",
    "ingress.kubernetes.io",
    "ingress.pomerium.io",
    "k8s.apisix.apache.org",
    "konghq.com",
    "nginx.com",
    "nginx.org",
    "projectcontour.io",
    "zalando.org",
];

/// Words that suggest an access check in another controller's annotation. Any middleware, plugin or filter may be a login.
const GUARDS: [&str; 20] = [
    "allow-list",
    "allowed_",
    "allowlist",
    "appprotect",
    "auth",
    "deny-list",
    "inbound-cidrs",
    "ip_whitelist",
    "jwt",
    "limit-req",
    "middlewares",
    "mtls",
    "plugin",
    "polic",
    "rate-limit",
    "security-groups",
    "skipper-filter",
    "snippet",
    "tls.options",
    "waf",
];

/// Returns whether the part of an annotation before its slash is a domain, or one of its subdomains.
pub fn is_of_domain(name: &str, wanted: &str) -> bool {
    let subdomain = name.split_once('/').and_then(|(domain, _)| domain.strip_suffix(wanted));
    subdomain.is_some_and(|subdomain| subdomain.is_empty() || subdomain.ends_with('.'))
}

/// Returns whether an annotation belongs to a known Ingress controller other than ingress-nginx.
pub fn is_of_other_controller(name: &str) -> bool {
    !name.starts_with(NGINX_PREFIX) && CONTROLLERS.iter().any(|domain| is_of_domain(name, domain))
}

/// Returns whether the part of an annotation after its slash could name an access check of another Ingress controller.
pub fn resembles_foreign_guard(name: &str) -> bool {
    let rest = name.split_once('/').map_or(name, |(_, rest)| rest);
    GUARDS.iter().any(|word| rest.contains(word))
}

/// Adds or removes `www.`, which gives the other host of a `from-to-www-redirect`.
pub fn counterpart(host: &str) -> String {
    host.strip_prefix("www.").map_or_else(|| format!("www.{host}"), Into::into)
}

/// Returns the hostnames in `server-alias`, without its regular expressions.
pub fn aliases(ingress: &Ingress) -> impl Iterator<Item = String> {
    let all = annotation(ingress, "server-alias").unwrap_or_default().split(',');
    all.map(|alias| alias.trim().to_ascii_lowercase()).filter(|alias| alias.parse::<Hostname>().is_ok())
}

/// Returns the value of an annotation of ingress-nginx, by its name without the prefix.
pub fn annotation<'a>(ingress: &'a Ingress, name: &str) -> Option<&'a str> {
    let mut all = ingress.metadata.annotations.iter().flatten();
    all.find(|(key, _)| key.strip_prefix(NGINX_PREFIX) == Some(name)).map(|(_, value)| value.trim())
}

/// Returns whether an annotation is the prefix of ingress-nginx followed by one of `names`.
pub(crate) fn is_among(annotation: &str, names: &[&str]) -> bool {
    annotation.strip_prefix(NGINX_PREFIX).is_some_and(|name| names.contains(&name))
}

/// Parses `[NAMESPACE/]NAME`. The namespace defaults to `own`.
pub fn reference(text: &str, own: &str) -> Option<ObjectKey> {
    let (namespace, name) = text.split_once('/').unwrap_or(("", text));
    (!name.is_empty()).then(|| ObjectKey::new(if namespace.is_empty() { own } else { namespace }, name))
}

/// Returns the Service that the host of a URL names, whatever the domain of the cluster is. The host is in lower case.
pub fn service_of_host(host: &str) -> Option<ObjectKey> {
    let [name, namespace, "svc", ..] = *Vec::from_iter(host.split('.')) else { return None };
    Some(ObjectKey::new(namespace, name))
}

/// A URL whose parts may have the variables of nginx.
pub struct Url<'t> {
    /// Whether the scheme is `https`.
    pub is_tls: bool,
    /// The host, as it is written.
    pub host: &'t str,
    /// The port, if it is written.
    pub port: Option<u16>,
    /// The path with the query, which may be empty.
    pub target: &'t str,
}

impl<'t> Url<'t> {
    /// Splits a URL. The error tells the user how to correct it.
    pub fn parse(text: &'t str) -> Result<Self, String> {
        let fix = || {
            "use a URL that begins with `http://` or `https://`, with a host and without a user".to_owned()
        };
        let (scheme, rest) =
            text.split_once("://").filter(|(it, _)| ["http", "https"].contains(it)).ok_or_else(fix)?;
        // In `$host$request_uri`, the variable at the start is the host. Any later variable begins the path.
        let ends = |(index, char): &(usize, char)| "/?".contains(*char) || (*char == '$' && *index > 0);
        let (authority, target) =
            rest.split_at(rest.char_indices().find(ends).map_or(rest.len(), |(index, _)| index));
        let (host, port) = match authority.rsplit_once(':').filter(|_| !authority.ends_with(']')) {
            Some((host, port)) => (host, Some(port.parse().map_err(|_| fix())?)),
            None => (authority, None),
        };
        Ok(Self { is_tls: scheme == "https", host, port, target })
    }

    /// Returns the port, or the scheme's default port if the URL has none.
    pub fn port(&self) -> u16 {
        self.port.unwrap_or(if self.is_tls { 443 } else { 80 })
    }
}
