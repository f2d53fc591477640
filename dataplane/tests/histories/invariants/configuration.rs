//! What a pod sees fits one configuration, limits included.

use std::collections::BTreeSet;

use postern_config::Quota;

use super::outcomes::has_cause;
use crate::steps::Service;
use crate::world::Verdict;
use crate::world::journal::{Call, Journal, Outcome, Purpose, Request};
use crate::world::setup::Setup;

/// Checks the calls that have arrived in this step.
pub fn check(journal: &Journal) -> Verdict {
    for (index, call) in
        journal.calls.iter().enumerate().rev().take_while(|(_, call)| call.step == journal.step)
    {
        let versions = || call.versions.clone();
        ensure!(
            versions().any(|version| fits(journal, call, version)),
            "a call fits no current configuration: call {index}"
        );
        ensure!(
            !call.is_held() || versions().any(|version| is_within_limits(journal, index, version)),
            "a backend gets more than its limits allow: call {index}"
        );
        if let (Purpose::Forward, Some(id)) = (call.purpose, call.request) {
            check_admission(journal, &journal.requests[id], call.link.service)?;
            ensure!(
                call.link.is_tls || allows_cleartext(journal, &journal.requests[id], call),
                "a standby gets a request for a backend with TLS in cleartext: request {id}"
            );
        }
    }
    Ok(())
}

/// Returns whether a version has the endpoint and the TLS settings of a call.
fn fits(journal: &Journal, call: &Call, version: usize) -> bool {
    let Call { link, .. } = call;
    let (current, usable) = (&journal.versions[version], journal.last_usable(link.service, version));
    let tls = if current.has(link.service) { &current.service(link.service).tls } else { &usable.tls };
    tls.is_some() == link.is_tls && usable.is_endpoint[link.pod]
}

/// Returns whether the call goes to a Service of the request's route, or stands in for one that has no TLS at that time.
fn allows_cleartext(journal: &Journal, request: &Request, call: &Call) -> bool {
    journal.versions_of(request).iter().map(|setup| setup.primary_of(request.order)).any(|primary| {
        let lacks_tls = |setup: &Setup| !setup.has(primary) || setup.service(primary).tls.is_none();
        primary == call.link.service || journal.versions[call.versions.clone()].iter().any(lacks_tls)
    })
}

/// Returns whether a version allows a call in addition to the earlier ones that pods still hold.
fn is_within_limits(journal: &Journal, index: usize, version: usize) -> bool {
    let link = journal.calls[index].link;
    let setup = journal.last_usable(link.service, version);
    let Some(limits) = &setup.settings.limits else { return true };
    // Traffic that began before the backend had limits is not counted.
    let is_unlimited = |at: &usize| journal.last_usable(link.service, *at).settings.limits.is_none();
    let since = (0..version).rfind(is_unlimited).map_or(0, |last| last + 1);
    let counted = Vec::from_iter(journal.calls[..=index].iter().filter(|call| {
        let is_here =
            call.link.service == link.service && (!limits.is_per_endpoint || call.link.pod == link.pod);
        is_here && call.is_held() && *call.versions.start() >= since
    }));
    // An HTTP/2 connection that takes no more streams does not count, and a pod cannot tell.
    let retires = |other: &Setup| {
        let other = other.service(link.service);
        other.settings.connection.is_some()
            || (&other.tls, other.is_endpoint) != (&setup.tls, setup.is_endpoint)
    };
    let counts_http2 = !journal.versions.iter().any(retires);
    let links = counted.iter().map(|call| call.link).filter(|link| counts_http2 || !link.is_http2);
    let connections = BTreeSet::from_iter(links.map(|link| link.id)).len();
    let is_reused = journal.calls[..index].iter().any(|call| call.link.id == link.id);
    limits.requests.is_none_or(|most| counted.len() <= most as usize)
        && (is_reused || limits.connections.is_none_or(|most| connections <= most as usize))
}

/// Checks that the route and the guards of a request let it reach a Service.
fn check_admission(journal: &Journal, request: &Request, service: Service) -> Verdict {
    let Request { id, order, .. } = request;
    let has_left =
        request.end.is_some_and(|(outcome, at)| outcome == Outcome::Cancelled && at.step < journal.step);
    ensure!(
        !has_left || journal.may_outlast(request),
        "a request is forwarded after its client has left: request {id}"
    );

    let admits = |setup: &Setup| {
        let primary = setup.primary_of(*order);
        passes_guard(journal, request, setup)
            && (service == primary || Some(service) == setup.service(primary).standby())
    };
    ensure!(
        journal.versions_of(request).iter().any(admits),
        "no version of its route admits a request: request {id}"
    );
    let needs_standby = |setup: &Setup| {
        let primary = setup.primary_of(*order);
        primary == service
            || journal.is_suspect(primary)
            || journal.versions_of(request).iter().any(|later| !later.service(primary).has_endpoints())
    };
    ensure!(
        journal.versions_of(request).iter().any(needs_standby),
        "a standby gets a request of a healthy backend: request {id}"
    );
    check_rate_limits(journal, request)
}

/// Returns whether the AccessPolicy of a version lets a request pass.
pub fn passes_guard(journal: &Journal, request: &Request, setup: &Setup) -> bool {
    let (order, route) = (request.order, setup.route(request.order.route));
    let Some(policy) = route.guard_of(order) else { return true };
    let is_authorized = |request: &Request| {
        !request.order.is_forbidden
            && journal
                .calls_of(request)
                .any(|call| call.purpose == Purpose::Authorize && !call.replies.is_empty())
    };
    let is_cached = policy.caches_decisions()
        && !order.is_forbidden
        && order.shared.is_some()
        && journal.requests.iter().any(|other| other.path() == request.path() && is_authorized(other));
    let is_refused = order.is_forbidden && (policy.authorization.is_some() || route.requires_type())
        || policy.login().is_some() && request.session.is_none();
    let is_skipped = policy.external_fails_open && has_cause(journal, request, "auth_failed");
    !is_refused && (policy.external.is_none() || is_authorized(request) || is_cached || is_skipped)
}

/// Checks that no more requests were forwarded than a RateLimitPolicy allows, since it was last edited.
fn check_rate_limits(journal: &Journal, request: &Request) -> Verdict {
    let route = request.order.route;
    let current = &journal.versions[journal.now().version].route(route).rate_limit;
    let Some(policy) = current.as_ref().filter(|policy| !policy.audits) else { return Ok(()) };
    let edited = journal.versions.iter().rposition(|setup| setup.route(route).rate_limit != *current);
    let count = |is_counted: &dyn Fn(&Request, &Call) -> bool| {
        let covered = journal
            .requests
            .iter()
            .filter(|other| other.order.route == route && Some(other.began.version) > edited);
        covered
            .filter(|other| {
                journal
                    .calls_of(other)
                    .any(|call| call.purpose == Purpose::Forward && is_counted(other, call))
            })
            .count()
    };
    // The quiet tenant has two addresses and no keys, and the noisy one a single address, so each limit has one counter.
    for limit in &policy.limits {
        let is_kept = match limit.quota {
            Quota::Concurrent(most) => count(&|_, call| call.is_held()) <= most as usize,
            Quota::Rate { burst, .. } => policy.service.is_some() || count(&|_, _| true) <= burst as usize,
        };
        ensure!(is_kept, "a rate limit admits too much: request {} under `{}`", request.id, limit.name);
    }
    Ok(())
}
