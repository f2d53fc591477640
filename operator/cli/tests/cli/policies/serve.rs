//! `serve` does with policies what `route` predicts, and follows their files.

use std::fs;
use std::net::SocketAddr;

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::server::{Server, eventually};

use super::{edited, json};

/// Serves the fixture with echo backends. Returns the addresses of its three listeners.
fn start(name: &str) -> (Folder, Server, [SocketAddr; 3]) {
    let folder = Folder::with_shop(name);
    fs::write(folder.file(), edited(&[])).expect("writable");
    let binds = [80, 81, 82].map(|port| format!("--bind={port}=127.0.0.1:0"));
    let mut server =
        Server::start_in(&folder.0, ["-f", ".", "--dev"].map(String::from).into_iter().chain(binds));
    let lines = [(); 3].map(|()| server.line());
    let addresses = ["http", "alt", "internal"].map(|name| {
        let line = lines.iter().find(|line| line.contains(&format!("shop/web {name}"))).expect(name);
        line.trim_start_matches("http://")
            .split(' ')
            .next()
            .and_then(|it| it.parse().ok())
            .expect("an address")
    });
    (folder, server, addresses)
}

#[test]
fn responses_are_those_that_route_predicts() {
    let (_folder, _server, addresses) = start("policies-predicted");
    let variants = [
        &["accept: text/html"][..],
        &["accept: application/json", "content-length: 2000000000"],
        &["content-type: application/grpc", "content-length: 0"],
    ];
    for (port, address) in [(80, addresses[0]), (82, addresses[2])] {
        for path in ["/cart", "/upload", "/api", "/empty", "/nothing"] {
            for headers in variants {
                let options: String = headers.iter().map(|header| format!(" -H '{header}'")).collect();
                let predicted =
                    json(&format!("route -f policies.yaml http://a.test:{port}{path}{options}"), "");
                // The backend would wait for the body.
                if predicted["answer"].is_null() && headers.contains(&variants[1][1]) {
                    continue;
                }
                let response = get(address, "a.test", path, headers);
                let context = format!("{port} {path} {headers:?}: {response:?}, predicted {predicted:#}");
                if response.header("grpc-status").is_empty() {
                    assert_eq!(
                        u64::from(response.status),
                        predicted["answer"]["status"].as_u64().unwrap_or(200),
                        "{context}"
                    );
                }
                assert_eq!(
                    response.header("location"),
                    predicted["location"].as_str().unwrap_or_default(),
                    "{context}"
                );
                if let Some(with) = predicted["replaced"]["with"].as_str().filter(|_| response.status != 302)
                {
                    assert_eq!(
                        with,
                        format!("{} ({} bytes)", response.header("content-type"), response.body.len()),
                        "{context}"
                    );
                }
                for (name, values) in
                    predicted["responseHeaders"].as_object().expect("the policy sets headers")
                {
                    assert_eq!(response.header(name), values[0].as_str().unwrap_or_default(), "{context}");
                }
            }
        }
    }
}

#[test]
fn policies_filters_and_pages_are_reloaded() {
    let (folder, mut server, [web, ..]) = start("policies-reloaded");
    let page = || get(web, "a.test", "/empty", &[]).body;
    let token = || get(web, "a.test", "/api", &[]).echo()["headers"]["authorization"].clone();
    assert_eq!((page(), token()), ("<h1>Sorry</h1>".into(), "Bearer hunter2".into()));
    let edits =
        [("<h1>Sorry</h1>", "Later"), ("prefix: \"Bearer \"", "prefix: \"Token \""), ("DENY", "NEVER")];
    fs::write(folder.file(), edited(&edits)).expect("writable");
    eventually("the new page", page, |page| page == "Later");
    assert_eq!(token(), "Token hunter2");
    assert_eq!(get(web, "a.test", "/api", &[]).header("x-frame-options"), "NEVER");

    fs::write(folder.file(), edited(&[("{name: pages, namespace", "{name: other, namespace")]))
        .expect("writable");
    server.says("ReferenceUnresolved");
    assert_eq!(page(), "Later", "the last content of a ConfigMap stays in use");
}
