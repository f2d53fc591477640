//! What the names of an Ingress's annotations show, for both the conversion and input that cannot be read.

/// The beginning of ingress-nginx's annotations.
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

/// What the names of their guards contain. Middlewares, plugins and filters count, since any of them could be a login.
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

/// Returns whether the part of an annotation after its slash could name a guard of such a controller.
pub fn resembles_foreign_guard(name: &str) -> bool {
    let rest = name.split_once('/').map_or(name, |(_, rest)| rest);
    GUARDS.iter().any(|word| rest.contains(word))
}

/// Returns the host from which `from-to-www-redirect` redirects to a host, which is also the reverse.
pub fn counterpart(host: &str) -> String {
    host.strip_prefix("www.").map_or_else(|| format!("www.{host}"), Into::into)
}
