//! ExternalAuth: asks an authorization service about each request. Only what it allows is forwarded: without an answer, or
//! with one that cannot be followed to the letter, the request fails. An AccessPolicy can make an exception for an outage.

mod admissions;
mod auth_request;
mod body;
mod cache;
mod cookies;
mod failure;
mod forward;
mod grpc_headers;
mod grpc_service;
mod http_service;
mod page_url;
mod query;
mod route;
mod sign_in;
mod spellings;

use std::time::Duration;

use futures::future::BoxFuture;
use http::StatusCode;
use postern_config::access::HeaderList;
use postern_config::{AccessPolicy, AppProtocol, AuthService, Authentication, ExternalCheck};

use self::admissions::Admissions;
use self::auth_request::AuthRequestService;
use self::body::SentBody;
pub(crate) use self::cache::VerifiedClients;
pub(super) use self::cookies::{
    keep_from_caches as keep_cookies_from_caches, make_private, withdraw as withdraw_cookies,
};
pub(crate) use self::failure::FailedOpen;
use self::failure::Failure;
use self::forward::ForwardService;
use self::grpc_headers::AddedResponseHeaders;
use self::grpc_service::GrpcService;
use self::http_service::HttpService;
pub(crate) use self::sign_in::is_navigation;
use super::callout::CalloutResponse;
use super::{AssumedToken, FilterContext, FilteredRequest, FilteredResponse, HttpFilter};
use crate::backend::BackendIndex;
use crate::codec::fault::Fault;
use crate::codec::local_reply::LocalReply;
use crate::codec::target::Rewrites;
use crate::net::LogLimit;

#[derive(Debug)]
pub(super) struct ExternalAuth {
    backend: BackendIndex,
    protocol: AppProtocol,
    service: Service,
    max_body: usize,
    /// Whether the service gets the first `max_body` bytes of a larger body.
    sends_prefix: bool,
    /// How long it may take to respond, if that is not `Limits::callout`.
    timeout: Option<Duration>,
    /// If requests pass while it is down: the headers that they lose, because it would have replaced them.
    fails_open: Option<HeaderList>,
    admissions: Option<Admissions>,
    log_limit: LogLimit,
}

#[derive(Debug)]
enum Service {
    Http(HttpService),
    Grpc(GrpcService),
    Forward(ForwardService),
    AuthRequest(Box<AuthRequestService>),
}

/// Compiles the `external` check of a `policy`. `backend` is the service that it asks.
pub(super) fn of_policy(
    check: &ExternalCheck,
    policy: &AccessPolicy,
    backend: BackendIndex,
) -> Box<dyn HttpFilter> {
    let asking = |service| ExternalAuth::asking(service, backend, check.protocol());
    let filter = match check {
        ExternalCheck::Service(auth) => ExternalAuth::new(auth, backend),
        ExternalCheck::ForwardAuth(auth) => asking(Service::Forward(ForwardService::new(auth))),
        ExternalCheck::AuthRequest(auth) => {
            asking(Service::AuthRequest(Box::new(AuthRequestService::new(auth))))
        }
    };
    // An audit passes the request anyway, and has to leave it as it was.
    let fails_open =
        (policy.external_fails_open && !policy.audits).then(|| HeaderList::new(check.response_headers()));
    let admissions = policy.external_cache.map(Admissions::new);
    Box::new(ExternalAuth { timeout: policy.external_timeout, fails_open, admissions, ..filter })
}

impl ExternalAuth {
    pub(super) fn new(auth: &postern_config::ExternalAuth, backend: BackendIndex) -> Self {
        let service = match &auth.service {
            AuthService::Http(settings) => Service::Http(HttpService::new(settings)),
            AuthService::Grpc(settings) => Service::Grpc(GrpcService::new(settings, &auth.backend)),
        };
        let max_body = auth.max_body.unwrap_or(0) as usize;
        let sends_prefix = auth.sends_prefix && max_body > 0;
        Self { max_body, sends_prefix, ..Self::asking(service, backend, auth.protocol) }
    }

    fn asking(service: Service, backend: BackendIndex, protocol: AppProtocol) -> Self {
        let log_limit = LogLimit::default();
        Self {
            backend,
            protocol,
            service,
            max_body: 0,
            sends_prefix: false,
            timeout: None,
            fails_open: None,
            admissions: None,
            log_limit,
        }
    }

    /// Asks about a request. If its path has repeated slashes, the service also has to allow the path without them: routing takes
    /// `//private` for `/private`, as many backends do, and a policy that denies one must not be passed with the other.
    async fn authorize(
        &self,
        request: &mut FilteredRequest<'_>,
        context: &FilterContext<'_>,
    ) -> Result<Option<LocalReply>, String> {
        self.remove_unchecked(request);
        let merged = spellings::with_merged_slashes(request.rewrites.path_and_query(request.head));
        // Copied before the first response changes the request. What the second one changes is dropped with the copy.
        let copy = merged.map(|target| {
            let rewrites = Rewrites { path_and_query: Some(target), ..request.rewrites.clone() };
            (request.head.clone(), rewrites, request.extensions.clone())
        });
        match (self.ask(request, context).await?, copy) {
            (None, Some((mut head, rewrites, mut extensions))) => {
                let mut merged =
                    FilteredRequest::new(&mut head, rewrites, None, request.arrival, &mut extensions);
                merged.route = request.route;
                self.ask(&mut merged, context).await
            }
            (denial, _) => Ok(denial),
        }
    }

    /// Follows the service's decision. Returns its response if it denies the request, or why there is no decision.
    async fn ask(
        &self,
        request: &mut FilteredRequest<'_>,
        context: &FilterContext<'_>,
    ) -> Result<Option<LocalReply>, String> {
        let body = SentBody::new(&context.body, self.max_body, self.sends_prefix, &request.head.headers);
        let admissions = self.admissions.as_ref().filter(|_| body.bytes.is_empty());
        let backend = context.backend(self.backend);
        let callout = match &self.service {
            Service::Http(service) => route::with_header(service.request(request, body), request),
            Service::Grpc(service) => service.request(request, body, context.caller.inbound),
            Service::Forward(service) => route::with_header(service.request(request, backend)?, request),
            // ingress-nginx does not name the route, and the author of this form's cache chooses its key.
            Service::AuthRequest(service) => service.request(request, backend)?,
        };
        let slot = match &self.service {
            Service::AuthRequest(service) => service.slot(request, &callout),
            _ => admissions
                .and_then(|cache| cache.slot(request, self.request_headers(), context.caller.inbound)),
        };
        if let Some(response) = slot.as_ref().and_then(cache::Slot::get) {
            match self.decide(response, request) {
                // A gRPC service may have repeated the path of the earlier request, which does not fit this one.
                Err(_) if matches!(self.service, Service::Grpc(_)) => {}
                decision => return decision.map_err(|failure| failure.cause),
            }
        }
        let limit = self.timeout.unwrap_or(context.caller.dialer.limits.callout);
        let response = callout.attempt(limit, backend, self.protocol, context.caller, context.trace).await;
        let is_grpc = matches!(self.service, Service::Grpc(_));
        let entry = slot.as_ref().and_then(|slot| slot.entry(response.as_ref().ok()?, is_grpc));
        let decision = response.map_err(Failure::from).and_then(|response| self.decide(response, request));
        if let Some((slot, entry)) = slot.zip(entry) {
            slot.store(entry, matches!(decision, Ok(None)));
        }
        match (decision, &self.fails_open) {
            (Err(Failure { cause, is_outage: true }), Some(replaced)) => {
                self.log_failure(&backend.name, &cause);
                spellings::remove_all_untrusted(request, replaced);
                request.extensions.insert(FailedOpen);
                Ok(None)
            }
            (decision, _) => decision.map_err(|failure| failure.cause),
        }
    }

    fn decide(
        &self,
        response: CalloutResponse,
        request: &mut FilteredRequest<'_>,
    ) -> Result<Option<LocalReply>, Failure> {
        let status = response.status;
        let decision = match &self.service {
            Service::Grpc(_) => return grpc_service::decide(self.id(), response, request),
            Service::Http(service) => service.decide(self.id(), response, request),
            Service::Forward(service) => service.decide(self.id(), response, request),
            Service::AuthRequest(service) => service.decide(self.id(), response, request),
        };
        decision.map_err(|cause| Failure::of_response(cause, status, None))
    }

    /// Returns the headers that the service gets; `None` stands for all.
    fn request_headers(&self) -> Option<&HeaderList> {
        match &self.service {
            Service::Http(service) => Some(&service.request_headers),
            Service::Grpc(service) => service.request_headers.as_ref(),
            Service::Forward(service) => service.request_headers.as_ref(),
            Service::AuthRequest(service) => service.request_headers.as_ref(),
        }
    }

    /// Removes a client's claim about the route, and the other spellings of the headers that the service gets.
    fn remove_unchecked(&self, request: &mut FilteredRequest<'_>) {
        spellings::remove_untrusted(request, &route::MATCHED_ROUTE);
        if let Some(checked) = self.request_headers() {
            spellings::remove_unchecked(request.head, checked);
            for copy in &mut request.mirrors {
                spellings::remove_unchecked(&mut copy.head, checked);
            }
        }
    }

    /// Fails if the settings cannot be followed.
    fn check(&self) -> Result<(), Fault> {
        match &self.service {
            Service::Forward(service) => service.check(),
            Service::AuthRequest(service) => service.check(),
            Service::Http(_) | Service::Grpc(_) => Ok(()),
        }
    }

    /// Returns what tells the filter from others that the same request passes.
    fn id(&self) -> usize {
        std::ptr::from_ref(self).addr()
    }

    fn log_failure(&self, backend: &str, error: &str) {
        if self.log_limit.permits() {
            tracing::warn!(backend, error, "request to the authorization service failed");
        }
    }
}

impl HttpFilter for ExternalAuth {
    fn request_async<'a>(
        &'a self,
        request: &'a mut FilteredRequest<'_>,
        context: &'a FilterContext<'_>,
    ) -> Option<BoxFuture<'a, Result<Option<LocalReply>, Fault>>> {
        Some(Box::pin(async {
            // Another filter may take larger ones.
            if self.max_body > 0 && !self.sends_prefix && context.body.len() > self.max_body {
                return Err(Fault::BodyTooLarge);
            }
            self.check()?;
            self.authorize(request, context).await.map_err(|error| {
                self.log_failure(&context.backend(self.backend).name, &error);
                match self.service {
                    Service::AuthRequest(_) => Fault::AuthRequest(error),
                    _ => Fault::Authorization(error),
                }
            })
        }))
    }

    fn assume(
        &self,
        request: &mut FilteredRequest<'_>,
        _: &mut dyn FnMut(&Authentication) -> AssumedToken,
    ) -> Result<Option<LocalReply>, Fault> {
        self.check()?;
        self.remove_unchecked(request);
        if matches!(self.service, Service::Grpc(_)) {
            return Ok(None);
        }
        let allowed = CalloutResponse { status: StatusCode::OK, ..CalloutResponse::default() };
        self.decide(allowed, request).map_err(|failure| Fault::Authorization(failure.cause))
    }

    fn copied_headers(&self) -> Option<&HeaderList> {
        let Service::Http(service) = &self.service else { return None };
        Some(&service.response_headers)
    }

    fn waits(&self) -> bool {
        true
    }

    fn response(&self, response: &mut FilteredResponse<'_>) {
        if let Some(added) = response.extensions.get::<AddedResponseHeaders>() {
            added.apply(self.id(), response.headers);
        }
        match &self.service {
            Service::AuthRequest(service) if service.sets_cookies(response.status) => {
                cookies::append(self.id(), response);
            }
            Service::AuthRequest(_) => {}
            _ => cookies::add(self.id(), response),
        }
    }

    fn changes_responses(&self) -> bool {
        true
    }

    /// The service may get them, and its answer may replace them.
    fn changes_forwarding(&self) -> bool {
        true
    }

    fn max_body(&self) -> usize {
        self.max_body
    }

    fn takes_prefix(&self) -> bool {
        self.sends_prefix
    }
}

/// Returns the request headers that a service gets; `None` stands for all, which it gets if none are `listed`.
fn sent_headers(listed: &[String], always: &[&str]) -> Option<HeaderList> {
    (!listed.is_empty())
        .then(|| HeaderList::new(listed.iter().map(String::as_str).chain(always.iter().copied())))
}
