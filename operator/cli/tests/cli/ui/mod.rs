//! The server of `postern ui` and `postern serve --ui`. `operator/cli/tests/page` tests the page itself, in a browser.

mod answers;
mod cluster;
mod problems;
mod replay;
mod safety;

use std::net::SocketAddr;

use postern_support::client::{get, post};
use postern_support::run::postern;
use postern_support::server::Server;
use postern_support::transcript::words;
use serde_json::Value;

/// A running page.
pub struct Page {
    server: Server,
    address: SocketAddr,
    /// The header line with the token.
    authorization: String,
}

impl Page {
    /// Starts `postern ui` with a line of arguments.
    pub fn start(arguments: &str) -> Self {
        let mut server = start(&format!("ui {arguments}"));
        let url = server.line();
        Self::at(server, &url)
    }

    /// Starts `postern serve --ui` with a line of arguments.
    fn serve(arguments: &str) -> Self {
        let mut server = start(&format!("serve --ui {arguments}"));
        server.says("ui: http://");
        let url =
            server.said.lines().find_map(|line| line.strip_prefix("ui: ")).expect("it was said").to_owned();
        Self::at(server, &url)
    }

    fn at(server: Server, url: &str) -> Self {
        let (address, token) = url.trim_start_matches("http://").split_once("/#token=").expect(url);
        Self {
            server,
            address: address.parse().expect(url),
            authorization: format!("authorization: Bearer {token}"),
        }
    }

    /// Returns the response of an endpoint that takes no question.
    fn get(&self, name: &str) -> Value {
        let response = get(self.address, "localhost", &format!("/api/{name}"), &[&self.authorization]);
        serde_json::from_str(&response.body).unwrap_or_else(|_| panic!("{}", response.body))
    }

    /// Returns the response to a question.
    pub fn ask(&self, name: &str, question: &Value) -> Value {
        let path = format!("/api/{name}");
        let response = post(self.address, "localhost", &path, &[&self.authorization], &question.to_string());
        serde_json::from_str(&response.body).unwrap_or_else(|_| panic!("{}", response.body))
    }
}

fn start(line: &str) -> Server {
    let mut command = postern();
    command.args(words(line));
    Server::start(command)
}

/// Returns the items of a list, or none.
pub fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

/// Returns the selection of each rule of a topology, as the page sends it.
fn rules(topology: &Value) -> Vec<Value> {
    let mut all = Vec::new();
    for gateway in items(&topology["gateways"]) {
        for listener in items(&gateway["listeners"]) {
            for mut rule in items(&listener["rules"]).iter().cloned() {
                (rule["gateway"], rule["listener"]) = (gateway["name"].clone(), listener["name"].clone());
                all.push(rule);
            }
        }
    }
    all
}
