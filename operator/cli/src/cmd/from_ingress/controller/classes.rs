//! Which Ingresses each ingress-nginx controller serves, and which of them Postern serves in its place.

use k8s_openapi::api::networking::v1::Ingress;
use postern_config::ObjectKey;
use postern_convert::Verdict;
use postern_input::ingresses::container::version;
use postern_input::ingresses::{installation, namespaces};
use postern_translate::ingress::fields;
use postern_translate::snapshot::NginxVersion;

use super::found::{Controller, Found};
use super::replacement::Replacement;

/// The Ingresses of a controller by their classes, as `GetIngressClass` of ingress-nginx selects them.
#[derive(Clone, Default)]
pub(super) struct Claim {
    /// The values of `ingressClassName`.
    pub(super) classes: Vec<String>,
    /// The value of `kubernetes.io/ingress.class`.
    pub(super) annotation: Option<String>,
    /// Whether the controller serves Ingresses that have neither `ingressClassName` nor the annotation.
    pub(super) has_classless: bool,
}

impl Claim {
    /// Returns the classes that an ingress-nginx controller serves today. If the files have no IngressClass at all, the class
    /// that `--ingress-class` names (by default `nginx`) is assumed to exist.
    pub(super) fn of(found: &Found, Controller { arguments, container, .. }: &Controller) -> Self {
        let annotation = installation::annotated_class(arguments).to_owned();
        let own = found.classes.iter().filter(|(key, class)| installation::owns(arguments, &key.name, class));
        // Before ingress-nginx 1.0, only the name of a class counts, and the default class also serves Ingresses without a class.
        let is_early = version(container).is_some_and(|version| version < NginxVersion::new(1, 0));
        let by_name = is_early || !found.knows_classes;
        Self {
            classes: if by_name {
                vec![annotation.clone()]
            } else {
                own.map(|(key, _)| key.name.clone()).collect()
            },
            has_classless: arguments
                .is_on("watch-ingress-without-class", is_early && annotation == fields::NGINX_CLASS),
            annotation: Some(annotation),
        }
    }

    /// Returns whether the class of an Ingress is one that the controller serves.
    pub(super) fn covers(&self, ingress: &Ingress) -> bool {
        match fields::class(ingress) {
            Some(name) if fields::has_class_name(ingress) => self.classes.iter().any(|own| own == name),
            Some(value) => self.annotation.as_deref() == Some(value),
            None => self.has_classless,
        }
    }

    /// Returns whether the controller serves neither an `ingressClassName` nor a value of the class annotation.
    pub(super) fn is_empty(&self) -> bool {
        self.classes.is_empty() && self.annotation.is_none()
    }
}

/// Returns whether a controller serves an Ingress today. A namespace selector is assumed to match.
pub(super) fn serves(found: &Found, controller: &Controller, key: &ObjectKey, ingress: &Ingress) -> bool {
    controller.arguments.get("watch-namespace").is_none_or(|only| only == key.namespace)
        && Claim::of(found, controller).covers(ingress)
}

/// Returns the classes that the replacement of each controller serves. An Ingress has one Gateway, so a class that several
/// controllers serve goes to the controller that the class was installed with, or else to the first.
pub(super) fn share(found: &Found, controllers: &[Controller]) -> Vec<Claim> {
    let wanted = Vec::from_iter(controllers.iter().map(|controller| Claim::of(found, controller)));
    let owner_of_class = |name: &String| {
        let class = found.classes.get(&ObjectKey::new("", name.as_str()));
        let rivals = (0..wanted.len()).filter(|index| wanted[*index].classes.contains(name));
        rivals.min_by_key(|index| {
            let is_foreign = class.is_some_and(|class| !controllers[*index].may_own(&class.metadata));
            (is_foreign, wanted[*index].annotation.as_ref() != Some(name))
        })
    };
    let owner_of_annotation = |value: &String| {
        let rivals = (0..wanted.len()).filter(|index| wanted[*index].annotation.as_ref() == Some(value));
        rivals.min_by_key(|index| owner_of_class(value) != Some(*index))
    };
    let owner_of_classless = wanted.iter().position(|claim| claim.has_classless);
    let shares = wanted.iter().enumerate().map(|(index, claim)| Claim {
        classes: claim.classes.iter().filter(|name| owner_of_class(name) == Some(index)).cloned().collect(),
        annotation: claim.annotation.clone().filter(|value| owner_of_annotation(value) == Some(index)),
        has_classless: owner_of_classless == Some(index),
    });
    shares.collect()
}

/// Finds the namespaces of the controller, and says what is assumed about its classes.
pub(super) fn examine(to: &mut Replacement<'_>) {
    let controller = to.controller;
    to.namespaces = namespaces::watched(&controller.arguments, &controller.key.namespace);
    if !to.found.knows_classes {
        let name = installation::annotated_class(&controller.arguments);
        let what = "the input has no IngressClass, so this one is assumed. If the cluster lacks it, Ingresses that name it in \
                    `ingressClassName` are served for the first time: add the IngressClasses to the input";
        to.judge(&controller.key, format!("class {name}"), Verdict::Changed(what.into()));
    }
}
