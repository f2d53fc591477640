//! Finds the errors that appear while the files are read, before translation.

use std::collections::BTreeMap;
use std::path::Path;

use postern_input::messages::unknown_scope;
use postern_translate::manifest::{Duplicate, Rejection, Skip, Source};
use postern_translate::unread::Effect;

use super::errors::{Cause, Errors, file, label};
use super::{Candidate, LastValid, files_with_objects};
use crate::held::Held;
use crate::texts::has_content;

/// Returns the errors of the files, of their documents, and of objects with several definitions.
pub(super) fn find(last: &LastValid, candidate: &Candidate) -> Errors {
    let (Candidate { loaded, copies, outdated, .. }, mut errors) = (candidate, Errors::default());
    if let Some(Held { name, message, .. }) = &outdated.unreadable {
        let hint = "it may protect a route, so nothing is served without it: make it readable, or move it out of the folder";
        errors.add_fatal(file(name), message.clone(), hint);
    }
    for Held { name, message, .. } in &outdated.files {
        errors.add(file(name), Cause::Unsafe, 1, message.clone());
    }
    for (name, problem) in blanked_files(last, candidate) {
        errors.add(file(name), Cause::Unsafe, 1, format!("`{name}` {problem}"));
    }
    if let Some(error) = loaded.errors.first().filter(|_| loaded.is_too_large) {
        errors.add(file(&error.source), Cause::Unsafe, 1, error.to_string());
    }
    for Rejection { place, name, effect, .. } in &loaded.rejections {
        let subject = name.as_ref().map_or_else(|| "a document".into(), label);
        let name = name.clone().map_or_else(|| file(&place.source), Into::into);
        if *effect == Effect::UnknownScope {
            let hint =
                "fix the error, or move the file away. With --state, a restart serves the last good input";
            errors.add_fatal(name, unknown_scope(place), hint);
        } else {
            errors.add(name, Cause::Unreadable, 1, format!("{subject} has an error at {place}"));
        }
    }
    for Duplicate { kind, key, kept, replaced, .. } in copies {
        let name = (*kind, key.clone());
        let sentence = format!(
            "{} has different definitions at {replaced} and {kept}: rename or delete one",
            label(&name)
        );
        errors.add(name, Cause::Copy, 1, sentence);
    }
    errors
}

/// Returns the files that have had objects, and are now empty or are not manifests, each with its problem.
fn blanked_files<'c>(
    last: &LastValid,
    Candidate { loaded, texts, .. }: &'c Candidate,
) -> BTreeMap<&'c String, &'static str> {
    // A file with only comments usually does not count as emptied. The exception is a file that has blocked a reload, since its
    // earlier text is unknown after a restart. It counts unless it contains `kind`, as a commented-out object does.
    let is_emptied = |Source { name, text }: &Source| {
        !has_content(text)
            && (!text.contains('#') || last.held_files.contains(name) && !text.contains("kind"))
    };
    let empty = texts.iter().filter(|it| is_emptied(&it.source));
    let mut files =
        BTreeMap::from_iter(empty.map(|it| (&it.source.name, "is empty (delete it to remove its objects)")));
    // If the manifests from the state folder are older than the last ones served, any empty file may have had objects since they
    // were saved. So all empty files count.
    let unknown = if last.superseded.is_some() { files.clone() } else { BTreeMap::new() };
    let skipped = loaded.skipped.iter().filter(|it| [Skip::NoManifest, Skip::Template].contains(&it.reason));
    files.extend(skipped.map(|it| (&it.origin.source, "is not a manifest")));
    if !files.is_empty() {
        let filled = files_with_objects(loaded);
        let lost = Vec::from_iter(last.sources.iter().filter(|file| !filled.contains(file)));
        // After a restart, `-f` may name the same folder by another path, so only the file names are compared.
        let has_moved = |file: &String| {
            last.texts.is_empty()
                && lost.iter().any(|it| Path::new(it).file_name() == Path::new(file).file_name())
        };
        files.retain(|file, _| lost.contains(file) || has_moved(file) || unknown.contains_key(file));
    }
    files
}
