//! Applies the rule to valid Ingresses that are not served because a mistake in files hides their Gateway.

use std::collections::BTreeSet;

use postern_config::ObjectKey;

use super::ingresses::{Lost, Remaining};
use super::scope;
use crate::ingress::our_class;
use crate::kinds::ObjectSet;
use crate::words::Words;

/// Closes all Gateways if another Ingress or a route could get the requests of a `withheld` Ingress without its protection, and returns
/// that Ingress. Sets [`ObjectSet::lacks_protected_ingress`] if one of them has any protection.
pub fn close_for_withheld<'k>(
    objects: &mut ObjectSet,
    withheld: &'k BTreeSet<ObjectKey>,
) -> Option<&'k ObjectKey> {
    if withheld.is_empty() {
        return None;
    }
    let (mut served, classes) = (objects.clone(), &objects.ingress_classes);
    for (key, ingress) in &objects.ingresses {
        if withheld.contains(key) || our_class(|name| classes.get(name), || classes, ingress).is_none() {
            served.remove("Ingress", key);
        }
    }
    let (remaining, mut exposed) = (Remaining::new(&served), None);
    for key in withheld {
        let Some(ingress) = objects.ingresses.get(key) else { continue };
        let words = Words::of_value(&serde_json::to_value(&ingress.metadata.annotations).unwrap_or_default());
        let lost = Lost::of_valid(ingress, &words);
        objects.lacks_protected_ingress |= remaining.has_protection(&lost);
        exposed = exposed.or_else(|| remaining.exposes(&lost).then_some(key));
    }
    let exposed = exposed?;
    scope::close_all_gateways(
        objects,
        format!("the Gateway of Ingress `{exposed}` is unknown: correct its class"),
    );
    Some(exposed)
}
