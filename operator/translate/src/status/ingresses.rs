//! The status of each Ingress: the addresses where it is served, and warnings about the parts that are not.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use k8s_openapi::api::networking::v1::{
    IngressLoadBalancerIngress, IngressLoadBalancerStatus, IngressStatus,
};
use postern_api::types::{
    Condition, ConditionStatus, GatewayStatus, GatewayStatusAddress, ParentStatus, PolicyStatus,
};
use postern_config::{MadeUpIngress, ObjectKey, PathMatch, Route, RouteKind, RouteName, SharedMap};

use super::ParentStatuses;
use crate::ingress::live::converted::Share;
use crate::ingress::live::{Ingresses, OurIngress, paths};
use crate::inputs::{Changes, Inputs};
use crate::installation::publishing::{Publishing, Publishings};
use crate::kinds::{Kind, ObjectRef};
use crate::refusal::{Reason, Refusal};
use crate::route::owners::Owners;
use crate::route::rules::ServedRoute;
use crate::route::{RouteResults, Touched, passthrough};
use crate::stage::{Context, Stage};
use crate::translation::{IngressOutcome, Statuses, Warning, WarningOrigin};

/// The most warnings about one Ingress. Each is an Event.
const MAX_WARNINGS: usize = 16;

/// The status and the warnings of each Ingress. Ingresses of other classes get no address from us. An Ingress whose Gateway
/// belongs to another controller gets no outcome.
#[derive(Debug, Default)]
pub(crate) struct IngressOutcomes {
    all: SharedMap<ObjectKey, Arc<IngressOutcome>>,
    /// The statuses of our Gateways from which the statuses and warnings of Ingresses were computed.
    gateways: SharedMap<ObjectKey, Arc<GatewayStatus>>,
    /// The statuses of policies, filters and XBackends from which the statuses and warnings of Ingresses were computed.
    descendants: Descendants,
    /// The published addresses of each Gateway from which the statuses of Ingresses were computed.
    publishings: BTreeMap<ObjectKey, Publishing>,
    /// The Ingresses with `ssl-passthrough`, which any change of a listener or of its policies can affect.
    passing: BTreeSet<ObjectKey>,
}

/// The statuses of policies, filters and XBackends, by kind and name.
type Descendants = SharedMap<ObjectRef, Arc<PolicyStatus>>;

/// Leaves out the statuses of the objects that Ingresses are converted into, since these objects do not exist in the cluster.
#[derive(Debug, Default)]
pub(crate) struct WrittenStatuses {
    all: Descendants,
    written: Descendants,
}

impl WrittenStatuses {
    /// Removes the statuses of the objects made from Ingresses from a translation. Only changes since the last call are examined.
    pub(crate) fn remove_converted(&mut self, statuses: &mut Statuses) {
        let before = std::mem::replace(&mut self.all, statuses.descendants.clone());
        for change in before.changes(&self.all).filter(|change| !change.key.1.is_converted()) {
            self.written.set(change.key, change.new.cloned());
        }
        statuses.descendants = self.written.clone();
    }
}

impl Stage for IngressOutcomes {
    type Changed = ();

    fn run(&mut self, context: &mut Context<'_>) {
        self.refresh(context);
        context.translation.statuses.ingresses = self.all.clone();
    }

    fn is_affected(&self, _: &Inputs<'_>, _: &Changes) -> bool {
        // The statuses of Ingresses depend only on the results of earlier stages.
        false
    }
}

impl IngressOutcomes {
    /// Updates the statuses of the Ingresses that changed, whose routes changed, or that share a host with a changed route.
    fn refresh(&mut self, context: &Context<'_>) {
        let (ingresses, of_ingresses) = (context.results::<Ingresses>(), context.changed::<Ingresses>());
        let (routes, of_routes) = (context.results::<RouteResults>(), context.changed::<RouteResults>());
        let (owners, touched) = (context.results::<Owners>(), context.changed::<Owners>());
        let gateways = &context.results::<ParentStatuses>().gateways;
        let mut changed = BTreeSet::from_iter(of_routes.keys().filter_map(|name| name.key.ingress()));
        changed.extend(of_ingresses.keys().cloned());
        changed.extend(std::mem::take(&mut self.passing));
        let before = std::mem::replace(&mut self.gateways, gateways.clone());
        let is_republished = self.follow_publishings(context);
        if before.changes(gateways).any(|it| it.differs_in(|status| &status.addresses)) || is_republished {
            changed.extend(ingresses.iter().map(|(key, _)| key.clone()));
        }
        changed
            .extend(owners.neighboring_ingresses(&touched).iter().filter_map(|(_, name)| name.key.ingress()));
        let before =
            std::mem::replace(&mut self.descendants, context.translation.statuses.descendants.clone());
        changed.extend(before.changed_keys(&self.descendants).filter_map(|(_, key)| key.ingress()));
        let shares = changed.iter().filter_map(|key| ingresses.peek(key)?.as_ref()?.share.as_ref());
        changed.extend(Vec::from_iter(shares.flat_map(|share| &share.guests).cloned()));
        let mut of_changed = Touched::new();
        for ingress in changed.iter().filter_map(|key| ingresses.peek(key)?.as_ref()) {
            // For Ingresses that are served with their annotations, the converter has already resolved the paths they have in
            // common.
            if let Some(gateway) = ingress.gateway.as_ref().filter(|_| ingress.share.is_none()) {
                of_changed.entry(gateway.clone()).or_default().extend(ingress.routes());
            }
        }
        let mut repeated = repeated_paths(ingresses, routes, owners, &of_changed);
        for key in changed.iter().filter(|key| !MadeUpIngress::BuiltIn.is(key)) {
            repeated.entry(key.clone()).or_default().extend(self.unpassed(context, key));
            let outcome = ingresses.peek(key).and_then(|ingress| match ingress {
                Some(ingress) => {
                    self.outcome(ingress, routes, owners, repeated.remove(key).unwrap_or_default())
                }
                None => Some(IngressOutcome::default()),
            });
            self.all.set(key, outcome.map(Arc::new));
        }
    }

    /// Returns why the TLS connections of an Ingress are not passed through, although a listener accepts its TLSRoute.
    fn unpassed(&mut self, context: &Context<'_>, key: &ObjectKey) -> Option<Refusal> {
        let ingress = context.results::<Ingresses>().peek(key)?.as_ref()?;
        let objects = ingress.share.as_ref()?.objects.iter().filter(|object| object.kind == Kind::TlsRoute);
        let mut names =
            objects.map(|route| RouteName { key: route.object.key(), kind: RouteKind::Tls }).peekable();
        names.peek()?;
        self.passing.insert(key.clone());
        let is_accepted = |name: &RouteName| {
            let status = context.results::<RouteResults>().peek(name).and_then(|route| route.status.as_ref());
            status.is_some_and(|status| status.parents.iter().any(|parent| problems(parent).next().is_none()))
        };
        let config = &context.translation.plans.get(ingress.gateway.as_ref()?)?.config;
        names.filter(is_accepted).find_map(|name| passthrough::refusal(config, &name))
    }

    /// Records the published addresses of the changed Gateways. Returns whether any of them differ from before.
    fn follow_publishings(&mut self, context: &Context<'_>) -> bool {
        let mut has_changed = false;
        for key in context.changed::<Publishings>().iter() {
            let now = context.results::<Publishings>().peek(key).cloned();
            has_changed |=
                self.publishings.remove(key).unwrap_or_default() != now.clone().unwrap_or_default();
            self.publishings.extend(now.map(|publishing| (key.clone(), publishing)));
        }
        has_changed
    }

    fn outcome(
        &self,
        ingress: &OurIngress,
        routes: &RouteResults,
        owners: &Owners,
        mut refusals: Vec<Refusal>,
    ) -> Option<IngressOutcome> {
        let publishing = ingress.gateway.as_ref().and_then(|gateway| self.publishings.get(gateway));
        refusals.extend(ingress.warnings.iter().cloned());
        let mut addresses = Vec::new();
        let mut warnings = BTreeSet::new();
        if let Some(gateway) = &ingress.gateway {
            let of_gateway = &self.gateways.get(gateway)?.addresses;
            let mut is_served = judge(ingress, gateway, routes, owners, &mut refusals, &mut warnings);
            if let Some(share) = &ingress.share {
                warnings.extend(share.differences());
                warnings.extend(self.problems_of_objects(share, routes));
                is_served |= share.hosted_by.iter().any(|name| owners.rest(gateway, name, routes).is_some());
            }
            if is_served {
                let chosen = publishing.and_then(|options| options.addresses.clone());
                addresses = chosen.unwrap_or_else(|| of_gateway.iter().map(address).collect());
            }
        }
        let warning =
            |Refusal { reason, message }| WarningOrigin::Translation.warns(reason.as_str(), message);
        warnings.extend(refusals.into_iter().map(warning));
        let load_balancer =
            (!addresses.is_empty()).then_some(IngressLoadBalancerStatus { ingress: Some(addresses) });
        let (problems, changes): (Vec<_>, Vec<_>) = warnings.into_iter().partition(Warning::is_problem);
        let warnings = problems.into_iter().chain(changes).take(MAX_WARNINGS).collect();
        let keeps_status = publishing.is_some_and(|options| options.is_off);
        Some(IngressOutcome { status: IngressStatus { load_balancer }, keeps_status, warnings })
    }

    /// Returns what the statuses of the objects that an Ingress is converted into would report, except for those of HTTPRoutes.
    fn problems_of_objects(&self, share: &Share, routes: &RouteResults) -> Vec<Warning> {
        let mut all = Vec::new();
        let objects = share.objects.iter().filter(|converted| converted.kind != Kind::HttpRoute);
        for (kind, key) in objects.map(|converted| (converted.kind, converted.object.key())) {
            let conditions = if kind == Kind::TlsRoute {
                let result = routes.peek(&RouteName { key, kind: RouteKind::Tls });
                let parents = result.iter().flat_map(|it| &it.status).flat_map(|it| &it.parents);
                Vec::from_iter(parents.flat_map(|it| &it.conditions))
            } else {
                let ancestors = self.descendants.get(&(kind, key)).into_iter().flat_map(|it| &it.ancestors);
                Vec::from_iter(ancestors.flat_map(|it| &it.conditions))
            };
            all.extend(conditions.into_iter().filter(|it| is_problem(it)).map(|it| Warning {
                reason: if only_loses_tuning(kind, it) {
                    Reason::BehaviorChanged.as_str().into()
                } else {
                    it.reason.clone()
                },
                message: format!("In the {kind} for the annotations: {}", it.message),
                origin: WarningOrigin::Translation,
            }));
        }
        all
    }
}

/// Adds the reasons why hosts of an Ingress are not served to `refusals` and `warnings`. Returns whether any host is served.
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
        let needed = parents.iter().filter(|parent| parent.parent_ref.port == host.needed_port);
        warnings.extend(needed.flat_map(problems));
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

/// Returns the conditions that report a problem.
fn problems(parent: &ParentStatus) -> impl Iterator<Item = Warning> {
    let problems = parent.conditions.iter().filter(|it| is_problem(it));
    problems.map(|problem| WarningOrigin::Translation.warns(&problem.reason, problem.message.clone()))
}

/// Returns whether a condition says that a BackendPolicy has lost settings to another policy, but not `protocol` or `tls`.
fn only_loses_tuning(kind: Kind, condition: &Condition) -> bool {
    kind == Kind::BackendPolicy
        && [Reason::Conflicted, Reason::Overridden].iter().any(|reason| condition.reason == reason.as_str())
        && !["`protocol`", "`tls`"].iter().any(|setting| condition.message.contains(setting))
}

fn is_problem(condition: &Condition) -> bool {
    (condition.status == ConditionStatus::True) == (condition.kind == "PartiallyInvalid")
}

fn address(address: &GatewayStatusAddress) -> IngressLoadBalancerIngress {
    let value = Some(address.value.clone());
    if address.kind.as_deref() == Some("Hostname") {
        IngressLoadBalancerIngress { hostname: value, ..IngressLoadBalancerIngress::default() }
    } else {
        IngressLoadBalancerIngress { ip: value, ..IngressLoadBalancerIngress::default() }
    }
}

/// Finds the paths that get no request because an older Ingress has the same path for the same host, by Ingress. Only the
/// Ingresses that share a host with one of the routes in `of` are examined.
fn repeated_paths(
    ingresses: &Ingresses,
    routes: &RouteResults,
    owners: &Owners,
    of: &Touched,
) -> BTreeMap<ObjectKey, Vec<Refusal>> {
    let mut served: Vec<(i64, &RouteName, &ObjectKey, &Route)> = Vec::new();
    for (gateway, name) in owners.neighboring_ingresses(of) {
        let ingress = name.key.ingress().and_then(|key| ingresses.peek(&key)?.as_ref());
        if ingress.is_some_and(|it| it.share.is_none())
            && let Some(ServedRoute::Http(route)) = owners.rest(gateway, name, routes)
        {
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
            let ingresses = [name, holder].map(|route| route.key.ingress());
            if let [Some(ingress), Some(older)] = ingresses
                && ingress != older
            {
                let refusals: &mut Vec<Refusal> = repeated.entry(ingress).or_default();
                let host = hostname.map(ToString::to_string).unwrap_or_default();
                refusals.push(paths::conflict(if path.1.is_empty() { "/" } else { path.1 }, &host, &older));
            }
        }
    }
    repeated
}
