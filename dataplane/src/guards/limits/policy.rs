//! One compiled RateLimitPolicy, and its place on a target.

use std::hash::Hasher as _;
use std::sync::Arc;

use http::{HeaderValue, StatusCode};
use postern_config::access::limits::Counted;
use postern_config::{BackendKey, Limit, OnFailure, PolicyName, Quota, RateLimitPolicy};
use siphasher::sip::SipHasher13;

use super::headers;
use super::service::Service;
use crate::backend::BackendIndex;
use crate::guards::Policy;
use crate::guards::counters::{Counter, Counters};

/// When a limit is applied, which follows from its key.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(crate) enum Phase {
    /// Before credentials are checked, so that it also limits guessing them.
    Anonymous,
    /// After all AccessPolicies.
    Identified,
}

/// The limits of a policy.
pub(super) struct LimitPolicy {
    pub(super) name: Arc<str>,
    /// Its name in the access log, which differs from that of every AccessPolicy.
    pub(super) logged_name: Arc<str>,
    pub(super) audits: bool,
    pub(super) has_headers: bool,
    /// The status for a request that is over a limit.
    pub(super) status: StatusCode,
    /// Whether all of its targets count together.
    pub(super) shares_counters: bool,
    /// Whether it targets the GatewayClass.
    pub(super) is_of_class: bool,
    /// Whether each replica counts by itself.
    pub(super) is_per_replica: bool,
    /// `None` also if the reference cannot be resolved. Limits that are remote all the same refuse the requests that they count.
    pub(super) service: Option<Service>,
    limits: Box<[CompiledLimit]>,
}

/// One limit.
pub(super) struct CompiledLimit {
    pub(super) name: Arc<str>,
    pub(super) settings: Limit,
    pub(super) counted: Counted,
    pub(super) counter: Arc<Counter>,
    /// Its item in `RateLimit-Policy`.
    pub(super) described: HeaderValue,
    /// Whether the service of the policy counts it.
    pub(super) is_remote: bool,
    phase: Phase,
}

/// A policy on one of its targets.
pub(super) struct Attached {
    pub(super) policy: Arc<LimitPolicy>,
    pub(super) target: Box<str>,
    /// Stands for `target` in keys. It is the same in all replicas.
    pub(super) target_digest: [u8; 8],
    /// Whether the target is above routes.
    pub(super) is_of_listener: bool,
}

impl LimitPolicy {
    /// Compiles a policy. A limit that does not compile is left out, and the others hold.
    pub(super) fn compile(
        name: &PolicyName,
        settings: &RateLimitPolicy,
        counters: &Counters,
        backend: &mut dyn FnMut(&BackendKey) -> BackendIndex,
    ) -> Self {
        let service = settings.service.as_ref().and_then(|it| Service::new(it, backend));
        let denies = settings.service.as_ref().is_some_and(|it| it.on_failure == OnFailure::Deny);
        let compile = |limit: &Limit| {
            let described = headers::describe(&limit.name, limit.quota);
            let (counted, described) = Counted::new(limit)
                .and_then(|it| Ok((it, described.ok_or("its name is not a DNS label")?)))
                .inspect_err(|cause| {
                    tracing::warn!(policy = name, limit = limit.name, cause, "rate limit cannot be applied");
                })
                .ok()?;
            Some(CompiledLimit {
                name: limit.name.as_str().into(),
                settings: limit.clone(),
                counted,
                counter: counters.counter(name, limit, !settings.is_per_replica),
                described,
                is_remote: (service.is_some() || denies) && matches!(limit.quota, Quota::Rate { .. }),
                phase: if limit.needs_identity() { Phase::Identified } else { Phase::Anonymous },
            })
        };
        Self {
            name: name.as_str().into(),
            logged_name: format!("RateLimitPolicy/{name}").into(),
            audits: settings.audits,
            has_headers: !settings.audits && !settings.omits_headers,
            status: (settings.status_code.and_then(|code| StatusCode::from_u16(code).ok()))
                .filter(|it| it.is_client_error() || it.is_server_error())
                .unwrap_or(StatusCode::TOO_MANY_REQUESTS),
            shares_counters: settings.shares_counters,
            is_of_class: settings.is_of_class,
            is_per_replica: settings.is_per_replica,
            limits: settings.limits.iter().filter_map(compile).collect(),
            service,
        }
    }

    /// Returns its limits of one phase.
    pub(super) fn limits(&self, phase: Phase) -> impl Iterator<Item = &CompiledLimit> {
        self.limits.iter().filter(move |it| it.phase == phase)
    }
}

impl Attached {
    pub(super) fn new(policy: &Arc<LimitPolicy>, target: &str, is_of_listener: bool) -> Self {
        let target = if policy.shares_counters { RateLimitPolicy::ALL_TARGETS } else { target };
        let mut digest = SipHasher13::new();
        digest.write(target.as_bytes());
        Self {
            policy: Arc::clone(policy),
            target: target.into(),
            target_digest: digest.finish().to_le_bytes(),
            is_of_listener,
        }
    }

    pub(super) fn is_in_namespace_of(&self, policy: &Policy) -> bool {
        self.policy.name.split('/').next() == policy.name.split('/').next()
    }
}
