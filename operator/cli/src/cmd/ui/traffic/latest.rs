//! The latest requests of each rule, from access logs.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use postern_config::ObjectKey;
use postern_input::access_log::Record;
use postern_input::access_log::decoder::Decoder;
use serde::Serialize;

use super::metrics::{GRPC_ERRORS, RuleKey};

/// The most requests that are kept of one rule.
const MAX_REQUESTS: usize = 20;
/// The most rules whose requests are kept.
const MAX_RULES: usize = 1_000;
/// The most access log lines that are parsed in a second, of all Gateways together.
pub const MAX_LINES: u32 = 500;
/// The most characters that are kept of a method, a host or a path, which clients choose.
const MAX_TEXT: usize = 256;

/// A request as the page shows it. The access log has no query, and headers are left out.
#[derive(Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Request {
    time: String,
    method: String,
    host: String,
    path: String,
    /// The status of the response; 0 if the client disconnected before there was one.
    status: Option<u16>,
    grpc_status: Option<String>,
    /// Whether the charts count the request as an error.
    is_error: bool,
    reason: Option<String>,
    client: Option<String>,
    backend: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    cache: Option<String>,
    milliseconds: Option<f64>,
    /// Whether the log line fits more than one rule, so that the request may belong to another one.
    is_ambiguous: bool,
}

/// The requests by Gateway and rule, newest first.
#[derive(Default)]
pub struct Latest {
    /// How the log of each Gateway is read.
    pub decoders: BTreeMap<ObjectKey, Decoder>,
    rules: BTreeMap<(ObjectKey, RuleKey), VecDeque<Request>>,
    /// When the current second began, and how many lines were parsed in it.
    second: Option<(Instant, u32)>,
}

impl Latest {
    /// Adds the requests among some lines of a Gateway's log. If there are too many, the last ones count.
    pub fn add(&mut self, gateway: &ObjectKey, text: &[u8], now: Instant) {
        self.second.take_if(|(began, _)| now.duration_since(*began) >= Duration::from_secs(1));
        let (_, parsed) = self.second.get_or_insert((now, 0));
        let lines = text.rsplit(|byte| *byte == b'\n').filter(|line| !line.is_empty());
        let lines = Vec::from_iter(lines.take((MAX_LINES - *parsed) as usize));
        *parsed += lines.len() as u32;
        let decoder = self.decoders.entry(gateway.clone()).or_default();
        let records = Vec::from_iter(lines.into_iter().rev().filter_map(|line| decoder.read(line)));
        for record in records {
            self.insert(gateway, record);
        }
    }

    /// Returns the requests of a rule.
    pub fn of(&self, gateway: &ObjectKey, rule: &RuleKey) -> Vec<Request> {
        self.rules.get(&(gateway.clone(), rule.clone())).into_iter().flatten().cloned().collect()
    }

    /// Drops the requests of some rules.
    pub fn forget(&mut self, gateway: &ObjectKey, rules: &BTreeSet<RuleKey>) {
        self.rules.retain(|(own, rule), _| own != gateway || !rules.contains(rule));
    }

    fn insert(&mut self, gateway: &ObjectKey, record: Record) {
        let grpc_status = record.grpc_status().map(String::from);
        let cache = record.cache_use();
        let is_error =
            record.status >= Some(500) || record.grpc_status().is_some_and(|it| GRPC_ERRORS.contains(&it));
        let Record {
            time,
            method,
            host,
            path,
            status,
            reason,
            client,
            route,
            rule,
            backend,
            duration,
            inferred,
            ..
        } = record;
        let [method, host, path] =
            [method, host, path].map(|text| text.chars().take(MAX_TEXT).collect::<String>());
        let milliseconds = duration.map(|seconds| seconds * 1000.0);
        let is_ambiguous = inferred.as_ref().is_some_and(|inferred| inferred.rules.len() != 1);
        let request = Request {
            time,
            method,
            host,
            path,
            status,
            grpc_status,
            is_error,
            reason,
            client,
            backend,
            cache,
            milliseconds,
            is_ambiguous,
        };
        let rules = inferred.unwrap_or_default().rules;
        if rules.is_empty() {
            return self.keep((gateway.clone(), route.zip(rule).unzip()), request);
        }
        for (route, rule) in rules {
            self.keep((gateway.clone(), (Some(route), Some(rule))), request.clone());
        }
    }

    fn keep(&mut self, key: (ObjectKey, RuleKey), request: Request) {
        if self.rules.len() >= MAX_RULES && !self.rules.contains_key(&key) {
            let quietest =
                self.rules.iter().min_by_key(|(_, requests)| requests.front().map(|it| it.time.as_str()));
            if let Some(quietest) = quietest.map(|(key, _)| key.clone()) {
                self.rules.remove(&quietest);
            }
        }
        let requests = self.rules.entry(key).or_default();
        // Workers and pods deliver their lines in batches, so a line can be older than the one before it.
        let place = requests.partition_point(|kept| kept.time > request.time);
        requests.insert(place, request);
        requests.truncate(MAX_REQUESTS);
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn line(rule: usize, number: usize) -> String {
        let record = json!({
            "time": format!("{number:08}"), "http.request.method": "GET", "url.scheme": "http", "server.address": "a",
            "server.port": 80, "url.path": "é".repeat(1000), "http.response.status_code": 200, "client.address": "::1",
            "route": "HTTPRoute/shop/app", "rule": rule, "duration": 0.001,
        });
        format!("{record}\n")
    }

    #[test]
    fn requests_are_ordered_by_their_time_whichever_batch_arrives_first() {
        let (mut latest, gateway) = (Latest::default(), ObjectKey::new("shop", "web"));
        for batch in [[2, 4], [1, 3]] {
            latest.add(&gateway, batch.map(|it| line(0, it)).concat().as_bytes(), Instant::now());
        }
        let kept = latest.of(&gateway, &("HTTPRoute/shop/app".parse().ok(), Some(0)));
        assert_eq!(
            Vec::from_iter(kept.iter().map(|it| it.time.trim_start_matches('0'))),
            ["4", "3", "2", "1"]
        );
    }

    #[test]
    fn requests_rules_texts_and_lines_are_bounded_and_the_newest_stay() {
        let (mut latest, gateway, start) = (Latest::default(), ObjectKey::new("shop", "web"), Instant::now());
        let key = |rule| ("HTTPRoute/shop/app".parse().ok(), Some(rule));
        latest.add(&gateway, String::from_iter((0..600).map(|it| line(0, it))).as_bytes(), start);
        latest.add(&gateway, line(0, 600).as_bytes(), start);
        let kept = latest.of(&gateway, &key(0));
        assert_eq!(
            (kept.len(), &*kept[0].time, kept[0].path.chars().count()),
            (MAX_REQUESTS, "00000599", MAX_TEXT)
        );
        for rule in 1..=MAX_RULES {
            latest.add(
                &gateway,
                line(rule, 1000 + rule).as_bytes(),
                start + Duration::from_secs(rule as u64),
            );
        }
        assert_eq!((latest.rules.len(), latest.of(&gateway, &key(0)).len()), (MAX_RULES, 0));
    }
}
