//! Merges Ingresses into nginx servers and locations, as ingress-nginx does.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use k8s_openapi::api::networking::v1::{HTTPIngressPath, IngressServiceBackend};
use postern_api::annotations::counterpart;
use postern_api::ingress as fields;
use postern_api::ingress::host;
use postern_config::{MadeUpIngress, ObjectKey};

use super::annotations::is_off;
use super::snippet::Snippet;
use super::source::Source;
use super::{Options, TlsSettings, by_right_to_client_ca};

/// The most aliases of a host, and the most paths of all of them together. Each alias gets a copy of all routes.
pub const MAX_ALIASES: usize = 64;
pub(super) const MAX_ALIAS_PATHS: usize = 4096;

/// A host with its paths.
#[derive(Clone)]
pub(super) struct Server<'a> {
    /// The hostname; empty for the catch-all server, which gets all hosts without a server of their own.
    pub(super) host: String,
    /// An Ingress, and the name of the Secret in its namespace that has the host's certificate.
    pub(super) secret: Option<(&'a Source<'a>, &'a str)>,
    /// The Secrets of an Ingress that does not list the host in `tls`. The names in their certificates decide which one is used.
    pub(super) candidates: Vec<ObjectKey>,
    /// Whether an Ingress asks for HTTPS, with a certificate or without.
    pub(super) has_tls: bool,
    /// The first Ingress that names the host.
    pub(super) first: &'a Source<'a>,
    pub(super) locations: Vec<Location<'a>>,
    /// Repeated paths that ingress-nginx fails to drop. They get no requests, but their annotations count for the host.
    repeated: Vec<Location<'a>>,
    /// The location whose `app-root` is the target of the redirect for `/`.
    pub(super) start: Option<Location<'a>>,
    /// Whether ingress-nginx treats all paths of the host as regular expressions.
    pub(super) has_expressions: bool,
    /// The first Ingress with a `server-snippet`, or else the host's first Ingress, which supplies the ConfigMap's snippet.
    pub(super) snippet_of: &'a Source<'a>,
    /// Whether the Ingress `snippet_of` has its own `server-snippet` for this host.
    pub(super) has_own_snippet: bool,
    /// An Ingress that asks for another `server-snippet` or `auth-tls-secret`, and may be older than the Ingress that won.
    pub(super) rival: Option<&'a Source<'a>>,
    /// The Ingress whose aliases are not served, because it has too many.
    pub(super) has_too_many_aliases: Option<&'a Source<'a>>,
    /// The first Ingress that asks its clients for certificates.
    pub(super) clients_of: Option<&'a Source<'a>>,
    /// The first `ssl-ciphers` among the host's Ingresses.
    ciphers: Option<&'a str>,
    /// The first Ingress of the host with `ssl-passthrough`.
    pub(super) passthrough_of: Option<&'a Source<'a>>,
    /// The Ingress whose `server-alias` names this host.
    pub(super) alias_of: Option<&'a Source<'a>>,
    /// The host that `from-to-www-redirect` sends all requests for this host to.
    pub(super) redirects_to: Option<String>,
}

/// A path of a server.
#[derive(Clone)]
pub(super) struct Location<'a> {
    pub(super) source: &'a Source<'a>,
    pub(super) path: String,
    pub(super) is_exact: bool,
    /// The backend; `None` for the location that gets the paths which no Ingress has.
    pub(super) backend: Option<&'a IngressServiceBackend>,
    /// The canary that gets some of the location's requests.
    pub(super) canary: Option<Canary<'a>>,
    /// Another Ingress with the same path, which may be older than `source` and would then win in ingress-nginx.
    pub(super) rival: Option<&'a Source<'a>>,
    /// Whether the location was added only because no Ingress has the path `/`.
    pub(super) is_default: bool,
}

/// A namespace, and a Service of that namespace with its port.
type Service<'a> = (&'a str, &'a IngressServiceBackend);

/// A canary Ingress with its backend.
type Canary<'a> = (&'a Source<'a>, &'a IngressServiceBackend);

/// Returns the nginx servers, one for each host, of Ingresses, which are given oldest first.
pub(super) fn servers<'a>(all: &'a [Source<'a>], options: &Options) -> Vec<Server<'a>> {
    let (canaries, sources): (Vec<_>, Vec<_>) = all.iter().partition(|source| source.canary.is_some());
    let mut servers: BTreeMap<String, Server<'a>> = BTreeMap::new();
    for source in sources.iter().copied() {
        if source.rules().next().is_none() {
            let everywhere =
                servers.entry(String::new()).or_insert_with(|| Server::new(String::new(), source));
            if everywhere.locations.is_empty() {
                let is_default = MadeUpIngress::DefaultBackend.is(&source.key);
                let default = Location { is_default, ..Location::for_all_others(source) };
                everywhere.locations.extend(default.backend.is_some().then_some(default));
            }
            everywhere.add_certificate(source);
        }
        for host in source.rules().map(host) {
            let is_new = !servers.contains_key(&host);
            let server = servers.entry(host.clone()).or_insert_with(|| Server::new(host, source));
            if is_new && !server.host.is_empty() {
                server.locations.push(Location::for_all_others(source));
            }
            server.add_certificate(source);
            server.add_settings(source);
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
    let asking = all.iter().filter(|source| source.annotations.get("auth-tls-secret").is_some());
    for (host, source) in by_right_to_client_ca(asking.map(|source| (source.spec, source))) {
        if let Some(server) = servers.get_mut(&host) {
            let first = *server.clients_of.get_or_insert(source);
            server.note_rival(first, source, "auth-tls-secret");
        }
    }
    // With a default backend, ingress-nginx also responds for the hosts that no Ingress names.
    if let (Some(first), Some(_), true) =
        (sources.first().copied(), &options.default_backend, options.mode.writes_manifests)
    {
        let everywhere = servers.entry(String::new()).or_insert_with(|| Server::new(String::new(), first));
        if !everywhere.locations.iter().any(|it| it.path == "/" && !it.is_exact) {
            everywhere.locations.push(Location { backend: None, ..Location::for_all_others(first) });
        }
    }
    add_aliases(&mut servers, &sources);
    if let Some(everywhere) = servers.get_mut("").filter(|_| options.mode.replaces_nginx) {
        everywhere.add_location_for_steps();
    }
    add_redirects(&mut servers);
    share_wildcards(&mut servers);
    let mut servers: Vec<Server<'a>> = servers.into_values().collect();
    for server in &mut servers {
        server.add_unrewritten_paths();
        // The location of ingress-nginx's default backend has no Ingress whose annotations would apply.
        let own = server.locations.iter().filter(|it| !(server.host.is_empty() && it.is_default));
        let own = own.chain(server.repeated.iter().filter(|_| options.mode.copies_details));
        server.has_expressions = own.clone().any(|it| it.uses_regex() || it.target().is_some());
        let starts = own.filter(|it| it.source.annotations.get("app-root").is_some());
        server.start = starts.min_by_key(|it| it.place()).cloned();
        // Drop an exact location for `/` on a host with regular expressions, since the catch-all
        // location gets its requests first.
        let has_expressions = server.has_expressions;
        server.locations.retain(|it| !(has_expressions && it.is_exact && it.path == "/"));
        // ingress-nginx compares server names exactly, and terminates TLS for a host without a Service for `/`.
        let is_named =
            !(server.host.is_empty() || (options.mode.copies_details && server.host.starts_with('*')));
        let has_root = server.locations.iter().any(Location::is_root);
        server.passthrough_of =
            server.passthrough_of.filter(|_| options.has_passthrough && is_named && has_root);
    }
    // A host without paths stays: it responds with 404, and so keeps its requests from the catch-all server.
    servers.retain(|server| !server.host.is_empty() || !server.locations.is_empty());
    servers
}

impl<'a> Server<'a> {
    fn new(host: String, first: &'a Source<'a>) -> Self {
        Self {
            host,
            secret: None,
            candidates: Vec::new(),
            has_tls: false,
            first,
            locations: Vec::new(),
            repeated: Vec::new(),
            start: None,
            has_expressions: false,
            snippet_of: first,
            has_own_snippet: false,
            rival: None,
            has_too_many_aliases: None,
            clients_of: None,
            ciphers: None,
            passthrough_of: None,
            alias_of: None,
            redirects_to: None,
        }
    }

    /// Adds an Ingress's settings for the whole host, unless an older Ingress has already set them.
    fn add_settings(&mut self, source: &'a Source<'a>) {
        if source.annotations.get("server-snippet").is_some() {
            if self.has_own_snippet {
                self.note_rival(self.snippet_of, source, "server-snippet");
            } else {
                (self.snippet_of, self.has_own_snippet) = (source, true);
            }
        }
        self.ciphers = self.ciphers.or(source.annotations.get("ssl-ciphers").filter(|list| !is_off(list)));
        if source.annotations.is_on("ssl-passthrough", false) {
            self.passthrough_of.get_or_insert(source);
        }
    }

    /// Records an Ingress whose host-wide annotation lost only by the order of names, because the ages are unknown.
    fn note_rival(&mut self, winner: &Source<'a>, loser: &'a Source<'a>, name: &str) {
        if loser.is_rival_of(winner) && loser.annotations.get(name) != winner.annotations.get(name) {
            self.rival = Some(loser);
        }
    }

    /// Returns the host's `server-snippet` together with the ConfigMap's, or advice if they cannot be converted.
    pub(super) fn snippet(&self) -> &'a Result<Snippet, String> {
        if self.has_own_snippet { &self.snippet_of.server_snippet } else { &self.snippet_of.global_snippet }
    }

    /// Adds the certificate that an Ingress has for the host, unless an older Ingress has already set one.
    fn add_certificate(&mut self, source: &'a Source<'a>) {
        self.has_tls |= source.spec.tls.as_ref().is_some_and(|entries| !entries.is_empty());
        if self.secret.is_none() && self.candidates.is_empty() {
            let names = fields::candidates(source.spec, &self.host).into_iter();
            self.candidates = names.map(|name| ObjectKey::new(source.key.namespace.as_str(), name)).collect();
        }
        self.secret = self.secret.or_else(|| Some((source, fields::secret(source.spec, &self.host)?)));
    }

    /// Returns the Ingress that has the host's first path.
    pub(super) fn source(&self) -> &'a Source<'a> {
        self.locations
            .iter()
            .find(|location| location.backend.is_some())
            .map_or(self.first, |location| location.source)
    }

    /// Returns the namespace whose Gateway serves the host: that of its certificate, or else that of its first path.
    pub(super) fn namespace(&self) -> &'a str {
        let source = self.secret.map_or_else(|| self.source(), |(source, _)| source);
        &source.key.namespace
    }

    /// Adds a location, unless an older Ingress has the same path.
    fn add(&mut self, location: Location<'a>) {
        // ingress-nginx looks for a duplicate only in the first location with this path, so it keeps duplicates of later ones.
        let mut same = self.locations.iter().filter(|other| other.path == location.path).skip(1);
        if same.any(|other| other.is_like(&location)) {
            self.repeated.push(location.clone());
        }
        match self.locations.iter_mut().find(|other| other.is_like(&location)) {
            Some(other) if other.is_default => *other = location,
            Some(other) if location.source.is_rival_of(other.source) => {
                let winner = other.source;
                other.rival =
                    other.rival.filter(|rival| rival.guards_more_than(winner)).or(Some(location.source));
            }
            Some(_) => {}
            None => self.locations.push(location),
        }
    }

    /// Adds an exact location `/a` for each prefix `/a` whose `rewrite-target` is also `/a`. ingress-nginx splits such a prefix
    /// into `/a` and `/a/`, and rewrites only the latter.
    fn add_unrewritten_paths(&mut self) {
        let split =
            self.locations.iter().filter(|prefix| prefix.has_slash_added() && prefix.target().is_some());
        let mut added = Vec::from_iter(split.map(|prefix| Location { is_exact: true, ..prefix.clone() }));
        added.retain(|exact| !self.locations.iter().any(|other| other.is_like(exact)));
        self.locations.extend(added);
    }

    /// Adds a missing catch-all location if the `server-snippet` has rewrite directives, which also apply to unmatched paths.
    fn add_location_for_steps(&mut self) {
        let others = Location { backend: None, ..Location::for_all_others(self.snippet_of) };
        let has_steps = self.snippet().iter().any(|snippet| !snippet.steps.is_empty());
        if has_steps
            && !self.locations.iter().any(|location| location.is_like(&others))
            && !self.locations.is_empty()
        {
            self.locations.push(others);
        }
    }

    /// Returns whether an `Exact` path such as `/a` does not get the paths below it, although ingress-nginx treats it as a
    /// regular expression. That is so if an older prefix location `/a` gets those paths first.
    pub(super) fn is_whole(&self, location: &Location<'_>) -> bool {
        let before = self.locations.iter().take_while(|other| !other.is_like(location));
        let mut same = before.filter(|other| other.path == location.path);
        location.is_exact && same.any(Location::has_slash_added)
    }

    /// Returns whether ingress-nginx has a certificate for the host, and so redirects to HTTPS. The default certificate counts.
    pub(super) fn is_secure(&self) -> bool {
        !self.host.is_empty() && (self.has_tls || self.secret.is_some())
    }

    /// Returns the Secret for the host's HTTPS listener.
    pub(super) fn certificate(&self, options: &Options) -> Option<ObjectKey> {
        let own = self.secret.map(|(source, name)| ObjectKey::new(source.key.namespace.as_str(), name));
        own.or_else(|| options.default_certificate.clone())
    }

    /// Returns the Secret with the CAs of the host's clients, and whether a client needs a certificate. `None` also if the Secret
    /// is in another namespace, and ingress-nginx would not read it.
    pub(super) fn client_authorities(&self, options: &Options) -> Option<(ObjectKey, bool)> {
        let source = self.clients_of?;
        let mode = source.annotations.get("auth-tls-verify-client").unwrap_or("on");
        let secret = source
            .reference(source.annotations.get("auth-tls-secret")?, options, options.shares_secrets())
            .ok()?;
        (mode != "off").then_some((secret, mode != "optional"))
    }

    /// Returns the `tls.options` for the versions and algorithms that the host's Ingresses ask for.
    pub(super) fn tls_options(&self, options: &Options) -> BTreeMap<String, String> {
        let mut own = self.snippet().as_ref().map(|snippet| snippet.tls.clone()).unwrap_or_default();
        if let Some(list) = self.ciphers {
            own.insert("ssl-ciphers".into(), list.into());
        }
        TlsSettings::of_host(own, options)
    }

    /// Returns whether clients can reach the host by HTTPS. A Gateway that serves Ingresses has a certificate for all hosts.
    pub(super) fn serves_https(&self, options: &Options) -> bool {
        !options.mode.writes_manifests || self.passthrough_of.is_some() || self.certificate(options).is_some()
    }

    /// Returns how the conversion's report names the host.
    pub(super) fn subject(&self) -> String {
        format!("host {}", if self.host.is_empty() { "all other hosts" } else { self.host.as_str() })
    }
}

impl<'a> Location<'a> {
    fn new(source: &'a Source<'a>, path: &HTTPIngressPath, backend: &'a IngressServiceBackend) -> Self {
        let (path, is_exact) = fields::path(path);
        let plain = Self::for_all_others(source);
        Self { path: path.into(), is_exact, backend: Some(backend), is_default: false, ..plain }
    }

    /// Returns a host's catch-all location, which gets the paths that no Ingress has. `source` is the first Ingress that names
    /// the host. Its annotations apply to the location, whether or not it has a default backend.
    pub(super) fn for_all_others(source: &'a Source<'a>) -> Self {
        let backend = source.spec.default_backend.as_ref().and_then(|backend| backend.service.as_ref());
        Self {
            source,
            path: "/".into(),
            is_exact: false,
            backend,
            canary: None,
            rival: None,
            is_default: true,
        }
    }

    /// Returns whether this is the location for `/`, whose Service would get the connections of `ssl-passthrough`.
    pub(super) fn is_root(&self) -> bool {
        self.path == "/" && self.backend.is_some()
    }

    fn uses_regex(&self) -> bool {
        self.source.annotations.is_on("use-regex", false) || self.source.has_unclear_expressions()
    }

    /// Returns the sort key of the location within its host: ingress-nginx begins with the longest path.
    pub(super) fn place(&self) -> (Reverse<usize>, Reverse<String>) {
        (Reverse(self.path.len()), Reverse(self.path.clone()))
    }

    fn is_like(&self, other: &Self) -> bool {
        (&self.path, self.is_exact) == (&other.path, other.is_exact)
    }

    fn service(&self) -> Option<Service<'a>> {
        Some((&*self.source.key.namespace, self.backend?))
    }

    /// Returns the `rewrite-target`, unless ingress-nginx ignores it for being equal to the location's path. A plain prefix `/a`
    /// becomes the location `/a/`, so the target `/a` still counts there.
    pub(super) fn target(&self) -> Option<&'a str> {
        let target = self.source.annotations.get("rewrite-target");
        target.filter(|target| *target != self.path || self.has_slash_added())
    }

    /// Returns whether ingress-nginx splits the path into an exact location and one with a final slash for the paths below.
    pub(super) fn has_slash_added(&self) -> bool {
        let is_rewritten =
            self.source.annotations.get("rewrite-target").is_some_and(|target| target != self.path);
        !self.is_exact && !self.uses_regex() && !is_rewritten && !self.path.ends_with('/')
    }
}

/// Adds a server for each `server-alias`, unless Ingresses have paths for that host. Only a host's first annotation counts.
fn add_aliases<'a>(servers: &mut BTreeMap<String, Server<'a>>, sources: &[&'a Source<'a>]) {
    let mut named: BTreeMap<String, &'a Source<'a>> = BTreeMap::new();
    for source in sources.iter().copied().filter(|source| source.annotations.get("server-alias").is_some()) {
        for host in source.rules().map(host) {
            named.entry(host).or_insert(source);
        }
    }
    // nginx gives an alias to the first server that names it. Servers are sorted by name, and the catch-all server is `_`.
    let mut named: Vec<(String, &'a Source<'a>)> = named.into_iter().collect();
    named.sort_by_key(|(host, _)| if host.is_empty() { "_".into() } else { host.clone() });
    for (host, source) in named {
        let mut aliases = source.aliases().0;
        aliases.retain(|alias| !servers.contains_key(alias));
        let Some(server) = servers.get_mut(&host).filter(|_| !aliases.is_empty()) else { continue };
        if aliases.len() > MAX_ALIASES || aliases.len() * server.locations.len() > MAX_ALIAS_PATHS {
            server.has_too_many_aliases = Some(source);
            continue;
        }
        let server = server.clone();
        for alias in &aliases {
            let mut other = Server {
                host: alias.clone(),
                secret: None,
                alias_of: Some(source),
                passthrough_of: None,
                ..server.clone()
            };
            other.add_certificate(source);
            servers.entry(alias.clone()).or_insert(other);
        }
    }
}

/// Adds the hosts that `from-to-www-redirect` redirects, unless Ingresses have paths for them.
fn add_redirects(servers: &mut BTreeMap<String, Server<'_>>) {
    let mut added = Vec::new();
    for server in servers.values().filter(|it| it.alias_of.is_none() && !it.host.starts_with('*')) {
        let mut sources = server.locations.iter().map(|location| location.source);
        let Some(source) = sources.find(|it| it.annotations.is_on("from-to-www-redirect", false)) else {
            continue;
        };
        let from = counterpart(&server.host);
        if !server.host.is_empty() && !servers.contains_key(&from) {
            let secret = fields::secret(source.spec, &from).map(|name| (source, name));
            added.push(Server {
                secret,
                redirects_to: Some(server.host.clone()),
                ..Server::new(from, source)
            });
        }
    }
    servers.extend(added.into_iter().map(|server| (server.host.clone(), server)));
}

/// Gives a host without a certificate the certificate of its wildcard host, as ingress-nginx does. The host's requests are then
/// redirected to HTTPS, even if the wildcard host has only the default certificate.
fn share_wildcards(servers: &mut BTreeMap<String, Server<'_>>) {
    let secure = servers.values().filter(|server| server.is_secure());
    let wildcards: BTreeMap<String, _> =
        secure.filter_map(|it| Some((it.host.strip_prefix('*')?.to_owned(), it.secret))).collect();
    for server in servers.values_mut().filter(|server| server.secret.is_none()) {
        if let Some(secret) = server.host.find('.').and_then(|dot| wildcards.get(&server.host[dot..])) {
            (server.secret, server.has_tls) = (*secret, true);
        }
    }
}

/// Adds each canary to the paths that it shares with a main Ingress and, like ingress-nginx, to all paths of that Service.
fn add_canaries<'a>(servers: &mut BTreeMap<String, Server<'a>>, canaries: &[&'a Source<'a>]) {
    let mut of_services: Vec<(Service<'_>, Canary<'a>)> = Vec::new();
    for source in canaries.iter().copied() {
        for (host, path, backend) in source.paths() {
            let canary = Location::new(source, path, backend);
            let locations = servers.get(&host).into_iter().flat_map(|server| &server.locations);
            let same = locations.filter(|location| location.is_like(&canary));
            for main in same.filter_map(Location::service) {
                let is_known = of_services.iter().any(|(service, _)| *service == main);
                // A Service cannot be its own canary.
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
