//! The schemas of the fields whose Rust types do not express their constraints: mostly strings with a pattern, and lists of them.

use schemars::{Schema, SchemaGenerator, json_schema};
use serde_json::json;

use super::rules;
use crate::pattern::{self, Pattern};
pub(super) use crate::types::parameters::schema::{duration, labels};

macro_rules! schemas {
    ($($name:ident($generator:pat) = $schema:expr;)+) => {
        $(pub(super) fn $name($generator: &mut SchemaGenerator) -> Schema {
            $schema
        })+
    };
}

schemas! {
    group(_) = text(&pattern::GROUP, 253);
    kind(_) = text(&pattern::KIND, 63);
    namespace(_) = text(&pattern::DNS_LABEL, 63);
    object_name(_) = json_schema!({ "type": "string", "minLength": 1, "maxLength": 253 });
    data_key(_) = text(&pattern::DATA_KEY, 253);
    label_key(_) = text(&pattern::LABEL_KEY, 317);
    label_values(_) = list(text(&pattern::LABEL_VALUE, 63), 64);

    hostname(_) = text(&pattern::DNS_SUBDOMAIN, 253);
    hostnames(_) = with("minItems", 1, list(text(&pattern::HOSTNAME, 253), 16));
    authority(_) = text(&pattern::AUTHORITY, 259);
    request_target(_) = text(&pattern::REQUEST_TARGET, 1024);
    path_prefixes(_) = with("minItems", 1, list(text(&pattern::PATH_PREFIX, 1024), 16));
    location(_) = text(&pattern::LOCATION, 4096);
    sign_in_url(_) = text(&pattern::SIGN_IN_URL, 4096);
    auth_method(_) = json_schema!({ "type": "string", "enum": ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE"] });
    header_name(_) = text(&pattern::HEADER_NAME, 256);
    header_names(generator) = list(header_name(generator), 64);
    cookie_names(_) = list(text(&pattern::COOKIE_PATTERN, 256), 64);
    // A Content-Security-Policy can be longer than the 4096 characters of a route's header.
    header_text(_) = text(&pattern::HEADER_TEXT, 16_384);
    attribute(_) = text(&pattern::REQUEST_ATTRIBUTE, 512);
    attributes(generator) = list(attribute(generator), 16);
    media_type(_) = text(&pattern::MEDIA_TYPE, 256);
    media_ranges(_) = list(text(&pattern::MEDIA_RANGE, 256), 64);
    body(_) = json_schema!({ "type": "string", "maxLength": 65_536, "x-kubernetes-validations": [rules::BODY_SIZE] });

    statuses(_) = list(status_codes(&pattern::STATUS_RANGE, 100), 32);
    error_statuses(_) = with("minItems", 1, list(status_codes(&pattern::ERROR_STATUS_RANGE, 400), 32));
    redirect_status(_) = json_schema!({ "type": "integer", "enum": [301, 302, 303, 307, 308] });

    size(_) = json_schema!({ "x-kubernetes-int-or-string": true, "minimum": 0, "pattern": pattern::SIZE.text });
    share(_) = text(&pattern::SHARE, 4);
    timeout(generator) = with("x-kubernetes-validations", [rules::NOT_ZERO], duration(generator));
    networks(_) = list(json_schema!({ "type": "string", "minLength": 2, "maxLength": 49 }), 20_000);
    fingerprints(_) = list(text(&pattern::FINGERPRINT, 95), 256);
}

/// Returns the schema of `targetRefs`, whose items are as in the policies of the Gateway API.
pub(super) fn target_refs(generator: &mut SchemaGenerator) -> Schema {
    list(target(generator), 64)
}

/// Returns the schema of `targetRefs` for the kinds that can also target a GatewayClass.
pub(super) fn target_refs_with_classes(generator: &mut SchemaGenerator) -> Schema {
    let mut target =
        with("x-kubernetes-validations", [rules::EXEMPTION_OF_CLASS], target(generator)).to_value();
    target["properties"]["name"]["description"] =
        "The name of the target: a GatewayClass, or an object in the policy's own namespace.".into();
    target["properties"]["exemptNamespaces"] = json!({
        "description": "The namespaces whose Gateways a policy for a GatewayClass does not cover. Default: none.",
        "type": "object",
        "properties": { "matchLabels": {
            "description": "The labels, all of which a namespace must have.",
            "type": "object",
            "maxProperties": 16,
            "additionalProperties": text(&pattern::LABEL_VALUE, 63),
        } },
        "required": ["matchLabels"],
    });
    list(target, 64)
}

fn target(generator: &mut SchemaGenerator) -> Schema {
    let described = |description: &str, schema| with("description", description, schema);
    json_schema!({
        "type": "object",
        "properties": {
            "group": described("The API group of the target. It is empty for a Service.", group(generator)),
            "kind": described("The kind of the target.", kind(generator)),
            "name": described("The name of the target, in the policy's own namespace.", object_name(generator)),
            "sectionName": described(
                "The name of a listener, rule or port of the target. Default: the whole target.",
                text(&pattern::DNS_SUBDOMAIN, 253),
            ),
        },
        "required": ["group", "kind", "name"],
    })
}

fn text(pattern: &Pattern, max: usize) -> Schema {
    json_schema!({ "type": "string", "maxLength": max, "pattern": pattern.text })
}

fn list(items: impl serde::Serialize, max: usize) -> Schema {
    with("items", items, json_schema!({ "type": "array", "maxItems": max }))
}

/// Returns the schema of a status code from `min` on, or of a range of them.
fn status_codes(pattern: &Pattern, min: u16) -> Schema {
    json_schema!({ "x-kubernetes-int-or-string": true, "minimum": min, "maximum": 599, "pattern": pattern.text })
}

fn with(keyword: &str, value: impl serde::Serialize, mut schema: Schema) -> Schema {
    schema.insert(keyword.into(), json!(value));
    schema
}
