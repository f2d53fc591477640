//! Metrics of connections that are forwarded as they are.

use super::encode::sorted;
use super::exposition::{Exposition, Kind, Labels};
use super::tally::Tally;
use super::{Histogram, NO_RULE, OVERFLOW, OVERFLOW_NAME};
use crate::telemetry::report::ConnectionReport;

/// The labels of a series of connections.
#[derive(Clone, Copy, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub(super) struct ConnectionKey {
    /// The only rule of the route.
    pub(super) rule: u32,
    reason: Option<&'static str>,
}

pub(super) struct ConnectionSeries {
    pub(super) route: Box<str>,
    duration: Histogram,
    received: u64,
    sent: u64,
}

impl Tally {
    pub(super) fn record_connection(&mut self, report: &ConnectionReport<'_>) {
        let key = ConnectionKey { rule: report.rule.map_or(NO_RULE, |rule| rule.id), reason: report.reason };
        let settings = self.settings;
        let series = self.connection_series(key, report.rule.map_or("", |rule| &rule.route_text));
        series.duration.observe(report.total, None, settings);
        series.received += report.received;
        series.sent += report.sent;
    }

    /// Returns the series of a key, which belongs to this route; that for everything beyond the limit on series if it would be new.
    pub(super) fn connection_series(
        &mut self,
        mut key: ConnectionKey,
        mut route: &str,
    ) -> &mut ConnectionSeries {
        if self.connections.len() >= self.max_series() && !self.connections.contains_key(&key) {
            key.rule = OVERFLOW;
            route = OVERFLOW_NAME;
        }
        self.connections.entry(key).or_insert_with(|| ConnectionSeries {
            route: route.into(),
            duration: Histogram::default(),
            received: 0,
            sent: 0,
        })
    }
}

impl ConnectionSeries {
    pub(super) fn add(&mut self, other: &Self) {
        self.duration.add(&other.duration);
        self.received += other.received;
        self.sent += other.sent;
    }

    fn labels(&self, key: &ConnectionKey) -> Labels {
        let route = (!self.route.is_empty()).then(|| ("route", self.route.to_string()));
        route.into_iter().chain(key.reason.map(|reason| ("error_type", reason.into()))).collect()
    }
}

impl Tally {
    pub(super) fn encode_connections(&self, out: &mut Exposition) {
        let all = sorted(&self.connections);
        let all = || all.iter().map(|(key, series)| (series.labels(key), *series));
        let help = "Duration of TCPRoute and TLSRoute connections and of UDP sessions, counted when they end";
        out.histograms(
            "postern_layer4_connection_duration_seconds",
            help,
            all().map(|(labels, it)| (labels, &it.duration)),
        );
        let received = all().map(|(labels, it)| (labels, it.received as f64));
        out.numbers(
            Kind::Counter,
            "postern_layer4_received_bytes",
            "Bytes received from clients on TCPRoute and TLSRoute connections and in UDP sessions",
            received,
        );
        let sent = all().map(|(labels, it)| (labels, it.sent as f64));
        out.numbers(
            Kind::Counter,
            "postern_layer4_sent_bytes",
            "Bytes sent to clients on TCPRoute and TLSRoute connections and in UDP sessions",
            sent,
        );
    }
}
