//! The annotations of other programs on an Ingress: which generated object gets each, and which ones restrict access.

use postern_api::annotations::{is_of_domain, is_of_other_controller, resembles_foreign_guard};

use super::annotations::{Annotations, PREFIX, is_off};
use super::catalog;

/// Where another program's annotation belongs once its Ingress is converted to Gateway API objects.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Place {
    /// The annotation goes on the Gateway or ListenerSet that has the host's certificate, where cert-manager looks for it.
    Listeners,
    /// The annotation goes on the Gateway, where external-dns looks for the target of its records.
    Gateway,
    /// The annotation goes on the routes, where external-dns reads all of its annotations except `target`.
    DnsOfRoutes,
    /// The annotation goes on the routes, although no known controller acts on it.
    Routes,
    /// The annotation is dropped, because it is a tool's note about the Ingress itself.
    Bookkeeping,
    /// The annotation is dropped, because it is for another Ingress controller.
    OtherController,
    /// The annotation is dropped, but another Ingress controller uses it to restrict access.
    OtherGuard,
}

/// The prefixes of annotations that would mislead their tools if they were copied to another object.
const BOOKKEEPING: [&str; 13] = [
    "acme.cert-manager.io/http01-edit-in-place",
    "acme.cert-manager.io/http01-ingress-",
    "argocd.argoproj.io/tracking-id",
    "config.kubernetes.io/",
    "field.cattle.io/publicEndpoints",
    "ingress.kubernetes.io/backends",
    "internal.config.kubernetes.io/",
    "kapp.k14s.io/identity",
    "kapp.k14s.io/original",
    "kubectl.kubernetes.io/",
    "kubernetes.io/ingress.class",
    "meta.helm.sh/",
    "objectset.rio.cattle.io/",
];

/// Returns which generated object, if any, gets another program's annotation; `None` for an annotation of ingress-nginx.
pub fn place(name: &str, value: &str) -> Option<Place> {
    if name.starts_with(PREFIX) {
        return None;
    }
    let rest = name.split_once('/').map_or(name, |(_, rest)| rest);
    let is_of = |wanted: &str| is_of_domain(name, wanted);
    // A mistyped prefix hides an annotation from ingress-nginx, but its author still wanted the protection.
    let is_mistyped = name.contains("nginx") && name.contains("ingress");
    Some(if BOOKKEEPING.iter().any(|start| name.starts_with(start)) {
        Place::Bookkeeping
    } else if is_of("cert-manager.io") || name == "kubernetes.io/tls-acme" {
        Place::Listeners
    } else if is_of("external-dns.alpha.kubernetes.io") || is_of("external-dns.kubernetes.io") {
        if rest == "target" { Place::Gateway } else { Place::DnsOfRoutes }
    } else if is_of_other_controller(name) || is_mistyped {
        let is_guard = resembles_foreign_guard(name)
            || catalog::looks_like_guard(rest)
            || (is_mistyped && catalog::looks_like_tls(rest, value));
        let is_harmless = ["ssl-policy", "ssl-negotiation-policy", "lb-policy", "upstream-policy"]
            .contains(&rest)
            || value == "none";
        if is_guard && !is_harmless && !is_off(value.trim()) {
            Place::OtherGuard
        } else {
            Place::OtherController
        }
    } else {
        Place::Routes
    })
}

/// Like `place`, but also considers the Ingress's `own` ingress-nginx annotations. A protection that the Ingress has only under
/// an unknown prefix counts as an access check of another controller.
pub(super) fn place_among(name: &str, value: &str, own: &Annotations<'_>) -> Option<Place> {
    let is_lost = || protection_under_any_prefix(name, value).is_some_and(|usual| own.get(usual).is_none());
    place(name, value)
        .map(|place| if place == Place::Routes && is_lost() { Place::OtherGuard } else { place })
}

/// Returns whether the Ingress has an ingress-nginx equivalent of another controller's access check: the same name, or any login.
pub(super) fn has_counterpart(name: &str, own: &Annotations<'_>) -> bool {
    let rest = name.split_once('/').map_or(name, |(_, rest)| rest);
    let has_login = ["auth-type", "auth-url"].iter().any(|login| own.get(login).is_some());
    let may_be_login =
        ["auth", "middlewares", "plugin"].iter().any(|word| rest.contains(word)) && !rest.contains("tls");
    let has_same = own.get(rest).is_some_and(|value| protection_under_any_prefix(name, value).is_some());
    is_of_other_controller(name) && (has_same || has_login && may_be_login)
}

/// Returns an annotation's name after the slash, if it would protect requests under another `--annotations-prefix`.
pub(super) fn protection_under_any_prefix<'a>(name: &'a str, value: &str) -> Option<&'a str> {
    let (_, rest) = name.split_once('/')?;
    (catalog::protects(rest, value) && !is_off(value.trim())).then_some(rest)
}
