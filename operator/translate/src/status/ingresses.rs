//! The status of each Ingress: the addresses where it is served, and warnings about the parts that are not.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use k8s_openapi::api::networking::v1::{
    IngressLoadBalancerIngress, IngressLoadBalancerStatus, IngressStatus,
};
use postern_api::types::{Condition, ConditionStatus, GatewayStatus, GatewayStatusAddress, ParentStatus};
use postern_config::{ObjectKey, PathMatch, Route, RouteKind, RouteName, SharedMap};

use super::ParentStatuses;
use crate::ingress::live::{IngressHost, Ingresses, OurIngress, ingress_of};
use crate::inputs::{Changes, Inputs};
use crate::refusal::{Reason, Refusal};
use crate::route::owners::Owners;
use crate::route::rules::ServedRoute;
use crate::route::{RouteResults, Touched};
use crate::stage::{Context, Stage};
use crate::translation::{IngressOutcome, Warning};

/// The most warnings about one Ingress. Each is an Event.
const MAX_WARNINGS: usize = 16;

/// The outcome for each Ingress. One that is not ours has no address of ours, and one whose Gateway is another's is left to that one.
#[derive(Debug, Default)]
pub(crate) struct IngressOutcomes {
    all: SharedMap<ObjectKey, Arc<IngressOutcome>>,
    /// The statuses of our Gateways that they were made with.
    gateways: SharedMap<ObjectKey, Arc<GatewayStatus>>,
}

impl Stage for IngressOutcomes {
    type Changed = ();

    fn run(&mut self, context: &mut Context<'_>) {
        self.refresh(context);
        context.translation.statuses.ingresses = self.all.clone();
    }

    fn is_affected(&self, _: &Inputs<'_>, _: &Changes) -> bool {
        // The outcomes follow from the results of earlier stages.
        false
    }
}

impl IngressOutcomes {
    /// Follows the Ingresses that changed, themselves or in their routes, and those that share a host with a changed route.
    fn refresh(&mut self, context: &Context<'_>) {
        let (ingresses, of_ingresses) = (context.results::<Ingresses>(), context.changed::<Ingresses>());
        let (routes, of_routes) = (context.results::<RouteResults>(), context.changed::<RouteResults>());
        let (owners, touched) = (context.results::<Owners>(), context.changed::<Owners>());
        let gateways = &context.results::<ParentStatuses>().gateways;
        let mut changed = BTreeSet::from_iter(of_routes.keys().filter_map(|name| ingress_of(&name.key)));
        changed.extend(of_ingresses.keys().cloned());
        let before = std::mem::replace(&mut self.gateways, gateways.clone());
        if before.changes(gateways).any(|it| it.differs_in(|status| &status.addresses)) {
            changed.extend(ingresses.iter().map(|(key, _)| key.clone()));
        }
        changed.extend(
            owners.neighboring_ingresses(&touched).iter().filter_map(|(_, name)| ingress_of(&name.key)),
        );
        let mut of_changed = Touched::new();
        for ingress in changed.iter().filter_map(|key| ingresses.peek(key)?.as_ref()) {
            if let Some(gateway) = &ingress.gateway {
                of_changed.entry(gateway.clone()).or_default().extend(ingress.routes());
            }
        }
        let mut repeated = repeated_paths(routes, owners, &of_changed);
        for key in &changed {
            let outcome = ingresses.peek(key).and_then(|ingress| match ingress {
                Some(ingress) => {
                    self.outcome(ingress, routes, owners, repeated.remove(key).unwrap_or_default())
                }
                None => Some(IngressOutcome::default()),
            });
            self.all.set(key, outcome.map(Arc::new));
        }
    }

    fn outcome(
        &self,
        ingress: &OurIngress,
        routes: &RouteResults,
        owners: &Owners,
        mut refusals: Vec<Refusal>,
    ) -> Option<IngressOutcome> {
        refusals.extend(ingress.warnings.iter().cloned());
        let mut addresses = Vec::new();
        let mut warnings = BTreeSet::new();
        if let Some(gateway) = &ingress.gateway {
            let of_gateway = &self.gateways.get(gateway)?.addresses;
            if judge(ingress, gateway, routes, owners, &mut refusals, &mut warnings) {
                addresses = of_gateway.iter().map(address).collect();
            }
        }
        let warning = |it: Refusal| Warning { reason: it.reason.as_str().into(), message: it.message };
        warnings.extend(refusals.into_iter().map(warning));
        let load_balancer =
            (!addresses.is_empty()).then_some(IngressLoadBalancerStatus { ingress: Some(addresses) });
        let warnings = warnings.into_iter().take(MAX_WARNINGS).collect();
        Some(IngressOutcome { status: IngressStatus { load_balancer }, warnings })
    }
}

/// Adds what is not served of the hosts of an Ingress. Returns whether any is served.
fn judge(
    ingress: &OurIngress,
    gateway: &ObjectKey,
    routes: &RouteResults,
    owners: &Owners,
    refusals: &mut Vec<Refusal>,
    warnings: &mut BTreeSet<Warning>,
) -> bool {
    let mut is_served = false;
    for (route, host) in &ingress.hosts {
        let name = RouteName { key: route.clone(), kind: RouteKind::Http };
        let Some(result) = routes.peek(&name) else { continue };
        let parents = result.status.as_ref().map(|status| status.parents.as_slice()).unwrap_or_default();
        warnings.extend(parents.iter().filter(|parent| is_needed(parent, host)).flat_map(problems));
        if let Some(loss) = owners.loss(gateway, &name) {
            refusals.extend(loss.refusals.iter().cloned());
            is_served |= !loss.is_total();
        } else if !result.served.is_empty() {
            is_served = true;
        } else if host.route.spec.hostnames.is_empty()
            && parents.iter().any(|parent| problems(parent).next().is_none())
        {
            let message = "the Ingress has a rule without a host, but every listener of the Gateway has a hostname: \
                           add a listener without a hostname, or set `host` in the rule";
            refusals.push(Reason::NotAllowedByListeners.because(message));
        }
    }
    is_served
}

/// Returns whether a host is to be served on the port of a parent: on that of HTTPS, if it has a certificate, or else on that of HTTP.
/// On the other one, it is served where the Gateway has a listener.
fn is_needed(parent: &ParentStatus, host: &IngressHost) -> bool {
    parent.parent_ref.port == Some(if host.has_tls { 443 } else { 80 })
}

/// Returns the conditions that report a problem.
fn problems(parent: &ParentStatus) -> impl Iterator<Item = Warning> {
    let is_problem = |condition: &&Condition| {
        (condition.status == ConditionStatus::True) == (condition.kind == "PartiallyInvalid")
    };
    let problems = parent.conditions.iter().filter(is_problem);
    problems.map(|it| Warning { reason: it.reason.clone(), message: it.message.clone() })
}

fn address(address: &GatewayStatusAddress) -> IngressLoadBalancerIngress {
    let value = Some(address.value.clone());
    if address.kind.as_deref() == Some("Hostname") {
        IngressLoadBalancerIngress { hostname: value, ..IngressLoadBalancerIngress::default() }
    } else {
        IngressLoadBalancerIngress { ip: value, ..IngressLoadBalancerIngress::default() }
    }
}

/// Finds the paths of some routes that an older Ingress has for the same host, by Ingress. Nobody's requests reach them.
fn repeated_paths(routes: &RouteResults, owners: &Owners, of: &Touched) -> BTreeMap<ObjectKey, Vec<Refusal>> {
    let mut served: Vec<(i64, &RouteName, &ObjectKey, &Route)> = Vec::new();
    for (gateway, name) in owners.neighboring_ingresses(of) {
        if let Some(ServedRoute::Http(route)) = owners.rest(gateway, name, routes) {
            served.push((route.created, name, gateway, route.as_ref()));
        }
    }
    served.sort_by_key(|(created, name, ..)| (*created, *name));
    let (mut first, mut repeated) = (BTreeMap::new(), BTreeMap::new());
    for (_, name, gateway, route) in served {
        let hostname = route.attachments.first().and_then(|attachment| attachment.hostnames.first());
        for wanted in route.rules.iter().flat_map(|rule| &rule.matches) {
            let path = match &wanted.path {
                PathMatch::Exact(path) => (true, path.as_str()),
                PathMatch::PathPrefix(path) => (false, path.trim_end_matches('/')),
                PathMatch::RegularExpression(_) => continue,
            };
            let holder = *first.entry((gateway, hostname, path)).or_insert(name);
            let ingresses = [name, holder].map(|route| ingress_of(&route.key));
            if let [Some(ingress), Some(older)] = ingresses
                && ingress != older
            {
                let hosts = hostname.map_or_else(|| "all hosts".into(), |hostname| format!("`{hostname}`"));
                let message = format!(
                    "the path `{}` of {hosts} belongs to Ingress `{older}`, which is older: remove it from one of the two",
                    if path.1.is_empty() { "/" } else { path.1 }
                );
                let refusals: &mut Vec<Refusal> = repeated.entry(ingress).or_default();
                refusals.push(Reason::PathConflict.because(message));
            }
        }
    }
    repeated
}
