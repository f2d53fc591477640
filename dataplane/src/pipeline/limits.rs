//! Applies the RateLimitPolicies of a request, before and after its AccessPolicies.

use std::sync::Arc;

use postern_config::access::HeaderList;

use super::{Effects, Passage, Pipeline};
use crate::codec::RequestHeader;
use crate::codec::arrival::Arrival;
use crate::codec::attributes::Attributes;
use crate::codec::fault::Fault;
use crate::codec::target::Rewrites;
use crate::guards::Chain;
use crate::guards::counters::Permit;
use crate::guards::limits::{Clients, CountedRequest, Phase, Tally, Usage};
use crate::guards::withheld::Withheld;
use crate::state::{Action, Behavior, State};
use crate::telemetry::metrics::Metrics;

/// The limits that cover a request.
pub(super) struct Limits<'s> {
    pub(super) usage: Usage<'s>,
    /// See [`CountedRequest::at_listener`].
    at_listener: Option<Box<RequestHeader>>,
}

/// What the limits of one phase read, but for the head.
pub(crate) struct Counting<'a> {
    pub(crate) phase: Phase,
    arrival: &'a Arrival,
    at_listener: Option<&'a RequestHeader>,
    as_sent: Option<Box<RequestHeader>>,
    rewrites: &'a Rewrites,
    clients: Clients<'a>,
}

impl Counting<'_> {
    /// Returns the request with this head as limits see it.
    #[inline]
    pub(crate) fn of<'h>(&'h self, head: &'h RequestHeader) -> CountedRequest<'h> {
        let Self { arrival: &arrival, at_listener, rewrites, clients, .. } = *self;
        let as_sent = self.as_sent.as_deref();
        CountedRequest { attributes: Attributes { head, arrival }, at_listener, as_sent, rewrites, clients }
    }
}

impl Passage<'_> {
    /// Gives the passage after a redirect what the request has taken from limits so far.
    pub(super) fn hand_over_limits(&mut self, next: &mut Passage<'_>) {
        next.permits = std::mem::take(&mut self.permits);
        self.share_permits(next);
        if let Some(tally) = self.filters.extensions.remove::<Tally>() {
            next.filters.extensions.insert(tally);
        }
    }

    /// Lets a fetch of the cache hold the places in limits on concurrent requests. They are free once both have ended.
    pub(crate) fn share_permits(&mut self, fetch: &mut Passage<'_>) {
        if !self.permits.is_empty() {
            self.filters.extensions.insert(Arc::<[Permit]>::from(std::mem::take(&mut self.permits)));
        }
        if let Some(shared) = self.filters.extensions.get::<Arc<[Permit]>>() {
            fetch.filters.extensions.insert(Arc::clone(shared));
        }
    }
}

impl<E: Effects> Pipeline<'_, '_, E> {
    /// Returns the limits of the request, of which it has taken nothing yet; `None` if it has none.
    #[inline]
    pub(super) fn limits<'s>(
        &self,
        chain: &Chain,
        rule: Option<&Action>,
        state: &'s State,
        metrics: &'s Metrics,
    ) -> Option<Limits<'s>> {
        let table = state.limits.as_ref()?;
        let matched = self.passage.matched;
        let listener = matched.map(|matched| &*matched.listener).or(self.passage.listener.as_deref())?;
        let mut covering = table.covering(listener, rule.map(|action| &*action.rule))?;
        // A limit that covers both a lingering rule and the current one must count the request once. But a service of the lingering
        // rule could respond before the current rule counts, which a team could use against the limits of its class.
        let calls_service =
            |rule: &Action| chain.may_wait || matches!(&rule.behavior, Behavior::Forward(it) if it.may_wait);
        if let Some((current, rule)) = matched.zip(rule)
            && !std::ptr::eq(&*current.action, rule)
            && !(calls_service(rule) && covering.has_class())
            && let Some(counted) = table.covering(listener, Some(&current.action.rule))
        {
            covering = covering.without(counted);
        }
        // A rule's policies may remove, replace or add these headers, and none of that may reach the listener's limits.
        let needs_head = !chain.written_by_rule.is_empty() && covering.has_listener();
        let at_listener = needs_head.then(|| Box::new(self.effects.head().clone()));
        Some(Limits { usage: Usage::new(covering, metrics), at_listener })
    }

    /// Applies the limits of one phase, and keeps their headers for the response.
    pub(super) async fn limit(
        &mut self,
        Limits { usage, at_listener }: &mut Limits<'_>,
        phase: Phase,
        clients: Clients<'_>,
        state: &State,
    ) -> Result<(), Fault> {
        let Passage { filters, rewrites, refusal, permits, .. } = &mut *self.passage;
        let as_sent = filters.extensions.get::<Withheld>().map(|withheld| {
            let mut head = Box::new(self.effects.head().clone());
            withheld.lend(&mut head, &HeaderList::default());
            head
        });
        let at_listener = at_listener.as_deref();
        let counting = Counting { phase, arrival: &filters.arrival, at_listener, as_sent, rewrites, clients };
        if self.shared.settings.ingress_headers.is_some() {
            usage.tally = Some(filters.extensions.remove().unwrap_or_default());
        }
        let limited = self.effects.count(usage, &counting, state, refusal).await;
        if let Some(tally) = usage.tally.take() {
            filters.extensions.insert(tally);
        }
        usage.tell(&mut filters.added_headers);
        if limited.is_err() {
            permits.clear();
        } else if !usage.permits.is_empty() {
            permits.append(&mut usage.permits);
        }
        limited
    }
}
