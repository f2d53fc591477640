//! The CRD of `PosternParameters`, including the parts of its schema that Rust types cannot express.

use std::sync::LazyLock;

use kube_core::CustomResourceExt;
use schemars::{Schema, SchemaGenerator, json_schema};
use serde_json::{Value, json};

use super::PosternParameters;
use crate::pattern;

/// Returns the CustomResourceDefinition.
pub fn crd() -> Value {
    let mut crd = serde_json::to_value(PosternParameters::crd()).expect("a CRD is plain data");
    tidy(&mut crd);
    crd
}

/// Returns whether `spec` has a field, given by a path such as `service.type`.
pub fn has_parameter(path: &str) -> bool {
    static SPEC: LazyLock<Value> = LazyLock::new(|| {
        let mut crd = crd();
        crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"].take()
    });
    path.split('.').try_fold(&*SPEC, |schema, name| schema.get("properties")?.get(name)).is_some()
}

/// Rewrites what the schema generator expresses differently than Kubernetes' own CRDs.
pub(in crate::types) fn tidy(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            // The API server drops null fields, so nothing is nullable.
            fields.remove("nullable");
            // Kubernetes has no unsigned formats. Each such field has a range within that of `int32`.
            if let Some(format) = fields
                .get_mut("format")
                .filter(|it| ["uint8", "uint16", "uint32"].iter().any(|name| **it == *name))
            {
                *format = "int32".into();
            }
            if fields.contains_key("x-kubernetes-int-or-string") {
                fields.insert("anyOf".into(), json!([{ "type": "integer" }, { "type": "string" }]));
            }
            // Line breaks of doc comments have no meaning in descriptions.
            if let Some(Value::String(text)) = fields.get_mut("description") {
                *text = text.replace('\n', " ");
            }
            fields.values_mut().for_each(tidy);
        }
        Value::Array(items) => items.iter_mut().for_each(tidy),
        Value::Number(number) => {
            let whole = number.as_f64().filter(|number| number.fract() == 0.0);
            if let Some(whole) = whole {
                *number = (whole as i64).into();
            }
        }
        Value::Null | Value::Bool(_) | Value::String(_) => {}
    }
}

/// Returns the schema of a log level without the description of its type, which would replace that of the field.
pub(super) fn log_level(_: &mut SchemaGenerator) -> Schema {
    json_schema!({ "type": "string", "enum": ["Error", "Warn", "Info", "Debug"] })
}

/// Returns the schema of a duration, as routes have it.
pub(in crate::types) fn duration(_: &mut SchemaGenerator) -> Schema {
    json_schema!({ "type": "string", "maxLength": 28, "pattern": pattern::DURATION.text })
}

/// Returns the schema of a timeout that cannot be disabled.
pub(super) fn timeout(generator: &mut SchemaGenerator) -> Schema {
    let mut schema = duration(generator);
    let rule = json!({ "rule": "self.matches('[1-9]')", "message": "this timeout must be longer than 0s" });
    schema.insert("x-kubernetes-validations".into(), json!([rule]));
    schema
}

/// Returns the schema of labels.
pub(in crate::types) fn labels(_: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "type": "object",
        "maxProperties": 64,
        "additionalProperties": { "type": "string", "maxLength": 63, "pattern": pattern::LABEL_VALUE.text },
        "x-kubernetes-validations": [label_keys_rule()],
    })
}

/// Returns the schema of annotations.
pub(super) fn annotations(_: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "type": "object",
        "maxProperties": 64,
        "additionalProperties": { "type": "string", "maxLength": 4096 },
        "x-kubernetes-validations": [label_keys_rule()],
    })
}

/// Returns the schema of pod annotations, without those that would weaken the pods' security.
pub(super) fn pod_annotations(generator: &mut SchemaGenerator) -> Schema {
    let mut schema = annotations(generator);
    let protections = json!({
        "rule": "self.all(key, !key.startsWith('container.apparmor.security.beta.kubernetes.io/'))",
        "message": "AppArmor cannot be set here: pods run under the Pod Security Standard restricted",
    });
    schema.insert("x-kubernetes-validations".into(), json!([label_keys_rule(), protections]));
    schema
}

/// Returns the CEL rule for the keys of labels and annotations.
pub(crate) fn label_keys_rule() -> Value {
    // CEL strings need their backslashes doubled.
    let key = pattern::LABEL_KEY.text.replace('\\', r"\\");
    json!({
        "rule": format!("self.all(key, key.matches('{key}'))"),
        "message": "a key must be at most 63 letters, digits, '-', '_' and '.', with an optional domain and '/' in front",
    })
}

/// Returns the schema of quantities by resource name.
pub(super) fn quantities(generator: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "type": "object",
        "maxProperties": 8,
        "additionalProperties": quantity(generator),
    })
}

/// Returns the schema of a quantity.
pub(super) fn quantity(_: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "x-kubernetes-int-or-string": true,
        "minimum": 0,
        "pattern": pattern::AMOUNT.text,
    })
}

/// Returns the schema of a reference to a backend, as routes have it.
pub(super) fn backend(_: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "type": "object",
        "properties": {
            "group": {
                "description": "The API group: empty for a Service, and `gateway.networking.x-k8s.io` for an XBackend.",
                "type": "string", "default": "", "maxLength": 253,
                "pattern": pattern::GROUP.text,
            },
            "kind": {
                "description": "The kind of the backend, such as `Service` or `XBackend`.",
                "type": "string", "default": "Service", "minLength": 1, "maxLength": 63,
                "pattern": pattern::KIND.text,
            },
            "name": { "description": "The name of the backend.", "type": "string", "minLength": 1, "maxLength": 253 },
            "namespace": {
                "description": "The namespace of the backend. Default: the namespace of these parameters.",
                "type": "string", "minLength": 1, "maxLength": 63, "pattern": pattern::DNS_LABEL.text,
            },
            "port": {
                "description": "The port of the backend. It is required for a Service. Default: the port of the XBackend.",
                "type": "integer", "format": "int32", "minimum": 1, "maximum": 65535,
            },
        },
        "required": ["name"],
        "x-kubernetes-map-type": "atomic",
        "x-kubernetes-validations": [{
            "rule": "(size(self.group) == 0 && self.kind == 'Service') ? has(self.port) : true",
            "message": "Must have port for Service reference",
        }],
    })
}

/// Returns the schema of a fraction, as routes have it.
pub(super) fn fraction(_: &mut SchemaGenerator) -> Schema {
    json_schema!({
        "type": "object",
        "properties": {
            "numerator": {
                "description": "The numerator of the fraction. It cannot be greater than the denominator.",
                "type": "integer", "format": "int32", "minimum": 0,
            },
            "denominator": {
                "description": "The denominator of the fraction.",
                "type": "integer", "format": "int32", "minimum": 1, "default": 100,
            },
        },
        "required": ["numerator"],
        "x-kubernetes-map-type": "atomic",
        "x-kubernetes-validations": [{
            "rule": "self.numerator <= self.denominator",
            "message": "numerator must be less than or equal to denominator",
        }],
    })
}

/// Returns the schema of a mapping that is defined elsewhere.
pub(super) fn open_object(_: &mut SchemaGenerator) -> Schema {
    json_schema!({ "type": "object", "x-kubernetes-preserve-unknown-fields": true })
}

/// Returns the schema of a set of access log fields.
pub(super) fn access_log_fields(_: &mut SchemaGenerator) -> Schema {
    let items = json_schema!({ "type": "string", "enum": postern_config::ACCESS_LOG_FIELDS });
    json_schema!({ "type": "array", "items": items, "x-kubernetes-list-type": "set" })
}
