//! The formats whose values have keys: those of Postern, Envoy Gateway and Traefik.

use super::escapes::Decoder;
use super::fields::{Draft, Field, present};
use super::pairs::Pair;
use super::{Line, Logged, Proxy, Record, Text};

/// Postern cuts the values of headers at this length.
const MAX_HEADER: usize = 256;

/// Reads a line, unless its keys are those of no known program.
pub(super) fn read<'a>(line: &'a [u8], pairs: &[Pair<'a>]) -> Option<Line<'a>> {
    let proxy = pairs.iter().find_map(|(key, _)| match *key {
        b"url.path" => Some(Proxy::Postern),
        b"response_code" => Some(Proxy::Envoy),
        b"RequestPath" => Some(Proxy::Traefik),
        _ => None,
    });
    let Some(proxy) = proxy else { return is_other(pairs).then_some(Line::Other) };
    let (decoder, mut draft) = (Decoder::new(line, true), Draft::new(proxy));
    for &(key, value) in pairs {
        let field = match proxy {
            Proxy::Envoy => of_envoy(key),
            Proxy::Traefik => of_traefik(key),
            _ => of_postern(key),
        };
        match field {
            Some(field) => draft.set(field, decoder.text(value))?,
            None => draft.record.headers.extend(header(proxy, decoder, key, value)),
        }
    }
    let record = &mut draft.record;
    if proxy == Proxy::Envoy && record.path.is_empty() && record.method.is_none() && record.status == Some(0)
    {
        return Some(Line::Other);
    }
    if proxy != Proxy::Envoy {
        mark_omitted(record);
    }
    Some(draft.finish())
}

/// Returns whether a line is a message of the program, or about a connection.
fn is_other(pairs: &[Pair<'_>]) -> bool {
    let has = |names: &[&str]| pairs.iter().any(|(key, _)| names.iter().any(|name| name.as_bytes() == *key));
    has(&["level", "network.transport"]) && !has(&["status", "DownstreamStatus"])
}

/// Marks the route, backend and endpoint as absent if a line lacks them. Postern and Traefik omit fields without a value, but
/// users can also remove fields from the format. So this is done only for lines that have the other default fields.
fn mark_omitted(record: &mut Record<'_>) {
    if record.version.is_none() || record.body_bytes.is_none() || record.duration.is_none() {
        return;
    }
    // A successful request had a route. If the line names none, the user has removed that field from the log format.
    if record.route == Logged::Unknown
        && record.reason.is_none()
        && matches!(record.status, Some(100..300 | 304))
    {
        return;
    }
    // A request passes route, backend, endpoint and response in this order. If a later one is logged, the earlier ones had
    // values, and are missing only from the log format.
    let has_response =
        record.backend_status.value().is_some() || record.first_byte.is_some() || record.is_cached;
    let steps = [&mut record.endpoint, &mut record.backend, &mut record.route];
    for step in steps.into_iter().take_while(|step| !has_response && step.value().is_none()) {
        *step = Logged::Absent;
    }
}

/// Returns the name and value of a request header, if the field has one as the client sent it. Envoy's `x-forwarded-for` and
/// `x-request-id` are skipped, because Envoy writes them itself.
fn header<'a>(
    proxy: Proxy,
    decoder: Decoder<'a>,
    key: &'a [u8],
    value: &'a [u8],
) -> Option<(Text<'a>, Option<Text<'a>>)> {
    match (proxy, key) {
        (Proxy::Envoy, b"user-agent" | b"user_agent") => {
            Some(("user-agent".into(), present(decoder.text(value))))
        }
        (Proxy::Traefik, _) if value != b"REDACTED" => {
            let name = decoder.text(key.strip_prefix(b"request_")?).to_ascii_lowercase();
            Some((name.into(), Some(decoder.text(value))))
        }
        (Proxy::Postern, _) if value.len() < MAX_HEADER => {
            Some((decoder.text(key.strip_prefix(b"http.request.header.")?), Some(decoder.text(value))))
        }
        _ => None,
    }
}

fn of_postern(key: &[u8]) -> Option<Field> {
    Some(match key {
        b"backend" => Field::Backend,
        b"cache" => Field::Cache,
        b"client.address" => Field::Client,
        b"duration" => Field::Seconds,
        b"duration.first_byte" => Field::FirstByteSeconds,
        b"endpoint" => Field::Endpoint,
        b"http.request.body.size" => Field::BodyBytes,
        b"http.request.method" => Field::Method,
        b"http.response.status_code" => Field::Status,
        b"listener" => Field::Listener,
        b"network.protocol.version" => Field::Version,
        b"reason" => Field::Reason,
        b"route" => Field::Route,
        b"rule" => Field::Rule,
        b"server.address" => Field::Host,
        b"server.port" => Field::Port,
        b"time" => Field::End,
        b"url.path" => Field::Path,
        b"url.scheme" => Field::Scheme,
        _ => return None,
    })
}

fn of_envoy(key: &[u8]) -> Option<Field> {
    Some(match key {
        b":authority" | b"authority" => Field::Host,
        b"bytes_received" => Field::BodyBytes,
        b"downstream_local_address" => Field::Port,
        b"downstream_remote_address" => Field::Client,
        b"duration" => Field::Milliseconds,
        b"method" => Field::Method,
        b"protocol" => Field::Version,
        b"requested_server_name" => Field::ServerName,
        b"response_code" => Field::Status,
        b"response_code_details" => Field::Reason,
        b"response_flags" => Field::Flags,
        b"route_name" => Field::Route,
        b"start_time" => Field::Start,
        b"upstream_cluster" => Field::Backend,
        b"upstream_host" => Field::Endpoint,
        b"x-envoy-origin-path" | b"path" => Field::Target,
        b"x-envoy-upstream-service-time" => Field::FirstByteMilliseconds,
        _ => return None,
    })
}

fn of_traefik(key: &[u8]) -> Option<Field> {
    Some(match key {
        b"ClientHost" => Field::Client,
        b"ClientUsername" => Field::User,
        b"DownstreamStatus" => Field::Status,
        b"Duration" => Field::Nanoseconds,
        b"OriginStatus" => Field::BackendStatus,
        b"RequestAddr" | b"RequestHost" => Field::Host,
        b"RequestContentSize" => Field::BodyBytes,
        b"RequestMethod" => Field::Method,
        b"RequestPath" => Field::Target,
        b"RequestProtocol" => Field::Version,
        b"RequestScheme" => Field::Scheme,
        b"RouterName" => Field::Route,
        b"ServiceAddr" => Field::Endpoint,
        b"ServiceName" => Field::Backend,
        b"StartLocal" | b"StartUTC" => Field::Start,
        b"downstream_Location" => Field::Location,
        b"entryPointName" => Field::Listener,
        _ => return None,
    })
}
