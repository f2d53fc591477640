//! The schema of InferencePool.

use super::references::{group, kind, object_name, pod_labels, port};
use super::rules::{duplicates, violated};
use super::{Schema, list, object, optional, required, string_enum};

pub(super) fn spec() -> Schema {
    let ports = list(numbered_port()).min(1).max(8).rule("port number must be unique", |ports| {
        duplicates(ports, |one, other| one.integer("number") == other.integer("number"))
    });
    object([
        required("selector", object([required("matchLabels", pod_labels())])),
        required("targetPorts", ports),
        optional("appProtocol", string_enum(&["http", "kubernetes.io/h2c"])).default("http"),
        optional("endpointPickerRef", picker()),
    ])
}

fn numbered_port() -> Schema {
    object([required("number", port())])
}

fn picker() -> Schema {
    object([
        optional("group", group()).default(""),
        optional("kind", kind()).default("Service"),
        required("name", object_name()),
        optional("port", numbered_port()),
        optional("failureMode", string_enum(&["FailOpen", "FailClose"])).default("FailClose"),
    ])
    .rule("port is required when kind is 'Service' or unspecified (defaults to 'Service')", |picker| {
        violated(picker.text("kind") == Some("Service") && !picker.has("port"))
    })
    .hint("add the port of the Service, as in `port: {number: 9002}`")
}
