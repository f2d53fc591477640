//! Describes the settings of a TrafficPolicy.

use std::time::Duration;

use aws_lc_rs::digest::{SHA256, digest};
use postern_config::{
    BackendChoice, Body, Compression, ComputedHeader, DefaultRetry, DefaultTimeouts, ErrorAction,
    ErrorResponse, ErrorSource, HeaderModifier, ModelRouting, ResponseCache, Timeouts, TrafficField,
    TrafficPolicy,
};
use serde_json::{Value, json};

use super::value::{Described, duration, sentence, size, statuses};

/// Describes one setting; `None` if the policy does not set it.
pub(super) fn describe(policy: &TrafficPolicy, field: TrafficField) -> Option<Described> {
    match field {
        TrafficField::Timeouts => policy.timeouts.as_ref().map(timeouts),
        TrafficField::Balancing => policy.balancing.as_ref().map(balancing),
        TrafficField::Retry => policy.retry.as_ref().map(retry),
        TrafficField::RequestBody => policy.request_body.map(|max| {
            Described::new(
                json!({ "max": max }),
                (max > 0).then(|| format!("at most {}", size(max))),
                "no limit",
            )
        }),
        TrafficField::RequestBuffer => {
            policy.request_buffer.map(|bytes| request_buffer(bytes, policy.buffers_only_without_length))
        }
        TrafficField::UseClientProtocol => policy.use_client_protocol.map(|is_on| {
            Described::new(is_on.into(), is_on.then(|| "the client's version of HTTP".to_owned()), "off")
        }),
        TrafficField::Compression => policy.compression.as_ref().map(compression),
        TrafficField::Cache => policy.cache.as_ref().map(cache),
        TrafficField::ModelRouting => policy.model_routing.as_ref().map(model_routing),
        TrafficField::ResponseHeaders => {
            policy.response_headers.as_ref().map(|it| response_headers(it, &policy.computed_headers))
        }
        TrafficField::ErrorResponses => policy.error_responses.as_ref().map(|all| {
            let (values, parts): (Vec<_>, Vec<_>) = all.iter().map(error_response).unzip();
            Described::new(values.into(), parts, "none")
        }),
    }
}

fn balancing(choice: &BackendChoice) -> Described {
    let mut value = serde_json::to_value(choice).unwrap_or_default();
    let mut parts = Vec::new();
    parts.extend(choice.failover.then(|| "failover to the next backendRef".to_owned()));
    parts.extend(choice.sticky_backend.then(|| "sessions keep their backendRef".to_owned()));
    parts.extend(choice.move_session_on_retry.then(|| "retries move sessions".to_owned()));
    if let (Some(cookie), Some(fields)) =
        (&choice.session_cookie, value.get_mut("sessionCookie").and_then(Value::as_object_mut))
    {
        fields.extend(cookie.expires.map(|time| ("expires".to_owned(), Value::from(duration(time)))));
        if fields.remove("isCacheable").is_some() {
            fields.insert("private".into(), false.into());
        }
        let attributes =
            fields.iter().map(|(name, value)| format!("{name} {}", value.to_string().trim_matches('"')));
        parts.push(format!("session cookie with {}", Vec::from_iter(attributes).join(", ")));
    }
    Described::new(value, parts, "by weight")
}

fn model_routing(ModelRouting { paths }: &ModelRouting) -> Described {
    let (header, list) = (ModelRouting::HEADER, paths.join(", "));
    let text = format!("{header} stands for the body's model under {list}, and is removed elsewhere");
    Described::new(json!({ "paths": paths }), [text], "")
}

fn request_buffer(bytes: u64, only_without_length: bool) -> Described {
    let (mut value, mut text) = (json!({ "size": bytes }), format!("the first {}", size(bytes)));
    if only_without_length {
        value["onlyWithoutLength"] = true.into();
        text += " of bodies without a length";
    }
    Described::new(value, (bytes > 0).then_some(text), "off")
}

fn timeouts(DefaultTimeouts { of_rule, idle }: &DefaultTimeouts) -> Described {
    let value = json!({
        "request": of_rule.request.map(duration),
        "backendRequest": of_rule.backend_request.map(duration),
        "idle": idle.map(duration),
    });
    let phrase = |(name, timeout): (&str, Option<Duration>)| match timeout? {
        Timeouts::UNLIMITED => Some(format!("no {name} timeout")),
        timeout => Some(format!("{name} {}", duration(timeout))),
    };
    let all = [("request", of_rule.request), ("backend request", of_rule.backend_request), ("idle", *idle)];
    Described::new(value, sentence(all.map(phrase)), "the defaults")
}

fn retry(retry: &DefaultRetry) -> Described {
    let DefaultRetry::On(retry) = retry else { return Described::new(json!({ "attempts": 0 }), None, "off") };
    let backoff = retry.backoff.map(duration);
    let mut value = json!({ "attempts": retry.attempts, "codes": retry.codes, "backoff": backoff });
    if let Some(conditions) = retry.conditions {
        value["conditions"] = serde_json::to_value(conditions).unwrap_or_default();
    }
    Described::new(value, sentence([Some(retry.to_string()), backoff.map(|it| format!("backoff {it}"))]), "")
}

fn compression(Compression { encodings, min_bytes, types, without_gzip }: &Compression) -> Described {
    let names = Vec::from_iter(encodings.iter().map(|it| it.as_str()));
    // The order of the content types has no meaning.
    let mut sorted = types.clone();
    sorted.sort();
    let of_types = (*types != Compression::DEFAULT_TYPES).then(|| format!(" of {}", sorted.join(", ")));
    let mut text =
        format!("{} for {} or more{}", names.join(", "), size(*min_bytes), of_types.unwrap_or_default());
    let mut value = json!({ "encodings": names, "minBytes": min_bytes, "types": sorted });
    if let Some(clients) = without_gzip {
        value["withoutGzip"] = serde_json::to_value(clients).unwrap_or_default();
        text += &format!(", no gzip for {}", clients.user_agent);
        text.extend(clients.except.iter().map(|except| format!(" except {except}")));
    }
    Described::new(value, (!names.is_empty()).then_some(text), "off")
}

fn cache(cache: &ResponseCache) -> Described {
    let ttl = cache.default_ttl.map(duration);
    let mut text = format!("responses up to {}", size(cache.max_object));
    text.extend(ttl.iter().map(|ttl| format!(", for {ttl} if they state no lifetime")));
    let mut value =
        Value::from_iter([("maxObject", Value::from(cache.max_object)), ("defaultTTL", ttl.into())]);
    if let Some(max) = cache.max_ttl.map(duration) {
        text += &format!(", for at most {max}");
        value["maxTTL"] = max.into();
    }
    if !cache.ignore_cookies.is_empty() {
        text += &format!(", without the cookies {}", cache.ignore_cookies.join(" "));
        value["ignoreCookies"] = cache.ignore_cookies.clone().into();
    }
    if let Some(generation) = cache.generation {
        text += &format!(", generation {generation}");
        value["generation"] = generation.into();
    }
    Described::new(value, cache.is_on().then_some(text), "off")
}

fn response_headers(headers: &HeaderModifier, computed: &[ComputedHeader]) -> Described {
    let set = headers.set.iter().map(|it| format!("set {}: {}", it.name, it.value));
    let add = headers.add.iter().map(|it| format!("add {}: {}", it.name, it.value));
    let remove = headers.remove.iter().map(|name| format!("remove {name}"));
    let mut value = json!(headers);
    if !computed.is_empty() {
        value["computed"] = json!(computed);
    }
    let computed = computed.iter().map(|it| format!("computed {it}"));
    Described::new(value, set.chain(add).chain(remove).chain(computed), "unchanged")
}

fn error_response(response: &ErrorResponse) -> (Value, String) {
    let (from, whose) = match response.from {
        ErrorSource::Gateway => ("Gateway", "the Gateway"),
        ErrorSource::Backend => ("Backend", "backends"),
        ErrorSource::Any => ("Any", "the Gateway or backends"),
    };
    let mut value = json!({ "statuses": response.statuses, "from": from });
    let status = response.status_code;
    match &response.action {
        ErrorAction::Bodies(bodies) => value["bodies"] = bodies.iter().map(body).collect(),
        ErrorAction::Service { backend, path, headers, use_status, transparent, .. } => {
            let (object, port) = (&backend.object, backend.port.number);
            value["backendRef"] =
                json!({ "namespace": object.namespace, "name": object.name, "port": port, "path": path });
            if !headers.is_empty() {
                value["backendRef"]["headers"] = json!(headers);
            }
            if *transparent {
                value["backendRef"]["transparent"] = true.into();
            }
            if *use_status {
                value["backendRef"]["useStatus"] = true.into();
            }
        }
        ErrorAction::Redirect(location) => {
            value["redirect"] = json!({ "location": location, "statusCode": status })
        }
    }
    if !matches!(response.action, ErrorAction::Redirect(_)) {
        value["statusCode"] = json!(status);
    }
    let status = status.map_or(String::new(), |status| format!(" with status {status}"));
    (
        value,
        format!("{} of {whose}: {}{status}", statuses(&response.statuses), error_action(&response.action)),
    )
}

/// Describes an error page by its size and digest, since its text would be repeated for each rule.
fn body(Body { content_type, text }: &Body) -> Value {
    let sum = digest(&SHA256, text.as_bytes());
    let sum: String = sum.as_ref().iter().map(|byte| format!("{byte:02x}")).collect();
    json!({ "contentType": content_type, "bytes": text.len(), "sha256": sum })
}

/// Returns what replaces an error response: `text/html (312 bytes)`, `/503 of shop/errors:80` or `a redirect to /sorry`.
pub fn error_action(action: &ErrorAction) -> String {
    match action {
        ErrorAction::Bodies(bodies) => {
            let each = bodies.iter().map(|it| format!("{} ({} bytes)", it.content_type, it.text.len()));
            Vec::from_iter(each).join(" or ")
        }
        ErrorAction::Service { backend, path, headers, use_status, transparent, .. } => {
            let headers = Vec::from_iter(headers.iter().map(|it| format!("{}: {}", it.name, it.value)));
            let headers =
                if headers.is_empty() { String::new() } else { format!(" ({})", headers.join(", ")) };
            format!(
                "the page {path} of {backend}{headers}{}{}",
                if *use_status { " with its status" } else { "" },
                if *transparent { ", passing headers both ways" } else { "" }
            )
        }
        ErrorAction::Redirect(location) => format!("a redirect to {location}"),
    }
}
