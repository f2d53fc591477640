//! `--cluster` behind a proxy. The proxy and the API server are both on this machine.

use std::io::{BufRead, BufReader, Write, copy};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{fs, thread};

use postern_support::run::{changed, postern};
use postern_support::transcript::finish;
use serde_json::Value;

use crate::cluster::Cluster;

/// Starts a proxy that leads every CONNECT to this port of the loopback address. Returns its URL and the number of its tunnels.
fn proxy(port: u16) -> (String, Arc<AtomicUsize>) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let url = format!("http://{}", listener.local_addr().expect("an address"));
    let tunnels = Arc::new(AtomicUsize::new(0));
    let counted = tunnels.clone();
    thread::spawn(move || {
        for client in listener.incoming().flatten() {
            counted.fetch_add(1, Ordering::Relaxed);
            thread::spawn(move || tunnel(&client, port));
        }
    });
    (url, tunnels)
}

fn tunnel(mut client: &TcpStream, port: u16) -> std::io::Result<()> {
    let mut reader = BufReader::new(client);
    let head =
        Vec::from_iter((&mut reader).lines().map_while(Result::ok).take_while(|line| !line.is_empty()));
    if !head.first().is_some_and(|line| line.starts_with("CONNECT ")) {
        return Ok(());
    }
    let server = TcpStream::connect(("127.0.0.1", port))?;
    client.write_all(b"HTTP/1.1 200 OK\r\n\r\n")?;
    thread::scope(|scope| {
        scope.spawn(|| copy(&mut &server, &mut { client }));
        let _ = copy(&mut reader, &mut &server);
        server.shutdown(Shutdown::Both)
    })
}

/// Runs `table --cluster` with a proxy in the environment or in the kubeconfig, and returns whether it was used.
fn is_used(name: &str, is_in_kubeconfig: bool, no_proxy: &str) -> bool {
    let cluster = Cluster::start(name, &changed("cluster.yaml", &[]), |_| true);
    let mut config: Value =
        serde_json::from_slice(&fs::read(&cluster.kubeconfig).expect("it is there")).expect("JSON");
    let entry = &mut config["clusters"][0]["cluster"];
    let port = entry["server"].as_str().and_then(|url| url.rsplit(':').next()?.parse().ok()).expect("a port");
    let (url, tunnels) = proxy(port);
    // No proxy is used for 127.0.0.1. The unspecified address is not exempt, and also leads to the loopback interface.
    entry["server"] = format!("http://0.0.0.0:{port}").into();
    let mut command = postern();
    for variable in ["HTTP_PROXY", "HTTPS_PROXY", "http_proxy", "https_proxy", "no_proxy"] {
        command.env_remove(variable);
    }
    if is_in_kubeconfig {
        entry["proxy-url"] = url.into();
    } else {
        command.env("HTTP_PROXY", &url).env("HTTPS_PROXY", &url);
    }
    fs::write(&cluster.kubeconfig, config.to_string()).expect("a file can be written");
    command
        .args(["table", "--cluster", "shop/web"])
        .env("KUBECONFIG", &cluster.kubeconfig)
        .env("NO_PROXY", no_proxy);
    let output = finish(command, "");
    assert!(String::from_utf8_lossy(&output.stdout).starts_with("Gateway shop/web"), "{output:?}");
    tunnels.load(Ordering::Relaxed) > 0
}

#[test]
fn proxy_of_the_environment_is_used_unless_no_proxy_covers_the_server() {
    assert!(is_used("proxy-plain", false, ""));
    assert!(is_used("proxy-own-address", false, "localhost,127.0.0.1"), "that covers the proxy alone");
    assert!(!is_used("proxy-excepted", false, "0.0.0.0"));
    assert!(!is_used("proxy-empty-entries", false, ",0.0.0.0,"));
}

#[test]
fn proxy_of_the_kubeconfig_is_always_used() {
    assert!(is_used("proxy-kubeconfig", true, "*"));
}
