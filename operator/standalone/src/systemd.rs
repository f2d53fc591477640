//! Reports the state of `serve` to a service manager, with the protocol of sd_notify(3).

use std::ffi::OsStr;
use std::io;
use std::os::unix::net::UnixDatagram;
use std::time::Duration;

use postern_output::notice::Notice;
use postern_output::queue;

use super::platform::socket_address;

/// How long a service manager may take to make room for a message.
const NOTIFY_TIMEOUT: Duration = Duration::from_secs(5);

/// Sends a state such as `READY=1` to `NOTIFY_SOCKET`, if that is set. Serving goes on if it fails.
pub fn notify(state: &str) {
    let Some(name) = std::env::var_os("NOTIFY_SOCKET").filter(|name| !name.is_empty()) else { return };
    // The log is flushed first, so that it has the messages that led to the state when the service manager sees it.
    queue::flush();
    if let Err(error) = send(&name, state) {
        Notice::warning(format!("cannot send {state} to NOTIFY_SOCKET `{}`: {error}", name.display()))
            .print();
    }
}

fn send(name: &OsStr, state: &str) -> io::Result<usize> {
    let socket = UnixDatagram::unbound()?;
    socket.set_write_timeout(Some(NOTIFY_TIMEOUT))?;
    socket.send_to_addr(state.as_bytes(), &socket_address(name)?)
}
