//! Each request has one outcome and one log line. They agree, and an error has a cause in the history.

use postern_config::{DefaultRetry, ErrorAction, Quota};
use postern_dataplane::Plane;
use serde::Deserialize;

use super::progress::lacks_memory;
use super::{gauge, sharing};
use crate::steps::{Kind, Reply, Service};
use crate::world::identity::TOKEN_LIFETIME;
use crate::world::journal::{Journal, Outcome, Purpose, Request};
use crate::world::setup::PODS;
use crate::world::{RESPONSE, Verdict};

/// A line of the access log.
#[derive(Deserialize)]
struct Line {
    #[serde(rename = "url.path")]
    path: String,
    #[serde(rename = "http.request.header.x-id")]
    id: Option<String>,
    #[serde(rename = "http.response.status_code")]
    status: Option<u16>,
    reason: Option<String>,
    cache: Option<String>,
}

pub fn all_ended(journal: &Journal) -> Verdict {
    journal
        .open_requests()
        .next()
        .map_or(Ok(()), |request| Err(format!("a request does not end: request {}", request.id)))
}

/// Checks that the data plane works only on requests whose clients are still there.
pub fn none_lingers(journal: &Journal, plane: &Plane) -> Verdict {
    let (active, open) =
        (gauge(&plane.metrics(), "http_server_active_requests"), journal.open_requests().count());
    ensure!(active == open, "a request outlasts its client: {active} are active for {open} clients");
    Ok(())
}

/// Checks all requests against the whole access log.
pub fn logged(journal: &Journal, log: &str) -> Verdict {
    let lines = log.lines().map(|line| serde_json::from_str::<Line>(line).expect("a line"));
    let (fetches, lines): (Vec<_>, Vec<_>) =
        lines.partition(|line| line.cache.as_deref() == Some("background"));
    for Line { id, .. } in &fetches {
        let is_cause = |request: &Request| *id == Some(request.id.to_string()) && journal.uses_cache(request);
        ensure!(journal.requests.iter().any(is_cause), "the log has a fetch of no request: {id:?}");
    }
    for request in &journal.requests {
        let (id, path) = (request.id, request.path());
        let own =
            Vec::from_iter(lines.iter().filter(|line| line.path == path && line.id == Some(id.to_string())));
        ensure!(own.len() == 1, "a request does not have one log line: request {id} has {}", own.len());
        let Line { status, reason, .. } = own[0];
        ensure!(
            request.head.is_none_or(|head| Some(head.status) == *status),
            "the log has another status than the client: {status:?} for request {id}"
        );
        let is_interrupted = request.is_cut || request.outcome() == Some(Outcome::Cancelled);
        match reason {
            _ if is_interrupted => {}
            Some(reason) => {
                ensure!(has_cause(journal, request, reason), "nothing explains `{reason}`: request {id}");
            }
            None => {
                let is_served = request.outcome() == Some(Outcome::Complete)
                    && request.head.is_some_and(|head| {
                        head.call.is_some()
                            || request.order.kind == Kind::Callback
                            || has_transparent_page(journal, request)
                    });
                ensure!(
                    is_served || request.order.is_forbidden || has_cause(journal, request, "upstream"),
                    "a request fails without a reason: request {id}"
                );
            }
        }
        check_content(journal, request)?;
    }
    ensure!(lines.len() == journal.requests.len(), "the log has lines of no request: {} in all", lines.len());
    Ok(())
}

/// Returns whether a page has replaced a pod's error together with its headers, which name the call.
fn has_transparent_page(journal: &Journal, request: &Request) -> bool {
    let traffic = &journal.versions[request.began.version].route(request.order.route).traffic;
    let mut pages = traffic.iter().flat_map(|policy| &policy.error_responses).flatten();
    pages.any(|page| matches!(page.action, ErrorAction::Service { transparent: true, .. }))
        && journal
            .calls_of(request)
            .any(|call| matches!(call.replies[..], [Reply::NotFound | Reply::Unavailable]))
        && journal.calls_of(request).any(|call| call.purpose == Purpose::Page)
}

/// Checks that a request and its response have arrived whole or visibly broken, and not too often.
fn check_content(journal: &Journal, request: &Request) -> Verdict {
    let Request { id, order, .. } = *request;
    let forwarded = || journal.calls_of(request).filter(|call| call.purpose == Purpose::Forward);
    let uploads = Vec::from_iter(forwarded().filter_map(|call| call.uploaded));
    ensure!(
        uploads.iter().all(|bytes| *bytes == order.upload),
        "a pod gets a wrong body: {uploads:?} bytes of request {id}"
    );
    let traffic = &journal.versions[request.began.version].route(order.route).traffic;
    let retries = match traffic.as_ref().and_then(|policy| policy.retry.as_ref()) {
        Some(DefaultRetry::On(retry)) => retry.attempts as usize,
        _ => 0,
    };
    ensure!(order.upload == 0 || uploads.len() <= 1 + retries, "a POST is sent too often: request {id}");

    let Some((head, call)) = request.head.and_then(|head| Some((head, &journal.calls[head.call?]))) else {
        return Ok(());
    };
    if call.request != Some(id) {
        sharing::check(journal, request, call)?;
    }
    if request.outcome() == Some(Outcome::Complete)
        && head.status == 200
        && matches!(call.replies[0], Reply::Ok | Reply::Stream)
    {
        let is_finished = !matches!(call.replies[..], [Reply::Stream] | [_, Reply::Break]);
        ensure!(
            is_finished && (head.is_compressed || request.received == RESPONSE),
            "a part of a response passes for all of it: request {id}"
        );
    }
    Ok(())
}

/// Returns whether something has happened, while a request was open, that can lead to a reason in the log.
pub fn has_cause(journal: &Journal, request: &Request, reason: &str) -> bool {
    let (steps, needs, order) = (journal.steps_of(request), journal.needs_of(request), request.order);
    let route = journal.versions[request.began.version].route(order.route);
    let setups =
        |service: Service| journal.versions_of(request).iter().map(move |setup| setup.service(service));
    let rivals = || {
        journal.requests.iter().filter(|other| {
            other.id != request.id
                && other.began.step <= *steps.end()
                && journal.steps_of(other).end() >= steps.start()
        })
    };
    let mut quotas = route.rate_limit.iter().flat_map(|policy| &policy.limits).map(|limit| limit.quota);
    let is_on_route = |other: &&Request| other.order.route == order.route;
    match reason {
        // A request tries as many endpoints as a Service has pods, so one that has always listened is enough.
        "connect" => needs.iter().any(|service| {
            let refusals =
                || journal.refusals.iter().filter(|(step, of, _)| of == service && step <= steps.end());
            let is_sound = |pod: usize| {
                setups(*service).all(|setup| setup.is_endpoint[pod])
                    && refusals().all(|(.., refusing)| *refusing != pod)
            };
            refusals().any(|(step, ..)| steps.contains(step)) && !(0..PODS).any(is_sound)
        }),
        "upstream" | "backend_tls" => {
            journal.outages.iter().any(|(step, service)| steps.contains(step) && needs.contains(service))
        }
        "no_endpoint" => {
            let mut standbys = setups(route.service).filter_map(|setup| setup.standby()).flat_map(setups);
            let has_weaker_standby = journal.versions_of(request).len() > 1
                && setups(route.service).any(|setup| setup.tls.is_some())
                && standbys.any(|setup| setup.tls.is_none());
            has_weaker_standby
                || needs.iter().flat_map(|service| setups(*service)).any(|setup| !setup.has_endpoints())
        }
        "backend_limit" => needs.iter().any(|service| {
            let count = rivals().filter(|other| journal.needs_of(other).contains(service)).count();
            let limits = setups(*service).flat_map(|setup| &setup.settings.limits);
            limits.flat_map(|limits| [limits.requests, limits.connections]).flatten().any(|most| count >= most as usize)
        }),
        "timeout" | "idle" | "client_too_slow" | "client_silent" => route.timeouts().iter().any(|timeout| *timeout <= journal.duration_of(request)),
        "auth_failed" | "rate_limit_failed" => {
            ["connect", "upstream", "no_endpoint", "backend_limit", "timeout"].iter().any(|cause| has_cause(journal, request, cause))
        }
        "concurrency_limited" => {
            quotas.any(|quota| matches!(quota, Quota::Concurrent(most) if rivals().filter(is_on_route).count() >= most as usize))
        }
        "rate_limited" => {
            let others = journal.requests.iter().filter(is_on_route).filter(|other| other.began.step <= *steps.end()).count() - 1;
            quotas.any(|quota| matches!(quota, Quota::Rate { burst, .. } if others >= burst as usize))
        }
        "buffer_full" => lacks_memory(request, rivals()),
        "body_too_large" => route.body_limits().any(|most| order.upload as u64 > most),
        "auth_denied" | "forbidden" => order.is_forbidden && route.guard_of(order).is_some(),
        "unauthenticated" => route.guard_of(order).is_some_and(|policy| match policy.login() {
            Some(_) => !keeps_session(journal, request),
            None => order.is_forbidden && route.requires_type(),
        }),
        "provider_unavailable" => route.authenticates() && may_miss_provider(journal, request),
        _ => false,
    }
}

/// Returns whether the provider has ever failed, or a request has taken so long that it may have given up waiting for that.
fn may_miss_provider(journal: &Journal, request: &Request) -> bool {
    journal.was_down(Service::Provider) || journal.duration_of(request) >= TOKEN_LIFETIME / 2
}

/// Returns whether a request has a session that nothing in the history can have ended. Its refresh token then must not be used twice.
fn keeps_session(journal: &Journal, request: &Request) -> bool {
    let Some(began) = request.session else { return false };
    let policy = |version: usize| &journal.versions[version].route(request.order.route).access;
    // A late response can put the cookie of one login beside that of another.
    let logins =
        journal.requests[..request.id].iter().filter(|other| other.order.kind == Kind::Callback).count();
    // A navigation may pass through the provider, and the results of refreshes are not kept for ever.
    request.order.kind != Kind::Navigation
        && request.began.time - began.time < 30 * TOKEN_LIFETIME
        && logins == 1
        && !may_miss_provider(journal, request)
        && (began.version..=request.began.version).all(|version| policy(version) == policy(began.version))
}
