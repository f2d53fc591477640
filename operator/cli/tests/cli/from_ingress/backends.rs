//! The cases of `backends.yaml` over real sockets: with annotations, as a drop-in, and after `from-ingress`.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use postern_dataplane_support::tls_origin::{TlsOrigin, mutual_server, server};
use postern_dataplane_support::{CertificateAuthority, Origin};
use postern_support::client::{connect, send};
use postern_support::folder::Folder;
use postern_support::server::Server;
use postern_support::transcript::{run, words};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Cases {
    gateway: Value,
    objects: Vec<Value>,
    services: BTreeMap<String, Vec<String>>,
    ingresses: Vec<(String, String, BTreeMap<String, String>)>,
    requests: Vec<Request>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Request {
    to: String,
    method: Option<String>,
    send: Vec<String>,
    times: Option<usize>,
    not_in: Vec<String>,
    has: Vec<String>,
    lacks: Vec<String>,
    explained: Option<String>,
}

/// Starts a pod that responds with its name and the request's head, unless the request has `x-NAME` with another wish.
async fn pod(name: &str) -> Origin {
    let requests = Arc::new(AtomicUsize::new(0));
    Origin::start(name, move |name, tcp| {
        let requests = Arc::clone(&requests);
        async move {
            let (mut stream, mut head) = (BufReader::new(tcp), String::new());
            // A TLS handshake begins with 22, and has no end of a head to wait for.
            if !stream.fill_buf().await.is_ok_and(|start| start.first().is_some_and(u8::is_ascii_uppercase)) {
                return;
            }
            while stream.read_line(&mut head).await.is_ok_and(|length| length > 2) {}
            let prefix = format!("x-{name}: ");
            let wishes = head.lines().find_map(|line| line.strip_prefix(&prefix)).unwrap_or("200 OK");
            let wishes = Vec::from_iter(wishes.split(" then "));
            let turn = if wishes.len() > 1 { requests.fetch_add(1, Relaxed) % wishes.len() } else { 0 };
            let start = match wishes[turn] {
                "hang" => std::future::pending().await,
                "close" => return,
                wish => wish.replace('|', "\r\n"),
            };
            let body = format!("pod {name} got {}", head.replace("\r\n", "\n> "));
            let response = format!(
                "HTTP/1.1 {start}\r\nconnection: close\r\ncontent-length: {}\r\n\r\n{body}",
                body.len()
            );
            let _ = stream.write_all(response.as_bytes()).await;
        }
    })
    .await
}

fn ingresses(cases: &Cases) -> Vec<Value> {
    let all = cases.ingresses.iter().enumerate().map(|(index, (place, backend, annotations))| {
        let (host, path) = place.split_once('/').unwrap_or((place.as_str(), ""));
        let service = match backend.split_once(':') {
            Some((name, port)) => json!({ "name": name, "port": { "name": port } }),
            None => json!({ "name": backend, "port": { "number": 80 } }),
        };
        let annotations = annotations.iter().map(|(name, value)| (format!("nginx.ingress.kubernetes.io/{name}"), value));
        let path = json!({ "path": format!("/{path}"), "pathType": "Prefix", "backend": { "service": service } });
        json!({
            "apiVersion": "networking.k8s.io/v1", "kind": "Ingress",
            "metadata": { "name": format!("i{index}"), "namespace": "shop", "annotations": BTreeMap::from_iter(annotations) },
            "spec": { "ingressClassName": "nginx", "rules": [{ "host": format!("{host}.test"), "http": { "paths": [path] } }] },
        })
    });
    all.collect()
}

fn services(cases: &Cases) -> Vec<Value> {
    let mut objects = Vec::new();
    for (key, ports) in &cases.services {
        let (namespace, name) = key.split_once('/').unwrap_or(("shop", key.as_str()));
        let metadata = json!({ "name": name, "namespace": namespace });
        objects.push(json!({ "apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": { "ports": [{ "port": 80 }] } }));
        // An empty slice tells `postern route` that the endpoints are known.
        let ready = ports
            .iter()
            .map(|port| (port.parse::<u16>().expect("a port"), json!([{ "addresses": ["127.0.0.1"] }])));
        for (port, endpoints) in ready.chain([(1, json!([]))]) {
            let labels = json!({ "kubernetes.io/service-name": name });
            objects.push(json!({
                "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
                "metadata": { "name": format!("{name}-{port}"), "namespace": namespace, "labels": labels },
                "ports": [{ "port": port }], "endpoints": endpoints,
            }));
        }
    }
    objects
}

fn documents(objects: &[Value]) -> String {
    objects.iter().map(|object| "\n---\n".to_owned() + &object.to_string()).collect()
}

/// Sends a request, and returns what is wrong with the responses. `cookie` is the last one that was set.
fn mismatch(address: SocketAddr, request: &Request, cookie: &mut String) -> Option<String> {
    let (host, path) = request.to.split_once('/').unwrap_or((request.to.as_str(), ""));
    (0..request.times.unwrap_or(1)).find_map(|_| {
        let lines = Vec::from_iter(request.send.iter().map(|line| line.replace("$COOKIE", cookie.as_str())));
        let headers = Vec::from_iter(lines.iter().map(String::as_str));
        let (stream, method) =
            (connect(address).expect("a connection"), request.method.as_deref().unwrap_or("GET"));
        let response = send(stream, method, &format!("{host}.test"), &format!("/{path}"), &headers, "")
            .expect("a response");
        if let Some((pair, _)) = response.header("set-cookie").split_once(';') {
            *cookie = pair.to_owned();
        }
        let head = Vec::from_iter(response.headers.iter().map(|(name, value)| format!("< {name}: {value}")))
            .join("\n");
        let seen = format!("status {}\n{head}\n{}", response.status, response.body).to_lowercase();
        let is_seen = |text: &String| seen.contains(&text.to_lowercase());
        (!request.has.iter().all(is_seen) || request.lacks.iter().any(is_seen))
            .then(|| format!("{request:?}\n{seen}"))
    })
}

fn check(mode: &str) {
    let runtime = tokio::runtime::Runtime::new().expect("a runtime");
    let authority = CertificateAuthority::new();
    let (own, client) = (authority.certificate(&["pod.test"]), authority.certificate(&["client.test"]));
    let pods = ["main", "other", "pages", "login"].map(|name| (name, runtime.block_on(pod(name))));
    let configs =
        [("secure", server(&own, &["h2", "http/1.1"])), ("mutual", mutual_server(&own, &authority))];
    let secure = configs.map(|(name, config)| (name, runtime.block_on(TlsOrigin::start(name, config))));
    let h2c = runtime.block_on(Origin::h2c("h2c"));
    let mut text = std::fs::read_to_string("tests/cli/from_ingress/backends.yaml").expect("readable");
    let addresses = pods.iter().map(|(name, pod)| (*name, pod.address)).chain([("h2c", h2c.address)]);
    for (name, address) in addresses.chain(secure.iter().map(|(name, pod)| (*name, pod.address))) {
        text = text.replace(&format!("PORT_{name}"), &address.port().to_string());
    }
    for (name, pem) in [("ca", &authority.pem()), ("chain", &client.chain), ("key", client.key.expose())] {
        text = text.replace(&format!("PEM_{name}"), &pem.escape_default().to_string());
    }
    let cases: Cases = serde_saphyr::from_str(&text).expect("the cases are YAML");
    let others = documents(&cases.objects) + &documents(&services(&cases));
    let all = documents(&ingresses(&cases)) + &others;
    let (manifests, flags) = if mode == "converted" {
        (
            String::from_utf8_lossy(&run("from-ingress -f -", &all).stdout).into_owned() + &others,
            String::new(),
        )
    } else {
        (cases.gateway.to_string() + &all, format!("--ingress --ingress-{mode} --ingress-gateway shop/nginx"))
    };
    let folder = Folder::with(&format!("ingress-backends-{mode}"), &[("all.yaml", &manifests)]);
    let https = if manifests.contains("protocol: HTTPS") { "--bind 443=127.0.0.1:0" } else { "" };
    let mut served =
        Server::start_in(&folder.0, words(&format!("-f all.yaml --bind 80=127.0.0.1:0 {https} {flags}")));
    let (address, mut cookie, mut wrong) = (served.listener("shop/nginx"), String::new(), Vec::new());
    for request in cases.requests.iter().filter(|request| request.not_in.iter().all(|other| other != mode)) {
        wrong.extend(mismatch(address, request, &mut cookie));
        if let Some(expected) = request.explained.as_ref().filter(|_| mode == "converted") {
            let output = run(&format!("route -f - GET http://{}.test/", request.to), &manifests);
            let printed = String::from_utf8_lossy(&output.stdout).into_owned();
            wrong.extend(
                (!output.status.success() || !printed.contains(expected.as_str())).then_some(printed),
            );
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
fn backends_of_annotated_ingresses_behave_as_in_ingress_nginx() {
    check("annotations");
}

#[test]
fn backends_of_a_drop_in_behave_as_in_ingress_nginx() {
    check("drop-in");
}

#[test]
fn backends_of_converted_ingresses_behave_as_in_ingress_nginx() {
    check("converted");
}
