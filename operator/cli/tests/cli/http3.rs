//! `dataPlane.http3` in `postern serve`, and in the commands that explain.

use std::net::{SocketAddr, UdpSocket};
use std::time::Duration;

use postern_dataplane_support::{Http3, any_certificate, http3, reserved_address};
use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::run::{changed, postern};
use postern_support::server::{Server, eventually};
use postern_support::transcript::{finish, transcript, words};

const HTTPS: &str = "protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}";

/// Returns a Gateway with this `dataPlane`, the listeners `http` and `https`, and further ones.
fn manifests(data_plane: &str, further: &[&str]) -> String {
    let mut listeners = format!("{{name: https, port: 443, {HTTPS}}}");
    listeners.extend(further.iter().map(|listener| format!("\n  - {{{listener}}}")));
    let data_plane = format!("dataPlane: {data_plane}");
    let edits = [
        ("dataPlane: {}", data_plane.as_str()),
        ("{name: dns, port: 53, protocol: UDP}", listeners.as_str()),
        (", sectionName: http", ""),
    ];
    changed("parameters.yaml", &edits)
}

/// Starts `postern serve`, and returns it with the address of `http`. Its next line is that of `https`.
fn serve(folder: &Folder, https: &str) -> (Server, SocketAddr) {
    let line = format!("-f on.yaml --dev --bind 80=127.0.0.1:0 --bind 443={https}");
    let mut server = Server::start_in(&folder.0, words(&line));
    let http = server.listener("shop/web http");
    (server, http)
}

#[tokio::test]
async fn serve_offers_it_on_the_port_of_https() {
    let folder = Folder::with("http3-served", &[("on.yaml", &manifests("{http3: {}}", &[]))]);
    let (mut server, _) = serve(&folder, "127.0.0.1:0");
    let address = server.listener_with_http3("shop/web https").1.expect("HTTP/3");
    let client =
        Http3::connect(address, &any_certificate::client(&[]), "localhost").await.expect("a handshake");
    assert_eq!(client.get("https://localhost/").await.expect("a response").status, 200);
}

#[test]
fn serve_warns_of_a_udp_port_that_is_taken_and_keeps_serving() {
    let folder = Folder::with("http3-taken", &[("on.yaml", &manifests("{http3: {}}", &[]))]);
    let (address, _taken) = taken_for_udp();
    let (mut server, http) = serve(&folder, &address.to_string());
    assert_eq!(server.listener_with_http3("shop/web https"), (address, None));
    server.says("warning: Gateway shop/web listener https: a data plane does not offer HTTP/3");
    assert_eq!(get(http, "a", "/", &[]).status, 200);
}

/// Replaces the files during a request, so that another port needs its socket. Waits for the line of that port.
async fn request_outlasts(name: &str, edit: fn(&str) -> String, awaited: &str) {
    let before = manifests("{http3: {}, drainSeconds: 300}", &[]);
    let folder = Folder::with(name, &[("on.yaml", &before)]);
    // No client of another test gets a port of this IP address.
    let address = SocketAddr::from(([127, 0, 61, 4], taken_for_udp().0.port()));
    let binds = format!("--bind 80=127.0.0.1:0 --bind 443={address} --bind 443/udp={address}");
    let line = format!("-f on.yaml --dev --all-parameters --admin 127.0.0.1:0 {binds}");
    let mut server = Server::start_in(&folder.0, words(&line));
    server.listener("shop/web http");
    assert_eq!(server.listener_with_http3("shop/web https").1, Some(address));
    let client =
        Http3::connect(address, &any_certificate::client(&[]), "localhost").await.expect("a handshake");
    let request = http::Request::post("https://localhost/").body(()).expect("a request");
    let mut upload = client.send(request).await.expect("open");
    // Streams are accepted in order.
    assert_eq!(client.get("https://localhost/").await.expect("a response").status, 200);

    folder.write("on.yaml", edit(&before));
    server.says("port 443/udp opens when the earlier HTTP/3 connections");
    // The pages are replaced before the messages are printed.
    assert_eq!(get(server.admin(), "admin", "/readyz", &[]).status, 200, "a wait for a drain is no failure");
    upload.finish().await.expect("open");
    assert_eq!(http3::answer(&mut upload).await.expect("a response").status, 200);
    client.quic.close(0x100u32.into(), b"");
    while !server.line().contains(awaited) {}
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn serve_finishes_the_requests_of_a_removed_gateway_and_then_offers_it_for_the_next() {
    request_outlasts("http3-renamed", |text| text.replace("name: web", "name: next"), "HTTP/3").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn serve_finishes_the_requests_and_then_opens_the_udp_listener() {
    let add =
        |text: &str| text.replace("listeners:", "listeners:\n  - {name: own, port: 443, protocol: UDP}");
    request_outlasts("http3-displaced", add, "shop/web own").await;
}

/// Starts `postern serve`, and returns the token of its stateless reset for one connection ID (RFC 9000 section 10.3).
fn reset_token(folder: &Folder, address: SocketAddr, flags: &str) -> Vec<u8> {
    let line = format!("-f on.yaml --dev --bind 80=127.0.0.1:0 --bind 443={address} {flags}");
    let mut server = Server::start_in(&folder.0, words(line.trim_end()));
    server.listener("shop/web http");
    assert_eq!(server.listener_with_http3("shop/web https").1, Some(address));
    let (client, mut reset) = (UdpSocket::bind("127.0.0.1:0").expect("a free port"), [0; 64]);
    client.connect(address).expect("loopback");
    client.set_read_timeout(Some(Duration::from_secs(1))).expect("a socket");
    let ask = || client.send(&[0x40; 64]).and_then(|_| client.recv(&mut reset));
    let size = eventually("a reset", ask, Result::is_ok).expect("a datagram");
    reset[size - 16..size].to_vec()
}

#[test]
fn only_serve_with_the_same_state_and_address_resets_the_connections_of_a_killed_one() {
    let folder = Folder::with("http3-reset", &[("on.yaml", &manifests("{http3: {}}", &[]))]);
    let port = taken_for_udp().0.port();
    let [address, other] = [5, 6].map(|host| SocketAddr::from(([127, 0, 61, host], port)));
    let token = reset_token(&folder, address, "--state state");
    assert_eq!(reset_token(&folder, address, "--state state"), token);
    assert_ne!(reset_token(&folder, other, "--state state"), token);
    std::fs::create_dir(folder.0.join("copy")).expect("a folder");
    std::fs::copy(folder.0.join("state/sessions.state"), folder.0.join("copy/sessions.state"))
        .expect("a file");
    assert_ne!(reset_token(&folder, address, "--state copy"), token);
    assert_ne!(reset_token(&folder, address, ""), reset_token(&folder, address, ""));
}

/// Returns an address that is reserved for TCP, and the socket that has it for UDP.
fn taken_for_udp() -> (SocketAddr, UdpSocket) {
    let mut addresses = std::iter::repeat_with(reserved_address).take(20);
    addresses.find_map(|address| Some((address, UdpSocket::bind(address).ok()?))).expect("a free port")
}

#[test]
fn commands_say_where_it_is_offered_and_why_not() {
    let [shared, other] = [853, 8443].map(|port| format!("name: port-{port}, port: {port}, {HTTPS}"));
    let odd = manifests(
        "{http3: {advertisedPort: 444}}",
        &[&shared, &other, "name: dns, port: 853, protocol: UDP"],
    );
    let [off, on] = ["{}", "{http3: {}}"].map(|data_plane| manifests(data_plane, &[]));
    let proxied = manifests("{http3: {}, proxyProtocol: {}, trustedProxies: [10.0.0.0/8]}", &[]);
    let tests = "- {request: 'GET https://a/', http3: true, expect: {headers: {via: 3.0 postern}}}";
    let files = [
        ("off.yaml", &*off),
        ("on.yaml", &*on),
        ("odd.yaml", &*odd),
        ("proxied.yaml", &*proxied),
        ("tests", tests),
    ];
    let folder = Folder::with("http3-explained", &files);
    let lines = [
        "route -f on.yaml https://a/ --http3",
        "route -f on.yaml http://a/ --http3",
        "route -f on.yaml --udp 443",
        "route -f off.yaml https://a/ --http3",
        "route -f proxied.yaml https://a/ --http3",
        "route -f odd.yaml https://a/",
        "route -f odd.yaml https://a:853/ --http3",
        "route -f odd.yaml https://a:8443/ --http3",
        "test -f on.yaml tests",
        "diff off.yaml on.yaml",
        "lint -f on.yaml",
        "lint -f odd.yaml",
    ];
    let transcripts = lines.map(|line| {
        let mut command = postern();
        command.current_dir(&folder.0).args(words(line)).arg("--assume-secrets");
        transcript(line, &finish(command, ""))
    });
    insta::assert_snapshot!("commands", transcripts.join("\n"));
}
