//! What the conversion of a group of Ingresses may read. An Ingress sees nothing of another namespace unless a ReferenceGrant or
//! the settings permit it.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::core::v1::{ServicePort, ServiceSpec};
use postern_api::relations::{self, Reference};
use postern_api::types::{ConfigMap, Ingress, Secret, Service, TrafficPolicy};
use postern_config::ObjectKey;
use postern_convert::ingress_nginx::{
    Cluster, Options, allows_other_namespaces, has_unclear_redirect, unapplied_keys,
};

use crate::inputs::grants::Referrer;
use crate::inputs::targets::Target;
use crate::inputs::{Inputs, annotated};
use crate::kinds::Kind;
use crate::policy::Attached;
use crate::refusal::{Reason, Refusal, quoted};
use crate::snapshot::ClassSettings;

/// The Services and ConfigMaps that the conversion of one group of Ingresses may read.
pub(super) struct Visible<'i, 'a> {
    inputs: &'i Inputs<'a>,
    class: &'i ClassSettings,
    namespaces: BTreeSet<&'i str>,
    config_maps: BTreeSet<ObjectKey>,
    /// The ConfigMaps that an Ingress names and may not read, as the Ingress and the reason.
    pub(super) refusals: Vec<(ObjectKey, Refusal)>,
    /// The Secrets that Ingresses may not use, each with the namespace of the Ingress. See [`Options::forbidden_secrets`].
    pub(super) forbidden_secrets: BTreeSet<(String, ObjectKey)>,
}

/// Returns the warning about the keys of ingress-nginx's ConfigMap that are not applied. One warning names all, since each
/// Ingress gets it as an Event.
pub(super) fn unapplied(class: &ClassSettings, options: &Options) -> Option<Refusal> {
    let keys = Vec::from_iter(unapplied_keys(options).map(|(key, _)| key));
    let config_map = class.config_map.as_ref().filter(|_| !keys.is_empty())?;
    let how = if options.mode.configures_gateway { " as in ingress-nginx" } else { "" };
    let reason =
        if has_unclear_redirect(options) { Reason::UnsupportedValue } else { Reason::BehaviorChanged };
    Some(reason.because(format!(
        "ConfigMap `{config_map}` has keys that are not applied{how} (`postern lint` says what to do): {}",
        quoted(keys)
    )))
}

impl<'i, 'a> Visible<'i, 'a> {
    /// Finds what the Ingresses of a group may read. `settings` is the data of ingress-nginx's ConfigMap.
    pub(super) fn new(
        inputs: &'i Inputs<'a>,
        ingresses: impl Iterator<Item = (&'i ObjectKey, &'i Ingress)>,
        class: &'i ClassSettings,
        settings: &BTreeMap<String, String>,
    ) -> Self {
        let (mut namespaces, mut config_maps, mut refusals) = (BTreeSet::new(), BTreeSet::new(), Vec::new());
        let (mut refused, mut forbidden_secrets) = (BTreeSet::new(), BTreeSet::new());
        let is_shared = inputs.settings.mode().shares_namespaces;
        let is_open = is_shared && allows_other_namespaces(settings);
        for (key, ingress) in ingresses {
            namespaces.insert(key.namespace.as_str());
            let from = Referrer { kind: Kind::Ingress, namespace: &key.namespace };
            for Reference { kind, key: target, .. } in
                relations::annotated(ingress).filter(Reference::is_to_content)
            {
                let permit =
                    |from| if is_open { Ok(()) } else { inputs.permit_by_grant(from, kind, &target) };
                if kind == Kind::Secret {
                    // The translation stages do not know the class of an Ingress, so they allow a Secret of another namespace if
                    // the ConfigMap of any class allows such references. The setting of this Ingress's own class is therefore
                    // enforced here.
                    let converted =
                        annotated::referrers(kind).iter().map(|kind| Referrer { kind: *kind, ..from });
                    if is_shared && converted.chain([from]).all(|from| permit(from).is_err()) {
                        forbidden_secrets.insert((key.namespace.clone(), target));
                    }
                } else if let Err(refusal) = permit(from) {
                    refusals.push((key.clone(), refusal));
                    refused.insert(target);
                } else {
                    config_maps.insert(target);
                }
            }
        }
        // The converter does not say for which Ingress it reads a ConfigMap. So if one Ingress of the group may not read it, none
        // can.
        config_maps.retain(|map| !refused.contains(map));
        config_maps.extend(
            class
                .config_map
                .as_ref()
                .into_iter()
                .flat_map(|it| relations::named_globally(settings, &it.namespace)),
        );
        Self { inputs, class, namespaces, config_maps, refusals, forbidden_secrets }
    }

    /// Returns whether a TrafficPolicy of a Gateway, of its class or of one of its listeners has `retry`.
    pub(super) fn has_retry(&self, gateway: &ObjectKey) -> bool {
        let policies = Attached::<TrafficPolicy>::new(self.inputs, &Target::gateway(gateway));
        policies.iter().any(|policy| policy.object.spec.retry.is_some())
    }
}

impl Cluster for Visible<'_, '_> {
    fn service(&self, key: &ObjectKey) -> Option<ServiceSpec> {
        let kinds = || annotated::referrers(Kind::Service).iter().copied().chain([Kind::Ingress]);
        let mut referrers = self
            .namespaces
            .iter()
            .flat_map(|namespace| kinds().map(move |kind| Referrer { kind, namespace }));
        let default_backend = self.class.default_backend.as_ref();
        let is_visible = self.namespaces.contains(key.namespace.as_str())
            || default_backend.is_some_and(|(service, _)| service == key)
            || referrers.any(|from| self.inputs.permit(from, Kind::Service, key).is_ok());
        let spec = is_visible.then(|| self.inputs.get::<Service>(key))??.as_ref()?;
        // Without their addresses, selectors and node ports, many Services are equal, and their Ingresses can share one cached
        // conversion.
        let port = |port: &ServicePort| ServicePort { node_port: None, ..port.clone() };
        Some(ServiceSpec {
            ports: spec.ports.as_ref().map(|all| all.iter().map(port).collect()),
            type_: spec.type_.clone(),
            external_name: spec.external_name.clone(),
            ..ServiceSpec::default()
        })
    }

    fn missing_secret(&self, key: &ObjectKey) -> Option<String> {
        self.inputs
            .get::<Secret>(key)
            .is_none()
            .then(|| format!("Secret `{key}` {}", self.inputs.why_no_secret(key)))
    }

    fn config_map(&self, key: &ObjectKey) -> Option<BTreeMap<String, String>> {
        let data = self.config_maps.contains(key).then(|| self.inputs.get::<ConfigMap>(key))??;
        Some(data.clone().unwrap_or_default())
    }
}
