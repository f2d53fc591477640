//! The schema of XTelemetryPolicy.

use crate::manifest::schema::filters::header_value;
use crate::manifest::schema::pattern::{ATTRIBUTE_KEY, HEADER_VALUE, SPAN_NAME, TELEMETRY_NAME};
use crate::manifest::schema::references::{backend, fraction, header_name, local_object};
use crate::manifest::schema::rules::{WithinField, violated};
use crate::manifest::schema::{
    Field, RelativePath, Schema, list, object, optional, required, string, string_enum,
};
use crate::manifest::tree::Node;
use crate::types::X_GROUP;

pub(in crate::manifest::schema) fn spec() -> Schema {
    object([required("targetRefs", list(local_object()).min(1).max(16)), optional("tracing", tracing())])
        .rule("at least one of the fields in [tracing] must be set", |spec| violated(!spec.has("tracing")))
}

fn tracing() -> Schema {
    let parent = object([mode(), optional("samplingRate", fraction())])
        .rule("samplingRate can only be set when mode is Enabled", |it| needs_enabled(it, "samplingRate"));
    object([
        mode(),
        optional("provider", provider()),
        optional("samplingRate", fraction()),
        optional("parentBasedSampling", parent),
        optional("serviceName", string().min(1).max(253).pattern(&TELEMETRY_NAME)),
        optional("spanName", string().min(1).max(256).pattern(&SPAN_NAME)),
        optional("attributes", list(attribute()).keyed(&["name"])),
    ])
    .rule("provider is required when mode is Enabled, and must be empty otherwise", |it| {
        violated((it.text("mode") == Some("Enabled")) != it.has("provider"))
    })
    .rule("samplingRate can only be set when mode is Enabled", |it| needs_enabled(it, "samplingRate"))
    .rule("parentBasedSampling can only be set when mode is Enabled", |it| {
        needs_enabled(it, "parentBasedSampling")
    })
    .rule("serviceName can only be set when mode is Enabled", |it| needs_enabled(it, "serviceName"))
    .rule("spanName can only be set when mode is Enabled", |it| needs_enabled(it, "spanName"))
    .rule("attributes can only be set when mode is Enabled", |it| needs_enabled(it, "attributes"))
}

fn mode() -> Field {
    optional("mode", string_enum(&["Enabled", "Disabled", "ImplementationDefault"]))
        .default("ImplementationDefault")
}

fn needs_enabled(node: &Node, field: &'static str) -> Vec<RelativePath> {
    violated(node.has(field) && node.text("mode") != Some("Enabled")).within(field)
}

fn provider() -> Schema {
    let backend = backend().rule("Must not have port for Backend reference", |it| {
        violated(it.text("group") == Some(X_GROUP) && it.text("kind") == Some("XBackend") && it.has("port"))
    });
    let header =
        object([required("name", header_name()), required("value", header_value().pattern(&HEADER_VALUE))]);
    object([required("backendRef", backend), optional("headers", list(header).max(16).keyed(&["name"]))])
}

fn attribute() -> Schema {
    object([
        required("name", string().min(1).max(256).pattern(&TELEMETRY_NAME)),
        required("sourceType", string_enum(&["Header", "Literal", "Attribute"])),
        optional("headerName", header_name()),
        optional("literalValue", string().min(1).max(1024)),
        optional("attributeKey", string().min(1).max(256).pattern(&ATTRIBUTE_KEY)),
    ])
    .rule("headerName is required when sourceType is Header, and must be empty otherwise", |it| {
        unpaired(it, "Header", "headerName")
    })
    .rule("literalValue is required when sourceType is Literal, and must be empty otherwise", |it| {
        unpaired(it, "Literal", "literalValue")
    })
    .rule("attributeKey is required when sourceType is Attribute, and must be empty otherwise", |it| {
        unpaired(it, "Attribute", "attributeKey")
    })
}

fn unpaired(attribute: &Node, source: &str, field: &str) -> Vec<RelativePath> {
    violated((attribute.text("sourceType") == Some(source)) != attribute.has(field))
}
