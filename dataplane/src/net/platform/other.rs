//! What macOS and other systems do in place of the calls in `linux.rs`. Connections work without the options that they lack.

use std::io::{self, IoSlice, PipeReader, PipeWriter};
use std::net::UdpSocket;
use std::os::fd::BorrowedFd;
use std::time::Duration;

use socket2::{SockAddr, Socket};

/// Takes a connection from the accept queue, as a socket that does not block.
pub(crate) fn accept(listener: &Socket) -> io::Result<(Socket, SockAddr)> {
    let (socket, peer) = listener.accept()?;
    socket.set_nonblocking(true)?;
    Ok((socket, peer))
}

/// Leaves the size of the send buffer as the only limit.
pub(crate) fn set_max_unsent(_: &Socket, _: u32) -> io::Result<()> {
    Ok(())
}

/// Leaves a vanished peer to keepalive probes and to the system's limit on retransmissions.
pub(crate) fn set_user_timeout(_: &Socket, _: Option<Duration>) -> io::Result<()> {
    Ok(())
}

/// Does nothing, which costs a packet.
pub(crate) fn set_quick_ack(_: &Socket, _: bool) -> io::Result<()> {
    Ok(())
}

/// Sends at once, which costs a packet.
pub(crate) fn send_corked(socket: &Socket, slices: &[IoSlice<'_>]) -> io::Result<usize> {
    socket.send_vectored(slices)
}

/// Leaves the window to follow the size of the buffer.
pub(crate) fn clamp_window(_: &Socket, _: usize) -> io::Result<()> {
    Ok(())
}

/// Does nothing: without control groups, buffers count against no limit of the process.
pub(crate) fn freeze_receive_buffer(_: &Socket, _: bool) -> io::Result<()> {
    Ok(())
}

/// Lets the network split large datagrams, which quinn-udp forbids for the sake of QUIC. nix has the options only for macOS.
pub(crate) fn permit_fragments(socket: &UdpSocket) -> io::Result<()> {
    #[cfg(target_os = "macos")]
    {
        use nix::sys::socket::setsockopt;
        use nix::sys::socket::sockopt::{IpDontFrag, Ipv6DontFrag};

        // A version that lacks the option has not forbidden fragments either.
        let _ = if socket.local_addr()?.is_ipv4() {
            setsockopt(socket, IpDontFrag, &false)
        } else {
            setsockopt(socket, Ipv6DontFrag, &false)
        };
    }
    Ok(())
}

/// Fails, so that all bytes are copied.
pub(crate) fn pipe(_: usize) -> io::Result<(PipeReader, PipeWriter)> {
    Err(io::ErrorKind::Unsupported.into())
}

/// Fails, and is never reached without a [`pipe`].
pub(crate) fn splice(_: BorrowedFd<'_>, _: BorrowedFd<'_>, _: usize) -> io::Result<usize> {
    Err(io::ErrorKind::Unsupported.into())
}
