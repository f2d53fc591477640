//! Follows the input files of `serve`, `ui` and `status --watch`, and keeps the last good version of a broken file.

mod build;
mod options;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::mem::replace;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::thread;
use std::time::{Duration, Instant};

use postern_explain::gaps::Gap;
use postern_input::file::InputFile;
use postern_input::options::Options;
use postern_input::repository::{Purpose, Reading, Texts};
use postern_input::source::{self, Argument, ArgumentKind, Files};
use postern_input::text::ENCRYPTED;
use postern_input::{kustomize, test_files};
use postern_output::failure::Failure;
use postern_output::notice::Notice;
use postern_translate::manifest::{self, Cache, Loaded, ManifestError};
use tokio::sync::mpsc::{Receiver, channel};

use self::build::Build;
use self::options::OptionFiles;
use super::held::Held;
use super::last_valid::{Candidate, copies};
use super::platform::{REPORTS_CLOSES, find_written};
use super::poller::{Demand, FileWatcher, QUIET_TIME, SETTLING_TIME, Trigger};
use super::texts::{Chosen, LastTexts, fallback_message};

/// The longest that files which keep changing can delay a reload.
const LONGEST_SETTLING: Duration = Duration::from_secs(30);
/// How long to wait for the event of a write that happened while files were read.
const EVENT_DELAY: Duration = Duration::from_millis(20);

/// The objects of the input files.
pub struct LoadedFiles {
    /// The objects. A broken file contributes those of its last good version.
    pub loaded: Loaded,
    /// The lines for standard error: about files that are not served as they are now, and about their objects.
    pub lines: Vec<Notice>,
    /// The messages of the warnings in `lines` that are about missing, unreadable or broken files.
    pub outdated: Vec<String>,
    /// The parts of the manifests that were not read or not applied.
    pub gaps: Vec<Gap>,
}

/// Loads the files with `load`, and loads them again whenever they change or the trigger asks for it. Sends a failure and ends
/// if the first read fails.
///
/// This happens on a thread of its own, so that a stream or a slow file system cannot keep `serve` from stopping.
pub fn follow<T: Send + 'static>(
    files: Files,
    purpose: Purpose,
    trigger: Trigger,
    load: fn(&mut Follower) -> Result<T, Failure>,
) -> Receiver<Result<T, Failure>> {
    let (sender, receiver) = channel(1);
    thread::spawn(move || {
        let mut follower = match Follower::start(vec![files], purpose, manifest::DEFAULT_NAMESPACE) {
            Ok(follower) => follower,
            Err(failure) => return drop(sender.blocking_send(Err(failure))),
        };
        if purpose == Purpose::Serving {
            follower.await_writers();
        }
        follower.watcher.obey(trigger);
        while sender.blocking_send(load(&mut follower)).is_ok() {
            if follower.wait() && purpose == Purpose::Serving {
                postern_output::stderr("files changed: reloading");
            }
        }
    });
    receiver
}

/// Follows one or several versions of manifests, which have the same options and are all read in the same way.
pub struct Follower {
    versions: Vec<Sources>,
    options: Options,
    option_files: OptionFiles,
    purpose: Purpose,
    /// The namespace of objects that name none.
    namespace: String,
    watcher: FileWatcher,
    /// The cache of parsed manifests. To save memory, `serve` uses it only with Ingresses.
    cache: Rc<RefCell<Cache>>,
    /// Only for `serve`: the real paths of the files that were open for writing when they were read.
    open: BTreeSet<PathBuf>,
    /// The mounted files whose originals are gone, and that a warning has already named.
    orphans: BTreeSet<PathBuf>,
}

impl Follower {
    /// Reads the files. Fails if a path of the command line cannot be read.
    pub fn start(versions: Vec<Files>, purpose: Purpose, namespace: &str) -> Result<Self, Failure> {
        // Folders are watched before they are read, so that no change is missed.
        let mut watcher = FileWatcher::start();
        watcher.watch(&versions.iter().flat_map(Files::folders).collect());
        let mut options = versions.first().map(|files| files.options.clone()).unwrap_or_default();
        let option_files = OptionFiles::new(&mut options);
        let read = |files| Sources::read(files, purpose);
        let versions: Vec<_> = versions.into_iter().map(read).collect::<Result<_, Failure>>()?;
        let (namespace, (cache, open, orphans)) = (namespace.into(), Default::default());
        let mut follower =
            Self { versions, options, option_files, purpose, namespace, watcher, cache, open, orphans };
        follower.compare_files();
        Ok(follower)
    }

    /// Tells the watcher which files to poll, and warns about mounted files whose edits can no longer arrive.
    fn compare_files(&mut self) {
        let arguments = self.versions.iter().flat_map(|version| &version.arguments);
        let files = arguments.filter(|argument| !argument.is_stream).flat_map(|argument| &argument.files);
        let mut files =
            BTreeSet::from_iter(files.map(|file| &file.path).chain(options::paths(&self.options)).cloned());
        for path in &files {
            if is_orphan(path) && self.orphans.insert(path.clone()) {
                Notice::warning(format!(
                    "`{}` is mounted from a file that was replaced, so its edits do not arrive",
                    path.display()
                ))
                .hint("restart the container, and mount the file's folder instead")
                .print();
            }
        }
        let builds = self.versions.iter().flat_map(|version| version.builds.values());
        files.extend(builds.flat_map(|build| build.stamps.paths()).cloned());
        self.watcher.compare(files);
    }

    /// Returns whether a part of the newest version is never read again, such as standard input.
    pub fn has_streams(&self) -> bool {
        self.versions.last().is_some_and(|version| version.arguments.iter().any(|it| it.is_stream))
    }

    /// Waits for the programs that were started together with `serve` to finish writing its files.
    fn await_writers(&mut self) {
        await_writers(&Vec::from_iter(
            self.versions.iter().flat_map(Sources::empty_files).map(Path::to_owned),
        ));
        self.settle(|version| version.empty_files().next().is_some());
        while let Some(path) = self.open.first() {
            postern_output::stderr(&format!(
                "waiting for `{}`, which is still open for writing",
                path.display()
            ));
            self.wait();
        }
        for path in self.versions.iter().flat_map(Sources::empty_files) {
            Notice::warning(format!("`{}` is empty, so it protects nothing", path.display())).print();
        }
    }

    /// Blocks until a file has changed, and for `serve` also until the file seems completely written. Returns `false` if no file
    /// has changed, and the wait has ended because the trigger asked for a reload.
    pub fn wait(&mut self) -> bool {
        loop {
            let has_failed =
                !self.option_files.problems.is_empty() || self.versions.iter().any(Sources::has_failed);
            let demand = self.watcher.wait(has_failed);
            let (was_open, mut has_changed) = (self.open.clone(), self.look(demand == Some(Demand::Rebuild)));
            has_changed |= match self.purpose {
                Purpose::Serving => self.settle(Sources::has_shrunk) || !was_open.is_subset(&self.open),
                Purpose::Analysis => self.build(),
            };
            if has_changed || demand.is_some() {
                return has_changed;
            }
        }
    }

    /// Reads the files again until they stop changing. While `is_unfinished` says that a file looks half written, no file may
    /// change for [`SETTLING_TIME`]. Then records which files are open for writing, and runs Kustomize. Returns whether anything
    /// changed.
    fn settle(&mut self, is_unfinished: impl Fn(&Sources) -> bool) -> bool {
        let (began, mut has_changed) = (Instant::now(), false);
        let mut last_change = began;
        loop {
            let is_blind = !REPORTS_CLOSES || self.watcher.problem().is_some();
            let is_waiting = self.versions.iter().any(&is_unfinished)
                && last_change.elapsed() < SETTLING_TIME
                || is_blind && last_change.elapsed() < QUIET_TIME;
            // The event of a write arrives a moment after its data can be read.
            let has_event = self.watcher.has_event_within(EVENT_DELAY);
            let open = self.watcher.open_files();
            self.open = self
                .versions
                .iter()
                .flat_map(Sources::written_files)
                .filter(|_| !open.is_empty())
                .filter_map(|file| file.path.canonicalize().ok())
                .filter(|path| open.contains(path))
                .collect();
            // A file that was closed in between has to be read once more.
            let has_event = has_event || self.watcher.has_event_within(Duration::ZERO);
            if (has_event || self.watcher.has_difference()) && self.look(false) {
                (has_changed, last_change) = (true, Instant::now());
                if began.elapsed() < LONGEST_SETTLING {
                    continue;
                }
            } else if is_waiting {
                continue;
            }
            has_changed |= self.build();
            // A build whose inputs have changed meanwhile is discarded.
            let mut builds = self.versions.iter().flat_map(|version| version.builds.values());
            if !builds.any(|build| build.stamps.is_stale()) || began.elapsed() > LONGEST_SETTLING {
                return has_changed;
            }
        }
    }

    /// Runs the Kustomize builds that are due, and returns whether their results have changed.
    fn build(&mut self) -> bool {
        let is_open = |path: &Path| is_among(path, &self.open);
        self.versions.iter_mut().fold(false, |has_changed, version| version.build(is_open) | has_changed)
    }

    fn look(&mut self, is_forced: bool) -> bool {
        self.watcher.watch(&self.versions.iter().flat_map(|version| version.files.folders()).collect());
        let has_changed = self.read(is_forced);
        self.compare_files();
        has_changed
    }

    /// Reads the files again, and returns whether anything changed.
    pub fn reread(&mut self) -> bool {
        self.read(false) | self.build()
    }

    /// Like [`Self::reread`], but runs no Kustomize build. `is_forced` makes the builds due even if their inputs seem unchanged.
    fn read(&mut self, is_forced: bool) -> bool {
        let mut has_changed = self.option_files.reread(&mut self.options, is_forced);
        for version in &mut self.versions {
            has_changed |= version.reread(&self.options, is_forced);
        }
        has_changed
    }

    /// Loads the current files for a reload of `serve`, which follows only one version of the manifests.
    pub fn candidate(&mut self) -> Candidate {
        let Chosen { mut sources, outdated } = self.choose().remove(0);
        let version = &mut self.versions[0];
        version.last.settle(&mut sources, BTreeSet::new());
        let texts = Texts::new(&version.arguments, sources).as_served(&self.options);
        let loaded = if self.options.ingresses.ingress {
            self.cache.borrow_mut().load_into(&texts, &self.namespace)
        } else {
            manifest::load_into(&texts, &self.namespace)
        };
        let mut lines = postern_input::messages::without_effects(&loaded, self.options.show_ignored);
        lines.extend(self.watcher.problem().map(Notice::warning));
        let copies = copies::find(&version.arguments, &loaded);
        Candidate { texts, loaded, copies, outdated, options: self.options.clone(), lines }
    }

    /// Loads each version of the manifests for analysis, with the last good text of a file that has a problem.
    pub fn load(&mut self) -> Result<Vec<LoadedFiles>, Failure> {
        let mut chosen = self.choose();
        let mut readings = self.analyze(&chosen)?;
        let versions = self.versions.iter_mut().zip(&readings).zip(&mut chosen);
        let hidden_errors = Vec::from_iter(
            versions.map(|((version, reading), chosen)| version.restore_malformed(&reading.loaded, chosen)),
        );
        if hidden_errors.iter().any(|errors| !errors.is_empty()) {
            readings = self.analyze(&chosen)?;
        }
        let finish = |((mut reading, chosen), errors): ((Reading, Chosen), Vec<ManifestError>)| {
            reading.loaded.errors.splice(0..0, errors);
            let outdated = Vec::from_iter(chosen.outdated.files.into_iter().map(|file| file.message));
            let mut lines = Vec::from_iter(outdated.iter().chain(&reading.warnings).map(Notice::warning));
            lines.extend(reading.failures.iter().map(Notice::error));
            lines.extend(postern_input::load_messages(&reading.loaded, self.options.show_ignored));
            lines.extend(self.watcher.problem().map(Notice::warning));
            LoadedFiles { loaded: reading.loaded, lines, outdated, gaps: reading.gaps }
        };
        Ok(readings.into_iter().zip(chosen).zip(hidden_errors).map(finish).collect())
    }

    fn choose(&self) -> Vec<Chosen> {
        self.cache.borrow_mut().sweep();
        let is_open = |path: &Path| is_among(path, &self.open);
        let mut chosen = Vec::from_iter(self.versions.iter().map(|version| version.choose(is_open)));
        chosen.iter_mut().for_each(|it| it.outdated.files.extend(self.option_files.problems.clone()));
        chosen
    }

    fn analyze(&self, chosen: &[Chosen]) -> Result<Vec<Reading>, Failure> {
        let texts = self.versions.iter().zip(chosen).map(|(version, chosen)| {
            Texts::new(&version.arguments, chosen.sources.clone()).with_cache(&self.cache)
        });
        postern_input::analyze(&Vec::from_iter(texts), &self.options, &self.namespace)
    }
}

/// The input files of one version of the manifests as last read.
struct Sources {
    files: Files,
    arguments: Vec<Argument>,
    /// The Kustomize builds, by the folder of `-k`.
    builds: BTreeMap<PathBuf, Build>,
    /// Why arguments cannot be read now, by their index. Such an argument keeps its last files.
    missing: BTreeMap<usize, Option<String>>,
    last: LastTexts,
}

impl Sources {
    /// Reads the files for the first time.
    fn read(files: Files, purpose: Purpose) -> Result<Self, Failure> {
        let inputs = files.kustomize.iter().flat_map(|folder| kustomize::inputs(folder).paths);
        if purpose == Purpose::Serving {
            await_writers(&Vec::from_iter(inputs.filter(|path| path.is_file())));
        }
        let mut builds = BTreeMap::from_iter(files.kustomize.iter().map(|it| (it.clone(), Build::new(it))));
        let arguments = files.read()?;
        for failed in arguments.iter().flat_map(|it| &it.files).filter(|file| file.text.is_err()) {
            builds.entry(failed.path.clone()).and_modify(|build| build.is_due = true);
        }
        let (missing, last) = Default::default();
        Ok(Self { files, arguments, builds, missing, last })
    }

    /// Reads the files of `-f` and the inputs of `-k` again, and returns whether anything changed.
    fn reread(&mut self, options: &Options, is_forced: bool) -> bool {
        let has_changed =
            self.builds.iter_mut().fold(false, |any, (folder, it)| it.look(folder, is_forced) | any);
        let read = |path: &Path| source::read(path, options).and_then(|files| test_files::skip(path, files));
        let followed = self
            .arguments
            .iter_mut()
            .enumerate()
            .filter(|(_, it)| !it.is_stream && it.kind != ArgumentKind::Built);
        followed.fold(has_changed, |any, (index, argument)| {
            let files = read(&argument.path).map_err(|why| fallback_message(&why, true));
            update(argument, self.missing.entry(index).or_default(), files.map(Some)) | any
        })
    }

    fn build(&mut self, is_open: impl Fn(&Path) -> bool) -> bool {
        let built = self.arguments.iter_mut().enumerate().filter(|(_, it)| it.kind == ArgumentKind::Built);
        built.fold(false, |any, (index, argument)| {
            let output =
                self.builds.get_mut(&argument.path).map_or(Ok(None), |it| it.renew(&argument.path, &is_open));
            update(
                argument,
                self.missing.entry(index).or_default(),
                output.map(|it| it.map(|file| vec![file])),
            ) | any
        })
    }

    /// Returns whether a file is gone or is truncated.
    fn has_shrunk(&self) -> bool {
        self.last.has_shrunk(self.input_files()) || self.builds.values().any(Build::has_shrunk)
    }

    /// Returns whether a read has failed. Its cause may pass without any change of a file, as a lack of file descriptors does.
    fn has_failed(&self) -> bool {
        let followed = self.arguments.iter().filter(|argument| !argument.is_stream);
        let mut reasons = followed.flat_map(|it| &it.files).filter_map(|file| file.text.as_ref().err());
        // Files that git-crypt has encrypted stay unreadable, so they are not retried.
        self.missing.values().any(Option::is_some) || reasons.any(|reason| reason != ENCRYPTED)
    }

    fn input_files(&self) -> impl Iterator<Item = &InputFile> {
        self.arguments.iter().flat_map(|argument| &argument.files)
    }

    /// Returns the input files and the inputs of the Kustomize builds.
    fn written_files(&self) -> impl Iterator<Item = &InputFile> {
        self.input_files().chain(self.builds.values().flat_map(|build| &build.inputs))
    }

    fn empty_files(&self) -> impl Iterator<Item = &Path> {
        self.written_files()
            .filter(|file| file.text.as_ref().is_ok_and(String::is_empty))
            .map(|file| &*file.path)
    }

    fn choose(&self, is_open: impl Fn(&Path) -> bool) -> Chosen {
        let mut chosen = self.last.choose(self.input_files(), is_open);
        for (index, why) in self.missing.iter().filter_map(|(index, why)| Some((*index, why.clone()?))) {
            let held = Held::file(self.arguments[index].path.display(), why);
            chosen.outdated.unreadable.get_or_insert_with(|| held.clone());
            chosen.outdated.files.insert(0, held);
        }
        chosen
    }

    /// Replaces the texts that have syntax errors with their last good version, and returns those errors.
    fn restore_malformed(&mut self, loaded: &Loaded, chosen: &mut Chosen) -> Vec<ManifestError> {
        let errors = || loaded.errors.iter().filter(|error| is_syntax(error));
        let restored =
            self.last.settle(&mut chosen.sources, errors().map(|error| error.source.clone()).collect());
        let held =
            |name| Held::file(name, fallback_message(&format!("`{name}` is not valid YAML or JSON"), true));
        chosen.outdated.files.extend(restored.iter().map(held));
        errors().filter(|error| restored.contains(&error.source)).cloned().collect()
    }
}

/// Takes the new files of an argument if there are any, and returns whether they or its `problem` have changed.
///
/// A file or folder can be missing, or a folder empty, in the middle of a change: its last files are kept.
fn update(
    argument: &mut Argument,
    problem: &mut Option<String>,
    read: Result<Option<Vec<InputFile>>, String>,
) -> bool {
    let has_other_problem = replace(problem, read.as_ref().err().cloned()) != *problem;
    read.ok().flatten().is_some_and(|files| replace(&mut argument.files, files) != argument.files)
        || has_other_problem
}

/// Waits until no process has one of these files open for writing, even if it opened the file before the watch began. The system
/// shows that only for the processes of the same user.
fn await_writers(paths: &[PathBuf]) {
    let mut announced = None;
    while let Some(path) = find_written(paths.iter().map(PathBuf::as_path)) {
        if announced.replace(path) != Some(path) {
            postern_output::stderr(&format!(
                "waiting for `{}`, which is still open for writing",
                path.display()
            ));
        }
        thread::sleep(QUIET_TIME);
    }
}

fn is_among(path: &Path, real_paths: &BTreeSet<PathBuf>) -> bool {
    path.canonicalize().is_ok_and(|path| real_paths.contains(&path))
}

/// Returns whether a path is the mount of a file that has been deleted.
fn is_orphan(path: &Path) -> bool {
    path.symlink_metadata().is_ok_and(|file| file.is_file() && file.nlink() == 0)
}

/// Returns whether the error is about syntax rather than about an object.
fn is_syntax(error: &ManifestError) -> bool {
    error.object.is_none() && error.path.is_empty()
}
