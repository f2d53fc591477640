//! Reads the revocation lists that a ConfigMap holds beside its CA certificates.

use std::sync::Arc;

use postern_config::Authority;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateRevocationListDer, TrustAnchor};
use rustls::server::{VerifierBuilderError, WebPkiClientVerifier};
use rustls::{CertRevocationListError, RootCertStore};
use x509_parser::prelude::{CertificateRevocationList, FromDer};

use super::certificates::{pem_of, without_marks};

/// The entry of a ConfigMap that holds the certificate revocation lists.
pub const REVOCATION_ENTRY: &str = "ca.crl";
/// The longest `ca.crl`, in bytes, which is all that a ConfigMap can hold: about 15,000 revoked certificates.
pub const MAX_REVOCATION_ENTRY: usize = 1024 * 1024;

/// Parses the revocation lists. Fails if any list cannot be used, since that one might revoke a client's certificate.
pub(super) fn parse(pem: &str) -> Result<Arc<Authority>, String> {
    if pem.len() > MAX_REVOCATION_ENTRY {
        let max = MAX_REVOCATION_ENTRY / 1024;
        return Err(format!(
            "holds more than {max} KiB in {REVOCATION_ENTRY}: leave out expired certificates"
        ));
    }
    let pem = without_marks(pem);
    let lists: Result<Vec<_>, _> = CertificateRevocationListDer::pem_slice_iter(pem.as_bytes()).collect();
    let Some(lists) = lists.ok().filter(|lists| !lists.is_empty()) else {
        return Err(format!(
            "has no revocation list in {REVOCATION_ENTRY}, or malformed PEM: write the lists as `openssl crl` prints them"
        ));
    };
    for (number, list) in (1..).zip(&lists) {
        check(list).map_err(|problem| {
            format!("has a list in {REVOCATION_ENTRY} (number {number}) that {problem}")
        })?;
    }
    let revocation_lists = pem_of("X509 CRL", lists.iter().map(|list| list.as_ref()));
    Ok(Arc::new(Authority { revocation_lists, ..Authority::default() }))
}

/// Fails unless data planes can load a list.
fn check(der: &CertificateRevocationListDer<'static>) -> Result<(), &'static str> {
    const MALFORMED: &str = "is malformed or has no `nextUpdate`: issue it again";
    let (_, list) = CertificateRevocationList::from_der(der).map_err(|_| MALFORMED)?;
    if list.extensions().is_empty() {
        return Err(
            "is of version 1 or has no extensions: issue it with a CRL number (`crlnumber` in openssl.cnf)",
        );
    }
    // rustls parses lists only for a verifier, which needs a CA. This one never verifies anything.
    let empty = || Vec::<u8>::new().into();
    let anchor = TrustAnchor { subject: empty(), subject_public_key_info: empty(), name_constraints: None };
    let (roots, provider) =
        (RootCertStore { roots: vec![anchor] }, rustls::crypto::aws_lc_rs::default_provider());
    let builder = WebPkiClientVerifier::builder_with_provider(roots.into(), provider.into());
    builder.with_crls([der.clone()]).build().map(drop).map_err(|error| match error {
        VerifierBuilderError::InvalidCrl(
            CertRevocationListError::UnsupportedDeltaCrl | CertRevocationListError::UnsupportedIndirectCrl,
        ) => "is a delta or indirect list: use the complete list of the CA",
        VerifierBuilderError::InvalidCrl(CertRevocationListError::UnsupportedCriticalExtension) => {
            "has a critical extension that is not supported: issue it without that extension"
        }
        _ => MALFORMED,
    })
}
