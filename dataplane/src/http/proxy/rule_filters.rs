//! Runs the filters of a rule and of its backendRef, which see a request after the rule is selected.

use std::ops::ControlFlow;

use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::codec::target::Rewrites;
use crate::filters::{FilterContext, FilteredRequest, Filters, MirrorTarget};
use crate::state::{BackendRef, Forward};

/// What a request has become after all filters: the backendRef that takes it, what replaces parts of it, and where copies go.
type Filtered<'a> = (&'a BackendRef, Rewrites, Vec<MirrorTarget>);

/// Runs the filters of a rule, and then those of the backendRef that was chosen, which it adds to `passed`. Breaks off with
/// the response of a filter, if one responds.
pub(super) async fn run<'a>(
    rule: &Forward,
    backend_ref: Option<&'a BackendRef>,
    mut request: FilteredRequest<'_>,
    context: &FilterContext<'_>,
    passed: &mut Option<&'a Filters>,
) -> Result<ControlFlow<LocalReply, Filtered<'a>>, Fault> {
    if let Some(reply) = rule.filters.request(&mut request, context).await? {
        return Ok(ControlFlow::Break(reply));
    }
    // HTTPBackendRef: "When a HTTPBackendRef is invalid, 500 status codes MUST be returned for requests that would have
    // otherwise been routed to an invalid backend." The same holds when no backendRef has a weight.
    let backend_ref = backend_ref.ok_or(Fault::InvalidBackend)?;
    *passed = Some(&backend_ref.filters);
    if let Some(reply) = backend_ref.filters.request(&mut request, context).await? {
        return Ok(ControlFlow::Break(reply));
    }
    Ok(ControlFlow::Continue((backend_ref, request.rewrites, request.mirrors)))
}
