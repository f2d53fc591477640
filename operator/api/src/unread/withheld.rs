//! Applies the rule to valid Ingresses that are not served because a mistake in files hides their Gateway.

use postern_config::ObjectKey;

use super::protected::Protected;
use super::{may_be_guard_annotation, scope};
use crate::ingress::host;
use crate::kinds::ObjectSet;
use crate::types::Ingress;
use crate::words::Words;

/// Closes all Gateways if one of the `withheld` Ingresses is protected, and another Ingress or a route could get its requests.
/// Returns that Ingress.
pub fn close_for_withheld<'k>(objects: &mut ObjectSet, withheld: &'k [ObjectKey]) -> Option<&'k ObjectKey> {
    if withheld.is_empty() {
        return None;
    }
    let mut served = objects.clone();
    for key in withheld {
        served.remove("Ingress", key);
    }
    let mut served_hosts = Vec::from_iter(served.ingresses.values().flat_map(|ingress| hosts(ingress)));
    for route in served.routes() {
        served_hosts.extend(route.hostnames.iter().cloned());
        served_hosts.extend(route.hostnames.is_empty().then(String::new));
    }
    let protected = Protected::new(&served);
    let is_exposed = |ingress: &Ingress| {
        let mut annotations = ingress.metadata.annotations.iter().flatten();
        let spec = serde_json::to_value(&ingress.spec).unwrap_or_default();
        (annotations.any(|(name, _)| may_be_guard_annotation(name))
            || protected.may_have_lost_tls(&Words::of_value(&spec)))
            && hosts(ingress).any(|own| served_hosts.iter().any(|other| covers(other, &own)))
    };
    let exposed =
        withheld.iter().find(|key| objects.ingresses.get(*key).is_some_and(|ingress| is_exposed(ingress)))?;
    scope::close_all_gateways(
        objects,
        format!("the Gateway of Ingress `{exposed}` is unknown: correct its class"),
    );
    Some(exposed)
}

/// Returns the hosts that an Ingress routes or has TLS for. An empty one stands for all hosts.
fn hosts(ingress: &Ingress) -> impl Iterator<Item = String> {
    ingress.spec.iter().flat_map(|spec| {
        let secured = spec.tls.iter().flatten().flat_map(|tls| &tls.hosts).flatten().cloned();
        spec.rules
            .iter()
            .flatten()
            .map(host)
            .chain(secured)
            .chain(spec.default_backend.as_ref().map(|_| String::new()))
    })
}

fn covers(pattern: &str, host: &str) -> bool {
    pattern.is_empty()
        || pattern == host
        || pattern.strip_prefix('*').is_some_and(|suffix| host.ends_with(suffix))
}
