//! Reads a watch in batches while its events come in quick succession. To wake up for an event costs more than to parse it, and a
//! large cluster has one for each pod that starts or ends.

use std::future::poll_fn;
use std::time::Duration;

use futures::stream::{self, Stream, StreamExt};
use tokio::time::{Instant, sleep};

/// For how long events are left in the socket. The debounce holds them back for longer anyway.
const PAUSE: Duration = Duration::from_millis(10);
/// An event that took less than this to arrive was already in the socket, and more may be.
const MIN_IDLE: Duration = Duration::from_micros(200);
/// The minimum number of events between two pauses. On a starved CPU, even events in the socket seem to arrive slowly.
const MIN_BATCH: usize = 8;

/// Returns the same events, with a pause after an `is_churn` event (such as of endpoints) that closely follows the previous one.
/// It never pauses while events are backed up, so that it keeps up with any rate.
pub fn batched<T>(events: impl Stream<Item = T> + Unpin, is_churn: fn(&T) -> bool) -> impl Stream<Item = T> {
    stream::unfold((events, 0_usize, false), move |(mut events, mut batch, should_pause)| async move {
        if should_pause {
            sleep(PAUSE).await;
            batch = 0;
        }
        let (event, idle) = next(&mut events).await;
        let (event, batch) = (event?, batch.saturating_add(1));
        let should_pause = is_churn(&event) && batch >= MIN_BATCH && (MIN_IDLE..PAUSE).contains(&idle);
        Some((event, (events, batch, should_pause)))
    })
}

/// Returns the next event, and for how long it had to be awaited. The time for parsing it does not count.
async fn next<T>(events: &mut (impl Stream<Item = T> + Unpin)) -> (Option<T>, Duration) {
    let (mut idle, mut since) = (Duration::ZERO, None::<Instant>);
    let event = poll_fn(|cx| {
        idle += since.map_or(Duration::ZERO, |since| since.elapsed());
        let polled = events.poll_next_unpin(cx);
        since = polled.is_pending().then(Instant::now);
        polled
    });
    (event.await, idle)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use tokio::time::sleep_until;

    use super::*;

    const MS: Duration = Duration::from_millis(1);

    /// Reads events that arrive at these milliseconds. Returns when they were read, and the longest delay of any.
    async fn read(arrivals: Vec<u32>, is_churn: fn(&Instant) -> bool) -> (BTreeSet<Instant>, Duration) {
        let start = Instant::now();
        let events = stream::iter(arrivals).then(|ms| async move {
            sleep_until(start + ms * MS).await;
            start + ms * MS
        });
        let read = batched(Box::pin(events), is_churn).map(|arrived| (Instant::now(), arrived.elapsed()));
        let (times, delays): (BTreeSet<_>, Vec<_>) = read.unzip().await;
        (times, delays.into_iter().max().unwrap_or_default())
    }

    #[tokio::test(start_paused = true)]
    async fn churn_is_read_in_batches_and_never_falls_behind() {
        for per_millisecond in [1, 50] {
            let arrivals = (0..1000 * per_millisecond).map(|number| 1 + number / per_millisecond);
            let (times, delay) = read(arrivals.collect(), |_| true).await;
            assert!(times.len() <= 210 && delay <= PAUSE, "{} times, up to {delay:?} late", times.len());
        }
    }

    #[tokio::test(start_paused = true)]
    async fn edits_and_rare_churn_are_read_at_once() {
        assert_eq!(read((1..100).collect(), |_| false).await.1, Duration::ZERO);
        assert_eq!(read((1..100).map(|it| 20 * it).collect(), |_| true).await.1, Duration::ZERO);
    }
}
