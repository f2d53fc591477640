//! The TLS-ALPN-01 challenges of a program that orders certificates.

use std::sync::Arc;

use postern_dataplane::{Challenges, Settings};
use postern_dataplane_support::client::tls;
use postern_dataplane_support::tls::key_and_chain;
use postern_dataplane_support::{CertificateAuthority, ConfigBuilder, serve, settings, within};
use rustls::crypto::aws_lc_rs::sign::any_supported_type;
use rustls::sign::CertifiedKey;
use tokio::io::AsyncReadExt;

#[tokio::test]
async fn only_a_validation_gets_the_certificate_of_an_open_challenge_and_nothing_more() {
    let (site, proofs) = (CertificateAuthority::new(), CertificateAuthority::new());
    let builder = ConfigBuilder::new()
        .certificate("site", site.certificate(&["mutual.test"]))
        .authority("clients", &[&site])
        .mutual_https("mutual", 443, "mutual.test", &["site"], &["clients"])
        .https("new", 443, "new.test", &[]);
    let challenges = Arc::new(Challenges::default());
    let settings = Settings { challenges: Some(Arc::clone(&challenges)), ..settings([443]) };
    let (_plane, applied) = serve(settings, builder.build()).await;
    let (address, validator) = (applied.open[&443.into()], proofs.client(&["acme-tls/1"]));
    for host in ["mutual.test", "new.test"] {
        let (key, chain) = key_and_chain(&proofs.certificate(&[host, "other.test"]));
        let proof = CertifiedKey::new(chain, any_supported_type(&key).expect("a key"));
        challenges.open(host, proof).expect("it can be presented");

        let mut stream = tls(address, &validator, host).await.expect("a handshake");
        assert_eq!(stream.get_ref().1.alpn_protocol(), Some(&b"acme-tls/1"[..]));
        assert_eq!(within("the end", stream.read(&mut [0])).await.expect("a clean end"), 0);
        for protocols in [&[][..], &["h2"], &["acme-tls/1", "http/1.1"]] {
            assert!(tls(address, &proofs.client(protocols), host).await.is_err(), "{protocols:?}");
        }
        assert!(tls(address, &validator, "other.test").await.is_err());
        challenges.close_all();
        assert!(tls(address, &validator, host).await.is_err());
    }
}
