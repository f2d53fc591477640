//! Withholds the classes and Gateways that files lack only because of a likely mistake. A supplied one would serve Ingresses without
//! the policies and TLS settings of the Gateway that was meant.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::networking::v1::IngressClass;
use postern_config::ObjectKey;
use postern_translate::ingress::fields::{CONTROLLER, NGINX_CLASS, NGINX_CONTROLLER, controller, gateway_of};
use postern_translate::kinds::{ObjectSet, Objects};
use postern_translate::nearest::is_typo_of;
use postern_translate::snapshot::Settings;

use super::IngressOptions;
use crate::output::notice::Notice;

/// Stands for the Gateway of a damaged class. No real object can have this name.
const UNKNOWN: &str = "(unknown)";

/// What must not be supplied, and why.
#[derive(Default)]
pub(super) struct Doubts {
    /// False for a cluster, which may have objects that the user cannot read.
    is_active: bool,
    gateways: BTreeMap<ObjectKey, Notice>,
    classes: BTreeMap<String, Notice>,
}

impl Doubts {
    /// Finds the missing Gateways that only IngressClasses name, if the files have another one that they may have meant.
    pub(super) fn new(options: &IngressOptions, settings: &Settings, objects: &mut ObjectSet) -> Self {
        let mut doubts = Self { is_active: !settings.is_in_cluster(), ..Self::default() };
        let has_other = !objects.possible_gateways.is_empty()
            || objects.gateways.keys().any(|key| !options.assumed_gateways.contains(key));
        if !doubts.is_active || !has_other {
            return doubts;
        }
        for (key, class) in &objects.ingress_classes.clone() {
            let Some(gateway) = gateway_of(class) else { continue };
            if !options.names(&gateway) && objects.confirm_missing_gateway(&gateway) {
                let warning = Notice::warning(format!(
                    "Gateway {gateway} of IngressClass {} is not supplied, because the input has another Gateway",
                    key.name
                ));
                let hint = "correct the `parameters` of the class, add the Gateway, or name it with --ingress-gateway";
                doubts.gateways.insert(gateway, warning.hint(hint));
            }
        }
        doubts
    }

    /// Returns the Gateway that a class names. If the class tries to name one and fails, returns one that is withheld.
    pub(super) fn gateway_of(&mut self, class: &IngressClass) -> Option<ObjectKey> {
        let named = gateway_of(class);
        let has_parameters = class.spec.as_ref().is_some_and(|spec| spec.parameters.is_some());
        let is_damaged = named.is_none() && has_parameters && is_typo_of(controller(class), CONTROLLER);
        if !self.is_active || !is_damaged {
            return named;
        }
        let name = class.metadata.name.as_deref().unwrap_or_default();
        let warning = Notice::warning(format!(
            "cannot tell which Gateway IngressClass {name} names, so the Ingresses that would use it are not served"
        ));
        let hint = format!(
            "set `controller: {CONTROLLER}`, and the Gateway's `apiGroup`, `kind`, `name` and `namespace` in `parameters`"
        );
        let unknown = ObjectKey::new(UNKNOWN, name);
        self.gateways.insert(unknown.clone(), warning.hint(hint));
        Some(unknown)
    }

    /// Returns the Gateway for a class that is named after the `common` one. It is withheld whenever that one is.
    pub(super) fn derive(&self, common: &ObjectKey, class: &str) -> ObjectKey {
        match self.gateways.contains_key(common) {
            true => common.clone(),
            false => ObjectKey::new(&common.namespace, format!("{}-{class}", common.name)),
        }
    }

    /// Returns whether a missing class must not be supplied with `gateway`, because its name is nearly that of a class whose
    /// Ingresses go elsewhere.
    pub(super) fn withhold_class(
        &mut self,
        name: &str,
        gateway: &ObjectKey,
        given: &Objects<IngressClass>,
    ) -> bool {
        if !self.is_active || name == NGINX_CLASS {
            return false;
        }
        let goes_elsewhere = |class: &IngressClass| {
            controller(class) != NGINX_CONTROLLER && gateway_of(class).as_ref() != Some(gateway)
        };
        let similar = given.iter().find(|(key, class)| is_typo_of(name, &key.name) && goes_elsewhere(class));
        let Some((meant, _)) = similar else { return false };
        let warning = Notice::warning(format!(
            "the Ingresses of the missing class `{name}` are not served; did you mean `{}`?",
            meant.name
        ));
        self.classes.insert(name.into(), warning.hint("correct the name, or add an IngressClass with it"));
        true
    }

    /// Removes the withheld Gateways from the `needed` ones. Returns the warnings about those, and about the withheld classes.
    pub(super) fn withhold_gateways(mut self, needed: &mut BTreeSet<ObjectKey>) -> Vec<Notice> {
        self.gateways.retain(|key, _| needed.remove(key));
        self.gateways.into_values().chain(self.classes.into_values()).collect()
    }
}
