//! Rate limits that count differently than they seem to.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::access::limits::identifying;
use postern_config::{AccessPolicy, AttachedLimits, KeyPart, Method, PolicyName, RequestAttribute};
use postern_translate::api::LimitSettings;
use postern_translate::kinds::Kind;

use super::{Finding, FindingKind, Linted};
use crate::describe::access::{Place, Protection};
use crate::describe::{self, first_few};

/// Whether the rules that a rate limit covers authenticate requests, so that a part of the limit's key, such as a claim, has a
/// value.
#[derive(Default)]
struct Coverage {
    is_provided_anywhere: bool,
    /// The rules whose requests never have that value.
    lacking: BTreeSet<String>,
}

/// Which rules provide a value for each part of a rate limit's key, by policy, name of the limit, and index in the key.
type Coverages = BTreeMap<(PolicyName, String, usize), Coverage>;

/// Looks at the limits of all RateLimitPolicies. What makes a limit invalid is in the status instead.
pub(super) fn check(linted: &Linted) -> Vec<Finding> {
    let (coverages, mut findings) = (coverages(linted), Vec::new());
    for (key, policy) in &linted.input.snapshot.objects.rate_limit_policies {
        let mut add = |about: FindingKind, path: String, fact: &str, hint: &str| {
            findings.push(linted.finding(about, Kind::RateLimitPolicy, key, path, fact, hint));
        };
        let limits =
            policy.spec.limits.iter().enumerate().filter_map(|(index, it)| Some((index, it.read().ok()?)));
        for (index, limit) in limits.clone() {
            for (place, part) in limit.key.iter().enumerate() {
                let path = format!("spec.limits[{index}].key[{place}]");
                if is(part, RequestAttribute::ClientPort) {
                    let fact = "a client gets a new counter with each connection, because its port changes";
                    add(FindingKind::LimitByPort, path, fact, "remove `client.port` from the key");
                } else if let Some(coverage) = coverages.get(&(key.to_string(), limit.name.clone(), place))
                    && let Some((fact, hint)) = unidentified(limit, part, coverage)
                {
                    add(FindingKind::CoarseLimit, path, &fact, hint);
                }
            }
            if limit.address_prefix.is_some()
                && !limit.key.iter().any(|it| is(it, RequestAttribute::ClientAddress))
            {
                let fact = "this has no effect, because the key does not have `client.address`";
                add(
                    FindingKind::CoarseLimit,
                    format!("spec.limits[{index}].addressPrefix"),
                    fact,
                    "add `client.address` to `key`, or remove `addressPrefix`",
                );
            }
        }
        if policy.spec.service.is_some() && limits.into_iter().all(|(_, it)| it.requests.is_none()) {
            let fact =
                "the service is never asked, because the data planes count the limits with `concurrent`";
            add(
                FindingKind::CoarseLimit,
                "spec.service".into(),
                fact,
                "remove `service`, or add a limit with `requests`",
            );
        }
    }
    findings
}

fn is(part: &str, attribute: RequestAttribute) -> bool {
    part.parse() == Ok(KeyPart::Request(attribute))
}

/// Returns the message and hint for a part of a limit's key that requests have no value for. A limit with `match` may be meant
/// for only some of its rules, so one rule that provides the value is enough for it.
fn unidentified(limit: &LimitSettings, part: &str, coverage: &Coverage) -> Option<(String, &'static str)> {
    if coverage.lacking.is_empty() || coverage.is_provided_anywhere && !limit.r#match.is_empty() {
        return None;
    }
    let fact = format!(
        "no AccessPolicy verifies `{part}` for {}, so all clients there count as one",
        first_few(&coverage.lacking)
    );
    let hint = "cover these rules with an enforced AccessPolicy whose `authentication` provides it, or target only rules that have one";
    Some((fact, hint))
}

fn coverages(linted: &Linted) -> Coverages {
    let mut all = Coverages::new();
    let configs = linted.input.translation.plans.values().map(|plan| &plan.config);
    for config in configs.filter(|it| !it.rate_limit_policies.is_empty()) {
        for (route, listener, place) in Place::all(config) {
            // No request gets as far as the limits if the rule refuses all requests, or only redirects to HTTPS.
            let is_closed = place.protection(|_| false) == Protection::Closed;
            let Some(rule) = place.rule.filter(|_| !is_closed && !place.is_redirect_to_https()) else {
                continue;
            };
            let of_listener = config.limits(listener, None);
            for attached in config.limits(listener, Some((route, rule.index))) {
                let Some(policy) = config.rate_limit_policies.get(&attached.policy) else { continue };
                let identifier = identifier(&place, attached, of_listener.contains(&attached));
                for limit in &policy.limits {
                    for (index, part) in limit.key.iter().enumerate() {
                        let Some(is_provided) = provides(identifier, part) else { continue };
                        let coverage =
                            all.entry((attached.policy.clone(), limit.name.clone(), index)).or_default();
                        coverage.is_provided_anywhere |= is_provided;
                        coverage.lacking.extend((!is_provided).then(|| describe::rule(route, rule.index)));
                    }
                }
            }
        }
    }
    all
}

/// Returns the AccessPolicy from which data planes take the identity of clients for these limits.
fn identifier<'c>(
    place: &Place<'c>,
    attached: &AttachedLimits,
    is_of_listener: bool,
) -> Option<&'c AccessPolicy> {
    let authenticating = place.enforced().filter(|it| !it.policy.authentication.is_empty());
    let named = Vec::from_iter(authenticating.map(|it| (it.name.as_str(), &**it.policy)));
    let is_above_routes = |name: &str| place.listener.guards.levels.iter().flatten().any(|it| it == name);
    identifying(&attached.policy, is_of_listener, named.into_iter(), is_above_routes)
}

/// Returns whether the identities of a policy have a value for a part of a key; `None` if the part needs no identity.
fn provides(policy: Option<&AccessPolicy>, part: &KeyPart) -> Option<bool> {
    let mut methods = policy.into_iter().flat_map(|it| &it.authentication);
    match part {
        KeyPart::Request(_) => None,
        KeyPart::Claim(name) if name != "sub" => {
            Some(methods.any(|it| matches!(it.method, Method::Jwt(_) | Method::Oidc(_))))
        }
        KeyPart::Claim(_) | KeyPart::ClientId => Some(policy.is_some()),
    }
}
