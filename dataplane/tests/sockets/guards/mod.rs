//! AccessPolicies and RateLimitPolicies: which requests and connections they admit, and what backends and clients get.

mod adding;
mod auth_request;
mod authentication;
mod certificates;
mod combining;
mod evasion;
mod exemptions;
mod external;
mod header_patterns;
mod layer4;
pub(crate) mod limits;
mod lingering;
pub(crate) mod program;
mod refusals;
mod rules;
mod shared_identity;
mod spellings;
mod tokens;
mod trusted;

use postern_dataplane::AccessLogOutput;
use postern_dataplane_support::blocking::{Answer, Backend, Gateway, Log, config, rule};
use serde_json::{Value, json};

const WEB: &str = "shop/web:80";
/// The header with the key that [`api_key`] accepts.
const KEY: &str = "X-Api-Key: key-of-alice\r\n";

/// Returns a policy that asks for the key of `alice`, and writes that name into `x-user`.
fn api_key() -> Value {
    let names = json!({ "d16a80956c32f3f5fb979bea408abac8c3eef6c54ecb234279e337146cf87b47": "alice" });
    let method = json!({ "apiKey": { "from": [{ "header": { "name": "x-api-key" } }], "names": names } });
    json!({ "authentication": [{ "method": method, "header": "x-user" }], "writtenHeaders": ["x-user"] })
}

/// Returns a policy that admits no client of a test.
fn closed() -> Value {
    json!({ "addresses": { "deny": ["127.0.0.0/8"] } })
}

fn with(mut policy: Value, field: &str, value: impl Into<Value>) -> Value {
    policy[field] = value.into();
    policy
}

/// Returns a configuration with rules for `/a` and `/b`.
fn two_rules(backend: &Backend) -> Value {
    config(&[rule("/a", WEB), rule("/b", WEB)], &[(WEB, backend.address())])
}

/// Starts a gateway whose access log is complete once the gateway is dropped.
fn logging(config: Value) -> (Gateway, Log) {
    let log = Log::default();
    (Gateway::with(|it| it.access_log = AccessLogOutput::Writer(Box::new(log.clone())), config), log)
}

/// Returns `reason` and `policy` of each line.
fn outcomes(log: &Log) -> Value {
    let lines = serde_json::Deserializer::from_str(&log.text()).into_iter().flatten().collect::<Vec<Value>>();
    lines.iter().map(|line| json!([line["reason"], line["policy"]])).collect()
}

/// Sends a request such as `GET /a` with these lines of headers.
fn send(gateway: &Gateway, request: &str, headers: &str) -> Answer {
    gateway.ask(&format!("{request} HTTP/1.1\r\nHost: a\r\n{headers}\r\n"))
}

fn refusals(gateway: &Gateway, policy: &str, reason: &str, mode: &str) -> u64 {
    gateway.counter(&format!(
        "postern_access_refusals_total{{policy=\"{policy}\",reason=\"{reason}\",mode=\"{mode}\"}}"
    ))
}
