//! The last good input in the state folder. It has the objects themselves, so a stricter validation of a later release cannot lose one.

use std::collections::BTreeSet;

use postern_config::ObjectKey;
use postern_translate::kinds::{AnyObject, Foreign, KindInfo};
use postern_translate::manifest::{Loaded, Origin};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{LastValid, Version};
use crate::standalone::state::{StateError, StateFolder};

const FILE: &str = "input";
/// In bytes. It is above what the limits on the input permit.
const MAX_SAVED_INPUT: u64 = 4 << 30;

#[derive(Deserialize, Serialize)]
struct Saved {
    objects: Vec<SavedObject>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    foreign: Vec<SavedForeign>,
    faulty: Vec<Faulty>,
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
}

impl TryFrom<UnparsedObject> for SavedObject {
    type Error = &'static str;

    fn try_from(UnparsedObject { file, line, kind, object }: UnparsedObject) -> Result<Self, Self::Error> {
        let parsed =
            KindInfo::find(&kind).and_then(|info| AnyObject::parse(info.group, info.kind, &object)?.ok());
        Ok(Self { file, line, kind, object: parsed.ok_or("not an object of its kind")? })
    }
}

impl LastValid {
    /// Reads what an earlier process has served, if anything. Fails if the file cannot be opened, or is of a later format.
    pub fn read(folder: &StateFolder) -> Result<Self, StateError> {
        let Some(Saved { objects, foreign, faulty, garbled, held_files }) =
            folder.read_up_to(FILE, MAX_SAVED_INPUT)?
        else {
            return Ok(Self::default());
        };
        let sources = objects.iter().map(|it| it.file.clone()).collect();
        let overrides = objects.into_iter().filter_map(|SavedObject { file, line, kind, object }| {
            Some((
                (KindInfo::find(&kind)?.kind, object.key()),
                Some(Version { origin: Origin { source: file, line }, object }),
            ))
        });
        let faulty = faulty.into_iter().filter_map(|it| {
            Some(((KindInfo::find(&it.kind)?.kind, ObjectKey::new(it.namespace, it.name)), it.errors))
        });
        let foreign = foreign.into_iter().map(|SavedForeign { group, kind, namespace, name, object }| {
            let key = ObjectKey::new(namespace, name);
            Foreign { group, kind, key, origin: None, value: object, flaw: None }.into_entry()
        });
        Ok(Self {
            is_serving: true,
            foreign: foreign.collect(),
            overrides: overrides.collect(),
            sources,
            faulty: faulty.collect(),
            garbled,
            held_files,
            ..Self::default()
        })
    }

    /// Saves the objects of the last choice, unless it has stand-ins. If that fails, the earlier input is removed: it may lack a guard.
    pub fn save(&self, loaded: &Loaded, folder: &StateFolder) -> Result<(), StateError> {
        if !self.is_good() {
            return Ok(());
        }
        let objects = loaded.origins.iter().filter_map(|((kind, key), origin)| {
            let object = loaded.objects.get(kind, key)?;
            Some(SavedObject { file: origin.source.clone(), line: origin.line, kind: (*kind).into(), object })
        });
        let faulty = self.faulty.clone().into_iter().map(|((kind, key), errors)| Faulty {
            kind: kind.into(),
            namespace: key.namespace.clone(),
            name: key.name.clone(),
            errors,
        });
        let foreign = loaded.objects.foreign.values().map(|policy| SavedForeign {
            group: policy.group.clone(),
            kind: policy.kind.clone(),
            namespace: policy.key.namespace.clone(),
            name: policy.key.name.clone(),
            object: policy.value.clone(),
        });
        let saved = Saved {
            objects: objects.collect(),
            foreign: foreign.collect(),
            faulty: faulty.collect(),
            garbled: self.garbled.clone(),
            held_files: self.held_files.clone(),
        };
        folder.write(FILE, &saved).inspect_err(|_| folder.remove(FILE))
    }
}

#[cfg(test)]
mod tests {
    use postern_support::folder::Folder;
    use postern_translate::kinds::KINDS;
    use postern_translate::manifest::{self, Placed, Placement, Source};

    use super::*;

    #[test]
    fn objects_of_all_kinds_are_read_as_they_were_saved() {
        let folder = Folder::with("saved-input", &[]);
        let state = StateFolder::open(&folder.0.join("state")).expect("a new folder");
        let mut unseen = BTreeSet::from_iter(KINDS.iter().map(|info| info.kind));
        for file in std::fs::read_dir("translate/tests/golden").expect("a folder").flatten() {
            let name = file.path().display().to_string();
            if !name.ends_with(".in.yaml") {
                continue;
            }
            let source = Source { text: std::fs::read_to_string(&name).expect("readable"), name }.into();
            let placement = Placement { reads_ingresses: true, ..Placement::default() };
            let loaded = manifest::load(&[Placed { source, placement }]);
            LastValid::default().save(&loaded, &state).expect("writable");
            let read = LastValid::read(&state).expect("readable").load();
            let is_valid = |origin: &Origin| loaded.rejections.iter().all(|it| it.place != *origin);
            for ((kind, key), origin) in loaded.origins.iter().filter(|(_, origin)| is_valid(origin)) {
                assert_eq!(read.objects.get(kind, key), loaded.objects.get(kind, key), "{origin}");
                unseen.remove(kind);
            }
        }
        assert_eq!(unseen, BTreeSet::new());
    }
}
