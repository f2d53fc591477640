//! Stands in for the passwords and API keys of AccessPolicies, because no Secret of a cluster is read.

use std::collections::{BTreeMap, BTreeSet};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use postern_config::ObjectKey;
use postern_translate::api::{Condition, ConditionStatus};
use postern_translate::kinds::ObjectSet;
use serde_json::json;

use super::stand_ins;

/// An htpasswd file with a bcrypt hash of the right form, which is not that of any known password.
const PASSWORDS: &str = "unread:$2y$10$.....................................................";

/// The entries that each Secret needs: the name of an htpasswd file, or `None` for API keys.
pub struct Needed(BTreeMap<ObjectKey, BTreeSet<Option<String>>>);

impl Needed {
    /// Finds the Secrets that policies name, unless they are at hand or the cluster says that they cannot be used.
    pub fn find(objects: &ObjectSet) -> Self {
        let mut needed: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
        for (key, policy) in &objects.access_policies {
            let conditions = policy.status.iter().flat_map(|it| &it.ancestors).flat_map(|it| &it.conditions);
            let is_problem = |it: &&Condition| {
                it.status == ConditionStatus::False && it.observed_generation == policy.metadata.generation
            };
            let problems = Vec::from_iter(conditions.filter(is_problem));
            for method in policy.spec.authentication.iter().flat_map(|it| &it.any_of) {
                let files = method.basic.iter().map(|it| &it.secret_ref);
                let files = files.map(|it| (&it.name, Some(it.key.clone().unwrap_or_else(|| "auth".into()))));
                let keys = method.api_key.iter().flat_map(|it| &it.secret_refs).map(|it| (&it.name, None));
                for (name, entry) in files.chain(keys) {
                    let secret = ObjectKey::new(&key.namespace, name);
                    let is_blamed = problems.iter().any(|it| names_secret(&it.message, name));
                    if !is_blamed && !objects.secrets.contains_key(&secret) {
                        needed.entry(secret).or_default().insert(entry);
                    }
                }
            }
        }
        Self(needed)
    }

    /// Adds the Secrets, or the entries to those that already stand in for a certificate or a Credential.
    pub fn add(self, objects: &mut ObjectSet) {
        for (key, entries) in self.0 {
            let metadata = json!({ "namespace": key.namespace, "name": key.name });
            let present = objects.secrets.get(&key).map(|secret| json!(secret));
            let mut secret = present.unwrap_or_else(|| json!({ "metadata": metadata, "type": "Opaque" }));
            for entry in entries {
                // No two clients may have the same name or the same key.
                let (entry, value) = match entry {
                    Some(entry) => (entry, PASSWORDS.to_owned()),
                    None => {
                        (key.name.clone(), format!("a-key-that-was-not-read-from-the-secret-{}", key.name))
                    }
                };
                secret["data"][entry] = STANDARD.encode(value).into();
            }
            stand_ins::insert(objects, "Secret", &secret);
        }
    }
}

fn names_secret(message: &str, name: &str) -> bool {
    let mut words = message.split(|it: char| !it.is_alphanumeric() && !"-.".contains(it));
    message.contains("Secret") && words.any(|word| word.trim_end_matches('.') == name)
}
