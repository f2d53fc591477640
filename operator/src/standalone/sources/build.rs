//! Builds a kustomization again when one of its inputs has changed. Kustomize accepts a file that lacks its last objects, which
//! may be guards, so each input has to look complete by the rules for the files of `-f`.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::thread;
use std::time::Instant;

use crate::input::kustomize;
use crate::input::source::{InputFile, read_regular};
use crate::output;
use crate::output::failure::Failure;
use crate::output::notice::Notice;
use crate::standalone::texts::{ends_like, has_lost_end, is_emptied};
use crate::standalone::watch::{FileWatcher, QUIET_TIME, SETTLING_TIME, Stamps, still_open};

/// A build that has failed is repeated after this many times its duration. It may download bases, which must not go on all the time.
const PAUSE_FACTOR: u32 = 10;

/// The inputs of a kustomization.
pub struct Build {
    /// As the last good build has read them.
    built: Version,
    /// As a later build has read them, with the reason why it failed and the time at which it may be repeated.
    failed: Option<(Stamps, String, Instant)>,
}

/// The inputs at one instant.
#[derive(Default)]
struct Version {
    stamps: Stamps,
    /// Of those that are readable and not binary.
    texts: BTreeMap<PathBuf, String>,
    secrets: BTreeSet<PathBuf>,
}

impl Build {
    /// Notes the inputs. It has to come before the first build, so that no change is missed.
    pub fn new(folder: &Path) -> Self {
        Self { built: Version::read(folder), failed: None }
    }

    /// Does the same, once the generators that were started together with `serve` have finished.
    pub fn after_writers(folder: &Path, watcher: &FileWatcher) -> Self {
        let mut announced = BTreeSet::new();
        loop {
            let inputs = Version::read(folder);
            if inputs.empty_files().next().is_some() {
                thread::sleep(SETTLING_TIME);
            }
            match inputs.settle(&Version::default(), watcher) {
                Ok(()) if inputs.stamps.is_stale() => {}
                Ok(()) => {
                    for path in inputs.empty_files() {
                        Notice::warning(format!("`{}` is empty, so it protects nothing", path.display()))
                            .print();
                    }
                    return Self { built: inputs, failed: None };
                }
                Err(why) if announced.insert(why.clone()) => {
                    output::stderr(&format!("waiting, because {why}"))
                }
                Err(_) => thread::sleep(QUIET_TIME),
            }
        }
    }

    /// Notes that the first build has failed, so that it is repeated.
    pub fn fail(&mut self, why: &str) {
        self.failed = Some((Stamps::default(), why.into(), Instant::now()));
    }

    /// Returns the inputs as they were last read.
    pub fn inputs(&self) -> &Stamps {
        self.failed.as_ref().map_or(&self.built.stamps, |(tried, ..)| tried)
    }

    /// Returns the output of a new build, if one is needed or `is_forced`. Fails as long as the inputs cannot be built.
    pub fn renew(
        &mut self,
        folder: &Path,
        watcher: &FileWatcher,
        is_forced: bool,
    ) -> Result<Option<InputFile>, String> {
        match &self.failed {
            _ if is_forced || self.inputs().is_stale() => {}
            None => return Ok(None),
            Some((_, why, next)) if Instant::now() < *next => return Err(why.clone()),
            Some(_) => {}
        }
        // An edit in several steps deserves no warning.
        for _ in 0..3 {
            let inputs = Version::read(folder);
            if self.failed.as_ref().is_none_or(|(tried, ..)| *tried != inputs.stamps) {
                inputs.settle(&self.built, watcher)?;
            }
            let began = Instant::now();
            let output = inputs.refuse_emptied(&self.built).and_then(|()| {
                kustomize::build(folder).map_err(|message| Notice::from(Failure::Unreadable(message)).fact)
            });
            match &output {
                _ if inputs.stamps.is_stale() => continue,
                Ok(_) => *self = Self { built: inputs, failed: None },
                Err(why) => {
                    self.failed = Some((inputs.stamps, why.clone(), began + began.elapsed() * PAUSE_FACTOR))
                }
            }
            return output.map(Some);
        }
        Err(format!("the files of `{}` keep changing", folder.display()))
    }
}

impl Version {
    fn read(folder: &Path) -> Self {
        let kustomize::Inputs { paths, secrets } = kustomize::inputs(folder);
        // A folder changes with any file in it, such as a log.
        let stamps = Stamps::of(paths.into_iter().filter(|path| !path.is_dir()));
        let texts =
            stamps.paths().filter_map(|path| Some((path.clone(), read_regular(path).ok()?))).collect();
        Self { stamps, texts, secrets }
    }

    fn empty_files(&self) -> impl Iterator<Item = &PathBuf> {
        self.texts.keys().filter(|path| self.texts[*path].is_empty() && !self.secrets.contains(*path))
    }

    /// Returns each path with its text and its `last` one, which is empty for a new file.
    fn beside<'v>(&'v self, last: &'v Self) -> impl Iterator<Item = (&'v PathBuf, &'v str, &'v str)> {
        self.texts
            .iter()
            .map(move |(path, text)| (path, text.as_str(), last.texts.get(path).map_or("", String::as_str)))
    }

    /// As [`Stamps::settle`], but the watcher also knows of the writers of other users and containers.
    fn settle(&self, last: &Self, watcher: &FileWatcher) -> Result<(), String> {
        if self.beside(last).any(|(_, text, last)| has_lost_end(text, last)) {
            thread::sleep(SETTLING_TIME);
        }
        self.stamps.settle(&last.stamps)?;
        let open = watcher.open_files();
        let unfinished = self.beside(last).find(|(path, text, last)| {
            !ends_like(text, last) && path.canonicalize().is_ok_and(|path| open.contains(&path))
        });
        unfinished.map_or(Ok(()), |(path, ..)| Err(still_open(path)))
    }

    /// Fails if a file has lost its content, as it does if `generate > FILE` fails. The file of a Secret may: that revokes all of
    /// its credentials.
    fn refuse_emptied(&self, last: &Self) -> Result<(), String> {
        match self
            .beside(last)
            .find(|(path, text, last)| is_emptied(text, last) && !self.secrets.contains(*path))
        {
            Some((path, ..)) => Err(format!(
                "`{}` is empty (no change of the kustomization applies until you fill it or take it out)",
                path.display()
            )),
            None => Ok(()),
        }
    }
}
