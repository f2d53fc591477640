//! Describes the settings of a BackendPolicy.

use postern_config::{
    ActiveCheck, Algorithm, Backend, BackendLimits, BackendSettings, ConnectionSettings, Ejection, Fallback,
    Health, LoadBalancing,
};
use serde_json::{Value, json};

use super::value::{Described, duration, sentence, statuses};

/// The names of the settings of a BackendPolicy, in the order of the API.
pub const NAMES: [&str; 7] =
    ["loadBalancing", "health", "limits", "connection", "tls", "protocol", "fallback"];

/// Describes one setting; `None` if the backend does not have it. `spec` is that of the policy that decides it.
pub(super) fn describe(
    settings: &BackendSettings,
    backend: Option<&Backend>,
    spec: Option<&Value>,
    name: &str,
) -> Option<Described> {
    match name {
        "loadBalancing" => settings.load_balancing.as_ref().map(load_balancing),
        "health" => settings.health.as_ref().map(health),
        "limits" => settings.limits.as_ref().map(|own| limits(own, settings.balances_by_prefix())),
        "connection" => settings.connection.as_ref().map(connection),
        "fallback" => settings.fallback.as_ref().map(fallback),
        "protocol" => {
            let value = &spec?[name];
            let version = if *value == "HTTP2" { "HTTP/2" } else { "HTTP/1.1" };
            Some(Described::new(value.clone(), [version.to_owned()], ""))
        }
        _ => {
            let tls = backend?.tls.as_ref().map_or("invalid, so requests fail".into(), ToString::to_string);
            Some(Described::new(spec?[name].clone(), [tls], ""))
        }
    }
}

fn fallback(Fallback { backend, .. }: &Fallback) -> Described {
    let (kind, object, port) = (backend.kind.as_str(), &backend.object, backend.port.number);
    let value = json!({ "kind": kind, "namespace": object.namespace, "name": object.name, "port": port });
    Described::new(value, [format!("{backend}, while no endpoint is ready and healthy")], "")
}

fn load_balancing(balancing: &LoadBalancing) -> Described {
    let (algorithm, hash_on) = match &balancing.algorithm {
        Algorithm::LeastRequest => ("LeastRequest", None),
        Algorithm::RoundRobin => ("RoundRobin", None),
        Algorithm::Prefix => ("Prefix", None),
        Algorithm::ConsistentHash(on) => {
            ("ConsistentHash", Some(Vec::from_iter(on.iter().map(ToString::to_string))))
        }
    };
    let slow_start = balancing.slow_start.map(duration);
    let value = json!({ "algorithm": algorithm, "hashOn": hash_on, "slowStart": slow_start, "subsetSize": balancing.subset_size });
    let on = hash_on.map_or(String::new(), |names| format!(" on {}", names.join(" and ")));
    let subset = balancing.subset_size.map(|size| format!("{size} endpoints for each key"));
    let text =
        sentence([Some(format!("{algorithm}{on}")), subset, slow_start.map(|it| format!("slow start {it}"))]);
    Described::new(value, text.filter(|_| *balancing != LoadBalancing::default()), algorithm)
}

fn health(Health { active, passive, min_healthy_percent }: &Health) -> Described {
    let (active_value, active_text) = active.as_ref().map(active_check).unzip();
    let (passive_value, passive_text) = ejection(passive);
    let floor = (*min_healthy_percent > 0).then(|| format!("{min_healthy_percent}%"));
    let value = json!({ "active": active_value, "passive": passive_value, "minHealthy": floor });
    let floor = floor.map(|it| format!("all endpoints are used while less than {it} are healthy"));
    Described::new(value, [active_text, passive_text, floor].into_iter().flatten(), "the defaults")
}

fn active_check(
    ActiveCheck { http, grpc, port, interval, timeout, failures, successes }: &ActiveCheck,
) -> (Value, String) {
    let (interval, timeout) = (duration(*interval), duration(*timeout));
    let request =
        http.as_ref().map(|it| json!({ "path": it.path, "host": it.host, "statuses": it.statuses }));
    let call = grpc.as_ref().map(|call| json!({ "service": call.service }));
    let value = json!({
        "http": request, "grpc": call, "port": port, "interval": interval, "timeout": timeout,
        "failures": failures, "successes": successes,
    });
    let what = match (http, grpc) {
        (Some(request), _) => format!("GET {} for {}", request.path, statuses(&request.statuses)),
        (None, Some(call)) if call.service.is_empty() => "gRPC".into(),
        (None, Some(call)) => format!("gRPC for {}", call.service.escape_debug()),
        (None, None) => "TCP".into(),
    };
    let port = port.map_or(String::new(), |port| format!(" on port {port}"));
    let text = format!(
        "active: {what}{port} every {interval}, timeout {timeout}, failures {failures}, successes {successes}"
    );
    (value, text)
}

fn ejection(
    Ejection { is_disabled, failures, count, time, max_percent }: &Ejection,
) -> (Value, Option<String>) {
    if *is_disabled {
        return (json!({ "enabled": false }), Some("passive: off".into()));
    }
    let (time, max) = (time.map(duration), max_percent.map(|it| format!("{it}%")));
    let value =
        json!({ "enabled": true, "failures": failures, "count": count, "eject": time, "maxEjected": max });
    let kinds =
        count.as_ref().map(|kinds| Vec::from_iter(kinds.iter().map(|it| format!("{it:?}"))).join(" and "));
    let text = sentence([
        failures.map(|it| format!("failures {it}")),
        kinds.map(|it| format!("counts {}", if it.is_empty() { "nothing" } else { &it })),
        time.map(|it| format!("ejects for {it}")),
        max.map(|it| format!("ejects at most {it}")),
    ]);
    (value, text.map(|text| format!("passive: {text}")))
}

fn limits(
    BackendLimits { connections, requests, pending, pending_timeout, is_per_endpoint }: &BackendLimits,
    balances_by_prefix: bool,
) -> Described {
    let per = if *is_per_endpoint { "Endpoint" } else { "Backend" };
    let timeout = pending_timeout.map(duration);
    let value = json!({
        "connections": connections, "requests": requests, "pending": pending, "pendingTimeout": timeout, "per": per,
    });
    let wait = timeout.map_or(String::new(), |time| format!(" for at most {time}"));
    let text = sentence([
        connections.map(|it| format!("{it} connections")),
        requests.map(|it| format!("{it} requests")),
    ]);
    let text = text.map(|text| format!("{text} per {}, {pending} pending{wait}", per.to_lowercase()));
    let is_shared = balances_by_prefix && *is_per_endpoint && requests.is_some();
    let shared = is_shared.then(|| "the requests of all replicas count together".to_owned());
    Described::new(value, text.into_iter().chain(shared), "no limits")
}

fn connection(settings: &ConnectionSettings) -> Described {
    let [connect, idle, age] =
        [settings.connect_timeout, settings.idle_timeout, settings.max_age].map(|it| it.map(duration));
    let requests = settings.max_requests;
    let value =
        json!({ "connectTimeout": connect, "idleTimeout": idle, "maxRequests": requests, "maxAge": age });
    let text = sentence([
        connect.map(|it| format!("connect timeout {it}")),
        idle.map(|it| format!("idle timeout {it}")),
        requests.map(|it| format!("at most {it} requests")),
        age.map(|it| format!("maximum age {it}")),
    ]);
    Described::new(value, text, "the defaults")
}
