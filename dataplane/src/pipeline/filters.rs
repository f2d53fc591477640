//! Runs the filters of listeners, rules and backendRefs.

use std::mem::take;
use std::sync::Arc;

use postern_config::RouteName;

use super::select::Entered;
use super::{Effects, MatchedRoute, Passage, Pipeline, Step, Stop, stop_with};
use crate::codec::RequestHeader;
use crate::codec::forwarding::Forwarding;
use crate::codec::transform::grpc_web::Call;
use crate::filters::{FilteredRequest, Filters, grpc_web};
use crate::state::{Forward, State};

impl<'m, E: Effects> Pipeline<'_, 'm, E> {
    /// Returns the filters of the listener (GEP-5224), if it has any. What they change decides which rule is selected.
    #[inline]
    pub(super) fn listener_filters<'s>(
        &mut self,
        state: &'s State,
        listener: Entered<'_>,
    ) -> Option<&'s Filters> {
        let name = listener?.ok()?.name();
        let filters = state.listener_filters.get(&**name)?;
        self.passage.listener = Some(Arc::clone(name));
        self.passage.filters.listener = Some(Arc::clone(filters));
        if let (Some(table), Some(traffic)) = (&state.traffic, &self.passage.filters.traffic) {
            // A filter does not read a body that every rule would refuse.
            self.effects.limit_body(table.body_limit_of_any_rule(traffic));
        }
        Some(filters)
    }

    /// Takes over the scheme and the port that filters of the listener have written in place of a proxy.
    pub(super) fn follow_listener_filters(&mut self) {
        if self.passage.rewrites.has_forwarding {
            let arrival = &mut self.passage.filters.arrival;
            *arrival = arrival.reported_in(self.effects.head());
        }
    }

    /// Has the response pass the filters of the rule from here on, and translates gRPC-Web. Does nothing the second time.
    #[inline]
    pub(super) fn enter_rule(&mut self, matched: &MatchedRoute, rule: &'m Forward) -> Result<(), Stop> {
        let is_first = self.passage.filters.rule.replace(&rule.filters).is_none();
        if matched.is_grpc_route && is_first && self.shared.settings.grpc_web {
            return self.translate_grpc_web();
        }
        Ok(())
    }

    /// Turns a gRPC-Web request into a gRPC request, and answers a CORS preflight request. Other requests stay as they are.
    #[cold]
    fn translate_grpc_web(&mut self) -> Result<(), Stop> {
        self.begin(Step::GrpcWeb);
        let Some(call) = Call::translate_request(self.effects.head_mut()) else {
            return stop_with(grpc_web::preflight(self.effects.head()));
        };
        self.passage.filters.grpc_web = Some(Box::new(call));
        Ok(self.effects.translate_body(&call)?)
    }

    /// Applies filters in their order, up to the first one that responds.
    pub(super) async fn filter(&mut self, step: Step, filters: &Filters, state: &State) -> Result<(), Stop> {
        self.begin(step);
        if filters.wait() {
            // Boxed: few lists need it, and its future would enlarge that of every request.
            return Box::pin(self.filter_copy(filters, state)).await;
        }
        let mut request = self.passage.for_filters(self.effects.head_mut());
        let reply = filters.request(&mut request, self.forwarding);
        let FilteredRequest { rewrites, after_prefix, mirrors, .. } = request;
        self.passage.rewrites = rewrites;
        self.passage.after_prefix = after_prefix;
        self.passage.mirrors = mirrors;
        stop_with(reply)
    }

    /// Filters that wait work on a copy of the head, because reading the body and watching the client take all of its session.
    async fn filter_copy(&mut self, filters: &Filters, state: &State) -> Result<(), Stop> {
        let mut head = self.effects.head().clone();
        let route = self.passage.route();
        let mut request = FilteredRequest { route, ..self.passage.for_filters(&mut head) };
        let outcome = run_waiting(&mut self.effects, filters, &mut request, self.forwarding, state).await;
        let FilteredRequest { rewrites, after_prefix, mirrors, .. } = request;
        self.passage.rewrites = rewrites;
        self.passage.after_prefix = after_prefix;
        self.passage.mirrors = mirrors;
        if !matches!(outcome, Err(Stop::Fault(_))) {
            *self.effects.head_mut() = head;
        }
        outcome
    }
}

impl<'m> Passage<'m> {
    /// Returns the matched route.
    pub(super) fn route(&self) -> Option<&'m RouteName> {
        self.matched.map(|matched| &matched.action.rule.route)
    }

    /// Hands a request to filters. The caller has to put back what they change.
    #[inline]
    fn for_filters<'a>(&'a mut self, head: &'a mut RequestHeader) -> FilteredRequest<'a> {
        FilteredRequest {
            head,
            rewrites: take(&mut self.rewrites),
            after_prefix: self.after_prefix,
            arrival: self.filters.arrival,
            route: None,
            mirrors: take(&mut self.mirrors),
            extensions: &mut self.filters.extensions,
        }
    }
}

/// Applies filters of which some wait, up to the first one that responds.
pub(super) async fn run_waiting(
    effects: &mut impl Effects,
    filters: &Filters,
    request: &mut FilteredRequest<'_>,
    forwarding: &Forwarding,
    state: &State,
) -> Result<(), Stop> {
    for filter in filters.begin(request, forwarding) {
        stop_with(filter.request(request))?;
        if filter.waits() {
            stop_with(effects.ask(&**filter, request, state).await?)?;
        }
    }
    Ok(())
}
