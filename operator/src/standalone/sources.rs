//! Follows the input files of `serve` and `status --watch`, and keeps the last good version of a broken file.

use std::collections::{BTreeMap, BTreeSet};
use std::thread;

use postern_translate::manifest::{self, Loaded, ManifestError, Source};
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
}

/// Loads the files, and loads them again whenever they change. Sends a failure and ends if the first read fails.
///
/// This happens on a thread of its own, so that a stream or a slow file system cannot keep `serve` from stopping.
pub fn follow(files: Files, purpose: Purpose) -> Receiver<Result<LoadedFiles, Failure>> {
    let (sender, receiver) = channel(1);
    thread::spawn(move || run(&files, purpose, &sender));
    receiver
}

fn run(files: &Files, purpose: Purpose, sender: &Sender<Result<LoadedFiles, Failure>>) {
    // Folders are watched before they are read, so that no change is missed.
    let mut watcher = FileWatcher::start();
    watcher.watch(&files.folders());
    let mut sources = match files.read() {
        Ok(arguments) => Sources { arguments, missing: Vec::new(), last_good: BTreeMap::new() },
        Err(failure) => return drop(sender.blocking_send(Err(failure))),
    };
    loop {
        let loaded = sources.load(purpose, &files.options).map(|mut loaded| {
            loaded.lines.extend(watcher.problem().map(output::as_warning));
            loaded
        });
        if sender.blocking_send(loaded).is_err() {
            return;
        }
        loop {
            watcher.wait();
            watcher.watch(&files.folders());
            if sources.reread(&files.options) {
                break;
            }
        }
    }
}

/// The input files as last read.
struct Sources {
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

    /// Loads all files, falling back to the last good version of those that cannot be read or parsed.
    fn load(&mut self, purpose: Purpose, options: &Options) -> Result<LoadedFiles, Failure> {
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
        let mut reading = self.interpret(sources.clone(), purpose, options)?;
        let broken = self.restore_broken(&reading.loaded, &mut sources);
        if !broken.is_empty() {
            let message = |name| fallback_message(&format!("`{name}` is not valid YAML or JSON"), true);
            warnings.extend(broken.iter().map(message));
            let is_broken = |error: &ManifestError| is_syntax(error) && broken.contains(&error.source);
            let errors = Vec::from_iter(reading.loaded.errors.into_iter().filter(is_broken));
            reading = self.interpret(sources, purpose, options)?;
            reading.loaded.errors.splice(0..0, errors);
        }
        let mut lines = Vec::from_iter(warnings.iter().chain(&reading.warnings).map(output::as_warning));
        lines.extend(input::load_messages(&reading.loaded, options.show_ignored));
        Ok(LoadedFiles { loaded: reading.loaded, lines })
    }

    fn interpret(
        &self,
        sources: Vec<Source>,
        purpose: Purpose,
        options: &Options,
    ) -> Result<Reading, Failure> {
        let texts = Texts::new(&self.arguments, sources);
        match purpose {
            Purpose::Serving => Ok(repository::serve(&texts, options)),
            Purpose::Analysis => {
                Ok(input::analyze(&[texts], options, manifest::DEFAULT_NAMESPACE)?.remove(0))
            }
        }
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
