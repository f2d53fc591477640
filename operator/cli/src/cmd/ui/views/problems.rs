//! The problems that the page lists: those of `postern lint`, and failures that only a routing table or a data plane shows.

use std::collections::{BTreeMap, BTreeSet};

use postern_config::{BackendKey, Config, ObjectKey, RouteName};
use postern_explain::certificates::Certificates;
use postern_explain::describe::{self, Answer, Share};
use postern_explain::gaps::{self, Question};
use postern_explain::lint::{Examined, Finding, FindingKind, Linted, UnusedServices};
use postern_input::conditions::is_unhealthy;
use postern_input::examined::Needs;
use postern_input::{Input, messages};
use postern_output::notice::{Notice, Severity};
use postern_translate::Part;
use serde::Serialize;

use super::{object_name, parse_object, route_object, rule_origin, written_object};
use crate::cmd::lint;
use crate::cmd::ui::model::Model;
use crate::foreign;
use crate::views::undecided;

/// A route, and the index of one of its rules.
type RuleName = (RouteName, usize);

/// An entry of the page's list of problems: a message, with the object, rules and listeners to highlight for it.
#[derive(Serialize)]
pub struct Problem {
    #[serde(flatten)]
    notice: Notice,
    object: Option<String>,
    /// The file, and the line of the problem's first rule or else of its object.
    origin: Option<String>,
    /// The field, as in `spec.rules[0]`.
    path: Option<String>,
    /// The rules that the problem is about. Without any, it is about the whole object.
    rules: BTreeSet<RuleName>,
    listeners: Vec<String>,
    /// The addresses of the endpoints that are down.
    down: Vec<String>,
    /// Why the requests of the `rules` fail. A rule that fails for another reason is not added here, but gets its own problem.
    #[serde(skip)]
    cause: Option<String>,
}

/// What the tab Problems lists.
#[derive(Serialize)]
pub struct Problems {
    problems: Vec<Problem>,
    /// Why `lint` had nothing to examine.
    #[serde(skip_serializing_if = "Option::is_none")]
    unexamined: Option<Notice>,
}

impl Problem {
    fn new(notice: Notice, object: Option<String>) -> Self {
        let (origin, path, rules, listeners, down, cause) = Default::default();
        Self { notice, object, origin, path, rules, listeners, down, cause }
    }

    fn of_finding(input: &Input, Finding { kind, origin, object, path, fact, hint, .. }: Finding) -> Self {
        let notice = if kind == FindingKind::Status { Notice::error(fact) } else { Notice::warning(fact) };
        let rule = rule_at(&object, &path);
        let mut problem = Self { origin, path: Some(path), ..Self::new(notice.hint(hint), Some(object)) };
        if let Some(rule) = rule {
            problem.add_rule(input, rule);
        }
        problem
    }

    fn add_rule(&mut self, input: &Input, rule: RuleName) {
        if self.rules.is_empty() {
            self.origin = rule_origin(input, &rule.0, rule.1).or(self.origin.take());
        }
        self.rules.insert(rule);
    }
}

/// Returns the problems. The certificates of a cluster are not checked, so that no Secret is requested.
pub fn view(model: &Model) -> Problems {
    let input: &Input = &model.whole;
    let certificates = if input.is_live() { Certificates::default() } else { Certificates::of(input) };
    let of_files = || foreign::load(None, input, model.namespace.as_deref()).findings;
    let settings = model.foreign.clone().unwrap_or_else(of_files);
    let Examined { findings, warnings, unchecked } =
        lint::examine(&Linted { input, certificates }, settings, |namespace: &str| model.shows(namespace));

    let mut by_object = BTreeMap::<String, Vec<Problem>>::new();
    for finding in findings.into_iter().chain(warnings) {
        by_object.entry(finding.object.clone()).or_default().push(Problem::of_finding(input, finding));
    }
    add_listeners(input, &mut by_object);
    add_failing_rules(&model.input, &mut by_object);

    let invalid = BTreeMap::from_iter(input.errors.iter().map(|it| (messages::error(it).fact, &it.object)));
    let undecided = undecided::notices(&gaps::of(input, Question::Objects));
    let notices = model.notices.iter().cloned().chain(undecided).chain(unchecked.iter().map(Notice::warning));
    let mut problems = Vec::from_iter(notices.map(|notice| {
        let object = invalid.get(&notice.fact).and_then(|object| (*object).clone());
        Problem::new(notice, object)
    }));
    problems.extend(by_object.into_values().flatten());
    problems.extend(input.differences.iter().filter(|it| model.shows(&it.namespace)).map(|it| {
        Problem::new(
            Notice::warning(it.out_of_date().fact),
            Some(object_name(it.kind, &it.namespace, &it.name)),
        )
    }));
    Problems { problems, unexamined: model.unexamined(input, Needs::Attachments) }
}

/// Returns the problem of a backend of which `count` endpoints are down. A cluster does not tell their `addresses`.
pub fn of_health(
    input: &Input,
    gateway: &ObjectKey,
    backend: &str,
    count: u64,
    addresses: Vec<String>,
) -> Option<Problem> {
    let (config, key) = (&input.translation.plans.get(gateway)?.config, backend.parse::<BackendKey>().ok()?);
    let all = config.backends.get(&key)?.endpoints.len() as u64;
    let which = if addresses.is_empty() { String::new() } else { format!(": {}", addresses.join(", ")) };
    // `count` can exceed `all`, because the configuration does not list the addresses that an external hostname resolves to.
    let share = if count <= all { format!("{count} of {all}") } else { count.to_string() };
    let fact = format!("endpoints of {backend} are down at Gateway {gateway} ({share}){which}");
    let notice = if count == all { Notice::error(fact) } else { Notice::warning(fact) };
    let notice = notice
        .hint("see why they fail their health checks, refuse connections or were ejected for their errors");
    let mut rules = rules(input, gateway, config);
    rules.retain(|(_, _, shares)| shares.iter().any(|share| share.backend.as_deref() == Some(backend)));
    Some(Problem {
        origin: input.origin(key.kind.into(), &key.object),
        rules: rules.into_iter().map(|(rule, ..)| rule).collect(),
        down: addresses,
        ..Problem::new(notice, Some(written_object(key.kind.into(), &key.object)))
    })
}

/// Returns the rule that a field of a route belongs to.
fn rule_at(object: &str, path: &str) -> Option<RuleName> {
    let (kind, key) = parse_object(object)?;
    let (index, _) = path.strip_prefix("spec.rules[")?.split_once(']')?;
    Some((RouteName { key, kind: kind.as_route()? }, index.parse().ok()?))
}

/// Adds the affected listeners to each finding about a condition: `lint` reports a message once, however many listeners have it.
fn add_listeners(input: &Input, by_object: &mut BTreeMap<String, Vec<Problem>>) {
    for of in input.translation.statuses.conditions() {
        let Part::Listener(listener) = of.part else { continue };
        for problem in by_object.get_mut(&object_name(of.kind, of.namespace, of.name)).into_iter().flatten() {
            if of
                .conditions
                .iter()
                .any(|it| is_unhealthy(it) && problem.notice.fact.ends_with(it.message.as_str()))
            {
                problem.listeners.push(listener.to_string());
            }
        }
    }
}

/// Adds each rule whose requests fail to the finding that says why, or to a new one, as for a Service without endpoints.
fn add_failing_rules(input: &Input, by_object: &mut BTreeMap<String, Vec<Problem>>) {
    let unused = UnusedServices::new(&input.snapshot.objects, &input.translation);
    let all = input.translation.plans.iter().flat_map(|(gateway, plan)| rules(input, gateway, &plan.config));
    for (rule, answer, shares) in all {
        let of_shares = shares.into_iter().filter_map(|share| Some((share.answer?, share.backend)));
        for (fault, backend) in
            answer.map(|it| (it, None)).into_iter().chain(of_shares).filter(|it| it.0.is_fault())
        {
            // If the Service of an Ingress is missing, the rule's fault only says that there are no endpoints. So a finding that
            // the Service does not exist also counts as the explanation.
            let missing =
                backend.and_then(|name| Some(format!("`{}` does not exist", name.split_once(':')?.0)));
            let says_why = |Problem { notice: Notice { fact, .. }, path, rules, cause, .. }: &Problem| {
                let names_rule = path.as_ref().is_some_and(|path| path.starts_with("spec.rules["));
                let has_other_cause = cause.as_ref().is_some_and(|cause| *cause != fault.because);
                let is_of_other_rule = (names_rule || has_other_cause) && !rules.contains(&rule);
                let mut causes =
                    missing.as_deref().into_iter().chain([fault.because.trim_start_matches("the rule ")]);
                !is_of_other_rule && causes.any(|cause| fact.contains(cause))
            };
            let object = route_object(&rule.0);
            let known = by_object.entry(object.clone()).or_default();
            let index = known.iter().position(says_why).unwrap_or(known.len());
            if index == known.len() {
                let notice = Notice::error(format!("{}: {}", fault.short(), fault.because));
                known.push(Problem::new(
                    Notice { hint: unused.suggest(&fault.because), ..notice },
                    Some(object),
                ));
            }
            known[index].notice.severity = Severity::Error;
            known[index].cause.get_or_insert(fault.because);
            known[index].add_rule(input, rule.clone());
        }
    }
}

/// Returns the rules of a Gateway, each with its own response, or else with the backends that get some of its requests.
fn rules(input: &Input, gateway: &ObjectKey, config: &Config) -> Vec<(RuleName, Option<Answer>, Vec<Share>)> {
    let (mut all, unknown) = (Vec::new(), &input.unknown_endpoints);
    let mut add = |name: &RouteName, index: usize, answer: Option<Answer>, mut shares: Vec<Share>| {
        let standbys = Vec::from_iter(shares.iter_mut().filter_map(|share| share.fallback.take()));
        shares.extend(standbys.into_iter().map(|standby| *standby));
        shares.retain(|share| answer.is_none() && share.percent > 0.0);
        all.extend(input.shows(gateway, name).then(|| ((name.clone(), index), answer, shares)));
    };
    for (name, route) in config.routes.iter().filter(|(_, route)| !route.attachments.is_empty()) {
        for rule in &route.rules {
            add(name, rule.index, describe::answer(rule), describe::shares(config, rule, unknown));
        }
    }
    for (name, route) in config.layer4_routes.iter().filter(|(_, route)| !route.attachments.is_empty()) {
        add(name, 0, None, describe::layer4_shares(config, route, unknown));
    }
    all
}
