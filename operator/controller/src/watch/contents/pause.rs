//! Decides how long the publication of the cluster's state waits for fetches.
//!
//! Waiting keeps all changes in their order: a route that was created after a policy is not served before it. Everybody's changes
//! wait meanwhile, so a pause is short, and each namespace may cause only so much of it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::time::Instant;

/// The longest pause.
const MAX_PAUSE: Duration = Duration::from_millis(500);
/// A namespace may cause pauses of this length in all, and after that for one part of the time in [`SHARE`].
const ALLOWANCE: Duration = Duration::from_secs(1);
const SHARE: u32 = 100;

/// The pause under way, and what namespaces have used of their allowances.
#[derive(Debug, Default)]
pub struct Pauses {
    /// When the pause under way ends at the latest.
    end: Option<Instant>,
    /// The namespaces that cause it, and up to when they have been charged.
    causes: Option<(BTreeSet<String>, Instant)>,
    /// When namespaces will have their whole allowance again.
    restored: BTreeMap<String, Instant>,
}

impl Pauses {
    /// Returns until when to wait for the fetches of these namespaces; `None` to publish now.
    pub fn wait_until<'a>(
        &mut self,
        fetching: impl Iterator<Item = &'a String>,
        now: Instant,
    ) -> Option<Instant> {
        if let Some((namespaces, since)) = self.causes.take() {
            self.restored.retain(|_, restored| *restored > now);
            for namespace in namespaces {
                *self.restored.entry(namespace).or_insert(now) += (now - since).min(MAX_PAUSE) * SHARE;
            }
        }
        let has_allowance = |namespace: &&String| {
            self.restored.get(*namespace).is_none_or(|it| *it < now + ALLOWANCE * SHARE)
        };
        let causes: BTreeSet<String> = fetching.filter(has_allowance).cloned().collect();
        let end = self.end.unwrap_or(now + MAX_PAUSE);
        self.end = (now < end && !causes.is_empty()).then_some(end);
        self.causes = self.end.map(|_| (causes, now));
        self.end
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn namespace_that_always_fetches_causes_pauses_for_a_hundredth_of_the_time() {
        let (mut pauses, start) = (Pauses::default(), Instant::now());
        let (mut now, mut paused, greedy) = (start, Duration::ZERO, ["greedy".to_owned()]);
        while now < start + Duration::from_secs(1000) {
            let end = pauses.wait_until(greedy.iter(), now);
            paused += end.map_or(Duration::ZERO, |end| end - now);
            now = end.unwrap_or(now + Duration::from_millis(100));
        }
        assert!((10..=12).contains(&paused.as_secs()), "{paused:?}");
        pauses.wait_until([].iter(), now);
        assert_eq!(pauses.wait_until(["other".to_owned()].iter(), now), Some(now + MAX_PAUSE));
    }
}
