//! The status of policies and XBackends: one entry for each Gateway of ours at which they have an effect.

use std::collections::BTreeMap;
use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use postern_api::types::{
    AncestorStatus, BackendTlsPolicySpec, BackendTrafficPolicy, BackendTrafficPolicySpec, DescendantSpec,
    GROUP, GatewaySpec, Kind, Object, ParentReference, PolicyStatus, TelemetryPolicySpec, UnknownFields,
    XBackend, XBackendSpec,
};
use postern_config::{BackendKind, ObjectKey, SharedMap};

use crate::backend::x_backends::{Destination, Destinations};
use crate::conditions::{ConditionType, Conditions};
use crate::gateway;
use crate::gateway::Gateways;
use crate::inputs::{Changes, Dependency, Input, Inputs};
use crate::plan::backends::Policies;
use crate::policy::backend_tls::BackendTlsPolicies;
use crate::policy::backend_traffic::BackendTrafficPolicies;
use crate::policy::{Ancestors, Attached, backend_traffic};
use crate::refusal::{Reason, Refusal};
use crate::stage::{Context, Stage};
use crate::translation::Plan;

/// Statuses by kind and name.
type Statuses = BTreeMap<(&'static str, ObjectKey), Arc<PolicyStatus>>;

/// The statuses of policies and XBackends, and the Services for the XBackends that are used. Each translation computes all of them.
#[derive(Debug, Default)]
pub(crate) struct DescendantStatuses {
    dependencies: Vec<Dependency>,
}

impl Stage for DescendantStatuses {
    type Changed = ();

    fn run(&mut self, context: &mut Context<'_>) {
        let (statuses, dependencies) = context.inputs.record(|| all(context));
        self.dependencies = dependencies;
        context.translation.statuses.descendants = statuses;
        if context.inputs.settings.infrastructure.is_some() {
            let used = used_x_backends(context);
            context.translation.pod_selectors =
                used.filter_map(|(key, it)| Some((key.clone(), it.pod_selector.clone()?))).collect();
        }
    }

    fn is_affected(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool {
        changes.invalidate(&self.dependencies, inputs)
    }
}

/// Returns the XBackends that our Gateways forward to: only those have a status. [`DescendantStatuses`] has to have run.
pub(super) fn used_x_backends<'c>(
    context: &'c Context<'_>,
) -> impl Iterator<Item = (&'c ObjectKey, &'c Destination)> {
    let statuses = &context.translation.statuses.descendants;
    let has_status = |key: &ObjectKey| statuses.contains_key(&(XBackendSpec::KIND, key.clone()));
    context.results::<Destinations>().iter().filter(move |(key, _)| has_status(key))
}

/// Returns the statuses of all kinds.
fn all(context: &Context<'_>) -> Statuses {
    let (inputs, plans, policies) = (&context.inputs, &context.translation.plans, Policies::new(context));
    let mut all = backend_tls(inputs, &policies.tls, plans);
    all.extend(backend_traffic(inputs, &policies.traffic, plans));
    all.extend(telemetry(inputs, context.results::<Gateways>()));
    all.extend(x_backends(inputs, policies.destinations, plans, context.obstacles));
    all
}

/// What is wrong with a policy, whatever it is attached to.
#[derive(Default)]
struct Problems<'a> {
    /// Why it cannot be honored.
    refusal: Option<&'a Refusal>,
    /// Why a reference of it cannot be followed.
    unresolved: Option<&'a Refusal>,
}

/// Returns the statuses of BackendTLSPolicies.
fn backend_tls(
    inputs: &Inputs<'_>,
    policies: &BackendTlsPolicies<'_>,
    plans: &SharedMap<ObjectKey, Plan>,
) -> Statuses {
    of_kind::<BackendTlsPolicySpec>(inputs, &policies.attached, plans, |key| {
        let setting = policies.settings.get(inputs, key);
        Problems {
            refusal: setting.and_then(|setting| setting.tls.as_ref().err()),
            unresolved: setting.and_then(|setting| setting.authorities.refusal.as_ref()),
        }
    })
}

/// Returns the statuses of XBackendTrafficPolicies.
fn backend_traffic(
    inputs: &Inputs<'_>,
    policies: &BackendTrafficPolicies<'_>,
    plans: &SharedMap<ObjectKey, Plan>,
) -> Statuses {
    let refusals = inputs.all::<BackendTrafficPolicy>().keys();
    let refusals: BTreeMap<&ObjectKey, Refusal> =
        refusals.filter_map(|key| Some((key, backend_traffic::refusal(inputs, key)?))).collect();
    of_kind::<BackendTrafficPolicySpec>(inputs, &policies.0, plans, |key| Problems {
        refusal: refusals.get(key),
        unresolved: None,
    })
}

/// Returns the statuses of XTelemetryPolicies. Their ancestors are the Gateways that they target.
fn telemetry(inputs: &Inputs<'_>, gateways: &Gateways) -> Statuses {
    let mut all = Statuses::new();
    for (key, gateway) in gateway::ours(gateways) {
        for verdict in &gateway.telemetry_policies {
            let problems =
                Problems { refusal: verdict.refusal.as_ref(), unresolved: verdict.unresolved.as_ref() };
            let (controller, metadata) = (&inputs.settings.controller_name, &verdict.policy.metadata);
            let here =
                status(controller, metadata, &[(key, None)].into(), &problems, "the policy is honored");
            let whole = all.entry((TelemetryPolicySpec::KIND, verdict.key.clone())).or_default();
            Arc::make_mut(whole).ancestors.extend(here.ancestors);
        }
    }
    all
}

/// Returns the statuses of XBackends. Their ancestors are the Gateways that forward to them. `obstacles` are those of the snapshot.
fn x_backends(
    inputs: &Inputs<'_>,
    destinations: &Destinations,
    plans: &SharedMap<ObjectKey, Plan>,
    obstacles: &BTreeMap<ObjectKey, String>,
) -> Statuses {
    let mut ancestors: BTreeMap<&ObjectKey, Ancestors<'_>> = BTreeMap::new();
    let has_any = !inputs.all::<XBackend>().is_empty();
    for (gateway, plan) in plans.iter().take_while(|_| has_any) {
        // XBackends come last in the order of keys.
        let last = plan.config.backends.keys().rev().take_while(|key| key.kind == BackendKind::XBackend);
        last.for_each(|key| drop(ancestors.entry(&key.object).or_default().insert(gateway, None)));
    }
    let statuses = ancestors.into_iter().filter_map(|(key, ancestors)| {
        let (object, destination) = (inputs.object::<XBackend>(key)?, destinations.get(inputs, key)?);
        let obstacle = obstacles.get(key).map(|why| Reason::Invalid.because(why));
        let problems = Problems {
            refusal: destination.refusal.as_ref().or(obstacle.as_ref()),
            unresolved: destination.unresolved.as_ref(),
        };
        let status = status(
            &inputs.settings.controller_name,
            &object.metadata,
            &ancestors,
            &problems,
            "requests are sent to it",
        );
        Some(((XBackendSpec::KIND, key.clone()), Arc::new(status)))
    });
    statuses.collect()
}

/// Returns the statuses of the policies of one kind.
fn of_kind<'p, S: DescendantSpec>(
    inputs: &Inputs<'_>,
    attached: &Attached<'_>,
    plans: &SharedMap<ObjectKey, Plan>,
    problems: impl Fn(&ObjectKey) -> Problems<'p>,
) -> Statuses
where
    Object<S>: Input,
{
    let ancestors = attached.ancestors(inputs, plans);
    let statuses = ancestors.into_iter().filter_map(|(key, ancestors)| {
        let policy = inputs.object::<Object<S>>(key)?;
        let controller = &inputs.settings.controller_name;
        let problems = problems(key);
        let status = status(controller, &policy.metadata, &ancestors, &problems, "the policy is honored");
        Some(((S::KIND, key.clone()), Arc::new(status)))
    });
    statuses.collect()
}

fn status(
    controller: &str,
    metadata: &ObjectMeta,
    ancestors: &Ancestors<'_>,
    problems: &Problems<'_>,
    accepted: &str,
) -> PolicyStatus {
    let entry = |(gateway, not_attached): (&&ObjectKey, &Option<Refusal>)| {
        let refusal = not_attached.as_ref().or(problems.refusal);
        let conditions = Conditions::new(metadata)
            .unless(refusal, ConditionType::Accepted, Reason::Accepted, accepted)
            .unless(
                problems.unresolved,
                ConditionType::ResolvedRefs,
                Reason::ResolvedRefs,
                "all references are resolved",
            );
        AncestorStatus {
            ancestor_ref: gateway_reference(gateway),
            controller_name: controller.into(),
            conditions: conditions.sorted(),
        }
    };
    PolicyStatus { ancestors: ancestors.iter().map(entry).collect() }
}

fn gateway_reference(key: &ObjectKey) -> ParentReference {
    ParentReference {
        group: GROUP.into(),
        kind: GatewaySpec::KIND.into(),
        namespace: Some(key.namespace.clone()),
        name: key.name.clone(),
        section_name: None,
        port: None,
        unknown: UnknownFields::new(),
    }
}
