//! Decides how many bytes of a large transfer are passed on at once (design/memory.md).
//!
//! Large steps cost less CPU time, but make the kernel enlarge the sender's receive buffer, and what the receiver leaves of them
//! waits in memory. So a receiver has to earn them by not holding us up.

use super::budget::ReceiveMeter;
use super::socket::Socket;
use super::stream::Conn;

/// The bytes of a step for a receiver that has not shown that it is fast.
pub(crate) const SMALL_STEP: usize = 64 * 1024;
/// The most bytes of a step that is copied. They still fit into the processor's cache, beside the kernel's two copies.
const LARGE_STEP: usize = 256 * 1024;

impl Conn {
    /// Returns the most bytes that the next read from this connection should take, if they are copied to `receiver`.
    pub(crate) fn step_size(&self, receiver: &Self) -> usize {
        step_size(self.io().meter.as_ref(), receiver.io().socket(), LARGE_STEP)
    }
}

/// Returns the bytes of the next step, which are at most `largest`. `meter` is that of the sender.
pub(super) fn step_size(meter: Option<&ReceiveMeter>, receiver: &Socket, largest: usize) -> usize {
    let largest = meter.map_or(largest, |meter| largest.min(SMALL_STEP + meter.spare_bytes()));
    let earned = usize::try_from(receiver.sent_without_waiting() / 4).unwrap_or(usize::MAX);
    earned.clamp(SMALL_STEP, largest)
}
