//! The routing table: selects listener and rule for a request.

pub(super) mod partial;

use std::collections::BTreeMap;
use std::sync::Arc;

use super::attached::{Attached, Buckets};
use super::bucket::Bucket;
use super::budget::Budget;
use super::host::HostMap;
use super::ingresses::Sharing;
use super::path::merge_slashes;
use super::scan::Scan;
use super::{Candidate, Explanation, Request, Selected};
use crate::{
    Config, Hostname, Listener, Port, Protocol, Route, RouteLimits, RouteName, RouteRule, SharedMap,
};

/// The routing table of a Gateway. `A` is the compiled form of a rule's action.
pub struct RouteTable<A> {
    ports: BTreeMap<Port, PortTable<A>>,
    attached: Attached<A>,
}

/// The listeners of a port, by hostname.
pub struct PortTable<A> {
    listeners: Vec<ListenerTable<A>>,
    hosts: HostMap<usize>,
}

/// The candidates of a listener, by hostname of their routes.
pub struct ListenerTable<A> {
    name: Arc<str>,
    hostname: Option<Hostname>,
    pub(super) sharing: Sharing,
    pub(super) hosts: Buckets<A>,
    /// A path must not avoid these by its spelling.
    pub(super) route_limits: SharedMap<RouteName, Arc<RouteLimits>>,
}

/// Why no rule is selected: it depends on a regular expression, and a path, header or query parameter is too long for one; or
/// finding it takes more work than a request may cause. The next rule might have fewer filters, so the request must not go there either.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub struct TooLong;

impl<A> RouteTable<A> {
    /// Builds the table of a configuration. `compile` is called once for each rule.
    ///
    /// Never fails: regular expressions that [`super::check_regex`] rejects match nothing, attachments to listeners that do
    /// not exist are ignored, and of two listeners with the same port and hostname the first by name is used.
    pub fn build(config: &Config, compile: impl FnMut(&RouteName, &Route, &RouteRule) -> A) -> Self {
        Self::default().rebuild(config, compile)
    }

    /// Builds the table of the next configuration, like [`Self::build`]. `compile` is called only for the rules of routes that changed.
    pub fn rebuild(&self, config: &Config, compile: impl FnMut(&RouteName, &Route, &RouteRule) -> A) -> Self {
        let attached = self.attached.updated(&config.routes, compile);
        let mut ports: BTreeMap<Port, PortTable<A>> = BTreeMap::new();
        let table = |name: &str, listener: &Listener, hosts| ListenerTable {
            name: name.into(),
            hostname: listener.hostname.clone(),
            sharing: Sharing::of(config, name, listener),
            hosts,
            route_limits: config.route_limits.clone(),
        };
        let (reserved, served): (Vec<_>, Vec<_>) =
            config.listeners.iter().partition(|(_, listener)| listener.protocol == Protocol::Reserved);
        for (name, listener) in served {
            ports.entry(listener.port).or_default().add(table(name, listener, attached.of(name)));
        }
        for (name, listener) in reserved {
            // Without another listener, the port stays closed.
            if let Some(port) = ports.get_mut(&listener.port) {
                port.add(table(name, listener, Buckets::default()));
            }
        }
        Self { ports, attached }
    }

    /// Returns the ports, in ascending order.
    pub fn ports(&self) -> impl Iterator<Item = (Port, &PortTable<A>)> {
        self.ports.iter().map(|(port, table)| (*port, table))
    }

    /// Returns the listeners of a port, or `None` if there are none. A number alone is a port of TCP.
    pub fn port(&self, port: impl Into<Port>) -> Option<&PortTable<A>> {
        self.ports.get(&port.into())
    }
}

impl<A> Default for RouteTable<A> {
    fn default() -> Self {
        Self { ports: BTreeMap::new(), attached: Attached::default() }
    }
}

impl<A> PortTable<A> {
    fn add(&mut self, listener: ListenerTable<A>) {
        self.hosts.insert(listener.hostname.as_ref(), self.listeners.len());
        self.listeners.push(listener);
    }

    /// Returns the listener with the most specific hostname for `host`, which is that of a request or a TLS server name.
    /// Only its routes are considered, whether or not one of them matches (listener isolation).
    pub fn listener(&self, host: &str) -> Option<&ListenerTable<A>> {
        self.hosts.find_map(host, |index| self.listeners.get(*index))
    }

    /// Returns the listeners.
    pub fn listeners(&self) -> impl Iterator<Item = &ListenerTable<A>> {
        self.listeners.iter()
    }
}

impl<A> Default for PortTable<A> {
    fn default() -> Self {
        Self { listeners: Vec::new(), hosts: HostMap::default() }
    }
}

impl<A> ListenerTable<A> {
    /// Returns the name of the listener, shared so that it can outlive the table.
    pub fn name(&self) -> &Arc<str> {
        &self.name
    }

    /// Returns the hostname of the listener; `None` means all hosts.
    pub fn hostname(&self) -> Option<&Hostname> {
        self.hostname.as_ref()
    }

    /// Returns the candidates by hostname of their routes, in no particular order.
    pub fn buckets(&self) -> impl Iterator<Item = &Bucket<A>> {
        self.hosts.values()
    }

    /// Returns those of the hostnames that are for `host`, from the most specific one on.
    pub fn buckets_for(&self, host: &str) -> Vec<&Bucket<A>> {
        let mut buckets = Vec::new();
        self.hosts.find_map(host, |bucket| {
            buckets.push(bucket);
            None::<()>
        });
        buckets
    }

    /// Returns all candidates in the order of precedence. This sorts them, and is not meant for the request path.
    pub fn candidates(&self) -> impl Iterator<Item = &Candidate<A>> {
        let mut buckets: Vec<&[Candidate<A>]> = self.hosts.values().map(Bucket::candidates).collect();
        buckets.sort_by(|a, b| a.first().map(Candidate::rank).cmp(&b.first().map(Candidate::rank)));
        buckets.into_iter().flatten()
    }

    /// Selects the rule for a request; `None` means 404. Does not allocate for ordinary requests and tables.
    ///
    /// If no match under the most specific hostname holds, those under the next one are considered.
    pub fn select(&self, request: &Request<'_>) -> Result<Option<Selected<'_, A>>, TooLong> {
        self.search(request.path, request, &mut Scan::new(Budget::new()))
    }

    /// Selects the rule for a request as if it had this path.
    #[inline]
    pub(super) fn search<'c, 'r>(
        &'c self,
        path: &str,
        request: &Request<'r>,
        scan: &mut Scan<'c, 'r>,
    ) -> Result<Option<Selected<'c, A>>, TooLong> {
        let path = merge_slashes(path);
        let first = self.hosts.find_map(request.host, |bucket| bucket.first(&path, request, scan));
        if scan.budget.is_exhausted() {
            return Err(TooLong);
        }
        let Some(candidate) = first else { return Ok(None) };
        if scan.budget.has_long_text && candidate.is_undecided(&path, request) {
            return Err(TooLong);
        }
        Ok(Some(Selected { action: candidate.rule().action(), candidate }))
    }

    /// Evaluates every candidate and explains the result. This is not meant for the request path.
    pub fn explain(&self, request: &Request<'_>) -> Explanation<'_, A> {
        Explanation::new(self, self.candidates(), request)
    }

    /// Explains a request with the same result, but leaves out the candidates for other hosts.
    pub fn explain_on_host(&self, request: &Request<'_>) -> Explanation<'_, A> {
        Explanation::new(
            self,
            self.buckets_for(request.host).into_iter().flat_map(Bucket::candidates),
            request,
        )
    }
}
