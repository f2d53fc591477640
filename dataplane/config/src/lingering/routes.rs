//! Finds the protected rules that a configuration has lost, and adds them to later configurations as routes that only refuse.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::{
    Attachment, BackendKey, Config, Fault, Filter, Guards, Layer4Route, ListenerParts, ObjectKey, PolicyName,
    Route, RouteLimits, RouteName, RouteRule, RuleAction, Scheme, SharedMap, Timeouts,
};

/// What a route has stopped protecting: the rules without their backends.
#[derive(Clone, Debug)]
pub struct LostRoute {
    /// The name of the route.
    pub name: RouteName,
    remains: Remains,
    /// The routes that have stopped removing identity headers with the same change. One lost route of a change has them all.
    exposed: Vec<RouteName>,
    /// The last configuration with that protection. Later ones may lack its policies and their services.
    source: Arc<Config>,
}

#[derive(Clone, Debug)]
enum Remains {
    Http(Arc<Route>),
    Layer4(Arc<Layer4Route>),
}

impl LostRoute {
    /// Returns the protected routes that are gone, have lost a host or a match, or have dropped a guard of their own. A policy that
    /// leaves its target does not count, since that policy lingers itself.
    pub fn between(before: &Arc<Config>, after: &Config) -> Vec<Self> {
        let lost = |name: &RouteName, remains| Self {
            name: name.clone(),
            remains,
            exposed: Vec::new(),
            source: before.clone(),
        };
        let changed = before.routes.changed_keys(&after.routes);
        let changed =
            BTreeSet::from_iter(changed.chain(before.route_limits.changed_keys(&after.route_limits)));
        let of_http = changed
            .into_iter()
            .filter_map(|name| Some(lost(name, Remains::Http(lost_rules(before, after, name)?.into()))));
        let of_layer4 = before.layer4_routes.changes(&after.layer4_routes).filter_map(|change| {
            let old = change.old.filter(|old| !old.guards.is_empty())?;
            if change.new.is_some_and(|new| new.attachments == old.attachments) {
                return None;
            }
            let (attachments, guards) = (with_origins(&old.attachments), old.guards.clone());
            let route = Layer4Route { created: old.created, attachments, backends: Vec::new(), guards };
            Some(lost(change.key, Remains::Layer4(route.into())))
        });
        let mut all = Vec::from_iter(of_http.chain(of_layer4));
        if let Some(first) = all.first_mut() {
            first.exposed.extend(before.identity_headers.changed_keys(&after.identity_headers).cloned());
        }
        all
    }

    /// Adds the lingering version with this number to a configuration, with whatever its guards need and that configuration lacks.
    pub fn add_to(&self, config: &mut Config, number: usize) {
        let name = RouteName { key: super::of_route(&self.name.key, number), kind: self.name.kind };
        if config.hidden_clients.is_empty() {
            config.hidden_clients = self.source.hidden_clients.clone();
        }
        self.add_identity_headers(config);
        match &self.remains {
            Remains::Layer4(route) => {
                self.add_policies(config, &route.guards);
                config.layer4_routes.insert(name, route.clone());
            }
            Remains::Http(route) => {
                let limits = self.source.route_limits.get(&self.name);
                for rule in &route.rules {
                    self.add_policies(config, &rule.guards);
                    rule.backends().for_each(|backend| self.add_backend(config, backend));
                    for policy in limits_of(limits, rule) {
                        let added =
                            fill(&mut config.rate_limit_policies, &self.source.rate_limit_policies, policy);
                        added.and_then(|it| it.backend()).inspect(|key| self.add_backend(config, key));
                    }
                }
                config.route_limits.set(&name, limits.cloned());
                config.routes.insert(name, route.clone());
            }
        }
    }

    /// Lets other routes go on removing the headers that its guards wrote, so that no client it admits can forge them.
    fn add_identity_headers(&self, config: &mut Config) {
        for name in &self.exposed {
            // The entries name rules by their index.
            if config.routes.get(name) == self.source.routes.get(name) {
                fill(&mut config.identity_headers, &self.source.identity_headers, name);
            }
        }
    }

    fn add_policies(&self, config: &mut Config, guards: &Guards) {
        for name in guards.levels.iter().flatten() {
            if let Some(policy) = fill(&mut config.access_policies, &self.source.access_policies, name) {
                config.domain_logins.set(name, self.source.domain_logins.get(name).cloned());
                policy.backends().for_each(|backend| self.add_backend(config, backend));
            }
        }
    }

    fn add_backend(&self, config: &mut Config, key: &BackendKey) {
        let backend = fill(&mut config.backends, &self.source.backends, key);
        let Some(tls) = backend.and_then(|backend| backend.tls.as_ref()) else { return };
        for authority in &tls.authorities {
            fill(&mut config.authorities, &self.source.authorities, authority);
        }
        if let Some(certificate) = &tls.client_certificate {
            fill(&mut config.certificates, &self.source.certificates, certificate);
        }
    }
}

/// Copies an entry that a map lacks, and returns that entry.
fn fill<'s, K: Clone + Ord, V: Clone>(
    map: &mut SharedMap<K, V>,
    source: &'s SharedMap<K, V>,
    key: &K,
) -> Option<&'s V> {
    let value = source.get(key).filter(|_| !map.contains_key(key))?;
    map.insert(key.clone(), value.clone());
    Some(value)
}

/// Returns the rules of a route if a protected one has lost a match or a guard. The other rules refuse nothing, and are there only to
/// keep their requests away from that one.
fn lost_rules(before: &Config, after: &Config, name: &RouteName) -> Option<Route> {
    let (old, new) = (before.routes.get(name)?, after.routes.get(name));
    let [old_limits, new_limits] = [before, after].map(|config| config.route_limits.get(name));
    let keeps_hosts = new.is_some_and(|new| new.attachments == old.attachments);
    let (mut lost, mut created) = (BTreeSet::new(), old.created);
    for rule in &old.rules {
        let own = own_guards(rule, old_limits);
        // A rule may fail because one of its guards does.
        let is_protected = own > 0
            || policies(rule, old_limits).next().is_some()
            || matches!(rule.action, RuleAction::Fail(_));
        for wanted in rule.matches.iter().filter(|_| is_protected) {
            let successor = new.iter().flat_map(|new| &new.rules).find(|it| it.matches.contains(wanted));
            let is_weakened = successor.is_some_and(|successor| own_guards(successor, new_limits) < own);
            if is_weakened {
                // The old rule has to come before its own successor.
                created = old.created.saturating_sub(1);
            }
            if is_weakened || successor.is_none() || !keeps_hosts {
                lost.insert(rule.index);
            }
        }
    }
    let remains = |rule: &RouteRule| {
        let (mut action, mut guards) = (checking(Vec::new()), Guards::default());
        if lost.contains(&rule.index) {
            (action, guards) = (refusing(rule), Guards { required: Vec::new(), ..rule.guards.clone() });
        }
        RouteRule { index: rule.index, name: None, matches: rule.matches.clone(), action, guards }
    };
    (!lost.is_empty()).then(|| Route {
        created,
        attachments: with_origins(&old.attachments),
        rules: old.rules.iter().map(remains).collect(),
    })
}

fn limits_of<'l>(
    limits: Option<&'l Arc<RouteLimits>>,
    rule: &RouteRule,
) -> impl Iterator<Item = &'l PolicyName> + use<'l> {
    let index = rule.index;
    limits.into_iter().flat_map(move |limits| limits.of_rule(index)).map(|attached| &attached.policy)
}

/// Returns the AccessPolicies and RateLimitPolicies of a rule and of its route.
fn policies<'r>(
    rule: &'r RouteRule,
    limits: Option<&'r Arc<RouteLimits>>,
) -> impl Iterator<Item = &'r PolicyName> {
    rule.guards.levels.iter().flatten().chain(limits_of(limits, rule))
}

/// Counts the guards of a rule that its own route or Ingress has defined.
fn own_guards(rule: &RouteRule, limits: Option<&Arc<RouteLimits>>) -> usize {
    let is_of_annotation = |name: &&PolicyName| name.parse::<ObjectKey>().is_ok_and(|key| key.is_converted());
    policies(rule, limits).filter(is_of_annotation).count()
        + rule.all_filters().filter(|it| is_guard(it)).count()
        + usize::from(blocks(rule))
}

/// Returns whether a filter can refuse a request, or its cleartext.
fn is_guard(filter: &Filter) -> bool {
    match filter {
        Filter::ExternalAuth(_) | Filter::Claims(_) => true,
        Filter::DirectResponse(response) => (400..500).contains(&response.status_code),
        // An old redirect to another URL could form a loop with a new one.
        Filter::RequestRedirect(to) => {
            to.scheme == Some(Scheme::Https) && to.hostname.is_none() && to.path.is_none()
        }
        Filter::RegexRedirect(redirect) => redirect.is_to_https(),
        _ => false,
    }
}

fn answers(filter: &Filter) -> bool {
    matches!(filter, Filter::DirectResponse(_) | Filter::RequestRedirect(_) | Filter::RegexRedirect(_))
}

/// Returns whether a rule blocks its matches, by neither forwarding nor answering them.
fn blocks(rule: &RouteRule) -> bool {
    matches!(&rule.action, RuleAction::Forward { filters, backends, .. }
        if backends.is_empty() && !filters.iter().any(answers))
}

/// Returns the part of a rule's action that can refuse a request.
fn refusing(rule: &RouteRule) -> RuleAction {
    if matches!(rule.action, RuleAction::Fail(_)) {
        return rule.action.clone();
    }
    if blocks(rule) {
        let message = "a rule without backends has blocked this request until a few seconds ago".into();
        return RuleAction::Fail(Fault { reason: "Lingering".into(), message });
    }
    // A guard may read what earlier filters write.
    let only_prepares =
        |it: &Filter| !answers(it) && !matches!(it, Filter::RequestMirror(_) | Filter::Credential(_));
    let mut filters =
        Vec::from_iter(rule.all_filters().filter(|it| is_guard(it) || only_prepares(it)).cloned());
    filters.truncate(filters.iter().rposition(is_guard).map_or(0, |last| last + 1));
    checking(filters)
}

fn checking(filters: Vec<Filter>) -> RuleAction {
    RuleAction::Forward { filters, backends: Vec::new(), timeouts: Timeouts::default(), retry: None }
}

/// Adds the Gateway's listeners to those that the hosts of an Ingress have to themselves, which go away with that Ingress.
fn with_origins(attachments: &[Attachment]) -> Vec<Attachment> {
    let mut all = attachments.to_vec();
    for parts in attachments.iter().map(|attachment| ListenerParts::of(&attachment.listener)) {
        if let Some(host) = parts.hostname()
            && all.iter().all(|known| known.listener != parts.origin)
        {
            all.push(Attachment { listener: parts.origin.into(), hostnames: vec![host] });
        }
    }
    all
}
