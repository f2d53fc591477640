//! Runs the other tests of this executable again, with their requests relayed over HTTP/3.
//!
//! `POSTERN_TEST_HTTP3=1 cargo t --test sockets NAME` repeats one of them. `exceptions.yaml` lists those that cannot apply.

use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

use postern_dataplane_support::http3::relay::{SWITCH, USED_BY};
use postern_dataplane_support::report;

#[test]
fn tests_of_guards_and_filters_pass_over_http3() {
    let modules = [
        "guards::combining::",
        "guards::exemptions::",
        "guards::rules::",
        "guards::evasion::",
        "login::flow::",
        "own_filters::",
    ];
    repeat(&modules, 40);
}

#[test]
#[ignore = "takes as long as all the others"]
fn all_tests_pass_over_http3() {
    repeat(&[], 500);
}

#[test]
fn every_exception_names_a_test() {
    let names = this_executable().arg("--list").output().expect("a process").stdout;
    let names = String::from_utf8_lossy(&names);
    for exception in exceptions() {
        assert!(
            names.lines().any(|name| name.starts_with(&exception)),
            "remove {exception} from exceptions.yaml"
        );
    }
}

/// Runs the tests that match a filter, or all without one. So many of them have to get a response over HTTP/3.
fn repeat(filters: &[&str], at_least: usize) {
    let skipped = exceptions().into_iter().map(|name| format!("--skip={name}"));
    let output = this_executable().args(filters).args(skipped).env(SWITCH, "1").output().expect("a process");
    let [results, messages] = [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    assert!(output.status.success(), "with {SWITCH}=1:\n{results}\n{messages}");
    let relayed = BTreeSet::from_iter(messages.lines().filter_map(|line| line.strip_prefix(USED_BY))).len();
    report(format!("{relayed} tests have passed over HTTP/3"));
    assert!(relayed >= at_least, "only {relayed} tests have used HTTP/3");
}

fn this_executable() -> Command {
    Command::new(std::env::current_exe().expect("a name"))
}

/// Returns the beginnings of the names of the tests that are not repeated.
fn exceptions() -> Vec<String> {
    let text = std::fs::read_to_string("tests/sockets/repeated/exceptions.yaml").expect("a file");
    let by_reason: BTreeMap<String, Vec<String>> = serde_saphyr::from_str(&text).expect("lists of names");
    by_reason.into_values().flatten().collect()
}
