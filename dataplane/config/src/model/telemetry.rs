//! What a data plane tells beside traces, and the way to a collector.
//!
//! These are resources of their own, since no request is lost where an older data plane refuses them.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::monitoring::LogTemplate;
use crate::{BackendKey, ObjectKey, SecretText};

/// The keys of the access log, in the order in which a line has them.
pub const ACCESS_LOG_FIELDS: &[&str] = &[
    "time",
    "network.transport",
    "http.request.method",
    "url.scheme",
    "server.address",
    "server.port",
    "url.path",
    "network.protocol.version",
    "http.response.status_code",
    "rpc.response.status_code",
    "reason",
    "policy",
    "client.address",
    "client.port",
    "network.peer.address",
    "network.peer.port",
    "tls.protocol.version",
    "tls.server_name",
    "tls.client.subject",
    "tls.client.alternative_name",
    "tls.client.issuer",
    "tls.client.hash.sha256",
    "listener",
    "route",
    "rule",
    "backend",
    "endpoint",
    "tries",
    "http.request.body.size",
    "http.response.body.size",
    "bytes.received",
    "bytes.sent",
    "http.request.header",
    "request_id",
    "cache",
    "cache_reason",
    "trace_id",
    "duration.connect",
    "duration.first_byte",
    "duration",
];

/// Headers whose values are in no access log, whoever asks for them.
pub const CREDENTIAL_HEADERS: [&str; 3] = ["authorization", "cookie", "proxy-authorization"];

/// Which lines the access log has, and how. Without these settings, it has all of them, in JSON.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct AccessLogSettings {
    /// Whether lines are `key=value` pairs (logfmt) in place of JSON.
    pub is_text: bool,
    /// The keys of a line, in order; all if empty.
    pub fields: Vec<String>,
    /// The headers of requests that a line has, in lower case. The key `http.request.header` stands for all of them.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub request_headers: BTreeSet<String>,
    /// The first and last status of each range that is logged; all if empty. Connections have no status.
    pub statuses: Vec<(u16, u16)>,
    /// What takes fewer milliseconds is not logged.
    pub min_milliseconds: u32,
    /// The routes whose requests are logged, as `KIND/NAMESPACE/NAME`; all if empty.
    pub routes: BTreeSet<String>,
    /// The share of successes that is logged; all by default. Failures are never left to chance.
    pub successes: Option<SamplingRate>,
    /// Who gets the lines by OTLP.
    pub export: Option<LogExport>,
    /// The lines on standard output, in place of JSON or pairs. A collector still gets the fields.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub template: Option<LogTemplate>,
    /// The paths with their queries, in any case, whose requests are not logged.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub skipped_targets: BTreeSet<String>,
    /// Whether requests that match no route are left out, unless an Ingress has their host.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub skips_unrouted: bool,
}

/// A collector that gets the access log.
#[derive(Clone, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LogExport {
    /// The Gateway, which is the service that records are of.
    pub gateway: ObjectKey,
    /// The backend that gets them.
    pub collector: BackendKey,
    /// How it is spoken to.
    #[serde(default)]
    pub otlp: Otlp,
}

/// What metrics have beyond the default.
#[derive(Clone, Copy, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct MetricsSettings {
    /// Whether histograms have exponential buckets, too.
    pub native_histograms: bool,
    /// Whether buckets name a sampled trace that fell into them.
    pub exemplars: bool,
    /// The most combinations of labels that a metric has; the data plane's own limit by default.
    pub max_series: Option<usize>,
}

/// A share: `numerator` of `denominator`.
#[derive(Clone, Copy, Debug, Eq, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SamplingRate {
    /// How many are taken.
    pub numerator: u32,
    /// Of how many. Never zero.
    pub denominator: u32,
}

/// How a collector is spoken to. By default that is gRPC, without headers.
#[derive(Clone, Debug, Default, Eq, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields, default)]
pub struct Otlp {
    /// Whether it takes Protobuf over HTTP/1.1 in place of gRPC.
    pub is_http: bool,
    /// The headers of each export, by their names in lower case.
    pub headers: BTreeMap<String, SecretText>,
}

impl Otlp {
    pub(crate) fn is_default(&self) -> bool {
        *self == Self::default()
    }
}
