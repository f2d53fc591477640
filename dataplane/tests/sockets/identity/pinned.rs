//! Clients whose own certificates are trusted, without a CA.

use rcgen::IsCa;

use super::certificates::{Ca, Credential, Mutual, VERSIONS};

#[test]
fn trusted_client_that_is_no_ca_is_let_in_and_cannot_issue_certificates() {
    let bob = Ca::root_with("bob", |it| it.is_ca = IsCa::ExplicitNoCa);
    let key = rcgen::KeyPair::from_pem(&bob.issuer.key().serialize_pem()).expect("a key");
    let own = Credential { chain: vec![bob.issuer.der().clone()], key };
    let gateway = Mutual::start(&[&bob], false);
    for version in VERSIONS {
        assert_eq!(gateway.status(&gateway.client(version, Some(&own)), "/all"), Some(200));
        assert_eq!(gateway.status(&gateway.client(version, Some(&bob.issue())), "/all"), None);
    }
}
