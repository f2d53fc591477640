//! Turns parameters into the environment variables of a data plane, for pods and for `postern serve` alike.

use std::collections::BTreeMap;

use postern_api::types::{
    AccessLog, ClientAddressParameters, ClientAddressSource, DataPlaneParameters, ForwardClientCertificate,
    IngressHeadersParameters, PosternParametersSpec, ProxyProtocolParameters, Quantity, RequestIdParameters,
};

/// Environment variables of a data plane: names and values.
pub type Variables = Vec<(&'static str, String)>;

/// The environment variable with the number of worker threads.
pub(crate) const WORKERS: &str = "POSTERN_WORKERS";
/// The variable with the CPU limit.
pub(crate) const CPU_LIMIT: &str = "POSTERN_CPU_LIMIT";
/// The header of request IDs where parameters name none.
const REQUEST_ID: &str = "x-request-id";

/// Returns the environment variables for the parameters that are set. Unset fields add none, so that a new field replaces no pod
/// until it is used.
pub(crate) fn of(spec: &PosternParametersSpec) -> Variables {
    let unset = DataPlaneParameters::default();
    let parameters = spec.data_plane.as_ref().unwrap_or(&unset);
    let resources = spec.pod.as_ref().and_then(|pod| pod.resources.as_ref());
    let resources = resources.filter(|_| parameters.workers.is_none());
    let timeouts = parameters.timeouts.clone().unwrap_or_default();
    let proxy_protocol = parameters.proxy_protocol.as_ref().filter(|it| !ports(it).is_empty());
    let number = |number: Option<i32>| number.map(|number| number.to_string());
    let buffered = parameters.buffered_bodies.clone().unwrap_or_default();
    let bytes = |amount: Option<Quantity>| Some(amount?.rounded_up()?.to_string());
    let switch = |is_on: Option<bool>| (is_on == Some(true)).then(|| "true".to_owned());
    let header = |id: &RequestIdParameters| id.header.as_deref().unwrap_or(REQUEST_ID).to_owned();
    let all = [
        (WORKERS, number(parameters.workers)),
        ("POSTERN_DRAIN", number(parameters.drain_seconds)),
        ("POSTERN_CONNECTIONS", number(parameters.connections)),
        ("POSTERN_CONNECTIONS_PER_CLIENT", number(parameters.connections_per_client)),
        ("POSTERN_TRUSTED_PROXIES", parameters.trusted_proxies.as_deref().map(networks)),
        ("POSTERN_PROXY_PROTOCOL", proxy_protocol.map(ports)),
        ("POSTERN_NO_ACCESS_LOG", switch(parameters.access_log.map(|log| log == AccessLog::None))),
        ("POSTERN_CPU_REQUEST", resources.and_then(|it| cores(&it.requests))),
        (CPU_LIMIT, resources.and_then(|it| cores(&it.limits))),
        ("POSTERN_PROXY_PROTOCOL_OPTIONAL", switch(proxy_protocol.and_then(|it| it.optional))),
        (
            "POSTERN_CLIENT_ADDRESS",
            super::client_trust::client_address(parameters).as_ref().and_then(client_address),
        ),
        ("POSTERN_REQUEST_ID", parameters.request_id.as_ref().map(header)),
        ("POSTERN_FORWARD_CLIENT_CERTIFICATE", parameters.forward_client_certificate.and_then(certificate)),
        ("POSTERN_PRESERVE_HEADER_CASE", switch(parameters.preserve_header_case)),
        ("POSTERN_INGRESS_HEADERS", parameters.ingress_headers.as_ref().map(ingress_headers)),
        ("POSTERN_GRPC_WEB", switch(parameters.grpc_web)),
        ("POSTERN_STREAMS_PER_CONNECTION", number(parameters.streams_per_connection)),
        ("POSTERN_MAX_HEAD_BYTES", number(parameters.max_head_bytes)),
        ("POSTERN_BUFFERED_BODIES_PER_CONNECTION", bytes(buffered.per_connection)),
        ("POSTERN_BUFFERED_BODIES_TOTAL", bytes(buffered.total)),
        ("POSTERN_KEEP_ALIVE_TIMEOUT", timeouts.keep_alive),
        ("POSTERN_CLIENT_IDLE_TIMEOUT", timeouts.client_idle),
        ("POSTERN_BACKEND_IDLE_TIMEOUT", timeouts.backend_idle),
        ("POSTERN_TUNNEL_IDLE_TIMEOUT", timeouts.tunnel_idle),
        ("POSTERN_CONNECT_TIMEOUT", timeouts.connect),
        ("POSTERN_CALLOUT_TIMEOUT", timeouts.callout),
        ("POSTERN_UDP_SESSION_TIMEOUT", timeouts.udp_session),
        ("POSTERN_COMPRESSION_MEMORY", bytes(parameters.compression_memory.clone())),
        ("POSTERN_CACHE_MEMORY", bytes(parameters.cache.clone())),
        ("POSTERN_BACKEND_CONNECTIONS", number(parameters.backend_connections)),
        ("POSTERN_CONCURRENT_LOOKUPS", number(parameters.concurrent_lookups)),
        ("POSTERN_MIRRORS_PER_WORKER", number(parameters.mirrors_per_worker)),
        ("POSTERN_CONCURRENT_HEALTH_CHECKS", number(parameters.concurrent_health_checks)),
        ("POSTERN_CONNECTION_AGE", parameters.connection_age.clone()),
    ];
    all.into_iter().filter_map(|(name, value)| Some((name, value.filter(|it| !it.is_empty())?))).collect()
}

/// Returns networks as data planes read them. The CRD allows a length such as /008, with which they would not start.
fn networks(networks: &[String]) -> String {
    let plain = |network: &str| {
        let (address, bits) = network.split_once('/')?;
        Some(format!("{address}/{}", bits.parse::<u8>().ok()?))
    };
    networks.iter().map(|it| plain(it).unwrap_or_else(|| it.clone())).collect::<Vec<_>>().join(",")
}

/// Returns the ports that require the PROXY protocol, as data planes read them.
fn ports(proxy_protocol: &ProxyProtocolParameters) -> String {
    let list = |ports: &Vec<i32>| ports.iter().map(i32::to_string).collect::<Vec<_>>().join(",");
    proxy_protocol.ports.as_ref().map_or_else(|| "all".into(), list)
}

/// Returns the amount of CPU in whole cores, rounded up. Zero means none, as it does to Kubernetes.
fn cores(amounts: &BTreeMap<String, Quantity>) -> Option<String> {
    let cores = amounts.get("cpu")?.rounded_up()?;
    (cores > 0).then(|| cores.to_string())
}

fn client_address(parameters: &ClientAddressParameters) -> Option<String> {
    match parameters.from {
        ClientAddressSource::Connection => None,
        ClientAddressSource::TrustedProxies => Some("trusted-proxies".into()),
        ClientAddressSource::Hops => parameters.hops.map(|hops| hops.to_string()),
        ClientAddressSource::Header => {
            parameters.header.as_ref().map(|name| format!("header:{}", name.to_ascii_lowercase()))
        }
    }
}

fn ingress_headers(wanted: &IngressHeadersParameters) -> String {
    let words = [
        ("on", true),
        (",forwarded", wanted.use_forwarded_headers == Some(true)),
        (",no-id", wanted.generate_request_id == Some(false)),
        (",underscores", wanted.enable_underscores == Some(true)),
        (",own-proxies", wanted.trust_only_for_ingresses == Some(true)),
        (",invalid", wanted.ignore_invalid == Some(false)),
    ];
    let port =
        wanted.http_port.and_then(|port| u16::try_from(port).ok()).map(|port| format!(",http-port={port}"));
    words.into_iter().filter_map(|(word, is_set)| is_set.then_some(word)).chain(port.as_deref()).collect()
}

fn certificate(forwarded: ForwardClientCertificate) -> Option<String> {
    match forwarded {
        ForwardClientCertificate::None => None,
        ForwardClientCertificate::Leaf => Some("leaf".into()),
        ForwardClientCertificate::Chain => Some("chain".into()),
    }
}
