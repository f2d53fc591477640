//! The schemas of the references and names that several kinds share.

use serde_json::json;

use super::pattern::{DNS_LABEL, DNS_SUBDOMAIN, GROUP, HEADER_NAME, HOSTNAME, KIND, LABEL_VALUE};
use super::rules::{
    WithinField, distinct_parents, distinct_targets, unique_parents, unique_targets, violated,
};
use super::{Field, Schema, int32, list, map, object, optional, required, string};
use crate::types;

pub(super) fn group() -> Schema {
    string().max(253).pattern(&GROUP)
}

pub(super) fn kind() -> Schema {
    string().min(1).max(63).pattern(&KIND)
}

/// Returns the schema of an object name. The exact form depends on the kind.
pub(super) fn object_name() -> Schema {
    string().min(1).max(253)
}

pub(super) fn namespace() -> Schema {
    string().min(1).max(63).pattern(&DNS_LABEL)
}

pub(super) fn section_name() -> Schema {
    string().min(1).max(253).pattern(&DNS_SUBDOMAIN)
}

pub(super) fn port() -> Schema {
    int32().min(1).max(65535)
}

pub(super) fn hostname() -> Schema {
    string().min(1).max(253).pattern(&HOSTNAME)
}

/// Returns the schema of a host name without a wildcard.
pub(super) fn precise_hostname() -> Schema {
    string().min(1).max(253).pattern(&DNS_SUBDOMAIN)
}

/// Returns the schema of the name of a header, a query parameter or a cookie.
pub(super) fn header_name() -> Schema {
    string().min(1).max(256).pattern(&HEADER_NAME)
}

/// Returns the schema of the labels by which a backend selects pods.
pub(super) fn pod_labels() -> Schema {
    map(string().max(63).pattern(&LABEL_VALUE))
        .max(64)
        .rule("must have at least one label", |labels| violated(labels.entries().is_empty()))
}

/// Returns the schema of a reference to an object of the same namespace.
pub(super) fn local_object() -> Schema {
    object([required("group", group()), required("kind", kind()), required("name", object_name())])
}

/// Returns the schema of a reference to an object of any namespace and kind.
pub(super) fn any_object() -> Schema {
    object([
        required("group", group()),
        required("kind", kind()),
        required("name", object_name()),
        optional("namespace", namespace()),
    ])
}

pub(super) fn secret() -> Schema {
    object([
        optional("group", group()).default(""),
        optional("kind", kind()).default("Secret"),
        required("name", object_name()),
        optional("namespace", namespace()),
    ])
}

/// The fields of a reference to a backend.
pub(super) fn backend_fields() -> [Field; 5] {
    [
        optional("group", group()).default(""),
        optional("kind", kind()).default("Service"),
        required("name", object_name()),
        optional("namespace", namespace()),
        optional("port", port()),
    ]
}

/// Adds the validation rule that a reference to a Service must have a port.
pub(super) fn with_port_rule(schema: Schema) -> Schema {
    schema
        .rule("Must have port for Service reference", |backend| {
            let service = backend.text("group") == Some("") && backend.text("kind") == Some("Service");
            violated(service && !backend.has("port"))
        })
        .hint("add the port of the Service")
}

/// Returns the schema of a reference to a backend, without weight and filters.
pub(super) fn backend() -> Schema {
    with_port_rule(object(backend_fields()))
}

/// Returns the schema of a fraction, with `numerator` and `denominator`.
pub(super) fn fraction() -> Schema {
    object([required("numerator", int32().min(0)), optional("denominator", int32().min(1)).default(100)])
        .rule("numerator must be less than or equal to denominator", |fraction| {
            violated(fraction.integer("numerator") > fraction.integer("denominator")).within("numerator")
        })
}

/// Returns the schema of `parentRefs` of all routes.
pub(super) fn parents() -> Schema {
    let parent = object([
        optional("group", group()).default(types::GROUP),
        optional("kind", kind()).default("Gateway"),
        required("name", object_name()),
        optional("namespace", namespace()),
        optional("port", port()),
        optional("sectionName", section_name()),
    ]);
    list(parent)
        .max(32)
        .rule(
            "sectionName or port must be specified when parentRefs includes 2 or more references to the same parent",
            distinct_parents,
        )
        .rule(
            "sectionName or port must be unique when parentRefs includes 2 or more references to the same parent",
            unique_parents,
        )
        .hint("remove the second one, or give it another sectionName or port")
}

/// Returns the schema of `targetRefs` of policies for objects with sections.
pub(super) fn policy_targets() -> Schema {
    let target = object([
        required("group", group()),
        required("kind", kind()),
        required("name", object_name()),
        optional("sectionName", section_name()),
    ]);
    list(target)
        .min(1)
        .max(16)
        .rule(
            "sectionName must be specified when targetRefs includes 2 or more references to the same target",
            distinct_targets,
        )
        .rule(
            "sectionName must be unique when targetRefs includes 2 or more references to the same target",
            unique_targets,
        )
        .hint("remove the second one, or give it another sectionName")
}

/// Returns the field `namespaces` for the schema of a listener's routes or of a Gateway's ListenerSets.
pub(super) fn namespaces(from: &'static [&'static str], default: &str) -> Field {
    let requirement = object([
        required("key", string()),
        required("operator", string()),
        optional("values", list(string())),
    ]);
    let selector =
        object([optional("matchExpressions", list(requirement)), optional("matchLabels", map(string()))]);
    let namespaces =
        object([optional("from", super::string_enum(from)).default(default), optional("selector", selector)]);
    optional("namespaces", namespaces).default(json!({ "from": default }))
}
