//! Loads manifests again after an edit, and parses only the texts that have changed.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use super::{
    Foreign, Generated, Ignored, Loaded, Loading, MAX_LOADED_VALUES, Origin, Placement, Skip, Skipped,
    Source, Text,
};
use crate::kinds::{AnyObject, KindInfo};

/// A valid object with its place.
pub(super) type Found = (Origin, &'static KindInfo, AnyObject);

/// All that the objects of a text depend on: its name, its content, the default namespace, and its placement.
type Key = (String, String, String, Placement);

/// The objects of the texts that were loaded before.
#[derive(Default)]
pub struct Cache {
    /// The texts that were loaded since the last sweep. One with an error has `None`, and is always parsed.
    current: BTreeMap<Key, Option<Contribution>>,
    /// The texts that were loaded only before it.
    previous: BTreeMap<Key, Option<Contribution>>,
}

/// What a text without errors adds to the result, whichever other texts there are.
struct Contribution {
    objects: Vec<Found>,
    foreign: Vec<Foreign>,
    generated: Generated,
    ignored: BTreeMap<(String, String), Ignored>,
    skipped: BTreeMap<(Skip, String), Skipped>,
    size: usize,
}

impl Cache {
    /// Returns what [`load_into`](super::load_into) returns, whatever was loaded before.
    pub fn load_into(&mut self, sources: &[impl Text], namespace: &str) -> Loaded {
        super::load_with(sources, namespace, |loading, source, placement| {
            let fits =
                |it: &&Contribution| placement.is_unlimited || loading.size + it.size <= MAX_LOADED_VALUES;
            match self.find(source, placement, namespace).filter(fits) {
                Some(contribution) => {
                    contribution.add_to(loading);
                    Ok(())
                }
                None => loading.text(source, placement),
            }
        })
    }

    /// Forgets the texts that were not loaded since the last sweep.
    pub fn sweep(&mut self) {
        self.previous = std::mem::take(&mut self.current);
    }

    fn find(&mut self, source: &Source, placement: &Placement, namespace: &str) -> Option<&Contribution> {
        let key = (source.name.clone(), source.text.clone(), namespace.to_owned(), placement.clone());
        let found = match self.current.entry(key) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => {
                let known = self.previous.remove(entry.key());
                entry.insert(known.unwrap_or_else(|| Contribution::of(source, placement, namespace)))
            }
        };
        found.as_ref()
    }
}

impl Contribution {
    /// Loads a text by itself. Returns `None` if something in it is invalid: stand-ins depend on the order of all objects.
    fn of(source: &Source, placement: &Placement, namespace: &str) -> Option<Self> {
        let mut alone = Loading { namespace, held: Some(Vec::new()), ..Loading::default() };
        alone.text(source, placement).ok()?;
        let Loading { namespace: _, loaded, ignored, lost_policy, skipped, size, held } = alone;
        let Loaded { objects, errors, foreign, generated, .. } = loaded;
        let is_valid = errors.is_empty() && objects.invalid.is_empty() && lost_policy.is_none();
        is_valid.then_some(Self { objects: held?, foreign, generated, ignored, skipped, size })
    }

    fn add_to(&self, loading: &mut Loading<'_>) {
        for (origin, info, object) in &self.objects {
            loading.insert(origin.clone(), info, object.clone());
        }
        loading.loaded.foreign.extend_from_slice(&self.foreign);
        loading.loaded.generated.merge(&self.generated);
        for (name, ignored) in &self.ignored {
            let none = || Ignored { count: 0, ..ignored.clone() };
            loading.ignored.entry(name.clone()).or_insert_with(none).count += ignored.count;
        }
        for (name, skipped) in &self.skipped {
            loading.skipped.entry(name.clone()).or_insert_with(|| skipped.clone());
        }
        loading.size += self.size;
    }
}
