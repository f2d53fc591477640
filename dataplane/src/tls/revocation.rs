//! Revocation lists for the certificates of clients.
//!
//! webpki only builds the chains. It would take the first list with the name of an issuer, whichever key has signed that, and
//! verify its signature again in each handshake.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::iter::once;
use std::sync::{Arc, Mutex};

use postern_common::lock;
use postern_config::Authority;
use rustls::crypto::WebPkiSupportedAlgorithms;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateRevocationListDer, SubjectPublicKeyInfoDer, UnixTime};
use rustls::{CertRevocationListError, CertificateError, Error};
use webpki::{CertRevocationList, OwnedCertRevocationList, VerifiedPath};
use x509_parser::extensions::{DistributionPointName, GeneralName, ParsedExtension};
use x509_parser::oid_registry::OID_X509_EXT_CRL_DISTRIBUTION_POINTS;
use x509_parser::prelude::{CertificateRevocationList, FromDer, X509Certificate};

use super::leaf::{Leaf, is_signed_by};
use super::trust::Trust;

/// Revocation lists, the newest first.
#[derive(Debug, Default)]
pub(super) struct RevocationLists(Vec<Arc<List>>);

#[derive(Debug)]
struct List {
    entries: CertRevocationList<'static>,
    /// The name of its issuer, in DER.
    issuer: Vec<u8>,
    /// The identifier of the key that it claims to be signed with.
    key_id: Option<Vec<u8>>,
    /// `None` if it is for all certificates of its issuer.
    scope: Option<Scope>,
    /// When it was issued, in seconds since 1970, and its number with the length of that in front. Greater is newer.
    issued: (i64, Option<(usize, Vec<u8>)>),
    /// When it expires, in seconds since 1970.
    expires: i64,
    signed: Vec<u8>,
    signature: Vec<u8>,
    /// Whether the signature is that of a key, for the keys that it was verified with.
    signers: Mutex<HashMap<Vec<u8>, bool>>,
}

/// The certificates that a list is for (RFC 5280 section 5.2.5). The default is none.
#[derive(Debug, Default)]
struct Scope {
    has_leaves: bool,
    has_authorities: bool,
    /// The URIs of its distribution point.
    uris: Vec<String>,
}

/// For how many keys a list caches its verification. Only trusted CAs with the name of its issuer get that far.
const CACHED_SIGNERS: usize = 64;

impl RevocationLists {
    /// Loads the lists of an authority. Returns `None` if it has none, or if any of them cannot be used.
    pub(super) fn load(authority: &Authority) -> Option<Self> {
        let lists = CertificateRevocationListDer::pem_slice_iter(authority.revocation_lists.as_bytes());
        let lists: Vec<_> = lists.map(|der| List::new(&der.ok()?).map(Arc::new)).collect::<Option<_>>()?;
        (!lists.is_empty()).then_some(Self(lists))
    }

    /// Returns the lists of several authorities, in the order in which they count.
    pub(super) fn join<'a>(all: impl Iterator<Item = &'a Self>) -> Self {
        let mut lists: Vec<_> = all.flat_map(|it| &it.0).cloned().collect();
        lists.sort_by_key(|list| Reverse(list.issued.clone()));
        Self(lists)
    }

    /// Returns whether no lists are configured.
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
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
            self.0.iter().any(|list| list.issuer == x509.issuer().as_raw() && list.revokes(x509.raw_serial()))
        });
        while let Some((_, issuer)) = revoked.pop() {
            revoked.extend(kept.extract_if(.., |(_, it)| it.issuer().as_raw() == issuer.subject().as_raw()));
        }
        Arc::new(Trust::new(kept.into_iter().map(|(der, _)| der.clone())))
    }

    /// Checks each certificate of a chain below its trusted CA, as nginx does. Fails unless the newest list of each issuer is current
    /// and does not name the certificate.
    pub(super) fn check_path(
        &self,
        path: &VerifiedPath<'_>,
        now: UnixTime,
        algorithms: &WebPkiSupportedAlgorithms,
    ) -> Result<(), Error> {
        let mut key = webpki::spki_for_anchor(path.anchor());
        let intermediates = path.intermediate_certificates().rev().map(|authority| (authority.der(), false));
        for (der, is_leaf) in intermediates.chain(once((path.end_entity().der(), true))) {
            let (_, x509) = X509Certificate::from_der(&der).map_err(|_| CertificateError::BadEncoding)?;
            let covers = |scope: &Scope| scope.covers(&x509, is_leaf);
            self.check_serial(x509.issuer().as_raw(), x509.raw_serial(), &key, covers, now, algorithms)?;
            if !is_leaf
                && !x509.key_usage().is_ok_and(|usage| usage.is_none_or(|usage| usage.value.crl_sign()))
            {
                return Err(CertRevocationListError::IssuerInvalidForCrl.into());
            }
            key = x509.public_key().raw.to_vec().into();
        }
        Ok(())
    }

    /// Checks a certificate that a trusted CA with this key has issued directly. Only lists for all certificates of that CA count.
    /// Passes if no lists are configured.
    pub(super) fn check(
        &self,
        leaf: &Leaf<'_>,
        key: &SubjectPublicKeyInfoDer<'_>,
        now: UnixTime,
        algorithms: &WebPkiSupportedAlgorithms,
    ) -> Result<(), Error> {
        if self.is_empty() {
            return Ok(());
        }
        let (issuer, serial) = leaf.issuer_and_serial();
        self.check_serial(issuer, serial, key, |_| false, now, algorithms)
    }

    /// Checks a serial number against the newest list of the CA with this name and key. Fails if there is none, or if a newer one
    /// may be of the same key but cannot be verified. Also fails if the newest list of another key with this name revokes it.
    fn check_serial(
        &self,
        name: &[u8],
        serial: &[u8],
        key: &SubjectPublicKeyInfoDer<'_>,
        covers: impl Fn(&Scope) -> bool,
        now: UnixTime,
        algorithms: &WebPkiSupportedAlgorithms,
    ) -> Result<(), Error> {
        let lists: Vec<_> = self
            .0
            .iter()
            .filter(|list| list.issuer == name && list.scope.as_ref().is_none_or(&covers))
            .collect();
        if lists.is_empty() {
            return Err(CertificateError::UnknownRevocationStatus.into());
        }
        let own = lists
            .iter()
            .position(|list| list.is_signed_by(key, algorithms))
            .filter(|&own| lists[..own].iter().all(|newer| newer.names_other_key_than(lists[own])))
            .ok_or(CertRevocationListError::BadSignature)?;
        // The other keys are not at hand to verify their lists, which can therefore only refuse.
        let is_revoked_by_other = lists.iter().enumerate().any(|(index, list)| {
            list.revokes(serial)
                && lists[..index].iter().all(|newer| newer.key_id != list.key_id)
                && !list.is_signed_by(key, algorithms)
        });
        if is_revoked_by_other {
            return Err(CertificateError::Revoked.into());
        }
        lists[own].check(serial, now)
    }
}

impl List {
    fn new(der: &[u8]) -> Option<Self> {
        let entries = CertRevocationList::from(OwnedCertRevocationList::from_der(der).ok()?);
        let (_, list) = CertificateRevocationList::from_der(der).ok()?;
        let number = list.crl_number().map(|number| number.to_bytes_be()).map(|bytes| (bytes.len(), bytes));
        // A scope that only webpki can read covers nothing.
        let mut scope = entries.issuing_distribution_point().map(|_| Scope::default());
        let mut key_id = None;
        for extension in list.extensions() {
            match extension.parsed_extension() {
                ParsedExtension::AuthorityKeyIdentifier(authority) => {
                    key_id = authority.key_identifier.as_ref().map(|id| id.0.to_vec());
                }
                ParsedExtension::IssuingDistributionPoint(point) => {
                    scope = Some(Scope {
                        has_leaves: !point.only_contains_ca_certs,
                        has_authorities: !point.only_contains_user_certs,
                        uris: uris(point.distribution_point.as_ref()),
                    });
                }
                _ => {}
            }
        }
        Some(Self {
            entries,
            issuer: list.issuer().as_raw().to_vec(),
            key_id,
            scope,
            issued: (list.last_update().timestamp(), number),
            expires: list.next_update()?.timestamp(),
            signed: list.tbs_cert_list.as_ref().to_vec(),
            signature: list.signature_value.data.to_vec(),
            signers: Mutex::default(),
        })
    }

    /// Returns whether both lists identify their keys, and these differ.
    fn names_other_key_than(&self, other: &Self) -> bool {
        self.key_id.is_some() && other.key_id.is_some() && self.key_id != other.key_id
    }

    fn revokes(&self, serial: &[u8]) -> bool {
        !matches!(self.entries.find_serial(serial), Ok(None))
    }

    /// Fails if the list names the serial number, or has expired.
    fn check(&self, serial: &[u8], now: UnixTime) -> Result<(), Error> {
        if self.revokes(serial) {
            return Err(CertificateError::Revoked.into());
        }
        if now.as_secs() >= u64::try_from(self.expires).unwrap_or(0) {
            return Err(CertificateError::ExpiredRevocationList.into());
        }
        Ok(())
    }

    /// Returns whether a key has signed the list. Only the first call for each key reads all of it.
    fn is_signed_by(
        &self,
        key: &SubjectPublicKeyInfoDer<'_>,
        algorithms: &WebPkiSupportedAlgorithms,
    ) -> bool {
        if let Some(is_signer) = lock(&self.signers).get(&key[..]) {
            return *is_signer;
        }
        let is_signer = is_signed_by(key, &self.signed, &self.signature, algorithms);
        let mut signers = lock(&self.signers);
        if signers.len() == CACHED_SIGNERS {
            signers.clear();
        }
        signers.insert(key.to_vec(), is_signer);
        is_signer
    }
}

impl Scope {
    /// Returns whether a certificate is of the right kind, and names this distribution point if it names any.
    fn covers(&self, x509: &X509Certificate<'_>, is_leaf: bool) -> bool {
        let is_of_kind = if is_leaf { self.has_leaves } else { self.has_authorities };
        let points =
            x509.extensions().iter().find(|extension| extension.oid == OID_X509_EXT_CRL_DISTRIBUTION_POINTS);
        let is_named = match points.map(|extension| extension.parsed_extension()) {
            None => true,
            Some(ParsedExtension::CRLDistributionPoints(points)) => points
                .iter()
                .filter(|point| point.crl_issuer.is_none() && point.reasons.is_none())
                .flat_map(|point| uris(point.distribution_point.as_ref()))
                .any(|uri| self.uris.contains(&uri)),
            Some(_) => false,
        };
        is_of_kind && is_named
    }
}

fn uris(point: Option<&DistributionPointName<'_>>) -> Vec<String> {
    let Some(DistributionPointName::FullName(names)) = point else { return Vec::new() };
    let uri = |name: &GeneralName<'_>| match name {
        GeneralName::URI(uri) => Some((*uri).to_owned()),
        _ => None,
    };
    names.iter().filter_map(uri).collect()
}

#[cfg(test)]
mod tests {
    use rcgen::{
        CertificateParams, CertificateRevocationListParams, Issuer, KeyIdMethod, KeyPair, PublicKeyData as _,
        date_time_ymd,
    };

    use super::*;

    /// Returns an empty list, and the new key that has signed it.
    fn list_and_key() -> (List, SubjectPublicKeyInfoDer<'static>) {
        let pair = KeyPair::generate().expect("a key");
        let key = SubjectPublicKeyInfoDer::from(pair.subject_public_key_info());
        let params = CertificateRevocationListParams {
            this_update: date_time_ymd(2021, 1, 1),
            next_update: date_time_ymd(2049, 1, 1),
            crl_number: 1u64.into(),
            issuing_distribution_point: None,
            revoked_certs: Vec::new(),
            key_identifier_method: KeyIdMethod::Sha256,
        };
        let signed = params.signed_by(&Issuer::new(CertificateParams::default(), pair)).expect("a list");
        (List::new(signed.der()).expect("a valid list"), key)
    }

    #[test]
    fn newer_list_is_skipped_only_if_both_identify_their_keys() {
        let all = rustls::crypto::aws_lc_rs::default_provider().signature_verification_algorithms;
        for has_ids in [[true, true], [true, false], [false, true], [false, false]] {
            let [(newer, _), (older, key)] = has_ids.map(|has_id| {
                let (mut list, key) = list_and_key();
                list.key_id = list.key_id.filter(|_| has_id);
                (Arc::new(list), key)
            });
            let lists = RevocationLists(vec![newer, older]);
            let checked =
                lists.check_serial(&lists.0[0].issuer, &[1], &key, |_| false, UnixTime::now(), &all);
            assert_eq!(checked.is_ok(), has_ids == [true, true], "{has_ids:?}");
        }
    }

    #[test]
    fn signature_is_verified_once_for_each_key() {
        let (list, signer) = list_and_key();
        let keys = [list_and_key().1, signer];
        let all = rustls::crypto::aws_lc_rs::default_provider().signature_verification_algorithms;
        // Without algorithms, only the cache can know the signer.
        for algorithms in [all, WebPkiSupportedAlgorithms { all: &[], mapping: &[] }] {
            assert_eq!(keys.each_ref().map(|key| list.is_signed_by(key, &algorithms)), [false, true]);
        }
    }
}
