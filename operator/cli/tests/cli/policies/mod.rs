//! TrafficPolicies, BackendPolicies, RateLimitPolicies and HTTPFilters in all commands.

mod access_recipes;
mod caches;
mod changes;
mod cluster;
mod explain;
mod limits;
mod models;
mod recipes;
mod serve;
mod standbys;

use postern_support::run::changed;
use postern_support::transcript::{run, transcript};
use serde_json::Value;

/// Returns the fixture with some of its text replaced.
fn edited(replaced: &[(&str, &str)]) -> String {
    changed("policies.yaml", replaced)
}

/// Returns a further policy or filter for the fixture. `spec` is YAML in one line, without its braces.
fn object(kind: &str, name: &str, spec: &str) -> String {
    format!(
        "---\n{{apiVersion: postern.dev/v1alpha1, kind: {kind}, metadata: {{name: {name}, namespace: shop}}, spec: {{{spec}}}}}\n"
    )
}

/// Returns the `targetRefs` for an object of the Gateway API.
fn target(kind: &str, name: &str) -> String {
    format!("targetRefs: [{{group: gateway.networking.k8s.io, kind: {kind}, name: {name}}}]")
}

/// Returns the exit code and the outputs of a command line.
fn seen(line: &str, input: &str) -> String {
    transcript(line, &run(line, input))
}

/// Returns what a command line prints with `-o json`.
fn json(line: &str, input: &str) -> Value {
    let output = run(&format!("{line} -o json"), input);
    serde_json::from_slice(&output.stdout).unwrap_or_else(|error| panic!("{error}: {output:?}"))
}
