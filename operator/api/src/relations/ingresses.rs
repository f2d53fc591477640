//! Collects the objects that Ingresses, their classes, and the ConfigMaps of ingress-nginx refer to.
//!
//! This module does not know which ConfigMaps the controller uses or whether annotations are on, so it considers all of them.

use std::collections::BTreeMap;

use k8s_openapi::api::networking::v1::{IngressBackend, IngressSpec};
use postern_config::ObjectKey;

use super::{Need, Protection, Reference, Relations};
use crate::annotations::{
    NGINX_PREFIX, Url, aliases, annotation, counterpart, is_among, is_of_other_controller, reference,
    resembles_foreign_guard, service_of_host,
};
use crate::ingress;
use crate::kinds::Kind;
use crate::types::{ConfigMap, Ingress, IngressClass};

/// Words that mark an annotation which can refuse a request or require TLS. A test of the conversion checks that none is missed.
const GUARD_ANNOTATIONS: &[&str] = &[
    "allowlist",
    "auth",
    "blacklist",
    "blocklist",
    "denylist",
    "limit",
    "modsecurity",
    "passthrough",
    "snippet",
    "whitelist",
];
/// The keys of ingress-nginx's ConfigMap that can refuse requests or require TLS for all Ingresses.
pub const GUARD_KEYS: &[&str] = &[
    "block-cidrs",
    "block-referers",
    "block-user-agents",
    "denylist-source-range",
    "enable-modsecurity",
    "force-ssl-redirect",
    "global-auth-url",
    "http-snippet",
    "location-snippet",
    "server-snippet",
    "whitelist-source-range",
];

/// Returns whether an annotation may restrict access, so that its Ingress counts as protected if it cannot be served.
pub fn may_be_guard_annotation(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    name.split(|letter: char| !letter.is_ascii_alphabetic()).any(|word| GUARD_ANNOTATIONS.contains(&word))
        || name.ends_with("force-ssl-redirect")
        || is_of_other_controller(&name) && resembles_foreign_guard(&name)
}

/// Returns whether an annotation adds hosts, which also lead to the access-restricted paths of other Ingresses.
pub fn adds_hosts(name: &str) -> bool {
    is_among(name, &["from-to-www-redirect", "server-alias"])
}

/// Returns the objects that the annotations of an Ingress name.
pub fn annotated(ingress: &Ingress) -> impl Iterator<Item = Reference> {
    let namespace = ingress.metadata.namespace.as_deref().unwrap_or_default();
    ingress.metadata.annotations.iter().flatten().filter_map(move |(name, value)| {
        let value = value.trim();
        let (kind, key, need) = match name.strip_prefix(NGINX_PREFIX)? {
            "auth-proxy-set-headers" | "custom-headers" => {
                (Kind::ConfigMap, reference(value, namespace)?, Need::Whole)
            }
            "auth-secret" | "auth-tls-secret" | "proxy-ssl-secret" => {
                (Kind::Secret, reference(value, namespace)?, Need::Whole)
            }
            "default-backend" if !value.is_empty() => {
                (Kind::Service, ObjectKey::new(namespace, value), Need::FirstPort)
            }
            "auth-url" | "mirror-target" => return service_of_url(value),
            _ => return None,
        };
        Some(Reference { kind, key, need })
    })
}

/// Returns the ConfigMaps of headers that ingress-nginx's ConfigMap refers to, given its `data` and `namespace`.
pub fn named_globally(data: &BTreeMap<String, String>, namespace: &str) -> Vec<ObjectKey> {
    let keys = ["add-headers", "proxy-set-headers"];
    keys.iter().filter_map(|name| reference(data.get(*name)?.trim(), namespace)).collect()
}

fn service_of_url(text: &str) -> Option<Reference> {
    let url = Url::parse(text).ok()?;
    let key = service_of_host(&url.host.to_ascii_lowercase())?;
    Some(Reference { kind: Kind::Service, key, need: Need::Port(url.port()) })
}

/// Reads an entry of the `tcp-services` or `udp-services` ConfigMap, which is `PORT: NAMESPACE/NAME:PORT`.
fn service_of_stream((port, text): (&String, &String)) -> Option<Reference> {
    port.parse::<u16>().ok()?;
    let mut parts = text.trim().split(':');
    let (key, port) = (parts.next()?.parse().ok()?, parts.next()?);
    let need = port.parse().map_or_else(|_| Need::PortName(port.into()), Need::Port);
    Some(Reference { kind: Kind::Service, key, need })
}

impl Relations {
    pub(super) fn ingress(&mut self, ingress: &Ingress) {
        self.parents.extend(self.chosen("IngressClass", None, "", Need::Whole));
        self.annotated.extend(annotated(ingress));
        self.hosts.extend(ingress::hosts(ingress));
        if annotation(ingress, "from-to-www-redirect").is_some() {
            let named = self.hosts.iter().filter(|host| !host.is_empty());
            self.hosts.extend(Vec::from_iter(named.map(|host| counterpart(host))));
        }
        self.hosts.extend(aliases(ingress));
        if ingress.metadata.annotations.iter().flatten().any(|(name, _)| may_be_guard_annotation(name)) {
            self.protection = Some(Protection::OwnGuard);
        }
        let Some(IngressSpec { default_backend, rules, tls, ingress_class_name: _ }) = &ingress.spec else {
            return;
        };
        let paths = rules.iter().flatten().flat_map(|rule| &rule.http).flat_map(|http| &http.paths);
        paths.map(|path| &path.backend).chain(default_backend).for_each(|it| self.ingress_backend(it));
        for name in tls.iter().flatten().flat_map(|entry| &entry.secret_name) {
            self.add(Kind::Secret, None, name, Need::Whole);
        }
    }

    fn ingress_backend(&mut self, IngressBackend { service, resource }: &IngressBackend) {
        if let Some(service) = service {
            let port = service.port.as_ref();
            let number = port.and_then(|it| it.number?.try_into().ok()).map(Need::Port);
            let need = number.or_else(|| port?.name.clone().map(Need::PortName));
            self.add(Kind::Service, None, &service.name, need.unwrap_or(Need::Whole));
        }
        if let Some(resource) = resource {
            self.references.extend(self.chosen(&resource.kind, None, &resource.name, Need::Whole));
        }
    }

    pub(super) fn ingress_class(&mut self, class: &IngressClass) {
        for it in class.spec.iter().flat_map(|spec| &spec.parameters) {
            self.parents.extend(self.chosen(&it.kind, it.namespace.as_deref(), &it.name, Need::Whole));
        }
    }

    pub(super) fn config_map(&mut self, map: &ConfigMap) {
        let Some(data) = &map.data else { return };
        let maps = named_globally(data, &self.namespace).into_iter();
        self.annotated.extend(maps.map(|key| Reference { kind: Kind::ConfigMap, key, need: Need::Whole }));
        self.annotated.extend(data.get("global-auth-url").and_then(|url| service_of_url(url.trim())));
        self.annotated.extend(data.iter().filter_map(service_of_stream));
        let mut guards = GUARD_KEYS.iter().filter_map(|key| data.get(*key));
        if guards.any(|value| !matches!(value.trim(), "" | "false")) {
            self.protection = Some(Protection::OwnGuard);
        }
    }
}
