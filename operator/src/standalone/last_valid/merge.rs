//! Takes back the changes that have an error, and those that are not safe without them.

use std::collections::BTreeMap;

use postern_translate::kinds::Invalid;
use postern_translate::manifest::{Loaded, object_name};
use postern_translate::unread::Effect;
use serde::Serialize;

use super::damage::{Damage, broken_files};
use super::pending::Pending;
use super::{Candidate, LastValid, Name, Version, get, set};
use crate::standalone::texts::fallback_message;

/// A file or an object that is not served as it is now.
#[derive(Clone, Debug, Eq, PartialEq, Serialize)]
pub struct Held {
    /// As in `kind:`, or `File`.
    pub kind: &'static str,
    /// `NAMESPACE/NAME`, or the path.
    pub name: String,
    /// A sentence with the name and the cause.
    pub message: String,
}

/// The error of an object.
enum Fault<'a> {
    /// Its text cannot be read, so it is missing from the objects although the file has it.
    Unreadable,
    /// Translation refuses its change or its deletion, for this reason.
    Refused(&'a str),
}

impl Held {
    pub(super) const FILE: &str = "File";

    /// Describes a file.
    pub fn file(name: impl ToString, message: String) -> Self {
        Self { kind: Self::FILE, name: name.to_string(), message }
    }

    fn object((kind, key): &Name, error: Option<&Fault<'_>>, was_served: bool, exists: bool) -> Self {
        let until = "until the errors that may concern it are fixed";
        let why = match error {
            Some(Fault::Refused(why)) => format!(". If it were applied: {why}"),
            _ => String::new(),
        };
        let state = match error {
            Some(Fault::Refused(_)) if was_served && !exists => {
                format!("is gone: still using its last valid version{why}")
            }
            Some(_) if was_served => format!("has an error: still using its last valid version{why}"),
            Some(_) => format!("is new and has an error, so it has no effect yet{why}"),
            None if !was_served => format!("is new, and waits {until}"),
            None if exists => format!("has changed: still using its last version {until}"),
            None => format!("is gone: still using it {until}"),
        };
        let name = object_name(key);
        Self { kind, message: format!("{kind} {name} {state}"), name }
    }
}

/// The objects of the files, with earlier versions in place of some.
pub(super) struct Merged {
    pub(super) loaded: Loaded,
    /// As in [`LastValid`].
    pub(super) overrides: BTreeMap<Name, Option<Version>>,
    pub(super) held: Vec<Held>,
}

impl Merged {
    /// Merges the files with what was served `before`. `refused` has the errors that translation has found.
    pub(super) fn new<'a>(
        last: &LastValid,
        before: impl FnOnce() -> &'a Loaded,
        candidate: &Candidate,
        refused: &BTreeMap<Name, String>,
    ) -> Self {
        let Candidate { loaded: now, outdated, .. } = candidate;
        let mut merged =
            Self { loaded: now.clone(), overrides: BTreeMap::new(), held: outdated.files.clone() };
        let broken = broken_files(last, candidate);
        let is_sound =
            now.errors.is_empty() && refused.is_empty() && broken.is_empty() && outdated.files.is_empty();
        if !last.is_serving || is_sound {
            return merged;
        }
        for (file, problem) in &broken {
            merged.held.push(Held::file(
                file,
                fallback_message(&format!("`{file}` {problem}"), last.sources.contains(*file)),
            ));
        }
        // An error may hide the guard of another implementation, or hold back the policy that takes its place.
        let gone = last.foreign.iter().filter(|(name, _)| !now.objects.foreign.contains_key(*name));
        merged.loaded.objects.foreign.extend(gone.map(|(name, policy)| (name.clone(), policy.clone())));
        let before = before();
        let mut pending = Pending::new(before, candidate, last);
        let unreadable = merged.drop_stand_ins(last, before, now);
        let mut errors = BTreeMap::from_iter(unreadable.into_iter().map(|name| (name, Fault::Unreadable)));
        errors.extend(refused.iter().map(|(name, why)| (name.clone(), Fault::Refused(why))));

        let file =
            |loaded: &Loaded, name: &Name| loaded.origins.get(name).map(|origin| origin.source.clone());
        let mut changes = super::changes(&before.objects, &merged.loaded.objects);
        changes.extend(errors.keys().cloned());
        let new_files = broken.keys().copied().filter(|file| !last.sources.contains(*file)).collect();
        let damage = Damage { last, before, candidate, refused, new_files };
        loop {
            let count = changes.len();
            changes.retain(|name| {
                let [old, new] = [before, &merged.loaded].map(|loaded| file(loaded, name));
                let is_hidden =
                    old != new && old.as_ref().is_some_and(|file| damage.hides(name, file, new.is_none()));
                let is_broken = old.iter().chain(&new).any(|file| broken.contains_key(file));
                let error = errors.get(name);
                if error.is_none()
                    && !is_hidden
                    && !is_broken
                    && !pending.delays(name, &merged.loaded.objects)
                {
                    return true;
                }
                // The message about a file covers the objects that it had, and stand-ins have had theirs at the start.
                if !(is_broken && old.is_some() || last.closing.contains(name)) {
                    merged.held.push(Held::object(name, error, old.is_some(), new.is_some()));
                }
                pending.add(name, new.is_some());
                merged.replace(name, get(before, name));
                false
            });
            if changes.len() == count {
                merged.keep_invalid(last, now);
                return merged;
            }
        }
    }

    /// Removes what refuses requests at a first start. Returns the invalid objects that were not invalid then.
    fn drop_stand_ins(&mut self, last: &LastValid, before: &Loaded, now: &Loaded) -> Vec<Name> {
        for rejection in &now.rejections {
            if let Effect::StandIn(kind, object) = &rejection.effect {
                self.replace(&(kind, object.key()), None);
            }
        }
        let invalid = now.rejections.iter().filter_map(|it| it.name.clone());
        let is_new = |name: &Name| before.origins.contains_key(name) || !last.faulty.contains_key(name);
        invalid.filter(|name| is_new(name) && !self.loaded.origins.contains_key(name)).collect()
    }

    /// Lets only those objects count as invalid that did so before, since that can make others fail.
    fn keep_invalid(&mut self, last: &LastValid, now: &Loaded) {
        let mut invalid = now.objects.invalid.clone();
        invalid.retain(|name, _| last.faulty.contains_key(name));
        // One that refuses requests may now be unreadable.
        if let Some(unknown) = now.rejections.iter().find(|it| it.effect == Effect::UnknownScope) {
            invalid.extend(
                last.closing.iter().map(|name| (name.clone(), Invalid::InFile(unknown.place.to_string()))),
            );
        }
        invalid.retain(|name, _| !self.loaded.origins.contains_key(name));
        self.loaded.objects.invalid = invalid;
    }

    fn replace(&mut self, name: &Name, version: Option<Version>) {
        set(&mut self.loaded, name, version.clone());
        self.overrides.insert(name.clone(), version);
    }
}
