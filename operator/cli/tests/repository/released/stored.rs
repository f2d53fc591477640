//! Manifests, `postern test` files, saved configurations, access logs, cookies and the operator's Secret of releases load whole.
//!
//! For a test that has no `last-good` file yet, `RECORD_CONFIG=FILE` writes it from one Gateway's configuration in JSON, as `/config`
//! of `serve --admin` shows it.

use std::collections::BTreeMap;
use std::time::{Duration, SystemTime};

use postern_config::{Config, SELF_SIGNED, VersionedConfig};
use postern_controller::channel::{Authority, TicketSeeds};
use postern_dataplane::last_good;
use postern_support::client::get;
use postern_support::server::Server;
use postern_support::transcript::transcript;
use serde_json::{Value, json};

use super::surface::{Names, add_fields};
use super::{
    CLASS, DROP_IN, FIRST_RELEASE, LAST_RELEASE, WITH_INPUT, WITH_POLICIES, WITH_STATE, record, run, sample,
};

/// Runs a command line, and returns its output after checking that it has found no problem.
fn succeeds(release: &str, line: &str, input: &str) -> String {
    let output = run(release, line, input);
    assert!(output.status.success(), "{}", transcript(line, &output));
    String::from_utf8(output.stdout).expect("the output is UTF-8")
}

#[test]
fn stored_manifests_are_accepted() {
    let manifests = sample(FIRST_RELEASE, "every-kind.yaml");
    let status = succeeds(FIRST_RELEASE, "status -f -", &manifests);
    assert!(!status.contains("False") && status.matches("True").count() >= 40, "{status}");
}

#[test]
fn stored_parameters_with_the_first_spelling_of_the_log_level_are_accepted() {
    let status = succeeds(FIRST_RELEASE, "status -f log-level.yaml", "");
    assert!(status.contains("default/web") && !status.contains("False"), "{status}");
}

#[test]
fn stored_test_file_passes() {
    let result = succeeds(FIRST_RELEASE, "test -f shop.yaml shop.tests.yaml", "");
    assert!(result.contains("3 of 3 tests passed"), "{result}");
}

/// The file has the configuration of every-kind.yaml, with placeholders for its secrets.
#[test]
fn saved_configuration_with_every_kind_of_route_loads_whole() {
    assert!(!saved_configuration(WITH_INPUT, "last-good-routes").layer4_routes.is_empty());
}

/// The file has the configuration of the policies.yaml of [`WITH_POLICIES`], with placeholders for its secrets.
#[test]
fn saved_configuration_with_policies_loads_whole() {
    let Config { access_policies, rate_limit_policies, traffic_policies, .. } =
        saved_configuration(WITH_INPUT, "last-good-policies");
    assert_eq!([access_policies.len(), rate_limit_policies.len(), traffic_policies.len()], [6, 2, 1]);
    assert!(access_policies.values().all(|policy| policy.fault.is_none()));
}

/// The file has the configuration of the policies.yaml of [`WITH_STATE`], with placeholders for its secrets.
#[test]
fn saved_configuration_with_http3_and_ingresses_loads_whole() {
    let Config { access_policies, domain_logins, http3, ingress_metrics, .. } =
        saved_configuration(WITH_INPUT, "last-good-ingresses");
    assert_eq!(
        [access_policies.len(), domain_logins.len(), http3.len(), ingress_metrics.len()],
        [5, 1, 1, 1]
    );
    assert!(access_policies.values().all(|policy| policy.fault.is_none()));
}

/// The file has the configuration of policies.yaml.
#[test]
fn saved_configuration_with_cache_controls_and_a_self_signed_certificate_loads_whole() {
    let Config { certificates, traffic_policies, .. } = saved_configuration(WITH_INPUT, "last-good");
    let certificates = serde_json::to_value(certificates).expect("JSON");
    assert_eq!(certificates[format!("shop/{SELF_SIGNED}")]["chain"], "", "{certificates}");
    assert_eq!(
        serde_json::to_value(traffic_policies).expect("JSON")["shop/pages"]["cache"],
        json!({
            "defaultTTL": 60_000, "generation": 7, "ignoreCookies": ["_ga*", "theme"], "maxObject": 1_048_576, "maxTTL": 3_600_000,
        })
    );
}

/// The file has the configuration of policies.yaml.
#[test]
fn saved_configuration_with_policies_of_a_class_and_model_servers_loads_whole() {
    let config = saved_configuration(LAST_RELEASE, "last-good");
    assert!(config.access_policies["platform/company"].is_of_class);
    assert!(config.backends.keys().any(|key| config.picker(key).is_some()));
}

/// Returns the configuration that a release has saved, after checking that nothing of it is lost.
fn saved_configuration(release: &str, name: &str) -> Config {
    let file = record(release, name);
    if let Some(source) = std::env::var_os("RECORD_CONFIG").filter(|_| !file.exists()) {
        let config: Config =
            serde_json::from_slice(&std::fs::read(source).expect("a file")).expect("a configuration");
        last_good::Journal::new(file.clone())
            .save(&VersionedConfig::new(&config), &BTreeMap::new())
            .expect("saved");
    }
    let loaded = last_good::load(&file).expect("it is intact").expect("it exists");
    assert!(loaded.refused.is_empty(), "{:?}", loaded.refused);
    let mut config = Config::default();
    config.apply(loaded.delta);
    // Equal digests mean that every field of every resource is read and written as it was saved.
    let VersionedConfig { inventory, version, .. } = VersionedConfig::new(&config);
    assert!(inventory.len() >= 20, "only {} resources", inventory.len());
    assert_eq!((inventory, Some(version)), (loaded.digests, loaded.version));
    config
}

#[test]
fn stored_policies_and_parameters_are_accepted() {
    for (file, conditions) in [("policies.yaml", 30), ("parameters.yaml", 15)] {
        let status = succeeds(WITH_POLICIES, "status --ingress -f -", &sample(WITH_POLICIES, file));
        assert!(!status.contains("False") && status.matches("True").count() >= conditions, "{status}");
    }
}

#[test]
fn stored_manifests_have_every_released_field() {
    let mut used = Names::new();
    for (release, file) in [
        (FIRST_RELEASE, "every-kind.yaml"),
        (WITH_POLICIES, "policies.yaml"),
        (WITH_POLICIES, "parameters.yaml"),
        (WITH_STATE, "policies.yaml"),
        (WITH_INPUT, "policies.yaml"),
        (LAST_RELEASE, "policies.yaml"),
    ] {
        for object in serde_saphyr::from_multiple::<Value>(&sample(release, file)).expect("YAML") {
            let kind = object["kind"].as_str().expect("a kind").to_lowercase();
            let plural = kind.replace("policy", "policies").replace("filter", "filters");
            add_fields(&mut used, &format!("crd {plural}.postern.dev v1alpha1 "), &object);
        }
    }
    let surface = sample(LAST_RELEASE, "surface.txt");
    let fields = surface
        .lines()
        .filter(|name| name.starts_with("crd ") && name.contains(" .spec") && !name.contains('='));
    // Requests share the type of their headers with responses, but have no status, so no valid filter has this field.
    assert_eq!(
        Vec::from_iter(fields.filter(|name| !used.contains(*name))),
        ["crd httpfilters.postern.dev v1alpha1 .spec.setHeaders.request[].statuses"]
    );
}

#[test]
fn stored_test_file_of_policies_passes() {
    let result =
        succeeds(WITH_POLICIES, "test -f - policies.tests.yaml", &sample(WITH_POLICIES, "policies.yaml"));
    assert!(result.contains("4 of 4 tests passed"), "{result}");
}

#[test]
fn stored_policies_with_a_cache_are_accepted_and_their_proofs_hold() {
    let manifests = sample(WITH_STATE, "policies.yaml");
    let status = succeeds(WITH_STATE, &format!("status {DROP_IN}"), &manifests);
    assert!(!status.contains("False") && status.matches("True").count() >= 45, "{status}");
    let result = succeeds(WITH_STATE, &format!("test {DROP_IN} policies.tests.yaml"), &manifests);
    assert!(result.contains("3 of 3 tests passed"), "{result}");
}

#[test]
fn stored_cache_controls_and_class_settings_are_accepted() {
    let status = succeeds(WITH_INPUT, &format!("status {CLASS} -f policies.yaml"), "");
    assert!(!status.contains("False") && status.matches("True").count() >= 19, "{status}");
    assert!(status.contains("shop/blog") && status.contains("get a self-signed one"), "{status}");
    let result = succeeds(WITH_INPUT, &format!("test {CLASS} -f policies.yaml policies.tests.yaml"), "");
    assert!(result.contains("3 of 3 tests passed"), "{result}");
}

#[test]
fn stored_policies_of_a_class_and_model_servers_are_accepted_and_their_proof_holds() {
    let status = succeeds(LAST_RELEASE, "status -f policies.yaml", "");
    assert!(!status.contains("False") && status.matches("True").count() >= 12, "{status}");
    let result = succeeds(LAST_RELEASE, "test -f policies.yaml policies.tests.yaml", "");
    assert!(result.contains("2 of 2 tests passed"), "{result}");
}

/// `serve` wrote the log with shop.yaml of the first release.
#[test]
fn stored_access_log_is_replayed() {
    let result = succeeds(WITH_INPUT, "replay access.jsonl -f ../0.1.0/shop.yaml", "");
    assert!(result.contains("2 same, 0 different"), "{result}");
}

#[test]
fn stored_login_cookie_is_still_a_session() {
    let mut server =
        Server::start_in(&record(WITH_INPUT, ""), ["--dev", "-f", "login.yaml", "--bind", "80=127.0.0.1:0"]);
    let address = server.listener("shop/web http");
    let cookie = format!("cookie: {}", sample(WITH_INPUT, "login.cookie").trim());
    let [without, with] = ["cookie: other=1", &cookie]
        .map(|cookie| get(address, "app.localhost", "/", &["sec-fetch-mode: cors", cookie]));
    assert_eq!([without.status, with.status], [401, 200], "{with:?}");
    let headers = with.echo()["headers"].to_string();
    assert!(headers.contains(r#""ada""#) && headers.contains("Bearer opaque"), "{headers}");
}

/// The file is the entry of that name in the operator's Secret, whose format is that of the first release.
#[test]
fn stored_ca_of_the_channel_loads_whole() {
    let stored = sample(WITH_INPUT, "authority.json");
    let authority: Authority = serde_json::from_str(&stored).expect("it loads");
    assert!(authority.server_config().is_ok() && authority.bundle().contains("BEGIN CERTIFICATE"));
    assert_eq!(serde_json::to_string(&authority).expect("JSON"), stored);
}

/// The file is the entry of that name in the operator's Secret.
#[test]
fn stored_ticket_seeds_stay_in_use() {
    let stored = sample(WITH_INPUT, "tickets.json");
    let seeds: TicketSeeds = serde_json::from_str(&stored).expect("they load");
    let since = serde_json::from_str::<Value>(&stored).expect("JSON")["seeds"][0]["since"].as_u64();
    let written = SystemTime::UNIX_EPOCH + Duration::from_secs(since.expect("a time"));
    let kept = seeds.rotated(written + Duration::from_secs(3600)).expect("random numbers");
    assert_eq!(serde_json::to_string(&kept).expect("JSON"), stored);
}
