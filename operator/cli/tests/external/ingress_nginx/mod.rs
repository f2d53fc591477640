//! Ingresses are answered as by an nginx with the configuration of ingress-nginx, converted and served as they are, or the difference
//! is announced. `run` in this folder makes the comparison.

use std::process::Command;

use postern_support::run::program;

#[test]
fn requests_are_answered_as_by_ingress_nginx_or_as_announced() {
    run(&["--quick"]);
}

#[test]
fn the_scenarios_of_upstream_and_of_charts_give_its_results_or_have_a_verdict() {
    run(&["--scenarios"]);
}

fn run(arguments: &[&str]) {
    // Tests run in the folder of their package.
    let output = Command::new("tests/external/ingress_nginx/run").arg(program()).args(arguments).output();
    let output = output.expect("bash runs the script");
    let [out, err] = [&output.stdout, &output.stderr].map(|bytes| String::from_utf8_lossy(bytes));
    assert!(output.status.success(), "{out}{err}");
}
