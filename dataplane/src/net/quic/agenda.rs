//! The connections of an endpoint that may have something to send.

use std::sync::Mutex;
use std::task::Context;

use futures::task::AtomicWaker;
use postern_common::lock;
use quinn_proto::ConnectionHandle;

/// The work of an endpoint's task. It runs after the tasks that were ready before it, so their writes share packets.
#[derive(Default)]
pub(crate) struct Agenda {
    due: Mutex<Vec<ConnectionHandle>>,
    endpoint: AtomicWaker,
}

impl Agenda {
    /// Queues a connection, and wakes the endpoint.
    pub(crate) fn add(&self, connection: ConnectionHandle) {
        lock(&self.due).push(connection);
        self.endpoint.wake();
    }

    /// Moves the queued connections into `due`, and has the task woken for the next one.
    pub(crate) fn take(&self, cx: &Context<'_>, due: &mut impl Extend<ConnectionHandle>) {
        self.endpoint.register(cx.waker());
        due.extend(lock(&self.due).drain(..));
    }
}
