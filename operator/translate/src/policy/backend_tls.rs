//! BackendTLSPolicy: how to speak TLS with the backends of a Service, and whom to trust.

use std::sync::Arc;

use postern_api::types::{BackendTlsPolicy, BackendTlsPolicySpec};
use postern_config::{BackendTls, ObjectKey};

use super::{Merge, Policy, Scope, Unattached, effective, unattached};
use crate::backend;
use crate::inputs::grants::Referrer;
use crate::inputs::targets::ObjectKind;
use crate::inputs::{Inputs, Memo};
use crate::kinds::Kind;
use crate::notes::Note;
use crate::refusal::{Reason, Refusal, not_understood};
use crate::stage::{Context, OfObject};
use crate::tls::authorities;
use crate::tls::authorities::Authorities;
use crate::tls::options::{self, GROUPS};

/// The translated BackendTLSPolicies, by name.
pub(crate) type TlsSettings = Memo<ObjectKey, TlsSetting>;

impl OfObject for TlsSetting {
    type Object = BackendTlsPolicy;

    fn translate(context: &Context<'_>, key: &ObjectKey, policy: &Arc<BackendTlsPolicy>) -> Self {
        resolve(&context.inputs, key, policy)
    }

    fn notes(&self) -> &[Note] {
        &self.notes
    }
}

/// A translated BackendTLSPolicy, independent of where it is attached.
#[derive(Debug)]
pub(crate) struct TlsSetting {
    /// The TLS settings. If they cannot be honored, the backends get no requests at all, and never cleartext.
    pub(crate) tls: Result<BackendTls, Refusal>,
    /// The CAs that the policy names.
    pub(crate) authorities: Authorities,
    /// Warnings about the policy that no status can report.
    pub(crate) notes: Vec<Note>,
}

impl Policy for BackendTlsPolicy {
    type Object = Self;
    const TARGETS: &[ObjectKind] = &[ObjectKind::Service, ObjectKind::ServiceImport];
    const MERGE: Merge = Merge::Exclusive;
}

/// Returns the translated policy that applies to a Service port.
pub(crate) fn setting<'a>(context: &Context<'a>, port: &Scope<'_>) -> Option<&'a TlsSetting> {
    let policy = effective::<BackendTlsPolicy>(&context.inputs, port).pop()?;
    context.results::<TlsSettings>().get(&context.inputs, policy.key)
}

/// Translates a policy, and resolves its CAs.
fn resolve(inputs: &Inputs<'_>, key: &ObjectKey, policy: &BackendTlsPolicy) -> TlsSetting {
    let from = Referrer { kind: Kind::BackendTlsPolicy, namespace: &key.namespace };
    let references = &policy.spec.validation.ca_certificate_refs;
    let authorities = match references.first().filter(|_| key.is_converted()) {
        // In a policy that was made from an Ingress, the reference is to the Secret that the annotation `proxy-ssl-secret` names.
        Some(secret) => {
            authorities::of_secret(inputs, from, &ObjectKey::new(from.namespace, secret.name.as_str()), false)
        }
        None => authorities::resolve(inputs, from, references, Reason::InvalidKind),
    };
    let tls = match unknown(&policy.spec) {
        Some(message) => Err(Reason::Invalid.because(message)),
        None => backend::tls::settings(&policy.spec.validation, &authorities),
    };
    let mut warnings = Vec::new();
    let tls = tls.and_then(|tls| {
        let Some(value) = policy.spec.options.get(GROUPS) else { return Ok(tls) };
        let refuse = |(name, problem)| Reason::Invalid.because(format!("`{name}` in `options` {problem}"));
        Ok(BackendTls { groups: options::groups(value, &mut warnings).map_err(refuse)?, ..tls })
    });
    TlsSetting { tls, authorities, notes: notes(inputs, key, &policy.spec, warnings) }
}

/// Returns an error for the first unknown field or misspelled target. Ignoring it could trust more than the author meant.
fn unknown(spec: &BackendTlsPolicySpec) -> Option<String> {
    let targets = spec.target_refs.iter().map(|target| &target.unknown);
    std::iter::once(&spec.unknown).chain(targets).flat_map(not_understood).next().or_else(|| {
        let index = spec.target_refs.iter().position(|target| target.is_misspelled_service())?;
        Some(format!("`targetRefs[{index}]` names no Service: use `group: \"\"` and `kind: Service`"))
    })
}

/// Returns notes about targets and options without effect. A policy that affects no Gateway has no status to report them.
fn notes(
    inputs: &Inputs<'_>,
    key: &ObjectKey,
    spec: &BackendTlsPolicySpec,
    warnings: Vec<String>,
) -> Vec<Note> {
    let targets = unattached::<BackendTlsPolicy>(inputs, &key.namespace, &spec.target_refs);
    let options: Vec<&str> = spec.options.keys().map(String::as_str).filter(|name| *name != GROUPS).collect();
    let options = (!options.is_empty()).then(|| format!("`options` have no effect: {}", options.join(", ")));
    let note = |message| Note { kind: Kind::BackendTlsPolicy, object: key.clone(), message };
    targets.into_iter().map(Unattached::into_message).chain(options).chain(warnings).map(note).collect()
}
