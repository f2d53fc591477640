//! Sums up how the protection of some requests changes. In case of doubt, the summary says that more may be admitted.

use std::collections::BTreeSet;
use std::fmt;

use postern_compare::protection::{Exit, FilterChecks, Kind, is_check};
use postern_config::{Filter, Guard, Listener};
use serde::Serialize;

use crate::describe::access::{Place, Protection};
use crate::describe::strictness::{Requests, at_least, at_most, exemptions, is_kept, may_apply};
use crate::describe::{self, first_few};

/// The requests or connections that a rule or route takes in the old or the new version, with what protects them.
pub(super) struct Side<'c> {
    /// What protects the requests or connections.
    pub place: Place<'c>,
    /// The match that takes the requests; `None` for connections, which no exemption applies to.
    pub wanted: Option<Requests>,
}

/// The protection before and after a change.
#[derive(Clone, Eq, Ord, PartialEq, PartialOrd, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Headline {
    /// The protection before the change; absent if no rule took the requests.
    #[serde(skip_serializing_if = "Option::is_none")]
    old: Option<Protection>,
    new: Protection,
    /// The requests that lose more protection than the rest.
    #[serde(skip_serializing_if = "Option::is_none")]
    exempted: Option<Exempted>,
    /// Whether more requests may pass. It is false only if the policies refuse all that they refused before.
    may_admit_more: bool,
}

/// Requests that newly skip a policy.
#[derive(Clone, Eq, Ord, PartialEq, PartialOrd, Serialize)]
struct Exempted {
    /// The weakest protection that remains.
    protection: Protection,
    /// The exemptions that leave only this weakest protection.
    conditions: BTreeSet<String>,
}

impl Headline {
    /// Returns whether requests that were refused may now pass, or requests that no rule took before are now served without any
    /// check.
    pub fn may_weaken(&self) -> bool {
        self.exempted.is_some()
            || (self.may_admit_more && (self.old.is_some() || self.new == Protection::Open))
    }

    /// Compares the protection of the same requests in the old and the new version. `old` is `None` if no rule took them before.
    pub(super) fn new(old: Option<&Side<'_>>, new: &Side<'_>) -> Self {
        // The compared requests are those that fulfill both the old rule's match and the new rule's match.
        let wanted = Vec::from_iter(old.and_then(|old| old.wanted.as_ref()).into_iter().chain(&new.wanted));
        let (before, after) = (old.map(|old| at_most(&old.place, &wanted)), at_most(&new.place, &wanted));
        let loses_check = |old: &Side<'_>| {
            !old.place.enforced().all(|earlier| is_kept(earlier, &old.place, &new.place, &wanted))
        };
        let is_weaker = before.is_none_or(|before| after < before);
        Self {
            old: before,
            new: after,
            exempted: exempted(old, new, &wanted).filter(|exempted| exempted.protection < after),
            may_admit_more: after != Protection::Closed && (is_weaker || old.is_some_and(loses_check)),
        }
    }
}

impl fmt::Display for Headline {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { old, new, exempted, may_admit_more } = self;
        let before = old.map_or("not served".into(), |old| old.to_string());
        if let Some(Exempted { protection, conditions }) = exempted {
            return write!(f, "{before} -> {protection} for {}, otherwise {new}", first_few(conditions));
        }
        match (*old == Some(*new), may_admit_more) {
            (true, true) => write!(f, "{new}, with other checks that may admit more"),
            (true, false) => write!(f, "{new}, with other checks"),
            (false, true) if old.is_some_and(|old| old < *new) => {
                write!(f, "{before} -> {new}, but may admit more")
            }
            (false, _) => write!(f, "{before} -> {new}"),
        }
    }
}

/// Returns whether the `new` rule lacks a filter that checked requests at the `old` rule, or serves requests that `old` always
/// refused.
pub(super) fn opens_exit(old: &Place<'_>, new: &Place<'_>) -> bool {
    let [before, after] = [old.exits(), new.exits()];
    let refuses = |exits: &[Exit<'_>]| exits.iter().any(|exit| exit.kind == Kind::Refusal);
    (refuses(&before) && !refuses(&after) && after.iter().any(Exit::serves))
        || !FilterChecks::new(&before).lost_in(&FilterChecks::new(&after), PartialEq::eq).is_empty()
}

/// Returns whether the `new` listener has fewer checks of its own than `old`: authentication filters and a required client
/// certificate. Policies are not counted, since an equally strong policy does not make up for the loss of such a check.
pub(super) fn opens_listener(old: &Listener, new: &Listener) -> bool {
    let [before, after] = [old, new].map(|listener| {
        let refuses = |filter: &Filter| matches!(filter, Filter::DirectResponse(_) | Filter::Fail(_));
        if listener.filters.iter().any(refuses) {
            return usize::MAX;
        }
        let validation = listener.protocol.termination().and_then(|(_, validation)| validation);
        listener.filters.iter().filter(|filter| is_check(filter)).count()
            + usize::from(validation.is_some_and(|validation| validation.is_required()))
    });
    after < before
}

/// Finds the exemptions of the `new` version that leave some `wanted` requests with less protection than before. Returns those
/// that leave the weakest protection.
fn exempted(old: Option<&Side<'_>>, new: &Side<'_>, wanted: &[&Requests]) -> Option<Exempted> {
    let mut weakened = BTreeSet::new();
    for guard in new.place.enforced() {
        for exemption in exemptions(guard.policy, &new.place).filter(|exemption| may_apply(exemption, wanted))
        {
            let requests = [wanted, &[exemption]].concat();
            let had_it = |earlier: &Guard<'_>, place: &Place<'_>| {
                earlier.name == guard.name && exemptions(earlier.policy, place).any(|had| had == exemption)
            };
            // For an exemption that both versions have, compare the lower bounds of the protection. Comparing the old upper bound
            // with the new lower bound would report that exemption as a weakening after every edit.
            let before =
                old.map(|old| match old.place.enforced().any(|earlier| had_it(earlier, &old.place)) {
                    true => at_least(&old.place, &requests),
                    false => at_most(&old.place, &requests),
                });
            let left = at_least(&new.place, &requests);
            if before.is_none_or(|before| left < before) {
                weakened.insert((left, describe::exemption(exemption)));
            }
        }
    }
    let protection = weakened.first()?.0;
    let weakest = weakened.into_iter().filter(|(left, _)| *left == protection);
    Some(Exempted { protection, conditions: weakest.map(|(_, conditions)| conditions).collect() })
}
