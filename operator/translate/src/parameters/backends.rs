//! Special cases of the parameter `backends`: what the GatewayClass forbids, and what applies while a Gateway's parameters are
//! invalid.
//!
//! A Gateway with invalid parameters keeps serving. In a service mesh it reaches its backends only with
//! `backends.sendTo: ClusterIP`, so `backends` stays in force despite a mistake in another field.

use postern_api::types::{
    BackendParameters, Parameters, ParametersReference, PosternParametersSpec, UnverifiedTls,
};
use postern_config::ObjectKey;
use serde_json::json;

use super::{Found, check, merged, ours};
use crate::inputs::Inputs;

/// Returns the `backends` of the parameters that a Gateway refers to, merged over those of its class. Returns `None` if the Gateway's
/// have none, or if the field itself is malformed or locked.
pub(crate) fn despite_errors(
    inputs: &Inputs<'_>,
    namespace: &str,
    reference: &ParametersReference,
    class: Option<Found<'_>>,
) -> Option<BackendParameters> {
    ours(reference).ok()?;
    let whole = inputs.get::<Parameters>(&ObjectKey::new(namespace, &*reference.name))?;
    let spec = json!({ "backends": whole.get("backends")? });
    check(&spec).ok()?;
    merged(class, Some(Found { namespace: namespace.into(), spec: &spec })).ok()?.spec.backends
}

/// Returns whether parameters forbid TLS to backends whose certificates are not verified.
pub(super) fn forbids_unverified_tls(parameters: &Found<'_>) -> bool {
    parameters.spec.pointer("/backends/unverifiedTLS") == Some(&json!(UnverifiedTls::Forbid))
}

/// Forbids TLS to backends without certificate verification, whatever the parameters in `spec` say.
pub(super) fn forbid_unverified_tls(spec: &mut PosternParametersSpec) {
    spec.backends.get_or_insert_default().unverified_tls = Some(UnverifiedTls::Forbid);
}
