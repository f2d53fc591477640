//! Passwords, API keys and client certificates: who is admitted, what the backend gets, and that no secret is shown.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use aws_lc_rs::digest::{SHA256, digest};
use base64::prelude::{BASE64_STANDARD, Engine};
use postern_config::htpasswd;
use postern_dataplane_support::blocking::guards::{guarded, on_listener};
use postern_dataplane_support::blocking::{Answer, Backend, Client, Gateway, config, rule};
use rustls::version::TLS13;
use serde_json::{Value, json};

use super::program::Program;
use crate::identity::certificates::{Ca, Mutual};

const PASSWORD: &str = "pässword: longer than one digest of MD5";
const KEY: &str = "marked-key";

fn users() -> BTreeMap<String, String> {
    htpasswd::parse(include_bytes!("users.htpasswd")).expect("a valid file").users
}

fn key_digest() -> String {
    digest(&SHA256, KEY.as_bytes()).as_ref().iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Returns a configuration that accepts the users, and the key in a cookie.
fn protected(backend: &Backend, users: &BTreeMap<String, String>, forwards: bool) -> Value {
    let basic = json!({ "basic": { "realm": "shop", "users": users } });
    let key = json!({ "apiKey": { "from": [{ "cookie": "key" }], "names": { key_digest(): "partner" } } });
    let methods = json!([
        { "method": basic, "header": "x-user", "forwardsCredential": forwards },
        { "method": key, "header": "x-client" },
    ]);
    let policy = json!({ "authentication": methods, "writtenHeaders": ["x-user", "x-client"] });
    on_listener(
        config(&[rule("/", "shop/web:80")], &[("shop/web:80", backend.address())]),
        "shop/login",
        policy,
    )
}

fn token(user: &str, password: &str) -> String {
    BASE64_STANDARD.encode(format!("{user}:{password}"))
}

fn login(user: &str, password: &str) -> String {
    format!("Authorization: Basic {}\r\n", token(user, password))
}

fn send(address: SocketAddr, path: &str, lines: &str) -> Client {
    let mut client = Client::connect(address);
    client.send(format!("GET {path} HTTP/1.1\r\nHost: localhost\r\n{lines}\r\n"));
    client
}

fn get(gateway: &Gateway, lines: &str) -> Answer {
    send(gateway.address(80), "/", lines).answer()
}

#[test]
fn backend_gets_the_name_of_a_user_instead_of_the_password() {
    let backend = Backend::echo();
    let gateway = Gateway::with(|_| (), protected(&backend, &users(), false));
    for user in users().keys() {
        let forged = "X-User: root\r\nX_User: root\r\nX-Client: root\r\nConnection: x-user\r\n";
        assert_eq!(get(&gateway, &(login(user, PASSWORD) + forged)).status, 200, "{user}");
        let request = backend.received().pop().expect("a request");
        assert_eq!(request.header("x-user"), [user]);
        assert!(request.header("authorization").is_empty() && !request.head.contains("root"), "{request:?}");
    }
    for lines in [String::new(), login("bcrypt", "wrong"), login("nobody", PASSWORD)] {
        let answer = get(&gateway, &lines);
        let challenges = [r#"Basic realm="shop", charset="UTF-8""#, r#"ApiKey realm="Restricted""#];
        assert_eq!((answer.status, answer.headers("www-authenticate")), (401, challenges.into()));
    }
    assert_eq!(backend.received().len(), users().len());
}

#[test]
fn backend_gets_a_user_name_beyond_ascii() {
    let backend = Backend::echo();
    let users = BTreeMap::from([("jürgen".to_owned(), users()["sha1"].clone())]);
    let gateway = Gateway::with(|_| (), protected(&backend, &users, false));
    assert_eq!(get(&gateway, &login("jürgen", PASSWORD)).status, 200);
    // The backend reads the bytes of UTF-8 as Latin-1.
    assert_eq!(backend.received()[0].header("x-user"), ["j\u{c3}\u{bc}rgen"]);
}

#[test]
fn backend_gets_other_cookies_other_schemes_and_forwarded_credentials() {
    let backend = Backend::echo();
    let mut gateway = Gateway::with(|_| (), protected(&backend, &users(), false));
    let cookies = format!("Cookie: a=1; key={KEY}; b=2\r\n");
    assert_eq!(get(&gateway, &format!("{cookies}Authorization: Bearer own\r\n")).status, 200);
    gateway.apply(protected(&backend, &users(), true));
    assert_eq!(get(&gateway, &(login("apr1", PASSWORD) + &cookies)).status, 200);
    let got = |at: usize| {
        ["cookie", "authorization", "x-client", "x-user"].map(|it| backend.received()[at].header(it).concat())
    };
    assert_eq!(got(0), ["a=1; b=2", "Bearer own", "partner", ""]);
    assert_eq!(got(1), ["a=1; b=2", &format!("Basic {}", token("apr1", PASSWORD)), "", "apr1"]);
}

#[test]
fn more_requests_with_one_password_than_the_queue_holds_are_admitted_until_the_user_is_removed() {
    let backend = Backend::echo();
    let hash = bcrypt::hash_with_salt(PASSWORD, 8, [1; 16]).expect("a hash").to_string();
    let mut gateway = Gateway::with(|_| (), protected(&backend, &[("ada".into(), hash)].into(), false));
    let clients = Vec::from_iter((0..80).map(|_| send(gateway.address(80), "/", &login("ada", PASSWORD))));
    clients.into_iter().for_each(|mut client| assert_eq!(client.answer().status, 200));
    gateway.apply(protected(&backend, &users(), false));
    assert_eq!(get(&gateway, &login("ada", PASSWORD)).status, 401);
}

#[test]
fn only_a_verified_certificate_is_an_identity() {
    let ca = Ca::root("root");
    let mut mutual = Mutual::with(&[&ca], true, |_| ());
    let methods = json!([{ "method": "clientCertificate", "header": "x-user" }]);
    let policy = json!({ "authentication": methods, "writtenHeaders": ["x-user"] });
    let config = guarded(mutual.world.config.clone(), "/listeners/mutual", "shop/certificate", policy);
    mutual.world.gateway.apply(config);
    for (credential, status) in [(None, 401), (Some(Ca::root("other").issue()), 401), (Some(ca.issue()), 200)]
    {
        assert_eq!(mutual.status(&mutual.client(&TLS13, credential.as_ref()), "/all"), Some(status));
    }
    assert_eq!(mutual.world.forwarded("x-user"), ["CN=ada"]);
}

#[test]
fn program_shows_no_secret_in_logs_metrics_or_its_configuration() {
    let backend = Backend::echo();
    let program = Program::start("authentication", protected(&backend, &users(), false));
    let mut shown = String::new();
    for (path, lines, status) in [
        ("/", login("bcrypt", PASSWORD), 200),
        ("/", format!("Cookie: key={KEY}\r\n"), 200),
        ("/", login("bcrypt", "marked-typo"), 401),
        ("/", login("marked-name", ""), 401),
        ("/last", format!("Cookie: key={KEY}-old\r\n"), 401),
    ] {
        let answer = send(program.http, path, &lines).answer();
        assert_eq!(answer.status, status, "{answer:?}");
        shown += &(answer.head + &answer.body);
    }
    shown += &program.shown("/last");
    assert!(shown.contains("reason=\"unauthenticated\"") && shown.contains("\"accessPolicies\""), "{shown}");
    let tokens = [token("bcrypt", PASSWORD), token("bcrypt", "marked-typo"), token("marked-name", "")];
    let plain = ["marked".into(), "longer than one".into(), key_digest()];
    for secret in users().into_values().chain(tokens).chain(plain) {
        assert!(!shown.contains(&secret), "{secret} is in {shown}");
    }
}
