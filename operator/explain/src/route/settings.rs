//! Adds the settings of policies to an explanation.

use postern_config::{RouteName, RouteRule, TrafficField};
use postern_dataplane::dry_run::Explanation;

use super::view::{Explained, Replaced};
use crate::describe::Share;
use crate::describe::policy::{Policies, error_action};

/// Adds the settings of the backends.
pub fn add_to_backends(explained: &mut Explained, policies: &Policies<'_>) {
    let add = |share: &mut Share| {
        let key = share.backend.as_ref().and_then(|name| name.parse().ok());
        share.settings = key.map_or_else(Vec::new, |key| policies.of_backend(&key));
    };
    for share in &mut explained.backends {
        add(share);
        share.fallback.as_deref_mut().into_iter().for_each(add);
    }
}

/// Adds the settings of a rule, or of the listener if no rule matches, and what they have done in a run of the pipeline.
pub fn add(
    explained: &mut Explained,
    policies: &Policies<'_>,
    rule: Option<(&RouteName, &RouteRule)>,
    run: &Explanation,
) {
    add_to_backends(explained, policies);
    let Some(listener) = &explained.listener else { return };
    let settings = policies.of_rule(&listener.name, rule);
    if let Some((status, action)) = run.reply.as_ref().and_then(|reply| reply.replaced.as_ref())
        && let Some((policy, _)) = policies.decider(&settings, TrafficField::ErrorResponses)
    {
        explained.replaced =
            Some(Replaced { status: *status, policy: policy.into(), with: error_action(action) });
    }
    if let Some((_, policy)) = policies.decider(&settings, TrafficField::ResponseHeaders) {
        let fixed = policy.response_headers.iter();
        let names = fixed
            .flat_map(|fixed| fixed.set.iter().chain(&fixed.add).map(|line| &line.name).chain(&fixed.remove));
        for name in names.chain(&run.computed_headers) {
            let lines = run.response_headers.iter().filter(|(found, _)| found.eq_ignore_ascii_case(name));
            explained.response_headers.insert(name.clone(), lines.map(|(_, value)| value.clone()).collect());
        }
    }
    explained.own_settings = settings.iter().filter(|setting| setting.policy.is_none()).cloned().collect();
    explained.settings = settings;
    // The explanation's `timeouts` and `retry` show the rule's own fields already.
    explained.settings.retain(|setting| setting.policy.is_some() || !setting.overrides.is_empty());
}
