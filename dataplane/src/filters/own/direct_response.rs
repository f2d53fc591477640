//! DirectResponse: responds with a fixed status, headers and body.

use std::sync::Arc;

use bytes::Bytes;
use http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use postern_config::Body;
use tonic::Code;

use super::Answered;
use crate::codec::local_reply::LocalReply;
use crate::filters::{FilteredRequest, HttpFilter};
use crate::telemetry::grpc::{grpc_status, is_grpc};

#[derive(Debug)]
pub(in crate::filters) struct DirectResponse {
    status: StatusCode,
    headers: HeaderMap,
    bodies: Vec<Body>,
}

impl DirectResponse {
    /// Skips names and values that HTTP does not allow; translation has rejected them before.
    pub(in crate::filters) fn new(settings: &postern_config::DirectResponse) -> Self {
        let line = |line: &postern_config::HeaderValue| {
            Some((
                HeaderName::try_from(&line.name).ok()?,
                HeaderValue::from_bytes(line.value.as_bytes()).ok()?,
            ))
        };
        let status = StatusCode::from_u16(settings.status_code).ok().filter(|it| !it.is_informational());
        Self {
            status: status.unwrap_or(StatusCode::INTERNAL_SERVER_ERROR),
            headers: settings.headers.iter().filter_map(line).collect(),
            bodies: settings.bodies.clone(),
        }
    }

    /// Returns the gRPC status that the headers name, or else that of gRPC's "HTTP to gRPC Status Code Mapping".
    fn grpc_status(&self) -> u8 {
        let code = match self.status.as_u16() {
            400 => Code::Internal,
            401 => Code::Unauthenticated,
            403 => Code::PermissionDenied,
            404 => Code::Unimplemented,
            429 | 502..=504 => Code::Unavailable,
            _ => Code::Unknown,
        };
        grpc_status(&self.headers).unwrap_or(code as u8)
    }
}

impl HttpFilter for DirectResponse {
    fn request(&self, request: &mut FilteredRequest<'_>) -> Option<LocalReply> {
        request.extensions.insert(Answered);
        let asked = &request.head.headers;
        let mut reply = LocalReply { headers: self.headers.clone(), ..LocalReply::new(self.status) };
        if is_grpc(asked) {
            let message = self.headers.get("grpc-message").and_then(|message| message.to_str().ok());
            let message = message.or(self.status.canonical_reason()).unwrap_or(self.status.as_str());
            return Some(reply.into_grpc(self.grpc_status(), message, asked));
        }
        if let Some(body) = Body::choose(&self.bodies, asked) {
            if let Ok(content_type) = HeaderValue::from_bytes(body.content_type.as_bytes()) {
                reply.headers.insert(header::CONTENT_TYPE, content_type);
            }
            reply.body = Bytes::from_owner(Arc::<[u8]>::from(Arc::clone(&body.text)));
        }
        if self.bodies.len() > 1 {
            reply.headers.append(header::VARY, HeaderValue::from_static("accept"));
        }
        Some(reply)
    }
}
