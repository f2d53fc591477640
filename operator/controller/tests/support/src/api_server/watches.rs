//! The watches of the fake API server, and the changes that they can be resumed from.

use std::collections::BTreeMap;

use bytes::Bytes;
use serde_json::{Value, json};
use tokio::sync::mpsc;

use super::Key;
use super::server::is_managed;

/// The open watches, and the history.
#[derive(Default)]
pub struct Watches {
    open: Vec<Watch>,
    /// How many watches have been opened, which is the number of the next one.
    pub opened: u64,
    /// Watches whose connections stay open and carry nothing.
    silent: Vec<Watch>,
    /// Whether events wait.
    pub is_held: bool,
    /// The changes after `known_since`, in order. Without one, there is no history.
    changes: Vec<Change>,
    known_since: Option<u64>,
}

/// A change of an object.
pub struct Change {
    /// The version that the change has made.
    pub version: u64,
    /// The object.
    pub key: Key,
    /// Its state before; `None` if it did not exist.
    pub before: Option<Value>,
    /// Its state after; `None` if it does not exist any more.
    pub after: Option<Value>,
}

struct Watch {
    number: u64,
    /// The version after which it has asked for changes. It gets no bookmark before that.
    since: u64,
    plural: String,
    namespace: String,
    /// Whether only objects with our label are sent.
    managed_only: bool,
    /// Events that have not been sent.
    waiting: Vec<Bytes>,
    connection: mpsc::UnboundedSender<Bytes>,
}

impl Watches {
    /// Opens a watch for what changes after a version; `None` if that is not known any more. `newest` is the present version.
    pub fn open(
        &mut self,
        plural: &str,
        namespace: &str,
        managed_only: bool,
        since: u64,
        newest: u64,
    ) -> Option<mpsc::UnboundedReceiver<Bytes>> {
        if since != newest && self.known_since.is_none_or(|known| since < known) {
            return None;
        }
        let missed = self
            .changes
            .iter()
            .filter(|it| it.version > since && it.key[0] == plural && is_in(namespace, &it.key));
        let waiting = missed.filter_map(|change| change.event(managed_only)).collect();
        let (connection, events) = mpsc::unbounded_channel();
        let mut watch = Watch {
            number: self.opened,
            since,
            plural: plural.into(),
            namespace: namespace.into(),
            managed_only,
            waiting,
            connection,
        };
        self.opened += 1;
        watch.flush();
        self.open.push(watch);
        Some(events)
    }

    /// Closes the watches of a kind, by its plural, or all of them. What they have not sent is lost to them.
    pub fn close(&mut self, plural: Option<&str>) {
        self.open.retain(|watch| plural.is_some_and(|plural| watch.plural != plural));
    }

    /// Ends one watch. As in the real API server, a bookmark comes first, so that the watch can be resumed at this version.
    pub fn expire(&mut self, number: u64, version: u64) {
        for mut watch in self.open.extract_if(.., |watch| watch.number == number) {
            if !self.is_held && watch.since <= version {
                watch.waiting.push(bookmark(version));
                watch.flush();
            }
        }
    }

    /// Sends nothing more to the open watches, and keeps their connections.
    pub fn silence(&mut self) {
        self.silent.append(&mut self.open);
    }

    /// Sends a change to all watches of the kind.
    pub fn notify(&mut self, change: Change) {
        let is_held = self.is_held;
        self.open.retain_mut(|watch| {
            if change.version > watch.since
                && watch.plural == change.key[0]
                && is_in(&watch.namespace, &change.key)
            {
                watch.waiting.extend(change.event(watch.managed_only));
            }
            is_held || watch.flush()
        });
        if self.known_since.is_some() {
            self.changes.push(change);
        }
    }

    /// Sends what waits, each event so many times in a row.
    pub fn release(&mut self, times: usize) {
        self.is_held = false;
        self.open.retain_mut(|watch| {
            let repeated = watch.waiting.iter().flat_map(|event| vec![event.clone(); times]);
            watch.waiting = repeated.collect();
            watch.flush()
        });
    }

    /// Tells all watches that they have seen everything up to this version.
    pub fn bookmark(&mut self, version: u64) {
        self.open.iter_mut().for_each(|watch| watch.waiting.push(bookmark(version)));
        if !self.is_held {
            self.release(1);
        }
    }

    /// Forgets all changes up to this version, and keeps those that follow.
    pub fn compact(&mut self, version: u64) {
        self.changes.clear();
        self.known_since = Some(version);
    }

    /// Forgets all changes after this version, and keeps those that are made from now on.
    pub fn forget_after(&mut self, version: u64) {
        self.changes.retain(|change| change.version <= version);
        self.known_since = Some(self.known_since.map_or(version, |known| known.min(version)));
    }

    /// Takes back the last changes to the objects of a kind, of so many changes to any. Returns the version that is left, unless it is the
    /// newest.
    pub fn rewind<'a>(
        &'a self,
        count: usize,
        plural: &str,
        objects: &mut BTreeMap<&'a Key, &'a Value>,
    ) -> Option<u64> {
        let mut version = None;
        for change in self.changes.iter().rev().take(count) {
            version = Some(change.version - 1);
            match &change.before {
                _ if change.key[0] != plural => {}
                Some(before) => _ = objects.insert(&change.key, before),
                None => _ = objects.remove(&change.key),
            }
        }
        version
    }
}

/// Returns whether an object is in the namespace of a request, which is empty for all.
pub fn is_in(namespace: &str, key: &Key) -> bool {
    namespace.is_empty() || key[1] == namespace
}

/// Returns the event that tells a watch that it has seen everything up to a version.
fn bookmark(version: u64) -> Bytes {
    let metadata = json!({ "resourceVersion": version.to_string() });
    let bookmark = json!({ "apiVersion": "v1", "kind": "Bookmark", "metadata": metadata });
    (json!({ "type": "BOOKMARK", "object": bookmark }).to_string() + "\n").into()
}

impl Watch {
    /// Sends what waits; returns whether the client is still there.
    fn flush(&mut self) -> bool {
        self.waiting.drain(..).all(|event| self.connection.send(event).is_ok())
    }
}

impl Change {
    /// Returns the event for a watch. One with a selector sees objects come and go as they begin and cease to match.
    fn event(&self, managed_only: bool) -> Option<Bytes> {
        let selects = |object: &&Value| !managed_only || is_managed(object);
        let (before, after) = (self.before.as_ref(), self.after.as_ref());
        let (kind, object) = match (before.filter(selects), after.filter(selects)) {
            (None, None) => return None,
            (None, Some(after)) => ("ADDED", after),
            (Some(_), Some(after)) => ("MODIFIED", after),
            (Some(before), None) => ("DELETED", after.unwrap_or(before)),
        };
        let mut object = object.clone();
        object["metadata"]["resourceVersion"] = self.version.to_string().into();
        let line = json!({ "type": kind, "object": object }).to_string() + "\n";
        Some(line.into())
    }
}
