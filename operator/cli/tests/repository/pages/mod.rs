//! The project's Markdown pages: what they list is complete, what they name exists, and their lines have one width.

mod company_rules;
mod conformance;
mod features;
mod platforms;

use std::fs;
use std::path::{Path, PathBuf};

use crate::files::{ROOT, WIDTH, files};

/// A page with its path from the root.
struct Page {
    path: PathBuf,
    text: String,
}

/// Compares what follows the marker number `index` of a page, up to the next empty line, with what it is made of. `UPDATE=1` rewrites
/// it.
fn check_made_part(page: &str, index: usize, made: &str) {
    let path = Path::new(ROOT).join(page);
    let text = fs::read_to_string(&path).expect("the page can be read");
    let (marker, _) = text.match_indices("<!-- Made by").nth(index).expect("the page marks what is made");
    let start = marker + text[marker..].find("\n\n").expect("an empty line follows the marker") + 2;
    let end = start + text[start..].find("\n\n").expect("an empty line follows what is made") + 1;
    if std::env::var_os("UPDATE").is_some() {
        fs::write(path, [&text[..start], made, &text[end..]].concat()).expect("the page can be written");
    } else {
        assert_eq!(&text[start..end], made, "{page} is outdated: run this with UPDATE=1");
    }
}

#[test]
fn reference_explains_every_reason() {
    let text =
        fs::read_to_string(Path::new(ROOT).join("docs/reference/reasons.md")).expect("the page exists");
    let missing: Vec<_> =
        reasons().into_iter().filter(|reason| !text.contains(&format!("\n| `{reason}` |"))).collect();
    assert!(missing.is_empty(), "docs/reference/reasons.md does not explain {missing:?}");
}

/// Returns the variants of the enum `Reason` from its source, since it is private to `postern-translate`.
fn reasons() -> Vec<String> {
    let files = files("operator/translate/src", "rs").into_iter();
    let sources =
        files.map(|path| fs::read_to_string(Path::new(ROOT).join(path)).expect("a source is UTF-8"));
    let blocks = sources.filter_map(|source| {
        let (_, block) = source.split_once("\n    Reason {\n")?;
        Some(block.split_once("\n    }")?.0.to_owned())
    });
    let lines = blocks.flat_map(|block| block.lines().map(|line| line.trim().to_owned()).collect::<Vec<_>>());
    let names: Vec<_> = lines.filter_map(|line| line.strip_suffix(',').map(ToOwned::to_owned)).collect();
    assert!(names.len() > 20, "the enum Reason is not in operator/translate/src");
    names
}

#[test]
fn text_has_one_line_width() {
    let mut long = Vec::new();
    for page in pages() {
        for (number, line) in prose(&page.text) {
            if line.chars().count() > WIDTH && !line.starts_with(['|', '#']) && !line.starts_with("<!--") {
                long.push(format!("{}:{number}", page.path.display()));
            }
        }
    }
    assert!(long.is_empty(), "lines of more than {WIDTH} characters: {long:#?}");
}

#[test]
fn links_lead_to_files_and_headings() {
    let mut broken = Vec::new();
    for page in pages() {
        for (number, line) in prose(&page.text) {
            for link in line.split("](").skip(1).filter_map(|rest| rest.split(')').next()) {
                if !link.contains("://") && !leads_somewhere(&page, link) {
                    broken.push(format!("{}:{number}: {link}", page.path.display()));
                }
            }
        }
    }
    assert!(broken.is_empty(), "broken links: {broken:#?}");
}

fn leads_somewhere(page: &Page, link: &str) -> bool {
    let (file, heading) = link.split_once('#').unwrap_or((link, ""));
    let folder = Path::new(ROOT).join(page.path.parent().unwrap_or(Path::new("")));
    let path = if file.is_empty() { Path::new(ROOT).join(&page.path) } else { folder.join(file) };
    if heading.is_empty() {
        return path.exists();
    }
    let text = fs::read_to_string(path).unwrap_or_default();
    text.lines().filter_map(|line| line.strip_prefix('#')).any(|line| anchor(line) == heading)
}

/// Returns the anchor that GitHub gives to a heading.
fn anchor(heading: &str) -> String {
    let text = heading.trim_start_matches('#').trim().to_lowercase();
    let kept = text.chars().filter(|char| char.is_alphanumeric() || [' ', '-', '_'].contains(char));
    kept.map(|char| if char == ' ' { '-' } else { char }).collect()
}

/// Paths in backticks are relative to the root. A segment in capitals, such as `NAME.rs`, stands for any name.
#[test]
fn paths_in_backticks_exist() {
    let folders = ["charts", "conformance", "crds", "dataplane", "docs", "e2e", "operator", ".ci"];
    let mut missing = Vec::new();
    for page in pages() {
        for (number, code) in inline_code(&page.text) {
            let path = code.split([' ', '#']).next().unwrap_or_default();
            let is_path = path.split_once('/').is_some_and(|(folder, _)| folders.contains(&folder));
            if is_path && !exists(Path::new(ROOT), path.trim_end_matches('/')) {
                missing.push(format!("{}:{number}: {path}", page.path.display()));
            }
        }
    }
    assert!(missing.is_empty(), "paths that do not exist: {missing:#?}");
}

fn exists(folder: &Path, path: &str) -> bool {
    let (first, rest) = path.split_once('/').unwrap_or((path, ""));
    let stem = first.split('.').next().unwrap_or_default();
    let is_placeholder = !stem.is_empty() && stem.chars().all(|char| char.is_uppercase() || char == '_');
    let found = if is_placeholder && !folder.join(first).exists() {
        let suffix = &first[stem.len()..];
        let entries = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
        entries.filter(|entry| entry.to_string_lossy().ends_with(suffix)).collect()
    } else {
        vec![folder.join(first)]
    };
    found.iter().any(|path| if rest.is_empty() { path.exists() } else { exists(path, rest) })
}

/// `file::test` names a test of the data plane, and `file::*` all tests of a file.
#[test]
fn tests_in_backticks_exist() {
    let read = |path: PathBuf| {
        let text = fs::read_to_string(Path::new(ROOT).join(&path)).expect("a source is UTF-8");
        (path, text)
    };
    let sources = ["dataplane", "operator"].into_iter().flat_map(|folder| files(folder, "rs"));
    let sources: Vec<_> = sources.map(read).collect();
    let mut missing = Vec::new();
    for page in pages().into_iter().filter(|page| page.path.starts_with("docs")) {
        for (number, code) in inline_code(&page.text) {
            let Some((file, test)) = code.split_once("::") else { continue };
            let is_test = test == "*" || test.contains('_');
            let names = ["", "/main", "/mod", "/tests"].map(|part| format!("{file}{part}.rs"));
            let wanted = if test == "*" { "test]".to_owned() } else { format!("fn {test}(") };
            let is_found = sources
                .iter()
                .any(|(path, text)| names.iter().any(|name| path.ends_with(name)) && text.contains(&wanted));
            if is_test && !is_found {
                missing.push(format!("{}:{number}: {code}", page.path.display()));
            }
        }
    }
    assert!(missing.is_empty(), "tests that do not exist: {missing:#?}");
}

/// Tables of promises have the tests in their last column.
#[test]
fn promises_of_reliability_have_tests() {
    let text = crate::files::read("docs/internals/guarantees.md");
    let tables = text.split("\n\n").filter(|block| block.starts_with("| promise | test |\n"));
    let promises: Vec<_> = tables.flat_map(|table| table.lines().skip(2)).collect();
    assert!(promises.len() > 20, "the page has {} promises", promises.len());
    let without: Vec<_> = promises.iter().filter(|row| !row.contains("::")).collect();
    assert!(without.is_empty(), "promises without a test: {without:#?}");
}

/// Returns all pages of the project.
fn pages() -> Vec<Page> {
    let read = |path: PathBuf| {
        let text = fs::read_to_string(Path::new(ROOT).join(&path)).expect("a page is UTF-8");
        Page { path, text }
    };
    files("", "md").into_iter().map(read).collect()
}

/// Returns the lines outside of code blocks, with their numbers.
fn prose(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let mut is_code = false;
    text.lines().enumerate().filter_map(move |(index, line)| {
        let is_fence = line.trim_start().starts_with("```");
        is_code ^= is_fence;
        (!is_code && !is_fence).then_some((index + 1, line))
    })
}

/// Returns what stands in backticks, with the numbers of the lines.
fn inline_code(text: &str) -> impl Iterator<Item = (usize, &str)> {
    prose(text).flat_map(|(number, line)| line.split('`').skip(1).step_by(2).map(move |code| (number, code)))
}
