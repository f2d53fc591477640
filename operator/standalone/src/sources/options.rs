//! Reads the files of `--secret` and `--var-file` again.

use std::mem::replace;
use std::path::{Path, PathBuf};

use postern_input::options::{Options, VariablesFile};
use postern_input::secret_files::{self, SecretFile};

use crate::held::Held;
use crate::poller::Stamps;
use crate::texts::fallback_message;

/// The files that `--secret` and `--var-file` name.
pub struct OptionFiles {
    /// The last version of each file, in the order of [`paths`]. Pipes have none, because they can be read only once.
    versions: Vec<Option<Stamps>>,
    /// The files whose current content is not used, each with its problem.
    pub problems: Vec<Held>,
}

/// Returns the paths of the files of `--secret` and `--var-file`.
pub fn paths(options: &Options) -> impl Iterator<Item = &PathBuf> {
    options.secret.iter().map(|file| &file.path).chain(options.var_file.iter().map(|file| &file.path))
}

impl OptionFiles {
    /// Reads the files of `--secret` and `--var-file` into `options`, since they may have changed since the command line was
    /// parsed.
    pub fn new(options: &mut Options) -> Self {
        let versions = paths(options).map(|path| path.is_file().then(Stamps::default)).collect();
        let mut files = Self { versions, problems: Vec::new() };
        files.reread(options, false);
        files
    }

    /// Reads the files, and returns whether the options or the problems changed. Only `is_forced` accepts a removed variable.
    pub fn reread(&mut self, options: &mut Options, is_forced: bool) -> bool {
        let (mut problems, mut has_changed) = (Vec::new(), false);
        let (of_secrets, of_variables) = self.versions.split_at_mut(options.secret.len());
        for (last, file) in of_secrets.iter_mut().zip(&mut options.secret) {
            let before = file.content.clone();
            let problem = last.as_mut().and_then(|last| read_secret(last, file).err());
            problems.extend(problem.map(|why| Held::file(file.path.display(), format!("--secret: {why}"))));
            has_changed |= file.content != before;
        }
        for (last, file) in of_variables.iter_mut().zip(&mut options.var_file) {
            match last.as_mut().map_or(Ok(false), |last| read_variables(last, file, is_forced)) {
                Ok(is_different) => has_changed |= is_different,
                Err(why) => problems.push(Held::file(file.path.display(), fallback_message(&why, true))),
            }
        }
        has_changed |= problems != self.problems;
        self.problems = problems;
        has_changed
    }
}

/// Reads a Secret's file. An unreadable new version counts as empty, which no policy accepts: a revoked credential must fail.
fn read_secret(last: &mut Stamps, file: &mut SecretFile) -> Result<(), String> {
    let now = Stamps::of([file.path.clone()]);
    now.settle(last).map_err(|why| fallback_message(&why, true))?;
    let content = require_regular(&file.path).and_then(|()| secret_files::read(&file.path));
    if now.is_stale() {
        return Ok(());
    }
    if replace(last, now) != *last {
        file.content.clear();
    }
    file.content = content?;
    Ok(())
}

fn read_variables(last: &mut Stamps, file: &mut VariablesFile, is_forced: bool) -> Result<bool, String> {
    let (now, path) = (Stamps::of([file.path.clone()]), file.path.display());
    require_regular(&file.path)?;
    now.settle(last)?;
    let next = VariablesFile::read(&file.path).map_err(|why| format!("cannot read `{path}`: {why}"))?;
    if now.is_stale() {
        return Ok(false);
    }
    *last = now;
    // A removed variable is refused, because it may name the target of an AccessPolicy.
    if let Some(lost) = file.variables.keys().find(|name| !is_forced && !next.variables.contains_key(*name)) {
        return Err(format!(
            "`{path}` has lost {lost} (restart, or reload `serve` with SIGHUP, to accept that)"
        ));
    }
    Ok(replace(file, next) != *file)
}

/// Fails if a path is not a regular file, because opening a pipe would block all further reloads.
fn require_regular(path: &Path) -> Result<(), String> {
    match path.exists() && !path.is_file() {
        true => Err(format!("cannot read `{}`: not a regular file", path.display())),
        false => Ok(()),
    }
}
