//! Collects the replayed requests whose outcome differs from the log, or is undecided, into a bounded number of groups.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::hash::{DefaultHasher, Hash, Hasher};

use postern_config::{BackendKey, BackendKind, ObjectKey};
use postern_dataplane::dry_run::replay::{Outcome, RuleRef};

use super::examples::{Place, Shown};
use super::gateways::Run;
use super::past::Likeness;
use super::report::{Example, Group, Refusal, Report, Verdict, counted, printable};
use super::ways::{Finding, Way};
use crate::diff::pair::Taker;
use crate::input::Input;
use crate::{describe, expect};

/// The most groups of requests with a different outcome, and the most groups of undecided requests.
const MAX_GROUPS: usize = 5000;
/// From this many groups on, requests without a rule are no longer told apart by host and path. Scanners send any number of such
/// requests.
const MAX_DETAILED: usize = 1000;
/// The number of groups that get a full explanation, which reads all rules of a listener.
const EXPLAINED: usize = 50;
/// What a report names as missing, in place of a log field, if the old manifests do not show how a request was handled.
pub(super) const OLD_RULE: &str = "old rule";

#[derive(Default)]
pub(super) struct Groups {
    groups: Vec<Group>,
    /// Positions in `groups` by [`key`], for different and for undecided requests.
    positions: [HashMap<u64, usize>; 2],
    ungrouped: u64,
    refusals: BTreeMap<(&'static str, String), u64>,
}

impl Groups {
    pub(super) fn add(&mut self, finding: &Finding<'_>, place: Place<'_>, shown: Shown) {
        let differs = finding.likeness.differs();
        if differs && let Some(refusal) = finding.ways.first().and_then(|way| refusal(&way.new)) {
            *self.refusals.entry(refusal).or_default() += 1;
        }
        let positions = &mut self.positions[usize::from(!differs)];
        let mut found = key(finding, differs);
        if differs && positions.len() >= MAX_DETAILED && !positions.contains_key(&found) {
            found = key(finding, false);
        }
        if let Some(position) = positions.get(&found) {
            let group = &mut self.groups[*position];
            group.count += 1;
            shorten(&mut group.prefix, &finding.past.record.path);
        } else if positions.len() < MAX_GROUPS {
            positions.insert(found, self.groups.len());
            self.groups.push(group(finding, place, shown));
        } else {
            self.ungrouped += 1;
        }
    }

    pub(super) fn finish(mut self, input: &Input, report: &mut Report) {
        self.groups.sort_by_key(|group| (group.verdict, Reverse(group.count)));
        for (rank, group) in self.groups.iter_mut().enumerate() {
            if group.prefix.is_empty() {
                group.prefix.push('/');
            }
            let end = match &group.missing {
                Some(field) if field == OLD_RULE => "the old manifests do not show how".into(),
                Some(field) => format!("the log lacks the {field}"),
                None => group.replayed.clone().unwrap_or_default(),
            };
            group.summary = format!(
                "{} under {} {}, and {end}",
                counted(group.count, "request"),
                group.prefix,
                group.logged
            );
            if rank < EXPLAINED && group.verdict == Verdict::Different {
                group.because = explanation(input, group).or(group.because.take());
            }
        }
        report.refusals =
            self.refusals.into_iter().map(|((kind, of), count)| Refusal { kind, of, count }).collect();
        report.refusals.sort_by_key(|refusal| Reverse(refusal.count));
        (report.groups, report.ungrouped) = (self.groups, self.ungrouped);
    }
}

/// Hashes what the requests of a group have in common, so that a line of a known group needs no string to be built.
fn key(Finding { past, likeness, ways, .. }: &Finding<'_>, is_detailed: bool) -> u64 {
    let hasher = &mut DefaultHasher::new();
    (likeness, past.backend().ok_or(past.record.status)).hash(hasher);
    if let Some(way) = ways.first() {
        let decision = &way.new.decision;
        std::mem::discriminant(&way.likeness).hash(hasher);
        if let Some(old) = way.old.as_ref().filter(|_| way.likeness == Likeness::Unexamined) {
            (old.gateway.map(|gateway| gateway.index), old.decision.rule.as_ref().map(RuleRef::id))
                .hash(hasher);
        }
        (way.new.gateway.map(|gateway| gateway.index), decision.rule.as_ref().map(RuleRef::id)).hash(hasher);
        match &decision.outcome {
            Outcome::Closed => way.attempt.port.hash(hasher),
            Outcome::Forward { times_out, .. } => times_out.hash(hasher),
            Outcome::Reply { status, reason, .. } => (status, reason, &decision.policy).hash(hasher),
        }
        if is_detailed && decision.rule.is_none() {
            let segment = past.record.path.split('/').nth(1).filter(|_| decision.outcome != Outcome::Closed);
            (way.attempt.host, segment).hash(hasher);
        }
    }
    hasher.finish()
}

/// Removes segments from a prefix until `path` begins with the prefix.
fn shorten(prefix: &mut String, path: &str) {
    while !prefix.is_empty()
        && !path.strip_prefix(prefix.as_str()).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    {
        prefix.truncate(prefix.rfind('/').unwrap_or(0));
    }
}

fn group(Finding { past, likeness, ways, .. }: &Finding<'_>, place: Place<'_>, shown: Shown) -> Group {
    let run = ways.first().map(|way| &way.new);
    Group {
        verdict: if likeness.differs() { Verdict::Different } else { Verdict::Undecided },
        count: 1,
        summary: String::new(),
        prefix: printable(&past.record.path),
        logged: match (past.backend(), past.record.status) {
            (Some(backend), _) => format!("went to {}", printable(backend)),
            (None, Some(status)) => format!("got {status}"),
            (None, None) => "arrived".into(),
        },
        replayed: ways.first().map(|way| would(&way.new, &way.likeness)),
        missing: match likeness {
            Likeness::Lacks(field) => Some(field.to_string()),
            Likeness::Unexamined => Some(OLD_RULE.into()),
            _ => None,
        },
        gateway: run.and_then(|run| run.gateway).map(|gateway| gateway.key.to_string()),
        rule: run.and_then(rule),
        because: ways.first().and_then(because),
        example: Example::new(past.record, ways.first(), place, shown),
    }
}

/// Names the rule that takes a request, as in `shop/api rule 0`.
pub(super) fn rule(run: &Run<'_>) -> Option<String> {
    run.decision.rule.as_ref().map(|rule| describe::rule(rule.route(), rule.index()))
}

fn would(run: &Run<'_>, likeness: &Likeness) -> String {
    let has_other_target = *likeness == Likeness::OtherTarget;
    let outcomes = run.outcomes().map(|outcome| match outcome {
        Outcome::Closed => "fail to connect".to_owned(),
        Outcome::Forward { backend, times_out: true, .. } => format!("time out at {backend}"),
        Outcome::Forward { backend, .. } if has_other_target => format!("go to {backend} with another path"),
        Outcome::Forward { backend, .. } => format!("go to {backend}"),
        Outcome::Reply { status, .. } if has_other_target => format!("get {status} with another location"),
        Outcome::Reply { status, .. } => format!("get {status}"),
    });
    let rivals = &run.decision.rivals;
    let more = match likeness {
        Likeness::Changed(differences) => format!(" with {differences}"),
        Likeness::Lacks(_) if run.decision.may_refuse.is_some() => " or be refused".into(),
        Likeness::Lacks(_) if !rivals.is_empty() => {
            let names = rivals.iter().map(|rival| describe::rule(rival.route(), rival.index()));
            format!(" or match {}", describe::first_few(names))
        }
        _ => String::new(),
    };
    format!("would {}{more}", Vec::from_iter(outcomes).join(" or "))
}

fn because(way: &Way<'_>) -> Option<String> {
    match &way.likeness {
        Likeness::Different | Likeness::OtherTarget => cause(&way.new),
        Likeness::Changed(differences) => Some(differences.details()),
        Likeness::Unexamined => way.old.as_ref().map(problem),
        Likeness::Same | Likeness::Lacks(_) => None,
    }
}

/// Says why a run of the old manifests does not lead to the logged outcome.
fn problem(old: &Run<'_>) -> String {
    let Some((taker, taken)) = old.taker().zip(old.decision.rule.as_ref()) else {
        return "no old rule matches".into();
    };
    let name = describe::generated_for(taker.place.config, taken.route(), taken.index())
        .unwrap_or_else(|| describe::rule(taken.route(), taken.index()));
    let fails = old.outcomes().any(|outcome| matches!(outcome, Outcome::Reply { status: 500.., .. }));
    let why = if fails { fault(&taker) } else { cause(old) };
    let why = why.map_or(String::new(), |why| format!(" ({why})"));
    format!("by the old {name}, it {}{why}", would(old, &Likeness::Different))
}

/// Returns what is invalid or missing for a rule.
fn fault(Taker { place, input, .. }: &Taker<'_>) -> Option<String> {
    let (route, rule) = place.route.zip(place.rule)?;
    // An Ingress treats a missing Service as one without endpoints.
    let is_missing = |key: &&BackendKey| {
        key.kind == BackendKind::Service && !input.snapshot.objects.services.contains_key(&key.object)
    };
    if let Some(key) = rule.backends().find(is_missing) {
        return Some(format!("Service {} is missing", key.object));
    }
    let ingress = route.key.ingress().and_then(|key| input.translation.statuses.ingresses.get(&key));
    let warnings =
        ingress.into_iter().flat_map(|outcome| &outcome.warnings).filter(|warning| warning.is_problem());
    let obstacles = Vec::from_iter(place.enforced().filter_map(|guard| Some(guard.obstacle?.to_string())));
    let of_policies =
        place.enforced().filter_map(|guard| Some(&guard.policy.fault.as_ref()?.message)).chain(&obstacles);
    let messages = Vec::from_iter(warnings.map(|warning| &warning.message).chain(of_policies));
    if !messages.is_empty() {
        return Some(describe::first_few(messages));
    }
    let shares = describe::shares(place.config, rule, &input.unknown_endpoints);
    Some(describe::answer(rule).or_else(|| shares.into_iter().find_map(|share| share.answer))?.because)
}

/// Returns the kind of setting that refuses a request, and the policy or rule that has it.
fn refusal(run: &Run<'_>) -> Option<(&'static str, String)> {
    let policy = || run.decision.policy.as_deref();
    match run.decision.outcome {
        Outcome::Forward { times_out: true, .. } => Some(("timeout", rule(run)?)),
        Outcome::Reply { reason: Some("body_too_large"), .. } => Some(("body limit", rule(run)?)),
        Outcome::Reply { reason: Some("address_denied"), .. } => {
            Some(("address list", format!("AccessPolicy {}", policy()?)))
        }
        Outcome::Reply { reason: Some("rate_limited"), .. } => {
            Some(("rate limit", policy()?.replacen('/', " ", 1)))
        }
        _ => None,
    }
}

fn cause(run: &Run<'_>) -> Option<String> {
    match (refusal(run), &run.decision.outcome) {
        (Some((kind, of)), _) => Some(format!("refused by the {kind} of {of}")),
        (None, Outcome::Closed) => Some("no listener serves this scheme, host and port".into()),
        (None, Outcome::Reply { reason, .. }) => reason.map(|reason| reason.replace('_', " ")),
        (None, Outcome::Forward { .. }) => None,
    }
}

/// Returns what `postern route` says about the example of a group, if the example has the group's rule and outcome there.
fn explanation(input: &Input, group: &Group) -> Option<String> {
    let gateway: ObjectKey = group.gateway.as_ref()?.parse().ok()?;
    let explained = group.example.explain(input, &gateway)?;
    if expect::rule(&explained) != group.rule.as_deref() {
        return None;
    }
    match (explained.refused, explained.answer) {
        (Some(because), _) => Some(because),
        (None, Some(answer)) => {
            // Give no explanation for a 401: its text advises options of `postern route`, which `postern replay` does not have.
            let status = answer.status.filter(|status| *status != 401)?;
            let reason = answer.reason.map_or(String::new(), |reason| format!(" ({reason})"));
            (group.replayed == Some(format!("would get {status}")))
                .then(|| format!("{}{reason}", answer.because))
        }
        (None, None) if group.because.is_some() => None,
        (None, None) => Some(format!("beats the next candidate on {}", explained.winner?.beats_the_next_on?)),
    }
}
