//! What parameters mean where no pod runs a Gateway, as in `postern serve`, and notes about those that have no effect there.
//!
//! Fields that decide how requests are served always apply. Fields that describe a deployment apply only on request: manifests of
//! a cluster may require the PROXY protocol, which would lock out the clients on a laptop. The drop-in mode for ingress-nginx
//! counts as such a request, because its address lists and limits rely on these fields.

use postern_api::types::{ClientAddressSource, DataPlaneParameters, Parameters, PosternParametersSpec};
use postern_config::ObjectKey;

use super::fields::Trait;
use super::variables::{self, Variables};
use super::{KIND, locked};
use crate::inputs::Inputs;
use crate::kinds::Kind;
use crate::notes::Note;

/// The command that makes all fields of `dataPlane` apply.
const COMMAND: &str = "postern serve --all-parameters";
/// The field of `service` that `postern serve` enforces itself, with `--all-parameters`.
const SOURCE_RANGES: &str = "service.loadBalancerSourceRanges";
/// Kubernetes reads this annotation of a Service that has no `loadBalancerSourceRanges`.
pub const SOURCE_RANGES_ANNOTATION: &str = "service.beta.kubernetes.io/load-balancer-source-ranges";
/// The fields of `service` that decide where `postern serve --production` listens. Without that flag, all is on loopback.
const OF_ADDRESSES: [&str; 2] = ["service.type", "service.externalIPs"];

fn counts_all(inputs: &Inputs<'_>) -> bool {
    inputs.settings.all_parameters || inputs.settings.mode().configures_gateway
}

/// Returns whether the parameter fields that describe a deployment, such as `proxyProtocol`, apply.
pub(crate) fn is_deployed(inputs: &Inputs<'_>) -> bool {
    inputs.settings.is_in_cluster() || inputs.settings.predicts_cluster || counts_all(inputs)
}

/// Returns the environment variables for the data plane of a Gateway, with notes about fields that depend on ignored ones.
/// Returns nothing on a cluster, where pods have the variables.
pub(crate) fn variables(
    inputs: &Inputs<'_>,
    gateway: &ObjectKey,
    spec: &PosternParametersSpec,
) -> (Variables, Vec<Note>) {
    if inputs.settings.is_in_cluster() {
        return Default::default();
    }
    if counts_all(inputs) {
        return (variables::of(spec), Vec::new());
    }
    let all = spec.data_plane.clone().unwrap_or_default();
    let needs_proxies = all.client_address.as_ref().is_some_and(|it| match it.from {
        ClientAddressSource::Connection => false,
        ClientAddressSource::TrustedProxies | ClientAddressSource::Header => true,
        // With `trustedProxies` ignored, `hops` would trust every peer.
        ClientAddressSource::Hops => {
            all.trusted_proxies.as_ref().is_some_and(|networks| !networks.is_empty())
        }
    });
    let is_optional = all.proxy_protocol.as_ref().is_some_and(|it| it.optional == Some(true));
    let counted = DataPlaneParameters {
        access_log: None,
        connections: None,
        connections_per_client: None,
        drain_seconds: None,
        proxy_protocol: None,
        trusted_proxies: None,
        workers: None,
        client_address: all.client_address.clone().filter(|_| !needs_proxies),
        ..all
    };
    let dependent = [("clientAddress", needs_proxies), ("proxyProtocol.optional", is_optional)];
    // The fields in `dependent` get a note only in `serve`. Commands such as `postern route` do not ignore them.
    let ignored = dependent.into_iter().filter(|(_, is_set)| *is_set && !inputs.settings.predicts_cluster);
    let notes = ignored.map(|(field, _)| Note {
        kind: Kind::Gateway,
        object: gateway.clone(),
        message: format!(
            "`dataPlane.{field}` of its {KIND} needs `trustedProxies`, which is ignored here: use `{COMMAND}`"
        ),
    });
    let counted = PosternParametersSpec { data_plane: Some(counted), ..PosternParametersSpec::default() };
    (variables::of(&counted), notes.collect())
}

/// Notes the fields of an object that have no effect without a cluster.
pub(crate) fn without_effect(inputs: &Inputs<'_>, namespace: &str, name: &str) -> Vec<Note> {
    let object = ObjectKey::new(namespace, name);
    let spec = inputs.get::<Parameters>(&object).filter(|_| !inputs.settings.is_in_cluster());
    let Some(spec) = spec else { return Vec::new() };
    let present = |wanted: Trait| wanted.fields().filter(|field| locked::value(spec, field).is_some());
    let fields = spec.as_object().into_iter().flat_map(|fields| fields.keys()).map(String::as_str);
    let has_ranges = locked::value(spec, SOURCE_RANGES).is_some();
    let service = spec["service"].as_object().into_iter().flat_map(|fields| fields.keys());
    let mut of_service = Vec::from_iter(service.map(|field| format!("service.{field}")));
    let annotates_ranges = spec["service"]["annotations"].get(SOURCE_RANGES_ANNOTATION).is_some();
    let is_followed = |field: &str| {
        field == SOURCE_RANGES
            || OF_ADDRESSES.contains(&field)
            || field == "service.annotations" && annotates_ranges && inputs.settings.all_parameters
    };
    let is_split =
        has_ranges || inputs.settings.all_parameters && of_service.iter().any(|it| is_followed(it));
    of_service.retain(|field| is_split && !is_followed(field));
    let of_cluster = fields
        .filter(|field| !(Trait::WithoutCluster.is_of(field) || is_split && *field == "service"))
        .chain(of_service.iter().map(String::as_str))
        .chain(present(Trait::NeedsPods));
    let on_request = present(Trait::OfDeployment).filter(|_| !counts_all(inputs));
    // Commands such as `postern route` apply `trustedProxies` without `--all-parameters`.
    let on_request =
        on_request.filter(|field| !inputs.settings.predicts_cluster || *field != "dataPlane.trustedProxies");
    // `service.loadBalancerSourceRanges` applies only with `--all-parameters`, even in the drop-in mode for ingress-nginx.
    let on_request =
        on_request.chain((has_ranges && !inputs.settings.all_parameters).then_some(SOURCE_RANGES));
    let has_cpu = ["requests", "limits"]
        .iter()
        .any(|it| locked::value(spec, &format!("pod.resources.{it}.cpu")).is_some());
    let but = if has_cpu && counts_all(inputs) { ", but its CPU decides the number of workers" } else { "" };
    let note = |fields: Vec<&str>, when: String| {
        let verb = if fields.len() == 1 { "takes" } else { "take" };
        let message = format!("`{}` {verb} effect only {when}", fields.join("`, `"));
        (!fields.is_empty()).then(|| Note { kind: KIND, object: object.clone(), message })
    };
    let on_cluster = "in the pods and the Service that run a Gateway on a cluster";
    let notes = [
        note(of_cluster.collect(), format!("{on_cluster}{but}")),
        note(on_request.collect(), format!("on a cluster, and with `{COMMAND}`")),
    ];
    notes.into_iter().flatten().collect()
}
