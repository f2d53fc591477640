//! Compares what AccessPolicies admit, for `diff`, `lint --open` and the reloads of `serve`.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use ipnet::IpNet;
use postern_config::{AccessPolicy, Exemption, ExternalCheck, Guard, Hostname, PathMatch, RouteMatch, acme};

use super::access::{Place, Protection};

/// The requests that fulfill a match on some hosts, or on all hosts if it names none.
pub type Requests = Exemption;

/// The exemption that `exemptACMESolvers` amounts to on the route of an ACME solver.
static CHALLENGES: LazyLock<Exemption> = LazyLock::new(|| {
    let path = PathMatch::PathPrefix(acme::CHALLENGES.into());
    RouteMatch { path, method: Some("GET".into()), ..RouteMatch::default() }.into()
});

/// Returns the exemptions that an AccessPolicy has at a rule or listener.
pub fn exemptions<'p>(
    policy: &'p AccessPolicy,
    place: &Place<'_>,
) -> impl Iterator<Item = &'p Exemption> + use<'p> {
    let challenges: Option<&'p Exemption> =
        (policy.exempts_solvers && place.is_solver).then_some(&*CHALLENGES);
    policy.exempt.iter().chain(challenges)
}

/// Returns true only if `policy` exempts every request that fulfills all matches in `wanted`. In case of doubt, returns false.
pub fn skips(policy: &AccessPolicy, place: &Place<'_>, wanted: &[&Requests]) -> bool {
    exemptions(policy, place).any(|exemption| covers_any(exemption, wanted))
}

/// Returns an upper bound on the protection at `place` of the requests that fulfill all matches in `wanted`. A policy is left out
/// only if it certainly exempts all of them.
pub fn at_most(place: &Place<'_>, wanted: &[&Requests]) -> Protection {
    place.protection(|guard| skips(guard.policy, place, wanted))
}

/// Returns the weakest protection that a request can have if it fulfills all of these matches.
pub fn at_least(place: &Place<'_>, wanted: &[&Requests]) -> Protection {
    place.protection(|guard| exemptions(guard.policy, place).any(|exemption| may_apply(exemption, wanted)))
}

/// Returns whether an exemption may hold for a request that fulfills all matches in `wanted`. In case of doubt, returns true.
pub fn may_apply(exemption: &Exemption, wanted: &[&Requests]) -> bool {
    let meets = |host: &Hostname| exemption.hostnames.iter().any(|exempt| exempt.intersect(host).is_some());
    !wanted.is_empty()
        && wanted.iter().all(|Requests { hostnames, request }| {
            (exemption.hostnames.is_empty() || hostnames.is_empty() || hostnames.iter().any(meets))
                && may_overlap(&exemption.request, request)
        })
}

/// Returns true only if one of the matches in `wanted` lies entirely within the exemption. In case of doubt, returns false.
fn covers_any(
    Exemption { hostnames: exempt_hosts, request: exemption }: &Exemption,
    wanted: &[&Requests],
) -> bool {
    let is_exempt =
        |host: &Hostname| exempt_hosts.iter().any(|exempt| exempt.intersect(host).as_ref() == Some(host));
    wanted.iter().any(|Requests { hostnames, request: wanted }| {
        let covers_hosts =
            exempt_hosts.is_empty() || !hostnames.is_empty() && hostnames.iter().all(is_exempt);
        let covers_path = match (&exemption.path, &wanted.path) {
            (PathMatch::PathPrefix(prefix), PathMatch::Exact(path) | PathMatch::PathPrefix(path)) => {
                is_below(path, prefix)
            }
            (PathMatch::PathPrefix(prefix), _) => is_below("/", prefix),
            (one, other) => one == other,
        };
        covers_hosts
            && covers_path
            && (exemption.method.is_none() || exemption.method == wanted.method)
            && is_subset(&exemption.headers, &wanted.headers)
            && is_subset(&exemption.query, &wanted.query)
    })
}

/// Returns true only if each `wanted` request that the policy `earlier` refused at the rule `old` is still refused by some policy
/// at the rule `new`. In case of doubt, returns false.
pub fn is_kept(earlier: &Guard<'_>, old: &Place<'_>, new: &Place<'_>, wanted: &[&Requests]) -> bool {
    skips(earlier.policy, old, wanted)
        || new.enforced().any(|guard| {
            let mut applying = exemptions(guard.policy, new).filter(|exemption| may_apply(exemption, wanted));
            applying.all(|exemption| skips(earlier.policy, old, &[exemption]))
                && is_as_strict(guard.policy, earlier.policy)
                // The claims have to come from the same login: with another one, the same authorization rules may admit other
                // users.
                && identity_source(earlier, old).is_none_or(|source| identity_source(guard, new) == Some(source))
        })
}

fn identity_source<'c>(heir: &Guard<'_>, place: &Place<'c>) -> Option<&'c AccessPolicy> {
    place.enforced().find(|guard| Some(guard.name) == heir.identity_from).map(|guard| &**guard.policy)
}

/// Returns true only if `new` refuses each request that `old` refuses, apart from exemptions.
fn is_as_strict(new: &AccessPolicy, old: &AccessPolicy) -> bool {
    new == old
        || old.fault.is_none()
            && keeps_failures(new, old)
            && keeps_both_checks(new, old)
            && keeps_asking(new, old)
            && keeps_prefix(new, old)
            && are_among(&new.trusted_addresses, &old.trusted_addresses)
            && keeps(&new.addresses, &old.addresses, |new, old| {
                // An allowed network wins over a wider denied one, so even adding an `allow` list can admit more clients.
                are_among(&old.deny, &new.deny)
                    && new.allow.is_some() == old.allow.is_some()
                    && keeps(&new.allow, &old.allow, |part, whole| are_among(part, whole) || old.deny.is_empty() && are_within(part, whole))
            })
            && keeps(&new.csrf, &old.csrf, |new, old| is_subset(new, old))
            // Adding authentication to a policy that had none can admit more, because its authorization rules on claims begin to
            // match.
            && (old.authentication.is_empty() && old.authorization.is_none()
                || new.authentication.is_empty() == old.authentication.is_empty() && is_subset(&new.authentication, &old.authentication))
            && keeps(&new.authorization, &old.authorization, |new, old| {
                is_subset(&old.deny, &new.deny) && keeps(&new.allow, &old.allow, |new, old| is_subset(new, old))
            })
            && keeps(&new.external, &old.external, PartialEq::eq)
}

/// Returns whether `new` admits no more requests than `old` while the authorization service fails.
fn keeps_failures(new: &AccessPolicy, old: &AccessPolicy) -> bool {
    old.external.is_none()
        || !new.external_fails_open
        || old.external_fails_open && new.external_timeout == old.external_timeout
}

/// Returns whether `new` still requires both the credentials and the authorization service, if `old` did.
fn keeps_both_checks(new: &AccessPolicy, old: &AccessPolicy) -> bool {
    !new.external_is_alternative || old.external_is_alternative
}

/// Returns whether `new` asks the authorization service at least as often as `old`: a cached approval does not last longer, and
/// is not reused for more paths or queries.
fn keeps_asking(new: &AccessPolicy, old: &AccessPolicy) -> bool {
    let Some(cache) = new.external_cache.filter(|_| old.external.is_some()) else { return true };
    old.external_cache.is_some_and(|earlier| {
        cache.ttl <= earlier.ttl
            && (earlier.ignores_path || !cache.ignores_path)
            && (earlier.ignores_query || !cache.ignores_query)
    })
}

fn cache(policy: &AccessPolicy) -> Option<&postern_config::AuthCache> {
    match &policy.external {
        Some(ExternalCheck::AuthRequest(service)) => service.cache.as_deref(),
        _ => None,
    }
}

/// Returns whether the `ownPathPrefix` of `new` lies within that of `old`. Requests below that prefix go straight to the
/// authorization service, unchecked.
fn keeps_prefix(new: &AccessPolicy, old: &AccessPolicy) -> bool {
    let was_own =
        |prefix: &String| old.external_prefix.as_ref().is_some_and(|earlier| is_below(prefix, earlier));
    new.external_prefix.as_ref().is_none_or(was_own)
}

fn sends_prefix(policy: &AccessPolicy) -> bool {
    matches!(&policy.external, Some(ExternalCheck::Service(service)) if service.sends_prefix)
}

/// Returns the names of the AccessPolicy fields whose change from `old` to `new` may admit more requests. Unlike [`is_kept`], it
/// ignores the settings within authentication methods, and what is sent to the authorization service.
pub fn relaxed(old: &AccessPolicy, new: &AccessPolicy) -> Vec<&'static str> {
    let methods = old.authentication.len();
    let kept = [
        ("exempt", is_subset(&new.exempt, &old.exempt)),
        ("exemptACMESolvers", old.exempts_solvers || !new.exempts_solvers),
        ("addresses", keeps(&new.addresses, &old.addresses, PartialEq::eq)),
        ("trustedAddresses", are_among(&new.trusted_addresses, &old.trusted_addresses)),
        ("csrf", keeps(&new.csrf, &old.csrf, PartialEq::eq)),
        ("authentication", methods == 0 || (1..=methods).contains(&new.authentication.len())),
        ("authorization", keeps(&new.authorization, &old.authorization, PartialEq::eq)),
        ("external", keeps(&new.external, &old.external, |_, _| true)),
        (
            if old.external_fails_open { "external.timeout" } else { "external.onFailure" },
            keeps_failures(new, old),
        ),
        ("external.alternative", keeps_both_checks(new, old)),
        ("external.cache", keeps_asking(new, old)),
        (
            "external.forwardAuth.authRequest.cache",
            old.external.is_none() || cache(new).is_none() || cache(new) == cache(old),
        ),
        ("external.forwardAuth.ownPathPrefix", keeps_prefix(new, old)),
        ("external.forwardBody.onLarger", old.external.is_none() || sends_prefix(old) || !sends_prefix(new)),
    ];
    let are_enforced = [old, new].iter().all(|policy| policy.fault.is_none() && !policy.audits);
    kept.into_iter().filter(|(_, is_kept)| are_enforced && !is_kept).map(|(field, _)| field).collect()
}

/// Returns whether a check did not exist before, or still does and is as strict.
fn keeps<T>(new: &Option<T>, old: &Option<T>, is_as_strict: impl Fn(&T, &T) -> bool) -> bool {
    old.as_ref().is_none_or(|old| new.as_ref().is_some_and(|new| is_as_strict(new, old)))
}

fn is_subset<T: PartialEq>(part: &[T], whole: &[T]) -> bool {
    part.iter().all(|item| whole.contains(item))
}

/// Returns whether all networks of `part` are in `whole`. It uses sets, since a policy can have thousands.
fn are_among(part: &[String], whole: &[String]) -> bool {
    part == whole || BTreeSet::from_iter(part).is_subset(&whole.iter().collect())
}

/// Returns whether every address of the networks in `part` is also in the networks of `whole`.
fn are_within(part: &[String], whole: &[String]) -> bool {
    let merged = |networks: &[String]| {
        let parsed = Option::from_iter(networks.iter().map(|network| network.parse().ok()));
        parsed.as_ref().map(IpNet::aggregate)
    };
    merged(whole).is_some_and(|all| Some(all) == merged(&[part, whole].concat()))
}

/// Returns false only if no request can fulfill both matches.
fn may_overlap(one: &RouteMatch, other: &RouteMatch) -> bool {
    let paths = match (&one.path, &other.path) {
        (PathMatch::Exact(a), PathMatch::Exact(b)) => a == b,
        (PathMatch::Exact(path), PathMatch::PathPrefix(prefix))
        | (PathMatch::PathPrefix(prefix), PathMatch::Exact(path)) => is_below(path, prefix),
        (PathMatch::PathPrefix(a), PathMatch::PathPrefix(b)) => is_below(a, b) || is_below(b, a),
        (PathMatch::RegularExpression(_), _) | (_, PathMatch::RegularExpression(_)) => true,
    };
    let methods = one.method.as_deref().zip(other.method.as_deref());
    paths && methods.is_none_or(|(a, b)| a == b || matches!((a, b), ("GET", "HEAD") | ("HEAD", "GET")))
}

/// Returns whether a `PathPrefix` matches a path.
pub fn is_below(path: &str, prefix: &str) -> bool {
    path.strip_prefix(prefix.trim_end_matches('/'))
        .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}
