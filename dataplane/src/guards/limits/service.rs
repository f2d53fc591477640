//! Asks a service with Envoy's rate limit protocol.
//!
//! A call has one descriptor for each limit. Its entries are `policy`, `limit` and `target`, then the parts of the key under their
//! own names, and for keys with an identity `client.policy` and `client.issuer`.

use std::fmt::Write as _;
use std::time::Duration;

use aws_lc_rs::digest::{SHA256, digest};
use postern_config::{AppProtocol, BackendKey, KeyPart, LimitService, OnFailure, Quota, RequestAttribute};
use tokio::sync::Semaphore;

use self::messages::{
    Code, DescriptorStatus, Entry, RateLimit, RateLimitDescriptor, RateLimitRequest, RateLimitResponse, Unit,
};
use super::headers::{self, Standing};
use super::key::{CountedRequest, Value};
use super::policy::{Attached, CompiledLimit};
use crate::backend::BackendIndex;
use crate::codec::attributes::Attributes;
use crate::filters::FilterContext;
use crate::filters::callout::Callout;
use crate::net::LogLimit;

mod messages {
    include!(concat!(env!("CARGO_MANIFEST_DIR"), "/proto/ratelimit/generated.rs"));
}

const PATH: &str = "/envoy.service.ratelimit.v3.RateLimitService/ShouldRateLimit";
/// The number of calls of one policy that may be in progress. Further requests are treated as if the service had failed.
const MAX_CALLS: usize = 1024;
/// The longest value of an entry, in bytes. The service gets the digest of a longer one.
const MAX_VALUE: usize = 256;
/// The value of an entry that the request lacks. Services reject empty ones.
const MISSING: &str = "-";
/// The units whose length is fixed, in seconds.
const UNITS: [(Unit, u64); 4] =
    [(Unit::Second, 1), (Unit::Minute, 60), (Unit::Hour, 3600), (Unit::Day, 86_400)];

/// The service of one policy.
pub(super) struct Service {
    backend: BackendIndex,
    authority: String,
    domain: String,
    timeout: Duration,
    pub(super) on_failure: OnFailure,
    calls: Semaphore,
    log_limit: LogLimit,
}

/// What a service says about one limit.
pub(super) enum Decision<'t> {
    Admitted(Standing<'t>),
    Refused(Standing<'t>),
    /// It has no numbers for the descriptor, and would admit everything.
    NoLimit,
}

impl Service {
    /// Returns `None` if the reference to the service cannot be resolved.
    pub(super) fn new(
        settings: &LimitService,
        backend: &mut dyn FnMut(&BackendKey) -> BackendIndex,
    ) -> Option<Self> {
        let key = settings.backend.as_ref()?;
        Some(Self {
            backend: backend(key),
            authority: key.authority(),
            domain: settings.domain.clone(),
            timeout: settings.timeout,
            on_failure: settings.on_failure,
            calls: Semaphore::new(MAX_CALLS),
            log_limit: LogLimit::default(),
        })
    }

    /// Has a request counted by these limits. Returns a decision for each; `None` if there is no valid response in time.
    pub(super) async fn ask<'t>(
        &self,
        attached: &Attached,
        limits: &[&'t CompiledLimit],
        request: &CountedRequest<'_>,
        context: &FilterContext<'_>,
    ) -> Option<Vec<Decision<'t>>> {
        let head = request.head_for_service(attached);
        let told =
            CountedRequest { attributes: Attributes { head: &head, ..request.attributes }, ..*request };
        let descriptors = limits.iter().map(|it| descriptor(attached, it, &told)).collect();
        let message = RateLimitRequest { domain: self.domain.clone(), descriptors, hits_addend: 1 };
        let decided = self.call(&message, request, context).await.and_then(|it| decisions(it, limits));
        let (policy, domain) = (&*attached.policy.name, &self.domain);
        match &decided {
            Err(error) if self.log_limit.permits() => {
                tracing::warn!(policy, error, "request to the rate limit service failed");
            }
            Ok(all) if all.iter().any(|it| matches!(it, Decision::NoLimit)) && self.log_limit.permits() => {
                tracing::warn!(
                    policy,
                    domain,
                    "the rate limit service does not know a limit, so the data planes count it: add the domain to the \
                     service's configuration, and a descriptor for each limit that has a key or a period other than 1s, 1m, 1h \
                     and 24h"
                );
            }
            _ => {}
        }
        decided.ok()
    }

    async fn call(
        &self,
        message: &RateLimitRequest,
        request: &CountedRequest<'_>,
        context: &FilterContext<'_>,
    ) -> Result<RateLimitResponse, String> {
        let _call = self.calls.try_acquire().map_err(|_| format!("{MAX_CALLS} calls are waiting already"))?;
        let callout = Callout::grpc(self.authority.clone(), PATH, message, &request.attributes.head.headers);
        let backend = context.backend(self.backend);
        let response =
            callout.send_within(self.timeout, backend, AppProtocol::H2c, context.caller, context.trace);
        response.await.map_err(|fault| fault.with_cause())?.grpc_message()
    }
}

fn descriptor(
    attached: &Attached,
    limit: &CompiledLimit,
    request: &CountedRequest<'_>,
) -> RateLimitDescriptor {
    let settings = &limit.settings;
    let entry = |key: &str, value: String| Entry { key: key.into(), value };
    let mut entries = vec![
        entry("policy", attached.policy.name.to_string()),
        entry("limit", limit.name.to_string()),
        entry("target", attached.target.to_string()),
    ];
    for part in &settings.key {
        let value = match request.value(part, attached, settings) {
            Value::Network(address, prefix) => format!("{address}/{prefix}"),
            Value::Bytes(bytes) => text(&bytes, may_be_credential(part)),
        };
        entries.push(Entry { key: part.to_string(), value });
    }
    if settings.needs_identity() {
        let [policy, issuer] =
            request.authority(attached, settings).unwrap_or_default().map(|it| text(it.as_bytes(), false));
        entries.extend([entry("client.policy", policy), entry("client.issuer", issuer)]);
    }
    let numbers = match settings.quota {
        // envoyproxy/ratelimit keeps statistics for ever for each descriptor that comes with numbers, and clients can invent keys.
        Quota::Rate { requests, per, .. } if settings.key.is_empty() => {
            (UNITS.iter().find(|(_, seconds)| per == Duration::from_secs(*seconds)))
                .map(|(unit, _)| RateLimit { requests_per_unit: requests, unit: (*unit).into() })
        }
        _ => None,
    };
    RateLimitDescriptor { entries, limit: numbers }
}

/// Returns whether clients may send a credential there. Which header has an API key may be known only to the backend.
fn may_be_credential(part: &KeyPart) -> bool {
    use RequestAttribute::{Cookie, Header, Query, QueryParameter, Target};
    matches!(part, KeyPart::Request(Header(_) | Cookie(_) | Query | QueryParameter(_) | Target))
}

/// Returns a value as the service gets it: as it is, or as its SHA-256 digest in hexadecimal.
fn text(value: &[u8], is_secret: bool) -> String {
    match str::from_utf8(value) {
        Ok("") => MISSING.into(),
        Ok(text) if !is_secret && text.len() <= MAX_VALUE => text.into(),
        _ => digest(&SHA256, value).as_ref().iter().fold(String::new(), |mut text, byte| {
            // Writing to a string cannot fail.
            let _ = write!(text, "{byte:02x}");
            text
        }),
    }
}

fn decisions<'t>(
    response: RateLimitResponse,
    limits: &[&'t CompiledLimit],
) -> Result<Vec<Decision<'t>>, String> {
    let is_over = |code: i32| match Code::try_from(code) {
        Ok(Code::Ok) => Ok(false),
        Ok(Code::OverLimit) => Ok(true),
        // An empty message is what a service of another kind may send.
        _ => Err("the response neither admits nor refuses the request".to_owned()),
    };
    let (is_refused, statuses) = (is_over(response.overall_code)?, response.statuses);
    if !statuses.is_empty() && statuses.len() != limits.len() {
        return Err(format!("the response has {} statuses for {} descriptors", statuses.len(), limits.len()));
    }
    // The overall code decides. Some services send nothing else, and the first limit then stands for all.
    let culprit = statuses.iter().position(|it| it.code() == Code::OverLimit).unwrap_or(0);
    let decide = |(at, limit): (usize, &&'t CompiledLimit)| {
        let status = statuses.get(at);
        let standing = standing(limit, status);
        match status {
            _ if is_refused && at == culprit => {
                Decision::Refused(Standing { remaining: Some(0), ..standing })
            }
            Some(DescriptorStatus { current_limit: None, limit_remaining: 0, .. }) if !is_refused => {
                Decision::NoLimit
            }
            _ => Decision::Admitted(standing),
        }
    };
    Ok(limits.iter().enumerate().map(decide).collect())
}

fn standing<'t>(limit: &'t CompiledLimit, status: Option<&DescriptorStatus>) -> Standing<'t> {
    let described = status.and_then(|it| it.current_limit).and_then(|numbers| {
        let (_, seconds) = UNITS.iter().find(|(unit, _)| *unit == numbers.unit())?;
        let (requests, per) = (numbers.requests_per_unit, Duration::from_secs(*seconds));
        headers::describe(&limit.name, Quota::Rate { requests, per, burst: requests })
    });
    // 32 bits keep the number valid in a structured header.
    let reset = status.and_then(|it| it.duration_until_reset).and_then(|it| {
        Some(Duration::new(u32::try_from(it.seconds).ok()?.into(), it.nanos.try_into().ok()?))
    });
    Standing { limit, described, remaining: status.map(|it| it.limit_remaining), reset }
}
