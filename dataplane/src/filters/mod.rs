//! Filters, compiled for use on requests and responses.
//!
//! A filter is a file in this folder and an arm of [`compile`].

mod aligned;
pub(crate) mod callout;
pub(crate) mod compression;
mod computed_headers;
mod cors;
mod external_auth;
mod fail;
pub(crate) mod grpc_web;
mod header_modifier;
mod influence;
mod own;
mod path;
mod representation;
mod request_mirror;
mod request_redirect;
pub(crate) mod traffic;
mod url_rewrite;

use std::fmt::Debug;
use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use http::{Extensions, HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use postern_config::access::{Claims, HeaderList};
use postern_config::{
    AccessPolicy, Authentication, BackendKey, ClaimsFilter, ExternalCheck, Filter, RouteName,
};

use self::compression::Compression;
use self::computed_headers::ComputedValues;
pub(crate) use self::external_auth::{FailedOpen, VerifiedClients, is_navigation};
pub(crate) use self::fail::failing;
use self::influence::Computed;
pub(crate) use self::influence::next_edition;
pub(crate) use self::request_mirror::MirrorCopy;
use self::traffic::Traffic;
use crate::backend::{Backend, BackendIndex, Caller};
use crate::codec::RequestHeader;
use crate::codec::arrival::Arrival;
use crate::codec::attributes::Attributes;
use crate::codec::fault::Fault;
use crate::codec::forwarding::Forwarding;
use crate::codec::identity::Identity;
use crate::codec::local_reply::LocalReply;
use crate::codec::target::Rewrites;
use crate::codec::transform::grpc_web::Call;
use crate::codec::transform::{BodyTransform, Transforms};
use crate::telemetry::traces::request::RequestTrace;

/// A compiled filter. What it does not implement, it leaves unchanged.
pub(crate) trait HttpFilter: Debug + Send + Sync {
    /// Changes a request on its way to the backend, or responds to it. After a response, no further filter and
    /// no backend sees the request.
    fn request(&self, _request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        None
    }

    /// Continues [`HttpFilter::request`] where a filter has to wait for another service. `None` if there is nothing to wait
    /// for. A fault ends the request, which no backend sees.
    fn request_async<'a>(
        &'a self,
        _request: &'a mut FilteredRequest<'_>,
        _context: &'a FilterContext<'_>,
    ) -> Option<BoxFuture<'a, Result<Option<LocalReply>, Fault>>> {
        None
    }

    /// Takes the place of [`HttpFilter::request_async`] in an explanation: a service allows the request and adds nothing to it,
    /// and `token` says what a method would find.
    fn assume(
        &self,
        _request: &mut FilteredRequest<'_>,
        _token: &mut dyn FnMut(&Authentication) -> AssumedToken,
    ) -> Result<Option<LocalReply>, Fault> {
        Ok(None)
    }

    /// Returns the headers that a request gets from the response of a service.
    fn copied_headers(&self) -> Option<&HeaderList> {
        None
    }

    /// Returns whether [`HttpFilter::request_async`] ever waits.
    fn waits(&self) -> bool {
        false
    }

    /// Returns whether it is a CORS filter, which sees a request before AccessPolicies do.
    fn is_cors(&self) -> bool {
        false
    }

    /// Keeps what it needs of a request from which AccessPolicies are about to remove credentials. Only for filters that wait.
    fn before_policies(&self, _head: &RequestHeader, _extensions: &mut Extensions) {}

    /// Changes a response on its way to the client.
    fn response(&self, _response: &mut FilteredResponse<'_>) {}

    /// Returns whether [`HttpFilter::response`] does anything.
    fn changes_responses(&self) -> bool {
        false
    }

    /// Returns whether [`HttpFilter::request`] reads or changes forwarding headers.
    fn changes_forwarding(&self) -> bool {
        false
    }

    /// Returns the size in bytes of the largest request body that the filter has to see as a whole, or 0 if it needs none.
    /// The body is read, within the budget for bodies, just before [`HttpFilter::request_async`]. So the filter has to wait.
    fn max_body(&self) -> usize {
        0
    }

    /// Returns whether the beginning of a body that exceeds [`HttpFilter::max_body`] is enough. Otherwise it is refused.
    fn takes_prefix(&self) -> bool {
        false
    }
}

/// The token that an explained request is assumed to have.
pub(crate) struct AssumedToken {
    pub(crate) is_sent: bool,
    /// Its claims, if it is valid.
    pub(crate) claims: Option<Claims>,
}

/// A request as filters see and change it.
pub(crate) struct FilteredRequest<'a> {
    /// The head. Host and target stay as the client sent them.
    pub(crate) head: &'a mut RequestHeader,
    /// What replaces them.
    pub(crate) rewrites: Rewrites,
    /// How many bytes at the end of the path follow the matched PathPrefix; `None` for other matches.
    pub(crate) after_prefix: Option<usize>,
    pub(crate) arrival: Arrival,
    /// The matched route, which only filters that wait are told. The filters of a listener run before there is one.
    pub(crate) route: Option<&'a RouteName>,
    /// The copies that mirrors have taken so far.
    pub(crate) mirrors: Vec<MirrorCopy>,
    /// What a filter needs to know of the request when it changes the response.
    pub(crate) extensions: &'a mut Extensions,
}

impl<'a> FilteredRequest<'a> {
    /// Prepares a request for its first filter.
    pub(crate) fn new(
        head: &'a mut RequestHeader,
        rewrites: Rewrites,
        after_prefix: Option<usize>,
        arrival: Arrival,
        extensions: &'a mut Extensions,
    ) -> Self {
        Self { head, rewrites, after_prefix, arrival, route: None, mirrors: Vec::new(), extensions }
    }

    /// Returns its attributes. Those of the URL are the client's, whatever filters have rewritten.
    pub(crate) fn attributes(&self) -> Attributes<'_> {
        Attributes { head: self.head, arrival: self.arrival }
    }

    /// Returns who sent the request, if there is more to know than its connection says.
    pub(crate) fn identity(&self) -> Option<&Identity> {
        self.extensions.get()
    }
}

/// What filters need to ask other services about a request.
pub(crate) struct FilterContext<'a> {
    /// The backends of the configuration that the request belongs to, by index.
    pub(crate) backends: &'a [Arc<Backend>],
    pub(crate) caller: Caller<'a>,
    /// The body, once a filter is reached whose [`HttpFilter::max_body`] asks for it. Unless it exceeds that size, it is whole.
    pub(crate) body: Bytes,
    /// The trace that the request belongs to.
    pub(crate) trace: &'a RequestTrace,
}

impl FilterContext<'_> {
    /// Returns the backend at an index.
    pub(crate) fn backend(&self, index: BackendIndex) -> &Arc<Backend> {
        &self.backends[index.0]
    }
}

/// A response as filters see and change it.
pub(crate) struct FilteredResponse<'a> {
    pub(crate) status: StatusCode,
    pub(crate) headers: &'a mut HeaderMap,
    /// What filters have kept of the request.
    pub(crate) extensions: &'a Extensions,
    /// Whether the gateway reports a fault or a denial, instead of a backend or a filter responding.
    pub(crate) is_fault: bool,
    transforms: Transforms,
}

impl FilteredResponse<'_> {
    /// Has the body pass a transform, after those of earlier filters. Its length is then no longer known.
    fn transform_body(&mut self, transform: impl BodyTransform + 'static) {
        self.headers.remove(header::CONTENT_LENGTH);
        self.transforms.push(transform);
    }
}

/// The filters of a listener, a rule or a backendRef, in order.
#[derive(Debug, Default)]
pub(crate) struct Filters {
    filters: Box<[Box<dyn HttpFilter>]>,
    wait: bool,
    change_responses: bool,
    change_forwarding: bool,
    /// Stands for the list in keys of the cache. For a backendRef, it is the position in its rule.
    pub(crate) edition: u64,
    pub(crate) computed: Option<Box<Computed>>,
}

/// The filters that a request has passed, and that its response passes on the way back.
pub(crate) struct PassedFilters<'a> {
    /// What the client used.
    pub(crate) arrival: Arrival,
    pub(crate) listener: Option<Arc<Filters>>,
    /// The authorization services of AccessPolicies that were asked.
    pub(crate) policies: Vec<Arc<Filters>>,
    /// The `Set-Cookie` values of logins. Any response gets them, and no filter changes them: a refresh may have used up the token
    /// in the client's old cookie.
    pub(crate) login_cookies: Vec<HeaderValue>,
    pub(crate) rule: Option<&'a Filters>,
    pub(crate) backend_ref: Option<&'a Filters>,
    /// The settings of the request's TrafficPolicies: those of its listener, and then those of its rule.
    pub(crate) traffic: Option<Arc<Traffic>>,
    /// Whether the GatewayClass has guards, and the request has not passed all policies yet. Only set if there are TrafficPolicies.
    pub(crate) awaits_class_guards: bool,
    /// What the computed headers of those settings yield for the request.
    pub(crate) computed: ComputedValues,
    /// The call, if the request was translated from gRPC-Web. Its response is translated before any other filter sees it.
    pub(crate) grpc_web: Option<Box<Call>>,
    /// The compression of the response, which comes after all filters.
    pub(crate) compression: Option<Box<Compression>>,
    /// `Alt-Svc`, and what limits and the cache tell the client. They are added after all filters, beside others of these names.
    pub(crate) added_headers: Vec<(HeaderName, HeaderValue)>,
    /// See [`FilteredRequest::extensions`].
    pub(crate) extensions: Extensions,
}

/// Compiles a filter. `backend` finds the backends that filters have themselves. `None` for a credential, which does not run
/// at its place in the list: see [`Filters::of_backend_ref`].
fn compile(
    filter: &Filter,
    backend: &mut dyn FnMut(&BackendKey) -> BackendIndex,
) -> Option<Box<dyn HttpFilter>> {
    Some(match filter {
        Filter::RequestHeaderModifier(modifier) => Box::new(header_modifier::RequestHeaders::new(modifier)),
        Filter::ResponseHeaderModifier(modifier) => Box::new(header_modifier::ResponseHeaders::new(modifier)),
        Filter::RequestRedirect(redirect) => Box::new(request_redirect::Redirect::new(redirect)),
        Filter::UrlRewrite(rewrite) => Box::new(url_rewrite::Rewrite::new(rewrite)),
        Filter::Cors(settings) => Box::new(cors::Cors::new(settings)),
        Filter::RequestMirror(mirror) => {
            Box::new(request_mirror::Mirror::new(mirror, backend(&mirror.backend)))
        }
        Filter::ExternalAuth(auth) => {
            Box::new(external_auth::ExternalAuth::new(auth, backend(&auth.backend)))
        }
        Filter::RegexRewrite(rewrite) => own::regex::rewrite(rewrite),
        Filter::RegexRedirect(redirect) => own::regex::redirect(redirect),
        Filter::DirectResponse(response) => Box::new(own::DirectResponse::new(response)),
        Filter::SetHeaders(headers) => own::set_headers::compile(headers),
        Filter::ResponseRewrite(rewrite) => Box::new(own::ResponseRewrite::new(rewrite)),
        Filter::Credential(_) => return None,
        Filter::Claims(_) => failing("a backendRef cannot have a Claims filter".into()),
        Filter::Fail(cause) => Box::new(fail::Fail::new(cause)),
    })
}

impl Filters {
    /// Compiles filters that translation has validated. `backend` finds the backends that filters have themselves.
    /// `claims` compiles those that verify tokens, which takes a higher layer.
    pub(crate) fn compile(
        filters: &[Filter],
        backend: &mut dyn FnMut(&BackendKey) -> BackendIndex,
        claims: &dyn Fn(&ClaimsFilter) -> Box<dyn HttpFilter>,
    ) -> Self {
        let compiled = filters.iter().flat_map(|filter| match filter {
            Filter::Claims(settings) => [Some(claims(settings)), None],
            _ => [compile(filter, backend), aligned::after(filter, filters)],
        });
        Self { computed: Computed::by(filters), ..Self::new(compiled.flatten().collect()) }
    }

    /// Compiles the filters of a backendRef, followed by the credentials of its rule and then its own. Those come last, so that no
    /// mirror, authorization service or other filter gets them.
    pub(crate) fn of_backend_ref(
        filters: &[Filter],
        of_rule: &[Filter],
        backend: &mut dyn FnMut(&BackendKey) -> BackendIndex,
    ) -> Self {
        let credentials = of_rule.iter().chain(filters).filter_map(|filter| match filter {
            Filter::Credential(credential) => Some(own::credential::compile(credential)),
            _ => None,
        });
        let compiled =
            filters.iter().flat_map(|filter| [compile(filter, backend), aligned::after(filter, filters)]);
        Self { computed: Computed::by(filters), ..Self::new(compiled.flatten().chain(credentials).collect()) }
    }

    /// Compiles the `external` check of an AccessPolicy. `backend` is its service.
    pub(crate) fn of_policy(check: &ExternalCheck, policy: &AccessPolicy, backend: BackendIndex) -> Self {
        Self::new(Box::new([external_auth::of_policy(check, policy, backend)]))
    }

    fn new(filters: Box<[Box<dyn HttpFilter>]>) -> Self {
        Self {
            wait: filters.iter().any(|filter| filter.waits()),
            change_responses: filters.iter().any(|filter| filter.changes_responses()),
            change_forwarding: filters.iter().any(|filter| filter.changes_forwarding()),
            edition: 0,
            computed: None,
            filters,
        }
    }

    /// Sets its [`Self::edition`].
    pub(crate) fn with_edition(self, edition: u64) -> Self {
        Self { edition, ..self }
    }

    /// Returns whether there is none.
    pub(crate) fn is_empty(&self) -> bool {
        self.filters.is_empty()
    }

    /// Returns whether any of them waits for another service.
    pub(crate) fn wait(&self) -> bool {
        self.wait
    }

    /// Prepares a request for the filters, and returns them in their order.
    #[inline]
    pub(crate) fn begin(
        &self,
        request: &mut FilteredRequest<'_>,
        forwarding: &Forwarding,
    ) -> &[Box<dyn HttpFilter>] {
        if self.change_forwarding
            && let Some(forwarding) = request.rewrites.forwarding(forwarding)
        {
            forwarding.insert_into(request.head);
            request.rewrites.has_forwarding = true;
        }
        &self.filters
    }

    /// Applies the filters to a request, up to the first one that responds. None of them may wait.
    #[inline]
    pub(crate) fn request(
        &self,
        request: &mut FilteredRequest<'_>,
        forwarding: &Forwarding,
    ) -> Option<LocalReply> {
        debug_assert!(!self.wait, "a guard would be skipped");
        self.begin(request, forwarding).iter().find_map(|filter| filter.request(request))
    }

    /// Returns whether one of them is a CORS filter.
    pub(crate) fn has_cors(&self) -> bool {
        self.filters.iter().any(|filter| filter.is_cors())
    }

    /// Shows a request to the CORS filter alone, if there is one. Returns its response to a preflight request.
    pub(crate) fn cors(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        self.filters.iter().filter(|filter| filter.is_cors()).find_map(|filter| filter.request(request))
    }

    /// See [`HttpFilter::before_policies`].
    pub(crate) fn before_policies(&self, head: &RequestHeader, extensions: &mut Extensions) {
        self.filters.iter().for_each(|filter| filter.before_policies(head, extensions));
    }

    /// Shows the filters a request that is refused already, without those that would have to wait.
    pub(crate) fn preview(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        self.filters.iter().find_map(|filter| filter.request(request))
    }
}

impl PassedFilters<'_> {
    /// Starts with no filter.
    #[inline]
    pub(crate) fn new(arrival: Arrival) -> Self {
        Self {
            arrival,
            listener: None,
            policies: Vec::new(),
            login_cookies: Vec::new(),
            rule: None,
            backend_ref: None,
            traffic: None,
            awaits_class_guards: false,
            computed: ComputedValues::default(),
            grpc_web: None,
            compression: None,
            added_headers: Vec::new(),
            extensions: Extensions::new(),
        }
    }

    /// Returns the lists in the order in which a response passes them.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &Filters> {
        // In reverse, the listener has the last word.
        let policies = self.policies.iter().map(Arc::as_ref);
        self.backend_ref.into_iter().chain(self.rule).chain(policies).chain(self.listener.as_deref())
    }

    /// See [`FilteredRequest::identity`].
    #[inline]
    pub(crate) fn identity(&self) -> Option<&Identity> {
        self.extensions.get()
    }

    /// Returns whether any of them changes responses.
    pub(crate) fn change_responses(&self) -> bool {
        self.grpc_web.is_some()
            || !self.login_cookies.is_empty()
            || self.policy_headers().is_some()
            || self.iter().any(|filters| filters.change_responses)
    }

    /// Applies the filters to the headers of a response, and returns what its body has to pass. `is_fault` is
    /// [`FilteredResponse::is_fault`].
    pub(crate) fn response(&self, status: StatusCode, headers: &mut HeaderMap, is_fault: bool) -> Transforms {
        let identity = self.identity();
        // Before the filters, so that one of them can remove it.
        if let Some(identity) = identity {
            identity.return_id(headers);
        }
        // A browser cannot read the status of a failed call without the CORS headers that a header modifier sets.
        let is_fault = is_fault && self.grpc_web.is_none();
        let (extensions, transforms) = (&self.extensions, Transforms::default());
        let mut response = FilteredResponse { status, headers, extensions, is_fault, transforms };
        if let Some(call) = &self.grpc_web {
            call.response(&mut response);
        }
        self.apply(&mut response);
        if !self.login_cookies.is_empty() {
            for cookie in &self.login_cookies {
                response.headers.append(header::SET_COOKIE, cookie.clone());
            }
            external_auth::make_private(response.headers, "private");
        }
        external_auth::keep_cookies_from_caches(&mut response);
        if let Some(identity) = identity {
            identity.correct_vary(response.headers);
        }
        response.transforms
    }

    /// Applies only what is configured to the headers of a 200 that is not sent. Returns whether its body would be rewritten.
    pub(crate) fn preview(&self, headers: &mut HeaderMap) -> bool {
        let (extensions, transforms) = (&self.extensions, Transforms::default());
        let mut response =
            FilteredResponse { status: StatusCode::OK, headers, extensions, is_fault: false, transforms };
        self.apply(&mut response);
        !response.transforms.is_empty()
    }

    #[inline]
    fn apply(&self, response: &mut FilteredResponse<'_>) {
        let of_policies = |is_final: bool, response: &mut FilteredResponse<'_>| {
            if let Some(changes) = self.policy_headers().filter(|it| it.is_final == is_final) {
                changes.fixed.apply(response.headers);
                changes.computed.apply(&self.computed, response.status, response.headers);
            }
        };
        of_policies(false, response);
        for filter in self.iter().flat_map(|filters| &filters.filters) {
            filter.response(response);
        }
        of_policies(true, response);
    }
}
