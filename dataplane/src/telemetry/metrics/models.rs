//! The metrics of backends that are model servers: the queue, the first byte, matched prefixes and the picker.

use std::time::Duration;

use postern_config::MetricsSettings;

use super::encode::sorted;
use super::exposition::{Exposition, Kind};
use super::histogram::Histogram;
use super::tally::Tally;
use super::{Metrics, Shard, update};

#[derive(Default)]
pub(super) struct ModelSeries {
    queue: Histogram,
    first_byte: Histogram,
    prompt_bytes: u64,
    matched_bytes: u64,
    picker_failures: u64,
}

impl Metrics {
    /// Counts how long a request has waited for the limits of a backend.
    pub(crate) fn queued(&self, backend: &str, time: Duration) {
        update_models(backend, |series, settings| series.queue.observe(time, None, settings));
    }

    /// Counts the time from the beginning of a request to the first byte of its response's body.
    pub(crate) fn first_byte(&self, backend: &str, time: Duration) {
        update_models(backend, |series, settings| series.first_byte.observe(time, None, settings));
    }

    /// Counts a prompt of so many bytes, of which its endpoint was sent the `matched` ones before.
    pub(crate) fn placed(&self, backend: &str, bytes: usize, matched: usize) {
        update_models(backend, |series, _| {
            series.prompt_bytes += bytes as u64;
            series.matched_bytes += matched as u64;
        });
    }

    /// Counts a request for which the picker of a backend has given no usable answer.
    pub(crate) fn picker_failed(&self, backend: &str) {
        update_models(backend, |series, _| series.picker_failures += 1);
    }
}

fn update_models(backend: &str, change: impl FnOnce(&mut ModelSeries, MetricsSettings)) {
    update(|Shard { tally, .. }| {
        let settings = tally.settings;
        tally.update_backend(backend, |series| change(series.models.get_or_insert_default(), settings));
    });
}

impl ModelSeries {
    pub(super) fn add(&mut self, other: &Self) {
        self.queue.add(&other.queue);
        self.first_byte.add(&other.first_byte);
        self.prompt_bytes += other.prompt_bytes;
        self.matched_bytes += other.matched_bytes;
        self.picker_failures += other.picker_failures;
    }
}

impl Tally {
    pub(super) fn encode_models(&self, out: &mut Exposition) {
        let all = sorted(&self.backends);
        let all = || {
            let of_models = all.iter().filter_map(|(name, series)| Some((name, series.models.as_deref()?)));
            of_models.map(|(name, series)| (vec![("backend", name.to_string())], series))
        };
        let counts =
            |count: fn(&ModelSeries) -> u64| all().map(move |(labels, it)| (labels, count(it) as f64));
        let help = "Time that requests to model servers waited for the limits of their BackendPolicy";
        out.histograms("postern_model_queue_seconds", help, all().map(|(labels, it)| (labels, &it.queue)));
        let help =
            "Time from the start of a request until a model server began the body of a successful response";
        out.histograms(
            "postern_model_first_byte_seconds",
            help,
            all().map(|(labels, it)| (labels, &it.first_byte)),
        );
        let help = "Size of the prompts that were sent to model servers";
        out.numbers(Kind::Counter, "postern_model_prompt_bytes", help, counts(|it| it.prompt_bytes));
        let help = "The part of those prompts that had been sent to the same server before";
        out.numbers(Kind::Counter, "postern_model_matched_bytes", help, counts(|it| it.matched_bytes));
        let help = "Requests for which the endpoint picker of an InferencePool gave no usable answer";
        out.numbers(Kind::Counter, "postern_picker_failures", help, counts(|it| it.picker_failures));
    }
}
