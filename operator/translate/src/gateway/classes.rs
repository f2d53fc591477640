//! Finds the GatewayClasses that name our controller, and with them the Gateways that we serve.

use std::collections::BTreeMap;
use std::sync::Arc;

use postern_api::types::{Gateway, GatewayClass, GatewayClassSpec, GatewaySpec, ParametersReference};
use postern_config::ObjectKey;

use crate::inputs::Inputs;
use crate::kinds::Kind;
use crate::notes::Note;
use crate::parameters::Found;
use crate::refusal::{Reason, Refusal};
use crate::releases;
use crate::snapshot::{Absence, Channel, Claim};
use crate::{parameters, workload};

/// The features that we support, as the conformance suite names them, in ascending order. A name is here when its test
/// passes: that of the suite, or our own where the suite has none.
const SUPPORTED_FEATURES: &[&str] = &[
    "BackendTLSPolicy",
    "BackendTLSPolicySANValidation",
    "ClusterTrustBundle",
    "GRPCRoute",
    "GRPCRouteNamedRouteRule",
    "GRPCRouteRequestHeaderModifier",
    "Gateway",
    "GatewayAddressEmpty",
    "GatewayAddressRoutability",
    "GatewayAddressRoutabilityCluster",
    "GatewayBackendClientCertificate",
    "GatewayFrontendClientCertificateValidation",
    "GatewayFrontendClientCertificateValidationInsecureFallback",
    "GatewayHTTPListenerIsolation",
    "GatewayHTTPSListenerDetectMisdirectedRequests",
    "GatewayInfrastructure",
    "GatewayListenerFilters",
    "GatewayPort8080",
    "GatewayRouteHostnameIntersectionPrecedence",
    "GatewayStaticAddresses",
    "HTTPRoute",
    "HTTPRoute303RedirectStatusCode",
    "HTTPRoute307RedirectStatusCode",
    "HTTPRoute308RedirectStatusCode",
    "HTTPRouteBackendProtocolH2C",
    "HTTPRouteBackendProtocolWebSocket",
    "HTTPRouteBackendRequestHeaderModification",
    "HTTPRouteBackendTimeout",
    "HTTPRouteBackendURLRewrite",
    "HTTPRouteCORS",
    "HTTPRouteDestinationPortMatching",
    "HTTPRouteExternalAuth",
    "HTTPRouteExternalAuthForwardBody",
    "HTTPRouteExternalAuthHTTP",
    "HTTPRouteHostRewrite",
    "HTTPRouteMethodMatching",
    "HTTPRouteNamedRouteRule",
    "HTTPRouteParentRefPort",
    "HTTPRoutePathRedirect",
    "HTTPRoutePathRewrite",
    "HTTPRoutePortRedirect",
    "HTTPRouteQueryParamMatching",
    "HTTPRouteRequestMirror",
    "HTTPRouteRequestMultipleMirrors",
    "HTTPRouteRequestPercentageMirror",
    "HTTPRouteRequestTimeout",
    "HTTPRouteResponseHeaderModification",
    "HTTPRouteRetryCodes",
    "HTTPRouteRetryConnectionError",
    "HTTPRouteSchemeRedirect",
    "ListenerSet",
    "ReferenceGrant",
    "TCPRoute",
    "TLSRoute",
    "TLSRouteModeMixed",
    "TLSRouteModeTerminate",
    "UDPRoute",
];

/// The supported features that need fields of Gateway API's experimental channel.
const EXPERIMENTAL_FEATURES: &[&str] = &[
    "ClusterTrustBundle",
    "GatewayAddressRoutability",
    "GatewayAddressRoutabilityCluster",
    "GatewayListenerFilters",
    "HTTPRouteExternalAuth",
    "HTTPRouteExternalAuthForwardBody",
    "HTTPRouteExternalAuthHTTP",
];

/// Returns the features that a cluster can use. A feature whose name begins with a kind needs that kind to be installed.
fn supported_features(channel: Channel, absent_kinds: &BTreeMap<Kind, Absence>) -> Vec<&'static str> {
    let is_possible = |name: &&str| {
        let has_fields = channel == Channel::Experimental || !EXPERIMENTAL_FEATURES.contains(name);
        has_fields && !absent_kinds.keys().any(|kind| name.starts_with(kind.as_str()))
    };
    SUPPORTED_FEATURES.iter().copied().filter(is_possible).collect()
}

/// The GatewayClasses that name our controller.
pub(crate) struct Classes<'a> {
    /// The classes by name, each with the reason if it is not accepted.
    pub(crate) ours: BTreeMap<&'a str, (&'a GatewayClass, Option<Refusal>)>,
    /// The `supportedFeatures` in the status of each class.
    pub(crate) features: Vec<&'static str>,
    /// Whether the CRDs of the Gateway API are of releases that we know; `None` without a cluster.
    pub(crate) version: Option<Result<(), Refusal>>,
    /// Warnings about GatewayClasses and their Gateways that no status can report.
    pub(crate) notes: Vec<Note>,
}

/// Finds the GatewayClasses that name our controller.
pub(crate) fn resolve<'a>(inputs: &Inputs<'a>) -> Classes<'a> {
    let features = supported_features(inputs.settings.channel, inputs.absent_kinds);
    let crds = inputs.settings.crds.as_ref();
    let version = crds.map(|crds| releases::refusal(crds).map_or(Ok(()), Err));
    let mut classes = Classes { ours: BTreeMap::new(), features, version, notes: missing_classes(inputs) };
    for (key, class) in inputs.all::<GatewayClass>() {
        if class.spec.controller_name == inputs.settings.controller_name {
            let reference = class.spec.parameters_ref.as_ref();
            let refusal = reference.and_then(|reference| checked_parameters(inputs, reference).err());
            classes.notes.extend(reference.filter(|_| refusal.is_none()).into_iter().flat_map(|it| {
                parameters::without_effect(inputs, it.namespace.as_deref().unwrap_or_default(), &it.name)
            }));
            classes.ours.insert(&key.name, (class, refusal));
        } else if inputs.settings.claim == Claim::OurAndMissingClasses && has_gateways(inputs, &key.name) {
            classes.notes.push(Note {
                kind: Kind::GatewayClass,
                object: key.clone(),
                message: format!(
                    "it belongs to the controller `{}`, so Postern ignores its Gateways: to treat them as its own, add \
                     `--adopt-class {}`",
                    class.spec.controller_name, key.name
                ),
            });
        }
    }
    classes
}

/// Returns whether a Gateway is ours.
pub(crate) fn claim(inputs: &Inputs<'_>, key: &ObjectKey, gateway: &GatewaySpec) -> bool {
    inputs.settings.claims(class(inputs, gateway)) || is_orphan(inputs, key, gateway)
}

/// Returns the parameters that a Gateway has from its class, if any. Fails where the class is missing or not accepted.
pub(crate) fn parameters<'a>(
    inputs: &Inputs<'a>,
    key: &ObjectKey,
    gateway: &GatewaySpec,
) -> Result<Option<Found<'a>>, Refusal> {
    let name = &gateway.gateway_class_name;
    if is_orphan(inputs, key, gateway) {
        let why = inputs.why_missing::<GatewayClass>(
            &ObjectKey::new("", name),
            "does not exist: create it, or change `gatewayClassName`",
        );
        return Err(Reason::Pending.because(format!(
            "GatewayClass `{name}` {why}. Until then the data planes of this Gateway \
             keep serving its listeners and routes, and their Deployment and Service stay as they are"
        )));
    }
    let class = our_class(inputs, gateway);
    let reference = class.and_then(|class| class.parameters_ref.as_ref());
    let parameters = reference.map(|reference| checked_parameters(inputs, reference)).transpose();
    parameters.map_err(|refusal| {
        Reason::InvalidParameters
            .because(format!("GatewayClass `{name}` is not accepted: {}", refusal.message))
    })
}

/// Returns the parameters that a class refers to. Fails if they are invalid, their patches included.
fn checked_parameters<'a>(
    inputs: &Inputs<'a>,
    reference: &ParametersReference,
) -> Result<Found<'a>, Refusal> {
    let found = parameters::of_class(inputs, reference)?;
    if found.spec.get("patches").is_some() {
        workload::patches::check(inputs.settings, &found.typed()).map_err(|why| {
            let key = ObjectKey::new(found.namespace.as_str(), reference.name.as_str());
            Reason::InvalidParameters
                .because(format!("{} `{key}` has an invalid patch: {why}", parameters::KIND))
        })?;
    }
    Ok(found)
}

/// Returns whether a Gateway has running pods but no class. Deleting or renaming a GatewayClass, or making it unreadable, must
/// not take down all its Gateways, so they keep being served until they name a class that exists.
fn is_orphan(inputs: &Inputs<'_>, key: &ObjectKey, gateway: &GatewaySpec) -> bool {
    // `is_orphan` is not needed where the settings serve every Gateway whose class is missing, as they do for files.
    inputs.settings.claim == Claim::OurClasses && class(inputs, gateway).is_none() && inputs.has_workload(key)
}

fn has_gateways(inputs: &Inputs<'_>, class: &str) -> bool {
    inputs.all::<Gateway>().values().any(|gateway| gateway.spec.gateway_class_name == class)
}

fn our_class<'a>(inputs: &Inputs<'a>, gateway: &GatewaySpec) -> Option<&'a GatewayClassSpec> {
    class(inputs, gateway).filter(|class| class.controller_name == inputs.settings.controller_name)
}

fn class<'a>(inputs: &Inputs<'a>, gateway: &GatewaySpec) -> Option<&'a GatewayClassSpec> {
    inputs.get::<GatewayClass>(&ObjectKey::new("", &*gateway.gateway_class_name))
}

/// Notes the Gateways whose class does not exist: no controller writes a status for them.
fn missing_classes(inputs: &Inputs<'_>) -> Vec<Note> {
    if inputs.settings.claim == Claim::OurAndMissingClasses {
        return Vec::new();
    }
    let is_left_alone = |(key, gateway): &(&ObjectKey, &Arc<Gateway>)| {
        class(inputs, &gateway.spec).is_none() && !inputs.has_workload(key)
    };
    let note = |(key, gateway): (&ObjectKey, &Arc<Gateway>)| {
        let class = ObjectKey::new("", &*gateway.spec.gateway_class_name);
        let (name, (why, hint)) = (&class.name, inputs.missing::<GatewayClass>(&class));
        let message = format!("GatewayClass `{name}` {why}, so no controller serves this Gateway{hint}");
        Note { kind: Kind::Gateway, object: key.clone(), message }
    };
    inputs.all::<Gateway>().iter().filter(is_left_alone).map(note).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn features_are_in_ascending_order_without_duplicates() {
        assert!(SUPPORTED_FEATURES.is_sorted_by(|a, b| a < b));
    }

    #[test]
    fn features_need_their_channel_and_their_kind() {
        let has = |channel, absent: &[Kind], feature| {
            let absent = absent.iter().map(|kind| (*kind, Absence::NotInstalled)).collect();
            supported_features(channel, &absent).contains(&feature)
        };
        assert!(has(Channel::Experimental, &[], "ClusterTrustBundle"));
        assert!(!has(Channel::Standard, &[], "ClusterTrustBundle"));
        assert!(!has(Channel::Experimental, &[Kind::ClusterTrustBundle], "ClusterTrustBundle"));
        assert!(has(Channel::Standard, &[Kind::ClusterTrustBundle, Kind::UdpRoute], "TCPRoute"));
        assert!(!has(Channel::Standard, &[Kind::TlsRoute], "TLSRouteModeTerminate"));
        assert!(!has(Channel::Standard, &[Kind::BackendTlsPolicy], "BackendTLSPolicySANValidation"));
    }
}
