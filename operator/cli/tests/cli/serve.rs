//! `postern serve` over real sockets: routing, reloads, TLS and shutdown.

use std::fs;
use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::process::Stdio;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::sync::mpsc::{Receiver, channel};
use std::time::{Duration, Instant};

use postern_dataplane_support::blocking::Backend;
use postern_support::client::{get, try_get};
use postern_support::folder::Folder;
use postern_support::run::{TIMEOUT, fixtures, postern, terminate, wait};
use postern_support::server::{Server, eventually};

use crate::tls;

const ANY_PORT: [&str; 2] = ["--bind", "80=127.0.0.1:0"];
const APP: &str = "app.shop.test";

fn shop() -> (Server, SocketAddr) {
    let mut server = Server::start_in(&fixtures(), ["-f", "shop.yaml", "--dev"].iter().chain(&ANY_PORT));
    let web = server.listener("shop/web http");
    (server, web)
}

fn edit(folder: &Folder, from: &str, to: &str) {
    let text = fs::read_to_string(folder.file()).expect("readable");
    assert!(text.contains(from), "`{from}` is in the fixture");
    write_by_rename(&folder.file(), &text.replace(from, to));
}

fn serve_folder(folder: &Folder) -> (Server, SocketAddr) {
    let path = folder.0.to_str().expect("UTF-8");
    let mut server = Server::start_in(&fixtures(), ["-f", path, "--dev"].iter().chain(&ANY_PORT));
    let web = server.listener("shop/web http");
    (server, web)
}

/// Replaces a file as editors do.
fn write_by_rename(path: &Path, text: &str) {
    let new = path.with_extension("new");
    fs::write(&new, text).expect("writable");
    fs::rename(new, path).expect("renamed");
}

#[test]
fn serve_routes_requests_by_httproute_rules() {
    let (_server, web) = shop();
    let health = get(web, APP, "/api/health", &[]);
    assert_eq!((health.status, health.backend().as_str()), (200, "green"));
    assert_eq!(health.echo()["headers"]["x-route"], "exact");
    assert_eq!(health.header("x-postern-route"), "shop/app rule 0");

    assert_eq!(get(web, APP, "/api/users", &["x-version: v2"]).backend(), "green");
    assert_eq!(get(web, APP, "/api/users", &[]).backend(), "blue");

    let rewritten = get(web, APP, "/v1/users", &[]);
    assert_eq!((rewritten.backend().as_str(), &rewritten.echo()["path"]), ("blue", &"/api/users".into()));

    let moved = get(web, APP, "/old", &[]);
    assert_eq!((moved.status, moved.header("location")), (301, "http://app.shop.test/api/v1"));

    assert_eq!(get(web, APP, "/apis", &[]).status, 404);
    assert_eq!(get(web, APP, "/broken", &[]).status, 500);
    assert_eq!(get(web, "other.example", "/", &[]).status, 404);
}

#[test]
fn serve_splits_traffic_by_weight() {
    const REQUESTS: u32 = 2_000;
    let (_server, web) = shop();
    let green = (0..REQUESTS).filter(|_| get(web, APP, "/canary", &[]).backend() == "green").count();
    // Binomial with p = 0.1: the mean is 200, the standard deviation 13.4.
    assert!((160..=240).contains(&green), "{green} of {REQUESTS} went to green");
}

#[test]
fn reload_serves_an_edited_file() {
    let folder = Folder::with_shop("change");
    let (_server, web) = serve_folder(&folder);
    assert_eq!(get(web, APP, "/new", &[]).status, 404);
    edit(&folder, "value: /canary", "value: /new");
    eventually("the new path", || get(web, APP, "/new", &[]).status, |status| *status == 200);
    assert_eq!(get(web, APP, "/canary", &[]).status, 404);
}

#[test]
fn reload_loses_no_request() {
    let folder = Folder::with_shop("lossless");
    let (_server, web) = serve_folder(&folder);
    let (done, answered) = (AtomicBool::new(false), AtomicUsize::new(0));
    std::thread::scope(|scope| {
        let asking = scope.spawn(|| {
            while !done.load(Relaxed) {
                assert_eq!(get(web, APP, "/api/health", &[]).status, 200);
                answered.fetch_add(1, Relaxed);
            }
        });
        for round in 0..20 {
            let (from, to) =
                if round % 2 == 0 { ("weight: 90", "weight: 50") } else { ("weight: 50", "weight: 90") };
            let before = answered.load(Relaxed);
            edit(&folder, from, to);
            std::thread::sleep(Duration::from_millis(100));
            eventually(
                "requests",
                || answered.load(Relaxed),
                |now| *now >= before + 2 || asking.is_finished(),
            );
        }
        done.store(true, Relaxed);
        asking.join().expect("every request is answered");
    });
}

#[test]
fn reload_keeps_the_last_valid_version_of_an_invalid_object() {
    let folder = Folder::with_shop("invalid");
    let (mut server, web) = serve_folder(&folder);
    edit(&folder, "value: /broken", "value: broken");
    server.says("HTTPRoute shop/broken");
    server.says("shop.yaml:");
    server.says("the reload waits");
    assert_eq!(get(web, APP, "/broken", &[]).header("x-postern-route"), "shop/broken rule 0");
    assert_eq!(get(web, APP, "/api/health", &[]).backend(), "green");
}

#[test]
fn reload_keeps_the_last_good_version_of_a_broken_file() {
    let folder = Folder::with_shop("broken");
    let (mut server, web) = serve_folder(&folder);
    let good = fs::read_to_string(folder.file()).expect("readable");
    write_by_rename(&folder.file(), "kind: [");
    server.says("the reload waits");
    assert_eq!(get(web, APP, "/api/health", &[]).backend(), "green");
    write_by_rename(&folder.file(), &good.replace("value: /canary", "value: /again"));
    eventually("the file is read again", || get(web, APP, "/again", &[]).status, |status| *status == 200);
}

#[test]
fn reload_follows_added_and_removed_files() {
    let folder = Folder::with_shop("folder");
    let (_server, web) = serve_folder(&folder);
    let route = "{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: more, namespace: shop},
        spec: {parentRefs: [{name: web}], hostnames: [more.shop.test], rules: [{backendRefs: [{name: blue, port: 8080}]}]}}";
    let below = folder.0.join("team");
    fs::create_dir(&below).expect("a folder can be made");
    fs::write(below.join("more.yaml"), route).expect("writable");
    eventually(
        "the new file",
        || get(web, "more.shop.test", "/", &[]).backend(),
        |backend| backend == "blue",
    );
    fs::remove_file(below.join("more.yaml")).expect("removable");
    eventually("the file is gone", || get(web, "more.shop.test", "/", &[]).status, |status| *status == 404);
}

#[test]
fn listener_set_takes_over_a_hostname_without_losing_a_request() {
    let folder = Folder::with_shop("sets");
    let class = "gatewayClassName: postern";
    edit(&folder, class, &format!("{class}\n  allowedListeners: {{namespaces: {{from: Same}}}}"));
    for (name, backend) in [("first", "blue"), ("second", "green")] {
        let set = format!(
            "apiVersion: gateway.networking.k8s.io/v1\nkind: ListenerSet\nmetadata: {{name: {name}, namespace: shop}}\n\
             spec: {{parentRef: {{name: web}}, listeners: [{{name: http, port: 80, protocol: HTTP, hostname: team.test}}]}}\n---\n\
             apiVersion: gateway.networking.k8s.io/v1\nkind: HTTPRoute\nmetadata: {{name: {name}, namespace: shop}}\n\
             spec: {{parentRefs: [{{kind: ListenerSet, name: {name}}}], rules: [{{backendRefs: [{{name: {backend}, port: 8080}}]}}]}}\n"
        );
        fs::write(folder.0.join(format!("{name}.yaml")), set).expect("writable");
    }
    let (mut server, web) = serve_folder(&folder);
    server.listener("shop/web shop/first/http");
    let ask = || get(web, "team.test", "/", &[]).backend();
    assert_eq!(ask(), "blue");
    fs::remove_file(folder.0.join("first.yaml")).expect("removable");
    let end = Instant::now() + TIMEOUT;
    // Any other answer than one of the two backends' has none to name.
    while ask() != "green" {
        assert!(Instant::now() < end, "the other ListenerSet takes over");
    }
}

#[test]
fn reload_follows_a_mounted_config_map() {
    let folder = Folder::with_shop("mount");
    // As the kubelet mounts it: data -> version 1, files -> data; a change is a new folder and one renamed
    // link.
    let text = fs::read_to_string(folder.file()).expect("readable");
    let version = |name: &str, text: &str| {
        fs::create_dir(folder.0.join(name)).expect("a folder can be made");
        fs::write(folder.0.join(name).join("shop.yaml"), text).expect("writable");
    };
    let link = |to: &str, name: &str| {
        std::os::unix::fs::symlink(to, folder.0.join(name)).expect("a link can be made")
    };
    version("..v1", &text);
    fs::remove_file(folder.file()).expect("removable");
    link("..v1", "..data");
    link("..data/shop.yaml", "shop.yaml");
    let (_server, web) = serve_folder(&folder);
    assert_eq!(get(web, APP, "/canary", &[]).status, 200);
    version("..v2", &text.replace("value: /canary", "value: /mounted"));
    link("..v2", "..new");
    fs::rename(folder.0.join("..new"), folder.0.join("..data")).expect("renamed");
    eventually("the new version", || get(web, APP, "/mounted", &[]).status, |status| *status == 200);
}

#[test]
fn reload_follows_a_path_whose_link_or_parent_is_replaced() {
    let folder = Folder::with_shop("relinked");
    let text = fs::read_to_string(folder.file()).expect("readable");
    let version = |name: &str| {
        folder.write(
            &format!("{name}/all/shop.yaml"),
            text.replace("value: /canary", &format!("value: /{name}")),
        );
    };
    let link = |name: &str| {
        std::os::unix::fs::symlink(name, folder.0.join("next")).expect("a link can be made");
        fs::rename(folder.0.join("next"), folder.0.join("current")).expect("renamed");
    };
    version("first");
    link("first");
    let mut server = Server::start_in(&folder.0, ["-f", "current/all", "--dev"].iter().chain(&ANY_PORT));
    let web = server.listener("shop/web http");
    let serves = |path: &str| eventually(path, || get(web, APP, path, &[]).status, |status| *status == 200);
    version("second");
    link("second");
    serves("/second");
    // As in a checkout of a branch without these files, and then of one with them.
    fs::remove_dir_all(folder.0.join("second")).expect("removable");
    server.says("cannot read `current/all`");
    version("third");
    link("third");
    serves("/third");
    folder.write("third/all/shop.yaml", text.replace("value: /canary", "value: /edited"));
    serves("/edited");
}

#[test]
fn reload_is_not_held_up_by_unreadable_files() {
    let folder = Folder::with_shop("unreadable");
    let (mut server, web) = serve_folder(&folder);
    folder.add_unreadable_files();
    server.says("pipe.yaml`: not a regular file");
    edit(&folder, "value: /canary", "value: /new");
    assert_eq!(get(web, APP, "/canary", &[]).status, 200);
    for name in ["pipe", "socket", "huge", "binary", "device", "dangling", "itself"] {
        fs::remove_file(folder.0.join(name).with_extension("yaml")).expect("removable");
    }
    eventually("the new path", || get(web, APP, "/new", &[]).status, |status| *status == 200);
    server.terminate();
    assert_eq!(server.wait().code(), Some(0));
}

#[test]
fn reload_keeps_a_folder_that_is_missing_for_a_moment() {
    let folder = Folder::with_shop("missing");
    let (mut server, web) = serve_folder(&folder);
    let elsewhere = folder.0.with_extension("moved");
    fs::rename(&folder.0, &elsewhere).expect("renamed");
    server.says("no such file or directory: still using its last good version");
    assert_eq!(get(web, APP, "/canary", &[]).status, 200);
    fs::rename(&elsewhere, &folder.0).expect("renamed");
    edit(&folder, "value: /canary", "value: /back");
    eventually("the folder is back", || get(web, APP, "/back", &[]).status, |status| *status == 200);
}

#[test]
fn backend_for_an_invalid_service_does_not_call_it_missing() {
    let folder = Folder::with_shop("invalid-service");
    let service = "{apiVersion: v1, kind: Service, metadata: {name: odd, namespace: shop}, spec: {ports: 7}}";
    fs::write(folder.0.join("odd.yaml"), service).expect("writable");
    let arguments = ["-f", ".", "--backend", "shop/odd=http://127.0.0.1:1"];
    let mut server = Server::start_in(&folder.0, arguments.iter().chain(&ANY_PORT));
    server.says("--backend shop/odd: the Service is invalid: correct the error at");
}

#[test]
fn sigterm_ends_serve_while_it_waits_for_standard_input() {
    let mut command = postern();
    command.args(["serve", "-f", "-"]).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
    let mut child = command.spawn().expect("the binary starts");
    // Until it handles signals, the signal ends it anyway.
    std::thread::sleep(Duration::from_secs(1));
    terminate(&child);
    wait(&mut child);
}

/// A backend for one request to the shop's green Service.
struct Green {
    url: String,
    asked: Receiver<()>,
}

impl Green {
    /// Responds after `wait`.
    fn start(wait: Duration) -> Self {
        let (sender, asked) = channel();
        let backend = Backend::start(move |mut peer| {
            assert_eq!(peer.request().expect("a request").line(), "GET /api/health HTTP/1.1");
            sender.send(()).expect("the test waits");
            std::thread::sleep(wait);
            peer.send("HTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\nmine");
        });
        Self { url: format!("shop/green=http://{}", backend.address()), asked }
    }

    fn serve(&self) -> (Server, SocketAddr) {
        let arguments = ["-f", "shop.yaml", "--backend", &self.url];
        let mut server = Server::start_in(&fixtures(), arguments.iter().chain(&ANY_PORT));
        let web = server.listener("shop/web http");
        (server, web)
    }
}

#[test]
fn backend_flag_overrides_endpoints() {
    let green = Green::start(Duration::ZERO);
    let (_server, web) = green.serve();
    assert_eq!(get(web, APP, "/api/health", &[]).body, "mine");
    assert_eq!(get(web, APP, "/api/users", &[]).status, 503, "blue has no endpoints without --dev");
}

#[test]
fn backend_flag_overrides_the_pods_of_an_x_backend() {
    let green = Green::start(Duration::ZERO);
    let url = green.url.replace("shop/green", "XBackend/shop/orders");
    let mut server =
        Server::start_in(&fixtures(), ["-f", "pods.yaml", "--backend", &url].iter().chain(&ANY_PORT));
    let web = server.listener("shop/web http");
    assert_eq!(get(web, APP, "/api/health", &[]).body, "mine", "in cleartext");
}

#[test]
fn x_backend_without_pods_is_503_or_gets_an_echo_backend() {
    let mut server = Server::start_in(&fixtures(), ["-f", "pods.yaml"].iter().chain(&ANY_PORT));
    let web = server.listener("shop/web http");
    server.says("--backend XBackend/shop/orders=URL");
    assert_eq!(get(web, APP, "/", &[]).status, 503);
    let mut server = Server::start_in(&fixtures(), ["-f", "pods.yaml", "--dev"].iter().chain(&ANY_PORT));
    let web = server.listener("shop/web http");
    assert!(get(web, APP, "/", &[]).backend().starts_with("xbackend-orders-"));
}

#[test]
fn sigterm_drains_open_requests() {
    let green = Green::start(Duration::from_millis(500));
    let (mut server, web) = green.serve();
    let asking = std::thread::spawn(move || get(web, APP, "/api/health", &[]).body);
    green.asked.recv_timeout(TIMEOUT).expect("the request is under way");
    server.terminate();
    assert_eq!(asking.join().expect("answered"), "mine");
    assert_eq!(server.wait().code(), Some(0));
    assert!(try_get(web, APP, "/", &[]).is_err(), "the port is closed");
}

#[test]
fn second_signal_aborts_the_drain() {
    let green = Green::start(Duration::from_secs(15));
    let (mut server, web) = green.serve();
    let asking = std::thread::spawn(move || try_get(web, APP, "/api/health", &[]).is_err());
    green.asked.recv_timeout(TIMEOUT).expect("the request is under way");
    server.terminate();
    server.says("a second signal");
    let begin = Instant::now();
    server.terminate();
    assert_eq!(server.wait().code(), Some(1));
    assert!(begin.elapsed() < Duration::from_secs(10), "at once, not after the drain");
    assert!(asking.join().expect("no panic"), "nobody answers");
}

#[test]
fn dev_generates_certificates_for_https_listeners() {
    let arguments = ["-f", "edge.yaml", "--dev", "--bind", "80=127.0.0.1:0", "--bind", "443=127.0.0.1:0"];
    let mut server = Server::start_in(&fixtures(), arguments);
    let (http, https) = (server.listener("edge/east http"), server.listener("edge/east https"));
    let (first, _) = tls::get(https, "secure.east.test", "/ready", None).expect("any certificate will do");
    let certificate = first.certificate;
    let (_, trusted) =
        tls::get(https, "secure.east.test", "/waiting", Some(&certificate)).expect("the name is in it");
    assert_eq!(trusted.status, 503);
    assert!(
        tls::get(https, "other.east.test", "/waiting", Some(&certificate)).is_err(),
        "another listener's"
    );
    assert_eq!(get(http, "a.east.test", "/waiting", &[]).status, 503);
}

#[test]
fn log_names_each_cause_of_tls_refusals_once() {
    let arguments = ["-f", "edge.yaml", "--dev", "--bind", "80=127.0.0.1:0", "--bind", "443=127.0.0.1:0"];
    let mut server = Server::start_in(&fixtures(), arguments);
    let (_, https) = (server.listener("edge/east http"), server.listener("edge/east https"));
    for _ in 0..5 {
        assert!(try_get(https, "secure.east.test", "/ready", &[]).is_err());
    }
    assert!(tls::get(https, "unknown.test", "/ready", None).is_err());
    server.says("it may have sent plain HTTP");
    server.says("for the server name \"unknown.test\"");
    assert_eq!(server.said.matches("TLS handshake failed").count(), 2, "{}", server.said);
}

#[test]
fn serve_leaves_gateways_of_another_controller_alone() {
    let arguments = ["-f", "two-controllers.yaml", "--dev", "--bind", "443=127.0.0.1:0"];
    let mut server = Server::start_in(&fixtures(), arguments.iter().chain(&ANY_PORT));
    let ours = server.listener("edge/ours http");
    server.says("GatewayClass elsewhere: it belongs to the controller `example.com/other`");
    assert_eq!(get(ours, "app.test", "/", &[]).backend(), "app");
    server.terminate();
    assert_eq!(server.wait().code(), Some(0));
    assert!(!server.rest().contains("theirs"), "no listener and no certificate: {}", server.said);
}

#[test]
fn port_conflict_moves_the_second_gateway() {
    // Both Gateways ask for the same port, so one has to move.
    let free = postern_dataplane_support::reserved_address();
    let bind = format!("80={free}");
    let mut server =
        Server::start_in(&fixtures(), ["-f", "edge.yaml", "--bind", &bind, "--bind", "443=127.0.0.1:0"]);
    let east = server.listener("edge/east http");
    server.listener("edge/east https");
    server.listener("edge/east other");
    let west = server.listener("edge/west http");
    assert_eq!(east, free);
    assert_ne!(west.port(), free.port());
    server.says("--bind edge/west:80=");
    assert_eq!(get(east, "a.east.test", "/off", &[]).status, 500);
    assert_eq!(get(west, "a.west.test", "/off", &[]).status, 500);
}

#[test]
fn serve_fails_when_no_port_can_be_opened() {
    let taken = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let bind = format!("80={}", taken.local_addr().expect("bound"));
    let mut server = Server::start_in(&fixtures(), ["-f", "shop.yaml", "--bind", &bind]);
    server.says("no port could be opened");
    assert_eq!(server.wait().code(), Some(1));
}

#[test]
fn admin_shows_status_config_and_metrics_without_private_keys() {
    let arguments = ["-f", "edge.yaml", "--dev", "--admin", "127.0.0.1:0", "--bind", "80=127.0.0.1:0"];
    let mut server = Server::start_in(&fixtures(), arguments.iter().chain(&["--bind", "443=127.0.0.1:0"]));
    let east = server.listener("edge/east http");
    let admin = server.admin();
    get(east, "a.east.test", "/ready", &[]);

    for path in ["/readyz", "/ready"] {
        assert_eq!(get(admin, "admin", path, &[]).body, "ready\n", "{path}");
    }
    let status: serde_json::Value =
        serde_json::from_str(&get(admin, "admin", "/status", &[]).body).expect("JSON");
    assert_eq!(status["kind"], "List");
    assert_eq!(status["items"][0]["status"]["addresses"][0]["value"], "127.0.0.1");
    let config = get(admin, "admin", "/config", &[]).body;
    assert!(config.contains("BEGIN CERTIFICATE") && config.contains("[redacted]"), "{config}");
    assert!(!config.contains("PRIVATE KEY"), "keys stay inside");
    let metrics = get(admin, "admin", "/metrics", &[]);
    assert!(metrics.body.contains("{gateway=\"edge/east\""), "{}", metrics.body);
    assert!(metrics.body.ends_with("# EOF\n"));
    assert_eq!(get(admin, "admin", "/other", &[]).status, 404);
}

#[test]
fn access_log_has_a_line_per_request() {
    let mut server =
        Server::start_in(&fixtures(), ["-f", "shop.yaml", "--dev", "--access-log"].iter().chain(&ANY_PORT));
    let web = server.listener("shop/web http");
    get(web, APP, "/api/health", &[]);
    let line: serde_json::Value = serde_json::from_str(&server.line()).expect("a line of JSON");
    assert!(line.to_string().contains("shop/app"), "{line}");
}

#[test]
fn access_log_has_the_size_of_generated_responses() {
    let mut server =
        Server::start_in(&fixtures(), ["-f", "shop.yaml", "--access-log"].iter().chain(&ANY_PORT));
    let web = server.listener("shop/web http");
    let response = get(web, "nobody.test", "/", &[]);
    assert_eq!((response.status, response.body.is_empty()), (404, false));
    let line: serde_json::Value = serde_json::from_str(&server.line()).expect("a line of JSON");
    assert_eq!(line["http.response.body.size"], response.body.len(), "{line}");
}
