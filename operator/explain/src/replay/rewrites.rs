//! Finds the request that a client has sent to Envoy, which logs the host and usually the path after its rewrites.

use std::collections::{HashMap, HashSet};

use postern_config::{
    Filter, Hostname, PathMatch, PathModifier, RouteName, RouteRule, RuleAction, UrlRewrite,
};

use super::rewriting::{RewritingHosts, rewrites_path};
use crate::input::Input;
use crate::logs::{Logged, Proxy, Record};

/// The host and path rewrites of the routes in the old manifests, or in the new manifests if the old ones are not given.
#[derive(Default)]
pub(super) struct Rewrites<'i> {
    /// All routes, by `httproute/NAMESPACE/NAME`.
    routes: HashMap<String, (&'i RouteName, &'i [RouteRule])>,
    /// The hosts that the routes write into requests.
    hosts: HashSet<String>,
    of_paths: RewritingHosts<'i>,
    /// Whether the old manifests have a rule that Postern cannot serve. Such a rule may rewrite requests in unknown ways.
    has_unread: bool,
    /// Whether the rewrites come from the old manifests. Only those can be reversed to find the client's request: reversing a
    /// rewrite of the new manifests and then replaying it would always reproduce the log.
    are_old: bool,
}

/// The requests that can have led to a line of Envoy's log, as they were before any rewrite.
pub(super) struct Originals<'a> {
    /// The requests that the client may have sent, the likeliest first. Empty if the rewrite cannot be reversed.
    pub(super) records: Vec<Record<'a>>,
    /// Whether the old manifests show that the client cannot have sent any request other than those in `records`.
    pub(super) are_all: bool,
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
        let source = old.unwrap_or(new);
        let mut found =
            Self { are_old: old.is_some(), of_paths: RewritingHosts::new(source), ..Self::default() };
        for plan in source.translation.plans.values() {
            for (name, route) in plan.config.routes.iter() {
                found.routes.insert(name.to_string().to_ascii_lowercase(), (name, &route.rules[..]));
                found.hosts.extend(hosts(&route.rules).map(ToString::to_string));
                found.has_unread |= found.are_old && route.rules.iter().any(is_unread);
            }
        }
        found
    }

    /// Returns the requests before their rewrites, or `None` if the line has the request as it was sent.
    pub(super) fn undo<'a>(&'a self, record: &Record<'a>) -> Option<Originals<'a>> {
        // A response without an endpoint is Envoy's own, and its request was not rewritten. The exception is a 502 to 504: Envoy
        // may have rewritten the request before it found no endpoint.
        let is_own_reply = record.endpoint == Logged::Absent && !matches!(record.status, Some(502..=504));
        if record.proxy != Proxy::Envoy || is_own_reply {
            return None;
        }
        let named =
            [&record.route, &record.backend].into_iter().find_map(|name| EnvoyRoute::parse(name.value()?));
        let (route, rules) = named.as_ref().and_then(|named| self.routes.get(named.route)).copied().unzip();
        let index = named.as_ref().map(|named| named.rule);
        let rule = rules.unwrap_or_default().iter().find(|rule| Some(rule.index) == index);
        let named_host = named.and_then(|named| named.host);
        // The logged rule index holds only for the old manifests. With the new ones, any rule of the route may be the logged
        // rule.
        let rules = if self.are_old { rule.map(std::slice::from_ref) } else { rules };
        let paths = match rules {
            Some(rules) if named_host.is_none() && hosts(rules).next().is_some() => Vec::new(),
            Some([rule]) if self.are_old => sent_paths(rule, &record.path),
            Some(rules) if rules.iter().flat_map(RouteRule::all_filters).any(rewrites_path) => Vec::new(),
            None if self.may_have_written(record, named_host.as_deref()) => Vec::new(),
            _ => vec![record.path.to_string()],
        };
        let host = named_host.map(Into::into).or_else(|| record.host.clone());
        let with_path = |path: String| Record { host: host.clone(), path: path.into(), ..record.clone() };
        Some(Originals {
            records: paths.into_iter().map(with_path).collect(),
            are_all: self.are_old && (rule.is_some() || index.is_none()),
            rule: route.zip(rule.map(|rule| rule.index)),
        })
    }

    /// Returns whether any rule can have written the host or the path of a line whose own rule is not known.
    fn may_have_written(&self, record: &Record<'_>, named_host: Option<&str>) -> bool {
        let logged = record.host.as_deref();
        self.has_unread
            || named_host.is_none() && logged.is_some_and(|host| self.hosts.contains(host))
            || self.of_paths.may_have(named_host.or(logged))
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

/// Returns whether Postern cannot serve an old rule. Such a rule may have a filter of Envoy Gateway's own.
fn is_unread(rule: &RouteRule) -> bool {
    matches!(rule.action, RuleAction::Fail(_))
        || rule.all_filters().any(|filter| matches!(filter, Filter::Fail(_)))
}

/// Returns the hosts that rules write into requests.
fn hosts(rules: &[RouteRule]) -> impl Iterator<Item = &Hostname> {
    rules.iter().flat_map(RouteRule::all_filters).filter_map(|filter| match filter {
        Filter::UrlRewrite(rewrite) => rewrite.hostname.as_ref(),
        _ => None,
    })
}

/// Returns the paths that a client can have sent if Envoy has logged the path `logged` for this rule: the path that the rule
/// rewrites to `logged`, or `logged` itself, since Envoy logs the original path with `enableEnvoyHeaders`.
fn sent_paths(rule: &RouteRule, logged: &str) -> Vec<String> {
    let rewrites = Vec::from_iter(rule.all_filters().filter(|filter| rewrites_path(filter)));
    let modifier = match rewrites[..] {
        _ if is_unread(rule) => return Vec::new(),
        [] => return vec![logged.to_owned()],
        [Filter::UrlRewrite(UrlRewrite { path: Some(modifier), .. })] => modifier,
        _ => return Vec::new(),
    };
    match (modifier, &Vec::from_iter(rule.matches.iter().map(|wanted| &wanted.path))[..]) {
        (PathModifier::ReplacePrefixMatch(written), [PathMatch::PathPrefix(prefix)]) => {
            let unchanged = below(logged, prefix).map(|_| logged.to_owned());
            let (bare, rest) = (prefix.trim_end_matches('/'), below(logged, written));
            let restored = rest.map(|rest| match rest {
                "" => prefix.to_string(),
                _ => [bare, rest].concat(),
            });
            // A request for `/api` is rewritten to exactly the replacement, whether the rule's prefix is `/api` or `/api/`.
            let can_be_bare =
                rest.is_some_and(|rest| rest.is_empty() || logged == "/" || logged == written.as_str());
            let bare = (can_be_bare && !bare.is_empty()).then(|| bare.to_owned());
            let mut paths = Vec::from_iter(unchanged.into_iter().chain(restored).chain(bare));
            paths.dedup();
            paths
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
