//! Reads the private key of a certificate, and finds that certificate in its chain.

use postern_common::{SUPPORTED_KEYS, unsupported_key};
use rustls::crypto::aws_lc_rs::sign::any_supported_type;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::SigningKey;
use x509_parser::prelude::{FromDer, X509Certificate};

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
    let key = any_supported_type(&der).map_err(|_| why_unusable(chain))?;
    let leaf = position(chain, key.as_ref())?;
    // Some exports begin with the root, but clients expect each certificate before its issuer.
    chain[..=leaf].reverse();
    Ok(key.algorithm() == rustls::SignatureAlgorithm::RSA)
}

/// The crypto provider does not say what it has refused, but the certificate has the same kind of key.
fn why_unusable(chain: &[CertificateDer<'_>]) -> String {
    let leaf = chain.first().and_then(|der| X509Certificate::from_der(der).ok());
    match leaf.and_then(|(_, leaf)| unsupported_key(leaf.public_key())) {
        Some(key) => format!("holds a certificate with {key}, which is not supported: use {SUPPORTED_KEYS}"),
        None => format!("holds a malformed or unsupported private key in tls.key: use {SUPPORTED_KEYS}"),
    }
}

/// Returns the index of the certificate of a key. rustls would compare them too, but refuses certificates of X.509 version 1, which
/// are for clients to judge.
fn position(chain: &[CertificateDer<'_>], key: &dyn SigningKey) -> Result<usize, String> {
    let public = key.public_key();
    for (index, der) in chain.iter().enumerate() {
        let Ok((_, x509)) = X509Certificate::from_der(der) else {
            return Err("holds no usable certificate in tls.crt: it is malformed".into());
        };
        // The key of a CA further up is a mix-up, and no reason to serve the CA's certificate.
        if (index == 0 || !x509.is_ca())
            && public.as_ref().is_none_or(|it| it.as_ref() == x509.public_key().raw)
        {
            return Ok(index);
        }
    }
    Err("holds a private key that does not match the certificate: put the key for tls.crt into tls.key"
        .into())
}
