//! Checks the parameter `dataPlane`, because a data plane would not start with invalid values.

use std::ops::RangeInclusive;

use postern_api::durations;
use postern_api::types::{ClientAddressParameters, ClientAddressSource, DataPlaneParameters};
use postern_config::access::header_list::Patterns;
use postern_config::parameters::{
    BACKEND_CONNECTIONS, BUFFERED_BYTES, HEAD_BYTES, HEALTH_CHECKS, LOOKUPS, MIRRORS, STREAMS_PER_CONNECTION,
    can_carry_request_id,
};

use super::KIND;

/// Checks the `dataPlane` of one PosternParameters object. Fails with the field and the fix.
pub(super) fn check(parameters: &DataPlaneParameters) -> Result<(), String> {
    in_range("streamsPerConnection", parameters.streams_per_connection, STREAMS_PER_CONNECTION)?;
    in_range("adminPort", parameters.admin_port, 1..=u16::MAX.into())?;
    in_range("metricsPort", parameters.metrics_port, 1..=u16::MAX.into())?;
    let advertised = parameters.http3.and_then(|http3| http3.advertised_port);
    in_range("http3.advertisedPort", advertised, 1..=u16::MAX.into())?;
    in_range("maxHeadBytes", parameters.max_head_bytes, HEAD_BYTES)?;
    in_range("concurrentHealthChecks", parameters.concurrent_health_checks, HEALTH_CHECKS)?;
    in_range("backendConnections", parameters.backend_connections, BACKEND_CONNECTIONS)?;
    in_range("concurrentLookups", parameters.concurrent_lookups, LOOKUPS)?;
    in_range("mirrorsPerWorker", parameters.mirrors_per_worker, MIRRORS)?;
    parameters.client_address.iter().try_for_each(check_client_address)?;
    let header = parameters.request_id.as_ref().and_then(|it| it.header.as_deref());
    if let Some(header) = header.filter(|header| !can_carry_request_id(header)) {
        return Err(format!(
            "`spec.dataPlane.requestId.header` is `{header}`, which cannot be used for request IDs: choose a header such as \
             x-request-id"
        ));
    }
    let buffered = parameters.buffered_bodies.clone().unwrap_or_default();
    for (field, amount) in [
        ("bufferedBodies.perConnection", buffered.per_connection),
        ("bufferedBodies.total", buffered.total),
        ("compressionMemory", parameters.compression_memory.clone()),
        ("cache", parameters.cache.clone()),
    ] {
        if let Some(amount) =
            amount.filter(|it| it.rounded_up().is_none_or(|bytes| !BUFFERED_BYTES.contains(&bytes)))
        {
            return Err(format!("`spec.dataPlane.{field}` is `{amount}`: choose 1Ki to 1Ti, such as 32Mi"));
        }
    }
    check_durations(parameters)
}

fn check_client_address(
    ClientAddressParameters { from, hops, header }: &ClientAddressParameters,
) -> Result<(), String> {
    const FIELD: &str = "spec.dataPlane.clientAddress";
    in_range("clientAddress.hops", *hops, 1..=u8::MAX.into())?;
    for (field, is_set, source) in [
        ("hops", hops.is_some(), ClientAddressSource::Hops),
        ("header", header.is_some(), ClientAddressSource::Header),
    ] {
        if is_set != (*from == source) {
            return Err(format!("`{FIELD}.{field}` must be set if `from` is `{source:?}`, and only then"));
        }
    }
    match header {
        Some(name) if http::HeaderName::try_from(name).is_err() || Patterns::Refused.check(name).is_err() => {
            Err(format!("`{FIELD}.header` is `{name}`: use the name of one header, such as CF-Connecting-IP"))
        }
        _ => Ok(()),
    }
}

fn in_range(field: &str, value: Option<i32>, range: RangeInclusive<i64>) -> Result<(), String> {
    match value.filter(|value| !range.contains(&i64::from(*value))) {
        Some(value) => {
            Err(format!("`spec.dataPlane.{field}` is {value}: choose {} to {}", range.start(), range.end()))
        }
        None => Ok(()),
    }
}

fn check_durations(parameters: &DataPlaneParameters) -> Result<(), String> {
    let timeouts = parameters.timeouts.clone().unwrap_or_default();
    for (field, text, can_be_disabled) in [
        ("timeouts.keepAlive", &timeouts.keep_alive, false),
        ("timeouts.clientIdle", &timeouts.client_idle, false),
        ("timeouts.backendIdle", &timeouts.backend_idle, true),
        ("timeouts.tunnelIdle", &timeouts.tunnel_idle, true),
        ("timeouts.connect", &timeouts.connect, false),
        ("timeouts.callout", &timeouts.callout, false),
        ("timeouts.udpSession", &timeouts.udp_session, false),
        ("connectionAge", &parameters.connection_age, true),
    ] {
        let Some(text) = text else { continue };
        let problem = match durations::parse(text) {
            None => "which is not a valid duration: use a value such as 500ms, 10s or 1m30s",
            Some(time) if time.is_zero() && !can_be_disabled => {
                "but it cannot be disabled: choose a longer time"
            }
            Some(_) => continue,
        };
        return Err(format!("`spec.dataPlane.{field}` is `{text}`, {problem}"));
    }
    Ok(())
}

/// Checks the fields that need trusted proxies, which may come from the class while the fields come from the Gateway.
pub(super) fn check_merged(parameters: &DataPlaneParameters) -> Result<(), String> {
    if parameters.trusted_proxies.as_ref().is_some_and(|networks| !networks.is_empty()) {
        return Ok(());
    }
    let proxy_protocol = parameters.proxy_protocol.as_ref();
    let proxy_protocol = proxy_protocol.filter(|it| it.ports.as_ref().is_none_or(|ports| !ports.is_empty()));
    let source = parameters.client_address.as_ref().map(|it| it.from);
    let (field, problem) = match (proxy_protocol, source) {
        (Some(it), _) if it.optional == Some(true) => {
            ("proxyProtocol", "would accept no PROXY protocol header")
        }
        (Some(_), _) => ("proxyProtocol", "would refuse every connection"),
        (None, Some(ClientAddressSource::TrustedProxies | ClientAddressSource::Header)) => {
            ("clientAddress", "would trust no proxy")
        }
        (None, _) => return Ok(()),
    };
    Err(format!(
        "`spec.dataPlane.{field}` of {KIND} {problem}, since `trustedProxies` is empty: add the networks of the load balancers"
    ))
}
