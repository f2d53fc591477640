//! Translates InferencePools: model servers, and the picker that chooses among them.

use std::collections::BTreeSet;
use std::sync::Arc;

use postern_api::types::{
    InferencePool, InferencePoolSpec, ObjectReference, PickerFailureMode, PickerReference, PodSelectorSpec,
    PoolProtocol,
};
use postern_config::{AppProtocol, Backend, BackendKey, BackendKind, ObjectKey, Picker, Transport};

use super::destination::{Destination, failing, pod_selector};
use super::services::{self, ServiceView};
use crate::inputs::grants::Referrer;
use crate::inputs::{Inputs, Memo};
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal, known, unsupported};
use crate::stage::{Context, OfObject};

/// The translated InferencePools, by name.
pub(crate) type Pools = Memo<ObjectKey, Pool>;

/// A translated InferencePool.
#[derive(Debug)]
pub(crate) struct Pool(pub(super) Destination);

impl OfObject for Pool {
    type Object = InferencePool;

    fn translate(Context { inputs, .. }: &Context<'_>, key: &ObjectKey, object: &Arc<InferencePool>) -> Self {
        let mut destination = Destination::default();
        let backend = check(&object.spec).and_then(|()| {
            destination.pod_selector = Some(pod_selector(inputs, object, "selector")?);
            let Some(wanted) = &object.spec.endpoint_picker_ref else { return Ok(Backend::default()) };
            let fails_open = wanted.failure_mode == Some(PickerFailureMode::FailOpen);
            Ok(match picker(inputs, &key.namespace, wanted) {
                Ok(backend) => Backend { picker: Some(Picker { backend, fails_open }), ..Backend::default() },
                Err(why) => {
                    let refusal = destination.unresolved.insert(without_picker(fails_open, &why));
                    if fails_open { Backend::default() } else { failing(refusal) }
                }
            })
        });
        Self(destination.with(backend))
    }
}

/// Returns whether a reference names an InferencePool.
pub(crate) fn is_named(reference: &ObjectReference) -> bool {
    Kind::InferencePool.is_named(&reference.group, &reference.kind)
}

/// Follows a backendRef to an InferencePool, and ignores its port. Whether the pool can be honored is in its own status.
pub(crate) fn resolve(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    reference: &ObjectReference,
) -> Result<(BackendKey, AppProtocol), Refusal> {
    let object = ObjectKey::new(reference.namespace.as_deref().unwrap_or(from.namespace), &*reference.name);
    inputs.permit(from, Kind::InferencePool, &object)?;
    let spec = inputs.get::<InferencePool>(&object).ok_or_else(|| {
        let why = inputs.why_absent::<InferencePool>(&object);
        Reason::BackendNotFound.because(format!("InferencePool `{object}` {why}"))
    })?;
    let port = spec.target_ports.first().and_then(|port| port.number).unwrap_or_default();
    Ok((
        BackendKey { kind: BackendKind::InferencePool, object, port: port.into(), filter: None },
        protocol(spec),
    ))
}

/// Returns the HTTP version that the servers of a pool speak.
pub(crate) fn protocol(spec: &InferencePoolSpec) -> AppProtocol {
    if spec.app_protocol == Some(PoolProtocol::H2c) { AppProtocol::H2c } else { AppProtocol::Http1 }
}

/// Returns whether the port of a picker says that it speaks cleartext. Pickers serve TLS by default.
pub(crate) fn is_cleartext(inputs: &Inputs<'_>, picker: &BackendKey) -> bool {
    let port =
        ServiceView::get(inputs, picker.kind, &picker.object).and_then(|service| service.port(picker.port));
    port.and_then(|port| port.app_protocol.as_deref()) == Some(PoolProtocol::H2c.as_str())
}

/// Returns the problem of a pool whose picker cannot be called, with what becomes of its requests.
pub(crate) fn without_picker(fails_open: bool, why: &str) -> Refusal {
    let effect = if fails_open { "the Gateway picks the endpoints" } else { "requests get 503" };
    Reason::InvalidExtensionRef.because(format!("`endpointPickerRef` cannot be used, so {effect}. {why}"))
}

/// Refuses unsupported settings, and unknown fields, which might be meant to protect requests.
fn check(spec: &InferencePoolSpec) -> Result<(), Refusal> {
    known("the pool", &spec.unknown)?;
    known("`selector`", &spec.selector.unknown)?;
    spec.target_ports.iter().try_for_each(|port| known("`targetPorts`", &port.unknown))?;
    spec.endpoint_picker_ref.iter().try_for_each(|picker| known("`endpointPickerRef`", &picker.unknown))?;
    if let Some(PoolProtocol::Unknown(name)) = &spec.app_protocol {
        let message = format!("the appProtocol {name} is not supported: use http or kubernetes.io/h2c");
        return Err(Reason::UnsupportedProtocol.because(message));
    }
    let ports = spec.pods().map(|(_, ports)| ports).unwrap_or_default();
    if ports.is_empty() || ports.contains(&0) || BTreeSet::from_iter(&ports).len() < ports.len() {
        return unsupported("`targetPorts` is invalid: list each port once, with its `number`");
    }
    Ok(())
}

/// Follows the reference to a picker. An error is a sentence with the fix.
fn picker(inputs: &Inputs<'_>, namespace: &str, wanted: &PickerReference) -> Result<BackendKey, String> {
    let PickerReference { group, kind, name, .. } = wanted;
    if !Kind::Service.is_named(group, kind) {
        return Err(format!("It has the kind `{kind}` and the group `{group}`: name a core Service"));
    }
    let service = ObjectKey::new(namespace, name.as_str());
    // The extension forbids an alias, which could send prompts to another namespace.
    if ServiceView::get(inputs, BackendKind::Service, &service).is_some_and(|found| found.is_alias()) {
        return Err(format!("Service `{service}` is of type ExternalName: name a Service with endpoints"));
    }
    let from = Referrer { kind: Kind::InferencePool, namespace };
    let (key, _) =
        services::resolve(inputs, from, &wanted.into(), Transport::Tcp).map_err(|why| why.message)?;
    Ok(key.into_picker())
}
