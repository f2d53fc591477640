//! The Gateways of one version of the manifests, compiled to replay many logged requests.

use std::collections::HashSet;
use std::sync::{Arc, OnceLock};

use http::HeaderMap;
use postern_config::routing::{Candidate, Request, RouteTable, path};
use postern_config::{BackendKey, Config, ObjectKey, Protocol, RouteName, RouteRule, Scheme};
use postern_dataplane::dry_run::Explainer;
use postern_dataplane::dry_run::replay::{Attempt, Decision, Evidence, Field, Moment, Outcome};
use postern_translate::Plan;

use super::names::plain;
use crate::describe::access::{Place, Protection};
use crate::describe::{self, sole_share};
use crate::diff::pair::Taker;
use crate::input::{GatewayError, Input, Tables};

pub(super) const GATEWAY: Field = Field::Named("Gateway");

/// A Gateway with a pipeline of its own, since the pipeline holds the counters of rate limits.
pub(super) struct Gateway<'i> {
    /// The position of the Gateway among those of its version.
    pub(super) index: usize,
    pub(super) key: &'i ObjectKey,
    pub(super) config: &'i Config,
    input: &'i Input,
    plan: &'i Plan,
    /// The routing table with all routes, for [`select`].
    routes: OnceLock<RouteTable<()>>,
    /// The routing table of the listeners, without routes.
    table: RouteTable<()>,
    explainer: Arc<Explainer>,
    /// The backends that are invalid, or known to have no endpoint.
    unavailable: HashSet<String>,
}

/// What the old or the new manifests do with a logged request.
#[derive(Default)]
pub(super) struct Run<'g> {
    /// `None` if no Gateway has the port.
    pub(super) gateway: Option<&'g Gateway<'g>>,
    pub(super) listener: Option<&'g str>,
    /// The pipeline's decision if the request goes to the rule's first backendRef.
    pub(super) decision: Decision,
    /// The outcomes if the request goes to each further backendRef of the rule.
    others: Vec<Outcome>,
    /// The results at further Gateways that also have a rule for the request.
    pub(super) elsewhere: Vec<Run<'g>>,
    /// Whether another Gateway also has a listener for the request but no rule for it, and so has a different outcome.
    pub(super) is_contested: bool,
}

/// The match that takes a request.
pub(super) struct Selected<'g> {
    gateway: &'g Gateway<'g>,
    pub(super) listener: &'g str,
    pub(super) candidate: &'g Candidate<()>,
}

/// Compiles the Gateways of an input. Fails if a data plane could not start.
pub(super) fn compile(input: &Input) -> Result<Vec<Gateway<'_>>, GatewayError> {
    let unknown = &input.unknown_endpoints;
    let mut gateways = Vec::new();
    for (index, (key, plan)) in input.translation.plans.iter().enumerate() {
        let config = &*plan.config;
        let is_unavailable = |backend: &&BackendKey| sole_share(config, backend, unknown).answer.is_some();
        let listeners = Config { listeners: config.listeners.clone(), ..Config::default() };
        gateways.push(Gateway {
            index,
            key,
            config,
            input,
            plan,
            routes: OnceLock::new(),
            table: RouteTable::build(&listeners, |_, _, _| ()),
            explainer: Tables::default().explainer(input, key)?,
            unavailable: config.backends.keys().filter(is_unavailable).map(ToString::to_string).collect(),
        });
    }
    Ok(gateways)
}

/// Runs a request at the Gateway that has a rule for it, or else at a Gateway with its listener or its port. The run is undecided
/// if several Gateways have a rule and disagree.
pub(super) fn run<'g>(
    gateways: &'g [Gateway<'g>],
    evidence: &Evidence<'_>,
    attempt: &Attempt<'_>,
) -> Run<'g> {
    let mut best: Option<Run<'g>> = None;
    for gateway in gateways {
        let Some(listener) = gateway.listener(attempt) else { continue };
        let next = gateway.run(Some(listener), evidence, attempt);
        match &mut best {
            Some(first) if !next.may_have_rule() => {
                first.is_contested |= !first.outcomes().eq(next.outcomes())
            }
            Some(first) if first.may_have_rule() => first.absorb(next),
            Some(first) => {
                let is_contested = first.is_contested || !first.outcomes().eq(next.outcomes());
                *first = Run { is_contested, ..next };
            }
            None => best = Some(next),
        }
    }
    let without_listener = || {
        let gateway = gateways.iter().find(|gateway| gateway.serves(attempt.port, attempt.scheme))?;
        Some(gateway.run(None, evidence, attempt))
    };
    best.or_else(without_listener).unwrap_or_default()
}

/// Finds the match for a request by its host, path and method, if exactly one Gateway has a match. This search costs far less
/// than a [`run`].
pub(super) fn select<'g>(
    gateways: &'g [Gateway<'g>],
    evidence: &Evidence<'_>,
    attempt: &Attempt<'_>,
) -> Option<Selected<'g>> {
    let request = Request {
        host: attempt.host,
        path: &path::normalize(&evidence.record.path),
        query: None,
        method: &evidence.record.method.as_deref()?.parse().ok()?,
        headers: &HeaderMap::new(),
    };
    let mut each = gateways.iter().filter_map(|gateway| {
        let routes = gateway.routes.get_or_init(|| RouteTable::build(gateway.config, |_, _, _| ()));
        let listener = routes.port(attempt.port)?.listener(attempt.host)?;
        Some(Selected {
            gateway,
            listener: listener.name(),
            candidate: listener.select(&request).ok()??.candidate,
        })
    });
    each.next().filter(|_| each.next().is_none())
}

/// Returns whether a [`run`] would get past the handshake; `None` if that depends on the Gateway.
pub(super) fn is_open(gateways: &[Gateway<'_>], attempt: &Attempt<'_>) -> Option<bool> {
    let mut each = gateways
        .iter()
        .filter_map(|gateway| Some(connects(gateway.protocol(gateway.listener(attempt)?), attempt.scheme)));
    let first = each.next().unwrap_or_else(|| {
        connects(None, attempt.scheme)
            && gateways.iter().any(|gateway| gateway.serves(attempt.port, attempt.scheme))
    });
    each.all(|other| other == first).then_some(first)
}

/// Returns whether a client can send a request to a listener with this protocol, or to a port that has no listener for the host.
fn connects(protocol: Option<&Protocol>, scheme: Scheme) -> bool {
    let Some(protocol) = protocol else { return scheme == Scheme::Http };
    !protocol.is_layer4()
        && match scheme {
            Scheme::Http => !protocol.begins_with_tls(),
            Scheme::Https => protocol.termination().is_some_and(|(certificates, _)| !certificates.is_empty()),
        }
}

impl Gateway<'_> {
    /// Returns whether the Gateway listens on a port with this scheme.
    pub(super) fn serves(&self, port: u16, scheme: Scheme) -> bool {
        let first = self.table.port(port).and_then(|port| port.listeners().next());
        let listener = first.and_then(|first| self.config.listeners.get(&**first.name()));
        listener.is_some_and(|listener| listener.protocol.begins_with_tls() == (scheme == Scheme::Https))
    }

    fn listener(&self, attempt: &Attempt<'_>) -> Option<&str> {
        Some(&**self.table.port(attempt.port)?.listener(attempt.host)?.name())
    }

    fn taker<'g>(
        &'g self,
        listener: &str,
        rule: Option<(&'g RouteName, &'g RouteRule)>,
        match_index: usize,
    ) -> Option<Taker<'g>> {
        Some(Taker {
            input: self.input,
            gateway: self.key,
            plan: self.plan,
            place: Place::of_rule(self.config, listener, rule)?,
            matched: rule.and_then(|(_, rule)| rule.matches.get(match_index)),
        })
    }

    fn protocol(&self, listener: &str) -> Option<&Protocol> {
        self.config.listeners.get(listener).map(|found| &found.protocol)
    }

    fn run<'g>(
        &'g self,
        listener: Option<&'g str>,
        evidence: &Evidence<'_>,
        attempt: &Attempt<'_>,
    ) -> Run<'g> {
        let mut run = Run { gateway: Some(self), listener, ..Run::default() };
        let protocol = listener.and_then(|name| self.protocol(name));
        if !connects(protocol, attempt.scheme) {
            return run;
        }
        run.decision = self.decide(evidence, attempt);
        for backend_ref in 1..run.decision.backend_refs {
            let other =
                self.decide(evidence, &Attempt { backend_ref, moment: Moment::Uncounted, ..*attempt });
            run.decision.may_refuse = run.decision.may_refuse.or(other.may_refuse);
            run.decision.may_differ = run.decision.may_differ.or(other.may_differ);
            run.others.push(other.outcome);
        }
        if protocol
            .and_then(|protocol| protocol.termination()?.1)
            .is_some_and(|validation| validation.is_required())
        {
            run.decision.may_refuse = Some(Field::Named("client certificate"));
        }
        run
    }

    fn decide(&self, evidence: &Evidence<'_>, attempt: &Attempt<'_>) -> Decision {
        let mut decision = self.explainer.decide(evidence, attempt);
        if matches!(&decision.outcome, Outcome::Forward { backend, .. } if self.unavailable.contains(&**backend))
        {
            decision.outcome = Outcome::Reply { status: 503, reason: Some("no_endpoint"), location: None };
        }
        decision
    }
}

impl Selected<'_> {
    pub(super) fn taker(&self) -> Option<Taker<'_>> {
        let rule = (self.candidate.route(), self.candidate.rule().rule());
        self.gateway.taker(self.listener, Some(rule), self.candidate.match_index())
    }

    /// Returns whether the backend of an outcome is the only one of the rule, and nothing on the way there is invalid.
    pub(super) fn only_leads_to(&self, outcome: &Outcome) -> bool {
        let rule = self.candidate.rule().rule();
        let (Outcome::Forward { backend, .. }, [only]) = (outcome, rule.backend_refs()) else {
            return false;
        };
        let name = only.target.backend().map(ToString::to_string);
        name.is_some_and(|name| plain(&name) == plain(backend) && !self.gateway.unavailable.contains(&name))
            && describe::answer(rule).is_none()
            && self.taker().is_some_and(|taker| taker.place.protection(|_| false) != Protection::Closed)
    }
}

impl<'g> Run<'g> {
    /// Returns the Gateway, listener and rule that take the request; `None` if no listener does.
    pub(super) fn taker(&self) -> Option<Taker<'_>> {
        let route = self.decision.rule.as_ref().map(|rule| rule.route());
        self.gateway?.taker(self.listener?, route.zip(self.rule()), self.decision.match_index)
    }

    /// Returns this run, and the runs at further Gateways.
    pub(super) fn at_each_gateway(&self) -> impl Iterator<Item = &Self> {
        std::iter::once(self).chain(&self.elsewhere)
    }

    pub(super) fn gateway_key(&self) -> Option<&ObjectKey> {
        self.gateway.map(|gateway| gateway.key)
    }

    /// Returns the outcome with each backendRef that has a weight.
    pub(super) fn outcomes(&self) -> impl Iterator<Item = &Outcome> + Clone {
        std::iter::once(&self.decision.outcome).chain(&self.others)
    }

    pub(super) fn rule(&self) -> Option<&'g RouteRule> {
        let taken = self.decision.rule.as_ref()?;
        self.gateway?.config.routes.get(taken.route())?.rules.iter().find(|rule| rule.index == taken.index())
    }

    /// Returns each outcome with its share of the requests, in millionths.
    pub(super) fn shares(&self) -> Vec<(&Outcome, u64)> {
        let backends = self.rule().map(RouteRule::backend_refs).unwrap_or_default();
        let weights = backends.iter().map(|backend| u64::from(backend.weight)).filter(|weight| *weight > 0);
        let total: u64 = weights.clone().sum();
        self.outcomes().zip(weights.map(|weight| weight * 1_000_000 / total)).collect()
    }

    /// Returns whether Postern would respond with a 5xx error of its own, because an object is invalid or missing. Such a result
    /// does not show how the proxy that wrote the log handled the request.
    pub(super) fn is_broken(&self) -> bool {
        self.outcomes()
            .any(|outcome| matches!(outcome, Outcome::Reply { status: 500.., reason: Some(_), .. }))
    }

    /// Returns whether each Gateway that had a rule for the request in the old version still has one.
    pub(super) fn has_gateways_of(&self, old: &Run<'_>) -> bool {
        old.may_have_rule() && old.gateways().all(|key| self.gateways().any(|own| own == key))
    }

    fn gateways(&self) -> impl Iterator<Item = &ObjectKey> {
        self.at_each_gateway().filter_map(Self::gateway_key)
    }

    fn may_have_rule(&self) -> bool {
        self.decision.rule.is_some() || !self.decision.rivals.is_empty()
    }

    /// Adds the run of another Gateway that could get the request.
    fn absorb(&mut self, other: Self) {
        let agrees = self.outcomes().eq(other.outcomes())
            && self.decision.may_differ == other.decision.may_differ
            && self.decision.may_refuse == other.decision.may_refuse;
        self.elsewhere.extend(other.decision.rule.is_some().then_some(other));
        if !agrees {
            self.decision.may_differ = Some(GATEWAY);
        }
    }
}
