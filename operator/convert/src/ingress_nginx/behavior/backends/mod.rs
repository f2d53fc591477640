//! Converts the backends of a location: their protocol and TLS, balancing, sessions, canaries and mirrors.

pub(super) mod auth_cache;
mod connections;
pub(super) mod error_pages;
pub(super) mod retries;
mod services;
mod sessions;

use k8s_openapi::api::networking::v1::IngressServiceBackend;
use postern_api::kinds::Kind;
use postern_api::types::{BackendFilterSettings, BalancingSettings, OWN_GROUP};
use postern_config::Digest;
use serde::Serialize;
use serde_json::{Value, json};

use self::connections::Connection;
pub(in crate::ingress_nginx) use self::connections::mark_shared_ports;
pub(super) use self::services::destination;
use super::draft::Origin;
use super::forwarding::set_headers;
use super::headers::entry;
use super::urls::{self, Url};
use super::{Draft, Filter, Need, external};
use crate::ingress_nginx::Verdict;
use crate::ingress_nginx::canary::Canary;
use crate::ingress_nginx::objects::own_name;
use crate::ingress_nginx::source::Source;

/// The response headers with which a backend controls nginx, and which clients never get.
const FOR_NGINX: [&str; 5] =
    ["X-Accel-Redirect", "X-Accel-Buffering", "X-Accel-Charset", "X-Accel-Expires", "X-Accel-Limit-Rate"];

/// Adds the backends of the location in the order of their failover: the canary, the main Service and the default backend.
pub(super) fn apply(draft: &mut Draft<'_>) {
    let location = draft.location;
    let Some(own) = location.backend else {
        if let Some((key, port)) = draft.options.default_backend.clone() {
            draft.choices = vec![(None, vec![urls::service(draft, Kind::HttpRoute, key, port).reference])];
        }
        return;
    };
    let connection = Connection::new(draft);
    let main = match destination(draft, location.source, own) {
        Ok(main) => main,
        Err(fix) => return draft.judge_part("backend", Verdict::Unsupported(fix)),
    };
    draft.main_backend = Some(main.reference.clone());
    draft.session = sessions::read(draft, &mut BalancingSettings::default());
    let main = connection.reference(draft, location.source, main, true);
    let canary = location.canary.and_then(|(source, backend)| canary(draft, &connection, source, backend));
    let stand_in = stand_in(draft, &connection);
    let has_sessions = draft.session.is_some();
    let shares = |of_canary: u32, of_main: u32| {
        let first = canary
            .iter()
            .filter(|_| of_canary > 0 || has_sessions)
            .map(|(_, reference)| (reference, of_canary));
        let all = Vec::from_iter(
            first.chain([(&main, of_main)]).chain(stand_in.iter().map(|reference| (reference, 0))),
        );
        let weighted = all.iter().map(|(reference, weight)| {
            let mut reference = Value::clone(reference);
            if all.len() > 1 {
                reference["weight"] = (*weight).into();
            }
            reference
        });
        Vec::from_iter(weighted)
    };
    for (header, is_canary) in canary.iter().flat_map(|(wanted, _)| &wanted.conditions) {
        // A canary cannot be chosen by a header that only the authorization service may set: data planes would refuse the
        // requests of a rule that matches on it.
        let name = crate::json::text(&header["name"]);
        if let Some((source, _)) = location.canary.filter(|_| external::withholds(draft, name)) {
            let what = format!(
                "`{name}` chooses nothing, because only the login of the main Ingress may set it: use another header"
            );
            draft.judge_at(Origin { source, name: "canary-by-header" }, Verdict::Changed(what));
            continue;
        }
        draft.choices.push((Some(header.clone()), shares(u32::from(*is_canary), u32::from(!*is_canary))));
    }
    let (of_canary, of_main) = canary.as_ref().map_or((0, 1), |(wanted, _)| (wanted.weight, wanted.rest));
    draft.choices.push((None, shares(of_canary, of_main)));
    hide_control_headers(draft);
    mirror(draft);
}

/// Returns `balancing` of a TrafficPolicy. It is the same for all paths of an Ingress on a host, so that they stay in one route.
pub(super) fn balancing(draft: &mut Draft<'_>) -> Option<Value> {
    let (own, mut balancing) = (&draft.location.source.key, BalancingSettings::default());
    let has_canary = draft
        .server
        .locations
        .iter()
        .any(|location| location.canary.is_some() && location.source.key == *own);
    let has_sessions = sessions::read(draft, &mut balancing).is_some();
    balancing.failover = (has_canary || draft.peek("default-backend").is_some()).then_some(true);
    balancing.sticky_backend = (has_canary && has_sessions).then_some(true);
    (balancing != BalancingSettings::default()).then(|| to_value(&balancing))
}

/// Returns a canary with its backendRef, or `None` if the canary cannot be used. The main Service then gets all requests.
fn canary<'a>(
    draft: &mut Draft<'_>,
    connection: &Connection,
    source: &'a Source<'a>,
    backend: &IngressServiceBackend,
) -> Option<(&'a Canary, Value)> {
    // A canary with an invalid annotation has both weights set to 0.
    let wanted = source.canary.as_ref().filter(|wanted| wanted.weight + wanted.rest > 0)?;
    if connection.of_filter.tls.is_none() && source.annotations.wants_backend_tls() {
        let what = "the canary gets no requests, because it would get them in cleartext like the main Ingress: give both the \
                    same backend-protocol";
        draft.judge_at(Origin { source, name: "backend-protocol" }, Verdict::Changed(what.into()));
        return None;
    }
    let found = destination(draft, source, backend).map_err(|fix| {
        let what = format!("the canary gets no requests: {fix}");
        draft.judge_at(Origin { source, name: "canary" }, Verdict::Changed(what));
    });
    let is_legacy =
        draft.session.is_some() && source.annotations.get("affinity-canary-behavior") == Some("legacy");
    Some((wanted, connection.reference(draft, source, found.ok()?, !is_legacy)))
}

/// Returns the backendRef for the annotation `default-backend`. It gets the requests while the path's
/// own Service has no endpoint.
fn stand_in(draft: &mut Draft<'_>, connection: &Connection) -> Option<Value> {
    let (key, port) = error_pages::own_service(draft)?;
    let (backend, source) = (services::numbered(&key.name, port), draft.location.source);
    let found = destination(draft, source, &backend);
    let mut reference = found
        .map_err(|fix| draft.change("default-backend", format!("it is not used: {fix}")))
        .ok()?
        .reference;
    // The path's protocol and TLS go into a backendRef filter and not a policy, because the same Service gets the requests for
    // error pages in cleartext. Sessions must not stick to this fallback.
    let session_persistence = draft.session.is_some().then_some(false);
    add_backend_filter(
        draft,
        &mut reference,
        &BackendFilterSettings { session_persistence, ..connection.of_filter.clone() },
    );
    let mut headers = vec![entry("X-Code", "503"), entry("X-Format", "%{http.request.header.accept}")];
    headers.extend(error_pages::location_headers(draft));
    add_filter(draft, &mut reference, "stand-in", set_headers("request", headers));
    Some(reference)
}

/// Removes `X-Accel-Redirect` from responses, since its value is often a signed or an internal URL. The other `X-Accel-*` headers
/// are removed only with `ingress.dropIn`, because a proxy in front of an existing Gateway may rely on them.
fn hide_control_headers(draft: &mut Draft<'_>) {
    if !draft.options.has_defaults {
        return;
    }
    // For a directly served Ingress with `ingress.dropIn`, the TrafficPolicy already removes all but `X-Accel-Redirect`.
    let hidden = if draft.options.mode.copies_details && draft.options.mode.writes_manifests {
        &FOR_NGINX[..]
    } else {
        &FOR_NGINX[..1]
    };
    let entries = hidden.iter().map(|name| entry(name, ""));
    match draft.filters.iter_mut().find(|filter| matches!(filter, Filter::Own("headers", _))) {
        Some(Filter::Own(_, spec)) => {
            let list = &mut spec["setHeaders"]["response"];
            *list = entries.chain(crate::json::items(list).iter().cloned()).collect();
        }
        _ => draft.filters.push(Filter::Own("hidden", set_headers("response", entries.collect()))),
    }
}

/// Gives a backendRef an HTTPFilter of the type Backend, unless that would change nothing.
fn add_backend_filter(draft: &mut Draft<'_>, reference: &mut Value, settings: &BackendFilterSettings) {
    if *settings != BackendFilterSettings::default() {
        let spec = Value::from_iter([("type", Value::from("Backend")), ("backend", to_value(settings))]);
        add_filter(draft, reference, "backend", spec);
    }
}

/// Adds an HTTPFilter to a backendRef. The filter's name has a hash of its `spec`, because data planes pool connections by that
/// name, and different settings must not share a pool.
fn add_filter(draft: &mut Draft<'_>, reference: &mut Value, suffix: &str, spec: Value) {
    let digest = String::from(Digest::of(spec.to_string().as_bytes()));
    let name = own_name(draft.options, &draft.location.source.key, &format!("{suffix}-{}", &digest[..10]));
    let named = Value::from_iter([("group", OWN_GROUP), ("kind", "HTTPFilter"), ("name", name.as_str())]);
    let mut filters = crate::json::items(&reference["filters"]).to_vec();
    filters.push(Value::from_iter([("type", Value::from("ExtensionRef")), ("extensionRef", named)]));
    reference["filters"] = filters.into();
    draft.needs.push(Need::Filter { name, spec });
}

/// Serializes an API type to JSON.
fn to_value(settings: &impl Serialize) -> Value {
    serde_json::to_value(settings).unwrap_or_default()
}

/// Adds the mirror filter. Clients get the same responses without a mirror, so an unsupported one never causes a 500.
fn mirror(draft: &mut Draft<'_>) {
    let Some(text) = draft.get("mirror-target") else { return };
    let backend = Url::parse(text).and_then(|url| match url.target {
        "$request_uri" | "/$request_uri" => urls::backend(draft, Kind::HttpRoute, &url),
        _ => Err("end the URL with `$request_uri`".into()),
    });
    let backend = match backend {
        Ok(backend) => backend,
        Err(fix) => return draft.change("mirror-target", format!("requests are not mirrored: {fix}")),
    };
    let has_own_host = draft.get("mirror-host").is_some_and(|host| super::OWN_HOST.contains(&host));
    let host = if has_own_host { "" } else { "the Host that the client sent, " };
    let what = format!(
        "mirrored requests have {host}the login's headers as the backend gets them, may lack the forwarding headers and other \
         headers that the Ingress sets, are sent with SNI, and are also sent while the Service has no ready pod"
    );
    draft.change("mirror-target", what);
    if draft.get("mirror-request-body") == Some("off") {
        draft.change("mirror-request-body", "mirrored requests have the body");
    }
    // The mirror filter goes before any rewrite, because nginx mirrors the path that the client sent.
    let filter = json!({ "type": "RequestMirror", "requestMirror": { "backendRef": backend } });
    draft.filters.insert(0, Filter::Standard(filter));
}
