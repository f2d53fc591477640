//! Limits the share of a core that translation takes while changes keep coming: later changes wait, and are translated together.
//! Each namespace has a share of its own, so that it does not wait for the changes of others.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::time::Instant;

use crate::time_share::TimeShare;

/// The time that translations have taken lately.
#[derive(Debug)]
pub struct CpuShare {
    /// The namespaces that had translations lately. Each is forgotten two seconds after its last one at the latest.
    namespaces: BTreeMap<String, TimeShare>,
    all: TimeShare,
}

/// Translations of changes in one namespace may take this long without waiting, and a tenth of a core in the long run.
const NAMESPACE_BURST: Duration = Duration::from_millis(100);
const NAMESPACE_SHARE: u32 = 10;
/// The burst and the share of a core for all translations together: many namespaces may change in turn, as in a restore.
const TOTAL_BURST: Duration = Duration::from_secs(1);
const TOTAL_SHARE: u32 = 2;
/// Maximum time that a change waits for CPU time before it is translated.
const MAX_WAIT: Duration = Duration::from_secs(1);

impl Default for CpuShare {
    fn default() -> Self {
        Self { namespaces: BTreeMap::new(), all: TimeShare::new(TOTAL_BURST, TOTAL_SHARE, Instant::now()) }
    }
}

impl CpuShare {
    /// Records a translation that ended now, of changes in these namespaces.
    pub fn spend(&mut self, namespaces: &BTreeSet<String>, took: Duration, now: Instant) {
        let charge = |share: &mut TimeShare| {
            share.spend(took, now);
            share.limit_wait(MAX_WAIT);
        };
        charge(&mut self.all);
        self.namespaces.retain(|_, share| !share.used(now).is_zero());
        // One translation covers several namespaces, and which of them took the time is unknown. Charge those that have used much
        // time lately, or all of them if none has.
        let costs_much = |namespace: &&String| {
            self.namespaces.get_mut(*namespace).is_some_and(|share| share.used(now) >= NAMESPACE_BURST / 2)
        };
        let mut payers: Vec<&String> = namespaces.iter().filter(costs_much).collect();
        if payers.is_empty() {
            payers.extend(namespaces);
        }
        for namespace in payers {
            let new = || TimeShare::new(NAMESPACE_BURST, NAMESPACE_SHARE, now);
            charge(self.namespaces.entry(namespace.clone()).or_insert_with(new));
        }
    }

    /// Returns how long the next translation has to wait after changes in these namespaces: until the first of them has CPU time
    /// left. The changes of the others are translated with it.
    pub fn wait(&self, namespaces: &BTreeSet<String>, now: Instant) -> Duration {
        let wait = |namespace| self.namespaces.get(namespace).map_or(Duration::ZERO, |share| share.wait(now));
        namespaces.iter().map(wait).min().unwrap_or_default().max(self.all.wait(now))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: Duration = Duration::from_millis(1);

    fn namespaces(names: impl IntoIterator<Item = u32>) -> BTreeSet<String> {
        names.into_iter().map(|name| name.to_string()).collect()
    }

    /// Translates as often as possible for ten seconds, each time changes in the namespaces that `changed` returns for the number
    /// of the translation; returns how much time that takes.
    fn storm(took: Duration, changed: impl Fn(u32) -> BTreeSet<String>) -> Duration {
        let (mut cpu_share, start) = (CpuShare::default(), Instant::now());
        let (mut now, mut count) = (start, 0);
        while now < start + 10_000 * MS {
            let namespaces = changed(count);
            now += cpu_share.wait(&namespaces, now) + took;
            cpu_share.spend(&namespaces, took, now);
            count += 1;
        }
        count * took
    }

    #[test]
    fn changes_after_a_calm_are_translated_one_by_one() {
        let (mut cpu_share, mut now, one) = (CpuShare::default(), Instant::now(), namespaces([1]));
        for _ in 0..100 {
            assert_eq!(cpu_share.wait(&one, now), Duration::ZERO);
            cpu_share.spend(&one, 5 * MS, now + 5 * MS);
            now += 100 * MS;
        }
    }

    #[test]
    fn translation_takes_a_tenth_of_the_time_in_a_storm() {
        for (took, count) in [(5 * MS, 1), (30 * MS, 1), (5 * MS, 50), (30 * MS, 50)] {
            let (all, share) = (storm(took, |_| namespaces(0..count)), 1_100 * MS);
            assert!(all <= share + 2 * took && all + 2 * took >= share, "{count} namespaces: {all:?}");
        }
    }

    #[test]
    fn translation_takes_half_of_the_time_while_many_namespaces_change_in_turns() {
        for took in [5 * MS, 30 * MS] {
            let (all, share) = (storm(took, |number| namespaces([number % 50])), 6_000 * MS);
            assert!(all <= share + 2 * took && all + 2 * took >= share, "{all:?}");
        }
    }

    #[test]
    fn calm_namespace_waits_for_no_storm_in_another() {
        let (mut cpu_share, mut now, took) = (CpuShare::default(), Instant::now(), 30 * MS);
        let (stormy, both) = (namespaces([1]), namespaces([1, 2]));
        for _ in 0..100 {
            let edit = now + 200 * MS;
            while now + cpu_share.wait(&stormy, now) < edit {
                now += cpu_share.wait(&stormy, now) + took;
                cpu_share.spend(&stormy, took, now);
            }
            now = now.max(edit);
            assert_eq!(cpu_share.wait(&both, now), Duration::ZERO);
            now += took;
            cpu_share.spend(&both, took, now);
        }
        assert!(cpu_share.wait(&stormy, now) > Duration::ZERO);
    }

    #[test]
    fn no_change_waits_longer_than_a_second() {
        let (mut cpu_share, now) = (CpuShare::default(), Instant::now());
        cpu_share.spend(&namespaces([1]), 60_000 * MS, now);
        for changed in [namespaces([1]), namespaces([2]), namespaces([])] {
            assert_eq!(cpu_share.wait(&changed, now), MAX_WAIT);
        }
    }
}
