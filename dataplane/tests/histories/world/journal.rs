//! Everything that clients and pods have seen. The invariants read it.

use std::cell::RefCell;
use std::ops::RangeInclusive;
use std::rc::Rc;
use std::time::{Duration, Instant};

use tokio::sync::mpsc::UnboundedSender;

use super::identity::{Browser, Provider};
use super::setup::{CHALLENGE, ServiceSetup, Setup};
use crate::steps::{Kind, Lifetime, Order, Reply, Route, Service, Via};

pub type Shared = Rc<RefCell<Journal>>;

#[derive(Default)]
pub struct Journal {
    /// The number of the current step.
    pub step: usize,
    /// Every configuration so far. An index is a version.
    pub versions: Vec<Setup>,
    /// The version when everything was last at rest. Nothing that arrives later was sent under an older one.
    pub rested_version: usize,
    /// An index is the ID of a request.
    pub requests: Vec<Request>,
    /// In the order of their arrival.
    pub calls: Vec<Call>,
    /// The steps in which a pod of a Service has closed its listener or its connections, or has broken off a response.
    pub outages: Vec<(usize, Service)>,
    /// The steps during which a pod did not listen.
    pub refusals: Vec<(usize, Service, usize)>,
    /// The Services that have had a frozen pod.
    pub frozen: Vec<Service>,
    /// The number of connections that pods have accepted, and of those that are still open.
    pub accepted: usize,
    pub open_connections: usize,
    /// The number of health checks that each Service has got.
    pub checks: [usize; Service::ALL.len()],
    pub provider: Provider,
    pub browser: Browser,
}

/// A request, as its client sees it.
pub struct Request {
    pub id: usize,
    pub order: Order,
    pub began: Moment,
    /// When the session in its cookies began, if they have one.
    pub session: Option<Moment>,
    pub is_stalled: bool,
    /// Whether a drain may abort it.
    pub is_cut: bool,
    pub head: Option<Head>,
    /// The bytes of the response body so far.
    pub received: usize,
    pub end: Option<(Outcome, Moment)>,
}

#[derive(Clone, Copy)]
pub struct Moment {
    pub step: usize,
    pub version: usize,
    pub time: Instant,
}

#[derive(Clone, Copy)]
pub struct Head {
    pub status: u16,
    pub is_compressed: bool,
    /// The index of the call that it responds to; `None` for a response of the gateway.
    pub call: Option<usize>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Outcome {
    Complete,
    Broken,
    Cancelled,
}

/// A request of the data plane, as a pod sees it.
pub struct Call {
    /// The ID of the request that has caused it. A rate limit service does not learn it.
    pub request: Option<usize>,
    pub purpose: Purpose,
    pub link: Link,
    pub step: usize,
    /// The versions under which it can have been sent.
    pub versions: RangeInclusive<usize>,
    /// The size of its body in bytes, once that has ended properly.
    pub uploaded: Option<usize>,
    /// What the pod has done with it.
    pub replies: Vec<Reply>,
    pub commands: UnboundedSender<Reply>,
    /// Whether its request or its response has yet to end.
    pub is_open: bool,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Purpose {
    Forward,
    Authorize,
    Count,
    Page,
}

/// A connection to a pod.
#[derive(Clone, Copy, Debug)]
pub struct Link {
    pub id: usize,
    pub service: Service,
    pub pod: usize,
    pub is_tls: bool,
    pub is_http2: bool,
}

impl Journal {
    pub fn now(&self) -> Moment {
        Moment { step: self.step, version: self.versions.len() - 1, time: Instant::now() }
    }

    pub fn open_requests(&self) -> impl Iterator<Item = &Request> {
        self.requests.iter().filter(|request| request.end.is_none())
    }

    pub fn calls_of(&self, request: &Request) -> impl Iterator<Item = &Call> {
        self.calls.iter().filter(move |call| call.request == Some(request.id))
    }

    /// Returns the configurations that were in force while a request was open.
    pub fn versions_of(&self, request: &Request) -> &[Setup] {
        &self.versions[request.began.version..=self.end_of(request).version]
    }

    /// Returns the steps during which a request was open.
    pub fn steps_of(&self, request: &Request) -> RangeInclusive<usize> {
        request.began.step..=self.end_of(request).step
    }

    pub fn duration_of(&self, request: &Request) -> Duration {
        self.end_of(request).time - request.began.time
    }

    fn end_of(&self, request: &Request) -> Moment {
        request.end.filter(|_| !self.may_outlast(request)).map_or_else(|| self.now(), |(_, moment)| moment)
    }

    pub fn uses_cache(&self, request: &Request) -> bool {
        let traffic = &self.versions[request.began.version].route(request.order.route).traffic;
        traffic.as_ref().is_some_and(|policy| policy.cache.is_some())
            && request.order.upload == 0
            && request.order.via != Via::WebSocket
    }

    /// Returns whether the cache may go on with the call of a request that has ended.
    pub fn may_outlast(&self, request: &Request) -> bool {
        let has_other_response = || {
            request.head.and_then(|head| self.calls[head.call?].request).is_some_and(|id| id != request.id)
        };
        self.uses_cache(request)
            && request.outcome().is_some_and(|outcome| {
                outcome == Outcome::Cancelled
                    || request.order.shared == Some(Lifetime::Stale) && has_other_response()
            })
    }

    /// Returns the Services that a request may have had to call.
    pub fn needs_of(&self, request: &Request) -> Vec<Service> {
        let versions = self.versions_of(request).iter();
        let all = Vec::from_iter(versions.flat_map(|setup| setup.needs_of(request.order.route)));
        Service::ALL.into_iter().filter(|service| all.contains(service)).collect()
    }

    /// Returns a Service as it last had endpoints and routes, up to `version`. Requests that outlast those go by that.
    pub fn last_usable(&self, service: Service, version: usize) -> &ServiceSetup {
        let is_usable = |setup: &&Setup| setup.service(service).has_endpoints() && setup.has(service);
        self.versions[..=version].iter().rfind(is_usable).unwrap_or(&self.versions[version]).service(service)
    }

    /// Returns whether a pod of a Service has ever been frozen or out of service.
    pub fn was_down(&self, service: Service) -> bool {
        self.frozen.contains(&service) || self.outages.iter().any(|(_, failed)| *failed == service)
    }

    /// Returns whether the data plane has ever had a reason to avoid a pod of a Service.
    pub fn is_suspect(&self, service: Service) -> bool {
        let has_failed = |call: &Call| match call.replies[..] {
            [] | [Reply::Stream] => !call.is_open,
            _ => call.replies.contains(&Reply::Unavailable),
        };
        // On a slow machine, such a timeout can expire before the pod has seen anything.
        let is_impatient = |setup: &Setup| {
            let check = setup.service(service).settings.health.iter().flat_map(|health| &health.active);
            let of_routes = Route::ALL.into_iter().flat_map(|route| setup.route(route).timeouts());
            check.map(|check| check.timeout).chain(of_routes).any(|timeout| timeout < super::NEVER)
        };
        self.was_down(service)
            || self.calls.iter().any(|call| call.link.service == service && has_failed(call))
            || self.versions.iter().any(is_impatient)
    }
}

impl Request {
    pub fn outcome(&self) -> Option<Outcome> {
        self.end.map(|(outcome, _)| outcome)
    }

    /// Returns the start of its query. Pods find the ID between the tildes, wherever the data plane puts the target.
    pub fn mark(&self) -> String {
        format!("~{}~", self.id)
    }

    pub fn path(&self) -> String {
        if let Some(lifetime) = self.order.shared {
            return format!("/{}/{lifetime:?}", self.order.route.name());
        }
        match (self.order.route, self.order.kind) {
            (Route::Solver, _) => CHALLENGE.into(),
            (route, Kind::Callback) => format!("/{}/callback", route.name()),
            (route, Kind::Own) => format!("/{}/own/{}", route.name(), self.mark()),
            (route, _) => format!("/{}/{}", route.name(), self.mark()),
        }
    }
}

impl Call {
    /// Returns whether its pod waits to be told what to do.
    pub fn is_held(&self) -> bool {
        self.is_open && matches!(self.replies[..], [] | [Reply::Stream])
    }
}
