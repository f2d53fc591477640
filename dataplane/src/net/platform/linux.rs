//! The socket calls of Linux. Each function has a counterpart in `other.rs`.
//!
//! The two uses of `sockopt_impl!` are the only exceptions to the ban on unsafe code, since no library wraps these options. The macro
//! expands to a call of `setsockopt` that the lint does not see. It is sound: nix passes the address and the size of its own C `int`,
//! and the kernel only reads it. `.ci/run hygiene` refuses such macros in other files.

use std::io::{self, IoSlice, PipeReader, PipeWriter};
use std::net::UdpSocket;
use std::os::fd::{AsFd as _, BorrowedFd};
use std::time::Duration;

use nix::sys::socket::setsockopt;
use nix::sys::socket::sockopt::Ipv6DontFrag;
use rustix::event::PollFlags;
use rustix::io::{Errno, retry_on_intr};
use rustix::net::sockopt::{
    Ipv4PathMtuDiscovery, Ipv6PathMtuDiscovery, set_ip_mtu_discover, set_ipv6_mtu_discover,
};
use rustix::pipe::{PipeFlags, SpliceFlags, fcntl_setpipe_size, pipe_with};
use socket2::{SockAddr, Socket};

mod options {
    use nix::{libc, setsockopt_impl, sockopt_impl};

    /// The bit of [`BufferLock`] for the receive buffer.
    pub(super) const RECEIVE: usize = 2;

    sockopt_impl!(
        /// The buffers whose sizes the kernel must not change. It needs Linux 5.15.
        BufferLock,
        SetOnly,
        libc::SOL_SOCKET,
        libc::SO_BUF_LOCK,
        usize
    );
    sockopt_impl!(
        /// The largest window that is offered to the sender, in bytes.
        WindowClamp,
        SetOnly,
        libc::IPPROTO_TCP,
        libc::TCP_WINDOW_CLAMP,
        usize
    );
}

/// Takes a connection from the accept queue, as a socket that does not block.
#[inline]
pub(crate) fn accept(listener: &Socket) -> io::Result<(Socket, SockAddr)> {
    // The runtime accepts until the queue is empty, and `accept4` builds a whole socket before it looks.
    if super::is_ready(listener, PollFlags::IN) == Ok(false) {
        return Err(io::ErrorKind::WouldBlock.into());
    }
    listener.accept4(nix::libc::SOCK_NONBLOCK | nix::libc::SOCK_CLOEXEC)
}

/// Makes the socket writable only while fewer bytes than these wait to be sent.
#[inline]
pub(crate) fn set_max_unsent(socket: &Socket, bytes: u32) -> io::Result<()> {
    socket.set_tcp_notsent_lowat(bytes)
}

/// Has the kernel close the connection when data stays unacknowledged for this long.
#[inline]
pub(crate) fn set_user_timeout(socket: &Socket, timeout: Option<Duration>) -> io::Result<()> {
    socket.set_tcp_user_timeout(timeout)
}

/// Sends acknowledgements at once, or lets them wait for data.
#[inline]
pub(crate) fn set_quick_ack(socket: &Socket, is_quick: bool) -> io::Result<()> {
    socket.set_tcp_quickack(is_quick)
}

/// Sends, but holds back a packet that is not full, for 200 ms at most.
#[inline]
pub(crate) fn send_corked(socket: &Socket, slices: &[IoSlice<'_>]) -> io::Result<usize> {
    let flags = nix::libc::MSG_MORE | nix::libc::MSG_NOSIGNAL;
    match slices {
        [bytes] => socket.send_with_flags(bytes, flags),
        _ => socket.send_vectored_with_flags(slices, flags),
    }
}

/// Sets the largest window that is offered to the sender.
pub(crate) fn clamp_window(socket: &Socket, bytes: usize) -> io::Result<()> {
    Ok(setsockopt(socket, options::WindowClamp, &bytes)?)
}

/// Stops the kernel from enlarging the receive buffer, or lets it again.
pub(crate) fn freeze_receive_buffer(socket: &Socket, is_frozen: bool) -> io::Result<()> {
    let locked = if is_frozen { options::RECEIVE } else { 0 };
    Ok(setsockopt(socket, options::BufferLock, &locked)?)
}

/// Lets the network split large datagrams, which quinn-udp forbids for the sake of QUIC.
pub(crate) fn permit_fragments(socket: &UdpSocket) -> io::Result<()> {
    set_ip_mtu_discover(socket, Ipv4PathMtuDiscovery::WANT)?;
    if socket.local_addr()?.is_ipv6() {
        set_ipv6_mtu_discover(socket, Ipv6PathMtuDiscovery::WANT)?;
        setsockopt(socket, Ipv6DontFrag, &false)?;
    }
    Ok(())
}

/// Opens a pipe for [`splice`] that does not block, with room for `size` bytes.
///
/// Fails if a sandbox refuses to splice, there is no file descriptor left, or the pipes of our user have used up
/// `fs.pipe-user-pages-soft`. The kernel then grants only tiny pipes, which are slower than copying.
pub(crate) fn pipe(size: usize) -> io::Result<(PipeReader, PipeWriter)> {
    let (reader, writer) = pipe_with(PipeFlags::CLOEXEC | PipeFlags::NONBLOCK)?;
    fcntl_setpipe_size(&writer, size)?;
    // A sandbox can refuse with any error, which would later look like one of the socket. The kernel accepts a length of 0.
    splice(reader.as_fd(), writer.as_fd(), 0)?;
    Ok((reader.into(), writer.into()))
}

/// Moves up to `size` bytes between a socket and a pipe without copying them, and returns their number. Fails with
/// [`io::ErrorKind::Unsupported`] if a sandbox refuses the call.
///
/// It has no flag against SIGPIPE, which Rust programs ignore from their start.
pub(crate) fn splice(from: BorrowedFd<'_>, to: BorrowedFd<'_>, size: usize) -> io::Result<usize> {
    match retry_on_intr(|| rustix::pipe::splice(from, None, to, None, size, SpliceFlags::NONBLOCK)) {
        Err(Errno::NOSYS | Errno::PERM | Errno::INVAL | Errno::OPNOTSUPP) => {
            Err(io::ErrorKind::Unsupported.into())
        }
        moved => Ok(moved?),
    }
}
