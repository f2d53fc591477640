//! The schema of XBackendTrafficPolicy.

use std::time::Duration;

use serde_json::json;

use crate::durations;
use crate::manifest::schema::references::local_object;
use crate::manifest::schema::rules::violated;
use crate::manifest::schema::session::{duration, persistence};
use crate::manifest::schema::{Field, Schema, integer, list, object, optional, required};

const SECOND: Duration = Duration::from_secs(1);
const HOUR: Duration = Duration::from_secs(3_600);

pub(in crate::manifest::schema) fn spec() -> Schema {
    object([
        required("targetRefs", list(local_object()).min(1).max(16).keyed(&["group", "kind", "name"])),
        optional("retryConstraint", object([budget(), min_retry_rate()])),
        optional("sessionPersistence", persistence()),
    ])
}

fn budget() -> Field {
    let interval =
        duration().rule("interval cannot be greater than one hour or less than one second", |interval| {
            violated(interval.as_text().and_then(durations::parse).is_some_and(|it| it < SECOND || it > HOUR))
        });
    let budget = object([
        optional("interval", interval).default("10s"),
        optional("percent", integer().min(0).max(100)).default(20),
    ]);
    optional("budget", budget).default(json!({ "interval": "10s", "percent": 20 }))
}

fn min_retry_rate() -> Field {
    let interval = duration().rule("interval cannot be greater than one hour", |interval| {
        violated(interval.as_text().and_then(durations::parse).is_some_and(|it| it.is_zero() || it > HOUR))
    });
    let rate = object([optional("count", integer().min(1).max(1_000_000)), optional("interval", interval)]);
    optional("minRetryRate", rate).default(json!({ "count": 10, "interval": "1s" }))
}
