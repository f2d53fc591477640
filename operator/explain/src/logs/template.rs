//! Reads lines by a template in the syntax of nginx's `log_format`. A value ends where the text after its variable begins.

use postern_config::monitoring::{MAX_TEMPLATE, Part, Variable, parts};

use super::escapes::{Decoder, find, without_prefix};
use super::fields::{Draft, Field, present};
use super::{Line, Proxy};

/// Why lines cannot be read by a format.
#[derive(Debug, Eq, PartialEq, thiserror::Error)]
pub enum FormatError {
    /// The format has no variable for the path. This also happens when a shell has expanded the variables.
    #[error(
        "the log format has no path: it needs `$request`, `$request_uri` or `$uri`, set off from other variables"
    )]
    NoPath,
    /// The format is longer than a data plane accepts.
    #[error("the log format is longer than {} characters", MAX_TEMPLATE)]
    TooLong,
}

/// A format of lines.
#[derive(Debug)]
pub(super) struct Template {
    proxy: Proxy,
    start: String,
    slots: Vec<Slot>,
}

/// A variable of a log format, and the text up to the next one.
#[derive(Debug, Default)]
struct Slot {
    field: Option<Field>,
    header: Option<String>,
    shape: Shape,
    after: String,
}

/// What is known about where a value ends in a log line.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
enum Shape {
    #[default]
    Any,
    /// A time, which has at least this length.
    Wide(usize),
    /// A list, which continues after `, ` and ` : `.
    List,
    /// The request line, which has two spaces.
    Request,
    /// A value that ends before this byte, with which the next value starts.
    Before(u8),
    /// `$uri` before `$is_args$args`.
    Path,
    /// The value of `$is_args`, which is `?` or empty.
    QuestionMark,
}

impl Template {
    /// Compiles the format of a user.
    pub(super) fn custom(format: &str) -> Result<Self, FormatError> {
        if format.chars().count() > MAX_TEMPLATE {
            return Err(FormatError::TooLong);
        }
        // nginx reads these escapes in its configuration.
        let mut template = Self::new(Proxy::Nginx, &format.trim().replace("\\t", "\t").replace("\\\"", "\""));
        if template.has(&[Field::Backend, Field::Service]) {
            template.proxy = Proxy::IngressNginx;
        }
        let has_path = template.has(&[Field::RequestLine, Field::Target, Field::DecodedPath]);
        has_path.then_some(template).ok_or(FormatError::NoPath)
    }

    pub(super) fn new(proxy: Proxy, format: &str) -> Self {
        let (mut start, mut slots) = (String::new(), Vec::<Slot>::new());
        for part in parts(format) {
            if let Part::Text(text) = &part {
                slots.last_mut().map_or(&mut start, |last| &mut last.after).push_str(text);
                continue;
            }
            let slot = Slot::new(part, proxy);
            if let Some(last) = slots.last_mut().filter(|last| last.after.is_empty()) {
                match (last.field, slot.field) {
                    (Some(Field::Host | Field::Port), Some(Field::Target | Field::DecodedPath)) => {
                        last.shape = Shape::Before(b'/');
                    }
                    (Some(Field::DecodedPath), _) if slot.shape == Shape::QuestionMark => {
                        last.shape = Shape::Path
                    }
                    _ if last.shape == Shape::QuestionMark => {}
                    // Two variables are adjacent, and nothing shows where the first ends, so neither is used.
                    _ => {
                        *last = Slot::default();
                        continue;
                    }
                }
            }
            slots.push(slot);
        }
        Self { proxy, start, slots }
    }

    fn has(&self, fields: &[Field]) -> bool {
        self.slots.iter().filter_map(|slot| slot.field).any(|field| fields.contains(&field))
    }

    fn has_escapes(&self) -> bool {
        !matches!(self.proxy, Proxy::Envoy | Proxy::Traefik)
    }

    /// Reads a line, unless it has another format.
    pub(super) fn read<'a>(&'a self, line: &'a [u8]) -> Option<Line<'a>> {
        let values = self.split(line)?;
        let decoder = Decoder::new(line, self.has_escapes());
        let mut draft = Draft::new(self.proxy);
        for (slot, value) in self.slots.iter().zip(values) {
            if let Some(name) = &slot.header {
                let value = present(decoder.text(value));
                // Traefik writes the same dash for a header that it drops from the log, as it does by default.
                if self.proxy != Proxy::Traefik || value.as_deref().is_some_and(|value| value != "REDACTED") {
                    draft.record.headers.push((name.as_str().into(), value));
                }
            }
            if let Some(field) = slot.field {
                draft.set(field, decoder.text(value))?;
            }
        }
        Some(draft.finish())
    }

    /// Returns the value of each variable of the format in a line.
    fn split<'a>(&self, line: &'a [u8]) -> Option<Vec<&'a [u8]>> {
        let mut rest = without_prefix(line, self.start.as_bytes())?;
        let mut values = Vec::with_capacity(self.slots.len());
        for (index, slot) in self.slots.iter().enumerate() {
            let (value, after) = rest.split_at(self.length(index, rest)?);
            values.push(value);
            rest = without_prefix(after, slot.after.as_bytes())?;
        }
        // Reject two log lines that lack the line break between them: a last variable that is ignored would swallow the second
        // request.
        let is_skipped = self.slots.last().is_some_and(|slot| slot.field.is_none() && slot.after.is_empty());
        let has_request =
            |value: &&[u8]| [&b"] \""[..], b" HTTP/"].iter().all(|mark| find(value, mark, false).is_some());
        if is_skipped && values.last().is_some_and(has_request) {
            return None;
        }
        rest.trim_ascii().is_empty().then_some(values)
    }

    /// Returns the length of a variable's value at the start of `rest`.
    fn length(&self, index: usize, rest: &[u8]) -> Option<usize> {
        let after =
            self.slots[index..].iter().map(|slot| slot.after.as_bytes()).find(|after| !after.is_empty());
        let end_from = |start: usize| match after {
            Some(after) => Some(start + find(rest.get(start..)?, after, self.has_escapes())?),
            None => Some(rest.len()),
        };
        match self.slots[index].shape {
            Shape::Wide(length) => end_from(length),
            Shape::Before(byte) => memchr::memchr(byte, rest),
            Shape::Path => end_from(0).map(|end| memchr::memchr(b'?', &rest[..end]).unwrap_or(end)),
            Shape::QuestionMark => Some(usize::from(rest.starts_with(b"?"))),
            Shape::Request if !self.has_escapes() || self.slots[index].after.starts_with(' ') => {
                end_from(memchr::memchr_iter(b' ', rest).nth(1)? + 1)
            }
            Shape::List => {
                let mut end = end_from(0)?;
                loop {
                    end = match rest.split_at(end) {
                        ([.., b','], [b' ', ..]) => end_from(end + 1)?,
                        (_, [b' ', b':', b' ', ..]) => end_from(end + 3)?,
                        (_, [b',', b' ', ..]) if self.slots[index].after == "," => end_from(end + 2)?,
                        _ => return Some(end),
                    };
                }
            }
            Shape::Any | Shape::Request => end_from(0),
        }
    }
}

impl Slot {
    fn new(part: Part, proxy: Proxy) -> Self {
        let shape = match &part {
            Part::Variable(Variable::IsArgs) => Shape::QuestionMark,
            Part::Variable(Variable::ProxyAddXForwardedFor) => Shape::List,
            Part::Variable(Variable::Request) => Shape::Request,
            Part::Variable(Variable::TimeIso8601 | Variable::TimeLocal) => Shape::Wide(25),
            Part::Variable(variable) if variable.as_str().starts_with("upstream_") => Shape::List,
            Part::Unknown(name) if name.starts_with("upstream_") => Shape::List,
            Part::RequestHeader(name) if name == "x-forwarded-for" => Shape::List,
            _ => Shape::Any,
        };
        let (field, header) = match part {
            Part::Variable(Variable::TimeLocal) if proxy == Proxy::Traefik => (Some(Field::Start), None),
            Part::Variable(variable) => (field(variable), None),
            Part::RequestHeader(name) if name == "host" => (Some(Field::Host), None),
            Part::RequestHeader(name) => ((name == "content-length").then_some(Field::BodyBytes), Some(name)),
            Part::ResponseHeader(name) => ((name == "location").then_some(Field::Location), None),
            _ => (None, None),
        };
        Self { field, header, shape, after: String::new() }
    }
}

fn field(variable: Variable) -> Option<Field> {
    Some(match variable {
        Variable::Args => Field::Query,
        Variable::Host => Field::Host,
        Variable::Https | Variable::SslCipher | Variable::SslProtocol => Field::Tls,
        Variable::IngressName => Field::Ingress,
        Variable::Msec | Variable::TimeIso8601 | Variable::TimeLocal => Field::End,
        Variable::Namespace => Field::Namespace,
        Variable::PosternListener => Field::Listener,
        Variable::PosternMilliseconds => Field::Milliseconds,
        Variable::PosternReason => Field::Reason,
        Variable::PosternRequestBytes => Field::BodyBytes,
        Variable::PosternRoute => Field::Route,
        Variable::PosternRule => Field::Rule,
        Variable::PosternStartTime => Field::Start,
        Variable::ProxyAlternativeUpstreamName => Field::Canary,
        Variable::ProxyUpstreamName => Field::Backend,
        Variable::RemoteAddr => Field::Client,
        Variable::RemoteUser => Field::User,
        Variable::Request => Field::RequestLine,
        Variable::RequestLength => Field::RequestBytes,
        Variable::RequestMethod => Field::Method,
        Variable::RequestTime => Field::Seconds,
        Variable::RequestUri => Field::Target,
        Variable::Scheme => Field::Scheme,
        Variable::ServerPort => Field::Port,
        Variable::ServerProtocol => Field::Version,
        Variable::ServiceName => Field::Service,
        Variable::ServicePort => Field::ServicePort,
        Variable::SslServerName => Field::ServerName,
        Variable::Status => Field::Status,
        Variable::UpstreamAddr => Field::Endpoint,
        Variable::UpstreamCacheStatus => Field::Cache,
        Variable::UpstreamHeaderTime => Field::FirstByteSeconds,
        Variable::UpstreamResponseTime => Field::BackendSeconds,
        Variable::UpstreamStatus => Field::BackendStatus,
        Variable::Uri => Field::DecodedPath,
        _ => return None,
    })
}
