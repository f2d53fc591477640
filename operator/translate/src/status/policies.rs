//! The status of a policy of any kind: one entry for each Gateway of ours at which it has an effect (GEP-713).

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::types::{AncestorStatus, Condition, ParentReference, PolicyStatus};
use postern_config::ObjectKey;

use super::ancestors::{self, Ancestors};
use crate::conditions::Conditions;
use crate::inputs::{Input, Inputs};
use crate::kinds::ObjectRef;
use crate::policy::Policy;
use crate::refusal::Refusal;
use crate::stage::Context;

/// Statuses by kind and name.
pub(crate) type Statuses = BTreeMap<ObjectRef, Arc<PolicyStatus>>;

/// What is wrong with the content of a policy. Conflicts and missing sections are found for all kinds alike, and come first.
#[derive(Clone, Default)]
pub(crate) struct Problems {
    /// Why the policy cannot be honored.
    pub(crate) refusal: Option<Refusal>,
    /// Why a reference of the policy cannot be resolved.
    pub(crate) unresolved: Option<Refusal>,
}

/// Returns the statuses of the policies of a kind. `problems` gets the name of a policy and that of a Gateway that is its ancestor.
pub(crate) fn statuses<P: Policy>(
    context: &Context<'_>,
    problems: impl Fn(&Context<'_>, &ObjectKey, &ObjectKey) -> Problems,
) -> Statuses {
    let statuses = ancestors::of_policies::<P>(context).into_iter().filter_map(|(key, ancestors)| {
        let metadata = context.inputs.object::<P::Object>(key)?.metadata();
        let problems = |gateway: &ObjectKey| problems(context, key, gateway);
        let status = status(&context.inputs, metadata, ancestors, problems, "the policy is in effect");
        Some(((P::Object::KIND, key.clone()), status))
    });
    statuses.collect()
}

/// Returns the status of a policy or an XBackend. `accepted` is the message of a condition Accepted that is True.
pub(super) fn status(
    inputs: &Inputs<'_>,
    metadata: &ObjectMeta,
    ancestors: Ancestors<'_>,
    problems: impl Fn(&ObjectKey) -> Problems,
    accepted: &str,
) -> Arc<PolicyStatus> {
    let of_gateway = |(gateway, not_attached): (&ObjectKey, Option<Refusal>)| {
        let Problems { refusal, unresolved } = problems(gateway);
        let conditions = Conditions::new(metadata)
            .accepted(not_attached.or(refusal).as_ref(), accepted)
            .resolved(unresolved.as_ref());
        entry(inputs, ParentReference::to_gateway(gateway), conditions.sorted())
    };
    Arc::new(PolicyStatus { ancestors: ancestors.into_iter().map(of_gateway).collect() })
}

/// Returns our entry for an ancestor.
pub(super) fn entry(
    inputs: &Inputs<'_>,
    ancestor_ref: ParentReference,
    conditions: Vec<Condition>,
) -> AncestorStatus {
    AncestorStatus { ancestor_ref, controller_name: inputs.settings.controller_name.clone(), conditions }
}
