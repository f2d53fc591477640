//! Large bodies that pass between two cleartext HTTP/1 connections without being read.
//!
//! Each step splices if it can, and otherwise reads a chunk as usual. So only an ordinary read ever waits, or finds the end.

use std::future::poll_fn;
use std::pin::pin;
use std::task::{Context, Poll};

use bytes::Bytes;

use super::body_limit::BodyLimit;
use super::exchange::{ResponseProgress, flush_to_client, poll_chunk, write_chunk};
use super::source::ResponseSource;
use crate::codec::body::{BodyWriter, Framing};
use crate::codec::deadlines::Deadlines;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;

/// The largest body that is always copied, in bytes. It takes a single write, which costs less than splicing.
pub(super) const MAX_COPIED: u64 = 64 * 1024;

/// Returns whether the body of a response is worth splicing, and can be.
#[inline]
pub(super) fn suits_response(source: &mut impl ResponseSource, writer: &BodyWriter) -> bool {
    source.raw_body().is_some_and(|body| body.left() > MAX_COPIED && body.can_splice(writer))
}

/// Passes on all of such a body. Fails if the endpoint breaks it off, or the client leaves.
pub(super) async fn pass_response(
    source: &mut impl ResponseSource,
    writer: &mut BodyWriter,
    deadlines: &Deadlines,
    progress: &mut ResponseProgress,
) -> Result<(), Fault> {
    while !source.is_done() {
        let chunk = poll_fn(|cx| match source.raw_body().map_or(Ok(0), |body| body.splice(writer, cx)) {
            Ok(0) => poll_chunk(pin!(source.read_body()), writer, cx),
            Ok(count) => {
                progress.bytes += count as u64;
                Poll::Ready(Ok(None))
            }
            Err(error) => Poll::Ready(Err(Fault::Upstream(error.to_string()))),
        })
        .await?;
        deadlines.record_activity();
        if let Some(chunk) = chunk {
            write_chunk(writer, chunk, progress)?;
            // Nothing can be spliced while bytes wait before it.
            flush_to_client(writer, deadlines).await?;
            deadlines.record_activity();
        }
    }
    Ok(())
}

/// Returns whether the rest of a request body can be spliced, provided that nothing keeps a copy of it.
pub(super) fn suits_upload(
    downstream: &mut Downstream,
    writer: &BodyWriter,
    limit: Option<&BodyLimit>,
) -> bool {
    let Framing::Length(length) = downstream.framing() else { return false };
    limit.is_none_or(|limit| limit.admits_unseen(length))
        && downstream.raw_body().is_some_and(|body| body.can_splice(writer))
}

/// Polls for the next chunk of such a body. If bytes were spliced instead, the chunk is empty, and `passed` has their number.
pub(super) fn poll_upload(
    downstream: &mut Downstream,
    writer: &mut BodyWriter,
    passed: &mut usize,
    cx: &mut Context<'_>,
) -> Poll<Result<Option<Bytes>, Fault>> {
    match downstream.raw_body().map_or(Ok(0), |body| body.splice(writer, cx)) {
        Ok(0) => pin!(downstream.read_body()).poll(cx),
        Ok(count) => {
            *passed = count;
            Poll::Ready(Ok(Some(Bytes::new())))
        }
        Err(_) => Poll::Ready(Err(Fault::ClientGone)),
    }
}
