//! Queues for the messages of `serve`, so that a reader of the log that stalls stops no reload, renewal or request.

use std::collections::VecDeque;
use std::io::{self, Write};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Condvar, Mutex, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use postern_common::lock;

/// The bytes that may wait for each output.
const MAX_QUEUED: usize = 4 << 20;
/// A reader of the output counts as stalled if it takes longer than this for one message.
const PATIENCE: Duration = Duration::from_millis(250);
/// The longest wait for a reader that is only slow.
const LONGEST_FLUSH: Duration = Duration::from_secs(1);
/// The longest wait, before the process exits, for the last error message to be read from standard error.
const LAST_WAIT: Duration = Duration::from_secs(5);

static STDOUT: Queue = Queue::new();
static STDERR: Queue = Queue::new();
static IS_STARTED: AtomicBool = AtomicBool::new(false);

struct Queue {
    state: Mutex<State>,
    filled: Condvar,
}

struct State {
    messages: VecDeque<Vec<u8>>,
    /// The bytes of the queued messages, and of the message that is being written.
    size: usize,
    /// The messages that had no room, since the queue was last empty.
    dropped: usize,
    writing_since: Option<Instant>,
}

/// Standard error, which is written through a queue after `start` was called. Each write is one message.
pub struct Stderr;

/// Starts the threads that write. From then on, the process has to [`flush`] before it ends.
pub fn start() -> io::Result<()> {
    thread::Builder::new().name("postern-stdout".into()).spawn(|| STDOUT.write_to(anstream::stdout()))?;
    thread::Builder::new().name("postern-stderr".into()).spawn(|| STDERR.write_to(anstream::stderr()))?;
    IS_STARTED.store(true, Relaxed);
    Ok(())
}

/// Writes to standard output. While the readers of both outputs keep up, the text stays in order with standard error.
pub fn stdout(text: &str) {
    STDERR.flush();
    STDOUT.push(text.as_bytes());
    STDOUT.flush();
}

/// Waits until all messages are written, but not for a reader that has stalled.
pub fn flush() {
    STDOUT.flush();
    STDERR.flush();
}

/// Waits a few seconds for standard error even if its reader pauses, because the last message says why the process ends.
pub fn await_reader() {
    let began = Instant::now();
    while lock(&STDERR.state).size > 0 && began.elapsed() < LAST_WAIT {
        thread::sleep(Duration::from_millis(1));
    }
}

impl Write for Stderr {
    fn write(&mut self, message: &[u8]) -> io::Result<usize> {
        if IS_STARTED.load(Relaxed) {
            STDERR.push(message);
        } else {
            anstream::stderr().lock().write_all(message)?;
        }
        Ok(message.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Queue {
    const fn new() -> Self {
        let state = State { messages: VecDeque::new(), size: 0, dropped: 0, writing_since: None };
        Self { state: Mutex::new(state), filled: Condvar::new() }
    }

    fn push(&self, message: &[u8]) {
        let mut state = lock(&self.state);
        if state.size >= MAX_QUEUED {
            state.dropped += 1;
            return;
        }
        state.size += message.len();
        state.messages.push_back(message.to_vec());
        self.filled.notify_one();
    }

    fn flush(&self) {
        let began = Instant::now();
        let is_moving = |state: &State| {
            state.size > 0 && state.writing_since.is_none_or(|since| since.elapsed() < PATIENCE)
        };
        while is_moving(&lock(&self.state)) && began.elapsed() < LONGEST_FLUSH {
            thread::sleep(Duration::from_millis(1));
        }
    }

    fn write_to(&self, mut output: impl Write) {
        loop {
            let waited = self.filled.wait_while(lock(&self.state), |state| state.messages.is_empty());
            let mut state = waited.unwrap_or_else(PoisonError::into_inner);
            let message = state.messages.pop_front().unwrap_or_default();
            state.writing_since = Some(Instant::now());
            drop(state);
            // Serving goes on if the output is closed.
            let _ = output.write_all(&message).and_then(|()| output.flush());
            let mut state = lock(&self.state);
            (state.size, state.writing_since) = (state.size - message.len(), None);
            let dropped = if state.size == 0 { std::mem::take(&mut state.dropped) } else { 0 };
            drop(state);
            if dropped > 0 {
                let fact = format!("{dropped} messages were dropped, because the log was not read in time");
                STDERR.push(format!("{}\n", super::as_warning(fact)).as_bytes());
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn queue_without_a_reader_is_bounded() {
        let queue = Queue::new();
        (0..10).for_each(|_| queue.push(&vec![b'x'; MAX_QUEUED / 4]));
        let state = lock(&queue.state);
        assert_eq!((state.size, state.dropped), (MAX_QUEUED, 6));
    }
}
