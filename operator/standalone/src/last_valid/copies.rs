//! Handles objects that have conflicting definitions in the files of one `-f`. Unlike the order of `-f` arguments, the order of
//! file names does not show which definition the user wants.

use std::collections::BTreeMap;
use std::path::Path;

use postern_input::source::Argument;
use postern_translate::kinds::Invalid;
use postern_translate::manifest::{Duplicate, Loaded, Origin};
use postern_translate::relations::GUARD_KINDS;
use postern_translate::unread;

use super::{Version, set};

/// Finds the conflicting definitions. A later `-f` may replace the objects of an earlier one, which settles their conflicts too.
pub fn find(arguments: &[Argument], loaded: &Loaded) -> Vec<Duplicate> {
    let mut copies = Vec::from_iter(loaded.duplicates.iter().filter(|it| it.lost.is_some()).cloned());
    if !copies.is_empty() {
        let files = arguments.iter().enumerate();
        let files = files.flat_map(|(index, it)| it.files.iter().map(move |file| (&*file.path, index)));
        let indexes = BTreeMap::from_iter(files);
        let index = |origin: &Origin| indexes.get(Path::new(&origin.source));
        copies.retain(|Duplicate { kind, key, kept, replaced, .. }| {
            let last = loaded.origins.get(&(*kind, key.clone())).and_then(index);
            index(kept) == last && index(replaced) == last
        });
    }
    copies
}

pub(super) fn is_guard(copy: &Duplicate) -> bool {
    GUARD_KINDS.contains(&copy.kind)
}

/// Makes conflicting definitions fail closed. If an access policy has several, the targets of all of them refuse requests. If a
/// Secret with credentials has several, it is left out, so that the checks that use it refuse requests too. For any other object,
/// the last definition wins.
pub(super) fn close(mut loaded: Loaded, copies: &[Duplicate]) -> Loaded {
    let mut counts = BTreeMap::new();
    for copy @ Duplicate { kind, key, kept, replaced, lost } in copies {
        let name = (*kind, key.clone());
        // The index becomes part of the name of the placeholder for an extra definition. It is counted per object, so that fixing
        // one object does not rename the placeholder of another.
        let index = *counts.entry(name.clone()).and_modify(|count| *count += 1).or_insert(0);
        if is_guard(copy) {
            let why = format!("it has different definitions at {replaced} and {kept}: rename or delete one");
            for (object, origin, index) in
                [(loaded.objects.get(*kind, key), kept, None), (lost.clone(), replaced, Some(index))]
            {
                let Some(object) = object.and_then(|it| unread::ambiguous(&it, &why, index)) else {
                    continue;
                };
                set(&mut loaded, &(*kind, object.key()), Some(Version { origin: origin.clone(), object }));
            }
        } else if copy.has_credentials() {
            set(&mut loaded, &name, None);
            loaded.objects.invalid.insert(name, Invalid::InFile(format!("{kept}, a second definition")));
        }
    }
    loaded
}
