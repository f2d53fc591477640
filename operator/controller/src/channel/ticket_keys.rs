//! Keys of TLS session tickets: the same in all data planes of a Gateway, and short-lived (design/tls.md).
//!
//! Each key is derived from a random seed, which all Gateways have in common and no data plane gets.

use std::fmt;
use std::time::{Duration, SystemTime};

use aws_lc_rs::error::Unspecified;
use aws_lc_rs::hkdf::{HKDF_SHA256, Salt};
use aws_lc_rs::rand::SystemRandom;
use postern_config::{ObjectKey, TicketKey, TicketKeys};
use serde::{Deserialize, Serialize};

use super::ca::seconds;

/// How long a key encrypts TLS session tickets. It is distributed one period earlier, and decrypts for one period afterwards.
const PERIOD: Duration = Duration::from_secs(6 * 3600);
/// Maximum number of seeds for TLS ticket keys: the previous one, the current one and the next.
const MAX_SEEDS: usize = 3;

/// The random seeds from which the TLS ticket keys of all Gateways are derived, oldest first.
#[derive(Clone, Default, Deserialize, Eq, PartialEq, Serialize)]
pub struct TicketSeeds {
    seeds: Vec<Seed>,
}

#[derive(Clone, Deserialize, Eq, PartialEq, Serialize)]
struct Seed {
    secret: [u8; 32],
    /// When the seed's keys start to encrypt, in seconds since 1970.
    since: u64,
}

impl TicketSeeds {
    /// Returns the seeds that have not expired, with new ones unless there is a current one and a next one.
    ///
    /// Fails if the system provides no random numbers.
    pub fn rotated(&self, now: SystemTime) -> Result<Self, Unspecified> {
        let (Self { mut seeds }, now) = (self.live(now), seconds(now));
        // Without a current seed, as after a long downtime, create one that is used at once instead of being distributed in
        // advance.
        if !seeds.iter().any(|seed| (seed.since..seed.after(1)).contains(&now)) && !is_ahead(&seeds, now) {
            seeds.push(Seed::new(now)?);
        }
        if let Some(newest) = seeds.last().filter(|_| !is_ahead(&seeds, now)) {
            seeds.push(Seed::new(newest.after(1))?);
        }
        Ok(Self { seeds }.live_at(now))
    }

    /// Returns the unexpired seeds. A seed that starts far in the future, from a wrong clock, is dropped too: it would block
    /// rotation.
    pub(super) fn live(&self, now: SystemTime) -> Self {
        self.live_at(seconds(now))
    }

    fn live_at(&self, now: u64) -> Self {
        let latest = now.saturating_add(2 * PERIOD.as_secs());
        let live = self.seeds.iter().filter(|seed| now < seed.after(2) && seed.since <= latest);
        let mut seeds: Vec<_> = live.cloned().collect();
        seeds.sort_by_key(|seed| seed.since);
        seeds.drain(..seeds.len().saturating_sub(MAX_SEEDS));
        Self { seeds }
    }

    /// Returns whether there is no seed.
    pub(super) fn is_empty(&self) -> bool {
        self.seeds.is_empty()
    }

    /// Returns a Gateway's TLS ticket keys. A later Gateway of the same name has another `uid`, and may be another tenant's.
    pub(super) fn keys(&self, gateway: &ObjectKey, uid: &str) -> TicketKeys {
        let gateway = format!("{gateway}/{uid}");
        TicketKeys { keys: self.seeds.iter().map(|seed| seed.key(&gateway)).collect() }
    }
}

impl fmt::Debug for TicketSeeds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.seeds.iter().map(|seed| seed.since)).finish()
    }
}

impl Seed {
    fn new(since: u64) -> Result<Self, Unspecified> {
        Ok(Self { secret: aws_lc_rs::rand::generate(&SystemRandom::new())?.expose(), since })
    }

    /// Returns the time that lies `periods` periods after the seed's start.
    fn after(&self, periods: u64) -> u64 {
        self.since.saturating_add(periods * PERIOD.as_secs())
    }

    fn key(&self, gateway: &str) -> TicketKey {
        let secret = Salt::new(HKDF_SHA256, b"postern ticket keys").extract(&self.secret);
        TicketKey {
            secret: super::session_keys::derive(&secret, gateway),
            since: self.since,
            until: self.after(1),
            expires: self.after(2),
        }
    }
}

/// Returns whether any seed starts in the future.
fn is_ahead(seeds: &[Seed], now: u64) -> bool {
    seeds.iter().any(|seed| now < seed.since)
}

#[cfg(test)]
mod tests {
    use super::*;

    const START: u64 = 1_800_000_000;

    fn rotated(seeds: &TicketSeeds, hours: u64) -> TicketSeeds {
        seeds
            .rotated(SystemTime::UNIX_EPOCH + Duration::from_secs(START + hours * 3600))
            .expect("random numbers")
    }

    fn hours(seeds: &TicketSeeds) -> Vec<u64> {
        seeds.seeds.iter().map(|seed| (seed.since - START) / 3600).collect()
    }

    #[test]
    fn ticket_seed_is_known_for_a_period_before_and_after_its_own() {
        let first = rotated(&TicketSeeds::default(), 0);
        assert_eq!((hours(&first), &rotated(&first, 5)), (vec![0, 6], &first));
        let second = rotated(&first, 6);
        assert!(hours(&second) == [0, 6, 12] && second.seeds[..2] == first.seeds);
        let third = rotated(&second, 12);
        assert!(hours(&third) == [6, 12, 18] && third.seeds[..2] == second.seeds[1..]);
    }

    #[test]
    fn ticket_seeds_recover_from_a_pause_and_from_wrong_clocks() {
        let first = rotated(&TicketSeeds::default(), 100);
        assert_eq!(hours(&rotated(&first, 113)), [106, 113, 119]);
        assert_eq!(hours(&rotated(&first, 200)), [200, 206]);
        assert_eq!(hours(&rotated(&first, 0)), [0, 6]);
        assert_eq!(rotated(&first, 99), first, "a leader whose clock is a little behind changes nothing");
        let endless = TicketSeeds { seeds: vec![Seed { secret: [0; 32], since: u64::MAX }; 100] };
        assert_eq!(hours(&rotated(&endless, 0)), [0, 6]);
    }

    #[test]
    fn ticket_keys_differ_by_gateway_uid_and_seed() {
        let [one, other] = [0, 0].map(|hours| rotated(&TicketSeeds::default(), hours));
        let keys = |seeds: &TicketSeeds, name: &str, uid| seeds.keys(&ObjectKey::new("shop", name), uid).keys;
        assert_eq!(keys(&one, "web", "1"), keys(&one.clone(), "web", "1"));
        let all = [
            keys(&one, "web", "1"),
            keys(&one, "web", "2"),
            keys(&one, "api", "1"),
            keys(&other, "web", "1"),
        ];
        let distinct =
            std::collections::BTreeSet::from_iter(all.iter().flatten().map(|key| key.secret.expose()));
        assert_eq!(distinct.len(), 8);
        assert_eq!(format!("{one:?}"), "[1800000000, 1800021600]");
    }
}
