//! Serves the keys and chains of a table, with `openssl` as the CA, the client, the backend and the judge.

mod table;

use std::net::SocketAddr;
use std::process::{Command, Output};

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::run::postern;
use postern_support::server::Server;

use self::table::{CHAINS, Chain, P256, PAIRS, PLAIN, Verdict};

const HOST: &str = "h.example.com";
/// `http` leads to a backend with TLS. `https` asks for no certificate, `mutual` does, and both respond with a redirect.
const MANIFESTS: &str = "
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge}
spec:
  gatewayClassName: postern
  listeners:
    - {name: http, port: 80, protocol: HTTP}
    - {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: own}]}}
    - {name: mutual, port: 444, protocol: HTTPS, tls: {certificateRefs: [{name: own}], options: {postern.dev/client-ca-secret: ca}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec:
  parentRefs: [{name: edge}]
  rules:
    - backendRefs: [{name: web, port: 443}]
    - matches: [{path: {value: /away}}]
      filters: [{type: RequestRedirect, requestRedirect: {hostname: away.test}}]
---
apiVersion: v1
kind: Service
metadata: {name: web, annotations: {postern.dev/serve-at: 'BACKEND'}}
spec: {ports: [{port: 443}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: web}
spec:
  targetRefs: [{group: '', kind: Service, name: web}]
  validation: {hostname: h.example.com, caCertificateRefs: [{group: '', kind: Secret, name: ca}]}
";
const FILES: &str = "-f all.yaml --secret default/own:tls.crt=tls.crt --secret default/own:tls.key=tls.key \
                     --secret default/ca:ca.crt=ca.crt";

/// A folder with the files `root`, `middle` and `leaf`, each as `.key` and `.crt`.
struct Issued(Folder);

impl Issued {
    fn new(name: &str, Chain { keys, signature, extensions: [of_middle, of_leaf], .. }: &Chain) -> Self {
        let middle = format!("basicConstraints=critical,CA:TRUE\nkeyUsage=keyCertSign\n{of_middle}\n");
        let leaf = format!("extendedKeyUsage=serverAuth,clientAuth\nsubjectAltName=DNS:{HOST}{of_leaf}\n");
        let manifests = MANIFESTS.replace("BACKEND", "127.0.0.1:1");
        let issued = Self(Folder::with(
            name,
            &[("middle.ext", &middle), ("leaf.ext", &leaf), ("all.yaml", &manifests)],
        ));
        for (name, key) in ["root", "middle", "leaf"].into_iter().zip(keys) {
            issued.must(&format!("openssl {key} -out {name}.key"));
        }
        issued.must("openssl req -x509 -key root.key -subj /CN=Root -out root.crt");
        for (name, subject, issuer, options) in
            [("middle", "Middle", "root", ""), ("leaf", HOST, "middle", signature)]
        {
            issued.must(&format!(
                "openssl req -new -key {name}.key -subj /O=Shop/CN={subject} |
                 openssl x509 -req -CA {issuer}.crt -CAkey {issuer}.key -extfile {name}.ext {options} -out {name}.crt"
            ));
        }
        issued.must("cp root.crt ca.crt");
        issued
    }

    fn run(&self, line: &str) -> Output {
        Command::new("/bin/sh").args(["-c", line]).current_dir(&self.0.0).output().expect("a shell")
    }

    fn must(&self, line: &str) {
        let output = self.run(line);
        assert!(output.status.success(), "{line}: {output:?}");
    }

    /// Returns what `postern status` prints.
    fn status(&self) -> String {
        let output =
            postern().current_dir(&self.0.0).args(["status", "-o", "json"]).args(FILES.split(' ')).output();
        String::from_utf8_lossy(&output.expect("the program starts").stdout).into_owned()
    }

    /// Starts `postern serve`, and returns the addresses of its listeners.
    fn serve(&self) -> (Server, [SocketAddr; 3]) {
        let mut command = postern();
        command
            .current_dir(&self.0.0)
            .env("POSTERN_LOG", "postern_dataplane=debug")
            .arg("serve")
            .args(FILES.split(' '));
        command.args([80, 443, 444].map(|port| format!("--bind={port}=127.0.0.1:0")));
        let mut server = Server::start(command);
        let addresses = ["http", "https", "mutual"].map(|name| server.listener(name));
        (server, addresses)
    }

    /// Returns whether OpenSSL's client gets a response.
    fn is_served(&self, address: SocketAddr, options: &str) -> bool {
        let output = self.run(&format!(
            "printf 'GET /away HTTP/1.0\\r\\nhost: {HOST}\\r\\n\\r\\n' |
             timeout 30 openssl s_client -quiet -connect {address} -servername {HOST} {options}"
        ));
        String::from_utf8_lossy(&output.stdout).contains(" 302 ")
    }

    /// Presents the chain as a backend and as a client. Returns whether each is accepted. `refusal` has to be in the log for both.
    fn accepted(&self, refusal: Option<&str>) -> [bool; 2] {
        // With security level 0, OpenSSL presents any chain.
        let presented = "-cert leaf.crt -key leaf.key -cert_chain middle.crt -cipher DEFAULT@SECLEVEL=0";
        let mut command = Command::new("openssl");
        command
            .current_dir(&self.0.0)
            .args("s_server -www -no_dhe -accept 127.0.0.1:0".split(' '))
            .args(presented.split(' '));
        let mut backend = Server::start(command);
        let address = std::iter::repeat_with(|| backend.line())
            .find_map(|it| Some(it.strip_prefix("ACCEPT ")?.to_owned()));
        self.0.write("all.yaml", MANIFESTS.replace("BACKEND", &address.expect("it listens")));
        let (mut server, [http, _, mutual]) = self.serve();
        let as_backend = get(http, HOST, "/", &[]).status == 200;
        refusal.inspect(|text| server.says(text));
        server.said.clear();
        let as_client = self.is_served(mutual, presented);
        refusal.inspect(|text| server.says(text));
        [as_backend, as_client]
    }
}

#[test]
fn key_of_a_listener_is_served_or_its_status_says_why_not() {
    for (row, pair) in PAIRS.iter().enumerate() {
        let issued = Issued::new("keys", &Chain { keys: [P256, P256, pair.key], ..PLAIN });
        issued.must(&format!("cat {} >tls.crt && ({}) >tls.key", pair.order, pair.saved));
        let status = issued.status();
        assert_eq!(status.contains("InvalidCertificateRef"), pair.refusal.is_some(), "row {row}: {status}");
        if let Some(refusal) = pair.refusal {
            assert!(status.contains(refusal), "row {row}: {status}");
            continue;
        }
        let (_server, [_, https, _]) = issued.serve();
        for version in ["-tls1_2", "-tls1_3"] {
            let options = format!("{version} -CAfile root.crt -verify_hostname {HOST} -verify_return_error");
            assert!(issued.is_served(https, &options), "row {row}: {version}");
        }
    }
}

#[test]
fn chain_gets_the_verdict_of_openssl_or_a_true_message_and_a_way_out() {
    for (row, chain) in CHAINS.iter().enumerate() {
        let issued = Issued::new("chains", chain);
        issued.must(&format!(
            "openssl {P256} -out tls.key && openssl req -x509 -key tls.key -subj /CN={HOST} -out tls.crt"
        ));
        for purpose in ["sslserver", "sslclient"] {
            let line = format!(
                "openssl verify -auth_level 2 -purpose {purpose} -CAfile root.crt -untrusted middle.crt leaf.crt"
            );
            assert_eq!(
                issued.run(&line).status.success(),
                !matches!(chain.verdict, Verdict::Invalid),
                "row {row}"
            );
        }
        let status = issued.status();
        let is_useless = matches!(chain.verdict, Verdict::UselessRoot { .. });
        assert_eq!(status.contains("InvalidCACertificateRef"), is_useless, "row {row}: {status}");
        let way_out = match chain.verdict {
            Verdict::Works => "",
            Verdict::Invalid => {
                assert_eq!(issued.accepted(None), [false; 2], "row {row}");
                continue;
            }
            Verdict::Unsupported { says, way_out } => {
                assert_eq!(issued.accepted(Some(says)), [false; 2], "row {row}");
                way_out
            }
            Verdict::UselessRoot { says } => {
                assert!(status.contains(says), "row {row}: {status}");
                assert_eq!(issued.accepted(None), [false; 2], "row {row}");
                "middle.crt"
            }
        };
        issued.must(&format!("cat root.crt {way_out} >ca.crt"));
        assert_eq!(issued.accepted(None), [true; 2], "row {row}");
        assert!(!issued.status().contains("InvalidCACertificateRef"), "row {row}");
    }
}

#[test]
fn useless_ca_of_optional_certificates_keeps_no_client_without_one_out() {
    let chain = CHAINS.iter().find(|it| matches!(it.verdict, Verdict::UselessRoot { .. }));
    let issued = Issued::new("optional", chain.expect("a row"));
    issued.must(&format!(
        "openssl {P256} -out tls.key && openssl req -x509 -key tls.key -subj /CN={HOST} -out tls.crt"
    ));
    for (mode, is_served) in [("Optional", true), ("Required", false)] {
        let options = format!("client-ca-secret: ca, postern.dev/client-certificate: {mode}");
        let manifests = MANIFESTS.replace("BACKEND", "127.0.0.1:1").replace("client-ca-secret: ca", &options);
        issued.0.write("all.yaml", manifests);
        assert!(issued.status().contains("InvalidCACertificateRef"), "{mode}");
        let (_server, [_, https, mutual]) = issued.serve();
        assert_eq!([https, mutual].map(|it| issued.is_served(it, "")), [true, is_served], "{mode}");
    }
}
