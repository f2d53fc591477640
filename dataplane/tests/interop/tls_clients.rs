//! What clients of two TLS libraries get from listeners: the right certificate, the right listener, or the right alert.

use std::fs;
use std::io::Write;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use postern_config::{Certificate, ClientValidation, SecretKey, TicketKey, TicketKeys};
use postern_dataplane_support::tls::key_and_chain;
use postern_dataplane_support::{
    CertificateAuthority, ConfigBuilder, Http1, Origin, client, rule, serve, settings, within,
};
use rustls::crypto::aws_lc_rs;
use rustls::{ClientConfig, SignatureScheme, SupportedProtocolVersion, version};

/// A program or a library that opens TLS connections. curl uses OpenSSL, or what the system prefers.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
enum Client {
    Rustls,
    OpenSsl,
    Curl,
}

const CLIENTS: [Client; 3] = [Client::Rustls, Client::OpenSsl, Client::Curl];
const VERSIONS: [&SupportedProtocolVersion; 2] = [&version::TLS12, &version::TLS13];

/// The kind of a certificate's key, which the client can verify or not.
#[derive(Clone, Copy, Debug, Eq, PartialEq)]
enum Key {
    Ecdsa,
    Rsa,
}

/// Sends requests with clients that trust an authority.
struct Clients {
    ca: CertificateAuthority,
    /// For the files that programs read.
    folder: PathBuf,
}

/// What a client asks for.
#[derive(Clone, Copy)]
struct Request<'a> {
    version: &'static SupportedProtocolVersion,
    address: SocketAddr,
    /// The server name. Clients send none if it is an address.
    name: &'a str,
    /// The only kind of certificate that the client can verify, unless it is both.
    key: Option<Key>,
    /// The certificate of the client, with its name.
    certificate: Option<(&'a str, &'a Certificate)>,
}

impl Clients {
    /// `folder` is for one test alone.
    fn new(folder: &str) -> Self {
        let folder = PathBuf::from(env!("CARGO_TARGET_TMPDIR")).join(folder);
        fs::create_dir_all(&folder).expect("a folder for tests");
        let ca = CertificateAuthority::new();
        fs::write(folder.join("ca.pem"), ca.pem()).expect("a file");
        Self { ca, folder }
    }

    /// Sends a request, and returns the body of the response. Fails with what the client says, in small letters alone.
    async fn ask(&self, client: Client, request: &Request<'_>) -> Result<String, String> {
        let (body, error) = match client {
            Client::Rustls => match self.rustls(request).await {
                Ok(body) => (body, String::new()),
                Err(error) => (String::new(), error.to_string()),
            },
            Client::OpenSsl => run(self.openssl(request), &head(request.name)).await,
            Client::Curl => run(self.curl(request), "").await,
        };
        match body.rsplit_once("\r\n").map_or(&*body, |(_, last)| last) {
            "" => Err(error.to_lowercase().chars().filter(char::is_ascii_lowercase).collect()),
            body => Ok(body.to_owned()),
        }
    }

    async fn rustls(&self, request: &Request<'_>) -> std::io::Result<String> {
        let mut provider = aws_lc_rs::default_provider();
        if let Some(key) = request.key {
            let schemes = provider.signature_verification_algorithms.mapping.iter().copied();
            let of_key = schemes.filter(|(scheme, _)| (key == Key::Ecdsa) == is_ecdsa(*scheme));
            provider.signature_verification_algorithms.mapping = of_key.collect::<Vec<_>>().leak();
        }
        let config = ClientConfig::builder_with_provider(Arc::new(provider))
            .with_protocol_versions(&[request.version])
            .expect("a version of the provider")
            .with_root_certificates(self.ca.roots());
        let config = match request.certificate.map(|(_, certificate)| key_and_chain(certificate)) {
            Some((key, chain)) => config.with_client_auth_cert(chain, key).expect("a certificate"),
            None => config.with_no_client_auth(),
        };
        let stream =
            within("a handshake", client::tls(request.address, &Arc::new(config), request.name)).await?;
        let answer = within("a response", Http1::over(stream).get(request.name, "/")).await?;
        Ok(answer.text().to_owned())
    }

    fn openssl(&self, request: &Request<'_>) -> Command {
        let mut command = Command::new("openssl");
        command
            .args(["s_client", "-quiet", "-verify_return_error", "-CAfile"])
            .arg(self.folder.join("ca.pem"));
        command.args(["-connect", &request.address.to_string()]);
        command.arg(if request.version == &version::TLS12 { "-tls1_2" } else { "-tls1_3" });
        match request.name.parse::<std::net::IpAddr>() {
            Ok(_) => command.args(["-noservername", "-verify_ip", request.name]),
            Err(_) => command.args(["-servername", request.name, "-verify_hostname", request.name]),
        };
        match request.key {
            Some(Key::Ecdsa) => _ = command.args(["-sigalgs", "ECDSA+SHA256"]),
            Some(Key::Rsa) => _ = command.args(["-sigalgs", "RSA-PSS+SHA256:RSA+SHA256"]),
            None => {}
        }
        if let Some(file) = self.file(request) {
            command.arg("-cert").arg(&file).arg("-key").arg(&file);
        }
        command
    }

    fn curl(&self, request: &Request<'_>) -> Command {
        let mut command = Command::new("curl");
        command.args([
            "--silent",
            "--show-error",
            "--http1.1",
            "--noproxy",
            "*",
            "--max-time",
            "20",
            "--cacert",
        ]);
        command.arg(self.folder.join("ca.pem"));
        command.args(match request.version == &version::TLS12 {
            true => ["--tlsv1.2", "--tls-max", "1.2"],
            false => ["--tlsv1.3", "--tls-max", "1.3"],
        });
        // These are for TLS 1.2. In later versions, ciphers do not depend on certificates.
        match request.key {
            Some(Key::Ecdsa) => _ = command.args(["--ciphers", "ECDHE-ECDSA-AES128-GCM-SHA256"]),
            Some(Key::Rsa) => _ = command.args(["--ciphers", "ECDHE-RSA-AES128-GCM-SHA256"]),
            None => {}
        }
        if let Some(file) = self.file(request) {
            command.arg("--cert").arg(&file).arg("--key").arg(&file);
        }
        let (name, port) = (request.name, request.address.port());
        command.args(["--resolve", &format!("{name}:{port}:{}", request.address.ip())]);
        command.arg(format!("https://{name}:{port}/"));
        command
    }

    /// Writes the certificate of a client to a file, with its key.
    fn file(&self, request: &Request<'_>) -> Option<PathBuf> {
        let (name, certificate) = request.certificate?;
        let file = self.folder.join(name);
        fs::write(&file, certificate.chain.clone() + certificate.key.expose()).expect("a file");
        Some(file)
    }
}

fn is_ecdsa(scheme: SignatureScheme) -> bool {
    matches!(scheme, SignatureScheme::ECDSA_NISTP256_SHA256 | SignatureScheme::ECDSA_NISTP384_SHA384)
}

/// Returns a request after which the server closes.
fn head(host: &str) -> String {
    format!("GET / HTTP/1.1\r\nhost: {host}\r\nconnection: close\r\n\r\n")
}

/// Runs a program with this input. Returns its output, and its errors.
async fn run(mut command: Command, input: &str) -> (String, String) {
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command
        .spawn()
        .unwrap_or_else(|error| panic!("{} is not installed: {error}", command.get_program().display()));
    // A program that fails early reads nothing.
    let _ = child.stdin.as_mut().expect("piped").write_all(input.as_bytes());
    let ended = tokio::task::spawn_blocking(|| child.wait_with_output());
    let output = within("the program", ended).await.expect("no panic").expect("a child");
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    (text(&output.stdout), text(&output.stderr))
}

/// Adds an HTTPS listener whose requests go to a backend of the same name.
fn listener(
    builder: ConfigBuilder,
    name: &str,
    port: u16,
    host: &str,
    certificates: &[&str],
    origin: &Origin,
) -> ConfigBuilder {
    builder
        .https(name, port, host, certificates)
        .route(name, &[name], [rule("/", name)])
        .backend(name, [origin.address])
}

#[tokio::test]
async fn clients_reach_the_listener_of_their_server_name() {
    let clients = Clients::new("listeners");
    let (exact, wild, any) =
        (Origin::http1("exact").await, Origin::http1("wild").await, Origin::http1("any").await);
    let all = clients.ca.certificate(&["a.test", "*.a.test", "other.test", "127.0.0.1"]);
    let mut builder = ConfigBuilder::new().certificate("all", all);
    for port in [443, 8443] {
        let named = |name: &str| format!("{name}-{port}");
        builder = listener(builder, &named("exact"), port, "a.test", &["all"], &exact);
        builder = listener(builder, &named("wild"), port, "*.a.test", &["all"], &wild);
    }
    builder = listener(builder, "any", 443, "", &["all"], &any);
    let (_plane, applied) = serve(settings([443, 8443]), builder.build()).await;
    for (name, expected, without_catch_all) in [
        ("a.test", Ok("exact /"), Ok("exact /")),
        ("x.a.test", Ok("wild /"), Ok("wild /")),
        ("other.test", Ok("any /"), Err("unrecogni")),
        // Clients send no server name for an address.
        ("127.0.0.1", Ok("any /"), Err("unrecogni")),
    ] {
        for (port, expected) in [(443, expected), (8443, without_catch_all)] {
            for version in VERSIONS {
                let request = Request {
                    version,
                    address: applied.open[&port.into()],
                    name,
                    key: None,
                    certificate: None,
                };
                check(&clients, &request, expected, &CLIENTS).await;
            }
        }
    }
}

#[tokio::test]
async fn clients_get_the_certificate_that_they_can_verify() {
    let clients = Clients::new("certificates");
    let origin = Origin::http1("web").await;
    let made = Command::new("openssl")
        .args(["genpkey", "-algorithm", "RSA"])
        .output()
        .expect("openssl is installed");
    let rsa = clients.ca.certificate_with(&["a.test"], &String::from_utf8(made.stdout).expect("PEM"));
    let builder = ConfigBuilder::new()
        .certificate("ecdsa", clients.ca.certificate(&["a.test"]))
        .certificate("rsa", rsa);
    for certificates in [["ecdsa", "rsa"], ["rsa", "ecdsa"]] {
        let builder = listener(builder.clone(), "web", 443, "a.test", &certificates, &origin);
        let (_plane, applied) = serve(settings([443]), builder.build()).await;
        for version in VERSIONS {
            for key in [None, Some(Key::Ecdsa), Some(Key::Rsa)] {
                let address = applied.open[&443.into()];
                let request = Request { version, address, name: "a.test", key, certificate: None };
                // curl has no option for it in TLS 1.3.
                let can_choose = if version == &version::TLS13 { &CLIENTS[..2] } else { &CLIENTS };
                check(&clients, &request, Ok("web /"), can_choose).await;
            }
        }
    }
}

#[tokio::test]
async fn clients_are_told_why_their_certificate_is_not_accepted() {
    let clients = Clients::new("validation");
    let origin = Origin::http1("web").await;
    let (trusted, other) = (CertificateAuthority::new(), CertificateAuthority::new());
    let mut builder = ConfigBuilder::new()
        .certificate("web", clients.ca.certificate(&["a.test"]))
        .authority("trusted", &[&trusted]);
    for (name, port, insecure_fallback) in [("required", 443, false), ("optional", 8443, true)] {
        let validation =
            ClientValidation { authorities: vec!["trusted".into()], insecure_fallback, ..Default::default() };
        builder = listener(builder, name, port, "", &["web"], &origin).validation(name, validation);
    }
    let (_plane, applied) = serve(settings([443, 8443]), builder.build()).await;
    let expired = trusted.certificate_until(&["me"], SystemTime::now() - Duration::from_secs(60));
    for (certificate, expected) in [
        (Some(("valid", &trusted.certificate(&["me"]))), Ok("web /")),
        (Some(("other", &other.certificate(&["me"]))), Err("unknownca")),
        (Some(("expired", &expired)), Err("certificateexpired")),
        (None, Err("certificaterequired")),
    ] {
        for (port, expected) in [(443, expected), (8443, Ok("web /"))] {
            for version in VERSIONS {
                let address = applied.open[&port.into()];
                let request = Request { version, address, name: "a.test", key: None, certificate };
                // curl takes this alert for a failure of its own, and says nothing of it.
                let is_hidden = expected == Err("certificateexpired") && version == &version::TLS12;
                check(&clients, &request, expected, if is_hidden { &CLIENTS[..2] } else { &CLIENTS }).await;
            }
        }
    }
}

#[tokio::test]
async fn openssl_resumes_on_another_replica_until_the_ticket_key_is_rotated_out() {
    let (clients, origin) = (Clients::new("tickets"), Origin::http1("web").await);
    let builder = ConfigBuilder::new().certificate("web", clients.ca.certificate(&["a.test"]));
    let config = listener(builder, "web", 443, "", &["web"], &origin).build();
    let replicas = [serve(settings([443]), Arc::clone(&config)).await, serve(settings([443]), config).await];
    let share = |byte: u8| {
        let key =
            TicketKey { secret: SecretKey::new([byte; 32]), since: 0, until: u64::MAX, expires: u64::MAX };
        for (plane, _) in &replicas {
            plane.share_ticket_keys(&TicketKeys { keys: vec![key.clone()] });
        }
    };
    for version in ["-tls1_2", "-tls1_3"] {
        let is_resumed = async |replica: usize, session: &str| {
            let mut command = Command::new("openssl");
            // In TLS 1.3 the ticket follows the handshake, so the client has to read on.
            command.args(["s_client", "-ign_eof", "-servername", "a.test", version, "-connect"]);
            command.arg(replicas[replica].1.open[&443.into()].to_string());
            command.arg(session).arg(clients.folder.join("session"));
            let (output, errors) = run(command, &head("a.test")).await;
            assert!(output.contains("web /"), "{output}{errors}");
            output.contains("\nReused, ")
        };
        share(1);
        assert!(!is_resumed(0, "-sess_out").await && is_resumed(1, "-sess_in").await, "{version}");
        share(2);
        assert!(!is_resumed(1, "-sess_in").await, "{version}");
    }
}

/// Sends a request with each client. Panics unless the response is the expected one, or the client names the expected alert.
async fn check(clients: &Clients, request: &Request<'_>, expected: Result<&str, &str>, with: &[Client]) {
    for client in with {
        let answer = clients.ask(*client, request).await;
        let is_right = match (&answer, expected) {
            (Ok(body), Ok(expected)) => body == expected,
            (Err(error), Err(alert)) => error.contains(alert),
            _ => false,
        };
        let Request { version, name, key, certificate, .. } = request;
        let certificate = certificate.map(|(name, _)| name);
        assert!(
            is_right,
            "{client:?}, {version:?}, {name}, key {key:?}, certificate {certificate:?}: {answer:?} instead of {expected:?}"
        );
    }
}
