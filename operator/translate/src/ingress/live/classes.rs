//! The IngressClasses that are ours, each with the Gateway that serves its Ingresses.

use postern_api::ingress::{UNKNOWN_GATEWAY, gateway_of, our_class};
use postern_api::types::{Gateway, Ingress, IngressClass, Namespace};
use postern_config::ObjectKey;

use super::paths::{HTTP, HTTPS};
use super::quotas;
use crate::inputs::Inputs;
use crate::inputs::namespaces::AllowedNamespaces;
use crate::installation;
use crate::refusal::{Reason, Refusal};

/// Returns the Gateway that serves an Ingress, or why none does; `None` if the Ingress is not ours.
pub(super) fn serving(
    inputs: &Inputs<'_>,
    key: &ObjectKey,
    ingress: &Ingress,
) -> Option<Result<ObjectKey, Refusal>> {
    let spec = ingress.spec.as_ref().filter(|_| inputs.settings.hosts.ingresses)?;
    let class = class(inputs, ingress)?;
    let name = class.metadata.name.as_deref().unwrap_or_default();
    let allows_catch_all =
        inputs.settings.annotations.as_ref().and_then(|settings| settings.of_class(name).allows_catch_all);
    if allows_catch_all == Some(false) && spec.default_backend.is_some() {
        let message =
            format!("IngressClass `{name}` serves no Ingress with a `defaultBackend`: use rules instead");
        return Some(Err(Reason::UnsupportedValue.because(message)));
    }
    Some(quotas::admit(inputs, key, ingress).and_then(|()| gateway(inputs, class)))
}

/// Returns the Gateway of an Ingress's class, whether or not it serves the Ingress.
pub(super) fn intended(inputs: &Inputs<'_>, ingress: &Ingress) -> Option<ObjectKey> {
    gateway(inputs, class(inputs, ingress)?).ok()
}

fn class<'a>(inputs: &Inputs<'a>, ingress: &Ingress) -> Option<&'a IngressClass> {
    our_class(|key| inputs.object::<IngressClass>(key), || inputs.all::<IngressClass>(), ingress)
}

/// Returns the Gateway that the parameters of a class name.
fn gateway(inputs: &Inputs<'_>, class: &IngressClass) -> Result<ObjectKey, Refusal> {
    let name = class.metadata.name.as_deref().unwrap_or_default();
    let Some(gateway) = gateway_of(class) else {
        return Err(Reason::InvalidParameters.because(format!(
            "IngressClass `{name}` names no Gateway: set `apiGroup`, `kind`, `name`, `namespace` and `scope: Namespace` in its `parameters`"
        )));
    };
    if gateway.namespace == UNKNOWN_GATEWAY {
        let message = format!(
            "its Gateway is unknown: correct IngressClass `{}`, or the reference to it",
            gateway.name
        );
        return Err(Reason::InvalidParameters.because(message));
    }
    if inputs.get::<Gateway>(&gateway).is_none() {
        let why = inputs.why_missing::<Gateway>(&gateway, "does not exist: create it");
        let message = format!("Gateway `{gateway}` of IngressClass `{name}` {why}");
        return Err(Reason::InvalidParameters.because(message));
    }
    installation::check_class(inputs, name, &gateway)?;
    Ok(gateway)
}

/// Returns whether a listener of a Gateway allows the Ingresses of a namespace.
pub(super) fn admits(inputs: &Inputs<'_>, gateway: &ObjectKey, namespace: &str) -> bool {
    let labels = || inputs.get::<Namespace>(&ObjectKey::new("", namespace))?.as_ref();
    let listeners = inputs.get::<Gateway>(gateway).into_iter().flat_map(|spec| &spec.listeners);
    listeners.filter(|listener| [HTTP, HTTPS].contains(&listener.port)).any(|listener| {
        let allowed = AllowedNamespaces::of_routes(listener.allowed_routes.as_ref(), &gateway.namespace);
        allowed.is_ok_and(|allowed| allowed.contain(namespace, labels))
    })
}
