//! Turns a seed into the steps of a history, with `grammar.yaml`.

use std::path::Path;
use std::sync::LazyLock;

use postern_dataplane_support::grammar::{Generator, items};
use serde_json::Value;

pub static GRAMMAR: LazyLock<Value> = LazyLock::new(|| read_yaml("tests/histories/grammar.yaml"));

/// The number of steps after the first configuration.
const LENGTH: usize = 30;

/// Returns the steps of a seed as JSON. The first configuration is made of steps too, so that it shrinks with the others.
pub fn history(seed: u64) -> Vec<Value> {
    let mut generator = Generator::new(&GRAMMAR, seed);
    let mut steps = Vec::from_iter(items(&generator.generate("beginning")).iter().flat_map(items).cloned());
    // Each history leaves out some kinds of step and favors others. With equal odds for all, a queue would rarely last.
    let mut kinds = Vec::from_iter(items(&GRAMMAR["usualSteps"]));
    for kind in items(&GRAMMAR["otherSteps"]) {
        kinds.extend(std::iter::repeat_n(kind, [0, 0, 1, 3][generator.below(4)]));
    }
    for _ in 0..LENGTH {
        let kind = kinds[generator.below(kinds.len())];
        steps.push(generator.expand(kind));
    }
    steps
}

/// Returns the same steps for a data plane with HTTP/3.
pub fn history_with_http3(seed: u64) -> Vec<Value> {
    let mut steps = history(seed);
    steps[0]["start"]["hasHttp3"] = true.into();
    steps
}

/// Reads a file, relative to the folder of the crate. Panics unless it is YAML.
pub fn read_yaml(path: impl AsRef<Path>) -> Value {
    serde_saphyr::from_str(&std::fs::read_to_string(path).expect("a file")).expect("YAML")
}
