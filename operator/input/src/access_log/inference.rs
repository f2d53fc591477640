//! Infers which rules may have served a request whose log line names no rule. ingress-nginx's default format lacks even the host.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use http::{HeaderMap, Method};
use postern_config::monitoring::service_and_port;
use postern_config::routing::{self, Condition, ListenerTable, Request, RouteTable, Rule, Verdict, path};
use postern_config::{Config, Hostname, Route, RouteName, RouteRule};
use postern_explain::describe;
use postern_explain::logs::Record;

/// The most routes that are searched for the rule that served a logged request.
const MAX_ROUTES: usize = 64;
/// The most route tables that are cached. There is one for each host, and clients choose the hosts.
const MAX_TABLES: usize = 1_000;

/// The rules and hosts that fit a log line. Both are empty if no rule fits, or if too many routes do.
#[derive(Debug, Default)]
pub struct Inferred {
    /// Routes, each with the index of a rule.
    pub rules: BTreeSet<(RouteName, usize)>,
    /// The host of the log line, or else the hostnames of the rules that fit the line.
    pub hosts: Vec<String>,
}

/// Searches the routes of a Gateway for the rules that fit a log line.
#[derive(Default)]
pub struct Inference {
    config: Arc<Config>,
    /// A cache of route tables by logged backend and host. The `bool` of a rule says whether the rule has that backend.
    tables: BTreeMap<[Option<String>; 2], RouteTable<bool>>,
}

impl Inference {
    /// Prepares to search a configuration.
    pub fn new(config: Arc<Config>) -> Self {
        Self { config, tables: BTreeMap::new() }
    }

    /// Returns the rules and hosts that fit a logged request. `backend` is its `$proxy_upstream_name`.
    pub fn of(&mut self, record: &Record<'_>, backend: Option<&str>) -> Inferred {
        if self.tables.len() >= MAX_TABLES {
            self.tables.clear();
        }
        let (config, host) =
            (&*self.config, record.host.as_deref().map(|host| routing::host(host).to_string()));
        let table = self.tables.entry([backend.map(String::from), host.clone()]);
        let table = table.or_insert_with(|| narrow_table(config, backend, host.as_deref()));
        let mut found = Vec::new();
        for listener in table.ports().flat_map(|(_, port)| port.listeners()) {
            let Some(own) = config.listeners.get(&**listener.name()) else { continue };
            if record.https.is_some_and(|is_https| is_https != own.protocol.begins_with_tls()) {
                continue;
            }
            let hosts = listener.candidates().map(|candidate| {
                host.clone()
                    .unwrap_or_else(|| describe::hostname(candidate.hostname().or(listener.hostname())))
            });
            for host in BTreeSet::from_iter(hosts) {
                found.extend(possible(listener, &host, record).into_iter().map(|rule| (rule, host.clone())));
            }
        }
        // An Ingress path's redirect to HTTPS and its forwarding rule log the same backend name. They are told apart by whether
        // an endpoint or the cache responded, and otherwise by the logged status.
        let own_status = |rule: &Rule<bool>| describe::answer(rule.rule()).and_then(|answer| answer.status);
        if record.endpoint.value().is_some() || record.is_cached {
            found.retain(|(rule, _)| own_status(rule).is_none());
        } else if record.status.is_some() && found.iter().any(|(rule, _)| own_status(rule) == record.status) {
            found.retain(|(rule, _)| own_status(rule) == record.status);
        }
        Inferred {
            rules: found.iter().map(|(rule, _)| (rule.route().clone(), rule.rule().index)).collect(),
            hosts: Vec::from_iter(BTreeSet::from_iter(found.into_iter().map(|(_, host)| host))),
        }
    }
}

/// Returns the matching rules that have the logged backend, up to the first that matches regardless of headers and query.
fn possible<'t>(listener: &'t ListenerTable<bool>, host: &str, record: &Record<'_>) -> Vec<&'t Rule<bool>> {
    let method = record.method.as_deref().and_then(|method| method.parse::<Method>().ok());
    let request = Request {
        host: &host.replace('*', "any"),
        path: &path::normalize(&record.path),
        query: None,
        method: &method.unwrap_or_default(),
        headers: &HeaderMap::new(),
    };
    let candidates = listener.explain(&request).candidates;
    let mut rules = Vec::new();
    for explained in candidates {
        let rule = explained.candidate.rule();
        let Verdict::Mismatch(mismatch) = explained.verdict else {
            rules.push(rule);
            break;
        };
        match mismatch.condition {
            Condition::Header(_) | Condition::Query(_) => rules.push(rule),
            Condition::Method if record.method.is_none() => rules.push(rule),
            _ => {}
        }
    }
    rules.retain(|rule| *rule.action());
    rules
}

/// Builds a table of only the routes that fit a backend and a host, because `explain` visits every rule of a table.
fn narrow_table(config: &Config, backend: Option<&str>, host: Option<&str>) -> RouteTable<bool> {
    let fits = |name: &RouteName, rule: &RouteRule| {
        backend.is_none_or(|backend| has_backend(config, name, rule, backend))
    };
    let covers = |hostname: &Hostname| host.is_none_or(|host| hostname.matches(host));
    let has_host = |route: &Route| {
        route
            .attachments
            .iter()
            .any(|attached| attached.hostnames.is_empty() || attached.hostnames.iter().any(covers))
    };
    let mut narrow = Config::default();
    for (name, route) in config.routes.iter() {
        if !has_host(route) || !route.rules.iter().any(|rule| fits(name, rule)) {
            continue;
        }
        if narrow.routes.len() == MAX_ROUTES {
            return RouteTable::default();
        }
        narrow.routes.insert(name.clone(), Arc::clone(route));
        for attached in &route.attachments {
            let listener = config.listeners.get(&attached.listener);
            let listener = listener.filter(|listener| listener.hostname.as_ref().is_none_or(covers));
            narrow.listeners.set(&attached.listener, listener.cloned());
        }
    }
    RouteTable::build(&narrow, |name, _, rule| fits(name, rule))
}

/// Returns whether a data plane can log this `$proxy_upstream_name` for a rule.
fn has_backend(config: &Config, route: &RouteName, rule: &RouteRule, logged: &str) -> bool {
    if let Some(path) = config.route_origins.get(route).and_then(|origin| origin.rules.get(rule.index)) {
        return logged == format!("{}-{}-{}", path.namespace, path.service, path.port);
    }
    let Some(rest) = logged.strip_prefix(route.key.namespace.as_str()) else { return false };
    rule.backends().any(|backend| {
        service_and_port(&backend.to_string()).is_some_and(|(object, port)| {
            rest == format!("-{}-{port}", object.rsplit('/').next().unwrap_or(object))
        })
    })
}
