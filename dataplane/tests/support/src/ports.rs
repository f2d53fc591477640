//! Local addresses that a test has to know before anything listens there, or where nothing ever listens.

use std::net::{Ipv4Addr, SocketAddr};

use socket2::{Domain, Socket, Type};

/// Returns a TCP address on loopback that refuses connections until a server with `SO_REUSEADDR` listens there. The kernel gives
/// its port to no other socket while this process runs.
///
/// Closing a listener does not give that: another test can get its port, and a process that another test is starting keeps a copy
/// of the listener, which accepts connections until that process has executed its program.
pub fn reserved_address() -> SocketAddr {
    let socket = Socket::new(Domain::IPV4, Type::STREAM, None).expect("a socket");
    socket.set_reuse_address(true).expect("a socket");
    socket.bind(&SocketAddr::from((Ipv4Addr::LOCALHOST, 0)).into()).expect("a free port");
    let address = socket.local_addr().ok().and_then(|it| it.as_socket()).expect("it is bound");
    std::mem::forget(socket);
    address
}
