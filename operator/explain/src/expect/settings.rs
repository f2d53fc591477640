//! Compares the settings that a test expects with those that are in force for its request.

use std::collections::BTreeMap;

use postern_config::{TrafficField, durations};
use postern_translate::api::billionths;
use serde_json::Value;

use super::Difference;
use crate::describe::Share;
use crate::describe::policy::{BACKEND_SETTINGS, Setting};
use crate::route::Explained;

/// Fails with a message if a name is not that of a setting.
pub fn check_names(expected: &BTreeMap<String, Value>) -> Result<(), String> {
    let known = [&TrafficField::ALL.map(TrafficField::as_str)[..], &BACKEND_SETTINGS[..]].concat();
    match expected.keys().find(|name| !known.contains(&name.as_str())) {
        Some(name) => Err(format!("`{name}` is not a setting: use one of {}", known.join(", "))),
        None => Ok(()),
    }
}

/// Returns the settings that are not as expected. A setting of a BackendPolicy has to hold for `backend`, or else for all
/// backends that have a weight.
pub fn differences(
    expected: &BTreeMap<String, Value>,
    backend: Option<&str>,
    explained: &Explained,
) -> Vec<Difference> {
    let mut differences = Vec::new();
    let of_rule = [&explained.settings[..], &explained.own_settings[..]].concat();
    for (name, wanted) in expected {
        let mut places: Vec<(Option<&str>, &[Setting])> = Vec::new();
        if BACKEND_SETTINGS.contains(&name.as_str()) {
            let shares = explained.backends.iter().filter(|share| share.weight > 0);
            let is_meant = |share: &&Share| backend.is_none() || share.backend.as_deref() == backend;
            let shares = shares.filter_map(|share| share.with_active_standby().find(is_meant));
            places.extend(shares.map(|share| (share.backend.as_deref(), &share.settings[..])));
        }
        if places.is_empty() {
            places.push((None, &of_rule));
        }
        for (backend, settings) in places {
            let setting = settings.iter().find(|it| it.name == name);
            if fits(wanted, setting.map_or(&Value::Null, |it| &it.described.value)) {
                continue;
            }
            let found = setting.map_or("none".into(), |it| {
                format!("{}, from {}", it.described.description.join("; "), it.origin())
            });
            let backend = backend.map_or(String::new(), |backend| format!(" for {backend}"));
            differences.push(Difference {
                part: format!("settings.{name}"),
                expected: if wanted.is_null() { "none".into() } else { wanted.to_string() },
                found: found + &backend,
            });
        }
    }
    differences
}

/// Returns whether a value has all that is expected of it. Further fields do not matter, and nor does the spelling of sizes,
/// durations and status codes.
fn fits(expected: &Value, found: &Value) -> bool {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), String::from);
    match (expected, found) {
        (Value::Object(fields), Value::Object(_)) => fields.iter().all(|(name, it)| fits(it, &found[name])),
        (Value::Array(items), Value::Array(others)) => {
            items.len() == others.len() && items.iter().zip(others).all(|(item, other)| fits(item, other))
        }
        (Value::String(size), Value::Number(bytes)) => billionths(size) == billionths(&bytes.to_string()),
        (Value::String(_) | Value::Number(_), Value::String(found)) => {
            let expected = text(expected);
            expected == *found
                || durations::parse(found).is_some_and(|it| durations::parse(&expected) == Some(it))
        }
        _ => expected == found,
    }
}
