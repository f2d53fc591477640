//! Notes: warnings that no status can carry. One missing Gateway can cause thousands, so they are updated incrementally, like
//! statuses.

use crate::kinds::Kind;
use postern_config::{ObjectKey, SharedMap};

/// A remark about an object that no status of ours can carry, for example a parentRef to a Gateway that does not exist.
#[derive(Clone, Debug, Eq, Ord, PartialEq, PartialOrd)]
pub struct Note {
    /// The kind of the object.
    pub kind: Kind,
    /// The object; cluster-scoped ones have an empty namespace.
    pub object: ObjectKey,
    /// The problem, followed by the fix.
    pub message: String,
}

/// A set of remarks, each with the number of cached results that report it.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub struct Notes(SharedMap<Note, i32>);

impl Notes {
    /// Returns each remark once, in the order of kind and name.
    pub fn iter(&self) -> impl Iterator<Item = &Note> {
        self.0.keys()
    }

    /// Returns the remarks that were not there `before`.
    pub fn since<'a>(&'a self, before: &'a Self) -> impl Iterator<Item = &'a Note> {
        before.0.changes(&self.0).filter(|change| change.old.is_none()).map(|change| change.key)
    }

    /// Replaces the notes of one source in this set. `kept` has that source's previous notes, and gets the `new` ones for the
    /// next call.
    pub(crate) fn replace(&mut self, kept: &mut Vec<Note>, new: Vec<Note>) {
        if *kept != new {
            self.count(&*kept, -1);
            self.count(&new, 1);
            *kept = new;
        }
    }

    /// Adds remarks where `more` is 1, and removes them where it is -1.
    pub(crate) fn count<'a>(&mut self, notes: impl IntoIterator<Item = &'a Note>, more: i32) {
        for note in notes {
            let count = self.0.get(note).unwrap_or(&0) + more;
            self.0.set(note, (count > 0).then_some(count));
        }
    }
}
