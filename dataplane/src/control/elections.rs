//! Carries the elections for refreshes of login sessions to every replica of the operator, on the connections of the subscription.

use std::collections::{BTreeSet, VecDeque};
use std::convert::Infallible;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::stream::{self, FuturesUnordered, StreamExt};
use postern_common::lock;
use postern_config::wire::{Bid, Ruling};
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tonic::{Status, Streaming};

use super::channel::Client;
use super::plane::Plane;
use super::replicas::{Replica, Replicas};
use crate::guards::provider::{Arbiters, Question};
use crate::net::AbortOnDrop;

/// How long a replica may owe a ruling. Elections then go on without it, until it responds again.
const RULING_TIMEOUT: Duration = Duration::from_secs(3);
/// The bids that wait to be sent to one replica, and those that wait for their rulings.
const QUEUE: usize = 1024;
const WINDOW: usize = 64;
/// The pause before a stream is opened again.
const PAUSE: Duration = Duration::from_millis(200);

/// Makes the replicas the arbiters of a plane, from its first login until it is dropped.
pub(super) fn start(plane: &Plane, replicas: Replicas) {
    let task = tokio::spawn(attend_all(Arc::clone(&plane.arbiters), replicas));
    *lock(&plane.elections) = Some(AbortOnDrop(task.abort_handle()));
}

async fn attend_all(arbiters: Arc<Arbiters>, replicas: Replicas) {
    arbiters.until_wanted().await;
    let mut subscribed = replicas.subscribed.subscribe();
    let (mut attended, mut streams) = (BTreeSet::new(), FuturesUnordered::new());
    loop {
        for Replica { address, client, .. } in subscribed.borrow_and_update().values() {
            if attended.insert(*address) {
                streams.push(attend(&arbiters, *address, client.clone()));
            }
        }
        tokio::select! {
            _ = subscribed.changed() => {}
            Some(address) = streams.next() => {
                attended.remove(&address);
            }
        }
    }
}

/// Uses one replica for as long as that works. Returns its address when it may be tried again.
async fn attend(arbiters: &Arbiters, address: SocketAddr, client: Client) -> SocketAddr {
    let Err(error) = try_attend(arbiters, address, client).await;
    tracing::debug!(%error, %address, "no elections at this replica of the operator");
    sleep(PAUSE).await;
    address
}

async fn try_attend(
    arbiters: &Arbiters,
    address: SocketAddr,
    mut client: Client,
) -> Result<Infallible, Status> {
    let (bids, mut sent) = mpsc::channel::<Bid>(WINDOW);
    let opening = client.elect(stream::poll_fn(move |cx| sent.poll_recv(cx)));
    let mut rulings = timeout(RULING_TIMEOUT, opening).await.map_err(|_| silent())??.into_inner();
    let first = timeout(RULING_TIMEOUT, rulings.message()).await.map_err(|_| silent())??.ok_or_else(ended)?;
    let (link, questions) = mpsc::channel(QUEUE);
    tokio::join!(exchange(questions, bids, rulings), arbiters.include(first.rank, address, link)).0
}

/// Sends the bid of each question, and passes its ruling back. Fails when the replica is lost.
async fn exchange(
    mut questions: mpsc::Receiver<Question>,
    bids: mpsc::Sender<Bid>,
    mut rulings: Streaming<Ruling>,
) -> Result<Infallible, Status> {
    let (mut waiting, mut deadline) = (VecDeque::<oneshot::Sender<Ruling>>::new(), Instant::now());
    loop {
        tokio::select! {
            biased;
            ruling = rulings.message() => {
                let ruling = ruling?.ok_or_else(ended)?;
                _ = waiting.pop_front().ok_or_else(|| Status::internal("a ruling has no bid"))?.send(ruling);
                deadline = Instant::now() + RULING_TIMEOUT;
            }
            Some((bid, reply)) = questions.recv(), if waiting.len() < WINDOW => {
                if waiting.is_empty() {
                    deadline = Instant::now() + RULING_TIMEOUT;
                }
                bids.try_send(bid).map_err(|_| ended())?;
                waiting.push_back(reply);
            }
            () = sleep_until(deadline), if !waiting.is_empty() => return Err(silent()),
        }
    }
}

fn silent() -> Status {
    Status::deadline_exceeded("the operator did not respond in time")
}

fn ended() -> Status {
    Status::unavailable("the stream has ended")
}
