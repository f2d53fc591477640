//! Keeps a large request body in a file, so that its backend gets its length.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::{FileExt as _, OpenOptionsExt as _};
use std::sync::Arc;

use bytes::Bytes;
use tokio::runtime::Handle;
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::Instant;

use crate::codec::deadlines::Deadlines;
use crate::codec::downstream::Downstream;
use crate::codec::fault::Fault;
use crate::net::{BodyBudget, Claim, LogLimits, Owner, UNCOUNTED, Volume};

/// The largest body that stays in memory although it could be spooled, in bytes. It is the default of `proxy-body-size`.
pub(in crate::http::proxy) const MAX_UNSPOOLED: usize = 1024 * 1024;
/// How many bytes are written or read at once.
const BLOCK: usize = 128 * 1024;
/// The least bytes by which a claim grows.
const STEP: usize = 1024 * 1024;
/// The variable in which the operator passes the `ephemeral-storage` limit of a pod, in bytes.
const STORAGE_LIMIT: &str = "POSTERN_STORAGE_LIMIT";

/// A body in a file without a name, which not even a crash leaves behind. Sizes are in bytes.
pub(in crate::http::proxy) struct Spool {
    file: Arc<File>,
    budget: Arc<BodyBudget>,
    owner: Owner,
    /// The size of the largest body that it takes.
    most: usize,
    claim: Option<Claim>,
    claimed: usize,
    /// The size of the body so far, with the `unwritten` end.
    length: usize,
    unwritten: Vec<u8>,
    /// How much the current attempt has been given.
    given: usize,
    /// The read of its next block, which outlasts a cancelled call.
    reading: Option<JoinHandle<io::Result<Vec<u8>>>>,
}

impl Spool {
    /// Creates an empty one in the folder for temporary files, for a body of at most `limit` bytes. Logs why if that fails.
    pub(in crate::http::proxy) async fn open(
        budget: &Arc<BodyBudget>,
        owner: Owner,
        limit: usize,
    ) -> Option<Self> {
        let (file, volume) = finished(&mut spawn_blocking(create)).await.ok()?;
        let largest = budget.fit_spool_to(volume);
        if largest <= MAX_UNSPOOLED {
            refuse("the volume has too little free space", None);
            return None;
        }
        Some(Self {
            file: Arc::new(file),
            budget: Arc::clone(budget),
            owner,
            most: largest.min(limit),
            claim: None,
            claimed: 0,
            length: 0,
            unwritten: Vec::new(),
            given: 0,
            reading: None,
        })
    }

    /// Appends a chunk, and waits for room if necessary. Fails if there is none, or the file cannot be written.
    pub(in crate::http::proxy) async fn append(
        &mut self,
        chunk: &[u8],
        downstream: &mut Downstream,
        deadlines: &Deadlines,
    ) -> Result<(), Fault> {
        let length = self.length + chunk.len();
        if length > self.claimed {
            self.claim_for(length, downstream, deadlines).await?;
        } else if let Some(claim) =
            self.claim.as_ref().filter(|_| length / UNCOUNTED > self.length / UNCOUNTED)
        {
            claim.record_progress();
        }
        self.length = length;
        self.unwritten.extend_from_slice(chunk);
        if self.unwritten.len() >= BLOCK { self.write().await } else { Ok(()) }
    }

    /// Ends the body. Fails if the file cannot be written.
    pub(in crate::http::proxy) async fn finish(&mut self) -> Result<(), Fault> {
        if let Some(claim) = &self.claim {
            claim.record_end();
            claim.shrink(self.claimed - self.length);
        }
        self.write().await
    }

    /// Waits until the volume has room for a body of `length` bytes. Meanwhile, flow control stops the client.
    async fn claim_for(
        &mut self,
        length: usize,
        downstream: &mut Downstream,
        deadlines: &Deadlines,
    ) -> Result<(), Fault> {
        if length > self.most {
            return Err(refuse("it is too large for the volume", None));
        }
        let size = self.most.min(length + STEP.max(length / 8));
        // The client is not idle: it is the gateway that does not read.
        deadlines.pause(Instant::now() + self.budget.longest_wait());
        let claim = tokio::select! {
            biased;
            claim = self.budget.for_spool(self.owner, self.claim.take(), size, self.most) => claim,
            () = downstream.abandoned() => return Err(Fault::ClientGone),
        };
        deadlines.pause(Instant::now());
        deadlines
            .watch(self.claim.insert(claim.ok_or_else(|| refuse("other bodies fill the volume", None))?));
        self.claimed = size;
        Ok(())
    }

    async fn write(&mut self) -> Result<(), Fault> {
        let (file, block) = (Arc::clone(&self.file), std::mem::take(&mut self.unwritten));
        let offset = (self.length - block.len()) as u64;
        finished(&mut spawn_blocking(move || file.write_all_at(&block, offset))).await
    }

    /// Begins an attempt. Returns whether an earlier one has been given a part of the body.
    pub(in crate::http::proxy) fn rewind(&mut self) -> bool {
        self.reading = None;
        std::mem::take(&mut self.given) > 0
    }

    /// Returns whether the current attempt has been given all of the body.
    pub(in crate::http::proxy) fn is_at_end(&self) -> bool {
        self.given == self.length
    }

    /// Returns the next block for the current attempt. Cancel safe. Fails if the file cannot be read.
    pub(in crate::http::proxy) async fn next_block(&mut self) -> Result<Bytes, Fault> {
        let reading = self.reading.get_or_insert_with(|| {
            let (file, offset) = (Arc::clone(&self.file), self.given as u64);
            let mut block = vec![0; BLOCK.min(self.length - self.given)];
            spawn_blocking(move || file.read_exact_at(&mut block, offset).map(|()| block))
        });
        let block = finished(reading).await;
        self.reading = None;
        let block = block?;
        self.given += block.len();
        Ok(block.into())
    }
}

impl Drop for Spool {
    /// Freeing the blocks of a large file would hold up all requests of a worker.
    fn drop(&mut self) {
        if let Ok(runtime) = Handle::try_current() {
            let file = Arc::clone(&self.file);
            runtime.spawn_blocking(move || file.set_len(0));
        }
    }
}

/// Returns a new file, and its volume.
fn create() -> io::Result<(File, Volume)> {
    let path = std::env::temp_dir().join(format!("postern-body-{:032x}", fastrand::u128(..)));
    let file = File::options().read(true).write(true).create_new(true).mode(0o600).open(&path)?;
    fs::remove_file(&path)?;
    let system = rustix::fs::fstatvfs(&file)?;
    let [size, free] =
        [system.f_blocks, system.f_bavail].map(|blocks| blocks.saturating_mul(system.f_frsize));
    let limit = std::env::var(STORAGE_LIMIT).ok().and_then(|bytes| bytes.parse().ok());
    Ok((file, Volume { size, free, limit }))
}

async fn finished<T>(task: &mut JoinHandle<io::Result<T>>) -> Result<T, Fault> {
    let outcome = task.await.unwrap_or_else(|error| Err(io::Error::other(error)));
    outcome.map_err(|error| {
        refuse("the folder for temporary files (TMPDIR, or /tmp) cannot be used", Some(&error))
    })
}

/// Logs that a body has lost its room to others, and returns the fault for that.
pub(in crate::http::proxy) fn displaced() -> Fault {
    refuse("other bodies need its room on the volume", None)
}

/// Logs why a body cannot be spooled, and returns the fault for that.
fn refuse(cause: &'static str, error: Option<&io::Error>) -> Fault {
    static LOGGED: LogLimits = LogLimits::new();
    if LOGGED.permits(cause) {
        tracing::warn!(
            cause,
            error = error.map(tracing::field::display),
            "cannot spool a request body: if its backend reads chunked bodies, set `proxy-request-buffering` to `off`"
        );
    }
    Fault::BufferFull
}
