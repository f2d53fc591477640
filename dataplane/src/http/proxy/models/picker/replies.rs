//! Puts a picker's replies about a request together into its decision. No sockets and no clock.

use std::net::SocketAddr;

use bytes::Bytes;
use http::header::CONTENT_TYPE;
use http::{HeaderMap, StatusCode};

use super::changes::Changes;
use super::messages::body_mutation::Mutation;
use super::messages::processing_response::Response;
use super::messages::{ImmediateResponse, ProcessingResponse};
use crate::codec::local_reply::{LocalReply, TEXT};

/// The size of the parts in which a body is sent, in bytes. Pickers use about the same.
pub(super) const CHUNK: usize = 60 * 1024;

#[derive(Debug)]
pub(super) enum Decision {
    Choice(Choice),
    Refusal(LocalReply),
}

/// How a request goes on.
#[derive(Debug)]
pub(in crate::http::proxy::models) struct Choice {
    pub(in crate::http::proxy::models) endpoints: Vec<SocketAddr>,
    pub(in crate::http::proxy::models) changes: Changes,
    /// `None` if the body stays as it is.
    pub(in crate::http::proxy::models) body: Option<Bytes>,
}

/// The replies so far.
pub(super) struct Replies {
    sent: Bytes,
    has_head: bool,
    changes: Changes,
    /// The bytes of `sent` that plain replies have answered, each of which is about one chunk.
    answered: usize,
    returned: Returned,
}

/// The body that the picker has returned so far. Most pickers return what they got, which takes no copy.
enum Returned {
    /// So many bytes of the body that was sent.
    Same(usize),
    Other(Vec<u8>),
}

impl Replies {
    /// Begins with a request that has this body.
    pub(super) fn new(sent: Bytes) -> Self {
        Self { sent, has_head: false, changes: Changes::default(), answered: 0, returned: Returned::Same(0) }
    }

    /// Takes the next reply, and returns the decision if it is complete. Fails if the reply violates the protocol.
    pub(super) fn take(&mut self, reply: ProcessingResponse) -> Result<Option<Decision>, &'static str> {
        let is_complete = match (reply.response, self.has_head) {
            (Some(Response::ImmediateResponse(response)), _) => return refusal(response).map(Some),
            (Some(Response::RequestHeaders(reply)), false) => {
                self.changes.add(reply.response.unwrap_or_default().header_mutation)?;
                self.has_head = true;
                self.sent.is_empty()
            }
            (Some(Response::RequestBody(reply)), true) => {
                let reply = reply.response.unwrap_or_default();
                self.changes.add(reply.header_mutation)?;
                self.take_body(reply.body_mutation.and_then(|it| it.mutation))
            }
            _ => return Err("it replied out of turn"),
        };
        Ok(is_complete.then(|| {
            let body = match std::mem::replace(&mut self.returned, Returned::Same(0)) {
                Returned::Same(length) => (length < self.sent.len()).then(|| self.sent.slice(..length)),
                Returned::Other(body) => Some(body.into()),
            };
            let changes = std::mem::take(&mut self.changes);
            Decision::Choice(Choice { endpoints: changes.endpoints(), changes, body })
        }))
    }

    /// Adds a part of the body, and returns whether it is the last.
    fn take_body(&mut self, mutation: Option<Mutation>) -> bool {
        let chunk = self.sent.slice(self.answered..self.sent.len().min(self.answered + CHUNK));
        let (part, is_last) = match mutation {
            Some(Mutation::StreamedResponse(part)) => (part.body, Some(part.end_of_stream)),
            Some(Mutation::Body(body)) => (body, None),
            Some(Mutation::ClearBody(true)) => (Bytes::new(), None),
            Some(Mutation::ClearBody(false)) | None => (chunk.clone(), None),
        };
        match &mut self.returned {
            Returned::Same(length) if self.sent[*length..].starts_with(&part) => *length += part.len(),
            Returned::Same(length) => {
                self.returned = Returned::Other([&self.sent[..*length], &part[..]].concat())
            }
            Returned::Other(body) => body.extend_from_slice(&part),
        }
        is_last.unwrap_or_else(|| {
            self.answered += chunk.len();
            self.answered == self.sent.len()
        })
    }
}

fn refusal(response: ImmediateResponse) -> Result<Decision, &'static str> {
    let code = response.status.and_then(|status| u16::try_from(status.code).ok());
    let status =
        code.filter(|code| (200..600).contains(code)).and_then(|code| StatusCode::from_u16(code).ok());
    let status = status.ok_or("its response has no valid status")?;
    // Without a type, a browser could take a body that quotes the request for HTML.
    let (mut changes, mut headers) = (Changes::default(), HeaderMap::from_iter([(CONTENT_TYPE, TEXT)]));
    changes.add(response.headers)?;
    changes.apply_to_response(&mut headers);
    let (body, reason) = (response.body, Some("picker_refused"));
    Ok(Decision::Refusal(LocalReply { headers, body, reason, is_fault: true, ..LocalReply::new(status) }))
}
