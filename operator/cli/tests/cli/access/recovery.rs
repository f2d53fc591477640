//! `postern serve` keeps its guards through a shortage of disk space or file descriptors, and recovers by itself.

use std::fs;
use std::net::SocketAddr;
use std::process::Command;

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::run::program;
use postern_support::server::{Server, eventually};

use super::held_back::{KEYS, route, start};
use super::mistakes::{ARGUMENTS, POLICY, ROUTE, SITE, statuses};

/// A limit on the size of files stands for a full disk.
const FULL_DISK: &str = "fsize=0";

/// Starts a server with a state folder that survives writes beyond [`FULL_DISK`].
fn start_limitable(folder: &Folder) -> (Server, SocketAddr) {
    let mut command = Command::new("/bin/sh");
    command.current_dir(&folder.0).args(["-c", r#"trap "" XFSZ; exec "$0" "$@""#]).arg(program());
    command.arg("serve").args(ARGUMENTS).args(["--state=state", "--admin=127.0.0.1:0"]);
    let mut server = Server::start(command);
    let web = server.listener("default/web main");
    // The input is saved by then.
    server.admin();
    (server, web)
}

#[test]
fn full_disk_that_empties_a_guard_leaves_the_saved_input() {
    let folder =
        Folder::with("full-disk", &[("site.yaml", SITE), ("route.yaml", ROUTE), ("guard.yaml", POLICY)]);
    let (mut server, _) = start_limitable(&folder);
    let mut saved = Vec::new();
    server.limited(FULL_DISK, |server| {
        folder.write("guard.yaml", "");
        server.says("the last good input is not saved yet");
        saved = fs::read(folder.0.join("state/input.state")).expect("the file is kept");
    });
    drop(server);
    folder.write("state/input.state", saved);
    assert_eq!(statuses(start(&folder).1), [403, 200, 200]);
}

#[test]
fn input_that_could_not_be_saved_is_saved_later_and_its_predecessor_is_not_served() {
    let folder = Folder::with("unsaved", &[("site.yaml", SITE), ("route.yaml", ROUTE)]);
    let (mut server, web) = start_limitable(&folder);
    let mut superseded = Vec::new();
    server.limited(FULL_DISK, |server| {
        folder.write("guard.yaml", POLICY);
        server.says("the last good input is not saved yet");
        assert_eq!(statuses(web), [403, 200, 200]);
        assert!(!folder.0.join("state/input.state").exists());
        superseded = fs::read(folder.0.join("state/superseded-input.state")).expect("the file is renamed");
    });
    server.says("the last good input is saved");
    drop(server);
    folder.write("guard.yaml", "");
    assert_eq!(statuses(start(&folder).1), [403, 200, 200]);

    // The same restart, if the process had ended while the disk was full.
    fs::remove_file(folder.0.join("state/input.state")).expect("removable");
    folder.write("state/superseded-input.state", superseded);
    let mut refusing = Server::start_in(&folder.0, ARGUMENTS.into_iter().chain(["--state=state"]));
    refusing.says("the last good input could not be saved, and `./guard.yaml` is empty");
    assert_eq!(refusing.wait().code(), Some(3));
    folder.write("guard.yaml", POLICY);
    assert_eq!(statuses(start(&folder).1), [403, 200, 200]);
    assert!(!folder.0.join("state/superseded-input.state").exists());
}

#[test]
fn reads_that_fail_for_lack_of_descriptors_are_repeated() {
    let keyed =
        POLICY.replace("addresses: {allow: [192.0.2.0/24]}", KEYS.split("---").next().expect("a field"));
    let files =
        [("site.yaml", SITE), ("route.yaml", ROUTE), ("guard.yaml", &keyed), ("ada", "key"), ("bob", "old")];
    let folder = Folder::with("few-descriptors", &files);
    let secrets = ["--secret=default/keys:ada=ada", "--secret=default/keys:bob=bob"];
    let mut server = Server::start_in(&folder.0, ARGUMENTS.into_iter().chain(secrets));
    let web = server.listener("default/web main");
    let with_key = |key| get(web, "shop.test", "/admin", &[&format!("x-api-key: {key}")]).status;
    assert_eq!(["key", "old", "new"].map(with_key), [200, 200, 401]);
    server.limited("nofile=3", |server| {
        folder.write("bob", "new");
        let guard = POLICY.replace("name: admin", "name: blog").replace("office", "blog");
        folder.write("blog.yaml", route("blog", "blog.test") + &guard);
        server.says("--secret: cannot read `bob`: too many open files");
        // The event of the last write has been handled by then.
        std::thread::sleep(std::time::Duration::from_millis(1500));
    });
    eventually("the keys", || ["key", "old", "new"].map(with_key), |now| *now == [200, 401, 200]);
    eventually("the guard", || get(web, "blog.test", "/admin", &[]).status, |status| *status == 403);
}
