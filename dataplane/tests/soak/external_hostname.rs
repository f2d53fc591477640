//! Backends with an external hostname (GEP-4894), against a DNS server of the test's own.

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use domain::base::iana::{Rcode, Rtype};
use domain::base::message::Message;
use domain::base::message_builder::MessageBuilder;
use domain::base::record::Ttl;
use domain::rdata::A;
use http::StatusCode;
use postern_dataplane::{Dns, Settings};
use postern_dataplane_support::{ConfigBuilder, Http1, Origin, rule, serve, settings, within};
use tokio::net::UdpSocket;
use tokio::task::JoinHandle;

const HOSTNAME: &str = "api.example.com";
const TTL: Ttl = Ttl::from_secs(1);

/// A DNS server that gives every name the same answer.
struct DnsServer {
    address: SocketAddr,
    answer: Arc<Mutex<Result<Vec<Ipv4Addr>, Rcode>>>,
    queries: Arc<AtomicUsize>,
    task: JoinHandle<()>,
}

impl Drop for DnsServer {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl DnsServer {
    async fn start(addresses: &[Ipv4Addr]) -> Self {
        let socket = UdpSocket::bind("127.0.0.1:0").await.expect("a free port");
        let address = socket.local_addr().expect("it is bound");
        let answer = Arc::new(Mutex::new(Ok(addresses.to_vec())));
        let queries = Arc::new(AtomicUsize::new(0));
        let (answers, count) = (Arc::clone(&answer), Arc::clone(&queries));
        let task = tokio::spawn(async move {
            let mut buffer = [0; 1500];
            while let Ok((length, client)) = socket.recv_from(&mut buffer).await {
                let response = respond(&buffer[..length], answers.lock().expect("no panic").clone());
                socket.send_to(&response, client).await.expect("sent");
                count.fetch_add(1, SeqCst);
            }
        });
        Self { address, answer, queries, task }
    }

    /// Replaces the answer, and waits until it was given a few times.
    async fn set(&self, answer: Result<Vec<Ipv4Addr>, Rcode>) {
        *self.answer.lock().expect("no panic") = answer;
        let before = self.queries.load(SeqCst);
        let asked = async {
            while self.queries.load(SeqCst) < before + 5 {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        within("queries", asked).await;
    }

    fn settings(&self, allow_loopback: bool) -> Settings {
        Settings {
            dns: Dns { servers: vec![self.address], allow_loopback, ..Dns::default() },
            ..settings([80])
        }
    }
}

fn respond(query: &[u8], answer: Result<Vec<Ipv4Addr>, Rcode>) -> Vec<u8> {
    let query = Message::from_octets(query).expect("a query");
    let question = query.sole_question().expect("a question");
    let code = answer.as_ref().err().copied().unwrap_or(Rcode::NOERROR);
    let mut response = MessageBuilder::new_vec().start_answer(&query, code).expect("room");
    // There are no IPv6 addresses.
    let addresses = answer.unwrap_or_default().into_iter().filter(|_| question.qtype() == Rtype::A);
    for address in addresses {
        response.push((question.qname(), TTL, A::new(address))).expect("room");
    }
    response.finish()
}

fn config(port: u16) -> ConfigBuilder {
    ConfigBuilder::new()
        .http("web", 80)
        .route("r", &["web"], [rule("/", "api")])
        .external_backend("api", HOSTNAME, port)
}

async fn get(address: SocketAddr) -> (StatusCode, String) {
    let mut client = within("a connection", Http1::connect(address)).await.expect("open");
    let answer = within("a response", client.get("x", "/")).await.expect("a response");
    (answer.status, answer.text().to_owned())
}

#[tokio::test]
async fn external_hostname_is_resolved_before_the_first_request_and_again_after_its_ttl() {
    let first = Origin::http1("first").await;
    let port = first.address.port();
    // No other test connects from this address, so none of its ports is in TIME-WAIT.
    let second = Ipv4Addr::new(127, 253, 253, 2);
    let _second = Origin::http1_at("second", (second, port).into()).await;
    let dns = DnsServer::start(&[Ipv4Addr::LOCALHOST]).await;
    let (_plane, applied) = serve(dns.settings(true), config(port).build()).await;
    assert_eq!(get(applied.open[&80.into()]).await, (StatusCode::OK, "first /".into()));
    dns.set(Ok(vec![second])).await;
    assert_eq!(get(applied.open[&80.into()]).await, (StatusCode::OK, "second /".into()));
}

#[tokio::test]
async fn external_hostname_keeps_its_addresses_while_dns_fails_and_loses_them_with_its_records() {
    let origin = Origin::http1("api").await;
    let dns = DnsServer::start(&[Ipv4Addr::LOCALHOST]).await;
    let (_plane, applied) = serve(dns.settings(true), config(origin.address.port()).build()).await;
    dns.set(Err(Rcode::SERVFAIL)).await;
    assert_eq!(get(applied.open[&80.into()]).await, (StatusCode::OK, "api /".into()));
    dns.set(Err(Rcode::NXDOMAIN)).await;
    assert_eq!(get(applied.open[&80.into()]).await.0, StatusCode::SERVICE_UNAVAILABLE);
    dns.set(Ok(vec![Ipv4Addr::LOCALHOST])).await;
    assert_eq!(get(applied.open[&80.into()]).await, (StatusCode::OK, "api /".into()));
}

/// Link-local addresses pass through the same check, and a unit test of the resolver has them: no test may be able to reach a
/// cloud's metadata service.
#[tokio::test]
async fn external_hostname_does_not_lead_to_loopback_or_link_local_addresses() {
    let origin = Origin::http1("admin").await;
    let dns = DnsServer::start(&[Ipv4Addr::LOCALHOST]).await;
    let (_plane, applied) = serve(dns.settings(false), config(origin.address.port()).build()).await;
    assert_eq!(get(applied.open[&80.into()]).await.0, StatusCode::SERVICE_UNAVAILABLE);
}
