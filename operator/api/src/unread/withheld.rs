//! Applies the rule to valid Ingresses that are not served because a mistake in files hides their Gateway.

use std::collections::BTreeSet;

use postern_config::ObjectKey;

use super::ingresses::{Lost, Remaining};
use super::scope;
use crate::ingress::our_class;
use crate::kinds::ObjectSet;
use crate::words::Words;

/// Closes all Gateways if another Ingress or a route could get the requests of a `withheld` Ingress without its protection, and returns
/// that Ingress. Sets [`ObjectSet::lost_ingress`] if one of them has any protection.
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
    let withheld = Vec::from_iter(withheld.iter().filter_map(|key| Some((key, objects.ingresses.get(key)?))));
    let (mut remaining, mut exposed) = (Remaining::new(&served), None);
    withheld.iter().for_each(|(_, ingress)| remaining.add_protection(ingress));
    for (key, ingress) in withheld {
        let words = Words::of_value(&serde_json::to_value(&ingress.metadata.annotations).unwrap_or_default());
        let lost = Lost::of_valid(ingress, &words);
        if objects.lost_ingress.is_none() && remaining.has_protection(&lost) {
            objects.lost_ingress = Some(why(key));
        }
        exposed = exposed.or_else(|| remaining.exposes(&lost).then_some(key));
    }
    let exposed = exposed?;
    scope::close_all_gateways(objects, why(exposed));
    Some(exposed)
}

fn why(ingress: &ObjectKey) -> String {
    format!("the Gateway of Ingress `{ingress}` is unknown: correct its class")
}
