//! The traffic of a Gateway in the last two minutes, from the differences between scrapes of its data planes.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use serde::Serialize;

use super::metrics::{self, Counts, RuleKey};

/// How many intervals are kept.
const MAX_INTERVALS: usize = 60;
/// The longest pause between two scrapes. After a longer one the history restarts, since one point would cover all of it.
const GAP: Duration = Duration::from_secs(15);
/// How many of the latest intervals the current rate is the mean of.
const RECENT: usize = 3;

/// The counters of one data plane.
pub struct Scrape {
    source: String,
    rules: BTreeMap<RuleKey, Counts>,
    unhealthy: BTreeMap<String, u64>,
}

impl Scrape {
    /// Parses the metrics of the data plane with this name.
    pub fn new(source: String, text: &str) -> Self {
        Self { source, rules: metrics::parse(text), unhealthy: metrics::unhealthy(text) }
    }
}

/// The traffic of a Gateway in the latest intervals between scrapes, oldest first.
#[derive(Default)]
pub struct History {
    intervals: VecDeque<Interval>,
    /// The last counters of each data plane.
    sources: BTreeMap<String, BTreeMap<RuleKey, Counts>>,
    scraped: Option<Instant>,
    /// The number of unhealthy endpoints of each backend: the highest that any data plane reports.
    pub unhealthy: BTreeMap<String, u64>,
    /// The rules that an edit has replaced since the last scrape. Their next counts would mix the old and the new rule.
    replaced: BTreeSet<RuleKey>,
}

struct Interval {
    seconds: f64,
    /// The counts of the rules that had requests.
    rules: BTreeMap<RuleKey, Counts>,
    /// The requests of the whole Gateway, also those of rules that were replaced since.
    total: Counts,
}

/// The charts of a rule or a Gateway, with one point for each interval.
#[derive(Debug, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Series {
    /// Requests per second.
    rates: Vec<f64>,
    /// Errors per second.
    error_rates: Vec<f64>,
    /// Refusals per second.
    refusal_rates: Vec<f64>,
    /// Responses from the cache per second.
    hit_rates: Vec<f64>,
    /// The mean duration in milliseconds, where there were requests.
    latencies: Vec<Option<f64>>,
    /// Requests per second in the latest intervals.
    rate: f64,
    /// The number of requests in all intervals together. The fields below also cover all intervals.
    requests: u64,
    errors: u64,
    refusals: u64,
    lookups: u64,
    hits: u64,
    latency: f64,
    /// The 99th percentile of the duration, in milliseconds.
    p99: Option<f64>,
}

impl History {
    /// Adds an interval that ends now. The first scrape of a data plane is only the base for its next one.
    pub fn add(&mut self, scrapes: Vec<Scrape>, now: Instant) {
        let elapsed = self.scraped.replace(now).map(|last| now.duration_since(last));
        self.unhealthy.clear();
        for (backend, count) in scrapes.iter().flat_map(|scrape| &scrape.unhealthy) {
            let most = self.unhealthy.entry(backend.clone()).or_default();
            *most = (*most).max(*count);
        }
        let sources = BTreeMap::from_iter(scrapes.into_iter().map(|it| (it.source, it.rules)));
        let earlier = std::mem::replace(&mut self.sources, sources);
        let replaced = std::mem::take(&mut self.replaced);
        let Some(elapsed) = elapsed.filter(|elapsed| !elapsed.is_zero() && *elapsed <= GAP) else {
            return self.intervals.clear();
        };
        let (mut rules, none) = (BTreeMap::<RuleKey, Counts>::new(), Counts::default());
        for (source, counters) in &self.sources {
            let Some(earlier) = earlier.get(source) else { continue };
            for (rule, counts) in counters {
                let new = counts.since(earlier.get(rule).unwrap_or(&none));
                if new.requests > 0 || new.lookups > 0 {
                    rules.entry(rule.clone()).or_default().add(&new);
                }
            }
        }
        if self.intervals.len() == MAX_INTERVALS {
            self.intervals.pop_front();
        }
        let mut total = Counts::default();
        rules.values().for_each(|counts| total.add(counts));
        rules.retain(|rule, _| !replaced.contains(rule));
        self.intervals.push_back(Interval { seconds: elapsed.as_secs_f64(), rules, total });
    }

    /// Drops the recorded traffic of these rules, and also what the next scrape adds for them, which partly predates this call.
    pub fn forget(&mut self, rules: BTreeSet<RuleKey>) {
        self.intervals.iter_mut().for_each(|it| it.rules.retain(|rule, _| !rules.contains(rule)));
        self.replaced.extend(rules);
    }

    /// Returns whether the last scrape is too long ago to continue the history.
    pub fn is_stale(&self, now: Instant) -> bool {
        self.scraped.is_none_or(|last| now.duration_since(last) > GAP)
    }

    /// Returns the charts of a rule, or of all requests. Returns `None` if there were no requests.
    pub fn series(&self, rule: Option<&RuleKey>) -> Option<Series> {
        let (mut series, mut total) = (Series::default(), Counts::default());
        let mean =
            |counts: &Counts| (counts.requests > 0).then(|| counts.seconds * 1000.0 / counts.requests as f64);
        let none = Counts::default();
        for Interval { seconds, rules, total: all } in &self.intervals {
            let counts = rule.map_or(all, |rule| rules.get(rule).unwrap_or(&none));
            series.rates.push(counts.requests as f64 / seconds);
            series.error_rates.push(counts.errors as f64 / seconds);
            series.refusal_rates.push(counts.refusals as f64 / seconds);
            series.hit_rates.push(counts.hits as f64 / seconds);
            series.latencies.push(mean(counts));
            total.add(counts);
        }
        let latency = mean(&total)?;
        let recent = &series.rates[series.rates.len().saturating_sub(RECENT)..];
        let rate = recent.iter().sum::<f64>() / recent.len() as f64;
        Some(Series {
            rate,
            requests: total.requests,
            errors: total.errors,
            refusals: total.refusals,
            lookups: total.lookups,
            hits: total.hits,
            latency,
            p99: total.p99_bound(),
            ..series
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn scrape(source: &str, requests: u64) -> Scrape {
        let text = format!(
            "http_server_request_duration_seconds_count{{http_response_status_code=\"200\"}} {requests}"
        );
        Scrape::new(source.into(), &text)
    }

    #[test]
    fn replicas_add_up_and_a_new_one_brings_no_old_requests() {
        let (mut history, start) = (History::default(), Instant::now());
        let at = |seconds| start + Duration::from_secs(seconds);
        history.add(vec![scrape("a", 100)], at(0));
        assert_eq!(history.series(None), None);
        history.add(vec![scrape("a", 110), scrape("b", 5000)], at(2));
        history.add(vec![scrape("a", 120), scrape("b", 5030)], at(4));
        let series = history.series(None).expect("there were requests");
        assert_eq!((series.rates, series.requests), (vec![5.0, 20.0], 50));
        history.add(vec![scrape("a", 9000)], at(600));
        assert_eq!(history.series(None), None, "a pause starts it again");
    }

    #[test]
    fn a_replaced_rule_starts_again_and_its_requests_stay_in_the_total() {
        let (mut history, start, rule) = (History::default(), Instant::now(), (None, None));
        for (step, requests) in [0, 10, 30, 70].into_iter().enumerate() {
            if step == 2 {
                history.forget(BTreeSet::from([rule.clone()]));
            }
            history.add(vec![scrape("a", requests)], start + Duration::from_secs(step as u64));
        }
        assert_eq!(
            [Some(&rule), None].map(|it| history.series(it).map(|it| it.requests)),
            [Some(40), Some(70)]
        );
    }

    #[test]
    fn old_intervals_are_dropped() {
        let (mut history, start) = (History::default(), Instant::now());
        (0..200).for_each(|step| history.add(vec![scrape("a", step)], start + Duration::from_secs(step)));
        assert_eq!(history.series(None).map(|it| it.rates.len()), Some(MAX_INTERVALS));
    }
}
