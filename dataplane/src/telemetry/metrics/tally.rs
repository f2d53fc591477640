//! Counts by labels: of each worker since the last scrape, and in total.

use std::collections::HashMap;

use foldhash::fast::RandomState;
use postern_config::MetricsSettings;

use super::access::RefusalKey;
use super::cache::{CacheKey, CacheSeries};
use super::limits::LimitKey;
use super::{
    BackendSeries, Key, MAX_SERIES, NO_RULE, OVERFLOW, OVERFLOW_NAME, Series, Served, method, version,
};
use crate::telemetry::cache::CacheOutcome;
use crate::telemetry::report::Report;

/// Counts by labels.
#[derive(Default)]
pub(super) struct Tally {
    pub(super) settings: MetricsSettings,
    pub(super) requests: HashMap<Key, Series, RandomState>,
    /// gRPC calls. Their keys have the rule, and the status as the reason.
    pub(super) calls: HashMap<Key, Series, RandomState>,
    pub(super) backends: HashMap<Box<str>, BackendSeries, RandomState>,
    /// The series of responses that `backends` have, as far as they count for the limit.
    pub(super) response_series: usize,
    pub(super) connections: HashMap<Key, Series, RandomState>,
    pub(super) refusals: HashMap<RefusalKey, u64, RandomState>,
    pub(super) limits: HashMap<LimitKey, u64, RandomState>,
    pub(super) cached: HashMap<CacheKey, CacheSeries, RandomState>,
}

impl Tally {
    pub(super) fn record(&mut self, report: &Report<'_>) {
        let mut is_hit = false;
        if let (Some(outcome), Some(rule)) = (report.cache(), report.rule) {
            if matches!(outcome, CacheOutcome::Background(_)) {
                return self.record_backend(report);
            }
            self.record_cached(rule, outcome);
            is_hit = outcome.is_hit();
        }
        let key = Key {
            rule: report.rule.map_or(NO_RULE, |rule| rule.id),
            status: report.status,
            method: method(report.method),
            version: version(report.version),
            scheme: report.inbound.scheme().as_str(),
            reason: report.reason,
        };
        let (route, rule_index) = report.rule.map_or(("", 0), |rule| (&*rule.route_text, rule.index));
        let (settings, max, trace) = (self.settings, self.max_series(), report.sampled_trace());
        if report.grpc_status.is_some() {
            let key = Key { rule: key.rule, reason: report.grpc_status, ..Key::default() };
            series(&mut self.calls, max, key, (route, rule_index)).duration.observe(
                report.times.total,
                trace,
                settings,
            );
        }
        let series = series(&mut self.requests, max, key, (route, rule_index));
        series.duration.observe(report.times.total, trace, settings);
        series.request_bytes += report.request_bytes;
        series.response_bytes += report.response_bytes;
        // Hits would hide the errors of a backend.
        if !is_hit {
            self.record_backend(report);
        }
    }

    #[inline(always)]
    fn record_backend(&mut self, report: &Report<'_>) {
        if let Some(backend) = report.backend {
            let (settings, max) = (self.settings, self.max_series());
            let mut room = max.saturating_sub(self.response_series);
            self.update_backend(backend, |series| series.record(report, settings, &mut room));
            self.response_series = max - room;
        }
    }

    pub(super) fn max_series(&self) -> usize {
        self.settings.max_series.unwrap_or(MAX_SERIES)
    }

    pub(super) fn update_backend(&mut self, name: &str, change: impl FnOnce(&mut BackendSeries)) {
        if let Some(series) = self.backends.get_mut(name) {
            return change(series);
        }
        let name = if self.backends.len() < self.max_series() { name } else { OVERFLOW_NAME };
        change(self.backends.entry(name.into()).or_default());
    }

    /// Takes over the counts of another one, which is empty afterwards and keeps its room for more.
    pub(super) fn take_from(&mut self, other: &mut Self) {
        let max = self.max_series();
        for (all, more) in [
            (&mut self.requests, &mut other.requests),
            (&mut self.calls, &mut other.calls),
            (&mut self.connections, &mut other.connections),
        ] {
            for (key, it) in drain_overflow_last(more, |key| key.rule == OVERFLOW) {
                series(all, max, key, (&it.route, it.rule_index)).add(&it);
            }
        }
        let mut room = max.saturating_sub(self.response_series);
        for (name, series) in drain_overflow_last(&mut other.backends, |name| **name == *OVERFLOW_NAME) {
            self.update_backend(&name, |sum| sum.add(&series, &mut room));
        }
        (self.response_series, other.response_series) = (max - room, 0);
        for (key, count) in drain_overflow_last(&mut other.refusals, RefusalKey::is_overflow) {
            self.add_refusals(key, count);
        }
        for (key, count) in drain_overflow_last(&mut other.limits, LimitKey::is_overflow) {
            self.add_limits(key, count);
        }
        for (key, series) in drain_overflow_last(&mut other.cached, |key| key.rule == OVERFLOW) {
            self.add_cached(key, (&series.route, series.rule_index), series.count);
        }
    }

    /// Removes the series of rules, backends and policies that are not served.
    pub(super) fn prune(&mut self, served: &Served) {
        let Served { rules, backends, .. } = served;
        self.refusals.retain(|key, _| key.is_kept(served));
        self.limits.retain(|key, _| key.is_kept(served));
        let keep = |rule: u32| rule == NO_RULE || rule == OVERFLOW || rules.contains_key(&rule);
        self.requests.retain(|key, _| keep(key.rule));
        self.cached.retain(|key, _| keep(key.rule));
        self.calls.retain(|key, _| keep(key.rule));
        self.connections.retain(|key, _| keep(key.rule));
        self.backends.retain(|name, _| **name == *OVERFLOW_NAME || backends.contains_key(&**name));
        self.response_series = self.backends.values().map(|series| series.responses.size()).sum();
    }
}

/// Empties a map. Series of the overflow come last, so that they take the room of none that was counted under its own name.
fn drain_overflow_last<K, V>(
    map: &mut HashMap<K, V, RandomState>,
    is_overflow: impl Fn(&K) -> bool,
) -> impl Iterator<Item = (K, V)> {
    let overflow = Vec::from_iter(map.extract_if(|key, _| is_overflow(key)));
    map.drain().chain(overflow)
}

/// Returns the series of a key, which belongs to this rule; that for everything beyond `max` if it would be one too many.
pub(super) fn series<'a>(
    all: &'a mut HashMap<Key, Series, RandomState>,
    max: usize,
    mut key: Key,
    (route, rule_index): (&str, usize),
) -> &'a mut Series {
    if all.len() >= max && !all.contains_key(&key) {
        key.rule = OVERFLOW;
    }
    all.entry(key).or_insert_with(|| match key.rule {
        OVERFLOW => Series { route: OVERFLOW_NAME.into(), ..Series::default() },
        _ => Series { route: route.into(), rule_index, ..Series::default() },
    })
}
