//! A copy of a request that is sent without its client, with the same balancing, limits, retries and timeouts.

use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep_until};

use super::super::received::Received;
use super::super::record::RequestRecord;
use super::super::upload::Upload;
use super::super::upstream_call::UpstreamCall;
use super::super::{health, overdue};
use super::Cached;
use crate::backend::{Latest, Lineage};
use crate::cache::Forwarded;
use crate::codec::deadlines::{Deadlines, IdleTimeout};
use crate::codec::downstream::{Detached, Downstream};
use crate::codec::fault::Fault;
use crate::http::context::ConnectionContext;
use crate::pipeline::{OwnedDestination, Passage, Stop};
use crate::state::local::Local;
use crate::telemetry::cache::{CacheOutcome, Reason};
use crate::telemetry::observation::Observation;
use crate::telemetry::report::ABORTED;

/// All that it takes to send a request.
pub(super) struct Outbound {
    pub(super) downstream: Downstream,
    pub(super) context: Arc<ConnectionContext>,
    /// Has only the rewrites, the settings of TrafficPolicies, the places in limits, and who has sent the request.
    pub(super) passage: Passage<'static>,
    destination: OwnedDestination,
    pub(super) lineage: Local<Lineage>,
    pub(super) deadlines: Deadlines,
    record: RequestRecord,
    /// The observation of the request before any attempt.
    observation: Option<Observation>,
    /// When the attempts began that no line of the access log has yet.
    unreported: Option<Instant>,
    /// Why the last response is not stored.
    pub(super) not_stored: Option<Reason>,
}

/// What the client's report says about the backend.
pub(super) struct Attempts {
    endpoint: Option<SocketAddr>,
    tries: u32,
    is_sent: bool,
    connect: Option<Duration>,
    first_byte: Option<Instant>,
    observation: Option<Observation>,
    /// What the last attempt has left of `timeouts.backendRequest`.
    pub(super) time_left: Option<Duration>,
}

impl Outbound {
    pub(super) fn new(request: &mut Cached<'_, '_, '_>, detached: Detached) -> Self {
        let context = Arc::clone(request.live.context);
        let mut passage = of_same_client(request.passage, &context);
        passage.filters.traffic = request.passage.filters.traffic.clone();
        request.passage.share_permits(&mut passage);
        let record = RequestRecord {
            upload: Upload::new(false, &context),
            backend: Some(request.lineage.clone()),
            trace: request.live.record.trace.detach(),
            user: request.live.record.user,
            ..RequestRecord::default()
        };
        Self {
            downstream: Downstream::Detached(Box::new(detached)),
            context,
            passage,
            destination: OwnedDestination::new(request.destination, request.matched),
            lineage: request.lineage.clone(),
            deadlines: Deadlines::new(),
            record,
            observation: request.live.downstream.request().extensions.get().cloned(),
            unreported: None,
            not_stored: None,
        }
    }

    /// Sends the request, and waits for the response head. Without `until`, it has the whole timeout of its rule.
    pub(super) async fn send(
        &mut self,
        latest: &Local<Latest>,
        until: Option<Instant>,
    ) -> Result<Box<Received>, Stop> {
        if self.unreported.is_none() {
            self.unreported = Some(Instant::now());
            if let Some(observation) = self.observation.clone() {
                self.downstream.request_mut().extensions_mut().insert(observation);
            }
        }
        self.not_stored = Some(Reason::Incomplete);
        (self.record.status, self.record.connect, self.record.progress.first_byte) = (0, None, None);
        let ended = self.call(latest, until).await;
        if let Downstream::Detached(fetch) = &self.downstream {
            fetch.announce(None);
        }
        let (status, reason) = match &ended {
            Ok(received) => (Some(received.upstream.head().status), None),
            Err(Stop::Reply(reply)) => (Some(reply.status), None),
            Err(Stop::Fault(fault)) => (fault.status(), Some(fault.reason())),
        };
        (self.record.status, self.record.reason) = (status.map_or(0, |status| status.as_u16()), reason);
        ended
    }

    async fn call(&mut self, latest: &Local<Latest>, until: Option<Instant>) -> Result<Box<Received>, Stop> {
        let Self { downstream, context, passage, destination, lineage, deadlines, record, .. } = self;
        let (now, destination) = (Instant::now(), destination.get()?);
        let (timeouts, idle) = passage.filters.timeouts(&destination.rule.timeouts);
        let idle = IdleTimeout::of_request(context.limits(), timeouts).replaced_by(idle);
        deadlines.start(now, until.map(|until| until - now).or(timeouts.request), idle);
        record.tries = 0;
        let mut call = UpstreamCall::new(context, deadlines, lineage, &destination, passage);
        let timer = pin!(sleep_until(deadlines.request_deadline()));
        let ended = tokio::select! {
            biased;
            ended = call.run(latest.get().into(), latest.clone(), downstream, record) => ended,
            expired = deadlines.expired(timer) => {
                health::report_cancelled(&context.shared, downstream, record);
                return Err(overdue(expired, deadlines, downstream, record).into());
            }
        };
        call.end(ended.as_ref().err(), &mut record.upload);
        if let Some(reply) = ended? {
            return Err(Stop::Reply(reply));
        }
        record.progress.first_byte = Some(Instant::now());
        Ok(call.received.take().ok_or(Fault::ClientGone)?)
    }

    /// Returns the request as the backend gets it.
    pub(super) fn forwarded(&self) -> Forwarded<'_> {
        let forwarding = self.passage.rewrites.forwarding(&self.context.forwarding);
        Forwarded {
            head: self.downstream.request(),
            forwarding,
            id: self.context.shared.settings.request_id.as_ref(),
        }
    }

    /// Ends the exchange of a response.
    pub(super) fn finish(&mut self, received: Received, ended: &Result<(), Fault>) {
        self.record.reason = ended.as_ref().err().map(Fault::reason);
        received.finish(ended, &self.lineage, &self.context.shared);
    }

    /// Writes the attempts that no client has taken to the access log and the metrics of the backend.
    pub(super) fn report(&mut self) {
        let (Some(began), Ok(destination)) = (self.unreported.take(), self.destination.get()) else { return };
        let mut passage = of_same_client(&self.passage, &self.context);
        passage.matched = destination.matched;
        passage.sender.get_or_insert_default().cache = Some(CacheOutcome::Background(self.not_stored));
        self.record.report(self.downstream.request(), &self.context, &passage, began);
    }

    /// Hands the attempts over to the report of the client.
    pub(super) fn attempts(&mut self) -> Attempts {
        self.unreported = None;
        let RequestRecord { endpoint, tries, is_sent, connect, .. } = self.record;
        let observation = self.downstream.request_mut().extensions_mut().remove();
        let (first_byte, time_left) = (self.record.progress.first_byte, self.deadlines.attempt_left());
        Attempts { endpoint, tries, is_sent, connect, first_byte, observation, time_left }
    }
}

/// Starts a passage with the arrival, the sender and the rewrites of the `original`, from which it borrows nothing.
fn of_same_client<'m>(original: &Passage<'_>, context: &ConnectionContext) -> Passage<'m> {
    let mut passage = Passage::new(&context.inbound);
    passage.filters.arrival = original.filters.arrival;
    passage.sender = original.sender.clone();
    passage.rewrites = original.rewrites.clone();
    passage
}

impl Drop for Outbound {
    fn drop(&mut self) {
        if self.unreported.is_some() {
            (self.record.reason, self.record.is_aborted) = (Some(ABORTED), true);
            let context = Arc::clone(&self.context);
            context.shared.report_aborted(|| self.report());
        }
    }
}

impl Attempts {
    /// Adds them to the record of the client's request.
    pub(super) fn report(self, downstream: &mut Downstream, record: &mut RequestRecord) {
        (record.endpoint, record.is_sent, record.connect) = (self.endpoint, self.is_sent, self.connect);
        record.tries += self.tries;
        record.progress.first_byte = self.first_byte;
        if let Some(observation) = self.observation {
            downstream.request_mut().extensions_mut().insert(observation);
        }
    }
}
