//! The tables of `docs/reference/conformance.md`: results of upstream's suite, from our reports and from those of others.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use serde::Deserialize;
use serde_json::Value;

use super::check_made_part;
use crate::files::{ROOT, files};

const PAGE: &str = "docs/reference/conformance.md";
const PROFILES: [&str; 5] = ["GATEWAY-HTTP", "GATEWAY-GRPC", "GATEWAY-TLS", "GATEWAY-TCP", "GATEWAY-UDP"];

/// A row of the table, and an entry of `conformance/peers.yaml`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Results {
    name: String,
    version: String,
    suite: String,
    date: String,
    url: String,
    /// The number of extended features that are not supported.
    left_out: usize,
    profiles: BTreeMap<String, Profile>,
}

/// The numbers of tests that passed, were skipped and failed.
type Tests = [u64; 3];

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Profile {
    core: Tests,
    extended: Tests,
}

/// `UPDATE=1` rewrites the tables.
#[test]
fn conformance_page_has_the_results_of_the_reports() {
    let (experimental, left_out) = own("experimental");
    let (standard, _) = own("standard");
    let peers = fs::read_to_string(Path::new(ROOT).join("conformance/peers.yaml")).expect("the file exists");
    let peers: Vec<Results> = serde_saphyr::from_str(&peers).expect("entries of this shape");
    let title = format!("| | date | suite | {} | left out |\n", PROFILES.join(" | "));
    let rows = [experimental, standard].into_iter().chain(peers).map(|results| row(&results));
    let table = title + "|---|---|---|---|---|---|---|---|---|\n" + &rows.collect::<String>();
    check_made_part(PAGE, 0, &table);
    let features = left_out.iter().map(|feature| format!("- `{feature}`\n")).collect::<String>();
    check_made_part(PAGE, 1, if features.is_empty() { "- none\n" } else { &features });
}

fn row(results: &Results) -> String {
    let Results { name, version, suite, date, url, left_out, profiles } = results;
    let cells = PROFILES.map(|profile| profiles.get(profile).map_or("–".into(), cell));
    format!("| [{name} {version}]({url}) | {date} | {suite} | {} | {left_out} |\n", cells.join(" | "))
}

fn cell(Profile { core, extended }: &Profile) -> String {
    let [passed, skipped, failed] = [0, 1, 2].map(|index| (core[index], extended[index]));
    let others = [(skipped, "skipped"), (failed, "failed")];
    let others = others.map(|((core, extended), what)| match core + extended {
        0 => String::new(),
        count => format!(", {count} {what}"),
    });
    format!("{} + {}{}", passed.0, passed.1, others.concat())
}

/// Returns the results in our own reports for a channel, and the extended features that they leave out. Each profile is that of the
/// newest report which has it.
fn own(channel: &str) -> (Results, BTreeSet<String>) {
    let reports = files("conformance/reports", "yaml").into_iter();
    let reports = reports.filter(|path| !path.starts_with("conformance/reports/inference")).map(|path| {
        let text = fs::read_to_string(Path::new(ROOT).join(&path)).expect("a report is UTF-8");
        let report: Value = serde_saphyr::from_str(&text).expect("a report is YAML");
        (text_of(&report["date"]), path, report)
    });
    let mut reports = Vec::from_iter(reports.filter(|(.., report)| report["gatewayAPIChannel"] == channel));
    reports.sort_by(|one, other| one.0.cmp(&other.0));
    let (date, path, newest) = reports.last().expect("there is a report for each channel");
    let profiles = reports.iter().flat_map(|(.., report)| list(&report["profiles"]));
    let profiles: BTreeMap<String, &Value> = profiles.map(|it| (text_of(&it["name"]), it)).collect();
    let features = profiles.values().flat_map(|it| list(&it["extended"]["unsupportedFeatures"]));
    let left_out = BTreeSet::from_iter(features.map(text_of));
    let results = Results {
        name: if channel == "standard" { "Postern, standard channel,".into() } else { "Postern".into() },
        version: text_of(&newest["implementation"]["version"]),
        suite: text_of(&newest["gatewayAPIVersion"]),
        date: date.split('T').next().unwrap_or_default().into(),
        url: format!("../../{}", path.display()),
        left_out: left_out.len(),
        profiles: profiles.into_iter().map(|(name, it)| (name, profile(it))).collect(),
    };
    (results, left_out)
}

fn profile(profile: &Value) -> Profile {
    let tests = |kind: &str| {
        let statistics = &profile[kind]["statistics"];
        ["Passed", "Skipped", "Failed"].map(|name| statistics[name].as_u64().unwrap_or_default())
    };
    Profile { core: tests("core"), extended: tests("extended") }
}

fn list(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

fn text_of(value: &Value) -> String {
    value.as_str().expect("a report has this field as a text").into()
}
