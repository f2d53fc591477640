//! Probe requests, and what a configuration of the shared Gateway does with each.

use std::collections::BTreeMap;
use std::fmt;

use http::HeaderMap;
use postern_config::lingering::{is_lingering, replaces};
use postern_config::routing::{Layer4Table, Rank, Request, RouteTable};
use postern_config::{
    AccessPolicy, Backend, Config, Guards, Listener, Method, ObjectKey, Port, Protocol, RouteName,
    RuleAction, Target,
};

/// The port of the listener for TCP, TLS or UDP.
pub const STREAM_PORT: u16 = 5000;

const URLS: [Url; 13] = [
    Url::new(80, "a.test", "/"),
    Url::new(80, "a.test", "/admin"),
    Url::new(443, "a.test", "/"),
    Url::new(443, "own.a.test", "/"),
    Url::new(80, "reports.a.test", "/"),
    Url::new(80, "side.a.test", "/shop.Cart/Get"),
    Url::new(80, "b.test", "/"),
    Url::new(80, "b.test", "/admin"),
    Url::new(443, "b.test", "/"),
    Url::new(443, "own.b.test", "/"),
    Url::new(80, "reports.b.test", "/"),
    Url::new(80, "side.b.test", "/shop.Cart/Get"),
    Url::new(STREAM_PORT, "stream.test", ""),
];
const CLIENTS: [Client; 7] = [
    Client::Member,
    Client::Stranger,
    Client::Guest,
    Client::Banned,
    Client::Outsider,
    Client::Flood,
    Client::Cleartext,
];

/// Where a request goes.
#[derive(Clone, Copy, Eq, Ord, PartialEq, PartialOrd)]
pub struct Url {
    port: u16,
    host: &'static str,
    path: &'static str,
}

impl Url {
    pub const fn new(port: u16, host: &'static str, path: &'static str) -> Self {
        Self { port, host, path }
    }
}

impl fmt::Debug for Url {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}{}", self.host, self.port, self.path)
    }
}

/// Who sends a request. Each differs from the member in one way.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum Client {
    /// Is on every list of allowed addresses, and has the API key `member`.
    Member,
    /// Has neither an allowed address nor a key.
    Stranger,
    /// Has the API key `guest`, which may be revoked.
    Guest,
    /// Is on every list of denied addresses, except those for the class.
    Banned,
    /// Is on the lists of denied addresses for the class.
    Outsider,
    /// Exceeds every rate limit.
    Flood,
    /// Counts as admitted only if the request reaches its backend without TLS.
    Cleartext,
}

/// A request.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct Probe(pub Url, pub Client);

/// What becomes of a request, and why.
#[derive(Clone, Copy, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub enum Outcome {
    /// It reaches a backend.
    Admitted,
    /// No route, guard or grant permits it.
    Refused(&'static str),
    /// It is permitted, and something that it needs is missing.
    Fails(&'static str),
}

/// An outcome, and the objects that decide it.
#[derive(Clone, Debug, PartialEq)]
pub struct Verdict {
    pub outcome: Outcome,
    /// The route or the Ingress.
    pub route: Option<ObjectKey>,
    /// The position of the rule in the route.
    pub rule: usize,
    pub backend: Option<ObjectKey>,
    /// Whether the target has a policy of the kind that could stop this client.
    pub has_policy: bool,
    pub needs_key: bool,
}

pub type Verdicts = BTreeMap<Probe, Verdict>;

/// Sends all probes.
pub fn verdicts(config: &Config) -> Verdicts {
    let mut current = config.clone();
    current.routes.retain(|name, _| !is_lingering(&name.key.name));
    current.layer4_routes.retain(|name, _| !is_lingering(&name.key.name));
    let (tables, with_lingering) = (Tables::new(&current), (current != *config).then(|| Tables::new(config)));
    let outcome = Outcome::Refused("no route");
    let unmatched =
        Verdict { outcome, route: None, rule: 0, backend: None, has_policy: false, needs_key: false };
    let mut all = Verdicts::new();
    for url in URLS {
        let matched = tables.select(url);
        let old = with_lingering.as_ref().and_then(|tables| tables.select(url));
        let old = old.filter(|old| {
            is_lingering(&old.route.key.name)
                && matched.as_ref().is_some_and(|it| !replaces(config, it.rank, old.rank))
        });
        for client in CLIENTS {
            let mut verdict = matched.as_ref().map_or(unmatched.clone(), |it| it.verdict(client));
            verdict.outcome =
                old.as_ref().and_then(|old| old.lingering_refusal(client)).unwrap_or(verdict.outcome);
            all.insert(Probe(url, client), verdict);
        }
    }
    all
}

struct Tables<'c> {
    config: &'c Config,
    http: RouteTable<()>,
    streams: Layer4Table<()>,
}

impl<'c> Tables<'c> {
    fn new(config: &'c Config) -> Self {
        let (http, streams) =
            (RouteTable::build(config, |_, _, _| ()), Layer4Table::build(config, |_, _| ()));
        Self { config, http, streams }
    }

    fn select(&self, Url { port, host, path }: Url) -> Option<Matched<'_>> {
        let config = self.config;
        let table = self.http.port(port).or_else(|| self.http.port(Port::udp(port)))?.listener(host)?;
        let listener = config.listeners.get(&table.name().to_string())?;
        if port == STREAM_PORT {
            let candidate = self.streams.select(table.name(), host)?;
            let (route, rank) = (&*candidate.name, candidate.rank());
            let stream = config.layer4_routes.get(route)?;
            let target = stream.backends.first().map(|backend| &backend.target);
            return Some(Matched { config, listener, route, rule: 0, guards: &stream.guards, target, rank });
        }
        let request =
            Request { host, path, query: None, method: &http::Method::POST, headers: &HeaderMap::new() };
        let candidate = table.select(&request).ok()??.candidate;
        let (route, rule, rank) = (candidate.route(), candidate.rule().rule(), candidate.rank());
        let target = match &rule.action {
            RuleAction::Forward { backends, .. } => backends.first().map(|backend| &backend.target),
            RuleAction::Fail(_) => None,
        };
        Some(Matched { config, listener, route, rule: rule.index, guards: &rule.guards, target, rank })
    }
}

/// The rule that takes a request.
struct Matched<'c> {
    config: &'c Config,
    listener: &'c Listener,
    route: &'c RouteName,
    rule: usize,
    guards: &'c Guards,
    target: Option<&'c Target>,
    rank: Rank<'c>,
}

impl Matched<'_> {
    /// Returns why a lingering rule stops a client, whose request otherwise goes to the current rule.
    fn lingering_refusal(&self, client: Client) -> Option<Outcome> {
        let rules = self.config.routes.get(self.route).into_iter().flat_map(|route| &route.rules);
        let blocks =
            rules.filter(|it| it.index == self.rule).any(|it| matches!(it.action, RuleAction::Fail(_)));
        let refusal = Some(self.verdict(client).outcome).filter(|it| matches!(it, Outcome::Refused(_)));
        refusal.or(blocks.then_some(Outcome::Refused("blocked")))
    }

    fn verdict(&self, client: Client) -> Verdict {
        let guards = self.config.guards(&self.listener.guards, self.guards);
        let is_limited = self.config.route_limits.contains_key(self.route)
            || self
                .config
                .listener_limits
                .values()
                .any(|all| all.iter().any(|it| it.target.starts_with("GatewayClass/")));
        let outcome = if !guards.as_ref().is_ok_and(|all| all.iter().all(|it| it.policy.fault.is_none())) {
            Outcome::Refused("broken policy")
        } else if !guards
            .iter()
            .flatten()
            .all(|guard| guard.replaced_by.is_some() || admits(guard.policy, client))
        {
            Outcome::Refused("policy")
        } else if client == Client::Flood && is_limited {
            Outcome::Refused("limit")
        } else {
            self.forward(client)
        };
        let ingress = self.route.key.ingress();
        let listener_has = |is_of_class: bool| {
            let mut names = self.listener.guards.levels.iter().flatten();
            names.any(|name| {
                self.config.access_policies.get(name).is_some_and(|it| it.is_of_class) == is_of_class
            })
        };
        let has_policy = match client {
            Client::Stranger | Client::Guest => !self.guards.is_empty() && ingress.is_none(),
            Client::Banned => listener_has(false),
            Client::Outsider => listener_has(true),
            Client::Flood => is_limited,
            Client::Member | Client::Cleartext => false,
        };
        Verdict {
            outcome,
            route: Some(ingress.unwrap_or_else(|| self.route.key.clone())),
            rule: self.rule,
            backend: if let Some(Target::Backend(key)) = self.target {
                Some(key.object.clone())
            } else {
                None
            },
            has_policy,
            needs_key: guards.iter().flatten().any(|guard| !guard.policy.authentication.is_empty()),
        }
    }

    fn forward(&self, client: Client) -> Outcome {
        let backend = match self.target {
            Some(Target::Backend(key)) => self.config.backends.get(key),
            Some(Target::Invalid(fault)) if fault.reason == "RefNotPermitted" => {
                return Outcome::Refused("no grant");
            }
            Some(Target::Invalid(_)) => None,
            None => return Outcome::Fails("broken rule"),
        };
        let Some(backend) = backend else { return Outcome::Fails("no backend") };
        if client == Client::Cleartext && backend.tls.is_some() {
            Outcome::Refused("encrypted")
        } else if backend.fault.is_some() || !self.has_authorities(backend) {
            Outcome::Fails("backend TLS")
        } else if backend.endpoints.is_empty() && backend.external_hostname.is_none() {
            Outcome::Fails("no endpoint")
        } else if let Protocol::Https { certificates, .. } = &self.listener.protocol
            && !certificates.iter().any(|key| self.config.certificates.contains_key(key))
        {
            Outcome::Fails("no certificate")
        } else {
            Outcome::Admitted
        }
    }

    fn has_authorities(&self, backend: &Backend) -> bool {
        backend
            .tls
            .iter()
            .flat_map(|tls| &tls.authorities)
            .all(|key| self.config.authorities.contains_key(key))
    }
}

fn admits(policy: &AccessPolicy, client: Client) -> bool {
    let is_blocked = policy.addresses.as_ref().is_some_and(|list| match client {
        Client::Stranger => list.allow.is_some(),
        Client::Banned => !list.deny.is_empty() && !policy.is_of_class,
        Client::Outsider => !list.deny.is_empty() && policy.is_of_class,
        _ => false,
    });
    let name = match client {
        Client::Stranger => "stranger",
        Client::Guest => "guest",
        _ => "member",
    };
    let has_key = policy.authentication.iter().any(|accepted| {
        matches!(&accepted.method, Method::ApiKey(keys) if keys.names.expose().values().any(|it| it == name))
    });
    !is_blocked && (has_key || policy.authentication.is_empty())
}
