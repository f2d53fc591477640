//! Reads the counts of each rule from the metrics of a data plane.

use std::collections::BTreeMap;

use postern_config::RouteName;

/// The histograms of requests, of forwarded connections, and of gRPC calls, which also count as requests.
const FAMILIES: [&str; 3] = [
    "http_server_request_duration_seconds_",
    "postern_layer4_connection_duration_seconds_",
    "rpc_server_call_duration_seconds_",
];
/// The counter of the requests that a cache applies to, without its suffix `total`.
const CACHE: &str = "postern_cache_requests_";
/// The gRPC statuses that OpenTelemetry's conventions count as errors of a server. Their HTTP status is 200.
pub const GRPC_ERRORS: [&str; 6] =
    ["UNKNOWN", "DEADLINE_EXCEEDED", "UNIMPLEMENTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS"];
/// The statuses with which an access policy, a limit or a backend turns a client away.
const REFUSALS: [&str; 4] = ["401", "403", "413", "429"];
/// The gRPC statuses with which an access policy, a limit or a backend turns a client away.
const GRPC_REFUSALS: [&str; 3] = ["UNAUTHENTICATED", "PERMISSION_DENIED", "RESOURCE_EXHAUSTED"];

/// What traffic is counted under: a route and the index of its rule. The index is `None` for a route that forwards connections,
/// and both are `None` for the requests that match no rule.
pub type RuleKey = (Option<RouteName>, Option<usize>);

/// The requests or connections of a rule.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Counts {
    /// The number of requests or connections that have ended.
    pub requests: u64,
    /// Responses with a 5xx status or one of [`GRPC_ERRORS`], and connections that failed.
    pub errors: u64,
    /// Responses with one of [`REFUSALS`] or [`GRPC_REFUSALS`].
    pub refusals: u64,
    /// Requests that a cache applies to.
    pub lookups: u64,
    /// The cache lookups that got a stored response.
    pub hits: u64,
    /// The total duration of all requests.
    pub seconds: f64,
    /// The cumulative histogram: the number of requests by upper bound in microseconds.
    buckets: BTreeMap<u64, u64>,
}

impl Counts {
    /// Adds other counts.
    pub fn add(&mut self, other: &Self) {
        self.requests = self.requests.saturating_add(other.requests);
        self.errors = self.errors.saturating_add(other.errors);
        self.refusals = self.refusals.saturating_add(other.refusals);
        self.lookups = self.lookups.saturating_add(other.lookups);
        self.hits = self.hits.saturating_add(other.hits);
        self.seconds += other.seconds;
        other.buckets.iter().for_each(|(bound, count)| self.add_to_bucket(*bound, *count));
    }

    fn add_to_bucket(&mut self, bound: u64, count: u64) {
        let sum = self.buckets.entry(bound).or_default();
        *sum = sum.saturating_add(count);
    }

    /// Returns what was counted after `earlier`. Counters that have decreased have started again at 0.
    pub fn since(&self, earlier: &Self) -> Self {
        let Some(requests) = self.requests.checked_sub(earlier.requests) else { return self.clone() };
        let bucket = |(bound, count): (&u64, &u64)| {
            (*bound, count.saturating_sub(earlier.buckets.get(bound).copied().unwrap_or_default()))
        };
        Self {
            requests,
            errors: self.errors.saturating_sub(earlier.errors),
            refusals: self.refusals.saturating_sub(earlier.refusals),
            lookups: self.lookups.saturating_sub(earlier.lookups),
            hits: self.hits.saturating_sub(earlier.hits),
            seconds: (self.seconds - earlier.seconds).max(0.0),
            buckets: self.buckets.iter().map(bucket).collect(),
        }
    }

    /// Returns the upper bound of the bucket with the 99th percentile, in milliseconds; `None` if it is beyond the last bucket.
    pub fn p99_bound(&self) -> Option<f64> {
        let needed = self.requests - self.requests / 100;
        self.buckets.iter().find(|(_, count)| **count >= needed).map(|(bound, _)| *bound as f64 / 1000.0)
    }
}

/// Returns the counts in a text of OpenMetrics. Lines that it does not understand are skipped.
pub fn parse(text: &str) -> BTreeMap<RuleKey, Counts> {
    let mut by_labels = BTreeMap::new();
    for line in text.lines() {
        add_sample(&mut by_labels, line);
    }
    let mut rules = BTreeMap::<RuleKey, Counts>::new();
    for ((route, rule), counts) in by_labels {
        rules.entry((route.parse().ok(), rule.parse().ok())).or_default().add(&counts);
    }
    // A request can count twice, since a backend can send both an HTTP error and a gRPC status.
    for counts in rules.values_mut() {
        counts.errors = counts.errors.min(counts.requests);
        counts.refusals = counts.refusals.min(counts.requests);
    }
    rules
}

/// Returns the number of unhealthy endpoints by backend, from the metrics of a data plane.
pub fn unhealthy(text: &str) -> BTreeMap<String, u64> {
    let samples = text
        .lines()
        .filter_map(|line| line.strip_prefix("postern_unhealthy_endpoints{backend=\"")?.split_once("\"} "));
    samples
        .filter_map(|(backend, count)| Some((backend.to_owned(), count.parse::<f64>().ok()? as u64)))
        .collect()
}

/// Adds a line to the counts of its labels `route` and `rule`, which are parsed later, since a rule has dozens of lines.
fn add_sample<'t>(rules: &mut BTreeMap<(&'t str, &'t str), Counts>, line: &'t str) -> Option<()> {
    let (part, rest) =
        FAMILIES.iter().chain(&[CACHE]).find_map(|family| line.strip_prefix(family))?.split_once('{')?;
    // No value of these labels has a quote or a comma. An exemplar may follow the value.
    let (labels, rest) = rest.split_once("\"} ")?;
    let value: f64 = rest.split(' ').next()?.parse().ok().filter(|value: &f64| value.is_finite())?;
    let labels = Vec::from_iter(labels.split(',').filter_map(|pair| {
        let (name, value) = pair.split_once('=')?;
        Some((name, value.strip_prefix('"')?.trim_end_matches('"')))
    }));
    let label = |name: &str| labels.iter().find(|(other, _)| *other == name).map(|(_, value)| *value);
    let counts =
        rules.entry((label("route").unwrap_or_default(), label("rule").unwrap_or_default())).or_default();
    let count_if = |applies: bool| if applies { value as u64 } else { 0 };
    if let Some(status) = label("rpc_response_status_code") {
        if part == "count" {
            let (errors, refusals) =
                (count_if(GRPC_ERRORS.contains(&status)), count_if(GRPC_REFUSALS.contains(&status)));
            counts.add(&Counts { errors, refusals, ..Counts::default() });
        }
        return Some(());
    }
    match part {
        "sum" => counts.seconds += value,
        "count" => {
            let has_failed = || label("error_type").is_some_and(|it| !it.is_empty());
            let status = label("http_response_status_code");
            let errors = count_if(status.map_or_else(has_failed, |status| status.starts_with('5')));
            let refusals = count_if(status.is_some_and(|status| REFUSALS.contains(&status)));
            counts.add(&Counts { requests: value as u64, errors, refusals, ..Counts::default() });
        }
        "total" => {
            let hits = count_if(matches!(label("result")?, "hit" | "stale" | "revalidated"));
            counts.add(&Counts { lookups: value as u64, hits, ..Counts::default() });
        }
        "bucket" => {
            let bound: f64 = label("le")?.parse().ok().filter(|bound: &f64| bound.is_finite())?;
            counts.add_to_bucket((bound * 1e6).round() as u64, value as u64);
        }
        _ => {}
    }
    Some(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(status: u16, fast: u64, all: u64) -> String {
        let labels = format!(r#"http_response_status_code="{status}",route="HTTPRoute/shop/app",rule="1""#);
        let name = FAMILIES[0];
        format!(
            "{name}sum{{{labels}}} {all}.5\n{name}count{{{labels}}} {all}\n\
             {name}bucket{{le=\"0.005\",{labels}}} {fast} # {{trace_id=\"ab\"}} 0.001\n\
             {name}bucket{{le=\"0.25\",{labels}}} {all}\n{name}bucket{{le=\"+Inf\",{labels}}} {all}\n"
        )
    }

    fn counts(text: &str) -> Counts {
        parse(text).remove(&("HTTPRoute/shop/app".parse().ok(), Some(1))).expect("the rule is there")
    }

    #[test]
    fn series_of_a_rule_add_up_and_only_5xx_is_an_error() {
        let all =
            counts(&[text(200, 95, 95), text(404, 3, 3), text(503, 0, 2), "nonsense{\n".into()].concat());
        assert_eq!((all.requests, all.errors, all.seconds, all.p99_bound()), (100, 2, 101.5, Some(250.0)));
        assert_eq!(counts(&text(200, 99, 100)).p99_bound(), Some(5.0));
    }

    #[test]
    fn difference_survives_a_restart() {
        let [first, second] = [counts(&text(200, 1, 10)), counts(&text(200, 6, 15))];
        let difference = second.since(&first);
        assert_eq!((difference.requests, difference.seconds, difference.p99_bound()), (5, 5.0, Some(5.0)));
        assert_eq!(first.since(&second), first);
    }

    #[test]
    fn connection_with_an_error_type_is_an_error() {
        let line = |more| format!("{}count{{route=\"TCPRoute/shop/db\"{more}}} 2\n", FAMILIES[1]);
        let rules = parse(&(line("") + &line(",error_type=\"connect_failed\"")));
        let all = &rules[&("TCPRoute/shop/db".parse().ok(), None)];
        assert_eq!((all.requests, all.errors), (4, 2));
    }
}
