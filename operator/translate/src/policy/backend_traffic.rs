//! XBackendTrafficPolicy: how many retries the backends of a Service get (GEP-3388), and whether clients stay on one of them
//! (GEP-1619).

use std::time::Duration;

use postern_api::durations;
use postern_api::types::{
    BackendTrafficPolicy, BackendTrafficPolicySpec, RequestRate, RetryBudgetDetails, RetryConstraint,
};
use postern_config::{Backend, ObjectKey, RetryBudget, SessionPersistence};

use super::{Merge, Policy, Scope, effective};
use crate::backend::session_persistence;
use crate::inputs::Inputs;
use crate::inputs::targets::ObjectKind;
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal};

impl Policy for BackendTrafficPolicy {
    type Object = Self;
    const TARGETS: &[ObjectKind] = &[ObjectKind::Service, ObjectKind::ServiceImport];
    const MERGE: Merge = Merge::Exclusive;
}

/// Adds the settings of the policy that decides for a Service port to its backend.
///
/// A limit on retries that cannot be honored permits none: it was written to protect the backend.
pub(crate) fn apply(inputs: &Inputs<'_>, port: &Scope<'_>, backend: Backend) -> Backend {
    let Some(policy) = effective::<BackendTrafficPolicy>(inputs, port).pop() else { return backend };
    let spec = &policy.object.spec;
    Backend {
        retry_budget: spec.retry_constraint.as_ref().map(|it| budget(it).unwrap_or(NO_RETRIES)),
        session_persistence: persistence(policy.key, spec).and_then(Result::ok),
        ..backend
    }
}

const NO_RETRIES: RetryBudget = RetryBudget {
    percent: 0,
    interval: Duration::from_secs(1),
    min_retries: 0,
    min_interval: Duration::from_secs(1),
};

/// Returns why a policy cannot be honored.
pub(crate) fn refusal(inputs: &Inputs<'_>, policy: &ObjectKey) -> Option<Refusal> {
    let spec = inputs.get::<BackendTrafficPolicy>(policy)?;
    let constraint = spec.retry_constraint.as_ref().and_then(|constraint| budget(constraint).err());
    constraint.or_else(|| persistence(policy, spec)?.err()).or_else(|| unknown(spec))
}

/// Returns an error for the first unknown field, which has no effect. The known fields still apply.
fn unknown(spec: &BackendTrafficPolicySpec) -> Option<Refusal> {
    let field = spec.unknown.keys().next()?;
    Some(Reason::Invalid.because(format!("`{field}` is not supported and has no effect: remove it")))
}

fn persistence(
    policy: &ObjectKey,
    spec: &BackendTrafficPolicySpec,
) -> Option<Result<SessionPersistence, Refusal>> {
    let name = format!("{}/{policy}", Kind::BackendTrafficPolicy);
    let translated = session_persistence::translate(spec.session_persistence.as_ref()?, &name);
    Some(translated.map_err(|refusal| Refusal { reason: Reason::Invalid, ..refusal }))
}

fn budget(constraint: &RetryConstraint) -> Result<RetryBudget, Refusal> {
    let RetryConstraint { budget, min_retry_rate, unknown } = constraint;
    let (no_budget, no_rate) = (RetryBudgetDetails::default(), RequestRate::default());
    let (budget, rate) = (budget.as_ref().unwrap_or(&no_budget), min_retry_rate.as_ref().unwrap_or(&no_rate));
    let mut fields = [unknown, &budget.unknown, &rate.unknown].into_iter().flat_map(|fields| fields.keys());
    if let Some(field) = fields.next() {
        return Err(Reason::Invalid
            .because(format!("the field `{field}` of `retryConstraint` is not known: remove it")));
    }
    Ok(RetryBudget {
        percent: budget.percent.unwrap_or(20),
        interval: interval("budget", &budget.interval, 10)?,
        min_retries: rate.count.unwrap_or(10),
        min_interval: interval("minRetryRate", &rate.interval, 1)?,
    })
}

fn interval(of: &str, text: &Option<String>, default: u64) -> Result<Duration, Refusal> {
    let Some(text) = text else { return Ok(Duration::from_secs(default)) };
    durations::parse(text).filter(|interval| !interval.is_zero()).ok_or_else(|| {
        Reason::Invalid.because(format!("`{of}.interval` is `{text}`: use a duration such as 10s or 1m30s"))
    })
}
