//! Moves the deprecated `dataPlane.logLevel` to `telemetry.logLevel` while parameters are read, so no other code knows it.

use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value};

/// Reads a spec. A malformed part stays as it is, so that validation can name it.
pub(super) fn migrated<'de, D: Deserializer<'de>>(from: D) -> Result<Value, D::Error> {
    let mut spec = Value::deserialize(from)?;
    if let Value::Object(fields) = &mut spec {
        let had_level = move_level(fields).is_some();
        if let Some(Value::Array(locked)) = fields.get_mut("locked") {
            move_locks(locked, had_level);
        }
    }
    Ok(spec)
}

/// Moves `dataPlane.logLevel` to `telemetry`, unless a level is set there. Returns `None` if `dataPlane` has no level.
fn move_level(spec: &mut Map<String, Value>) -> Option<()> {
    let data_plane = spec.get_mut("dataPlane")?.as_object_mut()?;
    let level = data_plane.remove("logLevel")?;
    if data_plane.is_empty() {
        spec.remove("dataPlane");
    }
    if level.is_null() {
        return None;
    }
    let telemetry = spec.entry("telemetry").or_insert(Value::Null);
    if (telemetry.is_null() || telemetry.is_object()) && telemetry["logLevel"].is_null() {
        telemetry["logLevel"] = level;
    }
    Some(())
}

/// Renames `dataPlane.logLevel` to `telemetry.logLevel` in `locked`, the list of fields that a class's Gateways may not set. If
/// all of `dataPlane` is locked, `telemetry.logLevel` is locked too, but only if the class had set `dataPlane.logLevel`
/// (`had_level`). Otherwise its Gateways may still set all of `telemetry`.
fn move_locks(locked: &mut Vec<Value>, had_level: bool) {
    const LEVEL: &str = "telemetry.logLevel";
    for field in locked.iter_mut() {
        if *field == "dataPlane.logLevel" {
            *field = LEVEL.into();
        }
    }
    let has = |name: &str| locked.iter().any(|field| field == name);
    if had_level && has("dataPlane") && !has(LEVEL) {
        locked.push(LEVEL.into());
    }
}
