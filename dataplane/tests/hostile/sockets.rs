//! The memory that the kernel holds for the sockets of the data plane, which counts against the limit of a container.

use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};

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
        let table = std::fs::read_to_string("/proc/net/tcp").expect("the kernel's table of sockets");
        // The table is no snapshot: while other sockets come and go, a line may be repeated.
        let sockets: HashMap<_, _> = table.lines().skip(1).filter_map(|line| self.queued_in(line)).collect();
        sockets.into_values().sum()
    }

    /// Reads a line of `/proc/net/tcp`: a number, the two addresses, the state, and `SEND:RECEIVE`. Returns the addresses and the
    /// bytes.
    fn queued_in<'a>(&self, line: &'a str) -> Option<([&'a str; 2], u64)> {
        let mut fields = line.split_ascii_whitespace().skip(1);
        let (local, remote) = (fields.next()?, fields.next()?);
        if !self.listeners.iter().any(|it| it == local) && !self.backends.iter().any(|it| it == remote) {
            return None;
        }
        let queues = fields.nth(1)?.split(':');
        Some(([local, remote], queues.map(|bytes| u64::from_str_radix(bytes, 16).expect("a number")).sum()))
    }
}

fn as_in_table(address: &SocketAddr) -> String {
    let IpAddr::V4(ip) = address.ip() else { panic!("{address} is in another table") };
    format!("{:08X}:{:04X}", u32::from_ne_bytes(ip.octets()), address.port())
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
