//! The services that the recipes name.

use std::time::SystemTime;

use postern_dataplane_support::blocking::Backend;
use postern_dataplane_support::provider::{KEY, Provider, State, lenient_callback, parameters};
use serde_json::{Value, json};

pub const ISSUER: &str = "https://login.example.com";

/// Takes the target, the head and the body. Returns the status with any lines of headers, and the body.
type Respond = fn(&str, &str, &str) -> (String, String);

/// Starts all but the provider, each with the name of its Service.
pub fn start() -> Vec<(&'static str, Backend)> {
    let all: [(&str, Respond); 3] =
        [("oauth2-proxy", oauth2_proxy), ("tenants", tenants), ("firewall", firewall)];
    Vec::from_iter(all.map(|(name, respond)| (name, serve(respond))))
}

fn serve(respond: Respond) -> Backend {
    Backend::start(move |mut peer| {
        let Some(request) = peer.request() else { return };
        let target = request.line().split(' ').nth(1).expect("a target");
        let (status, body) = respond(target, &request.head, &String::from_utf8_lossy(&request.body));
        peer.send(format!(
            "HTTP/1.1 {status}\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{body}",
            body.len()
        ));
    })
}

/// Starts the provider.
pub fn provider() -> Provider {
    let mut state = State::lenient(ISSUER);
    // Its configuration is fetched before any user logs in, and has to name UserInfo.
    state.user_info = Some((200, Value::Null));
    Provider::with(state)
}

/// Returns a valid token with these further claims.
pub fn token(mut claims: Value) -> String {
    let now = SystemTime::UNIX_EPOCH.elapsed().expect("a time").as_secs();
    claims["iss"] = ISSUER.into();
    claims["iat"] = now.into();
    claims["exp"] = (now + 3600).into();
    KEY.sign(&claims)
}

/// Logs a user in at the provider's page, and returns the URL of the callback. Only UserInfo has the user's claims.
pub fn authorize(provider: &Provider, url: &str, user: &Value) -> String {
    let (asked, mut user) = (parameters(url), user.clone());
    if !asked["scope"].contains("groups") {
        user["groups"] = json!([]);
    }
    let mut state = provider.state();
    state.claims = json!({ "sub": user["sub"], "aud": asked["client_id"], "groups": null, "picture": null });
    state.user_info = Some((200, user));
    format!("{}?{}", asked["redirect_uri"], lenient_callback(url))
}

/// oauth2-proxy with `--upstream=static://200`, whose provider logs everyone in at once.
fn oauth2_proxy(target: &str, head: &str, _: &str) -> (String, String) {
    let status = match (target.split('?').next().unwrap_or_default(), head.contains("session=ada")) {
        ("/oauth2/start", _) => {
            format!(
                "302 Found\r\nset-cookie: session=ada; Domain=example.com\r\nlocation: {}",
                parameters(target)["rd"]
            )
        }
        ("/oauth2/auth", true) => "202 Accepted\r\nx-auth-request-user: ada".into(),
        ("/oauth2/auth", false) => "401 Unauthorized".into(),
        (_, true) => "200 OK\r\nx-auth-request-user: ada".into(),
        (path, false) => format!("302 Found\r\nlocation: /oauth2/start?rd={path}"),
    };
    (status, "from oauth2-proxy".into())
}

fn tenants(_: &str, head: &str, _: &str) -> (String, String) {
    (
        if head.contains("Key gold") { "200 OK\r\nx-tenant: gold" } else { "401 Unauthorized" }.into(),
        String::new(),
    )
}

fn firewall(_: &str, head: &str, body: &str) -> (String, String) {
    let is_blocked = [head, body].iter().any(|text| text.contains("blocked-word"));
    (if is_blocked { "403 Forbidden" } else { "200 OK" }.into(), String::new())
}
