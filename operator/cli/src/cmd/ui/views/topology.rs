//! The topology: the tables of `postern table`, with each backend described once.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{Config, ObjectKey, Port, RouteName};
use postern_explain::describe::access::Protection;
use postern_explain::describe::sample::Sample;
use postern_explain::describe::{self, Answer, ListenerFacts, Share};
use postern_explain::table::{self, ConnectionEntry, Entry, Table};
use postern_input::Input;
use postern_input::examined::Needs;
use postern_output::notice::Notice;
use postern_translate::kinds::Kind;
use postern_translate::listener_set_of;
use serde::Serialize;

use super::unattached::{self, Unattached};
use super::{example, route_object};
use crate::cmd::ui::model::Model;

/// How many requests the page's empty request form suggests.
const EXAMPLES: usize = 4;

/// Everything that the page draws before the user selects something.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Topology<'a> {
    gateways: Vec<Gateway>,
    unattached: Vec<Unattached>,
    notices: &'a [Notice],
    /// The notices about files whose current content is not what the page shows.
    outdated: &'a [Notice],
    /// Whether there may be more objects, which could not be read. The notices say which.
    is_partial: bool,
    /// Why there is no Gateway.
    #[serde(skip_serializing_if = "Option::is_none")]
    empty: Option<Notice>,
    examples: Vec<Sample>,
}

#[derive(Serialize)]
struct Gateway {
    name: String,
    listeners: Vec<Listener>,
    backends: Backends,
}

/// The backends of a Gateway by name.
#[derive(Default, Serialize)]
struct Backends(BTreeMap<String, Backend>);

#[derive(Serialize)]
struct Backend {
    /// The addresses of the endpoints; absent if they are unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    endpoints: Option<Vec<String>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tls: Option<String>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Listener {
    name: String,
    /// The Gateway or ListenerSet that has the listener.
    object: String,
    port: Port,
    protocol: &'static str,
    hostname: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    client_certificate: Option<&'static str>,
    rules: Vec<Rule>,
}

/// A match of a rule for one hostname, or a route that forwards connections.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Rule {
    route: RouteName,
    /// The route, or the Ingress that it comes from.
    object: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    rule: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    r#match: Option<usize>,
    /// The name that `postern diff` has for the rule.
    label: String,
    /// The name that `postern route` has for the rule.
    candidate: String,
    hostname: String,
    /// The path match, as in `PathPrefix /api`.
    #[serde(skip_serializing_if = "String::is_empty")]
    path: String,
    /// The conditions of the match apart from its path, such as the method and headers.
    #[serde(skip_serializing_if = "String::is_empty")]
    conditions: String,
    /// The types of the rule's filters.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    filters: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    protection: Option<Protection>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_limited: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_generated: bool,
    backends: Vec<Edge>,
    #[serde(skip_serializing_if = "Option::is_none")]
    reply: Option<Reply>,
}

/// A backendRef.
#[derive(Serialize)]
struct Edge {
    /// The name of the backend; absent if the reference is invalid.
    #[serde(skip_serializing_if = "Option::is_none")]
    backend: Option<String>,
    percent: f64,
    #[serde(skip_serializing_if = "Option::is_none")]
    reply: Option<Reply>,
}

/// A response that the Gateway sends without asking a backend, such as a redirect or an error.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Reply {
    short: String,
    because: String,
    is_fault: bool,
}

impl Reply {
    /// Describes a response. The target of a redirect is in the description of its filter: `RequestRedirect: 301 to port 8443`.
    fn new(answer: Answer, filters: &[String]) -> Self {
        let is_fault = answer.is_fault();
        let target_of = |kind: &str| {
            filters.iter().find_map(|filter| Some(filter.strip_prefix(kind)?.split_once(" to ")?.1))
        };
        let target = target_of("RequestRedirect").or_else(|| {
            target_of("RegexRedirect")?.trim_start_matches("the template ").split(", without ").next()
        });
        let target = target.filter(|_| answer.because == describe::REDIRECTED);
        Self {
            short: answer.short(),
            because: target.map_or(answer.because, |target| format!("to {target}")),
            is_fault,
        }
    }
}

/// Returns the Gateways, listeners, rules and backends that the page draws.
pub fn view(model: &Model) -> Topology<'_> {
    let input = &*model.input;
    let (mut gateways, mut examples, mut attached) = (Vec::new(), Vec::new(), BTreeSet::new());
    for (key, plan) in &input.translation.plans {
        let config = &*plan.config;
        gateways.push(gateway(input, key, config, &mut examples));
        let routes = config.routes.iter().map(|(name, it)| (name, &it.attachments));
        let routes = routes.chain(config.layer4_routes.iter().map(|(name, it)| (name, &it.attachments)));
        attached.extend(routes.filter(|(_, attachments)| !attachments.is_empty()).map(|(name, _)| name));
    }
    Topology {
        empty: gateways.is_empty().then(|| model.unexamined(input, Needs::Gateways)).flatten(),
        gateways,
        unattached: unattached::list(model, &attached),
        notices: &model.notices,
        outdated: &model.outdated,
        is_partial: input.is_partial,
        examples,
    }
}

fn gateway(input: &Input, key: &ObjectKey, config: &Config, examples: &mut Vec<Sample>) -> Gateway {
    let mut backends = Backends::default();
    let listener = |Table { listener: name, facts, entries, connections, .. }| {
        let ListenerFacts { port, protocol, hostname, client_certificate, .. } = facts;
        let host = |own: &str| if own == "*" { hostname.clone() } else { own.to_owned() };
        let requests =
            entries.iter().filter_map(|it| example::request(config, port, &host(&it.hostname), &it.matches));
        let others = connections.iter().map(|it| example::connection(config, port, &host(&it.hostname)));
        let room = EXAMPLES.saturating_sub(examples.len());
        examples.extend(requests.chain(others).take(room));
        let mut rules = Vec::from_iter(entries.into_iter().map(|entry| rule(config, entry, &mut backends)));
        rules.extend(connections.into_iter().map(|entry| connection_rule(entry, &mut backends)));
        let object = listener_set_of(&name)
            .map_or_else(|| format!("Gateway {key}"), |set| format!("ListenerSet {set}"));
        Listener { name, object, port, protocol, hostname, client_certificate, rules }
    };
    let mut listeners = Vec::from_iter(table::tables(input, key, config).into_iter().map(listener));
    listeners.sort_by_key(|listener| listener.port);
    Gateway { name: key.to_string(), listeners, backends }
}

fn rule(config: &Config, entry: Entry, backends: &mut Backends) -> Rule {
    let mut rules = config.routes.get(&entry.route).into_iter().flat_map(|route| &route.rules);
    let is_generated =
        rules.any(|rule| rule.index == entry.rule && describe::is_generated(config, &entry.route, rule));
    let (path, all) = (describe::path(&entry.matches.path), describe::conditions(&entry.matches));
    let kind = |filter: &String| filter.split([':', ' ']).next().unwrap_or_default().to_owned();
    Rule {
        object: route_object(&entry.route),
        route: entry.route,
        rule: Some(entry.rule),
        r#match: Some(entry.r#match),
        label: entry.label,
        candidate: entry.candidate,
        hostname: entry.hostname,
        conditions: all.strip_prefix(&path).unwrap_or(&all).trim_start_matches(", ").into(),
        path,
        filters: entry.filters.iter().map(kind).collect(),
        protection: entry.protection,
        is_generated,
        is_limited: entry.policies.iter().any(|policy| policy.starts_with(Kind::RateLimitPolicy.as_str())),
        backends: backends.add(entry.backends),
        reply: entry.answer.map(|answer| Reply::new(answer, &entry.filters)),
    }
}

fn connection_rule(entry: ConnectionEntry, backends: &mut Backends) -> Rule {
    Rule {
        object: route_object(&entry.route),
        rule: None,
        r#match: None,
        label: entry.route.to_string(),
        candidate: entry.route.to_string(),
        route: entry.route,
        hostname: entry.hostname,
        path: String::new(),
        conditions: String::new(),
        filters: Vec::new(),
        protection: entry.protection,
        is_generated: false,
        is_limited: false,
        backends: backends.add(entry.backends),
        reply: None,
    }
}

impl Backends {
    /// Records the backends of a rule and their fallback backends, and returns the edges to them.
    fn add(&mut self, shares: Vec<Share>) -> Vec<Edge> {
        let edge = |Share { backend, percent, endpoints, tls, answer, filters, .. }| {
            if let Some(name) = &backend {
                let tls = tls.map(|tls| tls.summary().to_owned());
                let known = self.0.entry(name.clone()).or_insert(Backend { endpoints: None, tls });
                // A backendRef that redirects has no endpoints, although its backend may have some.
                known.endpoints = known.endpoints.take().or(endpoints);
            }
            Edge { backend, percent, reply: answer.map(|answer| Reply::new(answer, &filters)) }
        };
        let with_standby = |mut share: Share| {
            let standby = share.fallback.take().map(|standby| *standby);
            if share.uses_fallback {
                share.percent = 0.0;
            }
            std::iter::once(share).chain(standby)
        };
        shares.into_iter().flat_map(with_standby).map(edge).collect()
    }
}
