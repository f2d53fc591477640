//! Counts by labels: of each worker since the last scrape, and in total.

use std::collections::HashMap;

use foldhash::fast::RandomState;

use super::layer4::{ConnectionKey, ConnectionSeries};
use super::{
    BackendSeries, Key, MAX_SERIES, NO_RULE, OVERFLOW, OVERFLOW_NAME, Series, Served, method, version,
};
use crate::report::Report;

/// Counts by labels.
#[derive(Default)]
pub(super) struct Tally {
    pub(super) requests: HashMap<Key, Series, RandomState>,
    pub(super) backends: HashMap<Box<str>, BackendSeries, RandomState>,
    pub(super) connections: HashMap<ConnectionKey, ConnectionSeries, RandomState>,
}

impl Tally {
    pub(super) fn record(&mut self, report: &Report<'_>) {
        let key = Key {
            rule: report.rule.map_or(NO_RULE, |rule| rule.id),
            status: report.status,
            method: method(report.method),
            version: version(report.version),
            scheme: report.inbound.scheme().as_str(),
            reason: report.reason,
        };
        let (route, rule_index) = report.rule.map_or(("", 0), |rule| (&*rule.route_text, rule.index));
        let series = self.series(key, route, rule_index);
        series.duration.observe(report.times.total);
        series.request_bytes += report.request_bytes;
        series.response_bytes += report.response_bytes;
        if let Some(backend) = report.backend {
            self.update_backend(backend, |series| series.record(report));
        }
    }

    /// Returns the series of a key, which belongs to this rule; that for everything beyond the limit on series if it would be new.
    fn series(&mut self, mut key: Key, route: &str, rule_index: usize) -> &mut Series {
        if self.requests.len() >= MAX_SERIES && !self.requests.contains_key(&key) {
            key.rule = OVERFLOW;
        }
        self.requests.entry(key).or_insert_with(|| match key.rule {
            OVERFLOW => Series::new(OVERFLOW_NAME, 0),
            _ => Series::new(route, rule_index),
        })
    }

    pub(super) fn update_backend(&mut self, name: &str, change: impl FnOnce(&mut BackendSeries)) {
        if let Some(series) = self.backends.get_mut(name) {
            return change(series);
        }
        let name = if self.backends.len() < MAX_SERIES { name } else { OVERFLOW_NAME };
        change(self.backends.entry(name.into()).or_default());
    }

    /// Takes over the counts of another one, which is empty afterwards and keeps its room for more.
    pub(super) fn take_from(&mut self, other: &mut Self) {
        for (key, series) in other.requests.drain() {
            self.series(key, &series.route, series.rule_index).add(&series);
        }
        for (name, series) in other.backends.drain() {
            self.update_backend(&name, |sum| sum.add(&series));
        }
        for (key, series) in other.connections.drain() {
            self.connection_series(key, &series.route).add(&series);
        }
    }

    /// Removes the series of rules and backends that are not served.
    pub(super) fn prune(&mut self, Served { rules, backends }: &Served) {
        let keep = |rule: u32| rule == NO_RULE || rule == OVERFLOW || rules.contains_key(&rule);
        self.requests.retain(|key, _| keep(key.rule));
        self.connections.retain(|key, _| keep(key.rule));
        self.backends.retain(|name, _| **name == *OVERFLOW_NAME || backends.contains_key(&**name));
    }
}
