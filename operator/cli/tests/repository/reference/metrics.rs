//! The page of metrics, from what the data plane and the operator export.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::path::Path;
use std::time::{Duration, Instant};

use postern_controller::Telemetry;
use postern_support::client::get;
use postern_support::run::TIMEOUT;
use postern_support::server::Server;

use super::sources::Sources;
use super::{FOLDER, check_page, fill, table, template};
use crate::files::ROOT;

/// The files in which every string of lower-case letters and `_` is a value of the label `reason` or `error_type`.
const REASONS: [&str; 6] = [
    "codec/fault.rs",
    "layer4/route.rs",
    "listen/proxy_protocol.rs",
    "net/limits.rs",
    "telemetry/refusals.rs",
    "tls/failure.rs",
];

/// What a scrape says about a metric.
#[derive(Debug, Default)]
struct Metric {
    kind: String,
    help: String,
    labels: BTreeSet<String>,
    has_series: bool,
}

/// Metrics by their names in OpenMetrics, which lack `_total` and `_info`.
type Metrics = BTreeMap<String, Metric>;

fn parse(scrape: &str) -> Metrics {
    let (mut metrics, mut current) = (Metrics::new(), "");
    for line in scrape.lines() {
        match line.splitn(4, ' ').collect::<Vec<_>>()[..] {
            ["#", "HELP", name, help] => {
                current = name;
                metrics.entry(name.into()).or_default().help = help.into();
            }
            ["#", "TYPE", name, kind] => metrics.entry(name.into()).or_default().kind = kind.into(),
            ["#", ..] => {}
            _ => {
                let metric = metrics.get_mut(current).expect("the help precedes the series");
                metric.has_series = true;
                let labels =
                    line.split(['{', ',']).skip(1).filter_map(|pair| Some(pair.split_once("=\"")?.0));
                // `postern serve` adds `gateway` to everything.
                metric.labels.extend(labels.filter(|it| !["gateway", "le"].contains(it)).map(String::from));
            }
        }
    }
    metrics
}

/// Scrapes a data plane after traffic that has given each metric a series.
fn of_data_plane() -> Metrics {
    let binds = ["80", "81", "82", "83", "84/udp"].map(|port| format!("--bind={port}=127.0.0.1:0"));
    let arguments = ["-f", "metrics.yaml", "--all-parameters", "--admin", "127.0.0.1:0"].map(String::from);
    let checked = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let backend = format!("--backend=default/checked=http://{}", checked.local_addr().expect("it is bound"));
    let closed = TcpListener::bind("127.0.0.1:0").and_then(|it| it.local_addr()).expect("a free port");
    let models = format!("--backend=default/models=http://{closed}");
    let arguments = arguments.into_iter().chain(binds).chain([backend, models]);
    let mut server = Server::start_in(&Path::new(ROOT).join(FOLDER), arguments);
    let [http, proxied, tcp, tls, udp] =
        ["a-http", "b-proxied", "c-tcp", "d-tls", "e-udp"].map(|name| server.listener(name));
    server.says("admin: http://");
    let (_, address) = server.said.split_once("admin: http://").expect("said");
    let admin = address.lines().next().and_then(|line| line.parse().ok()).expect("an address");

    // The second call is over a rate limit.
    for _ in 0..2 {
        send(
            http,
            "POST / HTTP/1.1\r\nhost: a\r\ncontent-type: application/grpc\r\nconnection: close\r\n\r\n",
        );
    }
    send(http, "GET / HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n");
    send(http, "POST /models HTTP/1.1\r\nhost: a\r\nconnection: close\r\n\r\n");
    for address in [http, proxied, tcp, tls] {
        send(address, "no request\r\n\r\n");
    }
    UdpSocket::bind("127.0.0.1:0").and_then(|socket| socket.send_to(b"x", udp)).expect("a datagram is sent");

    let end = Instant::now() + TIMEOUT;
    loop {
        let metrics = parse(&get(admin, "admin", "/metrics", &[]).body);
        let empty: Vec<_> = metrics.iter().filter(|(_, it)| !it.has_series).map(|(name, _)| name).collect();
        if empty.is_empty() {
            return metrics;
        }
        assert!(Instant::now() < end, "send traffic here that gives these metrics a series: {empty:?}");
        std::thread::sleep(Duration::from_millis(10));
    }
}

/// Sends a text and waits until the connection is closed.
fn send(address: SocketAddr, text: &str) {
    // A connection that the data plane refuses can be reset at any step. The scrape shows whether it was counted.
    let _ = TcpStream::connect(address).and_then(|mut stream| {
        stream.set_read_timeout(Some(TIMEOUT))?;
        stream.write_all(text.as_bytes())?;
        stream.read_to_end(&mut Vec::new())
    });
}

/// Returns the metrics of the operator. A scrape leaves out the families that have no series yet, so those are read from the code.
fn of_operator(sources: &Sources) -> Metrics {
    let mut metrics = parse(&Telemetry::default().text());
    let files = sources.all().filter(|(path, _)| path.starts_with("operator/controller/src/telemetry"));
    let code: String = files.map(|(_, code)| code).collect();
    let between = |start: &str, end: &str| {
        let found = code.split_once(start).and_then(|(_, rest)| rest.split_once(end));
        found.unwrap_or_else(|| panic!("the operator's telemetry has no `{start}`")).0
    };
    for (start, _) in code.match_indices(".metric(") {
        let (before, call) = code.split_at(start);
        let parts: Vec<_> = call.splitn(5, '"').collect();
        let [_, name, _, help, _] = parts[..] else { panic!("a metric has no name or no help: {call}") };
        metrics.entry(name.into()).or_insert_with(|| {
            let field = before.rsplit(':').nth(1).and_then(|text| text.split_whitespace().next_back());
            let field = field.expect("a field");
            let (labels, kind) =
                between(&format!(" {field}: Family<"), ">").split_once(", ").expect("two types");
            let labels = between(&format!("struct {labels} {{"), "}").split_whitespace();
            let labels = labels.filter_map(|word| word.strip_suffix(':')).map(String::from).collect();
            Metric { kind: kind.to_lowercase(), help: help.into(), labels, has_series: false }
        });
    }
    metrics
}

fn table_of(metrics: &Metrics) -> String {
    let row = |(name, metric): (&String, &Metric)| {
        let suffix = match metric.kind.as_str() {
            "counter" => "_total",
            "info" => "_info",
            _ => "",
        };
        let labels: Vec<_> = metric.labels.iter().map(|label| format!("`{label}`")).collect();
        let labels = if labels.is_empty() { "none".into() } else { labels.join(", ") };
        [format!("`{name}{suffix}`"), metric.kind.clone(), labels, metric.help.trim_end_matches('.').into()]
    };
    table(["metric", "type", "labels", "description"], metrics.iter().map(row))
}

#[test]
fn page_of_metrics_is_current() {
    let (sources, mut text) = (Sources::read(), template("metrics"));
    for (placeholder, metrics) in
        [("{{data plane}}", of_data_plane()), ("{{operator}}", of_operator(&sources))]
    {
        let (_, below) = text.split_once(placeholder).expect("the template has the placeholder");
        let section = below.split("\n## ").next().unwrap_or_default();
        for label in metrics.values().flat_map(|metric| &metric.labels) {
            assert!(
                section.contains(&format!("\n| `{label}` |")),
                "explain `{label}` in {FOLDER}/metrics.md.in"
            );
        }
        text = text.replace(placeholder, &table_of(&metrics));
    }
    check_page("metrics", "the metrics that the data plane and the operator export", &fill(&text, &sources));
}

#[test]
fn page_of_metrics_explains_every_reason() {
    let (sources, template) = (Sources::read(), template("metrics"));
    let is_reason =
        |text: &&str| !text.is_empty() && text.chars().all(|it| it.is_ascii_lowercase() || it == '_');
    for file in REASONS {
        let reasons: Vec<_> =
            sources.code(file).expect(file).split('"').skip(1).step_by(2).filter(is_reason).collect();
        assert!(!reasons.is_empty(), "{file} has no reasons");
        for reason in reasons {
            assert!(
                template.contains(&format!("\n| `{reason}` |")),
                "explain `{reason}` in {FOLDER}/metrics.md.in"
            );
        }
    }
}
