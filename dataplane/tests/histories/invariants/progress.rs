//! Nothing waits while its backend has room. [`super::outcomes`] checks that nothing is refused then.

use std::collections::BTreeSet;

use postern_config::AppProtocol;

use super::sharing::{awaits_twin, twins};
use crate::steps::{Reply, Route, Service, Via};
use crate::world::journal::{Call, Journal, Purpose, Request};
use crate::world::{BODY_SHARE, Verdict};

/// Checks that each open request waits for something that the history withholds.
pub fn check(journal: &Journal) -> Verdict {
    for request in journal.open_requests() {
        let (id, has_head) = (request.id, request.head.is_some());
        if journal.calls_of(request).any(|call| call.is_held() && call.replies.is_empty() != has_head) {
            continue;
        }
        ensure!(!has_head, "a response does not end with that of its pod: request {id}");
        ensure!(request.order.route != Route::Quiet, "the quiet tenant has to wait: request {id}");
        let route = journal.versions[request.began.version].route(request.order.route);
        let is_counted = || journal.calls.iter().any(|call| call.purpose == Purpose::Count && call.is_held());
        let may_buffer = route.access.is_some()
            || route.traffic.as_ref().is_some_and(|policy| policy.request_buffer.is_some());
        let is_queued = |request: &Request| {
            journal.needs_of(request).into_iter().any(|service| is_full(journal, service, request))
        };
        let has_cause = is_queued(request)
            || awaits_twin(journal, request)
            || twins(journal, request)
                .any(|twin| (twin.end.is_none() || journal.may_outlast(twin)) && is_queued(twin))
            || (may_buffer && (request.is_stalled || lacks_memory(request, journal.open_requests())))
            || (route.authenticates() && journal.provider.is_frozen)
            || (route.rate_limit.is_some() && is_counted());
        ensure!(has_cause, "a request waits although its backend has room: request {id}");
    }
    Ok(())
}

/// Returns whether the bodies of other requests can leave too little of the budget for that of this one.
pub fn lacks_memory<'j>(request: &Request, open: impl Iterator<Item = &'j Request>) -> bool {
    let others: usize = open.filter(|other| other.id != request.id).map(|other| other.order.upload).sum();
    request.order.upload > 0 && others > 0 && others + request.order.upload > BODY_SHARE / 2
}

/// Returns whether the calls that the pods of a Service have leave no room for one of this request.
fn is_full(journal: &Journal, service: Service, request: &Request) -> bool {
    let setup = journal.last_usable(service, journal.now().version);
    let Some(limits) = &setup.settings.limits else { return false };
    let versions = journal.versions_of(request);
    let calls = Vec::from_iter(
        journal.calls.iter().filter(|call| call.link.service == service && takes_place(journal, call)),
    );
    let is_choosy =
        versions.iter().any(|setup| setup.service(service).is_hashed()) || journal.is_suspect(service);
    let only_needs_stream = request.order.via != Via::WebSocket
        && versions.iter().all(|setup| {
            let traffic = &setup.route(request.order.route).traffic;
            let is_http2 = match traffic.as_ref().and_then(|policy| policy.use_client_protocol) {
                Some(true) => request.order.via == Via::Http2,
                _ => setup.service(service).protocol == AppProtocol::H2c,
            };
            is_http2
                && setup.route(request.order.route).service == service
                && !setup.route(request.order.route).callees().contains(&service)
        });
    let is_full_at = |pod: usize| {
        let counted =
            || calls.iter().map(|call| call.link).filter(|link| !limits.is_per_endpoint || link.pod == pod);
        // An HTTP/2 connection either takes another stream, or has to make way for one that does. That needs a place, and those to
        // pods which the request avoids may hold them all.
        let avoided = counted().filter(|link| is_choosy && link.pod != pod).map(|link| link.id);
        let avoided = BTreeSet::from_iter(avoided).len();
        let can_share = only_needs_stream
            && counted().all(|link| link.is_http2)
            && counted().any(|link| link.pod == pod)
            && limits.connections.is_none_or(|most| avoided < most as usize);
        let connections = BTreeSet::from_iter(counted().map(|link| link.id)).len();
        limits.requests.is_some_and(|most| counted().count() >= most as usize)
            || (!can_share && limits.connections.is_some_and(|most| connections >= most as usize))
    };
    if is_choosy {
        setup.endpoints().any(is_full_at)
    } else {
        setup.has_endpoints() && setup.endpoints().all(is_full_at)
    }
}

/// Returns whether a call counts for the limits. An error may stay unread while a pod works on the page that replaces it.
fn takes_place(journal: &Journal, call: &Call) -> bool {
    let is_its_page =
        |page: &Call| page.is_open && page.purpose == Purpose::Page && page.request == call.request;
    call.is_open
        || (matches!(call.replies[..], [Reply::NotFound | Reply::Unavailable])
            && journal.calls.iter().any(is_its_page))
}
