//! Where a streamed response comes from. The code that passes it on to the client knows nothing else of backends.

use bytes::Bytes;
use http::HeaderMap;

use crate::backend::upstream::Upstream;
use crate::codec::body::BodyWriter;
use crate::codec::fault::Fault;
use crate::codec::headers::ResponseHead;

/// A response whose final head is there, and whose body is read in chunks.
pub(super) trait ResponseSource: Send {
    /// Returns the head.
    fn head(&self) -> ResponseHead<'_>;

    /// Returns whether all of the response was read.
    fn is_done(&self) -> bool;

    /// Reads the next chunk of the body; `None` at its end. Has to be cancel safe.
    fn read_body(&mut self) -> impl Future<Output = Result<Option<Bytes>, Fault>> + Send;

    /// Adapts the size of the next chunks to how fast the writer sends them.
    fn keep_pace_with(&mut self, _: &BodyWriter) {}

    /// Reads the trailers, after the body.
    fn read_trailers(&mut self) -> impl Future<Output = Result<Option<HeaderMap>, Fault>> + Send;

    /// Returns the lines of the trailers as they were received over HTTP/1, for the case of their names.
    fn received_trailers(&self) -> &[u8];
}

impl ResponseSource for Upstream {
    #[inline]
    fn head(&self) -> ResponseHead<'_> {
        Self::head(self)
    }

    #[inline]
    fn is_done(&self) -> bool {
        Self::is_done(self)
    }

    #[inline]
    fn read_body(&mut self) -> impl Future<Output = Result<Option<Bytes>, Fault>> + Send {
        Self::read_body(self)
    }

    fn keep_pace_with(&mut self, writer: &BodyWriter) {
        Self::keep_pace_with(self, writer);
    }

    #[inline]
    fn read_trailers(&mut self) -> impl Future<Output = Result<Option<HeaderMap>, Fault>> + Send {
        Self::read_trailers(self)
    }

    fn received_trailers(&self) -> &[u8] {
        Self::received_trailers(self)
    }
}
