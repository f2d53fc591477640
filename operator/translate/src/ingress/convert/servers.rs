//! Puts Ingresses together to servers and locations, as ingress-nginx does.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use k8s_openapi::api::networking::v1::{HTTPIngressPath, IngressRule, IngressServiceBackend, IngressSpec};
use postern_api::ingress as fields;
use postern_api::ingress::host;
use postern_config::ObjectKey;

use super::settings::Settings;
use super::{Finding, Verdict};

/// An Ingress, with what its annotations ask for.
pub(super) struct Source<'a> {
    pub(super) key: ObjectKey,
    pub(super) spec: &'a IngressSpec,
    pub(super) settings: Settings,
}

/// A host with its paths.
#[derive(Clone)]
pub(super) struct Server<'a> {
    /// Empty for all hosts without a server of their own.
    pub(super) host: String,
    /// The Secret with its certificate, and an Ingress of the same namespace.
    pub(super) secret: Option<(&'a Source<'a>, &'a str)>,
    /// Whether an Ingress asks for HTTPS, with a certificate or without.
    pub(super) has_tls: bool,
    /// The first Ingress that names it.
    first: &'a Source<'a>,
    pub(super) locations: Vec<Location<'a>>,
    /// The location whose app-root requests for `/` are redirected to.
    pub(super) start: Option<Location<'a>>,
    /// Whether ingress-nginx takes all paths for regular expressions.
    pub(super) has_expressions: bool,
    /// The Ingress that demands something of all its requests that cannot be carried over, so that all paths answer 500.
    pub(super) refused_by: Option<&'a Source<'a>>,
}

/// A path of a server.
#[derive(Clone)]
pub(super) struct Location<'a> {
    pub(super) source: &'a Source<'a>,
    pub(super) path: String,
    pub(super) is_exact: bool,
    /// Nothing for a redirect of all paths that no Ingress has.
    pub(super) backend: Option<&'a IngressServiceBackend>,
    /// The canary that gets some of its requests.
    pub(super) canary: Option<Canary<'a>>,
    /// Whether it is there for want of another one for `/`.
    is_default: bool,
}

/// A Service with its port, and its namespace.
type Service<'a> = (&'a str, &'a IngressServiceBackend);

/// A canary with its backend.
type Canary<'a> = (&'a Source<'a>, &'a IngressServiceBackend);

/// Returns the servers of Ingresses, which are given from the oldest on.
pub(super) fn servers<'a>(all: &'a [Source<'a>]) -> Vec<Server<'a>> {
    let (canaries, sources): (Vec<_>, Vec<_>) =
        all.iter().partition(|source| source.settings.canary.is_some());
    let mut servers: BTreeMap<String, Server<'a>> = BTreeMap::new();
    for source in sources.iter().copied() {
        if source.rules().next().is_none() {
            let everywhere =
                servers.entry(String::new()).or_insert_with(|| Server::new(String::new(), source));
            if everywhere.locations.is_empty() {
                let default = Location { is_default: false, ..source.default_location() };
                everywhere.locations.extend(default.backend.is_some().then_some(default));
            }
            everywhere.add_certificate(source);
        }
        for host in source.rules().map(host) {
            let is_new = !servers.contains_key(&host);
            let server = servers.entry(host.clone()).or_insert_with(|| Server::new(host, source));
            if is_new && !server.host.is_empty() {
                server.locations.push(source.default_location());
            }
            server.add_certificate(source);
        }
    }
    for source in sources.iter().copied() {
        for (host, path, backend) in source.paths() {
            if let Some(server) = servers.get_mut(&host) {
                server.add(Location::new(source, path, backend));
            }
        }
    }
    add_canaries(&mut servers, &canaries);
    for source in all.iter().filter(|source| source.settings.refuses_hosts) {
        for host in source.rules().map(host) {
            if let Some(server) = servers.get_mut(&host) {
                server.refused_by.get_or_insert(source);
            }
        }
    }
    add_aliases(&mut servers, &sources);
    share_wildcards(&mut servers);
    let mut servers: Vec<Server<'a>> = servers.into_values().collect();
    for server in &mut servers {
        server.has_expressions =
            server.locations.iter().any(|it| it.source.settings.use_regex || it.target().is_some());
        let starts = server.locations.iter().filter(|it| it.source.settings.app_root.is_some());
        server.start = starts.min_by_key(|it| it.place()).cloned();
        server.leave_out_what_gets_nothing();
    }
    // A host without paths answers 404, and keeps its requests from those for all hosts.
    servers.retain(|server| !server.host.is_empty() || !server.locations.is_empty());
    servers
}

impl<'a> Server<'a> {
    fn new(host: String, first: &'a Source<'a>) -> Self {
        Self {
            host,
            secret: None,
            has_tls: false,
            first,
            locations: Vec::new(),
            start: None,
            has_expressions: false,
            refused_by: None,
        }
    }

    /// Adds the certificate that an Ingress has for the host, unless an older one has another.
    fn add_certificate(&mut self, source: &'a Source<'a>) {
        self.has_tls |= source.spec.tls.as_ref().is_some_and(|entries| !entries.is_empty());
        self.secret = self.secret.or_else(|| Some((source, fields::secret(source.spec, &self.host)?)));
    }

    /// Returns the Ingress that has its first path.
    fn source(&self) -> &'a Source<'a> {
        self.locations.first().map_or(self.first, |location| location.source)
    }

    /// Returns the namespace whose Gateway serves it: that of its certificate, or else that of its first path.
    pub(super) fn namespace(&self) -> &'a str {
        let source = self.secret.map_or_else(|| self.source(), |(source, _)| source);
        &source.key.namespace
    }

    /// Adds a location, unless an older Ingress has the same path.
    fn add(&mut self, location: Location<'a>) {
        match self.locations.iter_mut().find(|other| other.is_like(&location)) {
            Some(other) if other.is_default => *other = location,
            Some(_) => {}
            None => self.locations.push(location),
        }
    }

    /// Returns whether an exact path takes no more than itself, although it is an expression: an older prefix of the same path is asked
    /// first for all that is below.
    pub(super) fn is_whole(&self, location: &Location<'_>) -> bool {
        let before = self.locations.iter().take_while(|other| !other.is_like(location));
        let mut same = before.filter(|other| other.path == location.path);
        location.is_exact && same.any(Location::has_slash_added)
    }

    /// Leaves out the locations that answer 404, or are never asked.
    fn leave_out_what_gets_nothing(&mut self) {
        let is_served = |location: &Location<'_>| {
            // Each host has a location for all other paths. Among expressions, it precedes an exact one for `/`.
            let is_hidden = self.has_expressions && location.is_exact && location.path == "/";
            !is_hidden && (location.backend.is_some() || location.source.settings.is_redirect)
        };
        self.locations.retain(is_served);
    }

    /// Reports something about the host as a whole, at the Ingress that has its first path.
    pub(super) fn finding(&self, verdict: Verdict) -> Finding {
        let host = if self.host.is_empty() { "all other hosts" } else { self.host.as_str() };
        Finding { ingress: self.source().key.clone(), subject: format!("host {host}"), verdict }
    }
}

impl<'a> Location<'a> {
    fn new(source: &'a Source<'a>, path: &HTTPIngressPath, backend: &'a IngressServiceBackend) -> Self {
        let (path, is_exact) = fields::path(path);
        Self { source, path: path.into(), is_exact, backend: Some(backend), canary: None, is_default: false }
    }

    /// Returns its place among the locations of a host: ingress-nginx begins with the longest path.
    pub(super) fn place(&self) -> (Reverse<usize>, Reverse<String>) {
        (Reverse(self.path.len()), Reverse(self.path.clone()))
    }

    fn is_like(&self, other: &Self) -> bool {
        (&self.path, self.is_exact) == (&other.path, other.is_exact)
    }

    fn service(&self) -> Option<Service<'a>> {
        Some((&*self.source.key.namespace, self.backend?))
    }

    /// Returns the rewrite-target if it changes anything. ingress-nginx compares it with the path that its location has.
    pub(super) fn target(&self) -> Option<&'a str> {
        let target = self.source.settings.rewrite_target.as_deref();
        target.filter(|target| *target != self.path || self.has_slash_added())
    }

    /// Returns whether ingress-nginx makes two locations of it: one for the path itself, and one with a slash at its end for all below.
    fn has_slash_added(&self) -> bool {
        let settings = &self.source.settings;
        let is_rewritten = settings.rewrite_target.as_ref().is_some_and(|target| *target != self.path);
        !self.is_exact && !settings.use_regex && !is_rewritten && !self.path.ends_with('/')
    }
}

impl<'a> Source<'a> {
    fn rules(&self) -> impl Iterator<Item = &'a IngressRule> + use<'a> {
        self.spec.rules.iter().flatten()
    }

    /// Returns the paths that lead to a Service, each with its host. ingress-nginx leaves out all others.
    fn paths(
        &self,
    ) -> impl Iterator<Item = (String, &'a HTTPIngressPath, &'a IngressServiceBackend)> + use<'a> {
        let paths = self.rules().flat_map(|rule| {
            let paths = rule.http.iter().flat_map(|http| &http.paths);
            paths.map(move |path| (host(rule), path))
        });
        paths.filter_map(|(host, path)| Some((host, path, path.backend.service.as_ref()?)))
    }

    /// Returns the location that a host has for all other paths, if this is the first Ingress that names it. What the annotations ask
    /// for holds there, too, with or without a default backend.
    fn default_location(&'a self) -> Location<'a> {
        let backend = self.spec.default_backend.as_ref().and_then(|backend| backend.service.as_ref());
        Location { source: self, path: "/".into(), is_exact: false, backend, canary: None, is_default: true }
    }
}

/// Adds the other names of hosts, unless Ingresses have paths for them. Only the first Ingress of a host can name some.
fn add_aliases<'a>(servers: &mut BTreeMap<String, Server<'a>>, sources: &[&'a Source<'a>]) {
    let mut named: BTreeMap<String, &'a Source<'a>> = BTreeMap::new();
    for source in sources.iter().copied().filter(|source| !source.settings.aliases.is_empty()) {
        for host in source.rules().map(host) {
            named.entry(host).or_insert(source);
        }
    }
    // nginx gives a name to the first server that has it. They are sorted, with `_` for all other hosts.
    let mut named: Vec<(String, &'a Source<'a>)> = named.into_iter().collect();
    named.sort_by_key(|(host, _)| if host.is_empty() { "_".into() } else { host.clone() });
    for (host, source) in named {
        let Some(server) = servers.get(&host).cloned() else { continue };
        for alias in &source.settings.aliases {
            let mut other = Server { host: alias.clone(), secret: None, ..server.clone() };
            other.add_certificate(source);
            servers.entry(alias.clone()).or_insert(other);
        }
    }
}

/// Gives hosts without a certificate that of the wildcard for them, as ingress-nginx does.
fn share_wildcards(servers: &mut BTreeMap<String, Server<'_>>) {
    let wildcards =
        servers.values().filter_map(|server| Some((server.host.strip_prefix('*')?, server.secret?)));
    let wildcards: BTreeMap<String, _> =
        wildcards.map(|(domain, secret)| (domain.to_owned(), secret)).collect();
    for server in servers.values_mut().filter(|server| server.secret.is_none()) {
        let domain = server.host.find('.').map(|dot| &server.host[dot..]);
        server.secret = domain.and_then(|domain| wildcards.get(domain).copied());
    }
}

/// Adds canaries to the paths that they have in common with others. ingress-nginx gives one to all paths of the same Service.
fn add_canaries<'a>(servers: &mut BTreeMap<String, Server<'a>>, canaries: &[&'a Source<'a>]) {
    let mut of_services: Vec<(Service<'_>, Canary<'a>)> = Vec::new();
    for source in canaries.iter().copied() {
        for (host, path, backend) in source.paths() {
            let canary = Location::new(source, path, backend);
            let locations = servers.get(&host).into_iter().flat_map(|server| &server.locations);
            let same = locations.filter(|location| location.is_like(&canary));
            for main in same.filter_map(Location::service) {
                let is_known = of_services.iter().any(|(service, _)| *service == main);
                // A Service is no canary of itself.
                if !is_known && Some(main) != canary.service() {
                    of_services.push((main, (source, backend)));
                }
            }
        }
    }
    for location in servers.values_mut().flat_map(|server| &mut server.locations) {
        let found = of_services.iter().find(|(service, _)| Some(*service) == location.service());
        location.canary = found.map(|(_, canary)| *canary);
    }
}
