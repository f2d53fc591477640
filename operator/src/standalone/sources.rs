//! Follows the input files of `serve`, `ui` and `status --watch`, and keeps the last good version of a broken file.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::thread;

use postern_translate::manifest::{self, Cache, Loaded, ManifestError, Source};
use tokio::sync::mpsc::{Receiver, Sender, channel};

use super::watch::FileWatcher;
use crate::input::options::Options;
use crate::input::repository::{self, Purpose, Reading, Texts};
use crate::input::source::{self, Argument, Files, InputFile};
use crate::input::{self, test_files};
use crate::output;
use crate::output::failure::Failure;

/// The objects of the input files.
pub struct LoadedFiles {
    /// The objects. A broken file contributes those of its last good version.
    pub loaded: Loaded,
    /// The lines for standard error: about files that are not served as they are now, and about their objects.
    pub lines: Vec<String>,
    /// The warnings among them about files that are missing, unreadable or broken, without their prefix.
    pub outdated: Vec<String>,
}

/// Loads the files, and loads them again whenever they change. Sends a failure and ends if the first read fails.
///
/// This happens on a thread of its own, so that a stream or a slow file system cannot keep `serve` from stopping.
pub fn follow(files: Files, purpose: Purpose) -> Receiver<Result<LoadedFiles, Failure>> {
    let (sender, receiver) = channel(1);
    thread::spawn(move || run(files, purpose, &sender));
    receiver
}

fn run(files: Files, purpose: Purpose, sender: &Sender<Result<LoadedFiles, Failure>>) {
    let mut follower = match Follower::start(vec![files], purpose, manifest::DEFAULT_NAMESPACE) {
        Ok(follower) => follower,
        Err(failure) => return drop(sender.blocking_send(Err(failure))),
    };
    while sender.blocking_send(follower.load().map(|mut versions| versions.remove(0))).is_ok() {
        follower.wait();
    }
}

/// Follows one or several versions of manifests, which have the same options and are all read in the same way.
pub struct Follower {
    versions: Vec<Sources>,
    options: Options,
    purpose: Purpose,
    /// The namespace of objects that get no other one.
    namespace: String,
    watcher: FileWatcher,
    /// Only for analysis: `serve` keeps no objects between reloads, to save memory.
    cache: Rc<RefCell<Cache>>,
}

impl Follower {
    /// Reads the files. Fails if a path of the command line cannot be read.
    pub fn start(versions: Vec<Files>, purpose: Purpose, namespace: &str) -> Result<Self, Failure> {
        // Folders are watched before they are read, so that no change is missed.
        let mut watcher = FileWatcher::start();
        watcher.watch(&versions.iter().flat_map(Files::folders).collect());
        let options = versions.first().map(|files| files.options.clone()).unwrap_or_default();
        let read = |files: Files| {
            Ok(Sources { arguments: files.read()?, files, missing: Vec::new(), last_good: BTreeMap::new() })
        };
        let versions = versions.into_iter().map(read).collect::<Result<_, Failure>>()?;
        Ok(Self { versions, options, purpose, namespace: namespace.into(), watcher, cache: Rc::default() })
    }

    /// Returns whether a part of the newest version is never read again, such as the output of Kustomize.
    pub fn has_streams(&self) -> bool {
        self.versions.last().is_some_and(|version| version.arguments.iter().any(|it| it.is_stream))
    }

    /// Blocks until a file has changed.
    pub fn wait(&mut self) {
        loop {
            self.watcher.wait();
            self.watcher.watch(&self.versions.iter().flat_map(|it| it.files.folders()).collect());
            if self.reread() {
                return;
            }
        }
    }

    /// Reads the files again, and returns whether anything changed.
    pub fn reread(&mut self) -> bool {
        let changed = self.versions.iter_mut().map(|version| version.reread(&self.options));
        Vec::from_iter(changed).contains(&true)
    }

    /// Loads each version, falling back to the last good text of the files that cannot be read or parsed.
    pub fn load(&mut self) -> Result<Vec<LoadedFiles>, Failure> {
        self.cache.borrow_mut().sweep();
        let (mut texts, mut warnings): (Vec<_>, Vec<_>) = self.versions.iter().map(Sources::texts).unzip();
        let mut readings = self.interpret(&texts)?;
        let mut syntax_errors = Vec::new();
        for (index, Reading { loaded, .. }) in readings.iter().enumerate() {
            let broken = self.versions[index].restore_broken(loaded, &mut texts[index]);
            let message = |name| fallback_message(&format!("`{name}` is not valid YAML or JSON"), true);
            warnings[index].extend(broken.iter().map(message));
            let is_broken = |error: &&ManifestError| is_syntax(error) && broken.contains(&error.source);
            syntax_errors.push(Vec::from_iter(loaded.errors.iter().filter(is_broken).cloned()));
        }
        if syntax_errors.iter().any(|errors| !errors.is_empty()) {
            readings = self.interpret(&texts)?;
        }
        let finish = |((mut reading, warnings), errors): ((Reading, Vec<String>), Vec<ManifestError>)| {
            reading.loaded.errors.splice(0..0, errors);
            let mut lines = Vec::from_iter(warnings.iter().chain(&reading.warnings).map(output::as_warning));
            lines.extend(input::load_messages(&reading.loaded, self.options.show_ignored));
            lines.extend(self.watcher.problem().map(output::as_warning));
            LoadedFiles { loaded: reading.loaded, lines, outdated: warnings }
        };
        Ok(readings.into_iter().zip(warnings).zip(syntax_errors).map(finish).collect())
    }

    fn interpret(&self, sources: &[Vec<Source>]) -> Result<Vec<Reading>, Failure> {
        let versions = self.versions.iter().zip(sources);
        let texts = versions.map(|(version, sources)| Texts::new(&version.arguments, sources.clone()));
        match self.purpose {
            Purpose::Serving => Ok(texts.map(|texts| repository::serve(&texts, &self.options)).collect()),
            Purpose::Analysis => {
                let texts = Vec::from_iter(texts.map(|texts| texts.with_cache(&self.cache)));
                input::analyze(&texts, &self.options, &self.namespace)
            }
        }
    }
}

/// The input files of one version as last read.
struct Sources {
    files: Files,
    arguments: Vec<Argument>,
    /// Messages about arguments that cannot be read now, and are as they were.
    missing: Vec<String>,
    /// The last well-formed text of each file, by name.
    last_good: BTreeMap<String, String>,
}

impl Sources {
    /// Reads the files again, and returns whether anything changed.
    ///
    /// A file or folder can be missing, or a folder empty, in the middle of a change: its last files are kept.
    fn reread(&mut self, options: &Options) -> bool {
        let mut missing = Vec::new();
        let mut has_changed = false;
        for argument in self.arguments.iter_mut().filter(|argument| !argument.is_stream) {
            match source::read(&argument.path, options)
                .and_then(|files| test_files::skip(&argument.path, files))
            {
                Ok(files) if files == argument.files => {}
                Ok(files) => {
                    argument.files = files;
                    has_changed = true;
                }
                Err(error) => missing.push(fallback_message(&error, true)),
            }
        }
        has_changed |= missing != self.missing;
        self.missing = missing;
        has_changed
    }

    /// Returns the texts, with the last good version of those that cannot be read, and warnings about these.
    fn texts(&self) -> (Vec<Source>, Vec<String>) {
        let mut warnings = self.missing.clone();
        let mut sources = Vec::new();
        for InputFile { path, text } in self.arguments.iter().flat_map(|argument| &argument.files) {
            let name = path.display().to_string();
            let last_good = self.last_good.get(&name);
            if let Err(reason) = text {
                warnings
                    .push(fallback_message(&format!("cannot read `{name}`: {reason}"), last_good.is_some()));
            }
            let text = text.as_ref().ok().or(last_good);
            sources.extend(text.map(|text| Source { name, text: text.clone() }));
        }
        (sources, warnings)
    }

    /// Remembers well-formed texts, replaces broken ones with their last good version, and returns the names of the latter.
    fn restore_broken(&mut self, loaded: &Loaded, sources: &mut [Source]) -> BTreeSet<String> {
        let bad =
            BTreeSet::from_iter(loaded.errors.iter().filter(|error| is_syntax(error)).map(|e| &e.source));
        let mut broken = BTreeSet::new();
        for source in sources {
            match (bad.contains(&source.name), self.last_good.get(&source.name)) {
                (true, Some(last_good)) => {
                    source.text.clone_from(last_good);
                    broken.insert(source.name.clone());
                }
                // Without a last good version, load what can be parsed.
                (true, None) => {}
                (false, _) => _ = self.last_good.insert(source.name.clone(), source.text.clone()),
            }
        }
        broken
    }
}

fn fallback_message(problem: &str, has_last_good: bool) -> String {
    format!("{problem}{}", if has_last_good { ": still using its last good version" } else { "" })
}

/// Returns whether the error is about syntax rather than about an object.
fn is_syntax(error: &ManifestError) -> bool {
    error.object.is_none() && error.path.is_empty()
}
