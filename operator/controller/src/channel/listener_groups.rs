//! Sends the key exchange group X25519MLKEM768 in a separate resource from the other TLS groups of a listener.
//!
//! A data plane that does not know the name would refuse the whole listener. This way it refuses only the separate resource, and
//! serves the listener with the other groups. A listener without other groups keeps X25519MLKEM768 inline: an empty list would
//! allow all groups.

use std::borrow::Cow;
use std::sync::Arc;

use postern_config::{Config, KeyExchangeGroup, Listener, ListenerName, SharedMap};

const HYBRID: KeyExchangeGroup = KeyExchangeGroup::X25519MlKem768;

type Listeners = SharedMap<ListenerName, Arc<Listener>>;

/// The listeners of a Gateway as they were translated, and as they are sent.
#[derive(Clone, Debug, Default)]
pub struct SentListeners {
    translated: Listeners,
    sent: Listeners,
    added: SharedMap<ListenerName, Arc<Vec<KeyExchangeGroup>>>,
}

impl SentListeners {
    /// Returns the listeners for a new translation. Only listeners that have changed are processed.
    pub fn updated(&self, translated: &Listeners) -> Self {
        // Most Gateways have no listener whose TLS group X25519MLKEM768 is sent separately. `sent` is then a cheap clone of
        // `translated`.
        let was_plain = self.added.is_empty();
        let (mut sent, mut added) =
            (if was_plain { translated } else { &self.sent }.clone(), self.added.clone());
        for change in self.translated.changes(translated) {
            let without = change.new.and_then(|listener| without_hybrid(listener));
            added.set(change.key, without.as_ref().map(|_| Arc::new(vec![HYBRID])));
            if without.is_some() || !was_plain {
                sent.set(change.key, without.or_else(|| change.new.cloned()));
            }
        }
        Self { translated: translated.clone(), sent, added }
    }

    /// Replaces the listeners of `config` with the ones to send, and adds the TLS groups that are sent separately.
    pub fn put_into<'a>(&self, config: Cow<'a, Config>) -> Cow<'a, Config> {
        if self.added.is_empty() {
            return config;
        }
        Cow::Owned(Config {
            listeners: self.sent.clone(),
            listener_groups: self.added.clone(),
            ..config.into_owned()
        })
    }
}

/// Returns the listener without the TLS group X25519MLKEM768, if it has that group and at least one other.
fn without_hybrid(listener: &Listener) -> Option<Arc<Listener>> {
    let groups = &listener.tls.groups;
    (groups.contains(&HYBRID) && groups.iter().any(|group| *group != HYBRID)).then(|| {
        let mut listener = listener.clone();
        listener.tls.groups.retain(|group| *group != HYBRID);
        Arc::new(listener)
    })
}
