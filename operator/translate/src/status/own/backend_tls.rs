//! The stage that marks the Gateways for whose backends a BackendPolicy turns on TLS.
//!
//! Services have no status of ours. The mark tells an operator that may not read BackendPolicies that it must not serve without them.

use std::collections::BTreeSet;

use postern_api::types::{BackendPolicy, GatewayStatus};
use postern_config::ObjectKey;

use super::OwnStatuses;
use super::affected::add_condition;
use crate::conditions::BACKENDS_AFFECTED;
use crate::inputs::{Changes, Inputs};
use crate::stage::{Context, Stage};
use crate::status::marked::Marked;

/// The statuses of Gateways, with and without the condition `postern.dev/BackendPolicyAffected`.
#[derive(Debug, Default)]
pub(crate) struct BackendTlsMarks {
    affected: BTreeSet<ObjectKey>,
    statuses: Marked<ObjectKey, GatewayStatus>,
}

impl Stage for BackendTlsMarks {
    type Changed = ();

    fn run(&mut self, context: &mut Context<'_>) {
        let mut outdated = Vec::new();
        if !context.changed::<OwnStatuses<BackendPolicy>>().is_empty() {
            let affected = affected_gateways(context);
            outdated.extend(affected.symmetric_difference(&self.affected).cloned());
            self.affected = affected;
        }
        self.statuses.refresh(
            &mut context.translation.statuses.gateways,
            outdated.into_iter(),
            |key, status| {
                let mut status = self.affected.contains(key).then(|| status.clone())?;
                add_condition(
                    &mut status.conditions,
                    BACKENDS_AFFECTED,
                    "A BackendPolicy asks for TLS to a backend".into(),
                );
                Some(status)
            },
        );
    }

    fn is_affected(&self, _: &Inputs<'_>, _: &Changes) -> bool {
        // This stage depends only on the results of earlier stages.
        false
    }
}

/// Returns the Gateways for whose backends a BackendPolicy turns on TLS. Policies made from Ingresses, which no cluster has, do
/// not count.
fn affected_gateways(context: &Context<'_>) -> BTreeSet<ObjectKey> {
    let has_tls =
        |key: &ObjectKey| context.inputs.get::<BackendPolicy>(key).is_some_and(|spec| spec.tls.is_some());
    let policies = context.results::<OwnStatuses<BackendPolicy>>().tallies.iter();
    let with_tls = policies.filter(|(key, _)| !key.is_converted() && has_tls(key));
    with_tls.flat_map(|(_, findings)| findings.keys()).map(|(gateway, _)| gateway.clone()).collect()
}
