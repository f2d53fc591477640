//! Policies on connections and datagrams that are forwarded as they are.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream, UdpSocket};

use postern_config::{Port, Protocol};
use postern_dataplane_support::ConfigBuilder;
use postern_dataplane_support::blocking::guards::guarded;
use postern_dataplane_support::blocking::{Backend, Gateway, TIMEOUT};
use postern_dataplane_support::client_hello::ClientHello;
use postern_dataplane_support::{apply, await_metric, serve, settings};
use serde_json::{Value, json};

use super::lingering::with_lingering;
use super::{api_key, closed, logging, outcomes, refusals, with};

const LISTENER: &str = "/listeners/l";
const ROUTE: &str = "/layer4Routes/TLSRoute~1test~1r";

fn forwarding(port: impl Into<Port>, protocol: Protocol, endpoint: SocketAddr) -> Value {
    let builder =
        ConfigBuilder::new().layer4("l", port, "", protocol).layer4_route("r", &["l"], "", &[("s", 1)]);
    serde_json::to_value(&*builder.backend("s", [endpoint]).build()).expect("a configuration")
}

/// Sends bytes on a new connection. Returns whether anything comes back.
fn is_answered(gateway: &Gateway, bytes: &[u8]) -> bool {
    let exchange = TcpStream::connect(gateway.address(80)).and_then(|mut stream| {
        stream.set_read_timeout(Some(TIMEOUT))?;
        stream.write_all(bytes)?;
        stream.read_exact(&mut [0])
    });
    exchange.is_ok()
}

fn greeter() -> Backend {
    Backend::start(|mut peer| {
        peer.send("x");
        while peer.bytes(1).is_some() {}
    })
}

#[test]
fn only_addresses_and_faults_apply_to_connections() {
    let backend = greeter();
    let plain = forwarding(80, Protocol::Tcp, backend.address());
    let mut gateway = Gateway::with(|_| (), plain.clone());
    for (target, policy, is_admitted) in [
        (LISTENER, closed(), false),
        (ROUTE, closed(), false),
        (LISTENER, with(closed(), "exempt", json!([{}])), false),
        (ROUTE, json!({ "fault": { "reason": "Invalid", "message": "m" } }), false),
        (ROUTE, with(closed(), "audits", true), true),
        (ROUTE, json!({ "addresses": { "allow": ["127.0.0.1/32"] } }), true),
        (LISTENER, api_key(), true),
    ] {
        gateway.apply(guarded(plain.clone(), target, "test/p", policy.clone()));
        assert_eq!(is_answered(&gateway, b"x"), is_admitted, "{policy}");
    }
    assert_eq!(backend.connections(), 3);
    assert_eq!(refusals(&gateway, "test/p", "address_denied", "enforce"), 3);
    assert_eq!(refusals(&gateway, "test/p", "address_denied", "audit"), 1);
}

#[test]
fn refused_tls_connection_is_logged_with_its_policy() {
    let backend = greeter();
    let (gateway, log) = logging(guarded(
        forwarding(80, Protocol::TlsPassthrough, backend.address()),
        ROUTE,
        "test/p",
        closed(),
    ));
    assert!(!is_answered(&gateway, &ClientHello::to("a").records(1000)));
    drop(gateway);
    assert_eq!(outcomes(&log), json!([["address_denied", "test/p"]]));
    assert_eq!(backend.connections(), 0);
}

#[test]
fn lost_server_name_refuses_as_before_beside_a_route_for_all_names() {
    let backend = greeter();
    let for_all = forwarding(80, Protocol::TlsPassthrough, backend.address());
    let mut before = guarded(for_all.clone(), ROUTE, "test/p", closed());
    before.pointer_mut(ROUTE).expect("a route")["attachments"][0]["hostnames"] = json!(["admin.test"]);
    let gateway = Gateway::with(|_| (), with_lingering(before, for_all));
    let answers =
        ["admin.test", "other.test"].map(|it| is_answered(&gateway, &ClientHello::to(it).records(1000)));
    assert_eq!(answers, [false, true]);
}

#[test]
fn lost_route_gives_way_to_a_guarded_successor_and_not_to_an_open_one() {
    let backend = greeter();
    let open = forwarding(80, Protocol::TlsPassthrough, backend.address());
    let before = guarded(open.clone(), ROUTE, "test/p", closed());
    let local = guarded(open.clone(), ROUTE, "test/q", json!({ "addresses": { "allow": ["127.0.0.0/8"] } }));
    let answers = [open, local].map(|mut after| {
        let route = after.pointer_mut(ROUTE).expect("a route").take();
        after["layer4Routes"] = json!({ "TLSRoute/test/successor": route });
        let gateway = Gateway::with(|_| (), with_lingering(before.clone(), after));
        is_answered(&gateway, &ClientHello::to("a").records(1000))
    });
    assert_eq!(answers, [false, true]);
}

#[tokio::test]
async fn udp_session_ends_when_its_client_is_no_longer_admitted() {
    let (port, [endpoint, client]) =
        (Port::udp(53), [(); 2].map(|()| UdpSocket::bind("127.0.0.1:0").expect("a port")));
    let plain = forwarding(port, Protocol::Udp, endpoint.local_addr().expect("it is bound"));
    let parsed = |config| std::sync::Arc::new(serde_json::from_value(config).expect("a configuration"));
    let (plane, applied) = serve(settings([port]), parsed(plain.clone())).await;
    endpoint.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
    let send = |datagram: &[u8]| client.send_to(datagram, applied.open[&port]).expect("it is sent");
    let receive = || {
        let mut datagram = [0];
        endpoint.recv(&mut datagram).map(|_| datagram).expect("a datagram")
    };
    send(b"1");
    assert_eq!(&receive(), b"1");
    await_metric(&plane, "postern_udp_sessions 1").await;
    apply(&plane, parsed(guarded(plain.clone(), ROUTE, "test/p", closed()))).await;
    await_metric(&plane, "postern_udp_sessions 0").await;
    send(b"2");
    await_metric(&plane, "postern_datagrams_dropped_total{reason=\"address_denied\"} 1").await;
    apply(&plane, parsed(plain)).await;
    send(b"3");
    assert_eq!(&receive(), b"3");
}
