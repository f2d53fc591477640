//! Passwords, API keys and client certificates: who is admitted, what the backend gets, and that no secret is shown.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine};
use postern_config::{Config, VersionedConfig, htpasswd};
use postern_dataplane::last_good::Journal;
use postern_dataplane_support::blocking::guards::{guarded, on_listener};
use postern_dataplane_support::blocking::{Answer, Backend, Client, Gateway, config, rule};
use postern_dataplane_support::within;
use ring::digest::{SHA256, digest};
use rustls::version::TLS13;
use serde_json::{Value, json};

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

/// Returns the text of a file as soon as it is complete.
async fn read_when(path: &Path, is_complete: impl Fn(&str) -> bool) -> String {
    let read = async {
        loop {
            match fs::read_to_string(path) {
                Ok(text) if text.ends_with('\n') && is_complete(&text) => return text,
                _ => tokio::time::sleep(Duration::from_millis(10)).await,
            }
        }
    };
    within("the log", read).await
}

#[tokio::test]
async fn program_shows_no_secret_in_logs_metrics_or_its_configuration() {
    let folder =
        Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("authentication-{}", std::process::id()));
    fs::create_dir_all(&folder).expect("a folder");
    let (backend, state, log) = (Backend::echo(), folder.join("state"), folder.join("log"));
    let mut config = protected(&backend, &users(), false);
    config["listeners"]["http"]["port"] = 0.into();
    let config: Config = serde_json::from_value(config).expect("a configuration");
    Journal::new(state.clone()).save(&VersionedConfig::new(&config), &BTreeMap::new()).expect("saved");
    let silent = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let output = File::create(&log).expect("a file");
    let mut child = tokio::process::Command::new(env!("CARGO_BIN_EXE_postern-dataplane"))
        .arg(format!("--channel=https://{}", silent.local_addr().expect("an address")))
        .args(["--ca=missing", "--token=missing", "--bind=127.0.0.1", "--admin=127.0.0.1:0", "--state"])
        .arg(state)
        .env("POSTERN_LOG", "debug")
        .stdout(output.try_clone().expect("a file"))
        .stderr(output)
        .kill_on_drop(true)
        .spawn()
        .expect("it starts");
    let addresses = |text: &str| -> Vec<SocketAddr> {
        let entries = text.lines().flat_map(serde_json::from_str::<Value>);
        entries.filter_map(|entry| entry["fields"]["address"].as_str()?.parse().ok()).collect()
    };
    let [admin, http, ..] = addresses(&read_when(&log, |text| addresses(text).len() >= 2).await)[..] else {
        unreachable!("there are two addresses");
    };

    let mut shown = String::new();
    for (address, path, lines, status, expected) in [
        (http, "/", login("bcrypt", PASSWORD), 200, ""),
        (http, "/", format!("Cookie: key={KEY}\r\n"), 200, ""),
        (http, "/", login("bcrypt", "marked-typo"), 401, ""),
        (http, "/", login("marked-name", ""), 401, ""),
        (http, "/last", format!("Cookie: key={KEY}-old\r\n"), 401, ""),
        (admin, "/metrics", String::new(), 200, "unauthenticated"),
        (admin, "/debug/config", String::new(), 200, "shop/login"),
    ] {
        let answer = send(address, path, &lines).answer();
        assert!(answer.status == status && answer.body.contains(expected), "{answer:?}");
        shown += &(answer.head + &answer.body);
    }
    shown += &read_when(&log, |text| text.contains("/last")).await;
    child.kill().await.expect("it runs");
    fs::remove_dir_all(folder).expect("it was created");
    let tokens = [token("bcrypt", PASSWORD), token("bcrypt", "marked-typo"), token("marked-name", "")];
    let plain = ["marked".into(), "longer than one".into(), key_digest()];
    for secret in users().into_values().chain(tokens).chain(plain) {
        assert!(!shown.contains(&secret), "{secret} is in {shown}");
    }
}
