//! Runs writes in rounds. A round does not wait for slow writes, so that one namespace with a slow admission
//! webhook delays no other.

use std::time::Duration;

use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use futures::{FutureExt, StreamExt};
use tokio::time::{Instant, timeout_at};

use crate::object::ObjectRef;
use crate::queue::FairQueue;

/// How long a round waits for results.
const ROUND: Duration = Duration::from_secs(1);

/// Jobs by the object that they are for, each with a result `T`.
pub struct Jobs<T> {
    /// What waits or is under way.
    pub queue: FairQueue<BoxFuture<'static, T>>,
    under_way: FuturesUnordered<BoxFuture<'static, (ObjectRef, T)>>,
    /// Results that came after their round.
    late: Vec<(ObjectRef, T)>,
}

impl<T> Default for Jobs<T> {
    fn default() -> Self {
        Self { queue: FairQueue::default(), under_way: FuturesUnordered::new(), late: Vec::new() }
    }
}

impl<T: 'static> Jobs<T> {
    /// Returns what comes of the jobs within a round. What takes longer is in the results of a later one.
    pub async fn results(&mut self) -> Vec<(ObjectRef, T)> {
        let end = Instant::now() + ROUND;
        let mut all = std::mem::take(&mut self.late);
        all.iter().for_each(|(name, _)| self.queue.finish(name));
        loop {
            while let Some((name, job)) = self.queue.pop() {
                self.under_way.push(job.map(|result| (name, result)).boxed());
            }
            let Ok(Some((name, result))) = timeout_at(end, self.under_way.next()).await else { return all };
            self.queue.finish(&name);
            all.push((name, result));
        }
    }

    /// Resolves when a job has ended after its round, and keeps its result for the next. Cancel safe.
    pub async fn ended_late(&mut self) {
        match self.under_way.next().await {
            Some(late) => self.late.push(late),
            None => std::future::pending().await,
        }
    }

    /// Returns whether a job has outlasted its round.
    pub fn is_busy(&self) -> bool {
        !self.under_way.is_empty()
    }
}
