//! Senders on this machine that use `sendfile`, and overwrite the file once their bytes have arrived.
#![cfg(target_os = "linux")]

use std::fs::File;
use std::os::unix::fs::FileExt as _;

use postern_dataplane_support::within;
use rustix::fs::{MemfdFlags, memfd_create, sendfile};
use tokio::io::{AsyncReadExt as _, Interest};

use super::{KIB, KINDS, SPLICED, Site, Transfer};

/// Is worth splicing, and fits into the socket of a receiver that does not read.
const PIECE: usize = 48 * KIB;
const PIECES: usize = 32;

/// Returns how many bytes of a piece are changed by a write to its file while they wait in the socket of the receiver.
async fn changed_bytes(Transfer { sender, receiver }: &mut Transfer) -> usize {
    let file = File::from(memfd_create("piece", MemfdFlags::CLOEXEC).expect("a file"));
    file.write_all_at(&vec![b'a'; PIECE], 0).expect("memory");
    let mut offset = 0;
    while offset < PIECE as u64 {
        let send = || Ok(sendfile(&*sender, &file, Some(&mut offset), PIECE)?);
        within("room for the file", sender.async_io(Interest::WRITABLE, send)).await.expect("open");
    }
    let mut received = vec![0; PIECE];
    let arrival = async {
        while receiver.peek(&mut received).await.expect("open") < PIECE {
            tokio::task::yield_now().await;
        }
    };
    within("the piece", arrival).await;
    file.write_all_at(&vec![b'b'; PIECE], 0).expect("memory");
    receiver.read_exact(&mut received).await.expect("open");
    received.iter().filter(|byte| **byte != b'a').count()
}

#[tokio::test]
async fn cleartext_does_not_change_with_the_file_that_it_was_sent_from() {
    let (mut site, _plane, _) = Site::start(|_| ()).await;
    let mut changing = Vec::new();
    for kind in KINDS {
        let (mut transfer, mut changed) = (site.open(kind, PIECES * PIECE).await, 0);
        for _ in 0..PIECES {
            changed += changed_bytes(&mut transfer).await;
        }
        changing.extend((changed > 0).then_some(kind));
    }
    // These show that the test notices splicing. A sender that really encrypts sends no page of a file.
    assert_eq!(changing, SPLICED);
}
