//! Translates between [gRPC-Web](https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-WEB.md) and gRPC.
//!
//! pingora's bridge translates the heads and the trailers. It knows only the binary form, so content types reach it without `-text`.

use bytes::Bytes;
use http::{HeaderMap, HeaderValue, Method, header};
use pingora::http::ResponseHeader;
use pingora::protocols::http::bridge::grpc_web::GrpcWebCtx;
use tokio::time::Instant;

use super::BodyTransform;
use super::grpc_messages::Messages;
use crate::codec::RequestHeader;
use crate::codec::fault::Fault;
use crate::codec::headers::list;
use crate::telemetry::grpc::timeout;

/// A gRPC-Web call that is translated.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Call {
    /// Whether the body of the request is base64.
    pub(crate) sends_text: bool,
    /// Whether that of the response has to be.
    pub(crate) accepts_text: bool,
    /// When its `grpc-timeout` is over.
    deadline: Option<Instant>,
}

/// Passes the messages of a response on, and appends the trailers as a last frame.
pub(crate) struct TrailerFrame {
    call: Call,
    messages: Messages,
}

const GRPC: &str = "application/grpc";
const BINARY: &str = "application/grpc-web";
const TEXT: &str = "application/grpc-web-text";

impl Call {
    /// Turns the head of a gRPC-Web request into that of a gRPC request. Returns `None` for any other, which stays as it is.
    pub(crate) fn translate_request(request: &mut RequestHeader) -> Option<Self> {
        let content_type =
            request.headers.get(header::CONTENT_TYPE).filter(|_| request.method == Method::POST)?;
        let (sends_text, suffix) = form(content_type.as_bytes())?;
        let binary = joined(BINARY, suffix)?;
        let accepted = request.headers.get_all(header::ACCEPT).iter().flat_map(list).find_map(form);
        let accepts_text = accepted.map_or(sends_text, |(is_text, _)| is_text);
        let deadline = timeout(&request.headers).and_then(|timeout| Instant::now().checked_add(timeout));
        request.insert_header(header::CONTENT_TYPE, binary).ok()?;
        GrpcWebCtx::Init.request_header_filter(request);
        Some(Self { sends_text, accepts_text, deadline })
    }

    /// Turns the headers of a gRPC response into those of gRPC-Web. Returns `false` for any other response, which stays as it is.
    pub(crate) fn translate_response(&self, headers: &mut HeaderMap) -> bool {
        let content_type = headers.get(header::CONTENT_TYPE).filter(|it| it.to_str().is_ok());
        if content_type.and_then(|it| suffix(it.as_bytes(), GRPC)).is_none() {
            return false;
        }
        let mut parts = http::Response::new(()).into_parts().0;
        parts.headers = std::mem::take(headers);
        let (mut response, mut bridge) = (ResponseHeader::from(parts), GrpcWebCtx::Upgrade);
        bridge.response_header_filter(&mut response);
        *headers = http::response::Parts::from(response).headers;
        let binary = headers.get(header::CONTENT_TYPE).filter(|_| self.accepts_text);
        if let Some(text) = binary.and_then(|it| joined(TEXT, suffix(it.as_bytes(), BINARY)?)) {
            headers.insert(header::CONTENT_TYPE, text);
        }
        bridge == GrpcWebCtx::Trailers
    }

    /// Returns a fault as a gRPC client would understand it. Servers cancel a call whose deadline is over, and leave it to the
    /// client to tell that from another cancellation.
    pub(crate) fn interpret(&self, fault: Fault) -> Fault {
        match fault {
            Fault::Reset(h2::Reason::CANCEL) if self.deadline.is_some_and(|it| it <= Instant::now()) => {
                Fault::Timeout
            }
            fault => fault,
        }
    }
}

/// Returns the content type for a response of the gateway's own to a gRPC or gRPC-Web request with these headers: that of the
/// request, since some clients insist on its suffix.
pub(crate) fn reply_content_type(request: &HeaderMap) -> HeaderValue {
    let is_known = |sent: &[u8]| form(sent).is_some() || suffix(sent, GRPC).is_some();
    let sent = request.get(header::CONTENT_TYPE).filter(|sent| is_known(sent.as_bytes()));
    sent.cloned().unwrap_or(HeaderValue::from_static(GRPC))
}

/// Returns whether a content type of gRPC-Web is that of the text form, and what follows its name; `None` for other types.
fn form(content_type: &[u8]) -> Option<(bool, &[u8])> {
    let text = suffix(content_type, TEXT).map(|suffix| (true, suffix));
    text.or_else(|| Some((false, suffix(content_type, BINARY)?)))
}

/// Returns what follows `name` in a content type: nothing, a format such as `+proto`, or parameters.
fn suffix<'a>(content_type: &'a [u8], name: &str) -> Option<&'a [u8]> {
    let (start, suffix) = content_type.split_at_checked(name.len())?;
    let is_suffix = matches!(suffix, [] | [b'+' | b';' | b' ', ..]) && suffix.is_ascii();
    (is_suffix && start.eq_ignore_ascii_case(name.as_bytes())).then_some(suffix)
}

fn joined(name: &str, suffix: &[u8]) -> Option<HeaderValue> {
    HeaderValue::try_from([name.as_bytes(), suffix].concat()).ok()
}

/// Returns the fields that end a call.
pub(in crate::codec) fn status_trailers(status: u8, message: &str) -> HeaderMap {
    let mut trailers = HeaderMap::with_capacity(2);
    trailers.insert("grpc-status", u16::from(status).into());
    if let Ok(message) = HeaderValue::from_bytes(message.as_bytes()) {
        trailers.insert("grpc-message", message);
    }
    trailers
}

impl TrailerFrame {
    pub(crate) fn new(call: Call) -> Self {
        Self { call, messages: Messages::default() }
    }
}

impl BodyTransform for TrailerFrame {
    fn write(&mut self, chunk: Bytes) -> Result<Bytes, Fault> {
        self.messages.advance(&chunk);
        Ok(chunk)
    }

    fn finish(&mut self, trailers: &mut Option<HeaderMap>) -> Result<Bytes, Fault> {
        const UNKNOWN: u8 = tonic::Code::Unknown as u8;
        // Within a message, the client would take a frame for a part of it.
        if !self.messages.are_whole() {
            return Err(Fault::Upstream("the response ends within a gRPC message".into()));
        }
        // Without this frame, some clients take a stream for one that has ended well.
        let mut trailers =
            trailers.take().unwrap_or_else(|| status_trailers(UNKNOWN, "the backend sent no grpc-status"));
        let frame = GrpcWebCtx::Trailers.response_trailer_filter(&mut trailers);
        Ok(frame.map_err(|error| Fault::Upstream(error.to_string()))?.unwrap_or_default())
    }

    fn trailers_for(&self, fault: &Fault) -> Option<HeaderMap> {
        let fault = self.call.interpret(fault.clone());
        self.messages.are_whole().then(|| status_trailers(fault.grpc_status(), &fault.to_string()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ends_of_messages_are_found_however_the_bytes_arrive() {
        let body = [&b"\0\0\0\0\0"[..], b"\x01\0\0\x01\x00", &[0; 256], b"\0\0\0\0\x02ab"].concat();
        for piece in [1, 2, 3, 5, 7, 133, body.len()] {
            let mut frame =
                TrailerFrame::new(Call { sends_text: false, accepts_text: false, deadline: None });
            let mut passed = 0;
            for chunk in body.chunks(piece) {
                passed += frame.write(Bytes::copy_from_slice(chunk)).expect("any bytes").len();
                assert_eq!(
                    frame.messages.are_whole(),
                    [5, 266, 273].contains(&passed),
                    "{passed} by {piece}"
                );
            }
        }
    }
}
