//! Chooses the Gateway of each Ingress, and supplies the IngressClasses that name those Gateways.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use k8s_openapi::api::networking::v1::{Ingress, IngressClass};
use postern_config::ObjectKey;
use postern_translate::ingress::fields::{self, NGINX_CLASS, NGINX_CONTROLLER, controller};
use postern_translate::kinds::{ObjectSet, Objects};
use postern_translate::snapshot::{Annotations, Settings};

use super::doubts::Doubts;
use super::{IngressOptions, supply};

/// Adds an IngressClass of Postern for each Ingress whose class is missing or belongs to ingress-nginx. Returns the Gateways that
/// the classes of all Ingresses name, whether or not they exist.
pub(super) fn complete(
    options: &IngressOptions,
    settings: &mut Settings,
    doubts: &mut Doubts,
    objects: &mut ObjectSet,
) -> BTreeSet<ObjectKey> {
    let drop_in = settings.annotations.as_mut().filter(|annotations| annotations.is_drop_in);
    let chosen = options.ingress_gateway.clone().or_else(|| drop_in.as_ref()?.common.gateway.clone());
    let chosen =
        chosen.or_else(|| objects.ingress_classes.values().find_map(|class| doubts.gateway_of(class)));
    let counterparts = if chosen.is_none() { &options.counterparts[..] } else { &[] };
    let common =
        chosen.or(counterparts.first().cloned()).unwrap_or_else(|| ObjectKey::new("default", "ingress"));
    let mut needed =
        drop_in.map(|settings| adopt(options, settings, &common, doubts, objects)).unwrap_or_default();
    // With `--ingress-class NAME,gateway=...`, the command predicts an operator with the same flags, which adds no IngressClass.
    let is_exact =
        options.given().is_some_and(|given| given.classes.values().any(|class| class.gateway.is_some()));
    let given = objects.ingress_classes.clone();
    let gateways =
        BTreeMap::from_iter(given.values().map(|class| (&class.metadata.name, doubts.gateway_of(class))));
    let completion = Completion { given: &given, common: &common, counterparts };
    for (key, ingress) in &objects.ingresses.clone() {
        let class = match fields::class(ingress) {
            Some(name) => given.get(&ObjectKey::new("", name)).map(Arc::as_ref),
            None => fields::default_class(&given),
        };
        let gateway = match class {
            Some(class) if controller(class) != NGINX_CONTROLLER => gateways[&class.metadata.name].clone(),
            _ if is_exact => None,
            _ => Some(completion.give_class((key, ingress), class, doubts, objects)),
        };
        needed.extend(gateway);
    }
    needed
}

/// Completes the settings of `--ingress-drop-in` from the ingress-nginx installations in the manifests, and hands the
/// IngressClasses in those settings over to Postern. Returns the Gateways of these classes, which listen even without an Ingress,
/// as ingress-nginx does.
fn adopt(
    options: &IngressOptions,
    settings: &mut Annotations,
    common: &ObjectKey,
    doubts: &mut Doubts,
    objects: &mut ObjectSet,
) -> BTreeSet<ObjectKey> {
    options.controllers.complete(settings, common);
    for (name, class) in settings.classes.iter_mut().filter(|(_, class)| class.gateway.is_none()) {
        let named =
            objects.ingress_classes.get(&ObjectKey::new("", name)).and_then(|class| doubts.gateway_of(class));
        let own = || doubts.derive(common, name);
        class.gateway = named.or_else(|| Some(if name == NGINX_CLASS { common.clone() } else { own() }));
    }
    if settings.classes.is_empty() && objects.ingresses.is_empty() && objects.gateways.is_empty() {
        settings.common.gateway = Some(common.clone());
    }
    objects.ingress_classes = settings.adopt(&objects.ingress_classes);
    settings.all().filter_map(|class| class.gateway.clone()).collect()
}

/// The inputs that decide which Gateway serves an Ingress whose IngressClass is missing or belongs to ingress-nginx.
struct Completion<'a> {
    /// The IngressClasses that the manifests or the cluster have.
    given: &'a Objects<IngressClass>,
    /// The Gateway for an Ingress whose namespace has none of the `counterparts`.
    common: &'a ObjectKey,
    /// The Gateways that `from-ingress` has written: one in each namespace, unless it was asked for a shared one.
    counterparts: &'a [ObjectKey],
}

impl Completion<'_> {
    /// Adds an IngressClass of Postern for an Ingress, and returns the Gateway that the new class names. `class` is the
    /// IngressClass of ingress-nginx that the Ingress has so far, if any.
    fn give_class(
        &self,
        (key, ingress): (&ObjectKey, &Arc<Ingress>),
        class: Option<&IngressClass>,
        doubts: &mut Doubts,
        objects: &mut ObjectSet,
    ) -> ObjectKey {
        let named = fields::class(ingress);
        if class.is_none() {
            doubts.suggest(ingress, self.given);
        }
        let counterpart = self.counterparts.iter().find(|gateway| gateway.namespace == key.namespace);
        let counterpart = counterpart.filter(|gateway| *gateway != self.common);
        let own_class = counterpart.map(ToString::to_string);
        if let Some(name) = &own_class {
            objects.ingresses.insert(key.clone(), with_class(ingress, name));
        }
        let name = own_class
            .as_deref()
            .or(named)
            .or_else(|| class?.metadata.name.as_deref())
            .unwrap_or(supply::CLASS);
        // An Ingress without a class needs a default class. If a non-default class already has `name`, it must not
        // be overwritten.
        let is_taken = class.is_none() && self.given.contains_key(&ObjectKey::new("", name));
        let gateway = counterpart.unwrap_or(self.common);
        let is_default = named.is_none() && own_class.is_none();
        supply::class(if is_taken { "(default)" } else { name }, gateway, is_default, objects);
        gateway.clone()
    }
}

fn with_class(ingress: &Ingress, name: &str) -> Arc<Ingress> {
    let mut ingress = ingress.clone();
    if let Some(spec) = &mut ingress.spec {
        spec.ingress_class_name = Some(name.into());
    }
    ingress.into()
}
