//! Explains a request that is not sent, by running the steps that serve traffic with assumptions in place of I/O.

mod assumed;
mod body;
mod cache;
mod conflicts;
mod explanation;
mod question;
pub mod replay;
mod verdicts;

use std::collections::BTreeSet;
use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;

use futures::FutureExt as _;
use http::{HeaderMap, HeaderName, StatusCode};
use postern_config::{Backend, BackendSettings, BackendTls, Config};

use self::assumed::Assumed;
pub use self::cache::CacheUse;
pub use self::explanation::{
    Assumption, BackendRequest, ClientSide, CountingLimit, Explanation, Reply, Rewritten, Routed, StepTrace,
};
pub use self::question::{Identity, Question, normalized_path};
use self::verdicts::Verdicts;
pub use self::verdicts::{Judgment, Verdict};
use crate::codec::body::Framing;
use crate::codec::fault::Fault;
use crate::codec::forwarding::{FOR, Forwarding};
use crate::codec::headers::{RequestHead, ResponseHead};
use crate::codec::identity::{CLIENT_CERT, CLIENT_CERT_CHAIN, REAL_IP};
use crate::codec::local_reply::LocalReply;
use crate::codec::{RequestHeader, sanitize, upgrade};
use crate::control::Compiler;
use crate::filters::PassedFilters;
use crate::filters::traffic::FailedRequest;
pub use crate::pipeline::Step;
use crate::pipeline::response::{self, Body, Response};
use crate::pipeline::{CacheRequest, ConnectionIdentity, Destination, Passage, Pipeline, Stop, Waiver};
use crate::settings::{ClientAddress, ForwardedCertificate, Settings};
use crate::state::{Behavior, Shared, State};
use crate::telemetry::grpc::is_grpc;
use crate::tls::TlsPort;

/// Stands for the address of a client that is not known.
const UNKNOWN: IpAddr = IpAddr::V4(Ipv4Addr::UNSPECIFIED);

/// A compiled configuration that opens no port and contacts nobody.
pub struct Explainer {
    shared: Arc<Shared>,
    config: Arc<Config>,
    /// The backends that get the PROXY protocol.
    with_addresses: BTreeSet<String>,
}

impl Explainer {
    /// Compiles a configuration. Fails if the operating system provides no thread or no random numbers.
    pub fn new(config: &Config, settings: Settings) -> io::Result<Self> {
        // Handshakes are assumed to succeed and no endpoint is chosen, so neither keys nor backends are loaded.
        let Config { certificates, authorities, backends, balancing, backend_settings, .. } =
            Config::default();
        let mut reduced =
            Config { certificates, authorities, backends, balancing, backend_settings, ..config.clone() };
        outline_standbys(config, &mut reduced);
        let proxied = config.backends.iter().filter(|(_, backend)| backend.proxy_protocol.is_some());
        let with_addresses = proxied.map(|(key, _)| key.to_string()).collect();
        let config = Arc::new(reduced);
        let (mut state, _) = Compiler::new()?.compile(&config, Arc::default());
        state.tls = Arc::new(state.tls.keys().map(|port| (*port, TlsPort::default())).collect());
        let shared = Shared::start(settings, None)?;
        shared.state.store(Arc::new(state));
        Ok(Self { shared, config, with_addresses })
    }

    /// Runs a request through the steps of a request, and its response through those of a response.
    pub fn request(&self, question: &Question<'_>) -> Explanation {
        let shared = &*self.shared;
        let (head, body) = question.head(&shared.settings);
        let inbound = &question.connection(&shared.settings);
        let forwarding = &Forwarding::new(inbound, &shared.settings);
        let identity = ConnectionIdentity::new(&shared.settings, inbound);
        let mut state = shared.state.load();
        let mut slot = None;
        let mut passage = Passage::new(inbound);
        let mut effects = Assumed::new(question, &self.config, inbound, head, body);
        effects.present_certificate(&state);
        let mut pipeline = Pipeline {
            effects,
            shared,
            inbound,
            forwarding,
            identity: identity.as_deref(),
            passage: &mut passage,
        };
        // No assumption waits.
        let outcome =
            pipeline.run(&mut state, &mut slot).now_or_never().unwrap_or(Err(Stop::Fault(Fault::Timeout)));
        let Pipeline { effects, .. } = pipeline;
        let (mut explanation, mut head, body) = effects.finish(&passage);
        explanation.failover = failover(&passage, question);
        let has_endpoint = question.has_endpoint || explanation.failover.is_some();
        let sent = match outcome {
            Ok(destination) if has_endpoint && !is_stranded(&destination, &state) => {
                let backend = &*state.backend(destination.backend).name;
                let terms = CacheRequest::new(&head, &passage, &destination, inbound)
                    .and_then(|request| request.terms(body != Framing::None).ok());
                if terms.is_some_and(|terms| terms.has_ignored_cookies) {
                    passage.remove_ignored_cookies(&mut head);
                }
                explanation.cache =
                    CacheRequest::new(&head, &passage, &destination, inbound).map(|request| {
                        CacheUse::new(
                            &request,
                            body != Framing::None,
                            backend,
                            self.with_addresses.contains(backend),
                        )
                    });
                let protocol = upgrade::first_protocol(destination.protocol, &head);
                let forwarded = RequestHead::forwarded(&head, &passage.rewrites, forwarding, protocol, body);
                BackendRequest::new(&forwarded, protocol).map_err(Stop::Fault)
            }
            Ok(_) => Err(Fault::NoEndpoint.into()),
            Err(stop) => Err(stop),
        };
        match sent {
            Ok(request) => explanation.forward(request, &passage.filters),
            Err(stop) => {
                passage.prepare_reply(&head, shared, inbound);
                explanation.stop(stop, &head, question, &passage.filters);
            }
        }
        if let Some((name, id)) = passage.filters.identity().and_then(|identity| identity.id.as_ref())
            && question.headers.get(name) != Some(id)
        {
            explanation.hide_id(id);
        } else if let Some(id) = passage.sender.as_ref().and_then(|sender| sender.request_id.as_ref())
            && !question.headers.values().any(|sent| sent == id)
        {
            explanation.hide_id(id);
        }
        explanation
    }

    /// Returns what the AccessPolicies in force make of a connection or a datagram that is forwarded as it is.
    pub fn connection(&self, listener: &str, server_name: &str, client: Option<IpAddr>) -> Vec<Judgment> {
        let state = self.shared.state.load();
        let route = state.layer4.select(listener, server_name);
        let chain = route.and_then(|route| state.guards.chain(listener, route.action.guards.as_deref()));
        let Some(chain) = chain else { return Vec::new() };
        let mut verdicts = Verdicts::new(&chain, client, |_| false);
        for policy in &chain.policies {
            let by_rules = || client.map_or(Ok(()), |client| policy.screen_connection(client));
            if let Err(fault) = verdicts.screen(policy).and_then(|()| by_rules()) {
                verdicts.refuse(policy, None, fault.reason());
                if !policy.settings.audits {
                    return verdicts.judgments;
                }
            }
        }
        verdicts.waive(Waiver::NothingToCheck);
        verdicts.judgments
    }
}

impl Explanation {
    /// Ends with a request to the backend, which is assumed to respond with 200 and no headers.
    fn forward(&mut self, request: BackendRequest, passed: &PassedFilters<'_>) {
        let none = HeaderMap::new();
        let mut response =
            Response::new(&ResponseHead::new(StatusCode::OK, &none), Body::Streamed { is_empty: true });
        response.run(passed, None);
        self.set_response_headers(StatusCode::OK, response.headers().map(), passed);
        self.backend_request = Some(request);
    }

    /// Ends with a response of the gateway.
    fn stop(
        &mut self,
        stop: Stop,
        head: &RequestHeader,
        question: &Question<'_>,
        passed: &PassedFilters<'_>,
    ) {
        let mut reply = match stop {
            Stop::Fault(fault) => LocalReply::fault(&fault, &head.headers),
            Stop::Reply(reply) => reply,
        };
        let original = Reply::new(&reply);
        let mut replaced = None;
        let failed = FailedRequest { head, passed, status: reply.status };
        if let Some(replacement) = response::error_page(&reply, passed, is_grpc(question.headers))
            && let Some(page) = replacement.local_page(&failed)
        {
            self.assumptions.extend(replacement.calls_service().then_some(Assumption::ErrorPageIsServed));
            page.replace(&mut reply);
            replaced = Some((original.status, replacement.action_for(&head.headers)));
        }
        response::of_reply(&mut reply, passed);
        self.set_response_headers(reply.status, &reply.headers, passed);
        self.reply = Some(Reply { replaced, message: original.message, ..Reply::new(&reply) });
    }
}

/// Adds what the pipeline needs to decide between backends and their standbys: whether each has an endpoint. Ready endpoints are
/// assumed to be healthy, and hostnames to resolve.
fn outline_standbys(config: &Config, reduced: &mut Config) {
    let mut needed = Vec::new();
    for (key, settings) in &config.backend_settings {
        let Some(fallback) = &settings.fallback else { continue };
        let settings = BackendSettings { fallback: Some(fallback.clone()), ..BackendSettings::default() };
        reduced.backend_settings.insert(key.clone(), Arc::new(settings));
        needed.extend([key, &fallback.backend]);
    }
    if config.traffic_policies.values().any(|policy| policy.balancing.is_some()) {
        needed.extend(config.backends.keys());
    }
    for key in needed {
        let Some(backend) = config.backends.get(key) else { continue };
        let has_endpoint = !backend.endpoints.is_empty() || backend.external_hostname.is_some();
        let endpoints = Vec::from_iter(has_endpoint.then_some(SocketAddr::new(UNKNOWN, 0)));
        // Only the strength of TLS matters, and naming a CA keeps those of the system from being loaded.
        let tls = backend.tls.clone().map(|tls| BackendTls { authorities: vec![String::new()], ..tls });
        let outline = Backend { endpoints, tls, fault: backend.fault.clone(), ..Backend::default() };
        reduced.backends.insert(key.clone(), Arc::new(outline));
    }
}

/// Returns [`Explanation::failover`].
fn failover(passage: &Passage<'_>, question: &Question<'_>) -> Option<usize> {
    let Behavior::Forward(rule) = &passage.matched?.action.behavior else { return None };
    let (entered, asked) = (passage.filters.backend_ref?, rule.backends.iter().nth(question.backend_ref)?);
    rule.backends.all().position(|other| std::ptr::eq(&other.filters, entered) && !std::ptr::eq(other, asked))
}

/// Returns whether a request stays with a backend without endpoints, although that has a standby.
fn is_stranded(destination: &Destination<'_>, state: &State) -> bool {
    let backend = state.backend(destination.backend);
    backend.standby.is_some() && backend.endpoints().is_empty()
}

/// Returns whether no request has this header once its head is checked, whoever sends it.
pub fn is_always_removed(name: &HeaderName, settings: &Settings) -> bool {
    let is_own = [REAL_IP, FOR].contains(name) && settings.client_address != ClientAddress::Connection
        || [CLIENT_CERT, CLIENT_CERT_CHAIN].contains(name)
            && settings.client_certificate != ForwardedCertificate::None;
    !is_own && sanitize::is_unwanted(name, settings.http_proxies().next().is_some())
}
