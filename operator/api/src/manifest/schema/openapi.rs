//! Converts our schemas to OpenAPI, for comparison with the Gateway API's CRDs.

use serde_json::{Map, Value, json};

use super::{Field, Schema, Shape, Unique, spec_of, spec_of_version};
use crate::kinds::Kind;

/// Returns the schema of `spec` for a kind of Gateway API or of ours, as OpenAPI with Kubernetes' extensions.
/// Rules have only their messages. Returns `None` for other kinds.
pub fn openapi(kind: Kind) -> Option<Value> {
    let mut schema = of(spec_of(kind)?);
    crate::types::own::never_empty::make_nullable(kind, &mut schema);
    Some(schema)
}

/// Returns the same as [`openapi`] for one version of the kind, such as `v1alpha2`.
pub fn openapi_of_version(kind: Kind, version: &str) -> Option<Value> {
    spec_of_version(kind, version).map(of)
}

fn of(schema: &Schema) -> Value {
    let mut openapi = of_shape(&schema.shape);
    let rules = Vec::from_iter(schema.rules.iter().map(|rule| json!({ "message": rule.message })));
    openapi["x-kubernetes-validations"] = rules.into();
    if let Some(keywords) = openapi.as_object_mut() {
        keywords.retain(|_, value| !value.is_null() && !value.as_array().is_some_and(Vec::is_empty));
    }
    openapi
}

/// Returns the OpenAPI keywords for a type and its limits. Unused keywords are null or an empty list.
fn of_shape(shape: &Shape) -> Value {
    match shape {
        Shape::Object(fields) => {
            let required =
                Vec::from_iter(fields.iter().filter(|field| field.required).map(|field| field.name));
            let properties = Map::from_iter(fields.iter().map(property));
            json!({ "type": "object", "properties": properties, "required": required })
        }
        Shape::Map { values, max } => {
            json!({ "type": "object", "additionalProperties": of(values), "maxProperties": max })
        }
        Shape::List { items, min, max, unique } => {
            let (kind, keys) = match unique {
                Unique::No => (None, None),
                Unique::Item => (Some("set"), None),
                Unique::Keys(keys) => (Some("map"), Some(keys)),
            };
            json!({
                "type": "array", "items": of(items), "minItems": (*min > 0).then_some(min), "maxItems": max,
                "x-kubernetes-list-type": kind, "x-kubernetes-list-map-keys": keys,
            })
        }
        Shape::Text { min, max, pattern, allowed } => json!({
            "type": "string", "minLength": (*min > 0).then_some(min), "maxLength": max,
            "pattern": pattern.map(|pattern| pattern.text), "enum": allowed,
        }),
        Shape::Integer { min, max, int32, allowed } => json!({
            "type": "integer", "format": int32.then_some("int32"), "minimum": min, "maximum": max, "enum": allowed,
        }),
        Shape::Amount { pattern, min, max } => json!({
            "x-kubernetes-int-or-string": true, "anyOf": [{ "type": "integer" }, { "type": "string" }],
            "pattern": pattern.text, "minimum": min, "maximum": max,
        }),
        Shape::Open => json!({ "type": "object", "x-kubernetes-preserve-unknown-fields": true }),
        Shape::Boolean => json!({ "type": "boolean" }),
        Shape::Any => json!({}),
    }
}

fn property(field: &Field) -> (String, Value) {
    let mut schema = of(&field.schema);
    if let Some(default) = &field.default {
        schema["default"] = default.clone();
    }
    (field.name.into(), schema)
}
