//! The laws of a picker's replies, for any bytes.

use bytes::Bytes;
use http::HeaderMap;
use http::header::{CONTENT_LENGTH, TRANSFER_ENCODING};

use super::replies::{Decision, Replies};
use super::stream::Inbox;

/// Returns what the bytes of a picker decide about a request with this body, if they arrive in pieces of a size.
fn decide(sent: &Bytes, bytes: &[u8], size: usize) -> Result<Option<Decision>, &'static str> {
    let (mut inbox, mut replies) = (Inbox::default(), Replies::new(sent.clone()));
    for piece in bytes.chunks(size) {
        inbox.add(piece, bytes.len())?;
        while let Some(reply) = inbox.next()? {
            if let Some(decision) = replies.take(reply)? {
                return Ok(Some(decision));
            }
        }
    }
    Ok(None)
}

/// The decision does not depend on how the bytes are cut. It has a final status, or a body that is no larger than what was sent in
/// both directions, and it never changes the framing.
pub(crate) fn replies(bytes: &[u8]) {
    let sent = Bytes::from_static(br#"{"model":"a"}"#);
    let [whole, cut] = [bytes.len().max(1), 3].map(|size| decide(&sent, bytes, size));
    assert_eq!(format!("{whole:?}"), format!("{cut:?}"));
    let mut headers = HeaderMap::new();
    match whole {
        Ok(Some(Decision::Choice(choice))) => {
            assert!(choice.body.is_none_or(|body| body != sent && body.len() <= sent.len() + bytes.len()));
            choice.changes.apply_to_response(&mut headers);
        }
        Ok(Some(Decision::Refusal(reply))) => {
            assert!((200..600).contains(&reply.status.as_u16()));
            headers = reply.headers;
        }
        Ok(None) | Err(_) => {}
    }
    assert!(!headers.contains_key(CONTENT_LENGTH) && !headers.contains_key(TRANSFER_ENCODING));
}

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::super::messages::body_mutation::Mutation;
    use super::super::messages::processing_response::Response;
    use super::super::messages::{
        BodyMutation, CommonResponse, HeaderMutation, HeaderValue, HeaderValueOption, HttpBody,
        ProcessingResponse, Reply,
    };
    use super::super::replies::CHUNK;
    use super::*;
    use crate::codec::http2::grpc;

    fn head() -> Bytes {
        let set =
            [("X-Gateway-Destination-Endpoint", "10.0.0.1:80, nonsense,[::1]:81"), ("content-length", "1")];
        let option = |(key, value): (&str, &'static str)| HeaderValueOption {
            header: Some(HeaderValue { key: key.into(), raw_value: value.into(), ..HeaderValue::default() }),
            append: None,
        };
        let mutation = HeaderMutation { set_headers: set.map(option).into(), remove_headers: Vec::new() };
        let response =
            CommonResponse { header_mutation: mutation.encode_to_vec().into(), body_mutation: None };
        encoded(Response::RequestHeaders(Reply { response: Some(response) }))
    }

    fn part(mutation: Option<Mutation>) -> Bytes {
        let response =
            CommonResponse { body_mutation: Some(BodyMutation { mutation }), ..CommonResponse::default() };
        encoded(Response::RequestBody(Reply { response: Some(response) }))
    }

    fn encoded(response: Response) -> Bytes {
        grpc::encode(&ProcessingResponse { response: Some(response) })
    }

    #[test]
    fn streamed_and_plain_replies_give_the_body_that_the_picker_means() {
        let mut random = fastrand::Rng::with_seed(105);
        for _ in 0..200 {
            let length = [random.usize(1..40), CHUNK, random.usize(CHUNK..3 * CHUNK)][random.usize(..3)];
            let sent = Bytes::from_iter(b"abc".iter().copied().cycle().take(length));
            let (mut bytes, mut meant) = (head().to_vec(), Vec::new());
            if random.bool() {
                meant = [&sent[..random.usize(length / 2..=length)], [&b""[..], b"x"][random.usize(..2)]]
                    .concat();
                meant = if random.bool() { sent.to_vec() } else { meant };
                let parts = meant.chunks(random.usize(length / 4 + 1..=length)).map(|it| (it, false));
                for (body, end_of_stream) in parts.chain([(&b""[..], true)]) {
                    let body = HttpBody { body: Bytes::copy_from_slice(body), end_of_stream };
                    bytes.extend(part(Some(Mutation::StreamedResponse(body))));
                }
            } else {
                for chunk in sent.chunks(CHUNK) {
                    let kinds = [
                        (None, chunk),
                        (Some(Mutation::ClearBody(true)), b""),
                        (Some(Mutation::Body("y".into())), b"y"),
                    ];
                    let (mutation, result) = kinds[random.usize(..3)].clone();
                    bytes.extend(part(mutation));
                    meant.extend(result);
                }
            }
            let Ok(Some(Decision::Choice(choice))) = decide(&sent, &bytes, random.usize(1000..9000)) else {
                panic!("no choice");
            };
            assert_eq!(
                Vec::from_iter(choice.endpoints.iter().map(ToString::to_string)),
                ["10.0.0.1:80", "[::1]:81"]
            );
            assert!(choice.body.as_deref() == (meant != sent).then_some(&meant[..]));
            assert!(matches!(decide(&sent, &bytes[..bytes.len() - 1], 5000), Ok(None)));
        }
    }

    #[test]
    fn damaged_replies_break_no_law() {
        let mut random = fastrand::Rng::with_seed(105);
        let last = Mutation::StreamedResponse(HttpBody { body: "{}".into(), end_of_stream: true });
        let messages = [head(), part(None), part(Some(last))];
        for _ in 0..3000 {
            let mut bytes =
                [0, random.usize(..3), random.usize(..3)].map(|place| messages[place].clone()).concat();
            for _ in 0..random.usize(..3) {
                let place = random.usize(..bytes.len());
                bytes[place] = random.u8(..);
            }
            replies(&bytes);
        }
    }
}
