//! Converts the format of an EnvoyProxy's access log into a log template.

use std::collections::BTreeSet;

use postern_api::names::quoted;
use postern_api::types::{AccessLogEscape, AccessLogParameters};
use postern_config::monitoring::{MAX_TEMPLATE, unknown_variables};
use serde_json::Value;

use super::fields::Fields;

/// Envoy's command operators that are numbers in a JSON log, with their templates.
const NUMBERS: [(&str, &str); 4] = [
    ("BYTES_RECEIVED", "${postern_request_bytes}"),
    ("BYTES_SENT", "${body_bytes_sent}"),
    ("DURATION", "${postern_milliseconds}"),
    ("RESPONSE_CODE", "${status}"),
];
const TEXTS: [(&str, &str); 15] = [
    ("DOWNSTREAM_DIRECT_REMOTE_ADDRESS_WITHOUT_PORT", "${realip_remote_addr}"),
    ("DOWNSTREAM_LOCAL_ADDRESS", "${server_addr}:${server_port}"),
    ("DOWNSTREAM_LOCAL_ADDRESS_WITHOUT_PORT", "${server_addr}"),
    ("DOWNSTREAM_PEER_ISSUER", "${ssl_client_i_dn}"),
    ("DOWNSTREAM_PEER_SUBJECT", "${ssl_client_s_dn}"),
    ("DOWNSTREAM_REMOTE_ADDRESS", "${remote_addr}:${remote_port}"),
    ("DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT", "${remote_addr}"),
    ("DOWNSTREAM_TLS_CIPHER", "${ssl_cipher}"),
    ("DOWNSTREAM_TLS_VERSION", "${ssl_protocol}"),
    ("HOSTNAME", "${hostname}"),
    ("PROTOCOL", "${server_protocol}"),
    ("REQUESTED_SERVER_NAME", "${ssl_server_name}"),
    ("START_TIME", "${postern_start_time}"),
    ("TRACE_ID", "${trace_id}"),
    ("UPSTREAM_HOST", "${upstream_addr}"),
];
/// Envoy's command operators for which Postern logs a similar but different value.
const SIMILAR: [(&str, &str); 4] = [
    ("RESPONSE_CODE_DETAILS", "${postern_reason}"),
    ("RESPONSE_FLAGS", "${postern_reason}"),
    ("ROUTE_NAME", "${postern_route}"),
    ("UPSTREAM_CLUSTER", "${proxy_upstream_name}"),
];

/// Converts the first entry of `accessLog.settings` that has a format for requests. A data plane writes one log.
pub fn convert(fields: &mut Fields<'_>) -> Option<AccessLogParameters> {
    let settings = fields.list("telemetry.accessLog.settings");
    let mut converted = None;
    for path in &settings {
        if converted.is_none() {
            converted = setting(fields, path);
            if converted.is_some() {
                continue;
            }
        }
        fields.changed(path, "Postern writes one log to standard output, by default with its own fields: see `telemetry.accessLog`");
    }
    converted
}

fn setting(fields: &mut Fields<'_>, path: &str) -> Option<AccessLogParameters> {
    let at = |name: &str| format!("{path}.{name}");
    if fields.has(&at("type")) && !fields.accept(&at("type"), "Route") {
        return None;
    }
    let mut different = BTreeSet::new();
    let (template, escape) = match fields.peek(&at("format.json")).as_object() {
        Some(members) => {
            let members =
                members.iter().map(|(name, format)| Some(member(name, format.as_str()?, &mut different)));
            (format!("{{{}}}", members.collect::<Option<Vec<_>>>()?.join(",")), AccessLogEscape::Json)
        }
        None => (
            template(fields.peek(&at("format.text")).as_str()?.trim_end(), &mut different),
            AccessLogEscape::None,
        ),
    };
    if template.len() > MAX_TEMPLATE || template.contains('\n') {
        return None;
    }
    fields.take(&at("format"));
    if !different.is_empty() {
        fields.changed(
            &at("format"),
            format!("the log has Postern's own values, or `-`, for {}", quoted(different.iter())),
        );
    }
    for sink in fields.list(&at("sinks")) {
        if !(fields.accept(&format!("{sink}.type"), "File")
            && fields.accept(&format!("{sink}.file.path"), "/dev/stdout"))
        {
            fields.changed(
                &sink,
                "the lines go to standard output: for a collector, see `telemetry.accessLog`",
            );
        }
    }
    fields.changed(&at("matches"), "all requests are logged: see `telemetry.accessLog.filter`");
    Some(AccessLogParameters {
        template: Some(template),
        escape: Some(escape),
        ..AccessLogParameters::default()
    })
}

/// Returns the template of a member of a JSON object.
fn member(name: &str, format: &str, different: &mut BTreeSet<String>) -> String {
    let (name, value) = (Value::from(literal(name, different)), template(format, different));
    match NUMBERS.iter().any(|(_, number)| *number == value) {
        true => format!("{name}:{value}"),
        false => format!("{name}:{}", Value::from(value)),
    }
}

/// Replaces the command operators of a format. Adds an operator to `different` if Postern logs another value for it than Envoy.
fn template(mut format: &str, different: &mut BTreeSet<String>) -> String {
    let mut converted = String::new();
    while let Some((before, rest)) = format.split_once('%') {
        // An argument can contain `%`, as in `%START_TIME(%s)%`.
        let has_argument = rest.split('%').next().is_some_and(|head| head.contains('('));
        let from = rest.find(')').filter(|_| has_argument).unwrap_or(0);
        let Some(end) = rest[from..].find('%').map(|length| from + length) else { break };
        let operator = &rest[..end];
        let find = |table: &[(&str, &str)]| {
            table.iter().find(|(name, _)| *name == operator).map(|(_, own)| (*own).to_owned())
        };
        let percent = operator.is_empty().then(|| "%".to_owned());
        let same = percent.or_else(|| find(&NUMBERS)).or_else(|| find(&TEXTS)).or_else(|| header(operator));
        if same.is_none() {
            different.insert(format!("%{operator}%"));
        }
        converted += &literal(before, different);
        converted += same.or_else(|| find(&SIMILAR)).as_deref().unwrap_or("-");
        format = &rest[end + 1..];
    }
    converted + literal(format, different).as_str()
}

/// Converts literal text. A template cannot escape `$`, so that becomes `-`.
fn literal(text: &str, different: &mut BTreeSet<String>) -> String {
    different.extend(text.contains('$').then(|| "$".to_owned()));
    text.replace('$', "-")
}

/// Converts `REQ(NAME)` and `RESP(NAME)`.
fn header(operator: &str) -> Option<String> {
    let (side, name) = operator.strip_suffix(')')?.split_once('(')?;
    let prefix = match side {
        "REQ" | "REQUEST_HEADER" => "http",
        "RESP" | "RESPONSE_HEADER" => "sent_http",
        _ => return None,
    };
    let is_plain = name.chars().all(|character| character.is_ascii_alphanumeric() || character == '-');
    let variable: String = match (prefix, name.to_ascii_lowercase().as_str()) {
        ("http", ":authority") => "host".into(),
        ("http", ":method") => "request_method".into(),
        ("http", ":path" | "x-envoy-original-path?:path") => "request_uri".into(),
        ("http", ":scheme" | "x-forwarded-proto") => "pass_access_scheme".into(),
        ("http", "x-forwarded-for") => "proxy_add_x_forwarded_for".into(),
        ("http", "x-request-id") => "req_id".into(),
        (_, name) if is_plain && !name.starts_with("x-envoy-") => {
            format!("{prefix}_{}", name.replace('-', "_"))
        }
        _ => return None,
    };
    Some(format!("${{{variable}}}")).filter(|template| unknown_variables(template).is_empty())
}
