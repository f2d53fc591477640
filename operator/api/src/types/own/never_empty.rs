//! The fields whose absence removes protection. For them, a key without a value must not be treated as absent.
//!
//! In YAML, `addresses:` with nothing below it is null. An API server drops such a field unless its CRD makes it nullable.

use crate::kind::Kind;

/// Returns the fields of a kind that must not be empty, as paths below `spec` without indexes.
pub(crate) fn fields(kind: Kind) -> &'static [&'static str] {
    match kind {
        Kind::AccessPolicy => &[
            "addresses",
            "addresses.allow",
            "authentication",
            "authentication.anyOf.clientCertificate.secretRef",
            "authentication.anyOf.clientCertificate.subjectPattern",
            "authentication.anyOf.jwt.audiences",
            "authentication.anyOf.jwt.types",
            "authorization",
            "authorization.allow",
            "authorization.allow.addresses",
            "authorization.allow.claims",
            "authorization.allow.headers",
            "authorization.allow.methods",
            "authorization.allow.paths",
            "csrf",
            "exempt.headers",
            "exempt.hostnames",
            "exempt.method",
            "exempt.path",
            "exempt.queryParams",
            "external",
        ],
        Kind::BackendPolicy => &["tls"],
        Kind::OwnFilter => &["backend.tls", "claims.jwt.audiences", "claims.jwt.types"],
        Kind::TrafficPolicy => &["cache", "cache.maxObject", "modelRouting", "requestBody"],
        _ => &[],
    }
}

/// Marks the fields that must have a value as nullable in the OpenAPI schema of `spec`. The API server then keeps a null instead
/// of dropping the field, so that Postern can detect the mistake.
pub(crate) fn make_nullable(kind: Kind, spec: &mut serde_json::Value) {
    for field in fields(kind) {
        let schema = field.split('.').fold(&mut *spec, |schema, name| {
            let mapping = if schema["type"] == "array" { &mut schema["items"] } else { schema };
            &mut mapping["properties"][name]
        });
        schema["nullable"] = true.into();
    }
}
