//! Selects the rule for a request, with the policies that cover it.

pub(super) mod guards;
mod limits;
mod login;

use std::sync::Arc;

use postern_config::{RouteKind, Timeouts, routing};

use super::record::RequestRecord;
use crate::codec::RequestHeader;
use crate::codec::fault::Fault;
use crate::codec::target::{self, Rewrites};
use crate::filters::PassedFilters;
use crate::guards::Chain;
use crate::http::context::ConnectionContext;
use crate::state::local::{self, Local};
use crate::state::{Action, Behavior, NoListener, State};

/// The rule that takes a request.
pub(super) struct MatchedRoute {
    pub(super) listener: Local<str>,
    pub(super) action: Local<Action>,
    /// The AccessPolicies that cover it; `None` if neither they nor RateLimitPolicies do.
    pub(super) guards: Option<Arc<Chain>>,
    /// What replaces parts of the head, unless filters of the rule change it.
    pub(super) rewrites: Rewrites,
    /// How many bytes of the path follow the matched prefix.
    pub(super) after_prefix: Option<usize>,
    /// Whether it belongs to a GRPCRoute.
    pub(super) is_grpc_route: bool,
}

/// Selects the rule for a request, which takes over its `rewrites`.
pub(super) fn select(
    head: &RequestHeader,
    context: &ConnectionContext,
    state: &State,
    rewrites: &mut Rewrites,
    filters: &mut PassedFilters<'_>,
    record: &mut RequestRecord,
) -> Result<MatchedRoute, Fault> {
    let host = routing::host(target::authority(head));
    let listener = state.listener(&context.inbound, &host).map_err(|error| match error {
        NoListener::NotFound => Fault::NoRoute,
        NoListener::Misdirected => Fault::Misdirected,
    })?;
    let target = rewrites.path_and_query(head);
    let (path, query) = target.split_once('?').map_or((target, None), |(path, query)| (path, Some(query)));
    let request = routing::Request { host: &host, path, query, method: &head.method, headers: &head.headers };
    let selected = listener.select(&request).map_err(|routing::TooLong| Fault::HeadTooLarge)?;
    let selected = selected.ok_or(Fault::NoRoute)?;
    if listener.is_ambiguous(&request, selected.candidate) {
        return Err(Fault::Malformed(
            "the path is ambiguous: a backend could interpret it as a path of another rule",
        ));
    }
    // The filters of a listener may have told a service about the trace already.
    if record.listener.is_none() {
        record.trace.resample(selected.candidate.route(), head, &context.shared.spans);
    }
    record.trace.matched(request.method, selected.candidate);
    if let Some(table) = &state.traffic
        && let Some(traffic) =
            table.of_rule(listener.name(), selected.candidate.route(), selected.action.rule.index)
    {
        filters.traffic = Some(traffic);
    }
    let guards = (state.guards.chain(listener.name(), selected.action.guards.as_deref()))
        .or_else(|| state.limits.as_ref()?.open_chain(listener.name(), Some(&selected.action.rule)));
    Ok(MatchedRoute {
        listener: local::name(listener.name()),
        action: local::action(selected.action),
        after_prefix: selected.candidate.after_prefix(path).map(str::len),
        is_grpc_route: selected.candidate.route().kind == RouteKind::Grpc,
        guards,
        rewrites: std::mem::take(rewrites),
    })
}

impl MatchedRoute {
    pub(super) fn timeouts(&self) -> Timeouts {
        match &self.action.behavior {
            Behavior::Forward(rule) => rule.timeouts,
            Behavior::Fail(_) => Timeouts::default(),
        }
    }

    /// Returns the value of `x-postern-route`, if responses carry that header.
    pub(super) fn label(&self, context: &ConnectionContext) -> Option<&str> {
        if context.shared.settings.route_header { self.action.rule.label.to_str().ok() } else { None }
    }
}
