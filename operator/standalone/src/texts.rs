//! Chooses the text of each input file for a load: the current one, or the last one that was used if the file has a problem.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use postern_input::file::InputFile;
use postern_translate::manifest::Source;

use super::held::Held;

/// The texts of the input files that one reload uses.
#[derive(Default)]
pub struct Chosen {
    /// The text of each file: the current one, or the last good one.
    pub sources: Vec<Source>,
    /// The files whose current content is not used.
    pub outdated: Outdated,
}

/// The files whose current content a reload does not use.
#[derive(Default)]
pub struct Outdated {
    /// The files, each with its problem.
    pub files: Vec<Held>,
    /// One of the `files` that cannot be read.
    pub unreadable: Option<Held>,
}

/// The texts of the input files that the last reload has used.
#[derive(Default)]
pub struct LastTexts {
    /// The texts by the name of their file.
    texts: BTreeMap<String, String>,
    /// The files that have been broken ever since they appeared, and so have no good text.
    broken: BTreeSet<String>,
}

impl LastTexts {
    /// Chooses each file's text. A file keeps its last text while it is unreadable, empty, or both incomplete and open for
    /// writing.
    pub fn choose<'f>(
        &self,
        files: impl Iterator<Item = &'f InputFile>,
        is_open: impl Fn(&Path) -> bool,
    ) -> Chosen {
        let mut chosen = Chosen::default();
        for InputFile { path, text } in files {
            let name = path.display().to_string();
            let last = self.texts.get(&name);
            let problem = match text {
                Err(reason) => format!("cannot read `{name}`: {reason}"),
                Ok(text)
                    if last.is_none_or(|last| !ends_like(text, last))
                        && is_open(path)
                        && [text].into_iter().chain(last).any(|text| may_be_manifest(text)) =>
                {
                    format!("`{name}` is still open for writing")
                }
                Ok(text) if last.is_some_and(|last| is_emptied(text, last)) => {
                    format!("`{name}` is empty (delete it to remove its objects)")
                }
                Ok(text) => {
                    chosen.sources.push(Source { name, text: text.clone() });
                    continue;
                }
            };
            // The path that cannot be read may be a folder, so the last texts of all files below it are kept.
            let known = self.texts.range(name.clone()..).take_while(|(other, _)| other.starts_with(&name));
            let kept = Vec::from_iter(known.filter(|(other, _)| Path::new(other).starts_with(path)));
            chosen.outdated.files.push(Held::file(&name, fallback_message(&problem, !kept.is_empty())));
            if text.is_err() {
                chosen.outdated.unreadable.get_or_insert(Held::file(&name, problem));
            }
            chosen.sources.extend(
                kept.into_iter().map(|(name, text)| Source { name: name.clone(), text: text.clone() }),
            );
        }
        chosen
    }

    /// Replaces the `broken` texts that have a last good version, and returns their names. Remembers all texts for the next load.
    pub fn settle(&mut self, sources: &mut [Source], mut broken: BTreeSet<String>) -> BTreeSet<String> {
        let mut restored = BTreeSet::new();
        for Source { name, text } in sources.iter_mut().filter(|source| broken.contains(&source.name)) {
            if let Some(last) = self.texts.get(name).filter(|_| !self.broken.contains(name)) {
                text.clone_from(last);
                restored.insert(name.clone());
            }
        }
        broken.retain(|name| !restored.contains(name));
        let mut before = std::mem::take(&mut self.texts);
        for Source { name, text } in &*sources {
            let unchanged = before.remove(name).filter(|last| last == text);
            self.texts.insert(name.clone(), unchanged.unwrap_or_else(|| text.clone()));
        }
        self.broken = broken;
        restored
    }

    /// Returns whether a file is gone or is truncated, as it is in the middle of being replaced.
    pub fn has_shrunk<'f>(&self, files: impl Iterator<Item = &'f InputFile>) -> bool {
        let now = BTreeMap::from_iter(files.map(|file| (file.path.as_path(), &file.text)));
        self.texts.iter().any(|(name, last)| match now.get(Path::new(name)) {
            Some(Ok(text)) => has_lost_end(text, last),
            Some(Err(_)) => false,
            None => true,
        })
    }
}

/// Returns whether a text has objects, or nothing yet. A log that stays open in the folder must not stop all reloads.
fn may_be_manifest(text: &str) -> bool {
    !has_content(text) || text.contains("apiVersion") || text.contains("kind")
}

/// Returns the warning about a file whose current content is not used.
pub fn fallback_message(problem: &str, has_last_good: bool) -> String {
    format!("{problem}{}", if has_last_good { ": still using its last good version" } else { "" })
}

/// Returns whether a text has lost everything, except perhaps the comments at its top. A commented-out text does not count.
pub fn is_emptied(text: &str, last: &str) -> bool {
    !has_content(text) && has_content(last) && (!text.contains('#') || last.starts_with(text.trim_end()))
}

/// Returns whether a text has anything but comments and empty documents.
pub fn has_content(text: &str) -> bool {
    text.lines()
        .map(str::trim)
        .any(|line| !"---".starts_with(line) && line != "null" && !line.starts_with('#'))
}

/// Returns whether a text looks cut off: it has fewer lines than its `last` version and ends differently, but is not emptied.
pub fn has_lost_end(text: &str, last: &str) -> bool {
    has_fewer_lines(text, last) && !is_emptied(text, last) && !has_end_of(text, last)
}

/// Returns whether a text seems complete, because it is no shorter than its last version and ends in the same way.
pub fn ends_like(text: &str, last: &str) -> bool {
    !has_fewer_lines(text, last) && has_end_of(text, last)
}

fn has_fewer_lines(text: &str, last: &str) -> bool {
    // Most files are unchanged, and comparing is much faster than counting.
    text != last && text.lines().count() < last.lines().count()
}

/// Returns whether a text ends with the last document of `last`. A few lines would not suffice, since policies often end alike.
fn has_end_of(text: &str, last: &str) -> bool {
    let end = last.trim_end().rsplit("\n---").find(|document| !document.trim().is_empty());
    end.is_some_and(|end| text.trim_end().trim_end_matches("---").trim_end().ends_with(end.trim_end()))
}
