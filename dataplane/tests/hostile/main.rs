//! Hostile clients beside well-behaved ones, who must not notice them.
//!
//! Prints a table with `--nocapture`. `ATTACK_SECONDS=20 cargo test --release --workspace --test hostile -- --nocapture` has each
//! attack last that long, which takes some minutes and tells more about latency. `ATTACKS=upload` runs only those with
//! that text in their names.
#![cfg(target_os = "linux")]

mod attack;
mod http1;
mod http2;
mod http3;
mod limit;
mod policies;
mod server;
mod sockets;
mod steal;
mod tls;
mod uploads;
mod visitors;

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use attack::Attack;
use postern_dataplane_support::{Origin, TIMEOUT, report};
use server::{MEMORY_LIMIT, Server};
use steal::Ticks;
use tokio::time::sleep;
use visitors::{Seen, Visitors};

/// The program has the same, and it matters for memory.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// How many more files may be open after an attack than before it: connections to the backend that are kept.
const KEPT_FILES: usize = 24;

/// What was seen of an attack.
struct Outcome {
    name: &'static str,
    during: Seen,
    /// While nobody attacked any more, for at least a quarter as long.
    afterwards: Seen,
    /// The share of the processors' time that went to other virtual machines during it.
    stolen: f64,
    /// In bytes, with socket buffers.
    peak_memory: u64,
    /// In bytes.
    peak_sockets: u64,
    open_files: usize,
    recovered_after: Duration,
}

#[tokio::test(flavor = "multi_thread")]
async fn well_behaved_clients_are_served_during_attacks() {
    rlimit::increase_nofile_limit(u64::MAX).expect("a limit on files");
    let seconds = std::env::var("ATTACK_SECONDS").map_or(1, |text| text.parse().expect("a number"));
    let origin = Origin::http1("web").await;
    let server = Server::start(&origin).await;
    let visitors = Visitors::start(server.addresses());
    sleep(Duration::from_secs(1)).await;
    let files = server.open_files();
    report(format!("{files} open files and {} MiB", mib(server.take_peaks().0)));
    let mut outcomes = Vec::new();
    let wanted = std::env::var("ATTACKS").unwrap_or_default();
    let duration = Duration::from_secs(seconds);
    for attack in attack::all(duration).into_iter().filter(|attack| attack.name.contains(&wanted)) {
        outcomes.push(observe(&attack, duration, &server, &visitors, files).await);
    }
    report_table(&outcomes);
    let faults: Vec<_> = outcomes.iter().filter(|it| !it.is_harmless()).map(Outcome::failures).collect();
    assert!(faults.is_empty(), "see the table: {faults:#?}");
    server.stop().await;
}

/// Carries out an attack, and waits until the server has about as many `files` open as at first.
async fn observe(
    attack: &Attack,
    duration: Duration,
    server: &Server,
    visitors: &Visitors,
    files: usize,
) -> Outcome {
    visitors.take();
    server.take_peaks();
    let before = if let Some(limit) = attack.limit { limit.count(server).await } else { 0 };
    let (ticks, attackers) = (Ticks::now(), attack.start(server.addresses()));
    // Responses count once the attack is in full swing, and it lasts until there are enough.
    sleep(duration / 2).await;
    if let Some(limit) = attack.limit {
        assert!(limit.is_reached(server, before).await, "{}: the limit was not reached", attack.name);
    }
    tokio::join!(sleep(duration / 2), visitors.await_answers());
    server.measure();
    let (during, open_files, stolen) = (visitors.take(), server.open_files(), ticks.stolen_since());
    drop(attackers);
    let ended = Instant::now();
    while server.open_files() > files + KEPT_FILES && ended.elapsed() < TIMEOUT {
        server.unstick();
        sleep(Duration::from_millis(10)).await;
    }
    let recovered_after = ended.elapsed();
    sleep(duration / 4).await;
    // The allocator keeps freed memory for some seconds, which would count for the next attack.
    while server.measure() > MEMORY_LIMIT / 2 && ended.elapsed() < TIMEOUT {
        sleep(Duration::from_millis(100)).await;
    }
    let (afterwards, (peak_memory, peak_sockets)) = (visitors.take(), server.take_peaks());
    Outcome {
        name: attack.name,
        during,
        afterwards,
        stolen,
        peak_memory,
        peak_sockets,
        open_files,
        recovered_after,
    }
}

impl Outcome {
    /// Leaves latency to the reader of the table: on a shared machine, it tells more about the neighbours than about us.
    fn is_harmless(&self) -> bool {
        self.failed() == 0 && self.peak_memory <= MEMORY_LIMIT / 5 * 4 && self.recovered_after < TIMEOUT
    }

    fn failed(&self) -> usize {
        self.during.failed() + self.afterwards.failed()
    }

    fn failures(&self) -> (&str, [&BTreeMap<String, usize>; 2]) {
        (self.name, [&self.during.failures, &self.afterwards.failures])
    }
}

fn report_table(outcomes: &[Outcome]) {
    // One quiet period alone may be the one in which the machine was busy, and then every attack looks harmless.
    let mut quiet: Vec<_> = outcomes.iter().filter_map(|it| it.afterwards.quantile(0.99)).collect();
    quiet.sort_unstable();
    let quiet = *quiet.get(quiet.len() / 2).expect("an answer");
    report(format!("99 % of requests within {quiet:.1?} in the median of the quiet periods"));
    report(
        "attack                               requests  within 2x  afterwards  stolen  failed  MiB  sockets  files  recovered after",
    );
    for outcome in outcomes {
        report(format!(
            "{:35} {:9} {:8.1} % {:9.1} % {:5.0} % {:7} {:4} {:8} {:6}  {:.1?}",
            outcome.name,
            outcome.during.count(),
            100.0 * outcome.during.share_within(2 * quiet),
            100.0 * outcome.afterwards.share_within(2 * quiet),
            100.0 * outcome.stolen,
            outcome.failed(),
            mib(outcome.peak_memory),
            mib(outcome.peak_sockets),
            outcome.open_files,
            outcome.recovered_after,
        ));
    }
}

fn mib(bytes: u64) -> u64 {
    bytes / (1024 * 1024)
}
