//! Responses of the fake API server.

use std::convert::Infallible;

use bytes::Bytes;
use http::header::RETRY_AFTER;
use http::{HeaderValue, Response, StatusCode};
use http_body_util::combinators::BoxBody;
use http_body_util::{BodyExt, Full};
use serde_json::{Value, json};

use super::Key;

/// A response of the fake API server.
pub type Answer = Response<BoxBody<Bytes, Infallible>>;

/// Returns an object with status 200.
pub fn ok(value: &Value) -> Answer {
    Response::new(Full::from(value.to_string()).boxed())
}

/// Returns 404 for an object, with its name.
pub fn not_found(key: &Key) -> Answer {
    let status = json!({ "kind": "Status", "apiVersion": "v1", "status": "Failure", "metadata": {}, "message": "there is none",
        "reason": "NotFound", "details": { "kind": key[0], "name": key[2] }, "code": 404 });
    refusal(StatusCode::NOT_FOUND, &status)
}

/// Returns an error that names no object.
pub fn failure(code: StatusCode, message: &str) -> Answer {
    let reason = match code {
        StatusCode::NOT_FOUND => "NotFound",
        StatusCode::CONFLICT => "Conflict",
        StatusCode::FORBIDDEN => "Forbidden",
        StatusCode::TOO_MANY_REQUESTS => "TooManyRequests",
        StatusCode::INTERNAL_SERVER_ERROR => "InternalError",
        _ => "ServiceUnavailable",
    };
    let status = json!({ "kind": "Status", "apiVersion": "v1", "status": "Failure", "metadata": {},
        "message": message, "reason": reason, "code": code.as_u16() });
    refusal(code, &status)
}

fn refusal(code: StatusCode, status: &Value) -> Answer {
    let mut response = ok(status);
    *response.status_mut() = code;
    if code == StatusCode::TOO_MANY_REQUESTS {
        response.headers_mut().insert(RETRY_AFTER, HeaderValue::from_static("1"));
    }
    response
}
