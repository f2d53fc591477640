//! Makes each response of the API server decodable, so that one undecodable object does not fail a whole list or watch.
//!
//! Kubernetes stores values that our libraries refuse, such as the last day of the year 9999, or 130 levels of nesting. kube
//! decodes a whole page at once, so one of them would fail every list and watch of its kind. This layer works on the bytes, and
//! thereby covers every type and verb, including the responses that kube decodes for itself.

mod check;
mod repair;
mod split;

use std::io::BufRead;

use futures::{FutureExt, StreamExt, TryStreamExt, stream};
use http::header::CONTENT_LENGTH;
use http::{Request, Response};
use http_body_util::{BodyExt, Either, StreamBody};
use hyper::body::{Bytes, Frame};
use kube::Client;
use kube::client::Body;
use tower::service_fn;

use self::repair::repaired;
use super::target::{Target, Verb};

/// Returns a client that sends its requests through `client`, and replaces the values in responses that cannot be decoded.
///
/// An object with such a value in its spec gets an unknown field there, and so fails closed like one of a newer CRD. Elsewhere,
/// the value has no effect. The log names the object in both cases.
pub fn decodable(client: Client) -> Client {
    let namespace = client.default_namespace().to_owned();
    let service = service_fn(move |request: Request<Body>| {
        let (client, target) = (client.clone(), Target::of(request.method(), request.uri()));
        async move {
            let (mut head, body) = client.send(request).await?.into_parts();
            if target.is_text || !head.status.is_success() {
                return Ok(Response::from_parts(head, Either::Left(body)));
            }
            head.headers.remove(CONTENT_LENGTH);
            let body = if target.verb == Verb::Watch {
                let mut events = Events { target, line: Vec::new() };
                // The last event may lack its line end. kube ignores an incomplete one.
                let chunks = body.into_data_stream().chain(stream::iter([Ok(Bytes::from_static(b"\n"))]));
                let frames = chunks.map_ok(move |chunk| Frame::data(events.push(&chunk)));
                Either::Right(StreamBody::new(frames))
            } else {
                let body = body.collect_bytes().await?;
                Either::Left(Body::from(repaired(&body, &target).map_or(body, Bytes::from)))
            };
            Ok::<_, kube::Error>(Response::from_parts(head, body))
        }
        .boxed()
    });
    Client::new(service, namespace)
}

/// The body of a watch, which has one event in each line.
struct Events {
    target: Target,
    /// The start of an event whose line is not complete yet.
    line: Vec<u8>,
}

impl Events {
    /// Returns the events that a chunk completes.
    fn push(&mut self, mut chunk: &[u8]) -> Bytes {
        let mut events = Vec::new();
        while chunk.read_until(b'\n', &mut self.line).is_ok()
            && self.line.pop_if(|last| *last == b'\n').is_some()
        {
            let line = std::mem::take(&mut self.line);
            events.extend(repaired(&line, &self.target).unwrap_or(line));
            events.push(b'\n');
        }
        events.into()
    }
}
