//! Compares proofs with what `postern serve` does, for generated manifests. `EVERY_SEEDS=7..8` selects the seeds.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::ops::Range;

use postern_dataplane_support::grammar::{Generator, items};
use postern_support::client::{self, Response};
use postern_support::server::Server;
use postern_support::transcript::words;
use serde::Deserialize;
use serde_json::{Value, json};

use super::{KEY, folder, postern, printed, yaml};
use crate::tls;

const ENTRIES: usize = 24;
const REQUESTS: usize = 80;
/// How often a counterexample is sent until an even split has to choose its backend.
const ATTEMPTS: usize = 64;

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Request {
    is_https: bool,
    method: String,
    host: String,
    /// The path as it is sent, and as it is normalized if that differs.
    path: Vec<String>,
    query: String,
    headers: BTreeMap<String, String>,
    has_key: bool,
}

#[derive(Debug, Default)]
struct Totals {
    proven: usize,
    /// Pairs of a proof and a served request that it is about.
    checked: usize,
    reproduced: usize,
    empty: usize,
    undecided: usize,
}

#[test]
fn proofs_and_counterexamples_hold_in_serve() {
    compare_all(0..6);
}

#[test]
#[ignore = "takes several minutes"]
fn thousand_configurations() {
    compare_all(0..1_000);
}

#[expect(clippy::print_stdout, reason = "the totals say how much was compared")]
fn compare_all(usual: Range<u64>) {
    let chosen = std::env::var("EVERY_SEEDS").ok().map(|text| {
        let (first, end) = text.split_once("..").expect("EVERY_SEEDS is a range");
        first.parse().expect("a number")..end.parse().expect("a number")
    });
    let (grammar, mut totals) = (yaml("grammar.yaml"), Totals::default());
    chosen.unwrap_or(usual).for_each(|seed| compare(&grammar, seed, &mut totals));
    println!("{totals:?}");
    let Totals { proven, checked, reproduced, undecided, .. } = totals;
    assert!(checked > proven && proven.min(reproduced) > 5 * undecided, "{totals:?}");
}

fn compare(grammar: &Value, seed: u64, totals: &mut Totals) {
    let mut generator = Generator::new(grammar, seed);
    let objects = generator.generate("objects");
    let folder = folder(&format!("{seed}-{:?}", std::thread::current().id()), items(&objects));
    let entries = Vec::from_iter((0..ENTRIES).map(|_| generator.generate("entry")));
    let output = postern("test - -o json", &folder, &json!(entries).to_string());
    let report: Value =
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{}", printed(&output)));
    assert!(!printed(&output).contains("error"), "seed {seed}: {}", printed(&output));
    let mut server =
        Server::start_in(&folder.0, words("-f all.yaml --dev --bind 80=127.0.0.1:0 --bind 443=127.0.0.1:0"));
    let ports = ["http://", "https://"].map(|scheme| server.listener(scheme));
    let traffic = Vec::from_iter((0..REQUESTS).map(|_| {
        let request: Request = serde_json::from_value(generator.generate("request")).expect("a request");
        (request.send(ports), request)
    }));
    for (entry, result) in entries.iter().zip(items(&report["tests"])) {
        let context = format!("seed {seed}: {entry}\n{result}\n{objects}");
        let mut selected = traffic.iter().filter(|(response, request)| request.is_selected(entry, response));
        match (result["differences"][0]["found"].as_str(), items(&result["counterexamples"])) {
            (None, _) => {
                totals.proven += 1;
                for (response, request) in selected {
                    totals.checked += 1;
                    assert!(!request.breaks(&entry["expect"], response), "{request:?} refutes {context}");
                }
            }
            (_, [example]) => {
                totals.reproduced += 1;
                let request = Request::of_example(example);
                let refutes = |response: Response| {
                    request.is_selected(entry, &response) && request.breaks(&entry["expect"], &response)
                };
                assert!(
                    (0..ATTEMPTS).any(|_| refutes(request.send(ports))),
                    "{:?} at {context}",
                    request.send(ports)
                );
            }
            (Some(found), _) if found.contains("selects no request") => {
                totals.empty += 1;
                assert!(selected.next().is_none(), "a request is selected at {context}");
            }
            _ => totals.undecided += 1,
        }
    }
}

impl Request {
    /// Reads the `curl` line.
    fn of_example(example: &Value) -> Self {
        let has_key = items(&example["conditions"]).contains(&json!("with valid credentials"));
        let mut request = Self { method: "GET".into(), has_key, ..Self::default() };
        let mut words = words(example["command"].as_str().expect("a command")).into_iter().skip(1);
        while let Some(word) = words.next() {
            match word.as_str() {
                "-X" => request.method = words.next().expect("a method"),
                "--request-target" => request.path = Vec::from_iter(words.next()),
                "-H" => {
                    let line = words.next().expect("a header");
                    let (name, value) = line.split_once([':', ';']).expect("a header");
                    request.headers.insert(name.into(), value.trim().into());
                }
                url => {
                    let url: http::Uri = url.parse().expect("a URL");
                    request.is_https = url.scheme_str() == Some("https");
                    request.host = url.host().expect("a host").into();
                    request.path = vec![url.path().into()];
                    request.query = url.query().map(|query| format!("?{query}")).unwrap_or_default();
                }
            }
        }
        request
    }

    fn send(&self, [http, https]: [SocketAddr; 2]) -> Response {
        let Self { method, host, .. } = self;
        let mut lines = Vec::from_iter(self.headers.iter().map(|(name, value)| format!("{name}: {value}")));
        lines.extend(self.has_key.then(|| format!("x-key: {KEY}")));
        let lines = Vec::from_iter(lines.iter().map(String::as_str));
        let target = format!("{}{}", self.path[0], self.query);
        let response = match self.is_https {
            true => tls::connect(https, host, None).and_then(|stream| {
                stream.sock.set_nodelay(true)?;
                client::send(stream, method, host, &target, &lines, "")
            }),
            false => client::connect(http)
                .and_then(|stream| client::send(stream, method, host, &target, &lines, "")),
        };
        response.unwrap_or_else(|error| panic!("{self:?}: {error}"))
    }

    /// Returns whether it has reached a backend, and an entry is about it.
    fn is_selected(&self, entry: &Value, response: &Response) -> bool {
        let (backend, path) = (response.backend(), self.path.last().expect("a path"));
        let fits = |selector: &Value| {
            selector.as_object().expect("a selector").iter().all(|(field, value)| {
                match (field.as_str(), value.as_str().expect("text")) {
                    ("gateway", _) => true,
                    ("host", host) => {
                        host.strip_prefix('*').map_or(self.host == host, |suffix| self.host.ends_with(suffix))
                    }
                    ("method", method) => self.method == method,
                    ("path", exact) => path == exact,
                    ("pathPrefix", prefix) => format!("{path}/").starts_with(&format!("{prefix}/")),
                    ("backend", name) => name.ends_with(&format!("/{backend}")),
                    _ => panic!("{selector}"),
                }
            })
        };
        !backend.is_empty() && fits(&entry["every"]) && !items(&entry["except"]).iter().any(fits)
    }

    fn breaks(&self, expect: &Value, response: &Response) -> bool {
        expect.get("protection").is_some() && !self.has_key
            || expect.get("scheme").is_some() && !self.is_https
            || expect.get("namespace").is_some_and(|namespace| *namespace != response.echo()["namespace"])
            || expect.get("rateLimit").is_some()
                && !response.headers.iter().any(|(name, _)| name.contains("ratelimit"))
    }
}
