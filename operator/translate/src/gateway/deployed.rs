//! The Kubernetes objects that run a Gateway's data plane, and the warnings about them.

use postern_api::types::{Gateway, GatewayClass, PosternParametersSpec};
use postern_config::{Config, ObjectKey};
use serde_json::Value;

use crate::inputs::Inputs;
use crate::kinds::Kind;
use crate::notes::Note;
use crate::refusal::{Reason, Refusal};
use crate::snapshot::Infrastructure;
use crate::workload::client_addresses::HiddenClients;
use crate::workload::{self, Workload, existing};

/// The workload that runs a Gateway, with the warnings about it. It is empty for a Gateway that is not accepted.
#[derive(Default)]
pub(super) struct Deployed {
    /// The Kubernetes objects that run the Gateway's pods; `None` without a cluster.
    pub(super) workload: Option<Workload>,
    pub(super) hidden_clients: Option<HiddenClients>,
    /// Warnings about existing Services that do not fit the Gateway's pods.
    pub(super) mismatches: Vec<String>,
    pub(super) notes: Vec<Note>,
}

impl Deployed {
    /// Makes the workload that serves `config`. `class` is the spec of the class's parameters alone.
    ///
    /// Fails if a patch cannot be applied, or if new pods would refuse the traffic of their existing Service.
    pub(super) fn new(
        inputs: &Inputs<'_>,
        (key, gateway): (&ObjectKey, &Gateway),
        class: Option<&Value>,
        parameters: &PosternParametersSpec,
        config: &Config,
    ) -> Result<Self, Refusal> {
        let workload_on = |given: &Infrastructure| {
            let name = inputs.workload_name(key);
            let workload = workload::of(inputs.settings, given, gateway, name, class, parameters, config);
            workload::patches::apply(workload, parameters.patches.as_ref())
        };
        let shared = existing::of_gateway(parameters, key);
        let service = shared.and_then(|shared| existing::service(inputs, shared));
        let Some(infrastructure) = &inputs.settings.infrastructure else {
            let predict = || {
                let class = ObjectKey::new("", &gateway.spec.gateway_class_name);
                let is_known = inputs.get::<GatewayClass>(&class).is_some()
                    || parameters.service.as_ref().is_some_and(|own| own.external_traffic_policy.is_some());
                HiddenClients::of(
                    &workload_on(&Infrastructure::default()).ok()?,
                    service,
                    parameters,
                    !is_known,
                )
            };
            let hidden_clients = inputs.settings.predicts_cluster.then(predict).flatten();
            return Ok(Self { hidden_clients, ..Self::default() });
        };
        let workload = workload_on(infrastructure).map_err(|why| {
            Reason::InvalidParameters.because(format!(
                "the parameters of the GatewayClass cannot be applied to this Gateway: {why}"
            ))
        })?;
        let mismatches =
            shared.map(|shared| existing::examine(inputs, shared, &workload, config)).transpose()?;
        let remarks = [
            workload::sidecar_conflict(&workload.deployment, parameters),
            workload::missing_request(parameters),
        ];
        let note = |message| Note { kind: Kind::Gateway, object: key.clone(), message };
        Ok(Self {
            hidden_clients: HiddenClients::of(&workload, service, parameters, false),
            mismatches: mismatches.unwrap_or_default(),
            notes: remarks.into_iter().flatten().map(note).collect(),
            workload: Some(workload),
        })
    }
}
