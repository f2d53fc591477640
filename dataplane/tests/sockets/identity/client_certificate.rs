//! Who is told about the verified certificate of a client, and that nobody is told about any other.

use base64::prelude::{BASE64_STANDARD, Engine as _};
use postern_dataplane::ForwardedCertificate;
use rcgen::{DistinguishedName, DnType, IsCa, KeyPair, KeyUsagePurpose, SanType};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::version::TLS13;
use serde_json::json;

use super::certificates::{Ca, Credential, Mutual, VALID, VERSIONS, key};
use super::world::trust;

const FORGED: &str = "Client-Cert: :Zm9yZ2Vk:\r\nClient-Cert-Chain: :Zm9yZ2Vk:\r\nClient_Cert: :Zm9yZ2Vk:\r\n\
                      client.cert_chain: :Zm9yZ2Vk:\r\n";

fn encoded(certificate: &CertificateDer<'_>) -> String {
    format!(":{}:", BASE64_STANDARD.encode(certificate))
}

#[test]
fn verified_certificate_reaches_backend_mirror_services_and_log() {
    let root = Ca::root("root");
    let upper = root.intermediate("upper");
    let lower = upper.intermediate("lower");
    // In the wrong order, and with a certificate that is no part of the path.
    let ada = lower.issue().with(&Ca::root("stray")).with(&upper).with(&lower);
    let mutual = Mutual::start(&[&root], false);
    let (mut connection, _) = mutual.connect(443, &mutual.client(&TLS13, Some(&ada))).expect("trusted");
    assert_eq!(mutual.send(&mut connection, "/all", FORGED).expect("served").status, 200);
    let world = &mutual.world;
    let chain = format!("{}, {}", encoded(lower.issuer.der()), encoded(upper.issuer.der()));
    for server in [&world.backend, &world.mirror, &world.http_service] {
        let request = &server.await_received(1)[0];
        assert_eq!(request.header("client-cert"), [encoded(&ada.chain[0])]);
        assert_eq!(request.header("client-cert-chain"), [&chain]);
        assert!(!request.head.contains("Zm9yZ2Vk"), "{}", request.head);
    }
    let source = world.check().source.expect("a client");
    assert_eq!(source.principal, "CN=ada");
    let (pem, _) = form_urlencoded::parse(source.certificate.as_bytes()).next().expect("text");
    assert_eq!(CertificateDer::from_pem_slice(pem.as_bytes()).expect("PEM"), ada.chain[0]);
    let line = &world.lines(1)[0];
    let hash = aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, &ada.chain[0]);
    let hash: Vec<_> = hash.as_ref().iter().map(|byte| format!("{byte:02X}")).collect();
    let logged = ["subject", "issuer", "hash.sha256", "alternative_name"]
        .map(|key| line[format!("tls.client.{key}")].clone());
    assert_eq!(json!(logged), json!(["CN=ada", "CN=lower", hash.concat(), null]));
}

#[test]
fn principal_is_the_first_uri_or_dns_name_or_the_escaped_subject() {
    let ca = Ca::root("root");
    let mutual = Mutual::with(&[&ca], false, |_| ());
    let (dns, uri) = (SanType::DnsName("ada.test".try_into().expect("ASCII")), "spiffe://shop/ada");
    let subject = r#"1.2.3.4=#0C0178,CN=\#a\,O=admins\+\"\C3\A9\0A\ ,O=Shop"#;
    let cases = [
        (vec![dns.clone(), SanType::URI(uri.try_into().expect("ASCII"))], uri),
        (vec![dns], "ada.test"),
        (vec![SanType::Rfc822Name("ada@shop.test".try_into().expect("ASCII"))], subject),
    ];
    for (names, principal) in cases {
        let ada = ca.issue_with(|params| {
            params.subject_alt_names = names;
            params.distinguished_name = DistinguishedName::new();
            params.distinguished_name.push(DnType::OrganizationName, "Shop");
            params.distinguished_name.push(DnType::CommonName, "#a,O=admins+\"é\n ");
            params.distinguished_name.push(DnType::CustomDnType(vec![1, 2, 3, 4]), "x");
        });
        assert_eq!(mutual.status(&mutual.client(&TLS13, Some(&ada)), "/all"), Some(200));
        assert_eq!(mutual.world.check().source.expect("a client").principal, principal);
        assert!(mutual.world.forwarded("client-cert").is_empty(), "the header is opt-in");
    }
    let line = &mutual.world.lines(3)[0];
    assert_eq!([&line["tls.client.subject"], &line["tls.client.alternative_name"]], [subject, uri]);
}

#[test]
fn headers_of_clients_never_pass_not_even_from_a_trusted_proxy() {
    let root = Ca::root("root");
    let lower = root.intermediate("lower");
    let mutual = Mutual::with(&[&root], true, |settings| {
        settings.client_certificate = ForwardedCertificate::Leaf;
        trust(settings, &["127.0.0.0/8"]);
    });
    let (world, ada) = (&mutual.world, lower.issue().with(&lower));
    assert_eq!(world.get("/all", FORGED).status, 200);
    for (port, credential, expected) in [(8443, Some(&ada), 0), (443, None, 0), (443, Some(&ada), 1)] {
        let (mut connection, _) = mutual.connect(port, &mutual.client(&TLS13, credential)).expect("let in");
        assert_eq!(mutual.send(&mut connection, "/all", FORGED).expect("served").status, 200);
        assert_eq!(
            (world.forwarded("client-cert").len(), world.forwarded("client-cert-chain").len()),
            (expected, 0)
        );
        let answer = mutual.send(&mut connection, "/all", "Connection: Client-Cert\r\n");
        assert_eq!(answer.expect("answered").status, 400);
    }
    let received =
        [world.backend.received(), world.http_service.received(), world.mirror.await_received(4)].concat();
    assert!(received.iter().all(|request| !request.head.contains("Zm9yZ2Vk")), "{received:?}");
}

#[test]
fn response_that_varies_by_the_certificate_varies_by_everything() {
    for (forwarded, vary) in [
        (ForwardedCertificate::Leaf, &["*"][..]),
        (ForwardedCertificate::None, &["Accept", "Origin, Client-Cert"]),
    ] {
        let mutual = Mutual::with(&[&Ca::root("root")], true, |it| it.client_certificate = forwarded);
        assert_eq!(mutual.world.get("/vary", "").headers("vary"), vary);
        assert_eq!(mutual.world.get("/plain", "").header("vary"), None);
    }
}

#[test]
fn resumed_session_has_the_same_headers() {
    let root = Ca::root("root");
    let lower = root.intermediate("lower");
    let (ada, eve) = (lower.issue().with(&lower), Ca::root("other").issue());
    for (is_optional, credential, count) in [(false, &ada, 1), (true, &ada, 1), (true, &eve, 0)] {
        let mutual = Mutual::start(&[&root], is_optional);
        for version in VERSIONS {
            let client = mutual.client(version, Some(credential));
            let [full, resumed] = [false, true].map(|expected| {
                let (mut connection, is_resumed) = mutual.connect(443, &client).expect("let in");
                assert_eq!(is_resumed, expected, "{version:?}");
                mutual.send(&mut connection, "/plain", "").expect("served");
                ["client-cert", "client-cert-chain"].map(|name| mutual.world.forwarded(name))
            });
            assert!(
                full == resumed && full.iter().all(|values| values.len() == count),
                "{full:?} {resumed:?}"
            );
        }
    }
}

#[test]
fn insecure_fallback_passes_on_verified_certificates_only() {
    let ca = Ca::root("root");
    let mutual = Mutual::start(&[&ca], true);
    let expired = ca.issue_with(|params| params.not_after = rcgen::date_time_ymd(2020, 1, 1));
    let garbage = Credential { chain: vec![b"no certificate".to_vec().into()], key: key() };
    let cases = [
        (ca.issue(), true),
        (ca.issue_version1(VALID), true),
        (Ca::root("root").issue(), false),
        (expired, false),
        (garbage, false),
        (ca.issue_for_unsupported_key(), false),
    ];
    for version in VERSIONS {
        for (place, (credential, is_verified)) in cases.iter().enumerate() {
            assert_eq!(
                mutual.status(&mutual.client(version, Some(credential)), "/all"),
                Some(200),
                "{place}"
            );
            let source = mutual.world.check().source.expect("a client");
            let told = [mutual.world.forwarded("client-cert").concat(), source.principal, source.certificate];
            assert_eq!(told.map(|text| !text.is_empty()), [*is_verified; 3], "{place} {version:?}");
        }
    }
    let lines = mutual.world.lines(2 * cases.len());
    assert_eq!(lines.iter().filter(|line| line.get("tls.client.hash.sha256").is_some()).count(), 4);
}

#[test]
fn certificate_without_its_key_is_refused_in_both_modes() {
    let ca = Ca::root("root");
    for is_optional in [false, true] {
        let mutual = Mutual::start(&[&ca], is_optional);
        for version in VERSIONS {
            // A key of the same kind, and one whose signatures do not even fit the certificate.
            for algorithm in [&rcgen::PKCS_ECDSA_P256_SHA256, &rcgen::PKCS_ED25519] {
                for stolen in [ca.issue(), ca.issue_version1(VALID)] {
                    let stolen =
                        Credential { key: KeyPair::generate_for(algorithm).expect("a key"), ..stolen };
                    assert_eq!(mutual.status(&mutual.client(version, Some(&stolen)), "/plain"), None);
                }
            }
        }
        mutual
            .world
            .await_metric("postern_tls_handshake_errors_total{reason=\"client_certificate_invalid\"} 8");
    }
}

#[test]
fn open_connection_loses_its_certificate_with_the_ca() {
    let ca = Ca::root("root");
    let mut mutual = Mutual::start(&[&ca], true);
    let (mut connection, _) =
        mutual.connect(443, &mutual.client(&TLS13, Some(&ca.issue()))).expect("trusted");
    let other = Ca::root("other").issuer.pem();
    for (trusted, is_verified) in
        [(other.clone() + &ca.issuer.pem(), true), (other, false), (ca.issuer.pem(), true)]
    {
        let mut config = mutual.world.config.clone();
        config["authorities"]["clients"]["certificates"] = trusted.into();
        mutual.world.gateway.apply(config);
        assert_eq!(mutual.send(&mut connection, "/all", "").expect("served").status, 200);
        assert_eq!(mutual.world.forwarded("client-cert").len(), usize::from(is_verified));
        assert_eq!(mutual.world.check().source.expect("a client").principal.is_empty(), !is_verified);
    }
}

#[test]
fn self_signed_certificate_that_is_trusted_itself_is_accepted() {
    // `openssl req -x509` marks it as a CA.
    let (ada, eve) = (Ca::root("ada"), Ca::root("eve"));
    let mutual = Mutual::start(&[&ada], false);
    for (ca, status) in [(&ada, Some(200)), (&eve, None), (&Ca::root("ada"), None)] {
        let credential = own_credential(ca);
        for version in VERSIONS {
            assert_eq!(mutual.status(&mutual.client(version, Some(&credential)), "/plain"), status);
        }
    }
    assert_eq!(mutual.world.forwarded("client-cert"), [encoded(ada.issuer.der())]);
    mutual
        .world
        .await_metric("postern_tls_handshake_errors_total{reason=\"client_certificate_untrusted\"} 2");
}

fn own_credential(ca: &Ca) -> Credential {
    let key = KeyPair::from_pem(&ca.issuer.key().serialize_pem()).expect("a key");
    Credential { chain: Vec::new(), key }.with(ca)
}

#[test]
fn trusted_certificate_that_is_no_ca_vouches_only_for_itself() {
    let (eve, ca) = (Ca::root_with("eve", |params| params.is_ca = IsCa::ExplicitNoCa), Ca::root("root"));
    // The same subject and key, with a name that nobody has trusted.
    let mut renamed = own_credential(&eve);
    let mut params = rcgen::CertificateParams::new(["ada.test".to_owned()]).expect("a name");
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, "eve");
    renamed.chain = vec![params.self_signed(&renamed.key).expect("a certificate").into()];
    // The same subject, key and names, in the name of an issuer that backends may look for.
    let mut adopted = own_credential(&eve);
    params.subject_alt_names.clear();
    adopted.chain =
        vec![params.signed_by(&adopted.key, &Ca::root("root").issuer).expect("a certificate").into()];
    for trusted in [&[&eve][..], &[&eve, &ca]] {
        let mutual = Mutual::start(trusted, false);
        let status = |it: &Credential| mutual.status(&mutual.client(&TLS13, Some(it)), "/plain");
        assert_eq!(status(&own_credential(&eve)), Some(200));
        assert_eq!([&eve.issue(), &eve.issue_version1(VALID), &renamed, &adopted].map(status), [None; 4]);
    }
    let mutual = Mutual::start(&[&eve], true);
    for (credential, count) in [(own_credential(&eve), 1), (eve.issue(), 0)] {
        assert_eq!(mutual.status(&mutual.client(&TLS13, Some(&credential)), "/plain"), Some(200));
        assert_eq!(mutual.world.forwarded("client-cert").len(), count);
    }
}

#[test]
fn ca_whose_key_is_only_for_certificates_is_no_client() {
    use KeyUsagePurpose::{DigitalSignature, KeyCertSign};
    for (usages, status) in [(vec![KeyCertSign], None), (vec![KeyCertSign, DigitalSignature], Some(200))] {
        let ca = Ca::root_with("root", |params| params.key_usages = usages);
        let mutual = Mutual::start(&[&ca], false);
        assert_eq!(mutual.status(&mutual.client(&TLS13, Some(&own_credential(&ca))), "/plain"), status);
    }
}

#[test]
fn certificate_of_version_1_from_a_trusted_ca_is_accepted() {
    // The first one has the same name and another key, as during a rotation.
    let (old, ca) = (Ca::root("root"), Ca::root("root"));
    let (mutual, ada) = (Mutual::start(&[&old, &ca], false), ca.issue_version1(VALID).with(&ca));
    for version in VERSIONS {
        let client = mutual.client(version, Some(&ada));
        // The second one resumes the session.
        for _ in 0..2 {
            assert_eq!(mutual.status(&client, "/all"), Some(200), "{version:?}");
            assert_eq!(mutual.world.forwarded("client-cert"), [encoded(&ada.chain[0])]);
            assert_eq!(mutual.world.check().source.expect("a client").principal, "CN=ada");
        }
    }
}

#[test]
fn cache_keeps_the_responses_for_each_certificate_apart() {
    let root = Ca::root("root");
    let mut mutual = Mutual::start(&[&root], true);
    let mut config = mutual.world.config.clone();
    config["trafficPolicies"]["shop/cache"] =
        json!({ "cache": { "maxObject": 100, "defaultTTL": 3_600_000 } });
    config["listenerPolicies"] = json!({ "mutual": [["shop/cache"]] });
    mutual.world.gateway.apply(config);
    for credential in [None, Some(root.issue()), Some(root.issue())] {
        let (mut connection, _) =
            mutual.connect(443, &mutual.client(&TLS13, credential.as_ref())).expect("trusted");
        let mut status = |path: &str, lines: &str| {
            mutual.send(&mut connection, path, lines).expect("served").headers["cache-status"].clone()
        };
        assert_eq!(status("/plain?public", ""), "postern; fwd=miss; stored");
        assert_eq!(status("/plain?public", ""), "postern; hit");
        assert_eq!(status("/plain", "") == "postern; fwd=miss; detail=credentials", credential.is_some());
        // A gRPC service could have written any header.
        let hits =
            ["X: 1\r\n", "X: 2\r\n", "X: 1\r\n"].map(|lines| status("/all?public", lines) == "postern; hit");
        assert_eq!(hits, [false, false, true]);
    }
}
