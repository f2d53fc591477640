//! The page of limits: its values come from the constants, and no constant that looks like a limit is forgotten.

use std::path::Path;

use super::sources::Sources;
use super::{FOLDER, check_page, fill, placeholders, template};
use crate::files::read;

#[test]
fn page_of_limits_is_current() {
    let origin = "the constants in the code and the values of the chart";
    check_page("limits", origin, &fill(&template("limits"), &Sources::read()));
}

#[test]
fn every_maximum_and_timeout_is_on_the_page_or_marked_as_internal() {
    let (sources, template, internal) =
        (Sources::read(), template("limits"), read(format!("{FOLDER}/internal-limits.txt")));
    let constants = sources.all().flat_map(|(path, code)| {
        let names = code.split("const ").skip(1).filter_map(|rest| Some(rest.split_once(':')?.0));
        names
            .filter(|name| name.starts_with("MAX") || name.ends_with("TIMEOUT"))
            .map(move |name| (path, name))
    });
    let constants: Vec<_> = constants.collect();
    assert!(constants.len() > 100, "only {} constants were found", constants.len());
    let is_about = |entry: &str, (path, name): (&Path, &str)| {
        let mut words = entry.split([' ', '#']);
        words.next().is_some_and(|file| path.ends_with(file)) && words.next() == Some(name)
    };
    let internal: Vec<_> =
        internal.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).collect();
    let known: Vec<_> = placeholders(&template).chain(internal.iter().copied()).collect();
    let missing: Vec<_> =
        constants.iter().filter(|it| !known.iter().any(|entry| is_about(entry, **it))).collect();
    assert!(missing.is_empty(), "add these to limits.md.in or internal-limits.txt in {FOLDER}: {missing:#?}");
    let gone: Vec<_> =
        internal.iter().filter(|entry| !constants.iter().any(|it| is_about(entry, *it))).collect();
    assert!(gone.is_empty(), "remove these from {FOLDER}/internal-limits.txt: {gone:#?}");
}
