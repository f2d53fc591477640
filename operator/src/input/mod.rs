//! Reads, loads and translates objects, which is how every read-only command starts.

pub mod authority;
pub mod folder;
pub mod live;
pub mod name;
pub mod origin;
mod revision;
pub mod slices;
pub mod source;
pub mod test_files;

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{Config, ObjectKey};
use postern_translate::manifest::{self, Loaded, ManifestError, Origin, Source};
use postern_translate::snapshot::{Claim, Observed, Settings, Snapshot};
use postern_translate::{Note, Notes, Translation, workload};

use self::source::{Files, InputFile};
use crate::output::failure::{Failure, Message, Verdict};
use crate::output::{self, TITLE, paint};
use crate::status::conditions::Finding;

/// Objects and their translation.
pub struct Input {
    /// The objects.
    pub snapshot: Snapshot,
    /// The places of the objects in files, by kind and name.
    pub origins: BTreeMap<(&'static str, ObjectKey), Origin>,
    /// The configuration of each Gateway, and the statuses.
    pub translation: Translation,
    /// Services and ServiceImports whose endpoints are unknown, since the input has no EndpointSlice of them.
    pub unknown_endpoints: BTreeSet<slices::ServiceKey>,
    /// Whether an invalid object was left out.
    pub has_errors: bool,
    /// Whether a file below a folder could not be read, or a kind of a cluster.
    pub is_incomplete: bool,
    /// Whether the cluster may have objects that its user may not read.
    pub is_partial: bool,
    /// Where the statuses in a cluster are not those that follow from its objects.
    pub differences: Vec<Finding>,
    /// The objects in files that may configure another implementation. Those of a cluster are read on demand.
    pub foreign: Vec<manifest::Foreign>,
}

impl Input {
    /// Returns whether the objects are those of a cluster.
    pub fn is_live(&self) -> bool {
        self.snapshot.settings.infrastructure.is_some()
    }

    /// Returns the verdict of a command on this input.
    pub fn verdict(&self, has_findings: bool) -> Verdict {
        if self.is_incomplete { Verdict::Incomplete } else { Verdict::findings(has_findings) }
    }

    /// Returns the configuration of every Gateway, or of `chosen` alone.
    ///
    /// Fails if there is no such Gateway.
    pub fn plans(&self, chosen: Option<&ObjectKey>) -> Result<Vec<(&ObjectKey, &Config)>, Failure> {
        let plans = self.translation.plans.iter().map(|(key, plan)| (key, &*plan.config));
        let found = Vec::from_iter(plans.filter(|(key, _)| chosen.is_none_or(|chosen| chosen == *key)));
        let Some(chosen) = chosen.filter(|_| found.is_empty()) else { return Ok(found) };
        let objects = &self.snapshot.objects;
        let fact = match (objects.gateways.get(chosen), objects.invalid.get(&("Gateway", chosen.clone()))) {
            (Some(_), _) => format!("Gateway `{chosen}` belongs to another controller"),
            (None, Some(invalid)) => format!("Gateway `{chosen}` is invalid: {invalid}"),
            (None, None) => return Err(self.no_gateway(&chosen.to_string())),
        };
        Err(Failure::Usage(Message::new(fact).hint(self.choice_of_gateways())))
    }

    /// Returns the error for a name that no Gateway has.
    fn no_gateway(&self, name: &str) -> Failure {
        let hint = name::stray_path_hint(name).unwrap_or_else(|| self.choice_of_gateways());
        Failure::Usage(Message::new(format!("no Gateway `{name}` in the {}", self.place())).hint(hint))
    }

    fn choice_of_gateways(&self) -> String {
        let keys: Vec<_> = self.translation.plans.keys().map(|key| format!("`{key}`")).collect();
        if keys.is_empty() {
            format!("the {} has no Gateway that Postern serves", self.place())
        } else {
            format!("choose one of {}", keys.join(", "))
        }
    }

    /// Returns where the objects are from, for messages.
    pub fn place(&self) -> &'static str {
        if self.is_live() { "cluster" } else { "input" }
    }
}

/// Reads the texts of the files. The second result is whether a file below a folder could not be read, which is reported.
///
/// Fails if a path of the command line cannot be read.
pub fn sources(files: &Files) -> Result<(Vec<Source>, bool), Failure> {
    let mut sources = Vec::new();
    let mut is_incomplete = false;
    for InputFile { path, text } in files.read()?.into_iter().flat_map(|argument| argument.files) {
        let name = path.display().to_string();
        match text {
            Ok(text) => sources.push(Source { name, text }),
            Err(reason) => {
                output::stderr(&output::as_error(format!("cannot read `{name}`: {reason}")));
                is_incomplete = true;
            }
        }
    }
    Ok((sources, is_incomplete))
}

/// Reads the objects of the files, and reports problems with them on standard error. Those that name no namespace are of
/// `namespace`. See [`sources`].
pub fn read(files: &Files, namespace: &str) -> Result<(Loaded, bool), Failure> {
    let (sources, is_incomplete) = sources(files)?;
    let loaded = manifest::load_into(&sources, namespace);
    load_messages(&loaded).iter().for_each(|line| output::stderr(line));
    Ok((loaded, is_incomplete))
}

/// Reads, loads and translates the files, and reports problems with them on standard error.
///
/// Fails if a path of the command line cannot be read. Files below a folder that cannot be read are reported and left out.
pub fn load(files: &Files) -> Result<Input, Failure> {
    let (loaded, is_incomplete) = read(files, manifest::DEFAULT_NAMESPACE)?;
    Ok(Input { is_incomplete, ..translate(loaded) })
}

/// Translates the objects of files, and reports the notes on standard error.
pub fn translate(mut loaded: Loaded) -> Input {
    let (has_errors, origins) = (!loaded.errors.is_empty(), std::mem::take(&mut loaded.origins));
    let foreign = std::mem::take(&mut loaded.foreign);
    let snapshot = snapshot(loaded, Observed::Assumed);
    let translation = postern_translate::translate(&snapshot);
    note_messages(&translation.notes).for_each(|line| output::stderr(&line));
    let unknown_endpoints = BTreeSet::from_iter(slices::services_without_slices(&snapshot.objects));
    Input {
        snapshot,
        origins,
        translation,
        unknown_endpoints,
        has_errors,
        is_incomplete: false,
        is_partial: false,
        differences: Vec::new(),
        foreign,
    }
}

/// Makes a snapshot in which a Gateway is ours unless its class names another controller: files can leave classes out.
pub fn snapshot(loaded: Loaded, observed: Observed) -> Snapshot {
    let settings = Settings { claim: Claim::OurAndMissingClasses, ..Settings::default() };
    let mut objects = loaded.objects;
    workload::add_pod_selectors(&settings, &mut objects);
    Snapshot { objects, settings, observed, ..Snapshot::default() }
}

/// Formats load errors, duplicates and ignored kinds as lines for standard error.
pub fn load_messages(loaded: &Loaded) -> Vec<String> {
    let errors = loaded.errors.iter().map(error_message);
    let duplicates = loaded.duplicates.iter().map(output::as_warning);
    let ignored = loaded.ignored.iter().map(output::as_warning);
    errors.chain(duplicates).chain(ignored).collect()
}

/// Formats the notes of a translation as lines for standard error.
pub fn note_messages(notes: &Notes) -> impl Iterator<Item = String> {
    notes.iter().map(|Note { kind, object, message }| {
        // Objects without a namespace have a name alone.
        let object = object.to_string();
        output::as_warning(format!("{kind} {}: {message}", object.trim_start_matches('/')))
    })
}

fn error_message(error: &ManifestError) -> String {
    let ManifestError { source, line, column, object, path, message, hint } = error;
    let subject = [object.as_deref().unwrap_or_default(), path].into_iter().filter(|part| !part.is_empty());
    let subject: String = subject.map(|part| format!("{part}: ")).collect();
    let hint = hint.iter().map(|hint| format!("\n  {}: {hint}", paint(TITLE, "hint"))).collect::<String>();
    output::as_error(format!("{source}:{line}:{column}: {subject}{message}")) + &hint
}
