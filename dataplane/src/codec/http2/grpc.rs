//! The bodies of the gRPC calls that the gateway makes itself.

use bytes::{BufMut as _, Bytes, BytesMut};
use http::{HeaderMap, StatusCode};
use prost::Message;

use crate::telemetry::grpc::status_name;

/// Why a response has no message.
#[derive(Debug, thiserror::Error)]
pub(crate) enum CallError {
    #[error("the gRPC status is {0}")]
    Status(&'static str),
    #[error("the response has HTTP status {0} and no grpc-status")]
    NoStatus(StatusCode),
    #[error("the response is not a single gRPC message")]
    Framing,
    #[error("{0}")]
    Message(prost::DecodeError),
}

/// The length of what precedes a message: a flag for compression, and the size in four bytes.
pub(crate) const PREFIX: usize = 5;

/// Returns the body of a request with this message, which has to be smaller than 4 GiB.
pub(crate) fn encode(message: &impl Message) -> Bytes {
    let length = message.encoded_len();
    let mut body = BytesMut::with_capacity(PREFIX + length);
    body.put_u8(0);
    body.put_u32(u32::try_from(length).expect("heads and bodies are limited"));
    message.encode(&mut body).expect("the buffer grows");
    body.freeze()
}

/// Returns the message in the response to a call. Fails unless the call has succeeded with exactly one.
pub(crate) fn decode<M: Message + Default>(
    status: StatusCode,
    headers: &HeaderMap,
    body: &[u8],
    trailers: Option<&HeaderMap>,
) -> Result<M, CallError> {
    match trailers.and_then(|trailers| trailers.get("grpc-status")).or_else(|| headers.get("grpc-status")) {
        Some(code) if code == "0" => {}
        Some(code) => {
            return Err(CallError::Status(status_name(
                code.to_str().ok().and_then(|code| code.parse().ok()),
            )));
        }
        None => return Err(CallError::NoStatus(status)),
    }
    let message = body.get(PREFIX..).filter(|message| {
        let length = u32::try_from(message.len()).unwrap_or(u32::MAX).to_be_bytes();
        // The request allows no compression.
        body[0] == 0 && body[1..PREFIX] == length
    });
    M::decode(message.ok_or(CallError::Framing)?).map_err(CallError::Message)
}
