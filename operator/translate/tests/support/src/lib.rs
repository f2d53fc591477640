//! Support for the tests of translation and of the controller: objects from YAML, random objects, and certificates.

pub mod access_policies;
pub mod class_policies;
pub mod given;
pub mod graphs;
mod own_filters;
pub mod own_kinds;
pub mod pairs;
pub mod rate_limit_policies;
pub mod render;
pub mod traffic_policies;

use postern_translate::kinds::{AnyObject, Kind};
use proptest::test_runner::{Config, RngSeed};
use serde_json::Value;
#[cfg(feature = "oracle")]
pub use {jsonschema, kube_cel};

/// Reads one object. Panics if its kind is unknown or it cannot be parsed.
pub fn object(value: Value) -> AnyObject {
    let kind =
        value["kind"].as_str().and_then(Kind::find).unwrap_or_else(|| panic!("an unknown kind in {value}"));
    AnyObject::parse(kind, &value).unwrap_or_else(|e| panic!("{e} in {value}"))
}

/// Returns the settings of a slow property test: `full` random cases if `POSTERN_FULL_TESTS` is set, as in `.ci/run`, and otherwise a
/// sixteenth of them with a fixed seed.
#[expect(clippy::disallowed_methods, reason = "the size of a test is no input of translation")]
pub fn cases(full: u32) -> Config {
    let settings = Config { cases: full, failure_persistence: None, ..Config::default() };
    match std::env::var_os("POSTERN_FULL_TESTS") {
        Some(_) => settings,
        None => Config { cases: full.div_ceil(16), rng_seed: RngSeed::Fixed(1), ..settings },
    }
}
