//! Limits how many log lines are read in a second, and estimates how many are missed while reading pauses. The rate is measured
//! by the timestamps in the lines, because the lines arrive in batches.

use std::time::Duration;

use k8s_openapi::jiff::Timestamp;

/// The period over which log lines are counted, and the length of the pause after too many.
pub const PERIOD: Duration = Duration::from_secs(2);

/// Counts the log lines of the current period against a limit.
pub struct Quota {
    limit: u64,
    since: Timestamp,
    count: u64,
}

impl Quota {
    /// Creates a quota of `rate` lines in a second.
    pub fn new(rate: u32) -> Self {
        Self { limit: u64::from(rate) * PERIOD.as_secs(), since: Timestamp::UNIX_EPOCH, count: 0 }
    }

    /// Counts a line. If the quota is exceeded, reading should pause for `PERIOD`, and the result estimates the
    /// lines missed then.
    pub fn spend(&mut self, line: &str) -> Option<u64> {
        let written = line.strip_prefix(r#"{"time":""#).and_then(|rest| rest.split('"').next()?.parse().ok());
        let time = written.unwrap_or_else(Timestamp::now);
        let passed = time.duration_since(self.since).unsigned_abs();
        if passed >= PERIOD {
            (self.since, self.count) = (time, 0);
        }
        self.count += 1;
        let expected = u128::from(self.limit) * PERIOD.as_millis() / passed.as_millis().max(1);
        expected.try_into().ok().filter(|_| self.count > self.limit)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn busy_log_is_paused_and_what_it_has_meanwhile_is_counted() {
        let unread = |milliseconds_apart: i64| {
            let mut quota = Quota::new(100);
            let mut times =
                (0..1_000).flat_map(|line| Timestamp::from_millisecond(10_000 + line * milliseconds_apart));
            times.find_map(|time| quota.spend(&format!(r#"{{"time":"{time}"}}"#)))
        };
        assert_eq!([unread(10), unread(1)], [None, Some(2_000)]);
    }
}
