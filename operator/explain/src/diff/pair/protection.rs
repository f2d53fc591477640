//! Finds the checks and limits that a rule has lost. A log shows such a loss only if it happens to contain a refusal.

use postern_compare::protection::Check;
use postern_config::{AccessPolicy, ObjectKey};
use postern_translate::kinds::Kind;
use serde_json::Value;

use super::facts::Facts;
use super::{Taker, nginx};
use crate::describe::access::hosts;
use crate::describe::policy::limits::covering;
use crate::describe::policy::{Setting, size};
use crate::describe::shields::Shields;
use crate::describe::strictness::Requests;
use crate::describe::timeouts;
use crate::diff::headline::{Headline, Side, opens_exit};
use crate::diff::limits;
use crate::diff::settings::{lost_body_limit, lost_model_paths};

/// Describes why the new rule may admit requests that the old rule refused; `None` if no check is lost.
pub(super) fn lost_checks(takers @ [old, new]: [&Taker<'_>; 2], facts: &[Facts<'_>; 2]) -> Option<String> {
    let checks = takers.map(|taker| taker.place.checks());
    if checks[0].is_empty() {
        return None;
    }
    let headline = Headline::new(Some(&side(old)), &side(new));
    if headline.may_weaken() && !differ_only_in_stand_ins(takers, facts) {
        return Some(headline.to_string());
    }
    let [before, after] = [0, 1].map(|side| {
        Vec::from_iter(checks[side].iter().map(|check| match check {
            Check::Policy(guard) => facts[side].resolved(&guard.policy.external),
            Check::Filter(filter) => facts[side].resolved(filter),
            Check::Certificate(validation) => facts[side].resolved(validation),
        }))
    });
    let is_lost = |judge: &Value| !judge.is_null() && !after.contains(judge);
    (before.iter().any(is_lost) || opens_exit(&old.place, &new.place)).then(|| {
        "a filter, an authorization service or a CA that checked clients is changed or removed".into()
    })
}

fn side<'t>(Taker { place, matched, .. }: &Taker<'t>) -> Side<'t> {
    let hostnames = place.route.into_iter().flat_map(|route| hosts(place.config, route, place.listener_name));
    let wanted =
        Requests { hostnames: hostnames.flatten().collect(), request: matched.cloned().unwrap_or_default() };
    Side { place: place.clone(), wanted: Some(wanted) }
}

/// Returns whether two rules have the same checks, limits and timeouts, so that a request which one rule has served passes the
/// other rule.
pub(crate) fn refuse_alike([old, new]: [&Taker<'_>; 2]) -> bool {
    let limits = |taker: &Taker<'_>| {
        let mut settings = taker.settings();
        settings.retain(|setting| ["modelRouting", "requestBody", "timeouts"].contains(&setting.name));
        (
            Vec::from_iter(settings.into_iter().map(|setting| setting.described)),
            taker.place.rule.map(timeouts),
        )
    };
    // The placeholders for two Secrets that were not read are equal, so the references to the Secrets are compared instead.
    let has_same_sources = |key: ObjectKey| {
        let policies = [old, new].map(|taker| taker.input.snapshot.objects.access_policies.get(&key));
        let [before, after] = policies.map(|policy| policy.map(|policy| &policy.spec.authentication));
        before == after
    };
    Shields::new(&old.place) == Shields::new(&new.place)
        && old.place.is_solver == new.place.is_solver
        && limits(old) == limits(new)
        && new.place.enforced().filter_map(|guard| guard.name.parse().ok()).all(has_same_sources)
}

/// Returns whether the AccessPolicies of two rules differ only in generated backend names, and in credentials whose Secrets were
/// not read. Ignoring the credentials is safe here: a request that needs them is reported as undecided unless the rules
/// [`refuse_alike`].
fn differ_only_in_stand_ins(takers @ [old, new]: [&Taker<'_>; 2], facts: &[Facts<'_>; 2]) -> bool {
    let lacks_secrets = takers.iter().any(|taker| {
        taker.input.is_live() || taker.input.assumed.iter().any(|(kind, _)| *kind == Kind::Secret)
    });
    let [before, after] = [0, 1].map(|side| {
        Vec::from_iter(takers[side].place.enforced().map(|guard| {
            let mut rest = AccessPolicy::clone(guard.policy);
            let methods = Vec::from_iter(
                rest.authentication.iter().map(|accepted| std::mem::discriminant(&accepted.method)),
            );
            if lacks_secrets {
                rest.authentication.clear();
            }
            (facts[side].resolved(&rest.external.take()), methods, rest)
        }))
    });
    before == after
        && old.place.is_solver == new.place.is_solver
        && old.place.protection(|_| false) <= new.place.protection(|_| false)
}

/// Describes the rate limits and the body limit that are removed or raised, and the lost paths of `modelRouting`.
pub(super) fn lost_limits(takers: [&Taker<'_>; 2], settings: &[Vec<Setting>; 2]) -> Vec<String> {
    let [old, new] = takers.map(|Taker { place, .. }| {
        covering(place.config, place.listener_name, place.route.zip(place.rule.map(|rule| rule.index)))
    });
    let changes = limits::differing([&old, &new]).into_iter().map(|pair| limits::change(String::new(), pair));
    let weakened = changes.filter(|change| change.may_weaken()).filter_map(|change| change.old);
    let mut lost = Vec::from_iter(
        weakened.map(|limit| format!("was limit {}: {}", limit.limit().name, limit.summary())),
    );
    if let Some(before) = lost_body_limit(settings.each_ref().map(Vec::as_slice))
        && !(before == nginx::BODY_LIMIT && nginx::is_migration(takers))
    {
        lost.push(format!("was requestBody.max: {}", size(before)));
    }
    let paths = lost_model_paths(settings.each_ref().map(Vec::as_slice));
    lost.extend((!paths.is_empty()).then(|| format!("was modelRouting.paths: {}", paths.join(", "))));
    lost
}
