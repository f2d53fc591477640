//! Simulates replicas with real counters, whose messages take time.

use std::collections::VecDeque;
use std::time::Duration;

use postern_config::Quota;
use postern_config::wire::{self, MAX_TOLD_SIZE};

use super::super::rate::MAX_DUE_KEYS;
use super::super::tests::{MINUTE, exhaust, limit, per_minute, policy};
use super::*;

const KEY: u64 = 0x1234_5678_9abc_def0;
/// The milliseconds between two messages of a replica, and those that a message takes.
const TICK: usize = 50;
const WAY: usize = 50;

struct Replica {
    counter: Arc<Counter>,
    exchange: Exchange,
}

impl Replica {
    fn new(quota: Quota, present: usize, replicas: usize) -> Self {
        let counters = Arc::new(Counters::default());
        let counter = counters.counter(&policy(), &limit(quota, 1 << 18), true);
        let replica = Self { counter, exchange: Exchange::new(counters) };
        replica.set(present, replicas);
        replica
    }

    fn set(&self, present: usize, replicas: usize) {
        let group = self.exchange.counters.group();
        group.set_replicas(replicas as u32);
        group.set_present(present as u32, Instant::now() + 60 * MINUTE);
    }

    /// Tells another replica all that is due. Returns the number of messages.
    fn tell(&mut self, other: &Self, now: Instant) -> usize {
        let next =
            || Some(self.exchange.outgoing(now).expect("no overflow")).filter(|it| !it.limits.is_empty());
        let sent = std::iter::from_fn(next).map(|message| {
            let encoded = wire::encode_counts(&message);
            assert!(encoded.len() <= MAX_TOLD_SIZE, "{}", encoded.len());
            other.exchange.incoming(&wire::decode_counts(&encoded).expect("counts"), now);
        });
        sent.count()
    }
}

/// Offers about `offered` requests a second for 20 s to replicas in groups of these sizes. Returns the numbers of requests that
/// they and an exact limiter admit, after checking the bound for every window.
fn simulate(
    seed: u64,
    (requests, burst): (u32, u32),
    groups: &[usize],
    offered: f64,
    is_skewed: bool,
) -> [usize; 2] {
    let (quota, count) = (Quota::Rate { requests, per: MINUTE, burst }, groups.iter().sum());
    let group_of = Vec::from_iter(groups.iter().enumerate().flat_map(|(group, size)| vec![group; *size]));
    let mut replicas =
        Vec::from_iter(group_of.iter().map(|group| Replica::new(quota, groups[*group], count)));
    let exact = Replica::new(quota, 1, 1);
    let (mut random, start) = (fastrand::Rng::with_seed(seed), Instant::now());
    let phases = Vec::from_iter((0..count).map(|_| random.usize(..TICK)));
    let (mut travelling, mut recent) = (VecDeque::<(usize, usize, Message)>::new(), VecDeque::new());
    let (mut level, mut totals) = (0.0_f64, [0; 2]);
    for millis in 0..20_000 {
        let now = start + Duration::from_millis(millis as u64);
        // The most by which the admissions of any window that ends now exceed the rate.
        level = (level - f64::from(requests) / 60_000.0).max(0.0);
        while let Some((_, from, message)) = travelling.pop_front_if(|(sent, ..)| *sent + WAY <= millis) {
            let others = (0..count).filter(|to| *to != from && group_of[*to] == group_of[from]);
            others.for_each(|to| replicas[to].exchange.incoming(&message, now));
        }
        while recent.pop_front_if(|(at, _)| *at + TICK + WAY < millis).is_some() {}
        for _ in 0..(offered / 1000.0 + random.f64()) as usize {
            let to = if is_skewed && random.u8(..10) > 0 { 0 } else { random.usize(..count) };
            totals[1] += usize::from(exact.counter.take(KEY, now).is_admitted);
            if replicas[to].counter.take(KEY, now).is_admitted {
                (level, totals[0]) = (level + 1.0, totals[0] + 1);
                let under_way = recent.iter().filter(|(_, by)| *by != to).count();
                let bound = 1.05 * f64::from(burst) + under_way as f64;
                assert!(level <= bound + 1e-6, "seed {seed}, {groups:?}, at {millis} ms: {level} > {bound}");
                recent.push_back((millis, to));
            }
        }
        for from in (0..count).filter(|from| phases[*from] == millis % TICK) {
            travelling.push_back((millis, from, replicas[from].exchange.outgoing(now).expect("no overflow")));
        }
    }
    totals
}

#[test]
fn replicas_together_stay_within_the_bound_and_admit_what_one_limiter_would() {
    for (numbers, replicas, offered, is_skewed) in [
        ((100, 100), 2, 50.0, false),
        ((100, 100), 4, 50.0, true),
        ((1000, 1000), 8, 500.0, false),
        ((5, 5), 3, 20.0, false),
        ((6000, 300), 3, 400.0, true),
        ((100, 100), 3, 2000.0, false),
    ] {
        for seed in 0..3 {
            let [admitted, exact] = simulate(seed, numbers, &[replicas], offered, is_skewed);
            assert!(admitted * 100 >= exact * 95, "seed {seed}, {numbers:?}: {admitted} of {exact}");
        }
    }
}

#[test]
fn groups_that_do_not_hear_each_other_share_the_limit() {
    for groups in [&[1, 1, 1][..], &[2, 1], &[3, 2, 1]] {
        let [admitted, exact] = simulate(1, (600, 120), groups, 200.0, false);
        assert!(admitted * 100 >= exact * 95, "{groups:?}: {admitted} of {exact}");
    }
}

#[test]
fn replica_that_hears_nothing_goes_on_with_its_part_of_what_is_left() {
    let (replica, now) = (Replica::new(per_minute(90), 3, 3), Instant::now());
    replica.exchange.counters.group().set_present(3, now + Duration::from_millis(1));
    assert!((0..30).all(|_| replica.counter.take(KEY, now).is_admitted));
    assert_eq!(exhaust(&replica.counter, KEY, now + Duration::from_millis(2)), 20);
    assert_eq!(exhaust(&Replica::new(per_minute(2), 1, 3).counter, KEY, now), 1, "never less than one");
}

#[test]
fn ordinary_clients_are_not_spoken_of_and_requests_that_are_given_back_count_nowhere() {
    let [mut one, other] = [(); 2].map(|()| Replica::new(per_minute(200), 2, 2));
    let now = Instant::now();
    assert!((0..4).all(|_| one.counter.take(KEY, now).is_admitted));
    assert_eq!(one.tell(&other, now), 0);
    assert!(one.counter.take(KEY, now).is_admitted);
    assert_eq!(one.tell(&other, now), 1);
    one.counter.give_back(KEY);
    assert_eq!(one.tell(&other, now), 1);
    assert_eq!(exhaust(&other.counter, KEY, now), 196);
}

#[test]
fn joining_replica_gets_the_heaviest_levels_and_counts_nothing_twice() {
    let (mut old, new) = (Replica::new(per_minute(10), 1, 1), Replica::new(per_minute(10), 2, 2));
    let (mut random, now) = (fastrand::Rng::with_seed(1), Instant::now());
    assert!((0..3 * MAX_LEVELS).all(|_| old.counter.take(random.u64(..), now).is_admitted));
    assert!((0..6).all(|_| old.counter.take(KEY, now).is_admitted));
    old.set(2, 2);
    old.exchange.tell_levels(now);
    assert!(old.counter.take(KEY, now).is_admitted);
    assert_eq!(old.tell(&new, now), MAX_LEVELS.div_ceil(LEVEL_ROOM / 4 - HEADING));
    assert_eq!(exhaust(&new.counter, KEY, now), 3);
}

#[test]
fn keys_that_do_not_fit_wait_and_too_many_end_the_stay() {
    let [mut one, other] = [(); 2].map(|()| Replica::new(per_minute(1), 2, 2));
    let (mut random, now) = (fastrand::Rng::with_seed(1), Instant::now());
    let keys = Vec::from_iter((0..2 * MAX_TOLD_KEYS).map(|_| random.u64(..)));
    assert!(keys.iter().all(|key| one.counter.take(*key, now).is_admitted));
    assert_eq!(one.tell(&other, now), 3);
    assert!(keys.iter().all(|key| !other.counter.take(*key, now).is_admitted));

    assert!((0..=MAX_DUE_KEYS).all(|_| one.counter.take(random.u64(..), now).is_admitted));
    assert_eq!(one.exchange.outgoing(now), Err(Overflow));
    assert_eq!(Exchange::new(one.exchange.counters).outgoing(now), Ok(Message::default()));
}

#[test]
fn levels_of_a_large_group_stay_within_a_part_of_what_the_operator_relays() {
    let (mut replica, now) = (Replica::new(per_minute(10), 1, 1), Instant::now());
    let mut random = fastrand::Rng::with_seed(1);
    assert!((0..1000).all(|_| replica.counter.take(random.u64(..), now).is_admitted));
    for present in [16, 32] {
        replica.set(present, present);
        replica.exchange.tell_levels(now);
        let size = wire::encode_counts(&replica.exchange.outgoing(now).expect("no overflow")).len();
        assert!((1..=4 << 20).contains(&(size * present * present * 1000 / TICK)), "{present}: {size}");
    }
}

#[test]
fn busy_limits_leave_room_for_the_others() {
    for (busy, keys, messages) in [(8, MAX_TOLD_KEYS, 1), (LIMITS_PER_MESSAGE + 50, 20, 2)] {
        let (mut replica, now) = (Replica::new(per_minute(1), 2, 2), Instant::now());
        let mut random = fastrand::Rng::with_seed(1);
        for name in (0..busy).map(|it| format!("tenant/{it}")) {
            let counter = replica.exchange.counters.counter(&name, &limit(per_minute(1), 64), true);
            (0..keys).for_each(|_| _ = counter.take(random.u64(..), now));
        }
        assert!(replica.counter.take(KEY, now).is_admitted);
        let told = (0..messages).flat_map(|_| replica.exchange.outgoing(now).expect("no overflow").limits);
        assert_eq!(std::collections::BTreeSet::from_iter(told.map(|it| it.limit)).len(), busy + 1);
    }
}
