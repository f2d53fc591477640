//! Translates RateLimitPolicies, independently of where they are attached.
//!
//! A limit with a mistake refuses the requests that it may have been meant to count, and the other limits of its policy hold.

use std::sync::Arc;
use std::time::Duration;

use postern_api::types::{
    DescendantSpec, GuardMode, LimitFailureMode, LimitHeaders, LimitServiceSettings, LimitSettings, Part,
    RateLimitPolicy, RateLimitScope, TrafficPolicy,
};
use postern_config::{self as config, KeyPart, Limit, LimitService, ObjectKey, OnFailure, Quota};

use super::access::{each, network, request_match};
use super::backend::values::positive_duration;
use super::{Merge, Policy, variables};
use crate::inputs::grants::Referrer;
use crate::inputs::targets::ObjectKind;
use crate::inputs::{Inputs, Memo, created};
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal, joined, sentence};
use crate::risks::Risk;
use crate::stage::{Context, OfObject};
use crate::{backend, patterns};

/// The default of `maxKeys`.
const DEFAULT_KEYS: u32 = 65_536;
/// The default of `service.timeout`.
const DEFAULT_WAIT: Duration = Duration::from_millis(100);

impl Policy for RateLimitPolicy {
    type Object = Self;
    const TARGETS: &[ObjectKind] = TrafficPolicy::TARGETS;
    const MERGE: Merge = Merge::Guards;
}

/// The translated RateLimitPolicies, by name.
pub(crate) type RateLimitPolicies = Memo<ObjectKey, TranslatedLimits>;

impl OfObject for TranslatedLimits {
    type Object = RateLimitPolicy;

    fn translate(context: &Context<'_>, key: &ObjectKey, policy: &Arc<RateLimitPolicy>) -> Self {
        translate(&context.inputs, key, policy)
    }
}

/// A translated RateLimitPolicy.
#[derive(Debug)]
pub(crate) struct TranslatedLimits {
    /// The policy's limits. Each invalid one is replaced by a placeholder that refuses the requests it may have counted.
    pub(crate) settings: Arc<config::RateLimitPolicy>,
    /// When the policy was created, in seconds since 1970. A policy from a file counts as the oldest.
    pub(crate) created: i64,
    /// What is wrong with limits or other fields.
    pub(crate) invalid: Option<Refusal>,
    /// Why the reference to the rate limit service cannot be followed.
    pub(crate) unresolved: Option<Refusal>,
    /// The settings that are valid, but may not do what their author expects.
    pub(crate) risks: Vec<Risk>,
}

fn translate(inputs: &Inputs<'_>, key: &ObjectKey, policy: &RateLimitPolicy) -> TranslatedLimits {
    let namespace = key.namespace.as_str();
    let (spec, mut mistakes, mut limits) = (&policy.spec, Vec::new(), Vec::new());
    let audits = spec.mode == Some(GuardMode::Audit);
    let effect = if audits { "it counts nothing" } else { "its requests get 500" };
    for (index, wanted) in spec.limits.iter().enumerate() {
        let field = format!("limits[{index}]");
        match read(wanted).and_then(|wanted| limit(inputs, &field, wanted, &limits)) {
            Ok(limit) => limits.push(limit),
            Err(why) => {
                limits.push(stand_in(inputs, wanted.read().ok(), &limits));
                mistakes.push(format!("`{field}` is invalid, so {effect}. {}", sentence(why)));
            }
        }
    }
    let found =
        spec.service.as_ref().map(|wanted| read(wanted).and_then(|it| service(inputs, namespace, it)));
    let (service, unresolved) = found
        .transpose()
        .unwrap_or_else(|why| {
            mistakes.push(format!("`service` is ignored, so the data planes count the requests. {why}"));
            None
        })
        .unzip();
    let status_code = spec.status_code.filter(|code| (400..600).contains(code));
    if status_code != spec.status_code {
        mistakes.push("`statusCode` is ignored: use a status from 400 to 599".into());
    }
    match postern_api::unread::cause(&spec.unknown) {
        Some(why) => {
            limits.push(stand_in(inputs, None, &limits));
            mistakes.push(format!("the policy cannot be read, so {effect}: {why}"));
        }
        None => {
            let ignored = |name| format!("the field `{name}` is not known and has no effect: remove it");
            mistakes.extend(spec.unknown.keys().map(ignored));
        }
    }
    let mut settings = config::RateLimitPolicy {
        limits,
        audits,
        is_of_class: spec.is_for_class(),
        is_per_replica: spec.scope == Some(RateLimitScope::Replica),
        omits_headers: spec.headers == Some(LimitHeaders::None),
        status_code: status_code.filter(|code| *code != 429),
        shares_counters: spec.shared_counters == Some(true),
        service,
    };
    let of_patterns = if key.is_converted() { Vec::new() } else { patterns::settle_limits(&mut settings) };
    TranslatedLimits {
        risks: [of_patterns, variables::risks(spec)].concat(),
        settings: Arc::new(settings),
        created: created(&policy.metadata),
        invalid: joined(&Vec::from_iter(mistakes.into_iter().map(|it| Reason::Invalid.because(it)))),
        unresolved: unresolved.flatten(),
    }
}

fn read<T>(part: &Part<T>) -> Result<&T, String> {
    part.read().map_err(|why| format!("This release of Postern cannot read it: {why}"))
}

/// Translates a limit. `earlier` are the limits before it in its policy.
fn limit(
    inputs: &Inputs<'_>,
    field: &str,
    wanted: &LimitSettings,
    earlier: &[Limit],
) -> Result<Limit, String> {
    let name = wanted.name.clone();
    let is_legal = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    if name.is_empty() || !name.bytes().all(is_legal) {
        return Err(format!("`{field}.name` is `{name}`: use lower-case letters, digits and `-`"));
    }
    if earlier.iter().any(|it| it.name == name) {
        return Err(format!("`{field}.name` repeats `{name}`: give each limit its own name"));
    }
    let prefix = |family: &str, bits: Option<u8>, default: u8, max: u8| match bits.unwrap_or(default) {
        bits if bits > max => Err(format!("`{field}.addressPrefix.{family}` is {bits}: use at most {max}")),
        bits => Ok(bits),
    };
    Ok(Limit {
        name,
        matches: each(&format!("{field}.match"), &wanted.r#match, |at, it| {
            request_match(inputs, at, it, "count")
        })?,
        exempt_addresses: each(&format!("{field}.exemptAddresses"), &wanted.exempt_addresses, |at, it| {
            network(at, it)
        })?,
        key: each(&format!("{field}.key"), &wanted.key, |at, text| {
            let part = text.parse().map_err(|why| format!("`{at}` is invalid: {why}"))?;
            if let KeyPart::Request(attribute) = &part {
                attribute.check_name().map_err(|why| format!("in `{at}`, {why}"))?;
            }
            Ok(part)
        })?,
        ipv4_prefix: prefix("ipv4", wanted.address_prefix.and_then(|it| it.ipv4), 32, 32)?,
        ipv6_prefix: prefix("ipv6", wanted.address_prefix.and_then(|it| it.ipv6), 64, 128)?,
        quota: quota(field, wanted)?,
        max_keys: wanted.max_keys.unwrap_or(DEFAULT_KEYS),
    })
}

/// Returns the placeholder for an invalid limit, which refuses requests. It keeps the valid conditions, so that it refuses as few
/// as possible.
fn stand_in(inputs: &Inputs<'_>, wanted: Option<&LimitSettings>, earlier: &[Limit]) -> Limit {
    let matches = wanted.and_then(|limit| {
        each("", &limit.r#match, |at, wanted| request_match(inputs, at, wanted, "count")).ok()
    });
    let exempt = wanted.into_iter().flat_map(|limit| &limit.exempt_addresses);
    Limit {
        name: format!("invalid-{}", earlier.len()),
        matches: matches.unwrap_or_default(),
        exempt_addresses: exempt.filter_map(|text| network("", text).ok()).collect(),
        key: Vec::new(),
        ipv4_prefix: 32,
        ipv6_prefix: 64,
        quota: Limit::INVALID,
        max_keys: 1,
    }
}

fn quota(field: &str, wanted: &LimitSettings) -> Result<Quota, String> {
    let LimitSettings { requests, burst, concurrent, max_keys, .. } = *wanted;
    let numbers =
        [("requests", requests), ("burst", burst), ("concurrent", concurrent), ("maxKeys", max_keys)];
    if let Some((name, _)) = numbers.iter().find(|(_, number)| *number == Some(0)) {
        return Err(format!("`{field}.{name}` is 0: use 1 or more"));
    }
    match (requests, positive_duration(&format!("{field}.per"), wanted.per.as_deref())?, burst, concurrent) {
        (Some(requests), Some(per), _, None) => {
            Ok(Quota::Rate { requests, per, burst: burst.unwrap_or(requests) })
        }
        (None, None, None, Some(requests)) => Ok(Quota::Concurrent(requests)),
        _ => Err(format!(
            "`{field}` needs either `requests` and `per` with an optional `burst`, or only `concurrent`"
        )),
    }
}

/// Returns the rate limit service, and an error if its reference is unresolved. It always gets gRPC, whatever its `appProtocol`.
fn service(
    inputs: &Inputs<'_>,
    namespace: &str,
    LimitServiceSettings { backend_ref, domain, timeout, on_failure }: &LimitServiceSettings,
) -> Result<(LimitService, Option<Refusal>), String> {
    let timeout = positive_duration("service.timeout", timeout.as_deref())?.unwrap_or(DEFAULT_WAIT);
    let on_failure = match on_failure {
        None | Some(LimitFailureMode::Local) => OnFailure::Local,
        Some(LimitFailureMode::Allow) => OnFailure::Allow,
        Some(LimitFailureMode::Deny) => OnFailure::Deny,
    };
    let found =
        backend::resolve(inputs, Referrer { kind: Kind::RateLimitPolicy, namespace }, &backend_ref.into());
    let unresolved = found.as_ref().err().map(|Refusal { reason, message }| {
        let reason = if reason.is_of_a_reference() { *reason } else { Reason::BackendNotFound };
        let effect = match on_failure {
            OnFailure::Deny => "the requests that the service would count get 500",
            OnFailure::Local | OnFailure::Allow => "the data planes count the requests",
        };
        reason.because(format!("`service.backendRef` cannot be used, so {effect}. {message}"))
    });
    let backend = found.ok().map(|(key, _)| key);
    Ok((LimitService { backend, domain: domain.clone(), timeout, on_failure }, unresolved))
}
