//! Well-behaved clients, which notice what others do to them.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use postern_dataplane_support::any_certificate;
use postern_dataplane_support::{Answer, Connection, Http1, Http2, Http3, TIMEOUT, client};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use crate::server::{Addresses, GUARDED};

/// Clients that send requests, one after another, until this is dropped.
pub struct Visitors {
    seen: Arc<Mutex<Seen>>,
    _clients: JoinSet<()>,
}

/// What became of their requests.
#[derive(Default)]
pub struct Seen {
    /// How long each took that was answered, and the connection if it needed one.
    times: Vec<Duration>,
    /// How many were answered, by [`Protocol`].
    answered: [usize; 5],
    /// What went wrong with the others, and how often.
    pub failures: BTreeMap<String, usize>,
}

#[derive(Clone, Copy)]
enum Protocol {
    Http1,
    Http1OverTls,
    Http2,
    Http3,
    /// HTTP/1.1, with a body that needs room in the budget for bodies.
    Upload,
}

/// Clients of each protocol.
const CLIENTS: usize = 2;
/// The pause between two requests of a client.
const PAUSE: Duration = Duration::from_millis(4);
/// The size of an upload in bytes, and the pause after it.
const UPLOAD: (usize, Duration) = (32 * 1024, Duration::from_millis(50));
/// Requests on a connection, on average. Who needs a new one notices a full accept queue.
const REQUESTS: u32 = 50;
/// How many responses show that the clients of a protocol are served. It is more than can have been under way before.
const MIN_ANSWERS: usize = 2 * CLIENTS + 1;

impl Visitors {
    pub fn start(addresses: Addresses) -> Self {
        let (seen, mut clients) = (Arc::<Mutex<Seen>>::default(), JoinSet::new());
        for protocol in [Protocol::Http1, Protocol::Http1OverTls, Protocol::Http2] {
            for _ in 0..CLIENTS {
                clients.spawn(visit(addresses, protocol, Arc::clone(&seen)));
            }
        }
        clients.spawn(visit(addresses, Protocol::Upload, Arc::clone(&seen)));
        clients.spawn(visit(addresses, Protocol::Http3, Arc::clone(&seen)));
        Self { seen, _clients: clients }
    }

    /// Waits until the clients of each protocol have got [`MIN_ANSWERS`] more responses. Records a failure after [`TIMEOUT`].
    pub async fn await_answers(&self) {
        let (before, began) = (lock(&self.seen).answered, Instant::now());
        let is_served =
            || lock(&self.seen).answered.iter().zip(before).all(|(now, before)| now - before >= MIN_ANSWERS);
        while !is_served() {
            if began.elapsed() > TIMEOUT {
                lock(&self.seen).failures.insert("too few requests were completed".into(), 1);
                return;
            }
            sleep(PAUSE).await;
        }
    }

    /// Returns what they have seen since the last call.
    pub fn take(&self) -> Seen {
        std::mem::take(&mut lock(&self.seen))
    }
}

fn lock(seen: &Mutex<Seen>) -> MutexGuard<'_, Seen> {
    seen.lock().expect("no panic")
}

async fn visit(addresses: Addresses, protocol: Protocol, seen: Arc<Mutex<Seen>>) {
    let mut connection = None;
    loop {
        let began = Instant::now();
        let answered = timeout(TIMEOUT, ask(addresses, protocol, &mut connection)).await;
        let answered = answered.unwrap_or_else(|_| Err("no answer".into()));
        lock(&seen).record(protocol, answered.map(|()| began.elapsed()));
        if fastrand::u32(..REQUESTS) == 0 {
            connection = None;
        }
        sleep(if matches!(protocol, Protocol::Upload) { UPLOAD.1 } else { PAUSE }).await;
    }
}

/// Sends a request, on a new connection if there is none or it takes no more.
async fn ask(
    addresses: Addresses,
    protocol: Protocol,
    connection: &mut Option<Connection>,
) -> Result<(), String> {
    loop {
        // Gone if anything fails.
        let mut open = match connection.take() {
            Some(open) => open,
            None => connect(addresses, protocol).await?,
        };
        let (answer, path) = match (&mut open, protocol) {
            (Connection::Http1(http1), Protocol::Upload) => (upload(http1).await?, GUARDED),
            (open, Protocol::Http3) => (open.get("https://a.test/", &[]).await?, "/"),
            (open, _) => (open.get("http://a.test/", &[]).await?, "/"),
        };
        let Some(answer) = answer else { continue };
        if answer.status != 200 || answer.text().strip_prefix("web ") != Some(path) {
            return Err(format!("{}: {}", answer.status, answer.text()));
        }
        *connection = Some(open);
        return Ok(());
    }
}

/// Sends a body that an authorization service has to see. Returns `None` if the connection takes no more requests.
async fn upload(connection: &mut Http1) -> Result<Option<Answer>, String> {
    if connection.closing {
        return Ok(None);
    }
    let head = format!("POST {GUARDED} HTTP/1.1\r\nhost: a.test\r\ncontent-length: {}\r\n\r\n", UPLOAD.0);
    connection.send((head + &"x".repeat(UPLOAD.0)).as_bytes()).await.map_err(|error| error.to_string())?;
    connection.answer().await.map(Some).map_err(|error| error.to_string())
}

async fn connect(addresses: Addresses, protocol: Protocol) -> Result<Connection, String> {
    let failed = |error: std::io::Error| error.to_string();
    let over_tls = async |alpn| {
        client::tls(addresses.tls, &any_certificate::client(&[alpn]), "a.test").await.map_err(failed)
    };
    Ok(match protocol {
        Protocol::Http1 | Protocol::Upload => {
            Connection::Http1(Http1::connect(addresses.cleartext).await.map_err(failed)?)
        }
        Protocol::Http1OverTls => Connection::Http1(Http1::over(over_tls("http/1.1").await?)),
        Protocol::Http3 => {
            let opened = Http3::connect(addresses.quic, &any_certificate::client(&[]), "a.test").await;
            Connection::Http3(opened.map_err(failed)?)
        }
        Protocol::Http2 => {
            let opened = Http2::over(over_tls("h2").await?).await;
            Connection::Http2(opened.map_err(|error| error.to_string())?)
        }
    })
}

impl Seen {
    fn record(&mut self, protocol: Protocol, answered: Result<Duration, String>) {
        match answered {
            Ok(time) => {
                self.times.push(time);
                self.answered[protocol as usize] += 1;
            }
            Err(failure) => *self.failures.entry(failure).or_default() += 1,
        }
    }

    pub fn failed(&self) -> usize {
        self.failures.values().sum()
    }

    pub fn count(&self) -> usize {
        self.times.len() + self.failed()
    }

    /// Returns the time within which this share of the answers came, if any did.
    pub fn quantile(&self, share: f64) -> Option<Duration> {
        let mut times = self.times.clone();
        times.sort_unstable();
        times.get((times.len() as f64 * share) as usize).or(times.last()).copied()
    }

    /// Returns the share of the requests that were answered within a time.
    pub fn share_within(&self, limit: Duration) -> f64 {
        self.times.iter().filter(|time| **time <= limit).count() as f64 / self.count().max(1) as f64
    }
}
