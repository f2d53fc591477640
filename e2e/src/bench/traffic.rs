//! `traffic`: the throughput by the number of connections, the p99 at fixed rates, and the CPU time of a request in both.
//!
//! The backend is part of this program, since the echo server's pods would take more CPU time than the proxy. The load generator of
//! the other tests is not used: it sends in ticks that are longer than the latencies measured here.

use std::time::Duration;

use clap::Args;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use super::endpoint::Endpoint;
use super::fixture::{Fixture, NAMESPACE, route, service};
use super::meter::Meter;
use super::results::Results;
use super::table::{Row, Traffic};
use crate::cluster::Error;
use crate::latency::{Expected, Percentiles, PollingClient};

/// The size of the test.
#[derive(Args, Clone)]
pub struct Options {
    /// The numbers of connections that send requests as fast as they are answered
    #[arg(long, default_values_t = [1, 16, 512])]
    pub connections: Vec<u32>,
    /// The fixed rates, in requests per second. The published one is 30000, which takes more than two cores
    #[arg(long, default_values_t = [2_000, 5_000, 30_000], value_parser = clap::value_parser!(u32).range(1..))]
    pub rates: Vec<u32>,
    /// Seconds for each number of connections, and for each rate
    #[arg(long, default_value_t = 10)]
    pub seconds: usize,
}

/// HTTP/1.1 requests on kept-alive connections.
#[derive(Clone, Copy)]
struct Shape {
    connections: u32,
    /// Requests per second of all connections. Without it, each request follows the last response.
    rate: Option<u32>,
    duration: Duration,
}

/// The requests of one connection.
struct Sent {
    latencies: Vec<Duration>,
    lost: usize,
}

/// The Service, and its route.
const NAME: &str = "traffic";
/// The connections of a fixed rate. Up to 30,000 requests a second, the pauses of each are longer than the timer's millisecond.
const PACED: u32 = 64;
/// A rate counts as sustained if this share of it is reached. Below that, latencies only measure the backlog.
const SUSTAINED: f64 = 0.98;
/// Fills the pools of the proxy.
const WARM_UP: Shape = Shape { connections: PACED, rate: None, duration: Duration::from_secs(1) };
/// The test ends if a connection gets no correct response for this time.
const OUTAGE: Duration = Duration::from_secs(30);

/// Sends each load in turn. None of the requests may be lost.
pub async fn run(fixture: &Fixture, results: &mut Results<'_>, options: &Options) -> Result<(), Error> {
    let endpoint = Endpoint::beside_pods(fixture).await?;
    let objects = [service(NAMESPACE, NAME), endpoint.slice(NAME, NAME), route(NAME, "0", NAME, 80)];
    fixture.cluster.create_all(objects.into_iter()).await?;
    fixture.client()?.wait_for(NAME, Expected::Found).await?;
    measure(fixture, WARM_UP).await?;

    let duration = Duration::from_secs(options.seconds as u64);
    let unpaced = options.connections.iter().map(|&connections| Shape { connections, rate: None, duration });
    let paced = options.rates.iter().map(|&rate| Shape { connections: PACED, rate: Some(rate), duration });
    for shape in unpaced.chain(paced) {
        let meter = Meter::start(fixture).await?;
        let mut traffic = measure(fixture, shape).await?;
        let test = match shape.rate {
            Some(rate) => format!("traffic: {rate} requests a second"),
            None => "traffic: as fast as it is answered".to_owned(),
        };
        let size = format!("{} connections, {duration:?}", shape.connections);
        results.equal(format_args!("{test}, {size}: no request is lost"), traffic.lost, 0);
        if let Some((rate, reached)) = shape.rate.zip(traffic.per_second)
            && reached < SUSTAINED * f64::from(rate)
        {
            results
                .remark(format!("it reaches {reached:.0} of {rate} requests a second, and has no p99 there"));
            traffic.p99_ms = None;
        }
        meter.finish(results, Row { test, size, traffic: Some(traffic), ..Row::default() }).await?;
    }
    Ok(())
}

/// Opens the connections, and then measures the load on them.
async fn measure(fixture: &Fixture, shape: Shape) -> Result<Traffic, Error> {
    let mut clients = Vec::new();
    for _ in 0..shape.connections {
        let mut client = fixture.client()?.with_limit(OUTAGE);
        client.wait_for(NAME, Expected::Found).await?;
        clients.push(client);
    }
    let before = fixture.implementation.read(&fixture.cluster).await?;
    let start = Instant::now();
    let gap = shape.rate.map(|rate| Duration::from_secs(1) / rate);
    let mut senders = JoinSet::new();
    for (number, client) in (0..shape.connections).zip(clients) {
        let first = start + gap.unwrap_or_default() * number;
        senders.spawn(send(client, first, start + shape.duration, gap.map(|gap| gap * shape.connections)));
    }
    let (mut latencies, mut lost) = (Vec::new(), 0);
    while let Some(sent) = senders.join_next().await {
        let sent = sent??;
        latencies.extend(sent.latencies);
        lost += sent.lost;
    }
    let seconds = start.elapsed().max(shape.duration).as_secs_f64();
    let cpu = fixture.implementation.read(&fixture.cluster).await?.cpu_seconds_since(&before);
    if latencies.is_empty() {
        return Err("no request was sent: raise the sizes".into());
    }
    let answered = latencies.len();
    Ok(Traffic {
        sent: answered + lost,
        lost,
        per_second: Some(answered as f64 / seconds),
        p99_ms: Some(Percentiles::new(latencies).quantile(0.99).as_secs_f64() * 1e3),
        cpu_us: cpu.map(|cpu| cpu * 1e6 / answered as f64),
    })
}

/// Sends requests on one connection until `end`: the first when it is `due`, and then one in each period, or without pauses.
async fn send(
    mut client: PollingClient,
    mut due: Instant,
    end: Instant,
    period: Option<Duration>,
) -> Result<Sent, Error> {
    let (before, mut latencies) = (client.requests, Vec::new());
    while due.max(Instant::now()) < end {
        // A request that the last response has held up counts from when it was due. The lateness of our own timer does not count.
        let mut began = due;
        if due > Instant::now() {
            sleep_until(due).await;
            began = Instant::now();
        }
        let answered = client.wait_for(NAME, Expected::Found).await?;
        latencies.push(answered - began);
        due = period.map_or(answered, |period| due + period);
    }
    // The client repeats a request until it has the correct response.
    Ok(Sent { lost: client.requests - before - latencies.len(), latencies })
}
