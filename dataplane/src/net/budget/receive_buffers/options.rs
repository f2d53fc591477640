//! The socket options that control the size of a receive buffer. Only Linux has the control groups that make them necessary.
//!
//! Errors are ignored: sandboxes and old kernels lack some options, and the steps of overload still guard the memory there.

use socket2::SockRef;

use crate::net::platform;

/// Returns the size of the buffer in bytes, with the kernel's overhead for each packet; 0 if it is unknown.
pub(super) fn size(socket: &SockRef<'_>) -> usize {
    socket.recv_buffer_size().unwrap_or(0)
}

/// Gives the buffer a size in bytes, or twice `net.core.rmem_max` if that is less, and freezes it.
pub(super) fn resize(socket: &SockRef<'_>, size: usize) {
    // Linux doubles the value.
    let _ = socket.set_recv_buffer_size(size / 2);
    // A larger buffer alone does not make the kernel offer a larger window.
    let _ = platform::clamp_window(socket, self::size(socket));
}

/// Stops the kernel from enlarging the buffer, or lets it again.
pub(super) fn set_frozen(socket: &SockRef<'_>, is_frozen: bool) {
    let _ = platform::freeze_receive_buffer(socket, is_frozen);
}
