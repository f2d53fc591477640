//! Polls all input files. File system events only wake the poller earlier, and tell which files are being written. No event comes
//! when a link or a parent folder is replaced, or when a file is written through another name or on another machine.

mod stamps;

use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use notify::event::{AccessKind, AccessMode, ModifyKind};
use notify::{Event, EventKind, RecommendedWatcher, RecursiveMode, Watcher};

pub use self::stamps::Stamps;
use super::platform::{REPORTS_CLOSES, mounted_files};

/// Editors and ConfigMap mounts change files in several steps: events this close together are one change.
const DEBOUNCE: Duration = Duration::from_millis(50);
/// The longest that a steady stream of events can delay a reload.
const MAX_DELAY: Duration = Duration::from_secs(1);
/// How often to look for changes, and to repeat a read or a write that has failed.
pub const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// How long a file has to stay the same before it is read, if no event tells when its writer has finished.
pub const QUIET_TIME: Duration = Duration::from_millis(200);
/// How long files have to stay the same after one has disappeared or been truncated. Tools replace files in several steps.
pub const SETTLING_TIME: Duration = Duration::from_secs(2);

/// Asks for a reload although no file has changed. Requests that wait together cause one reload.
#[derive(Clone, Default)]
pub struct Trigger(Arc<Mutex<Pending>>);

#[derive(Default)]
struct Pending {
    demand: Option<Demand>,
    /// Wakes the watcher.
    waker: Option<SyncSender<()>>,
}

/// What a [`Trigger`] asks for.
#[derive(Clone, Copy, Eq, Ord, PartialEq, PartialOrd)]
pub enum Demand {
    /// Something besides the files has changed.
    Reload,
    /// Files may have changed unnoticed, so Kustomize runs again too.
    Rebuild,
}

impl Trigger {
    /// Asks for a reload, without waiting for it.
    pub fn reload(&self) {
        self.ask(Demand::Reload);
    }

    /// Asks for a reload of this kind, without waiting for it.
    pub fn ask(&self, demand: Demand) {
        let mut pending = self.pending();
        pending.demand = pending.demand.max(Some(demand));
        if let Some(waker) = &pending.waker {
            // If the channel is full, the watcher wakes anyway.
            let _ = waker.try_send(());
        }
    }

    fn pending(&self) -> MutexGuard<'_, Pending> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A watch that ends when it is dropped.
pub struct FileWatcher {
    watcher: notify::Result<RecommendedWatcher>,
    events: Receiver<()>,
    /// Keeps the channel open if there is no watcher.
    sender: SyncSender<()>,
    trigger: Trigger,
    /// The versions of the folders and files before they were read.
    stamps: Stamps,
    /// The input files that are polled. `stamps` has their versions, and also those of the folders.
    files: BTreeSet<PathBuf>,
    /// Why not all folders are watched.
    problem: Option<String>,
    /// The files that were written to and not yet closed.
    open: Arc<Mutex<BTreeSet<PathBuf>>>,
}

impl FileWatcher {
    /// Starts a file watcher that watches no folder yet.
    pub fn start() -> Self {
        let (sender, events) = sync_channel(1);
        let open = Arc::new(Mutex::new(BTreeSet::new()));
        let (on_event, written) = (sender.clone(), Arc::clone(&open));
        let mut closed = BTreeMap::new();
        let watcher = notify::recommended_watcher(move |event: notify::Result<Event>| {
            // The lock is held until the event is sent, so that no reader sees a closed file before its event.
            let mut open = written.lock().unwrap_or_else(PoisonError::into_inner);
            if event.map_or(true, |event| follow_writers(&mut open, &mut closed, &event)) {
                // If the channel is full, a change is already waiting to be handled.
                let _ = on_event.try_send(());
            }
        });
        Self {
            watcher,
            events,
            sender,
            trigger: Trigger::default(),
            stamps: Stamps::default(),
            files: BTreeSet::new(),
            problem: None,
            open,
        }
    }

    /// Connects a trigger to this watcher, so that asking the trigger for a reload ends [`Self::wait`].
    pub fn obey(&mut self, trigger: Trigger) {
        trigger.pending().waker = Some(self.sender.clone());
        self.trigger = trigger;
    }

    /// Returns the real paths of the files that a program has written to and not yet closed. Only Linux reports them.
    pub fn open_files(&self) -> BTreeSet<PathBuf> {
        let open = self.open.lock().unwrap_or_else(PoisonError::into_inner);
        open.iter().filter_map(|path| path.canonicalize().ok()).collect()
    }

    /// Waits this long, and returns whether an event has come.
    pub fn has_event_within(&self, time: Duration) -> bool {
        // This sleeps instead of receiving with a timeout, which would never end if the clock stood still, as it does in the
        // measurements that count CPU instructions.
        std::thread::sleep(time);
        self.events.try_recv().is_ok()
    }

    /// Watches these folders, without those below them. A folder that was replaced since the last call is watched again.
    pub fn watch(&mut self, folders: &BTreeSet<PathBuf>) {
        self.stamps = Stamps::of(folders.iter().chain(&self.files).cloned());
        let problem = match &mut self.watcher {
            Ok(watcher) => {
                let refused = |folder: &PathBuf| {
                    let error = watcher.watch(folder, RecursiveMode::NonRecursive).err()?;
                    folder.exists().then(|| error.to_string())
                };
                // A mounted or hard-linked file is watched by itself, because a write through its other path sends no event to
                // our folder.
                let is_linked =
                    |file: &&PathBuf| file.metadata().is_ok_and(|it| it.is_file() && it.nlink() > 1);
                let linked = self.files.iter().filter(is_linked);
                folders.iter().chain(&mounted_files(folders)).chain(linked).find_map(refused)
            }
            Err(error) => Some(error.to_string()),
        };
        self.problem = problem.map(|error| {
            format!("cannot watch all files, so one may be read before it is complete: {error}")
        });
    }

    /// Sets the files to poll, which the caller has just read. A file that was not polled before counts as changed at the next
    /// poll, because it may have changed after it was read.
    pub fn compare(&mut self, files: BTreeSet<PathBuf>) {
        self.stamps.0.extend(files.difference(&self.files).map(|path| (path.clone(), None)));
        self.files = files;
    }

    /// Returns whether a folder or file differs from what it was at the last [`Self::watch`].
    pub fn has_difference(&self) -> bool {
        self.stamps.is_stale()
    }

    /// Returns a message if not all folders are watched.
    pub fn problem(&self) -> Option<&String> {
        self.problem.as_ref()
    }

    /// Blocks until a file may have changed, and then until no event has come for `DEBOUNCE`. If the last read `has_failed`, it
    /// returns after `POLL_INTERVAL` even without a change, so that the caller can read again. Returns what the trigger has asked
    /// for.
    pub fn wait(&self, has_failed: bool) -> Option<Demand> {
        let is_asked = || self.trigger.pending().demand.is_some();
        // The watcher keeps a sender, so an error of the channel is always a timeout.
        while !is_asked() && self.events.recv_timeout(POLL_INTERVAL).is_err() {
            if has_failed || self.has_difference() {
                self.await_quiet();
                break;
            }
        }
        let end = Instant::now() + MAX_DELAY;
        while Instant::now() < end && self.events.recv_timeout(DEBOUNCE).is_ok() {}
        self.trigger.pending().demand.take()
    }

    /// Waits until the files that have been read before stop changing.
    fn await_quiet(&self) {
        let mut last = Stamps(self.stamps.0.clone());
        last.0.retain(|_, stamp| stamp.is_some());
        let end = Instant::now() + MAX_DELAY;
        while last.is_stale() && Instant::now() < end {
            last = Stamps::of(last.0.into_keys());
            std::thread::sleep(QUIET_TIME);
        }
    }
}

/// Updates the files that are `open` for writing, and returns whether an event can be a change. `closed` has the sizes that files
/// had when they were closed.
fn follow_writers(open: &mut BTreeSet<PathBuf>, closed: &mut BTreeMap<PathBuf, u64>, event: &Event) -> bool {
    let size = |path: &Path| path.metadata().ok().map(|file| file.len());
    match event.kind {
        EventKind::Modify(ModifyKind::Data(_)) if REPORTS_CLOSES => {
            // Changing only the time of a file, as `touch` does, is reported as a write too, but no close follows. So a file
            // counts as open only if its size differs from that at its last close.
            open.extend(event.paths.iter().filter(|path| closed.get(*path).copied() != size(path)).cloned());
        }
        EventKind::Access(AccessKind::Close(AccessMode::Write))
        | EventKind::Modify(ModifyKind::Name(_))
        | EventKind::Remove(_) => {
            for done in &event.paths {
                open.retain(|path| !path.starts_with(done));
                closed.remove(done);
                closed.extend(size(done).map(|size| (done.clone(), size)));
            }
        }
        EventKind::Access(_) => return false,
        // Events were lost, perhaps the one that closes a file.
        _ if event.need_rescan() => open.clear(),
        _ => {}
    }
    true
}
