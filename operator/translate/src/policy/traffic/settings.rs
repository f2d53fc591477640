//! Checks the settings of a TrafficPolicy that refer to nothing, and applies their defaults. An error names the field and the fix.

use std::collections::BTreeSet;
use std::time::Duration;

use postern_api::types::{
    BalancingSettings, CacheSettings, CompressionSettings, ContentEncoding, HeaderModifierFilter, HttpHeader,
    ModelRoutingSettings, NamedValue, PersistenceCookie, PersistenceSameSite, PolicyRetry, PolicyTimeouts,
    Quantity, ResponseHeaderSettings, UserAgentSettings,
};
use postern_config::access::header_list::Patterns;
use postern_config::{
    BackendChoice, Compression, ComputedHeader, CookieAttributes, CookieSites, DefaultRetry, DefaultTimeouts,
    Encoding, HeaderModifier, ModelRouting, ResponseCache, Retry, RetryConditions, Timeouts, UserAgents,
};

use super::bounded;
use crate::bodies::media_range;
use crate::filters::own::headers::{computed_headers, pattern};
use crate::filters::translate_header_modifier;
use crate::policy::backend::values::duration;

pub(super) fn timeouts(wanted: &PolicyTimeouts) -> Result<DefaultTimeouts, String> {
    let timeout = |field: &str, text: &Option<String>| {
        let or_unlimited = |timeout: Duration| if timeout.is_zero() { Timeouts::UNLIMITED } else { timeout };
        duration(field, text.as_deref()).map(|timeout| timeout.map(or_unlimited))
    };
    let request = timeout("timeouts.request", &wanted.request)?;
    let backend_request = timeout("timeouts.backendRequest", &wanted.backend_request)?;
    if request.zip(backend_request).is_some_and(|(all, one)| one > all && one != Timeouts::UNLIMITED) {
        return Err("`timeouts.backendRequest` cannot be longer than `timeouts.request`: shorten it".into());
    }
    let idle = timeout("timeouts.idle", &wanted.idle)?;
    Ok(DefaultTimeouts { of_rule: Timeouts { request, backend_request }, idle })
}

/// Translates `retry`. As in an HTTPRoute rule, a `backoff` of zero means the default backoff.
pub(super) fn retry(wanted: &PolicyRetry) -> Result<DefaultRetry, String> {
    let backoff = duration("retry.backoff", wanted.backoff.as_deref())?.filter(|pause| !pause.is_zero());
    let codes: BTreeSet<u16> = wanted.codes.iter().copied().collect();
    if let Some(code) = codes.iter().find(|code| !(400..600).contains(*code)) {
        return Err(format!("`retry.codes` has {code}, which cannot be retried: use 400 to 599"));
    }
    Ok(match wanted.attempts.unwrap_or(1) {
        0 => DefaultRetry::Off,
        attempts => DefaultRetry::On(Retry {
            attempts,
            codes: codes.into_iter().collect(),
            conditions: wanted.conditions.as_ref().map(|on| RetryConditions {
                reset: on.reset == Some(true),
                timeout: on.timeout == Some(true),
                invalid_response: on.invalid_response == Some(true),
                non_idempotent: on.non_idempotent == Some(true),
            }),
            backoff,
        }),
    })
}

pub(super) fn balancing(wanted: &BalancingSettings) -> Result<BackendChoice, String> {
    Ok(BackendChoice {
        failover: wanted.failover == Some(true),
        sticky_backend: wanted.sticky_backend == Some(true),
        move_session_on_retry: wanted.move_session_on_retry == Some(true),
        session_cookie: wanted.session_cookie.as_ref().map(session_cookie).transpose()?,
    })
}

fn session_cookie(wanted: &PersistenceCookie) -> Result<CookieAttributes, String> {
    if wanted
        .domain
        .iter()
        .flat_map(|domain| domain.bytes())
        .any(|byte| !byte.is_ascii_alphanumeric() && !b"-._".contains(&byte))
    {
        return Err("`balancing.sessionCookie.domain` is invalid: use a DNS name".into());
    }
    Ok(CookieAttributes {
        domain: wanted.domain.clone(),
        same_site: match wanted.same_site {
            None | Some(PersistenceSameSite::Lax) => CookieSites::Lax,
            Some(PersistenceSameSite::Strict) => CookieSites::Strict,
            Some(PersistenceSameSite::None) => CookieSites::None,
            Some(PersistenceSameSite::NoneIfSupported) => CookieSites::NoneIfSupported,
            Some(PersistenceSameSite::Unset) => CookieSites::Unset,
        },
        always_secure: wanted.always_secure == Some(true),
        expires: duration("balancing.sessionCookie.expires", wanted.expires.as_deref())?,
        is_cacheable: wanted.private == Some(false),
    })
}

/// Returns a size in bytes. The suffix `m` is refused: Kubernetes reads nginx's `10m` as a hundredth of a byte.
pub(super) fn size(field: &str, quantity: &Quantity) -> Result<u64, String> {
    let bytes = quantity.rounded_up().filter(|_| !quantity.to_string().ends_with(['m', 'u', 'n']));
    bytes.and_then(|bytes| bytes.try_into().ok()).ok_or_else(|| {
        format!("`{field}` is `{quantity}`: use a number of bytes such as 65536, 64Ki or 10Mi")
    })
}

pub(super) fn compression(wanted: &CompressionSettings) -> Result<Compression, String> {
    let mut encodings = if wanted.encodings.is_some() { Vec::new() } else { Encoding::ALL.to_vec() };
    for encoding in wanted.encodings.iter().flatten() {
        let encoding = match encoding {
            ContentEncoding::Zstd => Encoding::Zstd,
            ContentEncoding::Brotli => Encoding::Brotli,
            ContentEncoding::Gzip => Encoding::Gzip,
        };
        if !encodings.contains(&encoding) {
            encodings.push(encoding);
        }
    }
    let min_bytes = wanted.min_bytes.as_ref().map(|it| size("compression.minBytes", it)).transpose()?;
    let types = match &wanted.types {
        Some(types) => bounded("compression.types", types)?
            .iter()
            .map(|name| media_range("compression.types", name))
            .collect::<Result<_, _>>()?,
        None => Compression::DEFAULT_TYPES.map(String::from).to_vec(),
    };
    let without_gzip = wanted.without_gzip.as_ref().map(user_agents).transpose()?;
    Ok(Compression {
        encodings,
        min_bytes: min_bytes.unwrap_or(Compression::DEFAULT_MIN_BYTES),
        types,
        without_gzip,
    })
}

pub(super) fn cache(wanted: &CacheSettings) -> Result<ResponseCache, String> {
    // An unknown field might restrict which clients share a cached response.
    if let Some(name) = wanted.unknown.keys().next() {
        return Err(format!("the field `cache.{name:.200}` is not known: remove it"));
    }
    let max_object = wanted.max_object.as_ref().map(|max| match size("cache.maxObject", max)? {
        bytes @ ..=ResponseCache::LARGEST_MAX_OBJECT => Ok(bytes),
        _ => Err(format!("`cache.maxObject` is `{max}`: use at most 1Gi")),
    });
    Ok(ResponseCache {
        max_object: max_object.transpose()?.unwrap_or(ResponseCache::DEFAULT_MAX_OBJECT),
        default_ttl: duration("cache.defaultTTL", wanted.default_ttl.as_deref())?
            .filter(|ttl| !ttl.is_zero()),
        max_ttl: duration("cache.maxTTL", wanted.max_ttl.as_deref())?,
        ignore_cookies: BTreeSet::from_iter(wanted.ignore_cookies.iter().cloned()).into_iter().collect(),
        generation: wanted.generation,
    })
}

pub(super) fn model_routing(wanted: &ModelRoutingSettings) -> Result<ModelRouting, String> {
    if !wanted.is_valid() {
        return Err("`modelRouting.paths` is invalid: list path prefixes such as /v1".into());
    }
    let paths = BTreeSet::from_iter(bounded("modelRouting.paths", &wanted.paths)?.iter().cloned());
    Ok(ModelRouting { paths: paths.into_iter().collect() })
}

fn user_agents(UserAgentSettings { user_agent, except }: &UserAgentSettings) -> Result<UserAgents, String> {
    let checked = |field: &str, text: &str| {
        pattern(&format!("compression.withoutGzip.{field}"), text).map_err(|refusal| refusal.message)
    };
    Ok(UserAgents {
        user_agent: checked("userAgent", user_agent)?,
        except: except.as_deref().map(|text| checked("except", text)).transpose()?,
    })
}

/// Returns a message for each pattern in `responseHeaders.remove` that is not supported. [`headers`] skips only those entries,
/// because dropping the whole setting would let clients see the headers that the other entries remove.
pub(super) fn unsupported_patterns(wanted: &ResponseHeaderSettings) -> impl Iterator<Item = String> {
    let errors = wanted.remove.iter().filter_map(|name| Patterns::Prefixes.check(name).err());
    errors.map(|error| format!("an entry of `responseHeaders.remove` is ignored, because {error}"))
}

pub(super) fn headers(
    wanted: &ResponseHeaderSettings,
) -> Result<(HeaderModifier, Vec<ComputedHeader>), String> {
    let list = |field: &str, headers: &[NamedValue]| {
        let header = |it: &NamedValue| HttpHeader { name: it.name.clone(), value: it.value.clone() };
        bounded(field, headers).map(|headers| Vec::from_iter(headers.iter().map(header)))
    };
    let filter = HeaderModifierFilter {
        set: list("responseHeaders.set", &wanted.set)?,
        add: list("responseHeaders.add", &wanted.add)?,
        remove: bounded("responseHeaders.remove", &wanted.remove)?
            .iter()
            .filter(|name| Patterns::Prefixes.check(name).is_ok())
            .cloned()
            .collect(),
        ..HeaderModifierFilter::default()
    };
    let fixed = translate_header_modifier(&filter, Patterns::Prefixes).map_err(|refusal| refusal.message)?;
    let computed = computed_headers("responseHeaders.computed", &wanted.computed);
    Ok((fixed, computed.map_err(|refusal| refusal.message)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cache_with_a_field_of_a_newer_api_is_invalid() {
        let wanted = serde_json::from_str(r#"{"maxObject": 9, "key": ["cookie"]}"#).expect("settings");
        assert_eq!(cache(&wanted), Err("the field `cache.key` is not known: remove it".into()));
    }
}
