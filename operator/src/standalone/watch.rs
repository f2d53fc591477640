//! Watches folders, and debounces events.

use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::time::{Duration, Instant};

use notify::{EventKind, RecommendedWatcher, RecursiveMode, Watcher};

/// Editors and ConfigMap mounts change files in several steps: events this close together are one change.
const DEBOUNCE: Duration = Duration::from_millis(50);
/// The longest that a steady stream of events can delay a reload.
const MAX_DELAY: Duration = Duration::from_secs(1);
/// How often to look for changes if the system refuses a watch.
const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// How often to check that each path still leads to the folder that is watched.
const IDENTITY_INTERVAL: Duration = Duration::from_secs(1);

/// The device and the inode of a folder, or `None` if it is missing.
type Identity = Option<(u64, u64)>;

/// A watch that ends when it is dropped. Folders that the system does not watch are polled.
pub struct FileWatcher {
    watcher: notify::Result<RecommendedWatcher>,
    events: Receiver<()>,
    /// Keeps the channel open if there is no watcher.
    _sender: SyncSender<()>,
    /// A watch follows a folder, not its path: no event comes when a link or a folder further up is replaced.
    identities: BTreeMap<PathBuf, Identity>,
    /// Why folders are polled.
    problem: Option<String>,
}

impl FileWatcher {
    /// Starts without any folders.
    pub fn start() -> Self {
        let (sender, events) = sync_channel(1);
        let on_event = sender.clone();
        let watcher = notify::recommended_watcher(move |event: notify::Result<notify::Event>| {
            // If the channel is full, a change is already waiting to be handled.
            if !matches!(event, Ok(notify::Event { kind: EventKind::Access(_), .. })) {
                let _ = on_event.try_send(());
            }
        });
        Self { watcher, events, _sender: sender, identities: BTreeMap::new(), problem: None }
    }

    /// Watches these folders, without those below them. A folder that was replaced since the last call is watched again.
    pub fn watch(&mut self, folders: &BTreeSet<PathBuf>) {
        self.identities = folders.iter().map(|folder| (folder.clone(), identity(folder))).collect();
        let problem = match &mut self.watcher {
            Ok(watcher) => {
                let refused = |folder: &PathBuf| {
                    let error = watcher.watch(folder, RecursiveMode::NonRecursive).err()?;
                    folder.exists().then(|| error.to_string())
                };
                folders.iter().filter_map(refused).next()
            }
            Err(error) => Some(error.to_string()),
        };
        let seconds = POLL_INTERVAL.as_secs();
        self.problem = problem
            .map(|error| format!("cannot watch all files, so they are read every {seconds} s: {error}"));
    }

    /// Returns a message if not all folders are watched.
    pub fn problem(&self) -> Option<&String> {
        self.problem.as_ref()
    }

    /// Blocks until there may be a change, and then until no event has come for the debounce interval.
    pub fn wait(&self) {
        let began = Instant::now();
        // The sender is kept, so that an error is a timeout.
        while self.events.recv_timeout(IDENTITY_INTERVAL).is_err() {
            let is_due = self.problem.is_some() && began.elapsed() >= POLL_INTERVAL;
            if is_due || self.identities.iter().any(|(folder, known)| identity(folder) != *known) {
                break;
            }
        }
        let end = Instant::now() + MAX_DELAY;
        while Instant::now() < end && self.events.recv_timeout(DEBOUNCE).is_ok() {}
    }
}

fn identity(folder: &Path) -> Identity {
    folder.metadata().ok().map(|it| (it.dev(), it.ino()))
}
