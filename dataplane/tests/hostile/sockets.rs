//! The memory that the kernel holds for the sockets of the data plane, which counts against the limit of a container.

use std::net::SocketAddr;

use postern_dataplane_support::queues::{Queues, as_in_table};

/// Recognizes the sockets of the data plane by their addresses, which also finds those that it has closed with data left in them.
pub struct Sockets {
    listeners: Vec<String>,
    backends: Vec<String>,
}

impl Sockets {
    /// Looks for connections that were accepted at `listeners`, or made to `backends`.
    pub fn new(listeners: &[SocketAddr], backends: &[SocketAddr]) -> Self {
        let written = |addresses: &[SocketAddr]| addresses.iter().map(as_in_table).collect();
        Self { listeners: written(listeners), backends: written(backends) }
    }

    /// Returns the bytes in their send and receive queues, without the kernel's overhead for each packet.
    pub fn queued(&self) -> u64 {
        let all = Queues::all(|local, remote| {
            self.listeners.iter().any(|it| it == local) || self.backends.iter().any(|it| it == remote)
        });
        all.iter().map(|queues| (queues.sending + queues.unread) as u64).sum()
    }
}

#[test]
fn unread_bytes_of_an_accepted_connection_are_counted() {
    use std::io::Write as _;
    let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a free port");
    let address = listener.local_addr().expect("a bound port");
    let mut client = std::net::TcpStream::connect(address).expect("it listens");
    let (accepted, _) = listener.accept().expect("a connection");
    client.write_all(&[0; 1000]).expect("room");
    accepted.peek(&mut [0]).expect("the bytes");
    // While other sockets come and go, a line may be missed.
    assert!((0..10).any(|_| Sockets::new(&[address], &[]).queued() == 1000));
    assert_eq!(Sockets::new(&[], &[]).queued(), 0);
}

/// One such size would tell the data plane that its memory is full.
#[test]
fn sizes_that_the_kernel_has_read_during_a_change_are_not_counted() {
    let table = "sl local_address rem_address st tx_queue rx_queue
        0: 0100007F:97CC 0100007F:BB61 02 73938C0A:00000000
        1: 0100007F:9C26 0100007F:BB61 02 00000000:2F677F05
        2: 0100007F:81E6 0100007F:BB61 01 FFFFFF9C:00000001
        3: 0100007F:8DEC 0100007F:BB61 01 00000010:00000100";
    let all = Queues::in_table(table, |_, _| true);
    assert_eq!(all.iter().map(|queues| queues.sending + queues.unread).sum::<usize>(), 0x111);
}
