//! Manifests, `postern test` files and the saved configuration of the first release load whole.

use std::fs;

use postern_config::{Config, VersionedConfig};
use postern_dataplane::last_good;
use postern_support::transcript::transcript;

use super::{record, run};

/// Runs a command line, and returns its output after checking that it has found no problem.
fn succeeds(line: &str, input: &str) -> String {
    let output = run(line, input);
    assert!(output.status.success(), "{}", transcript(line, &output));
    String::from_utf8(output.stdout).expect("the output is UTF-8")
}

#[test]
fn stored_manifests_are_accepted() {
    let pair = rcgen::generate_simple_self_signed(["store.test".to_owned()]).expect("a certificate");
    let manifests = fs::read_to_string(record("every-kind.yaml")).expect("the record exists");
    let manifests = manifests
        .replace("@certificate", &pair.cert.pem().escape_default().to_string())
        .replace("@key", &pair.signing_key.serialize_pem().escape_default().to_string());
    let status = succeeds("status -f -", &manifests);
    assert!(!status.contains("False") && status.matches("True").count() >= 40, "{status}");
}

#[test]
fn stored_parameters_with_the_first_spelling_of_the_log_level_are_accepted() {
    let status = succeeds("status -f log-level.yaml", "");
    assert!(status.contains("default/web") && !status.contains("False"), "{status}");
}

#[test]
fn stored_test_file_passes() {
    let result = succeeds("test -f shop.yaml shop.tests.yaml", "");
    assert!(result.contains("3 of 3 tests passed"), "{result}");
}

/// The file has the configuration of every-kind.yaml with a session key, and a second line in which an endpoint changes.
#[test]
fn saved_configuration_loads_whole() {
    let loaded = last_good::load(&record("last-good")).expect("it is intact").expect("it exists");
    assert!(loaded.refused.is_empty(), "{:?}", loaded.refused);
    let mut config = Config::default();
    config.apply(loaded.delta);
    // Equal digests mean that every field of every resource is read and written as it was saved.
    let VersionedConfig { inventory, version, .. } = VersionedConfig::new(&config);
    assert!(inventory.len() >= 20, "only {} resources", inventory.len());
    assert_eq!((inventory, Some(version)), (loaded.digests, loaded.version));
}
