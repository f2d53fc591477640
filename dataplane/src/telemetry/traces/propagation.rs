//! The headers by which requests tell the trace that they belong to. Malformed ones count as absent, so that what backends get is
//! always well-formed.

use std::sync::Arc;

use http::{HeaderMap, HeaderName};
use opentelemetry::trace::{SpanId, TraceId, TraceState};
use postern_config::TraceFormat;

use super::SpanContext;

static TRACEPARENT: HeaderName = HeaderName::from_static("traceparent");
static TRACESTATE: HeaderName = HeaderName::from_static("tracestate");
static B3: HeaderName = HeaderName::from_static("b3");
static B3_TRACE: HeaderName = HeaderName::from_static("x-b3-traceid");
static B3_SPAN: HeaderName = HeaderName::from_static("x-b3-spanid");
static B3_SAMPLED: HeaderName = HeaderName::from_static("x-b3-sampled");
static B3_PARENT: HeaderName = HeaderName::from_static("x-b3-parentspanid");
static B3_FLAGS: HeaderName = HeaderName::from_static("x-b3-flags");
static JAEGER: HeaderName = HeaderName::from_static("uber-trace-id");

/// What a request tells of its trace.
#[derive(Debug, Default, Eq, PartialEq)]
pub(super) struct Parent {
    /// The trace, and the span that this request is below; `None` if there is only a decision.
    pub(super) ids: Option<(TraceId, SpanId)>,
    /// Whether the trace is sampled, if that was decided.
    pub(super) is_sampled: Option<bool>,
    /// Whether the trace ID is known to be random, which consistent sampling relies on.
    pub(super) is_random: bool,
    /// What tracing systems say to each other, as the value of `tracestate`.
    pub(super) state: Option<Arc<str>>,
}

/// The headers that tell a backend which trace a request belongs to, in place of those that the client has sent. They are written
/// with the head: in the request's map of headers, they would be most of what a request costs that is not sampled.
pub(crate) struct TraceHeaders {
    pub(super) formats: Formats,
    /// Of the span that those of the backend are below.
    pub(super) context: SpanContext,
}

/// The formats that backends get.
#[derive(Clone, Copy, Debug)]
pub(super) struct Formats {
    w3c: bool,
    b3: bool,
    b3_multi: bool,
    jaeger: bool,
}

/// Reads the headers of a format. Returns `None` if they are absent or malformed.
pub(super) fn read(format: TraceFormat, headers: &HeaderMap) -> Option<Parent> {
    match format {
        TraceFormat::W3c => w3c(headers),
        TraceFormat::B3 => b3(single(headers, &B3)?),
        TraceFormat::B3Multi => b3_multi(headers),
        TraceFormat::Jaeger => jaeger(single(headers, &JAEGER)?),
    }
}

impl Formats {
    pub(super) fn new(formats: &[TraceFormat]) -> Self {
        Self {
            w3c: formats.contains(&TraceFormat::W3c),
            b3: formats.contains(&TraceFormat::B3),
            b3_multi: formats.contains(&TraceFormat::B3Multi),
            jaeger: formats.contains(&TraceFormat::Jaeger),
        }
    }
}

impl TraceHeaders {
    /// Returns whether a header of the client is left out for these: it is about the client's span, and may be malformed.
    pub(crate) fn replaces(&self, name: &HeaderName) -> bool {
        let Formats { w3c, b3, b3_multi, jaeger } = self.formats;
        (w3c && [&TRACEPARENT, &TRACESTATE].contains(&name))
            || (b3 && name == B3)
            || (b3_multi && [&B3_TRACE, &B3_SPAN, &B3_SAMPLED, &B3_PARENT, &B3_FLAGS].contains(&name))
            || (jaeger && name == JAEGER)
    }

    /// Calls `put` with the name and the value of each header.
    pub(crate) fn for_each(&self, mut put: impl FnMut(&HeaderName, &[u8])) {
        let SpanContext { trace, span, is_sampled, state, .. } = &self.context;
        let mut parent = *b"00-00000000000000000000000000000000-0000000000000000-00";
        hexadecimal(&trace.to_bytes(), &mut parent[3..]);
        hexadecimal(&span.to_bytes(), &mut parent[36..]);
        parent[54] += self.context.flags();
        let (trace, span, sampled) = (&parent[3..35], &parent[36..52], &[b'0' + u8::from(*is_sampled)][..]);
        if self.formats.w3c {
            put(&TRACEPARENT, &parent);
            state.iter().for_each(|state| put(&TRACESTATE, state.as_bytes()));
        }
        if self.formats.b3 {
            put(&B3, &[trace, span, sampled].join(&b'-'));
        }
        if self.formats.b3_multi {
            put(&B3_TRACE, trace);
            put(&B3_SPAN, span);
            put(&B3_SAMPLED, sampled);
        }
        if self.formats.jaeger {
            // The third part was the parent, which is deprecated.
            put(&JAEGER, &[trace, span, b"0", sampled].join(&b':'));
        }
    }
}

/// Writes two digits for each byte to the beginning of `out`.
pub(crate) fn hexadecimal(bytes: &[u8], out: &mut [u8]) {
    for (byte, digits) in bytes.iter().zip(out.as_chunks_mut().0) {
        *digits = [byte >> 4, byte & 15].map(|digit| b"0123456789abcdef"[usize::from(digit)]);
    }
}

/// Returns the value of a header that is there once.
fn single<'a>(headers: &'a HeaderMap, name: &HeaderName) -> Option<&'a str> {
    let mut values = headers.get_all(name).iter();
    let (Some(value), None) = (values.next(), values.next()) else { return None };
    value.to_str().ok()
}

/// <https://www.w3.org/TR/trace-context/#traceparent-header>
fn w3c(headers: &HeaderMap) -> Option<Parent> {
    let mut parts = single(headers, &TRACEPARENT)?.trim_ascii().split('-');
    let (version, trace, span, flags) = (parts.next()?, parts.next()?, parts.next()?, parts.next()?);
    let is_lower =
        [version, trace, span, flags].iter().all(|part| !part.bytes().any(|b| b.is_ascii_uppercase()));
    let (version, flags) = (number(version, 2..=2)?, number(flags, 2..=2)?);
    // Later versions may have more parts.
    if !is_lower || version == 0xff || (version == 0 && parts.next().is_some()) {
        return None;
    }
    Some(Parent {
        ids: Some(ids(trace, 32..=32, span, 16..=16)?),
        is_sampled: Some(flags & 1 == 1),
        is_random: flags & 2 == 2,
        state: state(headers),
    })
}

/// Returns the state of a trace. "Failure to parse tracestate MUST NOT affect the parsing of traceparent."
fn state(headers: &HeaderMap) -> Option<Arc<str>> {
    let values: Vec<&str> =
        headers.get_all(&TRACESTATE).iter().filter_map(|value| value.to_str().ok()).collect();
    if values.is_empty() {
        return None;
    }
    let state = values.join(",").parse::<TraceState>().ok()?.header();
    (!state.is_empty()).then(|| state.into())
}

/// `{TraceId}-{SpanId}-{SamplingState}-{ParentSpanId}`, the last two of which can be absent; or the state alone.
fn b3(text: &str) -> Option<Parent> {
    let mut parts = text.split('-');
    let first = parts.next()?;
    let Some(span) = parts.next() else {
        return Some(Parent { is_sampled: Some(b3_state(first)?), ..Parent::default() });
    };
    let is_sampled = parts.next().map(|state| b3_state(state).ok_or(())).transpose().ok()?;
    Some(Parent { ids: Some(b3_ids(first, span)?), is_sampled, ..Parent::default() })
}

fn b3_multi(headers: &HeaderMap) -> Option<Parent> {
    let is_debug = single(headers, &B3_FLAGS) == Some("1");
    let is_sampled = if is_debug { Some(true) } else { single(headers, &B3_SAMPLED).and_then(b3_state) };
    let ids = match (single(headers, &B3_TRACE), single(headers, &B3_SPAN)) {
        (Some(trace), Some(span)) => Some(b3_ids(trace, span)?),
        _ => None,
    };
    (ids.is_some() || is_sampled.is_some()).then(|| Parent { ids, is_sampled, ..Parent::default() })
}

fn b3_state(text: &str) -> Option<bool> {
    match text {
        "1" | "d" | "true" => Some(true),
        "0" | "false" => Some(false),
        _ => None,
    }
}

fn b3_ids(trace: &str, span: &str) -> Option<(TraceId, SpanId)> {
    if !matches!(trace.len(), 16 | 32) {
        return None;
    }
    ids(trace, 16..=32, span, 16..=16)
}

/// `{trace-id}:{span-id}:{parent-span-id}:{flags}`, without leading zeros. Some clients encode the colons.
fn jaeger(text: &str) -> Option<Parent> {
    let text = text.replace("%3A", ":").replace("%3a", ":");
    let mut parts = text.split(':');
    let (trace, span, _, flags) = (parts.next()?, parts.next()?, parts.next()?, parts.next()?);
    let flags = number(flags, 1..=2).filter(|_| parts.next().is_none())?;
    let ids = Some(ids(trace, 1..=32, span, 1..=16)?);
    Some(Parent { ids, is_sampled: Some(flags & 1 == 1), ..Parent::default() })
}

type Length = std::ops::RangeInclusive<usize>;

/// Returns the identifiers of a trace and a span, neither of which can be zero.
fn ids(trace: &str, trace_length: Length, span: &str, span_length: Length) -> Option<(TraceId, SpanId)> {
    let (trace, span) = (number(trace, trace_length)?, number(span, span_length)?);
    let span = u64::try_from(span).ok()?;
    (trace != 0 && span != 0).then(|| (TraceId::from(trace), SpanId::from(span)))
}

/// Returns a number of so many hexadecimal digits.
fn number(text: &str, length: Length) -> Option<u128> {
    let is_hexadecimal = length.contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    if is_hexadecimal { u128::from_str_radix(text, 16).ok() } else { None }
}

#[cfg(test)]
mod tests {
    use http::HeaderValue;

    use super::*;

    const TRACE: u128 = 0x4bf9_2f35_77b3_4da6_a3ce_929d_0e0e_4736;
    const SPAN: u64 = 0x00f0_67aa_0ba9_02b7;

    fn headers(lines: &[(&'static str, &str)]) -> HeaderMap {
        let mut headers = HeaderMap::new();
        for (name, value) in lines {
            headers.append(*name, HeaderValue::from_bytes(value.as_bytes()).expect("a header value"));
        }
        headers
    }

    fn parent(trace: u128, is_sampled: Option<bool>) -> Option<Parent> {
        let ids = Some((TraceId::from(trace), SpanId::from(SPAN)));
        Some(Parent { ids, is_sampled, ..Parent::default() })
    }

    /// Returns what a backend gets of a request with these headers.
    fn propagated(format: TraceFormat, is_sampled: bool, sent: &HeaderMap) -> HeaderMap {
        let Parent { is_random, state, .. } = read(format, sent).unwrap_or_default();
        let context = SpanContext { trace: TRACE.into(), span: SPAN.into(), is_sampled, is_random, state };
        let ours = TraceHeaders { formats: Formats::new(&[format]), context };
        let kept = sent.iter().filter(|(name, _)| !ours.replaces(name));
        let mut all: HeaderMap = kept.map(|(name, value)| (name.clone(), value.clone())).collect();
        ours.for_each(|name, value| _ = all.append(name, value.try_into().expect("a header value")));
        all
    }

    #[test]
    fn traceparent_is_read_as_the_specification_says() {
        for (value, is_sampled) in [
            ("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00", false),
            ("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01", true),
            // "The behavior of other flags [..] is not defined"
            ("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-fc", false),
            ("cc-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01-what-comes-later", true),
        ] {
            let found = read(TraceFormat::W3c, &headers(&[("traceparent", value)]));
            assert_eq!(found, parent(TRACE, Some(is_sampled)), "{value}");
        }
        for value in [
            "",
            "00",
            "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7",
            "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01-more",
            "ff-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
            "00-4BF92F3577B34DA6A3CE929D0E0E4736-00f067aa0ba902b7-01",
            "00-00000000000000000000000000000000-00f067aa0ba902b7-01",
            "00-4bf92f3577b34da6a3ce929d0e0e4736-0000000000000000-01",
            "00-4bf92f3577b34da6a3ce929d0e0e473-00f067aa0ba902b7-01",
            "00-+bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
            "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-1",
        ] {
            assert_eq!(read(TraceFormat::W3c, &headers(&[("traceparent", value)])), None, "{value}");
        }
        let valid = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
        let twice = headers(&[("traceparent", valid), ("traceparent", valid)]);
        assert_eq!(read(TraceFormat::W3c, &twice), None);
    }

    #[test]
    fn b3_and_jaeger_headers_are_read() {
        const ID: &str = "4bf92f3577b34da6a3ce929d0e0e4736";
        const SHORT: u128 = 0xa3ce_929d_0e0e_4736;
        let decision = |is_sampled| Some(Parent { is_sampled: Some(is_sampled), ..Parent::default() });
        let single = |name: &'static str, value: &str| headers(&[(name, value)]);
        let b3 = |value: &str| read(TraceFormat::B3, &single("b3", value));
        assert_eq!(b3(&format!("{ID}-00f067aa0ba902b7-1-05e3ac9a4f6e3b90")), parent(TRACE, Some(true)));
        assert_eq!(b3("a3ce929d0e0e4736-00f067aa0ba902b7-d"), parent(SHORT, Some(true)));
        assert_eq!(b3(&format!("{ID}-00f067aa0ba902b7")), parent(TRACE, None));
        assert_eq!(b3("0"), decision(false));
        assert_eq!(b3(&format!("{ID}-00f067aa0ba902b7-x")), None);
        assert_eq!(b3("a3ce-00f067aa0ba902b7-1"), None);

        let ids = [("x-b3-traceid", ID), ("x-b3-spanid", "00f067aa0ba902b7")];
        let multi =
            |more: (&'static str, &str)| read(TraceFormat::B3Multi, &headers(&[ids[0], ids[1], more]));
        assert_eq!(multi(("x-b3-sampled", "0")), parent(TRACE, Some(false)));
        assert_eq!(multi(("x-b3-flags", "1")), parent(TRACE, Some(true)));
        assert_eq!(multi(("x-other", "1")), parent(TRACE, None));
        assert_eq!(read(TraceFormat::B3Multi, &single("x-b3-sampled", "0")), decision(false));
        assert_eq!(read(TraceFormat::B3Multi, &HeaderMap::new()), None);

        let jaeger = |value: &str| read(TraceFormat::Jaeger, &single("uber-trace-id", value));
        assert_eq!(jaeger(&format!("{ID}:f067aa0ba902b7:0:1")), parent(TRACE, Some(true)));
        assert_eq!(jaeger("a3ce929d0e0e4736%3Af067aa0ba902b7%3A0%3A0"), parent(SHORT, Some(false)));
        assert_eq!(jaeger("0:f067aa0ba902b7:0:1"), None);
        assert_eq!(jaeger(&format!("{ID}:f067aa0ba902b7:0")), None);
    }

    #[test]
    fn malformed_tracestate_is_dropped_and_the_trace_goes_on() {
        let traceparent = ("traceparent", "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01");
        for (states, passed) in [
            (&["a=1,b=2"][..], Some("a=1,b=2")),
            (&["a=1", " b=2 , c=3"], Some("a=1,b=2,c=3")),
            (&["a"], None),
            (&["A=1"], None),
        ] {
            let lines: Vec<_> =
                states.iter().map(|state| ("tracestate", *state)).chain([traceparent]).collect();
            let got = propagated(TraceFormat::W3c, true, &headers(&lines));
            assert_eq!(single(&got, &TRACESTATE), passed, "{states:?}");
            assert_eq!(single(&got, &TRACEPARENT), Some(traceparent.1));
        }
    }

    #[test]
    fn what_is_written_is_read_again() {
        let formats = [TraceFormat::W3c, TraceFormat::B3, TraceFormat::B3Multi, TraceFormat::Jaeger];
        for (format, is_sampled) in formats.into_iter().flat_map(|format| [(format, true), (format, false)]) {
            let sent =
                ["x-b3-flags", "x-b3-sampled", "b3", "traceparent", "uber-trace-id"].map(|name| (name, "1"));
            let got = propagated(format, is_sampled, &headers(&sent));
            assert_eq!(read(format, &got), parent(TRACE, Some(is_sampled)), "{format:?}");
        }
    }
}
