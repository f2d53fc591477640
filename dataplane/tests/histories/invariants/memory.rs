//! Allocated memory stays within the budgets plus a constant for each request and connection, and streams keep no old backends.

use std::alloc::System;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;

use cap::Cap;

use super::gauge;
use crate::world::journal::{Journal, Request};
use crate::world::{BODY_SHARE, ENCODER_MEMORY, Verdict, World};

#[global_allocator]
static ALLOCATOR: Cap<System> = Cap::new(System, usize::MAX);

/// The allocated bytes before the first configuration.
static BASELINE: AtomicUsize = AtomicUsize::new(0);

/// Bytes for the configuration, counters and spare buffers.
const FIXED: usize = 1024 * 1024;
/// Bytes that the log and the journal keep of each request.
const RECORD: usize = 8 * 1024;
/// Bytes for a request or a connection to a pod, on both of its ends.
const EACH: usize = 96 * 1024;
/// The bytes of an upload that a flow-control window and buffers hold without a claim.
const IN_TRANSIT: usize = 384 * 1024;
/// Bytes for the batches of datagrams that a worker receives and sends on one port.
const QUIC_SOCKET: usize = 1152 * 1024;
/// What [`IN_TRANSIT`] is over HTTP/3, whose streams have a window of 512 KiB.
const IN_TRANSIT_OF_QUIC: usize = 768 * 1024;

pub fn set_baseline() {
    BASELINE.store(ALLOCATOR.allocated(), Relaxed);
}

pub fn check(journal: &Journal, world: &World) -> Verdict {
    let used = ALLOCATOR.allocated().saturating_sub(BASELINE.load(Relaxed));
    let in_transit = if world.parameters.has_http3 { IN_TRANSIT_OF_QUIC } else { IN_TRANSIT };
    let of_requests: usize =
        journal.open_requests().map(|request| EACH + request.order.upload.min(in_transit)).sum();
    let constant = FIXED
        + QUIC_SOCKET * quic_sockets(journal, world)
        + RECORD * journal.requests.len()
        + of_requests
        + EACH * journal.open_connections;
    if used > constant {
        let metrics = world.plane().metrics();
        let bodies = gauge(&metrics, "postern_buffered_body_bytes");
        let encoders = gauge(&metrics, "postern_compression_memory_bytes");
        let claimed = bodies + encoders;
        ensure!(
            bodies <= 2 * BODY_SHARE && encoders <= ENCODER_MEMORY,
            "claims exceed a budget: {bodies} and {encoders} bytes"
        );
        ensure!(
            used <= constant + claimed,
            "memory escapes the budgets: {used} bytes with claims for {claimed} and an allowance of {constant}"
        );
    }
    // A backend is large only with many endpoints, which would make each history slow. Its settings live as long as it does.
    for (service, version, _) in world.replaced.iter().filter(|(.., settings)| settings.strong_count() > 0) {
        let may_hold = |request: &Request| {
            (request.end.is_none() && request.head.is_none() || journal.may_outlast(request))
                && request.began.version < *version
        };
        ensure!(
            journal.requests.iter().any(may_hold),
            "an old backend stays in memory: {service:?} of before version {version}"
        );
    }
    Ok(())
}

/// Returns how many sockets for HTTP/3 may be open: each worker has one on the port, and on each old port that has requests.
fn quic_sockets(journal: &Journal, world: &World) -> usize {
    let moves_since = |version: usize| {
        journal.versions[version..].windows(2).filter(|pair| pair[0].port != pair[1].port).count()
    };
    let old_ports =
        journal.open_requests().map(|request| moves_since(request.began.version)).max().unwrap_or(0);
    let workers = 1 + usize::from(world.parameters.has_two_workers);
    if world.parameters.has_http3 { workers * (1 + old_ports) } else { 0 }
}
