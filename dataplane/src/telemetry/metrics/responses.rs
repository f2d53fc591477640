//! Counts how the requests for a backend have ended, so that its error rate is one query.

use std::collections::BTreeMap;

use super::OVERFLOW_NAME;
use super::exposition::Labels;
use crate::telemetry::report::Report;

/// The counts of one backend.
#[derive(Default)]
pub(super) struct Responses {
    /// Those of [`Ending::PLAIN`], which need no lookup.
    plain: u64,
    others: BTreeMap<Ending, u64>,
    /// Those beyond a limit on series, by their outcome. The error rate stays right.
    overflow: BTreeMap<&'static str, u64>,
}

/// How a request has ended.
#[derive(Clone, Copy, Eq, Ord, PartialEq, PartialOrd)]
struct Ending {
    status: u16,
    grpc_status: Option<&'static str>,
    reason: Option<&'static str>,
}

/// The most series of a backend besides that of a plain 200. A backend can invent hundreds of statuses.
const MAX_ENDINGS: usize = 64;

impl Responses {
    /// Counts a request. `room` is the number of series that all backends together may still add.
    #[inline]
    pub(super) fn record(&mut self, report: &Report<'_>, room: &mut usize) {
        match (report.original_status, report.grpc_status, report.reason) {
            (200, None, None) => self.plain += 1,
            (status, grpc_status, reason) => self.count(Ending { status, grpc_status, reason }, 1, room),
        }
    }

    /// Adds the counts of another one, with the same meaning of `room`.
    pub(super) fn add(&mut self, other: &Self, room: &mut usize) {
        self.plain += other.plain;
        other.others.iter().for_each(|(ending, more)| self.count(*ending, *more, room));
        other.overflow.iter().for_each(|(outcome, more)| *self.overflow.entry(outcome).or_default() += more);
    }

    fn count(&mut self, ending: Ending, more: u64, room: &mut usize) {
        if let Some(count) = self.others.get_mut(&ending) {
            *count += more;
        } else if *room > 0 && self.others.len() < MAX_ENDINGS {
            *room -= 1;
            self.others.insert(ending, more);
        } else {
            *self.overflow.entry(ending.outcome()).or_default() += more;
        }
    }

    /// Returns how much room its series have taken.
    pub(super) fn size(&self) -> usize {
        self.others.len()
    }

    /// Returns the labels, without the backend, and the count of each series.
    pub(super) fn series(&self) -> impl Iterator<Item = (Labels, u64)> {
        let plain = (self.plain > 0).then_some((&Ending::PLAIN, &self.plain));
        let named = plain.into_iter().chain(&self.others).map(|(ending, count)| (ending.labels(), *count));
        named.chain(
            self.overflow.iter().map(|(outcome, count)| (labels(outcome, OVERFLOW_NAME.into()), *count)),
        )
    }
}

impl Ending {
    const PLAIN: Self = Self { status: 200, grpc_status: None, reason: None };

    /// Returns `failure` if the backend has not served the request, and `cancelled` if the client or the gateway has ended it.
    fn outcome(self) -> &'static str {
        // The statuses that OpenTelemetry counts as errors of a server.
        let is_grpc_error = matches!(
            self.grpc_status,
            Some(
                "UNKNOWN" | "DEADLINE_EXCEEDED" | "UNIMPLEMENTED" | "INTERNAL" | "UNAVAILABLE" | "DATA_LOSS"
            )
        );
        match self.reason {
            Some("client_too_slow" | "client_silent" | "body_too_large" | "malformed_request") => "cancelled",
            Some("aborted" | "certificate_revoked" | "buffer_full") => "cancelled",
            Some("client_gone") if self.status == 0 => "cancelled",
            // A stream usually ends when its client leaves.
            None | Some("client_gone") if self.status < 500 && !is_grpc_error => "success",
            _ => "failure",
        }
    }

    fn labels(self) -> Labels {
        let mut labels = labels(self.outcome(), self.status.to_string());
        labels.extend(self.grpc_status.map(|status| ("rpc_response_status_code", status.into())));
        labels.extend(self.reason.map(|reason| ("error_type", reason.into())));
        labels
    }
}

fn labels(outcome: &str, status: String) -> Labels {
    vec![("outcome", outcome.into()), ("http_response_status_code", status)]
}
