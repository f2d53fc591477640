//! Translates routes: the status of each, and how each Gateway serves it.

mod attach;
mod foreign;
pub(crate) mod host_listeners;
pub(crate) mod owners;
pub(crate) mod passthrough;
mod protected;
mod required;
pub(crate) mod rules;
pub(crate) mod status;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use postern_api::kinds::{AnyRoute, RouteObject};
use postern_api::types::RouteStatus;
use postern_config::{CertificateKey, ObjectKey, RouteKind, RouteName, TlsParameters};

use self::rules::failed::FailedRule;
use self::rules::{ServedRoute, ServedRules};
use crate::filters::own::OwnFilters;
use crate::ingress::live::clients::HostClients;
use crate::ingress::live::{Ingresses, OurIngress};
use crate::inputs::parents::{ParentKey, ParentListener};
use crate::inputs::{Changes, Inputs, Memo, Refreshed, created};
use crate::notes::Note;
use crate::stage::{Context, Stage};
use crate::tls::certificates::Pair;

/// The results of all routes.
pub(crate) type RouteResults = Memo<RouteName, RouteResult>;

impl Stage for RouteResults {
    type Changed = Refreshed<RouteName, RouteResult>;

    /// Translates routes, and the hosts of Ingresses as routes.
    fn run(&mut self, context: &mut Context<'_>) -> Self::Changed {
        let (ingresses, of_ingresses) = (context.results::<Ingresses>(), context.changed::<Ingresses>());
        let own_filters = context.results::<OwnFilters>();
        let Context { inputs, changes, translation, .. } = context;
        let new_ingresses = of_ingresses.results(ingresses).flat_map(|(_, ingress)| ingress);
        let changed = changes.routes().chain(new_ingresses.flat_map(OurIngress::routes));
        let refreshed = self.refresh(inputs, changes, changed, |name| match name.key.ingress() {
            Some(_) => inputs
                .on_behalf_of(&name.key, || RouteResult::of_ingress(inputs, own_filters, ingresses, name)),
            None => inputs.route(name).map(|route| RouteResult::new(inputs, own_filters, &route, None)),
        });
        refreshed.balance(self).for_each(|(route, more)| translation.notes.count(&route.notes, more));
        refreshed
    }

    fn is_affected(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool {
        self.is_outdated(inputs, changes)
    }
}

/// The routes whose served form may have changed since the last translation, by Gateway.
pub(crate) type Touched = BTreeMap<ObjectKey, BTreeSet<RouteName>>;

/// Returns the routes that were added, removed or translated again, under each Gateway that serves them now or served them
/// before.
fn touched(refreshed: &Refreshed<RouteName, RouteResult>, routes: &RouteResults) -> Touched {
    let before = refreshed.outdated.iter().map(|(name, result)| (name, result));
    let mut touched = Touched::new();
    for (name, result) in before.chain(refreshed.results(routes)) {
        for (gateway, _) in &result.served {
            touched.entry(gateway.clone()).or_default().insert(name.clone());
        }
    }
    touched
}

/// A translated route.
#[derive(Debug, Default)]
pub(crate) struct RouteResult {
    /// The status; `None` if the route names no parent of ours.
    pub(crate) status: Option<Arc<RouteStatus>>,
    /// The route as each Gateway serves it.
    pub(crate) served: Vec<(ObjectKey, ServedRoute)>,
    /// The backends and identity headers that the route's failing rules would have.
    pub(crate) failed: Vec<FailedRule>,
    /// The certificate of the route's host, in addition to those of the listeners. Only an Ingress has one.
    pub(crate) certificate: Option<(CertificateKey, Pair)>,
    /// How the clients of the route's host are validated. Only an Ingress decides that.
    pub(crate) clients: Option<Arc<HostClients>>,
    /// The TLS versions and algorithms of the route's host. Only an Ingress decides them.
    pub(crate) tls: Option<Arc<TlsParameters>>,
    /// Whether the route's Ingress has an unsupported access check for the whole host, so that no other Ingress may serve the
    /// host.
    pub(crate) refuses_hosts: bool,
    /// Whether the route has the ordinary paths of an Ingress. It then claims its host even if all of its paths look like ACME
    /// challenges. Any other route with only such paths claims no host.
    pub(crate) is_never_solver: bool,
    /// Whether only an annotation names the route's host. The route then loses the host to any object that names it in a rule.
    pub(crate) is_alias: bool,
    /// The listeners that count the route among their `attachedRoutes`.
    pub(crate) attached_listeners: Vec<Arc<ParentListener>>,
    /// Warnings about the route that no status can report.
    pub(crate) notes: Vec<Note>,
}

impl RouteResult {
    /// Translates a route, which may be that of a host of an `ingress`.
    fn new(
        inputs: &Inputs<'_>,
        own_filters: &OwnFilters,
        route: &AnyRoute<'_>,
        ingress: Option<&OurIngress>,
    ) -> Self {
        let (mut parents, notes) = attach::parents(inputs, route);
        if parents.is_empty() {
            return Self { notes, ..Self::default() };
        }
        let controller = &inputs.settings.controller_name;
        let created = created(route.metadata);
        if let Err(mut refusal) = inputs.admit(route.kind.into(), route.key, 0) {
            let served = protected::beyond_quota(inputs, route, ingress, &parents, &mut refusal, created);
            let status = Some(Arc::new(status::unserved(controller, route, &parents, &refusal)));
            return Self { status, served, notes, ..Self::default() };
        }
        let mut rules = rules::translate(inputs, own_filters, route);
        foreign::close(inputs, route, &mut rules);
        let closed = protected::closed(inputs, route, &mut parents, (&rules.served, created));
        let status = status::status(inputs, route, &parents, &rules);
        let is_accepted = rules.refusal().is_none();
        let attachments = attach::attachments(&parents);
        // Clones are stored because their vectors have no spare capacity. There may be tens of thousands of routes.
        let mut served = Vec::with_capacity(attachments.len());
        served.extend(attachments.iter().map(|(gateway, attachments)| {
            (ObjectKey::clone(gateway), rules.served.clone().route(created, attachments.clone()))
        }));
        let mut failed = rules.failed;
        if let ServedRules::Http(all) = &rules.served
            && !closed.is_empty()
        {
            failed.extend(all.iter().filter_map(FailedRule::of));
        }
        for (gateway, closed) in closed {
            served.retain(|(other, _)| *other != gateway);
            served.push((gateway, closed));
        }
        let attached_listeners = if is_accepted { attach::attached_listeners(&parents) } else { Vec::new() };
        Self { status: Some(Arc::new(status)), served, failed, attached_listeners, notes, ..Self::default() }
    }

    /// Returns the route for a Gateway, before it loses any hosts to their owners.
    pub(crate) fn at(&self, gateway: &ObjectKey) -> Option<&ServedRoute> {
        self.served.iter().find(|(other, _)| other == gateway).map(|(_, route)| route)
    }

    /// Translates the route of a host of an Ingress; `None` if the Ingress no longer has that host.
    fn of_ingress(
        inputs: &Inputs<'_>,
        own_filters: &OwnFilters,
        ingresses: &Ingresses,
        name: &RouteName,
    ) -> Option<Self> {
        if name.kind != RouteKind::Http {
            let Self { status, mut served, .. } = Self::new(inputs, own_filters, &inputs.route(name)?, None);
            served.retain_mut(|(gateway, route)| {
                let (ServedRoute::Layer4(route), RouteKind::Tls) = (route, name.kind) else { return true };
                let listeners = inputs.parent(&ParentKey::gateway(gateway.clone())).unwrap_or_default();
                passthrough::attach(&mut Arc::make_mut(route).attachments, listeners);
                !route.attachments.is_empty()
            });
            return Some(Self { status, served, ..Self::default() });
        }
        let key = name.key.ingress()?;
        inputs.depend_on_ingress(&key);
        // This call only records a dependency on the route. A route made from an Ingress counts against the quotas by itself, and
        // has to be translated again when it starts or stops exceeding one.
        inputs.route(name);
        let ingress = ingresses.peek(&key)?.as_ref()?;
        let host = ingress.hosts.get(&name.key)?;
        let route = AnyRoute::new(&name.key, &*host.route, RouteObject::HttpRoute(&host.route));
        let Self { status, mut served, .. } = Self::new(inputs, own_filters, &route, Some(ingress));
        if host.is_solver {
            // A route for ACME challenges uses the listeners of the host's owner, which is not known yet.
            return Some(Self { status, served, ..Self::default() });
        }
        // Only the catch-all route needs the other hosts of its Ingress.
        let is_for_all = host.route.spec.hostnames.is_empty();
        let hosts = if is_for_all { ingress.exact_hosts() } else { Vec::new() };
        served.retain_mut(|(gateway, route)| {
            let ServedRoute::Http(route) = route else { return false };
            let listeners = inputs.parent(&ParentKey::gateway(gateway.clone())).unwrap_or_default();
            let attachments = &mut Arc::make_mut(route).attachments;
            host_listeners::attach(attachments, listeners, &hosts);
            !attachments.is_empty()
        });
        // Notes and `attachedRoutes` are left out, because they are only for routes that users write.
        let (certificate, refuses_hosts) = (host.certificate.clone(), ingress.refuses_hosts);
        Some(Self {
            status,
            served,
            certificate,
            clients: host.clients.clone(),
            tls: host.tls.clone(),
            refuses_hosts,
            is_never_solver: true,
            is_alias: host.is_alias,
            ..Self::default()
        })
    }
}
