//! Revocation lists for the certificates of clients.
//!
//! webpki checks the chains that it builds. This file orders the lists for it, and checks what it never sees: the trusted
//! certificates themselves, and those that only [`Leaf`] accepts.

use std::cmp::Reverse;
use std::sync::Arc;

use postern_config::Authority;
use rustls::CertificateError;
use rustls::crypto::WebPkiSupportedAlgorithms;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateRevocationListDer, SubjectPublicKeyInfoDer, UnixTime};
use webpki::{BorrowedCertRevocationList, CertRevocationList, OwnedCertRevocationList};
use x509_parser::prelude::{CertificateRevocationList, FromDer, X509Certificate};

use super::leaf::{Leaf, is_signed_by};
use super::trust::Trust;

/// Revocation lists, the newest first: webpki asks only the first list of an issuer.
#[derive(Debug, Default)]
pub(super) struct RevocationLists(Vec<Arc<List>>);

#[derive(Debug)]
struct List {
    der: CertificateRevocationListDer<'static>,
    /// The name of its issuer, in DER.
    issuer: Vec<u8>,
    /// When it was issued, in seconds since 1970, and its number with the length of that in front. Greater is newer.
    issued: (i64, Option<(usize, Vec<u8>)>),
    /// When it expires, in seconds since 1970.
    expires: i64,
}

impl RevocationLists {
    /// Loads the lists of an authority. Returns `None` if it has none, or if any of them cannot be used.
    pub(super) fn load(authority: &Authority) -> Option<Self> {
        let lists = CertificateRevocationListDer::pem_slice_iter(authority.revocation_lists.as_bytes());
        let lists: Vec<_> = lists.map(|der| List::new(der.ok()?).map(Arc::new)).collect::<Option<_>>()?;
        (!lists.is_empty()).then_some(Self(lists))
    }

    /// Returns the lists of several authorities, in the order in which they count.
    pub(super) fn join<'a>(all: impl Iterator<Item = &'a Self>) -> Self {
        let mut lists: Vec<_> = all.flat_map(|it| &it.0).cloned().collect();
        lists.sort_by_key(|list| Reverse(list.issued.clone()));
        Self(lists)
    }

    /// Returns the lists for webpki.
    pub(super) fn der(&self) -> impl Iterator<Item = CertificateRevocationListDer<'static>> {
        self.0.iter().map(|list| list.der.clone())
    }

    /// Returns the trusted certificates without those that are revoked, and without those that these have issued. Bundles often
    /// contain intermediate CAs, and webpki ends a chain at the first certificate that is trusted.
    pub(super) fn without_revoked(&self, trust: Arc<Trust>) -> Arc<Trust> {
        if self.0.is_empty() {
            return trust;
        }
        let all: Vec<_> = trust.certificates().collect();
        let parsed = all.iter().filter_map(|der| Some((der, X509Certificate::from_der(der).ok()?.1)));
        let (mut revoked, mut kept): (Vec<_>, Vec<_>) = parsed.partition(|(_, x509)| {
            self.of_issuer(x509.issuer().as_raw()).any(|list| list.revokes(x509.raw_serial()))
        });
        while let Some((_, issuer)) = revoked.pop() {
            revoked.extend(kept.extract_if(.., |(_, it)| it.issuer().as_raw() == issuer.subject().as_raw()));
        }
        Arc::new(Trust::new(kept.into_iter().map(|(der, _)| der.clone())))
    }

    /// Checks a certificate that a trusted CA with this key has issued directly. Fails unless the newest list of that CA is current
    /// and does not name it. Passes if no lists are configured.
    pub(super) fn check(
        &self,
        leaf: &Leaf<'_>,
        key: &SubjectPublicKeyInfoDer<'_>,
        now: UnixTime,
        algorithms: &WebPkiSupportedAlgorithms,
    ) -> Result<(), CertificateError> {
        if self.0.is_empty() {
            return Ok(());
        }
        let (issuer, serial) = leaf.issuer_and_serial();
        let list =
            self.of_issuer(issuer).find(|list| list.is_complete() && list.is_signed_by(key, algorithms));
        match list {
            None => Err(CertificateError::UnknownRevocationStatus),
            Some(list) if list.revokes(serial) => Err(CertificateError::Revoked),
            Some(list) if now.as_secs() >= u64::try_from(list.expires).unwrap_or(0) => {
                Err(CertificateError::ExpiredRevocationList)
            }
            Some(_) => Ok(()),
        }
    }

    fn of_issuer(&self, name: &[u8]) -> impl Iterator<Item = &Arc<List>> {
        self.0.iter().filter(move |list| list.issuer == name)
    }
}

impl List {
    fn new(der: CertificateRevocationListDer<'static>) -> Option<Self> {
        OwnedCertRevocationList::from_der(&der).ok()?;
        let (_, list) = CertificateRevocationList::from_der(&der).ok()?;
        let number = list.crl_number().map(|number| number.to_bytes_be()).map(|bytes| (bytes.len(), bytes));
        let (issued, expires) = ((list.last_update().timestamp(), number), list.next_update()?.timestamp());
        let issuer = list.issuer().as_raw().to_vec();
        Some(Self { der, issuer, issued, expires })
    }

    fn borrowed(&self) -> Option<CertRevocationList<'_>> {
        BorrowedCertRevocationList::from_der(&self.der).ok().map(Into::into)
    }

    fn revokes(&self, serial: &[u8]) -> bool {
        self.borrowed().is_none_or(|list| !matches!(list.find_serial(serial), Ok(None)))
    }

    /// Returns whether the list is for all certificates of its issuer, and not for those of one distribution point.
    fn is_complete(&self) -> bool {
        self.borrowed().is_some_and(|list| list.issuing_distribution_point().is_none())
    }

    fn is_signed_by(
        &self,
        key: &SubjectPublicKeyInfoDer<'_>,
        algorithms: &WebPkiSupportedAlgorithms,
    ) -> bool {
        CertificateRevocationList::from_der(&self.der).is_ok_and(|(_, list)| {
            is_signed_by(key, list.tbs_cert_list.as_ref(), &list.signature_value.data, algorithms)
        })
    }
}
