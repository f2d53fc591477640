//! Follows an ExternalName Service to the Service of the cluster that it names.
//!
//! The backend is the named Service itself, so its policies apply as they do to a direct reference.

use k8s_openapi::api::core::v1::ServicePort;
use postern_api::relations::service_named;
use postern_api::types::{BackendPolicy, BackendTlsPolicy};
use postern_config::{BackendKind, ObjectKey};

use super::{PROXY_V1, PROXY_V2, WSS};
use crate::inputs::Inputs;
use crate::inputs::targets::Target;
use crate::refusal::{Reason, Refusal};

/// Returns the Service that an alias (an ExternalName Service) names. Fails if `host` is not a Service of the cluster, or if a
/// policy asks for TLS with the alias: that policy would not apply, and requests could be sent in cleartext.
pub(super) fn follow(inputs: &Inputs<'_>, alias: &ObjectKey, host: &str) -> Result<ObjectKey, Refusal> {
    // A name outside the cluster's Services may resolve to anything, including backends that the route's author may not use.
    let named = service_named(host).ok_or_else(|| {
        Reason::InvalidKind.because(format!(
            "Service `{alias}` is of type ExternalName, and `{host}` is not a Service of the cluster: use an XBackend, or a name \
             of the form NAME.NAMESPACE.svc.cluster.local"
        ))
    })?;
    let target = Target { kind: BackendKind::Service.into(), key: alias.clone() };
    if !inputs.policies_of::<BackendTlsPolicy>(&target).is_empty()
        || inputs.policies_of::<BackendPolicy>(&target).iter().any(|(_, policy)| policy.spec.tls.is_some())
    {
        return Err(Reason::UnsupportedProtocol.because(format!(
            "Service `{alias}` is an alias, so the policy that turns on TLS for it cannot apply: attach that to Service `{named}`"
        )));
    }
    Ok(named)
}

/// Returns `port`, of the Service that an alias (an ExternalName Service) points to. If it has no `appProtocol`, it gets that of
/// the alias's port, which is how Knative asks for HTTP/2.
///
/// Fails if only the alias asks for TLS or the PROXY protocol, because those settings apply to all references to `port`.
pub(super) fn with_protocol(
    port: &ServicePort,
    of_alias: Option<&ServicePort>,
) -> Result<ServicePort, Refusal> {
    let (own, wanted) =
        (port.app_protocol.as_deref(), of_alias.and_then(|port| port.app_protocol.as_deref()));
    match wanted {
        Some(name @ (WSS | PROXY_V1 | PROXY_V2)) if own != wanted => Err(Reason::UnsupportedProtocol
            .because(format!("its appProtocol `{name}` cannot apply: set it on the Service that it names"))),
        _ => Ok(ServicePort { app_protocol: own.or(wanted).map(String::from), ..port.clone() }),
    }
}
