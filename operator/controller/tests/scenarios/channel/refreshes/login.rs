//! A provider that accepts each refresh token once, a configuration that uses it, and a browser.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, SystemTime};

use aws_lc_rs::signature::{Ed25519KeyPair, KeyPair};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD as BASE64, Engine};
use postern_config::Config;
use postern_dataplane_support::blocking::guards::on_listener;
use postern_dataplane_support::blocking::{Backend, config, rule};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::channel::world::within;

const ISSUER: &str = "https://id.example";
/// The time after which tokens with the shortest lifetime have expired.
pub const EXPIRY: Duration = Duration::from_millis(1050);

/// The provider, which is also the backend of the protected route.
pub struct Provider {
    server: Backend,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
pub struct State {
    /// The requests with a refresh token, and those among them whose token was used up.
    pub refreshes: usize,
    pub reused: usize,
    /// Whether the next refresh gets tokens with the shortest lifetime, as logins do.
    pub shortens_next: bool,
    /// Whether the next refresh gets no response, and leaves its token valid.
    pub ignores_next: bool,
    /// Responses wait while this is set.
    pub is_held: bool,
    tokens: BTreeSet<String>,
}

/// The cookies of a browser.
#[derive(Clone, Default)]
pub struct Browser(BTreeMap<String, String>);

fn parameter<'t>(text: &'t str, name: &str) -> Option<&'t str> {
    text.split(['?', '&', '\r']).find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
}

fn key() -> Ed25519KeyPair {
    Ed25519KeyPair::from_seed_unchecked(&[1; 32]).expect("a key")
}

impl Provider {
    pub fn start() -> Self {
        let state = Arc::<Mutex<State>>::default();
        let shared = Arc::clone(&state);
        let server = Backend::start(move |mut peer| {
            let Some(request) = peer.request() else { return };
            let body = match request.line().split(' ').nth(1) {
                Some("/token") => {
                    shared.lock().expect("no panic").grant(&String::from_utf8_lossy(&request.body))
                }
                Some("/keys") => {
                    let public = BASE64.encode(key().public_key());
                    Some(json!({ "keys": [{ "kty": "OKP", "crv": "Ed25519", "kid": "a", "x": public }] }))
                }
                _ => Some(json!({
                    "issuer": ISSUER, "jwks_uri": format!("{ISSUER}/keys"),
                    "authorization_endpoint": format!("{ISSUER}/authorize"), "token_endpoint": format!("{ISSUER}/token"),
                })),
            };
            let Some(body) = body.as_ref().map(Value::to_string) else {
                peer.closed();
                return;
            };
            while shared.lock().expect("no panic").is_held {
                std::thread::sleep(Duration::from_millis(5));
            }
            peer.send(format!(
                "HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{body}",
                body.len()
            ));
        });
        Self { server, state }
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic")
    }

    /// Returns a configuration with a login whose sessions last so many hours.
    pub fn config(&self, hours: u64) -> Config {
        let oidc = json!({
            "provider": { "issuer": ISSUER, "backend": "shop/id:80" }, "clientId": "shop", "scopes": ["openid"],
            "callbackPath": "/callback", "logoutPath": "/logout", "session": { "ttl": hours * 3_600_000, "keys": [vec![7; 32]] },
        });
        let open = config(&[rule("/", "shop/id:80")], &[("shop/id:80", self.server.address())]);
        let policy = json!({ "authentication": [{ "method": { "oidc": oidc } }] });
        serde_json::from_value(on_listener(open, "shop/login", policy)).expect("a configuration")
    }
}

impl State {
    /// Responds to a token request. A code is the nonce of its login.
    fn grant(&mut self, form: &str) -> Option<Value> {
        let mut lifetime = 1;
        if let Some(token) = parameter(form, "refresh_token") {
            self.refreshes += 1;
            if std::mem::take(&mut self.ignores_next) {
                return None;
            }
            if !self.tokens.remove(token) {
                self.reused += 1;
                return Some(json!({ "error": "invalid_grant" }));
            }
            lifetime = if std::mem::take(&mut self.shortens_next) { 1 } else { 600 };
        }
        let now = SystemTime::UNIX_EPOCH.elapsed().expect("a time").as_secs();
        let nonce = parameter(form, "code");
        let claims = json!({ "iss": ISSUER, "aud": "shop", "sub": "ada", "iat": now, "exp": now + 600, "nonce": nonce });
        let signed = [json!({ "alg": "EdDSA", "kid": "a" }), claims]
            .map(|part| BASE64.encode(part.to_string()))
            .join(".");
        let id = format!("{signed}.{}", BASE64.encode(key().sign(signed.as_bytes())));
        let next = fastrand::u64(..).to_string();
        self.tokens.insert(next.clone());
        Some(json!({ "expires_in": lifetime, "id_token": id, "access_token": "a", "refresh_token": next }))
    }
}

impl Browser {
    pub async fn log_in(port: u16) -> Self {
        let mut browser = Self::default();
        let request = browser.send(port, "/", "navigate").await;
        let sent_away = browser.read(request).await;
        let [state, nonce] = ["state", "nonce"].map(|name| parameter(&sent_away, name).expect(&sent_away));
        let callback = browser.send(port, &format!("/callback?state={state}&code={nonce}"), "navigate").await;
        let back = browser.read(callback).await;
        assert!(back.starts_with("HTTP/1.1 302"), "{back}");
        browser
    }

    /// Returns the status of a script's request, whose cookies are lost.
    pub async fn fetch(&self, port: u16) -> u16 {
        let response = self.clone().read(self.send(port, "/", "cors").await).await;
        response.split(' ').nth(1).and_then(|status| status.parse().ok()).expect("a status")
    }

    /// Sends a request with this `Sec-Fetch-Mode`.
    pub async fn send(&self, port: u16, target: &str, mode: &str) -> TcpStream {
        let cookies = String::from_iter(self.0.iter().map(|(name, value)| format!("; {name}={value}")));
        let headers =
            format!("host: shop.test\r\nconnection: close\r\nsec-fetch-mode: {mode}\r\ncookie: a=b{cookies}");
        let mut stream = TcpStream::connect(("127.0.0.1", port)).await.expect("the port is open");
        stream
            .write_all(format!("GET {target} HTTP/1.1\r\n{headers}\r\n\r\n").as_bytes())
            .await
            .expect("a connection");
        stream
    }

    /// Returns a response, and keeps its cookies.
    async fn read(&mut self, mut stream: TcpStream) -> String {
        let mut response = String::new();
        within("a response", stream.read_to_string(&mut response)).await.expect("a response");
        let headers = response.lines().filter_map(|line| line.split_once(": "));
        let set = headers.filter(|(name, _)| name.eq_ignore_ascii_case("set-cookie"));
        for (name, value) in set.filter_map(|(_, line)| line.split(';').next()?.split_once('=')) {
            self.0.insert(name.into(), value.into());
        }
        self.0.retain(|_, value| !value.is_empty());
        response
    }
}
