//! The folder that `serve --state --acme` of a release has written stays in use.

use std::fs::{self, Permissions};
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;

use postern_config::Digest;
use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::server::Server;
use serde_json::Value;

use super::{WITH_STATE, sample};

/// The CA in the recorded files, which the test replaces with a socket of its own.
const RECORDED_CA: &str = "https://localhost:14000";

/// Returns the path of a file, which depends on its CA and its hosts.
fn path(kind: &str, ca: &str, hosts: &[&str]) -> String {
    let identity = hosts.iter().fold(format!("{ca}/dir"), |text, host| text + " " + host);
    let digest = String::from(Digest::of(identity.as_bytes()));
    let name = hosts.first().map_or(kind.to_owned(), |host| format!("{kind}-{host}"));
    format!("state/{name}-{digest:.16}.state")
}

#[test]
fn stored_state_keeps_its_session_certificate_and_account() {
    let silent = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let ca = format!("https://{}", silent.local_addr().expect("it is bound"));
    let folder = Folder::with("released-state", &[]);
    for file in ["server.yaml", "state/sessions.state"] {
        folder.write(file, sample(WITH_STATE, file));
    }
    let copy = |kind: &str, hosts: &[&str]| {
        let text = sample(WITH_STATE, &path(kind, RECORDED_CA, hosts)).replace(RECORDED_CA, &ca);
        folder.write(&path(kind, &ca, hosts), &text);
        text
    };
    copy("account", &[]);
    copy("backoff", &["refused.test"]);
    let certificate: Value = serde_json::from_str(&copy("certificate", &["store.test"])).expect("JSON");
    fs::set_permissions(folder.0.join("state"), Permissions::from_mode(0o700)).expect("it is ours");

    let flags = format!(
        "-f server.yaml --bind 80=0 --bind 443=0 --admin 127.0.0.1:0 --state state --acme-accept-terms --acme {ca}/dir"
    );
    let mut server = Server::start_in(&folder.0, flags.split(' '));
    let address = server.listener("shop/web http");
    server.says("admin: http://");
    assert!(!server.said.contains("damaged"), "{}", server.said);

    let admin = server.said.lines().find_map(|line| line.strip_prefix("admin: http://")).expect("said");
    let config = get(admin.parse().expect("an address"), admin, "/config", &[]).body;
    let chain = certificate["chain"].as_str().expect("PEM");
    assert!(chain.lines().all(|line| config.contains(line)), "{config}");

    let cookie = format!("cookie: {}", sample(WITH_STATE, "login.cookie").trim());
    let statuses = ["cookie: other=1", &cookie]
        .map(|cookie| get(address, "app.localhost", "/", &["sec-fetch-mode: cors", cookie]).status);
    assert_eq!(statuses, [401, 200]);
}
