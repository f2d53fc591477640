//! The settings of TrafficPolicies, compiled for use on requests and responses.

mod error_responses;
mod page_service;
mod table;

use std::hash::{DefaultHasher, Hasher as _};
use std::num::NonZeroU64;
use std::sync::Arc;
use std::time::Duration;

use http::{HeaderName, StatusCode};
use postern_config::{
    self as config, DefaultRetry, DefaultTimeouts, ErrorSource, Retry, Timeouts, TrafficField, TrafficPolicy,
    inherit,
};

pub(crate) use self::error_responses::{FailedRequest, Replacement};
pub(crate) use self::table::TrafficTable;
use super::PassedFilters;
use super::compression::WithoutGzip;
use super::computed_headers::ComputedHeaders;
use super::header_modifier::ResponseHeaders;
use crate::backend::BackendIndex;
use crate::codec::body::Framing;

/// The settings of one policy, or those that a request inherits from all of its policies. See [`TrafficPolicy`].
#[derive(Debug, Default)]
pub(crate) struct Traffic {
    enforce: Vec<TrafficField>,
    pub(crate) compression: Option<(Arc<config::Compression>, Option<Arc<WithoutGzip>>)>,
    pub(crate) balancing: Option<Arc<config::BackendChoice>>,
    timeouts: Option<DefaultTimeouts>,
    retry: Option<Arc<DefaultRetry>>,
    request_body: Option<u64>,
    request_buffer: Option<RequestBuffer>,
    error_responses: Option<Arc<[Replacement]>>,
    response_headers: Option<Arc<PolicyHeaders>>,
    pub(crate) use_client_protocol: Option<bool>,
    cache: Option<CachePolicy>,
    pub(crate) model_routing: Option<Arc<config::ModelRouting>>,
    /// Stands for the policy in keys of the cache. It is 0 for inherited settings, and if only timeouts and retries are set.
    edition: u64,
}

/// The setting `cache`.
#[derive(Clone, Debug)]
pub(crate) struct CachePolicy {
    pub(crate) settings: Arc<config::ResponseCache>,
    /// The edition of the policy that has the setting.
    pub(crate) edition: u64,
    /// A digest of the editions of all policies that cover the request.
    pub(crate) editions_in_force: u64,
}

/// The setting `requestBuffer`.
#[derive(Clone, Copy, Debug)]
struct RequestBuffer {
    /// In bytes.
    size: u64,
    only_without_length: bool,
}

/// How much of a request's body is read before a backend is contacted.
#[derive(Clone, Copy, Debug)]
pub(crate) struct BufferSize {
    pub(crate) bytes: usize,
    /// Whether the settings promise the backend a length for every body that they permit, so that none may be streamed.
    pub(crate) promises_length: bool,
}

/// The setting `responseHeaders`, whose parts apply in this order.
#[derive(Debug)]
pub(super) struct PolicyHeaders {
    pub(super) fixed: ResponseHeaders,
    pub(super) computed: ComputedHeaders,
    /// Whether the GatewayClass enforces them, so that no filter may change them.
    pub(super) is_final: bool,
}

/// A policy, and the number of its level.
type Leveled<'a> = (usize, &'a Traffic);

impl Traffic {
    /// Compiles a policy. `backend` finds the services that provide its error pages.
    fn compile(
        policy: &TrafficPolicy,
        edition: u64,
        backend: &mut dyn FnMut(&config::BackendKey) -> BackendIndex,
    ) -> Self {
        Self {
            edition,
            cache: policy.cache.clone().map(Arc::new).map(|settings| CachePolicy {
                settings,
                edition,
                editions_in_force: edition,
            }),
            enforce: policy.enforce.clone(),
            compression: policy.compression.as_ref().map(|settings| {
                (
                    Arc::new(settings.clone()),
                    settings.without_gzip.as_ref().and_then(WithoutGzip::new).map(Arc::new),
                )
            }),
            timeouts: policy.timeouts,
            balancing: policy.balancing.clone().map(Arc::new),
            model_routing: policy.model_routing.clone().map(Arc::new),
            retry: policy.retry.clone().map(Arc::new),
            request_body: policy.request_body,
            use_client_protocol: policy.use_client_protocol,
            request_buffer: policy
                .request_buffer
                .map(|size| RequestBuffer { size, only_without_length: policy.buffers_only_without_length }),
            error_responses: (policy.error_responses.as_ref()).map(|all| {
                all.iter().filter_map(|it| Replacement::compile(it, policy.is_of_class, backend)).collect()
            }),
            response_headers: policy.response_headers.as_ref().map(|it| {
                let computed = ComputedHeaders::new(&policy.computed_headers).unwrap_or_default();
                let is_final = policy.is_of_class && policy.enforce.contains(&TrafficField::ResponseHeaders);
                Arc::new(PolicyHeaders { fixed: ResponseHeaders::new(it), computed, is_final })
            }),
        }
    }

    /// Returns what is inherited from policies, which go from the highest level to the lowest.
    fn inherited(levels: &[Leveled<'_>]) -> Self {
        fn of<T: Clone>(
            levels: &[Leveled<'_>],
            field: TrafficField,
            get: fn(&Traffic) -> &Option<T>,
        ) -> Option<T> {
            let found = inherit(levels.chunk_by(|a, b| a.0 == b.0), |(_, policy)| {
                Some((get(policy).as_ref()?, policy.enforce.contains(&field)))
            });
            found.map(|it| it.value.clone())
        }
        let cache =
            of(levels, TrafficField::Cache, |policy| &policy.cache).filter(|cache| cache.settings.is_on());
        let digest = || {
            let mut hasher = DefaultHasher::new();
            let editions = levels.iter().map(|(_, policy)| policy.edition).filter(|edition| *edition != 0);
            editions.for_each(|edition| hasher.write_u64(edition));
            hasher.finish()
        };
        Self {
            enforce: Vec::new(),
            edition: 0,
            cache: cache.map(|cache| CachePolicy { editions_in_force: digest(), ..cache }),
            balancing: of(levels, TrafficField::Balancing, |policy| &policy.balancing),
            compression: of(levels, TrafficField::Compression, |it| &it.compression),
            timeouts: of(levels, TrafficField::Timeouts, |it| &it.timeouts),
            model_routing: of(levels, TrafficField::ModelRouting, |it| &it.model_routing),
            retry: of(levels, TrafficField::Retry, |it| &it.retry),
            request_body: of(levels, TrafficField::RequestBody, |it| &it.request_body),
            request_buffer: of(levels, TrafficField::RequestBuffer, |it| &it.request_buffer),
            error_responses: of(levels, TrafficField::ErrorResponses, |it| &it.error_responses),
            response_headers: of(levels, TrafficField::ResponseHeaders, |it| &it.response_headers),
            use_client_protocol: of(levels, TrafficField::UseClientProtocol, |policy| {
                &policy.use_client_protocol
            }),
        }
    }

    /// Returns the timeouts for a rule that has `own`; `None` if the policies have none, or the rule sets any itself.
    pub(crate) fn timeouts(&self, own: &Timeouts) -> Option<&DefaultTimeouts> {
        self.timeouts.as_ref().filter(|_| !own.is_set())
    }

    /// Returns the response headers that are computed from the request, if there are any.
    pub(crate) fn computed_headers(&self) -> Option<&ComputedHeaders> {
        self.response_headers.as_ref().map(|it| &it.computed).filter(|it| !it.is_empty())
    }

    /// Returns the retries of rules that have none of their own.
    pub(crate) fn retry(&self) -> Option<&Retry> {
        match self.retry.as_deref()? {
            DefaultRetry::On(retry) => Some(retry),
            DefaultRetry::Off => None,
        }
    }

    /// Returns the size of the largest request body in bytes, if there is a limit.
    pub(crate) fn body_limit(&self) -> Option<NonZeroU64> {
        NonZeroU64::new(self.request_body?)
    }

    /// Returns whether a policy turns buffering off, as `proxy-request-buffering: "off"` does.
    pub(crate) fn asks_for_streaming(&self) -> bool {
        self.request_buffer.is_some_and(|buffer| buffer.size == 0)
    }

    /// Returns how many bytes of a request body are read before a backend is contacted, if any are.
    pub(crate) fn buffer_size(&self, framing: impl FnOnce() -> Framing) -> Option<BufferSize> {
        let RequestBuffer { size, only_without_length } = self.request_buffer?;
        let applies = size > 0 && (!only_without_length || matches!(framing(), Framing::Chunked));
        applies.then(|| BufferSize {
            bytes: usize::try_from(size).unwrap_or(usize::MAX),
            promises_length: only_without_length
                && self.body_limit().is_some_and(|limit| limit.get() <= size),
        })
    }
}

impl PassedFilters<'_> {
    /// Returns the setting `cache`, if it is on.
    #[inline]
    pub(crate) fn cache(&self) -> Option<&CachePolicy> {
        self.traffic.as_ref()?.cache.as_ref()
    }

    /// Returns the timeouts of a request whose rule has `own`, and the idle timeout of its policies if that applies.
    #[inline]
    pub(crate) fn timeouts<'t>(&'t self, own: &'t Timeouts) -> (&'t Timeouts, Option<Duration>) {
        match self.traffic.as_ref().and_then(|traffic| traffic.timeouts(own)) {
            Some(default) => (&default.of_rule, default.idle),
            None => (own, None),
        }
    }

    /// Returns what replaces a response with this status. `from` is who has made it: the gateway or a backend.
    #[inline]
    pub(crate) fn replacement(&self, status: StatusCode, from: ErrorSource) -> Option<&Replacement> {
        let found =
            self.traffic.as_ref()?.error_responses.as_ref()?.iter().find(|it| it.matches(status, from));
        // A team could name its application as the service for pages, and so serve the requests that its class refuses.
        found.filter(|it| !(self.awaits_class_guards && it.calls_service() && !it.is_of_class))
    }

    /// Returns the headers that the computed entries of policies change in a response with this status.
    pub(crate) fn computed_names(&self, status: StatusCode) -> impl Iterator<Item = &HeaderName> {
        let changes =
            self.policy_headers().into_iter().flat_map(|headers| headers.computed.changes(&self.computed));
        changes.filter(move |(entry, _)| entry.covers(status)).map(|(entry, _)| &entry.name)
    }

    /// Returns the changes that policies make to the headers of all responses.
    #[inline]
    pub(super) fn policy_headers(&self) -> Option<&PolicyHeaders> {
        self.traffic.as_ref()?.response_headers.as_deref()
    }
}
