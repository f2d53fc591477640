//! What generated manifests refer to: backends, a service that allows everything, and the credentials of one user.

use std::net::SocketAddr;
use std::sync::mpsc::{Receiver, channel};

use aws_lc_rs::{digest, hmac};
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD, Engine as _};
use postern_dataplane_support::blocking::{Backend, h2c};
use serde_json::{Value, json};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Runtime;

use crate::ui::items;

/// The password, the API key and the key that signs tokens.
const KEY: &str = "a-key-for-tests-with-32-bytes-or-more";
const OK: &str = "HTTP/1.1 200 OK\r\ncontent-type: text/plain\r\ncontent-length: 0\r\n\r\n";
/// A login begins only once it has the key set of its provider.
const NO_KEYS: &str = "HTTP/1.1 200 OK\r\ncontent-length: 11\r\n\r\n{\"keys\":[]}";
/// The value that Credential filters add.
pub const SECRET: &str = "for-the-backend-alone";
/// The claims of the user's token, as the page takes them.
pub const CLAIMS: &str = "aud=shop\nemail=ada@shop.test\nemail_verified=false";

/// Marks the requests that a service gets instead of a backend.
pub const AT_LOGIN: &str = "at the login: ";

pub struct World {
    pub runtime: Runtime,
    /// The heads that backends have got: the method with the target, and then the header lines.
    pub heads: Receiver<Vec<String>>,
    _http1: Backend,
    service: Backend,
    /// A service that has pages too. Their requests are among the `heads`, with [`AT_LOGIN`] in front.
    login: Backend,
    /// A backend for both versions of HTTP, as `useClientProtocol` needs it.
    web: SocketAddr,
}

impl World {
    pub fn start() -> Self {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()
            .expect("a runtime");
        let (of_http1, heads) = channel();
        let of_http2 = of_http1.clone();
        let [http1, login] = ["", AT_LOGIN].map(|mark| {
            let heads = of_http1.clone();
            Backend::start(move |mut peer| {
                while let Some(request) = peer.request() {
                    if !request.head.contains(" /check HTTP/1.1") {
                        let head = format!("{mark}{}", request.head.replacen(" HTTP/1.1", "", 1));
                        heads
                            .send(head.trim_end().lines().map(String::from).collect())
                            .expect("the test runs");
                    }
                    peer.send(OK);
                }
            })
        });
        let service = Backend::start(|mut peer| {
            while let Some(request) = peer.request() {
                peer.send(if request.head.starts_with("GET /keys ") { NO_KEYS } else { OK });
            }
        });
        let h2c = runtime.block_on(h2c::serve(move |request, mut respond| {
            let (head, mut body) = request.into_parts();
            let start = [
                format!("{} {}", head.method, head.uri.path_and_query().expect("a path")),
                format!("host: {}", head.uri.authority().expect("a host")),
            ];
            let lines =
                head.headers.iter().map(|(name, value)| format!("{name}: {}", value.to_str().expect("text")));
            of_http2.send(start.into_iter().chain(lines).collect()).expect("the test runs");
            async move {
                while let Some(Ok(_)) = body.data().await {}
                respond.send_response(http::Response::new(()), true).expect("an open stream");
            }
        }));
        let web = runtime.block_on(by_version(http1.address(), h2c));
        Self { runtime, heads, _http1: http1, service, login, web }
    }

    /// Returns the manifests of generated objects, with all that they refer to.
    pub fn manifests(&self, generated: &Value) -> String {
        let named = |name: &str| json!({ "name": name, "namespace": "shop" });
        let hash = BASE64_STANDARD.encode(digest::digest(&digest::SHA1_FOR_LEGACY_USE_ONLY, KEY.as_bytes()));
        let keys = json!({ "keys": [{ "kty": "oct", "k": BASE64_URL_SAFE_NO_PAD.encode(KEY) }] });
        let values = json!({ "users": format!("ada:{{SHA}}{hash}"), "jwks": keys.to_string(), "secret": SECRET, "client": "portal" });
        let mut all = vec![
            json!({ "apiVersion": "v1", "kind": "Secret", "metadata": named("values"), "stringData": values }),
            json!({ "apiVersion": "v1", "kind": "Secret", "metadata": named("keys"), "stringData": { "ada": KEY } }),
            json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": named("pages"), "data": { "json": "{}" } }),
        ];
        let web = self.web;
        for (name, address) in [
            ("web", web),
            ("down", web),
            ("service", self.service.address()),
            ("login", self.login.address()),
            ("h2c", web),
        ] {
            let port = json!({ "port": 80, "appProtocol": if name == "h2c" { "kubernetes.io/h2c" } else { "http" } });
            all.push(json!({ "apiVersion": "v1", "kind": "Service", "metadata": named(name), "spec": { "ports": [port] } }));
            all.push(json!({
                "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
                "metadata": { "name": name, "namespace": "shop", "labels": { "kubernetes.io/service-name": name } },
                "ports": [{ "port": address.port() }],
                "endpoints": [{ "addresses": [address.ip()], "conditions": { "ready": name != "down" } }],
            }));
        }
        for object in items(generated).iter().filter(|object| object["spec"].is_object()) {
            let version = object["apiVersion"].as_str().unwrap_or("postern.dev/v1alpha1");
            let annotations = object["annotations"].as_object().cloned().unwrap_or_default();
            let metadata = json!({ "name": object["name"], "namespace": "shop", "annotations": annotations });
            all.push(json!({ "apiVersion": version, "kind": object["kind"], "metadata": metadata, "spec": object["spec"] }));
        }
        Vec::from_iter(all.iter().map(Value::to_string)).join("\n---\n")
    }
}

/// Opens a port that passes each connection on to the backend for its version of HTTP.
async fn by_version(http1: SocketAddr, http2: SocketAddr) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let address = listener.local_addr().expect("an address");
    tokio::spawn(async move {
        while let Ok((mut client, _)) = listener.accept().await {
            tokio::spawn(async move {
                let mut first = [0; 3];
                client.peek(&mut first).await?;
                let mut backend = TcpStream::connect(if first == *b"PRI" { http2 } else { http1 }).await?;
                client.set_nodelay(true).and(backend.set_nodelay(true))?;
                tokio::io::copy_bidirectional(&mut client, &mut backend).await
            });
        }
    });
    address
}

/// Returns the headers with the password, the API key and the token of the user `ada`.
pub fn credentials() -> [(String, String); 3] {
    let claims = json!({
        "iss": "https://login.test", "aud": "shop", "sub": "ada", "exp": 4_000_000_000_u32,
        "email": "ada@shop.test", "email_verified": "false",
    });
    let signed = [json!({ "alg": "HS256", "typ": "at+jwt" }), claims]
        .map(|part| BASE64_URL_SAFE_NO_PAD.encode(part.to_string()))
        .join(".");
    let signature = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, KEY.as_bytes()), signed.as_bytes());
    [
        ("authorization".into(), format!("Basic {}", BASE64_STANDARD.encode(format!("ada:{KEY}")))),
        ("x-key".into(), format!("k-{KEY}")),
        ("x-token".into(), format!("t-{signed}.{}", BASE64_URL_SAFE_NO_PAD.encode(signature))),
    ]
}
