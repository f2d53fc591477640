//! Applies the rule to valid Ingresses that are not served because a mistake in files hides their Gateway.

use std::collections::BTreeSet;

use postern_config::ObjectKey;

use super::protected::{Protected, may_be_guarded};
use super::{hosts, scope};
use crate::ingress::our_class;
use crate::kinds::ObjectSet;
use crate::types::Ingress;
use crate::words::Words;

/// Closes all Gateways if one of the `withheld` Ingresses is protected, and another Ingress, a route or the default backend of an
/// installation could get its requests. Returns that Ingress.
pub fn close_for_withheld<'k>(
    objects: &mut ObjectSet,
    withheld: &'k BTreeSet<ObjectKey>,
    has_default_backend: bool,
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
    let (protected, served_hosts) = (Protected::new(&served), hosts::served(&served));
    let is_taken =
        |own: String| has_default_backend || served_hosts.iter().any(|other| hosts::overlap(other, &own));
    let is_exposed = |ingress: &Ingress| {
        let words = Words::of_value(&serde_json::to_value(ingress).unwrap_or_default());
        (may_be_guarded(ingress) || protected.may_protect_hosts(&words))
            && hosts::of_ingress(ingress).into_iter().chain(hosts::secured_by(ingress)).any(is_taken)
    };
    let exposed =
        withheld.iter().find(|key| objects.ingresses.get(*key).is_some_and(|ingress| is_exposed(ingress)))?;
    scope::close_all_gateways(
        objects,
        format!("the Gateway of Ingress `{exposed}` is unknown: correct its class"),
    );
    Some(exposed)
}
