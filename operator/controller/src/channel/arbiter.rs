//! Elects one data plane for each refresh of a login session, and keeps its sealed result for the others (design/access.md).
//!
//! Every replica does this, leader or not. A namespace's Gateways share one ledger of elections, as they can share sessions.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use postern_common::TokenBucket;
use postern_config::ObjectKey;
use postern_config::ledger::Ledger;
use postern_config::wire::{Bid, Ruling};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep};
use tonic::{Status, Streaming};

use crate::sync::lock;

/// Maximum size in bytes of the login refresh records (ledgers) of all namespaces. At the limit, the largest loses entries.
const MAX_TOTAL_SIZE: usize = 32 * 1024 * 1024;
/// Maximum bytes of login refresh results that one data plane's stream carries in a second. Its further requests wait.
const MAX_BYTES_PER_SECOND: u64 = 4 * 1024 * 1024;
/// The minimum size in bytes that a data plane's request (bid) to refresh a login session counts as.
const LEAST_SIZE: usize = 1024;
/// How often expired login refreshes are removed from the records of namespaces whose data planes send no requests.
const SWEEP_INTERVAL: Duration = Duration::from_secs(60);

/// Elects the data plane that refreshes each login session, for all namespaces.
pub struct Arbiter {
    rank: u64,
    began: Instant,
    ledgers: Mutex<Ledgers>,
}

#[derive(Default)]
struct Ledgers {
    by_namespace: HashMap<String, Ledger>,
    /// The size in bytes of the login refresh records of all namespaces.
    size: usize,
    next_sweep: Duration,
}

impl Arbiter {
    /// Creates an arbiter without leases or results.
    pub fn new() -> Arc<Self> {
        Arc::new(Self { rank: fastrand::u64(..), began: Instant::now(), ledgers: Mutex::default() })
    }

    /// Responds to the requests (bids) of a Gateway's data plane to refresh login sessions, until either stream ends.
    pub async fn serve(
        self: Arc<Self>,
        gateway: ObjectKey,
        mut bids: Streaming<Bid>,
        rulings: mpsc::Sender<Result<Ruling, Status>>,
    ) {
        let per_byte = Duration::from_nanos(1_000_000_000_u64.div_ceil(MAX_BYTES_PER_SECOND));
        let mut bytes = TokenBucket::new(MAX_BYTES_PER_SECOND, per_byte, Instant::now().into_std());
        let mut ruling = Ruling { rank: self.rank, ..Ruling::default() };
        while rulings.send(Ok(ruling)).await.is_ok() {
            let Ok(Some(bid)) = bids.message().await else { return };
            ruling = lock(&self.ledgers).rule(&gateway.namespace, &bid, self.began.elapsed());
            let now = Instant::now().into_std();
            bytes.refill(now);
            bytes.spend(LEAST_SIZE.max(bid.result.len() + ruling.result.len()) as u64);
            if bytes.tokens() < 0 {
                sleep(bytes.wait(now)).await;
            }
        }
    }
}

impl Ledgers {
    fn rule(&mut self, namespace: &str, bid: &Bid, now: Duration) -> Ruling {
        if now >= self.next_sweep {
            self.by_namespace.values_mut().for_each(|ledger| ledger.expire(now));
            self.by_namespace.retain(|_, ledger| ledger.size() > 0);
            self.size = self.by_namespace.values().map(Ledger::size).sum();
            self.next_sweep = now + SWEEP_INTERVAL;
        }
        let ledger = self.by_namespace.entry(namespace.into()).or_default();
        self.size -= ledger.size();
        let ruling = ledger.rule(bid, now);
        self.size += ledger.size();
        while self.size > MAX_TOTAL_SIZE
            && let Some(largest) = self.by_namespace.values_mut().max_by_key(|ledger| ledger.size())
        {
            self.size -= largest.size();
            largest.evict(now);
            self.size += largest.size();
        }
        ruling
    }
}

#[cfg(test)]
mod tests {
    use postern_config::ledger::MAX_RESULT_SIZE;
    use postern_config::wire::Step;

    use super::*;

    #[test]
    fn namespaces_neither_read_nor_displace_the_results_of_a_smaller_one() {
        let (mut ledgers, result) = (Ledgers::default(), vec![7; MAX_RESULT_SIZE].into());
        let finish = Bid { step: Step::Finish.into(), result, keep_seconds: 10, ..Bid::default() };
        ledgers.rule("calm", &finish, Duration::ZERO);
        for session in 1..1000 {
            ledgers.rule(
                &format!("loud-{}", session % 6),
                &Bid { session, ..finish.clone() },
                Duration::ZERO,
            );
            assert!(ledgers.by_namespace.values().map(Ledger::size).sum::<usize>() <= MAX_TOTAL_SIZE);
        }
        let acquire = Bid { step: Step::Acquire.into(), ..Bid::default() };
        let sizes = ["calm", "loud-0"].map(|name| ledgers.rule(name, &acquire, Duration::ZERO).result.len());
        assert_eq!(sizes, [MAX_RESULT_SIZE, 0]);
        ledgers.rule("calm", &Bid::default(), SWEEP_INTERVAL);
        assert_eq!((ledgers.size, ledgers.by_namespace.len()), (0, 1));
    }
}
