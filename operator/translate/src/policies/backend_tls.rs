//! BackendTLSPolicy: how to speak TLS with the backends of a Service, and whom to trust.

use postern_api::types::{
    BackendTlsPolicy, BackendTlsPolicySpec, BackendTlsValidation, Kind, Service, SubjectAltName,
    SubjectAltNameType,
};
use postern_config::{self as config, BackendKey, BackendTls, Hostname, ObjectKey};

use super::Attached;
use crate::authorities::{self, Authorities};
use crate::grants::Referrer;
use crate::inputs::{Inputs, Memo};
use crate::notes::Note;
use crate::refusal::{Reason, Refusal};

/// What all BackendTLSPolicies ask for.
pub(crate) type TlsSettings = Memo<ObjectKey, TlsSetting>;

/// What a BackendTLSPolicy asks for, wherever it is attached.
#[derive(Debug)]
pub(crate) struct TlsSetting {
    /// How to speak TLS. Where it cannot be honored, backends get no requests at all, and never clear text.
    pub(crate) tls: Result<BackendTls, Refusal>,
    /// The authorities that it names.
    pub(crate) authorities: Authorities,
    /// Remarks that have no place in a status.
    pub(crate) notes: Vec<Note>,
}

/// The BackendTLSPolicies of all Service ports.
pub(crate) struct BackendTlsPolicies<'a> {
    /// Those that decide.
    pub(crate) attached: Attached<'a>,
    /// What they ask for.
    pub(crate) settings: &'a TlsSettings,
}

impl<'a> BackendTlsPolicies<'a> {
    /// Returns what the policy asks for that decides for a Service port.
    pub(crate) fn of(&self, inputs: &Inputs<'_>, backend: &BackendKey) -> Option<&'a TlsSetting> {
        self.settings.get(inputs, self.attached.deciding(inputs, backend)?)
    }
}

/// Resolves what a policy asks for.
pub(crate) fn resolve(inputs: &Inputs<'_>, key: &ObjectKey, policy: &BackendTlsPolicy) -> TlsSetting {
    let from = Referrer { kind: BackendTlsPolicySpec::KIND, namespace: &key.namespace };
    let references = &policy.spec.validation.ca_certificate_refs;
    let authorities = authorities::resolve(inputs, from, references, Reason::InvalidKind);
    let tls = match unknown(&policy.spec) {
        Some(field) => invalid(format!("the field `{field}` is not known: remove it")),
        None => settings(&policy.spec.validation, &authorities),
    };
    TlsSetting { tls, authorities, notes: notes(inputs, key, &policy.spec) }
}

/// Returns how to speak TLS with backends whose certificates are validated like this.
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
            return invalid(
                "it has caCertificateRefs and wellKnownCACertificates: remove one of them".into(),
            );
        }
        (None, _) => authorities.require_one()?,
    }
    let hostname = match wanted.hostname.parse() {
        Ok(hostname @ Hostname::Exact(_)) => hostname,
        Ok(Hostname::Wildcard(_)) => {
            return invalid("the hostname of `validation` cannot be a wildcard: name one host".into());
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
        (kind, ..) => {
            invalid(format!("a subjectAltName of type {kind} needs the field of that name and no other"))
        }
    }
}

/// Returns the first field that we do not know: it may narrow what is trusted, or where.
fn unknown(spec: &BackendTlsPolicySpec) -> Option<&String> {
    let targets = spec.target_refs.iter().map(|target| &target.unknown);
    std::iter::once(&spec.unknown).chain(targets).find_map(|fields| fields.keys().next())
}

fn invalid<T>(message: String) -> Result<T, Refusal> {
    Err(Reason::Invalid.because(message))
}

/// Notes what has no effect. No status can say it: a policy without an effect on any Gateway has none.
fn notes(inputs: &Inputs<'_>, key: &ObjectKey, spec: &BackendTlsPolicySpec) -> Vec<Note> {
    let targets = spec.target_refs.iter().filter_map(|target| {
        let Some(name) = target.service() else {
            let (group, kind) = (&target.group, &target.kind);
            return Some(format!(
                "the target {kind} of group `{group}` has no effect: only core Services do"
            ));
        };
        let service = ObjectKey::new(&*key.namespace, name);
        inputs.get::<Service>(&service).is_none().then(|| {
            let hint = inputs.nearest::<Service>(&service);
            format!("the target Service `{service}` does not exist, so it has no effect{hint}")
        })
    });
    let options: Vec<&str> = spec.options.keys().map(String::as_str).collect();
    let options = (!options.is_empty()).then(|| format!("`options` have no effect: {}", options.join(", ")));
    let note = |message| Note { kind: BackendTlsPolicySpec::KIND, object: key.clone(), message };
    targets.chain(options).map(note).collect()
}
