//! Turns the times of a log into the instants at which rate limits count the requests.

use std::hash::BuildHasher as _;
use std::time::{Duration, Instant};

use foldhash::quality::FixedState;
use postern_dataplane::dry_run::replay::{LoggedArrival, Moment};

use crate::logs::Record;

/// Proxies log a request at its end. A request that began longer than this before an earlier line comes too late to be counted.
const MAX_DELAY: Duration = Duration::from_secs(2);

pub(super) struct Clock {
    /// The instant that stands for [`MAX_DELAY`] before the first request.
    start: Instant,
    first: Option<Duration>,
    latest: Duration,
}

impl Clock {
    /// Starts the clock. Only differences between times have an effect. Create the pipelines first, since their counters cannot
    /// handle a time before their creation.
    pub(super) fn start() -> Self {
        Self { start: Instant::now(), first: None, latest: Duration::ZERO }
    }

    /// Returns when a request arrived. Each `file` counts as the log of one replica.
    pub(super) fn read(&mut self, record: &Record<'_>, file: &str) -> Moment {
        let Some(began) = record.time else { return Moment::Unknown("time") };
        let first = *self.first.get_or_insert(began);
        self.latest = self.latest.max(began);
        let (delay, since) = (self.latest - began, began.saturating_add(MAX_DELAY).saturating_sub(first));
        if delay > MAX_DELAY || since.as_secs() > u64::from(u32::MAX) {
            return Moment::Unknown("order of arrival");
        }
        Moment::At(LoggedArrival {
            time: self.start + since,
            slack: delay + Duration::from_secs(record.whole_seconds.into()),
            replica: FixedState::default().hash_one(file),
        })
    }
}
