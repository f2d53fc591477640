//! Handles Ingresses with access checks that exceed a quota, so that their requests do not fall through to an unprotected path.

use std::collections::BTreeMap;

use postern_api::annotations::aliases;
use postern_api::ingress as fields;
use postern_api::types::{HttpRouteRule, Ingress};
use postern_config::ObjectKey;
use postern_convert::ingress_nginx::{Demands, MAX_ALIASES};

use super::converted::Host;
use super::paths;
use crate::inputs::Inputs;
use crate::kinds::Kind;
use crate::refusal::Refusal;

/// Returns whether an annotation of an Ingress may keep clients out.
pub(super) fn is_guarded(ingress: &Ingress) -> bool {
    let demands = Demands::new(ingress);
    !demands.protective.is_empty() || !demands.foreign_guards.is_empty() || !demands.unknown_guards.is_empty()
}

/// Refuses an Ingress that exceeds a quota of its namespace. Where namespaces share hosts, an Ingress with an access check is not
/// refused here, because it may protect the paths of other Ingresses. The quota then applies to the routes made from it.
pub(super) fn admit(inputs: &Inputs<'_>, key: &ObjectKey, ingress: &Ingress) -> Result<(), Refusal> {
    let settings = inputs.settings;
    let is_shared = settings.mode().shares_namespaces
        || settings.hosts.cross_namespace_paths && settings.annotations.is_some();
    match inputs.admit(Kind::Ingress, key, 0) {
        Err(_) if is_shared && is_guarded(ingress) => Ok(()),
        admitted => admitted,
    }
}

/// Returns routes that respond with 500 to the requests of an Ingress that is refused.
pub(super) fn closed_hosts(
    inputs: &Inputs<'_>,
    key: &ObjectKey,
    ingress: &Ingress,
    gateway: &ObjectKey,
) -> Vec<Host> {
    let closed = |host: &str, rules| Host::of_route(paths::route(&ingress.metadata, gateway, host, rules));
    if inputs.settings.annotations.is_none() {
        let mut all = paths::rules(inputs, key, ingress).0;
        all.values_mut().flatten().for_each(|rule| rule.backend_refs.clear());
        return all.into_iter().map(|(host, rules)| closed(&host, rules)).collect();
    }
    // With annotations, one rule responds with 500 for all paths of a host. The quota refuses all Ingresses of a host together,
    // and an annotation can make a path match more requests than it says.
    let named = ingress.spec.iter().flat_map(|spec| spec.rules.iter().flatten()).map(fields::host);
    let mut all = BTreeMap::from_iter(aliases(ingress).take(MAX_ALIASES).map(|alias| (alias, true)));
    all.extend(named.map(|host| (host, false)));
    all.into_iter()
        .map(|(host, is_alias)| Host { is_alias, ..closed(&host, vec![HttpRouteRule::default()]) })
        .collect()
}
