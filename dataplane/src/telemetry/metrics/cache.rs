//! Counts the results of the response cache, and reports its memory.

use super::encode::sorted;
use super::exposition::{Exposition, Kind};
use super::tally::Tally;
use super::{Metrics, OVERFLOW, OVERFLOW_NAME};
use crate::telemetry::cache::{CacheOutcome, CacheUsage, NamespaceUsage};
use crate::telemetry::report::RuleName;

/// The labels of a series.
#[derive(Clone, Copy, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub(super) struct CacheKey {
    pub(super) rule: u32,
    result: &'static str,
    reason: Option<&'static str>,
}

/// The requests of a series, with the name of its rule.
pub(super) struct CacheSeries {
    pub(super) route: Box<str>,
    pub(super) rule_index: usize,
    pub(super) count: u64,
}

/// Reads what the cache holds.
pub(super) type ReadUsage = Box<dyn Fn() -> CacheUsage + Send + Sync>;

impl Metrics {
    /// Has each scrape ask the cache what it holds.
    pub(crate) fn observe_cache(&self, read: impl Fn() -> CacheUsage + Send + Sync + 'static) {
        self.counts.cache.get_or_init(|| Box::new(read));
    }

    pub(super) fn encode_cache(&self, out: &mut Exposition) {
        let Some(usage) = self.counts.cache.get().map(|read| read()) else { return };
        let each = |value: fn(&NamespaceUsage) -> usize| {
            (usage.namespaces.iter())
                .map(move |part| (vec![("route_namespace", part.name.to_string())], value(part) as f64))
        };
        let help = "Memory that the response cache uses for the routes of a namespace";
        out.numbers(Kind::Gauge, "postern_cache_bytes", help, each(|part| part.bytes));
        let help = "Responses that are stored for the routes of a namespace";
        out.numbers(Kind::Gauge, "postern_cache_objects", help, each(|part| part.objects));
        let help = "Size of the response cache, which is below the configured one under memory pressure";
        out.number(Kind::Gauge, "postern_cache_limit_bytes", help, usage.limit as f64);
        let help = "Stored responses that were removed to free memory";
        out.number(Kind::Counter, "postern_cache_evictions", help, usage.evictions as f64);
    }
}

impl Tally {
    #[inline(never)]
    pub(super) fn record_cached(&mut self, rule: &RuleName, outcome: CacheOutcome) {
        let key = CacheKey { rule: rule.id, result: outcome.result(), reason: outcome.reason() };
        self.add_cached(key, (&rule.route_text, rule.index), 1);
    }

    pub(super) fn add_cached(&mut self, mut key: CacheKey, mut rule: (&str, usize), count: u64) {
        if self.cached.len() >= self.max_series() && !self.cached.contains_key(&key) {
            (key.rule, rule) = (OVERFLOW, (OVERFLOW_NAME, 0));
        }
        let new = || CacheSeries { route: rule.0.into(), rule_index: rule.1, count: 0 };
        self.cached.entry(key).or_insert_with(new).count += count;
    }

    pub(super) fn encode_cached(&self, out: &mut Exposition) {
        let all = sorted(&self.cached).into_iter().map(|(key, series)| {
            let labels = vec![
                ("route", series.route.to_string()),
                ("rule", series.rule_index.to_string()),
                ("result", key.result.into()),
                ("reason", key.reason.unwrap_or_default().into()),
            ];
            (labels, series.count as f64)
        });
        let help =
            "Requests under a cache policy, by their result and the reason why a response was not stored";
        out.numbers(Kind::Counter, "postern_cache_requests", help, all);
    }
}
