//! Keeps a certificate in use while its successor is incomplete, as it is between the writes of its key and of its chain.

use std::sync::Arc;

use k8s_openapi::ByteString;
use k8s_openapi::api::core::v1::Secret;
use postern_output::notice::Notice;
use postern_translate::kinds::Objects;
use postern_translate::{certificate_problem, secret_entry};

/// The entries of a TLS Secret that have to fit each other.
const PAIR: [&str; 2] = ["tls.crt", "tls.key"];

/// The Secrets of the last reload, whose certificates stay in use while a new chain and key do not match.
#[derive(Default)]
pub struct Renewals(Objects<Secret>);

impl Renewals {
    /// Puts the last usable certificate and key into each Secret whose new pair is unusable, and warns. Other entries update.
    pub fn bridge(&mut self, secrets: &mut Objects<Secret>) -> Vec<Notice> {
        let mut warnings = Vec::new();
        for (key, last) in &self.0 {
            let is_new =
                |secret: &&Arc<Secret>| !Arc::ptr_eq(secret, last) && has_pair(secret) && *secret != last;
            let Some(secret) = secrets.get(key).filter(is_new) else {
                continue;
            };
            let Some(problem) = certificate_problem(secret) else { continue };
            let bridged = with_pair_of(last, Secret::clone(secret));
            if certificate_problem(&bridged).is_none() {
                secrets.insert(key.clone(), Arc::new(bridged));
                warnings.push(Notice::warning(format!(
                    "still using the last certificate, because Secret {key} {problem}"
                )));
            }
        }
        self.0 = secrets.clone();
        warnings
    }
}

fn has_pair(secret: &Secret) -> bool {
    PAIR.iter().all(|name| secret_entry(secret, name).is_some())
}

fn with_pair_of(last: &Secret, mut secret: Secret) -> Secret {
    for name in PAIR {
        if let Some(texts) = &mut secret.string_data {
            texts.remove(name);
        }
        let bytes = secret_entry(last, name).unwrap_or_default();
        secret.data.get_or_insert_default().insert(name.into(), ByteString(bytes.to_vec()));
    }
    secret
}
