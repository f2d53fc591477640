//! Solvers: routes that only answer ACME challenges. They claim no host, and are served alongside the host's owner.
//!
//! A tenant that answers a challenge gets a certificate for the host. So a solver has to come from a namespace that controls the
//! host already, because it owns the host or has a listener for it.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{Attachment, Hostname, ListenerName, ListenerParts, Route, RouteName};

use super::Sharing;
use super::claims::{Claim, Loss, hostnames, out_of_reach};
use crate::inputs::parents::listener_namespace;
use crate::refusal::{Reason, Refusal};
use crate::route::host_listeners::{Listeners, wildcards_above};

/// The port on which clients get the certificate that a challenge is for.
const HTTPS: u16 = 443;

/// The ownership of hosts, as decided among the routes of a Gateway that do more than answer ACME challenges.
pub(super) struct Settled<'a> {
    pub(super) hosts: Sharing,
    /// The namespace of the Gateway.
    pub(super) namespace: &'a str,
    pub(super) listeners: &'a Listeners<'a>,
    /// The claims that have won, by host, from the oldest on.
    pub(super) owners: BTreeMap<&'a Option<Hostname>, BTreeSet<Claim<'a>>>,
    /// The dedicated listeners of the hosts of Ingresses.
    pub(super) host_listeners: BTreeSet<&'a ListenerName>,
}

impl Settled<'_> {
    /// Returns the listeners on which a route that only answers ACME challenges is really served, and the hosts for which it is
    /// refused. `None` if the route is served as written.
    pub(super) fn loss(&self, name: &RouteName, route: &Route) -> Option<Loss> {
        let solver = Claim::new(name, route);
        let (mut refusals, mut attached) = (Vec::new(), BTreeMap::<ListenerName, Vec<Hostname>>::new());
        let (mut reached, mut hidden) = (Vec::new(), Vec::new());
        for (Attachment { listener, .. }, hostname) in route.attachments.iter().flat_map(hostnames) {
            let Some((place, is_reached)) = self.listeners.place(listener, hostname) else { continue };
            if !is_reached {
                hidden.push((listener, hostname, place));
                continue;
            }
            match self.refusal(&solver, listener, &place.hosts) {
                Some(refusal) => refusals.push(refusal),
                None => attached.entry(self.taker(listener, hostname)).or_default().extend(hostname.cloned()),
            }
            reached.push(place);
        }
        // `hidden` are the attachments whose requests go to a more specific listener. A route keeps them, unless all its other
        // attachments are refused: the route would then look accepted.
        let is_refused = attached.is_empty() && !refusals.is_empty();
        for (listener, hostname, place) in hidden {
            if solver.is_route && !is_refused {
                attached.entry(listener.clone()).or_default().extend(hostname.cloned());
            } else if !solver.is_route && !reached.contains(&place) {
                refusals.push(out_of_reach(place.hosts.as_ref()));
            }
        }
        attached.values_mut().for_each(|hostnames| hostnames.sort());
        let attachments =
            attached.into_iter().map(|(listener, hostnames)| Attachment { listener, hostnames });
        Loss::new(route, attachments.collect(), refusals)
    }

    /// Returns the listener to which a route for ACME challenges attaches: the dedicated listener of `hostname` if one exists, or
    /// else `listener`. Such a route never creates a dedicated listener, which would take all other requests from the host's
    /// routes.
    fn taker(&self, listener: &ListenerName, hostname: Option<&Hostname>) -> ListenerName {
        let own = hostname.map(|host| ListenerParts::join(listener, host));
        own.filter(|own| self.host_listeners.contains(own)).unwrap_or_else(|| listener.clone())
    }

    /// Returns why a route for ACME challenges may not answer for some hosts on a listener, if it may not.
    fn refusal(
        &self,
        solver: &Claim<'_>,
        listener: &ListenerName,
        hosts: &Option<Hostname>,
    ) -> Option<Refusal> {
        let is_own = |listener| listener_namespace(listener, self.namespace) == solver.namespace();
        if is_own(listener) {
            return None;
        }
        let reason = if solver.is_route { Reason::HostnameConflict } else { Reason::PathConflict };
        if hosts.as_ref().is_none_or(Hostname::is_wildcard) {
            // Requests that a host's routes do not match fall through to the wildcards above it.
            if self.hosts.have_owners && !self.hosts.cross_namespace_paths {
                return Some(reason.because(
                    "only routes in the listener's namespace may answer ACME challenges for a wildcard or for all hosts: use \
                     an exact hostname",
                ));
            }
        } else if self.listeners.taker(HTTPS.into(), hosts.as_ref()).is_some_and(is_own) {
            return None;
        }
        let above = hosts.iter().flat_map(wildcards_above).map(Some);
        let owners = std::iter::once(hosts.clone()).chain(above).find_map(|hosts| self.owners.get(&hosts))?;
        let owner =
            owners.first().filter(|_| owners.iter().all(|it| it.is_strange_to(solver, self.hosts)))?;
        let hosts =
            hosts.as_ref().map_or_else(|| "the catch-all host (no hostname)".into(), |it| format!("`{it}`"));
        Some(reason.because(format!(
            "{hosts} belongs to {owner}, and only routes in that namespace or in the listener's namespace may answer ACME \
             challenges for it: request the certificate in one of them"
        )))
    }
}
