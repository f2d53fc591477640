//! Generates the reference pages of parameters, policies, metrics and limits, and fails if a page is outdated.
//!
//! The text of `docs/reference/NAME.md` is in `NAME.md.in` beside this file. `UPDATE=1` rewrites the pages.

mod limits;
mod metrics;
mod parameters;
mod policies;
mod sources;
mod value;

use std::fs;
use std::path::Path;

use self::sources::Sources;
use crate::files::{ROOT, WIDTH, read};

/// This folder, from the root of the repository.
const FOLDER: &str = "operator/cli/tests/repository/reference";

/// Returns the template of a page.
fn template(name: &str) -> String {
    read(format!("{FOLDER}/{name}.md.in"))
}

/// Returns what stands between each `{{` and `}}`.
fn placeholders(template: &str) -> impl Iterator<Item = &str> {
    template.split("{{").skip(1).map(|rest| rest.split_once("}}").expect("a placeholder ends with }}").0)
}

/// Returns a template with each placeholder replaced by its value in the sources.
fn fill(template: &str, sources: &Sources) -> String {
    placeholders(template).fold(template.to_owned(), |text, placeholder| {
        let value = sources.value(placeholder).unwrap_or_else(|error| panic!("`{placeholder}`: {error}"));
        text.replace(&format!("{{{{{placeholder}}}}}"), &value)
    })
}

/// Compares a page with its generated text. `origin` says where its facts come from.
fn check_page(name: &str, origin: &str, text: &str) {
    let page = format!("docs/reference/{name}.md");
    let text = format!(
        "<!-- Generated from {origin}, and from {FOLDER}/{name}.md.in. -->\n\
         <!-- Do not edit this page. Change its sources, and run `UPDATE=1 cargo t --test repository reference`. -->\n\n{text}"
    );
    let path = Path::new(ROOT).join(&page);
    if std::env::var_os("UPDATE").is_some() {
        fs::write(&path, &text).expect("the page can be written");
    }
    let found = fs::read_to_string(path).unwrap_or_default();
    let difference = found.lines().zip(text.lines()).find(|(found, wanted)| found != wanted);
    assert!(
        found == text,
        "{page} is outdated: run this test with UPDATE=1. Found and wanted: {difference:#?}"
    );
}

/// Returns the lines of a table.
fn table<const N: usize>(head: [&str; N], rows: impl Iterator<Item = [String; N]>) -> String {
    let rows = rows.map(|row| format!("| {} |", row.map(|cell| cell.replace('|', "\\|")).join(" | ")));
    let head = [format!("| {} |", head.join(" | ")), "|---".repeat(N) + "|"];
    head.into_iter().chain(rows).collect::<Vec<_>>().join("\n")
}

/// Breaks a paragraph into lines.
fn wrapped(paragraph: &str) -> String {
    let mut lines: Vec<String> = Vec::new();
    for word in paragraph.split_whitespace() {
        match lines.last_mut().filter(|line| line.len() + word.len() < WIDTH) {
            Some(line) => *line = format!("{line} {word}"),
            None => lines.push(word.into()),
        }
    }
    lines.join("\n")
}
