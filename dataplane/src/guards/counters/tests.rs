//! Tests of the counters of one replica, against a token bucket without rounding or eviction.

use std::collections::BTreeMap;

use postern_config::{SecretKey, SessionKey};

use super::*;

pub(super) const MINUTE: Duration = Duration::from_secs(60);

pub(super) fn policy() -> PolicyName {
    "shop/limits".into()
}

pub(super) fn limit(quota: Quota, max_keys: u32) -> Limit {
    let (matches, exempt_addresses, key) = Default::default();
    Limit {
        name: "all".into(),
        matches,
        exempt_addresses,
        key,
        ipv4_prefix: 32,
        ipv6_prefix: 64,
        quota,
        max_keys,
    }
}

pub(super) fn per_minute(requests: u32) -> Quota {
    Quota::Rate { requests, per: MINUTE, burst: requests }
}

/// Returns the number of requests that are admitted at one instant.
pub(super) fn exhaust(counter: &Counter, key: u64, now: Instant) -> usize {
    (0..10_000).take_while(|_| counter.take(key, now).is_admitted).count()
}

fn config(limits: Vec<Limit>, secret: Option<u8>) -> Config {
    let mut config = Config::default();
    let limits = RateLimitPolicy { limits, ..RateLimitPolicy::default() };
    config.rate_limit_policies.insert(policy(), limits.into());
    if let Some(byte) = secret {
        let key = SessionKey { secret: SecretKey::new([byte; 32]), is_current: true };
        config.session_keys.insert("one".into(), key.into());
    }
    config
}

fn allocated(counter: &Counter) -> usize {
    match &counter.counts {
        Counts::Rate(rate) => rate.table.allocated(),
        Counts::Concurrent(_, counts) => counts.capacity(),
    }
}

#[test]
fn verdicts_are_those_of_an_exact_token_bucket_for_all_numbers_of_the_api() {
    let numbers = [1, 2, 7, 100, 999_999_937, 1_000_000_000];
    let periods = [1, 7, 1000, 86_400_000, 4 * 99_999 * 3_600_000];
    for seed in 0..400 {
        let mut random = fastrand::Rng::with_seed(seed);
        let [requests, burst] = [(); 2].map(|()| numbers[random.usize(..numbers.len())]);
        let per = Duration::from_millis(periods[random.usize(..periods.len())]);
        let counters = Counters::default();
        let counter = counters.counter(&policy(), &limit(Quota::Rate { requests, per, burst }, 1024), false);
        let (rate, token) = (u128::from(requests), per.as_micros());
        let full = token * u128::from(burst);
        let time_for = |tokens: u128| Duration::from_micros(tokens.div_ceil(rate) as u64);
        let keys = [(); 4].map(|()| random.u64(..));
        let (mut buckets, mut micros) = (BTreeMap::new(), random.u64(..1 << 49));
        let start = Instant::now();
        for _ in 0..300 {
            micros += random.u64(..=(token / rate).clamp(1, 1 << 40) as u64) * u64::from(random.u8(..3) == 0);
            let key = keys[random.usize(..keys.len())];
            let (tokens, filled) = buckets.entry(key).or_insert((full, micros));
            *tokens = full.min(*tokens + u128::from(micros - std::mem::replace(filled, micros)) * rate);
            let is_admitted = *tokens >= token;
            *tokens -= if is_admitted { token } else { 0 };
            let retry_after = if is_admitted { Duration::ZERO } else { time_for(token - *tokens) };
            let remaining = (*tokens / token) as u32;
            let expected = Verdict { is_admitted, remaining, reset: time_for(full - *tokens), retry_after };
            let found = counter.take(key, start + Duration::from_micros(micros));
            assert_eq!(found, expected, "seed {seed}: {requests} in {per:?}, burst {burst}");
            if is_admitted && random.u8(..8) == 0 {
                counter.give_back(key);
                *tokens += token;
            }
        }
    }
}

fn flood(keys: u64, max_keys: u32) {
    let counter = Counters::default().counter(&policy(), &limit(per_minute(10), max_keys), false);
    assert_eq!(allocated(&counter), 0);
    let (mut random, start) = (fastrand::Rng::with_seed(1), Instant::now());
    let heavy = random.u64(..);
    assert_eq!(exhaust(&counter, heavy, start), 10);
    let mut admitted = 0;
    for number in 1..=keys {
        let now = start + Duration::from_micros(60_000_000 * number / keys);
        assert!(counter.take(random.u64(..), now).is_admitted);
        admitted += usize::from(number % 1000 == 0 && counter.take(heavy, now).is_admitted);
    }
    assert_eq!(admitted, 10, "the heavy key gets its rate, and no new burst");
    assert_eq!(allocated(&counter), 16 * max_keys as usize);
}

#[test]
fn flood_of_keys_takes_no_memory_and_frees_no_heavy_key() {
    flood(100_000, 64);
    flood(100_000, 1000);
}

#[test]
#[ignore = "takes several seconds without optimization"]
fn flood_of_ten_million_keys_takes_no_memory_and_frees_no_heavy_key() {
    flood(10_000_000, 65_536);
}

#[test]
fn counts_survive_configurations_and_edits_and_end_with_their_limit() {
    let (counters, now) = (Counters::default(), Instant::now());
    let apply = |limit: Limit| {
        counters.follow(&config(vec![limit.clone()], None));
        counters.counter(&policy(), &limit, true)
    };
    let daily =
        |requests, max_keys| limit(Quota::Rate { requests, per: 1440 * MINUTE, burst: requests }, max_keys);
    assert_eq!(exhaust(&apply(daily(10, 64)), 7, now), 10);
    assert_eq!(exhaust(&apply(daily(10, 64)), 7, now), 0);
    assert_eq!(exhaust(&apply(daily(25, 4096)), 7, Instant::now()), 15);
    let lowered = apply(limit(per_minute(2), 64));
    let verdict = lowered.take(7, Instant::now());
    assert!(!verdict.is_admitted && verdict.reset <= MINUTE, "{verdict:?}");

    let freed = Arc::downgrade(&lowered);
    drop(lowered);
    let renamed = apply(Limit { name: "other".into(), ..daily(10, 64) });
    assert!(freed.upgrade().is_none());
    counters.follow(&Config::default());
    assert_eq!(Arc::strong_count(&renamed), 1);
}

#[test]
fn requests_in_progress_are_never_forgotten_and_leave_no_memory_behind() {
    let counters = Counters::default();
    let with = |max| counters.counter(&policy(), &limit(Quota::Concurrent(max), 64), true);
    let counter = with(2);
    let mut own = Vec::from_iter((0..5).filter_map(|_| counter.enter(0)));
    let others = Vec::from_iter((1..=20_000).filter_map(|key| counter.enter(key)));
    assert_eq!((own.len(), others.len()), (2, 20_000));
    assert!(counter.enter(0).is_none());
    own.pop();
    assert!(counter.enter(0).is_some());
    drop(others);
    assert!(allocated(&counter) <= 1024, "{}", allocated(&counter));

    counters.group.set_replicas(3);
    let edited = with(10);
    own.extend((0..10).filter_map(|_| edited.enter(0)));
    assert_eq!(own.len(), 4, "a third, rounded up, with the request from before the edit");
}

#[test]
fn only_replicas_with_the_same_session_key_agree_on_the_keys_of_shared_limits() {
    let hash = |secret, is_shared, parts: [&str; 2]| {
        let counters = Counters::default();
        counters.follow(&config(Vec::new(), secret));
        let mut hasher = counters.counter(&policy(), &limit(per_minute(1), 64), is_shared).key();
        parts.iter().for_each(|part| hasher.write(part.as_bytes()));
        hasher.finish()
    };
    let usual = hash(Some(1), true, ["ab", "c"]);
    assert_eq!(usual, hash(Some(1), true, ["ab", "c"]));
    assert_ne!(usual, hash(Some(1), true, ["a", "bc"]));
    assert_ne!(usual, hash(Some(2), true, ["ab", "c"]));
    assert_ne!(hash(None, true, ["ab", "c"]), hash(None, true, ["ab", "c"]));
    assert_ne!(hash(Some(1), false, ["ab", "c"]), hash(Some(1), false, ["ab", "c"]));
}
