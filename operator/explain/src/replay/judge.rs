//! Compares a replayed request with the log, for one possible host and scheme. The old manifests fill in what the log lacks.

use postern_dataplane::dry_run::replay::{Field, Outcome};

use super::gateways::{GATEWAY, Run};
use super::names::plain;
use super::pairs::Pairs;
use super::past::{BACKEND, LOCATION, Likeness, Past};

/// What the old manifests do with the logged request.
pub(super) struct Earlier<'a> {
    pub(super) run: &'a Run<'a>,
    /// Whether the old manifests can have produced the logged outcome, according to [`explains`].
    pub(super) is_explained: bool,
    pub(super) pairs: &'a Pairs,
    pub(super) host: &'a str,
}

/// Returns whether `old`, the result of a request under the old manifests, is compatible with the outcome in the log.
pub(super) fn explains(past: &Past<'_>, old: &Run<'_>) -> bool {
    old.decision.may_differ.is_some()
        || old.is_broken()
        || may_have_refused(past, old)
        || old.outcomes().any(|outcome| !past.compare(outcome).differs())
}

fn may_have_refused(past: &Past<'_>, old: &Run<'_>) -> bool {
    (old.decision.may_refuse.is_some() || old.decision.is_limited) && past.may_be_refusal()
}

/// Compares a run of the new manifests with the log. `sent` is the logged path and query.
pub(super) fn judge(past: &Past<'_>, sent: &str, new: &Run<'_>, earlier: Option<&Earlier<'_>>) -> Likeness {
    let old = earlier.filter(|earlier| earlier.is_explained).map(|earlier| earlier.run);
    let decision = &new.decision;
    if let Some(field) = &decision.may_differ {
        return Likeness::Lacks(field.clone());
    }
    let has_known_gateway = !new.is_contested || old.is_some_and(|old| new.has_gateways_of(old));
    let old = old
        .filter(|old| old.decision.may_differ.is_none() && !old.is_broken() && !may_have_refused(past, old));
    let mut each = new.outcomes().map(|outcome| refine(past, outcome, sent, old));
    let first = each.next().unwrap_or(Likeness::Different);
    let likeness = match old {
        Some(old)
            if decision.backend_refs > 1 && is_same_split(old, new) && past.was_forwarded != Some(false) =>
        {
            Likeness::Same
        }
        _ if each.all(|other| other.agrees_with(&first)) => first,
        _ => Likeness::Lacks(Field::Named("weights")),
    };
    let likeness = match earlier {
        Some(earlier) if likeness == Likeness::Same && has_known_gateway => earlier.compare_rules(new),
        Some(earlier) if likeness == Likeness::Lacks(BACKEND) && earlier.run.is_broken() => {
            Likeness::Unexamined
        }
        _ => likeness,
    };
    // A forwarded request has passed the old rule's checks, so it also passes the new rule's if those are the same.
    let has_passed = || {
        let both = old.zip(earlier).filter(|_| past.was_forwarded == Some(true));
        both.is_some_and(|(old, earlier)| earlier.pairs.refuse_alike(old, new))
    };
    match (likeness, &decision.may_refuse) {
        (Likeness::Same, _) if !has_known_gateway => Likeness::Lacks(GATEWAY),
        (Likeness::Different, _) if decision.may_skip_redirect => {
            Likeness::Lacks(Field::Header("x-forwarded-proto".into()))
        }
        (Likeness::Same, Some(field)) if !has_passed() => Likeness::Lacks(field.clone()),
        (_, Some(field)) if past.may_be_refusal() => Likeness::Lacks(field.clone()),
        (Likeness::Different, None)
            if decision.is_limited && past.may_be_refusal() && past.record.status == Some(429) =>
        {
            Likeness::Lacks(Field::EXACT_TIME)
        }
        (likeness, _) => likeness,
    }
}

impl Earlier<'_> {
    /// Compares the old and the new rule of a request whose new outcome equals the logged one.
    fn compare_rules(&self, new: &Run<'_>) -> Likeness {
        let doubt = self.run.decision.may_differ.clone();
        if self.is_explained && doubt.is_none() && !self.run.is_broken() {
            self.pairs.compare(self.run, new, self.host).map_or(Likeness::Same, Likeness::Changed)
        } else if matches!(new.decision.outcome, Outcome::Reply { status: 300.., .. }) {
            // The old rule is unknown, but for a refusal or a redirect it is enough that the response equals the logged one.
            Likeness::Same
        } else {
            doubt.map_or(Likeness::Unexamined, Likeness::Lacks)
        }
    }
}

fn is_same_split(old: &Run<'_>, new: &Run<'_>) -> bool {
    let (old, new) = (old.shares(), new.shares());
    old.iter().all(|share| new.contains(share)) && new.iter().all(|share| old.contains(share))
}

/// Compares the `new` outcome of a request with the log. If the log agrees, or lacks the backend or the redirect target, the
/// outcomes under the `old` manifests are compared too, to find differences that the log cannot show.
fn refine(past: &Past<'_>, new: &Outcome, sent: &str, old: Option<&Run<'_>>) -> Likeness {
    let likeness = past.compare(new);
    let is_same = likeness == Likeness::Same;
    let is_open = matches!(&likeness, Likeness::Lacks(field) if *field == BACKEND || *field == LOCATION);
    let Some(old) = old.filter(|_| is_same || is_open) else { return likeness };
    let each = || old.outcomes().map(|old| between(old, new, sent));
    if each().all(|found| found == Likeness::Same) {
        Likeness::Same
    } else if each().any(|found| found == Likeness::Same) {
        likeness
    } else if each().any(|found| found == Likeness::OtherTarget) {
        Likeness::OtherTarget
    } else if past.is_alias && !is_same {
        // The logged backend is an ExternalName Service, so a backend with another name may still lead to the same host.
        likeness
    } else {
        Likeness::Different
    }
}

fn between(old: &Outcome, new: &Outcome, sent: &str) -> Likeness {
    use Outcome::{Forward, Reply};
    let has_same_target = match (old, new) {
        (Forward { backend: was, target: got, .. }, Forward { backend, target, .. })
            if was == backend || plain(was) == plain(backend) =>
        {
            got.as_deref().unwrap_or(sent) == target.as_deref().unwrap_or(sent)
        }
        (Reply { status: was, location: got, .. }, Reply { status, location, .. }) if was == status => {
            got == location
        }
        _ => return Likeness::Different,
    };
    if has_same_target { Likeness::Same } else { Likeness::OtherTarget }
}
