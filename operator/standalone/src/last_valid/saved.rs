//! Saves the last valid manifests in the state folder. The file has the objects themselves, so a stricter validation of a later
//! release cannot lose one.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};

use postern_config::ObjectKey;
use postern_translate::kinds::{AnyObject, Foreign, Kind};
use postern_translate::manifest::{Loaded, Origin};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::errors::{Cause, Known, Subject, file};
use super::{LastValid, Version, targets};
use crate::held::Held;
use crate::state_folder::{StateError, StateFolder};

const FILE: &str = "input";
/// The name that the file of saved manifests gets when newer ones are served and cannot be saved. Renaming needs no space and no
/// file descriptor.
const SUPERSEDED: &str = "superseded-input";
/// The largest file of saved manifests, in bytes. It is above what the limits on the size of manifests permit.
const MAX_SAVED_INPUT: u64 = 4 << 30;

#[derive(Deserialize, Serialize)]
struct Saved {
    objects: Vec<SavedObject>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    foreign: Vec<SavedForeign>,
    faulty: Vec<Faulty>,
    /// The files with an error that keeps the name of an object from being read. `faulty` lists them too, but release 0.3.0 reads
    /// them only from this field.
    garbled: BTreeSet<String>,
    held_files: BTreeSet<String>,
}

#[derive(Deserialize, Serialize)]
#[serde(try_from = "UnparsedObject")]
struct SavedObject {
    file: String,
    line: usize,
    kind: String,
    object: AnyObject,
}

#[derive(Deserialize)]
struct UnparsedObject {
    file: String,
    line: usize,
    kind: String,
    object: Value,
}

#[derive(Deserialize, Serialize)]
struct SavedForeign {
    group: String,
    kind: String,
    namespace: String,
    name: String,
    object: Value,
}

#[derive(Deserialize, Serialize)]
struct Faulty {
    kind: String,
    namespace: String,
    name: String,
    errors: usize,
    /// The category of the errors. Files of release 0.3.0 have none, and mark an unreadable object by [`u16::MAX`] in `errors`.
    cause: Option<Cause>,
}

impl TryFrom<UnparsedObject> for SavedObject {
    type Error = &'static str;

    fn try_from(UnparsedObject { file, line, kind, object }: UnparsedObject) -> Result<Self, Self::Error> {
        let parsed = Kind::find(&kind).and_then(|kind| AnyObject::parse(kind, &object).ok());
        Ok(Self { file, line, kind, object: parsed.ok_or("not an object of its kind")? })
    }
}

impl Faulty {
    fn into_entry(self) -> Option<((Subject, Cause), usize)> {
        let subject = match &*self.kind {
            Held::FILE => Subject::File(self.name),
            kind => Subject::Object((Kind::find(kind)?, ObjectKey::new(self.namespace, self.name))),
        };
        let implied = if self.errors == usize::from(u16::MAX) { Cause::Unreadable } else { Cause::Value };
        Some(((subject, self.cause.unwrap_or(implied)), self.errors))
    }
}

impl Saved {
    /// Returns a hash of the served objects that does not depend on the files and lines that define them.
    fn digest(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        self.objects.iter().for_each(|it| serde_json::to_vec(&it.object).ok().hash(&mut hasher));
        self.foreign.iter().for_each(|it| it.object.hash(&mut hasher));
        hasher.finish()
    }
}

impl LastValid {
    /// Reads what an earlier process has served, if anything. Fails if the file cannot be opened, or is of a later format.
    pub fn read(folder: &StateFolder) -> Result<Self, StateError> {
        if let Some(saved) = folder.read_up_to::<Saved>(FILE, MAX_SAVED_INPUT)? {
            return Ok(Self { saved: Some(saved.digest()), ..Self::restore(saved) });
        }
        let saved = folder.read_up_to(SUPERSEDED, MAX_SAVED_INPUT)?;
        let superseded = Some(folder.path_of(SUPERSEDED));
        Ok(saved.map(|saved| Self { superseded, ..Self::restore(saved) }).unwrap_or_default())
    }

    fn restore(Saved { objects, foreign, faulty, garbled, held_files }: Saved) -> Self {
        let sources = objects.iter().map(|it| it.file.clone()).collect();
        let overrides = objects.into_iter().map(|SavedObject { file, line, object, .. }| {
            ((object.kind(), object.key()), Some(Version { origin: Origin::new(file, line), object }))
        });
        let mut known =
            Known::from_iter(garbled.iter().map(|it| ((file(it), Cause::Unreadable), usize::MAX)));
        known.extend(faulty.into_iter().filter_map(Faulty::into_entry));
        let foreign = foreign.into_iter().map(|SavedForeign { group, kind, namespace, name, object }| {
            let key = ObjectKey::new(namespace, name);
            Foreign { group, kind, key, origin: None, value: object, flaw: None }.into_entry()
        });
        let restored = Self {
            is_serving: true,
            foreign: foreign.collect(),
            overrides: overrides.collect(),
            sources,
            known,
            held_files,
            ..Self::default()
        };
        Self { missing_targets: targets::missing(&restored.load(&Loaded::default()).objects), ..restored }
    }

    /// Saves the served objects in the state folder, unless they include placeholders for invalid ones. If they are not saved and
    /// the folder has a different version, that version is marked as superseded, since it may lack a newer access check.
    pub fn save(&mut self, loaded: &Loaded, folder: &StateFolder) -> Result<(), StateError> {
        let saved = self.record(loaded);
        let digest = Some(saved.digest());
        let written = if self.is_good() { folder.write(FILE, &saved) } else { Ok(()) };
        if self.is_good() && written.is_ok() {
            self.saved = digest;
            folder.remove(SUPERSEDED);
        } else if self.saved.is_some() && self.saved != digest {
            folder.rename(FILE, SUPERSEDED)?;
            self.saved = None;
        }
        written
    }

    fn record(&self, loaded: &Loaded) -> Saved {
        let objects = loaded.origins.iter().filter_map(|((kind, key), origin)| {
            let object = loaded.objects.get(*kind, key)?;
            Some(SavedObject { file: origin.source.clone(), line: origin.line, kind: (*kind).into(), object })
        });
        let faulty = self.known.iter().map(|((subject, cause), errors)| {
            let (kind, key) = subject.parts();
            let (namespace, name) = (key.namespace.clone(), key.name.clone());
            Faulty { kind: kind.into(), namespace, name, errors: *errors, cause: Some(*cause) }
        });
        let garbled = faulty.clone().filter(|it| it.kind == Held::FILE).map(|it| it.name).collect();
        let foreign = loaded.objects.foreign.values().map(|policy| SavedForeign {
            group: policy.group.clone(),
            kind: policy.kind.clone(),
            namespace: policy.key.namespace.clone(),
            name: policy.key.name.clone(),
            object: policy.value.clone(),
        });
        Saved {
            objects: objects.collect(),
            foreign: foreign.collect(),
            faulty: faulty.collect(),
            garbled,
            held_files: self.held_files.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use postern_support::folder::Folder;
    use postern_translate::kinds::Kind;
    use postern_translate::manifest::{self, Placed, Placement, Source};

    use super::*;

    #[test]
    fn objects_of_all_kinds_are_read_as_they_were_saved() {
        let folder = Folder::with("saved-input", &[]);
        let state = StateFolder::open(&folder.0.join("state")).expect("a new folder");
        let mut unseen = BTreeSet::from_iter(Kind::all());
        for file in std::fs::read_dir("../translate/tests/golden").expect("a folder").flatten() {
            let name = file.path().display().to_string();
            if !name.ends_with(".in.yaml") {
                continue;
            }
            let source = Source { text: std::fs::read_to_string(&name).expect("readable"), name }.into();
            let placement = Placement { reads_ingresses: true, ..Placement::default() };
            let loaded = manifest::load(&[Placed { source, placement }]);
            LastValid::default().save(&loaded, &state).expect("writable");
            let read = LastValid::read(&state).expect("readable").load(&Loaded::default());
            let is_valid = |origin: &Origin| loaded.rejections.iter().all(|it| it.place != *origin);
            for ((kind, key), origin) in loaded.origins.iter().filter(|(_, origin)| is_valid(origin)) {
                assert_eq!(read.objects.get(*kind, key), loaded.objects.get(*kind, key), "{origin}");
                unseen.remove(kind);
            }
        }
        assert_eq!(unseen, BTreeSet::new());
    }
}
