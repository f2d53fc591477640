//! The first steps: who has sent a request, and which of its headers can be believed.

use super::select::Entered;
use super::{Effects, Event, Pipeline, Step};
use crate::codec::fault::Fault;
use crate::codec::refused;
use crate::codec::sanitize::{remove_headers, sanitize};
use crate::codec::target::{self, Rewrites};
use crate::guards::withheld::Withheld;
use crate::net;
use crate::state::State;

/// The most header names of a request. A large HTTP/2 header list could fill a `HeaderMap`, which panics when it cannot grow.
const MAX_HEADER_NAMES: usize = 4096;

impl<E: Effects> Pipeline<'_, '_, E> {
    /// Tells the observer that a step begins.
    #[inline(always)]
    pub(super) fn begin(&mut self, step: Step) {
        self.effects.note(Event::Step(step, &self.passage.rewrites));
    }

    /// Determines who the client is, and what it used.
    #[inline]
    pub(super) fn identify(&mut self, state: &State) {
        if self.inbound.is_trusted_proxy {
            if self.forwarding.follows_nginx {
                self.distrust_for_routes(state);
            }
            let arrival = &mut self.passage.filters.arrival;
            *arrival = arrival.reported_in(self.effects.head());
        }
        let head = self.effects.head();
        let filters = &mut self.passage.filters;
        if let Some(connection) = self.identity {
            let (identity, sender) =
                connection.identify(&head.headers, &self.shared.settings, state, self.inbound);
            filters.extensions.insert(self.effects.identified(identity));
            filters.arrival.client = sender.forwarded.unwrap_or(filters.arrival.client);
            self.passage.sender = Some(sender);
        }
    }

    /// Refuses a head that cannot be served. Removes from any other what its sender may not say, and normalizes its path.
    #[inline]
    pub(super) fn check_head(&mut self, state: &State, listener: Entered<'_>) -> Result<(), Fault> {
        self.begin(Step::Head);
        if self.shared.overload.stops(net::Step::Requests) {
            return Err(Fault::Overload);
        }
        let head = self.effects.head_mut();
        if let Some(fault) = refused::fault(head) {
            return Err(fault.clone());
        }
        if head.headers.keys_len() > MAX_HEADER_NAMES {
            return Err(Fault::HeadTooLarge);
        }
        target::check(head)?;
        let head = if self.forwarding.follows_nginx {
            self.sanitize_as_nginx(state, listener)?;
            self.effects.head_mut()
        } else {
            sanitize(head, self.inbound.is_trusted_proxy)?;
            head
        };
        let filters = &mut self.passage.filters;
        if let Some(jar) = state.guards.take_cookies(head) {
            filters.extensions.insert(jar);
        }
        if state.guards.writes_headers
            && let Some(Ok(listener)) = listener
            && let Some(chain) = state.guards.chain(listener.name(), None)
        {
            if state.listener_filters.contains_key(&**listener.name()) {
                // A header that is lent later would get past a filter that removes it.
                remove_headers(head, &chain.written_by_listener);
            } else {
                Withheld::take(&chain.written_by_listener, head, &mut filters.extensions);
            }
        }
        if let Some(identity) = filters.identity() {
            identity.write_into(head);
        }
        self.passage.rewrites = Rewrites::normalized(head);
        match self.passage.redirected() {
            // The head keeps the client's URL, as `$request_uri` does in nginx.
            Some(redirected) => self.passage.rewrites.path_and_query = Some(redirected.target.clone()),
            None => self.effects.accepted(state),
        }
        Ok(())
    }
}
