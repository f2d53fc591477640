//! Keeps errors in files away from a running `serve`: what had a valid version keeps it, and what is new waits.

mod damage;
mod errors;
mod merge;
mod pending;
mod saved;
mod suspects;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use postern_config::ObjectKey;
use postern_translate::kinds::{AnyObject, ForeignObjects, ObjectSet};
use postern_translate::manifest::{self, Loaded, Origin, Placed};
use postern_translate::unread::Effect;

pub use self::errors::Errors;
pub use self::merge::Held;
use self::merge::Merged;
use super::texts::Outdated;
use crate::input;
use crate::input::options::Options;
use crate::output::failure::{Failure, Message};
use crate::output::notice::Notice;

/// How often one reload takes back changes with errors. Each time can give an error to a change that relied on them.
const MAX_ROUNDS: usize = 4;

type Name = (&'static str, ObjectKey);

/// The files as they are now.
pub struct Candidate {
    /// Their texts.
    pub texts: Vec<Placed>,
    /// Their objects, as a first start would serve them.
    pub loaded: Loaded,
    /// The files whose current text is not among the `texts`.
    pub outdated: Outdated,
    /// The options, with the current content of the files that they name.
    pub options: Options,
    /// What else there is to say about reading them.
    pub lines: Vec<Notice>,
}

/// What is served.
pub struct Choice<T> {
    /// The objects, without those of options.
    pub loaded: Loaded,
    /// Their translation.
    pub translated: T,
    /// The files and objects that are not served as they are now.
    pub held: Vec<Held>,
}

/// The input that is served. It keeps texts and not objects, which take many times the memory and are seldom needed.
#[derive(Clone, Default)]
pub struct LastValid {
    is_serving: bool,
    texts: Vec<Placed>,
    /// The objects that are served in another version than the texts have, or not at all.
    overrides: BTreeMap<Name, Option<Version>>,
    /// The policies of other implementations that are in force, of which the texts may lack some.
    foreign: ForeignObjects,
    /// The files that objects come from.
    sources: BTreeSet<String>,
    /// The objects that have an error and no valid version to keep, each with how many errors an edit of it may have.
    faulty: BTreeMap<Name, usize>,
    /// Those among them that refuse requests since the first start, because they cannot be read.
    closing: BTreeSet<Name>,
    /// The files that have had an unreadable document since the first start, so that edits of their other objects apply.
    garbled: BTreeSet<String>,
    /// The files that are held back.
    held_files: BTreeSet<String>,
}

#[derive(Clone)]
struct Version {
    origin: Origin,
    object: AnyObject,
}

impl LastValid {
    /// Chooses what to serve of the files. `translate` is called last for that, and only once unless there is a new error.
    ///
    /// Fails if nothing was served before, and the files may have protection whose scope cannot be read.
    pub async fn choose<T>(
        &mut self,
        candidate: &Candidate,
        mut translate: impl AsyncFnMut(Loaded) -> (T, Errors),
    ) -> Result<Choice<T>, Failure> {
        if !self.is_serving {
            self.begin(candidate)?;
        }
        let before = LazyCell::new(|| self.load());
        let mut attempt = async |refused: &BTreeMap<Name, String>| {
            let merged = Merged::new(self, || &*before, candidate, refused);
            let (translated, errors) = translate(merged.loaded.clone()).await;
            (merged, translated, errors)
        };
        let is_changed = |(kind, key): &Name| {
            candidate
                .loaded
                .objects
                .get(kind, key)
                .is_some_and(|now| before.objects.get(kind, key) != Some(now))
        };
        let mut refused = BTreeMap::new();
        let (mut merged, mut translated, mut errors) = attempt(&refused).await;
        for round in (0..MAX_ROUNDS).take_while(|_| self.is_serving) {
            let mut new = errors.beyond(&self.faulty);
            if new.is_empty()
                || round > 0 && !new.keys().any(|name| !refused.contains_key(name) && is_changed(name))
            {
                break;
            }
            let suspects =
                (round == 0).then(|| suspects::between(&before.objects, &candidate.loaded.objects));
            for suspect in suspects.iter().flatten() {
                refused.insert(suspect.clone(), String::new());
                let (.., without_suspect) = attempt(&refused).await;
                let remaining = without_suspect.beyond(&self.faulty);
                refused.remove(suspect);
                if let Some((_, cured)) = new.iter().find(|(name, _)| !remaining.contains_key(name)) {
                    refused.insert(suspect.clone(), cured.clone());
                    new = remaining;
                }
            }
            refused.extend(new.into_iter().filter(|(name, _)| is_changed(name)));
            (merged, translated, errors) = attempt(&refused).await;
        }
        if let Some(fact) = errors.exposure.take() {
            if !self.is_serving {
                return Err(Failure::Unreadable(
                    Message::new(fact).hint("correct the `controller` and `parameters` of that class"),
                ));
            }
            // No single object is to blame, as after renaming a Gateway, so only credentials and addresses change.
            let mut all = changes(&before.objects, &candidate.loaded.objects);
            all.retain(|(kind, _)| !["EndpointSlice", "Secret"].contains(kind));
            refused.extend(all.into_iter().map(|name| (name, fact.clone())));
            (merged, translated, errors) = attempt(&refused).await;
        }
        drop(before);
        Ok(self.commit(candidate, merged, &errors, translated))
    }

    /// Returns whether what is served has no stand-ins, and so can be saved.
    pub fn is_good(&self) -> bool {
        self.closing.is_empty()
    }

    /// Takes the errors of a first start, which has no earlier versions to serve.
    fn begin(&mut self, Candidate { loaded, outdated, .. }: &Candidate) -> Result<(), Failure> {
        if let Some(problem) = &outdated.unreadable {
            let hint = "it may protect a route, so nothing is served without it: make it readable, or move it out of the folder";
            return Err(Failure::Unreadable(Message::new(problem).hint(hint)));
        }
        for rejection in &loaded.rejections {
            match &rejection.effect {
                Effect::LeftOut => {}
                Effect::StandIn(kind, object) => _ = self.closing.insert((kind, object.key())),
                Effect::FailsIngresses => self.closing.extend(rejection.name.clone()),
                Effect::UnknownScope => {
                    let hint = "fix the error, or move the file away. With --state, a restart serves the last good input";
                    return Err(Failure::Unreadable(
                        Message::new(input::messages::unknown_scope(&rejection.place)).hint(hint),
                    ));
                }
            }
        }
        self.garbled = garbled_files(loaded).cloned().collect();
        Ok(())
    }

    fn commit<T>(
        &mut self,
        candidate: &Candidate,
        merged: Merged,
        errors: &Errors,
        translated: T,
    ) -> Choice<T> {
        let Merged { loaded, overrides, held } = merged;
        if self.is_serving {
            self.closing.retain(|name| {
                overrides.get(name).is_some_and(Option::is_some) || loaded.objects.invalid.contains_key(name)
            });
        }
        self.garbled.retain(|file| garbled_files(&loaded).any(|other| other == file));
        let invalid =
            loaded.objects.invalid.keys().filter(|(kind, key)| loaded.objects.get(kind, key).is_none());
        self.faulty = errors.counts();
        self.faulty.extend(invalid.chain(&self.closing).map(|name| (name.clone(), usize::from(u16::MAX))));
        self.held_files = held.iter().filter(|it| it.kind == Held::FILE).map(|it| it.name.clone()).collect();
        self.foreign = loaded.objects.foreign.clone();
        self.sources = files_with_objects(&loaded).into_iter().cloned().collect();
        (self.is_serving, self.texts, self.overrides) = (true, candidate.texts.clone(), overrides);
        Choice { loaded, translated, held }
    }

    fn load(&self) -> Loaded {
        let mut loaded = manifest::load(&self.texts);
        self.overrides.iter().for_each(|(name, version)| set(&mut loaded, name, version.clone()));
        loaded
    }
}

/// Returns the objects that came, went or changed.
fn changes(before: &ObjectSet, now: &ObjectSet) -> BTreeSet<Name> {
    let all = before.names().into_iter().chain(now.names()).map(|(info, key)| (info.kind, key));
    all.filter(|(kind, key)| before.get(kind, key) != now.get(kind, key)).collect()
}

/// Returns the files with an error that hides the kind or the name of an object.
fn garbled_files(loaded: &Loaded) -> impl Iterator<Item = &String> {
    loaded.rejections.iter().filter(|it| it.name.is_none()).map(|it| &it.place.source)
}

fn files_with_objects(loaded: &Loaded) -> BTreeSet<&String> {
    loaded.origins.values().map(|origin| &origin.source).collect()
}

fn get(loaded: &Loaded, name: &Name) -> Option<Version> {
    Some(Version { origin: loaded.origins.get(name)?.clone(), object: loaded.objects.get(name.0, &name.1)? })
}

fn set(loaded: &mut Loaded, name: &Name, version: Option<Version>) {
    loaded.origins.set(name, version.as_ref().map(|it| it.origin.clone()));
    match version {
        Some(version) => _ = loaded.objects.insert(version.object),
        None => loaded.objects.remove(name.0, &name.1),
    }
}
