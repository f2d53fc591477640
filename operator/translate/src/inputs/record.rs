//! Records what limits and guards the listeners of a Gateway, so that it holds while the Gateway's class or parameters are invalid.
//!
//! The record is in the cluster, so that all replicas agree, also after a restart. It is on the ServiceAccount, which waits for no
//! rollout.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::kinds::parse;
use postern_api::types::{DataPlaneParameters, PosternParametersSpec};
use postern_config::HiddenClients;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

/// The annotation with the record: a spec of parameters in JSON, with the further field [`GUARDS`].
const ANNOTATION: &str = "postern.dev/listener-limits";
const GUARDS: &str = "guards";

/// What was last valid for a Gateway.
pub(crate) struct Record {
    /// Parameters with nothing but the limits on listeners.
    pub(crate) parameters: PosternParametersSpec,
    pub(crate) guards: GuardRecord,
}

/// What guards have to know about the pods and the Service of a Gateway.
#[derive(Debug, Default, Deserialize, Serialize)]
#[serde(rename_all = "camelCase", default)]
pub(crate) struct GuardRecord {
    /// The name of the GatewayClass.
    pub(crate) class: String,
    /// The namespace whose policies count for that class.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) policy_namespace: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) hidden_clients: Option<HiddenClients>,
    /// Whether only the class has decided how the pods find the client's address.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) has_addresses_of_class: bool,
}

impl Record {
    /// Reads the text that [`recorded`] has returned.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let mut fields: Map<String, Value> = serde_json::from_str(text).ok()?;
        let guards = fields.remove(GUARDS).and_then(|guards| parse(&guards).ok()).unwrap_or_default();
        Some(Self { parameters: parse(&fields.into()).ok()?, guards })
    }
}

/// Writes the record into the metadata of a ServiceAccount.
pub(crate) fn write(parameters: &PosternParametersSpec, guards: &GuardRecord, account: &mut ObjectMeta) {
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
        ("tls", parameters.tls.map(|tls| json!(tls))),
        (GUARDS, Some(json!(guards))),
    ];
    let spec =
        Map::from_iter(fields.into_iter().filter_map(|(field, value)| Some((field.to_owned(), value?))));
    account.annotations.get_or_insert_default().insert(ANNOTATION.into(), Value::Object(spec).to_string());
}

/// Returns the text of the record on a ServiceAccount, if it has one.
pub fn recorded(account: &ObjectMeta) -> Option<String> {
    account.annotations.as_ref()?.get(ANNOTATION).cloned()
}
