//! What a bundle of trusted certificates vouches for: CAs for what they issue, and other certificates for themselves alone.
//!
//! webpki lets every trusted certificate issue others. Whoever has the key of a trusted backend or client could then take any name.

use std::collections::HashSet;
use std::sync::Arc;

use rustls::pki_types::CertificateDer;
use rustls::{DistinguishedName, RootCertStore};
use x509_parser::asn1_rs::Oid;
use x509_parser::oid_registry::{OID_X509_EXT_EXTENDED_KEY_USAGE, OID_X509_EXT_SUBJECT_ALT_NAME};
use x509_parser::prelude::{FromDer, X509Certificate};

/// Trusted certificates.
#[derive(Debug)]
pub(super) struct Trust {
    /// Those that may issue others.
    pub(super) roots: Arc<RootCertStore>,
    /// The names of the issuers that a client is told to choose its certificate by.
    pub(super) hints: Vec<DistinguishedName>,
    /// All of them, in DER.
    certificates: HashSet<Vec<u8>>,
    /// Those that are self-signed and no CAs. Their owners may renew them with the same key, as cert-manager can.
    renewable: HashSet<Identity>,
}

/// The subject, the key, the alternative names and the extended key usage of a certificate.
type Identity = [Vec<u8>; 4];

impl Trust {
    /// Leaves out certificates that cannot be used: a bundle may contain some beside others that can.
    pub(super) fn new<'a>(bundle: impl IntoIterator<Item = CertificateDer<'a>>) -> Self {
        let mut roots = RootCertStore::empty();
        let (mut hints, mut certificates, mut renewable) = (Vec::new(), HashSet::new(), HashSet::new());
        for der in bundle {
            let Ok(anchor) = webpki::anchor_from_trusted_cert(&der) else { continue };
            certificates.insert(der.as_ref().to_vec());
            match X509Certificate::from_der(&der) {
                Ok((_, x509)) if !may_issue(&x509) => {
                    hints.push(DistinguishedName::from(x509.issuer().as_raw().to_vec()));
                    renewable.extend(is_self_issued(&x509).then(|| identity(&x509)));
                }
                _ => {
                    hints.push(DistinguishedName::in_sequence(anchor.subject.as_ref()));
                    roots.roots.push(anchor.to_owned());
                }
            }
        }
        Self { roots: Arc::new(roots), hints, certificates, renewable }
    }

    /// Returns whether no certificate is trusted.
    pub(super) fn is_empty(&self) -> bool {
        self.certificates.is_empty()
    }

    /// Returns the trusted certificates in any order.
    pub(super) fn certificates(&self) -> impl Iterator<Item = CertificateDer<'_>> {
        self.certificates.iter().map(|der| CertificateDer::from(der.as_slice()))
    }

    /// Returns whether a certificate is itself trusted. The same key is not enough: its owner could claim anything with it.
    pub(super) fn contains(&self, der: &[u8], x509: &X509Certificate<'_>) -> bool {
        self.certificates.contains(der) || (is_self_issued(x509) && self.renewable.contains(&identity(x509)))
    }
}

/// Returns whether a trusted certificate is a CA (RFC 5280 sections 4.2.1.3 and 4.2.1.9). Old and hand-made roots do not say so.
fn may_issue(x509: &X509Certificate<'_>) -> bool {
    let signs = x509.key_usage().ok().flatten().map(|usage| usage.value.key_cert_sign());
    match x509.basic_constraints().ok().flatten() {
        Some(constraints) => constraints.value.ca,
        None => signs.unwrap_or_else(|| is_self_issued(x509)),
    }
}

fn is_self_issued(x509: &X509Certificate<'_>) -> bool {
    x509.subject().as_raw() == x509.issuer().as_raw()
}

fn identity(x509: &X509Certificate<'_>) -> Identity {
    let extension = |oid: Oid<'static>| {
        x509.extensions()
            .iter()
            .filter(|it| it.oid == oid)
            .flat_map(|it| it.value)
            .copied()
            .collect::<Vec<u8>>()
    };
    [
        x509.subject().as_raw().to_vec(),
        x509.public_key().raw.to_vec(),
        extension(OID_X509_EXT_SUBJECT_ALT_NAME),
        extension(OID_X509_EXT_EXTENDED_KEY_USAGE),
    ]
}
