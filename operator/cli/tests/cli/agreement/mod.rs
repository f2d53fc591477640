//! Explanations agree with a running data plane, for generated requests under generated routes, policies and Ingresses.
//!
//! `POSTERN_FULL_TESTS=1` sends 10,000 requests, and `AGREEMENT_SEED=N` only those of one set of manifests. Other tests
//! repeat the sets with an HTTPS listener, and send all requests over HTTP/3.

mod cases;
mod grammar;
mod world;

use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::net::SocketAddr;

use postern_dataplane_support::blocking::{Client, certificate, h2c};
use postern_dataplane_support::grammar::Generator;
use postern_dataplane_support::{Http3, any_certificate, test_size, within};
use postern_support::folder::Folder;
use postern_support::server::Server;
use postern_support::transcript::words;
use serde::Deserialize;
use serde_json::{Value, json};

use self::grammar::generator;
use self::world::{AT_LOGIN, CLAIMS, SECRET, World, credentials};
use crate::ui::{Page, items};

const FULL_SETS: u64 = 125;
const USUAL_SETS: u64 = 6;
const REQUESTS_PER_SET: usize = 80;
/// The server name of all connections with TLS.
const SERVER_NAME: &str = "a.test";
const FLAGS: &str = "--ingress --ingress-annotations --ingress-gateway shop/edge";

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Request {
    method: String,
    host: String,
    target: String,
    headers: BTreeMap<String, String>,
    is_http2: bool,
    is_http3: bool,
    has_credentials: bool,
}

/// What both sides have to agree about.
#[derive(Debug, Default, PartialEq)]
struct Outcome {
    status: u16,
    rule: Option<String>,
    reason: Option<String>,
    /// `Location`, `grpc-status` and those that a TrafficPolicy names.
    response_headers: BTreeMap<String, Vec<String>>,
    /// The lines of the head that the backend gets.
    forwarded: Option<Vec<String>>,
}

#[test]
fn explanations_agree_with_the_data_plane() {
    compare_sets(test_size(USUAL_SETS, FULL_SETS), false);
}

#[test]
fn explanations_agree_over_http3() {
    compare_sets(USUAL_SETS, true);
}

#[test]
#[ignore = "takes a minute"]
fn explanations_of_all_sets_agree_over_http3() {
    compare_sets(FULL_SETS, true);
}

fn compare_sets(sets: u64, is_http3: bool) {
    let world = World::start();
    if let Ok(seed) = env::var("AGREEMENT_SEED") {
        compare(&world, seed.parse().expect("AGREEMENT_SEED is a number"), is_http3);
        return;
    }
    let outcomes = Vec::from_iter((0..sets).flat_map(|seed| compare(&world, seed, is_http3)));
    // Manifests that close everything would agree too.
    let forwarded = outcomes.iter().filter(|outcome| outcome.forwarded.is_some()).count();
    let reasons = BTreeSet::from_iter(outcomes.iter().filter_map(|outcome| outcome.reason.as_ref()));
    assert!(
        forwarded > outcomes.len() / 5 && reasons.len() > 5,
        "{forwarded} are forwarded, and others get {reasons:?}"
    );
}

/// Compares the requests for one set of manifests, and returns their outcomes.
fn compare(world: &World, seed: u64, is_http3: bool) -> Vec<Outcome> {
    let mut generator = generator(seed);
    let mut objects = generator.generate("objects");
    let (port, secret) = if is_http3 { (443, turn_http3_on(&mut objects)) } else { (80, String::new()) };
    let manifests = world.manifests(&objects) + &secret;
    let folder = Folder::with(&format!("agreement-{port}-{seed}"), &[("all.yaml", &manifests)]);
    let line = format!("-f all.yaml --all-parameters --access-log --bind {port}=127.0.0.1:0 {FLAGS}");
    let mut server = Server::start_in(&folder.0, words(&line));
    let page = Page::start(&format!("-f '{}' {FLAGS}", folder.0.join("all.yaml").display()));
    let (address, udp) = server.listener_with_http3("shop/edge");
    let connection = is_http3.then(|| {
        let tls = any_certificate::client(&[]);
        world.runtime.block_on(Http3::connect(udp.expect("HTTP/3"), &tls, SERVER_NAME)).expect("a handshake")
    });
    let runs = Vec::from_iter((0..REQUESTS_PER_SET).map(|_| {
        let request = Request::generate(&mut generator, is_http3);
        let explained = request.explain(&page);
        let served = request.send(world, address, connection.as_ref(), explained.response_headers.keys());
        (request, explained, served)
    }));
    // The log is written in batches, so waiting for each line would take long.
    let outcomes = runs.into_iter().map(|(request, explained, mut served)| {
        let logged: Value = serde_json::from_str(&server.line()).expect("a line of the access log");
        served.reason = text(&logged["reason"]);
        served.rule = logged["route"]
            .as_str()
            .map(|route| format!("{} rule {}", route.trim_start_matches("HTTPRoute/"), logged["rule"]));
        assert_eq!(explained, served, "AGREEMENT_SEED={seed}: {request:?}\n{manifests}");
        served
    });
    outcomes.collect()
}

/// Changes the generated Gateway to HTTPS, for which its parameters have HTTP/3. Returns a further YAML document with its Secret.
fn turn_http3_on(objects: &mut Value) -> String {
    let listener = &mut objects[0]["spec"]["listeners"][0];
    listener["port"] = json!(443);
    listener["protocol"] = json!("HTTPS");
    listener["tls"] = json!({ "certificateRefs": [{ "name": "tls" }] });
    let pair = certificate(&[SERVER_NAME]);
    let secret = json!({
        "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "tls", "namespace": "shop" }, "type": "kubernetes.io/tls",
        "stringData": { "tls.crt": pair["chain"], "tls.key": pair["key"] },
    });
    format!("\n---\n{secret}")
}

impl Request {
    fn generate(generator: &mut Generator<'_>, is_http3: bool) -> Self {
        let mut request: Self = serde_json::from_value(generator.generate("request")).expect("a request");
        request.is_http2 &= !request.headers.contains_key("connection");
        if is_http3 {
            request.is_http3 = true;
            request.headers.remove("connection");
        }
        if request.has_credentials {
            request.headers.extend(credentials());
        }
        request
    }

    fn url(&self, host: &str) -> String {
        format!("{}://{host}{}", if self.is_http3 { "https" } else { "http" }, self.target)
    }

    fn lines(&self) -> String {
        let lines = self.headers.iter().flat_map(|(name, value)| [name, ": ", value, "\r\n"]);
        format!("host: {}\r\n{}", self.host, String::from_iter(lines))
    }

    fn explain(&self, page: &Page) -> Outcome {
        let (user, claims) = if self.has_credentials { ("ada", CLAIMS) } else { ("", "") };
        let version = if self.is_http3 {
            "3"
        } else if self.is_http2 {
            "2"
        } else {
            ""
        };
        let question = json!({
            "method": self.method, "url": self.url(SERVER_NAME), "headers": self.lines(),
            "proxy": "127.0.0.1", "user": user, "claims": claims, "version": version,
        });
        let answer = page.ask("route", &question);
        assert!(!answer.to_string().contains(SECRET), "{answer}");
        let explained = answer["now"].get("explained").unwrap_or_else(|| panic!("{answer}"));
        let trace = &explained["trace"];
        let grpc_status = trace.get("grpcStatus").map(Value::to_string);
        let status = explained["answer"]["status"].as_u64().filter(|_| grpc_status.is_none()).unwrap_or(200);
        let mut response_headers = BTreeMap::deserialize(&explained["responseHeaders"]).unwrap_or_default();
        response_headers.insert("location".into(), Vec::from_iter(text(&explained["location"])));
        response_headers.insert("grpc-status".into(), Vec::from_iter(grpc_status));
        let forwarded = trace.get("backendRequest").map(|sent| {
            let start = [&sent["method"], &sent["target"]].map(|part| text(part).expect("text")).join(" ");
            let lines = items(&sent["headers"])
                .iter()
                .map(|line| Vec::from_iter(items(line).iter().filter_map(text)).join(": "));
            let mark = if explained["backends"][0]["backend"] == "shop/login:80" { AT_LOGIN } else { "" };
            self.in_order([format!("{mark}{start}")].into_iter().chain(lines).collect())
        });
        let reason = text(&trace["reason"]);
        // The rule that wins an ambiguous path is shown, but does not take the request.
        let is_taken = reason.as_deref() != Some("malformed_request")
            || items(&trace["steps"]).last().is_some_and(|last| last["step"] != "routing");
        let winner = explained["winner"]["name"].as_str().filter(|_| is_taken);
        let rule = winner.and_then(|name| Some(name.split_once(" match ")?.0.to_owned()));
        Outcome { status: status.try_into().expect("a status"), rule, reason, response_headers, forwarded }
    }

    /// Returns the outcome with these headers of the response, and without what only the access log says.
    fn send<'n>(
        &self,
        world: &World,
        address: SocketAddr,
        http3: Option<&Http3>,
        names: impl Iterator<Item = &'n String>,
    ) -> Outcome {
        let Self { method, host, target, headers, .. } = self;
        let body =
            "\0".repeat(headers.get("content-length").map_or(0, |length| length.parse().expect("a length")));
        let mut outcome = Outcome::default();
        if self.is_http2 || self.is_http3 {
            let request = http::Request::builder().method(&**method).uri(self.url(host));
            let request = headers.iter().fold(request, |request, (name, value)| request.header(name, value));
            let request = request.body(&*body).expect("a request");
            let reply = world.runtime.block_on(ask_on_stream(address, http3, request));
            let (status, fields) = reply.unwrap_or_else(|error| panic!("{self:?}: {error}"));
            let values = |name| {
                fields.get_all(name).iter().map(|value| value.to_str().expect("text").into()).collect()
            };
            outcome.status = status.as_u16();
            outcome.response_headers = names.map(|name| (name.clone(), values(name))).collect();
        } else {
            let mut client = Client::connect(address);
            client.send(format!("{method} {target} HTTP/1.1\r\n{}\r\n{body}", self.lines()));
            let answer = client.answer_to(method);
            let values = |name: &str| answer.headers(name).into_iter().map(String::from).collect();
            outcome.status = answer.status;
            outcome.response_headers = names.map(|name| (name.clone(), values(name))).collect();
        }
        // An explanation does not name the provider's pages, which are usually discovered.
        for values in outcome.response_headers.values_mut() {
            values.retain(|value| !value.starts_with("https://login.test/"));
        }
        let hide = |line: String| match line.split_once(": ") {
            Some((name, value)) if value.contains(SECRET) => format!("{name}: <redacted>"),
            Some((name @ "x-request-id", id)) if [32, 36].contains(&id.len()) => {
                format!("{name}: <generated>")
            }
            _ => line,
        };
        outcome.forwarded =
            world.heads.try_recv().ok().map(|head| self.in_order(head.into_iter().map(hide).collect()));
        outcome
    }

    /// Sorts the headers of an HTTP/2 or HTTP/3 request by name. Their order depends on whether `Host` is among them.
    fn in_order(&self, mut head: Vec<String>) -> Vec<String> {
        if self.is_http2 || self.is_http3 {
            head[1..].sort_by_key(|line| line.split(':').next().map(String::from));
        }
        head
    }
}

/// Sends a request over HTTP/3 if there is such a connection, and otherwise over HTTP/2. Returns the head of the response.
async fn ask_on_stream(
    address: SocketAddr,
    http3: Option<&Http3>,
    request: http::Request<&str>,
) -> Result<(http::StatusCode, http::HeaderMap), Box<dyn std::error::Error>> {
    let Some(connection) = http3.cloned() else {
        let head = h2c::ask(&h2c::connect(address).await, request).await?.head;
        return Ok((head.status, head.headers));
    };
    let body = String::from(*request.body());
    let head = request.map(|_| ());
    // On the connection's own thread, no packet leaves between a head and its end. The data plane would then expect a body.
    let asking = tokio::spawn(async move { connection.ask_with(head, body.into()).await });
    let answer = within("a response", asking).await??;
    Ok((answer.status, answer.headers))
}

fn text(value: &Value) -> Option<String> {
    value.as_str().map(String::from)
}
