//! AccessPolicies that undo each other where they cover the same requests.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{AccessPolicy, ExternalCheck, Guard, ObjectKey, Obstacle};
use postern_translate::kinds::Kind;

use crate::describe::access::Place;
use crate::describe::first_few;
use crate::lint::conditions::Reported;
use crate::lint::{FindingKind, Linted};

/// How other policies interfere with one policy.
#[derive(Eq, Ord, PartialEq, PartialOrd)]
enum Clash<'c> {
    /// Other AccessPolicies write this header after this policy's rules have read it.
    LateWriter(&'c str),
    /// Other AccessPolicies would write this header for this policy's rules, but this policy replaces them.
    ReplacedWriter(&'c str),
    /// Only AccessPolicies in audit mode write this header, and they run after this policy's rules have read it.
    AuditingWriter(&'c str),
    /// Other AccessPolicies write this header, and this policy then denies every request that has it. The rule is probably meant
    /// for a value that the client sends.
    DeniedWriter(&'c str),
    /// The authorization service of another AccessPolicy at the same level overwrites this header, so it is unclear whether this
    /// policy's rules are meant to read the client's value or the service's.
    ReplacedCredential(&'c str),
    /// Other AccessPolicies replace this policy's login, and identify nobody.
    LiftedLogin,
}

/// Finds the AccessPolicies of each rule that undo each other.
pub(in crate::lint) fn check(linted: &Linted) -> Reported {
    let mut found = BTreeMap::<_, BTreeSet<_>>::new();
    for (_, _, place) in linted.input.translation.plans.values().flat_map(|plan| Place::all(&plan.config)) {
        for guard in place.guards.iter().flatten().filter(|_| !place.checks_only_addresses()) {
            for (clash, other) in of_headers(&place, guard).into_iter().chain(of_login(&place, guard)) {
                found.entry((guard.name, clash)).or_default().insert(label(other));
            }
        }
    }
    Vec::from_iter(found.into_iter().filter_map(|((name, clash), others)| {
        let others = first_few(others);
        let (about, path, fact, hint) = match clash {
            Clash::LateWriter(header) => (
                FindingKind::UnwrittenHeader,
                "spec.authorization",
                format!("a rule reads `{header}` before {others} has verified and written it, so requests get 500"),
                "move the rule into a policy of its own, with the same targets and `mode` as the writer",
            ),
            Clash::ReplacedWriter(header) => (
                FindingKind::UnwrittenHeader,
                "spec.authorization",
                format!("a rule reads `{header}`, but this policy replaces {others}, which would write it, so requests get 500"),
                "set `additive: true`, which keeps a login in force, or remove `replaceable` from that policy",
            ),
            Clash::AuditingWriter(header) => (
                FindingKind::AuditedHeader,
                "spec.authorization",
                format!("a rule reads `{header}` before {others}, which only audits, has verified and written it"),
                "give both policies the same `mode`",
            ),
            Clash::DeniedWriter(header) => (
                FindingKind::DeniedIdentity,
                "spec.authorization",
                format!("a rule refuses everyone for whom {others} writes `{header}`"),
                "if it is meant against forged headers, remove it: the client's own value is dropped anyway",
            ),
            Clash::ReplacedCredential(header) => (
                FindingKind::ReplacedCredential,
                "spec.authorization",
                format!("age and name decide whether a rule reads `{header}` before or after {others} replaces it"),
                "attach the rule at a higher level to check the client's value, or at a lower one for the service's",
            ),
            Clash::LiftedLogin => (
                FindingKind::LiftedLogin,
                "spec.replaceable",
                format!("this login gives way to {others}, which identifies nobody"),
                "to keep the login, set `additive: true` in the other policy, or remove `replaceable`",
            ),
        };
        let finding = linted.finding(about, Kind::AccessPolicy, &name.parse().ok()?, path, fact, hint);
        Some((finding, matches!(about, FindingKind::UnwrittenHeader | FindingKind::AuditedHeader | FindingKind::DeniedIdentity)))
    }))
}

/// Returns the clashes over the headers that the authorization rules of the policy `reader` check, each with the name of the
/// other policy that writes the header.
fn of_headers<'c>(place: &Place<'c>, reader: &Guard<'c>) -> Vec<(Clash<'c>, &'c str)> {
    let mut found = Vec::new();
    let checked = || place.guards.iter().flatten().filter(|guard| guard.replaced_by.is_none());
    let Some(position) = checked().position(|guard| guard.name == reader.name && !guard.policy.audits) else {
        return found;
    };
    if let Some(Obstacle::UnwrittenHeader { writer, header }) = reader.obstacle {
        let is_late = checked().any(|guard| guard.name == writer);
        found.push((
            if is_late { Clash::LateWriter(header) } else { Clash::ReplacedWriter(header) },
            writer.as_str(),
        ));
    }
    for header in reader.policy.header_conditions() {
        let (name, writes) = (header.name.as_str(), |guard: &&Guard<'c>| guard.policy.writes(&header.name));
        let replacers = checked().filter(|guard| {
            guard.name != reader.name
                && !writes(guard)
                && guard
                    .policy
                    .external
                    .iter()
                    .any(|service| service.response_headers().contains(&header.name))
                && share_level(place, guard, reader)
        });
        found.extend(replacers.map(|other| (Clash::ReplacedCredential(name), other.name.as_str())));
        if reader.policy.refuses_senders(header) {
            let earlier = checked().take(position).filter(writes);
            found.extend(earlier.map(|writer| (Clash::DeniedWriter(name), writer.name.as_str())));
        } else if !checked().any(|guard| writes(&guard) && !guard.policy.audits)
            && !place.listener.filters.iter().any(|filter| filter.replaces_header(name))
        {
            let later = checked().skip(position).filter(writes);
            found.extend(later.map(|writer| (Clash::AuditingWriter(name), writer.name.as_str())));
        }
    }
    found
}

fn share_level(place: &Place<'_>, one: &Guard<'_>, other: &Guard<'_>) -> bool {
    let of_rule = place.rule.iter().flat_map(|rule| &rule.guards.levels);
    let mut levels = place.listener.guards.levels.iter().chain(of_rule);
    levels.any(|level| level.contains(one.name) && level.contains(other.name))
}

/// Returns the policy that replaces the policy `login` and so leaves the rule without any login, probably by accident. A policy
/// without any check is not reported, since removing the login must be its purpose.
fn of_login<'c>(place: &Place<'c>, login: &Guard<'c>) -> Option<(Clash<'c>, &'c str)> {
    let other = place.enforced().find(|guard| Some(guard.name) == login.replaced_by)?;
    let has_check = other.policy.addresses.is_some() || !other.policy.checks_only_addresses();
    let is_lifted = identifies(login.policy)
        && !login.policy.audits
        && !place.enforced().any(|guard| identifies(guard.policy));
    (has_check && is_lifted).then_some((Clash::LiftedLogin, other.name.as_str()))
}

fn identifies(policy: &AccessPolicy) -> bool {
    !policy.authentication.is_empty() || policy.external.as_ref().is_some_and(is_login)
}

/// Returns whether an authorization service may be a login. It counts as a firewall if it gets requests as they are and can write
/// no header.
pub(super) fn is_login(service: &ExternalCheck) -> bool {
    let ExternalCheck::Service(service) = service else { return true };
    service.written_request_headers().is_none_or(|names| !names.is_empty())
}

/// Names a policy, or the Ingress that it is converted from.
fn label(policy: &str) -> String {
    match policy.parse::<ObjectKey>().ok().and_then(|key| key.ingress()) {
        Some(ingress) => format!("Ingress {ingress}"),
        None => format!("AccessPolicy {policy}"),
    }
}
