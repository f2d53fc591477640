//! The state of a QUIC connection: quinn's state machine, and the tasks that wait for its events.

use std::cmp::Reverse;
use std::collections::{BinaryHeap, HashMap};
use std::net::SocketAddr;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::Instant;

use bytes::Bytes;
use foldhash::fast::RandomState;
use quinn_proto::{
    ConnectionError, ConnectionEvent, ConnectionHandle, Dir, Event, StreamEvent, StreamId, Transmit,
};

use super::path::Path;
use super::{Agenda, Closed, Windows, stream_credit, var_int};
use crate::net::Permit;

/// What the endpoint and the handles of a connection share.
pub(crate) struct Machine {
    pub(crate) quinn: quinn_proto::Connection,
    /// Why the connection has ended, unless the gateway has closed it.
    pub(crate) error: Option<ConnectionError>,
    pub(super) closed: Option<Closed>,
    /// The code and the reason of a close that waits for the last writes to be sent.
    farewell: Option<(u64, Bytes)>,
    pub(super) path: Path,
    /// The requests that wait for the validation of an address.
    pub(super) path_waiters: Vec<Waker>,
    pub(super) last_delivery: Option<tokio::time::Instant>,
    pub(super) windows: Windows,
    /// By direction.
    pub(super) acceptors: [Waiter; 2],
    pub(super) opener: Waiter,
    pub(super) closer: Waiter,
    pub(super) readers: HashMap<StreamId, Waiter, RandomState>,
    /// One for each `SendStream`.
    pub(super) writers: HashMap<StreamId, Writer, RandomState>,
    /// The blocked writers for which there has been room, by the turn in which they have written last.
    writable: BinaryHeap<Reverse<(u64, StreamId)>>,
    /// Whether the endpoint's next turn wakes one of them. One for each datagram and each write would mostly find no room.
    pub(super) may_have_room: bool,
    /// How many writes have made progress.
    pub(super) turns: u64,
    /// How many bidirectional streams were accepted.
    accepted: u64,
    /// How many of our unidirectional streams have not ended.
    pub(super) own_streams: usize,
    agenda: Arc<Agenda>,
    handle: ConnectionHandle,
    is_queued: bool,
    _permit: Permit,
}

/// A task that waits, if there is one.
#[derive(Default)]
pub(super) struct Waiter(Option<Waker>);

/// The sender of a stream.
#[derive(Default)]
pub(super) struct Writer {
    pub(super) waiter: Waiter,
    /// The code of the client's STOP_SENDING.
    pub(super) stopped: Option<u64>,
    /// The turn in which it has written last.
    pub(super) turn: u64,
    /// Whether its last write has found no room.
    pub(super) is_blocked: bool,
    /// Whether it is in [`Machine::writable`].
    is_listed: bool,
}

impl Machine {
    /// Wraps a new connection, which holds `permit` for as long as it has memory.
    pub(crate) fn new(
        (handle, quinn): (ConnectionHandle, quinn_proto::Connection),
        agenda: Arc<Agenda>,
        windows: Windows,
        permit: Permit,
    ) -> Self {
        agenda.add(handle);
        Self {
            path: Path::new(quinn.remote_address()),
            quinn,
            error: None,
            closed: None,
            farewell: None,
            path_waiters: Vec::new(),
            last_delivery: None,
            windows,
            acceptors: Default::default(),
            opener: Waiter::default(),
            closer: Waiter::default(),
            readers: HashMap::default(),
            writers: HashMap::default(),
            writable: BinaryHeap::new(),
            may_have_room: false,
            turns: 0,
            accepted: 0,
            own_streams: 0,
            agenda,
            handle,
            is_queued: true,
            _permit: permit,
        }
    }

    /// See [`super::Connection::client`].
    pub(crate) fn client(&self) -> SocketAddr {
        self.path.validated
    }

    /// Has the endpoint send what the connection has to send.
    pub(crate) fn queue(&mut self) {
        if !std::mem::replace(&mut self.is_queued, true) {
            self.agenda.add(self.handle);
        }
    }

    /// Processes a datagram of `size` bytes.
    pub(crate) fn receive(&mut self, datagram: ConnectionEvent, size: usize) {
        self.windows.record_datagram(size);
        self.may_have_room = true;
        self.change(|quinn| quinn.handle_event(datagram));
    }

    /// Processes the timers that have expired.
    pub(crate) fn expire(&mut self, now: Instant) {
        self.change(|quinn| quinn.handle_timeout(now));
    }

    fn change(&mut self, change: impl FnOnce(&mut quinn_proto::Connection)) {
        let was_moving = self.path.is_moving(&self.quinn);
        change(&mut self.quinn);
        if self.path.is_moving(&self.quinn) {
            // Only a packet of ours shows whether the validation has ended.
            self.quinn.ping();
        } else if was_moving {
            self.wake_path_waiters();
        }
        self.wake_tasks();
        self.queue();
    }

    /// Begins the turn that [`Self::queue`] has asked for.
    pub(crate) fn begin_turn(&mut self) {
        self.is_queued = false;
        let is_delivered = self.is_delivered();
        self.windows.adjust(&mut self.quinn, is_delivered);
        stream_credit::announce(&mut self.quinn);
        // A larger window and a reset both make room for writers.
        self.wake_tasks();
        if std::mem::take(&mut self.may_have_room) {
            self.wake_writer();
        }
    }

    /// Builds up to `segments` datagrams in the empty `buffer`, if any may be sent now.
    pub(crate) fn transmit(
        &mut self,
        now: Instant,
        segments: usize,
        buffer: &mut Vec<u8>,
    ) -> Option<Transmit> {
        loop {
            let transmit = self.build(now, segments, buffer)?;
            if self.path.permits(transmit.destination, now) {
                return Some(transmit);
            }
            buffer.clear();
        }
    }

    fn build(&mut self, now: Instant, segments: usize, buffer: &mut Vec<u8>) -> Option<Transmit> {
        let transmit = if self.path.is_moving(&self.quinn) {
            self.wake_path_waiters();
            self.path.transmit(&mut self.quinn, now, buffer)
        } else {
            self.quinn.poll_transmit(now, segments, buffer)
        };
        transmit.or_else(|| {
            let (code, reason) = self.farewell.take()?;
            self.quinn.close(now, var_int(code), reason);
            self.quinn.poll_transmit(now, 1, buffer)
        })
    }

    /// See [`super::Connection::close`].
    pub(crate) fn close(&mut self, code: u64, reason: Bytes) {
        if self.closed.is_none() {
            self.farewell = Some((code, reason));
            self.queue();
            self.end(Closed::Locally);
        }
    }

    /// Makes all operations fail, without telling the client.
    pub(crate) fn end(&mut self, cause: Closed) {
        self.closed.get_or_insert(cause);
        self.wake_path_waiters();
        let writers = self.writers.values_mut().map(|writer| &mut writer.waiter);
        let others = [&mut self.opener, &mut self.closer];
        self.readers.values_mut().chain(writers).chain(others).for_each(Waiter::wake);
    }

    /// Returns whether either side has closed the connection.
    pub(crate) fn has_ended(&self) -> bool {
        self.closed.is_some()
    }

    pub(super) fn check_open(&self) -> Result<(), Closed> {
        self.closed.map_or(Ok(()), Err)
    }

    pub(super) fn is_delivered(&mut self) -> bool {
        self.quinn.streams().send_streams() <= self.own_streams
    }

    /// Registers a stream that was just accepted or opened.
    pub(super) fn add_writer(&mut self, id: StreamId) {
        match id.dir() {
            Dir::Bi => self.accepted += 1,
            Dir::Uni => self.own_streams += 1,
        }
        let stopped = self.quinn.send_stream(id).stopped().ok().flatten().map(u64::from);
        self.writers.insert(id, Writer { stopped, ..Writer::default() });
    }

    /// Wakes the blocked writer that has waited longest. It may take all the room, so the next one is woken only by its progress or
    /// its end, or by a datagram. In quinn's order, two streams would take turns and the others would starve.
    pub(super) fn wake_writer(&mut self) {
        while let Some(Reverse((turn, id))) = self.writable.pop() {
            let Some(writer) = self.writers.get_mut(&id) else { continue };
            writer.is_listed = false;
            if writer.is_blocked {
                writer.waiter.wake();
                // One that has written meanwhile may have filled the window of its own stream, and would wake no other.
                if writer.turn == turn {
                    return;
                }
            }
        }
    }

    fn wake_path_waiters(&mut self) {
        self.acceptors.iter_mut().for_each(Waiter::wake);
        self.path_waiters.drain(..).for_each(Waker::wake);
    }

    fn wake_tasks(&mut self) {
        let mut now = None;
        while let Some(event) = self.quinn.poll() {
            match event {
                Event::Stream(StreamEvent::Opened { dir }) => self.acceptors[dir as usize].wake(),
                Event::Stream(StreamEvent::Available { .. }) => self.opener.wake(),
                Event::Stream(StreamEvent::Readable { id }) => {
                    self.readers.remove(&id).unwrap_or_default().wake()
                }
                Event::Stream(StreamEvent::Writable { id }) => {
                    if let Some(writer) = self.writers.get_mut(&id)
                        && !std::mem::replace(&mut writer.is_listed, true)
                    {
                        self.writable.push(Reverse((writer.turn, id)));
                        self.may_have_room = true;
                    }
                }
                Event::Stream(StreamEvent::Stopped { id, error_code }) => self.stop(id, error_code.into()),
                Event::Stream(StreamEvent::Finished { .. }) => {
                    self.last_delivery = Some(*now.get_or_insert_with(tokio::time::Instant::now));
                }
                Event::ConnectionLost { reason } => {
                    self.end(Closed::from(&reason));
                    self.error = Some(reason);
                }
                _ => {}
            }
        }
        if self.is_delivered() {
            self.closer.wake();
        }
    }

    /// Responds to STOP_SENDING, also for a response whose task has ended.
    fn stop(&mut self, id: StreamId, code: u64) {
        if let Some(writer) = self.writers.get_mut(&id) {
            writer.stopped = Some(code);
            writer.waiter.wake();
        }
        // quinn miscounts a stream that ends before it is accepted.
        if id.dir() == Dir::Bi && id.index() < self.accepted {
            // It may have been reset already.
            let _ = self.quinn.send_stream(id).reset(var_int(code));
        }
    }
}

impl Waiter {
    pub(super) fn wait<T>(&mut self, cx: &Context<'_>) -> Poll<T> {
        if !self.0.as_ref().is_some_and(|task| task.will_wake(cx.waker())) {
            self.0 = Some(cx.waker().clone());
        }
        Poll::Pending
    }

    fn wake(&mut self) {
        if let Some(task) = self.0.take() {
            task.wake();
        }
    }
}
