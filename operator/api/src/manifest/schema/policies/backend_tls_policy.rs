//! The schema of BackendTLSPolicy.

use crate::manifest::schema::pattern::{URI, WELL_KNOWN_AUTHORITIES};
use crate::manifest::schema::references::{hostname, local_object, policy_targets, precise_hostname};
use crate::manifest::schema::rules::{WithinField, violated};
use crate::manifest::schema::{Field, Schema, list, map, object, optional, required, string, string_enum};

pub(in crate::manifest::schema) fn spec() -> Schema {
    object([
        required("targetRefs", policy_targets()),
        required("validation", validation()),
        optional("options", map(string().max(4096)).max(16)),
    ])
}

/// The fields that say how the certificates of backends are validated.
pub(in crate::manifest::schema) fn validation_fields(authorities: Schema) -> [Field; 4] {
    [
        optional("caCertificateRefs", authorities),
        required("hostname", precise_hostname()),
        optional("subjectAltNames", list(subject_alt_name()).max(5)),
        optional("wellKnownCACertificates", string().min(1).max(253).pattern(&WELL_KNOWN_AUTHORITIES)),
    ]
}

fn validation() -> Schema {
    object(validation_fields(list(local_object()).max(8)))
        .rule("must not contain both CACertificateRefs and WellKnownCACertificates", |validation| {
            let references = !validation.items("caCertificateRefs").is_empty();
            violated(references && validation.has("wellKnownCACertificates"))
                .within("wellKnownCACertificates")
        })
        .hint("remove one of them")
        .rule("must specify either CACertificateRefs or WellKnownCACertificates", |validation| {
            let references = !validation.items("caCertificateRefs").is_empty();
            violated(!references && !validation.has("wellKnownCACertificates"))
        })
        .hint("reference a ConfigMap with the CA certificate in `ca.crt`, or use wellKnownCACertificates: System")
}

fn subject_alt_name() -> Schema {
    object([
        optional("hostname", hostname()),
        required("type", string_enum(&["Hostname", "URI"])),
        optional("uri", string().min(1).max(253).pattern(&URI)),
    ])
    .rule("SubjectAltName element must contain Hostname, if Type is set to Hostname", |name| {
        violated(name.text("type") == Some("Hostname") && !name.has("hostname"))
    })
    .rule("SubjectAltName element must not contain Hostname, if Type is not set to Hostname", |name| {
        violated(name.text("type") != Some("Hostname") && name.has("hostname")).within("hostname")
    })
    .rule("SubjectAltName element must contain URI, if Type is set to URI", |name| {
        violated(name.text("type") == Some("URI") && !name.has("uri"))
    })
    .rule("SubjectAltName element must not contain URI, if Type is not set to URI", |name| {
        violated(name.text("type") != Some("URI") && name.has("uri")).within("uri")
    })
}
