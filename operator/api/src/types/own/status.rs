//! The schema of `status` in the CRDs, which is `PolicyStatus` of the Gateway API (GEP-713).

use std::borrow::Cow;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde_json::{Value, json};

use crate::types::{MAX_ANCESTORS, PolicyStatus};

impl JsonSchema for PolicyStatus {
    fn schema_name() -> Cow<'static, str> {
        "PolicyStatus".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({
            "description": "The state of the object, as controllers report it.",
            "type": "object",
            "properties": {
                "ancestors": {
                    "description": "One entry for each Gateway that the object affects, and for each controller.",
                    "type": "array", "maxItems": MAX_ANCESTORS, "items": ancestor(), "x-kubernetes-list-type": "atomic",
                },
            },
            "required": ["ancestors"],
        })
    }
}

fn ancestor() -> Value {
    json!({
        "type": "object",
        "properties": {
            "ancestorRef": {
                "description": "The object that this entry is about, usually a Gateway.",
                "type": "object",
                "properties": {
                    "group": text("Its API group.", 253),
                    "kind": text("Its kind.", 63),
                    "name": text("Its name.", 253),
                    "namespace": text("Its namespace.", 63),
                    "sectionName": text("The name of one of its listeners.", 253),
                    "port": { "description": "One of its ports.", "type": "integer", "format": "int32" },
                },
                "required": ["name"],
            },
            "controllerName": text("The controller that wrote this entry.", 253),
            "conditions": {
                "description": "The conditions Accepted, ResolvedRefs and Programmed.",
                "type": "array", "maxItems": 8, "items": condition(),
                "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["type"],
            },
        },
        "required": ["ancestorRef", "conditions", "controllerName"],
    })
}

fn condition() -> Value {
    json!({
        "type": "object",
        "properties": {
            "type": text("The name of the condition.", 316),
            "status": { "description": "Whether it holds.", "type": "string", "enum": ["True", "False", "Unknown"] },
            "reason": text("The reason as one word, for programs.", 1024),
            "message": text("The reason as a sentence, for people.", 32_768),
            "observedGeneration": {
                "description": "The generation of the object that the condition is about.",
                "type": "integer", "format": "int64", "minimum": 0,
            },
            "lastTransitionTime": { "description": "When its status last changed.", "type": "string", "format": "date-time" },
        },
        "required": ["lastTransitionTime", "message", "reason", "status", "type"],
    })
}

fn text(description: &str, max: usize) -> Value {
    json!({ "description": description, "type": "string", "maxLength": max })
}
