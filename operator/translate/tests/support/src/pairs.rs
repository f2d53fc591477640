//! Certificates for tests, made when they are asked for, so that no key lies in the repository.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use rcgen::{CertificateParams, CertificateRevocationListParams, Issuer, KeyIdMethod, KeyPair};
use serde_json::Value;

/// Chain and key by name.
static PAIRS: Mutex<BTreeMap<String, (String, String)>> = Mutex::new(BTreeMap::new());

/// Replaces `@certificate NAME`, `@key NAME` and `@both NAME` in the `stringData` of a Secret, the `data` of a ConfigMap or the `spec`
/// of a ClusterTrustBundle by a pair for that host; the same name is the same pair. `@crl NAME` is an empty revocation list.
pub fn fill(document: &mut Value) {
    let field = match document["kind"].as_str() {
        Some("ConfigMap") => "data",
        Some("ClusterTrustBundle") => "spec",
        _ => "stringData",
    };
    let Some(entries) = document.get_mut(field).and_then(Value::as_object_mut) else { return };
    for entry in entries.values_mut() {
        let text = entry.as_str().unwrap_or_default().to_owned();
        if let Some(name) = text.strip_prefix("@certificate ") {
            *entry = pair(name).0.into();
        } else if let Some(name) = text.strip_prefix("@key ") {
            *entry = pair(name).1.into();
        } else if let Some(name) = text.strip_prefix("@crl ") {
            *entry = revocation_list(name).into();
        } else if let Some((certificate, key)) = text.strip_prefix("@both ").map(pair) {
            *entry = (certificate + &key).into();
        }
    }
}

fn pair(name: &str) -> (String, String) {
    let mut pairs = PAIRS.lock().unwrap_or_else(PoisonError::into_inner);
    pairs.entry(name.into()).or_insert_with(|| make(name)).clone()
}

fn make(name: &str) -> (String, String) {
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
    let mut params = CertificateParams::new(vec![name.to_owned()]).expect("a host name");
    params.not_before = rcgen::date_time_ymd(2020, 1, 1);
    params.not_after = rcgen::date_time_ymd(if name.starts_with("expired") { 2021 } else { 2036 }, 1, 1);
    let certificate = params.self_signed(&key).expect("parameters that can be signed");
    (certificate.pem(), key.serialize_pem())
}

fn revocation_list(name: &str) -> String {
    let issuer = Issuer::new(CertificateParams::default(), KeyPair::from_pem(&pair(name).1).expect("a key"));
    let list = CertificateRevocationListParams {
        this_update: rcgen::date_time_ymd(2020, 1, 1),
        next_update: rcgen::date_time_ymd(2036, 1, 1),
        crl_number: 1u64.into(),
        issuing_distribution_point: None,
        revoked_certs: Vec::new(),
        key_identifier_method: KeyIdMethod::Sha256,
    };
    list.signed_by(&issuer).and_then(|list| list.pem()).expect("a list that can be signed")
}
