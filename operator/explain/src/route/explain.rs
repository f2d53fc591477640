//! Explains a request: runs it through the data plane's pipeline, and describes the objects that it meets there.

use std::collections::BTreeSet;

use postern_config::routing::{self, ExplainedCandidate, PortTable};
use postern_config::{Config, ObjectKey, Port, Scheme};
use postern_dataplane::dry_run::{Explainer, Explanation, Question, Rewritten, Step};

use super::answer::{self, Reached};
use super::guards::Judged;
use super::request::ExplainRequest;
use super::trace::Trace;
use super::view::{CandidateView, Explained, ListenerView, Winner};
use super::{Entrance, SERVE_OFFSET, settings};
use crate::describe::access::Place;
use crate::describe::policy::limits::{CoveringLimit, covering};
use crate::describe::{self, Forwarded, Share};

/// Adds to an explanation what happens to the request at its Gateway.
pub(super) fn explain(
    entrance: &Entrance<'_>,
    request: &ExplainRequest,
    mut explained: Explained,
) -> Explained {
    let Entrance { input, policies, port, explainer } = entrance;
    let config = policies.config;
    if let Some(because) =
        without_http(config, port, request).or_else(|| without_http3(config, port, request))
    {
        return explained.refuse(because);
    }
    let mut run = explainer.request(&request.question());
    let reason = run.reply.as_ref().and_then(|reply| reply.reason);
    let rule = run.rule.as_ref().and_then(|(name, index)| {
        let (name, route) = config.routes.get_key_value(name)?;
        Some((name, route.rules.iter().find(|rule| rule.index == *index)?))
    });
    let taken = rule.map(|(_, rule)| rule);
    if let Some(listener) = port.listener(&request.host).filter(|_| reason != Some("misdirected")) {
        explained.listener = ListenerView::new(config, listener.name());
        if let Some(routed) = &run.routed {
            let (routed, lists_all) =
                (request.routed(&routed.target, &routed.headers), request.lists_candidates);
            let routing =
                if lists_all { listener.explain(&routed) } else { listener.explain_on_host(&routed) };
            add_candidates(&mut explained, config, &routing, lists_all);
        }
        let reaches_guards = rule.is_some() || run.last_step() >= Step::Guards || reason == Some("no_route");
        if reaches_guards && let Some(place) = Place::of_rule(config, listener.name(), rule) {
            explained.access = Some(Judged::new(&place, run.judgments.clone()));
            explained.limits = counting(config, listener.name(), &run);
        }
    }
    let is_refused = explained.access.as_ref().is_some_and(|access| access.answer().is_some())
        || matches!(reason, Some("invalid_policy" | "body_too_large"));
    // A request below `ownPathPrefix` goes to the authorization service instead of the rule's backends, so its rule is used only
    // to find the policies.
    let taken = taken.filter(|_| run.service.is_none());
    if let Some(service) = run.service.as_ref().filter(|_| !is_refused) {
        let share = describe::sole_share(config, service, &input.unknown_endpoints);
        run = explainer.request(&Question { has_endpoint: share.answer.is_none(), ..request.question() });
        explained.is_served = run.reply.is_none();
        explained.backends = vec![Share { sent: run.backend_request.clone(), ..share }];
    } else if let Some(rule) = taken.filter(|_| !is_refused) {
        explained.filters = rule.filters().iter().map(ToString::to_string).collect();
        let shares = || describe::shares(config, rule, &input.unknown_endpoints);
        explained.forwarded = forwarded(&run.by_rule, request);
        explained.backends = shares();
        run = run_for_backends(&mut explained, explainer, request, shares).unwrap_or(run);
    }
    settings::add(&mut explained, policies, rule, &run);
    explained.cache = run.cache.take().map(Into::into);
    if let Some(reply) = &run.reply {
        let reached = Reached { request, policies, port, rule: taken, step: run.last_step() };
        let answer = reached.answer(reply, &explained);
        explained.is_served = answer.is_redirect() && reply.replaced.is_none();
        explained.answer = Some(answer);
        explained.location.clone_from(&reply.location);
    } else if let Some(rule) = taken {
        explained.is_served = true;
        explained.timeouts = describe::timeouts(rule);
        explained.retry = describe::retry(rule).map(ToString::to_string);
    }
    Explained { trace: Some(Trace::new(run)), ..explained }
}

/// Runs the request once for each backendRef that has a weight, and adds what its own filters do. Returns the first run that is
/// forwarded, or else the first one; `None` if the request reaches no backendRef.
fn run_for_backends(
    explained: &mut Explained,
    explainer: &Explainer,
    request: &ExplainRequest,
    shares: impl Fn() -> Vec<Share>,
) -> Option<Explanation> {
    let mut runs = Vec::new();
    for (backend_ref, share) in explained.backends.iter_mut().filter(|share| share.weight > 0).enumerate() {
        let run = explainer.request(&Question {
            backend_ref,
            has_endpoint: share.answer.is_none(),
            ..request.question()
        });
        if let Some(mut next) = run.failover.and_then(|position| shares().into_iter().nth(position)) {
            (next.weight, next.percent) = (share.weight, share.percent);
            (share.answer, share.uses_fallback, share.fallback) = (None, true, Some(Box::new(next)));
        }
        let own = forwarded(run.by_backend_ref.as_ref()?, request);
        share.forwarded = own.filter(|own| Some(own) != explained.forwarded.as_ref());
        if let Some(reply) =
            run.reply.as_ref().filter(|reply| reply.reason.is_none() || share.answer.is_none())
        {
            share.answer = Some(answer::plain(reply, run.last_step()));
        }
        share.sent.clone_from(&run.backend_request);
        runs.push(run);
    }
    runs.into_iter().min_by_key(|run| run.reply.is_some())
}

/// Returns what is rewritten, apart from the normalization of the path.
fn forwarded(Rewritten { host, path }: &Rewritten, request: &ExplainRequest) -> Option<Forwarded> {
    Forwarded::new(host.clone(), path.clone().filter(|path| *path != request.target()))
}

/// Returns the limits of RateLimitPolicies that have counted the request in this run of the pipeline, in order.
fn counting(config: &Config, listener: &str, run: &Explanation) -> Vec<CoveringLimit> {
    let mut limits = covering(config, listener, run.rule.as_ref().map(|(route, index)| (route, *index)));
    let mut counted = run.limits.iter().peekable();
    limits.retain(|limit| {
        counted.next_if(|next| next.policy == *limit.policy() && next.name == limit.limit().name).is_some()
    });
    limits
}

/// Returns why the client cannot send an HTTP request to a port at all.
fn without_http(config: &Config, port: &PortTable<()>, request: &ExplainRequest) -> Option<String> {
    let mut listeners = config.listeners.values();
    let speaks_tls =
        listeners.any(|listener| listener.port == request.port.into() && listener.protocol.begins_with_tls());
    let host = match (request.scheme, speaks_tls) {
        (Scheme::Http, false) => &request.host,
        (Scheme::Https, true) => &request.server_name,
        (Scheme::Http, true) => return Some(format!("port {} uses TLS: use an https URL", request.port)),
        (Scheme::Https, false) => {
            return Some(format!("port {} does not use TLS: use an http URL", request.port));
        }
    };
    let refused = |why: &str| speaks_tls.then(|| format!("TLS handshake refused: {why}"));
    let name = match port.listener(host) {
        Some(listener) => &**listener.name(),
        None if host.is_empty() => {
            return refused("no listener is for all hosts, and the URL's address gives no server name");
        }
        None => return refused(&format!("no listener is for server name {host}")),
    };
    let protocol = &config.listeners.get(name)?.protocol;
    if let Some(([], _)) = protocol.termination() {
        return refused(&format!("listener {name} has no usable certificate"));
    }
    protocol
        .is_layer4()
        .then(|| format!("listener {name} forwards whole connections: use --tcp or --sni instead of a URL"))
}

/// Returns why a client that insists on HTTP/3 gets no connection.
fn without_http3(config: &Config, port: &PortTable<()>, request: &ExplainRequest) -> Option<String> {
    if !request.is_http3 {
        return None;
    }
    if request.scheme == Scheme::Http {
        return Some("HTTP/3 always uses TLS: use an https URL".into());
    }
    let name = &**port.listener(&request.server_name)?.name();
    let why = config.http3_offers().of(config.listeners.get(name)?).err()?;
    Some(format!("listener {name} does not offer HTTP/3, because {why}"))
}

fn add_candidates(
    explained: &mut Explained,
    config: &Config,
    routing: &routing::Explanation<'_, ()>,
    lists_all: bool,
) {
    explained.candidates.extend(routing.candidates.iter().filter(|_| lists_all).map(
        |ExplainedCandidate { candidate, verdict, .. }| {
            let conditions = describe::conditions(candidate.matches());
            CandidateView::new(describe::candidate(candidate), candidate.hostname(), conditions, verdict)
        },
    ));
    explained.winner = routing.winner().filter(|_| !routing.is_refused).map(|winner| Winner {
        name: describe::candidate(winner),
        beats_the_next_on: routing.runner_up().map(|(_, advantage)| advantage.to_string()),
        generated_for: describe::generated_for(config, winner.route(), winner.rule().rule().index),
    });
}

/// Explains why the connection is refused, and lists the ports that have listeners.
pub fn connection_refused(plans: &[(&ObjectKey, &Config)], port: Port) -> String {
    if plans
        .iter()
        .flat_map(|(_, config)| config.http3_offers().ports())
        .any(|number| Port::udp(number) == port)
    {
        return format!("port {port} is for HTTP/3: give a URL and --http3 instead of --udp");
    }
    let open: BTreeSet<Port> = plans
        .iter()
        .flat_map(|(_, config)| config.listeners.values().map(|listener| listener.port))
        .collect();
    if open.is_empty() {
        return format!("connection refused: no listener has port {port}, and there are no other listeners");
    }
    let is_served_at_it = |it: &&Port| {
        it.transport == port.transport && it.number.checked_add(SERVE_OFFSET) == Some(port.number)
    };
    let offset = open.iter().find(is_served_at_it).map(|listener| {
        format!(
            ". `postern serve` adds {SERVE_OFFSET} to each port, so use the listener's own port here: {listener}"
        )
    });
    let open = open.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
    format!(
        "connection refused: no listener has port {port}; the listeners' ports are {open}{}",
        offset.unwrap_or_default()
    )
}
