//! Serves a request under a cache policy: from the store, or through a fetch that other requests may wait for.
//!
//! A fetch is a task of its own, so neither a slow client nor one that leaves holds up the others.

mod fetch;
mod fill;
pub(super) mod invalidate;
mod miss;
mod outbound;

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use http::{HeaderMap, HeaderName, HeaderValue, header};

use super::effects::Live;
use super::exchange::{
    ResponseOptions, copy_response_body, finish_body, flush_to_client, write_chunk, write_head,
};
use super::source::ResponseSource;
use super::upstream_call::UpstreamCall;
use crate::backend::{Backend, Latest, Lineage};
use crate::cache::{Entry, Forwarded, Key, Selection, Terms};
use crate::codec::fault::Fault;
use crate::codec::headers::ResponseHead;
use crate::codec::local_reply::LocalReply;
use crate::codec::transform::Transforms;
use crate::pipeline::{CacheRequest, Destination, MatchedRoute, Passage};
use crate::state::local::Local;
use crate::telemetry::cache::{CacheOutcome, Reason};

const CACHE_STATUS: HeaderName = HeaderName::from_static("cache-status");

/// The rest of a request that uses the cache.
type Serving<'a> = BoxFuture<'a, Result<Option<LocalReply>, Fault>>;

/// Where the response to a request is stored, and on which terms.
#[derive(Clone, Copy)]
pub(super) struct Lookup {
    key: Key,
    terms: Terms,
    /// The edition of the policy.
    policy: u64,
    /// The [`Backend::origin`] that the key has.
    origin: u64,
}

/// A request that uses the cache.
pub(super) struct Cached<'a, 'l, 'm> {
    pub(super) live: &'a mut Live<'l>,
    pub(super) passage: &'a mut Passage<'m>,
    pub(super) destination: &'a Destination<'m>,
    pub(super) matched: &'m MatchedRoute,
    pub(super) lineage: &'a Local<Lineage>,
    pub(super) lookup: Lookup,
}

/// Returns how a request uses the cache; `None` if it is forwarded like one without a policy.
#[inline(never)]
pub(super) fn prepare(
    live: &mut Live<'_>,
    passage: &mut Passage<'_>,
    destination: &Destination<'_>,
    backend: &Backend,
) -> Option<Lookup> {
    let context = live.context;
    let request = CacheRequest::new(live.downstream.request(), passage, destination, &context.inbound)?;
    let reason = match request.terms(live.downstream.has_body()) {
        // The configuration forbids all traffic, so the request has to fail.
        Ok(_) if backend.has_fault => return None,
        Ok(_) if context.logins.has_any() && context.logins.is_at(backend, live.record.user) => {
            Reason::ConnectionLogin
        }
        Ok(terms) => {
            let key = request.key(&terms, backend, &context.shared.cache.secret);
            return Some(Lookup { key, terms, policy: request.policy.edition, origin: backend.origin() });
        }
        Err(reason) => reason,
    };
    if request.invalidates() {
        let rule = Arc::clone(&request.matched.action.rule);
        live.downstream.request_mut().extensions_mut().insert(invalidate::Unsafe(rule));
    }
    announce(passage, CacheOutcome::Bypass(reason));
    None
}

/// Puts an outcome into the report and into `Cache-Status`, in place of an earlier one.
fn announce(passage: &mut Passage<'_>, outcome: CacheOutcome) {
    passage.sender.get_or_insert_default().cache = Some(outcome);
    let added = &mut passage.filters.added_headers;
    added.retain(|(name, _)| *name != CACHE_STATUS);
    added.push((CACHE_STATUS, outcome.header()));
}

impl<'a> Cached<'a, '_, '_> {
    /// Sends the response, or returns the reply that the client has to get instead.
    /// Boxed and opaque, so that other requests pay neither for its size nor for its code.
    #[inline(never)]
    pub(super) fn serve(mut self, latest: Local<Latest>) -> Serving<'a> {
        if let Some(entry) = self.find() {
            let age = entry.freshness.age();
            if entry.freshness.is_fresh(age) {
                return self.send(entry, age, CacheOutcome::Hit);
            }
        }
        Box::pin(self.miss(latest))
    }

    fn find(&mut self) -> Option<Arc<Entry>> {
        let context = self.live.context;
        let forwarding = self.passage.rewrites.forwarding(&context.forwarding);
        let request = Forwarded { head: self.live.downstream.request(), forwarding };
        context.shared.cache.store.find(&mut self.lookup.key, request)
    }

    /// Sends a stored response through the steps of a response.
    fn send(self, entry: Arc<Entry>, age: Duration, outcome: CacheOutcome) -> Serving<'a> {
        let Self { live, passage, destination, lineage, .. } = self;
        announce(passage, outcome);
        // The conversion from a number would allocate twice.
        let age = HeaderValue::from_str(itoa::Buffer::new().format(age.as_secs()));
        passage.filters.added_headers.extend(age.map(|age| (header::AGE, age)));
        let call = UpstreamCall::new(live.context, live.deadlines, lineage, destination, passage);
        // A hit prolongs a session, but begins none, since no endpoint has seen the client.
        let confirming = live.record.endpoint.filter(|_| outcome == CacheOutcome::Revalidated);
        let endpoint = confirming.or_else(|| destination.session.as_ref()?.endpoint());
        let options = endpoint.map_or(call.options, |endpoint| call.options_for(endpoint));
        let source = Selection::new(entry, live.downstream.request());
        respond(live, source, options).unwrap_or_else(|fault| Box::pin(std::future::ready(Err(fault))))
    }
}

/// Writes as much of a stored response as needs no waiting. Its request has no body to send meanwhile, and is no gRPC call.
fn respond<'a>(
    live: &'a mut Live<'_>,
    mut source: Selection,
    options: ResponseOptions<'a>,
) -> Result<Serving<'a>, Fault> {
    let (deadlines, progress) = (live.deadlines, &mut live.record.progress);
    let (head, mut transforms) = (source.head(), Transforms::default());
    let mut writer = write_head(live.downstream, &head, source.is_done(), &options, &mut transforms)?;
    progress.status = Some(head.status);
    if transforms.is_empty() && !writer.is_complete() && !writer.is_full() {
        if let Some(chunk) = source.next_chunk() {
            deadlines.record_activity();
            write_chunk(&mut writer, chunk, progress)?;
        }
        // Most bodies have one block, and then a far smaller future.
        if source.is_done() {
            finish_body(&mut writer, None, &source, &options)?;
            return Ok(Box::pin(async move { flush_to_client(&mut writer, deadlines).await.map(|()| None) }));
        }
    }
    Ok(Box::pin(async move {
        copy_response_body(&mut source, writer, transforms, &options, deadlines, progress)
            .await
            .map(|()| None)
    }))
}

impl ResponseSource for Selection {
    fn head(&self) -> ResponseHead<'_> {
        Self::head(self)
    }

    fn is_done(&self) -> bool {
        self.body.is_empty()
    }

    async fn read_body(&mut self) -> Result<Option<Bytes>, Fault> {
        Ok(self.next_chunk())
    }

    async fn read_trailers(&mut self) -> Result<Option<HeaderMap>, Fault> {
        Ok(None)
    }

    fn received_trailers(&self) -> &[u8] {
        &[]
    }
}
