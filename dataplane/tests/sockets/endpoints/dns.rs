//! The IPv4 and IPv6 addresses of an external hostname are kept and refreshed independently. All addresses are those of loopback.

use std::fs;
use std::net::{Ipv4Addr, Ipv6Addr, UdpSocket};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use domain::base::iana::{Rcode, Rtype};
use domain::base::message::Message;
use domain::base::message_builder::MessageBuilder;
use domain::base::record::Ttl;
use domain::rdata::{A, Aaaa, Soa};
use postern_dataplane::Dns;
use postern_dataplane_support::TIMEOUT;
use postern_dataplane_support::blocking::{Backend, Gateway, config, rule};
use serde_json::json;

use super::{GET, Server, config_to, until};
use crate::stalls::repeat_after_stalls;

/// What a DNS server does with the queries for one family.
#[derive(Clone, Copy)]
enum Reply {
    /// The address of loopback, with a TTL of one second.
    Address,
    /// No address, and an SOA record with this TTL and this MINIMUM.
    Negative(u32, u32),
    /// The same as `Address`, but so late that the next server is asked as well.
    Late,
    /// The same as `Address`, from a distant server.
    Slow,
    Failure,
    Silence,
}

/// The replies for IPv4 and IPv6, and how many queries there were for each.
struct Zone {
    replies: Mutex<[Reply; 2]>,
    queries: [AtomicUsize; 2],
}

impl Zone {
    fn respond(&self, query: &[u8]) -> Option<Vec<u8>> {
        let query = Message::from_octets(query).expect("a query");
        let question = query.sole_question().expect("a question");
        let (name, family) = (question.qname(), usize::from(question.qtype() == Rtype::AAAA));
        let reply = self.replies.lock().expect("no panic")[family];
        self.queries[family].fetch_add(1, SeqCst);
        match reply {
            Reply::Late => std::thread::sleep(Duration::from_millis(2200)),
            Reply::Slow => std::thread::sleep(Duration::from_millis(300)),
            _ => {}
        }
        let code = if matches!(reply, Reply::Failure) { Rcode::SERVFAIL } else { Rcode::NOERROR };
        let mut response = MessageBuilder::new_vec().start_answer(&query, code).expect("room");
        let second = Ttl::from_secs(1);
        match reply {
            Reply::Address | Reply::Late | Reply::Slow if family == 0 => {
                response.push((name, second, A::new(Ipv4Addr::LOCALHOST))).expect("room")
            }
            Reply::Address | Reply::Late | Reply::Slow => {
                response.push((name, second, Aaaa::new(Ipv6Addr::LOCALHOST))).expect("room")
            }
            Reply::Negative(ttl, minimum) => {
                let mut response = response.authority();
                let soa = Soa::new(name, name, 1.into(), second, second, second, Ttl::from_secs(minimum));
                response.push((name, Ttl::from_secs(ttl), soa)).expect("room");
                return Some(response.finish());
            }
            Reply::Failure => {}
            Reply::Silence => return None,
        }
        Some(response.finish())
    }

    /// Waits for so many more queries for a family.
    fn await_queries(&self, family: usize, count: usize) {
        let before = self.queries[family].load(SeqCst);
        until("queries", || self.queries[family].load(SeqCst) >= before + count);
    }
}

/// Starts a DNS server for which every name has the IPv4 address of loopback, and which ignores queries for IPv6.
pub(crate) fn to_loopback() -> Dns {
    serve([Reply::Address, Reply::Silence]).0
}

fn serve(replies: [Reply; 2]) -> (Dns, Arc<Zone>) {
    let socket = UdpSocket::bind("127.0.0.1:0").expect("a free port");
    socket.set_read_timeout(Some(TIMEOUT)).expect("a socket");
    let dns = Dns { servers: vec![socket.local_addr().expect("an address")], ..Dns::default() };
    let zone = Arc::new(Zone { replies: replies.into(), queries: Default::default() });
    let served = Arc::clone(&zone);
    std::thread::spawn(move || {
        let mut buffer = [0; 1500];
        while let Ok((length, client)) = socket.recv_from(&mut buffer) {
            if let Some(response) = served.respond(&buffer[..length]) {
                socket.send_to(&response, client).expect("sent");
            }
        }
    });
    (dns, zone)
}

/// Starts a DNS server, and a gateway that forwards to an external host with the port of `server`.
fn start(replies: [Reply; 2], server: &Server) -> (Gateway, Arc<Zone>) {
    let (dns, zone) = serve(replies);
    (gateway(dns, server), zone)
}

/// Does the same with two DNS servers, which ignore queries for IPv6. Returns their zones in order.
fn start_two(replies: [Reply; 2], server: &Server) -> (Gateway, [Arc<Zone>; 2]) {
    let [(mut dns, first), (other, second)] = replies.map(|reply| serve([reply, Reply::Silence]));
    dns.servers.extend(other.servers);
    (gateway(dns, server), [first, second])
}

/// Returns a folder whose file `hosts` has this text. No other test may use the same `name`.
pub(crate) fn with_hosts(name: &str, text: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("hosts-{name}-{}", std::process::id()));
    fs::create_dir_all(&folder).expect("a folder");
    fs::write(folder.join("hosts"), text).expect("a file");
    folder
}

fn gateway(dns: Dns, server: &Server) -> Gateway {
    let mut config = config_to(json!({}), &[]);
    config["backends"]["shop/web:80"]["externalHostname"] =
        json!({ "hostname": "api.example", "port": server.address().port() });
    Gateway::with(|settings| settings.dns = dns, config)
}

#[test]
fn second_server_is_not_asked_while_the_first_one_responds() {
    repeat_after_stalls(|| {
        let server = Server::start(200);
        let (gateway, [first, second]) = start_two([Reply::Address, Reply::Negative(1, 1)], &server);
        first.await_queries(0, 3);
        assert_eq!((gateway.ask(GET).status, second.queries[0].load(SeqCst)), (200, 0));
    });
}

#[test]
fn second_server_stands_in_for_one_that_fails_or_is_silent() {
    let server = Server::start(200);
    for first in [Reply::Failure, Reply::Silence] {
        let (gateway, _zones) = start_two([first, Reply::Address], &server);
        until("an address", || gateway.ask(GET).status == 200);
    }
}

#[test]
fn slow_first_server_counts_again_after_a_silence() {
    repeat_after_stalls(|| {
        let server = Server::start(200);
        let (gateway, [first, second]) = start_two([Reply::Silence, Reply::Address], &server);
        until("an address", || gateway.ask(GET).status == 200);
        first.replies.lock().expect("no panic")[0] = Reply::Slow;
        first.await_queries(0, 2);
        let before = second.queries[0].load(SeqCst);
        first.await_queries(0, 2);
        assert_eq!(second.queries[0].load(SeqCst), before);
    });
}

#[test]
fn second_server_cannot_deny_a_name_that_a_slow_first_one_knows() {
    let server = Server::start(200);
    let (gateway, [_, second]) = start_two([Reply::Late, Reply::Negative(1, 1)], &server);
    until("an address", || gateway.ask(GET).status == 200);
    second.await_queries(0, 1);
    assert_eq!(gateway.ask(GET).status, 200);
}

#[test]
fn hosts_file_precedes_dns_and_has_the_same_restrictions() {
    let server = Server::start(200);
    let folder = with_hosts("backend", "nonsense\n 127.0.0.1\tother API.example # comment\n");
    for (allow_loopback, status) in [(true, 200), (false, 503)] {
        let (dns, zone) = serve([Reply::Negative(1, 1); 2]);
        let gateway = gateway(Dns { folder: folder.clone(), allow_loopback, ..dns }, &server);
        until("the status", || gateway.ask(GET).status == status);
        if allow_loopback {
            assert_eq!(zone.queries.each_ref().map(|count| count.load(SeqCst)), [0, 0]);
        } else {
            zone.await_queries(0, 1);
            assert_eq!(gateway.ask(GET).status, status);
        }
    }
}

#[test]
fn hosts_file_is_read_again_after_a_change() {
    let server = Server::start(200);
    let (dns, _zone) = serve([Reply::Negative(1, 1); 2]);
    let gateway = gateway(Dns { folder: with_hosts("change", "# 127.0.0.1 api.example"), ..dns }, &server);
    assert_eq!(gateway.ask(GET).status, 503);
    with_hosts("change", "127.0.0.1 api.example");
    until("an address", || gateway.ask(GET).status == 200);
}

#[test]
fn failure_for_one_family_keeps_its_addresses() {
    // It listens on IPv4 only.
    let server = Server::start(200);
    let (gateway, zone) = start([Reply::Address, Reply::Negative(1, 1)], &server);
    until("an address", || gateway.ask(GET).status == 200);
    *zone.replies.lock().expect("no panic") = [Reply::Failure, Reply::Address];
    zone.await_queries(1, 3);
    assert_eq!(gateway.ask(GET).status, 200);
}

#[test]
fn ignored_queries_for_one_family_do_not_delay_the_other() {
    let server = Server::start(200);
    let (gateway, zone) = start([Reply::Address, Reply::Silence], &server);
    zone.await_queries(0, 1);
    assert_eq!(gateway.ask(GET).status, 200);
}

#[test]
fn negative_answer_has_the_ttl_of_its_soa_record() {
    let server = Server::start(200);
    let zones = [(300, 300), (1, 300), (300, 1)]
        .map(|(ttl, minimum)| start([Reply::Address, Reply::Negative(ttl, minimum)], &server));
    zones[0].1.await_queries(0, 3);
    let queries = zones.each_ref().map(|(_, zone)| zone.queries[1].load(SeqCst));
    assert!(queries[0] == 1 && queries[1] > 1 && queries[2] > 1, "{queries:?}");
}

#[test]
fn host_without_any_address_is_asked_for_again_in_spite_of_a_long_negative_ttl() {
    let server = Server::start(200);
    let (gateway, zone) = start([Reply::Negative(3600, 3600); 2], &server);
    assert_eq!(gateway.ask(GET).status, 503);
    zone.replies.lock().expect("no panic")[0] = Reply::Address;
    until("an address", || gateway.ask(GET).status == 200);
}

#[test]
fn forward_authentication_asks_an_external_host_by_its_name() {
    let (mut gateway, _zone) = start([Reply::Address, Reply::Negative(1, 1)], &Server::start(200));
    let (auth, backend) = (Backend::echo(), Backend::echo());
    let (mut rule, port) = (rule("/", "shop/web:80"), auth.address().port());
    rule["guards"] = json!({ "levels": [["shop/login"]] });
    let mut config = config(&[rule], &[("shop/web:80", backend.address())]);
    config["backends"]["shop/auth:80"] =
        json!({ "endpoints": [], "externalHostname": { "hostname": "login.example", "port": port } });
    config["accessPolicies"]["shop/login"]["external"]["forwardAuth"] =
        json!({ "backend": "shop/auth:80", "path": "/" });
    gateway.apply(config);
    until("an address", || gateway.ask(GET).status == 200);
    assert_eq!(auth.received()[0].header("host"), [format!("login.example:{port}")]);
}
