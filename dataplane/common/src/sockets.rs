//! What this machine permits of sockets: which address families, and how many.

use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};

use rustix::io::Errno;
use rustix::net::{AddressFamily, SocketType};

/// Returns the address to bind in place of `address`: `0.0.0.0` for `[::]` where IPv6 sockets cannot be created, as with the kernel
/// parameter `ipv6.disable=1`. Every other address is returned as it is.
pub fn with_ipv4_fallback(address: SocketAddr) -> SocketAddr {
    if address.ip() == Ipv6Addr::UNSPECIFIED && !has_ipv6() {
        return (Ipv4Addr::UNSPECIFIED, address.port()).into();
    }
    address
}

/// A lack of descriptors or memory passes, and must not leave a port without its IPv6 clients for good.
fn has_ipv6() -> bool {
    let socket = rustix::net::socket(AddressFamily::INET6, SocketType::STREAM, None);
    !matches!(socket, Err(Errno::AFNOSUPPORT | Errno::PROTONOSUPPORT | Errno::PERM | Errno::ACCESS))
}

/// Raises the soft limit on open files to the hard one. It is often 1024, for the sake of programs that use select(2).
///
/// Fails if the operating system refuses, which leaves the limit as it was.
pub fn raise_file_limit() -> std::io::Result<()> {
    rlimit::increase_nofile_limit(u64::MAX).map(drop)
}

/// Returns the soft limit on open files, or the usual 1024 if it cannot be read.
pub fn file_limit() -> usize {
    rlimit::Resource::NOFILE.get_soft().map_or(1024, |limit| usize::try_from(limit).unwrap_or(usize::MAX))
}
