//! `serve --state`, and `--acme` with a CA that is down. `tests/acme` has the tests with Pebble.

use std::fs::{self, Permissions};
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::run::changed;
use postern_support::server::Server;
use serde_json::json;

use crate::tls;

const SHARED: &str = include_str!("../../acme/shared.yaml");

fn serve(folder: &Folder, flags: &str) -> Server {
    Server::start_in(&folder.0, "-f . --bind 80=0 --bind 443=0".split(' ').chain(flags.split(' ')))
}

/// Returns the flags for a CA that closes each connection.
fn broken_ca() -> String {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let address = listener.local_addr().expect("it is bound");
    std::thread::spawn(move || listener.incoming().for_each(drop));
    format!("--state state --acme-accept-terms --acme https://{address}/directory")
}

fn refuses(folder: &Folder, flags: &str, code: i32, why: &str) {
    let mut server = serve(folder, flags);
    server.says(why);
    assert_eq!(server.wait().code(), Some(code), "{flags}");
}

#[test]
fn sessions_outlast_a_restart_with_the_same_state() {
    let manifests = changed(
        "sessions.yaml",
        &[("service-name: carts", "service-name: unused"), (", {name: canary, port: 80}", "")],
    );
    let folder = Folder::with("state-sessions", &[("shop.yaml", &manifests)]);
    let new_cookie = |flags: &str, cookie: &str| {
        let mut server = serve(&folder, flags);
        let response =
            get(server.listener("shop/web"), "shop.test", "/cart", &[&format!("cookie: {cookie}")]);
        assert_eq!(response.status, 200);
        response.header("set-cookie").split(';').next().unwrap_or_default().to_owned()
    };
    // A session names the address of its endpoint, so the backend has to stay.
    let backend_folder =
        Folder::with("state-backend", &[("shop.yaml", &manifests.replace("sessionPersistence", "#"))]);
    let mut backend = serve(&backend_folder, "--dev");
    let address = backend.listener("shop/web");
    let [same, other] =
        ["same", "other"].map(|state| format!("--state {state} --backend shop/carts=http://{address}"));
    let cookie = new_cookie(&same, "a=b");
    assert!(cookie.starts_with("cart="), "{cookie}");
    assert_eq!(new_cookie(&same, &cookie), "");
    assert_ne!(new_cookie(&other, &cookie), "");
    let mode = |path| fs::metadata(folder.0.join(path)).expect("it exists").permissions().mode() & 0o777;
    assert_eq!([mode("same"), mode("same/sessions.state")], [0o700, 0o600]);
}

#[test]
fn stored_certificate_is_served_while_orders_fail_and_back_off_across_restarts() {
    let made = rcgen::generate_simple_self_signed(["shop.example.test".to_owned()]).expect("a certificate");
    let stored = json!({
        "version": 1, "directory": "https://earlier.test/", "hosts": ["shop.example.test"], "obtainedAt": 0,
        "chain": made.cert.pem(), "key": made.signing_key.serialize_pem(),
    });
    let (folder, flags) = (Folder::with("state-backoff", &[("web.yaml", SHARED)]), broken_ca());
    folder.write("state/certificate-shop.state", stored.to_string());
    folder.write("state/.unfinished.tmp", "{\"version\": 1, \"cha");
    fs::set_permissions(folder.0.join("state"), Permissions::from_mode(0o700)).expect("it is ours");
    for orders in [1, 0] {
        let mut server = serve(&folder, &flags);
        server.says("the order for shop.example.test failed: the request to https://127.0.0.1:");
        server.says("--acme orders nothing for Secret default/apps: a CA cannot validate *.apps.test");
        tls::get(server.listener("default/web"), "shop.example.test", "/", Some(made.cert.der()))
            .expect("it is served");
        assert_eq!(server.said.matches("ordering a certificate").count(), orders, "{}", server.said);
    }
}

#[test]
fn damaged_state_is_set_aside_and_unsafe_state_prevents_the_start() {
    let folder =
        Folder::with("state-refused", &[("web.yaml", SHARED), ("state/sessions.state", "{\"version\": 2}")]);
    for (mode, why) in [(0o777, "all users can write"), (0o700, "has the format version 2")] {
        fs::set_permissions(folder.0.join("state"), Permissions::from_mode(mode)).expect("it is ours");
        refuses(&folder, "--state state", 1, why);
    }
    folder.write("state/sessions.state", "{\"version\": 1, \"secret\": \"hunter2\"}");
    let mut server = serve(&folder, "--state state");
    server.says("it was renamed to `state/sessions.damaged`");
    server.listener("default/web");
    assert!(!server.said.contains("hunter2"));
    refuses(&folder, "--state state", 1, "another `postern serve` uses");
}

#[test]
fn acme_needs_consent_a_state_and_https() {
    let (folder, flags) = (Folder::with("state-flags", &[("web.yaml", SHARED)]), broken_ca());
    refuses(&folder, &flags.replace("--acme-accept-terms ", ""), 2, "--acme-accept-terms");
    refuses(&folder, &flags.replace("--state state ", ""), 2, "--state");
    refuses(&folder, &flags.replace("https", "http"), 2, "a URL such as https://");
    refuses(&folder, &format!("{flags} --dev"), 2, "cannot be used with");
    refuses(&folder, &format!("{flags} --acme-ca-file web.yaml"), 3, "no certificate in PEM");
    refuses(&folder, &format!("{flags} --acme-eab id=web.yaml"), 3, "only the HMAC key");
}
