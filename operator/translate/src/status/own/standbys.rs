//! Reports the `fallback` backends of BackendPolicies that exist, but get no traffic of a target.

use super::findings::{Finding, Findings};
use crate::backend::{self, services::ServiceView};
use crate::inputs::targets::Target;
use crate::plan::{Plans, Standby, StandbyFlaw};
use crate::stage::Context;

/// Adds findings about the `fallback` of each port of a target.
pub(super) fn examine(context: &Context<'_>, target: &Target, findings: &mut Findings) {
    let Some(kind) = target.kind.backend() else { return };
    let plans = context.results::<Plans>();
    for (port, gateways) in plans.users(kind, &target.key) {
        let Some(standby) = Standby::of(context, port) else { continue };
        let declared =
            ServiceView::get(&context.inputs, kind, &port.object).and_then(|service| service.port(port.port));
        let may_get_http = declared.is_none_or(|declared| backend::protocol(declared).is_ok());
        for gateway in gateways {
            findings.record(
                standby.policy,
                gateway,
                finding(&standby, plans.is_only_standby(gateway, port), may_get_http),
            );
        }
    }
}

/// Returns the finding about a `fallback` backend. The messages do not name the target, because a policy may select thousands.
fn finding(standby: &Standby<'_>, is_only_standby: bool, may_get_http: bool) -> Option<Finding> {
    let name = &standby.fallback.backend;
    Some(match (standby.flaw, is_only_standby) {
        (None, false) if may_get_http && standby.fallback.is_layer4_only => Finding::Warning(format!(
            "only TCPRoutes and TLSRoutes use the standby `{name}`, because its appProtocol is not supported for HTTP or requires TLS"
        )),
        // A policy that selects all Services of a namespace also selects its own `fallback` Service, which needs no warning.
        (None, false) | (Some(StandbyFlaw::Itself), true) => return None,
        (_, true) => Finding::Warning(
            "`fallback` has no effect on a target that is only a standby itself, because standbys form no chains".into(),
        ),
        (Some(StandbyFlaw::Itself), false) => {
            Finding::Warning(format!("`fallback` has no effect on `{name}`, which cannot be its own standby"))
        }
        (Some(StandbyFlaw::Faulty), false) => Finding::Warning(format!(
            "the standby `{name}` gets no requests, because its settings are invalid: see the status of its TLS policy or XBackend"
        )),
        (Some(StandbyFlaw::Cleartext), false) => Finding::Forbidden(format!(
            "`fallback` is ignored for targets with TLS, because the standby `{name}` would get their requests in cleartext: \
             turn on TLS for the standby"
        )),
        (Some(StandbyFlaw::Unverified), false) => Finding::Forbidden(format!(
            "`fallback` is ignored for targets with verified TLS, because the certificate of the standby `{name}` is not verified: \
             give the standby a BackendTLSPolicy, or pin its certificate"
        )),
    })
}
