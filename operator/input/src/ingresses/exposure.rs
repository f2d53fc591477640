//! Finds a protected Ingress that has no Gateway, and whose requests other routes would forward without its protection.

use std::sync::Arc;

use postern_config::{Config, ObjectKey, Route, SharedMap};
use postern_translate::api::Ingress;
use postern_translate::ingress::fields::{self, gateway_of, is_below};
use postern_translate::kinds::ObjectSet;
use postern_translate::{Plan, relations, unread};

/// Finds an Ingress that restricts access, whose class names no existing Gateway, and whose hosts other routes serve without that
/// restriction. Returns the first with a message. Postern cannot add a route that refuses those requests, since it does not know
/// at which Gateway they arrive.
pub fn find(objects: &ObjectSet, plans: &SharedMap<ObjectKey, Plan>) -> Option<(ObjectKey, String)> {
    let classes = &objects.ingress_classes;
    let (key, _) = objects.ingresses.iter().find(|(key, ingress)| {
        let class = match fields::class(ingress) {
            Some(name) => classes.get(&ObjectKey::new("", name)).map(Arc::as_ref),
            None => fields::default_class(classes),
        };
        class
            .filter(|class| super::doubts::may_be_ours(class))
            .is_some_and(|class| gateway_of(class).is_none_or(|gateway| objects.lacks_gateway(&gateway)))
            && unread::is_protected_ingress(objects, key)
            && plans
                .values()
                .any(|plan| plan.config.routes.values().any(|route| forwards(&plan.config, route, ingress)))
    })?;
    let sentence = format!(
        "the class of Ingress {key} names no Gateway of the files, and other routes would get its protected requests"
    );
    Some((key.clone(), sentence))
}

/// Returns whether a route may forward requests for a host of an Ingress.
fn forwards(config: &Config, route: &Route, ingress: &Ingress) -> bool {
    let has_aliases =
        ingress.metadata.annotations.iter().flatten().any(|(name, _)| relations::adds_hosts(name));
    let is_own = |other: String| {
        fields::hosts(ingress).any(|own| own == other || is_below(&own, &other) || is_below(&other, &own))
    };
    route.rules.iter().any(|rule| rule.backends().next().is_some())
        && route.attachments.iter().any(|attachment| {
            let of_listener =
                config.listeners.get(&attachment.listener).map_or(&[][..], |it| it.hostname.as_slice());
            let hosts = if attachment.hostnames.is_empty() { of_listener } else { &attachment.hostnames };
            has_aliases || hosts.is_empty() || hosts.iter().map(ToString::to_string).any(is_own)
        })
}
