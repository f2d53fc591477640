//! Runs the recipes of `docs/guides/policies.md`, from the YAML on that page, against the Gateway of the quickstart.

use std::collections::BTreeSet;
use std::fs;
use std::net::SocketAddr;
use std::sync::Arc;

use aws_lc_rs::digest::{SHA256, digest};
use postern_dataplane_support::blocking::Client;
use postern_dataplane_support::origin::Origin;
use postern_dataplane_support::tls_origin::TlsOrigin;
use postern_support::client::{Response, get};
use postern_support::folder::Folder;
use postern_support::pages::recipe_of;
use postern_support::run::{TIMEOUT, postern};
use postern_support::server::Server;
use postern_support::transcript::{finish, run};
use rustls::ServerConfig;
use rustls::pki_types::PrivateKeyDer;
use serde_json::json;
use tokio::runtime::Runtime;

const PAGE: &str = "../../docs/guides/policies.md";
const MI: usize = 1 << 20;

/// Returns the YAML below a heading of the guide.
fn recipe(heading: &str) -> String {
    recipe_of(PAGE, heading)
}

/// `postern serve` with the quickstart and a recipe.
pub(super) struct Cafe {
    pub(super) address: SocketAddr,
    _server: Server,
    _folder: Folder,
}

impl Cafe {
    /// Starts it, after `status` and `lint` have found no problem in the files.
    pub(super) fn start(name: &str, manifests: &str, options: &[&str]) -> Self {
        let folder = Folder::with_shop(name);
        fs::copy("../../docs/quickstart.yaml", folder.file()).expect("the example exists");
        fs::write(folder.0.join("recipe.yaml"), manifests).expect("writable");
        for check in ["status", "lint"] {
            let mut command = postern();
            command.args([check, "-f"]).arg(&folder.0);
            let output = finish(command, "");
            assert!(output.status.success() && output.stderr.is_empty(), "{output:?}");
        }
        let mut server =
            Server::start_in(&folder.0, ["-f", ".", "--bind", "80=127.0.0.1:0"].iter().chain(options));
        Self { address: server.listener("cafe/web http"), _server: server, _folder: folder }
    }

    pub(super) fn get(&self, path: &str, headers: &[&str]) -> Response {
        get(self.address, "cafe.localhost", path, headers)
    }

    /// Posts a body of this size, and returns the status. Of a body above 2 MiB, only that much is sent.
    fn post(&self, path: &str, bytes: usize) -> u16 {
        let mut client = Client::connect(self.address);
        let socket = &client.stream;
        socket
            .set_read_timeout(Some(TIMEOUT))
            .and(socket.set_write_timeout(Some(TIMEOUT)))
            .expect("a socket");
        client
            .send(format!("POST {path} HTTP/1.1\r\nhost: cafe.localhost\r\ncontent-length: {bytes}\r\n\r\n"));
        client.send(vec![b'a'; bytes.min(2 * MI)]);
        client.head().status
    }
}

/// Returns an EndpointSlice with one endpoint of the Service `orders`.
fn endpoint(address: SocketAddr) -> String {
    let slice = json!({ "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
        "metadata": { "name": format!("orders-{}", address.port()), "namespace": "cafe",
            "labels": { "kubernetes.io/service-name": "orders" } },
        "ports": [{ "port": address.port() }], "endpoints": [{ "addresses": [address.ip()] }] });
    format!("---\n{slice}\n")
}

#[test]
fn page_shows_what_policy_prints() {
    let output = run(
        "policy -f ../../../../docs/quickstart.yaml -f - --route orders",
        &recipe("Limit the body size of uploads"),
    );
    let block = format!("```text\n{}```", String::from_utf8_lossy(&output.stdout));
    assert!(fs::read_to_string(PAGE).expect("the page exists").contains(&block), "{block}");
}

#[test]
fn limit_uploads() {
    let runtime = Runtime::new().expect("a runtime");
    let origin = runtime.block_on(Origin::http1("origin"));
    let backends = ["menu-v1", "menu-v2", "orders"]
        .map(|name| format!("--backend=cafe/{name}=http://{}", origin.address));
    let cafe = Cafe::start(
        "recipe-uploads",
        &recipe("Limit the body size of uploads"),
        &backends.each_ref().map(String::as_str),
    );
    assert_eq!([cafe.post("/menu", MI), cafe.post("/menu", MI + 1)], [200, 413]);
    assert_eq!([cafe.post("/api/orders", 2 * MI), cafe.post("/api/orders", 100 * MI + 1)], [200, 413]);
}

#[test]
fn compress_responses() {
    let cafe = Cafe::start("recipe-compress", &recipe("Compress responses with gzip"), &["--dev"]);
    let long = format!("/menu/{}", "coffee-".repeat(300));
    for (accepted, chosen) in [("gzip, br, zstd", "zstd"), ("gzip, br", "br"), ("identity", "")] {
        assert_eq!(
            cafe.get(&long, &[&format!("accept-encoding: {accepted}")]).header("content-encoding"),
            chosen
        );
    }
    assert_eq!(
        cafe.get("/menu", &["accept-encoding: gzip"]).header("content-encoding"),
        "",
        "it is too small"
    );
}

#[test]
fn show_a_maintenance_page() {
    // No Service has endpoints.
    let cafe = Cafe::start("recipe-maintenance", &recipe("Show a maintenance page"), &[]);
    let page = cafe.get("/menu", &["accept: text/html,*/*;q=0.8"]);
    assert!(page.status == 503 && page.header("content-type").starts_with("text/html"), "{page:?}");
    assert!(page.body.contains("<h1>Back soon</h1>"), "{page:?}");
    let for_programs = cafe.get("/api/orders", &["accept: application/json"]);
    assert_eq!((for_programs.status, for_programs.echo()), (503, json!({ "error": "maintenance" })));
    assert!(!cafe.get("/nothing", &[]).body.contains("Back soon"));
}

#[test]
fn keep_a_user_on_one_pod() {
    let runtime = Runtime::new().expect("a runtime");
    let pods = ["a", "b", "c"].map(|name| runtime.block_on(Origin::http1(name)));
    let endpoints: String = pods.iter().map(|pod| endpoint(pod.address)).collect();
    let cafe = Cafe::start("recipe-hash", &(recipe("Sticky sessions by hashing") + &endpoints), &[]);
    let mut used = BTreeSet::new();
    for user in 0..40 {
        let pod = |_| {
            let response = cafe.get("/api/orders", &[&format!("x-user: {user}")]);
            assert_eq!(response.status, 200);
            response.body
        };
        let reached = BTreeSet::from_iter((0..4).map(pod));
        assert_eq!(reached.len(), 1, "user {user}");
        used.extend(reached);
    }
    assert!(used.len() > 1, "{used:?}");
}

#[test]
fn reach_a_backend_with_a_self_signed_certificate() {
    let pair = rcgen::generate_simple_self_signed(["anything.test".to_owned()]).expect("a certificate");
    let config = ServerConfig::builder_with_provider(Arc::new(rustls::crypto::aws_lc_rs::default_provider()));
    let config =
        config.with_safe_default_protocol_versions().expect("the default versions").with_no_client_auth();
    let key = PrivateKeyDer::Pkcs8(pair.signing_key.serialize_der().into());
    let config = config.with_single_cert(vec![pair.cert.der().clone()], key).expect("a pair");
    let runtime = Runtime::new().expect("a runtime");
    let origin = runtime.block_on(TlsOrigin::start("orders", Arc::new(config)));

    let as_written = recipe("Reach a backend with a self-signed certificate");
    let example = as_written.lines().find_map(|line| line.trim().strip_prefix("- \""));
    let example = example.expect("the recipe has a fingerprint").trim_end_matches('"');
    // As openssl prints it.
    let own = Vec::from_iter(digest(&SHA256, pair.cert.der()).as_ref().iter().map(|it| format!("{it:02X}")))
        .join(":");
    for (fingerprint, is_reached) in [(&*own, true), (example, false)] {
        let manifests = as_written.replace(example, fingerprint) + &endpoint(origin.address);
        let response = Cafe::start("recipe-tls", &manifests, &[]).get("/api/orders", &[]);
        assert!(if is_reached { response.status == 200 } else { response.status >= 500 }, "{response:?}");
    }
    // The stand-ins of `serve` speak cleartext.
    assert_eq!(
        Cafe::start("recipe-tls", &as_written, &["--dev"]).get("/api/orders", &[]).backend(),
        "orders"
    );
}
