//! Which references into other namespaces the annotations of ingress-nginx may make.

use postern_api::types::{ConfigMap, Gateway};
use postern_config::ObjectKey;

use super::grants::Referrer;
use super::{Input, Inputs};
use crate::kinds::Kind;

/// Returns the kinds of the objects made from Ingresses that can refer to the kind `target` in another namespace. A
/// ReferenceGrant may name one of these kinds in `from` instead of Ingress.
pub(crate) fn referrers(target: Kind) -> &'static [Kind] {
    match target {
        Kind::Secret => &[Kind::AccessPolicy, Kind::OwnFilter],
        Kind::Service => &[Kind::AccessPolicy, Kind::HttpRoute, Kind::TrafficPolicy],
        _ => &[],
    }
}

impl Inputs<'_> {
    /// Returns whether the object that is being translated was converted from an Ingress, and must behave as in ingress-nginx.
    pub(crate) fn follows_nginx(&self) -> bool {
        self.settings.mode().replaces_nginx && self.is_for_ingress.get()
    }

    /// Returns whether an object that was converted from an Ingress names the Service of a class's firewall.
    pub(crate) fn is_firewall(&self, target: &ObjectKey) -> bool {
        let mut firewalls = self.settings.classes().filter_map(|class| class.firewall.as_ref());
        self.is_for_ingress.get() && firewalls.any(|(service, _)| service == target)
    }

    /// Returns whether a reference into another namespace is permitted because ingress-nginx would follow it.
    pub(super) fn needs_no_grant(&self, from: Referrer<'_>, kind: Kind, target: &ObjectKey) -> bool {
        if !self.settings.mode().shares_namespaces || !self.settings.watches(&target.namespace) {
            return false;
        }
        if from.kind == <Gateway as Input>::KIND {
            let named =
                self.settings.classes().filter(|class| class.default_certificate.as_ref() == Some(target));
            let mut gateways = named.filter_map(|class| class.gateway.as_ref());
            return kind == Kind::Secret && gateways.any(|gateway| gateway.namespace == from.namespace);
        }
        let data = |name: &ObjectKey| self.get::<ConfigMap>(name)?.as_ref();
        let is_open = || {
            self.settings
                .classes()
                .any(|class| class.opens_namespaces(class.config_map.as_ref().and_then(data)))
        };
        let is_of_ingress = self.is_for_ingress.get() || from.kind == Kind::Ingress;
        is_of_ingress
            && (kind == Kind::Service && !self.is_firewall(target) || kind == Kind::Secret && is_open())
    }
}
