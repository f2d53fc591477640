//! Translates XTelemetryPolicies (GEP-4768). The oldest one of a Gateway applies, and its unset fields come from the parameters.

use std::sync::Arc;

use postern_api::types::{
    AttributeSourceType, PolicyMode, PolicyProvider, PolicyTracing, SpanAttribute, TelemetryPolicy,
    TelemetryPolicySpec, TracingParameters,
};
use postern_config::{AttributeSource, ObjectKey, Otlp, Tracing};
use serde_json::json;

use super::{provider, rate, settings};
use crate::backend;
use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;
use crate::inputs::targets::ObjectKind;
use crate::kinds::Kind;
use crate::parameters::GatewayParameters;
use crate::policy::{AttachedPolicy, Merge, Policy, Scope, effective};
use crate::refusal::{Reason, Refusal};

/// The most attributes that a policy may add. The API has no limit, and spans wait in memory.
const MAX_ATTRIBUTES: usize = 16;

impl Policy for TelemetryPolicy {
    type Object = Self;
    const TARGETS: &[ObjectKind] = &[ObjectKind::Gateway];
    const HAS_SECTIONS: bool = false;
    const MERGE: Merge = Merge::Exclusive;

    fn conflict(earlier: &AttachedPolicy<'_, Self>, _: &AttachedPolicy<'_, Self>) -> Option<Refusal> {
        let first = earlier.key;
        Some(Reason::Conflicted.because(format!(
            "XTelemetryPolicy `{first}` targets the same Gateway and takes precedence: remove one of them"
        )))
    }
}

/// The XTelemetryPolicy that applies to a Gateway, and its problems at that Gateway.
#[derive(Debug)]
pub(crate) struct Verdict {
    pub(crate) key: ObjectKey,
    policy: Arc<TelemetryPolicy>,
    /// Why the policy has no effect.
    pub(crate) refusal: Option<Refusal>,
    /// Why the policy's collector cannot be found.
    pub(crate) unresolved: Option<Refusal>,
}

/// Finds the XTelemetryPolicy that applies to a Gateway, if there is one, and checks it against the Gateway's parameters.
pub(super) fn judge(
    inputs: &Inputs<'_>,
    gateway: &ObjectKey,
    parameters: &GatewayParameters,
) -> Option<Verdict> {
    let policy = effective::<TelemetryPolicy>(inputs, &Scope::gateway(gateway)).pop()?;
    let refusal = invalid(&policy.object.spec, parameters).map(|why| Reason::Invalid.because(why));
    Some(Verdict { key: policy.key.clone(), policy: policy.object.clone(), refusal, unresolved: None })
}

/// Returns why a policy cannot be honored.
fn invalid(spec: &TelemetryPolicySpec, parameters: &GatewayParameters) -> Option<String> {
    if let Some(name) = unknown(spec) {
        return Some(format!("`{name}` is not known: remove it"));
    }
    let tracing = spec.tracing.as_ref().filter(|it| is_enabled(it.mode.as_ref()).is_some())?;
    if let Some(field) = parameters.locked(&json!({ "telemetry": { "tracing": tracing } })) {
        return Some(format!("`{field}` is locked by the parameters of the GatewayClass: remove it here"));
    }
    if tracing.attributes.as_ref().is_some_and(|all| all.len() > MAX_ATTRIBUTES) {
        return Some(format!("there are more than {MAX_ATTRIBUTES} `attributes`: remove some"));
    }
    let place = otlp(tracing.provider.as_ref()?).err()?;
    Some(format!(
        "`provider.headers[{place}]` is an invalid or reserved header and cannot be sent to a collector: remove it"
    ))
}

/// Returns the first unknown field or enum value, which may come from a newer API.
fn unknown(spec: &TelemetryPolicySpec) -> Option<&str> {
    let mut fields = vec![&spec.unknown];
    fields.extend(spec.target_refs.iter().map(|target| &target.unknown));
    let mut values = Vec::new();
    if let Some(PolicyTracing {
        mode, provider, parent_based_sampling: parent, attributes, unknown, ..
    }) = &spec.tracing
    {
        fields.push(unknown);
        fields.extend(provider.iter().map(|it| &it.unknown).chain(parent.iter().map(|it| &it.unknown)));
        fields.extend(attributes.iter().flatten().map(|it| &it.unknown));
        let modes = mode.iter().chain(parent.iter().flat_map(|it| &it.mode));
        values.extend(modes.filter(|mode| matches!(mode, PolicyMode::Unknown(_))).map(PolicyMode::as_str));
        values.extend(
            attributes.iter().flatten().filter(|it| source(it).is_none()).map(|it| it.source_type.as_str()),
        );
    }
    fields.into_iter().flat_map(|fields| fields.keys()).map(String::as_str).chain(values).next()
}

/// Returns whether a mode turns a feature on; `None` if the parameters decide.
fn is_enabled(mode: Option<&PolicyMode>) -> Option<bool> {
    mode.filter(|mode| **mode != PolicyMode::ImplementationDefault).map(|mode| *mode == PolicyMode::Enabled)
}

fn otlp(provider: &PolicyProvider) -> Result<Otlp, usize> {
    let headers = provider::headers(provider.headers.iter().flatten().map(|it| (&*it.name, &*it.value)))?;
    Ok(Otlp { is_http: false, headers })
}

fn source(attribute: &SpanAttribute) -> Option<AttributeSource> {
    match attribute.source_type {
        AttributeSourceType::Header => attribute.header_name.clone().map(AttributeSource::Header),
        AttributeSourceType::Literal => attribute.literal_value.clone().map(AttributeSource::Literal),
        AttributeSourceType::Attribute => attribute.attribute_key.clone().map(AttributeSource::Attribute),
        AttributeSourceType::Unknown(_) => None,
    }
}

impl Verdict {
    /// Returns whether the policy decides if requests are traced, in place of the parameters.
    pub(super) fn decides(&self) -> bool {
        self.refusal.is_none()
            && self.policy.spec.tracing.as_ref().is_some_and(|it| is_enabled(it.mode.as_ref()).is_some())
    }

    /// Returns the tracing settings of a policy that turns tracing on or off; `None` if tracing is off. Records a collector that
    /// cannot be found.
    pub(super) fn tracing(
        &mut self,
        inputs: &Inputs<'_>,
        gateway: &ObjectKey,
        below: &TracingParameters,
    ) -> Option<Tracing> {
        let wanted = self.policy.spec.tracing.as_ref().filter(|it| it.mode == Some(PolicyMode::Enabled))?;
        let provider = wanted.provider.as_ref()?;
        let from = Referrer { kind: Kind::TelemetryPolicy, namespace: &gateway.namespace };
        let found = backend::resolve(inputs, from, &provider.backend_ref);
        self.unresolved = found.as_ref().err().cloned();
        let below = TracingParameters {
            sampling_rate: wanted.sampling_rate.or(below.sampling_rate),
            ..below.clone()
        };
        let below = settings(gateway, found.ok()?.0, otlp(provider).ok()?, &below);
        let parent = wanted.parent_based_sampling.as_ref();
        Some(Tracing {
            ignores_parent: parent
                .and_then(|it| is_enabled(it.mode.as_ref()))
                .map_or(below.ignores_parent, |is| !is),
            of_sampled_parents: parent.and_then(|it| it.sampling_rate).map(rate),
            service_name: wanted.service_name.clone(),
            span_name: wanted.span_name.clone(),
            attributes: wanted
                .attributes
                .iter()
                .flatten()
                .filter_map(|it| Some((it.name.clone(), source(it)?)))
                .collect(),
            ..below
        })
    }
}
