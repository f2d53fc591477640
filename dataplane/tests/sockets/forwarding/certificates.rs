//! Certificates and offers that OpenSSL accepts, and what is said about those that the gateway refuses.

use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, LazyLock};
use std::time::{Duration, SystemTime};

use base64::Engine;
use postern_config::{Authority, BackendTls, Certificate, PrivateKey};
use postern_dataplane::Settings;
use postern_dataplane_support::blocking::Log;
use postern_dataplane_support::client::tls;
use postern_dataplane_support::tls::key_and_chain;
use postern_dataplane_support::tls_origin::TlsOrigin;
use postern_dataplane_support::{CertificateAuthority, ConfigBuilder, Http1, rule, serve, settings, within};
use rcgen::{
    BasicConstraints, CertificateParams, CertifiedIssuer, DnType, ExtendedKeyUsagePurpose, GeneralSubtree,
    IsCa, KeyPair, NameConstraints, SigningKey,
};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::version::{TLS12, TLS13};
use rustls::{ServerConfig, SupportedProtocolVersion};
use x509_parser::asn1_rs::{Any, FromDer};

type Issuer = CertifiedIssuer<'static, KeyPair>;

/// The warnings of all data planes in this process.
static WARNINGS: LazyLock<Log> = LazyLock::new(|| {
    let log = Log::default();
    let writer = log.clone();
    tracing_subscriber::fmt().with_max_level(tracing::Level::WARN).with_writer(move || writer.clone()).init();
    log
});

/// Returns the parameters of a certificate that is marked as a CA, as `openssl req -x509` does.
fn marked(common_name: &str, names: &[&str]) -> CertificateParams {
    let mut params = plain(common_name, names);
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params
}

fn plain(common_name: &str, names: &[&str]) -> CertificateParams {
    let names: Vec<_> = names.iter().map(ToString::to_string).collect();
    let mut params = CertificateParams::new(names).expect("names");
    params.distinguished_name.push(DnType::CommonName, common_name);
    params
}

fn issuer(params: CertificateParams) -> Issuer {
    CertifiedIssuer::self_signed(params, KeyPair::generate().expect("a key")).expect("a certificate")
}

fn issue(params: &CertificateParams, by: Option<&Issuer>) -> Certificate {
    let key = KeyPair::generate().expect("a key");
    let made = by.map_or_else(|| params.self_signed(&key), |issuer| params.signed_by(&key, issuer));
    Certificate { chain: made.expect("a certificate").pem(), key: PrivateKey::new(key.serialize_pem()) }
}

/// Returns a certificate of X.509 version 1, as `openssl x509 -req` makes them: without the field for the version, and without
/// extensions.
fn version_1(common_name: &str, by: &Issuer) -> Certificate {
    fn parts(sequence: &[u8]) -> Vec<&[u8]> {
        let (mut rest, mut parts) = (Any::from_der(sequence).expect("DER").1.data, Vec::new());
        while let Ok((after, _)) = Any::from_der(rest) {
            parts.push(&rest[..rest.len() - after.len()]);
            rest = after;
        }
        parts
    }
    let der = |tag: u8, content: &[u8]| match u16::try_from(content.len()).expect("short").to_be_bytes() {
        [0, low @ ..128] => [&[tag, low], content].concat(),
        [0, low] => [&[tag, 0x81, low], content].concat(),
        [high, low] => [&[tag, 0x82, high, low], content].concat(),
    };
    let certificate = issue(&plain(common_name, &[]), Some(by));
    let chain = key_and_chain(&certificate).1;
    let outer = parts(&chain[0]);
    let signed = der(0x30, &parts(outer[0])[1..7].concat());
    let signature = der(0x03, &[&[0], &by.key().sign(&signed).expect("a signature")[..]].concat());
    let text = base64::engine::general_purpose::STANDARD
        .encode(der(0x30, &[&signed, outer[1], &signature].concat()));
    Certificate {
        chain: format!("-----BEGIN CERTIFICATE-----\n{text}\n-----END CERTIFICATE-----\n"),
        ..certificate
    }
}

/// Sends a request to a backend `a.test` that presents a certificate and signs with the key of `signer`. Returns the status, and the
/// warnings about that backend.
async fn ask_with(
    certificate: &Certificate,
    signer: &Certificate,
    trusted: &str,
    version: &'static SupportedProtocolVersion,
) -> (u16, String) {
    static COUNT: AtomicUsize = AtomicUsize::new(0);
    let (log, service) = (&*WARNINGS, format!("certified-{}", COUNT.fetch_add(1, Relaxed)));
    let settings = Settings { workers: 1, ..settings([80]) };
    let key = rustls::crypto::aws_lc_rs::sign::any_supported_type(&key_and_chain(signer).0).expect("a key");
    let resolver = SingleCertAndKey::from(CertifiedKey::new(key_and_chain(certificate).1, key));
    let server = ServerConfig::builder_with_protocol_versions(&[version]).with_no_client_auth();
    let origin = TlsOrigin::start("web", Arc::new(server.with_cert_resolver(Arc::new(resolver)))).await;
    let trust = BackendTls {
        hostname: "a.test".parse().expect("a hostname"),
        subject_alt_names: Vec::new(),
        authorities: vec!["ca".into()],
        client_certificate: None,
        verify: None,
        groups: Vec::new(),
    };
    let builder = ConfigBuilder::new().http("web", 80).route("r", &["web"], [rule("/", &service)]);
    let mut config = builder.tls_backend(&service, [origin.address], trust).build();
    Arc::make_mut(&mut config)
        .authorities
        .insert("ca".into(), Arc::new(Authority { certificates: trusted.into(), ..Default::default() }));
    let (_plane, applied) = serve(settings, config).await;
    let mut client = Http1::connect(applied.open[&80.into()]).await.expect("open");
    let status = within("a response", client.get("x", "/")).await.expect("answered").status.as_u16();
    let name = format!("/{service}:");
    (status, log.text().lines().filter(|line| line.contains(&name)).collect())
}

#[tokio::test]
async fn backend_certificates_of_the_shortest_openssl_commands_are_accepted() {
    let ca = issuer(marked("ca", &[]));
    let own = |certificate: Certificate| (certificate.chain.clone(), certificate);
    for (what, (trusted, certificate)) in [
        ("self-signed", own(issue(&marked("x", &["a.test"]), None))),
        ("self-signed, with a common name alone", own(issue(&marked("a.test", &[]), None))),
        ("trusted without its issuer", own(issue(&plain("x", &["a.test"]), Some(&ca)))),
        ("issued, and marked as a CA", (ca.pem(), issue(&marked("x", &["a.test"]), Some(&ca)))),
        ("issued, with a common name alone", (ca.pem(), issue(&plain("A.test", &[]), Some(&ca)))),
        ("of version 1", (ca.pem(), version_1("a.test", &ca))),
    ] {
        for version in [&TLS12, &TLS13] {
            let (status, line) = ask_with(&certificate, &certificate, &trusted, version).await;
            assert_eq!(status, 200, "{what}, {version:?}: {line}");
        }
    }
}

#[tokio::test]
async fn such_certificates_are_still_checked_and_refused_with_a_plain_cause() {
    let (ca, namesake) = (issuer(marked("ca", &[])), issuer(marked("ca", &[])));
    let changed = |change: fn(&mut CertificateParams)| {
        let mut params = marked("x", &["a.test"]);
        change(&mut params);
        params
    };
    let constrained = issuer(changed(|it| {
        let permitted_subtrees = vec![GeneralSubtree::DnsName("b.test".into())];
        it.name_constraints = Some(NameConstraints { permitted_subtrees, excluded_subtrees: Vec::new() });
    }));
    let own = |params: CertificateParams| {
        let certificate = issue(&params, None);
        (certificate.chain.clone(), certificate)
    };
    const DAY: Duration = Duration::from_secs(86_400);
    let untrusted = "neither it nor its direct issuer is trusted";
    for (cause, (trusted, certificate)) in [
        ("has expired at", own(changed(|it| it.not_after = (SystemTime::now() - DAY).into()))),
        ("is not valid before", own(changed(|it| it.not_before = (SystemTime::now() + DAY).into()))),
        (
            "is not for servers",
            own(changed(|it| it.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth])),
        ),
        ("is not for servers", own(changed(|it| it.key_usages = vec![rcgen::KeyUsagePurpose::KeyCertSign]))),
        ("is not for a.test, but for b.test", own(marked("a.test", &["b.test"]))),
        ("but for the common name", own(marked("b.test", &[]))),
        ("but for the common name", own(marked("*.test", &[]))),
        ("but for the common name", (constrained.pem(), issue(&plain("a.test", &[]), Some(&constrained)))),
        (untrusted, (constrained.pem(), issue(&marked("y", &["a.test"]), Some(&constrained)))),
        (untrusted, (own(marked("x", &["a.test"])).0, issue(&marked("x", &["a.test"]), None))),
        (untrusted, (ca.pem(), version_1("a.test", &namesake))),
        ("is not issued by a trusted CA", (ca.pem(), issue(&plain("x", &["a.test"]), None))),
        ("a signature is not valid", (ca.pem(), issue(&plain("x", &["a.test"]), Some(&namesake)))),
    ] {
        let (status, line) = ask_with(&certificate, &certificate, &trusted, &TLS13).await;
        assert!(status == 502 && line.contains(cause), "{cause}: {line}");
    }
    let (stolen, thief) = (version_1("a.test", &ca), version_1("a.test", &namesake));
    for version in [&TLS12, &TLS13] {
        let (status, line) = ask_with(&stolen, &thief, &ca.pem(), version).await;
        assert!(status == 502 && line.contains("a signature is not valid"), "{version:?}: {line}");
    }
}

#[tokio::test]
async fn trusted_certificate_that_is_no_ca_vouches_for_its_own_names_only() {
    let (ca, key) = (issuer(marked("ca", &[])), KeyPair::generate().expect("a key"));
    let params = |name: &str, serial: u64| {
        let mut params = plain("backend", &[name]);
        (params.is_ca, params.serial_number) = (IsCa::ExplicitNoCa, Some(serial.into()));
        params
    };
    let with_key = |chain: String| Certificate { chain, key: PrivateKey::new(key.serialize_pem()) };
    let own = |name, serial| with_key(params(name, serial).self_signed(&key).expect("a certificate").pem());
    let issued = |name| with_key(params(name, 1).signed_by(&key, &ca).expect("a certificate").pem());
    let no_ca = issuer(params("b.test", 1));
    for (what, trusted, certificate, expected) in [
        ("itself", own("a.test", 1).chain, own("a.test", 1), 200),
        ("renewed", own("a.test", 1).chain, own("a.test", 2), 200),
        ("another name", own("b.test", 1).chain, own("a.test", 1), 502),
        ("another name than the CA gave", issued("b.test").chain, own("a.test", 1), 502),
        ("other dates than the CA gave", issued("a.test").chain, own("a.test", 2), 502),
        ("issued by it", no_ca.pem(), issue(&plain("x", &["a.test"]), Some(&no_ca)), 502),
        ("a CA issued by it", no_ca.pem(), issue(&marked("x", &["a.test"]), Some(&no_ca)), 502),
    ] {
        let (status, line) = ask_with(&certificate, &certificate, &trusted, &TLS13).await;
        assert_eq!(status, expected, "{what}: {line}");
    }
}

#[test]
fn certificate_of_version_1_loads_with_its_own_key_only() {
    let ca = issuer(marked("ca", &[]));
    let (one, other) = (version_1("a.test", &ca), version_1("a.test", &ca));
    assert_eq!(postern_dataplane::check_certificate(&one), Ok(()));
    let mixed = postern_dataplane::check_certificate(&Certificate { key: other.key, ..one });
    assert_eq!(mixed, Err("the private key does not match the certificate".into()));
}

#[tokio::test]
async fn client_that_offers_only_http_1_0_is_served() {
    let ca = CertificateAuthority::new();
    let builder =
        ConfigBuilder::new().certificate("c", ca.certificate(&["a.test"])).https("web", 443, "", &["c"]);
    let (_plane, applied) = serve(settings([443]), builder.build()).await;
    let stream =
        tls(applied.open[&443.into()], &ca.client(&["http/1.0"]), "a.test").await.expect("a handshake");
    let mut client = Http1::over(stream);
    client.send(b"GET / HTTP/1.0\r\nhost: a.test\r\n\r\n").await.expect("open");
    assert_eq!(within("a response", client.answer()).await.expect("answered").status, 404);
}
