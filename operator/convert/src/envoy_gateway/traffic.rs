//! Converts a BackendTrafficPolicy into a TrafficPolicy, a RateLimitPolicy and BackendPolicies.

use std::collections::BTreeSet;

use postern_api::kinds::Kind;
use postern_api::types::RetryConditionSettings;
use serde_json::{Value, json};

use super::context::{Attachments, Context};
use super::fields::Fixed::{Changed, Unneeded, Unsupported};
use super::fields::{Fields, Fixed, nonempty, set};
use super::{balancing, inheritance, rate_limits, routes};
use crate::Verdict;
use crate::json::{items, text};

/// Why Envoy Gateway's `tcpKeepalive` needs no conversion.
pub const KEEPALIVE: Fixed = Unneeded("Postern always turns TCP keepalive on");
/// Why Envoy Gateway's sizes of buffers and flow control windows need no conversion.
pub const BUFFERS: Fixed = Unneeded("Postern chooses the sizes of its buffers and windows itself");
const OTHERS: [(&str, Fixed); 11] = [
    ("connection.bufferLimit", BUFFERS),
    ("connection.socketBufferLimit", BUFFERS),
    ("dns", Unneeded("Postern resolves hostnames in the background, and honors their TTL")),
    ("http2.initialConnectionWindowSize", BUFFERS),
    ("http2.initialStreamWindowSize", BUFFERS),
    ("httpUpgrade", Changed("Postern passes upgrades on without a list of protocols, and refuses CONNECT")),
    (
        "mergeType",
        Changed("each setting, such as `timeouts` or `retry`, replaces that of a higher policy as a whole"),
    ),
    ("proxyProtocol", Unsupported("Postern does not send the PROXY protocol: turn it off in the backend")),
    ("retry.perRetry.backOff.maxInterval", Changed("the pause doubles up to three times")),
    (
        "routingType",
        Changed("set `backends.sendTo` in PosternParameters, which applies to the whole Gateway"),
    ),
    ("tcpKeepalive", KEEPALIVE),
];

/// Converts a BackendTrafficPolicy.
pub fn convert(context: &mut Context<'_>, fields: &mut Fields<'_>) {
    let source = fields.source;
    let attachments = context.attachments(fields);
    let mut spec = Value::Null;
    let names = [
        ("timeout.http.requestTimeout", "timeouts.request"),
        ("timeout.http.streamIdleTimeout", "timeouts.idle"),
        ("retry.perRetry.timeout", "timeouts.backendRequest"),
        ("requestBuffer.limit", "requestBuffer.size"),
        ("requestBuffer.limit", "requestBody.max"),
        ("useClientProtocol", "useClientProtocol"),
    ];
    fields.copy("", &mut spec, &names);
    set(&mut spec, "retry", retry(fields));
    set(&mut spec, "compression", compression(fields));
    let overrides = fields.list("responseOverride");
    set(
        &mut spec,
        "errorResponses",
        nonempty(overrides.iter().filter_map(|path| error_response(fields, path)).collect()),
    );
    inheritance::cancel(context, fields, &mut spec);
    let mut policies = Context::policies(source, Kind::TrafficPolicy, &of_http(&attachments), &spec);
    for limits in rate_limits::convert(fields, &attachments) {
        policies.extend(Context::policies(source, Kind::RateLimitPolicy, &attachments, &limits));
    }
    policies.extend(balancing::convert(context, fields));
    for policy in policies {
        context.write(fields, policy);
    }
    fields.accept("routingType", "Endpoint");
    fields.fixed("", &OTHERS);
}

/// Leaves out the policy targets that carry no HTTP.
fn of_http(attachments: &Attachments) -> Attachments {
    let mut attachments = attachments.clone();
    attachments.retain(|_, targets| {
        let Some(lists) = targets.as_object_mut() else { return false };
        for list in lists.values_mut().filter_map(Value::as_array_mut) {
            list.retain(|target| !["TCPRoute", "TLSRoute", "UDPRoute"].contains(&text(&target["kind"])));
        }
        lists.retain(|_, list| !items(list).is_empty());
        !lists.is_empty()
    });
    attachments
}

fn retry(fields: &mut Fields<'_>) -> Value {
    if !fields.has("retry") {
        return Value::Null;
    }
    let mut retry = json!({ "attempts": 2 });
    fields.accept("retry", json!({}));
    fields.copy(
        "retry.",
        &mut retry,
        &[("numRetries", "attempts"), ("perRetry.backOff.baseInterval", "backoff")],
    );
    let listed = fields.list("retry.retryOn.httpStatusCodes");
    let mut listed = Vec::from_iter(listed.iter().filter_map(|path| fields.take(path).as_u64()));
    if listed.is_empty() {
        listed.push(503);
    }
    let triggers = fields.list("retry.retryOn.triggers");
    let mut codes = BTreeSet::from_iter(listed.iter().copied().filter(|_| triggers.is_empty()));
    let (mut unavailable, mut has_resets) = (None, false);
    for path in triggers {
        let trigger = fields.text(&path).unwrap_or_default();
        has_resets |= ["5xx", "gateway-error", "reset"].contains(&trigger);
        match trigger {
            "5xx" => codes.extend(500..600),
            "gateway-error" => codes.extend(502..505),
            "retriable-4xx" => codes.extend([409]),
            "retriable-status-codes" => codes.extend(&listed),
            "connect-failure" | "refused-stream" | "reset" | "reset-before-request" => {}
            "unavailable" => unavailable = Some(path),
            _ => fields.changed(&path, "it causes no retry"),
        }
    }
    match unavailable {
        Some(path) if has_resets => {
            fields.changed(&path, "together with a trigger for resets, it causes no retry")
        }
        Some(path) if codes.insert(503) => fields.changed(&path, "the HTTP status 503 is retried, too"),
        _ => {}
    }
    if has_resets {
        // Envoy retries every attempt without a valid response, whatever its method.
        let on = Some(true);
        let conditions =
            RetryConditionSettings { reset: on, timeout: on, invalid_response: on, non_idempotent: on };
        set(&mut retry, "conditions", serde_json::to_value(conditions).unwrap_or_default());
    }
    if retry["attempts"] == 0 {
        fields.judge("retry.retryOn", Verdict::Unneeded("there are no retries".into()));
    }
    set(&mut retry, "codes", nonempty(Vec::from_iter(codes)));
    retry
}

fn compression(fields: &mut Fields<'_>) -> Value {
    let (mut compression, mut encodings) = (Value::Null, Vec::new());
    for path in [fields.list("compressor"), fields.list("compression")].concat() {
        for (name, encoding) in [("Brotli", "br"), ("Gzip", "gzip"), ("Zstd", "zstd")] {
            fields.accept(&format!("{path}.{}", name.to_lowercase()), json!({}));
            if fields.accept(&format!("{path}.type"), name) && !encodings.contains(&encoding) {
                encodings.push(encoding);
            }
        }
        fields.copy(&path, &mut compression, &[(".minContentLength", "minBytes")]);
    }
    set(&mut compression, "encodings", nonempty(encodings));
    compression
}

/// Converts an entry of `responseOverride`. An entry with an unsupported field is left out, because it would replace other
/// responses than in Envoy Gateway.
fn error_response(fields: &mut Fields<'_>, path: &str) -> Option<Value> {
    let at = |name: &str| format!("{path}.{name}");
    let mut statuses = Vec::new();
    for code in fields.list(&at("match.statusCodes")) {
        let number =
            |name: &str| fields.peek(&format!("{code}.{name}")).as_u64().filter(|it| (400..600).contains(it));
        match (number("value"), number("range.start"), number("range.end")) {
            (Some(value), ..) => statuses.push(json!(value)),
            (_, Some(start), Some(end)) => statuses.push(json!(format!("{start}-{end}"))),
            _ => {
                fields.unsupported(&code, "Postern replaces only responses with a status from 400 to 599");
                continue;
            }
        }
        fields.take(&code);
    }
    let from = match fields.text(&at("source")) {
        Some("Local") => "Gateway",
        Some("Backend") => "Backend",
        _ => "Any",
    };
    let mut entry = json!({ "statuses": statuses, "from": from });
    if fields.has(&at("redirect")) {
        fields.accept(&at("redirect.path.type"), "ReplaceFullPath");
        let target = fields.text(&at("redirect.path.replaceFullPath"));
        let port =
            fields.take(&at("redirect.port")).as_u64().map(|port| format!(":{port}")).unwrap_or_default();
        match (fields.text(&at("redirect.scheme")), fields.text(&at("redirect.hostname")), target) {
            (Some(scheme), Some(host), Some(target)) => set(&mut entry, "redirect.location", format!("{scheme}://{host}{port}{target}")),
            (None, None, Some(target)) if port.is_empty() => set(&mut entry, "redirect.location", target),
            _ => fields.unsupported(&at("redirect"), "Postern needs a fixed location: set `replaceFullPath`, and both `scheme` and `hostname` or neither"),
        }
        fields.copy(path, &mut entry, &[(".redirect.statusCode", "redirect.statusCode")]);
    } else {
        set(&mut entry, "bodies", routes::bodies(fields, &at("response")));
        fields.copy(path, &mut entry, &[(".response.statusCode", "statusCode")]);
        if entry["bodies"].is_null() {
            fields.unsupported(path, "Postern replaces a response only with a body or a redirect: add one");
        }
    }
    (!fields.has_hole(path)).then_some(entry)
}
