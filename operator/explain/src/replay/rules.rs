//! Counts the requests of each rule, and makes a test from one request of each rule.

use std::collections::{BTreeMap, HashMap};
use std::net::IpAddr;

use foldhash::fast::RandomState;
use postern_config::{ObjectKey, RouteName};
use postern_dataplane::dry_run::replay::RuleRef;
use serde::Serialize;

use super::examples::{Place, Shown};
use super::report::{Example, RuleTraffic, Verdict};
use super::ways::Finding;
use crate::input::Input;
use crate::{describe, expect};

/// The rules that requests have reached.
#[derive(Default)]
pub(super) struct Rules {
    /// The counts of each rule, by the index of the Gateway and [`RuleRef::id`].
    reached: HashMap<(usize, u32), Reached, RandomState>,
    /// The numbers of requests that cannot be reconstructed from the log, by the route and the rule that their lines name.
    logged: HashMap<(RouteName, usize), u64>,
}

struct Reached {
    rule: RuleRef,
    /// The number of requests whose outcome is the same as in the log, different, or undecided.
    counts: [u64; 3],
    /// The number of the request counted last, so that a request counts once even if several possible hosts reach the rule.
    last: u64,
    example: Option<(Verdict, Box<Example>)>,
}

/// A test for `postern test`, which expects what the manifests do.
#[derive(Serialize)]
pub struct Test {
    /// How the expected outcome compares with the log.
    #[serde(skip)]
    pub verdict: Verdict,
    request: String,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    headers: BTreeMap<String, String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    gateway: Option<ObjectKey>,
    #[serde(skip_serializing_if = "Option::is_none")]
    client: Option<IpAddr>,
    expect: Expectation,
}

#[derive(Serialize)]
struct Expectation {
    route: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    backend: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    path: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    status: Option<u16>,
    #[serde(skip_serializing_if = "Option::is_none")]
    location: Option<String>,
}

/// The tests for the rules that were reached.
#[derive(Default)]
pub struct Tests {
    /// The tests, in the order of the rules.
    pub tests: Vec<Test>,
    /// The rules that get no test, because the logged request reaches them only with personal data that may not be shown.
    pub untested: Vec<String>,
}

impl Rules {
    /// Counts the request with this `number`, which starts at 1.
    pub(super) fn add(
        &mut self,
        finding: &Finding<'_>,
        verdict: Verdict,
        number: u64,
        place: Place<'_>,
        shown: Shown,
    ) {
        if let Some((route, index)) = finding.logged_rule {
            *self.logged.entry((route.clone(), index)).or_default() += 1;
        }
        for way in finding.ways {
            let (Some(gateway), decision) = (way.new.gateway, &way.new.decision) else { continue };
            if let Some(rule) = &decision.rule {
                let reached = self.count(gateway.index, rule, verdict, number);
                if reached.example.as_ref().is_none_or(|(kept, _)| verdict < *kept) {
                    reached.example =
                        Some((verdict, Box::new(Example::new(finding.past.record, Some(way), place, shown))));
                }
            }
            for run in &way.new.elsewhere {
                if let Some((other, rule)) = run.gateway.zip(run.decision.rule.as_ref()) {
                    self.count(other.index, rule, Verdict::Undecided, number);
                }
            }
            for rival in &decision.rivals {
                self.count(gateway.index, rival, Verdict::Undecided, number);
            }
        }
    }

    fn count(&mut self, gateway: usize, rule: &RuleRef, verdict: Verdict, number: u64) -> &mut Reached {
        let new = || Reached { rule: rule.clone(), counts: [0; 3], last: 0, example: None };
        let reached = self.reached.entry((gateway, rule.id())).or_insert_with(new);
        reached.counts[verdict as usize] += u64::from(std::mem::replace(&mut reached.last, number) != number);
        reached
    }

    /// Returns the traffic of all rules. Adds their tests to `tests`.
    pub(super) fn finish(&self, input: &Input, mut tests: Option<&mut Tests>) -> Vec<RuleTraffic> {
        let named = self
            .reached
            .iter()
            .map(|((gateway, _), reached)| ((*gateway, reached.rule.route(), reached.rule.index()), reached));
        let (named, mut all) = (BTreeMap::from_iter(named), Vec::new());
        for (position, (key, plan)) in input.translation.plans.iter().enumerate() {
            let routes = plan.config.routes.iter().filter(|(name, _)| input.shows(key, name));
            for (name, settings) in
                routes.flat_map(|(name, route)| route.rules.iter().map(move |rule| (name, rule)))
            {
                let (index, generated) =
                    (settings.index, describe::is_generated(&plan.config, name, settings));
                let (reached, rule) = (named.get(&(position, name, index)), describe::rule(name, index));
                if let (Some(tests), Some((verdict, example))) =
                    (&mut tests, reached.and_then(|reached| reached.example.as_ref()))
                {
                    match test(input, key, &rule, *verdict, example) {
                        Some(test) => tests.tests.push(test),
                        None => tests.untested.push(rule.clone()),
                    }
                }
                let [same, different, undecided] = reached.map_or([0; 3], |reached| reached.counts);
                let undecided = undecided + self.logged.get(&(name.clone(), index)).unwrap_or(&0);
                let (gateway, route) = (key.to_string(), name.to_string());
                let origin = describe::generated_for(&plan.config, name, index);
                all.push(RuleTraffic {
                    gateway,
                    route,
                    index,
                    rule,
                    origin,
                    generated,
                    same,
                    different,
                    undecided,
                });
            }
        }
        all
    }
}

fn test(input: &Input, gateway: &ObjectKey, rule: &str, verdict: Verdict, example: &Example) -> Option<Test> {
    let explained =
        example.explain(input, gateway).filter(|explained| expect::rule(explained) == Some(rule))?;
    let share = explained.backends.iter().find(|share| share.sent.is_some() && explained.answer.is_none());
    Some(Test {
        verdict,
        request: format!("{} {}", example.method, example.url),
        headers: example.headers.clone(),
        gateway: (input.translation.plans.len() > 1).then(|| gateway.clone()),
        client: example.client,
        expect: Expectation {
            route: rule.into(),
            backend: share.and_then(|share| share.backend.clone()),
            path: share
                .and_then(|share| share.forwarded.as_ref().or(explained.forwarded.as_ref())?.path.clone()),
            status: explained.answer.as_ref().and_then(|answer| answer.status),
            location: explained.location.clone(),
        },
    })
}
