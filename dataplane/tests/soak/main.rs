//! The slow tests of the data plane: load, changes under load, and long waits.

#[cfg(target_os = "linux")]
mod client_hello;
mod external_hostname;
mod layer4_changes;
mod mutations;
mod reload;
mod renewal;
mod sessions;
mod traces;

use tokio::sync::{Mutex, MutexGuard};

/// Waits until no other test holds the guard. Tests under load run one at a time, because the load of a neighbor would lose their
/// datagrams and delay their responses, and because `mutations` counts all panics of the process.
async fn alone() -> MutexGuard<'static, ()> {
    static TURN: Mutex<()> = Mutex::const_new(());
    TURN.lock().await
}
