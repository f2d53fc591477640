//! Runs the filters of a rule and of its backendRef, which see a request after the rule is selected.

use std::ops::ControlFlow;

use super::waiting_filters::WaitingFilters;
use crate::codec::fault::Fault;
use crate::codec::forwarding::Forwarding;
use crate::codec::local_reply::LocalReply;
use crate::codec::target::Rewrites;
use crate::filters::{FilteredRequest, Filters, MirrorCopy};
use crate::state::{BackendRef, Forward};

/// What a request has become after all filters: the backendRef that takes it, what replaces parts of it, and its copies for
/// mirrors.
type Filtered<'a> = (&'a BackendRef, Rewrites, Vec<MirrorCopy>);

/// Runs the filters of a rule, and then those of the backendRef that was chosen, which it adds to `passed`. Breaks off with
/// the response of a filter, if one responds. None of the filters may wait.
#[inline]
pub(super) fn run<'a>(
    rule: &Forward,
    backend_ref: Option<&'a BackendRef>,
    mut request: FilteredRequest<'_>,
    forwarding: &Forwarding,
    passed: &mut Option<&'a Filters>,
) -> Result<ControlFlow<LocalReply, Filtered<'a>>, Fault> {
    if let Some(reply) = rule.filters.request(&mut request, forwarding) {
        return Ok(ControlFlow::Break(reply));
    }
    let backend_ref = enter(backend_ref, passed)?;
    if let Some(reply) = backend_ref.filters.request(&mut request, forwarding) {
        return Ok(ControlFlow::Break(reply));
    }
    Ok(ControlFlow::Continue((backend_ref, request.rewrites, request.mirrors)))
}

/// Does the same as [`run`] where filters may wait.
pub(super) async fn run_waiting<'a>(
    rule: &Forward,
    backend_ref: Option<&'a BackendRef>,
    mut request: FilteredRequest<'_>,
    mut waiting: WaitingFilters<'_>,
    passed: &mut Option<&'a Filters>,
) -> Result<ControlFlow<LocalReply, Filtered<'a>>, Fault> {
    if let Some(reply) = waiting.run(&rule.filters, &mut request).await? {
        return Ok(ControlFlow::Break(reply));
    }
    let backend_ref = enter(backend_ref, passed)?;
    if let Some(reply) = waiting.run(&backend_ref.filters, &mut request).await? {
        return Ok(ControlFlow::Break(reply));
    }
    Ok(ControlFlow::Continue((backend_ref, request.rewrites, request.mirrors)))
}

/// Returns the backendRef that was chosen, whose filters the response has to pass from here on.
#[inline]
fn enter<'a>(
    backend_ref: Option<&'a BackendRef>,
    passed: &mut Option<&'a Filters>,
) -> Result<&'a BackendRef, Fault> {
    // HTTPBackendRef: "When a HTTPBackendRef is invalid, 500 status codes MUST be returned for requests that would have
    // otherwise been routed to an invalid backend." The same holds when no backendRef has a weight.
    let Some(backend_ref) = backend_ref else { return Err(Fault::InvalidBackend) };
    *passed = Some(&backend_ref.filters);
    Ok(backend_ref)
}
