//! Bounds the share of time that translation takes while changes come one after the other: the later ones are translated together.
//! Each namespace has a share of its own, so that nobody waits for the changes of others.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::time::Instant;

/// The time that translations have taken lately.
#[derive(Debug, Default)]
pub struct CpuShare {
    /// The debt of each namespace, which is gone two seconds after its last translation. Those without any are left out.
    namespaces: BTreeMap<String, Duration>,
    /// The debt of all together.
    all: Duration,
    at: Option<Instant>,
}

/// How much time translations may take. Their debt is what they have taken, less the share that they may take in all the time since.
struct Limit {
    /// Debt from which on changes wait: a few after a calm are translated one by one.
    burst: Duration,
    /// In the long run, translations may take one part this many of a processor's time.
    share: u32,
}

/// For translations with changes in the same namespace.
const OF_NAMESPACE: Limit = Limit { burst: Duration::from_millis(100), share: 10 };
/// For all translations: many namespaces may change in turns, as when a cluster is restored.
const OF_ALL: Limit = Limit { burst: Duration::from_secs(1), share: 2 };
/// Maximum time that a change waits.
const MAX_WAIT: Duration = Duration::from_secs(1);

impl CpuShare {
    /// Records a translation that ended now, of changes in these namespaces.
    pub fn spend(&mut self, namespaces: &BTreeSet<String>, took: Duration, now: Instant) {
        let since = self.since(now);
        self.namespaces.retain(|_, debt| {
            *debt = OF_NAMESPACE.left(*debt, since);
            !debt.is_zero()
        });
        self.all = OF_ALL.add(OF_ALL.left(self.all, since), took);
        self.at = Some(now);
        // Nobody can tell whose changes took the time. Those of a namespace that has cost much lately are the most likely ones.
        let costs_much = |namespace: &&String| {
            self.namespaces.get(*namespace).is_some_and(|debt| *debt >= OF_NAMESPACE.burst / 2)
        };
        let mut payers: Vec<&String> = namespaces.iter().filter(costs_much).collect();
        if payers.is_empty() {
            payers.extend(namespaces);
        }
        for namespace in payers {
            let debt = self.namespaces.entry(namespace.clone()).or_default();
            *debt = OF_NAMESPACE.add(*debt, took);
        }
    }

    /// Returns how long the next translation has to wait when anything changed in these namespaces: until the first of them has its
    /// turn. The changes of the others are translated with it.
    pub fn wait(&self, namespaces: &BTreeSet<String>, now: Instant) -> Duration {
        let since = self.since(now);
        let waits = namespaces.iter().map(|namespace| {
            let debt = self.namespaces.get(namespace).copied().unwrap_or_default();
            OF_NAMESPACE.wait(OF_NAMESPACE.left(debt, since))
        });
        waits.min().unwrap_or_default().max(OF_ALL.wait(OF_ALL.left(self.all, since)))
    }

    /// Returns the time since the last translation.
    fn since(&self, now: Instant) -> Duration {
        self.at.map_or(Duration::ZERO, |at| now.duration_since(at))
    }
}

impl Limit {
    /// Returns what is left of a debt after some time.
    fn left(&self, debt: Duration, since: Duration) -> Duration {
        debt.saturating_sub(since / self.share)
    }

    /// Adds a translation to a debt, which never makes anybody wait for too long.
    fn add(&self, debt: Duration, took: Duration) -> Duration {
        debt.saturating_add(took).min(self.burst + MAX_WAIT / self.share)
    }

    /// Returns how long changes wait with a debt.
    fn wait(&self, debt: Duration) -> Duration {
        debt.saturating_sub(self.burst) * self.share
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: Duration = Duration::from_millis(1);

    fn namespaces(names: impl IntoIterator<Item = u32>) -> BTreeSet<String> {
        names.into_iter().map(|name| name.to_string()).collect()
    }

    /// Translates as often as possible for ten seconds, each time changes in the namespaces that `changed` returns for the number of
    /// the translation; returns how much time that takes.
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
