//! Makes placeholders for the credentials of AccessPolicies and Claims filters, because no Secret of a cluster is read.

use std::collections::BTreeMap;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use postern_config::ObjectKey;
use postern_translate::api::{Condition, ConditionStatus, PolicyStatus};
use postern_translate::kinds::{Kind, ObjectSet};
use postern_translate::relations::{Need, Reference};
use serde_json::json;

use super::stand_ins;

/// An htpasswd file with a bcrypt hash of the right form, which is not that of any known password.
const PASSWORDS: &str = "unread:$2y$10$.....................................................";

/// A placeholder JSON Web Key Set, for a Secret that was not read. Its key is a dummy.
const KEY_SET: &str =
    r#"{"keys": [{"kty": "oct", "k": "a-key-that-was-not-read-from-the-secret-of-a-cluster"}]}"#;
/// A placeholder for an OAuth client secret or a session key, which is long enough for either.
const UNREAD: &str = "a-value-that-was-not-read-from-the-secret";

/// The entries of Secrets that need placeholder values.
#[derive(Default)]
pub struct Needed {
    /// The values of the entries of each Secret.
    secrets: BTreeMap<ObjectKey, BTreeMap<String, String>>,
}

impl Needed {
    /// Finds the Secrets of policies and filters that need a placeholder. A Secret gets none if `objects` has it, or if the
    /// status of the policy or filter reports a problem with it.
    pub fn find(objects: &ObjectSet) -> Self {
        let mut needed = Self::default();
        for object in objects.descendants() {
            let problems = problems(object.status, object.metadata.generation);
            for Reference { key, need, .. } in objects.relations(object.kind, object.key).references {
                let (entry, value) = match need {
                    Need::Passwords(entry) => (entry, PASSWORDS.into()),
                    // The placeholder API key includes the Secret's name, because no two clients may have the same name
                    // or the same key.
                    Need::ApiKeys => {
                        (key.name.clone(), format!("a-key-that-was-not-read-from-the-secret-{}", key.name))
                    }
                    Need::KeySet(entry) => (entry, KEY_SET.into()),
                    Need::Token(entry) => (entry, UNREAD.into()),
                    _ => continue,
                };
                let is_blamed = problems.iter().any(|it| names_secret(&it.message, &key.name));
                if !is_blamed && !objects.secrets.contains_key(&key) {
                    needed.secrets.entry(key).or_default().insert(entry, value);
                }
            }
        }
        needed
    }

    /// Keeps only the Secrets for which `is_kept` holds.
    pub fn retain_secrets(&mut self, is_kept: impl Fn(&ObjectKey) -> bool) {
        self.secrets.retain(|key, _| is_kept(key));
    }

    /// Adds the placeholder Secrets. If a Secret already has a placeholder, such as for a certificate, the entries
    /// are added to it.
    pub fn add(self, objects: &mut ObjectSet) {
        for (key, entries) in self.secrets {
            let metadata = json!({ "namespace": key.namespace, "name": key.name });
            let present = objects.secrets.get(&key).map(|secret| json!(secret));
            let mut secret = present.unwrap_or_else(|| json!({ "metadata": metadata, "type": "Opaque" }));
            for (entry, value) in entries {
                secret["data"][entry] = STANDARD.encode(value).into();
            }
            stand_ins::insert(objects, Kind::Secret, &secret);
        }
    }
}

/// Returns the conditions that are false for the current generation of an object.
fn problems(status: Option<&PolicyStatus>, generation: Option<i64>) -> Vec<&Condition> {
    let conditions = status.into_iter().flat_map(|it| &it.ancestors).flat_map(|it| &it.conditions);
    conditions
        .filter(|it| it.status == ConditionStatus::False && it.observed_generation == generation)
        .collect()
}

fn names_secret(message: &str, name: &str) -> bool {
    let mut words = message.split(|it: char| !it.is_alphanumeric() && !"-.".contains(it));
    message.contains("Secret") && words.any(|word| word.trim_end_matches('.') == name)
}
