//! Each failed TLS handshake is counted by its cause.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use postern_dataplane_support::blocking::Client;
use postern_dataplane_support::{CertificateAuthority, client, within};
use rcgen::{ExtendedKeyUsagePurpose, GeneralSubtree, NameConstraints};
use rustls::ClientConfig;

use super::certificates::{Ca, Mutual, VALID, VERSIONS};
use super::world::get;

fn metric(reason: &str, count: usize) -> String {
    format!("postern_tls_handshake_errors_total{{reason=\"{reason}\"}} {count}")
}

#[test]
fn refused_client_certificates_are_counted_by_cause() {
    let ca = Ca::root("root");
    let constrained = Ca::root_with("constrained", |params| {
        let permitted_subtrees = vec![GeneralSubtree::DnsName("shop.test".into())];
        params.name_constraints = Some(NameConstraints { permitted_subtrees, excluded_subtrees: Vec::new() });
    });
    let (mutual, lower) = (Mutual::start(&[&ca, &constrained], false), ca.intermediate("lower"));
    let for_servers = vec![ExtendedKeyUsagePurpose::ServerAuth];
    let mut counts = HashMap::new();
    for (credential, reason) in [
        (None, "missing"),
        (Some(Ca::root("other").issue()), "untrusted"),
        (Some(lower.issue()), "untrusted"),
        (Some(ca.issue_with(|it| it.not_after = rcgen::date_time_ymd(2020, 1, 1))), "expired"),
        (Some(ca.issue_with(|it| it.extended_key_usages = for_servers)), "invalid"),
        (Some(Ca::root("other").issue_version1(VALID)), "untrusted"),
        (Some(Ca::root("root").issue_version1(VALID)), "invalid"),
        (Some(ca.issue_version1(["200101000000Z", "200102000000Z"])), "expired"),
        (Some(ca.issue_version1(["491230000000Z", "491231000000Z"])), "expired"),
        (Some(ca.issue_for_unsupported_key()), "invalid"),
        (Some(lower.issue_version1(VALID).with(&lower)), "version"),
        (Some(constrained.issue_version1(VALID)), "version"),
    ] {
        for version in VERSIONS {
            assert_eq!(
                mutual.status(&mutual.client(version, credential.as_ref()), "/plain"),
                None,
                "{reason}"
            );
            let count = counts.entry(reason).or_insert(0);
            *count += 1;
            mutual.world.await_metric(&metric(&format!("client_certificate_{reason}"), *count));
        }
    }
    mutual.world.await_metric("postern_tls_handshakes_failed_total 24");
}

#[test]
fn other_failed_handshakes_are_counted_by_cause() {
    let mutual = Mutual::with(&[&Ca::root("root")], true, |it| it.limits.handshake = Duration::from_secs(2));
    let (world, address) = (&mutual.world, mutual.world.gateway.address(443));
    let _silent = Client::connect(address);
    let refused = |config: Arc<ClientConfig>, name| {
        world.gateway.runtime().block_on(within("a handshake", client::tls(address, &config, name))).is_err()
    };
    assert!(refused(mutual.server_ca.client(&[]), "b.test"));
    assert!(refused(mutual.server_ca.client(&["imap"]), "a.test"));
    assert!(refused(CertificateAuthority::new().client(&[]), "a.test"));
    drop(Client::connect(address));
    // A ClientHello of TLS 1.0 with one cipher suite and no extension.
    let old =
        [&b"\x16\x03\x01\x00\x2d\x01\x00\x00\x29\x03\x01"[..], &[7; 32], b"\x00\x00\x02\x00\x2f\x01\x00"]
            .concat();
    for sent in [get("/", "").into_bytes(), old] {
        let mut client = Client::connect(address);
        client.send(sent);
        client.is_closed();
    }
    for reason in [
        "unknown_server_name",
        "alpn",
        "server_certificate_rejected",
        "closed",
        "not_tls",
        "version",
        "timeout",
    ] {
        world.await_metric(&metric(reason, 1));
    }
}
