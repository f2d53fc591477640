//! Withholds the classes and Gateways that files lack only because of a likely mistake. A supplied one would serve Ingresses without
//! the policies and TLS settings of the Gateway that was meant.

use std::collections::{BTreeMap, BTreeSet};

use k8s_openapi::api::networking::v1::{Ingress, IngressClass};
use postern_config::ObjectKey;
use postern_translate::ingress::fields::{
    self, CLASS_ANNOTATION, CONTROLLER, IS_DEFAULT, NGINX_CLASS, NGINX_CONTROLLER, UNKNOWN_GATEWAY,
    controller, gateway_of,
};
use postern_translate::kinds::{ObjectSet, Objects};
use postern_translate::nearest::{is_typo_of, is_within};
use postern_translate::snapshot::Settings;
use postern_translate::unread::close_for_withheld;

use super::IngressOptions;
use crate::output::notice::Notice;

/// The usual classes of cloud load balancers, which differ in one letter.
const LOAD_BALANCERS: [&str; 3] = ["alb", "elb", "nlb"];

/// What must not be supplied, and why.
#[derive(Default)]
pub(super) struct Doubts {
    /// False for a cluster, which may have objects that the user cannot read.
    is_active: bool,
    gateways: BTreeMap<ObjectKey, Notice>,
    near_misses: Vec<Notice>,
    /// The Ingresses whose Gateways are withheld.
    ingresses: BTreeSet<ObjectKey>,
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
        let written = controller(class);
        let may_be_ours =
            written.is_empty() || written.starts_with("postern.dev/") || is_typo_of(written, CONTROLLER);
        let is_damaged = named.is_none() && has_parameters && may_be_ours;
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

    /// Returns the Gateway for a class that is named after the `common` one. It is withheld whenever that one is.
    pub(super) fn derive(&self, common: &ObjectKey, class: &str) -> ObjectKey {
        match self.is_withheld(common) {
            true => common.clone(),
            false => ObjectKey::new(&common.namespace, format!("{}-{class}", common.name)),
        }
    }

    /// Takes an Ingress that has none of the `given` classes. If it was likely meant to have one whose Ingresses do not go to the
    /// `common` Gateway, returns a withheld Gateway for it.
    pub(super) fn misdirected(
        &mut self,
        ingress: &Ingress,
        common: &ObjectKey,
        given: &Objects<IngressClass>,
    ) -> Option<ObjectKey> {
        let mut others = given.iter().filter(|(_, class)| {
            self.is_active
                && controller(class) != NGINX_CONTROLLER
                && gateway_of(class).as_ref() != Some(common)
        });
        let (meant, warning) =
            others.find_map(|(key, class)| Some((key, near_miss(ingress, &key.name, class)?)))?;
        if !self.near_misses.contains(&warning) {
            self.near_misses.push(warning);
        }
        Some(ObjectKey::new(UNKNOWN_GATEWAY, &meant.name))
    }

    /// Takes note of the Gateway that an Ingress needs.
    pub(super) fn assign(&mut self, ingress: &ObjectKey, gateway: &ObjectKey) {
        if self.is_withheld(gateway) {
            self.ingresses.insert(ingress.clone());
        }
    }

    /// Removes the withheld Gateways from the `needed` ones, and keeps the requests of their protected Ingresses from reaching
    /// other objects. Returns the warnings.
    pub(super) fn withhold(
        self,
        needed: &mut BTreeSet<ObjectKey>,
        settings: &mut Settings,
        objects: &mut ObjectSet,
    ) -> Vec<Notice> {
        let mut warnings = Vec::from_iter(needed.iter().filter_map(|key| self.gateways.get(key)).cloned());
        needed.retain(|key| !self.is_withheld(key));
        warnings.extend(self.near_misses);
        warnings.extend(close_for_withheld(objects, &self.ingresses).map(|ingress| {
            Notice::warning(format!(
                "all Gateways refuse requests, because those of Ingress {ingress} could be served without its protection"
            ))
        }));
        if let Some(fix) = &objects.lost_ingress
            && remove_default_backends(settings)
        {
            let message = "the default backend is turned off, because it could get the requests of a protected Ingress that is not served";
            warnings.push(Notice::warning(message).hint(fix));
        }
        warnings
    }

    fn is_withheld(&self, gateway: &ObjectKey) -> bool {
        gateway.namespace == UNKNOWN_GATEWAY || self.gateways.contains_key(gateway)
    }
}

/// Returns whether an installation had a default backend.
fn remove_default_backends(settings: &mut Settings) -> bool {
    let Some(annotations) = &mut settings.annotations else { return false };
    let mut had_one = false;
    for installation in annotations.classes.values_mut().chain([&mut annotations.common]) {
        had_one |= installation.default_backend.take().is_some();
    }
    had_one
}

/// Returns a warning if only a typo keeps an Ingress from having a class.
fn near_miss(ingress: &Ingress, name: &str, class: &IngressClass) -> Option<Notice> {
    let warning =
        |which: String, hint: String| Notice::warning(format!("Ingresses {which} are not served")).hint(hint);
    if let Some(written) = fields::class(ingress) {
        // Correct files often lack these classes, even beside a similar one of another controller.
        let is_usual =
            written == NGINX_CLASS || [written, name].iter().all(|name| LOAD_BALANCERS.contains(name));
        if is_usual && controller(class) != CONTROLLER {
            return None;
        }
        // Two letters would confuse `nginx-internal` with `nginx-external`.
        return (is_within(1, written, name) && stem(written) != stem(name)).then(|| {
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

/// Returns a name without the number or letter that tells the classes of a series apart, as in `nginx2` and `nginx-b`.
fn stem(name: &str) -> &str {
    let lettered = name.rsplit_once('-').filter(|(_, suffix)| matches!(suffix.as_bytes(), [b'a'..=b'z']));
    lettered.map_or(name, |(stem, _)| stem).trim_end_matches(|letter: char| letter.is_ascii_digit())
}
