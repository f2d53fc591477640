//! What counts against the client of an HTTP/2 connection: rapid resets, and malformed or oversized heads. HTTP/3 has the same
//! limits.
//!
//! The streams that are not served get their log lines here.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use h2::Reason;
use http::StatusCode;
use tokio::task::{JoinError, JoinSet};

use crate::codec::fault::Fault;
use crate::codec::http2::body::OpenBodies;
use crate::codec::http2::downstream::Http2Downstream;
use crate::codec::http2::frame_limit::ClientFrames;
use crate::codec::http2::server::max_resets;
use crate::codec::refused;
use crate::http::context::ConnectionContext;
use crate::http::proxy::{Ended, report_unserved};
use crate::net::AbuseLimit;
use crate::settings::Limits;

/// Malformed requests that a connection survives. Valid requests in between do not reset the count.
pub(super) const MAX_MALFORMED: u32 = 32;
/// A client has [`max_resets`] rapid resets (CVE-2023-44487): each costs a backend a request. Streams that end orderly make up for
/// others, and each second for this many. A client that cancels every second request, or a hundred at once and then some more, is
/// fine.
const RESETS_PER_SECOND: u32 = 10;
/// The age up to which the reset of a stream without a response is rapid. The limit on streams bounds the rate of later ones.
const RAPID: Duration = Duration::from_secs(1);

/// How a stream has ended.
pub(super) enum StreamEnd {
    /// With its response, or by a fault that is not the client's.
    Orderly,
    /// The client has waited before it reset the stream. Watches, event streams and calls with a deadline end this way.
    Cancelled,
    RapidReset,
}

/// A limit that the client has reached.
#[derive(Clone, Copy)]
pub(super) enum Excess {
    Malformed,
    Resets,
}

/// The counts of one connection.
pub(super) struct Conduct<'a> {
    context: &'a ConnectionContext,
    frames: &'a ClientFrames,
    /// The streams that h2 has passed on, and the others that were reported.
    known: u32,
    malformed: u32,
    resets: AbuseLimit,
    /// Whether the client has used up its resets, and gets no further stream.
    is_dismissed: bool,
    /// What the loop of the connection has yet to react to.
    pub(super) excess: Option<Excess>,
}

/// Returns the limit on the rapid resets of a new connection.
pub(super) fn reset_limit(limits: &Limits) -> AbuseLimit {
    AbuseLimit::new(max_resets(limits), RESETS_PER_SECOND)
}

impl StreamEnd {
    /// Returns whether it counts as a rapid reset, on a connection that has so many other `tasks`.
    pub(super) fn is_abuse(&self, tasks: usize, limits: &Limits) -> bool {
        match self {
            Self::Orderly => false,
            // With more tasks than that, the streams were reset long before their tasks noticed.
            Self::Cancelled => tasks / 2 > limits.streams as usize,
            Self::RapidReset => true,
        }
    }

    /// Judges a request. `is_answered` says that its response had begun.
    #[inline]
    pub(super) fn of(ended: &Ended, is_answered: bool) -> Self {
        match ended.is_abandoned {
            false => Self::Orderly,
            true if is_answered || ended.at - ended.began >= RAPID => Self::Cancelled,
            true => Self::RapidReset,
        }
    }
}

impl<'a> Conduct<'a> {
    pub(super) fn new(context: &'a ConnectionContext, frames: &'a ClientFrames) -> Self {
        let resets = reset_limit(context.limits());
        Self { context, frames, known: 0, malformed: 0, resets, is_dismissed: false, excess: None }
    }

    /// Returns a new stream, unless it is reset already or has to be refused. `is_late` says that the client has ignored GOAWAY.
    #[inline]
    pub(super) fn admit(
        &mut self,
        (mut request, mut response): (http::Request<h2::RecvStream>, h2::server::SendResponse<Bytes>),
        bodies: &Arc<OpenBodies>,
        is_late: bool,
    ) -> Option<Box<Http2Downstream>> {
        self.known += 1;
        self.frames.paths.restore(&mut request);
        if is_late || self.is_dismissed {
            response.send_reset(Reason::REFUSED_STREAM);
            report_unserved(self.context, Some((request.method(), request.uri())), 0, Fault::StreamRefused);
            return None;
        }
        let head_limit = self.context.limits().head_bytes;
        let mut stream = Box::new(Http2Downstream::accept(request, response, bodies, head_limit));
        if self.frames.has_resets() && stream.is_reset() {
            // No backend has to hear of it.
            self.count_reset();
            report_unserved(
                self.context,
                Some((&stream.request.method, &stream.request.uri)),
                0,
                Fault::ClientGone,
            );
            return None;
        }
        // A refused head does not make up for its frames.
        match refused::fault(&stream.request) {
            None => self.frames.record_request(),
            Some(Fault::HeadTooLarge) => _ = self.frames.take_oversized_head(),
            Some(_) => {
                self.malformed += 1;
                self.excess = (self.malformed == MAX_MALFORMED).then_some(Excess::Malformed);
            }
        }
        Some(stream)
    }

    /// Counts all streams that have ended, not only the `first`, since each turn of the loop polls the whole connection.
    #[inline]
    pub(super) fn reap(&mut self, first: Result<StreamEnd, JoinError>, streams: &mut JoinSet<StreamEnd>) {
        let mut next = Some(first);
        while let Some(ended) = next {
            match ended {
                Ok(StreamEnd::Orderly) | Err(_) => self.resets.earn(1),
                Ok(end) if end.is_abuse(streams.len(), self.context.limits()) => self.count_reset(),
                Ok(_) => {}
            }
            next = streams.try_join_next();
        }
    }

    /// Reports the streams that h2 has refused by itself. It must have no stream ready to be accepted.
    #[inline]
    pub(super) fn report_refused(&mut self) {
        while self.known < self.frames.opened.judged() {
            self.report_unknown(StatusCode::REQUEST_HEADER_FIELDS_TOO_LARGE.as_u16());
        }
    }

    /// Reports one stream that h2 has not passed on. The status is for a head that was too large.
    #[cold]
    fn report_unknown(&mut self, status: u16) {
        self.known += 1;
        match self.frames.take_oversized_head() {
            true => report_unserved(self.context, None, status, Fault::HeadTooLarge),
            false => report_unserved(self.context, None, 0, Fault::StreamRefused),
        }
    }

    fn count_reset(&mut self) {
        if !self.is_dismissed && self.resets.spend(1) {
            (self.is_dismissed, self.excess) = (true, Some(Excess::Resets));
        }
    }

    /// Reports a connection that h2 has closed for one of its own limits. Its error does not say which, so the frames have to.
    #[cold]
    pub(super) fn report_failure(&self, error: &h2::Error) {
        let reason = match error.reason().filter(|_| error.is_library()) {
            Some(Reason::ENHANCE_YOUR_CALM | Reason::COMPRESSION_ERROR)
                if self.frames.has_oversized_head() =>
            {
                "head_too_large"
            }
            Some(Reason::ENHANCE_YOUR_CALM) if self.frames.has_resets() => "resets",
            Some(Reason::ENHANCE_YOUR_CALM) => "malformed",
            _ => return,
        };
        self.context.refused(reason);
    }
}

impl Drop for Conduct<'_> {
    /// Reports the streams that end with the connection before they were accepted.
    fn drop(&mut self) {
        let (context, all) = (self.context, self.frames.opened.all());
        if self.known < all {
            context.shared.report_aborted(|| {
                self.report_refused();
                (self.known..all).for_each(|_| self.report_unknown(0));
            });
        }
    }
}
