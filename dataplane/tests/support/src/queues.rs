//! What the kernel holds for a TCP socket of this machine.
#![cfg(target_os = "linux")]

use std::net::SocketAddr;

/// The bytes in the queues of a socket, without the kernel's overhead for each packet.
pub struct Queues {
    /// Written, and not acknowledged by the peer.
    pub sending: usize,
    /// Received, and not read.
    pub unread: usize,
}

impl Queues {
    /// Returns those of the IPv4 socket with these addresses. Panics if there is none.
    pub fn of(local: SocketAddr, peer: SocketAddr) -> Self {
        let (local, peer) = (format!(":{:04X}", local.port()), format!(":{:04X}", peer.port()));
        let find = || {
            let table = std::fs::read_to_string("/proc/net/tcp").expect("the table of sockets");
            let mut sockets = table.lines().map(|line| line.split_whitespace().collect::<Vec<_>>());
            let socket = sockets.find(|it| it[1].ends_with(&local) && it[2].ends_with(&peer))?;
            let (sending, unread) = socket[4].split_once(':')?;
            let bytes = |text| usize::from_str_radix(text, 16).expect("a number");
            Some(Self { sending: bytes(sending), unread: bytes(unread) })
        };
        // The table is no snapshot: while other sockets come and go, a line may be missed.
        (0..10).find_map(|_| find()).expect("the socket")
    }
}
