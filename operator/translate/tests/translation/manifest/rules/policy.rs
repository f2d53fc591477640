//! What breaks the rules of policies.

use super::Broken;

/// What a subjectAltName breaks.
macro_rules! name {
    ($name:literal, $field:literal, $message:literal) => {
        (
            concat!(
                "targetRefs: [{group: '', kind: Service, name: a}]\nvalidation:\n  hostname: a.example\n",
                "  wellKnownCACertificates: System\n  subjectAltNames:\n  - ",
                $name
            ),
            11,
            concat!("validation.subjectAltNames[0]", $field),
            $message,
        )
    };
}

/// Specs of BackendTLSPolicies.
pub const TLS_POLICIES: &[Broken] = &[
    (
        "validation: {hostname: a.example, wellKnownCACertificates: System}\ntargetRefs:\n- {group: '', kind: Service, name: a}\n- {group: '', kind: Service, name: a, sectionName: b}",
        9,
        "targetRefs[1]",
        "sectionName must be specified when targetRefs includes 2 or more references to the same target",
    ),
    (
        "validation: {hostname: a.example, wellKnownCACertificates: System}\ntargetRefs:\n- {group: '', kind: Service, name: a}\n- {group: '', kind: Service, name: a}",
        9,
        "targetRefs[1]",
        "sectionName must be unique when targetRefs includes 2 or more references to the same target",
    ),
    (
        "targetRefs: [{group: '', kind: Service, name: a}]\nvalidation:\n  hostname: a.example",
        7,
        "validation",
        "must specify either CACertificateRefs or WellKnownCACertificates",
    ),
    (
        "targetRefs: [{group: '', kind: Service, name: a}]\nvalidation:\n  hostname: a.example\n  caCertificateRefs: [{group: '', kind: ConfigMap, name: a}]\n  wellKnownCACertificates: System",
        10,
        "validation.wellKnownCACertificates",
        "must not contain both CACertificateRefs and WellKnownCACertificates",
    ),
    name!("{type: Hostname}", "", "SubjectAltName element must contain Hostname, if Type is set to Hostname"),
    name!(
        "{type: URI, uri: 'a://b', hostname: a}",
        ".hostname",
        "SubjectAltName element must not contain Hostname, if Type is not set to Hostname"
    ),
    name!("{type: URI}", "", "SubjectAltName element must contain URI, if Type is set to URI"),
    name!(
        "{type: Hostname, hostname: a, uri: 'a://b'}",
        ".uri",
        "SubjectAltName element must not contain URI, if Type is not set to URI"
    ),
];

pub const TRAFFIC_POLICIES: &[Broken] = &[
    (
        "targetRefs: [{group: '', kind: Service, name: a}]\nretryConstraint: {budget: {interval: 500ms}}",
        7,
        "retryConstraint.budget.interval",
        "interval cannot be greater than one hour or less than one second",
    ),
    (
        "targetRefs: [{group: '', kind: Service, name: a}]\nretryConstraint: {minRetryRate: {interval: 0s}}",
        7,
        "retryConstraint.minRetryRate.interval",
        "interval cannot be greater than one hour",
    ),
];
