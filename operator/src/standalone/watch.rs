//! Watches folders, and debounces events.

use std::collections::{BTreeMap, BTreeSet};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use notify::event::{AccessKind, AccessMode, ModifyKind};
use notify::{Event, EventKind, RecommendedWatcher, RecursiveMode, Watcher};

use super::platform::{REPORTS_CLOSES, find_written, mounted_files};

/// Editors and ConfigMap mounts change files in several steps: events this close together are one change.
const DEBOUNCE: Duration = Duration::from_millis(50);
/// The longest that a steady stream of events can delay a reload.
const MAX_DELAY: Duration = Duration::from_secs(1);
/// How often to look for changes if the system refuses a watch.
pub const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// How often to look for changes that cause no event.
const IDENTITY_INTERVAL: Duration = Duration::from_secs(1);

/// How long a file has to stay the same before it is read, if no event tells when its writer has finished.
pub const QUIET_TIME: Duration = Duration::from_millis(200);
/// How long files have to stay the same after one of them has disappeared or lost its end. Tools replace files in several steps.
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

/// One version of a file or folder.
#[derive(Clone, Copy, Eq, PartialEq)]
struct Identity {
    device: u64,
    inode: u64,
    size: u64,
    changed: (i64, i64),
}

/// A watch that ends when it is dropped. Folders that the system does not watch are polled.
pub struct FileWatcher {
    watcher: notify::Result<RecommendedWatcher>,
    events: Receiver<()>,
    /// Keeps the channel open if there is no watcher.
    sender: SyncSender<()>,
    trigger: Trigger,
    /// The folders and files before they were read. No event comes when a link or a folder further up is replaced, or when a file is
    /// written through another name or on another machine.
    identities: BTreeMap<PathBuf, Option<Identity>>,
    /// The files among them.
    files: BTreeSet<PathBuf>,
    /// Why folders are polled.
    problem: Option<String>,
    /// The files that were written to and not yet closed.
    open: Arc<Mutex<BTreeSet<PathBuf>>>,
}

impl FileWatcher {
    /// Starts without any folders.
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
            identities: BTreeMap::new(),
            files: BTreeSet::new(),
            problem: None,
            open,
        }
    }

    /// Lets a trigger end [`Self::wait`].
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
        // Unlike a timeout, a sleep also ends where the clock stands still, as it does while instructions are counted.
        std::thread::sleep(time);
        self.events.try_recv().is_ok()
    }

    /// Watches these folders, without those below them. A folder that was replaced since the last call is watched again.
    pub fn watch(&mut self, folders: &BTreeSet<PathBuf>) {
        self.identities =
            folders.iter().chain(&self.files).map(|path| (path.clone(), identity(path))).collect();
        let problem = match &mut self.watcher {
            Ok(watcher) => {
                let refused = |folder: &PathBuf| {
                    let error = watcher.watch(folder, RecursiveMode::NonRecursive).err()?;
                    folder.exists().then(|| error.to_string())
                };
                // The events of a mounted or hard-linked file go to the folder through which it is written.
                let linked = self.files.iter().filter(|file| file.metadata().is_ok_and(|it| it.nlink() > 1));
                folders.iter().chain(&mounted_files(folders)).chain(linked).find_map(refused)
            }
            Err(error) => Some(error.to_string()),
        };
        let seconds = POLL_INTERVAL.as_secs();
        self.problem = problem
            .map(|error| format!("cannot watch all files, so they are read every {seconds} s: {error}"));
    }

    /// Also compares these files, which have just been read. A new one counts as changed, since it may have changed since then.
    pub fn compare(&mut self, files: BTreeSet<PathBuf>) {
        self.identities.extend(files.difference(&self.files).map(|path| (path.clone(), None)));
        self.files = files;
    }

    /// Returns whether a folder or file differs from what it was at the last [`Self::watch`].
    pub fn has_difference(&self) -> bool {
        self.identities.iter().any(|(path, known)| identity(path) != *known)
    }

    /// Returns a message if not all folders are watched.
    pub fn problem(&self) -> Option<&String> {
        self.problem.as_ref()
    }

    /// Blocks until there may be a change, and then until no event has come for the debounce interval. `is_stale` is asked
    /// regularly about files that are not watched. Returns what the trigger has asked for.
    pub fn wait(&self, is_stale: &dyn Fn() -> bool) -> Option<Demand> {
        let is_asked = || self.trigger.pending().demand.is_some();
        let began = Instant::now();
        // The sender is kept, so that an error is a timeout.
        while !is_asked() && self.events.recv_timeout(IDENTITY_INTERVAL).is_err() {
            let is_due = self.problem.is_some() && began.elapsed() >= POLL_INTERVAL;
            if self.has_difference() {
                self.await_quiet();
                break;
            }
            if is_due || is_stale() {
                break;
            }
        }
        let end = Instant::now() + MAX_DELAY;
        while Instant::now() < end && self.events.recv_timeout(DEBOUNCE).is_ok() {}
        self.trigger.pending().demand.take()
    }

    /// Waits until the files that have been read before stop changing.
    fn await_quiet(&self) {
        let known = || self.identities.iter().filter(|(_, known)| known.is_some());
        let read = || Vec::from_iter(known().map(|(path, _)| identity(path)));
        let (end, mut last) = (Instant::now() + MAX_DELAY, Vec::from_iter(known().map(|(_, known)| *known)));
        while std::mem::replace(&mut last, read()) != last && Instant::now() < end {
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
            // Setting only the time of a file is reported as a write too, and no close follows.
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

/// Returns whether a process has a file open for writing, also since before it was watched. The system shows that only for
/// the processes of the same user.
pub fn has_writer(path: &Path) -> bool {
    find_written([path].into_iter()).is_some()
}

fn identity(path: &Path) -> Option<Identity> {
    let file = path.metadata().ok()?;
    let changed = (file.ctime(), file.ctime_nsec());
    Some(Identity { device: file.dev(), inode: file.ino(), size: file.len(), changed })
}
