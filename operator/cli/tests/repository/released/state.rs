//! The folder that `serve --state` of a release has written stays in use.

use std::fs::{self, Permissions};
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;
use std::time::SystemTime;

use postern_config::Digest;
use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::server::{Server, eventually};
use serde_json::Value;

use super::{CLASS, WITH_INPUT, WITH_STATE, record, sample};

/// The CA in the recorded files, which the test replaces with a socket of its own.
const RECORDED_CA: &str = "https://localhost:14000";

/// Returns the path of a file, which depends on its CA and its hosts.
fn path(kind: &str, ca: &str, hosts: &[&str]) -> String {
    let identity = hosts.iter().fold(format!("{ca}/dir"), |text, host| text + " " + host);
    let digest = String::from(Digest::of(identity.as_bytes()));
    let name = hosts.first().map_or(kind.to_owned(), |host| format!("{kind}-{host}"));
    format!("state/{name}-{digest:.16}.state")
}

/// Returns the path and the content of each recorded file, as they would be with this CA.
fn recorded_files(release: &str, ca: &str) -> [(String, Value); 4] {
    let parsed = |file: &str| -> Value {
        serde_json::from_str(&sample(release, file).replace(RECORDED_CA, ca)).expect("JSON")
    };
    let of_ca = |kind: &str, hosts: &[&str]| (path(kind, ca, hosts), parsed(&path(kind, RECORDED_CA, hosts)));
    // The recorded pause has long ended.
    let (file, mut backoff) = of_ca("backoff", &["refused.test"]);
    let now = SystemTime::UNIX_EPOCH.elapsed().expect("the clock is set").as_secs();
    backoff["failedAt"] = now.into();
    backoff["retryAt"] = (now + 3600).into();
    let sessions = "state/sessions.state";
    [
        of_ca("certificate", &["store.test"]),
        of_ca("account", &[]),
        (file, backoff),
        (sessions.to_owned(), parsed(sessions)),
    ]
}

#[test]
fn stored_state_keeps_its_session_certificate_account_and_backoff() {
    check_state(WITH_STATE);
    check_state(&format!("{WITH_INPUT}/server"));
}

fn check_state(release: &str) {
    let silent = TcpListener::bind("127.0.0.1:0").expect("a free port");
    silent.set_nonblocking(true).expect("it is a socket");
    let ca = format!("https://{}", silent.local_addr().expect("it is bound"));
    let files = recorded_files(release, &ca);
    assert_eq!(fs::read_dir(record(release, "state")).expect("the record exists").count(), files.len());
    let folder = Folder::with("released-state", &[]);
    folder.write("server.yaml", sample(release, "server.yaml"));
    for (file, content) in &files {
        folder.write(file, content.to_string());
    }
    fs::set_permissions(folder.0.join("state"), Permissions::from_mode(0o700)).expect("it is ours");

    let flags = format!(
        "-f server.yaml --bind 80=0 --bind 443=0 --admin 127.0.0.1:0 --state state --acme-accept-terms --acme {ca}/dir"
    );
    let mut server = Server::start_in(&folder.0, flags.split(' '));
    let (address, admin) = (server.listener("shop/web http"), server.admin());

    let config = get(admin, &admin.to_string(), "/config", &[]).body;
    let [(_, certificate), ..] = &files;
    let chain = certificate["chain"].as_str().expect("PEM");
    assert!(chain.lines().all(|line| config.contains(line)), "{config}");

    let cookie = format!("cookie: {}", sample(release, "login.cookie").trim());
    let statuses = ["cookie: other=1", &cookie]
        .map(|cookie| get(address, "app.localhost", "/", &["sec-fetch-mode: cors", cookie]).status);
    assert_eq!(statuses, [401, 200]);

    server.says("the order for refused.test failed: the CA could not validate refused.test on port 443");
    // Without an order, only an account with a valid key has a reason to call: it asks when to renew.
    let _call = eventually("the CA is called", || silent.accept(), Result::is_ok);
    server.terminate();
    server.wait();
    let said = server.rest();
    assert!(!said.contains("damaged") && !said.contains("ordering"), "{said}");
    // So the release can also use them after a rollback.
    for (file, content) in &files {
        let kept = fs::read_to_string(folder.0.join(file)).expect("the file is kept");
        assert_eq!(kept, content.to_string(), "{file}");
    }
}

#[test]
fn stored_input_is_served_whole_in_place_of_a_broken_file() {
    let folder = Folder::with("released-input", &[]);
    for file in ["mistakes.yaml", "state/input.state"] {
        folder.write(file, sample(WITH_INPUT, file));
    }
    fs::set_permissions(folder.0.join("state"), Permissions::from_mode(0o700)).expect("it is ours");
    let flags = format!(
        "-f policies.yaml -f mistakes.yaml {CLASS} --bind 80=0 --bind 443=0 --admin 127.0.0.1:0 --state state"
    );
    // Returns the configuration, and what is held back.
    let serve = |policies: &str| {
        folder.write("policies.yaml", policies);
        let mut server = Server::start_in(&folder.0, flags.split(' '));
        let (address, admin) = (server.listener("shop/web http"), server.admin());
        let statuses = ["x-api-key: other", "x-api-key: sample-key-that-protects-nothing"]
            .map(|key| get(address, "shop.example.com", "/orders", &[key]).status);
        assert_eq!(statuses, [401, 200], "{}", server.said);
        let [config, status] = ["/config", "/status"].map(|page| {
            serde_json::from_str::<Value>(&get(admin, &admin.to_string(), page, &[]).body).expect("JSON")
        });
        let held = status["heldBack"].as_array().into_iter().flatten().map(|held| held["name"].clone());
        (config, Vec::from_iter(held))
    };

    let (stored, held) = serve("kind: [");
    // The errors of mistakes.yaml would be held back too, if the record of them were lost.
    assert_eq!(held, ["policies.yaml"]);
    assert_eq!(serve(&sample(WITH_INPUT, "policies.yaml")), (stored, Vec::new()));
}
