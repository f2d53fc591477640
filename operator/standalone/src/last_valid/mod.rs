//! Decides whether a reload applies. A reload that adds an error changes nothing but Secrets, revocation lists and endpoints.

pub mod copies;
mod damage;
mod errors;
mod saved;
mod targets;
mod translated;
mod urgent;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use postern_input::options::Options;
use postern_output::failure::{Failure, Message};
use postern_output::notice::Notice;
use postern_translate::kinds::{AnyObject, ForeignObjects, ObjectRef};
use postern_translate::manifest::{self, Duplicate, Loaded, Origin, Placed};
use postern_translate::unread::Effect;

use self::errors::{Errors, Known};
pub use self::translated::Findings;
use super::held::Held;
use super::texts::Outdated;

/// The current content of the input files, which a reload may apply.
pub struct Candidate {
    /// The texts of the files.
    pub texts: Vec<Placed>,
    /// The objects in the files.
    pub loaded: Loaded,
    /// The objects that have different definitions in the files of one `-f`.
    pub copies: Vec<Duplicate>,
    /// The files whose current text is not among the `texts`.
    pub outdated: Outdated,
    /// The options, with the current content of the files that they name.
    pub options: Options,
    /// The warnings from reading the files, apart from those in `outdated`.
    pub lines: Vec<Notice>,
}

/// The objects that are served after a reload: those of the current files, or else the last valid ones.
pub struct Choice<T> {
    /// The objects of the files, without those that command-line options add.
    pub loaded: Loaded,
    /// The translation of the objects.
    pub translated: T,
    /// The errors that block the reload. If there are none, the reload has been applied.
    pub held: Vec<Held>,
}

/// The version of the manifests that was last applied as a whole. It keeps texts and not objects, which take many times the
/// memory and are seldom needed.
#[derive(Clone, Default)]
pub struct LastValid {
    is_serving: bool,
    texts: Vec<Placed>,
    copies: Vec<Duplicate>,
    /// The objects whose served version differs from the one in `texts`; `None` is an object that is not served. After a restart,
    /// `texts` is empty, and this map has all objects from the state folder.
    overrides: BTreeMap<ObjectRef, Option<Version>>,
    /// The policies of other implementations.
    foreign: ForeignObjects,
    /// The files that objects come from.
    sources: BTreeSet<String>,
    /// The errors that the last applied manifests already have, which block no reload.
    known: Known,
    /// Each access or rate limit policy of the last applied manifests, with each of its targets that does not exist.
    missing_targets: BTreeSet<(ObjectRef, ObjectRef)>,
    /// The targets of access and rate limit policies that went missing while this process ran, each set with the configurations
    /// from before. Later reloads are compared with those too: renaming a route can take several saves, and only the last save
    /// may serve its requests again, now without the policy.
    losses: Vec<(BTreeSet<(ObjectRef, ObjectRef)>, targets::Plans)>,
    /// Whether the last applied manifests have placeholders for invalid objects, which refuse requests. These cannot be saved.
    has_stand_ins: bool,
    /// The files whose errors have blocked the last reload.
    held_files: BTreeSet<String>,
    /// The digest of the objects in the state folder.
    saved: Option<u64>,
    /// The state file that these manifests were restored from, if newer manifests were served and could not be saved.
    superseded: Option<PathBuf>,
}

#[derive(Clone, PartialEq)]
struct Version {
    origin: Origin,
    object: AnyObject,
}

impl LastValid {
    /// Chooses whether to serve the current files or the last valid manifests. `translate` may be called several times, and its
    /// last call is always for the objects that are chosen.
    ///
    /// Fails if the files cannot be served, and there are no valid manifests to serve in their place.
    pub async fn choose<T>(
        &mut self,
        candidate: &Candidate,
        mut translate: impl AsyncFnMut(Loaded) -> (T, Findings),
    ) -> Result<Choice<T>, Failure> {
        let mut errors = damage::find(self, candidate);
        let mut held = self.obstacles(&errors)?;
        if held.is_empty() {
            let loaded = copies::close(candidate.loaded.clone(), &candidate.copies);
            let (mut translated, findings) = translate(loaded.clone()).await;
            errors.extend(&findings.errors);
            held = self.obstacles(&errors)?;
            let mut losses = self.losses.clone();
            losses.retain(|(targets, _)| !targets.is_disjoint(&findings.missing_targets));
            let newly_missing = &findings.missing_targets - &self.missing_targets;
            if held.is_empty() && self.is_serving && !newly_missing.is_empty() {
                let (_, before) = translate(self.load(&candidate.loaded)).await;
                losses.push((newly_missing, before.plans));
                (translated, _) = translate(loaded.clone()).await;
            }
            for (targets, before) in &losses {
                let missing = targets & &findings.missing_targets;
                held.extend(self.obstacles(&targets::lost(&missing, before, &findings.plans))?);
            }
            if held.is_empty() {
                self.apply(candidate, &loaded, &errors, findings);
                self.losses = losses;
                return Ok(Choice { loaded, translated, held });
            }
        }
        self.held_files = held.iter().filter(|it| it.kind == Held::FILE).map(|it| it.name.clone()).collect();
        let mut loaded = self.load(&candidate.loaded);
        for (name, version) in urgent::changes(
            &loaded,
            &candidate.loaded,
            &candidate.copies,
            &candidate.outdated.files,
            &self.held_files,
        ) {
            set(&mut loaded, &name, version.clone());
            self.overrides.insert(name, version);
        }
        let (translated, findings) = translate(loaded.clone()).await;
        // The changes above apply at once, and may cause errors of their own, as when a Secret loses its last key. Such an error
        // is now being served, so it must not block reloads: it is recorded as known, and the choice is made again.
        if findings.errors.tolerate(&mut self.known) {
            return Box::pin(self.choose(candidate, translate)).await;
        }
        Ok(Choice { loaded, translated, held })
    }

    /// Returns whether the served objects include no placeholder for an invalid object, and so can be saved.
    pub fn is_good(&self) -> bool {
        !self.has_stand_ins
    }

    /// Returns the errors that block a reload. A start without earlier valid manifests cannot wait: it fails if an error is
    /// fatal, and otherwise serves the files.
    fn obstacles(&self, errors: &Errors) -> Result<Vec<Held>, Failure> {
        if !self.is_serving {
            return errors.fatal().map_or(Ok(Vec::new()), |message| Err(Failure::Unreadable(message)));
        }
        let held = errors.beyond(&self.known);
        let Some((first, file)) = held.first().zip(self.superseded.as_ref()) else { return Ok(held) };
        let fact = format!("the last good input could not be saved, and {}", first.message);
        let hint = format!("fix that, or delete `{}` to start without an earlier input", file.display());
        Err(Failure::Unreadable(Message::new(fact).hint(hint)))
    }

    fn apply(&mut self, candidate: &Candidate, loaded: &Loaded, errors: &Errors, findings: Findings) {
        *self = Self {
            is_serving: true,
            texts: candidate.texts.clone(),
            copies: candidate.copies.clone(),
            foreign: loaded.objects.foreign.clone(),
            sources: files_with_objects(loaded).into_iter().cloned().collect(),
            known: errors.counts(),
            missing_targets: findings.missing_targets,
            has_stand_ins: loaded.rejections.iter().any(|it| it.effect != Effect::LeftOut)
                || candidate.copies.iter().any(copies::is_guard),
            saved: self.saved,
            ..Self::default()
        };
    }

    /// Returns the objects of the last valid manifests. `now` has the objects that are currently in the files.
    fn load(&self, now: &Loaded) -> Loaded {
        let mut loaded = copies::close(manifest::load(&self.texts), &self.copies);
        self.overrides.iter().for_each(|(name, version)| set(&mut loaded, name, version.clone()));
        if self.texts.is_empty() {
            // Without texts, the objects came from the state folder, which has only valid objects of the kinds that Postern
            // serves. So ingress-nginx's workloads, other implementations' policies and the invalid objects are added here.
            loaded.nginx_workloads.clone_from(&now.nginx_workloads);
            loaded.objects.foreign = self.foreign.clone();
            loaded.objects.invalid = now.objects.invalid.clone();
            loaded.objects.invalid.retain(|name, _| errors::is_unreadable(&self.known, name));
        }
        loaded
    }
}

fn files_with_objects(loaded: &Loaded) -> BTreeSet<&String> {
    loaded.origins.values().map(|origin| &origin.source).collect()
}

fn get(loaded: &Loaded, name: &ObjectRef) -> Option<Version> {
    Some(Version { origin: loaded.origins.get(name)?.clone(), object: loaded.objects.get(name.0, &name.1)? })
}

fn set(loaded: &mut Loaded, name: &ObjectRef, version: Option<Version>) {
    loaded.origins.set(name, version.as_ref().map(|it| it.origin.clone()));
    match version {
        Some(version) => _ = loaded.objects.insert(version.object),
        None => loaded.objects.remove(name.0, &name.1),
    }
}
