//! `postern serve` on a server, checked by the Python files in this folder, each in namespaces of its own.

use std::process::Command;

use postern_support::run::program;

fn unittest(module: &str) {
    // Tests run in the folder of their package.
    let output =
        Command::new("tests/external/server/run").arg(program()).arg(module).output().expect("bash runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
fn guide_and_its_unit_work() {
    unittest("test_service");
}

#[test]
fn names_certificates_and_other_files_are_followed() {
    unittest("test_changes");
}

#[test]
fn stop_keeps_the_ports_open_for_requests_and_waits_for_no_stream() {
    unittest("test_stops");
}

#[test]
fn memory_limits_and_stalled_logs_are_survived() {
    unittest("test_surroundings");
}

#[test]
fn kustomizations_are_followed_and_keep_their_guards() {
    unittest("test_kustomize");
}
