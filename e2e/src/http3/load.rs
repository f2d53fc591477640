//! Clients that speak only HTTP/3. They repeat a request only if the Gateway says that it has not processed it.

use std::mem::take;
use std::sync::{Arc, Mutex, MutexGuard};

use postern_dataplane_support::{Http3, http3};
use tokio::task::JoinSet;
use tokio::time::timeout;

use super::TIMEOUT;
use super::fixture::{Client, PATIENCE, URL};
use crate::cluster::{Error, poll};

/// After how many requests each client opens a new connection by itself.
const REUSES: [usize; 8] = [20, 100, 500, 2000, usize::MAX, usize::MAX, usize::MAX, usize::MAX];
/// On how many connections a request is tried.
const ATTEMPTS: usize = 3;
/// The most losses that are described at a time.
const SHOWN: usize = 20;

/// What the clients have seen.
#[derive(Default)]
pub struct Tally {
    pub answered: usize,
    pub connections: usize,
    pub repeated: usize,
    /// The errors of the first lost requests that are not reported yet.
    pub losses: Vec<String>,
    is_over: bool,
}

/// Running clients. Dropping it stops them.
pub struct Load {
    clients: JoinSet<()>,
    tally: Arc<Mutex<Tally>>,
}

impl Load {
    /// Starts the clients.
    pub fn start(client: &Client) -> Self {
        let tally = Arc::<Mutex<Tally>>::default();
        let clients =
            REUSES.into_iter().map(|reuses| keep_asking(client.clone(), reuses, tally.clone())).collect();
        Self { clients, tally }
    }

    /// Waits until so many requests are answered in all, and returns the losses since the last call.
    pub async fn losses_until(&self, answered: usize) -> Result<Vec<String>, Error> {
        let count = || lock(&self.tally).answered;
        // A busy machine may take any time for all of them, so only a standstill fails.
        while count() < answered {
            let next = answered.min(count() + 1000);
            if !poll(TIMEOUT, async || Ok(count() >= next)).await? {
                return Err(format!("fewer than {next} responses: {:?}", lock(&self.tally).losses).into());
            }
        }
        Ok(take(&mut lock(&self.tally).losses))
    }

    /// Waits for the open requests.
    pub async fn finish(self) -> Tally {
        lock(&self.tally).is_over = true;
        self.clients.join_all().await;
        take(&mut *lock(&self.tally))
    }
}

fn lock(tally: &Mutex<Tally>) -> MutexGuard<'_, Tally> {
    tally.lock().expect("no client panics")
}

async fn keep_asking(client: Client, reuses: usize, tally: Arc<Mutex<Tally>>) {
    let mut connection = None;
    for sent in 0_usize.. {
        let result = ask(&client, connection.take().filter(|_| !sent.is_multiple_of(reuses)), &tally).await;
        let mut tally = lock(&tally);
        match result {
            Ok(used) => (connection, tally.answered) = (Some(used), tally.answered + 1),
            Err(error) if tally.losses.len() < SHOWN => tally.losses.push(error.to_string()),
            Err(_) => {}
        }
        if tally.is_over {
            break;
        }
    }
}

/// Sends one request, and returns the connection on which the backend has answered it.
async fn ask(client: &Client, mut open: Option<Http3>, tally: &Mutex<Tally>) -> Result<Http3, Error> {
    for _ in 0..ATTEMPTS {
        let connection = match open.take().filter(|open| !open.is_going_away()) {
            Some(open) => open,
            None => {
                lock(tally).connections += 1;
                client.connect().await.map_err(|error| format!("handshake: {error}"))?
            }
        };
        let result = timeout(PATIENCE, connection.get(URL)).await?;
        match result {
            Ok(answer) if answer.status == 200 => return Ok(connection),
            Ok(answer) => return Err(format!("status {}", answer.status).into()),
            Err(error) if http3::is_unprocessed(&error) => lock(tally).repeated += 1,
            Err(error) => return Err(error.into()),
        }
    }
    Err(format!("refused on {ATTEMPTS} connections").into())
}
