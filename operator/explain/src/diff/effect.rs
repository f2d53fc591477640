//! What rules, listeners and routes do with requests and connections, so that two versions can be compared and shown.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;

use postern_compare::protection::chooses_by_order;
use postern_config::routing::{Layer4Table, RouteTable};
use postern_config::{
    Backend, BackendKey, Config, Filter, Guards, Http3Offers, Layer4Route, Listener, RouteRule, RuleAction,
};
use serde::Serialize;

use super::credentials::Credentials;
use super::fields::{self, Fields};
use crate::describe::policy::Policies;
use crate::describe::{self, ListenerFacts, Share};

/// What a rule, listener or route does. Clients and backends cannot tell equal effects apart.
#[derive(Clone, Debug, Eq)]
pub struct Effect {
    /// The description for people: backends or response, filters, timeouts and so on.
    parts: Vec<String>,
    /// All settings.
    settings: Fields,
    /// The settings that decide which clients are refused: authentication filters and client certificates.
    guards: Fields,
    /// The secret values, which `settings` has only redacted.
    credentials: Credentials,
}

impl PartialEq for Effect {
    fn eq(&self, other: &Self) -> bool {
        // `parts` is not compared: it only describes the settings, in the order in which they were written.
        let Self { parts: _, settings, guards, credentials } = self;
        *settings == other.settings && *guards == other.guards && *credentials == other.credentials
    }
}

/// Returns the routing tables of a configuration with the effects of its rules and routes.
///
/// In these tables, every backend has the same dummy endpoint: pods come and go, which is no change of the manifests. With
/// `has_policies`, the timeouts and retries of rules are left to the comparison of settings.
pub fn tables(version: &Policies<'_>, has_policies: bool) -> (RouteTable<Effect>, Layer4Table<Effect>) {
    let mut config = version.config.clone();
    let endpoints = vec![SocketAddr::from((Ipv4Addr::UNSPECIFIED, 0))];
    config.backends.for_each_mut(|_, backend| {
        *backend = Arc::new(Backend { endpoints: endpoints.clone(), ..Backend::clone(backend) })
    });
    // Also drop the balancing by IP family and zone: it comes from the endpoints, and not from the manifests.
    config.balancing.retain(|_, balancing| balancing.is_cluster_ip);
    let rules = RouteTable::build(&config, |route, whole, rule| {
        let is_ordered = whole
            .attachments
            .iter()
            .any(|attached| chooses_by_order(&config, &attached.listener, route, rule));
        let mut effect = Effect::of_rule(&config, rule, is_ordered, has_policies, || {
            version.key_sets("", Some((route, rule.index)))
        });
        if !effect.credentials.is_empty() {
            effect.settings.extend(version.credential_prefixes(route, rule.index));
        }
        effect
    });
    (rules, Layer4Table::build(&config, |_, route| Effect::of_layer4_route(&config, route)))
}

impl Effect {
    fn of_rule(
        config: &Config,
        rule: &RouteRule,
        is_ordered: bool,
        has_policies: bool,
        key_sets: impl FnOnce() -> Vec<String>,
    ) -> Self {
        let mut rule = rule.clone();
        if let RuleAction::Forward { backends, timeouts, retry, .. } = &mut rule.action {
            reduce(backends, is_ordered, |backend| &mut backend.weight);
            if has_policies {
                (*timeouts, *retry) = Default::default();
            }
        }
        let mut sorted = rule.clone();
        if !is_ordered && let RuleAction::Forward { backends, .. } = &mut sorted.action {
            sort(backends);
        }
        let rule = &rule;
        let shares = describe::shares(config, rule, &BTreeSet::new());
        let answer = describe::answer(rule).map(|answer| answer.short());
        let mut parts = vec![answer.unwrap_or_else(|| describe::split(&shares))];
        parts.extend(rule.filters().iter().map(ToString::to_string));
        parts.extend(shares.iter().flat_map(backend_parts));
        parts.extend(describe::timeouts(rule));
        parts.extend(describe::retry(rule).map(|retry| format!("retries {retry}")));
        let filters = sorted.all_filters();
        Self {
            parts,
            credentials: Credentials::new(filters.clone()),
            guards: guards(filters, key_sets),
            settings: settings(&sorted.action, config, rule.backends()),
        }
    }

    fn of_layer4_route(config: &Config, route: &Layer4Route) -> Self {
        let mut route = route.clone();
        reduce(&mut route.backends, false, |backend| &mut backend.weight);
        let shares = describe::layer4_shares(config, &route, &BTreeSet::new());
        let mut parts = vec![describe::split(&shares)];
        parts.extend(shares.iter().flat_map(backend_parts));
        sort(&mut route.backends);
        Self {
            parts,
            guards: Fields::new(),
            credentials: Credentials::default(),
            settings: settings(&route.backends, config, route.backends()),
        }
    }

    /// Returns what a listener does with all its requests, whichever rule takes them.
    pub fn of_listener(
        version: &Policies<'_>,
        name: &str,
        listener: &Listener,
        offers: &Http3Offers<'_>,
    ) -> Self {
        let facts = ListenerFacts::new(listener, offers);
        let mut parts = vec![facts.protocol.to_owned()];
        parts.extend(facts.http3());
        parts.extend(facts.client_certificate.map(|need| format!("client certificate {need}")));
        let termination = listener.protocol.termination();
        parts.extend(
            termination.filter(|(found, _)| found.is_empty()).map(|_| String::from("no usable certificate")),
        );
        parts.extend(facts.tls_options);
        parts.extend(facts.filters);
        let backends = listener.filters.iter().filter_map(|filter| filter.backend());
        let mut guards = guards(listener.filters.iter(), || version.key_sets(name, None));
        let validation = termination.and_then(|(_, validation)| validation);
        guards.extend(
            validation.iter().flat_map(|validation| fields::of(validation, "guard.clientValidation")),
        );
        // The hostname is left out, because it changes which requests arrive, and not their answer. AccessPolicies have their own
        // comparison.
        let listener = Listener { hostname: None, guards: Guards::default(), ..listener.clone() };
        let mut settings = settings(&listener, version.config, backends);
        // Whether HTTP/3 is offered shows only in the description (`parts`), so the description is compared too.
        settings.extend(parts.iter().cloned());
        Self { parts, guards, credentials: Credentials::default(), settings }
    }

    /// Returns whether this effect and `old` both have access checks (authentication filters or client certificates), and these
    /// differ.
    pub fn has_other_guards_than(&self, old: &Self) -> bool {
        !old.guards.is_empty() && !self.guards.is_empty() && self.guards != old.guards
    }

    /// Names the secret values that differ from those of an `old` effect.
    pub fn new_secrets(&self, old: &Self) -> Vec<String> {
        self.credentials.changes(&old.credentials).collect()
    }

    /// Describes what the rule, listener or route does, with the fields of its access checks that differ in `other`. If both have
    /// the same description, the settings that differ are added.
    pub fn beside(&self, other: Option<&Self>) -> Vec<String> {
        let mut parts = self.parts.clone();
        let Some(other) = other else { return parts };
        if self.parts == other.parts {
            parts.extend(self.settings.difference(&other.settings).cloned());
        }
        if !other.guards.is_empty() {
            let is_listed = |field: &&String| self.parts == other.parts && fields::section(field) == "guard";
            parts.extend(self.guards.difference(&other.guards).filter(|field| !is_listed(field)).cloned());
        }
        parts
    }
}

/// Returns what a backendRef and the policies for its backend add, each with the name of the backend.
fn backend_parts(share: &Share) -> Vec<String> {
    let name = share.backend.as_deref().unwrap_or("invalid reference");
    let filters = share.filters.iter().cloned();
    let tls = share.tls.iter().map(|tls| format!("TLS: {tls}"));
    let persistence = share.session_persistence.iter().map(|it| format!("SessionPersistence: {it}"));
    let budget = share.retry_budget.iter().map(|budget| format!("retries: {budget}"));
    let proxy = share.proxy_protocol.iter().map(|version| format!("PROXY protocol: {version}"));
    let cluster_ip = share.preferred.is_cluster_ip.then(|| "at its cluster IP".to_owned());
    let all = filters.chain(cluster_ip).chain(tls).chain(persistence).chain(budget).chain(proxy);
    let of_standby = share.fallback.as_deref().map(backend_parts).unwrap_or_default();
    let all = all.chain(share.picker.iter().map(ToString::to_string));
    all.map(|part| format!("{name} {part}")).chain(of_standby).collect()
}

/// Replaces weights by the smallest ones that give the same shares, and removes backends with the weight 0, unless all have that
/// weight or `uses_all` is set.
pub fn reduce<B>(backends: &mut Vec<B>, uses_all: bool, weight: fn(&mut B) -> &mut u32) {
    let divisor = backends.iter_mut().fold(0, |divisor, backend| common_divisor(divisor, *weight(backend)));
    if divisor > 0 {
        backends.retain_mut(|backend| uses_all || *weight(backend) > 0);
        backends.iter_mut().for_each(|backend| *weight(backend) /= divisor);
    }
}

fn sort(backends: &mut [impl Serialize]) {
    backends.sort_by_cached_key(|backend| fields::of(backend, ""));
}

fn common_divisor(a: u32, b: u32) -> u32 {
    if b == 0 { a } else { common_divisor(b, a % b) }
}

/// Lists all settings of a part of the configuration and of its backends.
fn settings<'a>(
    part: &impl Serialize,
    config: &Config,
    backends: impl Iterator<Item = &'a BackendKey>,
) -> Fields {
    let mut settings = fields::of(part, "");
    let of_backend = |key: &BackendKey| {
        let cluster_ip = config.balancing.get(key).filter(|balancing| balancing.is_cluster_ip);
        let own = fields::of(&config.backends.get(key), &key.to_string());
        own.into_iter().chain(cluster_ip.map(|_| format!("{key}: at its cluster IP")))
    };
    for key in backends {
        settings.extend(of_backend(key));
        if let Some(fallback) = config.backend_settings.get(key).and_then(|own| own.fallback.as_ref()) {
            settings.extend(fields::of(fallback, &format!("{key}.fallback")));
            settings.extend(of_backend(&fallback.backend));
        }
    }
    settings
}

/// Lists the fields of the filters that can refuse requests. `key_sets` are the Secrets of Claims filters, whose names are not in
/// the configuration.
fn guards<'a>(filters: impl Iterator<Item = &'a Filter>, key_sets: impl FnOnce() -> Vec<String>) -> Fields {
    let guards = filters.filter(|filter| matches!(filter, Filter::ExternalAuth(_) | Filter::Claims(_)));
    let mut all = Fields::from_iter(
        guards.enumerate().flat_map(|(index, filter)| fields::of(filter, &format!("guard[{index}]"))),
    );
    if !all.is_empty() {
        all.extend(key_sets());
    }
    all
}
