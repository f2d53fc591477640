//! An OpenID provider in this process, which can be made to fail. Every user is logged in at once.
//!
//! Each first segment of a path is an issuer of its own, so that a test can have one whose keys no data plane has fetched yet.

use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use base64::prelude::{BASE64_STANDARD, Engine};
use bytes::Bytes;
use http::{Request, Response, header};
use http_body_util::{BodyExt, Full};
use hyper::body::Incoming;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use postern_dataplane_support::provider::KEY;
use rustls::ServerConfig;
use rustls::pki_types::PrivateKeyDer;
use serde_json::{Value, json};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpListener;
use tokio::sync::{Mutex, watch};
use tokio::task::JoinSet;
use tokio_rustls::TlsAcceptor;

use crate::cluster::Error;
use crate::request::{self, get};

/// The ID of the only client, which is also the audience of all tokens.
pub const CLIENT: &str = "shop";
pub const CLIENT_SECRET: &str = "MARKED-secret-of-the-client";
/// The start of every code. The nonce of the login follows, so that the provider keeps no state.
const CODE: &str = "MARKED-code-";
/// The issuer whose tokens last for [`SHORT_LIFETIME`], and which ends a session when one of its refresh tokens is used twice.
pub const ROTATING: &str = "rotating";
pub const SHORT_LIFETIME: Duration = Duration::from_secs(3);

/// The sessions of [`ROTATING`].
#[derive(Default)]
pub struct Rotation {
    /// The refresh tokens that it has accepted, and those that it has refused.
    pub accepted: usize,
    pub refused: usize,
    /// The valid refresh token of each session, by the nonce of its login.
    tokens: HashMap<String, String>,
}

/// How the provider treats requests.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
pub enum Mode {
    Healthy,
    /// It closes each connection without a response.
    Dead,
    /// It never responds.
    Slow,
    /// It responds with 200 and something other than JSON.
    Garbage,
}

/// The running provider, which stops when it is dropped.
pub struct Provider {
    pub cleartext: SocketAddr,
    pub secure: SocketAddr,
    /// The certificate of `secure`, in PEM.
    pub ca: String,
    pub mode: watch::Sender<Mode>,
    pub rotation: Arc<Mutex<Rotation>>,
    _tasks: JoinSet<()>,
}

/// Returns the URL of an issuer. No DNS server knows its host.
pub fn issuer(name: &str) -> String {
    format!("https://login.test/{name}")
}

/// Returns the JSON Web Key Set of all issuers.
pub fn key_set() -> Value {
    json!({ "keys": [KEY.public()] })
}

/// Returns the claims for a token of the issuer with this name, which is valid for an hour.
pub fn claims(name: &str, nonce: &str) -> Value {
    let now = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs();
    json!({ "iss": issuer(name), "aud": CLIENT, "sub": "ada", "iat": now, "exp": now + 3600, "nonce": nonce })
}

/// Returns the value of a parameter in a query or a form, as it is written.
fn parameter<'t>(text: &'t str, name: &str) -> Option<&'t str> {
    text.split(['?', '&']).find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
}

/// Returns the cookies that a response sets, as a browser would send them back.
pub fn cookies(response: &request::Response) -> String {
    let headers = response.head.lines().filter_map(|line| line.split_once(": "));
    let set = headers.filter(|(name, _)| name.eq_ignore_ascii_case("set-cookie"));
    Vec::from_iter(set.filter_map(|(_, it)| it.split(';').next()).filter(|it| !it.ends_with('='))).join("; ")
}

/// Logs in as a browser does, and returns the last response. Fails if there is none.
pub async fn log_in(gateway: SocketAddr, host: &str) -> Result<request::Response, Error> {
    let sent_away = get(gateway, host, "/", &[("Accept", "text/html")]).await?;
    let Some(location) = sent_away.header("location") else { return Ok(sent_away) };
    let [state, nonce] = ["state", "nonce"].map(|name| parameter(location, name).unwrap_or_default());
    let callback = format!("/oauth2/callback?state={state}&code={CODE}{nonce}");
    get(gateway, host, &callback, &[("Cookie", &cookies(&sent_away))]).await
}

impl Rotation {
    /// Returns the nonce and the next refresh token for the form of a token request, unless that is refused.
    fn grant<'f>(&mut self, form: &'f str) -> Option<(&'f str, String)> {
        let nonce = match parameter(form, "refresh_token") {
            None => parameter(form, "code")?.strip_prefix(CODE)?,
            Some(token) => {
                let (_, nonce) = token.split_once('.')?;
                if self.tokens.remove(nonce).is_none_or(|valid| valid != token) {
                    self.refused += 1;
                    return None;
                }
                self.accepted += 1;
                nonce
            }
        };
        let next = format!("MARKED-{}.{nonce}", fastrand::u64(..));
        self.tokens.insert(nonce.into(), next.clone());
        Some((nonce, next))
    }
}

impl Provider {
    /// Listens at two free ports of this address.
    pub async fn start(ip: IpAddr) -> Result<Self, Error> {
        let certified = rcgen::generate_simple_self_signed([ip.to_string()])?;
        let key = PrivateKeyDer::try_from(certified.signing_key.serialize_der())?;
        let crypto = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let tls = ServerConfig::builder_with_provider(crypto).with_safe_default_protocol_versions()?;
        let tls = tls.with_no_client_auth().with_single_cert(vec![certified.cert.der().clone()], key)?;
        let (plain, encrypted) = (TcpListener::bind((ip, 0)).await?, TcpListener::bind((ip, 0)).await?);
        let (cleartext, secure) = (plain.local_addr()?, encrypted.local_addr()?);
        let mode = watch::Sender::new(Mode::Healthy);
        let rotation = Arc::<Mutex<Rotation>>::default();
        let service = Service { rotation: Arc::clone(&rotation), mode: mode.subscribe() };
        let mut tasks = JoinSet::new();
        tasks.spawn(service.clone().accept(plain, None));
        tasks.spawn(service.accept(encrypted, Some(TlsAcceptor::from(Arc::new(tls)))));
        Ok(Self { cleartext, secure, ca: certified.cert.pem(), mode, rotation, _tasks: tasks })
    }

    /// Returns the EndpointSlice that puts it behind the port `http` of the Service `login`.
    pub fn endpoint_slice(&self, namespace: &str) -> Value {
        let endpoint = self.cleartext;
        let metadata = json!({ "name": "login", "namespace": namespace, "labels": { "kubernetes.io/service-name": "login" } });
        json!({
            "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "metadata": metadata,
            "addressType": if endpoint.is_ipv4() { "IPv4" } else { "IPv6" },
            "ports": [{ "name": "http", "port": endpoint.port() }], "endpoints": [{ "addresses": [endpoint.ip()] }],
        })
    }
}

#[derive(Clone)]
struct Service {
    rotation: Arc<Mutex<Rotation>>,
    mode: watch::Receiver<Mode>,
}

impl Service {
    async fn accept(self, listener: TcpListener, tls: Option<TlsAcceptor>) {
        let mut connections = JoinSet::new();
        while let Ok((stream, _)) = listener.accept().await {
            let (service, tls) = (self.clone(), tls.clone());
            connections.spawn(async move {
                let Some(tls) = tls else { return service.serve(stream).await };
                if let Ok(stream) = tls.accept(stream).await {
                    service.serve(stream).await;
                }
            });
        }
    }

    async fn serve(&self, stream: impl AsyncRead + AsyncWrite + Unpin) {
        let service = service_fn(|request| self.respond(request));
        // The data plane reports a connection that fails.
        let _ =
            hyper::server::conn::http1::Builder::new().serve_connection(TokioIo::new(stream), service).await;
    }

    async fn respond(&self, request: Request<Incoming>) -> Result<Response<Full<Bytes>>, Error> {
        let mode = *self.mode.borrow();
        let body = match mode {
            Mode::Healthy => self.document(request).await?.to_string(),
            Mode::Dead => return Err("the provider is dead".into()),
            Mode::Slow => std::future::pending().await,
            // Quotes the secret, as a careless error page could.
            Mode::Garbage => format!("<html>{CLIENT_SECRET}"),
        };
        Ok(Response::new(Full::new(body.into())))
    }

    async fn document(&self, request: Request<Incoming>) -> Result<Value, Error> {
        let (head, body) = request.into_parts();
        let (name, path) = head.uri.path().trim_start_matches('/').split_once('/').unwrap_or_default();
        let issuer = issuer(name);
        let client = format!("Basic {}", BASE64_STANDARD.encode(format!("{CLIENT}:{CLIENT_SECRET}")));
        Ok(match path {
            ".well-known/openid-configuration" => json!({
                "issuer": issuer, "jwks_uri": format!("{issuer}/keys"),
                "authorization_endpoint": format!("{issuer}/authorize"), "token_endpoint": format!("{issuer}/token"),
            }),
            "keys" => key_set(),
            "token" if name == ROTATING => {
                let form = String::from_utf8(body.collect().await?.to_bytes().to_vec())?;
                // Long enough for the requests at all replicas to overlap.
                tokio::time::sleep(Duration::from_millis(50)).await;
                let granted = self.rotation.lock().await.grant(&form);
                let Some((nonce, next)) = granted else { return Ok(json!({ "error": "invalid_grant" })) };
                json!({
                    "token_type": "Bearer", "expires_in": SHORT_LIFETIME.as_secs(), "id_token": KEY.sign(&claims(name, nonce)),
                    "access_token": "MARKED-access-token", "refresh_token": next,
                })
            }
            "token" if head.headers.get(header::AUTHORIZATION).is_some_and(|it| *it == client) => {
                let form = String::from_utf8(body.collect().await?.to_bytes().to_vec())?;
                let nonce = parameter(&form, "code").and_then(|it| it.strip_prefix(CODE)).ok_or("no code")?;
                json!({
                    "token_type": "Bearer", "expires_in": 3600, "id_token": KEY.sign(&claims(name, nonce)),
                    "access_token": "MARKED-access-token", "refresh_token": "MARKED-refresh-token",
                })
            }
            _ => json!({ "error": "invalid_client" }),
        })
    }
}
