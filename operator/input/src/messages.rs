//! Formats what loading and translating report. A repository can have thousands of such lines, so similar ones become one.

use std::collections::BTreeMap;

use postern_output::notice::Notice;
use postern_translate::Note;
use postern_translate::api::{GROUP, OWN_GROUP, X_GROUP};
use postern_translate::kinds::Kind;
use postern_translate::manifest::{Ignored, Loaded, ManifestError, Origin, Skip, Skipped};
use postern_translate::unread::Effect;

/// How many similar lines are printed one by one.
const FEW: usize = 3;

/// Says why `serve` refuses all files: the invalid document at `place` may be a policy, and which requests it
/// protects is unknown.
pub fn unknown_scope(place: &Origin) -> String {
    format!("the document with the error at {place} may protect requests, and its scope cannot be read")
}

/// Returns a warning if invalid objects were replaced by placeholders that refuse requests.
pub fn refusals(loaded: &Loaded) -> Option<Notice> {
    let mut closing = loaded.rejections.iter().filter(|rejection| {
        matches!(&rejection.effect, Effect::StandIn(it) if loaded.objects.get(it.kind(), &it.key()).as_ref() == Some(it))
    });
    let (first, more) = (&closing.next()?.place, closing.count());
    let more = if more == 0 { String::new() } else { format!(" and {more} more") };
    Some(Notice::warning(format!(
        "the error at {first}{more} may concern a guard, a body limit or backend TLS, so the requests that it could protect are refused"
    )))
}

/// Formats load errors, duplicates and what was ignored as messages, and says what the errors mean for a first start of `serve`.
pub fn load_messages(loaded: &Loaded, shows_ignored: bool) -> Vec<Notice> {
    let unknown = loaded.rejections.iter().find(|rejection| rejection.effect == Effect::UnknownScope);
    let unknown = unknown.map(|it| {
        Notice::warning(format!(
            "{}: it is left out here, and `serve` does not start",
            unknown_scope(&it.place)
        ))
    });
    without_effects(loaded, shows_ignored).into_iter().chain(refusals(loaded)).chain(unknown).collect()
}

/// Formats load errors, duplicates and what was ignored as messages, without their consequences for `serve`.
pub fn without_effects(loaded: &Loaded, shows_ignored: bool) -> Vec<Notice> {
    let mut lines = Vec::from_iter(loaded.errors.iter().filter(|it| it.variable().is_none()).map(error));
    lines.extend(unset_variables(&loaded.errors));
    let mut warnings = Vec::new();
    match &loaded.duplicates[..] {
        [first, more @ ..] if more.len() >= FEW && !shows_ignored => warnings.push(format!(
            "{first}, and {} more objects replace others: if the input has several clusters or overlays, select one with --root",
            more.len()
        )),
        all => warnings.extend(all.iter().map(ToString::to_string)),
    }
    // Ignored Ingresses and objects of the Gateway API or Postern are listed one by one, never only counted: another controller
    // would apply them, so the user may expect them to have an effect.
    let is_routing = |it: &&Ignored| {
        let group = it.api_version.split('/').next().unwrap_or_default();
        it.kind == Kind::Ingress || [GROUP, X_GROUP, OWN_GROUP].contains(&group)
    };
    let (routing, others): (Vec<_>, Vec<_>) = loaded.ignored.iter().partition(is_routing);
    warnings.extend(routing.iter().map(|it| match (it.api_version.as_str(), it.kind.as_str()) {
        ("networking.k8s.io/v1", "Ingress") => format!("{it}: add --ingress to read Ingresses"),
        _ => it.to_string(),
    }));
    if shows_ignored || others.len() <= 1 && loaded.skipped.is_empty() {
        warnings.extend(others.iter().map(ToString::to_string));
        warnings.extend(loaded.skipped.iter().map(skipped));
    } else {
        warnings.push(summary(&others, &loaded.skipped));
    }
    lines.extend(warnings.iter().map(Notice::warning));
    lines
}

/// Formats the notes of a translation as messages.
pub fn note_messages<'n>(notes: impl Iterator<Item = &'n Note>) -> impl Iterator<Item = Notice> {
    let (notes, mut counts) = (Vec::from_iter(notes), BTreeMap::<_, usize>::new());
    notes.iter().for_each(|&note| *counts.entry((note.kind, &note.message)).or_default() += 1);
    notes.into_iter().filter_map(move |Note { kind, object, message }| {
        let more = match *counts.get(&(*kind, message))? {
            count if count <= FEW => String::new(),
            count => counts.remove(&(*kind, message)).map(|_| format!(" and {} more", count - 1))?,
        };
        // A cluster-scoped object is named without the leading slash.
        let object = object.to_string();
        Some(Notice::warning(format!("{kind} {}{more}: {message}", object.trim_start_matches('/'))))
    })
}

/// Returns a number with its noun.
pub(super) fn count(number: usize, one: &str, many: &str) -> String {
    format!("{number} {}", if number == 1 { one } else { many })
}

/// Formats an error without its position in the file and without its hint.
pub fn fact(ManifestError { object, path, message, .. }: &ManifestError) -> String {
    let subject = [object.as_deref().unwrap_or_default(), path].into_iter().filter(|part| !part.is_empty());
    subject.map(|part| format!("{part}: ")).collect::<String>() + message
}

/// Formats an error with its position in the file and its hint.
pub fn error(error: &ManifestError) -> Notice {
    let ManifestError { source, line, column, hint, .. } = error;
    Notice { hint: hint.clone(), ..Notice::error(format!("{source}:{line}:{column}: {}", fact(error))) }
}

/// Returns one error for each variable without a value.
fn unset_variables(errors: &[ManifestError]) -> Vec<Notice> {
    let mut uses: BTreeMap<&str, Vec<&ManifestError>> = BTreeMap::new();
    for (name, error) in errors.iter().filter_map(|error| Some((error.variable()?, error))) {
        uses.entry(name).or_default().push(error);
    }
    let message = |(name, mut errors): (&str, Vec<&ManifestError>)| {
        errors.dedup_by_key(|error| (&error.source, &error.object));
        let ManifestError { source, line, column, object, .. } = errors[0];
        let object = object.as_deref().unwrap_or("the object");
        let invalid = match errors.len() - 1 {
            0 => format!("{object} is"),
            more => format!("{object} and {} are", count(more, "other object", "other objects")),
        };
        let fact =
            format!("{source}:{line}:{column}: the variable `{name}` has no value, so {invalid} left out");
        let quote = if name.starts_with('<') { "'" } else { "" };
        Notice::error(fact).hint(format!("set it with --var {quote}{name}=VALUE{quote}, or with --var-file"))
    };
    uses.into_iter().map(message).collect()
}

/// Returns the singular and the plural noun for files that were skipped for a reason.
fn nouns(reason: Skip) -> (&'static str, &'static str) {
    match reason {
        Skip::NoManifest => ("file that is not a manifest", "files that are not manifests"),
        Skip::Values => ("file with routes in Helm values", "files with routes in Helm values"),
        Skip::Template => ("Helm template", "Helm templates"),
        Skip::Patch => ("Kustomize patch", "Kustomize patches"),
        Skip::Variable => ("file with an unset variable", "files with unset variables"),
        Skip::Base => ("Namespace for an overlay to rename", "Namespaces for overlays to rename"),
        Skip::Unlisted => ("file that no kustomization lists", "files that no kustomization lists"),
        Skip::Elsewhere => ("file that --root does not deploy", "files that --root does not deploy"),
    }
}

fn is_notable(skipped: &Skipped) -> bool {
    skipped.has_routing && ![Skip::Values, Skip::Elsewhere].contains(&skipped.reason)
}

fn skipped(skipped: &Skipped) -> String {
    let routing = if is_notable(skipped) { ", with Gateways, routes or policies" } else { "" };
    format!("{}: ignored a {}{routing}", skipped.origin, nouns(skipped.reason).0)
}

/// Counts the ignored objects and the skipped files in one line. `skipped` must be sorted by reason.
fn summary(ignored: &[&Ignored], skipped: &[Skipped]) -> String {
    let objects = count(ignored.iter().map(|it| it.count).sum(), "object", "objects");
    let kinds = format!("{objects} of {}", count(ignored.len(), "other kind", "other kinds"));
    let files = skipped.chunk_by(|a, b| a.reason == b.reason).map(|files| {
        let (one, many) = nouns(files[0].reason);
        match files.iter().filter(|it| is_notable(it)).count() {
            0 => count(files.len(), one, many),
            notable => {
                format!("{} ({notable} with Gateways, routes or policies)", count(files.len(), one, many))
            }
        }
    });
    let parts = Vec::from_iter((!ignored.is_empty()).then_some(kinds).into_iter().chain(files));
    format!("ignored {}: --show-ignored lists them", parts.join(", "))
}
