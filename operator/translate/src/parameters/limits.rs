//! What a GatewayClass limits besides the fields of parameters: the labels and annotations of Gateways, their external IPs, and
//! the listeners of ListenerSets.

use postern_api::kinds::parse;
use postern_api::types::{
    GatewayClass, GatewayInfrastructure, GatewaySpec, ListenerSetParameters, PosternParametersSpec,
    ProtocolType,
};
use postern_config::ObjectKey;
use serde_json::Value;

use super::{Found, GatewayParameters, KIND, locked, refuse};
use crate::inputs::Inputs;
use crate::refusal::{Reason, Refusal, one_of, quoted};

/// The entries of `locked` that name fields of the Gateway itself instead of parameters.
pub(super) const OF_GATEWAYS: [&str; 3] =
    ["infrastructure", "infrastructure.annotations", "infrastructure.labels"];
const EXTERNAL_IPS: &str = "service.externalIPs";

/// Merges the parameters of a class and of a Gateway of `namespace`, within the limits of the class. Fails as [`super::merged`]
/// does, and if the Gateway exceeds the limits.
pub(crate) fn merged_within_limits(
    inputs: &Inputs<'_>,
    namespace: &str,
    gateway: &GatewaySpec,
    below: Option<&PosternParametersSpec>,
    class: Option<Found<'_>>,
    own: Option<Found<'_>>,
) -> Result<GatewayParameters, Refusal> {
    let mut warnings = Vec::new();
    if let Some((class, infrastructure)) = class.as_ref().zip(gateway.infrastructure.as_ref()) {
        check_infrastructure(class.spec, infrastructure)?;
        warnings.extend(overridden_annotations(class.spec, infrastructure));
    }
    // Every node sends the traffic for an external IP to the Service that names it, even if another host owns the IP
    // (CVE-2020-8554). So only the namespace of the class's parameters may set one. Files that lack the class cannot be checked.
    let is_trusted = class.as_ref().is_some_and(|class| class.namespace == namespace)
        || inputs.get::<GatewayClass>(&ObjectKey::new("", &*gateway.gateway_class_name)).is_none();
    if !is_trusted && own.as_ref().is_some_and(|own| has_external_ips(own.spec)) {
        return Err(refuse(format!(
            "`spec.{EXTERNAL_IPS}` of {KIND} is allowed only for Gateways in the same namespace as the parameters of their \
             GatewayClass: remove it"
        )));
    }
    let mut merged = super::merged_over(below, class, own)?;
    let withheld = merged.spec.service.as_mut().filter(|_| !is_trusted).and_then(|it| it.external_ips.take());
    if withheld.is_some_and(|addresses| !addresses.is_empty()) {
        warnings.push(format!(
            "`{EXTERNAL_IPS}` of the GatewayClass is ignored, because it applies only to Gateways in the same namespace as \
             the parameters of the class"
        ));
    }
    Ok(GatewayParameters { warnings, ..merged })
}

fn has_external_ips(spec: &Value) -> bool {
    locked::value(spec, EXTERNAL_IPS).and_then(Value::as_array).is_some_and(|all| !all.is_empty())
}

/// Returns whether a class has locked a field such as `service.annotations`, or the one that contains it.
fn is_locked(class: &Value, field: &str) -> bool {
    let parent = field.split('.').next().unwrap_or(field);
    class["locked"].as_array().into_iter().flatten().any(|entry| entry == field || entry == parent)
}

fn check_infrastructure(class: &Value, infrastructure: &GatewayInfrastructure) -> Result<(), Refusal> {
    let GatewayInfrastructure { annotations, labels, .. } = infrastructure;
    let fields = [("infrastructure.annotations", annotations), ("infrastructure.labels", labels)];
    match fields.into_iter().find(|(field, entries)| !entries.is_empty() && is_locked(class, field)) {
        Some((field, _)) => Err(refuse(format!(
            "`spec.{field}` of the Gateway is locked by the {KIND} of its GatewayClass: remove it"
        ))),
        None => Ok(()),
    }
}

/// Returns a warning if a Gateway replaces annotations that its class has set and locked. In clouds, these decide what is public.
fn overridden_annotations(class: &Value, infrastructure: &GatewayInfrastructure) -> Option<String> {
    const FIELD: &str = "service.annotations";
    let of_class = locked::value(class, FIELD).filter(|_| is_locked(class, FIELD))?;
    let differs = |(key, value): &(&String, &String)| of_class.get(*key).is_some_and(|it| it != *value);
    let keys = Vec::from_iter(infrastructure.annotations.iter().filter(differs).map(|(key, _)| key));
    (!keys.is_empty()).then(|| {
        format!(
            "`infrastructure.annotations` overrides {} in the Service annotations that the GatewayClass has locked: remove \
             the override. To forbid such overrides, add `infrastructure` to `locked` in the parameters of the class",
            quoted(keys)
        )
    })
}

/// Returns what the parameters of a class say about ListenerSets.
pub(crate) fn of_listener_sets(class: &Found<'_>) -> Option<ListenerSetParameters> {
    parse(locked::value(class.spec, "listenerSets")?).ok()
}

/// Refuses a listener of a ListenerSet whose protocol or port the class does not allow.
pub(crate) fn listener_refusal(
    limits: &ListenerSetParameters,
    protocol: &ProtocolType,
    port: u16,
) -> Option<Refusal> {
    let message = |what: String, allowed: Vec<String>| {
        let fix = if allowed.is_empty() {
            "remove the listener".into()
        } else {
            format!("use {}", one_of(allowed))
        };
        format!("the GatewayClass does not allow {what} in ListenerSets: {fix}")
    };
    let protocol = protocol.to_string();
    if let Some(allowed) =
        limits.protocols.as_ref().filter(|all| !all.iter().any(|it| it.as_str() == protocol))
    {
        let allowed = allowed.iter().map(|it| it.as_str().into()).collect();
        return Some(
            Reason::UnsupportedProtocol.because(message(format!("the protocol {protocol}"), allowed)),
        );
    }
    let allowed = limits.ports.as_ref().filter(|all| !all.contains(&port.into()))?;
    let allowed = allowed.iter().map(ToString::to_string).collect();
    Some(Reason::PortUnavailable.because(message(format!("port {port}"), allowed)))
}
