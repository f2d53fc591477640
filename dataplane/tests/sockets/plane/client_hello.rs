//! ClientHellos that are odd, broken or hostile, on ports that terminate TLS and on ports that pass it through.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use postern_dataplane::{Limits, Plane, Settings};
use postern_dataplane_support::client_hello::{
    ClientHello, ENCRYPTED_CLIENT_HELLO, END, PADDING, PASS, builder, record,
};
use postern_dataplane_support::{Origin, await_metric, serve, settings, within};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::sleep;

/// The content types of the first answers of a server.
const ALERT: u8 = 21;
const HANDSHAKE: u8 = 22;

/// Returns what was sent, once the client has sent everything.
async fn mirror() -> Origin {
    Origin::start("mirror", |_, mut tcp| async move {
        let mut sent = Vec::new();
        if tcp.read_to_end(&mut sent).await.is_ok() {
            let _ = tcp.write_all(&sent).await;
        }
    })
    .await
}

async fn start(limits: Limits) -> (Plane, [SocketAddr; 2], Origin) {
    let origin = mirror().await;
    let settings = Settings { limits, ..settings([PASS, END, 80]) };
    let (plane, applied) = serve(settings, builder(origin.address).build()).await;
    (plane, [applied.open[&PASS.into()], applied.open[&END.into()]], origin)
}

async fn connect(address: SocketAddr) -> TcpStream {
    let tcp = TcpStream::connect(address).await.expect("open");
    tcp.set_nodelay(true).expect("a socket");
    tcp
}

/// Sends something and returns all that comes back, until the connection is closed.
async fn answer(address: SocketAddr, sent: &[u8]) -> Vec<u8> {
    let mut tcp = connect(address).await;
    // The end may come before everything was sent.
    let _ = within("the port to read", tcp.write_all(sent)).await;
    let mut answer = Vec::new();
    let _ = within("the end of the stream", tcp.read_to_end(&mut answer)).await;
    answer
}

#[tokio::test]
async fn client_hello_in_pieces_is_like_a_whole_one() {
    let (_plane, [pass, end], _origin) = start(Limits::default()).await;
    let hello = ClientHello::to("x.a.test");
    for (what, records, step) in [
        ("whole", hello.records(usize::MAX), usize::MAX),
        ("one byte at a time", hello.records(usize::MAX), 1),
        ("in many records", hello.records(1), usize::MAX),
        ("in a few packets and records", hello.records(50), 77),
    ] {
        for (address, is_passed) in [(pass, true), (end, false)] {
            let mut tcp = connect(address).await;
            for piece in records.chunks(step) {
                tcp.write_all(piece).await.expect("open");
                if step < usize::MAX {
                    // Each piece has to arrive alone.
                    tokio::task::yield_now().await;
                }
            }
            if is_passed {
                tcp.shutdown().await.expect("open");
                let mut passed = Vec::new();
                within("the end of the stream", tcp.read_to_end(&mut passed)).await.expect("forwarded");
                assert_eq!(passed, records, "{what}");
            } else {
                let first = within("an answer", tcp.read_u8()).await;
                assert_eq!(first.expect("a ServerHello"), HANDSHAKE, "{what}");
            }
        }
    }
}

/// RFC 9849 section 6.1: the outer ClientHello has the name of the server that clients may be seen to ask for.
#[tokio::test]
async fn encrypted_client_hello_is_passed_through_by_its_outer_name() {
    let (_plane, [pass, _], _origin) = start(Limits::default()).await;
    // An outer one with HKDF-SHA256 and AES-128-GCM, the key 7, and an encapsulated key and a payload that nobody here can read.
    let content = [&[0, 0, 1, 0, 1, 7, 0, 32][..], &[5; 32], &[1, 0], &[6; 256]].concat();
    let hello = ClientHello::to("public.a.test").with(ENCRYPTED_CLIENT_HELLO, content).records(usize::MAX);
    let mut tcp = connect(pass).await;
    tcp.write_all(&hello).await.expect("open");
    tcp.shutdown().await.expect("open");
    let mut passed = Vec::new();
    within("the end of the stream", tcp.read_to_end(&mut passed)).await.expect("forwarded");
    assert_eq!(passed, hello);
}

#[tokio::test]
async fn what_is_no_valid_client_hello_gets_an_alert_or_where_a_backend_would_answer_nothing() {
    const UNEXPECTED_MESSAGE: u8 = 10;
    const ILLEGAL_PARAMETER: u8 = 47;
    const DECODE_ERROR: u8 = 50;
    const UNRECOGNIZED_NAME: u8 = 112;
    let (plane, [pass, end], _origin) = start(Limits::default()).await;
    let named =
        |name: &[u8]| ClientHello { server_name: Some(name), extensions: Vec::new() }.records(usize::MAX);
    let padded = ClientHello::to("x.a.test").with(PADDING, vec![0; 60_000]);
    let cases: [(&str, Vec<u8>, u8); 12] = [
        ("garbage", vec![0xff; 1000], DECODE_ERROR),
        ("a lot of garbage", vec![0xff; 1 << 20], DECODE_ERROR),
        ("HTTP", b"GET / HTTP/1.1\r\nhost: x.a.test\r\n\r\n".to_vec(), DECODE_ERROR),
        ("SSH", b"SSH-2.0-OpenSSH_9.6\r\n".to_vec(), DECODE_ERROR),
        ("an alert", record(ALERT, &[2, 40]), UNEXPECTED_MESSAGE),
        ("data before the handshake", record(23, b"hello"), UNEXPECTED_MESSAGE),
        ("another message", record(HANDSHAKE, &[20, 0, 0, 1, 0]), UNEXPECTED_MESSAGE),
        ("60 kB", padded.records(16_384), UNEXPECTED_MESSAGE),
        ("invalid characters", named(b"x y.a.test"), ILLEGAL_PARAMETER),
        ("bytes that are no text", named(b"\xff\x00.a.test"), ILLEGAL_PARAMETER),
        // RFC 6066 section 3: "Literal IPv4 and IPv6 addresses are not permitted". Clients that send them mean no name.
        ("an address", named(b"127.0.0.1"), UNRECOGNIZED_NAME),
        ("another name", named(b"x.b.test"), UNRECOGNIZED_NAME),
    ];
    for (what, sent, alert) in &cases {
        let answered = answer(end, sent).await;
        assert!(
            matches!(answered[..], [ALERT, 3, _, 0, 2, 2, code] if code == *alert),
            "{what}: {answered:?}"
        );
        assert_eq!(answer(pass, sent).await, b"", "{what}");
    }
    await_metric(&plane, &format!("postern_tls_handshakes_failed_total {}\n", 2 * cases.len())).await;
}

#[tokio::test]
async fn client_hello_that_does_not_end_is_closed_at_the_deadline() {
    let limit = Duration::from_millis(500);
    let (_plane, addresses, _origin) = start(Limits { handshake: limit, ..Limits::default() }).await;
    let hello = ClientHello::to("x.a.test").with(PADDING, vec![0; 10_000]).records(usize::MAX);
    // Silent after the first bytes, or never silent for long.
    for (address, pause) in [(addresses[0], 100), (addresses[1], 100), (addresses[0], 1), (addresses[1], 1)] {
        let began = Instant::now();
        let (mut from, mut to) = connect(address).await.into_split();
        let mut answer = Vec::new();
        let send = async {
            for piece in hello.chunks(10) {
                let _ = to.write_all(piece).await;
                sleep(limit * pause / 20).await;
            }
        };
        tokio::select! {
            () = send => panic!("the port has taken all of it"),
            _ = within("the end of the stream", from.read_to_end(&mut answer)) => {}
        }
        assert_eq!(answer, b"");
        assert!(began.elapsed() >= limit, "{:?}", began.elapsed());
    }
}
