//! Serves a recipe with its surroundings.

use std::fs;
use std::net::SocketAddr;

use postern_dataplane_support::blocking::Backend;
use postern_dataplane_support::provider::Provider;
use postern_support::folder::Folder;
use postern_support::server::Server;
use postern_support::transcript::{run, words};
use serde::Deserialize;
use serde_json::{Value, json};

use super::{Case, FOLDER, mocks};

/// Where clients connect.
#[derive(Clone, Copy, Debug, Deserialize, PartialEq)]
pub enum Entry {
    Direct,
    /// A second `postern serve`, which ends TLS and forwards to port 8080 in cleartext.
    Proxy,
}

pub struct World {
    pub http: SocketAddr,
    pub https: SocketAddr,
    pub provider: Provider,
    _running: (Vec<Server>, Vec<(&'static str, Backend)>, Folder),
}

impl World {
    /// Starts it, after `lint` has found nothing unexpected.
    pub fn start(name: &str, recipe: &str, case: &Case, entry: Entry) -> Self {
        let manifests = manifests(recipe, case, entry);
        let linted = run("lint -f -", &manifests);
        let stderr = String::from_utf8_lossy(&linted.stderr);
        let is_expected = |line: &str| {
            case.warnings.iter().any(|text| line.contains(text))
                || entry == Entry::Proxy && line.contains("in cleartext to listener cafe/web/https")
        };
        let mut warnings = stderr.lines().filter(|line| line.starts_with("warning"));
        assert!(linted.status.success() && warnings.all(is_expected), "{entry:?}: {linted:?}\n{recipe}");

        let folder = Folder::with(
            &format!("recipes-{name}"),
            &[("cafe.yaml", &manifests), ("proxy.yaml", &read("proxy.yaml"))],
        );
        let (mocks, provider) = (mocks::start(), mocks::provider());
        let all = mocks.iter().map(|(name, mock)| (*name, mock)).chain([("provider", &provider.server)]);
        let backends = String::from_iter(
            all.map(|(name, mock)| format!(" --backend cafe/{name}=http://{}", mock.address())),
        );
        let mut servers = Vec::new();
        let mut serve = |port: u16, options: String| {
            let line =
                format!("--dev --all-parameters --bind 80=127.0.0.1:0 --bind {port}=127.0.0.1:0 {options}");
            let mut server = Server::start_in(&folder.0, words(&line));
            let addresses = (server.listener("/web http"), server.listener("/web https"));
            servers.push(server);
            addresses
        };
        let (mut http, mut https) =
            serve(if entry == Entry::Proxy { 8080 } else { 443 }, format!("-f cafe.yaml{backends}"));
        if entry == Entry::Proxy {
            (http, https) = serve(
                443,
                format!(
                    "-f proxy.yaml --backend edge/cafe:80=http://{http} --backend edge/cafe:8080=http://{https}"
                ),
            );
        }
        Self { http, https, provider, _running: (servers, mocks, folder) }
    }
}

fn read(file: &str) -> String {
    fs::read_to_string(format!("{FOLDER}/{file}")).expect("the file exists")
}

/// Returns the world with the recipe, whose objects replace those of the same name.
fn manifests(recipe: &str, case: &Case, entry: Entry) -> String {
    let recipe =
        recipe.replace("cafe.localhost", "cafe.example.com").replace("namespace: shop", "namespace: cafe");
    let text = case.edits.iter().fold(read("world.yaml") + &recipe, |text, (old, new)| {
        assert!(text.contains(old), "the manifests have no `{old}`");
        text.replace(old, new)
    });
    let made = rcgen::generate_simple_self_signed(["*.example.com".to_owned()]).expect("a certificate");
    let mut objects = vec![json!({
        "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "web", "namespace": "cafe" }, "type": "kubernetes.io/tls",
        "stringData": { "tls.crt": made.cert.pem(), "tls.key": made.signing_key.serialize_pem() },
    })];
    let written: Vec<Value> = serde_saphyr::from_multiple(&text).expect("YAML");
    for mut object in written {
        use_mock_provider(&mut object);
        if object["kind"] == "Gateway" && entry == Entry::Proxy {
            put_behind_proxy(&mut object["spec"]);
        }
        objects.retain(|known| known["kind"] != object["kind"] || known["metadata"] != object["metadata"]);
        objects.push(object);
    }
    Vec::from_iter(objects.iter().map(Value::to_string)).join("\n---\n")
}

/// Sends all requests for an issuer to the mock, so that none leaves this machine.
fn use_mock_provider(value: &mut Value) {
    match value {
        Value::Object(fields) if fields.contains_key("issuer") => {
            fields.insert("provider".into(), json!({ "backendRef": { "name": "provider", "port": 80 } }));
        }
        Value::Object(fields) => fields.values_mut().for_each(use_mock_provider),
        Value::Array(items) => items.iter_mut().for_each(use_mock_provider),
        _ => {}
    }
}

fn put_behind_proxy(gateway: &mut Value) {
    gateway["infrastructure"] = json!({ "parametersRef": { "group": "postern.dev", "kind": "PosternParameters", "name": "behind-proxy" } });
    for listener in gateway["listeners"].as_array_mut().expect("a list") {
        if listener.as_object_mut().and_then(|fields| fields.remove("tls")).is_some() {
            listener["protocol"] = "HTTP".into();
            listener["port"] = 8080.into();
        }
    }
}
