//! Resolves references to CA certificates in ConfigMaps, ClusterTrustBundles and Secrets.

use std::sync::Arc;

use postern_api::types::{AuthorityReference, ClusterTrustBundle, ConfigMap, Secret};
use postern_common::{SUPPORTED_KEYS, unsupported_key};
use postern_config::{Authority, AuthorityKey, ObjectKey};
use rustls::RootCertStore;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use x509_parser::prelude::{FromDer, X509Certificate};

use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal};
use crate::snapshot::Absence;
use crate::tls::certificates::{entry, raw_entry, to_pem, without_marks};
use crate::tls::revocation::{self, REVOCATION_ENTRY};

/// The entry of a ConfigMap that holds the certificates.
pub const AUTHORITY_ENTRY: &str = "ca.crt";
/// The longest `ca.crt`, in bytes: all CAs that browsers trust have about 220 KiB.
pub const MAX_AUTHORITY_ENTRY: usize = 256 * 1024;
/// The longest `spec.trustBundle` of a ClusterTrustBundle that the API server takes, in bytes.
const MAX_TRUST_BUNDLE: usize = 1024 * 1024;

/// A CA, with its name in configurations.
pub(crate) type Found = (AuthorityKey, Arc<Authority>);

/// The CAs that a list of references resolves to.
#[derive(Debug, Default)]
pub(crate) struct Authorities {
    /// The usable CAs, in the order of the references.
    pub(crate) found: Vec<Found>,
    /// Why some CAs cannot be used. It has the messages of all errors, and the reason of the first.
    pub(crate) refusal: Option<Refusal>,
    /// The revocation lists that are stored with the usable CAs, or why they cannot be read.
    lists: Vec<Result<Found, String>>,
}

/// The CA certificates of one object.
#[derive(Debug)]
pub(crate) struct Bundle {
    pub(crate) authority: Arc<Authority>,
    /// Why no certificate can verify anything, as a phrase that follows the object's name.
    useless: Option<String>,
}

impl Bundle {
    /// A useless bundle shows in the status but stays in use, since its listener may also let clients in without a certificate.
    fn resolved(
        &self,
        name: AuthorityKey,
        object: &str,
        lists: Option<Result<Found, String>>,
    ) -> Authorities {
        Authorities {
            found: vec![(name, self.authority.clone())],
            refusal: self
                .useless
                .as_ref()
                .map(|why| Reason::InvalidCACertificateRef.because(format!("{object} {why}"))),
            lists: Vec::from_iter(lists),
        }
    }
}

impl Authorities {
    /// Returns the names of the usable CAs.
    pub(crate) fn keys(&self) -> Vec<AuthorityKey> {
        self.found.iter().map(|(key, _)| key.clone()).collect()
    }

    /// Returns the revocation lists of the CAs. Fails if there are none, or if any cannot be read.
    pub(crate) fn revocation_lists(&self) -> Result<Vec<Found>, Refusal> {
        let lists = match self.lists.is_empty() {
            true => Err(format!(
                "no ConfigMap in `caCertificateRefs` has the entry {REVOCATION_ENTRY}: add the revocation lists in PEM format"
            )),
            false => self.lists.iter().cloned().collect(),
        };
        lists.map_err(|problem| Reason::InvalidCACertificateRef.because(problem))
    }

    /// Returns whether any CA has revocation lists, readable or not.
    pub(crate) fn has_revocation_lists(&self) -> bool {
        !self.lists.is_empty()
    }

    /// Fails if no CA is usable. The error is for the condition Accepted, while ResolvedRefs gets the error of the reference.
    pub(crate) fn require_one(&self) -> Result<(), Refusal> {
        if !self.found.is_empty() {
            return Ok(());
        }
        let why = self.refusal.as_ref().map_or("`caCertificateRefs` is empty", |refusal| &refusal.message);
        Err(Reason::NoValidCACertificate.because(format!("there is no usable CA certificate: {why}")))
    }
}

/// Follows caCertificateRefs. `other_kind` is the reason to refuse a kind that holds no authorities, or that the cluster does not have.
pub(crate) fn resolve(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    references: &[AuthorityReference],
    other_kind: Reason,
) -> Authorities {
    let mut authorities = Authorities::default();
    let mut refusals: Vec<Refusal> = Vec::new();
    for reference in references {
        match follow(inputs, from, reference, other_kind) {
            Ok(Authorities { found, refusal, lists }) => {
                authorities.found.extend(found);
                authorities.lists.extend(lists);
                refusals.extend(refusal);
            }
            Err(refusal) => refusals.push(refusal),
        }
    }
    authorities.refusal = refusals.first().map(|first| {
        let all: Vec<&str> = refusals.iter().map(|refusal| refusal.message.as_str()).collect();
        first.reason.because(all.join("; "))
    });
    authorities
}

/// Returns the name in configurations of the CAs in a Secret.
pub(crate) fn key_of_secret(secret: &ObjectKey) -> AuthorityKey {
    format!("{}/{secret}", Kind::Secret)
}

/// Follows a reference to a Secret with `ca.crt`, and with `ca.crl` if it has one or `needs_lists`.
pub(crate) fn of_secret(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    key: &ObjectKey,
    needs_lists: bool,
) -> Authorities {
    let refused = |refusal| Authorities { refusal: Some(refusal), ..Authorities::default() };
    if let Err(refusal) = inputs.permit(from, Kind::Secret, key) {
        return refused(refusal);
    }
    let parsed = inputs.parsed::<Secret, _>(key, |secret| {
        let authority =
            entry(secret, AUTHORITY_ENTRY).and_then(|pem| parse(&pem, AUTHORITY_ENTRY, MAX_AUTHORITY_ENTRY));
        let lists = entry(secret, REVOCATION_ENTRY).and_then(|pem| revocation::parse(&pem));
        authority.map(|authority| (authority, raw_entry(secret, REVOCATION_ENTRY).is_some(), lists))
    });
    let about = |problem: &str| format!("Secret `{key}` {problem}");
    let problem = match parsed.as_deref() {
        Some(Ok((bundle, has_lists, lists))) => {
            let name = key_of_secret(key);
            let lists = (*has_lists || needs_lists).then(|| match lists {
                Ok(lists) => Ok((format!("{name}/{REVOCATION_ENTRY}"), lists.clone())),
                Err(problem) => Err(about(problem)),
            });
            return bundle.resolved(name, &format!("Secret `{key}`"), lists);
        }
        Some(Err(problem)) => about(problem),
        None => about(&inputs.why_no_secret(key)),
    };
    refused(Reason::InvalidCACertificateRef.because(problem))
}

fn follow(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    reference: &AuthorityReference,
    other_kind: Reason,
) -> Result<Authorities, Refusal> {
    let AuthorityReference { group, kind, name, namespace } = reference;
    if Kind::ClusterTrustBundle.is_named(group, kind) {
        return trust_bundle(inputs, reference, other_kind);
    }
    let key = ObjectKey::new(namespace.as_deref().unwrap_or(from.namespace), name.as_str());
    if Kind::Secret.is_named(group, kind) && from.kind == Kind::BackendTlsPolicy {
        return Ok(Authorities { lists: Vec::new(), ..of_secret(inputs, from, &key, false) });
    }
    if !Kind::ConfigMap.is_named(group, kind) {
        let group = if group.is_empty() { String::new() } else { format!(" of group `{group}`") };
        return Err(other_kind.because(format!(
            "{kind} `{name}`{group} cannot hold CA certificates: use a core ConfigMap or a ClusterTrustBundle"
        )));
    }
    inputs.permit(from, Kind::ConfigMap, &key)?;
    let parsed = inputs.parsed::<ConfigMap, _>(&key, |map| {
        let entry = |name: &str| map.data.as_ref()?.get(name).map(String::as_str);
        let authority =
            parse(entry(AUTHORITY_ENTRY).unwrap_or_default(), AUTHORITY_ENTRY, MAX_AUTHORITY_ENTRY);
        authority.map(|authority| (authority, entry(REVOCATION_ENTRY).map(revocation::parse)))
    });
    let problem = match parsed.as_deref() {
        Some(Ok((bundle, lists))) => {
            let name = format!("{}/{key}", Kind::ConfigMap);
            let lists = lists.as_ref().map(|lists| match lists {
                Ok(lists) => Ok((format!("{name}/{REVOCATION_ENTRY}"), lists.clone())),
                Err(problem) => Err(format!("ConfigMap `{key}` {problem}")),
            });
            return Ok(bundle.resolved(name, &format!("ConfigMap `{key}`"), lists));
        }
        Some(Err(problem)) => problem,
        None => &inputs.why_missing::<ConfigMap>(&key, "does not exist: create it"),
    };
    Err(Reason::InvalidCACertificateRef.because(format!("ConfigMap `{key}` {problem}")))
}

/// Follows a reference to a ClusterTrustBundle. It is in no namespace, and everybody may read it: no ReferenceGrant is needed
/// (GEP-5075).
fn trust_bundle(
    inputs: &Inputs<'_>,
    AuthorityReference { name, namespace, .. }: &AuthorityReference,
    other_kind: Reason,
) -> Result<Authorities, Refusal> {
    const KIND: Kind = Kind::ClusterTrustBundle;
    let absence = inputs.absent_kinds.get(&KIND);
    if absence == Some(&Absence::NotInstalled) {
        return Err(other_kind.because(format!(
            "{KIND} `{name}` cannot be read, because this kind is not enabled in the cluster: enable it, or use a core ConfigMap"
        )));
    }
    let refuse =
        |problem: &str| Err(Reason::InvalidCACertificateRef.because(format!("{KIND} `{name}` {problem}")));
    if namespace.is_some() {
        return refuse("is cluster-scoped: remove `namespace` from the reference");
    }
    let key = ObjectKey::new("", name.as_str());
    let parsed = inputs.parsed::<ClusterTrustBundle, _>(&key, |bundle| {
        parse(&bundle.spec.trust_bundle, "spec.trustBundle", MAX_TRUST_BUNDLE)
    });
    match (parsed.as_deref(), absence) {
        (Some(Ok(bundle)), _) => {
            Ok(bundle.resolved(format!("{KIND}/{name}"), &format!("{KIND} `{name}`"), None))
        }
        (Some(Err(problem)), _) => refuse(problem),
        (None, Some(absence)) => refuse(absence.why()),
        (None, None) => refuse(&inputs.why_missing::<ClusterTrustBundle>(&key, "does not exist: create it")),
    }
}

/// Parses CA certificates. Fails with what is wrong with the object that holds them in `field`.
pub(crate) fn parse(pem: &str, field: &str, max: usize) -> Result<Bundle, String> {
    if pem.len() > max {
        return Err(format!(
            "holds more than {} KiB in {field}: remove the entries that are not needed",
            max / 1024
        ));
    }
    let pem = without_marks(pem);
    let certificates: Vec<CertificateDer<'static>> = CertificateDer::pem_slice_iter(pem.as_bytes())
        .collect::<Result<_, _>>()
        .map_err(|error| match error {
            rustls::pki_types::pem::Error::Base64Decode(_) => {
                format!("holds malformed PEM in {field}: a certificate is not valid base64")
            }
            error => format!("holds malformed PEM in {field}: {error}"),
        })?;
    let authority = Authority { certificates: to_pem(&certificates), ..Authority::default() };
    let useless = why_useless(&certificates, field);
    let (usable, _) = RootCertStore::empty().add_parsable_certificates(certificates);
    if usable == 0 {
        return Err(format!("has no certificate in {field}: add the CA certificate in PEM format"));
    }
    Ok(Bundle { authority: Arc::new(authority), useless })
}

/// Returns a phrase about the first certificate if no key of any is supported. Bundles may have such roots beside usable ones.
fn why_useless(certificates: &[CertificateDer<'_>], field: &str) -> Option<String> {
    let mut problems = certificates.iter().map(|der| {
        let (_, x509) = X509Certificate::from_der(der).ok()?;
        let key = unsupported_key(x509.public_key())?;
        let name = x509.subject().to_string();
        Some(format!(
            "can verify nothing, because {name:?} in {field} has {key}: use a CA with {SUPPORTED_KEYS}"
        ))
    });
    let first = problems.next()??;
    problems.all(|it| it.is_some()).then_some(first)
}
