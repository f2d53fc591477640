//! What the annotations of ingress-nginx refer to.

use std::collections::BTreeMap;

use postern_api::kinds;
use postern_api::types::{ConfigMap, Gateway, Ingress};
use postern_config::ObjectKey;
use postern_convert::ingress_nginx::{annotation, reference};

use super::grants::{CONFIG_MAP, Referrer, SECRET, SERVICE, TargetKind};
use super::{Input, Inputs};

/// The annotations whose value is `[NAMESPACE/]NAME`, each with the kind that it names.
const REFERENCES: [(&str, TargetKind); 5] = [
    ("auth-proxy-set-headers", CONFIG_MAP),
    ("auth-secret", SECRET),
    ("auth-tls-secret", SECRET),
    ("custom-headers", CONFIG_MAP),
    ("proxy-ssl-secret", SECRET),
];

/// The keys of the controller's ConfigMap that name other ConfigMaps.
const GLOBAL_REFERENCES: [&str; 2] = ["add-headers", "proxy-set-headers"];

/// Returns whether an annotation of an Ingress names a ConfigMap.
pub fn names_config_map(ingress: &Ingress) -> bool {
    named(ingress).iter().any(|(kind, _)| *kind == CONFIG_MAP)
}

/// Returns the Secrets and ConfigMaps that the annotations of an Ingress name.
pub(crate) fn named(ingress: &Ingress) -> Vec<(TargetKind, ObjectKey)> {
    let namespace = kinds::key(&ingress.metadata).namespace.clone();
    let named =
        |(name, kind): &(&str, TargetKind)| Some((*kind, reference(annotation(ingress, name)?, &namespace)?));
    REFERENCES.iter().filter_map(named).collect()
}

/// Returns the converted kinds that can refer to a kind in another namespace. A ReferenceGrant may name them instead of Ingress.
pub(crate) fn referrers(target: TargetKind) -> &'static [&'static str] {
    match target {
        SECRET => &["AccessPolicy", "HTTPFilter"],
        SERVICE => &["AccessPolicy", "HTTPRoute", "TrafficPolicy"],
        _ => &[],
    }
}

/// Returns the ConfigMaps that the data of the controller's ConfigMap in `namespace` names.
pub fn named_globally(data: &BTreeMap<String, String>, namespace: &str) -> Vec<ObjectKey> {
    GLOBAL_REFERENCES.iter().filter_map(|name| reference(data.get(*name)?.trim(), namespace)).collect()
}

impl Inputs<'_> {
    /// Returns whether the object that is being translated was made from an Ingress, and gets what it would in ingress-nginx.
    pub(crate) fn follows_nginx(&self) -> bool {
        self.settings.mode().replaces_nginx && self.is_for_ingress.get()
    }

    /// Returns whether a reference into another namespace is permitted because ingress-nginx would follow it.
    pub(super) fn needs_no_grant(&self, from: Referrer<'_>, kind: TargetKind, target: &ObjectKey) -> bool {
        if !self.settings.mode().shares_namespaces || !self.settings.watches(&target.namespace) {
            return false;
        }
        if from.kind == <Gateway as Input>::KIND {
            let named =
                self.settings.classes().filter(|class| class.default_certificate.as_ref() == Some(target));
            let mut gateways = named.filter_map(|class| class.gateway.as_ref());
            return kind == SECRET && gateways.any(|gateway| gateway.namespace == from.namespace);
        }
        let data = |name: &ObjectKey| self.get::<ConfigMap>(name)?.as_ref();
        let is_open = || {
            self.settings
                .classes()
                .any(|class| class.opens_namespaces(class.config_map.as_ref().and_then(data)))
        };
        let is_of_ingress = self.is_for_ingress.get() || from.kind == <Ingress as Input>::KIND;
        is_of_ingress && (kind == SERVICE || kind == SECRET && is_open())
    }
}
