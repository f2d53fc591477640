//! The access log of data planes, for `watch-request` and `postern ui`.

pub mod decoder;
pub mod follow;
mod inference;
mod quota;

use std::collections::BTreeMap;

use postern_config::RouteName;
use serde::Deserialize;

/// A line of the access log, with the fields of docs/reference/telemetry.md. Fields that a custom log format lacks are empty.
#[derive(Debug, Default, Deserialize)]
#[expect(missing_docs, reason = "the reference describes each field")]
pub struct Record {
    pub time: String,
    #[serde(rename = "http.request.method")]
    pub method: String,
    #[serde(rename = "url.scheme")]
    pub scheme: String,
    #[serde(rename = "server.address")]
    pub host: String,
    #[serde(rename = "server.port")]
    pub port: u16,
    #[serde(rename = "url.path")]
    pub path: String,
    /// The status of the response; 0 if the client disconnected before there was one.
    #[serde(rename = "http.response.status_code")]
    pub status: Option<u16>,
    pub reason: Option<String>,
    #[serde(rename = "client.address")]
    pub client: Option<String>,
    pub listener: Option<String>,
    pub route: Option<RouteName>,
    pub rule: Option<usize>,
    pub backend: Option<String>,
    pub endpoint: Option<String>,
    pub cache: Option<String>,
    pub cache_reason: Option<String>,
    #[serde(default)]
    pub tries: u32,
    /// The duration of the request. All durations of a line are in seconds.
    pub duration: Option<f64>,
    #[serde(rename = "duration.connect")]
    pub connect: Option<f64>,
    #[serde(rename = "duration.first_byte")]
    pub first_byte: Option<f64>,
    pub trace_id: Option<String>,
    /// The rules that may have taken the request, if the line does not name its rule.
    #[serde(skip)]
    pub inferred: Option<inference::Inferred>,
    /// The fields of the line that this struct does not name, including logged headers.
    #[serde(flatten)]
    others: BTreeMap<String, serde_json::Value>,
}

impl Record {
    /// Returns what the cache did, as in `cache miss (set_cookie)`.
    pub fn cache_use(&self) -> Option<String> {
        let reason = self.cache_reason.as_ref().map_or(String::new(), |reason| format!(" ({reason})"));
        Some(format!("cache {}{reason}", self.cache.as_ref()?))
    }

    /// Returns whether the request was for a host, or can have been if the line has none.
    pub fn may_be_for(&self, host: &str) -> bool {
        let host = host.to_ascii_lowercase();
        let covers =
            |own: &String| own.strip_prefix('*').map_or(*own == host, |suffix| host.ends_with(suffix));
        self.host.eq_ignore_ascii_case(&host)
            || self.inferred.iter().any(|inferred| inferred.hosts.iter().any(covers))
    }

    /// Returns the status of a gRPC call, such as `UNAVAILABLE`.
    pub fn grpc_status(&self) -> Option<&str> {
        self.others.get("rpc.response.status_code")?.as_str()
    }

    /// Returns a header of the request, if it is logged.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.others.get(&format!("http.request.header.{name}"))?.as_str()
    }
}
