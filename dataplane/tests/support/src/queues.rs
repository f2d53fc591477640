//! What the kernel holds for the TCP sockets of this machine.
#![cfg(target_os = "linux")]

use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};

/// The bytes in the queues of a socket, without the kernel's overhead for each packet.
pub struct Queues {
    /// Written, and not acknowledged by the peer.
    pub sending: usize,
    /// Received, and not read.
    pub unread: usize,
}

/// The state of a socket that is connecting. Its sequence numbers are being set, so the table can show any size for its queues.
const SYN_SENT: &str = "02";

impl Queues {
    /// Returns those of the IPv4 socket with these addresses. Panics if there is none.
    pub fn of(local: SocketAddr, peer: SocketAddr) -> Self {
        let wanted = [&local, &peer].map(as_in_table);
        let find = || Self::all(|local, peer| wanted == [local, peer]).pop();
        (0..10).find_map(|_| find()).expect("the socket")
    }

    /// Returns those of the IPv4 sockets whose local and remote addresses, written by [`as_in_table`], are wanted.
    ///
    /// The kernel's table is no snapshot. While other sockets come and go, one may be missed, but none is returned twice.
    pub fn all(is_wanted: impl Fn(&str, &str) -> bool) -> Vec<Self> {
        let table = std::fs::read_to_string("/proc/net/tcp").expect("the kernel's table of sockets");
        Self::in_table(&table, is_wanted)
    }

    /// Returns the same for a text of `/proc/net/tcp`.
    pub fn in_table(table: &str, is_wanted: impl Fn(&str, &str) -> bool) -> Vec<Self> {
        // The kernel subtracts two sequence numbers without a lock, so a size can be negative.
        let bytes = |text| {
            usize::try_from(u32::from_str_radix(text, 16).expect("a number").cast_signed()).unwrap_or(0)
        };
        // A line has a number, the two addresses, the state, and `SEND:RECEIVE`.
        let sockets = table.lines().skip(1).filter_map(|line| {
            let mut fields = line.split_ascii_whitespace().skip(1);
            let (local, peer, state) = (fields.next()?, fields.next()?, fields.next()?);
            if state == SYN_SENT || !is_wanted(local, peer) {
                return None;
            }
            let (sending, unread) = fields.next()?.split_once(':')?;
            Some(([local, peer], Self { sending: bytes(sending), unread: bytes(unread) }))
        });
        sockets.collect::<HashMap<_, _>>().into_values().collect()
    }
}

/// Writes an address as `/proc/net/tcp` does. Panics unless it is an IPv4 address.
pub fn as_in_table(address: &SocketAddr) -> String {
    let IpAddr::V4(ip) = address.ip() else { panic!("{address} is in another table") };
    format!("{:08X}:{:04X}", u32::from_ne_bytes(ip.octets()), address.port())
}
