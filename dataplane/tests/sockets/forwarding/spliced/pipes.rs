//! Which transfers open pipes, and how many. Pipes belong to a process, so the gateway runs in a child.
#![cfg(target_os = "linux")]

use std::fs;

use futures::future::join_all;
use postern_dataplane_support::child::{self, Child};
use postern_dataplane_support::{settings, until};
use tokio::net::TcpStream;

use super::{KIB, KINDS, Kind, MIB, PORTS, SPLICED, Site, content, gateway, receive, send};

/// The test that is the child process of the others.
const CHILD: &str = "forwarding::spliced::pipes::serve_in_a_child";

/// A gateway with one worker in a process of its own.
struct Server {
    child: Child,
    site: Site,
    /// The ends of pipes that it had at the start, such as its standard input.
    inherited: usize,
}

impl Server {
    async fn start(ulimit: &str) -> Self {
        let mut site = Site::new().await;
        let child = Child::start(CHILD, ulimit, &site.origin).await;
        site.addresses.clone_from(&child.addresses);
        Self { inherited: ends_of_pipes(&child), child, site }
    }

    /// Returns how many pipes it has opened for splicing. It opens one only for a call, and closes it if the call is refused.
    fn pipes(&self) -> usize {
        (ends_of_pipes(&self.child) - self.inherited) / 2
    }
}

fn ends_of_pipes(child: &Child) -> usize {
    let files = fs::read_dir(format!("/proc/{}/fd", child.id())).expect("a child that runs");
    let targets = files.filter_map(|file| fs::read_link(file.ok()?.path()).ok());
    targets.filter(|target| target.to_string_lossy().starts_with("pipe:")).count()
}

#[tokio::test]
async fn only_large_transfers_of_tls_passthrough_are_spliced() {
    for kind in KINDS {
        let mut server = Server::start("true").await;
        let mut transfers = Vec::new();
        for (size, pipes) in [(16 * KIB, 0), (8 * MIB, usize::from(SPLICED.contains(&kind)))] {
            let mut transfer = server.site.open(kind, size).await;
            transfer.pass(&content(size)).await;
            assert_eq!(server.pipes(), pipes, "{kind:?} of {size} bytes");
            transfers.push(transfer);
        }
        drop(transfers);
        server.child.stop().await;
    }
}

#[tokio::test]
async fn large_transfers_that_arrive_in_small_pieces_are_copied() {
    let (mut server, bytes) = (Server::start("true").await, content(256 * KIB));
    for kind in SPLICED {
        let mut transfer = server.site.open(kind, bytes.len()).await;
        for piece in bytes.chunks(8 * KIB) {
            transfer.pass(piece).await;
        }
        assert_eq!(server.pipes(), 0, "{kind:?}");
    }
    server.child.stop().await;
}

#[tokio::test]
async fn more_stalled_receivers_than_there_can_be_pipes_share_one_and_get_their_own_bytes() {
    const STALLED: usize = 18;
    const SIZE: usize = 2 * MIB;
    let (mut server, bytes) = (Server::start("true").await, content(SIZE + STALLED));
    let mut transfers = Vec::new();
    for kind in SPLICED.into_iter().cycle().take(STALLED) {
        transfers.push(server.site.open(kind, SIZE).await);
    }
    let mut other = server.site.open(Kind::TlsFromBackend, 8 * MIB).await;
    let (senders, receivers): (Vec<_>, Vec<_>) =
        transfers.iter_mut().map(|it| (&mut it.sender, &mut it.receiver)).unzip();
    let sending = senders.into_iter().enumerate().map(|(at, sender)| send(sender, &bytes[at..at + SIZE]));
    let receiving = async {
        other.pass(&content(8 * MIB)).await;
        assert_eq!(server.pipes(), 1);
        let all =
            receivers.into_iter().enumerate().map(|(at, receiver)| receive(receiver, &bytes[at..at + SIZE]));
        join_all(all).await;
    };
    tokio::join!(join_all(sending), receiving);
    drop((transfers, other));
    server.child.stop().await;
}

#[tokio::test]
async fn transfers_are_copied_if_there_is_no_descriptor_for_a_pipe() {
    const FILES: usize = 64;
    let mut server = Server::start(&format!("ulimit -n {FILES}")).await;
    let mut transfers = Vec::new();
    for kind in SPLICED {
        transfers.push(server.site.open(kind, MIB).await);
    }
    let mut idle = Vec::new();
    for _ in 0..FILES {
        idle.push(TcpStream::connect(server.site.addresses[0]).await.expect("the kernel takes it"));
    }
    until("the last descriptor", || server.child.open_files() >= FILES).await;
    let bytes = content(MIB);
    for transfer in &mut transfers {
        // An exchange that ends would free its descriptors.
        transfer.pass(&bytes[1..]).await;
    }
    assert_eq!(server.pipes(), 0);
    drop((transfers, idle));
    server.child.stop().await;
}

/// The child process of the tests above.
#[tokio::test]
#[ignore = "runs inside another test"]
async fn serve_in_a_child() {
    let mut settings = settings(PORTS);
    settings.workers = 1;
    // With very few files, they have to run out before the limits on connections apply.
    let limits = &mut settings.limits;
    (limits.connections, limits.connections_per_client) = (300, 300);
    (limits.upstream_connections, limits.upstream_connections_per_endpoint) = (300, 300);
    let (plane, addresses) = gateway(settings, child::origin()).await;
    child::serve(plane, &addresses).await;
}
