//! Decides a logged request with the steps that serve traffic. Unlike an explanation, a decision records next to nothing.

mod decision;
mod effects;
mod evidence;
mod owned;
mod record;

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures::FutureExt as _;
use http::header::LOCATION;
use postern_config::Scheme;
use postern_config::routing::Part;

pub use self::decision::{Decision, Field, Outcome, RuleRef};
use self::effects::Replayed;
pub use self::evidence::Evidence;
pub use self::record::{Line, Logged, Proxy, Record, Text, Unreadable};
use super::{Explainer, Identity, Question};
use crate::codec::RequestHeader;
use crate::codec::fault::Fault;
use crate::codec::forwarding::Forwarding;
use crate::codec::local_reply::LocalReply;
use crate::filters::PassedFilters;
use crate::filters::traffic::FailedRequest;
pub use crate::guards::limits::LoggedArrival;
use crate::pipeline::{ConnectionIdentity, Destination, Passage, Pipeline, Step, Stop, response};
use crate::state::Behavior;

/// One way in which a logged request can have arrived.
#[derive(Clone, Copy)]
pub struct Attempt<'a> {
    /// The host in lower case, which is also the server name.
    pub host: &'a str,
    /// The scheme of the connection.
    pub scheme: Scheme,
    /// The port of the listener.
    pub port: u16,
    /// The index of the backendRef that is chosen, among those that have a weight.
    pub backend_ref: usize,
    /// When it arrives.
    pub moment: Moment,
}

/// The time of a request, for rate limits.
#[derive(Clone, Copy)]
pub enum Moment {
    /// Limits admit the request and do not count it.
    Uncounted,
    /// Limits cannot count it, for lack of the field with this name.
    Unknown(&'static str),
    /// Limits count it.
    At(LoggedArrival),
}

impl Explainer {
    /// Runs a logged request through the steps of a request. Rate limits keep their counts from call to call.
    pub fn decide(&self, evidence: &Evidence<'_>, attempt: &Attempt<'_>) -> Decision {
        // A line break would make another request of the head.
        if evidence.target.contains('\n') || attempt.host.contains('\n') {
            let outcome = replied(&LocalReply::fault(&Fault::Malformed("line break"), &evidence.headers));
            return Decision { outcome, ..Decision::default() };
        }
        let (shared, claims) = (&*self.shared, serde_json::Map::new());
        let question = attempt.question(evidence, Identity { user: None, claims: &claims });
        let inbound = &question.connection(&shared.settings);
        let forwarding = &Forwarding::new(inbound, &shared.settings);
        let identity = ConnectionIdentity::new(&shared.settings, inbound);
        let (state, mut loaded) = (shared.state.load(), shared.state.load());
        let mut slot = None;
        let mut passage = Passage::new(inbound);
        let effects = Replayed {
            evidence,
            attempt,
            state: &state,
            inbound,
            head: question.head(&shared.settings).0,
            step: Step::Head,
            body_limit: None,
            may_refuse: OnceLock::new(),
            before_routing: None,
            decision: Decision::default(),
        };
        let identity = identity.as_deref();
        let mut pipeline = Pipeline { effects, shared, inbound, forwarding, identity, passage: &mut passage };
        // Nothing in a replay waits.
        let end =
            pipeline.run(&mut loaded, &mut slot).now_or_never().unwrap_or(Err(Stop::Fault(Fault::Timeout)));
        let Pipeline { mut effects, .. } = pipeline;
        match passage.matched.map(|matched| &matched.action.behavior) {
            None if effects.step >= Step::Routing => effects.find_rivals(None, &passage),
            Some(Behavior::Forward(rule)) if passage.filters.backend_ref.is_some() => {
                effects.decision.backend_refs = rule.backends.iter().count();
            }
            _ => {}
        }
        let outcome = match end {
            Ok(destination) => Outcome::Forward {
                times_out: effects.times_out(
                    &destination,
                    &passage.filters,
                    state.backend(destination.backend).idle_timeout(shared.settings.limits.backend_idle),
                ),
                backend: Arc::clone(&state.backend(destination.backend).name),
                target: passage.rewrites.path_and_query.take(),
            },
            Err(stop) => {
                effects.decision.policy = passage.refusal.policy().map(String::from);
                stopped(stop, &effects.head, &passage.filters)
            }
        };
        effects.decision.may_skip_redirect = attempt.scheme == Scheme::Http
            && matches!(&outcome, Outcome::Reply { location: Some(url), .. } if url.starts_with("https:"))
            && shared.settings.http_proxies().next().is_some()
            && !evidence.knows(Part::Header("x-forwarded-proto"));
        Decision { outcome, may_refuse: effects.may_refuse.into_inner(), ..effects.decision }
    }
}

impl Attempt<'_> {
    fn question<'q>(&'q self, evidence: &'q Evidence<'_>, identity: Identity<'q>) -> Question<'q> {
        Question {
            method: &evidence.method,
            authority: self.host,
            target: &evidence.target,
            headers: &evidence.headers,
            is_http2: matches!(evidence.record.version, Some("2" | "3")),
            // Rules treat both alike, and clients fall back to HTTP/2 where a listener has no HTTP/3.
            is_http3: false,
            scheme: self.scheme,
            port: self.port,
            server_name: self.host,
            client: evidence.record.client,
            proxy: None,
            identity,
            backend_ref: self.backend_ref,
            has_endpoint: true,
        }
    }
}

impl Replayed<'_> {
    /// Returns whether the logged exchange took longer than the timeouts allow. Those end at an upgrade.
    fn times_out(
        &self,
        destination: &Destination<'_>,
        passed: &PassedFilters<'_>,
        default_idle: Duration,
    ) -> bool {
        let record = self.evidence.record;
        let (timeouts, idle) = passed.timeouts(&destination.rule.timeouts);
        if record.status == Some(101) {
            return false;
        }
        let Some(whole) = record.duration.or(record.backend_duration) else {
            self.may_refuse((timeouts.is_set() || idle.is_some()).then_some(Field::DURATION));
            return false;
        };
        let of_backend = record.backend_duration.unwrap_or(whole);
        let idle = idle.or((!timeouts.is_set()).then_some(default_idle));
        let exceeds = |time: Duration, limit: Option<Duration>| limit.is_some_and(|limit| time >= limit);
        let times_out = exceeds(whole, timeouts.request)
            || exceeds(of_backend, timeouts.backend_request)
            || *self.evidence.body().end() == 0 && record.first_byte.is_some_and(|wait| exceeds(wait, idle));
        self.may_refuse((!times_out && exceeds(of_backend, idle)).then_some(Field::Named("longest pause")));
        times_out
    }
}

/// Returns the response of the gateway, whose status an error page can change.
fn stopped(stop: Stop, head: &RequestHeader, passed: &PassedFilters<'_>) -> Outcome {
    let mut reply = match stop {
        Stop::Fault(fault) => LocalReply::fault(&fault, &head.headers),
        Stop::Reply(reply) => reply,
    };
    let failed = FailedRequest { head, passed, status: reply.status };
    if let Some(replacement) = response::error_page(&reply, passed, false)
        && let Some(page) = replacement.local_page(&failed)
    {
        page.replace(&mut reply);
    }
    replied(&reply)
}

fn replied(reply: &LocalReply) -> Outcome {
    let location = reply.headers.get(LOCATION).map(|value| String::from_utf8_lossy(value.as_bytes()).into());
    Outcome::Reply {
        status: reply.stands_for.unwrap_or(reply.status).as_u16(),
        reason: reply.reason,
        location,
    }
}
