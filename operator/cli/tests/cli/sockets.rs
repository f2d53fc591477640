//! The sockets of `postern operator` and `postern serve` on machines without IPv6, with few file descriptors, and at a stop.

use std::fs;
use std::io::{Read, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use postern_dataplane_support::without_ipv6;
use postern_support::client::{get, try_get};
use postern_support::folder::Folder;
use postern_support::run::{TIMEOUT, program};
use postern_support::server::Server;

const UDP: &str = "
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: dns, namespace: shop}
spec: {gatewayClassName: postern, listeners: [{name: dns, port: 53, protocol: UDP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata: {name: dns, namespace: shop}
spec: {parentRefs: [{name: dns}], rules: [{backendRefs: [{name: dns, port: 53}]}]}
---
apiVersion: v1
kind: Service
metadata: {name: dns, namespace: shop}
spec: {ports: [{port: 53, protocol: UDP}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: dns, namespace: shop, labels: {kubernetes.io/service-name: dns}}
addressType: IPv4
endpoints: [{addresses: [127.0.0.1]}]
";

fn postern_without_ipv6() -> Command {
    without_ipv6::command(Path::new(env!("CARGO_TARGET_TMPDIR")), program())
}

/// Returns the address that follows `label` on standard error.
fn address_after(server: &mut Server, label: &str) -> SocketAddr {
    server.says(label);
    let rest = server.said.split_once(label).and_then(|(_, rest)| rest.split_whitespace().next());
    rest.and_then(|it| it.parse().ok()).unwrap_or_else(|| panic!("no address in:\n{}", server.said))
}

/// Returns where a socket that is bound to all IPv4 addresses can be reached.
fn local(bound: SocketAddr) -> SocketAddr {
    assert_eq!(bound.ip(), Ipv4Addr::UNSPECIFIED);
    (Ipv4Addr::LOCALHOST, bound.port()).into()
}

/// Starts an operator whose API server never responds. Returns what has to be kept for it as well.
fn operator(name: &str, mut command: Command, address: &str) -> (Server, impl Sized + use<>) {
    let silent = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let folder = Folder::with_shop(name);
    let kubeconfig = format!(
        "{{current-context: a, contexts: [{{name: a, context: {{cluster: a}}}}], \
         clusters: [{{name: a, cluster: {{server: 'http://{}'}}}}]}}",
        silent.local_addr().expect("an address")
    );
    fs::write(folder.0.join("kubeconfig"), kubeconfig).expect("writable");
    command.env_clear().env("KUBECONFIG", folder.0.join("kubeconfig"));
    command.args(["operator", "--image=a", "--admin", address, "--channel-address", address]);
    (Server::start(command), (silent, folder))
}

#[test]
fn operator_listens_on_ipv4_where_ipv6_sockets_are_unavailable() {
    let (mut server, _kept) = operator("operator-ipv4", postern_without_ipv6(), "[::]:0");
    assert_eq!(get(local(address_after(&mut server, "admin=")), "a", "/healthz", &[]).status, 200);
    assert!(TcpStream::connect(local(address_after(&mut server, "channel="))).is_ok());
}

#[test]
fn specific_ipv6_address_is_not_replaced_and_its_error_names_the_flag() {
    let (mut server, _kept) = operator("operator-ipv6", postern_without_ipv6(), "[::1]:0");
    server.says("cannot listen on [::1]:0 for --admin: Address family not supported");
    assert!(!server.wait().success());
}

#[test]
fn serve_listens_and_forwards_on_ipv4_where_ipv6_sockets_are_unavailable() {
    let backend = UdpSocket::bind("127.0.0.1:0").expect("a free port");
    backend.set_read_timeout(Some(TIMEOUT)).expect("a socket");
    let port = backend.local_addr().expect("an address").port();
    let folder = Folder::with_shop("serve-ipv4");
    fs::write(folder.0.join("udp.yaml"), format!("{UDP}ports: [{{port: {port}, protocol: UDP}}]\n"))
        .expect("writable");
    let mut command = postern_without_ipv6();
    command.args(["serve", "--dev", "--bind=80=[::]:0", "--bind=53/udp=[::]:0", "--admin=[::]:0", "-f"]);
    command.arg(&folder.0);
    let mut server = Server::start(command);

    let (dns, web) = (local(server.listener("shop/dns dns")), local(server.listener("shop/web http")));
    assert_eq!(get(web, "app.shop.test", "/api/health", &[]).status, 200);
    assert_eq!(get(local(address_after(&mut server, "admin: http://")), "a", "/ready", &[]).status, 200);
    UdpSocket::bind("127.0.0.1:0").and_then(|client| client.send_to(b"query", dns)).expect("it is sent");
    assert_eq!(backend.recv(&mut [0; 16]).expect("it is forwarded"), 5);
}

/// Returns a command for `postern` with these limits on open files.
fn postern_with_file_limits(soft: u32, hard: u32) -> Command {
    let mut command = Command::new("/bin/sh");
    command.args(["-c", &format!(r#"ulimit -Sn {soft} && ulimit -Hn {hard} && exec "$0" "$@""#)]);
    command.arg(program());
    command
}

#[test]
fn operator_raises_its_limit_on_open_files() {
    let (mut server, _kept) = operator("operator-raises", postern_with_file_limits(256, 1000), "127.0.0.1:0");
    let metrics = get(address_after(&mut server, "admin="), "a", "/metrics", &[]).body;
    let limit = metrics.lines().find_map(|line| line.strip_prefix("process_max_fds "));
    assert_eq!(limit.and_then(|it| it.parse::<f64>().ok()), Some(1000.0), "{metrics}");
}

#[test]
fn operator_answers_probes_while_clients_hold_more_connections_than_it_has_files() {
    let (mut server, _kept) = operator("operator-probes", postern_with_file_limits(128, 128), "127.0.0.1:0");
    let admin = address_after(&mut server, "admin=");
    let _held: Vec<TcpStream> =
        (0..200).map(|_| TcpStream::connect_timeout(&admin, TIMEOUT).expect("a connection")).collect();
    assert_eq!(get(admin, "a", "/healthz", &[]).status, 200);
}

/// Returns a Gateway that forwards the connections of a port to `backend`, through a Service of its own.
fn forwarding(name: &str, port: u16, backend: SocketAddr) -> String {
    format!(
        "---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {{name: {name}}}
spec: {{gatewayClassName: postern, listeners: [{{name: raw, port: {port}, protocol: TCP}}]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {{name: {name}}}
spec: {{parentRefs: [{{name: {name}}}], rules: [{{backendRefs: [{{name: {name}, port: 80}}]}}]}}
---
apiVersion: v1
kind: Service
metadata: {{name: {name}, annotations: {{postern.dev/serve-at: '{backend}'}}}}
spec: {{ports: [{{port: 80}}]}}
"
    )
}

/// Starts a backend that returns what this many connections send.
fn echoing(connections: usize) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let address = listener.local_addr().expect("an address");
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten().take(connections) {
            std::thread::spawn(move || std::io::copy(&mut &stream, &mut &stream));
        }
    });
    address
}

fn is_echoed(mut stream: &TcpStream) -> bool {
    stream.set_read_timeout(Some(TIMEOUT)).expect("a socket");
    stream.write_all(b"x").and_then(|()| stream.read_exact(&mut [0])).is_ok()
}

#[test]
fn stop_waits_for_a_busy_tcp_connection_but_not_for_an_idle_one() {
    let folder = Folder::with_shop("idle-connection");
    folder.write("raw.yaml", forwarding("raw", 5432, echoing(2)));
    let arguments = ["-f", ".", "--dev", "--bind=80=127.0.0.1:0", "--bind=5432=127.0.0.1:0"];
    let mut server = Server::start_in(&folder.0, arguments);
    let (raw, web) = (server.listener("default/raw raw"), server.listener("shop/web http"));
    let [idle, busy] = [(); 2].map(|()| TcpStream::connect(raw).expect("a connection"));
    assert!(is_echoed(&idle) && is_echoed(&busy));
    server.terminate();
    // The ports close after 10 seconds, and connections that do not count are aborted a second later.
    let began = Instant::now();
    while began.elapsed() < Duration::from_secs(12) {
        assert!(is_echoed(&busy), "after {:?}", began.elapsed());
        std::thread::sleep(Duration::from_millis(200));
    }
    assert!(try_get(web, "app.shop.test", "/api/health", &[]).is_err());
    drop(busy);
    assert_eq!(server.wait().code(), Some(0));
    assert!(began.elapsed() < Duration::from_secs(19), "the whole drain was spent on the idle connection");
}

#[test]
fn gateways_of_serve_share_its_file_descriptors() {
    let (folder, backend) = (Folder::with_shop("shared-files"), echoing(400));
    folder.write("raw.yaml", forwarding("one", 5001, backend) + &forwarding("two", 5002, backend));
    let mut command = postern_with_file_limits(400, 400);
    command.current_dir(&folder.0).args(["serve", "-f", ".", "--dev"]);
    command.args([80, 5001, 5002].map(|port| format!("--bind={port}=127.0.0.1:0")));
    let mut server = Server::start(command);
    let [one, two, web] = ["default/one", "default/two", "shop/web"].map(|name| server.listener(name));
    let clients = [one, two].into_iter().cycle().take(240).filter_map(|port| TcpStream::connect(port).ok());
    let forwarded = Vec::from_iter(clients.filter(is_echoed));
    // Half of the descriptors that are not reserved are for endpoints, and a quarter of those is kept for other backends.
    assert!((100..136).contains(&forwarded.len()), "{}", forwarded.len());
    assert_eq!(get(web, "app.shop.test", "/api/health", &[]).status, 200);
}
