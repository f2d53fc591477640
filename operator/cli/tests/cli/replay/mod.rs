//! `postern replay` and `diff --traffic`. `operator/cli/tests/replay` compares verdicts with real proxies.

mod arrivals;
mod hits;
mod log_corpora;
mod log_readers;
mod pairs;
mod reports;
mod rewrites;
mod verdicts;

use postern_support::folder::Folder;
use postern_support::run::postern;
use postern_support::transcript::{finish, transcript, words};

/// The format of [`line`].
const FORMAT: &str = "--log-format '$msec $remote_addr $scheme $host $request_method $request_uri $content_length $request_time $status $proxy_upstream_name $upstream_addr'";

/// Returns the line of a request that has gone to `shop/api`.
fn line(target: &str) -> String {
    format!("1772704800.000 203.0.113.9 http shop.test GET {target} 0 0.004 200 shop-api-80 10.1.0.7:8080\n")
}

/// Returns an object of the namespace `shop`. `spec` is YAML in one line, without its braces.
fn object(kind: &str, name: &str, spec: &str) -> String {
    let version = match kind {
        "Service" => "v1",
        "Ingress" => "networking.k8s.io/v1",
        "Gateway" | "HTTPRoute" => "gateway.networking.k8s.io/v1",
        _ => "postern.dev/v1alpha1",
    };
    format!(
        "---\n{{apiVersion: {version}, kind: {kind}, metadata: {{name: {name}, namespace: shop}}, spec: {{{spec}}}}}\n"
    )
}

/// Returns a route for the prefix `/NAME`, with further conditions of its match.
fn route(name: &str, conditions: &str, action: &str) -> String {
    let rule = format!("{{matches: [{{path: {{value: /{name}}}, {conditions}}}], {action}}}");
    object(
        "HTTPRoute",
        name,
        &format!("parentRefs: [{{name: web}}], hostnames: [shop.test], rules: [{rule}]"),
    )
}

const TO_API: &str = "backendRefs: [{name: api, port: 80}]";
const TO_NEXT: &str = "backendRefs: [{name: next, port: 80}]";

/// Returns a route to `shop/api` with a policy.
fn guarded(name: &str, kind: &str, spec: &str) -> String {
    let target = format!("targetRefs: [{{group: gateway.networking.k8s.io, kind: HTTPRoute, name: {name}}}]");
    [route(name, "", TO_API), object(kind, name, &format!("{target}, {spec}"))].concat()
}

/// Returns a Gateway with these routes, and their Services.
fn shop(routes: &[String]) -> String {
    let gateway = object(
        "Gateway",
        "web",
        "gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]",
    );
    let services = ["api", "next"].map(|name| object("Service", name, "ports: [{port: 80}]"));
    [gateway, services.concat(), routes.concat()].concat()
}

/// Asserts the exit code of a command line in a folder and parts of its transcript, which it returns.
#[track_caller]
fn expect(folder: &Folder, line: &str, code: u8, parts: &[&str]) -> String {
    let mut command = postern();
    command.current_dir(&folder.0).args(words(&line.replace("FORMAT", FORMAT)));
    let seen = transcript(line, &finish(command, ""));
    assert!(seen.contains(&format!("\nexit code: {code}\n")), "expected exit code {code}:\n{seen}");
    parts.iter().for_each(|part| assert!(seen.contains(part), "expected `{part}`:\n{seen}"));
    seen
}
