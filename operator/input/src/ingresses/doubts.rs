//! Decides when a missing Gateway must not be made up for Ingresses. If an IngressClass names a missing Gateway by mistake, a
//! made-up one would serve its Ingresses without the policies and TLS settings of the intended Gateway. A likely typo in the name
//! of a class gets only a hint.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::networking::v1::{Ingress, IngressClass};
use postern_config::ObjectKey;
use postern_output::notice::Notice;
use postern_translate::ingress::fields::{
    self, CLASS_ANNOTATION, CONTROLLER, IS_DEFAULT, UNKNOWN_GATEWAY, controller, gateway_of,
};
use postern_translate::kinds::{Kind, ObjectSet, Objects};
use postern_translate::nearest::{is_typo_of, is_within};
use postern_translate::snapshot::Settings;

use super::IngressOptions;

/// The missing Gateways that must not be added for Ingresses, because the files likely have a mistake. Each has its warning.
#[derive(Default)]
pub(super) struct Doubts {
    /// Whether mistakes are looked for at all. False for a cluster, where a Gateway may exist although the user cannot read it.
    is_active: bool,
    gateways: BTreeMap<ObjectKey, Notice>,
    near_misses: Vec<Notice>,
}

impl Doubts {
    /// Finds the Gateways that an IngressClass names and that neither the files nor the command line have. These count as
    /// mistakes only if the files have some other Gateway, which the class may have meant.
    pub(super) fn new(options: &IngressOptions, settings: &Settings, objects: &ObjectSet) -> Self {
        let mut doubts = Self { is_active: !settings.is_in_cluster(), ..Self::default() };
        let has_other = objects.invalid.keys().any(|(kind, _)| *kind == Kind::Gateway)
            || objects.gateways.keys().any(|key| !options.assumed_gateways.contains(key));
        if !doubts.is_active || !has_other {
            return doubts;
        }
        for (key, class) in &objects.ingress_classes {
            let Some(gateway) = gateway_of(class) else { continue };
            if !options.names(&gateway) && objects.lacks_gateway(&gateway) {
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

    /// Returns the Gateway that an IngressClass names. If a class of Postern in the files has invalid `parameters`, this records
    /// a warning and returns a dummy name for which no Gateway is added, so that the Ingresses of the class are not served.
    pub(super) fn gateway_of(&mut self, class: &IngressClass) -> Option<ObjectKey> {
        let named = gateway_of(class);
        let has_parameters = class.spec.as_ref().is_some_and(|spec| spec.parameters.is_some());
        let is_damaged = named.is_none() && has_parameters && may_be_ours(class);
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
        let unknown = ObjectKey::new(UNKNOWN_GATEWAY, name);
        self.gateways.insert(unknown.clone(), warning.hint(hint));
        Some(unknown)
    }

    /// Returns the name `COMMON-CLASS` for the Gateway of an IngressClass. If the `common` Gateway must not be added because of a
    /// likely mistake, returns `common`, so that the class gets no Gateway either.
    pub(super) fn derive(&self, common: &ObjectKey, class: &str) -> ObjectKey {
        match self.is_withheld(common) {
            true => common.clone(),
            false => ObjectKey::new(&common.namespace, format!("{}-{class}", common.name)),
        }
    }

    /// Records a hint if a likely typo is why an Ingress matches none of the `given` IngressClasses.
    pub(super) fn suggest(&mut self, ingress: &Ingress, given: &Objects<IngressClass>) {
        let hint = given.iter().find_map(|(key, class)| near_miss(ingress, &key.name, class));
        self.near_misses.extend(hint.filter(|hint| self.is_active && !self.near_misses.contains(hint)));
    }

    /// Removes the Gateways that must not be added from `needed`, and returns the warnings.
    pub(super) fn withhold(self, needed: &mut BTreeSet<ObjectKey>) -> Vec<Notice> {
        let warnings = Vec::from_iter(needed.iter().filter_map(|key| self.gateways.get(key)).cloned());
        needed.retain(|key| !self.is_withheld(key));
        [warnings, self.near_misses].concat()
    }

    fn is_withheld(&self, gateway: &ObjectKey) -> bool {
        self.gateways.contains_key(gateway)
    }
}

/// Returns whether a class names no other controller than Postern.
pub(super) fn may_be_ours(class: &IngressClass) -> bool {
    controller(class).is_empty() || controller(class).starts_with("postern.dev/")
}

/// Returns a warning if a likely typo, in the Ingress or in the IngressClass, keeps the Ingress from getting this class.
fn near_miss(ingress: &Ingress, name: &str, class: &IngressClass) -> Option<Notice> {
    let warning = |which: String, hint: String| {
        Notice::warning(format!("Ingresses {which} go to the default Gateway")).hint(hint)
    };
    if let Some(written) = fields::class(ingress) {
        // Only one letter may differ: two would confuse `nginx-internal` with `nginx-external`.
        return is_within(1, written, name).then(|| {
            warning(
                format!("of the missing class `{written}`"),
                format!("did you mean `{name}`? If not, add the IngressClass"),
            )
        });
    }
    let mut annotations = ingress.metadata.annotations.iter().flatten();
    if let Some((key, _)) =
        annotations.find(|(key, value)| *value == name && is_typo_of(key, CLASS_ANNOTATION))
    {
        return Some(warning(format!("with `{key}: {name}`"), format!("did you mean `{CLASS_ANNOTATION}`?")));
    }
    let mut annotations = class.metadata.annotations.iter().flatten();
    annotations.any(|(key, value)| is_typo_of(key, IS_DEFAULT) && is_typo_of(value, "true")).then(|| {
        warning(
            "without a class".into(),
            format!("did you mean `{IS_DEFAULT}: \"true\"` in IngressClass {name}?"),
        )
    })
}
