//! What is particular to the streams of HTTP/3: frames, bodies, cancellation and the end of a connection.

mod endings;
mod frames;
mod requests;
mod uploads;

use std::net::SocketAddr;

use bytes::{Buf as _, Bytes};
use h3::proto::varint::{BufExt as _, BufMutExt as _};
use http::Request;
use postern_config::{AppProtocol, Config};
use postern_dataplane::{AccessLogOutput, Plane, Settings};
use postern_dataplane_support::blocking::{Log, filtered};
use postern_dataplane_support::builder::rule_to;
use postern_dataplane_support::http3::{self, Code};
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, Http3, Origin, any_certificate, rule, serve, settings, within,
};
use serde_json::{Value, json};
use tokio::io::AsyncReadExt as _;
use tokio::net::{TcpListener, TcpStream};

const DATA: u64 = 0;
const HEADERS: u64 = 1;
const SETTINGS: u64 = 4;
const GOAWAY: u64 = 7;
const UNKNOWN: u64 = 0x21;
const CHUNKED: &[u8] = b"HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n1\r\nx\r\n";

/// A plane with a backend of HTTP/2 at `/echo`, one that the test plays at `/manual`, and one of HTTP/1 for all other paths.
/// `/single` leads to the same socket as `/manual`, with one request at a time. `/cookie` is a redirect with a cookie.
struct Site {
    plane: Plane,
    address: SocketAddr,
    log: Log,
    manual: TcpListener,
    _origins: [Origin; 2],
}

impl Site {
    async fn start(adjust: fn(&mut Settings)) -> Self {
        let (web, echo) = (Origin::http1("web").await, Origin::h2c("echo").await);
        let manual = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let (log, mut settings) = (Log::default(), settings([443]));
        settings.access_log = AccessLogOutput::Writer(Box::new(log.clone()));
        adjust(&mut settings);
        let filters = json!([
            { "type": "responseHeaderModifier", "set": [{ "name": "set-cookie", "value": "a=1" }] },
            { "type": "requestRedirect", "statusCode": 302 },
        ]);
        let mut redirect = filtered("/cookie", "test/web:80", filters);
        redirect["index"] = json!(0);
        let rules = [
            serde_json::from_value(redirect).expect("a rule"),
            rule("/", "web"),
            rule("/manual", "manual"),
            rule("/single", "single"),
            rule_to("/echo", "echo", AppProtocol::H2c),
        ];
        let builder = ConfigBuilder::new()
            .certificate("a", CertificateAuthority::new().certificate(&["a"]))
            .https("https", 443, "a", &["a"])
            .route("r", &["https"], rules)
            .backend("web", [web.address])
            .backend("echo", [echo.address])
            .backend("single", [manual.local_addr().expect("it is bound")])
            .backend("manual", [manual.local_addr().expect("it is bound")]);
        let mut config = Config::clone(&builder.build());
        let single =
            config.backends.keys().find(|key| key.to_string().contains("single")).expect("added").clone();
        let limits = json!({ "limits": { "requests": 1, "pending": 8, "pendingTimeout": 600_000 } });
        config.backend_settings.insert(single, serde_json::from_value(limits).expect("settings"));
        config.set_http3(Default::default());
        let (plane, applied) = serve(settings, config.into()).await;
        Self { plane, address: applied.http3[&443], log, manual, _origins: [web, echo] }
    }

    async fn client(&self) -> Http3 {
        Http3::connect(self.address, &any_certificate::client(&[]), "a").await.expect("HTTP/3")
    }

    async fn raw(&self) -> Raw {
        let endpoint = http3::endpoint_for(self.address).expect("a socket");
        let connecting =
            endpoint.connect_with(http3::config(&any_certificate::client(&[])), self.address, "a");
        Raw(connecting.expect("a valid name").await.expect("a handshake"))
    }

    /// Accepts a connection to `/manual`, and reads the head of its request.
    async fn forwarded(&self) -> (TcpStream, String) {
        let (mut tcp, _) = within("a request", self.manual.accept()).await.expect("a connection");
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            head.push(within("a head", tcp.read_u8()).await.expect("an open connection").into());
        }
        (tcp, head)
    }

    /// Waits for `count` lines of the access log. Returns their version, status and reason, sorted.
    async fn logged(&self, count: usize) -> Vec<String> {
        let written = async {
            while self.log.text().matches('\n').count() < count {
                tokio::time::sleep(std::time::Duration::from_millis(5)).await;
            }
        };
        within("the access log", written).await;
        let summary = |line: &str| {
            let line: Value = serde_json::from_str(line).expect("JSON");
            let fields = ["network.protocol.version", "http.response.status_code", "reason"];
            fields.map(|field| line[field].to_string()).join(" ").replace('"', "")
        };
        let mut lines = Vec::from_iter(self.log.text().lines().map(summary));
        lines.sort();
        lines
    }
}

/// A QUIC connection on which the test writes the frames.
struct Raw(quinn::Connection);

impl Raw {
    /// Begins a request. Dropping the first half ends it.
    async fn open(&self, bytes: &[u8]) -> (quinn::SendStream, quinn::RecvStream) {
        let (mut send, receive) = within("a stream", self.0.open_bi()).await.expect("an open connection");
        // The plane may refuse it before its end.
        let _ = send.write_all(bytes).await;
        (send, receive)
    }

    /// Sends a whole request, and returns the status and the body of its response.
    async fn ask(&self, bytes: &[u8]) -> (u16, String) {
        let (_, receive) = self.open(bytes).await;
        response(receive).await
    }

    /// Waits for the code with which the plane closes the connection.
    async fn closed(&self) -> Code {
        match within("the close", self.0.closed()).await {
            quinn::ConnectionError::ApplicationClosed(close) => close.error_code.into_inner().into(),
            other => panic!("{other}"),
        }
    }
}

async fn response(mut stream: quinn::RecvStream) -> (u16, String) {
    let mut bytes = Bytes::from(within("a response", stream.read_to_end(1 << 20)).await.expect("no reset"));
    let (_, head) = take_frame(&mut bytes).expect("a head");
    let mut body = String::new();
    while let Some((DATA, payload)) = take_frame(&mut bytes) {
        body += &String::from_utf8_lossy(&payload);
    }
    // The plane writes the status first, as plain digits.
    (String::from_utf8_lossy(&head[5..8]).parse().expect("a status"), body)
}

/// Waits for the code with which the plane resets a stream.
async fn reset_of(stream: &mut quinn::RecvStream) -> Code {
    match within("a reset", stream.read_to_end(1 << 20)).await {
        Err(quinn::ReadToEndError::Read(quinn::ReadError::Reset(code))) => code.into_inner().into(),
        other => panic!("{other:?}"),
    }
}

fn take_frame(bytes: &mut Bytes) -> Option<(u64, Bytes)> {
    let (kind, length) = (bytes.get_var().ok()?, bytes.get_var().ok()? as usize);
    (bytes.remaining() >= length).then(|| (kind, bytes.split_to(length)))
}

/// Returns the beginning of a frame.
fn announced(kind: u64, length: u64) -> Vec<u8> {
    let mut bytes = Vec::<u8>::new();
    bytes.write_var(kind);
    bytes.write_var(length);
    bytes
}

fn frame(kind: u64, payload: &[u8]) -> Vec<u8> {
    [&announced(kind, payload.len() as u64)[..], payload].concat()
}

/// Returns the frame with the head of a request for the host `a`. Names and values have less than 127 bytes.
fn head(method: &str, path: &str, headers: &[(&str, &str)]) -> Vec<u8> {
    let pseudo = [(":method", method), (":scheme", "https"), (":authority", "a"), (":path", path)];
    // A repeated pseudo-header is refused whatever its value, so one among `headers` replaces the usual one.
    let usual = pseudo.iter().filter(|(name, _)| headers.iter().all(|(other, _)| other != name));
    let mut section: Vec<u8> = vec![0, 0];
    for (name, value) in usual.chain(headers) {
        section.push(0x20 | name.len().min(7) as u8);
        section.extend((name.len() as u8).checked_sub(7));
        section.extend(name.bytes().chain([value.len() as u8]).chain(value.bytes()));
    }
    frame(HEADERS, &section)
}

fn request(method: &str, path: &str, headers: &[(&str, &str)]) -> Request<()> {
    let request = Request::builder().method(method).uri(format!("https://a{path}"));
    headers
        .iter()
        .fold(request, |request, (name, value)| request.header(*name, *value))
        .body(())
        .expect("a request")
}

/// Returns what a backend still receives until its connection ends.
async fn rest(mut tcp: TcpStream) -> String {
    let mut bytes = Vec::new();
    // It may end with a reset.
    let _ = within("the end of the connection", tcp.read_to_end(&mut bytes)).await;
    String::from_utf8_lossy(&bytes).into_owned()
}
