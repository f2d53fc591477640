//! Says for which hosts manifests can change the path that a backend gets.

use std::collections::{BTreeSet, HashSet};

use foldhash::fast::RandomState;
use postern_config::{Filter, Hostname, RouteRule, UrlRewrite, routing};

use crate::input::Input;

/// The hosts that have a rule which rewrites paths.
#[derive(Default)]
pub(super) struct RewritingHosts<'i> {
    exact: HashSet<&'i str, RandomState>,
    wildcards: BTreeSet<&'i Hostname>,
    has_all: bool,
}

impl<'i> RewritingHosts<'i> {
    pub(super) fn new(input: &'i Input) -> Self {
        Self::or_with(input, |_| false)
    }

    /// Like [`Self::new`], but also includes the hosts of the rules for which `is_included` holds.
    pub(super) fn or_with(input: &'i Input, is_included: fn(&RouteRule) -> bool) -> Self {
        let mut hosts = Self::default();
        for config in input.translation.plans.values().map(|plan| &plan.config) {
            // The filters of a listener can change any request before routing, so then all hosts count as rewritten.
            hosts.has_all |= config.listeners.values().any(|listener| !listener.filters.is_empty());
            let routes = config.routes.values();
            let rewriting = routes.filter(|route| {
                route.rules.iter().any(|rule| is_included(rule) || rule.all_filters().any(rewrites_path))
            });
            for attachment in rewriting.flat_map(|route| &route.attachments) {
                attachment.hostnames.iter().for_each(|hostname| hosts.add(Some(hostname)));
                if attachment.hostnames.is_empty() {
                    let listener = config.listeners.get(&attachment.listener);
                    hosts.add(listener.and_then(|listener| listener.hostname.as_ref()));
                }
            }
        }
        hosts
    }

    fn add(&mut self, hostname: Option<&'i Hostname>) {
        match hostname {
            Some(Hostname::Exact(host)) => _ = self.exact.insert(host.as_str()),
            Some(wildcard) => _ = self.wildcards.insert(wildcard),
            None => self.has_all = true,
        }
    }

    /// Returns whether a host is in the set. An unknown host can be any host.
    pub(super) fn may_have(&self, host: Option<&str>) -> bool {
        if self.has_all || self.exact.is_empty() && self.wildcards.is_empty() {
            return self.has_all;
        }
        host.map(|host| routing::host(host.trim_ascii())).is_none_or(|host| {
            self.exact.contains(&*host) || self.wildcards.iter().any(|wildcard| wildcard.matches(&host))
        })
    }
}

pub(super) fn rewrites_path(filter: &Filter) -> bool {
    matches!(filter, Filter::UrlRewrite(UrlRewrite { path: Some(_), .. }) | Filter::RegexRewrite(_))
}
