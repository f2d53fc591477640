//! The socket calls that only Linux has, and what other systems do in their place. None of them decides on a request.
//!
//! Files in `/proc` and `/sys` are read where they are needed. Sandboxes on Linux lack them too, so each reader has a fallback.

#[cfg(target_os = "linux")]
mod linux;
#[cfg(not(target_os = "linux"))]
mod other;

use rustix::event::{PollFd, PollFlags, Timespec, poll};
use socket2::Socket;

#[cfg(target_os = "linux")]
pub(crate) use self::linux::{
    accept, clamp_window, freeze_receive_buffer, permit_fragments, pipe, send_corked, set_max_unsent,
    set_quick_ack, set_user_timeout, splice,
};
#[cfg(not(target_os = "linux"))]
pub(crate) use self::other::{
    accept, clamp_window, freeze_receive_buffer, permit_fragments, pipe, send_corked, set_max_unsent,
    set_quick_ack, set_user_timeout, splice,
};

/// Asks the kernel whether a socket is ready for `events`. The runtime knows only what was so at its last turn.
#[inline]
pub(super) fn is_ready(socket: &Socket, events: PollFlags) -> rustix::io::Result<bool> {
    poll(&mut [PollFd::new(socket, events)], Some(&Timespec::default())).map(|count| count > 0)
}
