//! Formats findings as workflow commands of GitHub Actions, which shows them at their lines in a pull request.

use std::path::Path;

use postern_explain::gaps::Gap;
use postern_input::{Input, messages};

use super::Finding;

/// Returns an error for each invalid field, and a warning for each finding.
pub(super) fn annotations<'a>(input: &Input, findings: impl Iterator<Item = &'a Finding>) -> String {
    let errors = input.errors.iter().map(|error| {
        let hint = error.hint.iter().map(|hint| format!("\nhint: {hint}")).collect::<String>();
        command(
            "error",
            Some((&error.source, error.line)),
            "Invalid manifest",
            &(messages::fact(error) + &hint),
        )
    });
    let findings = findings.map(|Finding { origin, object, path, fact, hint, .. }| {
        let place = origin.as_deref().and_then(|origin| origin.rsplit_once(':'));
        let place = place.and_then(|(file, line)| Some((file, line.parse().ok()?)));
        command("warning", place, object, &format!("{path}: {fact}\nhint: {hint}"))
    });
    errors.chain(findings).collect()
}

/// Returns an error for each part of the input that was not read or applied.
pub(super) fn undecided(gaps: &[&Gap]) -> String {
    gaps.iter().map(|gap| command("error", None, "Undecided", &gap.to_string())).collect()
}

fn command(level: &str, place: Option<(&str, usize)>, title: &str, message: &str) -> String {
    // Standard input, revisions and the output of Kustomize have no file to annotate.
    let place = place.filter(|(file, _)| Path::new(file).is_file());
    let place =
        place.map(|(file, line)| format!("file={},line={line},", property(file.trim_start_matches("./"))));
    format!("::{level} {}title={}::{}\n", place.unwrap_or_default(), property(title), data(message))
}

/// Escapes a message, so that text from a manifest cannot begin another command.
fn data(text: &str) -> String {
    text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A")
}

fn property(text: &str) -> String {
    data(text).replace(':', "%3A").replace(',', "%2C")
}
