//! Server names, certificates of hosts and of clients, and `ssl-passthrough`.

use std::io::Read;
use std::net::SocketAddr;

use postern_config::Certificate;
use postern_dataplane_support::CertificateAuthority;
use postern_dataplane_support::blocking::Backend;
use postern_support::client::{Response, connect, exchange};
use postern_support::folder::Folder;
use postern_support::server::Server;
use postern_support::transcript::words;
use rustls::{ClientConnection, StreamOwned};
use serde_json::{Value, json};

use super::super::{assert_has, convert, ingress, printed};
use super::{ANNOTATIONS, DROP_IN, FLAGS, Site};
use crate::tls;

/// Clients send no server name for an address.
const NO_NAME: &str = "127.0.0.1";

fn request(address: SocketAddr, server_name: &str, host: &str) -> Response {
    exchange(tls::connect(address, server_name, None).expect("a connection"), host, "/", &[])
        .expect("a response")
}

fn with_tls(name: &str, host: &str, entries: Value, annotations: &[(&str, &str)]) -> Value {
    let mut made = ingress(name, annotations);
    made["spec"]["rules"][0]["host"] = host.into();
    made["spec"]["tls"] = entries;
    made
}

/// Adds `NAME.secure.test`, which asks clients for certificates.
fn add_validating(site: &mut Site, name: &str, more: &[(&str, &str)]) {
    let (host, annotations) =
        (format!("{name}.secure.test"), [&[("auth-tls-secret", "shop/default")], more].concat());
    site.secret(name, &host);
    site.add(&with_tls(name, &host, json!([{ "secretName": name }]), &annotations));
}

fn present(
    site: &Site,
    address: SocketAddr,
    [name, host]: [&str; 2],
    certificate: Option<&Certificate>,
) -> Option<Response> {
    let config = site.authority.client_with(rustls::DEFAULT_VERSIONS, &[], certificate);
    let connection = ClientConnection::new(config, format!("{name}.secure.test").try_into().ok()?).ok()?;
    let forged =
        ["ssl-client-subject-dn: CN=admin", "ssl_client_subject: CN=admin", "ssl-client-cert: forged"];
    exchange(
        StreamOwned::new(connection, connect(address).ok()?),
        &format!("{host}.secure.test"),
        "/",
        &forged,
    )
    .ok()
}

#[test]
fn hosts_take_each_others_connections_unless_they_validate_clients() {
    let mut site = Site::new("", "");
    site.add(&ingress("one", &[]));
    site.add(&ingress("two", &[]));
    add_validating(&mut site, "a", &[]);
    for (mode, unnamed) in [(ANNOTATIONS, 421), (DROP_IN, 400)] {
        let running = site.serve("names", mode);
        let statuses = |host| {
            [NO_NAME, "origin.example", "two.test"].map(|name| request(running.https, name, host).status)
        };
        assert_eq!(
            (statuses("one.test"), statuses("a.secure.test")),
            ([200; 3], [unnamed, 421, 421]),
            "{mode}"
        );
    }
}

#[test]
fn wildcard_that_needs_client_certificates_admits_nobody() {
    let mut site = Site::new("", "");
    site.add(&with_tls("all", "*.secure.test", json!([]), &[("auth-tls-secret", "shop/default")]));
    for mode in [ANNOTATIONS, DROP_IN] {
        let running = site.serve("wildcard-clients", mode);
        for name in [NO_NAME, "origin.example", "a.secure.test"] {
            let status = request(running.https, name, "a.secure.test").status;
            assert!([400, 401, 403].contains(&status), "{mode}, {name}: {status}");
        }
    }
}

#[test]
fn certificate_is_chosen_by_its_names_and_a_wildcard_leaves_routes_their_hosts() {
    let mut site = Site::new("", "");
    for (name, host) in [("wild", "*.wild.test"), ("other", "other.test"), ("domain", "*.domain.test")] {
        site.secret(name, host);
    }
    site.add(&with_tls(
        "wild",
        "*.wild.test",
        json!([{ "hosts": ["*.wild.test"], "secretName": "wild" }]),
        &[],
    ));
    site.add(&with_tls(
        "second",
        "a.domain.test",
        json!([{ "secretName": "other" }, { "secretName": "domain" }]),
        &[],
    ));
    site.add(&with_tls(
        "unlisted",
        "b.domain.test",
        json!([{ "hosts": ["domain.test"], "secretName": "domain" }]),
        &[],
    ));
    site.add(&with_tls(
        "wrong",
        "wrong.test",
        json!([{ "hosts": ["wrong.test"], "secretName": "other" }]),
        &[],
    ));
    site.route("route.wild.test");
    for (mode, of_wrong) in [(ANNOTATIONS, "other.test"), (DROP_IN, "default.test")] {
        let running = site.serve("certificates", mode);
        for (host, name) in [
            ("a.wild.test", "*.wild.test"),
            ("route.wild.test", "default.test"),
            ("a.domain.test", "*.domain.test"),
            ("b.domain.test", "*.domain.test"),
            ("wrong.test", of_wrong),
        ] {
            let (peer, response) = tls::get(running.https, host, "/", None).expect(host);
            assert!(String::from_utf8_lossy(&peer.certificate).contains(name), "{host} with {mode}");
            assert_eq!(response.status, 200, "{host} with {mode}");
        }
    }
}

#[test]
fn backend_learns_the_certificate_of_a_client_whose_subject_matches() {
    let mut site = Site::new("", "trustedProxies: [127.0.0.0/8]");
    add_validating(
        &mut site,
        "a",
        &[("auth-tls-match-cn", "CN=(rcgen|other)"), ("auth-tls-pass-certificate-to-upstream", "true")],
    );
    add_validating(
        &mut site,
        "b",
        &[("auth-tls-match-cn", "CN=admin"), ("auth-tls-error-page", "https://help.test/")],
    );
    add_validating(&mut site, "c", &[("auth-tls-verify-client", "optional")]);
    let (valid, strange) =
        (site.authority.certificate(&["client"]), CertificateAuthority::new().certificate(&["client"]));
    for (mode, refused) in [(ANNOTATIONS, [None; 3]), (DROP_IN, [Some(400), Some(400), Some(302)])] {
        let running = site.serve("clients", mode);
        let send = |name, certificate| present(&site, running.https, [name; 2], certificate);
        let told = |name, certificate| {
            let echo = send(name, certificate).expect("a response").echo();
            ["verify", "subject-dn", "issuer-dn", "cert"]
                .map(|part| echo["headers"][format!("ssl-client-{part}")].as_str().unwrap_or("-").to_owned())
                .join(" ")
        };
        assert_has(
            &told("a", Some(&valid)),
            &["SUCCESS CN=rcgen self signed cert CN=authority", " -----BEGIN%20CERTIFICATE-----%0A"],
        );
        assert_eq!(told("c", None), "NONE - - -");
        let status = |response: Option<Response>| response.map(|response| response.status);
        assert_eq!(status(send("b", Some(&valid))), Some(403), "{mode}");
        assert_eq!(
            [send("a", None), send("a", Some(&strange)), send("b", None)].map(status),
            refused,
            "{mode}"
        );
        assert_eq!(status(present(&site, running.https, ["c", "a"], Some(&valid))), Some(421), "{mode}");
    }
}

#[test]
fn passthrough_needs_no_listener_and_never_gets_around_a_policy_of_the_gateway() {
    let backend = Backend::start(|mut peer| {
        if peer.bytes(1) == Some(vec![0x16]) {
            peer.send("passed");
            while peer.bytes(1).is_some() {}
        }
    });
    let mut site = Site::new("", "");
    site.endpoint(backend.address());
    site.add(&ingress("raw", &[("ssl-passthrough", "true")]));
    let is_passed = |site: &Site| {
        let running = site.serve("passthrough", ANNOTATIONS);
        let mut stream = tls::connect(running.https, "raw.test", None).expect("a connection");
        stream.conn.write_tls(&mut stream.sock).expect("a ClientHello");
        let mut first = [0; 6];
        stream.sock.read_exact(&mut first).is_ok() && first == *b"passed"
    };
    let status = |site: &Site| printed(&format!("status -f - {ANNOTATIONS} {FLAGS}"), &site.manifests);
    assert!(is_passed(&site));
    assert_eq!(status(&site).code, Some(0));
    let target = json!({ "group": "gateway.networking.k8s.io", "kind": "Gateway", "name": "edge" });
    site.object(
        ["postern.dev/v1alpha1", "AccessPolicy", "all", "spec"],
        &json!({ "targetRefs": [target], "csrf": {} }),
    );
    assert!(!is_passed(&site));
    assert_has(&status(&site).out, &["`ssl-passthrough`"]);
}

#[test]
fn passthrough_without_the_root_path_terminates_tls() {
    let (mut site, mut board) = (Site::new("", ""), ingress("board", &[("ssl-passthrough", "true")]));
    board["spec"]["rules"][0]["http"]["paths"][0]["path"] = "/board".into();
    site.add(&board);
    let running = site.serve("terminated", ANNOTATIONS);
    assert_eq!(tls::get(running.https, "board.test", "/board", None).expect("a response").1.status, 200);
}

#[test]
fn conversion_is_not_whole_without_https_or_with_an_invalid_host() {
    let plain = convert("", &[ingress("app", &[])]);
    assert_has(&plain.err, &["--default-certificate"]);
    let flags = "--default-certificate shop/default";
    let invalid =
        convert(flags, &[ingress("app", &[]), with_tls("odd", "x.${ .Name }.test", json!([]), &[])]);
    assert_eq!(
        [plain.code, invalid.code, convert(flags, &[ingress("app", &[])]).code],
        [Some(1), Some(1), Some(0)]
    );
    assert!(
        !invalid.out.lines().any(|line| line.contains("${") && !line.starts_with('#')),
        "{}",
        invalid.out
    );
}

#[test]
fn chain_of_a_client_has_at_most_as_many_cas_as_nginx_allows() {
    let mut site = Site::new("", "");
    let upper = site.authority.intermediate();
    let lower = upper.intermediate();
    let (mut short, mut long) = (upper.certificate(&["client"]), lower.certificate(&["client"]));
    short.chain += &upper.pem();
    long.chain += &[lower.pem(), upper.pem()].concat();
    let bundle = [site.authority.pem(), upper.pem(), lower.pem()].concat();
    site.object(["v1", "Secret", "bundle", "stringData"], &json!({ "ca.crt": bundle }));
    add_validating(&mut site, "a", &[]);
    add_validating(&mut site, "b", &[("auth-tls-verify-depth", "2")]);
    add_validating(&mut site, "c", &[("auth-tls-secret", "shop/bundle")]);
    let running = site.serve("depth", DROP_IN);
    for (name, expected) in [("a", [200, 400]), ("b", [200, 200]), ("c", [200, 400])] {
        let status =
            |chain| present(&site, running.https, [name; 2], Some(chain)).expect("a response").status;
        assert_eq!([&short, &long].map(status), expected, "{name}");
    }
    // Without the switch, an invalid certificate ends the handshake.
    let running = site.serve("depth-annotations", ANNOTATIONS);
    for (name, expected) in [("a", [Some(200), None]), ("b", [Some(200); 2])] {
        let status = |chain| present(&site, running.https, [name; 2], Some(chain)).map(|it| it.status);
        assert_eq!([&short, &long].map(status), expected, "{name}");
    }
}

#[test]
fn host_that_asks_for_tls_1_3_serves_no_older_connection() {
    let mut site = Site::new("allow-snippet-annotations: 'true'", "");
    site.secret("strict", "strict.test");
    let snippet = [("server-snippet", "ssl_protocols TLSv1.3;")];
    site.add(&with_tls("strict", "strict.test", json!([{ "secretName": "strict" }]), &snippet));
    for mode in [ANNOTATIONS, DROP_IN] {
        let running = site.serve("versions", mode);
        for (version, expected) in
            [(&rustls::version::TLS13, [Some(200); 2]), (&rustls::version::TLS12, [None, Some(421)])]
        {
            let status = |name: &'static str| {
                let config = site.authority.client_with(&[version], &[], None);
                let connection = ClientConnection::new(config, name.try_into().ok()?).ok()?;
                Some(
                    exchange(
                        StreamOwned::new(connection, connect(running.https).ok()?),
                        "strict.test",
                        "/",
                        &[],
                    )
                    .ok()?
                    .status,
                )
            };
            assert_eq!(["strict.test", "default.test"].map(status), expected, "{mode}");
        }
    }
}

#[test]
fn cleartext_that_a_proxy_has_encrypted_is_redirected() {
    let mut site = Site::new("use-forwarded-headers: 'true'", "trustedProxies: [127.0.0.0/8]");
    site.add(&ingress("app", &[("force-ssl-redirect", "true")]));
    for mode in [ANNOTATIONS, DROP_IN] {
        let running = site.serve("encrypted", mode);
        let status = |header| {
            let stream = tls::connect(running.https, "app.test", None).expect("a connection");
            exchange(stream, "app.test", "/", &[header]).expect("a response").status
        };
        assert_eq!(["X-Forwarded-Proto: http", "X-Forwarded-Proto: https"].map(status), [308, 200], "{mode}");
    }
}

#[test]
fn missing_default_certificate_is_replaced_with_a_self_signed_one() {
    let mut site = Site::new("", "");
    site.manifests =
        site.manifests.replace("certificateRefs: [{name: default}]", "certificateRefs: [{name: gone}]");
    site.add(&ingress("one", &[]));
    // Without `--dev`, which would make up the Secret.
    let folder = Folder::with("hosts-self-signed", &[("all.yaml", &site.manifests)]);
    let line = format!(
        "-f all.yaml --bind 80=127.0.0.1:0 --bind 443=127.0.0.1:0 {DROP_IN} {FLAGS} --ingress-default-certificate shop/gone"
    );
    let mut server = Server::start_in(&folder.0, words(&line));
    let http = server.listener("shop/edge");
    let https = std::iter::repeat_with(|| server.listener("shop/edge")).find(|address| *address != http);
    assert_eq!(request(https.expect("a second port"), "other.test", "other.test").status, 404);
}
