//! The rules of the budget. The tests set the sizes of buffers themselves, within what the default of `net.core.rmem_max` allows.

use std::task::Waker;

use socket2::{Domain, Socket, Type};

use super::*;

const KIB: usize = 1024;
/// The size of an enlarged buffer, which needs a claim of 128 KiB.
const ENLARGED: usize = 384 * KIB;
const LARGE_READ: usize = 64 * KIB;

struct Connection {
    socket: Socket,
    meter: ReceiveMeter,
}

impl Connection {
    fn new(budget: &Arc<ReceiveBudget>, size: usize) -> Self {
        let socket = Socket::new(Domain::IPV4, Type::STREAM, None).expect("a socket");
        let connection = Self { socket, meter: budget.meter().expect("a memory limit") };
        connection.grow_to(size);
        connection
    }

    /// Returns a connection with an enlarged buffer that has claimed it.
    fn busy(budget: &Arc<ReceiveBudget>) -> Self {
        let mut connection = Self::new(budget, ENLARGED);
        connection.read(CHECK_AFTER);
        connection
    }

    fn grow_to(&self, size: usize) {
        self.socket.set_recv_buffer_size(size / 2).expect("a socket");
    }

    fn prepare(&mut self, room: usize) {
        self.meter.prepare_read(room, &(&self.socket).into());
    }

    fn read(&mut self, count: usize) {
        self.meter.record_read(count, &(&self.socket).into());
    }

    fn wait(&mut self) {
        self.meter.record_waiting(&mut Context::from_waker(Waker::noop()));
    }

    /// Returns the size of the buffer in KiB, and who decides it.
    fn buffer(&self) -> (usize, Tuning) {
        (self.socket.recv_buffer_size().expect("a socket") / KIB, self.meter.tuning)
    }
}

fn budget_of(bytes: usize) -> Arc<ReceiveBudget> {
    let budget = Arc::<ReceiveBudget>::default();
    budget.resize(Some(8 * bytes as u64));
    budget
}

#[tokio::test]
async fn buffers_stop_growing_at_the_budget_and_are_reduced_beyond_twice_its_size() {
    let budget = budget_of(160 * KIB);
    let all = [(); 4].map(|()| Connection::busy(&budget));
    let reduced = Tuning::Resized(ENLARGED);
    let expected = [(384, Tuning::Automatic), (384, Tuning::Frozen), (320, reduced), (256, reduced)];
    assert_eq!(all.each_ref().map(Connection::buffer), expected);
    assert_eq!((budget.used(), budget.limited()), (320 * KIB, 3));
    drop(all);
    assert_eq!(budget.used(), 0);
}

#[tokio::test]
async fn frozen_buffer_that_an_old_kernel_enlarges_is_reduced() {
    let budget = budget_of(64 * KIB);
    let mut connection = Connection::busy(&budget);
    assert_eq!(connection.buffer(), (384, Tuning::Frozen));
    connection.grow_to(400 * KIB);
    connection.read(LARGE_READ);
    assert_eq!((connection.buffer().0, budget.limited()), (384, 1));
}

#[tokio::test]
async fn full_budget_stops_the_growth_before_a_large_read() {
    let budget = budget_of(128 * KIB);
    let mut late = Connection::new(&budget, 128 * KIB);
    late.prepare(LARGE_READ);
    let _holder = Connection::busy(&budget);
    late.prepare(4 * KIB);
    assert_eq!(late.buffer(), (128, Tuning::Automatic));
    late.prepare(LARGE_READ);
    assert_eq!(late.buffer(), (256, Tuning::Resized(128 * KIB)));
}

#[tokio::test]
async fn buffers_grow_again_once_half_of_the_budget_is_free() {
    let budget = budget_of(384 * KIB);
    let [first, second, third] = [(); 3].map(|()| Connection::busy(&budget));
    let mut late = Connection::new(&budget, 128 * KIB);
    late.read(LARGE_READ);
    drop(first);
    late.read(LARGE_READ);
    assert_eq!(late.buffer(), (256, Tuning::Resized(128 * KIB)));
    drop((second, third));
    late.read(LARGE_READ);
    assert!(matches!(late.buffer(), (400.., Tuning::Automatic)), "{:?}", late.buffer());
}

#[tokio::test]
async fn small_reads_add_up_within_a_message_but_not_across_messages() {
    let budget = budget_of(1024 * KIB);
    let mut connection = Connection::new(&budget, ENLARGED);
    connection.read(CHECK_AFTER - 1);
    connection.meter.record_end();
    connection.read(CHECK_AFTER - 1);
    assert_eq!(budget.used(), 0);
    connection.read(1);
    assert_eq!(budget.used(), 128 * KIB);
    connection.meter.record_end();
    assert_eq!(budget.used(), 0);
}

#[tokio::test]
async fn growth_during_a_small_read_after_a_large_one_is_claimed() {
    let budget = budget_of(1024 * KIB);
    let mut connection = Connection::new(&budget, 128 * KIB);
    connection.read(LARGE_READ);
    assert_eq!(budget.used(), 0);
    connection.grow_to(ENLARGED);
    connection.read(1);
    assert_eq!(budget.used(), 128 * KIB);
}

#[tokio::test]
async fn claim_ends_with_the_stream_of_a_half_closed_connection() {
    let budget = budget_of(1024 * KIB);
    let mut connection = Connection::busy(&budget);
    connection.read(0);
    assert_eq!(budget.used(), 0);
}

#[tokio::test(start_paused = true)]
async fn claim_lasts_while_a_connection_is_unread_or_busy_but_not_while_it_trickles() {
    let budget = budget_of(1024 * KIB);
    let mut connection = Connection::busy(&budget);
    sleep(2 * PERIOD).await;
    assert_eq!(budget.used(), 128 * KIB, "it is unread");
    connection.read(MIN_BUSY);
    connection.wait();
    assert_eq!(budget.used(), 128 * KIB, "it is busy");
    (0..10).for_each(|_| connection.read(4 * KIB));
    sleep(2 * PERIOD).await;
    connection.wait();
    (0..10).for_each(|_| connection.read(4 * KIB));
    assert_eq!(budget.used(), 0, "it trickles");
    connection.read(LARGE_READ);
    assert_eq!(budget.used(), 128 * KIB, "it is busy again");
}

#[test]
fn nothing_is_measured_without_a_memory_limit() {
    let budget = budget_of(0);
    budget.resize(None);
    assert!(budget.meter().is_none());
}

#[test]
fn each_quic_connection_leaves_room_for_the_next() {
    let budget = ReceiveBudget::default();
    budget.resize(Some(8 * 64));
    let take_all = || (0..).take_while(|held| budget.try_take(1, *held)).count();
    assert_eq!([take_all(), take_all(), take_all()], [32, 16, 8]);
}

#[tokio::test]
async fn reads_grow_only_by_their_claim_and_while_half_of_the_budget_is_free() {
    let budget = budget_of(512 * KIB);
    let (quiet, busy) = (Connection::new(&budget, ENLARGED), Connection::busy(&budget));
    assert_eq!([&quiet, &busy].map(|it| it.meter.spare_bytes()), [0, 128 * KIB]);
    let other = Connection::busy(&budget);
    assert_eq!([&busy, &other].map(|it| it.meter.spare_bytes()), [0, 0]);
}
