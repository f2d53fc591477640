//! The meanings that a value in a log can have, and how each becomes a part of a [`Record`].

use std::time::Duration;

use super::values::{self, last_try, part, seconds, split_at_first};
use super::{Line, Logged, Proxy, Record, Text, Unreadable};

/// The meaning of a value. Most are named after a field of [`Record`].
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub(super) enum Field {
    Backend,
    BackendSeconds,
    BackendStatus,
    BodyBytes,
    Cache,
    Canary,
    Client,
    /// `$uri`, which is used only if nothing else has the path.
    DecodedPath,
    End,
    Endpoint,
    FirstByteMilliseconds,
    FirstByteSeconds,
    /// Envoy's response flags, its short form of the reason for a failure.
    Flags,
    Host,
    Ingress,
    Listener,
    Location,
    Method,
    Milliseconds,
    Namespace,
    Nanoseconds,
    Path,
    Port,
    Query,
    Reason,
    RequestBytes,
    RequestLine,
    Route,
    Rule,
    Scheme,
    Seconds,
    /// The TLS server name. Only requests over TLS have one, but not all of them.
    ServerName,
    Service,
    ServicePort,
    Start,
    Status,
    /// The path with the query.
    Target,
    /// A value that is present exactly for requests over TLS.
    Tls,
    User,
    Version,
}

/// The record of a log line while it is built. Its fields arrive in any order.
#[derive(Default)]
pub(super) struct Draft<'a> {
    pub(super) record: Record<'a>,
    /// Whether the line is about a fetch of the cache, which no client has sent.
    is_background: bool,
    end: Option<Duration>,
    decoded_path: Option<Text<'a>>,
    namespace: Option<Text<'a>>,
    ingress: Logged<Text<'a>>,
    service: Logged<Text<'a>>,
    service_port: Option<Text<'a>>,
}

/// Returns a value unless it is empty or `-`.
pub(super) fn present(value: Text<'_>) -> Option<Text<'_>> {
    (!matches!(&*value, "" | "-")).then_some(value)
}

impl<'a> Draft<'a> {
    pub(super) fn new(proxy: Proxy) -> Self {
        Self { record: Record { proxy, ..Record::default() }, ..Self::default() }
    }

    /// Stores the value of one field of a log line. Returns `None` if the value shows that the line has another log format.
    pub(super) fn set(&mut self, field: Field, value: Text<'a>) -> Option<()> {
        let (record, value) = (&mut self.record, present(value));
        match field {
            Field::Backend => record.backend = value.into(),
            Field::BackendStatus => {
                let status = value.and_then(|list| last_try(&list).parse::<u16>().ok());
                record.backend_status = status.filter(|status| *status > 0).into();
            }
            Field::Canary => record.canary = value.into(),
            Field::Endpoint => record.endpoint = value.as_ref().and_then(endpoint).into(),
            Field::Ingress => self.ingress = value.into(),
            Field::Location => record.location = value.into(),
            // Use `$args` only if no query is known yet: nginx changes `$args` in a rewrite, whereas the request line is as the
            // client sent it.
            Field::Query if record.query == Logged::Unknown => record.query = value.into(),
            Field::Route => record.route = value.into(),
            Field::Service => self.service = value.into(),
            Field::Tls => record.https = Some(value.is_some()),
            // Traefik logs only the users that it has authenticated itself, so an empty field does not show that the request had
            // no user.
            Field::User if value.is_some() || record.proxy != Proxy::Traefik => record.user = value.into(),
            _ => return value.map_or(Some(()), |value| self.set_present(field, value)),
        }
        Some(())
    }

    fn set_present(&mut self, field: Field, value: Text<'a>) -> Option<()> {
        let record = &mut self.record;
        match field {
            Field::BackendSeconds => record.backend_duration = seconds(last_try(&value)),
            Field::BodyBytes => record.body_bytes = value.parse().ok(),
            Field::Cache => {
                self.is_background = value.eq_ignore_ascii_case("background");
                record.is_cached =
                    ["hit", "stale", "updating"].iter().any(|word| value.eq_ignore_ascii_case(word));
            }
            Field::Client => record.client = values::address(&value),
            Field::DecodedPath => self.decoded_path = Some(value),
            Field::End | Field::Start => {
                let (time, is_whole) = (values::time(&value)?, !value.contains('.'));
                if !is_whole || record.time.or(self.end).is_none() {
                    let is_start = field == Field::Start;
                    (record.time, self.end) = if is_start { (Some(time), None) } else { (None, Some(time)) };
                    record.whole_seconds = is_whole;
                }
            }
            Field::FirstByteMilliseconds => record.first_byte = value.parse().ok().map(Duration::from_millis),
            Field::FirstByteSeconds => record.first_byte = seconds(last_try(&value)),
            Field::Flags if record.reason.is_none() => record.reason = Some(value),
            Field::Host => record.host = values::host(&value),
            Field::Listener => record.listener = Some(value),
            Field::Method => record.method = Some(value),
            Field::Milliseconds => record.duration = value.parse().ok().map(Duration::from_millis),
            Field::Namespace => self.namespace = Some(value),
            Field::Nanoseconds => record.duration = value.parse().ok().map(Duration::from_nanos),
            Field::Path => record.path = value,
            Field::Port => record.port = value.rsplit(':').next()?.parse().ok(),
            Field::Reason => record.reason = Some(value),
            Field::RequestBytes => record.request_bytes = value.parse().ok(),
            Field::RequestLine => self.set_request_line(&value),
            Field::Rule => record.rule = value.parse().ok(),
            Field::Scheme => record.https = Some(value == "https"),
            Field::Seconds => record.duration = seconds(&value),
            Field::ServerName => record.https = Some(true),
            Field::ServicePort => self.service_port = Some(value),
            Field::Status => record.status = Some(value.parse::<u16>().ok().filter(|status| *status < 1000)?),
            Field::Target => self.set_target(&value),
            Field::Version => record.version = values::version(&value),
            _ => {}
        }
        Some(())
    }

    fn set_request_line(&mut self, line: &Text<'a>) {
        let Some((method, rest)) = split_at_first(line, b' ') else { return };
        let rest = rest.trim_start_matches(' ');
        let Some((target, version)) = split_at_first(rest, b' ') else { return };
        let Some(version) = values::version(version.trim_matches(' ')) else { return };
        let start = line.len() - rest.len();
        (self.record.method, self.record.version) = (Some(part(line, 0..method.len())), Some(version));
        self.set_target(&part(line, start..start + target.len()));
    }

    fn set_target(&mut self, target: &Text<'a>) {
        let (record, mut start) = (&mut self.record, 0);
        let end = memchr::memchr(b'?', target.as_bytes()).unwrap_or(target.len());
        let url = &target[..end];
        if let Some(rest) = url.strip_prefix("http://").or_else(|| url.strip_prefix("https://")) {
            let authority = end - rest.len();
            start = authority + rest.find('/').unwrap_or(rest.len());
            record.host = values::host(&part(target, authority..start));
        }
        record.path = if start > 0 && start == end { "/".into() } else { part(target, start..end) };
        record.query = (end < target.len()).then(|| part(target, end + 1..target.len())).into();
    }

    /// Fills in what follows from several fields, and checks that the line is about a request.
    pub(super) fn finish(self) -> Line<'a> {
        if self.is_background {
            return Line::Other;
        }
        let Self {
            mut record,
            is_background: _,
            end,
            decoded_path,
            namespace,
            ingress,
            service,
            service_port,
        } = self;
        if let Some(end) = end {
            record.time = Some(end.saturating_sub(record.duration.unwrap_or_default()));
        }
        // Keep only the `#` of a fragment: the rest can hold a token, and the sign alone decides the response.
        if let Some(sign) = memchr::memchr(b'#', record.path.as_bytes()) {
            record.path = part(&record.path, 0..sign + 1);
        }
        if let Some(path) = decoded_path.filter(|_| record.path.is_empty()) {
            record.path = values::encode_path(path);
        }
        match (&record.route, &namespace, ingress) {
            (Logged::Unknown, Some(namespace), Logged::Value(name)) => {
                record.route = Logged::Value(format!("{namespace}/{name}").into());
            }
            (Logged::Unknown, _, Logged::Absent) => record.route = Logged::Absent,
            _ => {}
        }
        match (&record.backend, &namespace, service, service_port) {
            (Logged::Unknown, Some(namespace), Logged::Value(name), Some(port)) => {
                record.backend = Logged::Value(format!("{namespace}-{name}-{port}").into());
            }
            (Logged::Unknown, _, Logged::Absent, _) => record.backend = Logged::Absent,
            _ => {}
        }
        let is_token = |method: &str| http::Method::from_bytes(method.as_bytes()).is_ok();
        match record.method.as_deref().is_none_or(is_token)
            && (record.path.starts_with('/') || record.path == "*")
        {
            true => Line::Request(record),
            false => Line::Unreadable(Unreadable::Request),
        }
    }
}

/// Returns the last endpoint of a list. Traefik writes it as a URL.
fn endpoint<'a>(list: &Text<'a>) -> Option<Text<'a>> {
    let whole = list.trim_end_matches('/');
    let last = last_try(whole);
    let address = split_at_first(last, b':').and_then(|(_, rest)| rest.strip_prefix("//")).unwrap_or(last);
    present(part(list, whole.len() - address.len()..whole.len()))
}
