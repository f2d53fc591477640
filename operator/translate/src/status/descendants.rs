//! The stage that writes the statuses of the Gateway API's policies and of XBackends, with the problems that each kind can have.

use postern_api::types::{BackendTlsPolicy, BackendTrafficPolicy, TelemetryPolicy, XBackend};
use postern_config::ObjectKey;

use super::ancestors;
use super::policies::{Problems, Statuses, status, statuses};
use crate::backend::x_backends::{Destination, Destinations};
use crate::gateway::Gateways;
use crate::inputs::{Changes, Dependency, Inputs};
use crate::kinds::Kind;
use crate::policy::backend_tls::TlsSettings;
use crate::policy::backend_traffic;
use crate::refusal::Reason;
use crate::stage::{Context, Stage};

/// The statuses of policies and XBackends, and the Services for the XBackends that are used. Each translation computes all of them.
#[derive(Debug, Default)]
pub(crate) struct DescendantStatuses {
    dependencies: Vec<Dependency>,
    statuses: Statuses,
}

impl Stage for DescendantStatuses {
    type Changed = ();

    fn run(&mut self, context: &mut Context<'_>) {
        let (statuses, dependencies) = context.inputs.record(|| all(context));
        self.dependencies = dependencies;
        let descendants = &mut context.translation.statuses.descendants;
        self.statuses
            .keys()
            .filter(|name| !statuses.contains_key(name))
            .for_each(|name| _ = descendants.remove(name));
        statuses.iter().for_each(|(name, status)| descendants.set(name, Some(status.clone())));
        self.statuses = statuses;
        if context.inputs.settings.is_in_cluster() {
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
    let has_status = |key: &ObjectKey| statuses.contains_key(&(Kind::XBackend, key.clone()));
    context.results::<Destinations>().iter().filter(move |(key, _)| has_status(key))
}

/// Returns the statuses of all kinds.
fn all(context: &Context<'_>) -> Statuses {
    let kinds = [
        statuses::<BackendTlsPolicy>(context, backend_tls),
        statuses::<BackendTrafficPolicy>(context, backend_traffic),
        statuses::<TelemetryPolicy>(context, telemetry),
        x_backends(context),
    ];
    kinds.into_iter().flatten().collect()
}

fn backend_tls(context: &Context<'_>, policy: &ObjectKey, _gateway: &ObjectKey) -> Problems {
    let setting = context.results::<TlsSettings>().get(&context.inputs, policy);
    Problems {
        refusal: setting.and_then(|setting| setting.tls.as_ref().err().cloned()),
        unresolved: setting.and_then(|setting| setting.authorities.refusal.clone()),
    }
}

fn backend_traffic(context: &Context<'_>, policy: &ObjectKey, _gateway: &ObjectKey) -> Problems {
    Problems { refusal: backend_traffic::refusal(&context.inputs, policy), unresolved: None }
}

/// Returns the problems of an XTelemetryPolicy at a Gateway. Only the winning policy is checked against its parameters.
fn telemetry(context: &Context<'_>, policy: &ObjectKey, gateway: &ObjectKey) -> Problems {
    let verdict =
        context.results::<Gateways>().peek(gateway).and_then(|it| it.as_ref()?.telemetry_policy.as_ref());
    let verdict = verdict.filter(|verdict| verdict.key == *policy);
    Problems {
        refusal: verdict.and_then(|verdict| verdict.refusal.clone()),
        unresolved: verdict.and_then(|verdict| verdict.unresolved.clone()),
    }
}

/// Returns the statuses of XBackends. Their ancestors are the Gateways that forward to them.
fn x_backends(context: &Context<'_>) -> Statuses {
    let inputs = &context.inputs;
    let statuses = inputs.all::<XBackend>().iter().filter_map(|(key, object)| {
        let ancestors = Some(ancestors::of_x_backend(context, key)).filter(|all| !all.is_empty())?;
        let destination = context.results::<Destinations>().get(inputs, key)?;
        let obstacle = context.obstacles.get(key).map(|why| Reason::Invalid.because(why));
        let problems = Problems {
            refusal: destination.refusal.clone().or(obstacle),
            unresolved: destination.unresolved.clone(),
        };
        let status =
            status(inputs, &object.metadata, ancestors, |_| problems.clone(), "the backend is valid");
        Some(((Kind::XBackend, key.clone()), status))
    });
    statuses.collect()
}
