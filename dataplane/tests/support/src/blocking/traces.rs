//! Gateways that send their traces to a collector of the test.

use serde_json::{Value, json};

use super::collector::Collector;
use super::{Backend, Gateway, config, rule};

/// Adds traces to a configuration.
pub fn traced(mut config: Value, collector: &Collector, settings: Value) -> Value {
    config["backends"]["telemetry/collector:4317"] = json!({ "endpoints": [collector.address()] });
    let mut tracing = json!({
        "gateway": "shop/web", "collector": "telemetry/collector:4317",
        "numerator": 1, "denominator": 1, "propagation": ["w3c"],
    });
    for (name, value) in settings.as_object().expect("settings") {
        tracing[name] = value.clone();
    }
    config["tracing"] = json!({ "requests": tracing });
    config
}

/// Starts a gateway that forwards everything to an echo backend, and traces it.
pub fn echo(collector: &Collector, settings: Value) -> (Gateway, Backend) {
    let backend = Backend::echo();
    let config = config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]);
    (Gateway::with(|_| (), traced(config, collector, settings)), backend)
}
