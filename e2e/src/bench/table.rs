//! The rows of all tests, as a table and as JSON. e2e/rivals/table reads the JSON.

use std::fmt;

use serde::Serialize;

use crate::latency::Percentiles;
use crate::load::Outcome;
use crate::report::print_line;

/// What one part of a test found. What it does not measure is `None`.
#[derive(Default, Serialize)]
pub struct Row {
    /// The test, and what its time counts to.
    pub test: String,
    /// What was created or changed, and how often. It is the same for every implementation.
    pub size: String,
    pub seconds: Option<f64>,
    /// Wrong responses to the requests that wait for a change.
    pub errors: Option<usize>,
    /// From each write until it was served.
    pub propagation: Option<Propagation>,
    pub traffic: Option<Traffic>,
    /// The meter fills them in.
    pub costs: Costs,
}

/// The times of changes.
#[derive(Serialize)]
pub struct Propagation {
    p50_ms: f64,
    p99_ms: f64,
    max_ms: f64,
}

/// The requests of a steady load.
#[derive(Default, Serialize)]
pub struct Traffic {
    pub sent: usize,
    pub lost: usize,
    pub per_second: Option<f64>,
    pub p99_ms: Option<f64>,
    /// CPU time of both planes for each request, in microseconds.
    pub cpu_us: Option<f64>,
}

/// What an implementation has spent. One whose pod is both planes has only `together`.
#[derive(Default, Serialize)]
pub struct Costs {
    /// Attempts to write the status of the Gateway, and that of any object.
    pub gateway_writes: f64,
    pub status_writes: f64,
    pub restarts: i32,
    pub control_plane: Option<Cost>,
    pub data_plane: Option<Cost>,
    pub together: Option<Cost>,
}

/// The CPU time of a plane's pods, and the resident memory of the largest one.
#[derive(Clone, Copy, Serialize)]
pub struct Cost {
    /// `None` after a restart, which loses a part of it.
    pub cpu_seconds: Option<f64>,
    pub mib: f64,
    /// The part of `mib` that is not mapped from files, such as programs.
    pub anonymous_mib: f64,
    /// Since the pod started.
    pub peak_mib: f64,
}

/// Prints the header of the table. Its rows follow among other lines; `grep '^|'` has the table alone.
pub fn print_header() {
    print_line(
        "| test | size | time, s | errors | propagation ms: p50; p99; max \
         | requests: lost; per second; p99 ms; CPU µs | status writes: Gateway; all \
         | control plane: CPU s; MiB; peak | data plane | together |",
    );
    print_line("|---|---|---|---|---|---|---|---|---|---|");
}

impl From<Percentiles> for Propagation {
    fn from(times: Percentiles) -> Self {
        let [p50_ms, p99_ms, max_ms] =
            [0.5, 0.99, 1.0].map(|share| times.quantile(share).as_secs_f64() * 1e3);
        Self { p50_ms, p99_ms, max_ms }
    }
}

impl Traffic {
    /// Prints the causes of the lost requests of a load, and returns its figures.
    pub fn report(outcome: &Outcome) -> Self {
        print_line(format_args!("        {outcome}"));
        for ((cause, mode), lost) in outcome.causes() {
            print_line(format_args!("        lost: {} of {mode:?}: {cause}", lost.len()));
        }
        let (sent, lost) = (outcome.sent(), outcome.lost.len());
        let p99_ms = (lost < sent).then(|| outcome.quantile(0.99).0.as_secs_f64() * 1e3);
        Self { sent, lost, p99_ms, ..Self::default() }
    }
}

impl Cost {
    /// Returns the cost of two planes.
    pub fn plus(self, other: Self) -> Self {
        Self {
            cpu_seconds: self.cpu_seconds.zip(other.cpu_seconds).map(|(one, other)| one + other),
            mib: self.mib + other.mib,
            anonymous_mib: self.anonymous_mib + other.anonymous_mib,
            peak_mib: self.peak_mib + other.peak_mib,
        }
    }
}

impl fmt::Display for Row {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { test, size, seconds, errors, propagation, traffic, costs } = self;
        let or_dash =
            |value: Option<f64>, digits: usize| value.map_or("-".to_owned(), |it| format!("{it:.digits$}"));
        let cost = |it: Cost| format!("{}; {:.0}; {:.0}", or_dash(it.cpu_seconds, 1), it.mib, it.peak_mib);
        let cells = [
            seconds.map(|seconds| format!("{seconds:.1}")),
            errors.map(|errors| errors.to_string()),
            propagation.as_ref().map(|it| format!("{:.0}; {:.0}; {:.0}", it.p50_ms, it.p99_ms, it.max_ms)),
            traffic.as_ref().map(|it| {
                let (rate, p99, cpu) =
                    (or_dash(it.per_second, 0), or_dash(it.p99_ms, 2), or_dash(it.cpu_us, 1));
                format!("{} of {}; {rate}; {p99}; {cpu}", it.lost, it.sent)
            }),
            Some(format!("{:.0}; {:.0}", costs.gateway_writes, costs.status_writes)),
            costs.control_plane.map(cost),
            costs.data_plane.map(cost),
            costs.together.map(cost),
        ];
        write!(f, "| {test} | {size} | {} |", cells.map(Option::unwrap_or_default).join(" | "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn row_leaves_out_what_was_not_measured() {
        let mut row =
            Row { test: "a test".into(), size: "2 routes".into(), errors: Some(0), ..Row::default() };
        assert_eq!(row.to_string(), "| a test | 2 routes |  | 0 |  |  | 0; 0 |  |  |  |");

        let restarted = Cost { cpu_seconds: None, mib: 10.0, anonymous_mib: 4.0, peak_mib: 12.0 };
        row.costs.together = Some(restarted.plus(Cost { cpu_seconds: Some(1.0), ..restarted }));
        row.traffic = Some(Traffic { sent: 9, lost: 1, p99_ms: Some(0.5), ..Traffic::default() });
        let expected = "| a test | 2 routes |  | 0 |  | 1 of 9; -; 0.50; - | 0; 0 |  |  | -; 20; 24 |";
        assert_eq!(row.to_string(), expected);
    }
}
