//! Counts the errors in the manifests by object, to find the errors that a reload would add.

use std::collections::BTreeMap;

use postern_config::ObjectKey;
use postern_output::failure::Message;
use postern_translate::kinds::ObjectRef;
use postern_translate::manifest::object_name;
use serde::{Deserialize, Serialize};

use crate::held::Held;

/// A file or an object that has errors.
#[derive(Clone, Eq, Ord, PartialEq, PartialOrd)]
pub(super) enum Subject {
    /// A file by its path, for errors that keep the name of the object from being read.
    File(String),
    Object(ObjectRef),
}

impl Subject {
    /// Returns the kind and the name under which this file or object appears in messages and in the state folder.
    pub(super) fn parts(&self) -> (&'static str, ObjectKey) {
        match self {
            Self::File(path) => (Held::FILE, ObjectKey::new("", path)),
            Self::Object((kind, key)) => (kind.as_str(), key.clone()),
        }
    }
}

impl From<ObjectRef> for Subject {
    fn from(name: ObjectRef) -> Self {
        Self::Object(name)
    }
}

/// The category of an error. Each is counted separately, so that fixing one error does not let a worse one pass unnoticed.
#[derive(Clone, Copy, Deserialize, Eq, Ord, PartialEq, PartialOrd, Serialize)]
pub(super) enum Cause {
    /// A document is rejected.
    Unreadable,
    /// An object has different definitions.
    Copy,
    /// Translation refuses a value.
    Value,
    /// The change is unsafe: it must not replace the served manifests, even if those have errors of their own.
    Unsafe,
}

/// The number of errors that each object or file has.
pub(super) type Known = BTreeMap<(Subject, Cause), usize>;

/// The errors in one version of the manifests, by object or file.
#[derive(Default)]
pub(super) struct Errors {
    /// The number of errors, and a sentence about the first.
    all: BTreeMap<(Subject, Cause), (usize, String)>,
    /// The message and the hint of the first fatal error: one that not only blocks a reload, but also keeps `serve` from
    /// starting.
    fatal: Option<(String, &'static str)>,
}

impl Errors {
    pub(super) fn add(&mut self, name: impl Into<Subject>, cause: Cause, count: usize, sentence: String) {
        self.all.entry((name.into(), cause)).or_insert((0, sentence)).0 += count;
    }

    /// Adds an error with which the manifests are not served at all, not even at a start.
    pub(super) fn add_fatal(&mut self, name: impl Into<Subject>, sentence: String, hint: &'static str) {
        self.fatal.get_or_insert_with(|| (sentence.clone(), hint));
        self.add(name, Cause::Unsafe, 1, sentence);
    }

    pub(super) fn extend(&mut self, other: &Self) {
        for ((name, cause), (count, sentence)) in &other.all {
            self.add(name.clone(), *cause, *count, sentence.clone());
        }
        self.fatal = self.fatal.take().or_else(|| other.fatal.clone());
    }

    pub(super) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    pub(super) fn fatal(&self) -> Option<Message> {
        self.fatal.as_ref().map(|(sentence, hint)| Message::new(sentence).hint(hint))
    }

    pub(super) fn counts(&self) -> Known {
        let tolerable = self.all.iter().filter(|((_, cause), _)| *cause != Cause::Unsafe);
        tolerable.map(|(place, (count, _))| (place.clone(), *count)).collect()
    }

    /// Adds these errors to the `known` ones. Returns whether any was new.
    pub(super) fn tolerate(&self, known: &mut Known) -> bool {
        let mut new = self.counts();
        new.retain(|place, count| known.get(place).is_none_or(|before| *count > *before));
        let has_new = !new.is_empty();
        known.append(&mut new);
        has_new
    }

    /// Returns the objects and files that have more errors than are `known`.
    pub(super) fn beyond(&self, known: &Known) -> Vec<Held> {
        let worse =
            self.all.iter().filter(|(place, (count, _))| known.get(place).is_none_or(|it| count > it));
        worse
            .map(|((subject, _), (_, message))| {
                let (kind, key) = subject.parts();
                Held { kind, name: object_name(&key), message: message.clone() }
            })
            .collect()
    }
}

/// Returns the name under which the errors of a file are counted.
pub(super) fn file(path: &str) -> Subject {
    Subject::File(path.into())
}

/// Returns the kind and the name of an object, formatted for a message.
pub(super) fn label((kind, key): &ObjectRef) -> String {
    format!("{kind} {}", object_name(key))
}

pub(super) fn is_unreadable(known: &Known, name: &ObjectRef) -> bool {
    known.contains_key(&(name.clone().into(), Cause::Unreadable))
}
