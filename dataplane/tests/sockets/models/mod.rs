//! Model servers: balancing by the prompt, routing by model, and the pickers of InferencePools.

mod picker;
mod prefix;
mod routing;

use std::net::SocketAddr;

use postern_dataplane_support::blocking::{Backend, config, rule};
use serde_json::{Value, json};

const POOL: &str = "InferencePool/ai/llama:8000";
const JSON: &str = "Content-Type: application/json\r\n";

/// Starts a server that responds with its address.
fn server() -> Backend {
    Backend::start(|mut peer| {
        let name = peer.stream.local_addr().expect("it is bound").to_string();
        while peer.request().is_some() {
            let cookies = "set-cookie: a=1\r\nx-many: 1\r\nx-many: 2";
            peer.send(format!(
                "HTTP/1.1 200 OK\r\n{cookies}\r\nContent-Length: {}\r\n\r\n{name}",
                name.len()
            ));
        }
    })
}

/// Returns a configuration whose only rule leads to a pool without a picker.
fn pool(endpoints: impl IntoIterator<Item = SocketAddr>) -> Value {
    let mut config = config(&[rule("/", POOL)], &[]);
    let mut endpoints = Vec::from_iter(endpoints);
    endpoints.sort_unstable();
    config["backends"][POOL] = json!({ "endpoints": endpoints });
    config["backendSettings"][POOL] = json!({ "loadBalancing": { "algorithm": "prefix" } });
    config
}

fn route_by_model(config: &mut Value) {
    config["trafficPolicies"] = json!({ "ai/models": { "modelRouting": { "paths": ["/v1"] } } });
    config["listenerPolicies"] = json!({ "http": [["ai/models"]] });
}

/// Returns a request with further lines of headers.
fn post(path: &str, headers: &str, body: &str) -> String {
    format!("POST {path} HTTP/1.1\r\nHost: a\r\n{headers}Content-Length: {}\r\n\r\n{body}", body.len())
}

fn chunked(path: &str, headers: &str, body: &str) -> String {
    let head = format!("POST {path} HTTP/1.1\r\nHost: a\r\n{headers}Transfer-Encoding: chunked\r\n\r\n");
    format!("{head}{:x}\r\n{body}\r\n0\r\n\r\n", body.len())
}

/// Returns the body of a chat whose prompt has about so many bytes, and begins like that of no other number.
fn chat(number: usize, bytes: usize) -> String {
    let content = format!("{number:>8}").repeat(bytes / 8);
    json!({ "model": "llama", "messages": [{ "role": "user", "content": content }] }).to_string()
}

fn series(name: &str) -> String {
    format!("{name}{{backend=\"{POOL}\"}}")
}
