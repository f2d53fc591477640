//! Converts `custom-http-errors`.

use postern_api::kinds::Kind;
use postern_config::ObjectKey;
use serde_json::Value;

use crate::ingress_nginx::annotations::items;
use crate::ingress_nginx::behavior::Draft;
use crate::ingress_nginx::behavior::headers::entry;

/// Returns `errorResponses` of a TrafficPolicy.
pub(in crate::ingress_nginx::behavior) fn settings(draft: &mut Draft<'_>) -> Option<Value> {
    let parse = |list| items(list).map(|code| code.parse().ok()).collect::<Option<Vec<u16>>>();
    let has_own_codes = draft.location.source.annotations.get("custom-http-errors").and_then(parse).is_some();
    let mut codes = draft.parsed("custom-http-errors", parse)?;
    if codes.iter().any(|code| !(400..600).contains(code)) {
        draft.change("custom-http-errors", "only statuses from 400 to 599 are replaced");
        codes.retain(|code| (400..600).contains(code));
    }
    if codes.is_empty() {
        return None;
    }
    // The Ingress's own `default-backend` serves the error pages only if the Ingress sets `custom-http-errors` and this path has
    // a backend. Otherwise ingress-nginx's default backend serves them.
    let own = own_service(draft).filter(|_| has_own_codes && draft.location.backend.is_some());
    let Some((service, port)) = own.or_else(|| draft.options.default_backend.clone()) else {
        let what = "error responses are not replaced, because the Service with the pages is not known: name it in the \
                    annotations default-backend and custom-http-errors, or as the default backend of the controller";
        draft.change("custom-http-errors", what);
        return None;
    };
    let is_transparent = draft.options.mode.shows_clients_to_error_pages;
    let what = if is_transparent {
        "the Service with the pages gets no request body, and few headers of a refused request; if it fails, its page \
         exceeds 256 KiB, or a snippet returns the status, the client gets the original response"
    } else {
        "the Service with the pages gets a GET for `/` with the headers that describe the error, but not those of \
         the client; the response keeps the backend's headers and is not cached; if that Service fails, or a snippet \
         returns the status, the client gets the original response"
    };
    draft.change("custom-http-errors", what);
    let from = if intercepts(draft, has_own_codes) { "Any" } else { "Gateway" };
    let mut backend = draft.refer(Kind::TrafficPolicy, Kind::Service, &service);
    backend["port"] = port.into();
    backend["useStatus"] = true.into();
    if is_transparent {
        backend["transparent"] = true.into();
    }
    backend["headers"] = location_headers(draft).into();
    let rule = |statuses: &[u16]| {
        Value::from_iter([
            ("statuses", Value::from(statuses)),
            ("from", Value::from(from)),
            ("backendRef", backend.clone()),
        ])
    };
    Some(codes.chunks(32).map(rule).collect())
}

/// Returns whether error pages also replace the error responses of backends. The ConfigMap and the Ingress can each turn that on
/// by setting `custom-http-errors`, and neither can turn it off for the other.
fn intercepts(draft: &mut Draft<'_>, has_own_codes: bool) -> bool {
    const DISABLE: &str = "disable-proxy-intercept-errors";
    let options = draft.options;
    // Reading the annotation marks it as supported.
    draft.is_on(DISABLE, false);
    (options.setting("custom-http-errors").is_some() && !options.is_on(DISABLE, false))
        || (has_own_codes && !draft.location.source.annotations.is_on(DISABLE, false))
}

/// Returns the headers that tell a default backend which Ingress and Service a request was for.
pub(super) fn location_headers(draft: &Draft<'_>) -> Vec<Value> {
    let names = [
        ("X-Namespace", "namespace"),
        ("X-Ingress-Name", "ingress_name"),
        ("X-Service-Name", "service_name"),
        ("X-Service-Port", "service_port"),
    ];
    names.iter().filter_map(|(name, variable)| Some(entry(name, &draft.value(variable)?))).collect()
}

/// Returns the Service of the annotation `default-backend`, with its first port.
pub(super) fn own_service(draft: &mut Draft<'_>) -> Option<(ObjectKey, u16)> {
    let key = ObjectKey::new(draft.namespace(), draft.get("default-backend")?);
    let ports = draft.cluster.service(&key).and_then(|spec| spec.ports).unwrap_or_default();
    let port = ports.first().and_then(|port| u16::try_from(port.port).ok());
    if port.is_none() {
        draft.change("default-backend", format!("it is not used, because Service {key} was not found"));
    }
    Some((key, port?))
}
