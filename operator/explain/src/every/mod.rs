//! Proves what an entry `every:` of a test file states, or finds a request that shows the opposite.
//!
//! `claim` describes the requests that could break the statement, and errs toward too many. If the routing table has none of
//! them, that is a proof. Otherwise `confirm` runs them through the pipeline, and only one that gets through is a counterexample.

mod claim;
mod confirm;
mod entry;
mod exits;
mod omissions;
mod survey;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use postern_compare::{self as compare, SampleRequest};
use postern_config::routing::{Candidate, Layer4Table};
use postern_config::{Config, ObjectKey};

use self::claim::{Claim, Scope};
pub use self::confirm::Counterexample;
pub use self::entry::Entry;
use self::exits::Exit;
use self::survey::Survey;
use crate::describe;
use crate::describe::access::Place;
use crate::expect::Difference;
use crate::input::{GatewayError, Input};

/// The most possible counterexamples that are run through a Gateway's pipeline for one expectation of an `every` test.
const MAX_SUSPECTS: usize = 500;
/// The most access checks that are listed as the reasons why an `every` test holds.
const MAX_GROUNDS: usize = 20;

/// The result of an `every` test. The test is proven if `differences` is empty.
#[derive(Default)]
pub struct Proof {
    /// The expectations that are refuted, or cannot be decided.
    pub differences: Vec<Difference>,
    /// A request for each expectation that is refuted.
    pub counterexamples: Vec<Counterexample>,
    /// The checks that make the test hold, such as `AccessPolicy shop/login`.
    pub grounds: BTreeSet<String>,
}

/// The result of a search for requests that break one expectation of an `every` test.
enum Found {
    Nothing,
    Request(Box<Counterexample>),
    /// Why a counterexample may exist, although none was found.
    Undecided(String),
}

/// Runs the `every` tests of one input.
pub struct Prover<'i> {
    input: &'i Input,
    surveys: BTreeMap<&'i ObjectKey, Survey<'i>>,
}

impl<'i> Prover<'i> {
    /// Prepares the tests of an input that has all Gateways.
    pub fn new(input: &'i Input) -> Self {
        let plans = input.translation.plans.iter();
        Self {
            input,
            surveys: plans
                .map(|(gateway, plan)| (gateway, Survey::new(input, gateway, &plan.config)))
                .collect(),
        }
    }

    /// Runs an `every` test on all Gateways that it selects. Fails if it names one that Postern does not serve.
    pub fn prove(&self, entry: &Entry) -> Result<Proof, GatewayError> {
        let mut gateways = self.input.plans(entry.every.gateway.as_ref())?;
        gateways.retain(|(gateway, _)| entry.every.has_gateway(gateway, self.input.class_of(gateway)));
        let mut entry = entry.clone();
        // The backend in `every` also stands for all backends that may share its endpoints. A backend in `except` stands only for
        // itself.
        entry
            .every
            .backend
            .iter_mut()
            .for_each(|backend| backend.find_aliases(self.input, self.surveys.values()));
        let entry = &entry;
        let mut proof = Proof::default();
        let mut possible_grounds = BTreeSet::new();
        for claim in Claim::all(entry) {
            let found = match self.refute(&gateways, entry, claim, &mut possible_grounds) {
                Found::Nothing => continue,
                Found::Undecided(why) => format!("no proof: {why}"),
                Found::Request(example) => {
                    let found = example.outcome.clone();
                    proof.counterexamples.push(*example);
                    found
                }
            };
            proof.differences.push(Difference {
                part: claim.part().into(),
                expected: claim.expected(),
                found,
            });
        }
        if proof.differences.is_empty() {
            match self.grounds(&gateways, entry, possible_grounds.len().min(MAX_GROUNDS)) {
                Ok(grounds) => proof.grounds = grounds,
                Err(found) => proof.differences.push(Difference {
                    part: Claim::Unreached.part().into(),
                    expected: Claim::Unreached.expected(),
                    found,
                }),
            }
        }
        Ok(proof)
    }

    /// Returns the rules that serve requests which an `every` test selects.
    pub fn rules(&self, entry: &Entry) -> BTreeSet<String> {
        let mut rules = BTreeSet::new();
        for gateway in self.input.translation.plans.keys() {
            let scope = Scope::new(self.input, gateway, entry, Claim::Unreached);
            self.search(&scope, &mut |_| (), &mut |_, exit| {
                rules.extend(exit.rule_name().map(|(route, index)| describe::rule(route, index)));
                false
            });
        }
        rules
    }

    /// Returns the names of the checks that make the test hold, such as `AccessPolicy shop/login`, and stops searching once it has
    /// `wanted` of them. Fails with the reason if the lack of a counterexample is no proof, as when the test selects no request.
    fn grounds(
        &self,
        gateways: &[(&ObjectKey, &Config)],
        entry: &Entry,
        wanted: usize,
    ) -> Result<BTreeSet<String>, String> {
        if let Some(omission) = omissions::find(self.input, entry) {
            return Err(format!("that {omission}"));
        }
        let (mut is_selecting, mut obstacle) = (false, None);
        let mut grounds = BTreeSet::new();
        for &(gateway, _) in gateways {
            let named = entry.every.backend.as_ref();
            if let Some(backend) = named
                .and_then(|named| self.surveys[gateway].called().iter().find(|backend| named.is(backend)))
            {
                return Err(format!(
                    "that Gateway {gateway} also calls {backend} for authorization or error pages, which no proof covers"
                ));
            }
            if !is_selecting || grounds.len() < wanted {
                let claims = Vec::from_iter(
                    Claim::all(entry).map(|claim| Scope::new(self.input, gateway, entry, claim)),
                );
                let scope = Scope::new(self.input, gateway, entry, Claim::Unreached);
                obstacle = obstacle.or(self.search(&scope, &mut |_| (), &mut |_, exit| {
                    is_selecting = true;
                    grounds.extend(claims.iter().flat_map(|scope| scope.grounds(exit)));
                    grounds.len() >= wanted
                }));
            }
        }
        let nothing =
            || "that it selects no request that is served: check its names, and `postern status`".into();
        if is_selecting {
            Ok(grounds)
        } else {
            Err(obstacle.map_or_else(nothing, |why| format!("that {why}")))
        }
    }

    fn refute(
        &self,
        gateways: &[(&ObjectKey, &Config)],
        entry: &Entry,
        claim: Claim<'_>,
        possible_grounds: &mut BTreeSet<String>,
    ) -> Found {
        let mut doubt = None;
        for &(gateway, _) in gateways {
            // Most Gateways have no suspect, and so need no pipeline.
            let pipeline = LazyCell::new(|| self.input.tables.explainer(self.input, gateway));
            let scope = Scope::new(self.input, gateway, entry, claim);
            let (mut example, mut suspects) = (None, 0);
            let obstacle = self.search(
                &scope,
                &mut |exit| possible_grounds.extend(scope.grounds(exit)),
                &mut |request, exit| {
                    suspects += 1;
                    let pipeline = pipeline.as_ref().map_err(ToString::to_string);
                    match pipeline.and_then(|pipeline| confirm::confirm(&scope, pipeline, request, exit)) {
                        Ok(confirmed) => example = Some(confirmed),
                        Err(why) => _ = doubt.get_or_insert(why),
                    }
                    example.is_some() || suspects == MAX_SUSPECTS
                },
            );
            if let Some(example) = example {
                return Found::Request(Box::new(example));
            }
            doubt = doubt.or(obstacle);
        }
        doubt.map_or(Found::Nothing, Found::Undecided)
    }

    /// Calls `visit` with the requests and connections that could break a test, until it returns `true`. If some requests could not
    /// be examined, returns the reason.
    ///
    /// `consider` gets the backends, mirrors and responses of all rules that a selected request may take, and of some others.
    fn search<'c>(
        &self,
        scope: &Scope<'c>,
        consider: &mut dyn FnMut(&Exit<'c>),
        visit: &mut dyn FnMut(&SampleRequest, &Exit<'c>) -> bool,
    ) -> Option<String> {
        let Scope { gateway, config, entry, .. } = *scope;
        let table = self.input.tables.of(gateway, config);
        if !config.layer4_routes.is_empty() {
            let routes = Layer4Table::build(config, |_, _| ());
            let named =
                Vec::from_iter(entry.except.iter().chain([&entry.every]).flat_map(|selector| &selector.host));
            for (connection, listener, route) in compare::connections(&table, &routes, &named) {
                let mut exits =
                    exits::of(Place::of_layer4(config, listener, route)).inspect(|exit| consider(exit));
                if exits.any(|exit| {
                    scope.suspects_connection(&exit, &connection.host) && visit(&connection, &exit)
                }) {
                    return None;
                }
            }
        }
        let routes = entry.every.backend.as_ref().map(|backend| self.surveys[gateway].routes_to(backend));
        let is_unselected = |candidate: &Candidate<()>| {
            let hostnames = candidate.hostname().zip(entry.every.host.as_ref());
            routes.as_ref().is_some_and(|routes| !routes.contains(candidate.route()))
                || hostnames.is_some_and(|(own, selected)| own.intersect(selected).is_none())
        };
        let undecided = compare::find(
            &table,
            |listener, candidate| {
                if candidate.is_some_and(is_unselected) {
                    return Vec::new();
                }
                let place = survey::place(config, listener, candidate);
                exits::of(place)
                    .inspect(|exit| consider(exit))
                    .filter_map(|exit| scope.suspects(exit))
                    .collect()
            },
            visit,
        );
        let compare::Undecided { port, hostname, obstacle } = undecided.first()?;
        Some(format!(
            "the requests for {hostname} on port {port} of Gateway {gateway} cannot all be examined: {obstacle}"
        ))
    }
}
