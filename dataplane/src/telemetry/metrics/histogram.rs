//! A histogram of durations: classic buckets, and by option exponential ones and exemplars.

use std::collections::BTreeMap;
use std::time::{Duration, SystemTime};

use opentelemetry::trace::TraceId;
use postern_config::MetricsSettings;

/// The bucket boundaries that OpenTelemetry recommends for HTTP durations, in seconds.
const BOUNDS: [f64; 15] =
    [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1.0, 2.5, 5.0, 7.5, 10.0, f64::INFINITY];
/// The resolution of exponential buckets: there are 2^3 for each doubling, each 9 % wider than the one before.
pub(super) const SCHEMA: i32 = 3;
/// The binary logarithms of the seconds between which there are such buckets: 30 microseconds and 68 minutes.
const EXPONENTS: (f64, f64) = (-15.0, 12.0);

#[derive(Default)]
pub(super) struct Histogram {
    pub(super) seconds: f64,
    counts: [u64; BOUNDS.len()],
    /// The exponential buckets that are not empty. That of index `i` ends at 2^(i/8) seconds.
    pub(super) native: BTreeMap<i32, u64>,
    /// The latest one of each classic bucket, by its place.
    exemplars: BTreeMap<usize, Exemplar>,
}

/// An observation with its trace.
#[derive(Clone, Copy)]
pub(super) struct Exemplar {
    pub(super) trace: TraceId,
    pub(super) seconds: f64,
    /// Since 1970.
    pub(super) at: Duration,
}

impl Histogram {
    /// Counts a duration, which may be that of a sampled trace.
    pub(super) fn observe(&mut self, duration: Duration, trace: Option<TraceId>, settings: MetricsSettings) {
        let seconds = duration.as_secs_f64();
        let place = BOUNDS.partition_point(|bound| *bound < seconds);
        self.seconds += seconds;
        self.counts[place] += 1;
        if settings.native_histograms {
            let index = seconds.log2().clamp(EXPONENTS.0, EXPONENTS.1) * f64::from(1 << SCHEMA);
            *self.native.entry(index.ceil() as i32).or_default() += 1;
        }
        if let Some(trace) = trace.filter(|_| settings.exemplars) {
            let at = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
            self.exemplars.insert(place, Exemplar { trace, seconds, at });
        }
    }

    pub(super) fn add(&mut self, other: &Self) {
        self.seconds += other.seconds;
        self.counts.iter_mut().zip(&other.counts).for_each(|(count, more)| *count += more);
        other.native.iter().for_each(|(index, more)| *self.native.entry(*index).or_default() += more);
        self.exemplars.extend(&other.exemplars);
    }

    pub(super) fn count(&self) -> u64 {
        self.counts.iter().sum()
    }

    /// Returns the classic buckets: their upper bound, the count up to there, and an exemplar.
    pub(super) fn buckets(&self) -> impl Iterator<Item = (f64, u64, Option<&Exemplar>)> {
        (0..BOUNDS.len())
            .map(|place| (BOUNDS[place], self.counts[..=place].iter().sum(), self.exemplars.get(&place)))
    }
}
