//! Ends the stream of a data plane that reports too often.

use std::time::Duration;

use tokio::time::Instant;
use tonic::Status;

/// Maximum number of reports that a data plane may send in a second, acknowledgements included.
const MAX_REPORTS_PER_SECOND: u32 = 1000;

/// Limits the rate of reports.
#[derive(Debug)]
pub struct ReportRateLimit {
    second: Instant,
    reports: u32,
}

impl Default for ReportRateLimit {
    fn default() -> Self {
        Self { second: Instant::now(), reports: 0 }
    }
}

impl ReportRateLimit {
    /// Counts a report of a data plane. Fails if it exceeds the limit for one second.
    pub fn count(&mut self) -> Result<(), Status> {
        if self.second.elapsed() >= Duration::from_secs(1) {
            *self = Self::default();
        }
        self.reports += 1;
        if self.reports > MAX_REPORTS_PER_SECOND {
            return Err(Status::resource_exhausted("too many reports"));
        }
        Ok(())
    }
}
