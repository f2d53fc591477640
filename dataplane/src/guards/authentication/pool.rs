//! Runs slow password hashes on threads of their own, and remembers the verdicts.
//!
//! Each htpasswd file has its own queue, and the file that has had the least time goes next. So wrong passwords for one policy
//! neither fill the queue of another nor take its share of the time.

use std::collections::{HashMap, VecDeque};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use aws_lc_rs::hmac;
use aws_lc_rs::rand::SystemRandom;
use postern_common::lock;
use quick_cache::sync::Cache;
use tokio::sync::watch;

use crate::codec::fault::Fault;

/// The most threads. There is one for every two cores.
const MAX_THREADS: usize = 4;
/// The most different credentials that wait for one file.
const MAX_WAITING: usize = 64;
/// How long a request waits for its verdict.
const VERDICT_TIMEOUT: Duration = Duration::from_secs(10);
/// The most right credentials that are remembered.
const MAX_RIGHT: usize = 10_000;
/// The most wrong credentials that are remembered. They are kept apart, so that guesses do not displace the right ones.
const MAX_WRONG: usize = 1_000;

/// Identifies a verification or a file.
type Key = [u8; 32];

/// The verdicts and the queues.
pub(super) struct Pool {
    secret: hmac::Key,
    right: Cache<Key, ()>,
    wrong: Cache<Key, ()>,
    queues: Mutex<Queues>,
    has_work: Condvar,
}

#[derive(Default)]
struct Queues {
    files: HashMap<Key, Queue>,
    /// The verifications that wait or run. Each request for one holds a receiver.
    open: HashMap<Key, watch::Sender<Option<bool>>>,
    /// The `spent` of the queue that was served last. No queue starts below it, so being idle saves up no time.
    clock: Duration,
}

#[derive(Default)]
struct Queue {
    jobs: VecDeque<Job>,
    spent: Duration,
}

struct Job {
    key: Key,
    work: Box<dyn FnOnce() -> bool + Send>,
}

impl Pool {
    /// Returns the pool of the process, which outlives configurations. The first call that succeeds starts its threads.
    pub(super) fn shared() -> Result<&'static Self, String> {
        static SHARED: OnceLock<Arc<Pool>> = OnceLock::new();
        static STARTING: Mutex<()> = Mutex::new(());
        let _starting = STARTING.lock();
        if let Some(pool) = SHARED.get() {
            return Ok(pool);
        }
        let pool = Arc::new(Self::new()?);
        let start = || {
            let pool = pool.clone();
            thread::Builder::new().name("postern-hashes".into()).spawn(move || pool.serve())
        };
        start().map_err(|error| format!("cannot start a thread for password hashes: {error}"))?;
        // One thread is enough to go on with.
        let cores = thread::available_parallelism().map_or(1, usize::from);
        (1..MAX_THREADS.min(cores / 2)).for_each(|_| drop(start()));
        Ok(SHARED.get_or_init(|| pool))
    }

    fn new() -> Result<Self, String> {
        let secret = hmac::Key::generate(hmac::HMAC_SHA256, &SystemRandom::new());
        Ok(Self {
            secret: secret.map_err(|_| "the system provides no random numbers")?,
            right: Cache::new(MAX_RIGHT),
            wrong: Cache::new(MAX_WRONG),
            queues: Mutex::default(),
            has_work: Condvar::new(),
        })
    }

    /// Returns the key of a verification, so that no password has to be kept.
    pub(super) fn key(&self, parts: &[&[u8]]) -> Key {
        let mut context = hmac::Context::with_key(&self.secret);
        for part in parts {
            context.update(&part.len().to_le_bytes());
            context.update(part);
        }
        let tag = context.sign();
        std::array::from_fn(|at| tag.as_ref()[at])
    }

    /// Returns the verdict of an earlier verification.
    pub(super) fn verdict(&self, key: &Key) -> Option<bool> {
        self.right.get(key).map(|()| true).or_else(|| self.wrong.get(key).map(|()| false))
    }

    /// Returns the result of `work`, or of the work that is already under way for `key`. Fails if too much else is waiting.
    pub(super) async fn verify(
        &self,
        file: Key,
        key: Key,
        work: impl FnOnce() -> bool + Send + 'static,
    ) -> Result<bool, Fault> {
        let fault = |cause: &str| Fault::Authorization(cause.into());
        let submitted = self.submit(file, Job { key, work: Box::new(work) });
        let mut verdict = submitted.ok_or_else(|| fault("too many passwords are waiting to be verified"))?;
        match tokio::time::timeout(VERDICT_TIMEOUT, verdict.wait_for(Option::is_some)).await {
            Ok(Ok(verdict)) => Ok(*verdict == Some(true)),
            _ => Err(fault("the password was not verified in time")),
        }
    }

    fn submit(&self, file: Key, job: Job) -> Option<watch::Receiver<Option<bool>>> {
        let mut queues = self.lock();
        let Queues { files, open, clock } = &mut *queues;
        if let Some(verdict) = open.get(&job.key) {
            return Some(verdict.subscribe());
        }
        let queue = files.entry(file).or_default();
        if queue.jobs.len() >= MAX_WAITING {
            queue.jobs.retain(|job| keep_if_awaited(open, &job.key));
        }
        if queue.jobs.len() >= MAX_WAITING {
            return None;
        }
        let (sender, receiver) = watch::channel(None);
        open.insert(job.key, sender);
        queue.spent = queue.spent.max(*clock);
        queue.jobs.push_back(job);
        self.has_work.notify_one();
        Some(receiver)
    }

    fn serve(&self) {
        let mut queues = self.lock();
        loop {
            queues = match queues.next() {
                Some((file, job)) => {
                    drop(queues);
                    self.run(file, job);
                    self.lock()
                }
                None => self.has_work.wait(queues).unwrap_or_else(PoisonError::into_inner),
            };
        }
    }

    fn run(&self, file: Key, Job { key, work }: Job) {
        let start = Instant::now();
        let is_right = catch_unwind(AssertUnwindSafe(work)).unwrap_or(false);
        if is_right { &self.right } else { &self.wrong }.insert(key, ());
        let mut queues = self.lock();
        let spent = queues.clock;
        queues.files.entry(file).or_insert(Queue { spent, ..Queue::default() }).spent += start.elapsed();
        let verdict = queues.open.remove(&key);
        drop(queues);
        if let Some(verdict) = verdict {
            verdict.send_replace(Some(is_right));
        }
    }

    fn lock(&self) -> MutexGuard<'_, Queues> {
        lock(&self.queues)
    }
}

impl Queues {
    /// Takes the next job that a request still waits for.
    fn next(&mut self) -> Option<(Key, Job)> {
        loop {
            self.files.retain(|_, queue| !queue.jobs.is_empty() || queue.spent > self.clock);
            let waiting = self.files.iter_mut().filter(|(_, queue)| !queue.jobs.is_empty());
            let Some((file, queue)) = waiting.min_by_key(|(_, queue)| queue.spent) else {
                self.files.clear();
                return None;
            };
            self.clock = self.clock.max(queue.spent);
            let job = queue.jobs.pop_front()?;
            if keep_if_awaited(&mut self.open, &job.key) {
                return Some((*file, job));
            }
        }
    }
}

/// Returns whether a request waits for a verification, and forgets the verification if not.
fn keep_if_awaited(open: &mut HashMap<Key, watch::Sender<Option<bool>>>, key: &Key) -> bool {
    let is_awaited = open.get(key).is_some_and(|verdict| !verdict.is_closed());
    if !is_awaited {
        open.remove(key);
    }
    is_awaited
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: Key = [0; 32];
    const OTHER_FILE: Key = [1; 32];

    fn job(number: usize) -> Job {
        Job { key: [number as u8; 32], work: Box::new(move || number.is_multiple_of(2)) }
    }

    /// Runs all jobs, and returns their numbers in order.
    fn drain(pool: &Pool) -> Vec<u8> {
        let next = || pool.lock().next();
        let run = |(file, job): (Key, Job)| {
            let number = job.key[0];
            pool.run(file, job);
            number
        };
        std::iter::from_fn(next).map(run).collect()
    }

    #[test]
    fn requests_with_one_credential_share_a_verification_that_is_remembered() {
        let pool = Pool::new().unwrap();
        let waiting = Vec::from_iter((0..4 * MAX_WAITING).map(|it| pool.submit(FILE, job(it % 2)).unwrap()));
        assert_eq!(drain(&pool), [0, 1]);
        for (at, verdict) in waiting.iter().enumerate() {
            assert_eq!(*verdict.borrow(), Some(at % 2 == 0));
        }
        assert_eq!([0, 1, 2].map(|it| pool.verdict(&job(it).key)), [Some(true), Some(false), None]);
        assert!(pool.lock().open.is_empty() && pool.lock().files.is_empty());
    }

    #[tokio::test(start_paused = true)]
    async fn full_queue_refuses_only_its_own_file_and_waiting_ends() {
        let pool = Pool::new().unwrap();
        let _waiting = Vec::from_iter((0..MAX_WAITING).map(|it| pool.submit(FILE, job(it)).unwrap()));
        for (file, cause) in [(FILE, "too many passwords"), (OTHER_FILE, "not verified in time")] {
            let fault = pool.verify(file, [200; 32], || true).await.unwrap_err();
            assert_eq!(fault.status().unwrap(), 503);
            assert!(fault.cause().unwrap().contains(cause), "{fault:?}");
        }
    }

    #[test]
    fn work_of_departed_clients_makes_room_and_is_not_done() {
        let pool = Pool::new().unwrap();
        let _first = pool.submit(FILE, job(0));
        (1..3 * MAX_WAITING).for_each(|it| drop(pool.submit(FILE, job(it)).unwrap()));
        let _last = pool.submit(FILE, job(250));
        assert_eq!(drain(&pool), [0, 250]);
        assert!(pool.lock().open.is_empty());
    }

    #[test]
    fn file_that_has_had_less_time_goes_first() {
        let pool = Pool::new().unwrap();
        let _costly = [0, 1].map(|it| pool.submit(FILE, job(it)));
        let (file, first) = pool.lock().next().unwrap();
        let _cheap = [10, 11, 12].map(|it| pool.submit(OTHER_FILE, job(it)));
        pool.run(file, first);
        pool.lock().files.get_mut(&FILE).unwrap().spent += Duration::from_secs(3600);
        assert_eq!(drain(&pool), [10, 11, 12, 1]);
    }
}
