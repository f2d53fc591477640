//! PosternParameters in `postern serve`: which of them count, and what happens when a reload changes them.

use std::fs;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

use postern_dataplane::{ClientAddress, ForwardedCertificate, Options, Settings};
use postern_support::client::{exchange, get, try_get};
use postern_support::folder::Folder;
use postern_support::run::{TIMEOUT, fixtures};
use postern_support::server::{Server, eventually};
use postern_translate::manifest::{self, Source};
use postern_translate::snapshot::{Claim, Snapshot};

/// Returns a Gateway with a route, and with parameters that have this `dataPlane`.
fn manifests(data_plane: &str) -> String {
    let template = fs::read_to_string(fixtures().join("parameters.yaml")).expect("the fixture is there");
    template.replace("dataPlane: {}", &format!("dataPlane: {data_plane}"))
}

/// Replaces the manifests of a folder as editors do.
fn replace(folder: &Folder, text: &str) {
    let new = folder.file().with_extension("new");
    fs::write(&new, text).expect("writable");
    fs::rename(new, folder.file()).expect("renamed");
}

fn serve(name: &str, data_plane: &str, flags: &[&str]) -> (Folder, Server, SocketAddr) {
    let folder = Folder::with_shop(name);
    replace(&folder, &manifests(data_plane));
    let arguments = ["-f", "shop.yaml", "--dev", "--bind", "80=127.0.0.1:0", "--bind", "53/udp=127.0.0.1:0"];
    let mut server = Server::start_in(&folder.0, arguments.iter().chain(flags));
    let address = server.listener("shop/web http");
    (folder, server, address)
}

/// Returns the status of a request whose head has 3 kB.
fn status_of_large_head(address: SocketAddr) -> u16 {
    get(address, "a", "/", &[&format!("x-large: {}", "a".repeat(3000))]).status
}

#[test]
fn every_field_reaches_the_settings_of_the_data_plane() {
    let text = manifests(
        "{workers: 3, drainSeconds: 7, connections: 50, connectionsPerClient: 5, trustedProxies: [10.0.0.0/8, '::1/128'], \
          proxyProtocol: {optional: true}, clientAddress: {from: Hops, hops: 2}, requestId: {header: X-Id}, \
          forwardClientCertificate: Leaf, preserveHeaderCase: true, grpcWeb: true, streamsPerConnection: 250, \
          maxHeadBytes: 100000, bufferedBodies: {perConnection: 1Mi, total: 2M}, accessLog: None, \
          cache: 4M, compressionMemory: 3M, concurrentHealthChecks: 9, connectionAge: 8s, \
          backendConnections: 40, concurrentLookups: 11, mirrorsPerWorker: 12, \
          timeouts: {keepAlive: 1s, clientIdle: 2s, backendIdle: 3s, tunnelIdle: 4s, connect: 5s, callout: 6s, udpSession: 7s}}",
    );
    let loaded = manifest::load(&[Source { name: "parameters.yaml".into(), text }]);
    assert_eq!(loaded.errors, []);
    let mut snapshot = Snapshot { objects: loaded.objects, ..Snapshot::default() };
    (snapshot.settings.claim, snapshot.settings.all_parameters) = (Claim::OurAndMissingClasses, true);
    let plans = postern_translate::translate(&snapshot).plans;
    let variables = &plans.values().next().expect("a Gateway").variables;
    let mut settings = Settings::default();
    Options::from_variables(variables).expect("the data plane takes them").apply(&mut settings);

    assert_eq!((settings.workers, settings.drain.as_secs(), settings.trusted_proxies.len()), (3, 7, 2));
    assert!(settings.proxy_protocol_optional && settings.preserve_header_case && settings.grpc_web);
    assert!(matches!(settings.client_address, ClientAddress::Hops(hops) if hops.get() == 2));
    assert_eq!(settings.request_id.as_ref().map(http::HeaderName::as_str), Some("x-id"));
    assert_eq!(settings.client_certificate, ForwardedCertificate::Leaf);
    let it = settings.limits;
    assert_eq!((it.connections, it.connections_per_client, it.streams, it.head_bytes), (50, 5, 250, 100_000));
    assert_eq!((it.buffered_per_connection, it.buffered_total), (1 << 20, Some(2_000_000)));
    assert_eq!((it.compression_memory, it.health_checks), (Some(3_000_000), 9));
    assert_eq!(it.cache_memory, Some(4_000_000));
    assert_eq!((it.upstream_connections, it.upstream_connections_per_endpoint), (40, 30));
    assert_eq!((settings.dns.lookups, it.mirrors), (11, 12));
    assert_eq!(it.connection_age, Some(Duration::from_secs(8)));
    let timeouts =
        [it.keep_alive, it.client_idle, it.backend_idle, it.tunnel_idle, it.connect, it.callout, it.udp_idle];
    assert_eq!(timeouts, [1, 2, 3, 4, 5, 6, 7].map(Duration::from_secs));
}

#[test]
fn limits_count_without_a_flag_and_what_describes_a_deployment_does_not() {
    let fields = "{maxHeadBytes: 2048, trustedProxies: [127.0.0.0/8], proxyProtocol: {}, clientAddress: {from: TrustedProxies}}";
    let (_folder, mut server, address) = serve("ignored", fields, &[]);
    assert_eq!(status_of_large_head(address), 431);
    let forwarded = get(address, "a", "/", &["x-forwarded-for: 203.0.113.7"]);
    assert_eq!(forwarded.echo()["headers"]["x-forwarded-for"], "127.0.0.1");
    server.says("`dataPlane.proxyProtocol`, `dataPlane.trustedProxies` take effect only on a cluster");
    server.says("`dataPlane.clientAddress` of its PosternParameters needs `trustedProxies`");
}

#[test]
fn all_parameters_count_with_the_flag() {
    let (_folder, _server, address) =
        serve("all", "{trustedProxies: [127.0.0.0/8], proxyProtocol: {}}", &["--all-parameters"]);
    assert!(try_get(address, "a", "/", &[]).is_err(), "the PROXY protocol is required");
    let mut stream = TcpStream::connect(address).expect("it listens");
    stream.write_all(b"PROXY TCP4 203.0.113.7 127.0.0.1 1000 80\r\n").expect("it is open");
    let response = exchange(stream, "a", "/", &[]).expect("a response");
    assert_eq!(response.echo()["headers"]["x-forwarded-for"], "203.0.113.7");
}

#[test]
fn reload_changes_parameters_on_the_same_addresses_and_loses_no_request() {
    let (folder, mut server, address) = serve("replaced", "{}", &[]);
    server.listener("shop/web dns");
    let mut unfinished = TcpStream::connect(address).expect("it listens");
    unfinished.set_read_timeout(Some(TIMEOUT)).expect("a socket");
    unfinished.write_all(b"POST / HTTP/1.1\r\nhost: a\r\ncontent-length: 2\r\n\r\no").expect("it is open");
    let is_done = AtomicBool::new(false);
    std::thread::scope(|scope| {
        scope.spawn(|| {
            let began = std::time::Instant::now();
            while !is_done.load(Relaxed) && began.elapsed() < TIMEOUT {
                assert_eq!(get(address, "a", "/", &[]).status, 200);
            }
        });
        for (fields, status) in
            [("{maxHeadBytes: 2048}", 431), ("{maxHeadBytes: 4096}", 200), ("{maxHeadBytes: 1024}", 431)]
        {
            replace(&folder, &manifests(fields));
            eventually(fields, || status_of_large_head(address), |found| *found == status);
        }
        is_done.store(true, Relaxed);
    });
    unfinished.write_all(b"k").expect("it is still open");
    let mut response = String::new();
    unfinished.read_to_string(&mut response).expect("the first data plane responds, and closes");
    assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    drop(unfinished);
    server.terminate();
    assert!(server.wait().success());
    let rest = server.rest();
    assert!(!rest.contains("://") && !rest.contains("error"), "no address has changed: {rest}");
}

#[test]
fn address_moves_to_another_gateway_in_one_reload() {
    let folder = Folder::with_shop("moved");
    let gateway = |name: &str, port: u16| {
        format!(
            "apiVersion: gateway.networking.k8s.io/v1\nkind: Gateway\nmetadata: {{name: {name}, namespace: shop}}\n\
             spec: {{gatewayClassName: postern, listeners: [{{name: p{port}, port: {port}, protocol: HTTP}}]}}\n---\n"
        )
    };
    replace(&folder, &gateway("c", 80));
    let address = postern_dataplane_support::reserved_address();
    let bind = format!("80={address}");
    let mut server =
        Server::start_in(&folder.0, ["-f", "shop.yaml", "--bind", &bind, "--bind", "81=127.0.0.1:0"]);
    assert_eq!(server.listener("shop/c p80"), address);
    replace(&folder, &gateway("b", 80));
    assert_eq!(server.listener("shop/b p80"), address, "from a Gateway that is gone");
    replace(&folder, &(gateway("a", 80) + &gateway("b", 81)));
    assert_eq!(server.listener("shop/a p80"), address, "from a Gateway that stays");
}
