//! Other forms of the access log: chosen fields, text, and records for a collector. The writer makes them from the lines of the
//! workers, so that requests take the same time whatever the form is.

use std::collections::HashMap;
use std::io::Write;

use foldhash::fast::RandomState;
use opentelemetry::trace::TraceId;
use opentelemetry_proto::tonic::common::v1::any_value::Value;
use opentelemetry_proto::tonic::logs::v1::{LogRecord, SeverityNumber};
use postern_config::{ACCESS_LOG_FIELDS, AccessLogSettings};
use serde_json::value::RawValue;

use crate::telemetry::otlp::{BUFFER_SIZE, Queue, attribute, with_value};

/// The values of a line in JSON, by key.
type Line<'a> = HashMap<&'a str, &'a RawValue, RandomState>;

/// Returns lines as the settings want them, or `None` if that is as they are. Queues them for the collector, if there is one.
pub(super) fn reshape(
    text: &[u8],
    settings: &AccessLogSettings,
    queue: &Queue<LogRecord>,
) -> Option<Vec<u8>> {
    if !settings.is_text && settings.fields.is_empty() && settings.export.is_none() {
        return None;
    }
    let keys = keys(settings);
    let (mut out, mut records) = (Vec::with_capacity(text.len()), Vec::new());
    for line in serde_json::Deserializer::from_slice(text).into_iter::<Line<'_>>().flatten() {
        let fields: Vec<_> =
            keys.iter().filter_map(|key| Some((key.as_str(), line.get(key.as_str())?.get()))).collect();
        write(&mut out, &fields, settings.is_text);
        if settings.export.is_some() {
            records.push(record(&line, &fields));
        }
        if records.len() == BUFFER_SIZE {
            queue.push(std::mem::take(&mut records));
        }
    }
    queue.push(records);
    Some(out)
}

/// Returns the keys of a line, in order.
fn keys(settings: &AccessLogSettings) -> Vec<String> {
    let chosen: Vec<&str> = settings.fields.iter().map(String::as_str).collect();
    let fields = if chosen.is_empty() { ACCESS_LOG_FIELDS } else { &chosen };
    let keys = fields.iter().flat_map(|field| match *field {
        "http.request.header" => {
            settings.request_headers.iter().map(|name| format!("{field}.{name}")).collect()
        }
        key => vec![key.to_owned()],
    });
    keys.collect()
}

/// Writes a line of JSON or logfmt. In both, what a client has chosen stays escaped.
fn write(out: &mut Vec<u8>, fields: &[(&str, &str)], is_text: bool) {
    let (begin, between, end) = if is_text { ("", " ", "\n") } else { ("{", ",", "}\n") };
    out.extend_from_slice(begin.as_bytes());
    for (place, (key, value)) in fields.iter().enumerate() {
        let before = if place == 0 { "" } else { between };
        let is_word = || value.bytes().all(|byte| byte.is_ascii_graphic() && !b"=\\".contains(&byte));
        // Writing to memory does not fail.
        let _ = match is_text {
            true if is_word() => write!(out, "{before}{key}={}", value.trim_matches('"')),
            true => write!(out, "{before}{key}={value}"),
            false => write!(out, "{before}\"{key}\":{value}"),
        };
    }
    out.extend_from_slice(end.as_bytes());
}

fn record(line: &Line<'_>, fields: &[(&str, &str)]) -> LogRecord {
    let text = |key| Some(line.get(key)?.get().trim_matches('"'));
    let time = text("time").and_then(|time| time.parse::<jiff::Timestamp>().ok());
    let time = time.and_then(|time| time.as_nanosecond().try_into().ok()).unwrap_or_default();
    let trace = text("trace_id").and_then(|id| TraceId::from_hex(id).ok());
    let others = fields.iter().filter(|(key, _)| !["time", "trace_id"].contains(key));
    let attributes = others.filter_map(|(key, value)| match serde_json::from_str(value).ok()? {
        serde_json::Value::String(text) => Some(attribute(key, &text)),
        number if number.is_i64() => Some(with_value(key, Value::IntValue(number.as_i64()?))),
        number => Some(with_value(key, Value::DoubleValue(number.as_f64()?))),
    });
    LogRecord {
        time_unix_nano: time,
        observed_time_unix_nano: time,
        severity_number: SeverityNumber::Info.into(),
        event_name: "postern.access".into(),
        trace_id: trace.map(|id| id.to_bytes().into()).unwrap_or_default(),
        attributes: attributes.collect(),
        ..LogRecord::default()
    }
}
