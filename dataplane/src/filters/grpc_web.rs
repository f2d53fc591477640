//! gRPC-Web: answers preflight requests, and translates the responses of calls. No route lists it: a setting turns it on for all
//! GRPCRoutes.

use http::{HeaderValue, Method, StatusCode, header};

use super::{FilteredResponse, HttpFilter};
use crate::codec::RequestHeader;
use crate::codec::local_reply::LocalReply;
use crate::codec::transform::base64::Base64Encoder;
use crate::codec::transform::grpc_web::{Call, TrailerFrame};

/// The headers that have the status of a call without messages. Browsers hide them from scripts of other origins unless told not to.
const STATUS_HEADERS: HeaderValue =
    HeaderValue::from_static("grpc-status, grpc-message, grpc-status-details-bin");
/// How long a browser may cache the response to a preflight request, in seconds.
const MAX_AGE: HeaderValue = HeaderValue::from_static("600");

/// Returns the response to a CORS preflight request, which a gRPC server would refuse; `None` for other requests.
///
/// It allows no origin. That is up to a ResponseHeaderModifier of the rule, which the response passes.
pub(crate) fn preflight(request: &RequestHeader) -> Option<LocalReply> {
    let has = |name| request.headers.contains_key(name);
    if request.method != Method::OPTIONS
        || !has(header::ORIGIN)
        || !has(header::ACCESS_CONTROL_REQUEST_METHOD)
    {
        return None;
    }
    let mut reply = LocalReply::new(StatusCode::NO_CONTENT);
    reply.headers.insert(header::ACCESS_CONTROL_ALLOW_METHODS, HeaderValue::from_static("POST"));
    // The metadata of a call may have any names.
    for names in request.headers.get_all(header::ACCESS_CONTROL_REQUEST_HEADERS) {
        reply.headers.append(header::ACCESS_CONTROL_ALLOW_HEADERS, names.clone());
    }
    reply.headers.insert(header::ACCESS_CONTROL_MAX_AGE, MAX_AGE);
    Some(reply)
}

impl HttpFilter for Call {
    fn response(&self, response: &mut FilteredResponse<'_>) {
        // Anything else is no response of gRPC, and clients make a status of its HTTP status.
        if response.status != StatusCode::OK || !self.translate_response(response.headers) {
            return;
        }
        response.headers.append(header::ACCESS_CONTROL_EXPOSE_HEADERS, STATUS_HEADERS);
        // A call without messages may end with its head, in both protocols.
        if !response.headers.contains_key("grpc-status") {
            response.transform_body(TrailerFrame::new(*self));
        }
        if self.accepts_text {
            response.transform_body(Base64Encoder::default());
        }
    }
}
