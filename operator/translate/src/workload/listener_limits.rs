//! Records the parameters that limit listeners, so that the last valid ones hold while the parameters are invalid.
//!
//! The record is in the cluster, so that all replicas agree, also after a restart. It is on the ServiceAccount, which waits for no
//! rollout.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::kinds::parse;
use postern_api::types::{DataPlaneParameters, PosternParametersSpec};
use postern_config::ObjectKey;
use serde_json::{Map, Value, json};

use crate::inputs::Inputs;

/// The annotation that records the last valid limits on a Gateway's listeners, as a spec of parameters in JSON.
const ANNOTATION: &str = "postern.dev/listener-limits";

/// Returns the metadata of a ServiceAccount with the limits of these parameters.
pub(super) fn record(parameters: &PosternParametersSpec, mut account: ObjectMeta) -> ObjectMeta {
    let ports = parameters.data_plane.as_ref().map(|all| DataPlaneParameters {
        admin_port: all.admin_port,
        metrics_port: all.metrics_port,
        // HTTP/3 is recorded so that its UDP ports stay open: clients that have seen `Alt-Svc` rely on them.
        http3: all.http3,
        proxy_protocol: all.http3.and(all.proxy_protocol.clone()),
        ..DataPlaneParameters::default()
    });
    let ports = ports.filter(|ports| *ports != DataPlaneParameters::default());
    let on_nodes = parameters.daemon_set.as_ref().map(|on_nodes| match parameters.existing_service {
        Some(_) => json!({ "ports": on_nodes.ports }),
        None => json!({ "ports": on_nodes.ports() }),
    });
    let fields = [
        ("daemonSet", on_nodes),
        ("dataPlane", ports.map(|ports| json!(ports))),
        // `existingService` is recorded too. Without it, the Gateway's status would list the cluster IP of its own Service while
        // the parameters are invalid.
        (
            "existingService",
            parameters.existing_service.as_ref().and_then(|existing| serde_json::to_value(existing).ok()),
        ),
        ("listenerSets", parameters.listener_sets.as_ref().map(|limits| json!(limits))),
    ];
    let spec =
        Map::from_iter(fields.into_iter().filter_map(|(field, value)| Some((field.to_owned(), value?))));
    account.annotations.get_or_insert_default().insert(ANNOTATION.into(), Value::Object(spec).to_string());
    account
}

/// Returns the listener limits that are recorded on a ServiceAccount, if any.
pub fn recorded(account: &ObjectMeta) -> Option<String> {
    account.annotations.as_ref()?.get(ANNOTATION).cloned()
}

/// Returns parameters with nothing but the last valid limits of a Gateway; `None` if it has no readable record.
pub(crate) fn last_valid(inputs: &Inputs<'_>, gateway: &ObjectKey) -> Option<PosternParametersSpec> {
    parse(&serde_json::from_str(inputs.listener_limits(gateway)?).ok()?).ok()
}
