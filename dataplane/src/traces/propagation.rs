//! The headers by which requests tell the trace that they belong to. Malformed ones count as absent, so that what backends get is
//! always well-formed.

use http::{HeaderMap, HeaderName};
use opentelemetry::trace::{SpanContext, SpanId, TraceId, TraceState};
use pingora::http::RequestHeader;
use postern_config::TraceFormat;

const TRACEPARENT: HeaderName = HeaderName::from_static("traceparent");
const TRACESTATE: HeaderName = HeaderName::from_static("tracestate");
const B3: HeaderName = HeaderName::from_static("b3");
const B3_TRACE: HeaderName = HeaderName::from_static("x-b3-traceid");
const B3_SPAN: HeaderName = HeaderName::from_static("x-b3-spanid");
const B3_SAMPLED: HeaderName = HeaderName::from_static("x-b3-sampled");
const B3_PARENT: HeaderName = HeaderName::from_static("x-b3-parentspanid");
const B3_FLAGS: HeaderName = HeaderName::from_static("x-b3-flags");
const JAEGER: HeaderName = HeaderName::from_static("uber-trace-id");

/// What a request tells of its trace.
#[derive(Debug, Default, Eq, PartialEq)]
pub(super) struct Parent {
    /// The trace, and the span that this request is below; `None` if there is only a decision.
    pub(super) ids: Option<(TraceId, SpanId)>,
    /// Whether the trace is sampled, if that was decided.
    pub(super) is_sampled: Option<bool>,
    /// What tracing systems say to each other.
    pub(super) state: TraceState,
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

/// Writes the headers of a format in place of those that the client has sent. `span` is the one that a backend's spans are below.
pub(super) fn write(format: TraceFormat, context: &SpanContext, span: SpanId, request: &mut RequestHeader) {
    let (trace, sampled) = (context.trace_id(), u8::from(context.is_sampled()));
    match format {
        TraceFormat::W3c => {
            // Do without the formatter, which would be most of what a request costs that is not sampled.
            let mut value = b"00-00000000000000000000000000000000-0000000000000000-00".to_vec();
            hexadecimal(&trace.to_bytes(), &mut value[3..]);
            hexadecimal(&span.to_bytes(), &mut value[36..]);
            hexadecimal(&[sampled], &mut value[53..]);
            insert(request, TRACEPARENT, value);
            match context.trace_state().header() {
                // "Vendors MAY discard the tracestate if it is empty": the client's own may be malformed.
                state if state.is_empty() => _ = request.remove_header(&TRACESTATE),
                state => insert(request, TRACESTATE, state),
            }
        }
        TraceFormat::B3 => insert(request, B3, format!("{trace}-{span}-{sampled}")),
        TraceFormat::B3Multi => {
            insert(request, B3_TRACE, trace.to_string());
            insert(request, B3_SPAN, span.to_string());
            insert(request, B3_SAMPLED, sampled.to_string());
            // They are about the client's span.
            request.remove_header(&B3_PARENT);
            request.remove_header(&B3_FLAGS);
        }
        // The third part was the parent, which is deprecated.
        TraceFormat::Jaeger => insert(request, JAEGER, format!("{trace}:{span}:0:{sampled}")),
    }
}

/// Writes two digits for each byte to the beginning of `out`.
pub(crate) fn hexadecimal(bytes: &[u8], out: &mut [u8]) {
    for (byte, digits) in bytes.iter().zip(out.as_chunks_mut().0) {
        *digits = [byte >> 4, byte & 15].map(|digit| b"0123456789abcdef"[usize::from(digit)]);
    }
}

fn insert(request: &mut RequestHeader, name: HeaderName, value: impl Into<Vec<u8>>) {
    // Inserting fails only for characters that no value here has.
    let _ = request.insert_header(name, value.into());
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
        state: state(headers),
    })
}

/// Returns the state of a trace. "Failure to parse tracestate MUST NOT affect the parsing of traceparent."
fn state(headers: &HeaderMap) -> TraceState {
    let values: Vec<&str> =
        headers.get_all(TRACESTATE).iter().filter_map(|value| value.to_str().ok()).collect();
    if values.is_empty() { TraceState::NONE } else { values.join(",").parse().unwrap_or_default() }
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
    use http::{HeaderValue, Method};
    use opentelemetry::trace::TraceFlags;

    use super::*;

    const TRACE: u128 = 0x4bf9_2f35_77b3_4da6_a3ce_929d_0e0e_4736;
    const SPAN: u64 = 0x00f0_67aa_0ba9_02b7;

    fn headers(lines: &[(&'static str, &str)]) -> HeaderMap {
        let mut headers = HeaderMap::new();
        for (name, value) in lines {
            headers.append(*name, HeaderValue::from_str(value).expect("a header value"));
        }
        headers
    }

    fn parent(trace: u128, is_sampled: Option<bool>) -> Option<Parent> {
        let ids = Some((TraceId::from(trace), SpanId::from(SPAN)));
        Some(Parent { ids, is_sampled, ..Parent::default() })
    }

    #[test]
    fn traceparent_is_read_as_the_specification_says() {
        for (value, is_sampled) in [
            ("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00", false),
            ("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01", true),
            // "The behavior of other flags [..] is not defined"
            ("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-fe", false),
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
            let lines = states.iter().map(|state| ("tracestate", *state));
            let mut request = RequestHeader::build(Method::GET, b"/", None).expect("a request");
            for (name, value) in lines.chain([traceparent]) {
                request.append_header(name, value).expect("a header");
            }
            let parent = read(TraceFormat::W3c, &request.headers).expect("a trace");
            let (trace, span) = parent.ids.expect("a trace");
            let context = SpanContext::new(trace, span, TraceFlags::SAMPLED, false, parent.state);
            write(TraceFormat::W3c, &context, span, &mut request);
            assert_eq!(single(&request.headers, &TRACESTATE), passed, "{states:?}");
            assert_eq!(single(&request.headers, &TRACEPARENT), Some(traceparent.1));
        }
    }

    #[test]
    fn what_is_written_is_read_again() {
        let formats = [TraceFormat::W3c, TraceFormat::B3, TraceFormat::B3Multi, TraceFormat::Jaeger];
        for (format, is_sampled) in formats.into_iter().flat_map(|format| [(format, true), (format, false)]) {
            let flags = TraceFlags::default().with_sampled(is_sampled);
            let context =
                SpanContext::new(TraceId::from(TRACE), SpanId::from(1), flags, false, TraceState::NONE);
            let mut request = RequestHeader::build(Method::GET, b"/", None).expect("a request");
            request.append_header("x-b3-flags", "1").expect("a header");
            write(format, &context, SpanId::from(SPAN), &mut request);
            assert_eq!(read(format, &request.headers), parent(TRACE, Some(is_sampled)), "{format:?}");
        }
    }
}
