//! The shared keys of session tickets, on their way from an update to the listeners.
//!
//! They bypass the configuration, so a rotation compiles nothing, and they are in no dump and no saved file. Nor are they among what
//! a data plane says that it holds, so each new stream brings them again.

use std::sync::Arc;
use std::time::Duration;

use postern_config::wire::ReceivedUpdate;
use postern_config::{Resource, ResourceKey, TicketKeys};

use crate::tls::SharedTicketKeys;

/// How often keys that have expired are dropped.
const EXPIRY_INTERVAL: Duration = Duration::from_secs(60);

/// Takes the keys out of an update. Returns `None` if it leaves them as they are, and no keys if it removes them.
pub(super) fn take(update: &mut ReceivedUpdate) -> Option<Arc<TicketKeys>> {
    let mut taken = None;
    update.delta.removed.retain(|key| {
        let is_ours = matches!(key, ResourceKey::TicketKeys(_));
        if is_ours {
            taken = Some(Arc::default());
        }
        !is_ours
    });
    update.delta.set.retain(|resource| {
        let Resource::TicketKeys(name, keys) = resource else { return true };
        update.digests.remove(&ResourceKey::TicketKeys(name.clone()));
        taken = Some(Arc::clone(keys));
        false
    });
    // Those of a newer operator. The previous keys serve until they expire.
    for (key, why) in update.refused.extract_if(.., |key, _| matches!(key, ResourceKey::TicketKeys(_))) {
        tracing::warn!(resource = %key, why, "refused a resource");
        update.digests.remove(&key);
    }
    taken
}

/// Drops keys once they have expired, also without an operator. Never returns.
pub(super) async fn expire(keys: Arc<SharedTicketKeys>) {
    let mut had_current = false;
    loop {
        tokio::time::sleep(EXPIRY_INTERVAL).await;
        keys.drop_expired();
        let has_current = keys.has_current();
        if had_current && !has_current {
            tracing::info!(
                "no shared key for session tickets is current: new TLS sessions resume only on this replica"
            );
        }
        had_current = has_current;
    }
}
