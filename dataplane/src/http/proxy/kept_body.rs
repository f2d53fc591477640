//! What is kept of a request body in memory, within the budget: all of it or its beginning, for a filter, a retry or request
//! buffering.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use futures::FutureExt as _;
use tokio::time::{Instant, sleep};

use super::ingresses::spool::Spool;
use crate::codec::body::{BodyError, BodyWriter, Framing};
use crate::codec::deadlines::Deadlines;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::http::context::ConnectionContext;
use crate::net::{Blocks, Claim, Party, STALL, Step, UNCOUNTED};

/// The part of a body that can be sent again.
pub(super) struct KeptBody {
    context: Arc<ConnectionContext>,
    /// The route whose part of the budget it uses.
    route: Party,
    content: Content,
    /// The blocks that the current attempt has yet to send, the last one first.
    unsent: Vec<Bytes>,
    /// The claim of a body that was read before there was an endpoint, until an endpoint has taken all of it.
    required: Option<Claim>,
    /// The claim of a copy that only a retry needs.
    optional: Option<Claim>,
}

enum Content {
    /// What has been passed on so far.
    Beginning(Vec<u8>),
    /// All of it has been passed on.
    Passed(Vec<Bytes>),
    /// It is being read before there is an endpoint.
    Arriving,
    /// All of it was read before there was an endpoint.
    Whole(Vec<Bytes>),
    /// Its beginning was read before there was an endpoint, and no endpoint has taken it yet.
    Buffered(Vec<Bytes>),
    /// It cannot be sent again.
    Dropped,
}

/// When the memory for a body is claimed.
#[derive(Clone, Copy)]
enum Claiming {
    /// All that it can need, once it has begun.
    AtOnce,
    /// As it arrives.
    InSteps,
    /// As it arrives, while there is room without a wait. Then the rest is not read.
    IfRoom,
}

/// The largest part of a request body that is kept for a retry, in bytes.
const MAX_REPLAY: usize = 64 * 1024;
/// The same for an HTTP/2 endpoint, which may be sent a whole flow-control window before it says that it has not processed the
/// request. That of Go and hyper is 1 MiB, and one more chunk waits behind it.
const MAX_REPLAY_HTTP2: usize = (1024 + 256) * 1024;

impl KeptBody {
    pub(super) fn new(context: &Arc<ConnectionContext>) -> Self {
        let (context, content) = (Arc::clone(context), Content::Beginning(Vec::new()));
        Self { context, route: Party::default(), content, unsent: Vec::new(), required: None, optional: None }
    }

    /// Names the route whose part of the budget it uses, also for what was read before the route was known.
    #[inline]
    pub(super) fn set_route(&mut self, route: Party) {
        self.route = route;
        if let Some(claim) = &self.required {
            claim.move_to(route);
        }
    }

    /// Reads and keeps the whole body, and adds its bytes to `count` as they arrive. Fails if it has more than `limit` bytes, or
    /// the budget has no room for it.
    pub(super) async fn read_whole(
        &mut self,
        downstream: &mut Downstream,
        limit: usize,
        deadlines: &Deadlines,
        count: &mut u64,
    ) -> Result<Bytes, Fault> {
        if announced(downstream).is_some_and(|length| length > limit) {
            return Err(Fault::BodyTooLarge);
        }
        // A second claim could wait for the room that the first one holds.
        let has_begun = matches!(self.content, Content::Buffered(_));
        let claiming = if has_begun { Claiming::InSteps } else { Claiming::AtOnce };
        self.read(downstream, limit, claiming, deadlines, count).await?;
        if self.whole_length().is_none() {
            self.release();
            return Err(Fault::BodyTooLarge);
        }
        self.joined()
    }

    /// Reads and keeps the body until it ends or has more than `size` bytes, and returns all that was read. Adds its bytes to
    /// `count` as they arrive. Fails if others use up the budget.
    pub(super) async fn read_prefix(
        &mut self,
        downstream: &mut Downstream,
        size: usize,
        deadlines: &Deadlines,
        count: &mut u64,
    ) -> Result<Bytes, Fault> {
        self.read(downstream, size, Claiming::InSteps, deadlines, count).await?;
        self.joined()
    }

    /// Reads and keeps the body if it has at most `size` bytes and the budget has room for it now, and returns it if it is whole.
    /// Adds its bytes to `count` as they arrive.
    pub(super) async fn read_if_room(
        &mut self,
        downstream: &mut Downstream,
        size: usize,
        deadlines: &Deadlines,
        count: &mut u64,
    ) -> Result<Option<Bytes>, Fault> {
        if announced(downstream).is_none_or(|length| length <= size) {
            self.read(downstream, size, Claiming::IfRoom, deadlines, count).await?;
        }
        Ok(self.whole().cloned())
    }

    /// Returns what was read before there was an endpoint as one block, which replaces the others. Fails if it was not kept.
    fn joined(&mut self) -> Result<Bytes, Fault> {
        let (Content::Whole(blocks) | Content::Buffered(blocks)) = &mut self.content else {
            return Err(Fault::BufferFull);
        };
        if blocks.len() > 1 {
            *blocks = vec![blocks.concat().into()];
        }
        Ok(blocks.first().cloned().unwrap_or_default())
    }

    /// Reads and keeps the body until it has more than `size` bytes, or more than the whole budget has room for. Adds its bytes to
    /// `count` as they arrive. Returns whether it has ended. Fails if others use up the budget.
    pub(super) async fn read_beginning(
        &mut self,
        downstream: &mut Downstream,
        size: usize,
        deadlines: &Deadlines,
        count: &mut u64,
    ) -> Result<bool, Fault> {
        let size = size.min(self.context.shared.bodies.for_filters().max(UNCOUNTED));
        self.read(downstream, size, Claiming::InSteps, deadlines, count).await?;
        Ok(matches!(self.content, Content::Whole(_)))
    }

    /// Returns a file for a body of at most `limit` bytes, within the budget of the same client and route.
    pub(super) async fn open_spool(&self, limit: usize) -> Option<Spool> {
        Spool::open(&self.context.shared.bodies, self.context.owner(self.route), limit).await
    }

    /// Counts a body that was too large for its request buffer.
    pub(super) fn count_as_streamed(&self) {
        self.context.shared.bodies.streamed.fetch_add(1, Ordering::Relaxed);
    }

    /// Reads until the body ends, which makes it [`Content::Whole`], or has more than `size` bytes, which makes it
    /// [`Content::Buffered`]. The chunk that exceeds the size needs no claim, like the other buffers of a request.
    /// Continues where an earlier call has stopped.
    async fn read(
        &mut self,
        downstream: &mut Downstream,
        size: usize,
        claiming: Claiming,
        deadlines: &Deadlines,
        count: &mut u64,
    ) -> Result<(), Fault> {
        let most = announced(downstream).map_or(size, |length| length.min(size));
        downstream.send_continue().await?;
        let earlier = match &mut self.content {
            Content::Buffered(earlier) if length_of(earlier) > size => return Ok(()),
            Content::Buffered(earlier) => std::mem::take(earlier),
            _ => Vec::new(),
        };
        self.content = Content::Arriving;
        if let Some(claim) = &self.required {
            // It can stall again.
            claim.record_progress();
        }
        let (mut length, mut claimed, mut reported) = (length_of(&earlier), 0, 0);
        let mut body = Blocks::after(earlier);
        let content: fn(Vec<Bytes>) -> Content = loop {
            let Some(chunk) = downstream.read_body().await? else { break Content::Whole };
            deadlines.record_bytes(chunk.len() as u64);
            *count += chunk.len() as u64;
            length += chunk.len();
            if length > size {
                body.push(&chunk);
                break Content::Buffered;
            }
            if length > claimed.max(UNCOUNTED) {
                let size = match claiming {
                    Claiming::AtOnce => most,
                    Claiming::InSteps | Claiming::IfRoom => most.min(length + UNCOUNTED.max(length / 8)),
                };
                match claiming {
                    Claiming::IfRoom if self.try_room(size - claimed, most, deadlines) => {}
                    Claiming::IfRoom => {
                        body.push(&chunk);
                        break Content::Buffered;
                    }
                    _ => self.await_room(claiming, size, most, downstream, deadlines).await?,
                }
                claimed = size;
                if let Claiming::AtOnce = claiming {
                    body.keep_together(most);
                }
                reported = length;
            } else if let Some(claim) = self.required.as_ref().filter(|_| length - reported > UNCOUNTED) {
                claim.record_progress();
                reported = length;
            }
            body.push(&chunk);
        };
        deadlines.record_activity();
        self.content = content(body.finish());
        if let Some(claim) = &self.required {
            claim.record_end();
            claim.shrink(claimed.saturating_sub(length));
        }
        Ok(())
    }

    /// Claims `more` bytes for a body of at `most` so many, if that takes no wait. Returns whether it has.
    fn try_room(&mut self, more: usize, most: usize, deadlines: &Deadlines) -> bool {
        if let Some(claim) = &self.required {
            claim.record_progress();
            return claim.try_grow(more);
        }
        let claiming =
            self.context.shared.bodies.for_buffer(self.context.owner(self.route), None, more, most);
        self.required = claiming.now_or_never().flatten();
        self.required.as_ref().inspect(|claim| deadlines.watch(claim)).is_some()
    }

    /// Waits until the budget has room for `size` bytes of a body of at `most` so many. Meanwhile, flow control stops the client.
    async fn await_room(
        &mut self,
        claiming: Claiming,
        size: usize,
        most: usize,
        downstream: &mut Downstream,
        deadlines: &Deadlines,
    ) -> Result<(), Fault> {
        let (budget, owner, held) =
            (&self.context.shared.bodies, self.context.owner(self.route), self.required.take());
        let room = async {
            match claiming {
                Claiming::AtOnce => budget.for_filter(owner, size).await,
                Claiming::InSteps | Claiming::IfRoom => budget.for_buffer(owner, held, size, most).await,
            }
        };
        // The client is not idle: it is the gateway that does not read.
        deadlines.pause(Instant::now() + budget.longest_wait());
        let claim = tokio::select! {
            biased;
            room = room => room,
            () = downstream.abandoned() => return Err(Fault::ClientGone),
        };
        deadlines.pause(Instant::now());
        deadlines.watch(self.required.insert(claim.ok_or(Fault::BufferFull)?));
        Ok(())
    }

    /// Records that the endpoint has taken all that was read so far, so that only a retry still needs it. A client that pauses
    /// then keeps no other request waiting for room.
    #[inline]
    pub(super) fn taken(&mut self, is_http2: bool) {
        self.required = None;
        if let Content::Buffered(buffered) = &mut self.content {
            let buffered = std::mem::take(buffered);
            self.content = Content::Beginning(Vec::new());
            buffered.iter().for_each(|block| self.append(block, is_http2));
        }
    }

    /// Keeps a chunk that is passed on. Gives up the copy if it grows beyond the limit for the endpoint's protocol, or the budget
    /// has no room for it.
    pub(super) fn append(&mut self, chunk: &[u8], is_http2: bool) {
        let Content::Beginning(copy) = &mut self.content else { return };
        let (length, max) = (copy.len() + chunk.len(), if is_http2 { MAX_REPLAY_HTTP2 } else { MAX_REPLAY });
        if length > max {
            return self.drop_copy();
        }
        if length > UNCOUNTED && (self.optional.is_none() || length > copy.capacity()) {
            let size = length.next_power_of_two().clamp(MAX_REPLAY, max);
            // The old claim is returned first, so that its room counts for the new one.
            self.optional = None;
            self.optional = self.context.shared.bodies.for_retry(self.context.owner(self.route), size);
            if self.optional.is_none() {
                return self.drop_copy();
            }
            copy.reserve_exact(size - copy.len());
        }
        copy.extend_from_slice(chunk);
    }

    /// Does the same for the last chunk of a body, whose buffer the request holds anyway. If that chunk is the bulk of the body,
    /// it is shared instead of copied.
    pub(super) fn append_last(&mut self, chunk: &Bytes, is_http2: bool) {
        let Content::Beginning(copy) = &mut self.content else { return };
        if self.optional.is_some() || chunk.len() <= UNCOUNTED || copy.len() + chunk.len() > MAX_REPLAY {
            return self.append(chunk, is_http2);
        }
        self.optional = self.context.shared.bodies.for_retry(self.context.owner(self.route), MAX_REPLAY);
        if self.optional.is_none() {
            return self.drop_copy();
        }
        self.content = Content::Passed(vec![std::mem::take(copy).into(), chunk.clone()]);
    }

    /// Records that an endpoint has taken all of the body. From here on, only a retry needs it, so that a backend that takes
    /// minutes to respond keeps no other request waiting for room.
    pub(super) fn sent(&mut self) {
        if self.required.take().is_some()
            && let Content::Whole(body) | Content::Buffered(body) = &self.content
        {
            self.optional =
                self.context.shared.bodies.for_retry(self.context.owner(self.route), length_of(body));
            if self.optional.is_none() {
                self.drop_copy();
            }
        } else if let Content::Dropped = self.content {
            self.optional = None;
        }
    }

    /// Gives up what a retry would need. A body that is still being sent keeps its claim.
    pub(super) fn drop_copy(&mut self) {
        self.content = Content::Dropped;
        if self.unsent.is_empty() {
            self.optional = None;
        }
    }

    /// Frees the body and its claims.
    pub(super) fn release(&mut self) {
        self.unsent.clear();
        self.drop_copy();
        self.required = None;
    }

    /// Returns all that was read so far; `None` if it was not kept.
    pub(super) fn replay(&self) -> Option<Vec<Bytes>> {
        match &self.content {
            Content::Beginning(copy) if copy.is_empty() => Some(Vec::new()),
            Content::Beginning(copy) => Some(vec![Bytes::copy_from_slice(copy)]),
            Content::Passed(body) | Content::Whole(body) | Content::Buffered(body) => Some(body.clone()),
            Content::Arriving | Content::Dropped => None,
        }
    }

    /// Begins an attempt, which has to send all that was read so far.
    pub(super) fn rewind(&mut self) {
        self.unsent = self.replay().unwrap_or_default();
        self.unsent.reverse();
    }

    /// Returns whether the current attempt has more blocks to send.
    pub(super) fn has_unsent(&self) -> bool {
        !self.unsent.is_empty()
    }

    /// Gives the next block to a writer that is flushed. Ends the body after the last one if all of it `is_read`.
    pub(super) fn write_next(&mut self, writer: &mut BodyWriter, is_read: bool) -> Result<(), BodyError> {
        if let Some(block) = self.unsent.pop() {
            writer.write(block)?;
        }
        if is_read && self.unsent.is_empty() { writer.finish(None) } else { Ok(()) }
    }

    /// Returns the length of the body in bytes, if all of it was read before there was an endpoint.
    pub(super) fn whole_length(&self) -> Option<usize> {
        match &self.content {
            Content::Whole(body) => Some(length_of(body)),
            _ => None,
        }
    }

    /// Returns the body if all of it was read before there was an endpoint. It may be replaced by one of about its size.
    pub(super) fn whole(&mut self) -> Option<&mut Bytes> {
        let Content::Whole(blocks) = &mut self.content else { return None };
        if blocks.len() != 1 {
            *blocks = vec![blocks.concat().into()];
        }
        blocks.first_mut()
    }

    /// Returns whether [`Self::replay`] has anything to return.
    pub(super) fn is_replayable(&self) -> bool {
        !matches!(self.content, Content::Arriving | Content::Dropped)
    }

    /// Returns whether the body is being read before there is an endpoint.
    pub(super) fn is_arriving(&self) -> bool {
        matches!(self.content, Content::Arriving)
    }

    /// Resolves when a body that waits for its endpoint has stood still for [`STALL`] while other requests are refused for lack of
    /// memory. It then fills socket buffers and a flow-control window.
    pub(super) async fn evicted(&self) -> Fault {
        loop {
            sleep(STALL).await;
            if self.context.shared.overload.stops(Step::Requests) {
                return Fault::Overload;
            }
        }
    }
}

fn length_of(blocks: &[Bytes]) -> usize {
    blocks.iter().map(Bytes::len).sum()
}

/// Returns the length that the request announces for its body, if it does.
fn announced(downstream: &Downstream) -> Option<usize> {
    match downstream.framing() {
        Framing::Length(length) => Some(usize::try_from(length).unwrap_or(usize::MAX)),
        _ => None,
    }
}
