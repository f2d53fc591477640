//! Who gets room in the budget for bodies, and who loses it.

use futures::FutureExt as _;
use futures::future::join_all;
use tokio::time::sleep;

use super::*;

const MIB: usize = 1024 * 1024;

/// Returns a budget in which filters have so many MiB, and retries and mirrors half as many each.
fn budget(per_connection: usize, total: usize) -> Arc<BodyBudget> {
    let limits = Limits {
        buffered_per_connection: 2 * per_connection * MIB,
        buffered_total: Some(2 * total * MIB),
        ..Limits::default()
    };
    BodyBudget::new(&limits, None)
}

fn owner(client: u8, connection: u16) -> Owner {
    Owner { peer: ([192, 0, 2, client], connection).into(), port: 80, route: Party::default() }
}

fn at_once(budget: &BodyBudget, owner: Owner, size: usize) -> Option<Claim> {
    budget.for_filter(owner, size).now_or_never().flatten()
}

fn revoked(claims: &[Claim]) -> Vec<bool> {
    claims.iter().map(|claim| claim.revoked().now_or_never().is_some()).collect()
}

/// Runs `waiting` while the bodies of `claims` keep arriving.
async fn beside<T>(claims: &[Claim], waiting: impl Future<Output = T>) -> T {
    let arriving = async {
        loop {
            claims.iter().for_each(Claim::record_progress);
            sleep(STALL / 2).await;
        }
    };
    tokio::select! {
        done = waiting => done,
        never = arriving => never,
    }
}

/// Runs `waiting`, for which the claim at `index` has to be revoked, and no other. It must get no room before that one is dropped.
async fn displacing<T>(claims: &mut Vec<Claim>, index: usize, waiting: impl Future<Output = T>) -> T {
    let mut waiting = Box::pin(waiting);
    tokio::select! {
        biased;
        _ = &mut waiting => panic!("it has not waited for the memory"),
        () = async { claims[index].revoked().await; sleep(3 * PATIENCE).await } => {}
    }
    claims.remove(index);
    let done = waiting.await;
    assert!(!revoked(claims).contains(&true));
    done
}

#[test]
fn default_total_follows_a_small_memory_limit_unless_it_is_set() {
    let fits = |total, memory_limit: Option<usize>, mib: usize| {
        let limits =
            Limits { buffered_per_connection: usize::MAX, buffered_total: total, ..Limits::default() };
        let budget = BodyBudget::new(&limits, memory_limit.map(|mib| (mib * MIB) as u64));
        [mib * MIB + 1, mib * MIB].map(|size| budget.for_retry(owner(1, 1), size).is_some())
    };
    assert_eq!(fits(None, None, 64), [false, true]);
    assert_eq!(fits(None, Some(8192), 64), [false, true]);
    assert_eq!(fits(None, Some(128), 8), [false, true]);
    assert_eq!(fits(Some(400 * MIB), Some(128), 100), [false, true]);
}

#[tokio::test(start_paused = true)]
async fn bodies_larger_than_the_budget_pass_one_after_another() {
    let budget = budget(1, 1);
    let request = async |connection| {
        let _claim = budget.for_filter(owner(1, connection), 4 * MIB).await.expect("its turn");
        assert_eq!(budget.usage()[0].bytes, 4 * MIB);
        sleep(Duration::from_millis(300)).await;
    };
    join_all([1, 1, 2, 3, 3].map(request)).await;
    assert!(budget.usage().iter().all(|usage| (usage.bytes, usage.refused) == (0, 0)));
}

#[tokio::test(start_paused = true)]
async fn full_connection_holds_up_no_other() {
    let budget = budget(2, 8);
    let _held = at_once(&budget, owner(1, 1), 2 * MIB).expect("room");
    let mut waiting = Box::pin(budget.for_filter(owner(1, 1), MIB));
    assert!((&mut waiting).now_or_never().is_none());
    assert!(at_once(&budget, owner(1, 2), 2 * MIB).is_some());
}

#[tokio::test(start_paused = true)]
async fn equal_clients_do_not_displace_each_other() {
    let budget = budget(4, 8);
    let held = [1, 2].map(|client| at_once(&budget, owner(client, 1), 4 * MIB).expect("room"));
    let began = Instant::now();
    assert!(beside(&held, budget.for_filter(owner(3, 1), 3 * MIB)).await.is_none());
    assert_eq!(began.elapsed().as_secs(), Limits::default().buffer_wait.as_secs());
    assert_eq!((revoked(&held), budget.usage()[0].refused), (vec![false, false], 1));
}

#[tokio::test(start_paused = true)]
async fn client_that_holds_most_makes_room_for_another() {
    let budget = budget(4, 16);
    let owners = [owner(2, 1), owner(1, 1), owner(1, 2), owner(1, 3)];
    let mut held = Vec::from(owners.map(|owner| at_once(&budget, owner, 4 * MIB).expect("room")));
    // Its further requests have waited longer, and get nothing.
    let mut greedy = Box::pin(budget.for_filter(owner(1, 4), 4 * MIB));
    assert!((&mut greedy).now_or_never().is_none());
    let began = Instant::now();
    let granted = displacing(&mut held, 3, budget.for_filter(owner(3, 1), 4 * MIB)).await;
    assert!(granted.is_some() && began.elapsed() < STALL);
    assert!(greedy.now_or_never().is_none());
}

#[tokio::test(start_paused = true)]
async fn stalled_body_makes_room_and_a_complete_one_does_not() {
    for (total, waiting) in [(8, owner(2, 1)), (100, owner(1, 1))] {
        let budget = budget(8, total);
        let mut held = Vec::from([(); 2].map(|()| at_once(&budget, owner(1, 1), 4 * MIB).expect("room")));
        held[1].record_end();
        sleep(10 * STALL).await;
        assert_eq!(revoked(&held), [false, false], "nobody waits");
        let stalled = held.remove(0);
        let freed = timeout(STALL, async move { stalled.revoked().await });
        let (granted, freed) = tokio::join!(budget.for_filter(waiting, 4 * MIB), freed);
        assert!(granted.is_some() && freed.is_ok());
        assert_eq!(revoked(&held), [false]);
    }
}

#[tokio::test(start_paused = true)]
async fn number_of_waiting_requests_is_limited_at_the_cost_of_the_greediest() {
    let budget = budget(1, 1);
    let _held = at_once(&budget, owner(1, 1), MIB).expect("room");
    let mut waiting: Vec<_> = (0..32).map(|_| Box::pin(budget.for_filter(owner(1, 1), MIB))).collect();
    assert!(waiting.iter_mut().all(|it| it.now_or_never().is_none()));
    assert!(matches!(budget.for_filter(owner(1, 1), MIB).now_or_never(), Some(None)));
    assert!(budget.for_filter(owner(2, 1), MIB).now_or_never().is_none(), "another client may wait");
    assert!(matches!(waiting.pop().and_then(|it| it.now_or_never()), Some(None)));
}

#[test]
fn one_client_leaves_room_for_the_retries_of_others() {
    let budget = budget(4, 16);
    let take = |client, connection| budget.for_retry(owner(client, connection), MIB);
    let of_connection: Vec<_> = (0..10).filter_map(|_| take(1, 0)).collect();
    let of_others: Vec<_> = (1..10).filter_map(|connection| take(1, connection)).collect();
    assert_eq!((of_connection.len(), of_others.len()), (2, 2));
    assert!(take(2, 1).is_some());
}

#[tokio::test(start_paused = true)]
async fn queue_that_has_stood_still_longest_makes_room() {
    let budget = budget(8, 100);
    let queues = [owner(2, 1), owner(1, 1), owner(1, 1), owner(1, 1)].map(|it| budget.for_mirror(it));
    for queue in &queues[..3] {
        assert!(queue.grow(2 * MIB));
        sleep(Duration::from_millis(10)).await;
    }
    queues[1].shrink(1);
    assert!(queues[3].grow(MIB));
    assert_eq!(revoked(&queues), [false, false, true, false]);
    assert!(!queues[3].grow(4 * MIB), "it could never fit");
    assert_eq!(revoked(&queues), [false, false, true, true]);
}

#[tokio::test(start_paused = true)]
async fn shedding_revokes_the_largest_claims() {
    let budget = budget(8, 8);
    let held = [1, 5, 2].map(|mib| at_once(&budget, owner(1, 1), mib * MIB).expect("room"));
    let mut waiting = Box::pin(budget.for_filter(owner(2, 1), MIB));
    assert!((&mut waiting).now_or_never().is_none());
    budget.shed();
    assert_eq!(revoked(&held), [false, true, false]);
    assert!(waiting.await.is_none());
}

#[tokio::test(start_paused = true)]
async fn growing_bodies_all_finish_and_at_most_one_exceeds_the_share() {
    for seed in 0..50 {
        let (budget, mut random) = (budget(4, 16), fastrand::Rng::with_seed(seed));
        let upload = async |owner, mib: usize, pause, is_for_filter| {
            let mut claim = None;
            for size in (1..=4 * mib).map(|step| step * MIB / 4) {
                sleep(Duration::from_millis(pause)).await;
                claim = match claim {
                    None if is_for_filter => budget.for_filter(owner, mib * MIB).await,
                    held if is_for_filter => held,
                    held => budget.for_buffer(owner, held, size, 7 * MIB).await,
                };
                assert!(claim.is_some() && budget.usage()[0].bytes <= (12 + 7) * MIB, "seed {seed}");
            }
        };
        let uploads = (0..16).map(|number| {
            upload(
                owner(random.u8(..2), random.u16(..4)),
                random.usize(1..=7),
                random.u64(1..3),
                number % 5 == 0,
            )
        });
        join_all(uploads).await;
        assert_eq!((budget.usage()[0].bytes, budget.usage()[0].refused), (0, 0), "seed {seed}");
    }
}

#[tokio::test(start_paused = true)]
async fn body_that_waits_to_grow_is_not_stalled_and_takes_the_room_of_one_that_is() {
    let budget = budget(8, 8);
    let grow = |client, held, mib: usize| budget.for_buffer(owner(client, 1), held, mib * MIB, 8 * MIB);
    let (first, second) = (grow(1, None, 3).await, grow(2, None, 3).await);
    let mut stalled = vec![grow(3, None, 4).await.expect("room")];
    let began = Instant::now();
    let grown =
        displacing(&mut stalled, 0, async { tokio::join!(grow(1, first, 4), grow(2, second, 4)) }).await;
    assert!(grown.0.is_some() && grown.1.is_some() && began.elapsed() >= STALL);
    assert_eq!(budget.usage()[0].bytes, 8 * MIB);
}

#[test]
fn copy_for_a_retry_that_is_alone_may_exceed_the_limit_of_its_connection() {
    let budget = budget(16, 128);
    let copies = [9 * MIB, 1].map(|size| budget.for_retry(owner(1, 1), size));
    assert_eq!(copies.map(|copy| copy.is_some()), [true, false]);
}

#[tokio::test(start_paused = true)]
async fn small_upload_does_not_wait_for_large_ones_and_a_short_pause_loses_none() {
    let budget = budget(16, 128);
    let grow = |client, size| budget.for_buffer(owner(client, 1), None, size, 50 * MIB);
    let large =
        Vec::from_iter(join_all([1, 2, 3].map(|client| grow(client, 35 * MIB))).await.into_iter().flatten());
    let began = Instant::now();
    assert!(grow(4, MIB / 8).await.is_some() && began.elapsed().is_zero());
    assert!(timeout(3 * STALL, grow(5, 35 * MIB)).await.is_err());
    assert_eq!(revoked(&large), [false; 3]);
}

#[test]
fn one_route_leaves_room_for_the_retries_of_others() {
    let budget = budget(4, 16);
    let copies = Vec::from_iter((0..10).filter_map(|client| budget.for_retry(owner(client, 1), MIB)));
    assert_eq!(copies.len(), 6);
    assert!(budget.for_retry(Owner { route: Party::named("other"), ..owner(20, 1) }, MIB).is_some());
}

#[test]
fn spool_stays_clear_of_evictions() {
    let budget = budget(8, 8);
    let largest = |size, free, limit| budget.fit_spool_to(Volume { size, free, limit }) as u64;
    assert_eq!([0, 150, 180, 900].map(|free| largest(1000, free, None)), [0, 0, 10, 250]);
    assert_eq!([300, 3000].map(|limit| largest(1000, 900, Some(limit))), [100, 250]);
    assert_eq!(largest(u64::MAX, u64::MAX, None), MAX_SPOOLED_BODY);
}

#[tokio::test(start_paused = true)]
async fn client_that_fills_the_spool_loses_its_room_to_another() {
    let budget = budget(8, 8);
    let total = budget.fit_spool_to(Volume { size: 1 << 30, free: 1 << 30, limit: Some(300 << 20) });
    let greedy = budget.for_spool(owner(1, 1), None, total, total).await.expect("room");
    greedy.record_end();
    let mut held = vec![greedy];
    assert!(displacing(&mut held, 0, budget.for_spool(owner(2, 1), None, 2 * MIB, total)).await.is_some());
    assert_eq!(budget.usage()[0].bytes, 0, "files take no memory");
}
