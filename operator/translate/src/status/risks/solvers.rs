//! Finds the AccessPolicies that keep an ACME server from its challenges, so that certificates expire weeks later.

use postern_config::acme::{self, CHALLENGES};
use postern_config::{AccessPolicy, Config, Exemption, Listener, PathMatch, Protocol, RouteName, Scheme};

use super::assign;
use super::checks::covers_path;
use crate::risks::{ObjectRisk, Risk, RiskKind};
use crate::route::RouteResults;
use crate::stage::Context;

/// Returns whether a valid policy can refuse the challenges of an ACME server that has no credentials and no known address.
pub(in crate::status) fn blocks(policy: &AccessPolicy) -> bool {
    !policy.exempts_solvers && guards_challenges(policy)
}

/// Returns whether a valid policy can refuse an ACME server's challenges on a route that `exemptACMESolvers` does not apply to.
pub(super) fn guards_challenges(policy: &AccessPolicy) -> bool {
    let refuses_strangers = !policy.authentication.is_empty()
        || policy.inherits_identity
        || policy.addresses.as_ref().is_some_and(|lists| lists.allow.is_some())
        || policy.authorization.as_ref().is_some_and(|rules| rules.allow.is_some())
        || policy.external.is_some() && !policy.external_fails_open;
    refuses_strangers && !policy.audits && !policy.exempt.iter().any(spares_challenges)
}

fn spares_challenges(Exemption { hostnames, request }: &Exemption) -> bool {
    let has_path = match &request.path {
        PathMatch::RegularExpression(pattern) => pattern.contains("acme-challenge"),
        // An exemption for all paths counts only if it is for all hosts too. Otherwise the challenges of the other hosts are
        // still refused.
        path if *path == PathMatch::default() => hostnames.is_empty(),
        path => covers_path(path, &PathMatch::PathPrefix(CHALLENGES.into())),
    };
    has_path
        && request.headers.is_empty()
        && request.query.is_empty()
        && request.method.as_deref().is_none_or(|method| method == "GET")
}

/// Returns whether ACME servers would ask a listener for the certificates of its Gateway.
pub(in crate::status) fn may_get_challenges(config: &Config, listener: &Listener) -> bool {
    listener.protocol == Protocol::Http
        && listener.port.number == Scheme::Http.port()
        && config.listeners.values().any(|other| other.protocol.termination().is_some())
}

/// Returns the warning about a policy that [`blocks`] ACME challenges on the HTTP port. The warning does not depend on a route
/// for the challenges: such a route exists only during a renewal, when a warning would come too late.
pub(in crate::status) fn of_policy() -> Risk {
    Risk {
        path: "spec".into(),
        fact: format!(
            "the policy also covers ACME challenges below `{CHALLENGES}`, which can stop the renewal of certificates"
        ),
        hint: "set `exemptACMESolvers: true`, or `false` if no certificate relies on HTTP-01",
        kind: RiskKind::BlockedChallenges,
    }
}

/// Returns warnings about the AccessPolicies that would refuse the requests of a route that only answers ACME challenges.
pub(super) fn of_route(context: &Context<'_>, name: &RouteName) -> Vec<ObjectRisk> {
    let served = context.results::<RouteResults>().peek(name).into_iter().flat_map(|result| &result.served);
    let risks = served.filter_map(|(gateway, _)| {
        let config = &context.translation.plans.get(gateway)?.config;
        let route = config.routes.get(name).filter(|route| acme::is_solver(route))?;
        let listeners = route.attachments.iter().filter_map(|attachment| config.listeners.get(&attachment.listener));
        let mut guards = listeners.filter(|listener| listener.protocol == Protocol::Http).flat_map(|listener| {
            route.rules.iter().flat_map(move |rule| config.guards(&listener.guards, &rule.guards).unwrap_or_default())
        });
let stops = if acme::is_plain_solver(route) { blocks } else { guards_challenges };
        let policy = guards.find(|guard| guard.replaced_by.is_none() && stops(guard.policy))?.name;
        let risk = Risk {
            path: "spec.rules".into(),
            fact: format!("AccessPolicy `{policy}` covers this solver for `{CHALLENGES}`, so its certificate may not be issued"),
            hint: "set `exemptACMESolvers: true` in the policy, and use no filters in the solver",
            kind: RiskKind::BlockedChallenges,
        };
        Some(assign(name.kind.into(), &name.key, gateway, risk))
    });
    risks.collect()
}
