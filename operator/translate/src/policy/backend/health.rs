//! Translates the setting `health`.

use std::time::Duration;

use http::uri::{Authority, PathAndQuery};
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use postern_api::types::{
    ActiveHealthCheck, FailureKind, HealthSettings, HttpHealthCheck, InferencePool, PassiveHealthCheck,
    StatusCodes, XBackend,
};
use postern_config::{
    ActiveCheck, AppProtocol, BackendKey, BackendKind, Ejection, Failure, GrpcCheck, Health, HttpCheck,
    StatusRange,
};

use super::values::{duration, percentage, positive_count, positive_duration};
use crate::backend::{self, services::ServiceView};
use crate::inputs::Inputs;

const DEFAULT_INTERVAL: Duration = Duration::from_secs(5);
const SHORTEST_INTERVAL: Duration = Duration::from_secs(1);
const DEFAULT_CHECK_TIME: Duration = Duration::from_secs(1);
const DEFAULT_FAILURES: u32 = 3;
const DEFAULT_SUCCESSES: u32 = 2;
const DEFAULT_STATUSES: StatusRange = StatusRange { first: 200, last: 399 };

/// The facts about a backend from which a health check takes its defaults.
#[derive(Default)]
pub(super) struct CheckedBackend {
    /// The backend's DNS name.
    host: String,
    /// The HTTP version of the port that gets the traffic.
    protocol: AppProtocol,
    /// The number of the traffic's port on the endpoints; `None` if the Service's `targetPort` is a name.
    endpoint_port: Option<i32>,
}

impl CheckedBackend {
    /// Collects the DNS name, protocol and port of a backend, with defaults if it does not exist. `protocol` is the one that its
    /// BackendPolicies set.
    pub(super) fn new(inputs: &Inputs<'_>, key: &BackendKey, protocol: Option<AppProtocol>) -> Self {
        let authority = key.authority();
        let host = authority.rsplit_once(':').map_or(authority.as_str(), |(host, _)| host).to_owned();
        if key.kind == BackendKind::XBackend {
            let spec = inputs.get::<XBackend>(&key.object);
            let external = spec.and_then(|spec| spec.external_hostname.as_ref());
            return Self {
                host: external.map_or(host, |external| external.hostname.clone()),
                protocol: protocol.or(spec.map(backend::x_backend_protocol)).unwrap_or_default(),
                endpoint_port: Some(key.port.number.into()),
            };
        }
        if key.kind == BackendKind::InferencePool {
            let spec = inputs.get::<InferencePool>(&key.object);
            return Self {
                host,
                protocol: protocol.or(spec.map(backend::pools::protocol)).unwrap_or_default(),
                // With several ports, no single number is that of the traffic.
                endpoint_port: spec
                    .filter(|spec| spec.target_ports.len() == 1)
                    .map(|_| key.port.number.into()),
            };
        }
        let port = ServiceView::get(inputs, key.kind, &key.object).and_then(|service| service.port(key.port));
        Self {
            host,
            protocol: protocol.or_else(|| backend::protocol(port?).ok()).unwrap_or_default(),
            endpoint_port: port.and_then(|port| match &port.target_port {
                None | Some(IntOrString::Int(0)) => Some(port.port),
                Some(IntOrString::Int(number)) => Some(*number),
                Some(IntOrString::String(_)) => None,
            }),
        }
    }
}

/// Translates `health`. An error names the invalid field and the fix.
pub(super) fn translate(wanted: &HealthSettings, backend: &CheckedBackend) -> Result<Health, String> {
    Ok(Health {
        active: wanted.active.as_ref().map(|active| active_check(active, backend)).transpose()?,
        passive: wanted.passive.as_ref().map(ejection).transpose()?.unwrap_or_default(),
        min_healthy_percent: percentage("health.minHealthy", wanted.min_healthy.as_deref())?.unwrap_or(0),
    })
}

fn active_check(wanted: &ActiveHealthCheck, backend: &CheckedBackend) -> Result<ActiveCheck, String> {
    if wanted.port == Some(0) {
        return Err("`health.active.port` is 0: use a port from 1 to 65535, or remove the field".into());
    }
    if wanted.http.is_some() && wanted.grpc.is_some() {
        return Err("`health.active` has both `http` and `grpc`: remove one of them".into());
    }
    let interval =
        duration("health.active.interval", wanted.interval.as_deref())?.unwrap_or(DEFAULT_INTERVAL);
    if interval < SHORTEST_INTERVAL {
        return Err("`health.active.interval` is shorter than a second: use 1s or more".into());
    }
    let is_traffic_port = wanted.port.is_none_or(|port| Some(port.into()) == backend.endpoint_port);
    let protocol = if is_traffic_port { backend.protocol } else { AppProtocol::Http1 };
    Ok(ActiveCheck {
        http: wanted.http.as_ref().map(|http| http_check(http, &backend.host, protocol)).transpose()?,
        grpc: wanted.grpc.as_ref().map(|grpc| GrpcCheck {
            service: grpc.service.clone().unwrap_or_default(),
            host: backend.host.clone(),
        }),
        port: wanted.port,
        interval,
        timeout: positive_duration("health.active.timeout", wanted.timeout.as_deref())?
            .unwrap_or(DEFAULT_CHECK_TIME),
        failures: positive_count("health.active.failures", wanted.failures)?.unwrap_or(DEFAULT_FAILURES),
        successes: positive_count("health.active.successes", wanted.successes)?.unwrap_or(DEFAULT_SUCCESSES),
    })
}

fn http_check(
    wanted: &HttpHealthCheck,
    default_host: &str,
    protocol: AppProtocol,
) -> Result<HttpCheck, String> {
    let path = wanted.path.as_deref().unwrap_or("/");
    // The parser drops a fragment, and accepts bytes that a request line must not have.
    let is_path = path.starts_with('/')
        && path.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'#')
        && path.parse::<PathAndQuery>().is_ok();
    if !is_path {
        return Err(format!(
            "`health.active.http.path` is `{path}`: use a path such as /ready, with special characters percent-encoded"
        ));
    }
    if let Some(host) =
        wanted.host.as_ref().filter(|host| host.contains('@') || host.parse::<Authority>().is_err())
    {
        return Err(format!("`health.active.http.host` is `{host}`: use a hostname, optionally with a port"));
    }
    let mut statuses = wanted.statuses.iter().map(status_range).collect::<Result<Vec<_>, _>>()?;
    if statuses.is_empty() {
        statuses.push(DEFAULT_STATUSES);
    }
    let host = wanted.host.as_deref().unwrap_or(default_host);
    Ok(HttpCheck { path: path.into(), host: host.into(), protocol, statuses })
}

fn status_range(codes: &StatusCodes) -> Result<StatusRange, String> {
    codes.range().ok_or_else(|| {
        let text = match codes {
            StatusCodes::Number(code) => code.to_string(),
            StatusCodes::Text(text) => text.clone(),
        };
        format!("`health.active.http.statuses` has `{text}`: use a status code from 100 to 599, or a range such as 200-299")
    })
}

fn ejection(wanted: &PassiveHealthCheck) -> Result<Ejection, String> {
    if wanted.count.as_ref().is_some_and(Vec::is_empty) {
        return Err(
            "`health.passive.count` is empty: list what counts as a failure, or set `enabled: false`".into(),
        );
    }
    Ok(Ejection {
        is_disabled: wanted.enabled == Some(false),
        failures: positive_count("health.passive.failures", wanted.failures)?,
        count: wanted.count.as_ref().map(|kinds| kinds.iter().copied().map(failure).collect()),
        time: positive_duration("health.passive.eject", wanted.eject.as_deref())?,
        max_percent: percentage("health.passive.maxEjected", wanted.max_ejected.as_deref())?,
    })
}

fn failure(kind: FailureKind) -> Failure {
    match kind {
        FailureKind::ConnectFailure => Failure::ConnectFailure,
        FailureKind::Reset => Failure::Reset,
        FailureKind::Timeout => Failure::Timeout,
        FailureKind::GatewayError => Failure::GatewayError,
        FailureKind::ServerError => Failure::ServerError,
    }
}
