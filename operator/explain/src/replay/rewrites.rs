//! Finds the request that a client has sent to Envoy, which logs the host and usually the path after its rewrites.

use std::collections::{HashMap, HashSet};

use postern_config::{
    Filter, Hostname, PathMatch, PathModifier, RouteName, RouteRule, RuleAction, UrlRewrite,
};
use postern_dataplane::logs::{Logged, Proxy, Record};

use crate::describe::{backend_refs, filters};
use crate::input::Input;

/// The rewrites in the old manifests, or else in the new ones.
#[derive(Default)]
pub(super) struct Rewrites<'i> {
    /// The routes that may have any, by `httproute/NAMESPACE/NAME`.
    routes: HashMap<String, (&'i RouteName, &'i [RouteRule])>,
    /// The hosts that they write.
    hosts: HashSet<String>,
    /// Only the old manifests can undo a rewrite. The new ones would confirm themselves.
    are_old: bool,
}

/// The requests that can have led to a line.
pub(super) struct Originals<'a> {
    /// The likeliest is the first. There are none if they cannot be listed.
    pub(super) records: Vec<Record<'a>>,
    /// The rule that the line names.
    pub(super) rule: Option<(&'a RouteName, usize)>,
}

/// The parts of Envoy Gateway's `httproute/shop/api/rule/0/match/0/shop_test`. The name of a cluster ends after the rule.
struct EnvoyRoute<'a> {
    route: &'a str,
    rule: usize,
    host: Option<String>,
}

impl<'i> Rewrites<'i> {
    pub(super) fn new(old: Option<&'i Input>, new: &'i Input) -> Self {
        let mut found = Self { are_old: old.is_some(), ..Self::default() };
        for plan in old.unwrap_or(new).translation.plans.values() {
            for (name, route) in plan.config.routes.iter() {
                if route.rules.iter().any(|rule| found.may_rewrite_path(rule))
                    || hosts(&route.rules).next().is_some()
                {
                    found.routes.insert(name.to_string().to_ascii_lowercase(), (name, &route.rules[..]));
                    found.hosts.extend(hosts(&route.rules).map(ToString::to_string));
                }
            }
        }
        found
    }

    /// Returns `None` if the line has the request as it was sent.
    pub(super) fn undo<'a>(&'a self, record: &Record<'a>) -> Option<Originals<'a>> {
        if record.proxy != Proxy::Envoy || record.endpoint == Logged::Absent {
            return None;
        }
        let has_written_host = record.host.as_deref().is_some_and(|host| self.hosts.contains(host));
        let name = record.route.value().or(record.backend.value());
        let Some(named) = name.and_then(|name| EnvoyRoute::parse(name)) else {
            return has_written_host.then(|| Originals { records: Vec::new(), rule: None });
        };
        let (route, rules) = self.routes.get(named.route).copied().unzip();
        let mut rules = rules.unwrap_or_default();
        let rule = rules.iter().find(|rule| rule.index == named.rule);
        // In the new manifests, the rule can have another index.
        if let Some(rule) = rule.filter(|_| self.are_old) {
            rules = std::slice::from_ref(rule);
        }
        let paths = match rules {
            _ if named.host.is_none() && hosts(rules).next().is_some() => Vec::new(),
            _ if !rules.iter().any(|rule| self.may_rewrite_path(rule)) => {
                if named.host.is_none() || named.host.as_deref() == record.host.as_deref() {
                    return None;
                }
                vec![record.path.to_string()]
            }
            [rule] if self.are_old => sent_paths(rule, &record.path),
            _ => Vec::new(),
        };
        let host = named.host.map(Into::into).or_else(|| record.host.clone());
        let with_path = |path: String| Record { host: host.clone(), path: path.into(), ..record.clone() };
        Some(Originals {
            records: paths.into_iter().map(with_path).collect(),
            rule: route.zip(rule.map(|rule| rule.index)),
        })
    }

    /// An old rule that Postern cannot serve may have a filter of Envoy Gateway's own.
    fn may_rewrite_path(&self, rule: &RouteRule) -> bool {
        let is_unread = matches!(rule.action, RuleAction::Fail(_))
            || all_filters(rule).any(|filter| matches!(filter, Filter::Fail(_)));
        self.are_old && is_unread || all_filters(rule).any(rewrites_path)
    }
}

impl<'a> EnvoyRoute<'a> {
    fn parse(name: &'a str) -> Option<Self> {
        let (route, rest) = name.rsplit_once("/rule/")?;
        let mut parts = rest.split('/');
        let rule = parts.next()?.parse().ok()?;
        let host = match parts.nth(2).map(|host| host.replace('_', ".").parse::<Hostname>()) {
            Some(Ok(Hostname::Exact(host))) => Some(host),
            _ => None,
        };
        Some(Self { route, rule, host })
    }
}

fn all_filters(rule: &RouteRule) -> impl Iterator<Item = &Filter> {
    filters(rule).iter().chain(backend_refs(rule).iter().flat_map(|backend| &backend.filters))
}

fn rewrites_path(filter: &Filter) -> bool {
    matches!(filter, Filter::UrlRewrite(UrlRewrite { path: Some(_), .. }) | Filter::RegexRewrite(_))
}

/// Returns the hosts that rules write into requests.
fn hosts(rules: &[RouteRule]) -> impl Iterator<Item = &Hostname> {
    rules.iter().flat_map(all_filters).filter_map(|filter| match filter {
        Filter::UrlRewrite(rewrite) => rewrite.hostname.as_ref(),
        _ => None,
    })
}

/// Returns the paths for which a rule logs this one: itself with `enableEnvoyHeaders`, or the one that is rewritten to it.
fn sent_paths(rule: &RouteRule, logged: &str) -> Vec<String> {
    let rewrites = Vec::from_iter(all_filters(rule).filter(|filter| rewrites_path(filter)));
    let [Filter::UrlRewrite(UrlRewrite { path: Some(modifier), .. })] = rewrites[..] else {
        return Vec::new();
    };
    match (modifier, &Vec::from_iter(rule.matches.iter().map(|wanted| &wanted.path))[..]) {
        (PathModifier::ReplacePrefixMatch(written), [PathMatch::PathPrefix(prefix)]) => {
            let unchanged = below(logged, prefix).map(|_| logged.to_owned());
            let restored = below(logged, written).map(|rest| match rest {
                "" => prefix.to_string(),
                _ => [prefix.trim_end_matches('/'), rest].concat(),
            });
            // Both `/api` and `/api/` become `/`.
            let bare = (logged == "/" && restored.is_some()).then(|| prefix.to_string());
            unchanged.into_iter().chain(restored).chain(bare).collect()
        }
        (_, [PathMatch::Exact(path)]) => vec![path.to_string()],
        (PathModifier::ReplaceFullPath(written), _) if written.split('?').next() != Some(logged) => {
            vec![logged.to_owned()]
        }
        _ => Vec::new(),
    }
}

/// Returns what follows the segments of a prefix.
fn below<'p>(path: &'p str, prefix: &str) -> Option<&'p str> {
    path.strip_prefix(prefix.trim_end_matches('/')).filter(|rest| rest.is_empty() || rest.starts_with('/'))
}
