//! Builds a kustomization again when one of its inputs has changed. Kustomize accepts a file that lacks its last objects, which
//! may be access policies, so each input has to look complete by the rules for the files of `-f`.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Instant;

use postern_input::file::{InputFile, read_regular};
use postern_input::kustomize;

use crate::poller::Stamps;
use crate::texts::{LastTexts, fallback_message};

/// A failed Kustomize build is retried after this many times its duration. It may download bases, so it must not run constantly.
const PAUSE_FACTOR: u32 = 10;

/// The inputs of a kustomization.
#[derive(Default)]
pub struct Build {
    /// The versions of the input files at the last check.
    pub stamps: Stamps,
    /// The texts of the input files, except unreadable and binary ones.
    pub inputs: Vec<InputFile>,
    /// The texts of the last good build.
    last: LastTexts,
    /// Whether Kustomize has to run on the current inputs. After a failure on the same inputs, the run waits for the time in
    /// `failure`.
    pub is_due: bool,
    /// Why Kustomize has failed on these inputs, and when it may run again.
    failure: Option<(String, Instant)>,
}

impl Build {
    /// Records the inputs. Call this before the first build, so that no change is missed.
    pub fn new(folder: &Path) -> Self {
        let mut build = Self::default();
        build.look(folder, false);
        build.last.settle(&mut build.last.choose(build.inputs.iter(), |_| false).sources, BTreeSet::new());
        Self { is_due: false, ..build }
    }

    /// Reads the inputs, and returns whether they have changed. With `is_forced`, Kustomize has to run in any case.
    pub fn look(&mut self, folder: &Path, is_forced: bool) -> bool {
        let kustomize::Inputs { paths, secrets } = kustomize::inputs(folder);
        // Folders are skipped, because a folder changes with any file in it, such as a log.
        let stamps = Stamps::of(paths.into_iter().filter(|path| !path.is_dir()));
        let inputs = stamps.paths().filter_map(|path| {
            let text = read_regular(path).ok()?;
            // An emptied input usually counts as half written. The file of a Secret may be emptied on purpose, to revoke all of
            // its credentials, so it gets a first line that keeps it from looking empty.
            let text = if secrets.contains(path) { format!("secret\n{text}") } else { text };
            Some(InputFile { path: path.clone(), text: Ok(text) })
        });
        self.inputs = inputs.collect();
        let has_changed = std::mem::replace(&mut self.stamps, stamps) != self.stamps;
        if has_changed || is_forced {
            (self.is_due, self.failure) = (true, None);
        }
        has_changed
    }

    /// Returns whether an input that Kustomize has not run on yet is gone or truncated.
    pub fn has_shrunk(&self) -> bool {
        self.failure.is_none() && self.last.has_shrunk(self.inputs.iter())
    }

    /// Returns the output of a new build, if one is due. Fails as long as the inputs are unfinished or cannot be built.
    pub fn renew(
        &mut self,
        folder: &Path,
        is_open: impl Fn(&Path) -> bool,
    ) -> Result<Option<InputFile>, String> {
        let began = Instant::now();
        match &self.failure {
            Some((why, next)) if began < *next => return Err(why.clone()),
            _ if !self.is_due => return Ok(None),
            _ => {}
        }
        let mut chosen = self.last.choose(self.inputs.iter(), is_open);
        if let Some(unfinished) = chosen.outdated.files.pop() {
            return Err(unfinished.message);
        }
        let output = kustomize::build(folder).map_err(|message| fallback_message(message.fact(), true));
        // The inputs changed during the build. The next check finds that change, and runs Kustomize again.
        if self.stamps.is_stale() {
            return Ok(None);
        }
        self.failure = output.as_ref().err().map(|why| (why.clone(), began + began.elapsed() * PAUSE_FACTOR));
        let output = output?;
        self.is_due = false;
        self.last.settle(&mut chosen.sources, BTreeSet::new());
        Ok(Some(output))
    }
}
