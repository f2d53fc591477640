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

/// Returns the same steps with caches in all policies, and with most requests for one of two URLs of their route.
pub fn history_with_cache(seed: u64) -> Vec<Value> {
    let (mut steps, mut generator) = (history(seed), Generator::new(&GRAMMAR, !seed));
    let lifetimes = [(); 2].map(|()| generator.generate("lifetime"));
    for step in &mut steps {
        if let Some(traffic @ Value::Object(_)) = step.pointer_mut("/route/1/traffic") {
            traffic["cache"] = generator.generate("cache");
        }
        let external = step.pointer("/route/1/access/external");
        if external.is_some_and(|external| external["authRequest"].is_null()) {
            step["route"][1]["access"]["externalCache"] = generator.generate("externalCache");
        }
        let Some(order) = step.get_mut("open") else { continue };
        // The streams of the quiet tenant do not end, and it must never wait.
        let is_special =
            order["route"] == "solver" || order["route"] == "quiet" && order["reply"] == "stream";
        if order["kind"].is_null() && !is_special && generator.below(5) > 0 {
            order["shared"] = lifetimes[generator.below(3) / 2].clone();
        }
    }
    steps
}

/// Reads a file, relative to the folder of the crate. Panics unless it is YAML.
pub fn read_yaml(path: impl AsRef<Path>) -> Value {
    serde_saphyr::from_str(&std::fs::read_to_string(path).expect("a file")).expect("YAML")
}
