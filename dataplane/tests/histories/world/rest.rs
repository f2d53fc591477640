//! Finds out when everything that a step has set in motion has happened, however long that takes.
//!
//! On loopback, a write wakes its reader before it returns. So if all threads of the data plane sleep, no task of the test is
//! ready, and none of those threads has run in the meantime, only a timer or the next step can change anything.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::{self, File};
use std::future::poll_fn;
use std::os::unix::fs::FileExt;
use std::time::Duration;

use memchr::memmem;
use tokio::task::{JoinHandle, spawn_local, yield_now};

thread_local! {
    /// How often the tasks of clients and pods have been polled.
    static POLLS: Cell<u64> = const { Cell::new(0) };
}

/// Starts a task of a client or a pod.
pub fn spawn(task: impl Future + 'static) -> JoinHandle<()> {
    let mut task = Box::pin(task);
    spawn_local(poll_fn(move |context| {
        POLLS.set(POLLS.get() + 1);
        task.as_mut().poll(context).map(drop)
    }))
}

/// Lets hyper start its tasks with [`spawn`].
#[derive(Clone, Copy)]
pub struct Executor;

impl<F: Future + 'static> hyper::rt::Executor<F> for Executor {
    fn execute(&self, task: F) {
        spawn(task);
    }
}

/// The threads of this process by their ID, with the `status` files of those that can affect a request.
#[derive(Default)]
pub struct Threads(BTreeMap<OsString, Option<File>>);

impl Threads {
    /// Adds the threads that have been started since the last call.
    pub fn update(&mut self) {
        for entry in fs::read_dir("/proc/self/task").expect("Linux").flatten() {
            self.0.entry(entry.file_name()).or_insert_with_key(|id| {
                let is_irrelevant = fs::read_link("/proc/thread-self").expect("Linux").ends_with(id)
                    || *id == *std::process::id().to_string()
                    || fs::read(entry.path().join("comm")).ok()?.starts_with(b"postern-access");
                File::open(entry.path().join("status")).ok().filter(|_| !is_irrelevant)
            });
        }
    }

    /// Waits until nothing runs anymore.
    pub async fn rest(&self) {
        for round in 0.. {
            let polls = POLLS.get();
            // This only saves the CPU time of looking too early.
            tokio::time::sleep(Duration::from_millis(3 << round.min(3))).await;
            let is_quiet = POLLS.get() == polls && !super::quic::is_busy();
            let Some(before) = is_quiet.then(|| self.switches()).flatten() else { continue };
            // The runtime looks at its sockets, and then runs the tasks that they have woken.
            yield_now().await;
            yield_now().await;
            if POLLS.get() == polls && self.switches() == Some(before) {
                return;
            }
        }
    }

    /// Returns the counts of context switches as text; `None` unless all threads sleep.
    fn switches(&self) -> Option<Vec<u8>> {
        let (mut counts, mut buffer) = (Vec::new(), [0; 8192]);
        for file in self.0.values().flatten() {
            // The thread may have ended.
            let Ok(length) = file.read_at(&mut buffer, 0) else { continue };
            let status = &buffer[..length];
            memmem::find(&status[..64], b"State:\tS")?;
            counts.extend_from_slice(&status[memmem::rfind(status, b"\nvoluntary").expect("the counts")..]);
        }
        Some(counts)
    }
}
