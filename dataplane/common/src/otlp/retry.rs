//! Which errors of a collector are retried, and after what delay: the sections "Failures" and "Throttling" of OTLP.

use std::error::Error;
use std::time::Duration;

use http::{HeaderMap, StatusCode, header};
use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimeParser;
use prost::Message;
use tonic::Code;

use super::client::ExportError;

/// `google.rpc.Status`, as far as it is needed.
#[derive(Message)]
struct StatusDetails {
    #[prost(string, tag = 2)]
    message: String,
    #[prost(message, repeated, tag = 3)]
    details: Vec<Detail>,
}

/// `google.protobuf.Any`.
#[derive(Message)]
struct Detail {
    #[prost(string, tag = 1)]
    type_url: String,
    #[prost(bytes = "vec", tag = 2)]
    value: Vec<u8>,
}

/// `google.rpc.RetryInfo`.
#[derive(Message)]
struct RetryInfo {
    #[prost(message, required, tag = 1)]
    retry_delay: Delay,
}

/// `google.protobuf.Duration`.
#[derive(Message)]
struct Delay {
    #[prost(int64, tag = 1)]
    seconds: i64,
    #[prost(int32, tag = 2)]
    nanos: i32,
}

/// Judges the status of a failed call.
pub(super) fn of_grpc(status: &tonic::Status, also_retried: &[Code]) -> ExportError {
    let error = format!("{}: {}", status.code(), status.message());
    // tonic reports a lost connection as UNKNOWN or INTERNAL. Unlike a status from the collector, that one has a source.
    if status.source().is_some() {
        return ExportError::Temporary(error);
    }
    let delay = retry_info(status.details());
    match status.code() {
        Code::Cancelled | Code::DeadlineExceeded | Code::Aborted => ExportError::Busy(error, delay),
        Code::OutOfRange | Code::Unavailable | Code::DataLoss => ExportError::Busy(error, delay),
        // Without a delay, it may mean that the message is too large.
        Code::ResourceExhausted if delay.is_some() => ExportError::Busy(error, delay),
        code if also_retried.contains(&code) => ExportError::Busy(error, delay),
        _ => ExportError::Refused(error),
    }
}

/// Judges an HTTP response that is no success. Its body is a `google.rpc.Status`, unless it comes from a proxy.
pub(super) fn of_http(status: StatusCode, headers: &HeaderMap, body: &[u8]) -> ExportError {
    let message = StatusDetails::decode(body).unwrap_or_default().message;
    let error = if message.is_empty() { status.to_string() } else { format!("{status}: {message}") };
    match status.as_u16() {
        429 | 502..=504 => ExportError::Busy(error, retry_after(headers, Timestamp::now())),
        _ => ExportError::Refused(error),
    }
}

fn retry_info(details: &[u8]) -> Option<Duration> {
    let details = StatusDetails::decode(details).ok()?.details;
    let info = details.iter().find(|detail| detail.type_url.ends_with("/google.rpc.RetryInfo"))?;
    let Delay { seconds, nanos } = RetryInfo::decode(&*info.value).ok()?.retry_delay;
    Some(Duration::from_secs(seconds.try_into().ok()?) + Duration::from_nanos(nanos.try_into().ok()?))
}

/// Reads `Retry-After`, which has seconds or a date.
pub fn retry_after(headers: &HeaderMap, now: Timestamp) -> Option<Duration> {
    let value = headers.get(header::RETRY_AFTER)?.to_str().ok()?;
    let until_date =
        || DateTimeParser::new().parse_timestamp(value).ok()?.duration_since(now).try_into().ok();
    value.parse().ok().map(Duration::from_secs).or_else(until_date)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_codes_that_otlp_lists_are_retried() {
        let is_retried = |code: &i32| {
            matches!(of_grpc(&tonic::Status::new((*code).into(), ""), &[]), ExportError::Busy(..))
        };
        assert_eq!((1..=16).filter(is_retried).collect::<Vec<_>>(), [1, 4, 10, 11, 14, 15]);
        let lost = tonic::Status::from_error(Box::new(std::io::Error::other("the connection was lost")));
        assert!(matches!(of_grpc(&lost, &[]), ExportError::Temporary(_)));
    }

    #[test]
    fn exhausted_collector_is_retried_after_its_retry_info() {
        // A delay of 3 seconds and 5 nanoseconds.
        let details = b"\x08\x08\x1a\x32\x0a\x28type.googleapis.com/google.rpc.RetryInfo\x12\x06\x0a\x04\x08\x03\x10\x05";
        let status = tonic::Status::with_details(Code::ResourceExhausted, "", details[..].into());
        assert!(
            matches!(of_grpc(&status, &[]), ExportError::Busy(_, Some(delay)) if delay == Duration::new(3, 5))
        );
        assert_eq!(retry_info(&details[..30]), None);
    }

    #[test]
    fn refusal_over_http_has_the_message_of_the_collector() {
        let error = |body: &[u8]| match of_http(StatusCode::BAD_REQUEST, &HeaderMap::new(), body) {
            ExportError::Refused(error) => Some(error),
            _ => None,
        };
        assert_eq!(error(b"\x08\x03\x12\x07too old").as_deref(), Some("400 Bad Request: too old"));
        assert_eq!(error(b"<html>").as_deref(), Some("400 Bad Request"));
    }

    #[test]
    fn retry_after_has_seconds_or_a_date() {
        let now = "2015-10-21T07:28:00Z".parse().expect("a time");
        for (value, seconds) in [
            ("7", Some(7)),
            ("Wed, 21 Oct 2015 07:28:30 GMT", Some(30)),
            ("Wed, 21 Oct 2015 07:27:00 GMT", None),
            ("-1", None),
            ("soon", None),
        ] {
            let headers = HeaderMap::from_iter([(header::RETRY_AFTER, value.parse().expect("a value"))]);
            assert_eq!(retry_after(&headers, now), seconds.map(Duration::from_secs), "{value}");
        }
    }
}
