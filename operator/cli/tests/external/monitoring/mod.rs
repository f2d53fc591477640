//! The access log and the metrics of ingress-nginx, checked with nginx and Prometheus by the Python files in this folder.

use std::process::Command;

use postern_support::run::program;

fn unittest(module: &str) {
    let mut command = Command::new("python3");
    // Tests run in the folder of their package.
    command.current_dir("tests/external/monitoring").env("POSTERN", program());
    command.env("PYTHONPATH", "../../../../../e2e/python");
    let output = command.args(["-B", "-m", "unittest", module]).output().expect("python3 runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
fn log_lines_equal_those_of_nginx() {
    unittest("test_log");
}

#[test]
fn prometheus_has_data_for_dashboards_alerts_and_canaries() {
    unittest("test_metrics");
}
