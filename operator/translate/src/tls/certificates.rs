//! Resolves a reference to a Secret into a certificate chain and its private key.

use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use jiff::Timestamp;
use postern_api::types::{GatewaySpec, ListenerTls, Secret, SecretObjectReference};
use postern_config::{Certificate, CertificateKey, Hostname, ObjectKey, PrivateKey, SELF_SIGNED};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use x509_parser::prelude::{FromDer, GeneralName, X509Certificate};

use super::authorities::{AUTHORITY_ENTRY, MAX_AUTHORITY_ENTRY};
use super::keys;
use super::revocation::{MAX_REVOCATION_ENTRY, REVOCATION_ENTRY};
use crate::inputs::Inputs;
use crate::inputs::grants::Referrer;
use crate::kinds::Kind;
use crate::refusal::{Reason, Refusal};

/// The entries of a Secret that hold a certificate, its key, the authorities to trust, and their revocation lists.
pub const CERTIFICATE_ENTRIES: [&str; 4] = ["tls.crt", "tls.key", "ca.crt", "ca.crl"];
/// The longest `tls.crt` or `tls.key`, in bytes: a chain has a few thousand.
const MAX_CERTIFICATE_ENTRY: usize = 64 * 1024;
/// The most names of a certificate that are compared with those of other listeners.
const MAX_NAMES: usize = 100;

/// Returns the most bytes that are read of an entry in [`CERTIFICATE_ENTRIES`].
pub fn max_entry(name: &str) -> usize {
    match name {
        AUTHORITY_ENTRY => MAX_AUTHORITY_ENTRY,
        REVOCATION_ENTRY => MAX_REVOCATION_ENTRY,
        _ => MAX_CERTIFICATE_ENTRY,
    }
}

/// A certificate with its key.
#[derive(Clone, Debug, Eq, PartialEq)]
pub(crate) struct Pair {
    /// Chain and key.
    pub(crate) certificate: Arc<Certificate>,
    /// When the certificate expires. Translation has no clock, so it only reports the time. An expired certificate is still
    /// served, and clients decide whether to accept it.
    pub(crate) until: Timestamp,
    /// Whether the key is RSA, which decides the cipher suites of TLS 1.2 that it works with.
    pub(crate) is_rsa: bool,
    /// The DNS names among its subject alternative names, in lower case.
    pub(crate) names: Arc<[String]>,
    /// The DNS names beyond [`MAX_NAMES`], or the common name if the certificate has no DNS name.
    other_names: Arc<[String]>,
}

impl Pair {
    /// Returns whether the certificate is for a host in lower case. A wildcard stands for one label, which may be `*`.
    pub(crate) fn is_for(&self, host: &str) -> bool {
        let domain = host.find('.').map(|dot| &host[dot..]);
        let mut names = self.names.iter().chain(self.other_names.iter());
        names.any(|name| name == host || (domain.is_some() && name.strip_prefix('*') == domain))
    }

    /// Returns whether the certificate is known to match no host of a listener. A placeholder certificate is never a mismatch.
    pub(crate) fn misses(&self, hostname: &Hostname) -> bool {
        let mut names = self.names.iter().chain(self.other_names.iter());
        !self.is_for(&hostname.to_string())
            && names.all(|name| !name.ends_with(".invalid") && !hostname.matches(name))
    }
}

/// The certificates of one listener.
#[derive(Default)]
pub(crate) struct Certificates {
    /// The certificates that could be resolved, in the order of the references.
    pub(crate) found: Vec<(CertificateKey, Pair)>,
    /// The error of the first certificate that could not be resolved.
    pub(crate) refusal: Option<Refusal>,
}

/// Follows the certificateRefs of a listener that terminates TLS. `from` is the Gateway or ListenerSet of the listener.
pub(crate) fn resolve(inputs: &Inputs<'_>, from: Referrer<'_>, tls: Option<&ListenerTls>) -> Certificates {
    let references = tls.map(|tls| tls.certificate_refs.as_slice()).unwrap_or_default();
    let mut certificates = Certificates::default();
    if references.is_empty() {
        let message = "protocol HTTPS needs a certificate: name a Secret in `tls.certificateRefs`";
        certificates.refusal = Some(Reason::InvalidCertificateRef.because(message));
    }
    for reference in references {
        match follow(inputs, from, reference) {
            Ok(found) => certificates.found.push(found),
            Err(refusal) => {
                certificates.refusal.get_or_insert(refusal);
            }
        }
    }
    certificates
}

/// Returns the certificate that the data planes of a Gateway make for themselves.
pub(crate) fn self_signed(gateway: &ObjectKey) -> (CertificateKey, Pair) {
    let pair = Pair {
        certificate: Arc::new(Certificate::self_signed()),
        until: Timestamp::MAX,
        is_rsa: false,
        names: Arc::default(),
        other_names: Arc::default(),
    };
    (ObjectKey::new(gateway.namespace.as_str(), SELF_SIGNED), pair)
}

/// Follows the reference of a Gateway to the certificate that it presents to backends.
pub(crate) fn of_client(
    inputs: &Inputs<'_>,
    gateway: &ObjectKey,
    spec: &GatewaySpec,
) -> Result<Option<(CertificateKey, Pair)>, Refusal> {
    let backend = spec.tls.as_ref().and_then(|tls| tls.backend.as_ref());
    let Some(reference) = backend.and_then(|backend| backend.client_certificate_ref.as_ref()) else {
        return Ok(None);
    };
    let from = Referrer { kind: Kind::Gateway, namespace: &gateway.namespace };
    for_backends(inputs, from, reference).map(Some)
}

/// Follows a reference to a certificate that is presented to backends.
pub(crate) fn for_backends(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    reference: &SecretObjectReference,
) -> Result<(CertificateKey, Pair), Refusal> {
    follow(inputs, from, reference).map_err(|refusal| match refusal.reason {
        Reason::InvalidCertificateRef => {
            Refusal { reason: Reason::InvalidClientCertificateRef, message: refusal.message }
        }
        _ => refusal,
    })
}

fn follow(
    inputs: &Inputs<'_>,
    from: Referrer<'_>,
    reference: &SecretObjectReference,
) -> Result<(CertificateKey, Pair), Refusal> {
    if !Kind::Secret.is_named(&reference.group, &reference.kind) {
        let SecretObjectReference { group, kind, name, .. } = reference;
        let group = if group.is_empty() { String::new() } else { format!(" of group `{group}`") };
        return Err(refuse(format!(
            "the certificate reference names {kind} `{name}`{group}: refer to a Secret, and leave out `group`"
        )));
    }
    let namespace = reference.namespace.as_deref().unwrap_or(from.namespace);
    let key = ObjectKey::new(namespace, &*reference.name);
    inputs.permit(from, Kind::Secret, &key)?;
    of_secret(inputs, key)
}

/// Returns the certificate in a Secret, to which the referrer is known to have access.
pub(crate) fn of_secret(inputs: &Inputs<'_>, key: ObjectKey) -> Result<(CertificateKey, Pair), Refusal> {
    match inputs.parsed::<Secret, _>(&key, parse).as_deref() {
        Some(Ok(pair)) => Ok((key, pair.clone())),
        Some(Err(problem)) => Err(refuse(format!("Secret `{key}` {problem}"))),
        None => Err(refuse(format!("Secret `{key}` {}", inputs.why_no_secret(&key)))),
    }
}

fn refuse(message: String) -> Refusal {
    Reason::InvalidCertificateRef.because(message)
}

/// Returns why a Secret has no usable certificate and key, as a phrase that follows "Secret NAME".
pub fn certificate_problem(secret: &Secret) -> Option<String> {
    parse(secret).err()
}

/// Returns the chain of a usable Secret in PEM, as clients get it: beginning with the certificate of its key.
pub fn served_chain(secret: &Secret) -> Option<String> {
    parse(secret).ok().map(|pair| pair.certificate.chain.clone())
}

/// Removes byte order marks, behind which the parser of PEM would silently skip a section. Joined files have several.
pub(super) fn without_marks(pem: &str) -> String {
    pem.replace('\u{feff}', "")
}

/// Parses the certificate in a Secret. Fails with what is wrong with the Secret.
fn parse(secret: &Secret) -> Result<Pair, String> {
    match secret.type_.as_deref() {
        None | Some("kubernetes.io/tls" | "Opaque") => {}
        Some(other) => return Err(format!("is of type `{other}`: use kubernetes.io/tls")),
    }
    let (chain, key) = (entry(secret, "tls.crt")?, entry(secret, "tls.key")?);
    let mut certificates: Vec<CertificateDer<'static>> = CertificateDer::pem_slice_iter(chain.as_bytes())
        .collect::<Result<_, _>>()
        .map_err(|e| format!("holds no PEM certificates in tls.crt: {e}"))?;
    if certificates.is_empty() {
        return Err("holds no PEM certificate in tls.crt".into());
    }
    let is_rsa = keys::arrange(&mut certificates, &key)?;
    let chain = to_pem(&certificates);
    let (_, x509) = X509Certificate::from_der(&certificates[0]).map_err(|error| error.to_string())?;
    // An expiry beyond the range of `Timestamp` counts as never.
    let until = Timestamp::from_second(x509.validity().not_after.timestamp()).unwrap_or(Timestamp::MAX);
    let alternatives = x509.subject_alternative_name().ok().flatten();
    let mut all =
        alternatives.iter().flat_map(|names| &names.value.general_names).filter_map(|name| match name {
            GeneralName::DNSName(name) => Some(name.to_ascii_lowercase()),
            _ => None,
        });
    let names: Arc<[String]> = all.by_ref().take(MAX_NAMES).collect();
    let common = x509.subject().iter_common_name().filter(|_| names.is_empty());
    let other_names =
        all.chain(common.filter_map(|name| Some(name.as_str().ok()?.to_ascii_lowercase()))).collect();
    Ok(Pair {
        certificate: Arc::new(Certificate { chain, key: PrivateKey::new(key) }),
        until,
        is_rsa,
        names,
        other_names,
    })
}

/// Writes certificates in PEM (RFC 7468 section 5). Data planes treat them as public, so they get this in place of the original
/// text, which may hold a private key as well.
pub(crate) fn to_pem(certificates: &[CertificateDer<'_>]) -> String {
    pem_of("CERTIFICATE", certificates.iter().map(|certificate| certificate.as_ref()))
}

/// Writes sections of PEM with this label.
pub(super) fn pem_of<'a>(label: &str, sections: impl Iterator<Item = &'a [u8]>) -> String {
    /// 48 bytes make a line of 64 characters in base64.
    const BYTES_PER_LINE: usize = 48;
    let mut pem = String::new();
    for section in sections {
        pem.extend(["-----BEGIN ", label, "-----\n"]);
        for line in section.chunks(BYTES_PER_LINE) {
            STANDARD.encode_string(line, &mut pem);
            pem.push('\n');
        }
        pem.extend(["-----END ", label, "-----\n"]);
    }
    pem.shrink_to_fit();
    pem
}

/// Returns an entry of a Secret. Files may have it in `stringData`, which the API server would have folded into `data`.
pub fn raw_entry<'s>(secret: &'s Secret, name: &str) -> Option<&'s [u8]> {
    let text = secret.string_data.as_ref().and_then(|data| data.get(name)).map(String::as_bytes);
    text.or_else(|| secret.data.as_ref()?.get(name).map(|bytes| bytes.0.as_slice()))
}

/// Returns an entry of a Secret as text. Fails if it is missing, too large or not UTF-8.
pub(crate) fn entry(secret: &Secret, name: &str) -> Result<String, String> {
    let bytes = raw_entry(secret, name).ok_or_else(|| format!("has no entry {name}: add it"))?;
    if bytes.len() > max_entry(name) {
        let max = max_entry(name) / 1024;
        return Err(format!("holds more than {max} KiB in {name}: remove the entries that are not needed"));
    }
    match str::from_utf8(bytes) {
        Ok(text) if postern_api::manifest::is_like_path(text) => {
            Err(format!("holds a path in {name}, and paths are not read: put the content of the file there"))
        }
        Ok(text) => Ok(without_marks(text)),
        Err(_) => Err(format!("holds no PEM in {name}")),
    }
}
