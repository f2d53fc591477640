//! `postern serve --production` opens a Gateway to no more clients than its manifests name. Linux has all of 127.0.0.0/8.

use std::fs;
use std::io::Write;
use std::net::{Ipv4Addr, SocketAddr, TcpStream, UdpSocket};
use std::time::Duration;

use postern_dataplane_support::{Http3, any_certificate, reserved_address};
use postern_support::client::{connect, exchange, try_get};
use postern_support::folder::Folder;
use postern_support::run::{TIMEOUT, changed};
use postern_support::server::{Server, eventually};

/// Returns a Gateway without routes that has this port, these `spec.addresses`, and these fields in its parameters.
fn gateway(name: &str, port: u16, addresses: &str, parameters: &str) -> String {
    format!(
        "apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {{name: {name}, namespace: shop}}
spec: {{{parameters}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {{name: {name}, namespace: shop}}
spec:
  gatewayClassName: postern
  addresses: [{addresses}]
  infrastructure: {{parametersRef: {{group: postern.dev, kind: PosternParameters, name: {name}}}}}
  listeners: [{{name: http, port: {port}, protocol: HTTP}}]
---
"
    )
}

fn serve(name: &str, manifests: &str, flags: &str) -> (Folder, Server) {
    let folder = Folder::with(name, &[("shop.yaml", manifests)]);
    let server = Server::start_in(&folder.0, ["-f", "shop.yaml"].into_iter().chain(flags.split(' ')));
    (folder, server)
}

fn replace(folder: &Folder, manifests: &str) {
    folder.write("shop.new", manifests);
    fs::rename(folder.0.join("shop.new"), folder.file()).expect("renamed");
}

fn free_port() -> u16 {
    reserved_address().port()
}

/// Returns the last bytes of those of 127.0.0.1, 127.0.0.5 and 127.0.0.6 that respond to a client at 127.0.0.1.
fn responding(port: u16) -> Vec<u8> {
    let responds = |last: &u8| try_get((Ipv4Addr::new(127, 0, 0, *last), port).into(), "a", "/", &[]).is_ok();
    [1, 5, 6].into_iter().filter(responds).collect()
}

fn ranges(network: &str) -> String {
    format!("service: {{loadBalancerSourceRanges: [{network}]}}")
}

#[test]
fn each_gateway_listens_only_where_it_asks_for() {
    let elsewhere = ranges("192.0.2.0/24");
    let [other, own, invalid] = ["192.0.2.0/24", "192.0.2.0/24, 127.0.0.1/32", "office"].map(|networks| {
        format!("service: {{annotations: {{service.beta.kubernetes.io/load-balancer-source-ranges: '{networks}'}}}}")
    });
    let cases: [(&str, &str, &[u8]); 13] = [
        ("", "", &[1, 5, 6]),
        ("{value: 127.0.0.5}", "", &[5]),
        ("{routability: Cluster}", "", &[1]),
        ("{routability: Cluster, value: 10.96.0.9}", &elsewhere, &[1]),
        ("{routability: Cluster}, {type: IPAddress}", "", &[1, 5, 6]),
        ("{value: 127.0.0.6}, {value: 127.0.0.5}", "", &[6]),
        ("", "service: {type: ClusterIP}", &[1]),
        ("{value: 127.0.0.5}", "service: {type: ClusterIP}", &[5]),
        ("", "service: {type: NodePort}", &[1, 5, 6]),
        ("", &elsewhere, &[]),
        ("", &other, &[]),
        ("", &own, &[1, 5, 6]),
        ("", &invalid, &[]),
    ];
    let ports = cases.map(|_| free_port());
    let all =
        cases.iter().enumerate().map(|(index, it)| gateway(&format!("g{index}"), ports[index], it.0, it.1));
    let (_folder, mut server) = serve("private-each", &all.collect::<String>(), "--production");
    server.listener("shop/g0");
    for ((addresses, parameters, expected), port) in cases.into_iter().zip(ports) {
        assert_eq!(responding(port), expected, "{addresses} {parameters}");
    }
    server.says("Gateway shop/g12 admits no peer");
    server.says("Gateway shop/g5 listens only on 127.0.0.6, and not at `spec.addresses[1]`");
    server.terminate();
    server.wait();
    let said = server.rest();
    assert!(!said.contains("effect only"), "{said}");
}

#[test]
fn address_that_cannot_be_had_closes_only_its_gateway() {
    let [far, odd, public] = [(); 3].map(|()| free_port());
    let closed = gateway("far", far, "{value: 192.0.2.1}", "")
        + &gateway("odd", odd, "{routability: example.com/vpn}", "");
    let all = closed.clone() + &gateway("public", public, "", "");
    let (_folder, mut server) = serve("private-missing", &all, "--production --admin 127.0.0.1:0");
    server.listener("shop/public");
    server.admin();
    server.says(&format!(
        "Gateway shop/far: port {far} stays closed, because `spec.addresses[0]` asks for 192.0.2.1"
    ));
    server.says(&format!("--bind shop/far:{far}=ADDRESS:{far}"));
    server.says(&format!("Gateway shop/odd: port {odd} stays closed"));
    assert_eq!([far, odd, public].map(responding), [vec![], vec![], vec![1, 5, 6]]);

    let (_folder, mut server) = serve("private-alone", &closed, "--production");
    server.says("no port could be opened");
    assert_eq!(server.wait().code(), Some(1));
}

#[test]
fn bind_takes_precedence_over_the_address_and_keeps_the_ranges() {
    let [nat, listed] = [(); 2].map(|()| free_port());
    let all =
        gateway("nat", 80, "{value: 192.0.2.1}", "") + &gateway("office", 81, "", &ranges("192.0.2.0/24"));
    let flags = format!("--production --bind 80=127.0.0.6:{nat} --bind shop/office:81=127.0.0.6:{listed}");
    let (_folder, mut server) = serve("private-bind", &all, &flags);
    server.listener("shop/nat");
    assert_eq!([nat, listed].map(responding), [vec![6], vec![]]);
}

#[test]
fn addresses_and_ranges_do_not_lock_out_a_laptop() {
    let manifests = gateway("web", 80, "{value: 192.0.2.1}", &ranges("192.0.2.0/24"));
    let (_folder, mut server) = serve("private-laptop", &manifests, "--bind 80=0");
    assert_eq!(responding(server.listener("shop/web").port()), [1]);
    server.says("`service.loadBalancerSourceRanges` takes effect only on a cluster, and with");
}

#[test]
fn reload_follows_addresses_and_ranges() {
    let [port, public] = [(); 2].map(|()| free_port());
    let all =
        |addresses, parameters| gateway("web", port, addresses, parameters) + &gateway("www", public, "", "");
    let (folder, mut server) = serve("private-reload", &all("", ""), "--production");
    server.listener("shop/web");
    let (other, own) = (ranges("127.0.0.9/32"), ranges("127.0.0.1/32"));
    let steps: [(&str, &str, &[u8]); 8] = [
        ("{value: 127.0.0.5}", "", &[5]),
        ("{value: 127.0.0.6}", &own, &[6]),
        ("{value: 192.0.2.1}", "", &[]),
        ("{routability: Cluster}", "", &[1]),
        ("{routability: example.com/vpn}", "", &[]),
        ("", "", &[1, 5, 6]),
        ("", &other, &[]),
        ("", &own, &[1, 5, 6]),
    ];
    for (addresses, parameters, expected) in steps {
        replace(&folder, &all(addresses, parameters));
        eventually(&format!("{addresses} {parameters}"), || responding(port), |found| found == expected);
        assert_eq!(responding(public), [1, 5, 6]);
    }
}

#[test]
fn ranges_judge_the_peer_and_not_the_client_that_it_names() {
    let behind_proxy = |name, network| {
        let parameters = ranges(network) + ", dataPlane: {trustedProxies: [127.0.0.0/8], proxyProtocol: {}}";
        gateway(name, free_port(), "{value: 127.0.0.1}", &parameters)
    };
    let all = behind_proxy("client", "203.0.113.7/32") + &behind_proxy("peer", "127.0.0.1/32");
    let (_folder, mut server) = serve("private-peer", &all, "--production");
    let ask = |mut stream: TcpStream| {
        stream.write_all(b"PROXY TCP4 203.0.113.7 127.0.0.1 1000 80\r\n")?;
        exchange(stream, "a", "/", &[])
    };
    assert!(connect(server.listener("shop/client")).and_then(ask).is_err());
    assert!(connect(server.listener("shop/peer")).and_then(ask).is_ok());
    server.says("the peer is not in loadBalancerSourceRanges");
}

#[test]
fn ranges_cover_datagrams() {
    let backend = UdpSocket::bind("127.0.0.1:0").expect("a free port");
    backend.set_read_timeout(Some(TIMEOUT)).expect("a socket");
    let edits = [
        ("kind: HTTPRoute", "kind: UDPRoute"),
        ("sectionName: http", "sectionName: dns"),
        ("[{port: 8080}]", "[{port: 8080, protocol: UDP}]"),
    ];
    let manifests = changed("parameters.yaml", &edits).replace("dataPlane: {}", &ranges("127.0.0.9/32"))
        + &format!(
            "---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {{name: app, namespace: shop, labels: {{kubernetes.io/service-name: app}}}}
addressType: IPv4
endpoints: [{{addresses: [127.0.0.1]}}]
ports: [{{port: {}, protocol: UDP}}]
",
            backend.local_addr().expect("an address").port()
        );
    let (_folder, mut server) = serve("private-udp", &manifests, "--production --bind 80=0 --bind 53/udp=0");
    server.listener("shop/web http");
    let address = server.listener("shop/web dns");
    let send = |from: &str| {
        UdpSocket::bind((from, 0)).and_then(|it| it.send_to(from.as_bytes(), address)).expect("it is sent")
    };
    send("127.0.0.8");
    server.says("the peer is not in loadBalancerSourceRanges");
    send("127.0.0.9");
    let mut received = [0; 9];
    backend.recv(&mut received).expect("it is forwarded");
    assert_eq!(&received, b"127.0.0.9");
}

#[tokio::test]
async fn ranges_cover_http3_also_after_a_migration() {
    let start = |name, network| -> (Folder, Server, SocketAddr) {
        let manifests = gateway("web", 443, "", &(ranges(network) + ", dataPlane: {http3: {}}"))
            .replace("protocol: HTTP", "protocol: HTTPS, tls: {certificateRefs: [{name: tls}]}");
        let (folder, mut server) = serve(name, &manifests, "--dev --all-parameters --bind 443=0");
        let address = server.listener_with_http3("shop/web").1.expect("HTTP/3");
        (folder, server, address)
    };
    let tls = any_certificate::client(&[]);
    let (_folder, mut server, address) = start("private-h3-other", "127.0.0.9/32");
    let attempt =
        tokio::time::timeout(Duration::from_millis(500), Http3::connect(address, &tls, "localhost"));
    assert!(!matches!(attempt.await, Ok(Ok(_))));
    server.says("the peer is not in loadBalancerSourceRanges");

    let (_folder, _server, address) = start("private-h3-own", "127.0.0.1/32");
    let client = Http3::connect(address, &tls, "localhost").await.expect("a handshake");
    assert_eq!(client.get("https://localhost/").await.expect("a response").status, 404);
    client.rebind(Ipv4Addr::new(127, 0, 0, 8).into()).expect("a socket");
    let closed = async {
        while client.get("https://localhost/").await.is_ok() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    tokio::time::timeout(TIMEOUT, closed).await.expect("the connection is closed");
}
