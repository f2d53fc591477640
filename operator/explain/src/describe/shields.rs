//! Everything that protects the requests of a rule, and what a new configuration takes away from it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use postern_compare::protection::{Check, FilterChecks, Place, Protection, requires_token, responds};
use postern_compare::{self as compare, Connections};
use postern_config::routing::{Layer4Table, RouteTable};
use postern_config::{
    AccessPolicy, Backend, ClientValidation, Config, Filter, LeafCheck, Limit, ObjectKey, PolicyName, Port,
    Provenance, RouteName,
};
use postern_translate::Plan;
use postern_translate::kinds::Kind;

use super::policy::limits::covering;
use super::strictness::relaxed;

/// A policy, limit, filter or setting that can refuse a request.
#[derive(Clone, Debug, PartialEq)]
pub enum Shield {
    /// An enforced AccessPolicy.
    Policy(PolicyName, Arc<AccessPolicy>),
    /// An enforced limit of a RateLimitPolicy.
    Limit(PolicyName, Limit),
    /// An ExternalAuth filter, or a Claims filter that requires a token.
    Filter(Box<Filter>),
    /// The listener requires a client certificate.
    Certificate(ClientValidation),
    /// The rule redirects to HTTPS.
    Redirect,
}

/// What protects the requests of a rule on one listener.
#[derive(Clone, Debug, PartialEq)]
pub struct Shields {
    /// Everything that can refuse the requests.
    pub all: Vec<Shield>,
    /// Which filters a request has to pass before each backend, mirror or response of the rule.
    pub filters: FilterChecks,
    /// Whether no request reaches a backend.
    pub is_closed: bool,
}

/// What protects the requests of a rule, by the name of the listener.
type ByListener = BTreeMap<String, Shields>;

/// The routing tables of a configuration, with what protects the requests of each rule.
pub struct ShieldTables {
    /// The rules for requests.
    pub rules: RouteTable<ByListener>,
    /// The routes for connections and datagrams.
    pub routes: Layer4Table<ByListener>,
}

impl ShieldTables {
    /// Builds the routing tables of a configuration, and finds what protects each rule.
    pub fn new(config: &Config) -> Self {
        let named = |place: Place<'_>| (place.listener_name.to_owned(), Shields::new(&place));
        let rules = RouteTable::build(config, |name, route, rule| {
            let places = route
                .attachments
                .iter()
                .filter_map(|attached| Place::of_rule(config, &attached.listener, Some((name, rule))));
            places.map(named).collect()
        });
        let routes = Layer4Table::build(config, |name, route| {
            let places = route
                .attachments
                .iter()
                .filter_map(|attached| Place::of_layer4(config, &attached.listener, name));
            places.map(named).collect()
        });
        Self { rules, routes }
    }

    /// Returns what protects a rule on the listener for a port and a host.
    pub fn at<'s>(&self, rule: &'s ByListener, port: Port, host: &str) -> Option<&'s Shields> {
        rule.get(&**self.rules.port(port)?.listener(host)?.name())
    }
}

impl Shields {
    pub(crate) fn new(place: &Place<'_>) -> Self {
        let exits = place.exits();
        let is_closed = !exits.iter().any(|exit| exit.serves() && exit.backend.is_some())
            || place.listener.protocol.termination().is_some_and(|(certificates, _)| certificates.is_empty())
            || place.protection(|_| false) == Protection::Closed
            || place.listener.filters.iter().any(|filter| matches!(filter, Filter::Fail(_)));
        let mut all = Vec::from_iter(place.checks().into_iter().map(Shield::from));
        all.extend(place.is_redirect_to_https().then_some(Shield::Redirect));
        let mut shields = Self { all, filters: FilterChecks::new(&exits), is_closed };
        if let Some((route, rule)) = place.route.zip(place.rule) {
            shields.add_limits(place.config, place.listener_name, (route, rule.index));
        }
        shields
    }

    fn add_limits(&mut self, config: &Config, listener: &str, rule: (&RouteName, usize)) {
        for limit in covering(config, listener, Some(rule)).iter().filter(|limit| !limit.audits()) {
            self.is_closed |= limit.limit().is_invalid() && limit.limit().matches.is_empty();
            self.all.push(Shield::Limit(limit.policy().clone(), limit.limit().clone()));
        }
    }

    /// Returns the protections that have no counterpart in a `newer` version.
    fn lost_in(&self, newer: &Self) -> Vec<Shield> {
        let is_kept = |old: &Shield| {
            newer.all.iter().any(|new| match (old, new) {
                (Shield::Policy(old_name, old), Shield::Policy(name, new)) => old_name == name || old == new,
                (Shield::Limit(_, old), Shield::Limit(_, new)) => old.name == new.name || old.is_invalid(),
                _ => old.to_string() == new.to_string(),
            })
        };
        // A placeholder policy closes the targets of an invalid object. It goes away when the error is fixed, which is no loss.
        let is_stand_in = |old: &Shield| matches!(old, Shield::Policy(name, _) if postern_translate::unread::is_made_up(name));
        let lost = self.all.iter().filter(|old| !newer.is_closed && !is_kept(old) && !is_stand_in(old));
        let mut lost = Vec::from_iter(lost.cloned());
        if !newer.is_closed {
            let bypassed =
                self.filters.lost_in(&newer.filters, |old, new| requires_token(old) == requires_token(new));
            lost.extend(bypassed.into_iter().map(|filter| Shield::from(Check::Filter(filter))));
        }
        lost
    }
}

impl From<Check<'_>> for Shield {
    fn from(check: Check<'_>) -> Self {
        match check {
            Check::Policy(guard) => Self::Policy(guard.name.clone(), Arc::clone(guard.policy)),
            Check::Filter(filter) => Self::Filter(filter.clone().into()),
            Check::Certificate(validation) => Self::Certificate(validation.clone()),
        }
    }
}

impl fmt::Display for Shield {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Policy(name, _) => write!(f, "AccessPolicy {name}"),
            Self::Limit(policy, limit) => write!(f, "the limit `{}` of RateLimitPolicy {policy}", limit.name),
            Self::Filter(filter) if requires_token(filter) => f.write_str("the Claims filter"),
            Self::Filter(_) => f.write_str("the ExternalAuth filter"),
            Self::Certificate(_) => f.write_str("the check of client certificates"),
            Self::Redirect => f.write_str("the redirect to HTTPS"),
        }
    }
}

/// Returns a sentence for each protection that requests or backends lose when `serve` reloads a Gateway.
pub fn losses(old_plan: &Plan, new_plan: &Plan) -> Vec<String> {
    let (old, new) = (&*old_plan.config, &*new_plan.config);
    let mut examples: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    let is_complete = each_loss(old, new, |shield, example| {
        _ = examples.entry(shield.to_string()).or_default().insert(example)
    });
    let mut lines = Vec::from_iter(
        examples.iter().map(|(shield, all)| format!("{shield} no longer protects {}", super::first_few(all))),
    );
    if !is_complete {
        lines.push(
            "some hosts have too many rules or expressions to tell whether they lost protection".into(),
        );
    }
    for (name, before) in
        old.access_policies.changes(&new.access_policies).filter_map(|change| Some((change.key, change.old?)))
    {
        let fields = new.access_policies.get(name).map(|now| relaxed(before, now)).unwrap_or_default();
        lines.extend((!fields.is_empty()).then(|| {
            format!(
                "AccessPolicy {name} may admit more requests, because of the change to `{}`",
                fields.join("`, `")
            )
        }));
    }
    // `None` is cleartext, `Some(false)` TLS without verification, and `Some(true)` verified TLS, so a greater value is safer.
    let verifies = |backend: &Backend| backend.tls.as_ref().map(|tls| tls.verify != Some(LeafCheck::None));
    for (key, [before, now]) in super::successors::backends(old, new) {
        if now.fault.is_none() && verifies(now) < verifies(before) {
            let how = if now.tls.is_none() { "in cleartext" } else { "without a check of its certificate" };
            lines.push(format!("backend {key} now gets requests {how}"));
        }
    }
    lines.extend(of_address_sources(old_plan, new_plan));
    lines
}

/// Returns a test of whether a policy, given by its kind and name, may protect requests in `old` that `new` serves without it.
pub fn lifted_guards(old: &Config, new: &Config) -> impl Fn(Kind, &ObjectKey) -> bool + use<> {
    let mut lifted = BTreeSet::new();
    let is_complete = each_loss(old, new, |shield, _| match shield {
        Shield::Policy(name, _) => _ = lifted.insert((Kind::AccessPolicy, name)),
        Shield::Limit(name, _) => _ = lifted.insert((Kind::RateLimitPolicy, name)),
        Shield::Filter(_) | Shield::Certificate(_) | Shield::Redirect => {}
    });
    if !is_complete {
        lifted.extend(old.access_policies.keys().map(|name| (Kind::AccessPolicy, name.clone())));
        lifted.extend(old.rate_limit_policies.keys().map(|name| (Kind::RateLimitPolicy, name.clone())));
    }
    move |kind, key| lifted.contains(&(kind, key.to_string()))
}

fn of_address_sources(old: &Plan, new: &Plan) -> Option<String> {
    let fields = old.client_trust.changed_address_sources(&new.client_trust);
    // `postern serve` applies these parameters only on request. If it does, their change also shows in the data plane's
    // `variables`.
    let applies = !fields.is_empty() && old.variables != new.variables;
    (applies && has_shields(&old.config) && has_shields(&new.config)).then(|| {
        format!(
            "its guards may see other client addresses, because of the change to `{}`",
            fields.join("`, `")
        )
    })
}

/// Returns for each rule whether all of its requests get 500, by itself or because of an invalid policy.
pub fn failing_rules(config: &Config) -> impl Iterator<Item = bool> {
    // The routes for the health check and the default backend of Ingresses are generated, and do not count.
    let is_made_up = |route: &RouteName| Provenance::of(&route.key.name) == Provenance::MadeUp;
    Place::all(config).into_iter().filter(move |(route, ..)| !is_made_up(route)).map(
        |(route, listener, place)| {
            let is_closed = place.protection(|guard| !guard.policy.exempt.is_empty()) == Protection::Closed;
            let mut shields = Shields { all: Vec::new(), filters: FilterChecks::default(), is_closed };
            let Some(rule) = place.rule else { return is_closed };
            shields.add_limits(config, listener, (route, rule.index));
            shields.is_closed
                || rule.backends().next().is_none() && !place.filters().any(responds)
                || place.filters().any(|filter| matches!(filter, Filter::Fail(_)))
        },
    )
}

fn has_shields(config: &Config) -> bool {
    !config.rate_limit_policies.is_empty()
        || Place::all(config).iter().any(|(_, _, place)| !Shields::new(place).all.is_empty())
}

/// Calls `visit` with each protection that requests lose, and an example request. Returns whether all hosts could be compared.
fn each_loss(old: &Config, new: &Config, mut visit: impl FnMut(Shield, String)) -> bool {
    let narrowed = super::affected::narrowed(old, new);
    let [old, new] = narrowed.as_ref().map_or([old, new], <[_; 2]>::each_ref);
    // Skip the slow comparison of routing tables if nothing has changed, or the old configuration protects nothing.
    if old == new || !has_shields(old) {
        return true;
    }
    let [before, after] = [old, new].map(ShieldTables::new);
    let mut note = |[old, new]: [&ByListener; 2], port, host: &str, example: String| {
        let both = before.at(old, port, host).zip(after.at(new, port, host));
        for shield in both.into_iter().flat_map(|(old, new)| old.lost_in(new)) {
            visit(shield, example.clone());
        }
    };
    let comparison = compare::compare(&before.rules, &after.rules);
    for compare::Difference { request, old, new } in &comparison.differences {
        let Some((old, new)) = old.taken_by().zip(new.taken_by()) else { continue };
        let example = format!(
            "{}:{}{}",
            super::hostname(old.hostname().or(new.hostname())),
            request.port,
            request.path
        );
        note([old, new].map(|taker| taker.rule().action()), request.port, &request.host, example);
    }
    let [from, to] =
        [&before, &after].map(|tables| Connections { listeners: &tables.rules, routes: &tables.routes });
    for changed in compare::compare_connections(&from, &to) {
        let Some((old, new)) = changed.old.zip(changed.new) else { continue };
        let example = format!("{}:{}", super::hostname(old.hostname()), changed.port);
        note([&old.action, &new.action], changed.port, &changed.server_name, example);
    }
    comparison.undecided.is_empty()
}
