//! TLS with backends, from the `validation` that BackendTLSPolicies and XBackends have in common.

use postern_api::types::{BackendTlsValidation, SubjectAltName, SubjectAltNameType};
use postern_config::{self as config, BackendTls, Hostname};

use crate::refusal::{Refusal, invalid};
use crate::tls::authorities::Authorities;

/// Returns the TLS settings for backends whose certificates are validated as `wanted` says.
pub(crate) fn settings(
    wanted: &BackendTlsValidation,
    authorities: &Authorities,
) -> Result<BackendTls, Refusal> {
    let names = wanted.subject_alt_names.iter().map(|name| &name.unknown);
    let mut fields = std::iter::once(&wanted.unknown).chain(names);
    if let Some(field) = fields.find_map(|fields| fields.keys().next()) {
        return invalid(format!("the field `{field}` is not known: remove it"));
    }
    let system = wanted.well_known_ca_certificates.as_deref().filter(|name| !name.is_empty());
    match (system, wanted.ca_certificate_refs.is_empty()) {
        (Some("System"), true) => {}
        (Some(name), true) => {
            return invalid(format!("the wellKnownCACertificates `{name}` are not supported: use System"));
        }
        (Some(_), false) => {
            return invalid("it has caCertificateRefs and wellKnownCACertificates: remove one of them");
        }
        (None, _) => authorities.require_one()?,
    }
    let hostname = match wanted.hostname.parse() {
        Ok(hostname @ Hostname::Exact(_)) => hostname,
        Ok(Hostname::Wildcard(_)) => {
            return invalid("`validation.hostname` cannot be a wildcard: use an exact hostname");
        }
        Err(error) => return invalid(error.to_string()),
    };
    let subject_alt_names: Result<_, Refusal> =
        wanted.subject_alt_names.iter().map(subject_alt_name).collect();
    Ok(BackendTls {
        hostname,
        subject_alt_names: subject_alt_names?,
        authorities: authorities.keys(),
        client_certificate: None,
        verify: None,
        groups: Vec::new(),
    })
}

fn subject_alt_name(wanted: &SubjectAltName) -> Result<config::SubjectAltName, Refusal> {
    match (&wanted.kind, &wanted.hostname, &wanted.uri) {
        (SubjectAltNameType::Hostname, Some(name), None) => match name.parse() {
            Ok(name) => Ok(config::SubjectAltName::Hostname(name)),
            Err(error) => invalid(error.to_string()),
        },
        (SubjectAltNameType::Uri, None, Some(uri)) => Ok(config::SubjectAltName::Uri(uri.clone())),
        (SubjectAltNameType::Unknown(kind), ..) => {
            invalid(format!("the type `{kind}` of a subjectAltName is not supported: use Hostname or URI"))
        }
        (kind, ..) => invalid(format!(
            "a subjectAltName of type {kind} must set only the matching field: `hostname` for Hostname, `uri` for URI"
        )),
    }
}
