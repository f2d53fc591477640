//! Loads manifests again after an edit, and parses only the documents that have changed.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::ops::Range;
use std::sync::Arc;

use postern_config::SharedMap;

use super::{
    Foreign, Generated, Ignored, Loaded, Loading, MAX_LOADED_VALUES, Origin, Placement, Skip, Skipped,
    Source, Text, is_kustomization,
};
use crate::kinds::{AnyObject, ObjectRef, ObjectSet};

/// A valid object with its file and line.
pub(super) type Found = (Origin, AnyObject);

/// What the objects of a file depend on besides its content: its name, the default namespace, and how it is deployed.
type Key = (String, String, Placement);

/// The files and lines of objects, by kind and name.
type Origins = SharedMap<ObjectRef, Origin>;

/// A cache of the objects in the YAML documents that were loaded before.
#[derive(Default)]
pub struct Cache {
    /// The versions of each file that were loaded since the last call of `sweep`.
    current: BTreeMap<Key, Vec<Arc<Parsed>>>,
    /// The versions of each file that were loaded before the last call of `sweep`. The next call drops them.
    previous: BTreeMap<Key, Vec<Arc<Parsed>>>,
    /// The files that were parsed since the last call of `sweep`, by a hash of their text. Most files of two versions of a folder
    /// differ only in their paths.
    by_text: BTreeMap<u64, Arc<Parsed>>,
    last: Assembly,
}

/// The combined objects of several manifest files, which have no error and define no object twice.
#[derive(Default)]
struct Assembly {
    texts: Vec<Arc<Parsed>>,
    objects: ObjectSet,
    origins: Origins,
}

/// One parsed version of a manifest file.
#[derive(Clone)]
struct Parsed {
    key: Key,
    text: String,
    /// The text's documents, or the whole text as one part. The list ends before the first part with an error.
    parts: Vec<Part>,
    has_error: bool,
}

#[derive(Clone)]
struct Part {
    bytes: Range<usize>,
    lines_before: usize,
    contribution: Arc<Contribution>,
}

/// The result of loading one error-free document or file on its own. Line numbers count from the start of that document or
/// file, and the name of the file may be that of another one with the same text.
struct Contribution {
    objects: Vec<Found>,
    foreign: Vec<Foreign>,
    nginx_workloads: Vec<Foreign>,
    generated: Generated,
    ignored: BTreeMap<(String, String), Ignored>,
    skipped: BTreeMap<(Skip, String), Skipped>,
    size: usize,
}

impl Cache {
    /// Returns the same as [`load_into`](super::load_into). The content of the cache affects only the speed.
    pub fn load_into(&mut self, sources: &[impl Text], namespace: &str) -> Loaded {
        self.read(sources, namespace).finish()
    }

    fn read<'a>(&mut self, sources: &[impl Text], namespace: &'a str) -> Loading<'a> {
        // The parsed files whose objects have not been inserted into `loading` yet.
        let mut pending: Vec<Arc<Parsed>> = Vec::new();
        let mut loading = Loading::read(sources, namespace, |loading, source, placement| {
            let room = if placement.is_unlimited {
                usize::MAX
            } else {
                MAX_LOADED_VALUES.saturating_sub(loading.size)
            };
            let key = (source.name.clone(), loading.namespace.to_owned(), placement.clone());
            match self
                .find(&key, &source.text, room)
                .filter(|parsed| !parsed.has_error && parsed.size() <= room)
            {
                Some(parsed) => {
                    parsed.parts.iter().for_each(|part| part.add_to(loading, &source.name));
                    pending.push(parsed);
                    Ok(())
                }
                None => {
                    pending.drain(..).for_each(|parsed| parsed.insert_into(loading));
                    loading.text(source, placement)
                }
            }
        });
        let last = std::mem::take(&mut self.last);
        if loading.loaded.is_too_large {
            return loading;
        }
        let is_whole = pending.len() == sources.len();
        match is_whole.then(|| last.into_objects_of(&pending)).flatten() {
            Some(now) => (loading.loaded.objects, loading.loaded.origins) = now,
            None => pending.iter().for_each(|parsed| parsed.insert_into(&mut loading)),
        }
        let Loaded { objects, origins, duplicates, .. } = &loading.loaded;
        if is_whole && duplicates.is_empty() {
            self.last = Assembly { texts: pending, objects: objects.clone(), origins: origins.clone() };
        }
        loading
    }

    /// Evicts the files that were not loaded since the previous call of this method.
    pub fn sweep(&mut self) {
        self.previous = std::mem::take(&mut self.current);
        self.by_text.clear();
    }

    /// Returns a parsed file, from the cache if possible. Returns `None` as soon as a new text has more than `room` YAML values.
    fn find(&mut self, key: &Key, text: &str, room: usize) -> Option<Arc<Parsed>> {
        let current = self.current.entry(key.clone()).or_default();
        let is_same = |version: &&Arc<Parsed>| version.text == text;
        if let Some(parsed) = current.iter().find(is_same) {
            return Some(parsed.clone());
        }
        let previous = self.previous.get(key).map_or(&[][..], Vec::as_slice);
        let parsed = match previous.iter().find(is_same) {
            Some(parsed) => parsed.clone(),
            None => {
                let hash = BuildHasherDefault::<DefaultHasher>::new().hash_one(text);
                let parsed =
                    match self.by_text.get(&hash).filter(|it| it.text == text && is_read_alike(&it.key, key))
                    {
                        Some(twin) => Parsed { key: key.clone(), ..Parsed::clone(twin) },
                        None => Parsed::new(key, text, &[current.as_slice(), previous].concat(), room)?,
                    };
                let parsed = Arc::new(parsed);
                self.by_text.insert(hash, parsed.clone());
                parsed
            }
        };
        current.push(parsed.clone());
        Some(parsed)
    }
}

/// Returns whether a text gives the same objects in two files.
fn is_read_alike((name, namespace, placement): &Key, other: &Key) -> bool {
    (is_kustomization(name), namespace, placement) == (is_kustomization(&other.0), &other.1, &other.2)
}

impl Assembly {
    /// Updates the objects to those of `texts`. Returns `None` if no text is unchanged, or if an object is defined twice.
    fn into_objects_of(mut self, texts: &[Arc<Parsed>]) -> Option<(ObjectSet, Origins)> {
        let [old, new] =
            [self.texts.as_slice(), texts].map(|all| BTreeSet::from_iter(all.iter().map(Arc::as_ptr)));
        if new.len() < texts.len() || old.is_disjoint(&new) {
            return None;
        }
        let gone = self.texts.iter().filter(|text| !new.contains(&Arc::as_ptr(text)));
        for (_, object) in gone.flat_map(|text| text.objects()) {
            self.objects.remove(object.kind(), &object.key());
            self.origins.remove(&(object.kind(), object.key()));
        }
        let added = texts.iter().filter(|text| !old.contains(&Arc::as_ptr(text)));
        for (origin, object) in added.flat_map(|text| text.objects()) {
            self.origins.insert((object.kind(), object.key()), origin);
            if self.objects.insert(object) {
                return None;
            }
        }
        Some((self.objects, self.origins))
    }
}

impl Parsed {
    /// Parses a file's text, and reuses the unchanged documents of `others`, the cached versions of that file. Returns `None` if
    /// the text has more YAML values than `room`.
    fn new(key: &Key, text: &str, others: &[Arc<Self>], room: usize) -> Option<Self> {
        let known = BTreeMap::from_iter(others.iter().flat_map(|other| {
            other.parts.iter().map(|part| (&other.text[part.bytes.clone()], &part.contribution))
        }));
        let of_parts = |parts: Vec<&str>| {
            let mut parsed =
                Self { key: key.clone(), text: text.into(), parts: Vec::new(), has_error: false };
            let (mut start, mut lines_before, mut room) = (0, 0, room);
            for part in parts {
                let found = known.get(part).copied().cloned();
                let Some(contribution) = found.or_else(|| Contribution::of(key, part).map(Arc::new)) else {
                    return Some(Self { has_error: true, ..parsed });
                };
                room = room.checked_sub(contribution.size)?;
                parsed.parts.push(Part { bytes: start..start + part.len(), lines_before, contribution });
                start += part.len();
                lines_before += part.matches('\n').count();
            }
            Some(parsed)
        };
        let (.., placement) = key;
        if placement.treatment.is_loaded() && has_independent_documents(text) {
            let parsed = of_parts(documents(text))?;
            // A document without a kind is skipped or is an error, depending on the rest of its file.
            // Such a file is parsed whole.
            let lacks_kind =
                |part: &Part| part.contribution.skipped.keys().any(|(reason, _)| *reason == Skip::NoManifest);
            if parsed.has_error || !parsed.parts.iter().any(lacks_kind) {
                return Some(parsed);
            }
        }
        of_parts(vec![text])
    }

    /// Returns the text's objects, with their lines in the whole text.
    fn objects(&self) -> impl Iterator<Item = Found> {
        self.parts.iter().flat_map(|part| {
            part.contribution
                .objects
                .iter()
                .map(|(origin, object)| (part.place(origin, &self.key.0), object.clone()))
        })
    }

    fn insert_into(&self, loading: &mut Loading<'_>) {
        self.objects().for_each(|(origin, object)| loading.insert(origin, object));
    }

    fn size(&self) -> usize {
        self.parts.iter().map(|part| part.contribution.size).sum()
    }
}

/// Returns whether each document of a text is certain to give the same result when it is parsed alone.
fn has_independent_documents(text: &str) -> bool {
    // A text with anchors cannot be split, because the limit on expanding aliases applies to the whole text.
    let is_anchor = |at: usize| {
        let begins_word =
            text[..at].chars().next_back().is_none_or(|it| it.is_whitespace() || "[{,:".contains(it));
        begins_word && text[at + 1..].starts_with(|it: char| !it.is_whitespace() && it != '&')
    };
    let is_json = text.trim_start().starts_with(['{', '[']);
    let has_directive = text.contains("\n%");
    let has_other_line_ends = text.split('\r').skip(1).any(|rest| !rest.starts_with('\n'));
    !(is_json || has_directive || has_other_line_ends || text.match_indices('&').any(|(at, _)| is_anchor(at)))
}

/// Splits a text before each `---`, which YAML allows at the start of a line only between documents.
fn documents(text: &str) -> Vec<&str> {
    let is_marker = |start: &usize| {
        matches!(text.as_bytes()[*start..], [b'-', b'-', b'-', b' ' | b'\t' | b'\r' | b'\n', ..])
    };
    let starts = text.match_indices('\n').map(|(at, _)| at + 1).filter(is_marker);
    let mut from = 0;
    starts.chain([text.len()]).map(|end| &text[std::mem::replace(&mut from, end)..end]).collect()
}

impl Contribution {
    /// Loads a text by itself. Returns `None` if it has an error. Such a text cannot be loaded alone, because the placeholder
    /// that replaces an invalid object depends on the order of all objects.
    fn of((name, namespace, placement): &Key, text: &str) -> Option<Self> {
        let mut alone = Loading { namespace, held: Some(Vec::new()), ..Loading::default() };
        alone.text(&Source { name: name.clone(), text: text.into() }, placement).ok()?;
        let Loading { namespace: _, loaded, ignored, rejected, skipped, size, held } = alone;
        let Loaded { objects, errors, foreign, nginx_workloads, generated, .. } = loaded;
        let is_valid = errors.is_empty() && objects.invalid.is_empty() && rejected.is_empty();
        is_valid.then_some(Self {
            objects: held?,
            foreign,
            nginx_workloads,
            generated,
            ignored,
            skipped,
            size,
        })
    }
}

impl Part {
    /// Returns where something of this part is in the file `source`.
    fn place(&self, origin: &Origin, source: &str) -> Origin {
        Origin { source: source.into(), line: origin.line + self.lines_before, rules: origin.rules.clone() }
    }

    /// Adds everything except the valid objects to `loading`.
    fn add_to(&self, loading: &mut Loading<'_>, source: &str) {
        let (own, moved) = (&self.contribution, |origin: &Origin| self.place(origin, source));
        let placed =
            |object: &Foreign| Foreign { origin: object.origin.as_ref().map(moved), ..object.clone() };
        loading.loaded.foreign.extend(own.foreign.iter().map(placed));
        loading.loaded.nginx_workloads.extend(own.nginx_workloads.iter().map(placed));
        loading.loaded.generated.merge(&own.generated);
        for (name, ignored) in &own.ignored {
            let none = || Ignored { count: 0, first: moved(&ignored.first), ..ignored.clone() };
            loading.ignored.entry(name.clone()).or_insert_with(none).count += ignored.count;
        }
        for ((reason, _), skipped) in &own.skipped {
            let first = || Skipped { origin: moved(&skipped.origin), ..skipped.clone() };
            loading.skipped.entry((*reason, source.into())).or_insert_with(first);
        }
        loading.size += own.size;
    }
}
