//! Reads the private key of a certificate, and finds that certificate in its chain.

use postern_common::{SUPPORTED_KEYS, unsupported_key};
use rustls::crypto::aws_lc_rs::sign::any_supported_type;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::SigningKey;
use x509_parser::prelude::{FromDer, X509Certificate};
use x509_parser::public_key::PublicKey;

/// Reads a private key, and moves its certificate to the front of `chain`. Returns whether the key is RSA. Fails with what is wrong
/// with the Secret.
pub(super) fn arrange(chain: &mut [CertificateDer<'_>], pem: &str) -> Result<bool, String> {
    let Ok(der) = PrivateKeyDer::from_pem_slice(pem.as_bytes()) else {
        return Err(if pem.contains("ENCRYPTED") {
            "holds an encrypted private key in tls.key: decrypt it with `openssl pkey -in tls.key`".into()
        } else {
            "holds no PEM private key in tls.key".into()
        });
    };
    let certificates = chain.iter().map(|der| X509Certificate::from_der(der).ok().map(|(_, x509)| x509));
    let certificates = Vec::from_iter(certificates.map_while(|it| it));
    if certificates.is_empty() {
        return Err("holds no usable certificate in tls.crt: it is malformed".into());
    }
    let key = any_supported_type(&der).map_err(|_| {
        let malformed =
            || format!("holds a malformed or unsupported private key in tls.key: use {SUPPORTED_KEYS}");
        why_unsupported(&certificates).unwrap_or_else(malformed)
    })?;
    let leaf = position(&certificates, key.as_ref())?;
    // Some exports begin with the root, but clients expect each certificate before its issuer.
    chain[..=leaf].reverse();
    Ok(key.algorithm() == rustls::SignatureAlgorithm::RSA)
}

/// Describes the key of the likely leaf if it cannot be served. The crypto provider does not say why it refuses a private key.
fn why_unsupported(chain: &[X509Certificate<'_>]) -> Option<String> {
    let key = chain.iter().find(|it| !it.is_ca()).or(chain.first())?.public_key();
    // RFC 5480 section 2.2. Few clients read such a point.
    let is_compressed =
        matches!(key.parsed(), Ok(PublicKey::EC(point)) if matches!(point.data(), [2 | 3, ..]));
    let key = unsupported_key(key).or_else(|| is_compressed.then(|| "a compressed EC point".into()))?;
    Some(format!("holds a certificate with {key}, which is not supported: use {SUPPORTED_KEYS}"))
}

/// Returns the index of the certificate of a key. rustls would compare them too, but refuses certificates of X.509 version 1, which
/// are for clients to judge.
fn position(chain: &[X509Certificate<'_>], key: &dyn SigningKey) -> Result<usize, String> {
    let public = key.public_key();
    let found =
        chain.iter().position(|x509| public.as_ref().is_none_or(|it| it.as_ref() == x509.public_key().raw));
    match found {
        // The key of a CA further up is more likely a mix-up than a wish to serve the CA's certificate.
        Some(index) if index > 0 && chain[index].is_ca() => Err(format!(
            "holds the private key of certificate {} in tls.crt, which is marked as a CA: put the key of the first one into \
             tls.key, or move that certificate to the front",
            index + 1
        )),
        Some(index) => Ok(index),
        None => Err(why_unsupported(chain).unwrap_or_else(|| {
            "holds a private key that does not match the certificate: put the key for tls.crt into tls.key".into()
        })),
    }
}
