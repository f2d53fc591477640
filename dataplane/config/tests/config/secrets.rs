//! Secrets reach the channel, and no log or dump.

use postern_config::{Config, Secret, SecretKey, SecretText, with_secrets_exposed};
use serde_json::json;

/// Returns a configuration whose secrets contain `canary` or the byte 222, and one resource without a secret.
fn config() -> Config {
    let otlp = json!({ "headers": { "authorization": "canary" } });
    let tracing = json!({
        "gateway": "shop/web", "collector": "shop/collector:4317", "otlp": otlp,
        "numerator": 1, "denominator": 1, "propagation": ["w3c"],
    });
    let config = json!({
        "certificates": { "shop/web": { "chain": "public", "key": "canary" } },
        "sessionKeys": { "a": { "secret": vec![222; 32] } },
        "tracing": { "gateway": tracing },
        "logLevel": { "gateway": postern_config::LogLevel::Debug },
    });
    serde_json::from_value(config).expect("a configuration")
}

fn shows_secret(text: &str) -> bool {
    text.contains("canary") || text.contains("222")
}

#[test]
fn dumps_and_debug_output_have_no_secret() {
    let config = config();
    for text in [json!(config).to_string(), format!("{config:?}")] {
        assert!(!shows_secret(&text) && text.contains("public"), "{text}");
        assert_eq!(text.matches("[redacted]").count(), 3, "{text}");
    }
}

#[test]
fn bodies_for_the_channel_have_the_secrets_that_their_resources_report() {
    let resources = Config::default().diff(&config()).set;
    for resource in &resources {
        assert_eq!(shows_secret(&resource.body()), resource.holds_secret(), "{}", resource.key());
    }
    assert_eq!((resources.len(), resources.iter().filter(|it| it.holds_secret()).count()), (4, 3));
}

#[test]
fn exposure_ends_with_its_outermost_call_even_after_a_panic() {
    let secret: SecretText = Secret::new("canary");
    let nested = || with_secrets_exposed(|| json!(secret));
    assert_eq!(with_secrets_exposed(nested), ((json!("canary"), true), true));
    assert_eq!(
        with_secrets_exposed(|| (with_secrets_exposed(|| ()).1, json!(secret))).0,
        (false, json!("canary"))
    );
    assert!(std::panic::catch_unwind(|| with_secrets_exposed(|| panic!("on purpose"))).is_err());
    assert_eq!(json!(secret), "[redacted]");
}

#[test]
fn error_about_a_malformed_secret_does_not_quote_it() {
    let error = serde_json::from_value::<SecretKey>(json!("canary")).expect_err("a key is bytes");
    assert!(!shows_secret(&error.to_string()), "{error}");
}
