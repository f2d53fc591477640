//! A data plane with a small configuration, and blocking raw sockets on both sides of it.

mod backend;
mod client;
pub mod collector;
pub mod guards;
pub mod h2c;
mod log;
mod tls;
pub mod traces;
mod wait;

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

pub use backend::{Backend, Peer, ReceivedRequest};
pub use client::{Answer, Client};
pub use log::Log;
use postern_config::{Config, Port};
use postern_dataplane::{Applied, Binds, Plane, Settings};
use serde_json::{Value, json};
pub use tls::{certificate, handshake};
use tokio::runtime::Runtime;
pub use wait::{assert_fastest_below, until};

use crate::http3::relay::{self, Relay};

/// How long a test waits for anything before it fails.
pub const TIMEOUT: Duration = Duration::from_secs(5);

/// A running data plane with the listener `http` on port 80.
pub struct Gateway {
    runtime: Runtime,
    plane: Option<Plane>,
    applied: Applied,
    /// Stands in for port 80 while tests are repeated over HTTP/3.
    relay: Option<Relay>,
    uses_http3: bool,
}

impl Gateway {
    /// Serves the rules of one route with the default settings.
    pub fn start(rules: &[Value], backends: &[(&str, SocketAddr)]) -> Self {
        Self::with(|_| (), config(rules, backends))
    }

    /// Serves a configuration with changed settings.
    pub fn with(change: impl FnOnce(&mut Settings), config: Value) -> Self {
        let free: SocketAddr = ([127, 0, 0, 1], 0).into();
        let overrides = [80, 443, 8080, 8443].map(|port: u16| (port.into(), free)).into();
        let binds = Binds { overrides, ..Binds::default() };
        let mut settings = Settings { workers: 1, binds, ..Settings::default() };
        change(&mut settings);
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
        let runtime = runtime.expect("a runtime");
        let plane = Plane::start(settings).expect("a plane");
        let mut gateway = Self {
            runtime,
            plane: Some(plane),
            applied: Applied::default(),
            relay: None,
            uses_http3: relay::is_on(),
        };
        gateway.apply(config);
        gateway
    }

    /// Relays the clients of port 80 over HTTP/3, from the next configuration on.
    pub fn use_http3(&mut self) {
        self.uses_http3 = true;
    }

    /// Replaces the configuration.
    pub fn apply(&mut self, config: Value) {
        let mut config: Config = serde_json::from_value(config).expect("a configuration");
        let port = Port::from(80);
        let is_relayed = self.uses_http3 && relay::upgrade_listeners(&mut config, port);
        let plane = self.plane.as_ref().expect("a plane that runs");
        self.applied = self.runtime.block_on(plane.apply(Arc::new(config)));
        assert!(self.applied.failed.is_empty(), "{:?}", self.applied);
        assert!(self.applied.refused.is_empty(), "{:?}", self.applied);
        if is_relayed {
            let bound = *self.applied.http3.get(&80).expect("port 80 can have HTTP/3");
            let running = self.relay.take().filter(|relay| relay.gateway == bound);
            let relay = running.unwrap_or_else(|| self.runtime.block_on(Relay::start(bound)));
            self.applied.open.insert(port, relay.address);
            self.relay = Some(relay);
        }
    }

    /// Returns where a listener port is bound.
    pub fn address(&self, port: u16) -> SocketAddr {
        self.address_of(port.into())
    }

    /// Returns the same for a port of any transport.
    pub fn address_of(&self, port: Port) -> SocketAddr {
        self.applied.open[&port]
    }

    /// Connects to port 80.
    pub fn client(&self) -> Client {
        Client::connect(self.address(80))
    }

    /// Sends one request on a new connection and reads the response.
    pub fn ask(&self, request: &str) -> Answer {
        let mut client = self.client();
        client.send(request);
        client.answer()
    }

    /// Starts to drain in the background.
    pub fn drain(&mut self, within: Duration) {
        let plane = self.plane.take().expect("a plane that runs");
        self.runtime.spawn(plane.drain(within));
    }

    /// Returns the metrics.
    pub fn metrics(&self) -> String {
        self.plane.as_ref().expect("a plane that runs").metrics()
    }

    /// Returns the value of a counter without labels.
    pub fn counter(&self, name: &str) -> u64 {
        self.value(name).expect("the metric")
    }

    /// Waits until a series exists and has this value. Panics after [`TIMEOUT`].
    pub fn await_value(&self, series: &str, value: u64) {
        let until = Instant::now() + TIMEOUT;
        while self.value(series) != Some(value) {
            assert!(Instant::now() < until, "{series} is {:?}, not {value}", self.value(series));
            std::thread::sleep(Duration::from_millis(2));
        }
    }

    fn value(&self, name: &str) -> Option<u64> {
        let metrics = self.metrics();
        let value = metrics.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
        Some(value?.parse().expect("a number"))
    }

    /// Returns the runtime of the test, for asynchronous clients.
    pub fn runtime(&self) -> &Runtime {
        &self.runtime
    }
}

/// Builds a configuration with one listener and one route.
pub fn config(rules: &[Value], backends: &[(&str, SocketAddr)]) -> Value {
    let indexed = rules.iter().enumerate().map(|(index, rule)| {
        let mut rule = rule.clone();
        rule["index"] = index.into();
        rule
    });
    let endpoints =
        backends.iter().map(|(key, address)| ((*key).to_owned(), json!({ "endpoints": [address] })));
    json!({
        "listeners": { "http": { "port": 80, "protocol": { "type": "http" } } },
        "routes": { "HTTPRoute/shop/web": {
            "created": 0,
            "attachments": [{ "listener": "http" }],
            "rules": indexed.collect::<Vec<_>>(),
        } },
        "backends": endpoints.collect::<serde_json::Map<_, _>>(),
    })
}

/// Builds a rule that forwards the path prefix `path` to `backend`.
pub fn rule(path: &str, backend: &str) -> Value {
    json!({
        "matches": [{ "path": { "type": "PathPrefix", "value": path } }],
        "action": {
            "type": "forward",
            "filters": [],
            "backends": [{ "target": { "backend": backend }, "weight": 1 }],
            "timeouts": {},
        },
    })
}

/// Builds the same for a backend that speaks HTTP/2 in cleartext.
pub fn h2c_rule(path: &str, backend: &str) -> Value {
    let mut rule = rule(path, backend);
    rule["action"]["backends"][0]["protocol"] = json!("h2c");
    rule
}

/// Builds a rule with filters.
pub fn filtered(path: &str, backend: &str, filters: Value) -> Value {
    let mut rule = rule(path, backend);
    rule["action"]["filters"] = filters;
    rule
}

/// Starts a backend that reads each request and gives it the same response.
pub fn answering(response: impl AsRef<[u8]>) -> Backend {
    let response = response.as_ref().to_vec();
    Backend::start(move |mut peer| {
        while peer.request().is_some() {
            peer.send(&response);
        }
    })
}

/// Starts a gateway that forwards everything to an echo backend.
pub fn echo() -> (Gateway, Backend) {
    let backend = Backend::echo();
    let gateway = Gateway::start(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]);
    (gateway, backend)
}

/// Starts a gateway that forwards everything to a backend that runs `handler` for each connection.
pub fn gateway_with(handler: impl Fn(Peer) + Send + Sync + 'static) -> (Gateway, Backend) {
    let backend = Backend::start(handler);
    let gateway = Gateway::start(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]);
    (gateway, backend)
}
