//! Connections and datagrams while weights, endpoints and other listeners change: each gets its answer.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::time::{Duration, Instant};

use postern_config::{Port, Protocol};
use postern_dataplane_support::{ConfigBuilder, Origin, apply, report, serve, settings};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpStream, UdpSocket};
use tokio::task::JoinSet;
use tokio::time::timeout;

const CHANGES: usize = 100;
/// Clients of each kind.
const CLIENTS: usize = 16;
/// Datagrams that a client sends before it waits for their answers.
const BURST: usize = 8;
/// Datagrams that a client sends from one port.
const SESSION: usize = 5_000;
const ENDPOINTS: usize = 4;
const DNS: Port = Port::udp(53);
const OTHER: Port = Port::udp(54);

/// Answers on each connection with what it got first.
async fn tcp_echo() -> Origin {
    Origin::start("echo", |_, mut tcp| async move {
        let mut number = [0; 8];
        if tcp.read_exact(&mut number).await.is_ok() {
            let _ = tcp.write_all(&number).await;
        }
    })
    .await
}

async fn udp_echo() -> SocketAddr {
    let socket = UdpSocket::bind("127.0.0.1:0").await.expect("a free port");
    let address = socket.local_addr().expect("it is bound");
    tokio::spawn(async move {
        let mut buffer = [0; 64];
        while let Ok((size, client)) = socket.recv_from(&mut buffer).await {
            let _ = socket.send_to(&buffer[..size], client).await;
        }
    });
    address
}

/// Returns the configuration of a version: half of the endpoints, with weights that turn, and other listeners that come, change and
/// go.
fn config(version: usize, tcp: &[Origin], udp: &[SocketAddr]) -> Arc<postern_config::Config> {
    let weight = u32::try_from(version % 5 + 1).expect("it is small");
    let weights = [("a", weight), ("b", 6 - weight)];
    let is_there = |index: &usize| (index + version) % ENDPOINTS < ENDPOINTS / 2 + version % 2;
    let there = || (0..ENDPOINTS).filter(is_there);
    let mut builder = ConfigBuilder::new();
    if !version.is_multiple_of(3) {
        builder =
            builder.layer4("other-tcp", 81, "", Protocol::Tcp).layer4("other-udp", OTHER, "", Protocol::Udp);
    }
    if !version.is_multiple_of(4) {
        let hostname = if version.is_multiple_of(2) { "a.test" } else { "*.b.test" };
        builder = builder.layer4("other-tls", 443, hostname, Protocol::TlsPassthrough);
    }
    builder
        .layer4("tcp", 80, "", Protocol::Tcp)
        .layer4("udp", DNS, "", Protocol::Udp)
        .layer4_route("tcp", &["tcp"], "", &weights)
        .layer4_route("udp", &["udp"], "", &[("c", weight), ("d", 6 - weight)])
        .backend("a", there().map(|index| tcp[index].address))
        .backend("b", there().map(|index| tcp[index].address))
        .backend("c", there().map(|index| udp[index]))
        .backend("d", there().map(|index| udp[index]))
        .build()
}

async fn connect(address: SocketAddr, number: usize) -> io::Result<bool> {
    let mut tcp = TcpStream::connect(address).await?;
    tcp.write_all(&number.to_be_bytes()).await?;
    let mut answer = Vec::new();
    tcp.read_to_end(&mut answer).await?;
    Ok(answer == number.to_be_bytes())
}

/// Sends datagrams from one port. Returns how many have got no answer.
async fn session(address: SocketAddr, answered: &AtomicUsize) -> io::Result<usize> {
    let socket = UdpSocket::bind("127.0.0.1:0").await?;
    socket.connect(address).await?;
    let mut lost = 0;
    for first in (0..SESSION).step_by(BURST) {
        let wanted = first..(first + BURST).min(SESSION);
        for number in wanted.clone() {
            socket.send(&number.to_be_bytes()).await?;
        }
        // Answers of different endpoints come in any order.
        let mut missing: Vec<usize> = wanted.collect();
        let mut buffer = [0; 8];
        while !missing.is_empty() {
            match timeout(Duration::from_secs(5), socket.recv(&mut buffer)).await {
                Ok(received) => {
                    received?;
                    missing.retain(|number| *number != usize::from_be_bytes(buffer));
                    answered.fetch_add(1, SeqCst);
                }
                Err(_) => {
                    lost += missing.len();
                    break;
                }
            }
        }
    }
    Ok(lost)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_connection_and_no_datagram_is_lost_while_weights_and_endpoints_change() {
    let _alone = crate::alone().await;
    run(10_000, 100_000).await;
}

/// The same for longer.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes a minute"]
async fn a_hundred_thousand_connections_and_a_million_datagrams_are_not_lost() {
    let _alone = crate::alone().await;
    run(100_000, 1_000_000).await;
}

async fn run(max_connections: usize, max_datagrams: usize) {
    let mut tcp = Vec::new();
    let mut udp = Vec::new();
    for _ in 0..ENDPOINTS {
        tcp.push(tcp_echo().await);
        udp.push(udp_echo().await);
    }
    let (plane, applied) =
        serve(settings([80.into(), 81.into(), 443.into(), DNS, OTHER]), config(0, &tcp, &udp)).await;
    let (connections, datagrams) = (Arc::new(AtomicUsize::new(0)), Arc::new(AtomicUsize::new(0)));
    let began = Instant::now();
    let mut clients: JoinSet<io::Result<usize>> = JoinSet::new();
    for _ in 0..CLIENTS {
        let (address, connections) = (applied.open[&80.into()], Arc::clone(&connections));
        clients.spawn(async move {
            let mut lost = 0;
            loop {
                let number = connections.fetch_add(1, SeqCst);
                if number >= max_connections {
                    return Ok(lost);
                }
                lost += usize::from(!connect(address, number).await?);
            }
        });
        let (address, datagrams) = (applied.open[&DNS], Arc::clone(&datagrams));
        clients.spawn(async move {
            let mut lost = 0;
            while datagrams.load(SeqCst) + lost < max_datagrams {
                lost += session(address, &datagrams).await?;
            }
            Ok(lost)
        });
    }
    for version in 1..=CHANGES {
        while datagrams.load(SeqCst) < version * max_datagrams / (CHANGES + 1) && !clients.is_empty() {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        apply(&plane, config(version, &tcp, &udp)).await;
    }
    let mut lost = 0;
    while let Some(ended) = clients.join_next().await {
        lost += ended.expect("a client does not panic").expect("a client can send");
    }
    report(format_args!(
        "{max_connections} connections and {} datagrams through {CHANGES} changes: {lost} lost, in {:?}",
        datagrams.load(SeqCst),
        began.elapsed()
    ));
    assert_eq!(lost, 0);
}
