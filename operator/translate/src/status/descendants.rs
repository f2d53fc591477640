//! The stage that writes the statuses of the Gateway API's policies, XBackends and InferencePools, with the problems of each kind.

use postern_api::types::{
    BackendTlsPolicy, BackendTrafficPolicy, InferencePool, Object, ObjectSpec, TelemetryPolicy, XBackend,
};
use postern_config::{Backend, BackendKind, LeafCheck, ObjectKey, Picker};

use super::ancestors;
use super::policies::{Problems, Statuses, status, statuses};
use crate::backend::destination::Destination;
use crate::backend::pools;
use crate::gateway::Gateways;
use crate::inputs::{Changes, Dependency, Inputs};
use crate::kinds::{ObjectRef, Objects};
use crate::plan::Plans;
use crate::policy::backend_tls::TlsSettings;
use crate::policy::backend_traffic;
use crate::refusal::Reason;
use crate::stage::{Context, Stage};

/// The statuses of policies and backends, and the Services for the backends that are used. Each translation computes all of them.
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
            let used = used_destinations(context);
            context.translation.pod_selectors =
                used.filter_map(|(name, it)| Some((name, it.pod_selector.clone()?))).collect();
        }
    }

    fn is_affected(&self, inputs: &Inputs<'_>, changes: &Changes) -> bool {
        changes.invalidate(&self.dependencies, inputs)
    }
}

/// Returns the XBackends and InferencePools that our Gateways forward to: only those have a status. [`DescendantStatuses`] has to
/// have run.
pub(super) fn used_destinations<'c>(
    context: &'c Context<'_>,
) -> impl Iterator<Item = (ObjectRef, &'c Destination)> {
    let statuses = &context.translation.statuses.descendants;
    let all = Destination::all(context).map(|(kind, key, destination)| ((kind, key.clone()), destination));
    all.filter(move |(name, _)| statuses.contains_key(name))
}

/// Returns the statuses of all kinds.
fn all(context: &Context<'_>) -> Statuses {
    let kinds = [
        statuses::<BackendTlsPolicy>(context, backend_tls),
        statuses::<BackendTrafficPolicy>(context, backend_traffic),
        statuses::<TelemetryPolicy>(context, telemetry),
        backends(context, context.inputs.all::<XBackend>()),
        backends(context, context.inputs.all::<InferencePool>()),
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

/// Returns the statuses of XBackends or InferencePools. Their ancestors are the Gateways that forward to them.
fn backends<S: ObjectSpec>(context: &Context<'_>, all: &Objects<Object<S>>) -> Statuses {
    let statuses = all.iter().filter_map(|(key, object)| {
        let (kind, name) = (S::KIND.as_backend()?, (S::KIND, key.clone()));
        let ancestors = Some(ancestors::of_backend(context, kind, key)).filter(|all| !all.is_empty())?;
        let destination = Destination::of(context, kind, key)?;
        let obstacle = context.obstacles.get(&name).map(|why| Reason::Invalid.because(why));
        let picker = |gateway: &ObjectKey| picker_at(context, kind, key, gateway);
        let problems = |gateway: &ObjectKey| Problems {
            refusal: destination.refusal.clone().or(obstacle.clone()),
            unresolved: destination.unresolved.clone().or_else(|| {
                let (picker, backend) = picker(gateway)?;
                Some(pools::without_picker(picker.fails_open, &backend.fault.as_ref()?.message))
            }),
        };
        let mut tls = ancestors.keys().filter_map(|gateway| picker(gateway)?.1.tls.as_ref());
        let accepted = match tls.any(|tls| tls.verify == Some(LeafCheck::None)) {
            true => "the backend is valid, but the certificate of its picker is unverified: give the picker's Service a BackendTLSPolicy",
            false => "the backend is valid",
        };
        Some((name, status(&context.inputs, &object.metadata, ancestors, problems, accepted)))
    });
    statuses.collect()
}

/// Returns the picker of a backend, as the data planes of a Gateway get it.
fn picker_at<'c>(
    context: &'c Context<'_>,
    kind: BackendKind,
    key: &ObjectKey,
    gateway: &ObjectKey,
) -> Option<(&'c Picker, &'c Backend)> {
    let config = &context.translation.plans.get(gateway)?.config;
    let picker =
        context.results::<Plans>().users(kind, key).into_iter().find_map(|(key, _)| config.picker(key))?;
    Some((picker, config.backends.get(&picker.backend)?))
}
