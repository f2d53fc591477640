//! BackendPolicy: which policy decides each setting of a backend, and what is wrong with a policy.
//!
//! An invalid setting is left out, so that the backend inherits it or has its default. The policy's other settings hold.

mod balancing;
mod capacity;
mod health;
pub(crate) mod tls;
pub(super) mod values;

use std::collections::BTreeMap;

use postern_api::types::{
    BackendHttpVersion, BackendPolicy, BackendPolicySpec, BackendSetting, ObjectReference,
    UnverifiedTlsSettings,
};
use postern_config::{
    AppProtocol, BackendKey, BackendSettings, Fallback, Inherited, ObjectKey, Transport, inherit,
};

use self::health::CheckedBackend;
use super::{AttachedPolicy, Merge, Policy, Scope, effective};
use crate::filters::own::backend::FilterTls;
use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;
use crate::inputs::targets::ObjectKind;
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal};

impl Policy for BackendPolicy {
    type Object = Self;
    const TARGETS: &[ObjectKind] =
        &[ObjectKind::Service, ObjectKind::ServiceImport, ObjectKind::XBackend, ObjectKind::InferencePool];
    const COVERS_UDP: bool = true;
    const HAS_PORT_NUMBERS: bool = true;
    const MERGE: Merge = Merge::Settings;
}

/// Follows a reference for HTTP requests. The `protocol` of a BackendPolicy takes precedence over the backend's `appProtocol`.
pub(crate) fn resolve(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    reference: &ObjectReference,
) -> Result<(BackendKey, AppProtocol), Refusal> {
    resolve_filtered(inputs, from, reference, None)
}

/// Like [`resolve`], for a backendRef that may have a Backend filter.
pub(crate) fn resolve_filtered(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    reference: &ObjectReference,
    filter_tls: Option<&FilterTls>,
) -> Result<(BackendKey, AppProtocol), Refusal> {
    Ok(with_protocol(inputs, crate::backend::resolve_filtered(inputs, from, reference, filter_tls)?))
}

/// Replaces the protocol of a backend by that of its BackendPolicies, if they set one.
pub(crate) fn with_protocol(
    inputs: &Inputs<'_>,
    (key, own): (BackendKey, AppProtocol),
) -> (BackendKey, AppProtocol) {
    let policies = effective::<BackendPolicy>(inputs, &Scope::backend(inputs, &key));
    let protocol = inherited(&policies, BackendSetting::Protocol, protocol).map_or(own, |it| it.value);
    (key, protocol)
}

fn protocol(spec: &BackendPolicySpec) -> Option<AppProtocol> {
    spec.protocol.map(|version| match version {
        BackendHttpVersion::Http1 => AppProtocol::Http1,
        BackendHttpVersion::Http2 => AppProtocol::H2c,
    })
}

/// Returns the settings that BackendPolicies give a backend, if any. `fallback` is not included. For `tls` and `protocol`, the
/// result only names the deciding policy, in `origins`. A UDP port gets only `loadBalancing`, since the other settings are about
/// connections and requests.
pub(crate) fn settings(inputs: &Inputs<'_>, key: &BackendKey) -> Option<BackendSettings> {
    let policies = effective::<BackendPolicy>(inputs, &Scope::port(inputs, key));
    if policies.is_empty() {
        return None;
    }
    let mut decisions = Decisions { policies: &policies, origins: BTreeMap::new() };
    let mut settings = BackendSettings {
        load_balancing: decisions.decide(BackendSetting::LoadBalancing, |spec| {
            balancing::translate(spec.load_balancing.as_ref()?).ok()
        }),
        ..BackendSettings::default()
    };
    if key.port.transport == Transport::Tcp {
        let backend = CheckedBackend::new(inputs, key, decisions.decide(BackendSetting::Protocol, protocol));
        settings.health = decisions
            .decide(BackendSetting::Health, |spec| health::translate(spec.health.as_ref()?, &backend).ok());
        settings.limits =
            decisions.decide(BackendSetting::Limits, |spec| capacity::limits(spec.limits.as_ref()?).ok());
        settings.connection = decisions
            .decide(BackendSetting::Connection, |spec| capacity::connection(spec.connection.as_ref()?).ok());
    }
    settings.origins = decisions.origins;
    let tls = tls::decided(inputs, key);
    settings.origins.extend(tls.map(|(policy, _)| (name_of(BackendSetting::Tls).into(), policy.to_string())));
    (!settings.origins.is_empty()).then_some(settings)
}

/// Returns the `tls` setting that a backend inherits, with its policy. It is not validated, because an invalid one must not be left
/// out: the backend would get cleartext.
pub(crate) fn tls_setting<'i>(
    inputs: &'i Inputs<'_>,
    scope: &Scope<'_>,
) -> Option<(&'i ObjectKey, &'i UnverifiedTlsSettings)> {
    let policies = effective::<BackendPolicy>(inputs, scope);
    inherited(&policies, BackendSetting::Tls, |spec| spec.tls.as_ref()).map(|it| (it.policy, it.value))
}

/// Returns the policy that decides the `fallback` of a backend.
pub(crate) fn fallback_policy<'i>(inputs: &'i Inputs<'_>, key: &BackendKey) -> Option<&'i ObjectKey> {
    let policies = effective::<BackendPolicy>(inputs, &Scope::backend(inputs, key));
    inherited(&policies, BackendSetting::Fallback, |spec| spec.fallback.as_ref()).map(|found| found.policy)
}

/// Follows the `fallback` of a policy, if it has one. The policy is the referrer, so no ReferenceGrant for routes permits the
/// reference.
pub(crate) fn fallback(inputs: &Inputs<'_>, policy: &ObjectKey) -> Option<Result<Fallback, Refusal>> {
    let reference = inputs.get::<BackendPolicy>(policy)?.fallback.as_ref()?;
    let from = Referrer { kind: Kind::BackendPolicy, namespace: &policy.namespace };
    let reference: ObjectReference = reference.into();
    let found =
        match resolve(inputs, from, &reference) {
            Ok((backend, protocol)) => Ok(Fallback { backend, protocol, is_layer4_only: false }),
            Err(Refusal { reason: Reason::UnsupportedProtocol, .. }) => {
                crate::backend::resolve_layer4(inputs, from, &reference, Transport::Tcp).map(|backend| {
                    Fallback { backend, protocol: AppProtocol::default(), is_layer4_only: true }
                })
            }
            Err(refusal) => Err(refusal),
        };
    Some(
        found.map_err(|Refusal { reason, message }| {
            reason.because(format!("`fallback` is ignored. {message}"))
        }),
    )
}

/// Returns what is wrong with the settings of a policy.
pub(crate) fn refusal(inputs: &Inputs<'_>, policy: &ObjectKey) -> Option<Refusal> {
    let spec = inputs.get::<BackendPolicy>(policy)?;
    if let Some(why) = postern_api::unread::cause(&spec.unknown) {
        let message = format!(
            "its backends get no requests, because the policy may turn on TLS and cannot be read: {why}"
        );
        return Some(Reason::Invalid.because(message));
    }
    let invalid = checked_settings(spec).filter_map(|(setting, verdict)| {
        verdict.err().map(|why| format!("`{}` is ignored, because {why}", name_of(setting)))
    });
    let unknown =
        spec.unknown.keys().map(|field| format!("`{field}` is not supported and has no effect: remove it"));
    let tls = spec.tls.as_ref().and_then(|it| tls::translate(it).err());
    let tls = tls.map(|why| format!("backends with this `tls` get no requests, because {why}"));
    let messages: Vec<String> = tls.into_iter().chain(invalid).chain(unknown).collect();
    (!messages.is_empty()).then(|| Reason::Invalid.because(messages.join(". ")))
}

/// The policies that cover a backend, and which of them decided each setting so far.
struct Decisions<'p, 'i> {
    policies: &'p [AttachedPolicy<'i, BackendPolicy>],
    origins: BTreeMap<String, String>,
}

impl Decisions<'_, '_> {
    /// Returns the value of a setting from the policy that takes precedence, and records that policy in `origins`. `value` reads
    /// the setting from one policy, and returns `None` if it is unset or invalid.
    fn decide<T>(
        &mut self,
        setting: BackendSetting,
        value: impl Fn(&BackendPolicySpec) -> Option<T>,
    ) -> Option<T> {
        let Inherited { policy, value, .. } = inherited(self.policies, setting, value)?;
        self.origins.insert(name_of(setting).into(), policy.to_string());
        Some(value)
    }
}

/// Inherits one setting from policies in order of precedence. The levels are the whole target, and then its port.
fn inherited<'i, T>(
    policies: &[AttachedPolicy<'i, BackendPolicy>],
    setting: BackendSetting,
    value: impl Fn(&'i BackendPolicySpec) -> Option<T>,
) -> Option<Inherited<&'i ObjectKey, T>> {
    let levels = policies.chunk_by(|one, other| one.section == other.section).rev();
    let Inherited { policy, value, is_enforced } = inherit(levels, |policy| {
        let object: &'i BackendPolicy = policy.object;
        Some((value(&object.spec)?, object.spec.enforce.contains(&setting)))
    })?;
    Some(Inherited { policy: policy.key, value, is_enforced })
}

/// Returns the settings that a policy has, each with why it is invalid. `tls` always counts as valid, since it is never left out.
fn checked_settings(spec: &BackendPolicySpec) -> impl Iterator<Item = (BackendSetting, Result<(), String>)> {
    let any_backend = CheckedBackend::default();
    let verdicts = [
        (
            BackendSetting::LoadBalancing,
            spec.load_balancing.as_ref().map(|it| balancing::translate(it).map(drop)),
        ),
        (
            BackendSetting::Health,
            spec.health.as_ref().map(|it| health::translate(it, &any_backend).map(drop)),
        ),
        (BackendSetting::Limits, spec.limits.as_ref().map(|it| capacity::limits(it).map(drop))),
        (BackendSetting::Connection, spec.connection.as_ref().map(|it| capacity::connection(it).map(drop))),
        (BackendSetting::Tls, spec.tls.as_ref().map(|_| Ok(()))),
        (BackendSetting::Protocol, spec.protocol.map(|_| Ok(()))),
        (BackendSetting::Fallback, spec.fallback.as_ref().map(|_| Ok(()))),
    ];
    verdicts.into_iter().filter_map(|(setting, verdict)| Some((setting, verdict?)))
}

/// Returns the settings of a policy that take part in inheritance.
pub(crate) fn valid_settings(spec: &BackendPolicySpec) -> Vec<BackendSetting> {
    checked_settings(spec).filter(|(_, verdict)| verdict.is_ok()).map(|(setting, _)| setting).collect()
}

/// Returns the name of a setting in the API, which is also its key in [`BackendSettings::origins`].
pub(crate) fn name_of(setting: BackendSetting) -> &'static str {
    match setting {
        BackendSetting::LoadBalancing => "loadBalancing",
        BackendSetting::Health => "health",
        BackendSetting::Limits => "limits",
        BackendSetting::Connection => "connection",
        BackendSetting::Tls => "tls",
        BackendSetting::Protocol => "protocol",
        BackendSetting::Fallback => "fallback",
    }
}
