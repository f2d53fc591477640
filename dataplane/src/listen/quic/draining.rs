//! A closed port of HTTP/3, as those see it who need its address.

use std::net::SocketAddr;

use futures::FutureExt as _;
use futures::future::{BoxFuture, Shared};
use postern_config::{Port, Transport};

/// Ready when the sockets of a port are closed.
pub(super) type Closed = Shared<BoxFuture<'static, ()>>;

/// A UDP address that stays bound until its HTTP/3 connections have ended, at most for the drain time.
#[derive(Clone)]
pub struct DrainingSocket {
    pub(super) address: SocketAddr,
    pub(super) closed: Closed,
}

impl DrainingSocket {
    /// Returns a message if this socket keeps `port` from opening at `address`.
    pub fn delays(&self, port: Port, address: SocketAddr) -> Option<String> {
        let (own, other) = (self.address.ip(), address.ip());
        let overlaps = own == other || own.is_unspecified() || other.is_unspecified();
        (port.transport == Transport::Udp && address.port() == self.address.port() && overlaps).then(|| {
            format!("port {port} opens when the earlier HTTP/3 connections at {} have drained", self.address)
        })
    }

    /// Returns whether the address is free.
    pub fn is_closed(&self) -> bool {
        self.closed.clone().now_or_never().is_some()
    }

    /// Waits until the address is free.
    pub async fn closed(self) {
        self.closed.await;
    }
}
