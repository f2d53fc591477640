//! Reads the fields of Ingresses and IngressClasses, for both serving and converting them. Annotations of ingress-nginx are not
//! read here.

use std::cmp::Reverse;
use std::sync::Arc;

use k8s_openapi::api::networking::v1::{HTTPIngressPath, IngressRule, IngressSpec, IngressTLS};
use percent_encoding::utf8_percent_encode;
use postern_config::percent::all_but;
use postern_config::{ObjectKey, PathMatch};

use crate::kinds::{Kind, Objects};
use crate::types::{GROUP, Ingress, IngressClass};

/// The annotation that named an Ingress's class before `ingressClassName` existed.
pub const CLASS_ANNOTATION: &str = "kubernetes.io/ingress.class";

/// A placeholder for the namespace of a Gateway that is unknown because of a mistake in the manifests. The Gateway's name is then
/// that of the IngressClass concerned. No real namespace can have this name.
pub const UNKNOWN_GATEWAY: &str = "(unknown)";

/// Returns the class that an Ingress names.
pub fn class(ingress: &Ingress) -> Option<&str> {
    let field = ingress.spec.as_ref().and_then(|spec| spec.ingress_class_name.as_deref());
    field.or_else(|| ingress.metadata.annotations.as_ref()?.get(CLASS_ANNOTATION).map(String::as_str))
}

/// Returns the host of a rule; it is empty for all hosts.
pub fn host(rule: &IngressRule) -> String {
    rule.host.clone().unwrap_or_default().to_ascii_lowercase()
}

/// Returns the hosts that the rules of an Ingress name. An empty string stands for all hosts.
pub fn hosts(ingress: &Ingress) -> impl Iterator<Item = String> {
    ingress.spec.iter().flat_map(|spec| spec.rules.iter().flatten()).map(host)
}

/// Returns the text of a path, and whether its type is `Exact`. `ImplementationSpecific` counts as `Prefix`.
pub fn path(path: &HTTPIngressPath) -> (&str, bool) {
    let text = path.path.as_deref().filter(|path| !path.is_empty()).unwrap_or("/");
    (text, path.path_type == "Exact")
}

/// Converts a path of an Ingress to a `PathMatch`.
pub fn path_match(wanted: &HTTPIngressPath) -> PathMatch {
    let (text, is_exact) = path(wanted);
    literal(text, is_exact)
}

/// Returns the TLS Secret of a host: from the `tls` entry that lists the host, or else from the first entry that has a matching
/// wildcard or no hosts.
pub fn secret<'a>(spec: &'a IngressSpec, host: &str) -> Option<&'a str> {
    let entries = spec.tls.iter().flatten();
    let names = |entry: &&IngressTLS| entry.hosts.iter().flatten().any(|it| it.eq_ignore_ascii_case(host));
    let fits = |entry: &&IngressTLS| {
        let mut hosts = entry.hosts.iter().flatten().peekable();
        hosts.peek().is_none() || hosts.any(|wildcard| is_below(host, wildcard))
    };
    let entry = entries.clone().find(names).or_else(|| entries.clone().find(fits))?;
    entry.secret_name.as_deref().filter(|name| !name.is_empty())
}

/// The most Secrets of an Ingress whose certificates are compared with a host that `tls` does not list.
const MAX_CANDIDATES: usize = 32;

/// Returns the Secrets whose certificates are searched for a host's name. Returns none if a `tls` entry lists the host.
pub fn candidates<'a>(spec: &'a IngressSpec, host: &str) -> Vec<&'a str> {
    let entries = spec.tls.iter().flatten();
    let mut listed = entries.clone().flat_map(|entry| entry.hosts.iter().flatten());
    if host.is_empty() || listed.any(|name| name.eq_ignore_ascii_case(host)) {
        return Vec::new();
    }
    entries
        .filter_map(|entry| entry.secret_name.as_deref())
        .filter(|name| !name.is_empty())
        .take(MAX_CANDIDATES)
        .collect()
}

/// Returns whether a wildcard covers a host. Both are compared as text: an Ingress may have thousands of each.
pub fn is_below(host: &str, wildcard: &str) -> bool {
    let suffix = wildcard.strip_prefix('*').filter(|suffix| suffix.starts_with('.'));
    suffix.is_some_and(|suffix| {
        let start = host.len().saturating_sub(suffix.len());
        start > 0 && host.get(start..).is_some_and(|end| end.eq_ignore_ascii_case(suffix))
    })
}

/// Returns the match for a path that ingress-nginx takes literally, not as a regular expression.
pub fn literal(path: &str, is_exact: bool) -> PathMatch {
    let escaped = escaped(path);
    if !is_normal(path) {
        // Gateway API rejects `//` and dot segments in exact and prefix matches, but accepts them in a regular expression.
        let special = |char: char| if ".$()*+".contains(char) { format!(r"\{char}") } else { char.into() };
        return PathMatch::RegularExpression(escaped.chars().map(special).collect());
    }
    if is_exact { PathMatch::Exact(escaped) } else { PathMatch::PathPrefix(escaped) }
}

/// Returns a path as clients send it. ingress-nginx decodes the paths of requests before it compares them.
pub fn escaped(path: &str) -> String {
    utf8_percent_encode(path, const { &all_but(b"-/._~!$&'()*+,;=:@") }).collect()
}

/// Returns whether a path has no `//` and no dot segments. A request's path loses both before matching, unless they are escaped.
pub fn is_normal(path: &str) -> bool {
    !path.contains("//") && !path.split('/').any(|segment| [".", ".."].contains(&segment))
}

/// The `spec.controller` of Postern's IngressClasses.
pub const CONTROLLER: &str = "postern.dev/ingress-controller";
/// The default `spec.controller` of ingress-nginx's IngressClasses.
pub const NGINX_CONTROLLER: &str = "k8s.io/ingress-nginx";
/// The class that ingress-nginx serves by default.
pub const NGINX_CLASS: &str = "nginx";
/// The annotation that marks the default IngressClass, which applies to Ingresses that name no class.
pub const IS_DEFAULT: &str = "ingressclass.kubernetes.io/is-default-class";
/// The IngressClass annotation that says which value of [`CLASS_ANNOTATION`] on an Ingress selects the class. If it is empty, no
/// value does. A class with this annotation is selected by its own name only through `ingressClassName`.
pub const SELECTED_BY: &str = "postern.dev/class-annotation";

/// Returns the class of an Ingress, if it is Postern's. Calls `named` if the Ingress has `ingressClassName`, and `all` otherwise.
pub fn our_class<'a>(
    named: impl FnOnce(&ObjectKey) -> Option<&'a Arc<IngressClass>>,
    all: impl FnOnce() -> &'a Objects<IngressClass>,
    ingress: &Ingress,
) -> Option<&'a IngressClass> {
    let class: &'a IngressClass = match class(ingress) {
        Some(name) if has_class_name(ingress) => named(&ObjectKey::new("", name))?,
        Some(value) => annotated_class(all(), value)?,
        None => default_class(all())?,
    };
    (controller(class) == CONTROLLER).then_some(class)
}

/// Returns whether an Ingress names its class in `ingressClassName`, which takes precedence over the annotation.
pub fn has_class_name(ingress: &Ingress) -> bool {
    ingress.spec.as_ref().is_some_and(|spec| spec.ingress_class_name.is_some())
}

/// Returns the class that a value of [`CLASS_ANNOTATION`] selects.
fn annotated_class<'a>(classes: &'a Objects<IngressClass>, value: &str) -> Option<&'a IngressClass> {
    fn mark(class: &IngressClass) -> Option<&str> {
        class.metadata.annotations.as_ref()?.get(SELECTED_BY).map(String::as_str)
    }
    let marked = classes.values().find(|class| !value.is_empty() && mark(class) == Some(value));
    let named = || classes.get(&ObjectKey::new("", value)).filter(|class| mark(class).is_none());
    marked.or_else(named).map(Arc::as_ref)
}

/// Returns the controller of a class.
pub fn controller(class: &IngressClass) -> &str {
    class.spec.as_ref().and_then(|spec| spec.controller.as_deref()).unwrap_or_default()
}

/// Returns the Gateway that an IngressClass of Postern names in its `parameters`.
pub fn gateway_of(class: &IngressClass) -> Option<ObjectKey> {
    let named = class.spec.as_ref()?.parameters.as_ref().filter(|_| controller(class) == CONTROLLER)?;
    let is_gateway = named.api_group.as_deref() == Some(GROUP) && named.kind == Kind::Gateway;
    Some(ObjectKey::new(named.namespace.as_deref().filter(|_| is_gateway)?, &named.name))
}

/// Returns whether a class is marked as the default.
pub fn is_default(class: &IngressClass) -> bool {
    let annotations = class.metadata.annotations.as_ref();
    annotations.and_then(|all| all.get(IS_DEFAULT)).is_some_and(|value| value == "true")
}

/// Returns the default class. Of several, the API server gives the newest to new Ingresses, then the first by name.
pub fn default_class(classes: &Objects<IngressClass>) -> Option<&IngressClass> {
    let defaults = classes.iter().filter(|(_, class)| is_default(class));
    let age = |class: &IngressClass| class.metadata.creation_timestamp.as_ref().map(|time| time.0);
    defaults.max_by_key(|(key, class)| (age(class), Reverse(*key))).map(|(_, class)| &**class)
}
