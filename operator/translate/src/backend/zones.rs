//! Tells the data planes of a Gateway which zones they are in.
//!
//! A pod cannot read the labels of its node. But the EndpointSlices of the Gateway's own Service have the zone of each data plane pod
//! from the moment that it has an address, whether it is ready or not.

use std::sync::Arc;

use postern_api::types::{BackendParameters, GatewaySpec, ZoneBalancing};
use postern_config::{BackendKind, Config, ObjectKey, PodZones};

use crate::inputs::Inputs;
use crate::workload;

/// Adds the zone of each data plane pod to the configuration, if the Gateway follows zone hints. Other Gateways get no zones, so
/// that their configurations do not change with their pods.
pub(crate) fn add_to(
    config: &mut Config,
    inputs: &Inputs<'_>,
    (key, spec): (&ObjectKey, &GatewaySpec),
    parameters: BackendParameters,
) {
    if parameters.zones != Some(ZoneBalancing::FollowHints) {
        return;
    }
    let usual = workload::name(&key.name, &spec.gateway_class_name);
    let service = ObjectKey::new(key.namespace.as_str(), inputs.workload_name(key).unwrap_or(usual.as_str()));
    let pods = inputs.endpoint_slices(BackendKind::Service, &service).flat_map(|slice| &slice.endpoints);
    let zones: PodZones =
        pods.filter_map(|pod| Some((pod.target_ref.as_ref()?.name.clone()?, pod.zone.clone()?))).collect();
    if !zones.is_empty() {
        config.zones.insert("pods".into(), Arc::new(zones));
    }
}
