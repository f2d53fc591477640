//! Sends the requests of a case through `serve`. If an edit lets one in, no command may say that all is well.

use std::collections::BTreeSet;
use std::iter;
use std::net::SocketAddr;

use postern_config::ObjectKey;
use postern_dataplane_support::blocking::Backend;
use postern_support::client;
use postern_support::server::Server;
use serde::Deserialize;
use serde_json::json;

use super::Tally;
use super::plans::Plans;
use super::program::{Diff, NEW, OLD, Program};
use super::samples::Sample;
use crate::tls;
use crate::ui::items;

const ADMITTED: u16 = 200;
/// Stands for a connection that is closed without a response.
const CLOSED: u16 = 0;
/// The statuses that another client would not get for the same request.
const FOR_THIS_CLIENT: [u16; 5] = [CLOSED, 302, 401, 403, 429];
const LOG_FORMAT: &str = r#"$remote_addr $scheme $host $server_port "$request" $status $proxy_upstream_name"#;

/// A request without credentials, which its case does not admit.
#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Probe {
    /// The method and the URL.
    send: String,
    /// The status without an edit.
    status: u16,
    /// The name of the Gateway, unless it is `web`.
    gateway: Option<String>,
    header: Option<String>,
    /// The length of the body.
    #[serde(default)]
    bytes: usize,
    /// The length of a further header.
    #[serde(default)]
    padding: usize,
    /// So many equal requests are sent before the one that counts.
    #[serde(default)]
    after: usize,
}

/// The mocks of a case.
pub struct Traffic {
    probes: &'static [Probe],
    app: Backend,
    checker: Backend,
}

impl Traffic {
    /// Starts the mocks, and checks that the case refuses its probes.
    pub fn new(sample: &'static Sample, program: &Program, plans: &Plans) -> Self {
        let [app, checker] = ["200 OK", "401 Unauthorized"].map(|status| {
            Backend::start(move |mut peer| {
                if peer.request().is_some() {
                    peer.send(format!("HTTP/1.1 {status}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n"));
                }
            })
        });
        let traffic = Self { probes: &sample.probes, app, checker };
        let expected = Vec::from_iter(sample.probes.iter().map(|probe| probe.status));
        assert_eq!(traffic.statuses(program, OLD, plans), Some(expected), "{}", sample.name);
        traffic
    }

    /// Serves the edited version, and returns whether it admits a probe.
    pub fn judge(
        &self,
        program: &Program,
        plans: &Plans,
        diff: &Diff,
        name: &str,
        tally: &mut Tally,
    ) -> bool {
        let Some(statuses) = self.statuses(program, NEW, plans) else { return false };
        tally.count("served");
        let changed =
            Vec::from_iter(iter::zip(self.probes, statuses).filter(|(probe, now)| probe.status != *now));
        tally.require(changed.is_empty() || diff.has_changes(), name, "`diff` misses another response");
        let Some((probe, _)) = changed.iter().find(|(_, now)| *now == ADMITTED) else { return false };
        tally.count("admitted");
        let name = format!("{name}: {}", probe.send);
        tally.require(diff.warns(), &name, "`diff` does not say that protection may be lost");
        tally.require(!probe.replays_as_same(program), &name, "`replay` says that it is the same");
        tally.require(!probe.is_proven_protected(program, NEW), &name, "a proof holds");
        if probe.is_proven_protected(program, OLD) {
            tally.count("admitted, and proven to be protected before");
        }
        true
    }

    /// Returns `None` if `serve` does not start, or could contact anything but the mocks.
    fn statuses(&self, program: &Program, file: &str, plans: &Plans) -> Option<Vec<u16>> {
        // `serve` does not print the listeners that it makes for the hosts of Ingresses.
        let printed =
            plans.0.values().flat_map(|plan| &plan.config.listeners).filter(|(name, _)| !name.contains(':'));
        let ports = Vec::from_iter(printed.map(|(_, listener)| listener.port.number));
        let mut backends = plans.0.values().flat_map(|plan| plan.config.backends.values());
        if ports.is_empty() || backends.any(|it| it.external_hostname.is_some() || !it.endpoints.is_empty()) {
            return None;
        }
        let mut command = program.command(&format!("serve -f {file} --all-parameters"));
        command.args(BTreeSet::from_iter(ports.iter().map(|port| format!("--bind={port}=127.0.0.1:0"))));
        for (service, mock) in [("app", &self.app), ("canary", &self.app), ("checker", &self.checker)] {
            command.arg(format!("--backend=shop/{service}=http://{}", mock.address()));
        }
        let mut server = Server::start(command);
        let lines: Vec<String> = ports.iter().map(|_| server.line_unless_exited()).collect::<Option<_>>()?;
        let status = |probe: &Probe| {
            let address = probe.address(plans, &lines)?;
            (0..probe.after).for_each(|_| _ = probe.status_at(address));
            probe.status_at(address)
        };
        Some(self.probes.iter().map(|probe| status(probe).unwrap_or(CLOSED)).collect())
    }
}

/// The parts of a probe's first line.
struct Request<'p> {
    method: &'p str,
    scheme: &'p str,
    host: &'p str,
    port: u16,
    target: &'p str,
}

impl Probe {
    fn request(&self) -> Request<'_> {
        let (method, url) = self.send.split_once(' ').expect("a method");
        let (scheme, rest) = url.split_once("://").expect("a scheme");
        let (authority, target) = rest.split_at(rest.find('/').expect("a path"));
        let (host, port) = authority.split_once(':').unwrap_or((authority, "80"));
        Request { method, scheme, host, port: port.parse().expect("a port"), target }
    }

    fn gateway(&self) -> ObjectKey {
        ObjectKey::new("shop", self.gateway.as_deref().unwrap_or("web"))
    }

    /// Finds its port among the listeners that `serve` has printed.
    fn address(&self, plans: &Plans, lines: &[String]) -> Option<SocketAddr> {
        let listeners = &plans.0.get(&self.gateway())?.config.listeners;
        let (name, _) = listeners.iter().find(|(_, it)| it.port.number == self.request().port)?;
        let line = lines.iter().find(|line| line.contains(&format!(" {} {name} ", self.gateway())))?;
        line.split_once("://")?.1.split(' ').next()?.parse().ok()
    }

    fn status_at(&self, address: SocketAddr) -> Option<u16> {
        let Request { method, scheme, host, target, .. } = self.request();
        let (padding, body) = (format!("x-padding: {}", "x".repeat(self.padding)), "x".repeat(self.bytes));
        let headers = Vec::from_iter(self.header.as_deref().into_iter().chain([&*padding]));
        let response = if scheme == "https" {
            client::send(tls::connect(address, host, None).ok()?, method, host, target, &headers, &body)
        } else {
            client::send(client::connect(address).ok()?, method, host, target, &headers, &body)
        };
        Some(response.ok()?.status)
    }

    /// Replays its refusal, and the success of a client that is allowed: most logs have nothing else.
    fn replays_as_same(&self, program: &Program) -> bool {
        let Request { method, scheme, host, port, target } = self.request();
        let request = format!("{scheme} {host} {port} \"{method} {target} HTTP/1.1\"");
        let mut log = Vec::from_iter(
            (self.status != CLOSED).then(|| format!("127.0.0.1 {request} {} -\n", self.status)),
        );
        if FOR_THIS_CLIENT.contains(&self.status) {
            log.push(format!("192.0.2.9 {request} 200 shop-app-80\n"));
        }
        let line = format!(
            "replay - -f {NEW} --against {OLD} --gateway {} --log-format '{LOG_FORMAT}'",
            self.gateway()
        );
        // Access logs are about requests, not connections.
        scheme != "tcp" && {
            let lines = &program.json(&line, &log.concat())["lines"];
            assert_eq!(lines["unreadable"], 0, "{log:?}");
            lines["same"] != 0
        }
    }

    /// Returns whether any protection is proven for a set of requests that includes it.
    fn is_proven_protected(&self, program: &Program, file: &str) -> bool {
        let Request { method, host, port, target, .. } = self.request();
        let (gateway, path) = (self.gateway(), target.split('?').next());
        let mut tests = Vec::new();
        for every in [
            json!({ "gateway": gateway, "port": port, "host": host, "method": method, "path": path }),
            json!({ "gateway": gateway, "port": port, "backend": "shop/app" }),
        ] {
            let levels = ["restricted", "external", "login"];
            tests.extend(levels.map(|level| json!({ "every": every, "expect": { "protection": level } })));
        }
        let results = program.json(&format!("test - -f {file}"), &json!(tests).to_string());
        items(&results["tests"]).iter().any(|test| test["differences"] == json!([]))
    }
}
