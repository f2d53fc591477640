//! Runs a request that may break the expectation of an `every` test through the pipeline, and shows it if it does.

use std::net::{IpAddr, Ipv4Addr};

use http::HeaderName;
use postern_compare::SampleRequest;
use postern_config::{Guard, ModelRouting, RouteName, Scheme, Transport};
use postern_dataplane::dry_run::{Assumption, Explainer, Explanation, Question, Step, Verdict};
use postern_translate::HiddenClients;
use serde::Serialize;
use serde_json::{Map, Value};

use super::claim::{Claim, Scope, fails_open, limits_rate};
use super::entry::Network;
use super::exits::{Exit, Kind, describe};
use crate::describe::access::Protection;
use crate::describe::sample::Sample;
use crate::route::ExplainRequest;

/// A documentation address that stands for a client that no policy names (RFC 5737).
const ANY_CLIENT: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1));
/// The most client addresses from which one possible counterexample is tried.
const MAX_CLIENTS: usize = 16;

/// A request that shows the opposite of an expectation.
#[derive(Clone, Debug, Serialize)]
pub struct Counterexample {
    /// The field of `expect` that the request refutes.
    pub part: &'static str,
    /// The Gateway that gets the request.
    pub gateway: String,
    /// The request. The URL of `OPTIONS *` has no path.
    #[serde(flatten)]
    pub request: Sample,
    /// The command that sends the request. For a datagram, it is the command that explains the datagram.
    pub command: String,
    /// What happens to the request.
    pub outcome: String,
    /// The address that the request has to come from, if that matters.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<IpAddr>,
    /// What else the request needs, such as `with valid credentials`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub conditions: Vec<String>,
}

/// Who connects to the Gateway.
#[derive(Clone, Copy)]
enum Peer {
    /// A client with this address.
    Client(IpAddr),
    /// A client at any address, which poses as a proxy and names another client address in a header.
    Forger,
}

/// Runs a request that may break the test through the pipeline, and returns it as a counterexample if it gets through. Otherwise
/// fails with the reason why the test is undecided, since a similar request may still get through.
pub(super) fn confirm<'c>(
    scope: &Scope<'c>,
    pipeline: &Explainer,
    request: &SampleRequest,
    exit: &Exit<'c>,
) -> Result<Counterexample, String> {
    // The search takes the model's header for arbitrary, but a request can have it only under the paths of `modelRouting`.
    let routing = scope
        .config
        .model_routing(exit.listener_name)
        .filter(|_| request.headers.contains_key(ModelRouting::HEADER));
    confirm_as_it_is(scope, pipeline, request, exit).or_else(|undecided| {
        let prefixes = routing.into_iter().flat_map(|routing| &routing.paths);
        let paths =
            prefixes.flat_map(|prefix| [prefix.clone(), format!("{}/x", prefix.trim_end_matches('/'))]);
        let mut moved = paths.map(|path| SampleRequest { path, ..request.clone() });
        moved.find_map(|request| confirm_as_it_is(scope, pipeline, &request, exit).ok()).ok_or(undecided)
    })
}

fn confirm_as_it_is<'c>(
    scope: &Scope<'c>,
    pipeline: &Explainer,
    request: &SampleRequest,
    exit: &Exit<'c>,
) -> Result<Counterexample, String> {
    if let Some(hidden) = scope.misplaced_trust(exit) {
        let undecided = || hidden.risk(scope.gateway, String::new(), "addresses prove nothing").to_string();
        return forge(scope, pipeline, request, exit, hidden).ok_or_else(undecided);
    }
    let mut example = show(scope, request, exit);
    for client in
        clients(scope, exit).filter(|client| !scope.entry.excepts((*client).into())).take(MAX_CLIENTS)
    {
        let conditions = if exit.listener.protocol.is_layer4() {
            let judgments = pipeline.connection(exit.listener_name, &request.host, Some(client));
            judgments.iter().all(|judgment| judgment.verdict != Verdict::Refused).then(Vec::new)
        } else {
            send(scope, pipeline, request, exit, Peer::Client(client))
        };
        if let Some(conditions) = conditions {
            example.client = (client != ANY_CLIENT).then_some(client);
            example.conditions.extend(example.client.map(|client| format!("from {client}")));
            example.conditions.extend(conditions);
            return Ok(example);
        }
    }
    if let Some(winner) = winner_of_tie(pipeline, request, exit) {
        return Err(format!(
            "{winner} takes `{}` only if it is the older route, and otherwise {}: make one match more specific",
            example.command,
            describe(exit)
        ));
    }
    Err(format!(
        "`{}` is no counterexample, but a similar request may be one if {}",
        example.command,
        describe(exit)
    ))
}

/// Returns a counterexample in which a client gets through by forging an allowed address in a header such as `X-Forwarded-For`;
/// `None` if the Gateway does not trust such a header, or the request is still refused.
fn forge<'c>(
    scope: &Scope<'c>,
    pipeline: &Explainer,
    request: &SampleRequest,
    exit: &Exit<'c>,
    hidden: &HiddenClients,
) -> Option<Counterexample> {
    clients(scope, exit).take(MAX_CLIENTS).find_map(|client| {
        let (name, value) = hidden.forged_header(client)?;
        let mut request = request.clone();
        request.headers.insert(name.parse::<HeaderName>().ok()?, value.parse().ok()?);
        let mut example = show(scope, &request, exit);
        example.conditions.push("from any address, because the Gateway trusts every peer".into());
        example.conditions.extend(send(scope, pipeline, &request, exit, Peer::Forger)?);
        Some(example)
    })
}

/// Returns the route that the pipeline selects for `sample`, if that is not the route of `exit`: both match equally well, and the
/// other route wins the tie.
fn winner_of_tie(pipeline: &Explainer, sample: &SampleRequest, exit: &Exit<'_>) -> Option<RouteName> {
    let own = exit.route.filter(|route| exit.listener.filters.is_empty() && !route.key.is_converted())?;
    let (taker, _) = pipeline.request(&to_request(sample, exit)?.question()).rule?;
    (taker != *own).then_some(taker)
}

fn to_request(sample: &SampleRequest, exit: &Exit<'_>) -> Option<ExplainRequest> {
    let url = without_asterisk(sample).url(scheme(exit));
    let mut request = ExplainRequest::new(sample.method.clone(), &url, &[]).ok()?;
    request.headers.clone_from(&sample.headers);
    if sample.path == "*" {
        request.sent_target.replace_range(..1, "*");
    }
    Some(request)
}

fn scheme(exit: &Exit<'_>) -> Scheme {
    if exit.listener.protocol.begins_with_tls() { Scheme::Https } else { Scheme::Http }
}

/// Returns the request without the `*` of `OPTIONS *`, which a URL cannot have.
fn without_asterisk(request: &SampleRequest) -> SampleRequest {
    SampleRequest { path: request.path.trim_start_matches('*').into(), ..request.clone() }
}

fn show(scope: &Scope<'_>, request: &SampleRequest, exit: &Exit<'_>) -> Counterexample {
    let sample = Sample::new(&without_asterisk(request), scheme(exit));
    let names_model =
        scope.config.model_routing(exit.listener_name).is_some_and(|it| it.covers(&request.path));
    let command = match request.port.transport {
        Transport::Udp => format!("postern route udp://{}:{}", request.host, request.port.number),
        Transport::Tcp if request.path == "*" => sample.curl() + " --request-target '*'",
        Transport::Tcp if names_model => sample.curl_with_model(),
        Transport::Tcp => sample.curl(),
    };
    let noun = if exit.listener.protocol.is_layer4() { "connection" } else { "request" };
    let flaw = match scope.claim {
        Claim::Https => "in cleartext".into(),
        Claim::Namespace(_) => format!("that goes to {}", exit.namespace().unwrap_or_default()),
        Claim::Policy(_) | Claim::Protection(_) | Claim::RateLimit | Claim::Unreached => {
            "without it".to_owned()
        }
    };
    let mut conditions =
        Vec::from_iter(exit.backend_ref.is_none().then(|| "after a failover, or in a session".to_owned()));
    if let Kind::Standby(backend) = exit.kind {
        conditions.push(format!("while {backend} has no healthy endpoint"));
    }
    conditions.extend(
        scope
            .entry
            .every
            .backend
            .as_ref()
            .zip(exit.backend)
            .and_then(|(named, backend)| named.condition_for(backend)),
    );
    // The Gateways of a class belong to many teams.
    let place = scope
        .entry
        .every
        .class
        .as_ref()
        .map(|_| format!(" at Gateway {}", scope.gateway))
        .unwrap_or_default();
    Counterexample {
        part: scope.claim.part(),
        gateway: scope.gateway.to_string(),
        request: sample,
        command,
        outcome: format!("a {noun} {flaw}{place}: {}", describe(exit)),
        client: None,
        conditions,
    }
}

/// Returns an arbitrary client address, and then one from each network that a policy trusts or allows.
fn clients<'c>(scope: &Scope<'c>, exit: &Exit<'c>) -> impl Iterator<Item = IpAddr> + use<'c> {
    let mut networks: Vec<&String> = Vec::new();
    for Guard { policy, .. } in &exit.guards {
        networks.extend(&policy.trusted_addresses);
        networks.extend(policy.addresses.iter().flat_map(|list| list.allow.iter().flatten()));
        networks.extend(
            policy
                .authorization
                .iter()
                .flat_map(|rules| rules.allow.iter().flatten())
                .flat_map(|rule| &rule.addresses),
        );
    }
    for attached in scope.config.limits(exit.listener_name, exit.rule_name()) {
        let policy = scope.config.rate_limit_policies.get(&attached.policy);
        networks.extend(
            policy.into_iter().flat_map(|policy| &policy.limits).flat_map(|limit| &limit.exempt_addresses),
        );
    }
    let favored = networks.into_iter().filter_map(|network| Some(Network::parse(network)?.0.addr()));
    [ANY_CLIENT].into_iter().chain(favored)
}

/// Runs a request through the pipeline without credentials, and then with them. If it breaks the test's expectation, returns what
/// it needs for that, such as `with valid credentials`.
fn send<'c>(
    scope: &Scope<'c>,
    pipeline: &Explainer,
    sample: &SampleRequest,
    exit: &Exit<'c>,
    peer: Peer,
) -> Option<Vec<String>> {
    let mut request = to_request(sample, exit).filter(|_| scope.selects(sample, exit))?;
    match peer {
        Peer::Client(client) => request.client = Some(client),
        Peer::Forger => request.proxy = Some(ANY_CLIENT),
    }
    let attempt = |request: &ExplainRequest| {
        let run =
            pipeline.request(&Question { backend_ref: exit.backend_ref.unwrap_or(0), ..request.question() });
        if is_served(&run, exit) { breach(scope, &run, exit) } else { None }
    };
    let anonymous = attempt(&request);
    if anonymous.is_some() || matches!(scope.claim, Claim::Protection(_)) {
        return anonymous;
    }
    let claims = allowed_claims(exit);
    let user = claims.get("sub").and_then(Value::as_str).unwrap_or("user").to_owned();
    attempt(&ExplainRequest { user: Some(user), claims, ..request })
}

/// Returns token claims that the authorization rules of the policies are likely to allow.
fn allowed_claims(exit: &Exit<'_>) -> Map<String, Value> {
    let rules = exit
        .guards
        .iter()
        .flat_map(|guard| &guard.policy.authorization)
        .flat_map(|rules| rules.allow.iter().flatten());
    let conditions = rules.flat_map(|rule| &rule.claims);
    conditions
        .filter_map(|claim| Some((claim.name.clone(), Value::from(claim.any_of.first()?.as_str()))))
        .collect()
}

fn is_served(run: &Explanation, exit: &Exit<'_>) -> bool {
    let is_forwarded = run.backend_request.is_some();
    let reply =
        run.reply.as_ref().filter(|reply| reply.reason.is_none() && run.last_step() >= Step::RuleFilters);
    run.rule.as_ref().map(|(route, index)| (route, *index)) == exit.rule_name()
        && match exit.kind {
            Kind::Backend | Kind::Standby(_) | Kind::Picker(_) | Kind::Mirror => {
                is_forwarded && run.service.is_none()
            }
            Kind::Service(_) => is_forwarded && run.service.as_ref() == exit.backend,
            Kind::Nothing | Kind::Refusal => false,
            Kind::Response => reply.is_some(),
            Kind::Redirect => reply.is_some_and(|reply| reply.location.is_some()),
        }
}

/// Returns under which conditions a served request breaks the test's expectation; `None` if it does not.
fn breach<'c>(scope: &Scope<'c>, run: &Explanation, exit: &Exit<'c>) -> Option<Vec<String>> {
    let has = |guard: &Guard<'_>, verdict: Verdict| {
        run.judgments.iter().any(|judgment| judgment.policy == *guard.name && judgment.verdict == verdict)
    };
    let needs_service = matches!(scope.claim, Claim::Protection(least) if least <= Protection::External);
    let is_asked = exit
        .guards
        .iter()
        .any(|guard| has(guard, Verdict::DependsOnService) && !guard.policy.external_fails_open);
    let is_passed = |guard: &Guard<'c>| {
        has(guard, Verdict::Exempt) || scope.public_rules(scope.effective(*guard, exit)).next().is_some()
    };
    if needs_service && is_asked || !scope.barriers(exit).iter().all(is_passed) {
        return None;
    }
    let assumed = run.assumptions.iter().filter_map(|assumption| match assumption {
        Assumption::ProxyIsTrusted => Some("through a trusted proxy"),
        Assumption::CertificateIsValid => Some("with a valid client certificate"),
        Assumption::CredentialsAreValid => Some("with valid credentials"),
        Assumption::ServiceAllows if needs_service => Some("while the authorization service fails"),
        Assumption::ServiceAllows => Some("if the authorization service allows it"),
        Assumption::ServiceSetsHeaders => Some("if the listener's service allows it, and sets these headers"),
        _ => None,
    });
    let mut conditions = Vec::from_iter(assumed.map(String::from));
    for counting in run.limits.iter().filter(|_| scope.claim == Claim::RateLimit) {
        let policy = scope.config.rate_limit_policies.get(&counting.policy)?;
        if policy.limits.iter().any(|limit| limit.name == counting.name && limits_rate(policy, limit)) {
            conditions
                .push(fails_open(policy).then(|| format!("while the service of {} fails", counting.policy))?);
        }
    }
    conditions.dedup();
    Some(conditions)
}
