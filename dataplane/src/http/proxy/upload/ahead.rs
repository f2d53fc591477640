//! Reads a request body before there is an endpoint, for whatever decides by it or changes it. Every attempt then sends what is kept.

use bytes::Bytes;

use super::Upload;
use crate::codec::body::Framing;
use crate::codec::deadlines::Deadlines;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::filters::traffic::BufferSize;
use crate::http::proxy::ingresses::spool::{MAX_UNSPOOLED, Spool};

impl Upload {
    /// Reads the body before there is an endpoint, until it ends or has more than these `bytes`. The rest is streamed later. A body
    /// that has ended gets a known length. With `spools`, every body gets one, and a large one waits in a file. Fails if it exceeds
    /// the limit, or the budget for bodies has no room for it.
    pub(in crate::http::proxy) async fn buffer(
        &mut self,
        downstream: &mut Downstream,
        BufferSize { bytes, promises_length }: BufferSize,
        spools: bool,
        deadlines: &Deadlines,
    ) -> Result<(), Fault> {
        let spools = spools && downstream.framing() == Framing::Chunked;
        if spools {
            self.read_beginning(downstream, bytes.min(MAX_UNSPOOLED), deadlines).await?;
            // Without a folder for the file, memory may still be enough.
            if let Some(kept) = self.kept.as_ref().filter(|_| !self.is_read)
                && let Some(spool) = kept.open_spool(self.within_limit(usize::MAX)).await
            {
                return self.read_into(spool, downstream, deadlines).await;
            }
        }
        self.read_beginning(downstream, bytes, deadlines).await?;
        if let Some(kept) = self.kept.as_ref().filter(|_| !self.is_read) {
            if promises_length || spools {
                return Err(Fault::BufferFull);
            }
            kept.count_as_streamed();
        }
        Ok(())
    }

    /// Reads the body into memory until it ends or has more than these `bytes`. A body that has ended gets a known length.
    async fn read_beginning(
        &mut self,
        downstream: &mut Downstream,
        bytes: usize,
        deadlines: &Deadlines,
    ) -> Result<(), Fault> {
        let size = self.within_limit(bytes);
        let Some(kept) = &mut self.kept else { return Ok(()) };
        if !self.is_read {
            deadlines.set_awaits_sender(true);
            self.is_read = kept.read_beginning(downstream, size, deadlines, &mut self.bytes).await?;
            deadlines.set_awaits_sender(false);
        }
        if let Some(length) = kept.whole_length() {
            downstream.set_length(length as u64);
        }
        self.check_limit(downstream)
    }

    /// Moves the beginning of the body from memory to a file, reads the rest into that, and gives the body its length.
    async fn read_into(
        &mut self,
        spool: Spool,
        downstream: &mut Downstream,
        deadlines: &Deadlines,
    ) -> Result<(), Fault> {
        let Some(kept) = &mut self.kept else { return Ok(()) };
        let spool = self.spool.insert(Box::new(spool));
        for block in kept.replay().ok_or(Fault::BufferFull)? {
            spool.append(&block, downstream, deadlines).await?;
        }
        kept.release();
        deadlines.set_awaits_sender(true);
        while let Some(chunk) = downstream.read_body().await? {
            deadlines.record_bytes(chunk.len() as u64);
            self.bytes += chunk.len() as u64;
            self.limit.as_ref().map_or(Ok(()), |limit| limit.check(self.bytes))?;
            spool.append(&chunk, downstream, deadlines).await?;
        }
        deadlines.set_awaits_sender(false);
        deadlines.record_activity();
        spool.finish().await?;
        self.is_read = true;
        downstream.set_length(self.bytes);
        Ok(())
    }

    /// Reads and returns the whole body before there is an endpoint, for a filter that decides by it. Every endpoint that is
    /// tried gets it later. Rejects a body of more than `limit` bytes, unless it was read for another filter before, and
    /// one that the budget for bodies has no room for.
    pub(in crate::http::proxy) async fn read_ahead(
        &mut self,
        downstream: &mut Downstream,
        limit: usize,
        deadlines: &Deadlines,
    ) -> Result<Bytes, Fault> {
        let limit = self.within_limit(limit);
        let Some(kept) = &mut self.kept else { return Ok(Bytes::new()) };
        if self.is_read {
            return kept.whole().cloned().ok_or(Fault::BufferFull);
        }
        deadlines.set_awaits_sender(true);
        let body = kept.read_whole(downstream, limit, deadlines, &mut self.bytes).await?;
        deadlines.set_awaits_sender(false);
        self.is_read = true;
        Ok(body)
    }

    /// Reads the body before there is an endpoint, until it ends or has more than `size` bytes, and returns all that was read. The
    /// rest is streamed later. Fails if it exceeds the limit, or the budget for bodies has no room for it.
    pub(in crate::http::proxy) async fn read_prefix(
        &mut self,
        downstream: &mut Downstream,
        size: usize,
        deadlines: &Deadlines,
    ) -> Result<Bytes, Fault> {
        self.check_limit(downstream)?;
        let Some(kept) = &mut self.kept else { return Ok(Bytes::new()) };
        if self.is_read {
            return kept.whole().cloned().ok_or(Fault::BufferFull);
        }
        deadlines.set_awaits_sender(true);
        let body = kept.read_prefix(downstream, size, deadlines, &mut self.bytes).await?;
        deadlines.set_awaits_sender(false);
        self.is_read = kept.whole_length().is_some();
        Ok(body)
    }

    /// Does what [`Self::read_ahead`] does, but claims memory only as the body arrives, for a `limit` far above the usual size. A body
    /// that exceeds it can still be streamed.
    pub(in crate::http::proxy) async fn read_whole(
        &mut self,
        downstream: &mut Downstream,
        limit: usize,
        deadlines: &Deadlines,
    ) -> Result<Bytes, Fault> {
        if matches!(self.framing(downstream), Framing::Length(length) if length > limit as u64) {
            return Err(Fault::BodyTooLarge);
        }
        let body = self.read_prefix(downstream, self.within_limit(limit), deadlines).await?;
        if self.is_read { Ok(body) } else { Err(Fault::BodyTooLarge) }
    }

    /// Reads and returns the whole body if it has at most `size` bytes, and the budget has room for it now. Any other is streamed.
    pub(in crate::http::proxy) async fn read_if_room(
        &mut self,
        downstream: &mut Downstream,
        size: usize,
        deadlines: &Deadlines,
    ) -> Result<Option<Bytes>, Fault> {
        let size = self.within_limit(size);
        let Some(kept) = &mut self.kept else { return Ok(None) };
        if self.is_read {
            return Ok(kept.whole().cloned());
        }
        deadlines.set_awaits_sender(true);
        let body = kept.read_if_room(downstream, size, deadlines, &mut self.bytes).await?;
        deadlines.set_awaits_sender(false);
        self.is_read = body.is_some();
        self.check_limit(downstream).map(|()| body)
    }

    /// Gives endpoints and mirrors another body in place of one that was read ahead.
    pub(in crate::http::proxy) fn replace(&mut self, body: Bytes, downstream: &mut Downstream) {
        if let Some(kept) = self.body_read_ahead() {
            downstream.set_length(body.len() as u64);
            *kept = body;
        }
    }

    /// Returns all of the body if it was read ahead. Endpoints and mirrors get what the caller leaves there.
    pub(in crate::http::proxy) fn body_read_ahead(&mut self) -> Option<&mut Bytes> {
        self.kept.as_mut()?.whole()
    }
}
