//! Decides which Ingresses and routes lose a host that several of them claim.
//!
//! The Ingresses of a namespace claim a host together, at the age of the oldest one, and so do its routes. Only equal hostnames
//! compete, except that a host is also refused if an older wildcard of another namespace covers it. A host that only an
//! annotation names, called an alias here, loses to all other claims. A TLSRoute competes only with other namespaces.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use postern_config::{Attachment, Hostname, Layer4Route, ObjectKey, Route, RouteKind, RouteName, acme};

use super::Sharing;
use super::guards::{self, Guards};
use super::solvers::Settled;
use crate::ingress::live::paths::{HTTP, HTTPS};
use crate::refusal::{Reason, Refusal};
use crate::route::host_listeners::{self, Listeners, Place, wildcards_above};
use crate::route::rules::ServedRoute;
use crate::route::{RouteResult, RouteResults};

/// The hosts that a route loses to other owners at a Gateway.
#[derive(Debug)]
pub(crate) struct Loss {
    /// The reason for each lost host. Empty if the route is only moved to other listeners than those it names.
    pub(crate) refusals: Vec<Refusal>,
    /// The route without the lost hosts; `None` if it has lost all of them.
    pub(super) rest: Option<ServedRoute>,
}

impl Loss {
    /// Returns what is left of a route that keeps only `attachments`, and why; `None` if its attachments are unchanged.
    pub(super) fn new(
        route: &Route,
        attachments: Vec<Attachment>,
        mut refusals: Vec<Refusal>,
    ) -> Option<Self> {
        if attachments == route.attachments {
            return None;
        }
        refusals.sort_by(|a, b| a.message.cmp(&b.message));
        refusals.dedup();
        let rest = (!attachments.is_empty())
            .then(|| ServedRoute::Http(Arc::new(Route { attachments, ..Route::clone(route) })));
        Some(Self { refusals, rest })
    }

    /// For a TLSRoute, hosts are claimed by a placeholder HTTP route from [`claiming`]. Replaces that placeholder in `rest` with
    /// the real `route`, limited to the attachments that the placeholder has kept.
    pub(super) fn of(mut self, route: &ServedRoute) -> Self {
        if let (ServedRoute::Layer4(route), Some(ServedRoute::Http(rest))) = (route, &self.rest) {
            let rest = Layer4Route { attachments: rest.attachments.clone(), ..Layer4Route::clone(route) };
            self.rest = Some(ServedRoute::Layer4(Arc::new(rest)));
        }
        self
    }

    /// Returns whether a Gateway serves nothing of the route.
    pub(crate) fn is_total(&self) -> bool {
        self.rest.is_none()
    }
}

pub(super) fn is_route(name: &RouteName) -> bool {
    !name.key.is_converted()
}

pub(super) fn is_tls(name: &RouteName) -> bool {
    name.kind == RouteKind::Tls
}

/// Returns a route in the form in which it claims hosts, or `None` if it claims none. A TLSRoute is then a route without rules.
pub(super) fn claiming(name: &RouteName, route: &ServedRoute, hosts: Sharing) -> Option<Arc<Route>> {
    match route {
        ServedRoute::Http(route) => Some(Arc::clone(route)),
        ServedRoute::Layer4(route) => (is_tls(name) && hosts.have_owners && !hosts.cross_namespace_paths)
            .then(|| {
                Arc::new(Route {
                    created: route.created,
                    attachments: route.attachments.clone(),
                    rules: Vec::new(),
                })
            }),
    }
}

/// A group of routes or Ingresses whose claims of a host win or lose together, as `(is_route, is_alias, is_tls, namespace)`.
type Claimant<'a> = (bool, bool, bool, &'a str);

/// A claim of a host. The first one in this order wins, so an Ingress beats a route of the same age.
#[derive(Clone, Copy, Eq, Ord, PartialEq, PartialOrd)]
pub(super) struct Claim<'a> {
    is_alias: bool,
    created: i64,
    pub(super) is_route: bool,
    pub(super) name: &'a RouteName,
}

/// The oldest claim of each host by each group of routes or Ingresses. `None` is the catch-all host.
type Claims<'a> = BTreeMap<Option<Hostname>, BTreeMap<Claimant<'a>, Claim<'a>>>;

/// The Ingresses with an unsupported annotation that protects a whole host, by host and claimant.
type Protected<'a> = BTreeMap<(Option<Hostname>, Claimant<'a>), Claim<'a>>;

/// The claims of hosts that lose to an owner, each with the reason.
type Lost<'a> = BTreeMap<(Option<Hostname>, Claimant<'a>), Refusal>;

impl<'a> Claim<'a> {
    pub(super) fn new(name: &'a RouteName, route: &Route) -> Self {
        Self { is_alias: false, created: route.created, is_route: is_route(name), name }
    }

    pub(super) fn namespace(&self) -> &'a str {
        self.name.key.namespace.as_str()
    }

    fn claimant(&self) -> Claimant<'a> {
        (self.is_route, self.is_alias, is_tls(self.name), self.namespace())
    }

    /// Returns whether this claim of a wildcard, such as `*.example.com`, wins over a claim of a host that it covers. It has to
    /// be older. A wildcard that only an annotation names wins only over hosts that only annotations name.
    fn reserves(&self, below: &Self) -> bool {
        let age = |it: &Self| (it.created, it.is_route, it.name);
        age(self) < age(below) && (below.is_alias || !self.is_alias)
    }

    /// Returns whether this claim excludes another for the same host. Ingresses and routes never share a host, because their
    /// rules of precedence differ. A TLSRoute has its own listeners, so it conflicts with neither within its namespace.
    fn excludes(&self, other: &Self, hosts: Sharing) -> bool {
        let differs = self.is_route != other.is_route || self.is_alias != other.is_alias;
        differs && !is_tls(self.name) && !is_tls(other.name) || self.is_strange_to(other, hosts)
    }

    /// Returns whether the two claims are from different namespaces, and the settings do not let them share a host.
    pub(super) fn is_strange_to(&self, other: &Self, hosts: Sharing) -> bool {
        let have_owners = if self.is_route { hosts.have_owners } else { !hosts.shares_ingresses };
        let is_apart = self.is_route != other.is_route || have_owners && !hosts.cross_namespace_paths;
        is_apart && self.name.key.namespace != other.name.key.namespace
    }

    /// Refuses a host that has an owner.
    fn refuse(&self, host: Option<&Hostname>, owner: &Self) -> Refusal {
        let host = host.map_or_else(|| "the catch-all host (no hostname)".into(), |host| format!("`{host}`"));
        let reason = if self.is_route { Reason::HostnameConflict } else { Reason::PathConflict };
        if self.is_alias && !owner.is_alias {
            return reason.because(format!(
                "{host} belongs to {owner}, and `server-alias` and `from-to-www-redirect` apply only to hosts that nothing else \
                 names: remove it from one of the two"
            ));
        }
        reason.because(format!("{host} belongs to {owner}, which is older: remove it from one of the two"))
    }

    /// Refuses a host if `protective`, another Ingress of the namespace, has an unsupported annotation that is meant to protect
    /// all paths of that host.
    fn refuse_open(&self, host: Option<&Hostname>, protective: &Self) -> Option<Refusal> {
        let is_other = self.name.key.ingress() != protective.name.key.ingress();
        let host = host.filter(|_| is_other)?;
        Some(Reason::UnsupportedValue.because(format!(
            "`{host}` is not served, because {protective} protects the whole host with an annotation that is not supported: \
             remove the annotation from that Ingress"
        )))
    }

    /// Refuses a host below a wildcard that has an owner.
    fn refuse_below(&self, host: &Hostname, wildcard: &Hostname, owner: &Self) -> Refusal {
        let reason = if self.is_route { Reason::NotAllowedByListeners } else { Reason::PathConflict };
        reason.because(format!(
            "`{host}` is covered by `{wildcard}`, which belongs to the older {owner} in another namespace: use another host"
        ))
    }
}

impl fmt::Display for Claim<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.name.key.ingress() {
            Some(ingress) => write!(f, "Ingress `{ingress}`"),
            None => write!(f, "{} `{}`", self.name.kind, self.name.key),
        }
    }
}

/// Returns the hosts that each route of a Gateway loses. Also returns generated routes that block the unmatched ACME challenges
/// for a host, so that a wildcard route of another namespace cannot answer them.
pub(super) fn losses(
    hosts: Sharing,
    gateway: &ObjectKey,
    listeners: &Listeners<'_>,
    routes: &[(&RouteName, &Arc<Route>)],
    results: &RouteResults,
) -> (BTreeMap<RouteName, Loss>, Guards) {
    let is = |name: &RouteName, flag: fn(&RouteResult) -> bool| results.peek(name).is_some_and(flag);
    let is_alias = |name: &RouteName| is(name, |it| it.is_alias);
    let (mut claims, mut protected) = (Claims::new(), Protected::new());
    let (solvers, routes): (Vec<_>, Vec<_>) = routes
        .iter()
        .copied()
        .partition(|(name, route)| acme::is_solver(route) && !is(name, |it| it.is_never_solver));
    for (name, route) in &routes {
        let claim = Claim { is_alias: is_alias(name), ..Claim::new(name, route) };
        for (attachment, hostname) in route.attachments.iter().flat_map(hostnames) {
            // A route claims only the hosts whose requests reach it. A catch-all TLSRoute does not claim the catch-all host.
            if let Some((place, true)) = listeners.place(&attachment.listener, hostname)
                && (place.hosts.is_some() || !is_tls(name))
                && is_contested(&place, hosts)
            {
                if is(name, |it| it.refuses_hosts) {
                    protected.entry((place.hosts.clone(), claim.claimant())).or_insert(claim);
                }
                let oldest = claims.entry(place.hosts).or_default().entry(claim.claimant()).or_insert(claim);
                *oldest = claim.min(*oldest);
            }
        }
    }
    let lost = settle(hosts, &claims);
    let losses = routes.iter().filter_map(|(name, route)| {
        let claim = Claim { is_alias: is_alias(name), ..Claim::new(name, route) };
        let loss = loss(&claim, route, hosts, listeners, &lost, &protected)?;
        Some(((*name).clone(), loss))
    });
    let mut losses: BTreeMap<RouteName, Loss> = losses.collect();
    let needs_guards = hosts.have_owners && !hosts.cross_namespace_paths;
    if !needs_guards && solvers.is_empty() {
        return (losses, Guards::new());
    }
    let served = Vec::from_iter(routes.iter().filter_map(|(name, route)| match losses.get(*name) {
        Some(loss) => Some((*name, loss.rest.as_ref()?.http()?)),
        None => Some((*name, *route)),
    }));
    let owners = winners(&claims, &lost);
    let guards = needs_guards.then(|| guards::of_owners(&gateway.namespace, listeners, &owners, &served));
    let host_listeners = served.iter().flat_map(|(_, route)| host_listeners::of_route(route)).collect();
    let settled = Settled { hosts, namespace: &gateway.namespace, listeners, owners, host_listeners };
    let of_solvers =
        solvers.iter().filter_map(|(name, route)| Some(((*name).clone(), settled.loss(name, route)?)));
    let of_solvers = Vec::from_iter(of_solvers);
    losses.extend(of_solvers);
    (losses, guards.unwrap_or_default())
}

/// Returns whether routes and Ingresses compete for a port and host. They always do, except for the catch-all host on a port
/// other than 80 and 443 where the settings let all namespaces share hosts. A route there is like a separate nginx server, and
/// must not take the catch-all host and the health check away from Ingresses.
fn is_contested(place: &Place, hosts: Sharing) -> bool {
    !hosts.shares_ingresses
        || hosts.have_owners
        || place.hosts.is_some()
        || [HTTP, HTTPS].contains(&place.port.number)
}

/// Returns the claims that have not lost, for each host that has any.
fn winners<'a>(
    claims: &'a Claims<'a>,
    lost: &Lost<'a>,
) -> BTreeMap<&'a Option<Hostname>, BTreeSet<Claim<'a>>> {
    let mut winners = BTreeMap::<_, BTreeSet<_>>::new();
    for (host, claims) in claims {
        for claim in claims.values().filter(|claim| !lost.contains_key(&(host.clone(), claim.claimant()))) {
            winners.entry(host).or_default().insert(*claim);
        }
    }
    winners
}

/// Returns the hosts that a route loses, if any.
fn loss(
    claim: &Claim<'_>,
    route: &Route,
    sharing: Sharing,
    listeners: &Listeners<'_>,
    lost: &Lost<'_>,
    protected: &Protected<'_>,
) -> Option<Loss> {
    let refusal = |hosts: &Option<Hostname>| {
        let place = (hosts.clone(), claim.claimant());
        let open = || claim.refuse_open(hosts.as_ref(), protected.get(&place)?);
        lost.get(&place).cloned().or_else(open)
    };
    let wanted = route.attachments.iter().flat_map(hostnames);
    let wanted = wanted.filter_map(|(attachment, hostname)| {
        let (place, is_reached) = listeners.place(&attachment.listener, hostname)?;
        Some((attachment, hostname, place, is_reached))
    });
    let wanted: Vec<_> = wanted.collect();
    let (mut refusals, mut attachments) = (Vec::new(), Vec::<Attachment>::new());
    for (attachment, hostname, place, is_reached) in &wanted {
        if *is_reached
            && is_contested(place, sharing)
            && let Some(refusal) = refusal(&place.hosts)
        {
            refusals.push(refusal);
        } else if *is_reached || claim.is_route {
            match attachments.last_mut().filter(|last| last.listener == attachment.listener) {
                Some(last) => last.hostnames.extend(hostname.cloned()),
                None => attachments.push(Attachment {
                    listener: attachment.listener.clone(),
                    hostnames: hostname.cloned().into_iter().collect(),
                }),
            }
        } else if !wanted.iter().any(|(_, _, other, is_reached)| *is_reached && other == place) {
            refusals.push(out_of_reach(place.hosts.as_ref()));
        }
    }
    Loss::new(route, attachments, refusals)
}

/// Returns the hostnames of an attachment; a single `None` stands for all hosts of the listener.
pub(super) fn hostnames(attachment: &Attachment) -> impl Iterator<Item = (&Attachment, Option<&Hostname>)> {
    let all = attachment.hostnames.is_empty().then_some(None);
    attachment.hostnames.iter().map(Some).chain(all).map(move |hostname| (attachment, hostname))
}

/// Refuses a host of an Ingress whose requests reach a more specific listener, which does not allow the Ingress.
pub(super) fn out_of_reach(host: Option<&Hostname>) -> Refusal {
    let host = host.map_or_else(|| "all hosts".into(), |host| format!("`{host}`"));
    Reason::NotAllowedByListeners.because(format!(
        "a listener of the Gateway has a more specific hostname for {host}, and does not allow HTTPRoutes from this \
         namespace: see its allowedRoutes"
    ))
}

/// Decides who owns each host. Returns the claims that lose, each with the reason.
fn settle<'a>(hosts: Sharing, claims: &Claims<'a>) -> Lost<'a> {
    let mut lost = Lost::new();
    let mut owners: BTreeMap<Hostname, Claim<'a>> = BTreeMap::new();
    // Wildcards get their owners before the hosts below them.
    let mut sorted: Vec<_> = claims.iter().collect();
    sorted.sort_by_key(|(host, _)| host.as_ref().map(|host| (host.characters(), !host.is_wildcard())));
    for (host, claims) in sorted {
        let above: Vec<(Hostname, Claim<'a>)> = host
            .iter()
            .flat_map(wildcards_above)
            .filter_map(|wildcard| owners.get(&wildcard).copied().map(|owner| (wildcard, owner)))
            .collect();
        let mut winners: Vec<Claim<'a>> = Vec::new();
        for claim in BTreeSet::from_iter(claims.values().copied()) {
            let is_below = |(_, owner): &&(Hostname, Claim<'a>)| {
                owner.reserves(&claim) && owner.is_strange_to(&claim, hosts)
            };
            let excluding = winners.iter().find(|owner| owner.excludes(&claim, hosts));
            let refusal = match (host, above.iter().find(is_below), excluding) {
                (Some(host), Some((wildcard, owner)), _) => Some(claim.refuse_below(host, wildcard, owner)),
                (_, _, Some(owner)) => Some(claim.refuse(host.as_ref(), owner)),
                _ => None,
            };
            match refusal {
                Some(refusal) => _ = lost.insert((host.clone(), claim.claimant()), refusal),
                None => winners.push(claim),
            }
        }
        owners.extend(host.clone().zip(winners.first().copied()));
    }
    lost
}

/// Returns the hostnames of a route, both as written and as narrowed by the hostnames of its listeners. `None` is the catch-all
/// host.
pub(super) fn hosts(route: &Route, listeners: &Listeners<'_>) -> Vec<Option<Hostname>> {
    let mut all = BTreeSet::new();
    for (attachment, hostname) in route.attachments.iter().flat_map(hostnames) {
        all.insert(hostname.cloned());
        all.extend(listeners.place(&attachment.listener, hostname).map(|(place, _)| place.hosts));
    }
    all.into_iter().collect()
}
