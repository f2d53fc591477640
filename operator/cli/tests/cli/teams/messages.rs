//! Common mistakes get a message with their cause.

use std::io::{Read, Write};
use std::net::TcpListener;

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::server::Server;
use postern_support::transcript::{run, transcript};
use serde_json::json;

use super::manifests;

#[test]
fn certificate_for_another_host_is_a_warning_of_its_listener() {
    for (name, hostname, is_reported) in [
        ("other.test", "shop.test", true),
        ("*.shop.test", "shop.test", true),
        ("shop.test", "shop.test", false),
        ("*.shop.test", "app.shop.test", false),
        ("app.shop.test", "*.shop.test", false),
    ] {
        let pair = rcgen::generate_simple_self_signed([name.to_owned()]).expect("a certificate");
        let data = json!({ "tls.crt": pair.cert.pem(), "tls.key": pair.signing_key.serialize_pem() });
        let tls = json!({ "certificateRefs": [{ "name": "web" }] });
        let listener =
            json!({ "name": "https", "port": 443, "protocol": "HTTPS", "hostname": hostname, "tls": tls });
        let objects = [
            json!({ "kind": "Secret", "name": "web", "type": "kubernetes.io/tls", "stringData": data }),
            json!({ "kind": "Gateway", "name": "web", "spec": { "gatewayClassName": "postern", "listeners": [listener] } }),
        ];
        let text = transcript("status", &run("status -f -", &manifests(&objects)));
        assert!(text.contains("exit code: 0"), "{text}");
        assert_eq!(
            text.contains("no certificate of the listener is valid for"),
            is_reported,
            "{name}: {text}"
        );
    }
}

#[test]
fn endpoint_that_speaks_only_http2_is_named_with_the_fix() {
    let endpoint = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let address = endpoint.local_addr().expect("an address");
    let grpc_server = std::thread::spawn(move || {
        let (mut stream, _) = endpoint.accept().expect("a connection");
        assert!(stream.read(&mut [0; 1024]).expect("a request") > 0);
        stream.write_all(&[0, 0, 0, 4, 0, 0, 0, 0, 0]).expect("an empty frame SETTINGS");
        stream
    });
    let listeners = json!([{ "name": "http", "port": 80, "protocol": "HTTP" }]);
    let rules = json!([{ "backendRefs": [{ "name": "api", "port": 80 }] }]);
    let annotations = json!({ "postern.dev/serve-at": address.to_string() });
    let objects = [
        json!({ "kind": "Gateway", "name": "web", "spec": { "gatewayClassName": "postern", "listeners": listeners } }),
        json!({ "kind": "HTTPRoute", "name": "api", "spec": { "parentRefs": [{ "name": "web" }], "rules": rules } }),
        json!({ "kind": "Service", "name": "api", "annotations": annotations, "spec": { "ports": [{ "port": 80 }] } }),
    ];
    let folder = Folder::with("teams-http2", &[("all.yaml", &manifests(&objects))]);
    let mut server = Server::start_in(&folder.0, ["-f", "all.yaml", "--bind", "80=127.0.0.1:0"]);
    assert_eq!(get(server.listener("shop/web http"), "api.test", "/", &[]).status, 502);
    server.says("`appProtocol: kubernetes.io/h2c`");
    grpc_server.join().expect("the endpoint has responded");
}
