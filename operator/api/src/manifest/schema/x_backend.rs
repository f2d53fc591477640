//! The schema of XBackend.

use serde_json::json;

use super::metadata::malformed_keys;
use super::policies::backend_tls_policy::validation_fields;
use super::references::{local_object, pod_labels, port, precise_hostname, secret};
use super::rules::{WithinField, violated};
use super::{Schema, list, object, optional, required, session, string_enum};
use crate::manifest::tree::Node;

pub(super) fn spec() -> Schema {
    let protocols = &["TCP", "HTTP", "HTTP2", "HTTP11", "H2C", "MCP", "GRPC", "WSS"];
    object([
        required("type", string_enum(&["ExternalHostname", "EndpointSelector"])),
        required("port", backend_port()),
        optional("externalHostname", external_hostname()),
        optional("endpointSelector", endpoint_selector()),
        optional("sessionPersistence", session::persistence()),
        optional("protocol", string_enum(protocols)),
        optional("tls", tls()).default(json!({ "mode": "None" })),
    ])
    .rule("externalHostname must be set when type is ExternalHostname and must be unset otherwise", |spec| {
        violated(is_unpaired(spec, "ExternalHostname", "externalHostname"))
    })
    .rule("endpointSelector must be set when type is EndpointSelector and must be unset otherwise", |spec| {
        violated(is_unpaired(spec, "EndpointSelector", "endpointSelector"))
    })
    .rule("tls must be disabled when protocol is H2C, use protocol HTTP2 for HTTP/2 with tls", |spec| {
        violated(spec.text("protocol") == Some("H2C") && has_tls(spec))
    })
    .rule("tls must be enabled when protocol is HTTP2, use protocol H2C for HTTP/2 without tls", |spec| {
        violated(spec.text("protocol") == Some("HTTP2") && !has_tls(spec))
    })
    .rule("tls must be enabled when protocol is WSS", |spec| {
        violated(spec.text("protocol") == Some("WSS") && !has_tls(spec))
    })
    .rule("sessionPersistence can only be set when type is EndpointSelector", |spec| {
        violated(spec.has("sessionPersistence") && spec.text("type") != Some("EndpointSelector"))
            .within("sessionPersistence")
    })
}

fn is_unpaired(spec: &Node, kind: &str, field: &str) -> bool {
    (spec.text("type") == Some(kind)) != spec.has(field)
}

fn has_tls(spec: &Node) -> bool {
    spec.field("tls").and_then(|tls| tls.text("mode")).is_some_and(|mode| mode != "None")
}

fn backend_port() -> Schema {
    object([optional("number", port())])
        .rule("must have a number", |port| violated(!port.has("number")))
        .hint("add the port to connect to")
}

fn external_hostname() -> Schema {
    let hostname = precise_hostname()
        .rule("hostname must not be an IP address or end with .cluster.local", |name| {
            violated(name.as_text().is_some_and(|name| name.ends_with(".cluster.local")))
        });
    object([required("hostname", hostname)])
}

fn endpoint_selector() -> Schema {
    let labels = pod_labels()
        .rule(
            "Label keys must be in the form of an optional DNS subdomain prefix not longer than 253 characters followed by a required name segment of up to 63 characters.",
            malformed_keys,
        );
    object([required("matchLabels", labels)])
}

fn tls() -> Schema {
    object([
        required("mode", string_enum(&["None", "ServerOnly", "ClientAndServer"])),
        optional("clientCertificateRef", secret()),
        optional("validation", validation()),
    ])
    .rule("clientCertificateRef must be set if and only if mode is ClientAndServer", |tls| {
        violated(is_mode(tls, "ClientAndServer") != tls.has("clientCertificateRef"))
    })
    .rule("validation must be set if and only if mode is either ClientAndServer or ServerOnly", |tls| {
        violated(is_mode(tls, "None") == tls.has("validation"))
    })
}

fn validation() -> Schema {
    object(validation_fields(list(local_object()).min(1).max(8)))
        .rule(
            "exactly one of the fields in [caCertificateRefs wellKnownCACertificates] must be set",
            |validation| {
                violated(validation.has("caCertificateRefs") == validation.has("wellKnownCACertificates"))
            },
        )
        .hint("reference a ConfigMap with the CA certificate in `ca.crt`, or use wellKnownCACertificates: System")
}

fn is_mode(tls: &Node, mode: &str) -> bool {
    tls.text("mode") == Some(mode)
}
