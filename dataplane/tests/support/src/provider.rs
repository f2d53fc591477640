//! An OpenID provider whose behavior a test chooses. It checks clients, PKCE and redirect URIs as real ones do.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, SystemTime};

use aws_lc_rs::digest::{SHA256, digest};
use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::{Value, json};

use crate::blocking::Backend;
use crate::tokens::{Key, base64};

/// The issuer of [`Provider::start`].
pub const ISSUER: &str = "https://id.example";
/// The secret of its only client, `shop`.
pub const SECRET: &str = "marked secret:+";
/// The key that every provider publishes.
pub const KEY: Key = Key(1);

/// The parameters of a query or a form.
pub type Parameters = BTreeMap<String, String>;

/// A provider on a socket of its own.
pub struct Provider {
    /// Where it listens, and the requests that it has got.
    pub server: Backend,
    state: Arc<Mutex<State>>,
}

/// The behavior of a provider, and what it has done.
#[derive(Default)]
pub struct State {
    /// Of tokens, in seconds.
    pub lifetime: u64,
    /// Replaces fields of the OpenID configuration; null removes one.
    pub configuration: Value,
    /// The same for the claims of ID tokens.
    pub claims: Value,
    /// The same for the responses of the token endpoint.
    pub response: Value,
    /// The status of UserInfo, and what replaces its claims. Without this, there is no such endpoint.
    pub user_info: Option<(u16, Value)>,
    /// The requests for UserInfo so far.
    pub user_infos: usize,
    /// The status with which every refresh fails.
    pub refresh_status: Option<u16>,
    /// The random bytes in each token.
    pub padding: usize,
    /// Whether ID tokens are forged.
    pub signs_wrongly: bool,
    /// What the token endpoint sends in place of a response, before it closes the connection.
    pub garbage: Option<&'static str>,
    /// How long the token endpoint takes.
    pub delay: Duration,
    /// The requests with a refresh token so far.
    pub refreshes: usize,
    /// How the latest client has authenticated.
    pub authentication: &'static str,
    /// Each is valid once.
    pub refresh_tokens: BTreeSet<String>,
    issuer: &'static str,
    is_lenient: bool,
    issued: usize,
    codes: BTreeMap<String, Parameters>,
}

/// Returns the query of a URL.
pub fn parameters(url: &str) -> Parameters {
    form_urlencoded::parse(url.split_once('?').map_or("", |it| it.1).as_bytes()).into_owned().collect()
}

/// Lets the user log in at the URL of a [lenient](State::lenient) provider. Returns the query of the callback.
pub fn lenient_callback(url: &str) -> String {
    let asked = parameters(url);
    format!("state={}&code={}", asked["state"], asked["nonce"])
}

fn patched(mut object: Value, patch: &Value) -> Value {
    let fields = object.as_object_mut().expect("an object");
    fields.extend(patch.as_object().cloned().unwrap_or_default());
    fields.retain(|_, value| !value.is_null());
    object
}

impl Provider {
    /// Starts the provider of [`ISSUER`], whose user is `alice`.
    pub fn start() -> Self {
        Self::with(State { issuer: ISSUER, lifetime: 300, ..State::default() })
    }

    /// Starts another one.
    pub fn with(state: State) -> Self {
        let state = Arc::new(Mutex::new(state));
        let shared = Arc::clone(&state);
        let server = Backend::start(move |mut peer| {
            while let Some(request) = peer.request() {
                let path = request.line().split(' ').nth(1).unwrap_or_default();
                let authorization = request.header("authorization").concat();
                let (mut state, mut delay) = (shared.lock().expect("no panic"), Duration::ZERO);
                let (status, body) = match (state.document(path, &authorization), state.garbage) {
                    (Some(response), _) => response,
                    (None, Some(garbage)) => return peer.send(garbage),
                    (None, None) => {
                        delay = state.delay;
                        state.grant(&request.body, &authorization)
                    }
                };
                drop(state);
                std::thread::sleep(delay);
                let (body, kind) = (body.to_string(), "Content-Type: application/json");
                peer.send(format!(
                    "HTTP/1.1 {status} -\r\n{kind}\r\nContent-Length: {}\r\n\r\n{body}",
                    body.len()
                ));
            }
        });
        Self { server, state }
    }

    /// Returns its state. It responds to nothing while that is held.
    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic")
    }

    /// Lets the user log in at a URL. Returns the target of the callback.
    pub fn authorize(&self, url: &str) -> String {
        let (asked, mut state) = (parameters(url), self.state());
        let issuer = state.issuer;
        assert!(url.starts_with(&format!("{issuer}/authorize?tenant=1&")), "{url}");
        state.issued += 1;
        let code = format!("marked-code-{}", state.issued);
        let path = asked["redirect_uri"].splitn(4, '/').nth(3).expect("a path");
        let target = format!("/{path}?code={code}&state={}&iss={issuer}", asked["state"]);
        state.codes.insert(code, asked);
        target
    }
}

impl State {
    /// Returns a provider for tests that are not about the protocol. It accepts any client and all its access tokens, and takes
    /// a code for the nonce of its login: see [`lenient_callback`]. It has no page for logouts. Refresh tokens work once.
    pub fn lenient(issuer: &'static str) -> Self {
        let configuration =
            json!({ "end_session_endpoint": null, "authorization_response_iss_parameter_supported": null });
        Self { issuer, is_lenient: true, lifetime: 300, configuration, ..Self::default() }
    }

    /// Returns the status and the body for a request to a server of the test's own. `path` is what follows the issuer.
    pub fn respond(&mut self, path: &str, authorization: &str, body: &[u8]) -> (u16, Value) {
        self.document(path, authorization).unwrap_or_else(|| self.grant(body, authorization))
    }

    /// Responds at every endpoint but the token endpoint.
    fn document(&mut self, path: &str, authorization: &str) -> Option<(u16, Value)> {
        match path {
            "/user" => Some(self.user(authorization)),
            "/keys" => Some((200, json!({ "keys": [KEY.public()] }))),
            _ => path.ends_with("/.well-known/openid-configuration").then(|| (200, self.configuration())),
        }
    }

    fn configuration(&self) -> Value {
        let issuer = self.issuer;
        let configuration = json!({
            "issuer": issuer,
            "authorization_endpoint": format!("{issuer}/authorize?tenant=1"),
            "token_endpoint": format!("{issuer}/token"),
            "userinfo_endpoint": self.user_info.as_ref().map(|_| format!("{issuer}/user")),
            "jwks_uri": format!("{issuer}/keys"),
            "end_session_endpoint": format!("{issuer}/end"),
            "authorization_response_iss_parameter_supported": true,
        });
        patched(configuration, &self.configuration)
    }

    fn user(&mut self, authorization: &str) -> (u16, Value) {
        self.user_infos += 1;
        let number = authorization.strip_prefix("Bearer marked-access-");
        let is_valid =
            number.is_some_and(|number| self.is_lenient || number.parse::<usize>() == Ok(self.issued));
        match &self.user_info {
            Some((status, claims)) if is_valid => (*status, patched(json!({ "sub": "alice" }), claims)),
            _ => (401, json!({ "error": "invalid_token" })),
        }
    }

    fn grant(&mut self, body: &[u8], authorization: &str) -> (u16, Value) {
        let form: Parameters = form_urlencoded::parse(body).into_owned().collect();
        let field = |name: &str| form.get(name).map(String::as_str);
        let basic = format!("Basic {}", BASE64_STANDARD.encode("shop:marked+secret%3A%2B"));
        self.authentication = match (authorization, field("client_id"), field("client_secret")) {
            (sent, _, None) if sent == basic => "basic",
            ("", Some("shop"), Some(SECRET)) => "post",
            ("", Some("shop"), None) => "none",
            _ if self.is_lenient => "other",
            _ => return (401, json!({ "error": "invalid_client" })),
        };
        let nonce = if field("grant_type") == Some("refresh_token") {
            self.refreshes += 1;
            if let Some(status) = self.refresh_status {
                return (status, json!({ "error": "invalid_request" }));
            }
            self.refresh_tokens.remove(&form["refresh_token"]).then_some(Value::Null)
        } else if self.is_lenient {
            field("code").map(Value::from)
        } else {
            let challenge = base64(digest(&SHA256, form["code_verifier"].as_bytes()));
            let asked = self.codes.remove(&form["code"]);
            let asked = asked
                .filter(|it| it["code_challenge"] == challenge && it["redirect_uri"] == form["redirect_uri"]);
            asked.map(|it| json!(it["nonce"]))
        };
        match nonce {
            Some(nonce) => (200, self.tokens(&nonce)),
            None => (400, json!({ "error": "invalid_grant", "error_description": format!("{form:?}") })),
        }
    }

    fn tokens(&mut self, nonce: &Value) -> Value {
        self.issued += 1;
        let random = |bytes| base64(Vec::from_iter((0..bytes).map(|_| fastrand::u8(..))));
        let now = SystemTime::UNIX_EPOCH.elapsed().expect("a time").as_secs();
        let claims = json!({
            "iss": self.issuer, "aud": "shop", "sub": "alice", "iat": now, "exp": now + self.lifetime, "nonce": nonce,
            "groups": ["staff"], "picture": random(self.padding / 4 * 3),
        });
        let claims = patched(claims, &self.claims);
        let id_token = if self.signs_wrongly { KEY.forge(&claims) } else { KEY.sign(&claims) };
        let [access, refresh] =
            ["access", "refresh"].map(|it| format!("marked-{it}-{}{}", self.issued, random(self.padding)));
        self.refresh_tokens.insert(refresh.clone());
        let response = json!({
            "token_type": "Bearer", "expires_in": self.lifetime, "id_token": id_token,
            "access_token": access, "refresh_token": refresh,
        });
        patched(response, &self.response)
    }
}
